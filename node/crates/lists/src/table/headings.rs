//! Which column a heading means. Case, width, spaces and punctuation do not matter.

use std::collections::HashMap;

use protocol::coded;
use protocol::codes::Message;

use super::column::{Fit, splits};
use super::text::{fold_all, shortened};
use super::{Choices, Column};

/// Longer cells are no headings.
const HEADING_BYTES_MAX: usize = 200;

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
}

/// What is left of a word to compare: `Gebäude-Nr.` is `gebaeudenr`.
pub fn key(text: &str) -> String {
    let mut key = String::new();
    for c in fold_all(text).chars().flat_map(char::to_lowercase) {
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
        Ok(Self { columns, known, chosen: chosen.collect::<Result<_, _>>()? })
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
