//! Backpropagation.

use hearth_heat::classifier::{Activations, DAY_UNITS, Inputs, Layer, Network, PHASES, add};

/// Adds to `gradient` how the loss changes with each weight. `error` is how it changes with the score.
pub fn backpropagate(network: &Network, (inputs, seen): (&Inputs, &Activations), error: f32, gradient: &mut Network) {
    let second = if_active(by_inputs(&network.output, &[error]), &seen.second);
    let first = if_active(by_inputs(&network.second, &second), &seen.first);
    learn(&mut gradient.output, &seen.second, &[error]);
    learn(&mut gradient.second, &seen.first, &second);
    learn(&mut gradient.first, &seen.joined, &first);
    let phases: [f32; PHASES * DAY_UNITS] = by_inputs(&network.first, &first);
    let mut days = vec![[0.0; DAY_UNITS]; seen.days.len()];
    for (phase, slopes) in inputs.phases().into_iter().zip(phases.as_chunks().0) {
        let share = (phase.len() as f32).recip();
        days.get_mut(phase).into_iter().flatten().for_each(|day| add(day, share, slopes));
    }
    for ((pair, slopes), activations) in inputs.pairs().zip(days).zip(&seen.days) {
        learn(&mut gradient.convolution, pair, &if_active(slopes, activations));
    }
}

/// From the `slopes` of the loss by a layer's units to those by its first inputs.
fn by_inputs<const UNITS: usize, const INPUTS: usize>(layer: &Layer<UNITS>, slopes: &[f32; UNITS]) -> [f32; INPUTS] {
    let through = |weights: &[f32; UNITS]| weights.iter().zip(slopes).map(|(weight, slope)| weight * slope).sum();
    std::array::from_fn(|input| layer.0.get(1 + input).map_or(0.0, through))
}

fn if_active<const UNITS: usize>(mut slopes: [f32; UNITS], activations: &[f32; UNITS]) -> [f32; UNITS] {
    slopes.iter_mut().zip(activations).for_each(|(slope, activation)| *slope *= f32::from(*activation > 0.0));
    slopes
}

fn learn<const UNITS: usize>(gradient: &mut Layer<UNITS>, inputs: &[f32], slopes: &[f32; UNITS]) {
    let Some((biases, rows)) = gradient.0.split_first_mut() else { return };
    add(biases, 1.0, slopes);
    for (row, input) in rows.iter_mut().zip(inputs).filter(|(_, input)| **input != 0.0) {
        add(row, *input, slopes);
    }
}
