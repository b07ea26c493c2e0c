//! Fits a network to examples: stochastic gradient descent on the logistic loss (RMSprop with weight decay).
//!
//! One finding in a fault's week is enough, so its days are drawn by how well they show it (multiple-instance learning). Most other
//! examples are easy, so the hard ones are drawn more often and count less (importance sampling).

use std::collections::BTreeMap;

use hearth_heat::classifier::{Input, Network, Suspicion, Weights};

use super::examples::Example;
use crate::town::Random;

/// With the name of its file, and the sound homes of a town that it may take for faulty in the season.
const NETWORKS: [(Suspicion, &str, f64); 3] = [
    (Suspicion::Blockage, "blockage", 3.5),
    (Suspicion::Miscount, "miscount", 3.5),
    (Suspicion::Bypass, "bypass", 1.0),
];
/// The chances of the examples are renewed for each round.
const ROUNDS: usize = 16;
const STEPS: usize = 800;
/// Of each step: faults, and other examples.
const BATCH: [usize; 2] = [32, 128];
const OTHERS_WEIGHT: f32 = 3.0;
const CHANCE_MIN: f32 = 0.02;
/// Below 1, a fault's early days count too.
const SHARPNESS: f32 = 0.6;
const RATE: f32 = 0.008;
const DECAY: f32 = 0.12;
/// Added to the scaled features, so that nothing depends on a fine point of the generator.
const NOISE: f64 = 0.15;
/// This share of a feature's values lies beyond each end of its range.
const CLIPPED: f64 = 0.02;

type Scaled = Vec<Option<f32>>;

/// `examples` are of so many `towns`.
pub fn networks(examples: &[Example], towns: usize) -> [(&'static str, Network); 3] {
    NETWORKS.map(|(suspicion, name, false_ones)| {
        let examples = examples.iter().filter(|it| it.suspicion == suspicion);
        let (faults, others): (Vec<_>, Vec<_>) = examples.partition(|it| it.truth == Some(suspicion));
        let network = trained(&faults, &others, &mut Random::new(1));
        let sound = by_home(&network, others.into_iter().filter(|it| it.truth.is_none()));
        let worst = |days: &Vec<Scaled>| days.iter().map(|day| network.score(day)).fold(f32::MIN, f32::max);
        let share = 1.0 - false_ones * towns as f64 / sound.len() as f64;
        (name, Network { threshold: quantile(sound.iter().map(worst).collect(), share), ..network })
    })
}

fn by_home<'a>(network: &Network, examples: impl Iterator<Item = &'a Example>) -> Vec<Vec<Scaled>> {
    let mut homes = BTreeMap::<_, Vec<_>>::new();
    examples.for_each(|it| homes.entry(&it.home).or_default().push(network.scaled(&it.features)));
    homes.into_values().collect()
}

fn quantile(mut values: Vec<f32>, share: f64) -> f32 {
    values.sort_by(f32::total_cmp);
    values.get((share * values.len() as f64) as usize).copied().unwrap_or_default()
}

fn untrained(faults: &[&Example], others: &[&Example], random: &mut Random) -> Network {
    let mut weights = |deviation| std::array::from_fn(|_| random.normal(deviation) as f32);
    let (output, balanced) =
        (weights(0.3), faults.iter().chain(others.iter().step_by(others.len().div_ceil(faults.len()))));
    let input = |(number, name)| {
        let values = || balanced.clone().filter_map(|it| Some(it.features.get::<usize>(number)?.1? as f32)).collect();
        let range = [CLIPPED, 1.0 - CLIPPED].map(|share| quantile(values(), share));
        Input { name, range, known: weights(0.08), missing: Weights::default() }
    };
    let names = faults.iter().take(1).flat_map(|it| &it.features).map(|(name, _)| *name);
    Network { output, inputs: names.enumerate().map(input).collect(), ..Network::default() }
}

