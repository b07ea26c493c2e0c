//! What the last readings of one meter say about the present.

use metering_model::meter::{Quality, ValueUse, ValveState, booked_at, true_at};

use super::values::{Value, Values};
use crate::present::{PresentValues, Quantity};
use crate::{DAILY, HOUR, MINUTE, physics};

/// The weight of temperatures whose flow is not known: that of a home, mL/h.
const USUAL_FLOW: f64 = 100_000.0;
/// mW in a J/h.
const MILLIWATT: f64 = 1_000.0 / 3_600.0;
/// Registers that were read within less time may differ by one step of the display, which says little about the power.
const SPAN_MIN: u64 = 5 * MINUTE;
/// Registers further apart than this say less about the present than the last two, however close those are.
const SPAN_RECENT: u64 = 75 * MINUTE;
/// The registers of a reading with one of these flags may be wrong.
const DOUBTED: Quality = ValueUse::PresentRate.spoiled_by();

/// How often a meter is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Pace {
    /// From slot to slot.
    pub interval: u64,
}

/// A stored reading, with only the valid ones of its present values.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Reading {
    pub slot: u64,
    pub read_at: u64,
    pub quality: Quality,
    /// Differs between two devices.
    pub device: u32,
    pub energy: Option<i64>,
    pub volume: Option<i64>,
    pub has_cooling_energy: bool,
    pub power: Option<i64>,
    /// mL/h.
    pub flow: Option<i64>,
    pub supply: Option<i64>,
    pub return_: Option<i64>,
    pub difference: Option<i64>,
    /// Only of a room sensor.
    pub room: Option<i64>,
    pub valve: Option<ValveState>,
    /// The position by how far the valve says that it is open, which is all that a radiator thermostat tells.
    pub valve_by_percent: Option<ValveState>,
    /// Its energy register stands still then, whatever heat passes.
    pub has_broken_sensor: bool,
}

/// How fast the registers rose between two readings.
#[derive(Debug, Clone, Copy, Default)]
struct Rates {
    power: Option<f64>,
    flow: Option<f64>,
}

impl Pace {
    /// For how long a reading is present: until the next slot is over, wherever in their slots both are read.
    pub fn life(self) -> u64 {
        (2 * self.interval + MINUTE).min(DAILY)
    }

    /// How far back a meter's earlier registers are looked for, step by step. Nearly all meters have them within the first.
    pub fn reaches(self) -> [u64; 3] {
        let last_slots = self.life() + self.interval;
        [last_slots.max(2 * SPAN_MIN), last_slots.max(SPAN_RECENT), last_slots + self.span_max()]
    }

    /// How far apart two registers may be to give a power.
    fn span_max(self) -> u64 {
        (self.interval.min(DAILY) + self.life()).max(DAILY)
    }

    fn span_min(self) -> u64 {
        (self.interval / 2).clamp(1, SPAN_MIN)
    }
}

impl Reading {
    /// With the flags and the valid values of `sent`, and nothing else. A device on a radiator feels that more than the room.
    pub fn of(sent: &PresentValues) -> Self {
        let supply = sent.valid(Quantity::SupplyTemp);
        let return_ = sent.valid(Quantity::ReturnTemp);
        let is_on_radiator = sent.radiator.is_some() || sent.valve_percent.is_some();
        Self {
            quality: sent.quality,
            power: sent.valid(Quantity::Power),
            flow: sent.valid(Quantity::Flow),
            supply,
            return_,
            difference: sent.valid(Quantity::TempDifference),
            room: sent.valid(Quantity::RoomTemp).filter(|_| !is_on_radiator),
            valve_by_percent: sent
                .valve_percent
                .map(|open| if open == 0 { ValveState::Closed } else { ValveState::Open }),
            has_broken_sensor: supply != sent.supply || return_ != sent.return_,
            ..Self::default()
        }
    }

    pub const fn at(&self) -> u64 {
        true_at(self.quality, self.slot, self.read_at)
    }

    pub(super) const fn booked_at(&self) -> u64 {
        booked_at(self.quality, self.slot, self.read_at)
    }

    /// Returns the position of the valve, in whichever way the device tells it.
    pub fn valve_state(&self) -> Option<ValveState> {
        self.valve.or(self.valve_by_percent)
    }

    /// Whether a valve shuts the supply off. A radiator thermostat at 0 % only regulates.
    pub fn is_closed(&self) -> bool {
        self.valve == Some(ValveState::Closed)
    }

    pub fn is_present(&self, pace: Pace, now: u64) -> bool {
        now.saturating_sub(self.at()) <= pace.life()
    }

    /// Meters of water and of cooling are none, nor are allocators and sensors.
    pub const fn is_of_heat_meter(&self) -> bool {
        let measures_heat =
            self.power.is_some() || self.has_water() && (self.difference.is_some() || self.has_broken_sensor);
        let lacks_its_energy = self.volume.is_some() && self.quality.has(Quality::INVALID_VALUE);
        self.energy.is_some() || !self.has_cooling_energy && (measures_heat || lacks_its_energy)
    }

