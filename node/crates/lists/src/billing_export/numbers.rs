//! Numbers as a statement prints them.

/// Empty without a number.
pub(super) fn quantity(number: &str, unit: &str) -> String {
    let unit = unit.replace("m2h", "m²·h").replace("m2", "m²").replace("m3", "m³");
    if number.is_empty() { String::new() } else { format!("{} {unit}", grouped(number)) }
}

/// `-1234.5` is `-1,234.5`.
pub(super) fn grouped(number: &str) -> String {
    let whole = number.split('.').next().unwrap_or_default();
    let digits = whole.bytes().rev().take_while(u8::is_ascii_digit).count();
    let mut grouped = number.to_owned();
    (3..digits).step_by(3).for_each(|behind| grouped.insert(whole.len() - behind, ','));
    grouped
}
