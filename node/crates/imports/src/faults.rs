//! What is wrong with the rows of an import: the column, a sentence, and its code.

use std::collections::HashMap;

use api_messages::admin::{RowError, RowWarning};
use message_codes::Message;
use plant_state::membership::Labels;
use plant_state::registry::PLACES;

use super::fields;

/// What is wrong with one field of a row. The message names the value and the remedy.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct FieldFault {
    pub(super) column: &'static str,
    pub(super) message: Message,
}

/// Collects the faults of one row, so that all of them are told at once.
#[derive(Debug, Default)]
pub(super) struct RowFaults(Vec<FieldFault>);

impl RowFaults {
    /// The value; its type's default where it has a fault, which is kept.
    pub(super) fn take<T: Default>(&mut self, column: &'static str, value: Result<T, Message>) -> T {
        self.take_or(column, value, T::default())
    }

    /// The value; `instead` where it has a fault, which is kept.
    pub(super) fn take_or<T>(&mut self, column: &'static str, value: Result<T, Message>, instead: T) -> T {
        value.unwrap_or_else(|message| {
            self.0.push(FieldFault { column, message });
            instead
        })
    }

    /// The fault of a place is one of its own column.
    pub(super) fn take_labels(&mut self, mut labels: HashMap<String, String>) -> Labels {
        for place in PLACES {
            let label = labels.get_key_value(place).map(|(name, value)| (name.clone(), value.clone()));
            if let Err(message) = fields::labels(label.into_iter().collect()) {
                self.0.push(FieldFault { column: place, message });
                labels.remove(place);
            }
        }
        self.take("labels", fields::labels(labels))
    }

    /// `row`, if it has no fault.
    pub(super) fn finish<T>(self, row: T) -> Result<T, Vec<FieldFault>> {
        if self.0.is_empty() { Ok(row) } else { Err(self.0) }
    }
}

/// The fault as callers get it. `row` is counted in the request.
pub(super) fn row_error(row: u32, column: &str, message: Message) -> RowError {
    RowError { row, column: column.to_owned(), ..message.into() }
}

/// What was imported and will not work as asked. `row` is counted in the request; 0 is about no single row.
pub fn row_warning(row: u32, Message { code, parameters, text }: Message) -> RowWarning {
    RowWarning { row, message: text, code, parameters, sheet: String::new() }
}

