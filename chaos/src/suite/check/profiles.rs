//! The rows of the meter whose profile changes, against the versions that were in force when its telegrams were delivered.

use super::{Evidence, Findings};
use crate::suite::history::{Profiles, ScaledTelegram};

const JOULES_PER_WATT_HOUR: i64 = 3_600;

pub fn check(evidence: &Evidence, findings: &mut Findings) {
    let profiles = &evidence.history.profiles;
    for row in &profiles.rows {
        let Some(telegram) = profiles.telegrams.get(&row.read_at_ms) else {
            findings.violation(row.slot_ms, format!("the meter sent nothing at the time of {row}"));
            continue;
        };
        let scales = possible_scales(profiles, telegram);
        let energy = |scale: &u32| i64::from(telegram.watt_hours) * JOULES_PER_WATT_HOUR * i64::from(*scale);
        let is_true = scales.iter().any(|scale| row.values.energy_joule == Some(energy(scale)));
        findings.expect(is_true, row.read_at_ms, || {
            let ScaledTelegram { node, watt_hours, .. } = telegram;
            format!(
                "{node} stored {:?} J for {watt_hours} Wh, and the profile in force scales by {scales:?}",
                row.values.energy_joule
            )
        });
    }
}

/// Returns the scale that was in force, and those that were being added meanwhile. A node that is cut off may have any earlier one.
fn possible_scales(profiles: &Profiles, telegram: &ScaledTelegram) -> Vec<u32> {
    let since = if telegram.scale.is_some() { telegram.span } else { telegram.span.widened(i64::MAX, 0) };
    let added = profiles.changes.iter().filter(|(_, change)| change.meets(since)).map(|(scale, _)| *scale);
    added.chain([telegram.scale.unwrap_or(1)]).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::suite::history::Span;

    #[test]
    fn a_version_that_was_replaced_or_not_added_yet_is_not_possible() {
        let changes = [(2, Span::new(10, 11)), (3, Span::new(20, 21)), (4, Span::new(30, 32)), (5, Span::new(40, 41))];
        let profiles = Profiles { changes: changes.into(), ..Profiles::default() };
        let possible = |scale, span| {
            possible_scales(&profiles, &ScaledTelegram { node: String::new(), watt_hours: 1, scale, span })
        };
        assert_eq!(possible(Some(3), Span::new(25, 26)), [3]);
        assert_eq!(possible(Some(3), Span::new(29, 31)), [4, 3]);
        assert_eq!(possible(None, Span::new(25, 26)), [2, 3, 1]);
    }
}
