//! Checks an answer before it is stored: which meter gave it, whether its clock is right, and whether such a meter can
//! show such values at all.
//!
//! ```text
//!   identity   expected 11110059, answered 22220000       another meter: nothing is stored for the one that was asked
//!   clock      18:47 in the meters' zone, heard at 18:00  marked as clock-off
//!   values     supply 999 °C                              marked as implausible
//!              return 99.98 °C                            marked as broken-sensor
//! ```
//!
//! No value is changed. Only the leader knows the earlier readings, and compares with them.

use std::time::Duration;

use base::timetable::Zone;
use jiff::civil::date;
use metering_model::meter::{Address, CivilTime, Quality, Reading};
use plant_state::{State, UnixMillis};

/// Digits of an identification: it is printed on the meter, and begins its secondary address.
const IDENTIFICATION: usize = 8;
/// Digits of a secondary address without the fabrication number.
const SECONDARY: usize = 16;

/// What answers are checked by.
#[derive(Debug, Clone)]
pub struct ValidationRules {
    /// The time zone of the meters' clocks.
    pub zone: Zone,
    /// The name of the plant's zone, if the meters' clocks follow it; `None` if the settings name another.
    plant_zone: Option<String>,
    /// How far a clock may be off.
    pub clock_limit: Duration,
    /// How far most meters' clocks are ahead of UTC, if there are such most: then these are right in their own zone.
    pub most_clocks_ahead_ms: Option<i64>,
}

impl ValidationRules {
    /// In the zone of the settings, or in UTC until [`Self::set_plant_zone`].
    pub fn new(settings: &base::config::Sanity) -> Self {
        let own = settings.meter_zone.as_deref();
        let zone = Zone::or_utc(own.unwrap_or("UTC"));
        Self {
            zone,
            plant_zone: own.is_none().then(|| "UTC".to_owned()),
            clock_limit: settings.clock_limit,
            most_clocks_ahead_ms: None,
        }
    }

    /// In the zone of the settings, or else of the plant.
    pub fn of_plant(settings: &base::config::Sanity, state: &State) -> Self {
        let mut rules = Self::new(settings);
        rules.set_plant_zone(&state.plant.calendar.zone);
        rules
    }

    /// How far the zone of most clocks is ahead of UTC, ms. It does not count where the settings name the clocks' zone.
    fn zone_of_most_clocks(&self) -> Option<i64> {
        self.most_clocks_ahead_ms.filter(|_| self.plant_zone.is_some())
    }

    /// The meters' clocks follow the plant's zone, unless the settings name another.
    pub fn set_plant_zone(&mut self, zone: &str) {
        if let Some(plant) = self.plant_zone.as_mut().filter(|plant| *plant != zone) {
            zone.clone_into(plant);
            self.zone = Zone::or_utc(zone);
        }
    }
}

/// The doubts about a reading that was heard at `at`.
fn doubts(reading: &Reading, at: UnixMillis, rules: &ValidationRules) -> Quality {
    let is_off = reading.meter_time.is_some_and(|shown| is_off(shown, at, rules));
    reading.flags_of_values().with(if is_off { Quality::CLOCK_OFF } else { Quality::default() })
}

/// Whether a meter's clock is further off than it may be. In the hour that comes twice, either may be meant.
fn is_off(shown: CivilTime, at: UnixMillis, rules: &ValidationRules) -> bool {
    let limit = rules.clock_limit.as_millis();
    let is_near = |meant: u64| u128::from(meant.abs_diff(at.0)) <= limit;
    !meant(shown, &rules.zone).into_iter().flatten().any(is_near)
        && !rules.zone_of_most_clocks().is_some_and(|ahead_ms| {
            let [as_utc, _] = meant(shown, &Zone::utc());
            as_utc.and_then(|time| time.checked_add_signed(-ahead_ms)).is_some_and(is_near)
        })
}

/// The moments that a clock's time may mean: two in the hour that comes twice, none where the clock shows no time.
pub fn meant(shown: CivilTime, zone: &Zone) -> [Option<u64>; 2] {
    if !shown.is_possible() || shown.year > 9999 {
        return [None, None];
    }
    let small = |n: u8| n.cast_signed();
    let day = date(shown.year.cast_signed(), small(shown.month), small(shown.day));
    let time = day.at(small(shown.hour), small(shown.minute), small(shown.second), 0);
    zone.moments(time).map_or([None, None], |(first, second)| [Some(first), second])
}

