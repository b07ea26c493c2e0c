//! What [`plant_state::planted::Bug::ChecksumIgnored`] needs. `protocol` has no switch for its checks, so the bug corrects each
//! checksum before the parser sees it.

use meter_protocols::bytes::checksum;

/// Returns `bytes` with a correct checksum, if they hold that of the M-Bus or CJ/T 188 frame that began in `before`, or in them.
pub(super) fn with_right_checksum(before: &[u8], bytes: &[u8]) -> Vec<u8> {
    let mut heard = [before, bytes].concat();
    let start = heard.iter().position(|byte| *byte != 0xFE).unwrap_or_default();
    let summed = match *heard.get(start..).unwrap_or_default() {
        [0x68, length, again, 0x68, ..] if length == again => start + 4..start + 4 + usize::from(length),
        [0x68, _, _, _, _, _, _, _, _, _, length, ..] => start..start + 11 + usize::from(length),
        _ => return bytes.to_vec(),
    };
    if let (Some(sum), Some(sent)) = (heard.get(summed.clone()).map(checksum), heard.get_mut(summed.end)) {
        *sent = sum;
    }
    heard.split_off(before.len())
}

#[test]
fn the_checksum_is_corrected_in_whichever_piece_it_comes() {
    let mbus = [0x68, 3, 3, 0x68, 8, 1, 0x72, 0, 0x16];
    assert_eq!(with_right_checksum(&[], &mbus), [0x68, 3, 3, 0x68, 8, 1, 0x72, 0x7B, 0x16]);
    let cjt188 = [0xFE, 0x68, 0x20, 1, 0, 0, 0, 0, 0, 0, 0x81, 1, 5];
    assert_eq!(with_right_checksum(&cjt188, &[0, 0x16]), [0x10, 0x16]);
}
