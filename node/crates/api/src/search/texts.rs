//! The texts by which meters are found, so close together that a million of them are searched in milliseconds.
//!
//! ```text
//!   part 0:  "m1\n5\n301" "m2\n6\n302" ..     meters 0 to 1023, by id
//!   part 1:  ..                               a part that lacks a word is passed over at once
//! ```

use std::collections::{BTreeMap, BTreeSet, HashSet};
use std::ops::{Range, RangeInclusive};
use std::sync::Arc;

use metering_model::meter::{LineId, MeterId};

use super::words::Word;

/// By id.
const METERS_OF_PART: u64 = 1_024;

/// Clones share their parts.
#[derive(Debug, Clone, Default)]
pub struct Texts {
    parts: BTreeMap<u64, Arc<Part>>,
}

#[derive(Debug, Default)]
struct Part {
    /// In small letters.
    text: String,
    meters: Vec<MeterText>,
}

#[derive(Debug)]
struct MeterText {
    meter: MeterId,
    line: LineId,
    at: Range<usize>,
}

/// A word, and the lines that have it: their meters do not repeat what their line says.
#[derive(Debug)]
pub struct SoughtWord {
    pub word: Word,
    pub lines: HashSet<LineId>,
}

impl Texts {
    /// Writes the texts of `changed` meters anew. `texts` has those of all meters in a range of ids.
    pub fn update<T: Iterator<Item = (MeterId, LineId, String)>>(
        &mut self,
        changed: impl Iterator<Item = MeterId>,
        texts: impl Fn(RangeInclusive<MeterId>) -> T,
    ) {
        let parts: BTreeSet<u64> = changed.map(|meter| meter.0 / METERS_OF_PART).collect();
        for number in parts {
            let begin = number * METERS_OF_PART;
            let mut part = Part::default();
            for (meter, line, text) in texts(MeterId(begin)..=MeterId(begin + METERS_OF_PART - 1)) {
                let begin = part.text.len();
                part.text.push_str(&text);
                part.meters.push(MeterText { meter, line, at: begin..part.text.len() });
            }
            part.text.shrink_to_fit();
            self.parts.insert(number, Arc::new(part));
        }
    }

    /// Parts that were not written anew.
    #[cfg(test)]
    pub fn shared_with(&self, before: &Self) -> usize {
        let is_shared =
            |(number, part): &(&u64, &Arc<Part>)| before.parts.get(number).is_some_and(|p| Arc::ptr_eq(p, part));
        self.parts.iter().filter(is_shared).count()
    }

    /// The meters after one that have all `words`, by id; only on the lines `within`, where there are such.
    pub fn find<'a>(
        &'a self,
        after: MeterId,
        words: &'a [SoughtWord],
        within: Option<&'a HashSet<LineId>>,
    ) -> impl Iterator<Item = MeterId> + 'a {
        let parts = self.parts.range(after.0 / METERS_OF_PART..).map(|(_, part)| part);
        let may_have_all = |part: &&Arc<Part>| {
            words.iter().all(|sought| !sought.lines.is_empty() || sought.word.may_be_in(&part.text))
        };
        let found = parts.filter(may_have_all).flat_map(move |part| {
            part.meters.iter().filter(move |of| {
                let is_within = of.meter > after && within.is_none_or(|lines| lines.contains(&of.line));
                is_within && part.text.get(of.at.clone()).is_some_and(|text| has_all(words, of.line, text))
            })
        });
        found.map(|of| of.meter)
    }
}

fn has_all(words: &[SoughtWord], line: LineId, text: &str) -> bool {
    words.iter().all(|SoughtWord { word, lines }| word.is_in(text) || lines.contains(&line))
}