/// What a meter's clock shows at a moment.
pub fn shown(moment: u64, zone: &Zone) -> Option<CivilTime> {
    let time = zone.civil(moment)?;
    let small = |n: i8| n.unsigned_abs();
    let (year, month, day) = (u16::try_from(time.year()).ok()?, small(time.month()), small(time.day()));
    Some(CivilTime {
        year,
        month,
        day,
        hour: small(time.hour()),
        minute: small(time.minute()),
        second: small(time.second()),
    })
}

/// Whether another meter than the `expected` one answered at the address `asked`. `expected` is an identification of
/// eight digits, a secondary address, or the whole identity as the meter's dialect writes it. An answer without an
/// identity is taken for that of the expected meter.
fn is_other_meter(expected: Option<&str>, asked: &Address, identity: &str) -> bool {
    if asked.dialect().is_optical() && !identity.is_empty() {
        let differs = |number: &str| number.trim().trim_start_matches('0') != identity.trim_start_matches('0');
        let in_address = asked.optical_serial_number().map(|number| number.to_string());
        return [in_address.as_deref(), expected]
            .into_iter()
            .flatten()
            .filter(|number| !number.is_empty())
            .any(differs);
    }
    let Some(expected) = expected.map(str::trim).filter(|expected| !expected.is_empty()) else { return false };
    if identity.is_empty() || identity == asked.to_string() {
        return false;
    }
    // One of the two may be shorter than the other: the part that both have must be the same.
    let (expected, said) = match expected.len().min(identity.len()) {
        length @ (IDENTIFICATION | SECONDARY) => (expected.get(..length), identity.get(..length)),
        _ => (Some(expected), Some(identity)),
    };
    !expected.zip(said).is_some_and(|(expected, said)| expected.eq_ignore_ascii_case(said))
}

/// The answer of another meter than the expected one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct OtherMeter {
    pub raw: Vec<u8>,
    pub identity: String,
}

/// The reading with the doubts about it; or, if another meter than the expected one gave it, the evidence of that.
pub fn check(
    expected: Option<&str>,
    asked: &Address,
    mut reading: Reading,
    at: UnixMillis,
    rules: &ValidationRules,
) -> Result<Reading, OtherMeter> {
    if is_other_meter(expected, asked, &reading.identity) {
        return Err(OtherMeter { raw: reading.raw, identity: reading.identity });
    }
    let mut found = doubts(&reading, at, rules);
    // A LoRaWAN network sets the clocks of many devices, and knows only UTC.
    if found.has(Quality::CLOCK_OFF) && matches!(asked, Address::DevEui(_)) {
        found = doubts(&reading, at, &ValidationRules { zone: Zone::utc(), ..rules.clone() });
    }
    reading.quality = reading.quality.with(found);
    Ok(reading)
}

#[cfg(test)]
mod tests {
    use metering_model::meter::{Measurement, Quantity, Shape};

    use super::*;

    const LIMIT: Duration = Duration::from_secs(600);

    fn clock(month: u8, day: u8, hour: u8, minute: u8) -> CivilTime {
        CivilTime { year: 2026, month, day, hour, minute, second: 0 }
    }

    fn at(text: &str) -> UnixMillis {
        UnixMillis(text.parse::<jiff::Timestamp>().expect("a moment").as_millisecond().unsigned_abs())
    }

    fn reading(meter_time: Option<CivilTime>, values: &[(Quantity, i64)]) -> Reading {
        let measurements = values.iter().map(|(quantity, value)| Measurement { quantity: *quantity, value: *value });
        Reading {
            identity: String::new(),
            profile: String::new(),
            measurements: measurements.collect(),
            extras: Vec::new(),
            points: Vec::new(),
            due: None,
            meter_time,
            valve: None,
            valve_percent: None,
            quality: Quality::default(),
            shape: Shape::default(),
            history: Vec::new(),
            raw: Vec::new(),
            lacks_main_register: false,
        }
    }

    fn is_off_in(zone: &str, shown: CivilTime, moment: &str) -> bool {
        let rules = ValidationRules {
            zone: Zone::named(zone).expect("a zone"),
            plant_zone: None,
            clock_limit: LIMIT,
            most_clocks_ahead_ms: None,
        };
        doubts(&reading(Some(shown), &[]), at(moment), &rules).has(Quality::CLOCK_OFF)
    }