fn trained(faults: &[&Example], others: &[&Example], random: &mut Random) -> Network {
    let mut network = untrained(faults, others, random);
    let faults = by_home(&network, faults.iter().copied());
    let others = Vec::from_iter(others.iter().map(|it| network.scaled(&it.features)));
    let zero = Network { inputs: vec![Input::default(); network.inputs.len()], ..Network::default() };
    let mut squares = vec![1.0_f32; parameters(&mut network).count()];
    for round in 0..ROUNDS {
        let of_fault = |day: &Scaled| (SHARPNESS * network.score(day)).exp();
        let faults = Vec::from_iter(faults.iter().map(|days| Sampler::of(days, of_fault)));
        let others = Sampler::of(&others, |day| CHANCE_MIN + probability(network.score(day)));
        for step in round * STEPS..(round + 1) * STEPS {
            let mut gradient = zero.clone();
            for number in 0..BATCH[0] + BATCH[1] {
                let fault = faults.get(random.within(0..faults.len())).filter(|_| number < BATCH[0]);
                let (day, rarity) = fault.unwrap_or(&others).draw(random);
                let day = Vec::from_iter(day.iter().map(|value| Some((*value)? + random.normal(NOISE) as f32)));
                let said = probability(network.score(&day));
                let error = if fault.is_some() { said - 1.0 } else { said * rarity * OTHERS_WEIGHT };
                backpropagate(&network, &day, error, &mut gradient);
            }
            let rate = RATE * (1.0 - step as f32 / (ROUNDS * STEPS) as f32);
            for ((weight, slope), square) in parameters(&mut network).zip(parameters(&mut gradient)).zip(&mut squares) {
                *square += 0.01 * (slope.powi(2) + 0.01 - *square);
                *weight -= rate * (*slope / square.sqrt() + DECAY * *weight);
            }
        }
    }
    network
}

fn probability(score: f32) -> f32 {
    (1.0 + (-score).exp()).recip()
}

fn parameters(network: &mut Network) -> impl Iterator<Item = &mut f32> {
    let inputs = network.inputs.iter_mut().flat_map(|input| [&mut input.known, &mut input.missing]);
    inputs.chain([&mut network.bias, &mut network.output]).flatten()
}

fn backpropagate(network: &Network, day: &Scaled, error: f32, gradient: &mut Network) {
    let add = |sums: &mut Weights, factor: f32, more: &Weights| {
        sums.iter_mut().zip(more).for_each(|(sum, more)| *sum += factor * more);
    };
    let (activations, mut slopes) = (network.activations(day), network.output);
    slopes.iter_mut().zip(activations).for_each(|(slope, activation)| *slope *= f32::from(activation > 0.0));
    add(&mut gradient.output, error, &activations);
    add(&mut gradient.bias, error, &slopes);
    for (input, value) in gradient.inputs.iter_mut().zip(day) {
        add(if value.is_some() { &mut input.known } else { &mut input.missing }, error * value.unwrap_or(1.0), &slopes);
    }
}

/// Each day with its chance, and the sum of the chances up to it.
struct Sampler<'a>(Vec<(&'a Scaled, f32, f64)>);

impl<'a> Sampler<'a> {
    fn of(days: &'a [Scaled], chance: impl Fn(&Scaled) -> f32) -> Self {
        let entry = |sum: &mut f64, day| {
            let chance = chance(day);
            *sum += f64::from(chance);
            Some((day, chance, *sum))
        };
        Self(days.iter().scan(0.0, entry).collect())
    }

    /// With the mean chance over its own.
    fn draw(&self, random: &mut Random) -> (&'a Scaled, f32) {
        let total = self.0.last().map_or(0.0, |(_, _, sum)| *sum);
        let drawn = random.between(0.0, total);
        let (day, chance, _) =
            self.0.get(self.0.partition_point(|(_, _, sum)| *sum < drawn)).expect("within the total");
        (day, total as f32 / self.0.len() as f32 / chance)
    }
}
