//! Tells a faint fault in a home from what its people do. A rule finds the change and describes it by features; small neural
//! networks weigh them. `make train-findings` writes the weights beside this file.

mod model;
mod network;

use std::fmt::Debug;
use std::sync::LazyLock;

use jiff::civil::Date;

pub use self::model::{Model, Scale};
pub use self::network::{Activations, DAY_UNITS, Inputs, Layer, Network, PHASES, add};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Suspicion {
    Blockage,
    Miscount,
    Bypass,
}

/// A name, and a finite value unless the meter does not tell.
pub type Feature = (&'static str, Option<f64>);

/// Each value may use `?`.
macro_rules! features {
    ($($name:ident: $value:expr,)*) => {
        vec![$($crate::classifier::feature(stringify!($name), &|| Some(f64::from($value))),)*]
    };
}
pub(crate) use features;

pub(crate) fn feature(name: &'static str, value: &dyn Fn() -> Option<f64>) -> Feature {
    (name, value().filter(|value| value.is_finite()))
}

#[derive(Debug, Default)]
pub struct Description {
    /// Of the change as a whole, and of each day of the window. All days have the same ones.
    pub features: Vec<Feature>,
    pub days: Vec<Vec<Feature>>,
    /// The day from which it shows.
    pub first: usize,
}

impl Description {
    /// Of its features, and of those of a day.
    pub fn names(&self) -> [Vec<&'static str>; 2] {
        [Some(&self.features), self.days.first()].map(|all| all.into_iter().flatten().map(|(name, _)| *name).collect())
    }

    /// A missing one is NaN.
    pub fn values(&self) -> Inputs {
        let value = |(_, value): &Feature| value.map_or(f32::NAN, |value| value as f32);
        Inputs {
            whole: self.features.iter().map(value).collect(),
            days: self.days.iter().flatten().map(value).collect(),
            per_day: self.days.first().map_or(0, Vec::len),
            first: self.first,
        }
    }
}

/// A change at one place that lasts until `day`.
#[derive(Debug)]
pub struct Case<'a> {
    pub suspicion: Suspicion,
    pub place: &'a [String],
    pub day: Date,
    /// Its rule has no doubt.
    pub is_plain: bool,
    pub description: Description,
}

/// Training records the cases through this.
pub trait Classifier: Debug {
    fn is_fault(&self, case: &Case<'_>) -> bool;
}

#[derive(Debug)]
pub struct Trained;

static MODELS: LazyLock<[Model; 3]> = LazyLock::new(|| {
    [include_str!("blockage.tsv"), include_str!("miscount.tsv"), include_str!("bypass.tsv")]
        .map(|text| Model::parse(text).expect("training has written it"))
});

impl Classifier for Trained {
    /// A model never overrules a plain case, which may be unlike any that it has seen.
    fn is_fault(&self, case: &Case<'_>) -> bool {
        let [blockage, miscount, bypass] = &*MODELS;
        let model = match case.suspicion {
            Suspicion::Blockage => blockage,
            Suspicion::Miscount => miscount,
            Suspicion::Bypass => bypass,
        };
        debug_assert_eq!(
            [&model.features, &model.daily].map(|scales| Vec::from_iter(scales.iter().map(|scale| scale.name))),
            case.description.names(),
            "the features have changed: run `make train-findings`"
        );
        case.is_plain || model.score(&case.description.values()) > model.threshold
    }
}
