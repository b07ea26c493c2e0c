//! The CRC of IMST's serial frames: CRC-16/X-25.

const POLYNOMIAL: u16 = 0x8408;

/// Low byte first, as it is sent.
pub(super) fn crc(bytes: &[u8]) -> [u8; 2] {
    let shift = |crc: u16, _| if crc & 1 == 1 { crc >> 1 ^ POLYNOMIAL } else { crc >> 1 };
    (!bytes.iter().fold(u16::MAX, |crc, byte| (0..8).fold(crc ^ u16::from(*byte), shift))).to_le_bytes()
}

/// What stands before a CRC that fits.
pub(super) fn checked(bytes: &[u8]) -> Option<&[u8]> {
    bytes.split_last_chunk().filter(|(data, given)| crc(data) == **given).map(|(data, _)| data)
}

#[cfg(test)]
mod tests {
    #[test]
    fn the_crc_has_the_check_value_of_its_catalogue_entry() {
        assert_eq!(super::crc(b"123456789"), 0x906E_u16.to_le_bytes());
    }
}
