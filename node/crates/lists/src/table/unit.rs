//! Finds the unit that a heading or a formatted number names. Every importer asks here, and converts that unit or refuses it.

use message_codes::Message;
use message_codes::coded;

use super::column::{CLOSING, Fit, OPENING, qualifier};
use super::headings::{PLAIN_ADDITIONS, key};
use super::text::{fold_scripts, shortened};

/// Units in any column, as [`unit_key`] writes them. A single letter is a unit only in a column that knows it.
const COMMON: &str = "% ‰ percent prozent 百分比 wh kwh mwh gwh kj mj gj kcal mcal gcal btu kbtu mbtu mmbtu therm kw mw gw kva \
    m2 qm sqm ft2 sqft m3 cbm hl ml liter litre litres gal kg lb tonnen tonnes m3/h l/h l/min l/s °c °f bar \
    € $ £ ¥ eur euro cny rmb gbp usd chf dkk sek nok pln czk ct cent 元 吨 瓦 升 千瓦 兆瓦 千瓦时 兆瓦时 吉焦 平方米 立方米 公斤 千克";
/// Words that multiply a unit.
const MULTIPLES: &str =
    "tsd tausend thousand thousands mio million millions teur keur k€ t€ x10 x100 x1000 1000 0001 001";
const CHINESE_MULTIPLES: [char; 3] = ['万', '千', '百'];
/// Additions to the heading of an amount that are no unit.
const NO_UNITS: &str = "brutto gross 含税 -";

fn is_among(words: &str, word: &str) -> bool {
    words.split_whitespace().any(|known| known == word)
}

/// Returns a unit as it is compared: `M³ / h` is `m3/h`. Unlike [`key`] it keeps signs, so that `€/m²` is not `m2`.
pub fn unit_key(text: &str) -> String {
    let spelled = [("㎡", "m2"), ("㎥", "m3"), ("℃", "°c"), ("￥", "¥"), (" pro ", "/"), (" per ", "/")];
    let text = spelled.iter().fold(fold_scripts(text).to_lowercase(), |text, (sign, plain)| text.replace(sign, plain));
    let joined: String = text.split_whitespace().collect();
    joined.trim_start_matches(OPENING).trim_end_matches(CLOSING).trim_end_matches('.').to_owned()
}

pub(super) fn is_common(text: &str) -> bool {
    is_among(COMMON, &unit_key(text))
}

fn words(text: &str) -> impl Iterator<Item = &str> {
    let is_gap = |c: char| c.is_whitespace() || c == '_' || OPENING.contains(&c) || CLOSING.contains(&c);
    text.split(is_gap).map(|word| word.trim_matches([',', ':'])).filter(|word| !word.is_empty())
}

/// Returns what a heading gives as its unit, whether or not the column takes it. `is_own` knows the units of the column.
///
/// A heading with two units or with a multiple, such as `in 1000 EUR`, is returned whole, and so is no unit of any column.
pub fn heading_unit(heading: &str, is_own: impl Fn(&str) -> bool) -> Option<&str> {
    let unit = named_unit(heading, &|text| is_own(text) || is_common(text));
    let (before, after) = unit.and_then(|unit| heading.rsplit_once(unit)).unwrap_or((heading, ""));
    let own_key = unit_key(unit.unwrap_or_default());
    let is_second_unit = |word: &str| is_common(word) && !own_key.contains(&unit_key(word));
    let is_multiple = |word: &str| {
        let spelled = unit_key(word).replace(['×', '*'], "x").replace(['.', ','], "");
        is_among(MULTIPLES, &spelled) || word.ends_with(CHINESE_MULTIPLES)
    };
    let mut others = words(before).chain(words(after)).flat_map(|word| word.split('/'));
    let last_word = before.split_whitespace().next_back().filter(|_| unit.is_some());
    let follows_number = last_word.is_some_and(|word| is_among("10 100 0.1 0,1", word));
    if follows_number || others.any(|word| is_second_unit(word) || is_multiple(word)) { Some(heading) } else { unit }
}

/// Returns the known unit at the end of a heading, else what it has in brackets, else a unit among its words, else the word after `in`.
fn named_unit<'a>(heading: &'a str, is_unit: &dyn Fn(&str) -> bool) -> Option<&'a str> {
    let is_plain =
        |text: &str| text.is_empty() || PLAIN_ADDITIONS.contains(&key(text).as_str()) || is_among(NO_UNITS, &key(text));
    let words = Vec::from_iter(words(heading));
    let among_words = || {
        let is_meant = |(nth, word): &(usize, &&str)| {
            let is_letter = word.len() == 1 && word.chars().all(char::is_alphabetic);
            word.split('/').any(is_unit) && (!is_letter || *nth > 0 && nth + 1 == words.len())
        };
        words.iter().enumerate().find(is_meant).map(|(_, word)| *word)
    };
    let in_chinese = || {
        let mut ends = heading.char_indices().filter_map(|(at, _)| heading.get(at..));
        ends.find(|end| !end.starts_with(|first: char| first.is_ascii()) && *end != "度" && is_unit(end))
    };
    let after_in = || match words.as_slice() {
        [_, .., "in", last] if !is_plain(last) => Some(*last),
        _ => None,
    };
    let at_end = qualifier(heading, |text| is_unit(text).then_some(Fit::Good)).filter(|text| !is_plain(text));
    at_end.or_else(among_words).or_else(in_chinese).or_else(after_in)
}

/// Returns the unit that all of `units` are, or `None` if there is none.
pub fn agreed_unit<U: PartialEq, N: std::fmt::Display>(
    units: impl IntoIterator<Item = Option<U>>,
    name: impl Fn(&U) -> N,
) -> Result<Option<U>, Message> {
    let mut named = units.into_iter().flatten();
    let Some(one) = named.next() else { return Ok(None) };
    match named.find(|other| *other != one) {
        Some(other) => Err(coded!(file::UnitsDiffer { one: name(&one), other: name(&other) })),
        None => Ok(Some(one)),
    }
}

/// Returns the error for a heading or a cell, `text`, whose unit is none of the `units` of its column.
pub fn unknown_unit(text: &str, column: &str, units: &str) -> Message {
    coded!(file::UnitUnknown { text: shortened(text), column, units })
}
