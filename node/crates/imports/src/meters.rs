//! A meter as a row of an import, and as the console shows it. What is shown can be imported again unchanged.

use api_messages::admin as api;
use lists::import_columns::{METER_COLUMNS, meter_cells};
use message_codes::Message;
use message_codes::coded;
use meter_protocols::profile::Catalogue;
use metering_model::meter::{Address, Dialect};
use plant_state::plant::schedule::Schedule;
use plant_state::registry::{Meter, MeterSchedule, MeterSpec, MeterUpdate};
use plant_state::{Entry, State, UnixMillis};

use super::faults::{FieldFault, RowFaults};
use super::fields;
use super::merge::{GivenColumns, merge_meter};
use super::plan::{Change, Listed, fold_name};
use super::second_source::registered_twice;

const DAY_S: u32 = 24 * 60 * 60;
const INTERVAL_MAX_S: u32 = 31 * DAY_S;

impl Listed for api::MeterSpec {
    type Spec = MeterSpec;
    const KIND: &'static str = "meter";
    const COLUMNS: &'static [&'static str] = &METER_COLUMNS;
    const NEEDED: &'static [&'static str] = &["line", "dialect", "address"];

    fn name(&self) -> &str {
        &self.name
    }

    fn find(state: &State, name: &str) -> Option<MeterSpec> {
        state.registry.meter_spec(name)
    }

    fn fold_names(&mut self, state: &State) {
        fold_name::<Self>(&mut self.name, state);
        fold_name::<api::LineSpec>(&mut self.line, state);
    }

    fn show(spec: &MeterSpec) -> Self {
        spec_message(spec.clone())
    }

    fn merge(self, known: Self, given: &GivenColumns) -> Self {
        merge_meter(self, known, given)
    }

    fn parse(self, catalogue: &Catalogue) -> Result<MeterSpec, Vec<FieldFault>> {
        meter_row(self, catalogue)
    }

    /// Only a profile knows that its meter sleeps, and profiles are no part of the state. So the daily default of a head becomes the
    /// meter's own schedule.
    fn add_default(spec: &mut MeterSpec, state: &State, catalogue: &Catalogue) -> Option<Message> {
        let profile = spec.profile.as_deref()?;
        catalogue.wake_up(&spec.address, Some(profile))?;
        if spec.schedule != MeterSchedule::Inherited || inherits_on_purpose(spec, state) {
            return None;
        }
        spec.schedule = MeterSchedule::Rules(Schedule::daily());
        Some(coded!(row::ReadDaily { meter: spec.name, profile }))
    }

    fn doubts(changes: &[Change<MeterSpec>], state: &State) -> impl Iterator<Item = (u32, Message)> {
        registered_twice(changes, &state.registry)
    }

    fn cells(&self) -> Vec<String> {
        meter_cells(self)
    }

    fn line(spec: &MeterSpec) -> &str {
        &spec.line
    }

    fn may_move(before: &Self::Spec, after: &Self::Spec) -> bool {
        before.line != after.line || billing::Place::of(&before.labels) != billing::Place::of(&after.labels)
    }

    fn entry(at: UnixMillis, changes: Vec<(Option<MeterSpec>, MeterSpec)>) -> Entry {
        let meters = changes.into_iter().map(|(before, after)| MeterUpdate { before, after }).collect();
        Entry::UpdateMeters { at, meters }
    }
}

/// Whether its line has a schedule, or a policy names the meter, its line or its dialect.
fn inherits_on_purpose(spec: &MeterSpec, state: &State) -> bool {
    let mut explicit = state.plant.policies.values().filter(|policy| policy.selector.is_explicit());
    state.registry.line_named(&spec.line).is_some_and(|line| line.spec.schedule.is_some())
        || explicit.any(|policy| state.registry.would_select(&policy.selector, spec))
}

fn meter_row(row: api::MeterSpec, catalogue: &Catalogue) -> Result<MeterSpec, Vec<FieldFault>> {
    let mut faults = RowFaults::default();
    let schedule = schedule(&mut faults, &row);
    let spec = MeterSpec {
        name: faults.take("name", fields::name(row.name)),
        line: faults.take("line", fields::name(row.line)),
        address: address(&mut faults, &row.dialect, &row.address),
        profile: faults.take("profile", profile(row.profile, &row.dialect, catalogue)),
        schedule,
        enabled: !row.disabled,
        labels: faults.take_labels(row.labels),
        identity: faults.take("identity", fields::identity(&row.identity)),
    };
    faults.finish(spec)
}

fn schedule(faults: &mut RowFaults, row: &api::MeterSpec) -> MeterSchedule {
    match (row.schedule.as_str(), row.interval_s) {
        ("", 0) => {
            faults.take("offset_s", no_offset(row.offset_s));
            MeterSchedule::Inherited
        }
        ("", asked) => {
            let interval_s = faults.take_or("interval_s", interval(asked), INTERVAL_MAX_S);
            let offset_s = faults.take("offset_s", offset(row.offset_s, interval_s));
            MeterSchedule::Interval { interval_s, offset_s }
        }
        (words, _) => {
            faults.take("schedule", no_interval(row));
            MeterSchedule::Rules(faults.take("schedule", fields::schedule(words)))
        }
    }
}