    /// Whether its temperatures are those of heating water: it is of a heat meter, or of a valve or controller with sensors.
    pub const fn is_of_network(&self) -> bool {
        let has_temperature = self.supply.is_some() || self.return_.is_some();
        self.is_of_heat_meter() || has_temperature && !self.has_water() && !self.has_cooling_energy
    }

    /// Whether its power or flow has to come from the registers of an earlier reading.
    pub const fn needs_earlier(&self) -> bool {
        self.energy.is_some() && (self.power.is_none() || self.flow.is_none() && self.volume.is_some())
    }

    const fn has_water(&self) -> bool {
        self.volume.is_some() || self.flow.is_some()
    }

    /// A meter for both heat and cooling reports the power of either.
    fn is_cooling(&self) -> bool {
        self.has_cooling_energy && self.supply.zip(self.return_).is_some_and(|(supply, return_)| supply < return_)
    }

    /// Whether no reading before those of `earlier` would be a better one to compare its registers with.
    pub fn has_reference(&self, earlier: &[Self]) -> bool {
        self.since_older(earlier, SPAN_MIN).is_some()
    }

    /// The end of `earlier`, which is in the order of time, from the last sound registers that are at least `span` older.
    fn since_older<'e>(&self, earlier: &'e [Self], span: u64) -> Option<&'e [Self]> {
        let is_sound = |it: &Self| it.energy.is_some() && it.quality.0 & DOUBTED.0 == 0;
        earlier.get(earlier.iter().rposition(|it| is_sound(it) && it.at() + span <= self.at())?..)
    }

    /// None across an exchange, a rollback, a jump or a long gap.
    fn rates(&self, earlier: &[Self], pace: Pace) -> Option<Rates> {
        let is_recent = |since: &&[Self]| since.first().is_some_and(|first| self.at() - first.at() <= SPAN_RECENT);
        let since = self.since_older(earlier, SPAN_MIN).filter(is_recent);
        let (first, between) = since.or_else(|| self.since_older(earlier, pace.span_min()))?.split_first()?;
        let span = self.at() - first.at();
        let is_changed = between.iter().chain([self]).any(|it| it.quality.0 & Quality::CHANGES.0 != 0);
        let is_doubted = self.quality.0 & DOUBTED.0 != 0 || self.has_broken_sensor;
        if is_changed || is_doubted || first.device != self.device || span > pace.span_max() {
            return None;
        }
        let hourly = |register: fn(&Self) -> Option<i64>| {
            let rise = register(self)?.checked_sub(register(first)?).filter(|rise| *rise >= 0)?;
            Some(rise as f64 * HOUR as f64 / span as f64)
        };
        Some(Rates { power: hourly(|it| it.energy).map(|joules| joules * MILLIWATT), flow: hourly(|it| it.volume) })
    }

    /// Returns its `values` for a look at this meter alone. Within an hour, a home's energy register moves by a whole step or not at all,
    /// so flow and delta T tell the power better. In a sum of many meters the steps even out.
    pub fn values_alone(&self, values: Values, pace: Pace) -> Values {
        let implied =
            values.flow.total().zip(self.difference).map(|(flow, difference)| implied_power(flow, difference as f64));
        let is_coarse = self.power.is_none() && pace.interval <= SPAN_RECENT && values.power.is_known();
        match implied.filter(|_| is_coarse) {
            Some(power) => Values { power: Value::of(Some(power), 1.0, self.at()), ..values },
            None => values,
        }
    }

    /// What the meter reports, or else what its registers give since one of the `earlier` readings.
    pub(super) fn values(&self, earlier: &[Self], pace: Pace) -> Values {
        let total = |value| Value::of(value, 1.0, self.at());
        if !self.is_of_network() {
            return Values::default();
        }
        if self.is_cooling() {
            return Values { power: total(Some(0.0)), flow: total(Some(0.0)), ..Values::default() };
        }
        let number = |value: Option<i64>| value.map(|value| value as f64);
        let rates = self.needs_earlier().then(|| self.rates(earlier, pace)).flatten().unwrap_or_default();
        let flow = number(self.flow).or(rates.flow);
        let measured = number(self.difference);
        let power = number(self.power).or(rates.power).or_else(|| Some(implied_power(flow?, measured?)));
        let difference = measured.or_else(|| physics::cooling(rates.power? / MILLIWATT, rates.flow?));
        let implied_flow = || physics::volume(power? / MILLIWATT, difference?);
        let weight = if self.is_closed() { 0.0 } else { flow.or_else(implied_flow).unwrap_or(USUAL_FLOW) };
        let mean = |value| Value::of(value, weight, self.at());
        Values {
            power: total(power),
            flow: total(flow),
            supply: mean(number(self.supply)),
            return_: mean(number(self.return_)),
            difference: mean(difference),
        }
    }
}

