//! Shortens the text of an error, which may quote a value of any length.

use std::borrow::Cow;

/// Characters without a space between them that are shown whole. A cursor of the feed has up to 255.
const WORD_MAX: usize = 300;
/// Characters that are shown of either end of a longer word.
const WORD_END: usize = 40;

/// `text` in at most `most` bytes. It loses the middle of each overlong word, and then its own middle: the thing that is wrong stands at
/// its beginning, and the remedy at its end.
pub fn abridged(text: &str, most: usize) -> String {
    let mut short = String::new();
    for word in text.split_inclusive(' ') {
        let is_long = word.chars().nth(WORD_MAX).is_some();
        short += &if is_long { Cow::Owned(ends(word, |_| 1, WORD_END)) } else { Cow::Borrowed(word) };
    }
    if short.len() > most { ends(&short, char::len_utf8, (most - '…'.len_utf8()) / 2) } else { short }
}

/// The beginning and the end of `text`, each with characters whose sizes add up to `most` at most.
fn ends(text: &str, size: fn(char) -> usize, most: usize) -> String {
    let fits = move |sum: &mut usize, letter: char| {
        *sum += size(letter);
        (*sum <= most).then_some(letter)
    };
    let end = Vec::from_iter(text.chars().rev().scan(0, fits));
    text.chars().scan(0, fits).chain(['…']).chain(end.into_iter().rev()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_long_value_loses_its_middle_and_the_remedy_stays() {
        let usual = format!("continue with the cursor {}, which repeats", "f".repeat(255));
        assert_eq!(abridged(&usual, 1_000), usual);
        for (value, most) in [("9".repeat(20_000), 130), ("供 ".repeat(20_000), 1_000)] {
            let short = abridged(&format!("capacity \"{value}\" is too large: write less"), 1_000);
            assert!(short.len() <= most && short.contains('…'), "{short}");
            assert!(short.starts_with("capacity \"") && short.ends_with("\" is too large: write less"), "{short}");
        }
    }
}
