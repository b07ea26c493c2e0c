//! `make train-findings`: trains the networks of the classifier on the [towns for tuning](crate::tuning).

mod descent;
mod examples;

use std::ops::RangeInclusive;

use self::examples::{Example, Recorder};
use crate::analysis::Analysis;
use crate::town::Readout;
use crate::{towns, tuning};

/// Lower ones are left for scoring.
const SEEDS: RangeInclusive<u64> = 101..=228;
/// One in so many towns is read hourly. Daily readings are harder to learn.
const HOURLY_EVERY: u64 = 4;

fn examples(seed: u64) -> Vec<Example> {
    let town = tuning::town(seed, if seed.is_multiple_of(HOURLY_EVERY) { Readout::Hourly } else { Readout::Daily });
    let recorder = Recorder::new(seed, &town);
    Analysis::by(&recorder, &towns::site(&town));
    recorder.examples.into_inner()
}

pub fn write_networks() -> std::io::Result<()> {
    for (name, network) in descent::networks(&Vec::from_iter(SEEDS.flat_map(examples)), SEEDS.count()) {
        std::fs::write(format!("{}/src/classifier/{name}.tsv", env!("CARGO_MANIFEST_DIR")), network.to_string())?;
    }
    Ok(())
}