/// Returns the power in mW of a flow in mL/h that cools by `difference`, mK.
fn implied_power(flow: f64, difference: f64) -> f64 {
    physics::energy(flow, difference.max(0.0)) * MILLIWATT
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;

    pub const HOURLY: Pace = Pace { interval: HOUR };
    const KWH: i64 = 3_600_000;

    /// Of a meter that reports everything.
    pub fn reading(at: u64, kilowatts: i64, litres: i64, supply: i64) -> Reading {
        Reading {
            power: Some(kilowatts * 1_000_000),
            flow: Some(litres * 1_000),
            supply: Some(supply * 1_000),
            return_: Some(40_000),
            difference: Some((supply - 40) * 1_000),
            ..registers(at, 0)
        }
    }

    fn registers(at: u64, kwh: i64) -> Reading {
        Reading { slot: at, read_at: at, energy: Some(kwh * KWH), volume: Some(kwh * 25_000), ..Reading::default() }
    }

    fn kilowatts(readings: &[Reading]) -> Option<f64> {
        let (last, earlier) = readings.split_last()?;
        last.values(earlier, HOURLY).power.total().map(|milliwatts| (milliwatts / 1e3).round() / 1e3)
    }

    #[test]
    fn a_meter_that_sends_only_registers_counts_by_its_last_two() {
        let earlier = [registers(0, 0), registers(HOUR, 100)];
        let last = registers(3 * HOUR, 108);
        let values = last.values(&earlier, HOURLY);
        assert_eq!(kilowatts(&[earlier[0], earlier[1], last]), Some(4.0));
        assert_eq!((values.flow.total(), values.difference.mean().map(f64::round)), (Some(100_000.0), Some(34_934.0)));
        assert_eq!(kilowatts(&[last]), None, "one register is no power");
        let on_demand = registers(3 * HOUR + 1_000, 108);
        assert_eq!(kilowatts(&[earlier[1], last, on_demand]), Some(3.999), "a second is too short to count");
    }

    #[test]
    fn registers_that_come_every_minute_are_compared_over_five_minutes() {
        let milliwatts = |earlier: &[Reading]| {
            registers(2 * HOUR, 1).values(earlier, Pace { interval: MINUTE }).power.total().map(f64::round)
        };
        let before = |minutes: u64, kwh| registers(2 * HOUR - minutes * MINUTE, kwh);
        assert_eq!(milliwatts(&[before(6, 0), before(5, 0), before(1, 1)]), Some(12e6), "the display has not moved");
        assert_eq!(milliwatts(&[before(120, 0), before(2, 0)]), Some(30e6), "after a silence, the last two count");
    }

    #[test]
    fn registers_give_no_power_across_an_exchange_a_rollback_a_doubt_or_a_long_gap() {
        let first = registers(0, 100);
        let next = registers(HOUR, 104);
        let flagged = |quality| Reading { quality, ..next };
        for last in [
            Reading { device: 1, ..next },
            registers(HOUR, 99),
            flagged(Quality::JUMP),
            flagged(Quality::METER_ERROR),
            registers(27 * HOUR, 104),
            Reading { has_broken_sensor: true, ..registers(HOUR, 100) },
        ] {
            assert_eq!(kilowatts(&[first, last]), None, "{last:?}");
        }
        assert_eq!(kilowatts(&[first, flagged(Quality::UNIT_CHANGED), registers(HOUR + 1_000, 104)]), None);
        assert_eq!(kilowatts(&[first, flagged(Quality::LOW_BATTERY)]), Some(4.0));
    }

    #[test]
    fn one_meter_whose_energy_has_not_made_a_step_has_the_power_of_its_water() {
        let last = Reading { volume: Some(25_000), difference: Some(30_000), ..registers(HOUR, 0) };
        let values = last.values(&[registers(0, 0)], HOURLY);
        let watts = |values: Values| values.power.total().map(|power| (power / 1e4).round() * 10.0);
        assert_eq!([values, last.values_alone(values, HOURLY)].map(watts), [Some(0.0), Some(860.0)]);
    }

    #[test]
    fn standing_water_has_no_temperature() {
        let closed = Reading { valve: Some(ValveState::Closed), ..reading(0, 0, 1, 45) };
        let all = [reading(0, 9, 300, 70), reading(0, 3, 100, 66), reading(0, 0, 0, 21), closed];
        let sum = all.iter().fold(Values::default(), |sum, it| sum + it.values(&[], HOURLY));
        assert_eq!((sum.supply.mean(), sum.supply.meters, sum.power.meters), (Some(69_000.0), 2, 4));
    }

    #[test]
    fn water_and_cooling_are_no_heat() {
        let heat = reading(0, 5, 100, 70);
        let water = Reading { energy: None, power: None, return_: None, difference: None, ..heat };
        let cooling = Reading { energy: None, has_cooling_energy: true, ..heat };
        for other in [water, cooling] {
            assert_eq!((other.is_of_heat_meter(), other.values(&[], HOURLY)), (false, Values::default()));
        }
        assert_eq!(kilowatts(&[Reading { has_cooling_energy: true, ..reading(0, 5, 100, 7) }]), Some(0.0));
    }
}
