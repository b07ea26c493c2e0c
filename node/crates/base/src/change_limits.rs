//! How far a register can move between two readings, by the section `[sanity]`.

use metering_model::meter::Quality;

use crate::config;

const MILLIS_PER_HOUR: i128 = 3_600_000;
/// A counter may move by a whole step (a GJ, a MWh, ten m3) between two readings however close they are.
const MIN_ELAPSED_MS: i128 = MILLIS_PER_HOUR;
/// Over a longer time the power or flow that a meter shows says nothing about what it has counted.
const OWN_RATE_MS: i128 = 24 * MILLIS_PER_HOUR;
const JOULES_PER_KILOWATT_HOUR: i128 = 3_600_000;
const MILLIWATTS_PER_KILOWATT: i128 = 1_000_000;
const MILLILITRES_PER_M3: i128 = 1_000_000;

/// What a connection can carry.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ChangeLimits {
    energy: HourlyLimit,
    volume: HourlyLimit,
    /// A counter may move by so many times what its meter shows as power or flow.
    own_factor: i128,
}

/// The most a counter may move in an hour, in its fixed unit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct HourlyLimit {
    max: i128,
    /// Up to here a counter may move whatever its meter shows as power or flow.
    floor: i128,
}

impl From<&config::Sanity> for ChangeLimits {
    fn from(settings: &config::Sanity) -> Self {
        let limit =
            |max: u32, floor: u32, unit| HourlyLimit { max: i128::from(max) * unit, floor: i128::from(floor) * unit };
        let config::Sanity { power_max_kw, own_power_floor_kw, flow_max_m3h, own_flow_floor_m3h, .. } = *settings;
        Self {
            energy: limit(power_max_kw, own_power_floor_kw, JOULES_PER_KILOWATT_HOUR),
            volume: limit(flow_max_m3h, own_flow_floor_m3h, MILLILITRES_PER_M3),
            own_factor: settings.own_factor.into(),
        }
    }
}

impl ChangeLimits {
    /// The mark of an energy that rose by `rise` joules in `elapsed` ms, at a meter that shows `power` milliwatts.
    pub fn energy_change(&self, rise: i128, elapsed: i128, power: Option<i64>) -> Quality {
        let rate = power.map(|power| i128::from(power).abs() * JOULES_PER_KILOWATT_HOUR / MILLIWATTS_PER_KILOWATT);
        counter_change(rise, elapsed, self.energy, self.own_limit(rate))
    }

    /// The same of a volume in millilitres, with a `flow` in millilitres an hour.
    pub fn volume_change(&self, rise: i128, elapsed: i128, flow: Option<i64>) -> Quality {
        counter_change(rise, elapsed, self.volume, self.own_limit(flow.map(|flow| i128::from(flow).abs())))
    }

    fn own_limit(&self, rate: Option<i128>) -> Option<i128> {
        rate.filter(|rate| *rate > 0).map(|rate| rate * self.own_factor)
    }
}

/// The mark of one counter that rose by `rise` in `elapsed` ms. `own_limit` is the most in an hour by what its meter shows.
fn counter_change(rise: i128, elapsed: i128, limit: HourlyLimit, own_limit: Option<i128>) -> Quality {
    if rise < 0 {
        return Quality::INDEX_BACK;
    }
    let own_limit = own_limit.filter(|_| elapsed <= OWN_RATE_MS);
    let max = own_limit.map_or(limit.max, |own| own.max(limit.floor).min(limit.max));
    if rise * MILLIS_PER_HOUR > max * elapsed.max(MIN_ELAPSED_MS) { Quality::JUMP } else { Quality::default() }
}
