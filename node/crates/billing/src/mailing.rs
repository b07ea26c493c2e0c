//! The letters that are sent together, and what can become of each.

use std::fmt;

use jiff::civil::Date;
use message_codes::coded;
use message_codes::{Message, escaped};

use crate::input;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Mailing {
    /// Its statements.
    Run(u64),
    /// The information of the month that begins on this day.
    Month(Date),
}

impl Mailing {
    pub fn parse(text: &str) -> Result<Self, Message> {
        let run = text.parse().ok().filter(|run| *run > 0).map(Self::Run);
        run.or_else(|| month(text).ok().map(Self::Month))
            .ok_or_else(|| coded!(error::MailingWrong { text: escaped(text) }))
    }
}

/// The first day of `2026-11`.
pub fn month(text: &str) -> Result<Date, Message> {
    input::day("", &format!("{text}-01")).map_err(|_| coded!(error::MonthWrong { text: escaped(text) }))
}

/// Its name, which is stored.
impl fmt::Display for Mailing {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Run(run) => write!(f, "{run}"),
            Self::Month(first) => write!(f, "{}-{:02}", first.year(), first.month()),
        }
    }
}

/// What has become of a letter. `delivery.proto` describes each.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MessageState {
    Unsent,
    NoAddress,
    NoFigures,
    Waiting,
    Sent,
    Printed,
    Refused,
    Unknown,
}

impl MessageState {
    pub const ALL: [Self; 8] = [
        Self::Unsent,
        Self::NoAddress,
        Self::NoFigures,
        Self::Waiting,
        Self::Sent,
        Self::Printed,
        Self::Refused,
        Self::Unknown,
    ];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Unsent => "unsent",
            Self::NoAddress => "no-address",
            Self::NoFigures => "no-figures",
            Self::Waiting => "waiting",
            Self::Sent => "sent",
            Self::Printed => "printed",
            Self::Refused => "refused",
            Self::Unknown => "unknown",
        }
    }

    pub fn parse(text: &str) -> Result<Self, Message> {
        input::choice("state", text, &Self::ALL.map(|state| (state.name(), state)))
    }
}
