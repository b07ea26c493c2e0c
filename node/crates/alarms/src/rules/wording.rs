//! Rules and their alarms in words and parameters.

use std::collections::BTreeMap;
use std::time::Duration;

use heat::limits::{Cause, Limit, Side, Subject};
use message_codes::Coded;
use message_codes::coded;
use metering_model::meter::{Declaration, Quantity};
use plant_state::UnixMillis;
use plant_state::alarm_rules::AlarmRule;
use plant_state::alarms::Trouble;
use plant_state::plant::Selector;

use super::plant::Plant;

const IN_SEASON: &str = "in-season";
const WHILE_FLOWING: &str = "while-flowing";

/// The condition of `rule`.
pub fn limit_of(rule: &AlarmRule) -> Limit {
    Limit {
        subject: Subject::new(&rule.quantity, &rule.point_unit, &rule.point_state),
        side: if rule.is_upper_limit { Side::Above } else { Side::Below },
        value: rule.limit,
        clears_at: rule.clears_at,
        duration_ms: rule.duration_ms,
        only_in_season: rule.only_in_season,
        only_while_flowing: rule.only_while_flowing,
    }
}

/// The condition by which an alarm was raised, from its parameters.
pub fn limit_of_alarm(trouble: &Trouble) -> Option<Limit> {
    let parameter = |name: &str| trouble.parameters.get(name).filter(|_| trouble.is_broken_rule());
    let subject = Subject::new(parameter("quantity")?, parameter("unit")?, parameter("state")?);
    Some(Limit {
        side: if parameter("side")? == Side::Below.name() { Side::Below } else { Side::Above },
        value: subject.parse(parameter("limit")?).ok()?,
        clears_at: subject.parse(parameter("clears_at")?).ok()?,
        duration_ms: parameter("duration_ms")?.parse().ok()?,
        only_in_season: parameter("only")?.contains(IN_SEASON),
        only_while_flowing: parameter("only")?.contains(WHILE_FLOWING),
        subject,
    })
}

fn subject_text(subject: &Subject) -> String {
    match subject {
        Subject::Quantity(quantity) if quantity.number == Quantity::TempDifference.number() => "ΔT".to_owned(),
        Subject::Quantity(Declaration { labels: [english, ..], .. }) => english.to_lowercase(),
        Subject::Point { name, .. } | Subject::State { name, .. } => name.clone(),
    }
}

fn value_text(subject: &Subject, value: i64) -> String {
    format!("{} {}", subject.shown(value), subject.unit()).trim_end().to_owned()
}

/// `below`, `above`, or `is` for a rule on a state.
fn side_word(limit: &Limit) -> &'static str {
    if limit.subject.state().is_empty() { limit.side.name() } else { "is" }
}

/// Such as "below 50 °C", or "is stopped".
fn breach_text(limit: &Limit) -> String {
    match limit.subject.state() {
        "" => format!("{} {}", limit.side.name(), value_text(&limit.subject, limit.value)),
        state => format!("is {state}"),
    }
}

pub fn duration_text(ms: u64) -> String {
    base::durations::text(Duration::from_millis(ms))
}

/// Such as "supply temperature below 50 °C for 30m while water flows, clears at 55 °C".
pub fn condition(limit: &Limit) -> String {
    let subject = &limit.subject;
    let parts = [
        Some(format!("{} {}", subject_text(subject), breach_text(limit))),
        (limit.duration_ms > 0).then(|| format!(" for {}", duration_text(limit.duration_ms))),
        limit.only_while_flowing.then(|| " while water flows".to_owned()),
        limit.only_in_season.then(|| " in the heating season".to_owned()),
        (limit.clears_at != limit.value).then(|| format!(", clears at {}", value_text(subject, limit.clears_at))),
    ];
    parts.into_iter().flatten().collect()
}

/// The meter or place of an alarm.
struct Location {
    /// `meter`, the label of a place, or `plant`.
    level: &'static str,
    name: String,
    /// What tells it from all others.
    thing: BTreeMap<String, String>,
    labels: BTreeMap<String, String>,
}

