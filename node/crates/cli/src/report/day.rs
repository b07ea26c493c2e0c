//! The report of a day: what it says, and how it looks as text, as JSON and as tables.

use client::format::count;
use client::json as messages;
use client::output::table;
use client::table_file::{Cell, FileTable};
use client::time::Zone;
use protocol::api::admin as api;
use serde_json::json;

/// Groups and meters that are shown, at most; files have all.
const SHOWN: usize = 20;

/// Everything the report says.
#[derive(Debug, Default)]
pub(super) struct Report {
    pub(super) day: String,
    pub(super) zone: String,
    pub(super) cluster: String,
    pub(super) total: api::LedgerGroup,
    pub(super) sections: Vec<Section>,
    /// Those with the most slots first.
    pub(super) unread: Vec<api::Unread>,
}

/// Readings by one label, the worst first.
#[derive(Debug)]
pub(super) struct Section {
    pub(super) by: &'static str,
    pub(super) groups: Vec<api::LedgerGroup>,
}

pub(super) const fn not_read(group: &api::LedgerGroup) -> u64 {
    group.missed + group.unaccounted
}

/// The share that was read of what is decided, in hundredths of a percent, cut: 10,000 means all.
pub(super) fn share(group: &api::LedgerGroup) -> Option<u64> {
    let read = group.on_time + group.late + group.backfilled;
    (read * 10_000).checked_div(read + not_read(group))
}

pub(super) fn percent(group: &api::LedgerGroup) -> String {
    share(group).map_or_else(|| "-".to_owned(), |share| format!("{}.{:02} %", share / 100, share % 100))
}

pub(super) fn group_name(group: &api::LedgerGroup) -> String {
    group.names.first().filter(|name| !name.is_empty()).cloned().unwrap_or_else(|| "-".to_owned())
}

pub(super) fn meter_name(row: &api::Unread) -> String {
    if row.meter.is_empty() { format!("#{}", row.meter_id) } else { row.meter.clone() }
}

pub(super) fn last_read(row: &api::Unread, zone: &Zone) -> String {
    if row.last_read == 0 { "never".to_owned() } else { zone.local_text(row.last_read) }
}

impl Report {
    /// Readings by region, model and line: all but the last section.
    pub(super) fn success(&self) -> impl Iterator<Item = &Section> {
        self.sections.iter().filter(|section| section.by != "reason")
    }

    /// Why readings were missed.
    pub(super) fn reasons(&self) -> impl Iterator<Item = (String, u64)> {
        let reasons = self.sections.iter().filter(|section| section.by == "reason").flat_map(|section| &section.groups);
        reasons.map(|group| (group_name(group), not_read(group))).filter(|(_, slots)| *slots > 0)
    }

    pub(super) fn headline(&self) -> String {
        let api::LedgerGroup { due, late, .. } = self.total;
        let missed = not_read(&self.total);
        let read = percent(&self.total);
        format!("{read} of {} due readings came; {} late, {} missed", count(due), count(late), count(missed))
    }

    pub(super) fn text(&self, zone: &Zone) -> String {
        let mut text = format!("Readings of {} ({})\n{}\n", self.day, self.zone, self.headline());
        for Section { by, groups } in self.success() {
            let name = by.to_uppercase();
            let row = |group: &api::LedgerGroup| {
                [group_name(group), count(group.due), count(group.late), count(not_read(group)), percent(group)]
            };
            let header = [name.as_str(), "DUE", "LATE", "MISSED", "READ"];
            let shown = table(header, &["DUE", "LATE", "MISSED", "READ"], groups.iter().take(SHOWN).map(row));
            text += &format!("\n{shown}\n{}", more(groups.len()));
        }
        let reasons: Vec<_> = self.reasons().map(|(reason, slots)| format!("{reason} {}", count(slots))).collect();
        if !reasons.is_empty() {
            text += &format!("\nWhy: {}\n", reasons.join(", "));
        }
        if self.unread.is_empty() {
            return text + "\nEvery meter was read.";
        }
        let row = |row: &api::Unread| {
            [meter_name(row), row.line.clone(), row.reason.clone(), count(row.slots), last_read(row, zone)]
        };
        let header = ["NOT READ", "LINE", "REASON", "SLOTS", "LAST READ"];
        let shown = table(header, &["SLOTS"], self.unread.iter().take(SHOWN).map(row));
        text + &format!("\n{shown}\n{}", more(self.unread.len()))
    }

