//! Which labels a meter had when.
//!
//! ```text
//!   corrections, the last one first:            [ household=7 )
//!   changes of the registry:        household=1 ) household=2      )
//!   the present labels:                                            [ household=3
//! ```

use jiff::civil::Date;

use crate::days::Days;
use crate::place::Labels;

#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Assignments {
    /// The day of each change in the registry, with the labels before it; in the order of time.
    pub changes: Vec<(Date, Labels)>,
    /// What people have said about the past, in the order in which they did.
    pub corrections: Vec<(Days, Labels)>,
}

impl Assignments {
    /// Returns `period`, cut where the labels change.
    pub fn during<'a>(&'a self, period: Days, present: &'a Labels) -> Vec<(Days, &'a Labels)> {
        let corrected = self.corrections.iter().flat_map(|(days, _)| [days.from, days.to]);
        period.split(corrected.chain(self.changes.iter().map(|(day, _)| *day)), |day| {
            let corrected = self.corrections.iter().rfind(|(days, _)| days.contains(day)).map(|(_, labels)| labels);
            let former = self.changes.iter().find(|(changed, _)| day < *changed).map(|(_, labels)| labels);
            corrected.or(former).unwrap_or(present)
        })
    }
}

/// Whether the past has to keep `before`. A label that is only added says what was true all along.
pub fn is_move(before: &Labels, after: &Labels) -> bool {
    before.iter().any(|(name, value)| after.get(name) != Some(value))
}

#[cfg(test)]
mod tests {
    use jiff::civil::date;

    use super::*;
    use crate::days::tests::days;

    fn flat(number: &str) -> Labels {
        [("household".to_owned(), number.to_owned())].into()
    }

    #[test]
    fn a_change_leaves_the_past_alone_and_a_correction_does_not() {
        let (november, present) = (days("2026-11-01", "2026-12-01"), flat("2"));
        let mut assignments = Assignments::default();
        assert_eq!(assignments.during(november, &present), [(november, &present)]);
        assignments.changes.push((date(2026, 12, 25), flat("1")));
        assert_eq!(assignments.during(november, &present), [(november, &flat("1"))]);
        assignments.corrections.push((days("2026-11-10", "2026-12-25"), flat("2")));
        assignments.corrections.push((days("2026-11-05", "2026-11-15"), flat("1")));
        let expected = [(days("2026-11-01", "2026-11-15"), &flat("1")), (days("2026-11-15", "2026-12-01"), &present)];
        assert_eq!(assignments.during(november, &present), expected);
    }

    #[test]
    fn adding_a_label_is_no_move() {
        assert!(!is_move(&Labels::new(), &flat("1")));
        assert!(is_move(&flat("1"), &flat("2")) && is_move(&flat("1"), &Labels::new()));
    }
}
