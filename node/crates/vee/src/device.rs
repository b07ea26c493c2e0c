//! Whether two serial numbers name one device. People and other systems write the number that is printed on it. A meter on M-Bus
//! names itself with that number, and then its manufacturer, version and medium: 71234567 2C2D 35 04.

const MBUS_NUMBER: usize = 8;
const MBUS_IDENTITY: usize = 16;

/// Without separators, in upper case.
fn plain(serial: &str) -> String {
    serial.chars().filter(|letter| letter.is_alphanumeric()).flat_map(char::to_uppercase).collect()
}

/// The printed number, if `serial` has more than that.
fn number_within(serial: &str) -> Option<&str> {
    let is_mbus = serial.len() == MBUS_IDENTITY && serial.bytes().all(|letter| letter.is_ascii_hexdigit());
    if is_mbus {
        return serial.get(..MBUS_NUMBER);
    }
    // A manufacturer's code, as in KAM 71234567.
    Some(serial.trim_matches(char::is_alphabetic)).filter(|number| !number.is_empty() && *number != serial)
}

/// An empty serial number says nothing, and fits any.
pub fn is_same_device(one: &str, other: &str) -> bool {
    if one == other || one.is_empty() || other.is_empty() {
        return true;
    }
    let (one, other) = (plain(one), plain(other));
    let is_equal = |one: &str, other: &str| one.trim_start_matches('0') == other.trim_start_matches('0');
    match (number_within(&one), number_within(&other)) {
        _ if is_equal(&one, &other) => true,
        (Some(number), None) => is_equal(number, &other),
        (None, Some(number)) => is_equal(&one, number),
        (Some(first), Some(second)) => {
            (one.len() == MBUS_IDENTITY) != (other.len() == MBUS_IDENTITY) && is_equal(first, second)
        }
        (None, None) => false,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_device_is_one_however_its_number_is_written() {
        let spellings =
            ["01234567", "1234567", "0123 4567", "KAM-01234567", "012345672C2D3504", "012345672c2d3504", ""];
        for one in spellings {
            assert!(spellings.iter().all(|other| is_same_device(one, other)), "{one}");
        }
        let others = [("A", "B"), ("A1", "B1"), ("1234567", "1234568"), ("012345672C2D3504", "0123456711A53504")];
        for (one, other) in others {
            assert!(!is_same_device(one, other), "{one} {other}");
        }
    }
}
