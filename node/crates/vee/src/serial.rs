//! Whether two serial numbers name one device. People and other systems write the number that is printed on it. A meter on M-Bus
//! names itself with that number, and then its manufacturer, version and medium: 71234567 2C2D 35 04.

/// The digits of the number that is printed on an M-Bus meter.
const PRINTED: usize = 8;
/// With the manufacturer, the version and the medium behind them, in hex.
const SECONDARY_ADDRESS: usize = 16;
/// The digits of the number and the manufacturer.
const NUMBER_AND_MAKER: usize = 12;
/// The media under which one heat meter may send: heat, cooling, both, and the water of its pulse inputs.
const MEDIA_OF_HEAT_METERS: [&str; 8] = ["04", "0C", "0A", "0B", "0D", "06", "07", "16"];

/// Capitals and digits.
pub fn plain(serial: &str) -> String {
    serial.chars().filter(|c| c.is_alphanumeric()).flat_map(char::to_uppercase).collect()
}

/// `71234567` of `712345672C2D3504`, `71234567-KAM`, `KAM 71234567` or `6KAM0171234567`.
pub fn printed(plain: &str) -> Option<&str> {
    let is_number = |text: &&str| text.bytes().all(|byte| byte.is_ascii_digit());
    let has_maker = |text: &str| text.as_bytes().windows(3).any(|three| three.iter().all(u8::is_ascii_alphabetic));
    let (begin, rest) = plain.split_at_checked(PRINTED)?;
    let is_followed = plain.len() == SECONDARY_ADDRESS || rest.get(..3).is_some_and(has_maker);
    let (before, end) = plain.split_at_checked(plain.len() - PRINTED)?;
    is_followed.then_some(begin).filter(is_number).or_else(|| has_maker(before).then_some(end).filter(is_number))
}

/// The number and the manufacturer in the secondary address of a heat meter.
fn heat_meter(plain: &str) -> Option<&str> {
    let is_address = plain.len() == SECONDARY_ADDRESS && printed(plain).is_some();
    let has_medium = MEDIA_OF_HEAT_METERS.iter().any(|medium| plain.ends_with(medium));
    plain.get(..NUMBER_AND_MAKER).filter(|_| is_address && has_medium)
}

/// An empty serial number says nothing, and fits any. Two whole secondary addresses have to agree in full, except in the version
/// and the medium of a heat meter.
pub fn is_same_device(one: &str, other: &str) -> bool {
    if one == other || one.is_empty() || other.is_empty() {
        return true;
    }
    let (one, other) = (plain(one), plain(other));
    if heat_meter(&one).is_some_and(|meter| heat_meter(&other) == Some(meter)) {
        return true;
    }
    let is_equal = |one: &str, other: &str| one.trim_start_matches('0') == other.trim_start_matches('0');
    let are_whole = one.len() == SECONDARY_ADDRESS && other.len() == SECONDARY_ADDRESS;
    is_equal(&one, &other) || !are_whole && is_equal(printed(&one).unwrap_or(&one), printed(&other).unwrap_or(&other))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_device_is_one_however_its_number_is_written() {
        let spellings = [
            "01234567",
            "1234567",
            "0123 4567",
            "KAM-01234567",
            "6KAM0101234567",
            "012345672C2D3504",
            "012345672c2d3504",
            "012345672C2D350D",
            "",
        ];
        for one in spellings {
            assert!(spellings.iter().all(|other| is_same_device(one, other)), "{one}");
        }
        let others = [
            ("A", "B"),
            ("A1", "B1"),
            ("1234567", "1234568"),
            ("012345672C2D3504", "0123456711A53504"),
            ("0007090000411201", "0007090000411202"),
        ];
        for (one, other) in others {
            assert!(!is_same_device(one, other), "{one} {other}");
        }
    }
}
