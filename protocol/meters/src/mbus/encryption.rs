//! Whether records are encrypted (EN 13757-7 clause 7, configuration field), told from the junk that old wired meters
//! leave in the same two bytes.
//!
//! ```text
//!   configuration   bits 12-8 mode | modes 5 and 7: bits 7-4 number of encrypted blocks of 16 bytes
//!   records         2F 2F ..       two fillers in front: this is what decrypted data begin with
//! ```
//!
//! The configuration alone never refuses a telegram that reads as records. Wired telegrams are not decrypted.

use crate::bytes::Cursor;

/// What stands before decrypted records.
pub(crate) const DECRYPTED: [u8; 2] = [0x2F, 0x2F];
/// Bytes of one encrypted block.
const BLOCK: usize = 16;
/// Mode 7 has one more byte of configuration before the records.
const EXTENSION: usize = 1;

/// The mode that a configuration field names, and the bytes that it announces as encrypted in modes 5 and 7.
pub(crate) const fn announced([low, high]: [u8; 2]) -> (u8, usize) {
    (high & 0x1F, (low >> 4) as usize * BLOCK)
}

/// The mode a configuration field may mean; `None` where it means none that exists.
pub(super) fn mode(config: &[u8]) -> Option<u8> {
    let (mode, _) = announced(Cursor::new(config).array()?);
    matches!(mode, 2..=10 | 13).then_some(mode)
}

/// The mode, where `data` are exactly the encrypted blocks that the configuration announces.
pub(super) fn certain_mode(config: &[u8], data: &[u8]) -> Option<u8> {
    let (mode, blocks) = Cursor::new(config).array().map(announced).filter(|(mode, _)| matches!(mode, 5 | 7))?;
    let is_whole = blocks > 0 && (data.len() == blocks || mode == 7 && data.len() == blocks + EXTENSION);
    let is_decrypted = data.starts_with(&DECRYPTED) || data.get(EXTENSION..).is_some_and(|d| d.starts_with(&DECRYPTED));
    (is_whole && !is_decrypted).then_some(mode)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn whole_blocks_are_encrypted_unless_they_begin_with_two_fillers() {
        let config = [0x20, 0x05];
        assert_eq!(certain_mode(&config, &[0x04; 32]), Some(5));
        assert_eq!(certain_mode(&config, &[0x2F; 32]), None);
        assert_eq!(certain_mode(&config, &[0x04; 33]), None);
        assert_eq!(certain_mode(&[0x20, 0x07], &[0x04; 33]), Some(7));
    }

    #[test]
    fn junk_is_no_encryption() {
        // Signatures of wired meters that encrypt nothing: AMT Calec MB of two generations, and the rule.
        for junk in [[0xFF, 0xFF], [0x27, 0xB6], [0x00, 0x00]] {
            assert_eq!((certain_mode(&junk, &[0x04; 32]), mode(&junk)), (None, None), "{junk:02X?}");
        }
        assert_eq!((certain_mode(&[], &[4; 16]), mode(&[])), (None, None));
    }
}
