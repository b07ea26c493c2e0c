//! `make train-findings`: trains the networks of the classifier on the [towns for tuning](crate::tuning).

mod descent;
mod examples;
mod gradient;
mod models;

use std::ops::RangeInclusive;

use self::examples::{Example, Recorder};
use crate::analysis::Analysis;
use crate::town::Readout;
use crate::{towns, tuning};

/// Lower ones are left for scoring.
const SEEDS: RangeInclusive<u64> = 101..=400;
/// The towns that set the thresholds. All are read daily, which gives more false findings.
const VALIDATION_SEEDS: RangeInclusive<u64> = 401..=440;
/// One in so many towns is read hourly. Daily readings are harder to learn.
const HOURLY_EVERY: u64 = 8;

fn examples(seed: u64, is_hourly: bool) -> Vec<Example> {
    let town = tuning::town(seed, if is_hourly { Readout::Hourly } else { Readout::Daily });
    let recorder = Recorder::new(seed, &town);
    Analysis::by(&recorder, &towns::site(&town));
    recorder.examples.into_inner()
}

pub fn write_networks() -> std::io::Result<()> {
    let unseen = Vec::from_iter(VALIDATION_SEEDS.flat_map(|seed| examples(seed, false)));
    let examples = Vec::from_iter(SEEDS.flat_map(|seed| examples(seed, seed.is_multiple_of(HOURLY_EVERY))));
    for plan in models::PLANS {
        let path = format!("{}/src/classifier/{}.tsv", env!("CARGO_MANIFEST_DIR"), plan.name);
        std::fs::write(path, plan.model(&examples, (&unseen, VALIDATION_SEEDS.count())).to_string())?;
    }
    Ok(())
}