    #[test]
    fn the_clock_of_a_lorawan_device_may_show_utc() {
        let zone = Zone::named("Europe/Berlin").expect("a zone");
        let rules = ValidationRules { zone, plant_zone: None, clock_limit: LIMIT, most_clocks_ahead_ms: None };
        let is_flagged = |address: Address, hour| {
            let shown = reading(Some(clock(1, 15, hour, 0)), &[]);
            let checked = check(None, &address, shown, at("2026-01-15T10:00:00Z"), &rules);
            checked.expect("it is the meter").quality.has(Quality::CLOCK_OFF)
        };
        assert_eq!([10, 11, 12].map(|hour| is_flagged(Address::DevEui([1; 8]), hour)), [false, false, true]);
        assert!(is_flagged(Address::MbusPrimary(1), 10));
    }

    #[test]
    fn a_clock_is_off_beyond_the_limit_and_not_at_it() {
        assert!(!is_off_in("UTC", clock(1, 15, 18, 10), "2026-01-15T18:00:00Z"));
        assert!(!is_off_in("UTC", clock(1, 15, 17, 50), "2026-01-15T18:00:00Z"));
        assert!(is_off_in("UTC", clock(1, 15, 18, 11), "2026-01-15T18:00:00Z"));
        assert!(is_off_in("UTC", clock(1, 14, 18, 0), "2026-01-15T18:00:00Z"));
    }

    #[test]
    fn the_meters_clocks_follow_the_plants_zone_unless_the_settings_name_another() {
        let zone = |meter_zone: Option<&str>| {
            let settings = base::config::Sanity { meter_zone: meter_zone.map(str::to_owned), ..Default::default() };
            let mut rules = ValidationRules::new(&settings);
            rules.set_plant_zone("Asia/Shanghai");
            rules.set_plant_zone("Asia/Shanghai");
            rules.zone
        };
        assert_eq!(zone(None), Zone::or_utc("Asia/Shanghai"));
        assert_eq!(zone(Some("Etc/GMT-1")), Zone::or_utc("Etc/GMT-1"));
    }

    #[test]
    fn a_clock_is_read_in_the_zone_of_its_meters() {
        assert!(!is_off_in("Asia/Shanghai", clock(1, 15, 18, 0), "2026-01-15T10:00:00Z"));
        assert!(is_off_in("Asia/Shanghai", clock(1, 15, 10, 0), "2026-01-15T10:00:00Z"));
        assert!(!is_off_in("Europe/Berlin", clock(7, 1, 12, 0), "2026-07-01T10:00:00Z"));
    }

    #[test]
    fn a_clock_in_the_zone_of_most_others_is_right_unless_the_settings_name_a_zone() {
        let shown = reading(Some(clock(1, 15, 18, 5)), &[]);
        let is_off = |settings: &base::config::Sanity, most_clocks_ahead_ms| {
            let rules = ValidationRules { most_clocks_ahead_ms, ..ValidationRules::new(settings) };
            doubts(&shown, at("2026-01-15T10:00:00Z"), &rules).has(Quality::CLOCK_OFF)
        };
        let plant = base::config::Sanity::default();
        assert!(!is_off(&plant, Some(8 * 3_600_000)));
        assert!(is_off(&plant, None) && is_off(&plant, Some(7 * 3_600_000)));
        let named = base::config::Sanity { meter_zone: Some("UTC".to_owned()), ..plant };
        assert!(is_off(&named, Some(8 * 3_600_000)));
    }

    #[test]
    fn in_the_hour_that_comes_twice_either_may_be_meant() {
        for moment in ["2026-10-25T00:30:00Z", "2026-10-25T01:30:00Z"] {
            assert!(!is_off_in("Europe/Berlin", clock(10, 25, 2, 30), moment), "{moment}");
        }
        // In the hour that is left out: the meter's clock was not put forward yet.
        assert!(!is_off_in("Europe/Berlin", clock(3, 29, 2, 5), "2026-03-29T01:05:00Z"));
    }

    #[test]
    fn a_clock_that_shows_no_time_is_off_and_a_meter_without_one_is_not() {
        assert!(is_off_in("UTC", clock(2, 30, 0, 0), "2026-03-02T00:00:00Z"));
        let rules =
            ValidationRules { zone: Zone::utc(), plant_zone: None, clock_limit: LIMIT, most_clocks_ahead_ms: None };
        assert_eq!(doubts(&reading(None, &[]), at("2026-03-02T00:00:00Z"), &rules), Quality::default());
        let never = CivilTime { year: u16::MAX, ..clock(1, 1, 0, 0) };
        assert!(doubts(&reading(Some(never), &[]), UnixMillis(u64::MAX), &rules).has(Quality::CLOCK_OFF));
    }

