//! Which column a heading means. Case, width, spaces and punctuation do not matter.

use std::collections::HashMap;

use message_codes::Message;
use message_codes::coded;

use super::column::{CLOSING, Fit, OPENING, splits};
use super::grid::{COLUMNS_MAX, column_letters};
use super::text::{fold_scripts, shortened};
use super::{Choices, Column};

/// Longer cells are no headings.
const HEADING_BYTES_MAX: usize = 200;
/// In place of a heading that is to be ignored: all that are not read.
pub const ALL_OTHERS: &str = "*";
/// Additions to a heading that leave its meaning as it is, as [`key`] writes them.
#[rustfmt::skip]
pub(super) const PLAIN_ADDITIONS: [&str; 14] = [
    "required", "optional", "text", "total", "cumulative", "accumulated", "pflicht", "pflichtfeld", "gesamt", "kumuliert", "必填", "选填",
    "累计", "年月日",
];

/// Of several headings for one column the first kind counts; two of the same kind are ambiguous.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Rank {
    Chosen,
    /// The name of the column, letter by letter.
    Exact,
    Known,
    /// A word with several meanings, or a known one with an addition: `Name (required)`.
    Fallback,
}

/// A position in the columns of the table.
pub type Meaning = (usize, Rank);

pub struct Headings<'a> {
    columns: &'a [Column],
    known: HashMap<String, Meaning>,
    /// By the user; `None` is to be ignored.
    chosen: HashMap<String, Option<usize>>,
    /// The columns of a sheet whose letters are among the chosen headings.
    pub lettered: Vec<u32>,
}

/// What is left of a word to compare: `Gebäude-Nr.` is `gebaeudenr`.
pub fn key(text: &str) -> String {
    let mut key = String::new();
    for c in fold_scripts(text).chars().flat_map(char::to_lowercase) {
        match c {
            'ä' => key.push_str("ae"),
            'ö' => key.push_str("oe"),
            'ü' => key.push_str("ue"),
            'ß' => key.push_str("ss"),
            _ if c.is_alphanumeric() => key.push(c),
            _ => {}
        }
    }
    if key.is_empty() { text.to_owned() } else { key }
}

/// The words of a text, as [`key`] writes them: `flowTemp_2` has `flow`, `temp` and `2`.
pub fn words(text: &str) -> Vec<String> {
    let mut spaced = String::new();
    let mut before = ' ';
    for c in fold_scripts(text).chars() {
        if before.is_lowercase() && c.is_uppercase() && spaced.rsplit(' ').next().is_some_and(|word| word.len() > 2) {
            spaced.push(' ');
        }
        before = if c.is_alphanumeric() { c } else { ' ' };
        spaced.push(before);
    }
    spaced.split_whitespace().map(key).collect()
}

/// Whether a text has one of the `wanted` words, which are set apart by spaces. A long or a Chinese one may be part of a compound.
pub fn has_word(text: &str, wanted: &str) -> bool {
    let words = words(text);
    let is_in = |word: &str, wanted: &str| word == wanted || wanted.len() > 5 && word.contains(wanted);
    wanted.split_whitespace().any(|wanted| words.iter().any(|word| is_in(word, wanted)))
}

/// `yyyy-mm-dd`, `ISO 8601`
pub fn is_time_format(text: &str) -> bool {
    let upper = text.to_uppercase();
    ["YY", "JJ", "HH", "ISO"].iter().any(|letters| upper.contains(letters))
}

impl<'a> Headings<'a> {
    pub fn new(columns: &'a [Column], choices: &Choices) -> Result<Self, Message> {
        let mut known = HashMap::new();
        for (at, column) in columns.iter().enumerate() {
            known.extend(column.fallbacks.iter().map(|word| (key(word), (at, Rank::Fallback))));
            known.extend(column.headings.iter().chain([&column.name]).map(|word| (key(word), (at, Rank::Known))));
        }
        let chosen = choices.columns.iter().map(|(heading, name)| {
            let at = columns.iter().position(|column| key(column.name) == key(name));
            if at.is_none() && !name.is_empty() {
                let names: Vec<_> = columns.iter().map(|column| column.name).collect();
                return Err(coded!(file::ColumnUnknown { column: shortened(name), columns: names.join(", ") }));
            }
            Ok((key(heading), at))
        });
        let chosen: HashMap<_, _> = chosen.collect::<Result<_, _>>()?;
        let letters = 0..if chosen.is_empty() { 0 } else { COLUMNS_MAX };
        let lettered = letters.filter(|column| chosen.contains_key(&key(&column_letters(*column)))).collect();
        Ok(Self { columns, known, chosen, lettered })
    }

