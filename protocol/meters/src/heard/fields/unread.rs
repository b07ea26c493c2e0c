//! The registers among the fields of wmbusmeters that are neither stored nor knowingly skipped.
//!
//! A register is a current energy, volume or count of allocator units. Nothing is lost with one that stands at zero, is null, or
//! repeats a stored one.

use super::Fields;
use super::names::{ENERGY, Rule, UNITS, VOLUME, given};
use crate::json_text;

/// A stem with one of these words, or that ends in a number, names a value of the past or an extreme one.
const NOT_CURRENT: &str = "target due date datetime prev previous last month months year period history historic base delta \
                           max min january february march april may june july august september october november december";
/// The volume of cooling, Kamstrup's sums of volume times temperature under their old names, and Techem's use since the due date.
const SKIPPED: &str = "total_cooling_m3 total_cooling_volume_m3 total_volume_cooling_m3 energy_forward_kwh \
                       energy_returned_kwh current_kwh current_gj";
/// What single drivers have: tariffs and pulse inputs that the profile of the same meter skips, and stored values.
const SKIPPED_OF_DRIVERS: [(&str, &[&str]); 6] = [
    ("elf2", &["input1_volume", "input2_volume"]),
    ("hydroclimav2", &["total_consumption"]),
    ("kamheat", &["total_volume_subunit"]),
    ("sensostar", &["total_tariff2", "total_tariff3", "total_subunit", "total_water_tariff2"]),
    ("sharky", &["total_volume_tariff2"]),
    ("uiws", &["unknown"]),
];
/// So many characters of a name or a value are shown.
const SHOWN: usize = 60;

/// Each of them in words: `total_backward_m3 1.5`.
pub(super) fn registers(fields: &Fields<'_>, rules: &[&Rule]) -> Vec<String> {
    let is_unread = |name: &str, text: &str| {
        let Some((stem, ending)) = name.rsplit_once('_') else { return false };
        let is_register = [ENERGY, VOLUME, UNITS].into_iter().flatten().any(|(known, ..)| *known == ending);
        let has_counted = text != "null" && json_text::number(text).is_none_or(|number| !number.is_zero());
        let stores = |(_, stems, units): &&Rule| {
            let is_repeated = || given(&fields.members, stems, units).any(|(stored, ..)| stored == text);
            units.iter().any(|(known, ..)| *known == ending) && (stems.split(' ').any(|it| it == stem) || is_repeated())
        };
        is_register && has_counted && !rules.iter().any(stores) && is_current(stem) && !is_skipped(name, fields.driver)
    };
    let unread = fields.members.iter().filter(|(name, text)| is_unread(name, text.get()));
    unread.map(|(name, text)| format!("{} {}", shown(name), shown(text.get()))).collect()
}

fn is_current(stem: &str) -> bool {
    let is_numbered = stem.rsplit('_').next().is_some_and(|last| last.parse::<u8>().is_ok());
    let is_of_past = |word: &str| NOT_CURRENT.split_whitespace().any(|known| known.eq_ignore_ascii_case(word));
    !is_numbered && !stem.split('_').any(is_of_past)
}

fn is_skipped(name: &str, driver: &str) -> bool {
    let mut of_driver = SKIPPED_OF_DRIVERS.iter().filter(|(its, _)| *its == driver).flat_map(|(_, names)| *names);
    SKIPPED.split_whitespace().any(|skipped| skipped == name) || of_driver.any(|beginning| name.starts_with(beginning))
}

fn shown(text: &str) -> String {
    text.chars().filter(|sign| !sign.is_control()).take(SHOWN).collect()
}
