//! The report of a day as tables.

use api_messages::admin as api;

use super::{MISSED, Report, Section, UNREAD_COLUMNS, group_name, meter_name, not_read, share};
use crate::language::Language;
use crate::sheet::{Cell, FileTable};

impl Report {
    /// The unread meters first: a CSV file has only that.
    pub fn sheets(&self, language: Language) -> Vec<FileTable> {
        let number = |number: u64| Cell::Number(number.to_string());
        let header = UNREAD_COLUMNS.map(|name| language.heading(name)).to_vec();
        let row = |row: &api::Unread| {
            let (line, reason) = (Cell::Text(row.line.clone()), Cell::Text(language.reason(&row.reason)));
            vec![
                Cell::Text(meter_name(row)),
                line,
                reason,
                number(row.slots),
                Cell::Text(self.last_read(row, language)),
            ]
        };
        let unread =
            FileTable { name: language.heading("not read"), header, rows: self.unread.iter().map(row).collect() };
        let sections = self.success().map(|Section { by, groups }| {
            let mut header = [*by, "due", "on time", "late", "backfilled"].map(|name| language.heading(name)).to_vec();
            header.extend([language.pick(MISSED).to_owned(), language.heading("read [%]")]);
            let row = |group: &api::LedgerGroup| {
                let share =
                    share(group).map_or_else(String::new, |share| format!("{}.{:02}", share / 100, share % 100));
                let counts = [group.due, group.on_time, group.late, group.backfilled, not_read(group)].map(number);
                std::iter::once(Cell::Text(group_name(group))).chain(counts).chain([Cell::Number(share)]).collect()
            };
            FileTable {
                name: language.pick(["by ", "按", "Je "]).to_owned() + &language.heading(by),
                header,
                rows: groups.iter().map(row).collect(),
            }
        });
        let note = self.note(language).map(|note| {
            let name = language.pick(["note", "说明", "Hinweis"]).to_owned();
            FileTable { header: vec![name.clone()], name, rows: vec![vec![Cell::Text(note)]] }
        });
        std::iter::once(unread).chain(sections).chain(note).collect()
    }
}
