//! A text of several messages, cut into them.

use super::{Heard, Refusal, Source, elvaco, hex, onenet, parse};
use crate::json_text;

/// The lines of `text` that are not blank. The JSON message of a source stays whole, however many lines it takes. The
/// heading of an Elvaco report is left out. A JSON array of messages, and a batch of OneNET, give their elements.
pub fn split(text: &str) -> Vec<&str> {
    parts(text).into_iter().map(|(part, _)| part).collect()
}

/// Reads each message that [`split`] finds.
pub fn parse_all(text: &str) -> impl Iterator<Item = Result<Heard, Refusal>> {
    parts(text).into_iter().map(|(part, source)| source.map_or_else(|| parse(part), |source| source.parse(part)))
}

fn parts(text: &str) -> Vec<Part<'_>> {
    let text = text.strip_prefix('\u{FEFF}').unwrap_or(text);
    let mut messages = Vec::new();
    for (part, source) in array(text).unwrap_or_else(|| lines(text)) {
        match source.filter(|source| *source == Source::OneNet).and_then(|_| onenet::batch(part)) {
            Some(points) => messages.extend(points.into_iter().map(|point| (point, None))),
            None => messages.push((part, source)),
        }
    }
    messages
}

/// A piece of a text, and the source whose form it has, if that is known.
type Part<'a> = (&'a str, Option<Source>);

/// The elements of a JSON array that is empty or has a message. A string stands for its content.
fn array(text: &str) -> Option<Vec<Part<'_>>> {
    let elements = json_text::elements(Some(text).filter(|text| text.trim_start().starts_with('['))?)?;
    let contents = elements.into_iter().map(|element| json_text::unquoted(element).unwrap_or(element));
    let parts: Vec<_> = contents.map(|part| (part, Source::of(part))).collect();
    (parts.is_empty() || parts.iter().any(|(part, source)| source.is_some() || hex::has_form(part))).then_some(parts)
}

fn lines(text: &str) -> Vec<Part<'_>> {
    let (mut parts, mut rest) = (Vec::new(), text);
    while !rest.is_empty() {
        let (front, tail) = rest.split_at(front_length(rest));
        match Source::of(front) {
            Some(source) => {
                parts.pop_if(|(before, _): &mut Part<'_>| source == Source::Elvaco && elvaco::is_heading(before));
                parts.push((front.trim(), Some(source)));
            }
            None => parts.extend(front.lines().filter(|line| !line.trim().is_empty()).map(|line| (line, None))),
        }
        rest = tail;
    }
    parts
}

/// Bytes of the first line, or of all lines of the JSON object that it opens. An object that is cut off ends where a line
/// begins with the next.
fn front_length(text: &str) -> usize {
    let (mut length, mut depth) = (0, 0);
    for line in text.split_inclusive('\n') {
        if length > 0 && line.starts_with('{') {
            break;
        }
        if length > 0 || line.trim_start().starts_with('{') {
            depth += opened(line);
        }
        length += line.len();
        if depth <= 0 {
            break;
        }
    }
    length
}

/// How many more braces a line opens than it closes. No JSON string goes on in the next line.
fn opened(line: &str) -> isize {
    let (mut depth, mut is_quoted, mut signs) = (0, false, line.bytes());
    while let Some(sign) = signs.next() {
        match (sign, is_quoted) {
            (b'"', _) => is_quoted = !is_quoted,
            (b'\\', true) => _ = signs.next(),
            (b'{', false) => depth += 1,
            (b'}', false) => depth -= 1,
            _ => {}
        }
    }
    depth
}
