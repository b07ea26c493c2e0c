//! Days that another run has billed.

use api_messages::admin as api;
use jiff::civil::Date;

use crate::days::Days;

/// The days of a period that another run has billed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct IssuedDays {
    pub days: Days,
    pub run: u64,
}

impl IssuedDays {
    pub fn message(self) -> api::IssuedDays {
        let Self { days: Days { from, to }, run } = self;
        api::IssuedDays { run, from: from.to_string(), to: to.to_string(), path: String::new() }
    }

    pub(crate) fn read(it: &api::IssuedDays) -> Option<Self> {
        Some(Self { days: Days::parse(&it.from, &it.to).ok()?, run: it.run })
    }
}

pub(crate) fn is_among(issued: &[IssuedDays], day: Date) -> bool {
    issued.iter().any(|it| it.days.contains(day))
}

/// Returns the parts of `days` that are not `issued`.
pub(crate) fn open_parts(days: Days, issued: &[IssuedDays]) -> Vec<Days> {
    let mut parts = days.cut(issued.iter().flat_map(|it| [it.days.from, it.days.to]));
    parts.retain(|part| !is_among(issued, part.from));
    parts
}