/// A row has a schedule in words or an interval, never both.
fn no_interval(row: &api::MeterSpec) -> Result<(), Message> {
    let api::MeterSpec { schedule, interval_s, offset_s, .. } = row;
    if (*interval_s, *offset_s) == (0, 0) {
        return Ok(());
    }
    let words = format!("every {interval_s}s offset {offset_s}s");
    Err(coded!(row::ScheduleAndInterval { schedule, interval: interval_s, offset: offset_s, words }))
}

/// An offset needs an interval.
fn no_offset(asked: u32) -> Result<(), Message> {
    match asked {
        0 => Ok(()),
        _ => Err(coded!(row::OffsetWithoutInterval { offset: asked })),
    }
}

fn address(faults: &mut RowFaults, dialect: &str, text: &str) -> Address {
    let no_address = Address::MbusPrimary(0);
    match dialect.parse::<Dialect>() {
        _ if dialect == Address::WIRELESS => faults.take_or("address", Address::parse_wireless(text), no_address),
        Ok(dialect) => faults.take_or("address", Address::parse(dialect, text), no_address),
        Err(error) => faults.take_or("dialect", Err(error), no_address),
    }
}

fn interval(asked: u32) -> Result<u32, Message> {
    match asked {
        ..=INTERVAL_MAX_S => Ok(asked),
        _ => Err(coded!(row::IntervalTooLong { interval: asked, most: INTERVAL_MAX_S })),
    }
}

fn offset(asked: u32, interval_s: u32) -> Result<u32, Message> {
    if asked < interval_s {
        Ok(asked)
    } else {
        Err(coded!(row::OffsetTooLong { offset: asked, interval: interval_s, most: interval_s - 1 }))
    }
}

/// The profile's name; `None` for a meter that is recognised by its answer. Modbus meters and LoRaWAN devices need a profile.
fn profile(name: String, dialect: &str, catalogue: &Catalogue) -> Result<Option<String>, Message> {
    // An unknown dialect is a fault of its own column.
    let Ok(dialect) = (if dialect == Address::WIRELESS { Ok(Dialect::Mbus) } else { dialect.parse() }) else {
        return Ok(None);
    };
    match catalogue.dialect_of(&name) {
        Some(its) if its == dialect => Ok(Some(name)),
        None if name.is_empty() && !matches!(dialect, Dialect::Modbus | Dialect::Lorawan) => Ok(None),
        _ => Err(catalogue.unknown(&name, dialect)),
    }
}

/// The meter with its line's name and owner, and the schedule it follows.
pub fn meter_message(state: &State, meter: &Meter) -> api::Meter {
    let (schedule, source) = state.plant.schedule_of(&state.registry, meter);
    let labels = state.registry.labels(meter);
    let spec = state.registry.meter_spec(&meter.name);
    api::Meter {
        id: meter.id.0,
        etag: spec.as_ref().map(api_messages::etag::of).unwrap_or_default(),
        spec: spec.map(spec_message),
        line_id: meter.line.0,
        node: state.assignment.owner(meter.line).map_or(0, |node| node.0),
        schedule: schedule.to_string(),
        schedule_by: schedule_source(source),
        labels: labels.map(|(name, value)| (name.to_owned(), value.to_owned())).collect(),
    }
}

/// Where a schedule comes from, if not from a policy: no policy may be called so.
pub const SOURCES: [&str; 3] = ["meter", "line", "default"];

/// `meter`, `line`, `default`, or a policy with its name.
pub fn schedule_source(source: &str) -> String {
    if SOURCES.contains(&source) { source.to_owned() } else { format!("policy {source}") }
}

/// Written so that [`meter_row`] reads it back.
fn spec_message(spec: MeterSpec) -> api::MeterSpec {
    let (words, interval_s, offset_s) = match &spec.schedule {
        MeterSchedule::Inherited => (String::new(), 0, 0),
        MeterSchedule::Rules(schedule) => (schedule.to_string(), 0, 0),
        MeterSchedule::Interval { interval_s, offset_s } => (String::new(), *interval_s, *offset_s),
    };
    api::MeterSpec {
        name: spec.name,
        line: spec.line,
        dialect: spec.address.import_dialect().to_owned(),
        address: spec.address.to_string(),
        profile: spec.profile.unwrap_or_default(),
        interval_s,
        offset_s,
        disabled: !spec.enabled,
        schedule: words,
        labels: spec.labels.into_iter().collect(),
        identity: spec.identity.unwrap_or_default(),
    }
}

#[cfg(test)]
mod tests {

    use status::testing;

    use super::*;

    fn spec(row: api::MeterSpec) -> Result<MeterSpec, Vec<FieldFault>> {
        meter_row(row, &Catalogue::builtin())
    }

