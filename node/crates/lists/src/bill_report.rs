//! What each meter counted in a period, as the tables of a file.

use std::collections::{BTreeSet, HashMap};

use api_messages::admin as api;
use jiff::tz::TimeZone;
use message_codes::words::{STATUSES, UNIT_NAMES};
use plant_state::registry::PLACES;

use crate::language::Language;
use crate::local_time::local_time;
use crate::sheet::{Cell, FileTable};

#[derive(Debug, Clone, Copy)]
pub struct BillReport<'a> {
    pub rows: &'a [api::BillRow],
    /// What the groups go by; empty: there are none.
    pub by: &'a str,
    pub groups: &'a [api::BillGroup],
    pub unit: &'a str,
}

/// By place, meter and device.
pub fn sort(rows: &mut [api::BillRow]) {
    rows.sort_by_cached_key(|row| (PLACES.map(|place| label(row, place)), row.meter.clone(), row.part));
}

pub fn remarks(remarks: &[api::BillRemark]) -> String {
    Language::English.remarks(remarks)
}

fn label(row: &api::BillRow, name: &str) -> String {
    row.labels.get(name).cloned().unwrap_or_default()
}

fn number(text: &str) -> Cell {
    if text.is_empty() { Cell::Text(String::new()) } else { Cell::Number(text.to_owned()) }
}

impl<'a> BillReport<'a> {
    /// By the names of the groups.
    pub fn totals(&self) -> HashMap<&'a str, &'a str> {
        self.groups.iter().map(|group| (group.name.as_str(), group.used_in_unit.as_str())).collect()
    }

    /// The bill, the groups if there are any, and the rows with a remark.
    pub fn tables(&self, zone: &TimeZone, language: Language) -> Vec<FileTable> {
        let bill = self.bill_sheet(zone, language);
        let remarked = bill.rows.iter().zip(self.rows).filter(|(_, row)| !row.remarks.is_empty());
        let rows = remarked.map(|(cells, _)| cells.clone()).collect();
        let to_check = FileTable { name: language.heading("to check"), header: bill.header.clone(), rows };
        let groups = (!self.by.is_empty()).then(|| self.groups_sheet(language));
        [Some(bill), groups, Some(to_check)].into_iter().flatten().collect()
    }

    /// Programs may count columns: new ones go behind the others, and the labels last.
    fn bill_sheet(&self, zone: &TimeZone, language: Language) -> FileTable {
        let unit = language.word(UNIT_NAMES, self.unit);
        let mut header = Vec::from(PLACES.map(str::to_owned));
        header.extend(["meter", "identity", "line"].map(str::to_owned));
        for end in ["begin", "end"] {
            header.extend([format!("{end} [{unit}]"), format!("{end} read [{}]", zone.iana_name().unwrap_or("UTC"))]);
        }
        header.push(format!("used [{unit}]"));
        header.extend(["remark", "status", "from", "to", "account"].map(str::to_owned));
        if !self.by.is_empty() {
            header.extend(["group".to_owned(), format!("group total [{unit}]")]);
        }
        let mut header = Vec::from_iter(header.iter().map(|name| language.heading(name)));
        let labels = self.rows.iter().flat_map(|row| row.labels.keys().map(String::as_str));
        let labels: BTreeSet<_> = labels.filter(|name| !PLACES.contains(name)).collect();
        for name in &labels {
            let is_taken = header.iter().any(|column| column == name);
            header.push(if is_taken { format!("{} {name}", language.heading("label")) } else { (*name).to_owned() });
        }
        let totals = self.totals();
        let time = |at: u64| local_time(zone, at).filter(|_| at > 0).map_or(Cell::Text(String::new()), Cell::Time);
        let cells = |row: &api::BillRow| {
            let text = |text: &String| Cell::Text(text.clone());
            let mut cells = Vec::from(PLACES.map(|place| Cell::Text(label(row, place))));
            cells.extend([&row.meter, &row.identity, &row.line].map(text));
            cells.extend([number(&row.begin_in_unit), time(row.begin_at), number(&row.end_in_unit), time(row.end_at)]);
            cells.extend([number(&row.used_in_unit), Cell::Text(language.remarks(&row.remarks))]);
            cells.push(Cell::Text(language.word(STATUSES, &row.status).to_owned()));
            cells.extend([Cell::day(&row.from), Cell::day(&row.to), text(&row.account)]);
            if !self.by.is_empty() {
                cells.extend([text(&row.group), number(totals.get(row.group.as_str()).unwrap_or(&""))]);
            }
            cells.extend(labels.iter().map(|name| Cell::Text(label(row, name))));
            cells
        };
        FileTable { name: language.heading("bill"), header, rows: self.rows.iter().map(cells).collect() }
    }

    fn groups_sheet(&self, language: Language) -> FileTable {
        let unit = language.word(UNIT_NAMES, self.unit);
        let header = ["rows", &format!("used [{unit}]"), "to check", "without value", "held"];
        let cells = |group: &api::BillGroup| {
            let counts = [group.rows, group.to_check, group.missing, group.held];
            let [rows, to_check, missing, held] = counts.map(|count| Cell::Number(count.to_string()));
            vec![Cell::Text(group.name.clone()), rows, number(&group.used_in_unit), to_check, missing, held]
        };
        let is_label = !PLACES.contains(&self.by) && !["account", "line"].contains(&self.by);
        let by = if is_label { self.by.to_owned() } else { language.heading(self.by) };
        let name = language.pick(["by #", "按#汇总", "Je #"]).replace('#', &by);
        let header = std::iter::once(by).chain(header.map(|name| language.heading(name))).collect();
        FileTable { name, header, rows: self.groups.iter().map(cells).collect() }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_has_its_first_columns_in_place_and_the_group_and_own_labels_behind() {
        let text = |text: &str| text.to_owned();
        let labels = [("building", "3"), ("tenant", "Ada"), ("status", "let")];
        let row = api::BillRow {
            labels: labels.map(|(name, value)| (text(name), text(value))).into(),
            used_in_unit: text("10.8"),
            status: text("measured"),
            group: text("Elm / 3"),
            ..Default::default()
        };
        let group = api::BillGroup { name: text("Elm / 3"), used_in_unit: text("21.6"), ..Default::default() };
        let sheet = BillReport { rows: &[row], by: "building", groups: &[group], unit: "GJ" }
            .bill_sheet(&TimeZone::UTC, Language::English);
        assert_eq!(
            sheet.header.join(","),
            "region,station,community,building,unit,household,meter,identity,line,begin [GJ],begin read [UTC],end [GJ],\
             end read [UTC],used [GJ],remark,status,from,to,account,group,group total [GJ],label status,tenant"
        );
        let cells = sheet.rows.first().expect("a row");
        let (total, own) = (number("21.6"), ["let", "Ada"].map(|label| Cell::Text(text(label))));
        assert_eq!((cells.len(), cells.get(13)), (sheet.header.len(), Some(&number("10.8"))));
        assert!(cells.ends_with(&[&[total][..], &own].concat()), "{cells:?}");
    }
}
