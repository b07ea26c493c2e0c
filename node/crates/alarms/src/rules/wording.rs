//! Rules and their alarms in words and parameters.

use std::collections::BTreeMap;
use std::time::Duration;

use heat::limits::{Cause, Limit, Side};
use heat::present::Quantity;
use humantime_serde::re::humantime::format_duration;
use protocol::coded;
use protocol::codes::Coded;
use protocol::labels::PLACES;
use raft_store::state::UnixMillis;
use raft_store::state::alarm_rules::AlarmRule;
use raft_store::state::alarms::Trouble;
use raft_store::state::plant::Selector;

use super::plant::{Plant, path};

const IN_SEASON: &str = "in-season";
const WHILE_FLOWING: &str = "while-flowing";

/// The condition of `rule`; `None` if this release does not know its quantity.
pub fn limit_of(rule: &AlarmRule) -> Option<Limit> {
    Some(Limit {
        quantity: Quantity::named(&rule.quantity).ok()?,
        side: if rule.is_upper_limit { Side::Above } else { Side::Below },
        value: rule.limit,
        clears_at: rule.clears_at,
        duration_ms: rule.duration_ms,
        only_in_season: rule.only_in_season,
        only_while_flowing: rule.only_while_flowing,
    })
}

/// The condition by which an alarm was raised, from its parameters.
pub fn limit_of_alarm(trouble: &Trouble) -> Option<Limit> {
    let parameter = |name: &str| trouble.parameters.get(name).filter(|_| trouble.is_broken_rule());
    let quantity = Quantity::named(parameter("quantity")?).ok()?;
    Some(Limit {
        quantity,
        side: if parameter("side")? == Side::Above.name() { Side::Above } else { Side::Below },
        value: quantity.parse(parameter("limit")?).ok()?,
        clears_at: quantity.parse(parameter("clears_at")?).ok()?,
        duration_ms: parameter("duration_ms")?.parse().ok()?,
        only_in_season: parameter("only")?.contains(IN_SEASON),
        only_while_flowing: parameter("only")?.contains(WHILE_FLOWING),
    })
}

const fn quantity_text(quantity: Quantity) -> &'static str {
    match quantity {
        Quantity::SupplyTemp => "supply temperature",
        Quantity::ReturnTemp => "return temperature",
        Quantity::TempDifference => "ΔT",
        Quantity::Power => "power",
        Quantity::Flow => "flow",
        Quantity::RoomTemp => "room temperature",
        Quantity::RadiatorTemp => "radiator temperature",
        Quantity::TargetTemp => "target temperature",
        Quantity::Humidity => "humidity",
        Quantity::ValvePercent => "valve opening",
    }
}

fn value_text(quantity: Quantity, value: i64) -> String {
    format!("{} {}", quantity.shown(value), quantity.unit())
}

pub fn duration_text(ms: u64) -> String {
    format_duration(Duration::from_millis(ms)).to_string()
}

/// Such as "supply temperature below 50 °C for 30m while water flows, clears at 55 °C".
pub fn condition(limit: &Limit) -> String {
    let quantity = limit.quantity;
    let parts = [
        Some(format!("{} {} {}", quantity_text(quantity), limit.side.name(), value_text(quantity, limit.value))),
        (limit.duration_ms > 0).then(|| format!(" for {}", duration_text(limit.duration_ms))),
        limit.only_while_flowing.then(|| " while water flows".to_owned()),
        limit.only_in_season.then(|| " in the heating season".to_owned()),
        (limit.clears_at != limit.value).then(|| format!(", clears at {}", value_text(quantity, limit.clears_at))),
    ];
    parts.into_iter().flatten().collect()
}

/// The meter or place of an alarm.
struct Subject {
    /// `meter`, the label of a place, or `plant`.
    level: &'static str,
    name: String,
    /// What tells it from all others.
    thing: BTreeMap<String, String>,
    labels: BTreeMap<String, String>,
}

impl Subject {
    fn of(plant: &Plant, cause: &Cause) -> Option<Self> {
        let meter = plant.meter(cause.scope.meters.start)?;
        let owned = |(name, value): (&str, &str)| (name.to_owned(), value.to_owned());
        if cause.scope.is_meter() {
            let line = plant.registry.lines.get(&meter.line)?.spec.name.as_str();
            let labels = plant.registry.labels(meter).chain([("line", line)]).map(owned).collect();
            let thing = [owned(("meter", &meter.name))].into();
            return Some(Self { level: "meter", name: meter.name.clone(), thing, labels });
        }
        let levels = PLACES.into_iter().zip(path(&plant.registry, meter)).take(cause.scope.depth);
        let levels = Vec::from_iter(levels.filter(|(_, name)| !name.is_empty()));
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
    let gone = || Subject { level: "plant", name: String::new(), thing: BTreeMap::new(), labels: BTreeMap::new() };
    let mut subject = Subject::of(plant, cause).unwrap_or_else(gone);
    let quantity = limit.quantity;
    let only = [(limit.only_in_season, IN_SEASON), (limit.only_while_flowing, WHILE_FLOWING)];
    let only = Vec::from_iter(only.into_iter().filter(|(is_set, _)| *is_set).map(|(_, word)| word));
    let Coded { code, parameters } = coded!(alarm::RuleBroken {
        rule: name,
        quantity: quantity.name(),
        side: limit.side.name(),
        limit: quantity.shown(limit.value),
        clears_at: quantity.shown(limit.clears_at),
        unit: quantity.unit(),
        duration_ms: limit.duration_ms,
        only: only.join(","),
        level: subject.level,
        name: subject.name,
        meters: cause.breaking,
        of_meters: cause.counted,
        value: quantity.shown(cause.value)
    });
    let measured = quantity_text(quantity);
    let beyond = format!("{} {}", limit.side.name(), value_text(quantity, limit.value));
    let value = value_text(quantity, cause.value);
    let place = format!("{} {}", subject.level, subject.name);
    let Cause { breaking, counted, .. } = cause;
    let (what, remedy) = if cause.scope.is_meter() {
        (format!("{place}: {measured} is {value}, {beyond} (rule {name})"), "compare with the neighbours")
    } else {
        let place = place.trim_end();
        let what =
            format!("{place}: {measured} {beyond} at {breaking} of {counted} meters, about {value} (rule {name})");
        (what, "check what these meters have in common")
    };
    subject.thing.insert("rule".to_owned(), name.to_owned());
    Trouble {
        code,
        thing: subject.thing,
        severity: rule.severity,
        parameters: parameters.into_iter().collect(),
        what,
        remedy: format!("{remedy}; `hearth heat now` has the present values"),
        since: UnixMillis(cause.since),
        lines: Vec::new(),
        place: selected_labels(rule).into_iter().chain(subject.labels).collect(),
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
