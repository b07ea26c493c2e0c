//! A text of several messages, cut into them.

use super::source::is_protobuf;
use super::{Heard, Paths, Refusal, Source, elvaco, hex, onenet, parse};
use crate::json_text;

/// A piece of a text, and the source whose form it has, if that is known.
type Part<'a> = (&'a str, Option<Source>);

/// The lines of `text` that are not blank. The JSON message of a source stays whole, however many lines it takes. The
/// heading of an Elvaco report is left out. A JSON array of messages, and a batch of OneNET, give their elements.
pub fn split(text: &str) -> Vec<&str> {
    split_by(text, None)
}

/// The same for a source with `paths`.
pub fn split_by<'a>(text: &'a str, paths: Option<&Paths>) -> Vec<&'a str> {
    let pieces = |(part, source): Part<'a>| if source.is_some() { vec![part] } else { filled_lines(part).collect() };
    parts(text, paths).into_iter().flat_map(pieces).collect()
}

/// Reads each message of `text`.
pub fn parse_all(text: &str) -> impl Iterator<Item = Result<Heard, Refusal>> {
    parse_each(text, None).map(|(_, heard)| heard)
}

/// Each message of `text`, and what it says. Sound JSON of no known form is one message, however many lines it takes.
pub fn parse_each<'a>(
    text: &'a str,
    paths: Option<&'a Paths>,
) -> impl Iterator<Item = (&'a str, Result<Heard, Refusal>)> {
    parts(text, paths).into_iter().flat_map(move |(part, source)| {
        let of_source = source.into_iter().flat_map(move |source| source.parse_each(part, paths));
        of_source.chain(source.is_none().then(|| parse(part))).map(move |heard| (part, heard))
    })
}

fn parts<'a>(text: &'a str, paths: Option<&Paths>) -> Vec<Part<'a>> {
    let text = text.strip_prefix('\u{FEFF}').unwrap_or(text);
    if is_protobuf(text) {
        return vec![(text, Source::of(text))];
    }
    let mut messages = Vec::new();
    for (part, source) in array(text, paths).unwrap_or_else(|| lines(text, paths)) {
        match source.filter(|source| *source == Source::OneNet).and_then(|_| onenet::batch(part)) {
            Some(points) => messages.extend(points.into_iter().map(|point| (point, source))),
            None => messages.push((part, source)),
        }
    }
    messages
}

/// The elements of a JSON array that is empty or has a message. A string stands for its content.
fn array<'a>(text: &'a str, paths: Option<&Paths>) -> Option<Vec<Part<'a>>> {
    let elements = json_text::elements(Some(text).filter(|text| text.trim_start().starts_with('['))?)?;
    let contents = elements.into_iter().map(|element| json_text::unquoted(element).unwrap_or(element));
    let parts: Vec<_> = contents.map(|part| (part, Source::by(part, paths))).collect();
    (parts.is_empty() || parts.iter().any(|(part, source)| source.is_some() || hex::has_form(part))).then_some(parts)
}

fn lines<'a>(text: &'a str, paths: Option<&Paths>) -> Vec<Part<'a>> {
    // JSON without indentation would be taken for objects that are cut off.
    if (text.starts_with('[') || text.contains("\n{")) && json_text::is_sound(text) {
        return vec![(text.trim(), Source::by(text, paths))];
    }
    let mut parts = Vec::new();
    let mut rest = text;
    while !rest.is_empty() {
        // An event stream labels its lines.
        rest = rest.strip_prefix("data:").filter(|data| data.trim_start().starts_with('{')).unwrap_or(rest);
        let (front, tail) = rest.split_at(front_length(rest));
        if let Some(source) = Source::by(front, paths) {
            parts.pop_if(|(before, _): &mut Part<'_>| source == Source::Elvaco && elvaco::is_heading(before));
            parts.push((front.trim(), Some(source)));
        } else if let Some(elements) = array(front, paths) {
            parts.extend(elements);
        } else if front.trim_start().starts_with('{') && json_text::is_sound(front) {
            parts.push((front.trim_end(), None));
        } else {
            parts.extend(filled_lines(front).map(|line| (line, None)));
        }
        rest = tail;
    }
    parts
}

fn filled_lines(text: &str) -> impl Iterator<Item = &str> {
    text.lines().filter(|line| !line.trim().is_empty())
}

/// Bytes of the first line, or of all lines of the JSON object that it opens. An object that is cut off ends where a line
/// begins with the next message.
fn front_length(text: &str) -> usize {
    let begins_message = |line: &str| {
        let is_text = line.starts_with(|sign: char| sign.is_ascii_alphanumeric());
        line.starts_with('{')
            || line.starts_with("data:")
            || is_text && (Source::of(line).is_some() || hex::has_form(line.trim()))
    };
    let (mut length, mut depth) = (0, 0);
    for line in text.split_inclusive('\n') {
        if length > 0 && begins_message(line) {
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
