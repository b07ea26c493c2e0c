//! Recovers the code of a text that has lost it: an entry of the audit log, the stored cause of an ownership, or the answer of a
//! node of an earlier release. Everything else has its code from where it arises.

use super::template::{Step, first_step};
use super::{Definition, Message, Parameters, error, result};

/// Bytes of a text that are looked at. A longer one is cut, and so is its last parameter.
pub(super) const TEXT_MAX: usize = 4_096;

impl Message {
    /// `text` with the code of the first entry of `subjects` that fits it, or without a code.
    pub fn recovered(text: String, subjects: &[&[Definition]]) -> Self {
        let begin = shortened(&text, TEXT_MAX);
        let found = subjects.iter().copied().flatten().find_map(|definition| {
            let mut parameters = Parameters::new();
            let is_it = definition.stored_texts().any(|template| fits(begin, template, &mut parameters));
            is_it.then(|| (definition.code.to_owned(), parameters))
        });
        let (code, parameters) = found.unwrap_or_default();
        Self { code, parameters, text }
    }

    /// The result of an entry of the audit log. A refusal is an error, although it may begin like a result: `node 3 ..`.
    pub fn recovered_result(text: String, is_done: bool) -> Self {
        let found = Self::recovered(text, &[result::ALL]);
        if is_done || found.code == result::RowsWrong::CODE {
            found
        } else {
            Self::recovered(found.text, &[error::ALL])
        }
    }
}

impl Definition {
    /// A text without words of its own would fit everything.
    pub(super) fn stored_texts(&self) -> impl Iterator<Item = &'static str> {
        self.texts
            .iter()
            .copied()
            .filter(|text| first_step(text).is_none_or(|step| !step.before.is_empty() || !step.rest.is_empty()))
    }
}

/// At most `most` bytes, cut between two characters.
fn shortened(text: &str, most: usize) -> &str {
    (0..=most.min(text.len())).rev().find_map(|end| text.get(..end)).unwrap_or_default()
}

/// Whether `text` is `template` with some parameters. A parameter is empty only in quotes or after a bracket.
fn fits(text: &str, template: &str, parameters: &mut Parameters) -> bool {
    let Some(Step { before, name, noun, rest, .. }) = first_step(template) else { return text == template };
    let Some(text) = text.strip_prefix(before) else { return false };
    if let Some(noun) = noun {
        let digits = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
        let (number, after) = text.split_at(digits);
        let after = after.strip_prefix(' ').and_then(|after| after.strip_prefix(noun));
        let after = after.map(|after| after.strip_prefix('s').unwrap_or(after));
        let is_it = !number.is_empty() && after.is_some_and(|after| fits(after, rest, parameters));
        parameters.extend(is_it.then(|| (name.to_owned(), number.to_owned())));
        return is_it;
    }
    // The parameter ends where the next words of the template begin, and the rest fits, too.
    let next = rest.split('{').next().unwrap_or_default();
    let ends: Vec<usize> =
        if next.is_empty() { vec![text.len()] } else { text.match_indices(next).map(|(at, _)| at).collect() };
    let least = usize::from(!before.ends_with(['"', ')']));
    let mut splits = ends.into_iter().filter(|end| *end >= least).map(|end| text.split_at(end));
    let Some((value, _)) = splits.find(|(_, after)| fits(after, rest, parameters)) else { return false };
    parameters.insert(name.to_owned(), value.to_owned());
    true
}
