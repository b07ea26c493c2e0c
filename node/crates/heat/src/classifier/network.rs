//! A small neural network of rectified units.
//!
//! ```text
//!   each day, with the day before --> convolution --> mean of each phase --+
//!   the case as a whole ---------------------------------------------------+--> two hidden layers --> score
//! ```

use std::ops::Range;

pub const DAY_UNITS: usize = 16;
pub const HIDDEN_UNITS: [usize; 2] = [32, 16];
pub const PHASES: usize = 6;
/// So many days are just before a change.
const BEFORE_DAYS: usize = 4;

/// The numbers of a case.
#[derive(Debug, Clone, PartialEq)]
pub struct Inputs {
    pub whole: Vec<f32>,
    /// Day after day, with so many numbers `per_day`.
    pub days: Vec<f32>,
    pub per_day: usize,
    /// The day from which the change shows.
    pub first: usize,
}

impl Inputs {
    /// Each day but the oldest, after the day before it.
    pub fn pairs(&self) -> impl ExactSizeIterator<Item = &[f32]> {
        self.days.windows(2 * self.per_day.max(1)).step_by(self.per_day.max(1))
    }

    /// Of the [`pairs`](Self::pairs): all earlier days, the last of those, the day on which the change may have begun, its first
    /// day, the others, and the newest one.
    pub fn phases(&self) -> [Range<usize>; PHASES] {
        let end = self.pairs().len();
        let [before, onset, first, second] = [2 + BEFORE_DAYS, 2, 1, 0].map(|back| self.first.saturating_sub(back));
        [0..onset, before..onset, onset..first, first..second, second..end, end.saturating_sub(1)..end]
    }
}

/// The biases of its units, and then their weights for each input.
#[derive(Debug, Clone, PartialEq)]
pub struct Layer<const UNITS: usize>(pub Vec<[f32; UNITS]>);

impl<const UNITS: usize> Layer<UNITS> {
    fn zero(inputs: usize) -> Self {
        Self(vec![[0.0; UNITS]; 1 + inputs])
    }

    fn sums(&self, inputs: &[f32]) -> [f32; UNITS] {
        let Some((biases, rows)) = self.0.split_first() else { return [0.0; UNITS] };
        let mut sums = *biases;
        rows.iter().zip(inputs).for_each(|(weights, input)| add(&mut sums, *input, weights));
        sums
    }

    fn activations(&self, inputs: &[f32]) -> [f32; UNITS] {
        self.sums(inputs).map(|sum| sum.max(0.0))
    }

    fn rows(&mut self) -> Vec<&mut [f32]> {
        self.0.iter_mut().map(<[f32; UNITS]>::as_mut_slice).collect()
    }
}

/// `sums` += `factor` x `more`.
#[inline]
pub fn add<const N: usize>(sums: &mut [f32; N], factor: f32, more: &[f32; N]) {
    sums.iter_mut().zip(more).for_each(|(sum, more)| *sum += factor * more);
}

#[derive(Debug, Clone, PartialEq)]
pub struct Network {
    pub convolution: Layer<DAY_UNITS>,
    pub first: Layer<{ HIDDEN_UNITS[0] }>,
    pub second: Layer<{ HIDDEN_UNITS[1] }>,
    pub output: Layer<1>,
}

/// What each layer has given. Training needs all of it.
#[derive(Debug)]
pub struct Activations {
    pub days: Vec<[f32; DAY_UNITS]>,
    /// The means of the phases, and then the inputs of the whole case.
    pub joined: Vec<f32>,
    pub first: [f32; HIDDEN_UNITS[0]],
    pub second: [f32; HIDDEN_UNITS[1]],
    /// The logarithm of the odds of a fault, up to a constant.
    pub score: f32,
}

impl Network {
    /// For so many inputs of the `whole` case, and `per_day`.
    pub(super) fn zero(whole: usize, per_day: usize) -> Self {
        Self {
            convolution: Layer::zero(2 * per_day),
            first: Layer::zero(whole + PHASES * DAY_UNITS),
            second: Layer::zero(HIDDEN_UNITS[0]),
            output: Layer::zero(HIDDEN_UNITS[1]),
        }
    }

    /// The rows of each.
    pub fn layers(&mut self) -> [Vec<&mut [f32]>; 4] {
        [self.convolution.rows(), self.first.rows(), self.second.rows(), self.output.rows()]
    }

    #[inline]
    pub fn activations(&self, inputs: &Inputs) -> Activations {
        let days = Vec::from_iter(inputs.pairs().map(|pair| self.convolution.activations(pair)));
        let mean = |phase| {
            let (days, mut mean): (&[_], _) = (days.get(phase).unwrap_or_default(), [0.0; DAY_UNITS]);
            days.iter().for_each(|day| add(&mut mean, (days.len() as f32).recip(), day));
            mean
        };
        let joined = [inputs.phases().map(mean).as_flattened(), &inputs.whole].concat();
        let first = self.first.activations(&joined);
        let second = self.second.activations(&first);
        let [score] = self.output.sums(&second);
        Activations { days, joined, first, second, score }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_phase_is_the_mean_of_its_days_and_one_without_days_is_zero() {
        let mut network = Network::zero(1, 1);
        network.convolution = Layer([0.0, 0.0, 1.0].map(|weight| [weight; DAY_UNITS]).to_vec());
        let joined = |first| {
            let inputs = Inputs { whole: vec![-1.0], days: (0..12_u8).map(f32::from).collect(), per_day: 1, first };
            Vec::from_iter(
                network.activations(&inputs).joined.into_iter().step_by(DAY_UNITS).map(|it| (it * 10.0).round()),
            )
        };
        assert_eq!(joined(9), [40.0, 55.0, 80.0, 90.0, 105.0, 110.0, -10.0]);
        assert_eq!(joined(0), [0.0, 0.0, 0.0, 0.0, 60.0, 110.0, -10.0]);
    }
}