impl Location {
    fn of(plant: &Plant, cause: &Cause) -> Option<Self> {
        let meter = plant.meter(cause.scope.meters.start)?;
        let owned = |(name, value): (&str, &str)| (name.to_owned(), value.to_owned());
        if cause.scope.is_meter() {
            let line = plant.registry.lines.get(&meter.line)?.spec.name.as_str();
            let labels = plant.registry.labels(meter).chain([("line", line)]).map(owned).collect();
            let thing = [owned(("meter", &meter.name))].into();
            return Some(Self { level: "meter", name: meter.name.clone(), thing, labels });
        }
        let place = plant.registry.place_of(meter).top(cause.scope.depth);
        let levels = Vec::from_iter(place.levels());
        let (level, name) = levels.last().copied().unwrap_or(("plant", ""));
        let labels: BTreeMap<_, _> = levels.into_iter().map(owned).collect();
        Some(Self { level, name: name.to_owned(), thing: labels.clone(), labels })
    }
}

/// The terms of the rule's selector, which hold for each of its alarms. Areas and silences are matched against them.
fn selected_labels(rule: &AlarmRule) -> BTreeMap<String, String> {
    let terms = rule.selector.iter().flat_map(Selector::terms).filter(|(_, value)| *value != "*");
    terms.map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
}

/// The alarm of `cause` under the rule `name`.
pub(super) fn trouble(plant: &Plant, name: &str, rule: &AlarmRule, limit: &Limit, cause: &Cause) -> Trouble {
    let gone = || Location { level: "plant", name: String::new(), thing: BTreeMap::new(), labels: BTreeMap::new() };
    let mut location = Location::of(plant, cause).unwrap_or_else(gone);
    let subject = &limit.subject;
    let only = [(limit.only_in_season, IN_SEASON), (limit.only_while_flowing, WHILE_FLOWING)];
    let only = Vec::from_iter(only.into_iter().filter(|(is_set, _)| *is_set).map(|(_, word)| word));
    let Coded { code, parameters } = coded!(alarm::RuleBroken {
        rule: name,
        quantity: subject.name(),
        side: side_word(limit),
        limit: subject.shown(limit.value),
        clears_at: subject.shown(limit.clears_at),
        unit: subject.unit(),
        state: subject.state(),
        duration_ms: limit.duration_ms,
        only: only.join(","),
        level: location.level,
        name: location.name,
        meters: cause.breaking,
        of_meters: cause.counted,
        value: subject.shown(cause.value)
    });
    let measured = subject_text(subject);
    let breach = breach_text(limit);
    let value = value_text(subject, cause.value);
    let level = if location.level == "unit" { "entrance" } else { location.level };
    let place = format!("{level} {}", location.name);
    let Cause { breaking, counted, .. } = cause;
    let found = match (cause.scope.is_meter(), subject.state().is_empty()) {
        (true, true) => format!("{measured} is {value}, {breach}"),
        (true, false) => format!("{measured} {breach}"),
        (false, true) => format!("{measured} {breach} at {breaking} of {counted} meters, about {value}"),
        (false, false) => format!("{measured} {breach} at {breaking} of {counted} meters"),
    };
    let what = format!("{}: {found} (rule {name})", place.trim_end());
    let remedy = match subject {
        Subject::Point { .. } | Subject::State { .. } => "compare with the device's other points",
        Subject::Quantity(_) if cause.scope.is_meter() => "compare with the neighbours",
        Subject::Quantity(_) => "check what these meters have in common",
    };
    location.thing.insert("rule".to_owned(), name.to_owned());
    Trouble {
        code,
        thing: location.thing,
        severity: rule.severity,
        parameters: parameters.into_iter().collect(),
        what,
        remedy: format!("{remedy}; `hearth heat now` has the present values"),
        since: UnixMillis(cause.since),
        lines: Vec::new(),
        place: selected_labels(rule).into_iter().chain(location.labels).collect(),
    }
}

/// The alarm that counts those of the rule `name` that have no room.
pub(super) fn unlisted(name: &str, rule: &AlarmRule, alarms: usize, now: UnixMillis) -> Trouble {
    let Coded { code, parameters } = coded!(alarm::RuleAlarmsNotListed { rule: name, alarms });
    Trouble {
        code,
        thing: [("rule".to_owned(), name.to_owned())].into(),
        severity: rule.severity,
        parameters: parameters.into_iter().collect(),
        what: format!("further meters and places that break rule {name}, and have no alarm of their own: {alarms}"),
        remedy: "repair what is listed first, or change the rule; its dry run lists them".to_owned(),
        since: now,
        lines: Vec::new(),
        place: selected_labels(rule),
    }
}