#[cfg(test)]
pub(super) mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use api_messages::admin::{ImportOptions, LineSpec, MeterSpec};
    use meter_protocols::profile::Catalogue;
    use plant_state::registry::{Endpoint, LineSpec as KnownLine, MeterSpec as KnownMeter};
    use plant_state::{Entry, State, UnixMillis};
    use status::testing;

    use super::super::plan::{Listed, Plan};
    use super::*;

    /// Whether a field is refused, with a sentence that has a code.
    pub fn is_refused<T>(value: Result<T, Message>) -> bool {
        value.is_err_and(|message| !message.code.is_empty())
    }

    fn text(text: &str) -> String {
        text.to_owned()
    }

    /// l1 with m1 and m2, l2 with 0012, which is in household 0401, the Modbus gateway plc with unit 255, and the source
    /// air, to which stick delivers.
    fn plant() -> State {
        let mut state = testing::cluster_of_three();
        let at = UnixMillis(9);
        let endpoint = Endpoint::ModbusTcp { host: text("plc"), port: 502 };
        let listening = |name, endpoint: &str| KnownLine {
            endpoint: fields::endpoint(endpoint).expect("an endpoint"),
            ..testing::line(name, [].into())
        };
        let plc = KnownLine { endpoint, ..testing::line("plc", [].into()) };
        let lines = vec![plc, listening("air", "push://"), listening("stick", "cul://gw-stick:1?source=air")];
        let labels = [(text("household"), text("0401"))].into();
        let device = KnownMeter {
            address: metering_model::meter::Address::ModbusUnit(255),
            ..testing::meter("device", "plc", 1)
        };
        let meters = vec![KnownMeter { labels, ..testing::meter("0012", "l2", 9) }, device];
        state.level = plant_state::level::FeatureLevel::NEWEST;
        testing::applied(&mut state, vec![Entry::ImportLines { at, lines }, Entry::ImportMeters { at, meters }]);
        state
    }

    /// The codes of everything that is wrong with `rows`, sorted.
    fn codes<R: Listed>(rows: &[R], columns: &[&str]) -> Vec<String> {
        let columns = columns.iter().map(|column| text(column)).collect();
        let options = ImportOptions { columns, check_zeros: true, ..ImportOptions::default() };
        let state = plant();
        let errors = match Plan::new(&state, rows, &options, &Catalogue::builtin()) {
            Ok(plan) => plan.faults(&state),
            Err(errors) => errors,
        };
        let mut codes: Vec<_> = errors.into_iter().map(|error| error.code).collect();
        codes.sort();
        codes
    }

    fn line(name: &str) -> LineSpec {
        LineSpec { name: text(name), endpoint: text("tcp://gw:1"), ..LineSpec::default() }
    }

    fn meter(name: &str, dialect: &str, address: &str) -> MeterSpec {
        MeterSpec {
            name: text(name),
            line: text("l1"),
            dialect: text(dialect),
            address: text(address),
            profile: text(match dialect {
                "modbus" => "modbus-tuf-2000m",
                "lorawan" => "lorawan-milesight-wt101",
                _ => "",
            }),
            ..MeterSpec::default()
        }
    }

    fn labelled(name: &str, value: &str) -> MeterSpec {
        MeterSpec { labels: [(text(name), text(value))].into(), ..meter("m", "mbus", "7") }
    }

    fn scheduled(schedule: &str) -> MeterSpec {
        MeterSpec { schedule: text(schedule), ..meter("m", "mbus", "7") }
    }

    fn timed(schedule: &str, interval_s: u32, offset_s: u32) -> MeterSpec {
        MeterSpec { interval_s, offset_s, ..scheduled(schedule) }
    }

    fn wrong_lines() -> Vec<(&'static str, LineSpec)> {
        let requires = |name: &str, value: &str| LineSpec { requires: [(text(name), text(value))].into(), ..line("l") };
        let long = "x".repeat(129);
        vec![
            ("empty", line("")),
            ("text-too-long", line(&long)),
            ("text-unprintable", line("a\tb")),
            ("text-spaces", line("l ")),
            ("label-name-empty", requires("", "v")),
            ("label-name-too-long", requires(&long, "v")),
            ("label-name-unprintable", requires("a\tb", "v")),
            ("label-name-spaces", requires(" a", "v")),
            ("label-empty", requires("site", "")),
            ("label-too-long", requires("site", &long)),
            ("label-unprintable", requires("site", "a\tb")),
            ("label-spaces", requires("site", " a")),
            ("endpoint-wrong", LineSpec { endpoint: text("gw"), ..line("l") }),
            ("endpoint-wrong", LineSpec { endpoint: text(""), ..line("l") }),
            ("baud-unusual", LineSpec { baud: 7, ..line("l") }),
            ("parity-wrong", LineSpec { parity: text("mark"), ..line("l") }),
            ("stop-bits-wrong", LineSpec { stop_bits: 3, ..line("l") }),
            ("answer-time-too-long", LineSpec { extra_answer_ms: 60_001, ..line("l") }),
            ("repeats-too-many", LineSpec { repeats: Some(6), ..line("l") }),
            ("dial-in-with-labels", LineSpec { endpoint: text("dialin://1"), ..requires("site", "n") }),
            ("channel-taken", LineSpec { endpoint: text("tcp://gw-l2:4001"), ..line("l") }),
            ("channel-of-modbus", LineSpec { endpoint: text("modbus-tcp://gw:502"), ..line("l1") }),
            ("channel-not-modbus-tcp", line("plc")),
            ("listener-wrong", LineSpec { endpoint: text("mqtt://broker"), ..line("l") }),
            ("listener-paths-wrong", LineSpec { endpoint: text("push://?time=ts"), ..line("l") }),
            ("listener-option-wrong", LineSpec { endpoint: text("push://?colour=red"), ..line("l") }),
            ("broker-password-in-endpoint", LineSpec { endpoint: text("mqtt://u:p@broker:1/#"), ..line("l") }),
            ("source-missing", LineSpec { endpoint: text("cul://gw:1?source=l1"), ..line("l") }),
            ("source-in-use", line("air")),
        ]
    }

    fn wrong_meters() -> Vec<(&'static str, MeterSpec)> {
        let many = (0..33).map(|number| (format!("a{number}"), text("v"))).collect();
        vec![
            ("label-name-signs", labelled("a=b", "v")),
            ("label-name-taken", labelled("line", "v")),
            ("label-signs", labelled("a", "x*")),
            ("label-day-wrong", labelled("calibration_due", "soon")),
            ("label-kelvin-wrong", labelled("target_cooling", "warm")),
            ("label-celsius-wrong", labelled("target_room_temp", "68")),
            ("labels-too-many", MeterSpec { labels: many, ..meter("m", "mbus", "7") }),
            ("identity-wrong", MeterSpec { identity: text("1 2"), ..meter("m", "mbus", "7") }),
            ("schedule-too-long", scheduled(&"x".repeat(1_025))),
            ("schedule-rules", scheduled(&["daily 00:00"; 9].join(";"))),
            ("schedule-addition", scheduled("every 15m in summer")),
            ("schedule-day", scheduled("monthly 31 00:00")),
            ("schedule-time", scheduled("daily 24:00")),
            ("schedule-time", scheduled("daily")),
            ("schedule-span", scheduled("every 15")),
            ("schedule-offset", scheduled("every 15m offset 15m")),
            ("schedule-offset-alone", scheduled("daily 00:00 offset 5m")),
            ("schedule-cron", scheduled("cron 60 * * * *")),
            ("schedule-cron", scheduled("cron 0 * * *")),
            ("schedule-cron-day", scheduled("cron 0 0 30 2 *")),
            ("schedule-wrong", scheduled("hourly")),
            ("schedule-wrong", scheduled("every 15m;")),
            ("schedule-and-interval", timed("daily 00:00", 60, 0)),
            ("interval-too-long", timed("", 2_678_401, 0)),
            ("offset-too-long", timed("", 60, 60)),
            ("offset-without-interval", timed("", 0, 5)),
            ("dialect-wrong", meter("m", "knx", "7")),
            ("dialect-wrong", meter("m", "", "7")),
            ("mbus-address-wrong", meter("m", "mbus", "251")),
            ("mbus-address-wrong", meter("m", "mbus", "")),
            ("mbus-secondary-wrong", meter("m", "mbus", "123456782C2D010X")),
            ("mbus-secondary-of-many", meter("m", "mbus", "1234567F2C2D0104")),
            ("mbus-fabrication-wrong", meter("m", "mbus", "123A5678B4090704-0012345F")),
            ("cjt188-address-wrong", meter("m", "cjt188", "x")),
            ("cjt188-address-of-all", meter("m", "cjt188", "AAAAAAAAAAAAAA")),
            ("modbus-address-wrong", meter("m", "modbus", "248")),
            ("profile-missing", MeterSpec { profile: text(""), ..meter("m", "modbus", "7") }),
            ("profile-of-other-dialect", MeterSpec { profile: text("mbus-generic"), ..meter("m", "modbus", "7") }),
            ("profile-unknown", MeterSpec { profile: text("nobody"), ..meter("m", "mbus", "7") }),
            ("zeros-lost", MeterSpec { line: text("l2"), ..meter("12", "mbus", "8") }),
            ("line-missing", MeterSpec { line: text("l9"), ..meter("m", "mbus", "7") }),
            ("meter-not-modbus", MeterSpec { line: text("plc"), ..meter("m", "mbus", "7") }),
            ("unit-of-modbus-tcp", meter("m", "modbus", "0")),
            ("point-to-point-shared", meter("m", "mbus", "254")),
            ("address-taken", meter("m", "mbus", "2")),
            ("optical-address-wrong", meter("m", "kmp", "x")),
            ("profile-not-used", MeterSpec { profile: text("mbus-generic"), ..meter("m", "en61107", "any") }),
            ("wireless-address-wrong", meter("m", "wmbus", "123456789")),
            ("dev-eui-wrong", meter("m", "lorawan", "7")),
            ("device-not-polled", meter("m", "lorawan", "02AA000000000002")),
            ("address-not-sent", MeterSpec { line: text("air"), ..meter("m", "mbus", "7") }),
            ("line-only-delivers", MeterSpec { line: text("stick"), ..meter("m", "wmbus", "7") }),
        ]
    }

    #[test]
    fn whatever_is_wrong_with_a_row_has_a_code_and_no_code_is_of_nothing() {
        let mut caused = BTreeSet::new();
        for (code, row) in wrong_lines() {
            assert_eq!(codes(std::slice::from_ref(&row), &[]), [code], "{row:?}");
            caused.insert(code);
        }
        for (code, row) in wrong_meters() {
            assert_eq!(codes(std::slice::from_ref(&row), &[]), [code], "{row:?}");
            caused.insert(code);
        }
        assert_eq!(codes(&[meter("m", "mbus", "7"), meter("m", "mbus", "8")], &[]), ["name-twice"]);
        assert_eq!(codes(&[meter("m", "kmp", "any"), meter("n", "en61107", "8")], &[]), ["optical-head-shared"]);
        assert_eq!(codes(&[meter("", "mbus", "7"), meter("", "mbus", "8")], &[]), ["empty", "empty"]);
        assert_eq!(codes(&[meter("new", "", ""), meter("", "", "")], &["name"]), ["columns-missing", "empty"]);
        // The log checks again what the plan has checked, and warnings are about rows without a fault.
        let others = [
            "name-twice",
            "columns-missing",
            "optical-head-shared",
            "offset-not-less",
            "slot-too-short",
            "line-too-slow",
            "more-lines-too-slow",
            "device-on-other-source",
            "read-daily",
        ];
        caused.extend(others);
        assert_eq!(message_codes::row::ALL.iter().map(|entry| entry.code).collect::<BTreeSet<_>>(), caused);
    }

    #[test]
    fn a_fault_has_the_parameters_that_its_sentence_names() {
        let message = fields::schedule("cron 0 0 * *").expect_err("a field is missing");
        let found: BTreeMap<_, _> = row_error(1, "schedule", message).parameters.into_iter().collect();
        let wanted = [("text", "cron 0 0 * *"), ("field", "day of week"), ("first", "0"), ("last", "7"), ("found", "")];
        assert_eq!(found, wanted.map(|(name, value)| (text(name), text(value))).into());
    }
}
