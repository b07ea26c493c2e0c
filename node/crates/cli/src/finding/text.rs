//! Findings and their evidence as text for people.

use api_messages::admin as api;
use client::format::amount;
use client::output::{fields, table};
use client::time::Zone;

use crate::billing::text::{minute, sparse_table, with_unit};

/// Characters of the longest bar of the evidence.
const BAR_WIDTH: f64 = 30.0;

/// Open, and who looks after it.
fn state_text(finding: &api::Finding) -> String {
    match &finding.alarm {
        Some(alarm) if alarm.acknowledged_at > 0 => format!("{}, {}", finding.state, alarm.acknowledged_by),
        _ => finding.state.clone(),
    }
}

fn cost_text(finding: &api::Finding) -> String {
    with_unit(&amount(finding.cost, &finding.unit), &finding.unit)
}

pub(super) fn findings_table(findings: &[api::Finding], is_wide: bool) -> String {
    if findings.is_empty() {
        return "no finding".to_owned();
    }
    let cells = |finding: &api::Finding| {
        let api::Finding { id, kind, since, meter, path, what, cost_amount, currency, .. } = finding.clone();
        let (money, what) = (with_unit(&cost_amount, &currency), if is_wide { what } else { String::new() });
        [id.to_string(), kind, cost_text(finding), money, since, state_text(finding), meter, path, what]
    };
    let header = ["FINDING", "KIND", "COST A DAY", "AMOUNT", "SINCE", "STATE", "METER", "PLACE", "WHAT"];
    let (numbers, optional) = (["FINDING", "COST A DAY", "AMOUNT"], ["AMOUNT", "PLACE", "WHAT"]);
    sparse_table(header, &numbers, &optional, findings.iter().map(cells))
}

pub(super) fn round_text(round: &api::Round) -> String {
    let building_text = |building: &api::RoundBuilding| {
        let title = if building.path.is_empty() { "without a place" } else { &building.path };
        format!("{title}\n\n{}", Vec::from_iter(building.stops.iter().map(stop_text)).join("\n\n"))
    };
    Vec::from_iter(round.buildings.iter().map(building_text)).join("\n\n")
}

fn stop_text(stop: &api::RoundStop) -> String {
    let home = ["unit", "household"].into_iter().filter_map(|label| stop.labels.get(label).cloned());
    let mut facts = vec![
        ("meter", format!("{} on line {}", stop.meter, stop.line)),
        ("serial", stop.serial_number.clone()),
        ("home", Vec::from_iter(home).join(" / ")),
        ("resident", stop.resident.clone()),
        ("address", stop.postal_address.replace('\n', ", ")),
    ];
    for finding in &stop.findings {
        facts.extend([("finding", finding.what.clone()), ("to check", finding.check.clone())]);
    }
    if let Some(silent) = &stop.silent {
        facts.extend([("not read", silent.reason.clone()), ("to check", stop.check.clone())]);
    }
    fields(&facts)
}

pub(super) fn finding_text(finding: &api::Finding, zone: &Zone) -> String {
    let time = |at: u64| with_unit(&minute(at, zone), zone.name());
    let alarm = finding.alarm.as_ref();
    let money = with_unit(&finding.cost_amount, &finding.currency);
    let cost = if money.is_empty() { cost_text(finding) } else { format!("{} or {money}", cost_text(finding)) };
    let visit = |it: &api::Visit| format!("{} {}, {}. {}", minute(it.at, zone), it.by, it.result, it.note);
    let facts = fields(&[
        ("finding", finding.id.to_string()),
        ("kind", finding.kind.clone()),
        ("state", state_text(finding)),
        ("what", finding.what.clone()),
        ("to check", finding.check.clone()),
        ("cost a day", cost),
        ("by the tariff", with_unit(&finding.customer_cost, &format!("{} a day", finding.currency))),
        ("meter", format!("{} on line {}", finding.meter, finding.line)),
        ("place", finding.path.clone()),
        ("since", finding.since.clone()),
        ("found", time(finding.opened_at)),
        ("closed", time(finding.closed_at)),
        ("alarm", alarm.map(|alarm| alarm.number.to_string()).unwrap_or_default()),
        ("note", alarm.map(|alarm| alarm.note.clone()).unwrap_or_default()),
        ("last visit", finding.visits.last().map(visit).unwrap_or_default()),
    ]);
    let evidence = finding.evidence.as_ref().map(|evidence| evidence_table(&finding.kind, evidence));
    format!("{facts}\n\n{}", evidence.unwrap_or_default())
}

/// What the two series of a kind are. A kind of a newer release gets general names.
fn sides(kind: &str) -> [&'static str; 2] {
    let known = message_codes::finding::ALL.iter().find(|known| known.code == kind);
    known.and_then(|known| known.series).unwrap_or(["value", "expected"])
}

fn evidence_table(kind: &str, evidence: &api::Evidence) -> String {
    let api::Evidence { unit, days } = evidence;
    let greatest = days.iter().flat_map(|day| [day.value, day.expected]).flatten().fold(f64::MIN_POSITIVE, f64::max);
    let cells = |day: &api::EvidenceDay| {
        let [value, expected] =
            [day.value, day.expected].map(|value| value.map_or_else(|| "-".to_owned(), |value| amount(value, unit)));
        [day.day.clone(), value, expected, bar(day, greatest)]
    };
    let [value, expected] = sides(kind).map(|side| format!("{} ({unit})", side.to_uppercase()));
    let days = days.iter().skip_while(|day| day.value.is_none());
    table(["DAY", &value, &expected, ""], &[&value, &expected], days.map(cells))
}

/// The value as `#`, and `|` where it was expected to end.
fn bar(day: &api::EvidenceDay, greatest: f64) -> String {
    let [value, expected] =
        [day.value, day.expected].map(|value| value.map(|value| (value / greatest * BAR_WIDTH).round() as usize));
    let character = |place| match (Some(place) == expected, Some(place) < value) {
        (true, _) => '|',
        (false, true) => '#',
        (false, false) => ' ',
    };
    (0..=BAR_WIDTH as usize).map(character).collect::<String>().trim_end().to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_finding_is_shown_in_plant_time_with_its_evidence() {
        let day = |day: &str, value| api::EvidenceDay { day: day.to_owned(), value, expected: Some(30.0) };
        let days = vec![day("2026-01-01", None), day("2026-01-02", Some(10.0)), day("2026-01-03", None)];
        let finding = api::Finding {
            kind: "poor-cooling".to_owned(),
            opened_at: 1_767_456_000_000,
            evidence: Some(api::Evidence { unit: "K".to_owned(), days }),
            ..Default::default()
        };
        let text = finding_text(&finding, &Zone::named("Asia/Shanghai").expect("known"));
        for part in ["found        2026-01-04 00:00 Asia/Shanghai", "TARGET (K)", " ##########                    |"] {
            assert!(text.contains(part), "{text}");
        }
        assert!(!text.contains("2026-01-01") && text.contains("2026-01-03") && !text.contains("closed"), "{text}");
    }
}