    fn row(dialect: &str, address: &str) -> api::MeterSpec {
        api::MeterSpec {
            name: "m".to_owned(),
            line: "l".to_owned(),
            dialect: dialect.to_owned(),
            address: address.to_owned(),
            profile: if dialect == "modbus" { "modbus-tuf-2000m".to_owned() } else { String::new() },
            ..api::MeterSpec::default()
        }
    }

    fn columns(row: api::MeterSpec) -> Vec<&'static str> {
        spec(row).expect_err("a bad row").iter().map(|fault| fault.column).collect()
    }

    #[test]
    fn a_meter_without_a_schedule_inherits_one() {
        let spec = spec(row("mbus", "7")).expect("a valid row");
        assert!(spec.schedule == MeterSchedule::Inherited && spec.enabled && spec.profile.is_none());
    }

    #[test]
    fn an_address_has_to_be_one_of_its_dialect() {
        for (dialect, good) in [("mbus", "250"), ("mbus", "123456782D2C0104"), ("cjt188", "1"), ("modbus", "247")] {
            assert!(spec(row(dialect, good)).is_ok(), "{dialect} {good} was refused");
        }
        for (dialect, bad) in [("mbus", "251"), ("mbus", "255"), ("cjt188", "x"), ("modbus", "248"), ("mbus", "")] {
            assert_eq!(columns(row(dialect, bad)), ["address"], "{dialect} {bad}");
        }
        assert_eq!(columns(row("knx", "1")), ["dialect"]);
    }

    #[test]
    fn an_offset_is_less_than_its_interval_and_an_interval_at_most_31_days() {
        let with = |interval_s, offset_s| api::MeterSpec { interval_s, offset_s, ..row("mbus", "7") };
        assert!(spec(with(1, 0)).is_ok() && spec(with(INTERVAL_MAX_S, INTERVAL_MAX_S - 1)).is_ok());
        assert_eq!(columns(with(60, 60)), ["offset_s"]);
        assert_eq!(columns(with(0, 900)), ["offset_s"]);
        assert_eq!(columns(with(INTERVAL_MAX_S + 1, 0)), ["interval_s"]);
    }

    #[test]
    fn a_schedule_is_given_in_words_or_as_an_interval_never_as_both() {
        let with = |words: &str, interval_s, offset_s| api::MeterSpec {
            schedule: words.to_owned(),
            interval_s,
            offset_s,
            ..row("mbus", "7")
        };
        let schedule = |row| spec(row).expect("a valid row").schedule;
        assert_eq!(schedule(with("", 60, 5)), MeterSchedule::Interval { interval_s: 60, offset_s: 5 });
        let words = "daily 00:00; every 15m offset 5m";
        assert_eq!(schedule(with(words, 0, 0)), MeterSchedule::Rules(words.parse().expect("a schedule")));
        assert_eq!(columns(with("daily 00:00", 60, 0)), ["schedule"]);
        assert_eq!(columns(with("daily 00:00", 0, 5)), ["schedule"]);
        assert_eq!(columns(with("hourly", 0, 0)), ["schedule"]);
    }

    #[test]
    fn labels_schedule_and_identity_are_shown_as_they_were_imported() {
        let row = api::MeterSpec {
            schedule: "every 15m in season; daily 00:00".to_owned(),
            labels: [("building".to_owned(), "3号楼".to_owned())].into(),
            identity: "12345678".to_owned(),
            ..row("mbus", "7")
        };
        let imported = spec(row).expect("a valid row");
        assert_eq!(spec(spec_message(imported.clone())), Ok(imported));
    }

    #[test]
    fn what_is_shown_can_be_imported_again_unchanged() {
        let state = testing::cluster_of_three();
        let shown = meter_message(&state, state.registry.meter_named("m1").expect("it was imported"));
        assert_eq!((shown.node, shown.line_id), (1, 1));
        let again = spec(shown.spec.expect("a spec")).expect("a valid row");
        assert_eq!((again.name.as_str(), again.line.as_str(), again.address), ("m1", "l1", Address::MbusPrimary(1)));
    }

    #[test]
    fn an_unknown_profile_is_refused_and_those_of_the_dialect_are_named() {
        let with = |dialect: &str, profile: &str| api::MeterSpec { profile: profile.to_owned(), ..row(dialect, "7") };
        let refusal = |row: api::MeterSpec| match spec(row).expect_err("a bad row").as_slice() {
            [FieldFault { column: "profile", message }] => message.clone(),
            other => unreachable!("{other:?}"),
        };
        assert!(spec(with("mbus", "mbus-generic")).is_ok_and(|spec| spec.profile.as_deref() == Some("mbus-generic")));
        let unknown = refusal(with("mbus", "mbus-nobody"));
        assert!(unknown.contains("\"mbus-nobody\"") && unknown.contains("mbus-generic"), "{unknown}");
        assert!(
            !unknown.contains("cjt188-generic") && refusal(with("mbus", "cjt188-generic")).contains("one of cjt188")
        );
        assert!(refusal(with("modbus", "")).contains("modbus-tuf-2000m"));
    }
}
