//! The report of a day on the screen: as text and as JSON.

use api_messages::admin as api;
use client::format::count;
use client::json as messages;
use client::output::table;
use lists::day_report::{Report, Section, group_name, meter_name, not_read, percent};
use lists::language::Language::English;
use serde_json::json;

/// Groups and meters that are shown, at most; files have all.
const SHOWN: usize = 20;

pub(super) fn text(report: &Report) -> String {
    let mut text = format!("Readings of {} ({})\n{}\n", report.day, report.zone_name(), report.headline(English));
    text.extend(report.note(English).map(|note| note + "\n"));
    for Section { by, groups } in report.success() {
        let name = by.to_uppercase();
        let row = |group: &api::LedgerGroup| {
            [group_name(group), count(group.due), count(group.late), count(not_read(group)), percent(group, English)]
        };
        let header = [name.as_str(), "DUE", "LATE", "MISSED", "READ"];
        let shown = table(header, &["DUE", "LATE", "MISSED", "READ"], groups.iter().take(SHOWN).map(row));
        text += &format!("\n{shown}\n{}", more(groups.len()));
    }
    let reasons: Vec<_> = report.reasons().map(|(reason, slots)| format!("{reason} {}", count(slots))).collect();
    if !reasons.is_empty() {
        text += &format!("\nWhy: {}\n", reasons.join(", "));
    }
    if report.unread.is_empty() {
        return text + "\nEvery meter was read.";
    }
    let row = |row: &api::Unread| {
        [meter_name(row), row.line.clone(), row.reason.clone(), count(row.slots), report.last_read(row, English)]
    };
    let header = ["NOT READ", "LINE", "REASON", "SLOTS", "LAST READ"];
    let shown = table(header, &["SLOTS"], report.unread.iter().take(SHOWN).map(row));
    text + &format!("\n{shown}\n{}", more(report.unread.len()))
}

pub(super) fn json(report: &Report) -> serde_json::Value {
    let by: serde_json::Map<String, serde_json::Value> =
        report.sections.iter().map(|section| (section.by.to_owned(), messages::message(&section.groups))).collect();
    json!({ "day": report.day.to_string(), "zone": report.zone_name(), "total": messages::message(&report.total), "by": by,
            "unread": messages::message(&report.unread), "counted_at": report.counted_at.unwrap_or(0) })
}

fn more(all: usize) -> String {
    match all.saturating_sub(SHOWN) {
        0 => String::new(),
        more => format!(".. and {} more: write them to a file\n", count(more as u64)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn example() -> Report {
        let group = |name: &str, on_time, missed| api::LedgerGroup {
            names: vec![name.to_owned()],
            due: on_time + missed,
            on_time,
            missed,
            ..Default::default()
        };
        let unread = api::Unread {
            meter_id: 7,
            meter: "flat <1>".to_owned(),
            line: "cellar".to_owned(),
            reason: "no-answer".to_owned(),
            slots: 96,
            ..Default::default()
        };
        Report {
            day: jiff::civil::date(2026, 1, 30),
            zone: jiff::tz::TimeZone::get("Asia/Shanghai").expect("a zone"),
            cluster: "north".to_owned(),
            total: group("", 9_904, 96),
            sections: vec![
                Section { by: "region", groups: vec![group("north", 904, 96), group("", 9_000, 0)] },
                Section { by: "reason", groups: vec![group("no-answer", 0, 96), group("", 9_904, 0)] },
            ],
            unread: vec![unread],
            counted_at: None,
        }
    }

    #[test]
    fn the_screen_says_how_many_came_where_they_are_missing_and_why() {
        let text = text(&example());
        for part in [
            "Readings of 2026-01-30 (Asia/Shanghai)\n99.04 % of 10,000 due readings came; 0 late, 96 missed",
            "90.40 %",
            "Why: no-answer 96\n",
            "flat <1>  cellar  no-answer     96  never",
        ] {
            assert!(text.contains(part), "{part}\n{text}");
        }
        let good = Report { unread: Vec::new(), ..example() };
        assert!(super::text(&good).ends_with("Every meter was read."));
    }
}
