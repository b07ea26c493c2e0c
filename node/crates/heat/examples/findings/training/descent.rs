//! Fits a network to examples: stochastic gradient descent on the logistic loss (AdamW).
//!
//! One finding in a fault's week is enough, so its days are drawn by how well they show it (multiple-instance learning). Most other
//! examples are easy, so the hard ones are drawn more often and count less (importance sampling).

use hearth_heat::classifier::{Inputs, Model, Network};

use super::gradient::backpropagate;
use crate::town::Random;

/// The chances of the examples are renewed for each round.
const ROUNDS: usize = 6;
const STEPS: usize = 3_500;
/// Of each step: faults, and other examples.
const BATCH: [usize; 2] = [32, 64];
const OTHERS_WEIGHT: f32 = 6.0;
const CHANCE_MIN: f32 = 0.02;
/// Below 1, a fault's early days count too.
const SHARPNESS: f32 = 0.6;
const RATE: f32 = 0.008;
const DECAY: f32 = 0.2;
/// Added to the scaled features, so that nothing depends on a fine point of the generator.
const NOISE: f64 = 0.3;
/// It is drawn from so many values, which is faster than to make each anew.
const NOISES: usize = 100_000;

/// `faults` has the days of each.
pub fn trained(model: &Model, faults: &[Vec<&Inputs>], others: &[&Inputs], random: &mut Random) -> Network {
    let mut network = untrained(model, random);
    let noises = Vec::from_iter((0..NOISES).map(|_| random.normal(NOISE) as f32));
    let mut moments = vec![(0.0, 1.0); parameters(&mut network).count()];
    for round in 0..ROUNDS {
        let score = |day: &Inputs| if round == 0 { 0.0 } else { network.activations(&model.scaled(day)).score };
        let faults = Vec::from_iter(faults.iter().map(|days| Sampler::of(days, |day| (SHARPNESS * score(day)).exp())));
        let others = Sampler::of(others, |day| CHANCE_MIN + probability(score(day)));
        for step in round * STEPS..(round + 1) * STEPS {
            let mut gradient = model.blank_network();
            for number in 0..BATCH[0] + BATCH[1] {
                let fault = faults.get(random.within(0..faults.len())).filter(|_| number < BATCH[0]);
                let (day, rarity) = fault.unwrap_or(&others).draw(random);
                let inputs = blurred(model.scaled(day), &noises, random);
                let seen = network.activations(&inputs);
                let said = probability(seen.score);
                let error = if fault.is_some() { said - 1.0 } else { said * rarity * OTHERS_WEIGHT };
                backpropagate(&network, (&inputs, &seen), error, &mut gradient);
            }
            descend(&mut network, gradient, &mut moments, RATE * (1.0 - step as f32 / (ROUNDS * STEPS) as f32));
        }
    }
    network
}

fn untrained(model: &Model, random: &mut Random) -> Network {
    let mut network = model.blank_network();
    for rows in network.layers() {
        let deviation = (rows.len() as f64).sqrt().recip();
        rows.into_iter().flatten().for_each(|weight| *weight = random.normal(deviation) as f32);
    }
    network
}

fn blurred(mut inputs: Inputs, noises: &[f32], random: &mut Random) -> Inputs {
    for part in [&mut inputs.whole, &mut inputs.days] {
        let noises = noises.split_at(random.within(0..noises.len() - part.len())).1;
        for ([value, is_missing], noise) in part.as_chunks_mut().0.iter_mut().zip(noises) {
            *value += noise * (1.0 - *is_missing);
        }
    }
    inputs
}

/// `moments` are the running means of each slope, and of its square.
fn descend(network: &mut Network, mut gradient: Network, moments: &mut [(f32, f32)], rate: f32) {
    for ((weight, slope), (mean, square)) in parameters(network).zip(parameters(&mut gradient)).zip(moments) {
        // The small addend keeps the mean of a dead unit from becoming a subnormal number, which is slow.
        *mean += 0.1 * (*slope + 1e-12 - *mean);
        *square += 0.01 * (slope.powi(2) + 0.01 - *square);
        *weight -= rate * (*mean / square.sqrt() + DECAY * *weight);
    }
}

fn probability(score: f32) -> f32 {
    (1.0 + (-score).exp()).recip()
}

fn parameters(network: &mut Network) -> impl Iterator<Item = &mut f32> {
    network.layers().into_iter().flatten().flatten()
}

/// Each day with its chance, and the sum of the chances up to it.
struct Sampler<'a>(Vec<(&'a Inputs, f32, f64)>);

impl<'a> Sampler<'a> {
    fn of(days: &[&'a Inputs], chance: impl Fn(&Inputs) -> f32) -> Self {
        let entry = |sum: &mut f64, day| {
            let chance = chance(day);
            *sum += f64::from(chance);
            Some((day, chance, *sum))
        };
        Self(days.iter().copied().scan(0.0, entry).collect())
    }

    /// With the mean chance over its own.
    fn draw(&self, random: &mut Random) -> (&'a Inputs, f32) {
        let total = self.0.last().map_or(0.0, |(_, _, sum)| *sum);
        let drawn = random.between(0.0, total);
        let (day, chance, _) =
            self.0.get(self.0.partition_point(|(_, _, sum)| *sum < drawn)).expect("within the total");
        (day, total as f32 / self.0.len() as f32 / chance)
    }
}
