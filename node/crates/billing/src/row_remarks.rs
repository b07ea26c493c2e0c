//! What the remarks of a row say. A run stores them as messages, and this is the one place that reads them back.

use jiff::civil::Date;
use message_codes::{Message, remark};

use crate::days::Days;
use crate::row::Row;

/// The remarks on a register that broke off.
const BREAKS: [&str; 4] =
    [remark::UnitChanged::CODE, remark::RegisterJumped::CODE, remark::RegisterReset::CODE, remark::RolledOver::CODE];

fn day(remark: &Message, parameter: &str) -> Option<Date> {
    let day = remark.parameter(parameter).and_then(|day| day.parse().ok());
    debug_assert!(day.is_some(), "{remark:?} has no day {parameter}");
    day
}

/// Returns the days from the reading before a gap to the one after it.
fn gap(remark: &Message) -> Option<Days> {
    Some(Days { from: day(remark, "before")?, to: day(remark, "after")? })
}

impl Row {
    fn remarks_with(&self, code: &'static str) -> impl Iterator<Item = &Message> {
        self.remarks.iter().filter(move |remark| remark.code == code)
    }

    fn has_remark(&self, code: &'static str) -> bool {
        self.remarks_with(code).next().is_some()
    }

    /// Whether validation has held it, whatever its status has become since.
    pub(crate) fn is_marked_held(&self) -> bool {
        self.has_remark(remark::Held::CODE)
    }

    /// Whether a person has accepted or set its amount.
    pub fn is_settled(&self) -> bool {
        self.has_remark(remark::Settled::CODE)
    }

    /// Whether its device was first read within its days.
    pub fn is_first_read(&self) -> bool {
        self.has_remark(remark::FirstRead::CODE)
    }

    /// Whether its device was last read before the end of its days.
    pub fn is_last_read(&self) -> bool {
        self.has_remark(remark::LastRead::CODE)
    }

    /// Whether its device took the place of another, or gave way to one.
    pub fn is_exchanged(&self) -> bool {
        self.has_remark(remark::Exchanged::CODE) || self.has_remark(remark::ExchangeRecorded::CODE)
    }

    /// Whether it begins with another value than the issued run before ended with.
    pub fn begin_differs(&self) -> bool {
        self.has_remark(remark::BeginDiffers::CODE)
    }

    pub(crate) fn first_read_on(&self) -> Option<Date> {
        day(self.remarks_with(remark::FirstRead::CODE).next()?, "day")
    }

    pub(crate) fn last_read_on(&self) -> Option<Date> {
        day(self.remarks_with(remark::LastRead::CODE).next()?, "day")
    }

    /// Returns the remark that says why it covers only a part of its days.
    pub(crate) fn partial_remark(&self) -> Option<&Message> {
        self.remarks.iter().find(|it| [remark::FirstRead::CODE, remark::LastRead::CODE].contains(&it.code.as_str()))
    }

    /// Returns the remarks that its device has a second name.
    pub fn duplicate_remarks(&self) -> impl Iterator<Item = &Message> {
        self.remarks_with(remark::DeviceTwice::CODE)
    }

    /// Returns the gaps between readings within which its begin or its end was estimated.
    pub(crate) fn interpolated_spans(&self) -> impl Iterator<Item = Days> {
        self.remarks_with(remark::Estimated::CODE).filter_map(gap)
    }

    /// Returns the gaps in which its register counted nothing that can be used.
    pub(crate) fn unmeasured_spans(&self) -> impl Iterator<Item = Days> {
        self.remarks_with(remark::Unmeasured::CODE).filter_map(gap)
    }

    /// Returns how often its register broke off.
    pub(crate) fn break_count(&self) -> usize {
        self.remarks.iter().filter(|remark| BREAKS.contains(&remark.code.as_str())).count()
    }
}