    /// Whether the user has said that it is not needed.
    pub fn is_dismissed(&self, heading: &str) -> bool {
        [ALL_OTHERS, &key(heading)].iter().any(|heading| self.chosen.get(*heading) == Some(&None))
    }

    /// The position of the column that has the units of the one at `at`.
    pub fn unit_column(&self, at: usize) -> Option<usize> {
        let name = self.columns.get(at)?.unit_column?;
        self.columns.iter().position(|column| column.name == name)
    }

    /// `Unit`, which does not say of what.
    pub fn is_any_unit(&self, (at, rank): Meaning) -> bool {
        rank == Rank::Fallback && (0..self.columns.len()).any(|other| self.unit_column(other) == Some(at))
    }

    /// `Date (move-out)`, `energy (last year) [kWh]`
    pub fn has_unknown_addition(&self, heading: &str, at: usize) -> bool {
        let is_plain = |part: &str| {
            let word = key(part);
            PLAIN_ADDITIONS.contains(&word.as_str())
                || !part.contains(char::is_alphanumeric)
                || is_time_format(part)
                || self.known.get(&word).is_some_and(|(other, _)| *other == at)
                || self.columns.get(at).and_then(|column| column.qualifiers?(part.trim())).is_some()
        };
        let mut parts = heading.split(|c| OPENING.contains(&c) || CLOSING.contains(&c) || c == '\n');
        let first = parts.next().unwrap_or_default().split('/').skip(1);
        !self.known.contains_key(&key(heading))
            && self.qualified_meaning(heading).is_none()
            && !first.chain(parts).all(is_plain)
    }

    pub fn meaning(&self, heading: &str) -> Option<Meaning> {
        if heading.len() > HEADING_BYTES_MAX {
            return None;
        }
        let whole = key(heading);
        if let Some(chosen) = self.chosen.get(&whole) {
            return chosen.map(|at| (at, Rank::Chosen));
        }
        match self.known.get(&whole) {
            Some((at, _)) if self.columns.get(*at).is_some_and(|column| column.name == heading) => {
                Some((*at, Rank::Exact))
            }
            Some(meaning) => Some(*meaning),
            None => self.qualified_meaning(heading).or_else(|| self.meaning_of_parts(heading)),
        }
    }

    /// The positions of the columns of which a file needs one.
    pub fn keys(&self) -> impl Iterator<Item = usize> {
        self.columns.iter().enumerate().filter(|(at, column)| *at == 0 || column.is_key).map(|(at, _)| at)
    }

    /// `energy_kwh`, `time [UTC]`
    fn qualified_meaning(&self, heading: &str) -> Option<Meaning> {
        splits(heading).find_map(|(word, qualifier)| {
            let (at, rank) = *self.known.get(&key(word))?;
            let fit = self.columns.get(at)?.qualifiers?(qualifier)?;
            Some((at, if fit == Fit::Best && rank == Rank::Known { Rank::Exact } else { rank }))
        })
    }

    /// `名称/Name`, `baud (bit/s)`. Not `Building/Unit`, nor `interval_s (min)`: a unit in the name of a column is not changed.
    fn meaning_of_parts(&self, heading: &str) -> Option<Meaning> {
        let mut parts = heading.split(['(', '（', '[', '【', '/', '\n']).map(|part| self.known.get(&key(part)));
        let (at, _) = *parts.next()??;
        let has_unit =
            self.columns.get(at).is_some_and(|column| column.name.contains('_') && column.qualifiers.is_none());
        (!has_unit && parts.flatten().all(|(other, _)| *other == at)).then_some((at, Rank::Fallback))
    }
}
