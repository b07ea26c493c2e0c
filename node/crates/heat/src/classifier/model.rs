//! What training has learnt about one kind of fault, and its text: a line for each row, with tabs between the cells.
//!
//! ```text
//!   threshold   the mean score above which a case is a fault
//!   feature     its name, and its least and greatest value
//!   daily       the same for a feature of each day
//!   weights     a row of a layer in hundredths, for all layers of all networks in turn
//! ```

use std::fmt;

use super::network::{Inputs, Network};

const WEIGHT_STEP: f32 = 0.01;

#[derive(Debug, Clone, PartialEq)]
pub struct Scale {
    pub name: &'static str,
    /// Values count only within it, so that none that is wild decides alone.
    pub range: [f32; 2],
}

impl Scale {
    /// From -2 to 2 over its range, and whether it is missing.
    fn inputs(&self, value: f32) -> [f32; 2] {
        let [least, most] = self.range;
        let share = ((value - least) / (most - least).max(f32::EPSILON)).clamp(0.0, 1.0);
        if value.is_nan() { [0.0, 1.0] } else { [4.0 * share - 2.0, 0.0] }
    }
}

/// An ensemble: its networks have learnt from the same cases, and err on different ones.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct Model {
    pub threshold: f32,
    pub features: Vec<Scale>,
    pub daily: Vec<Scale>,
    pub networks: Vec<Network>,
}

impl Model {
    /// One of the right size, with all weights zero.
    pub fn blank_network(&self) -> Network {
        Network::zero(2 * self.features.len(), 2 * self.daily.len())
    }

    /// Two inputs for each of the [values](super::Description::values) of a case.
    pub fn scaled(&self, values: &Inputs) -> Inputs {
        let scaled = |scales: &[Scale], values: &[f32]| {
            let mut inputs = Vec::with_capacity(values.len());
            for values in values.chunks(scales.len().max(1)) {
                inputs.extend(scales.iter().zip(values).map(|(scale, value)| scale.inputs(*value)));
            }
            inputs.into_flattened()
        };
        let (whole, days) = (scaled(&self.features, &values.whole), scaled(&self.daily, &values.days));
        Inputs { whole, days, per_day: 2 * values.per_day, first: values.first }
    }

    pub fn score(&self, values: &Inputs) -> f32 {
        let inputs = self.scaled(values);
        self.networks.iter().map(|it| it.activations(&inputs).score).sum::<f32>() / self.networks.len() as f32
    }

    pub(super) fn parse(text: &'static str) -> Option<Self> {
        let rows = |kind| text.lines().filter_map(move |line| Some(line.strip_prefix(kind)?.split('\t').skip(1)));
        let scales = |kind| {
            let scales = rows(kind).map(|mut cells| {
                Some(Scale { name: cells.next()?, range: [cells.next()?.parse().ok()?, cells.next()?.parse().ok()?] })
            });
            scales.collect::<Option<_>>()
        };
        let threshold = rows("threshold").flatten().next()?.parse().ok()?;
        let mut model = Self { threshold, features: scales("feature")?, daily: scales("daily")?, networks: Vec::new() };
        let mut cells = rows("weights").flatten().peekable();
        while cells.peek().is_some() {
            let mut network = model.blank_network();
            for weight in network.layers().into_iter().flatten().flatten() {
                *weight = cells.next()?.parse::<f32>().ok()? * WEIGHT_STEP;
            }
            model.networks.push(network);
        }
        Some(model)
    }
}

impl fmt::Display for Model {
    fn fmt(&self, out: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(out, "threshold\t{:.3}", self.threshold)?;
        for (kind, scales) in [("feature", &self.features), ("daily", &self.daily)] {
            for Scale { name, range: [least, most] } in scales {
                writeln!(out, "{kind}\t{name}\t{least:.3}\t{most:.3}")?;
            }
        }
        let cell = |weight: &f32| format!("\t{}", (weight / WEIGHT_STEP).round() as i32);
        for row in self.networks.clone().iter_mut().flat_map(Network::layers).flatten() {
            writeln!(out, "weights{}", String::from_iter(row.iter().map(cell)))?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const FALL: Scale = Scale { name: "fall", range: [0.0, 8.0] };

    #[test]
    fn a_value_counts_within_its_range_and_a_missing_one_has_its_own_input() {
        let inputs = [0.0, 6.0, f32::INFINITY, f32::NAN].map(|value| FALL.inputs(value));
        assert_eq!(inputs, [[-2.0, 0.0], [1.0, 0.0], [2.0, 0.0], [0.0, 1.0]]);
    }

    #[test]
    fn a_model_is_read_as_it_was_written_and_not_if_it_is_cut_short() {
        let mut model = Model { threshold: 0.25, features: vec![FALL; 2], daily: vec![FALL], networks: Vec::new() };
        model.networks = vec![model.blank_network(); 2];
        let weights = model.networks.iter_mut().flat_map(Network::layers).flatten().flatten();
        weights.zip(-500_i16..).for_each(|(weight, number)| *weight = f32::from(number) * WEIGHT_STEP);
        let text = &*model.to_string().leak();
        assert_eq!(Model::parse(text), Some(model));
        assert_eq!(Model::parse(text.rsplit_once("weights").expect("a row").0), None);
    }
}