    pub(super) fn json(&self) -> serde_json::Value {
        let by: serde_json::Map<String, serde_json::Value> =
            self.sections.iter().map(|section| (section.by.to_owned(), messages::message(&section.groups))).collect();
        json!({ "day": self.day, "zone": self.zone, "total": messages::message(&self.total), "by": by,
                "unread": messages::message(&self.unread) })
    }

    /// The unread meters first: a CSV file has only that.
    pub(super) fn sheets(&self, zone: &Zone) -> Vec<FileTable> {
        let number = |number: u64| Cell::Number(number.to_string());
        let header = ["meter", "line", "reason", "slots", "last read"].map(str::to_owned).to_vec();
        let row = |row: &api::Unread| {
            let (line, reason) = (Cell::Text(row.line.clone()), Cell::Text(row.reason.clone()));
            vec![Cell::Text(meter_name(row)), line, reason, number(row.slots), Cell::Text(last_read(row, zone))]
        };
        let unread = FileTable { name: "not read".to_owned(), header, rows: self.unread.iter().map(row).collect() };
        let sections = self.success().map(|Section { by, groups }| {
            let header = [by, "due", "on time", "late", "backfilled", "missed", "read [%]"].map(str::to_owned).to_vec();
            let row = |group: &api::LedgerGroup| {
                let share =
                    share(group).map_or_else(String::new, |share| format!("{}.{:02}", share / 100, share % 100));
                let counts = [group.due, group.on_time, group.late, group.backfilled, not_read(group)].map(number);
                std::iter::once(Cell::Text(group_name(group))).chain(counts).chain([Cell::Number(share)]).collect()
            };
            FileTable { name: format!("by {by}"), header, rows: groups.iter().map(row).collect() }
        });
        std::iter::once(unread).chain(sections).collect()
    }
}

fn more(all: usize) -> String {
    match all.saturating_sub(SHOWN) {
        0 => String::new(),
        more => format!(".. and {} more: write them to a file\n", count(more as u64)),
    }
}

#[cfg(test)]
pub(super) fn example() -> Report {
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
        day: "2026-01-30".to_owned(),
        zone: "Asia/Shanghai".to_owned(),
        cluster: "north".to_owned(),
        total: group("", 9_904, 96),
        sections: vec![
            Section { by: "region", groups: vec![group("north", 904, 96), group("", 9_000, 0)] },
            Section { by: "reason", groups: vec![group("no-answer", 0, 96), group("", 9_904, 0)] },
        ],
        unread: vec![unread],
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_screen_says_how_many_came_where_they_are_missing_and_why() {
        let zone = Zone::named("Asia/Shanghai").expect("a zone");
        let text = example().text(&zone);
        for part in [
            "Readings of 2026-01-30 (Asia/Shanghai)\n99.04 % of 10,000 due readings came; 0 late, 96 missed",
            "90.40 %",
            "Why: no-answer 96\n",
            "flat <1>  cellar  no-answer     96  never",
        ] {
            assert!(text.contains(part), "{part}\n{text}");
        }
        let good = Report { unread: Vec::new(), ..example() };
        assert!(good.text(&zone).ends_with("Every meter was read."));
    }

    #[test]
    fn a_workbook_begins_with_the_meters_that_were_not_read() {
        let sheets = example().sheets(&Zone::named("UTC").expect("a zone"));
        let names: Vec<_> = sheets.iter().map(|sheet| sheet.name.as_str()).collect();
        assert_eq!(names, ["not read", "by region"]);
        assert!(sheets.iter().all(|sheet| sheet.rows.iter().all(|row| row.len() == sheet.header.len())));
    }
}
