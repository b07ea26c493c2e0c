//! The report of a day: how many readings came, by region, model and line, and who was not read and why.

mod gather;
pub mod html;
mod sheets;
#[cfg(test)]
mod tests;

use api_messages::admin as api;
use jiff::civil::Date;
use jiff::tz::TimeZone;

use crate::language::Language;
use crate::local_time::local_time;
use crate::read_rate::share;

/// Everything the report says.
#[derive(Debug)]
pub struct Report {
    pub day: Date,
    pub zone: TimeZone,
    pub cluster: String,
    pub total: api::LedgerGroup,
    pub sections: Vec<Section>,
    /// Those with the most slots first.
    pub unread: Vec<api::Unread>,
    /// Of the oldest sums that were counted in advance, Unix ms.
    pub counted_at: Option<u64>,
}

/// Readings by one label, the worst first.
#[derive(Debug)]
pub struct Section {
    pub by: &'static str,
    pub groups: Vec<api::LedgerGroup>,
}

pub const fn not_read(group: &api::LedgerGroup) -> u64 {
    group.missed + group.unaccounted
}

pub fn percent(group: &api::LedgerGroup, language: Language) -> String {
    let point = language.pick([".", ".", ","]);
    share(group).map_or_else(|| "-".to_owned(), |share| format!("{}{point}{:02} %", share / 100, share % 100))
}

pub fn group_name(group: &api::LedgerGroup) -> String {
    group.names.first().filter(|name| !name.is_empty()).cloned().unwrap_or_else(|| "-".to_owned())
}

pub fn meter_name(row: &api::Unread) -> String {
    if row.meter.is_empty() { format!("#{}", row.meter_id) } else { row.meter.clone() }
}

impl Report {
    /// Readings by region, model and line: all but the last section.
    pub fn success(&self) -> impl Iterator<Item = &Section> {
        self.sections.iter().filter(|section| section.by != "reason")
    }

    /// Why readings were missed.
    pub fn reasons(&self) -> impl Iterator<Item = (String, u64)> {
        let reasons = self.sections.iter().filter(|section| section.by == "reason").flat_map(|section| &section.groups);
        reasons.map(|group| (group_name(group), not_read(group))).filter(|(_, slots)| *slots > 0)
    }

    pub fn zone_name(&self) -> &str {
        self.zone.iana_name().unwrap_or("UTC")
    }

    pub fn headline(&self, language: Language) -> String {
        let [due, late, missed] = [self.total.due, self.total.late, not_read(&self.total)].map(|it| language.count(it));
        let read = percent(&self.total, language);
        match language {
            Language::English => format!("{read} of {due} due readings came; {late} late, {missed} missed"),
            Language::Chinese => format!("应抄 {due} 次，抄到 {read}；迟到 {late} 次，缺抄 {missed} 次"),
            Language::German => {
                format!("{read} von {due} fälligen Ablesungen kamen an; {late} verspätet, {missed} fehlen")
            }
        }
    }

    pub fn last_read(&self, row: &api::Unread, language: Language) -> String {
        if row.last_read == 0 {
            return language.pick(["never", "从未", "nie"]).to_owned();
        }
        self.time(row.last_read, language)
    }

    /// Why the report's parts may not add up.
    pub fn note(&self, language: Language) -> Option<String> {
        let text = language.pick([
            "Some sums were counted at #. They lack later readings, so the tables may differ.",
            "部分合计统计于 #，之后的抄表尚未计入，各表数字可能不一致。",
            "Einige Summen haben den Stand #. Spätere Ablesungen fehlen darin, daher können die Tabellen voneinander abweichen.",
        ]);
        Some(text.replace('#', &self.time(self.counted_at?, language)))
    }

    fn time(&self, at: u64, language: Language) -> String {
        let form = language.pick(["%F %T", "%F %T", "%d.%m.%Y %T"]);
        local_time(&self.zone, at).map_or_else(String::new, |time| time.strftime(form).to_string())
    }
}

/// The count of missed slots. In other files, that English heading stands for the reason.
const MISSED: [&str; 3] = ["missed", "缺抄", "Fehlend"];
const UNREAD_COLUMNS: [&str; 5] = ["meter", "line", "reason", "slots", "last read"];
