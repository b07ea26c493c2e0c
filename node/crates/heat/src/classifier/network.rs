//! A perceptron with one hidden layer of rectified units, and its text: a line for each row, with tabs between the cells.
//!
//! ```text
//!   threshold   the score above which a case is a fault
//!   output      a weight for each unit
//!   bias        a weight for each unit
//!   FEATURE     its least and greatest value; a weight for each unit; another for each, which counts if the value is missing
//! ```

use std::fmt;

use super::Feature;

pub const UNITS: usize = 24;
pub type Weights = [f32; UNITS];

#[derive(Debug, Clone, PartialEq, Default)]
pub struct Input {
    pub name: &'static str,
    /// Values count only within it, so that none that is wild decides alone.
    pub range: [f32; 2],
    pub known: Weights,
    pub missing: Weights,
}

#[derive(Debug, Clone, PartialEq, Default)]
pub struct Network {
    pub threshold: f32,
    pub output: Weights,
    pub bias: Weights,
    pub inputs: Vec<Input>,
}

impl Network {
    /// Each from -2 to 2 over its range.
    pub fn scaled(&self, features: &[Feature]) -> Vec<Option<f32>> {
        let scaled = |(Input { range: [least, most], .. }, (_, value)): (&Input, &Feature)| {
            Some(4.0 * (((*value)? as f32 - least) / (most - least).max(f32::EPSILON)).clamp(0.0, 1.0) - 2.0)
        };
        self.inputs.iter().zip(features).map(scaled).collect()
    }

    pub fn activations(&self, scaled: &[Option<f32>]) -> Weights {
        let mut sums = self.bias;
        for (input, value) in self.inputs.iter().zip(scaled) {
            let (weights, value) = value.map_or((&input.missing, 1.0), |value| (&input.known, value));
            sums.iter_mut().zip(weights).for_each(|(sum, weight)| *sum += weight * value);
        }
        sums.map(|sum| sum.max(0.0))
    }

    /// The logarithm of the odds of a fault, up to a constant.
    pub fn score(&self, scaled: &[Option<f32>]) -> f32 {
        self.activations(scaled).iter().zip(self.output).map(|(activation, weight)| activation * weight).sum()
    }

    pub(super) fn parse(text: &'static str) -> Option<Self> {
        let mut rows = text.lines().map(|line| {
            let (name, cells) = line.split_once('\t')?;
            Some((name, cells.split('\t').map(|cell| cell.parse().ok()).collect::<Option<Vec<f32>>>()?))
        });
        let input = |(name, cells): (_, Vec<f32>)| {
            let (range, weights) = cells.split_first_chunk()?;
            let (known, missing) = weights.split_first_chunk()?;
            Some(Input { name, range: *range, known: *known, missing: missing.try_into().ok()? })
        };
        Some(Self {
            threshold: *rows.next()??.1.first()?,
            output: rows.next()??.1.try_into().ok()?,
            bias: rows.next()??.1.try_into().ok()?,
            inputs: rows.map(|row| input(row?)).collect::<Option<_>>()?,
        })
    }
}

impl fmt::Display for Network {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        let cell = |value: &f32| format!("\t{}", (value * 1e3).round() / 1e3);
        let mut row = |name: &str, cells: &[f32]| writeln!(out, "{name}{}", String::from_iter(cells.iter().map(cell)));
        row("threshold", &[self.threshold])?;
        row("output", &self.output)?;
        row("bias", &self.bias)?;
        self.inputs.iter().try_for_each(|it| row(it.name, &[it.range.as_slice(), &it.known, &it.missing].concat()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_value_counts_within_its_range_and_a_missing_one_has_its_own_weights() {
        let input = Input { name: "fall", range: [0.0, 8.0], known: [1.0; UNITS], missing: [0.5; UNITS] };
        let network = Network { threshold: 0.25, output: [0.125; UNITS], bias: [1.0; UNITS], inputs: vec![input] };
        let score = |value| network.score(&network.scaled(&[("fall", value)]));
        assert_eq!([Some(0.0), Some(6.0), Some(8.0), Some(1e300), None].map(score), [0.0, 6.0, 9.0, 9.0, 4.5]);
        assert_eq!(Network::parse(network.to_string().leak()), Some(network));
    }
}
