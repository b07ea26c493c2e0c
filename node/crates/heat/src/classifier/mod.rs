//! Tells a faint fault in a home from what its people do. A rule finds the change and describes it by features; a small neural
//! network weighs them. `make train-findings` writes the weights beside this file.

mod network;

use std::fmt::Debug;
use std::sync::LazyLock;

use jiff::civil::Date;

pub use self::network::{Input, Network, UNITS, Weights};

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

/// A change at one place that lasts until `day`.
#[derive(Debug)]
pub struct Case<'a> {
    pub suspicion: Suspicion,
    pub place: &'a [String],
    pub day: Date,
    /// Its rule has no doubt.
    pub is_plain: bool,
    pub features: Vec<Feature>,
}

/// Training records the cases through this.
pub trait Classifier: Debug {
    fn is_fault(&self, case: &Case<'_>) -> bool;
}

#[derive(Debug)]
pub struct Trained;

static NETWORKS: LazyLock<[Network; 3]> = LazyLock::new(|| {
    [include_str!("blockage.tsv"), include_str!("miscount.tsv"), include_str!("bypass.tsv")]
        .map(|text| Network::parse(text).expect("training has written it"))
});

impl Classifier for Trained {
    /// A network never overrules a plain case, which may be unlike any that it has seen.
    fn is_fault(&self, case: &Case<'_>) -> bool {
        let [blockage, miscount, bypass] = &*NETWORKS;
        let network = match case.suspicion {
            Suspicion::Blockage => blockage,
            Suspicion::Miscount => miscount,
            Suspicion::Bypass => bypass,
        };
        debug_assert!(
            network.inputs.iter().map(|input| input.name).eq(case.features.iter().map(|(name, _)| *name)),
            "the features have changed: run `make train-findings`"
        );
        case.is_plain || network.score(&network.scaled(&case.features)) > network.threshold
    }
}