    #[test]
    fn values_that_no_such_meter_can_show_are_implausible() {
        let rules =
            ValidationRules { zone: Zone::utc(), plant_zone: None, clock_limit: LIMIT, most_clocks_ahead_ms: None };
        let marks = |quantity, value| doubts(&reading(None, &[(quantity, value)]), UnixMillis(0), &rules).words();
        for (quantity, value) in [
            (Quantity::SupplyTemp, 250_000),
            (Quantity::ReturnTemp, -50_000),
            (Quantity::Flow, -1_000_000_000),
            (Quantity::Energy, 0),
            (Quantity::ErrorFlags, -1),
        ] {
            assert!(marks(quantity, value).is_empty(), "{quantity:?} {value}");
        }
        for (quantity, value) in [
            (Quantity::SupplyTemp, 250_001),
            (Quantity::ReturnTemp, -50_001),
            (Quantity::TempDifference, 250_001),
            (Quantity::Flow, -1_000_000_001),
            (Quantity::Energy, -1),
            (Quantity::Volume, i64::MAX),
            (Quantity::Power, i64::MIN),
            (Quantity::OnTime, -1),
        ] {
            assert_eq!(marks(quantity, value), ["implausible"], "{quantity:?} {value}");
        }
    }

    #[test]
    fn the_digits_of_a_broken_sensor_are_flagged_and_their_neighbours_are_not() {
        let rules = ValidationRules::new(&base::config::Sanity::default());
        let marks = |quantity, value| doubts(&reading(None, &[(quantity, value)]), UnixMillis(0), &rules).words();
        for quantity in [Quantity::SupplyTemp, Quantity::ReturnTemp] {
            assert_eq!([0, 99_980].map(|value| marks(quantity, value)), [["broken-sensor"]; 2]);
            assert!([10, 99_990].into_iter().all(|value| marks(quantity, value).is_empty()));
        }
        assert!(marks(Quantity::TempDifference, 0).is_empty());
    }

    #[test]
    fn another_meter_is_recognised_by_identification_secondary_address_or_whole_identity() {
        let asked = Address::MbusPrimary(5);
        let said = "123456782C2D0104-00412345";
        for expected in ["12345678", "123456782C2D0104", "123456782c2d0104", "123456782C2D0104-00412345", " 12345678 "]
        {
            assert!(!is_other_meter(Some(expected), &asked, said), "{expected}");
        }
        for expected in ["12345679", "123456782C2D0105", "123456782C2D0104-00412346", "1234"] {
            assert!(is_other_meter(Some(expected), &asked, said), "{expected}");
        }
    }

    #[test]
    fn a_meter_that_says_only_its_identification_is_recognised_by_it() {
        let asked = Address::MbusPrimary(5);
        assert!(!is_other_meter(Some("123456782C2D0104"), &asked, "12345678"));
        assert!(is_other_meter(Some("123456782C2D0104"), &asked, "12345679"));
    }

    #[test]
    fn what_another_meter_said_is_evidence_and_never_a_reading() {
        let rules =
            ValidationRules { zone: Zone::utc(), plant_zone: None, clock_limit: LIMIT, most_clocks_ahead_ms: None };
        let said = Reading {
            identity: "222200002C2D0104".to_owned(),
            raw: vec![0x68; 4_000],
            ..reading(None, &[(Quantity::SupplyTemp, 999_000)])
        };
        let (asked, now) = (Address::MbusPrimary(5), UnixMillis(0));
        let kept = OtherMeter { raw: said.raw.clone(), identity: said.identity.clone() };
        assert_eq!(check(Some("12345678"), &asked, said.clone(), now, &rules), Err(kept));
        let taken = check(Some("22220000"), &asked, said, now, &rules).expect("it is who was expected");
        assert_eq!(taken.quality, Quality::IMPLAUSIBLE);
    }

    #[test]
    fn without_an_expected_or_a_given_identity_no_answer_is_that_of_another_meter() {
        let asked = Address::MbusPrimary(5);
        assert!(!is_other_meter(None, &asked, "22220000"));
        assert!(!is_other_meter(Some(""), &asked, "22220000"));
        assert!(!is_other_meter(Some("12345678"), &asked, "5"));
        assert!(!is_other_meter(Some("12345678"), &asked, ""));
    }
}
