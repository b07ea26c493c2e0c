//! A letter or a page, whatever it is written as. In a cell or a name, the lines after the first are small print.

use api_messages::admin as api;
use billing::Decimal;

use crate::language::Language;
use crate::logo::Logo;

/// Who writes to whom.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Envelope {
    pub language: Language,
    pub issuer: Option<api::Issuer>,
    /// The account's, without its name. Empty: that of its home.
    pub address: String,
}

#[derive(Debug, Clone, Default, PartialEq)]
pub struct Document {
    pub language: Language,
    pub title: String,
    /// Why it is no bill; empty if it is one.
    pub(crate) mark: String,
    pub(crate) issuer: Option<api::Issuer>,
    pub(crate) addressee: Vec<String>,
    /// Names and values.
    pub(crate) facts: Vec<[String; 2]>,
    pub(crate) blocks: Vec<Block>,
    pub(crate) footer: String,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) enum Block {
    /// What the reader looks for first: its name and its value.
    Result([String; 2]),
    Text(String),
    Warning(String),
    Table(Table),
    Chart(Chart),
    /// A title, and each text with its address. Only a page has any.
    Links(String, Vec<[String; 2]>),
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Table {
    pub title: String,
    pub columns: Vec<Column>,
    pub lines: Vec<Line>,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Column {
    pub heading: String,
    pub is_number: bool,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Line {
    pub cells: Vec<String>,
    pub is_total: bool,
    /// It is a part of the line above it, and is indented.
    pub is_part: bool,
}

/// Its first bar is the reader's own.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Chart {
    pub title: String,
    pub bars: Vec<Bar>,
}

#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Bar {
    pub name: String,
    pub value: String,
    /// Of the longest.
    pub percent: u8,
}

impl Document {
    /// `path` is that of the home.
    pub(crate) fn letter(envelope: &Envelope, title: &str, name: &str, path: &str) -> Self {
        let address = if envelope.address.is_empty() { path } else { &envelope.address };
        let addressee = [name].into_iter().chain(address.lines()).filter(|line| !line.is_empty()).map(str::to_owned);
        let (language, issuer, title) = (envelope.language, envelope.issuer.clone(), title.to_owned());
        Self { language, title, issuer, addressee: addressee.collect(), ..Self::default() }
    }

    /// Nothing is added for an empty value.
    pub(crate) fn fact(&mut self, name: [&str; 3], value: &str) {
        self.facts.extend((!value.is_empty()).then(|| [self.language.pick(name), value].map(str::to_owned)));
    }

    pub(crate) fn logo(&self) -> Option<Logo<'_>> {
        Logo::of(&self.issuer.as_ref()?.logo)
    }

    pub const fn has_issuer(&self) -> bool {
        self.issuer.is_some()
    }
}

impl Table {
    /// `numbers` are the positions of the columns that have such.
    pub fn new<const N: usize>(
        language: Language,
        title: [&str; 3],
        headings: [[&str; 3]; N],
        numbers: &[usize],
    ) -> Self {
        let column =
            |(nth, heading)| Column { heading: language.pick(heading).to_owned(), is_number: numbers.contains(&nth) };
        let columns = headings.into_iter().enumerate().map(column).collect();
        Self { title: language.pick(title).to_owned(), columns, lines: Vec::new() }
    }

    pub fn add<const N: usize>(&mut self, cells: [&str; N]) {
        self.lines.push(Line::of(cells));
    }

    pub fn add_total<const N: usize>(&mut self, cells: [&str; N]) {
        self.lines.push(Line { is_total: true, ..Line::of(cells) });
    }

    pub fn add_part<const N: usize>(&mut self, cells: [&str; N]) {
        self.lines.push(Line { is_part: true, ..Line::of(cells) });
    }
}

impl Line {
    fn of<const N: usize>(cells: [&str; N]) -> Self {
        Self { cells: cells.map(str::to_owned).into(), is_total: false, is_part: false }
    }
}

impl Chart {
    /// Each bar has a name, its kWh if they are known, and whether they are estimated.
    pub fn of_heat(language: Language, title: &str, bars: Vec<(String, Option<Decimal>, bool)>) -> Self {
        let most = bars.iter().filter_map(|(_, kwh, _)| *kwh).max().unwrap_or_default();
        let bar = |(name, kwh, is_estimated): (String, Option<Decimal>, bool)| {
            let percent =
                kwh.and_then(|kwh| (kwh * Decimal::ONE_HUNDRED).checked_div(most)).unwrap_or_default().round();
            Bar { name, value: language.kwh(kwh, is_estimated), percent: percent.try_into().unwrap_or(0) }
        };
        Self { title: title.to_owned(), bars: bars.into_iter().map(bar).collect() }
    }
}
