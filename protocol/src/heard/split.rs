//! A text of several messages, cut into them.

use super::{Source, elvaco};

/// The lines of `text` that are not blank. The JSON message of a source stays whole, however many lines it takes. The
/// heading of an Elvaco report is left out.
pub fn split(text: &str) -> Vec<&str> {
    let (mut parts, mut rest) = (Vec::new(), text);
    while !rest.is_empty() {
        let (front, tail) = rest.split_at(front_length(rest));
        match Source::of(front) {
            Some(source) => {
                parts.pop_if(|before: &mut &str| source == Source::Elvaco && elvaco::is_heading(before));
                parts.push(front.trim());
            }
            None => parts.extend(front.lines().filter(|line| !line.trim().is_empty())),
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
