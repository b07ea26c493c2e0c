//! The language of a file. English files keep the names and codes that programs rely on, and what has no translation stays as it is.

mod headings;
mod sentences;
#[cfg(test)]
mod tests;

use headings::HEADINGS;
use jiff::civil::Date;
use message_codes::{Words, words};
use metering_model::meter::Declaration;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Language {
    English,
    Chinese,
    German,
}

impl Language {
    pub const ALL: [(&str, Self); 3] = [("en", Self::English), ("zh", Self::Chinese), ("de", Self::German)];

    pub(crate) const fn pick(self, [english, chinese, german]: [&str; 3]) -> &str {
        match self {
            Self::English => english,
            Self::Chinese => chinese,
            Self::German => german,
        }
    }

    /// With its thousands set apart.
    pub fn count(self, number: u64) -> String {
        let digits = number.to_string();
        let mut text = String::new();
        for (place, digit) in digits.chars().enumerate() {
            if place > 0 && (digits.len() - place).is_multiple_of(3) {
                text.push_str(self.pick([",", ",", "."]));
            }
            text.push(digit);
        }
        text
    }

    pub(crate) fn day(self, day: Date) -> String {
        day.strftime(self.pick(["%F", "%F", "%d.%m.%Y"])).to_string()
    }

    /// Of a column or a sheet. A unit or a zone may follow the name, as in `energy [kWh]`.
    pub fn heading(self, english: &str) -> String {
        let (name, unit) = english.split_at(english.find(" [").unwrap_or(english.len()));
        let of_quantity = || Declaration::named(name).map(|it| [it.name, it.labels[1], it.labels[2]]);
        let known = HEADINGS.iter().copied().find(|[known, ..]| *known == name).or_else(of_quantity);
        known.map_or_else(|| self.word(words::LEVEL_NAMES, name), |texts| self.pick(texts)).to_owned() + unit
    }

    pub(crate) fn word<'a>(self, words: &Words, keyword: &'a str) -> &'a str {
        self.find(words, keyword).unwrap_or(keyword)
    }

    fn find(self, words: &Words, keyword: &str) -> Option<&'static str> {
        let (_, texts) = words.iter().find(|(known, _)| self != Self::English && *known == keyword)?;
        Some(self.pick(*texts))
    }

    /// Of a command, such as `valve-percent=40`.
    pub(crate) fn action(self, action: &str) -> String {
        let (name, value) = action.split_once('=').unwrap_or((action, ""));
        match self.find(words::ACTIONS, name) {
            Some(text) if value.is_empty() || text.contains("{value}") => text.replace("{value}", value),
            Some(text) => format!("{text}: {value}"),
            None => action.to_owned(),
        }
    }

    /// Of a list of quality flags.
    pub(crate) fn flags(self, list: &str, separator: &str) -> String {
        let names = list.split(separator).map(|flag| self.word(words::DOUBTS, flag));
        Vec::from_iter(names).join(self.pick([separator, "，", ", "]))
    }
}
