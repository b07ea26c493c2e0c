//! The register that a meter is read for. A reply without it is no successful reading.

use metering_model::meter::{Frozen, Measurement, Quantity};

/// Either energy: what a heat, cooling or combined meter is read for.
pub(crate) const ENERGIES: &[Quantity] = &[Quantity::Energy, Quantity::CoolingEnergy];

/// Whether `measurements` have none of the `expected` quantities that the profile `reads`. A profile that reads none of them
/// is held to its other counters; one without counters lacks nothing.
pub(crate) fn is_missing(
    expected: &[Quantity],
    reads: impl Fn(Quantity) -> bool,
    measurements: &[Measurement],
) -> bool {
    let mut candidates = [expected, &Frozen::COUNTERS].into_iter();
    let main = candidates.find(|quantities| quantities.iter().any(|quantity| reads(*quantity)));
    main.is_some_and(|main| !measurements.iter().any(|measurement| main.contains(&measurement.quantity)))
}
