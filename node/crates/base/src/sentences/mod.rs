//! The codes of sentences: what a person reads in English, programs and other languages tell apart by a code with parameters.
//!
//! ```text
//!   "remove meter m1"  -->  meter-removed, meter = m1
//! ```
//!
//! They are found from the sentence. The record of changes and the cause of a line's owner are kept as sentences, also those of
//! earlier releases, and so they have codes without another format. A sentence without a code is shown as it is.

mod lists;

use std::collections::HashMap;

pub use lists::{ACTS, ERRORS, FILES, OWNERSHIP, RESULTS, ROWS, TELEGRAM};

/// The longest sentence that is looked at. A longer one is cut, and so its last parameter is, too.
const TEXT_MAX: usize = 4_096;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Sentence {
    pub code: &'static str,
    pub template: &'static str,
}

/// The code of a sentence, which is empty if it has none, and its parameters.
pub type Found = (String, HashMap<String, String>);

/// Looks for `text` in `sentences`.
pub fn find<'a>(text: &str, sentences: impl IntoIterator<Item = &'a Sentence>) -> Found {
    let end = text.char_indices().map(|(at, _)| at).take_while(|at| *at <= TEXT_MAX).last().unwrap_or(0);
    let text = if text.len() > TEXT_MAX { text.get(..end).unwrap_or(text) } else { text };
    let found = sentences.into_iter().find_map(|sentence| {
        let mut parameters = HashMap::new();
        fits(text, sentence.template, &mut parameters).then(|| (sentence.code.to_owned(), parameters))
    });
    found.unwrap_or_default()
}

/// Whether `text` is `template` with some parameters. A parameter is empty only in quotes.
fn fits(text: &str, template: &str, parameters: &mut HashMap<String, String>) -> bool {
    let Some((literal, rest)) = template.split_once('{') else { return text == template };
    let Some((parameter, rest)) = rest.split_once('}') else { return false };
    let Some(text) = text.strip_prefix(literal) else { return false };
    let (name, noun) = parameter.split_once(':').map_or((parameter, None), |(name, noun)| (name, Some(noun)));
    if let Some(noun) = noun {
        let digits = text.find(|c: char| !c.is_ascii_digit()).unwrap_or(text.len());
        let (number, after) = text.split_at(digits);
        let after = after.strip_prefix(' ').and_then(|after| after.strip_prefix(noun));
        let after = after.map(|after| after.strip_prefix('s').unwrap_or(after));
        parameters.insert(name.to_owned(), number.to_owned());
        return !number.is_empty() && after.is_some_and(|after| fits(after, rest, parameters));
    }
    // The parameter ends where the next words of the template begin, and the rest fits, too.
    let next = rest.split('{').next().unwrap_or_default();
    let ends: Vec<usize> =
        if next.is_empty() { vec![text.len()] } else { text.match_indices(next).map(|(at, _)| at).collect() };
    let least = usize::from(!literal.ends_with('"'));
    ends.into_iter().filter(|end| *end >= least).any(|end| {
        let (value, after) = text.split_at(end);
        parameters.insert(name.to_owned(), value.to_owned());
        fits(after, rest, parameters)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    const DOCUMENT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/reference/codes.md");

    fn found(text: &str, sentences: &[Sentence]) -> String {
        let (code, parameters) = find(text, sentences);
        let mut parameters: Vec<_> = parameters.into_iter().map(|(name, value)| format!(" {name}={value}")).collect();
        parameters.sort();
        code + &parameters.concat()
    }

    #[test]
    fn a_sentence_is_found_with_its_parameters() {
        assert_eq!(found("remove meter m 1", ACTS), "meter-removed meter=m 1");
        assert_eq!(found("import 1 line: l1: baud", ACTS), "lines-imported changes=l1: baud lines=1");
        let many = "valve-close on 12 meters, which are station=S1";
        assert_eq!(found(many, ACTS), "commands-submitted action=valve-close meters=12 selector=station=S1");
        let user = "set user li: new -> viewer for everything, with another password";
        assert_eq!(found(user, ACTS), "user-set-with-password after=viewer for everything before=new user=li");
        assert_eq!(found("whatever", ACTS), "");
        assert_eq!(found("remove meter ", ACTS), "", "a parameter is empty only in quotes");
        let unnamed = "schedule \"\" is not understood: expected daily";
        assert_eq!(found(unnamed, ERRORS), "text-wrong expected=daily kind=schedule text=");
    }

    #[test]
    fn a_long_sentence_is_cut_between_two_letters() {
        let text = format!("remove meter {}", "表".repeat(TEXT_MAX));
        assert!(find(&text, ACTS).1.get("meter").is_some_and(|meter| meter.chars().all(|c| c == '表')));
    }

    /// A sentence of the template, with `x` and `2 meters` as parameters.
    fn example(template: &str) -> String {
        let Some((before, rest)) = template.split_once('{') else { return template.to_owned() };
        let (parameter, after) = rest.split_once('}').expect("the brace is closed");
        let value = parameter.split_once(':').map_or_else(|| "x".to_owned(), |(_, noun)| format!("2 {noun}s"));
        format!("{before}{value}{}", example(after))
    }

    #[test]
    fn every_template_is_found_by_its_own_sentences() {
        for sentences in [ACTS, RESULTS, OWNERSHIP, ERRORS, FILES, ROWS, TELEGRAM] {
            for Sentence { code, template } in sentences {
                assert_eq!(find(&example(template), sentences).0, *code, "{template}");
            }
        }
    }

    #[test]
    fn the_document_lists_every_sentence() {
        let written = std::fs::read_to_string(DOCUMENT).expect("docs/reference/codes.md");
        for sentences in [ACTS, RESULTS, OWNERSHIP, ERRORS, FILES, ROWS, TELEGRAM] {
            let row = |sentence: &Sentence| format!("| `{}` | {} |\n", sentence.code, sentence.template);
            let table = format!("| code | it says |\n|---|---|\n{}", sentences.iter().map(row).collect::<String>());
            assert!(written.contains(&table), "docs/reference/codes.md has to contain this table:\n\n{table}");
        }
    }
}
