//! From the examples to a model of each kind of fault: the ranges of its features, its networks and its threshold.

use std::collections::BTreeMap;

use hearth_heat::classifier::{Inputs, Model, Scale, Suspicion};

use super::descent;
use super::examples::Example;
use crate::town::Random;

pub struct Plan {
    pub suspicion: Suspicion,
    /// Of its file.
    pub name: &'static str,
    pub networks: u64,
    /// The sound homes of a town that it may take for faulty in the season.
    pub false_homes: f64,
}

pub const PLANS: [Plan; 3] = [
    Plan { suspicion: Suspicion::Blockage, name: "blockage", networks: 3, false_homes: 12.0 },
    Plan { suspicion: Suspicion::Miscount, name: "miscount", networks: 3, false_homes: 4.5 },
    Plan { suspicion: Suspicion::Bypass, name: "bypass", networks: 1, false_homes: 2.0 },
];
/// This share of a feature's values lies beyond each end of its range.
const CLIPPED: f64 = 0.02;

impl Plan {
    /// Networks do better on the `examples` that they have learnt from, so the threshold is set on `unseen` ones of so many `towns`.
    pub fn model(&self, examples: &[Example], (unseen, towns): (&[Example], usize)) -> Model {
        let examples = examples.iter().filter(|it| it.suspicion == self.suspicion);
        let (faults, others): (Vec<_>, Vec<_>) = examples.partition(|it| it.truth == Some(self.suspicion));
        let balanced = faults.iter().chain(others.iter().step_by(others.len().div_ceil(faults.len())));
        let mut model = untrained(&Vec::from_iter(balanced.copied()));
        let (faults, others) = (by_home(faults), Vec::from_iter(others.iter().map(|it| &it.values)));
        let trained = |seed| descent::trained(&model, &faults, &others, &mut Random::new(seed));
        model.networks = (1..=self.networks).map(trained).collect();
        let sound = by_home(unseen.iter().filter(|it| it.suspicion == self.suspicion && it.truth.is_none()));
        let worst = |days: &Vec<&Inputs>| days.iter().map(|day| model.score(day)).fold(f32::MIN, f32::max);
        let share = 1.0 - self.false_homes * towns as f64 / sound.len() as f64;
        Model { threshold: quantile(sound.iter().map(worst).collect(), share), ..model }
    }
}

fn by_home<'a>(examples: impl IntoIterator<Item = &'a Example>) -> Vec<Vec<&'a Inputs>> {
    let mut homes = BTreeMap::<_, Vec<_>>::new();
    examples.into_iter().for_each(|it| homes.entry(&it.home).or_default().push(&it.values));
    homes.into_values().collect()
}

fn quantile(mut values: Vec<f32>, share: f64) -> f32 {
    values.retain(|value| !value.is_nan());
    values.sort_unstable_by(f32::total_cmp);
    values.get((share * values.len() as f64) as usize).copied().unwrap_or_default()
}

fn untrained(examples: &[&Example]) -> Model {
    let scales = |names: &[&'static str], part: fn(&Inputs) -> &[f32]| {
        let scale = |(number, name)| {
            let values = examples.iter().flat_map(|it| part(&it.values).iter().skip(number).step_by(names.len()));
            Scale { name, range: [CLIPPED, 1.0 - CLIPPED].map(|it| quantile(values.clone().copied().collect(), it)) }
        };
        names.iter().copied().enumerate().map(scale).collect()
    };
    let [features, daily] = &examples.first().expect("the towns have faults").names;
    Model { features: scales(features, |it| &it.whole), daily: scales(daily, |it| &it.days), ..Model::default() }
}
