//! Telegrams in a capture as it comes: with text around the digits, and a unit's prefix or noise before a telegram.
//!
//! ```text
//!   10:00:01 RX 43 52 4C 3A FE FE 68 .. 16      time and RX are no bytes; 43 52 4C 3A ("CRL:") is skipped
//! ```

/// The bytes of all words that can be some, such as `68`, `0x68`, `683C` or `68:3C`. Other words are left out.
pub(super) fn bytes_in_text(text: &str) -> Vec<u8> {
    let is_edge =
        |c: char| c.is_whitespace() || matches!(c, ',' | ';' | '|' | '(' | ')' | '[' | ']' | '<' | '>' | '"' | '\'');
    text.split(is_edge).filter_map(bytes_of_word).flatten().collect()
}

fn bytes_of_word(word: &str) -> Option<Vec<u8>> {
    let word = word.trim_start_matches("0x").trim_start_matches("0X");
    let is_whole = |group: &str| {
        !group.is_empty() && group.len().is_multiple_of(2) && group.bytes().all(|c| c.is_ascii_hexdigit())
    };
    let groups: Vec<_> = word.split([':', '-']).collect();
    // 2026-12-19 is a date: groups are either all bytes, or there is only one.
    if !groups.iter().all(|group| is_whole(group) && (groups.len() == 1 || group.len() == 2)) {
        return None;
    }
    data_encoding::HEXLOWER_PERMISSIVE.decode(groups.concat().as_bytes()).ok()
}

/// Skipped bytes for people: as text if they are some.
pub(super) fn shown(bytes: &[u8]) -> String {
    let is_text = !bytes.is_empty() && bytes.iter().all(|byte| (b' '..=b'~').contains(byte));
    match std::str::from_utf8(bytes) {
        Ok(text) if is_text => format!("\"{text}\""),
        _ => client::format::hex(bytes),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn words_that_are_no_bytes_are_left_out() {
        let bytes = |text: &str| bytes_in_text(text);
        assert_eq!(bytes("2026-12-19 10:00:01.123 RX <- 68 0d,0x0D [68:08]"), [0x68, 0x0D, 0x0D, 0x68, 0x08]);
        assert_eq!(bytes("no answer from meter 5"), [] as [u8; 0]);
    }

    #[test]
    fn skipped_bytes_are_shown_as_text_if_they_are_some() {
        assert_eq!([shown(b"CRL:"), shown(&[0, 0xFF])], ["\"CRL:\"", "00ff"]);
    }
}
