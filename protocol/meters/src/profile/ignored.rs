//! Finds the keys of a profile that would have no effect, although their file can be read.

use super::file::{About, Model};
use crate::{mbus, modbus};
use metering_model::meter::Action;

/// Each such key of a wired meter's profile, with its remedy.
pub(super) fn keys(about: &About, model: &Model) -> Vec<String> {
    let mut keys = match model {
        Model::Mbus(profile) => profile.valve.iter().flat_map(of_mbus_valve).collect(),
        Model::Cjt188(profile) => profile.ignored_keys(),
        Model::Modbus(profile) => of_modbus(profile),
    };
    for (nth, golden) in (1..).zip(&about.golden) {
        let has_reading = !golden.values.is_empty() || !golden.points.is_empty() || golden.meter_time.is_some();
        if has_reading && golden.action != Action::ReadNow {
            keys.push(format!(
                "[[golden]] {nth}: values, points and meter_time are compared only for read-now: remove them"
            ));
        }
    }
    keys
}

const SAME_COMMAND: &str = "[valve] open and close are the same command: correct one";

fn those_that_apply<const N: usize>(keys: [(bool, &str); N]) -> Vec<String> {
    keys.into_iter().filter(|(applies, _)| *applies).map(|(_, text)| text.to_owned()).collect()
}

fn of_mbus_valve(valve: &mbus::profile::Valve) -> Vec<String> {
    let is_ambiguous =
        valve.says_open == valve.says_closed || [valve.says_open, valve.says_closed].contains(&valve.says_fault);
    those_that_apply([
        (valve.open == valve.close, SAME_COMMAND),
        (is_ambiguous, "[valve] says_open, says_closed and says_fault share a number: give each its own"),
    ])
}

fn of_modbus(profile: &modbus::profile::Profile) -> Vec<String> {
    let mut keys = Vec::from_iter(profile.valve.iter().flat_map(of_modbus_valve));
    for column in &profile.columns {
        let bits = 16 * u32::from(column.kind.width());
        if let Some(absent) = column.absent.filter(|absent| absent.checked_shr(bits).is_some_and(|rest| rest > 0)) {
            let name = column.quantity.name();
            keys.push(format!("absent = {absent:#X} does not fit the {bits} bits of {name}: correct it, or the type"));
        }
    }
    keys
}

fn of_modbus_valve(valve: &modbus::profile::Valve) -> Vec<String> {
    let is_coil = valve.table.is_bits();
    let is_same = if is_coil { (valve.open == 0) == (valve.close == 0) } else { valve.open == valve.close };
    let never_applies = |sign: &modbus::profile::Sign| {
        let greatest = if sign.table.is_bits() { sign.mask & 1 } else { sign.mask };
        sign.least > sign.most.min(greatest)
    };
    those_that_apply([
        (is_same, SAME_COMMAND),
        (is_coil && valve.position.is_some(), "[valve.position] a coil cannot be set in per cent: remove this section"),
        (
            valve.signs.iter().any(never_applies),
            "[[valve.sign]] no number lies between least and most: correct them, or mask",
        ),
    ])
}
