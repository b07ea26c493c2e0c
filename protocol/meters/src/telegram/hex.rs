//! Telegrams as people type them.

use super::Fault;

/// The bytes of hex digits.
pub fn digits(text: &str) -> Result<Vec<u8>, Fault> {
    let mut bytes = Vec::new();
    let mut half = None;
    for (offset, sign) in text.chars().enumerate().filter(|(_, c)| !c.is_whitespace() && !matches!(c, ':' | '_')) {
        let wrong = || Fault::new("bad-hex", format!("'{sign}' is no hex digit: write 0-9 and a-f"), offset);
        let digit = sign.to_digit(16).and_then(|digit| u8::try_from(digit).ok()).ok_or_else(wrong)?;
        half = match half {
            None => Some(digit),
            Some(high) => {
                bytes.push(high << 4 | digit);
                None
            }
        };
    }
    match half {
        None if bytes.is_empty() => Err(Fault::new("empty", "there are no bytes: write hex digits", 0)),
        None => Ok(bytes),
        Some(_) => Err(Fault::new("bad-hex", "half a byte at the end: digits come in pairs", text.len())),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn hex_digits_may_be_set_apart_and_come_in_pairs() {
        assert_eq!(digits("68 0d:0D\n68"), Ok(vec![0x68, 0x0D, 0x0D, 0x68]));
        assert_eq!(digits("2F2F_04"), Ok(vec![0x2F, 0x2F, 0x04]));
        let code = |text: &str| digits(text).expect_err("no bytes").code;
        assert_eq!([code(""), code("6"), code("6g")], ["empty", "bad-hex", "bad-hex"]);
        assert_eq!(digits("68 6g").expect_err("no digit").offset, 4);
    }
}
