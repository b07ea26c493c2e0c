//! What a command asks of a meter, and how people write it.
//!
//! ```text
//!   read-now   valve-open   valve-close   valve-percent=40                               may be repeated
//!   set-clock                                                                            may be repeated
//!   set-address=17   application-reset   raw=6803036853FEA6F716                           sent once
//! ```

use std::fmt;

use super::{Address, Dialect, ValveState};
use message_codes::Message;
use message_codes::coded;

/// The longest telegram that a command may carry, bytes: the longest frame of any dialect.
pub const RAW_MAX: usize = 512;

const ACTIONS: &str = "one of read-now, valve-open, valve-close, valve-percent=0..100, set-clock, set-address=ADDRESS, \
                       application-reset, raw=HEX";

/// What a command asks of a meter.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Action {
    /// Read now, outside the schedule.
    ReadNow,
    /// Open the valve.
    ValveOpen,
    /// Close the valve.
    ValveClose,
    /// Open the valve by so many per cent.
    ValvePercent(u8),
    /// Set the meter's clock to the present time of its zone.
    SetClock,
    /// Give the meter another address on its line.
    SetAddress(Address),
    /// Reset the meter's application: what its next answers hold.
    ApplicationReset,
    /// Send these bytes as they are, and keep what comes back.
    Raw(Vec<u8>),
}

impl Action {
    /// The name used in tables and on the command line.
    pub const fn name(&self) -> &'static str {
        match self {
            Self::ReadNow => "read-now",
            Self::ValveOpen => "valve-open",
            Self::ValveClose => "valve-close",
            Self::ValvePercent(_) => "valve-percent",
            Self::SetClock => "set-clock",
            Self::SetAddress(_) => "set-address",
            Self::ApplicationReset => "application-reset",
            Self::Raw(_) => "raw",
        }
    }

    /// What stands behind the name; empty where the name says everything.
    pub fn argument(&self) -> String {
        match self {
            Self::ValvePercent(percent) => percent.to_string(),
            Self::SetAddress(address) => address.to_string(),
            Self::Raw(bytes) => data_encoding::HEXUPPER.encode(bytes),
            Self::ReadNow | Self::ValveOpen | Self::ValveClose | Self::SetClock | Self::ApplicationReset => {
                String::new()
            }
        }
    }

    /// Reads an action for a meter of this dialect, which decides what an address looks like.
    pub fn parse(dialect: Dialect, text: &str) -> Result<Self, Message> {
        let (name, argument) = text.split_once('=').map_or((text, None), |(name, argument)| (name, Some(argument)));
        Ok(match (name, argument) {
            ("read-now", None) => Self::ReadNow,
            ("valve-open", None) => Self::ValveOpen,
            ("valve-close", None) => Self::ValveClose,
            ("set-clock", None) => Self::SetClock,
            ("application-reset", None) => Self::ApplicationReset,
            ("valve-percent", argument) => Self::ValvePercent(percent(argument.unwrap_or_default())?),
            ("set-address", argument) => Self::SetAddress(new_address(dialect, argument.unwrap_or_default())?),
            ("raw", argument) => Self::Raw(telegram(argument.unwrap_or_default())?),
            _ => return Err(coded!(error::TextWrong { kind: "action", text, expected: ACTIONS })),
        })
    }

    /// Whether doing it twice leaves the meter as doing it once does. An action for which it does not is sent once, and ends as
    /// Unknown where its answer is lost and nothing can be read back.
    pub const fn is_safe_to_repeat(&self) -> bool {
        match self {
            Self::ReadNow | Self::ValveOpen | Self::ValveClose | Self::ValvePercent(_) | Self::SetClock => true,
            Self::SetAddress(_) | Self::ApplicationReset | Self::Raw(_) => false,
        }
    }

    /// Whether reading the meter shows that it was done, also where the answer to the action was lost.
    pub const fn can_be_read_back(&self) -> bool {
        match self {
            Self::ValveOpen | Self::ValveClose | Self::ValvePercent(_) | Self::SetClock | Self::SetAddress(_) => true,
            Self::ReadNow | Self::ApplicationReset | Self::Raw(_) => false,
        }
    }

    /// Whether it tells a valve where to stand.
    pub const fn moves_valve(&self) -> bool {
        matches!(self, Self::ValveOpen | Self::ValveClose | Self::ValvePercent(_))
    }

    /// The state in which the valve must be seen before the command counts as verified.
    pub const fn wanted_valve(&self) -> Option<ValveState> {
        match self {
            Self::ValveOpen => Some(ValveState::Open),
            Self::ValveClose => Some(ValveState::Closed),
            Self::ReadNow
            | Self::ValvePercent(_)
            | Self::SetClock
            | Self::SetAddress(_)
            | Self::ApplicationReset
            | Self::Raw(_) => None,
        }
    }
}

fn percent(text: &str) -> Result<u8, Message> {
    let digits = text.bytes().all(|byte| byte.is_ascii_digit());
    let percent = text.parse().ok().filter(|percent| digits && *percent <= 100);
    percent.ok_or_else(|| {
        coded!(error::TextWrong {
            kind: "opening of a valve",
            text,
            expected: "valve-percent= and a whole number from 0 to 100"
        })
    })
}

/// An M-Bus meter is given a primary address: its secondary address was given by its maker.
fn new_address(dialect: Dialect, text: &str) -> Result<Address, Message> {
    match Address::parse(dialect, text) {
        Ok(address @ Address::MbusPrimary(1..=250)) => Ok(address),
        _ if dialect == Dialect::Mbus => {
            Err(coded!(error::TextWrong { kind: "new M-Bus address", text, expected: "a primary address, 1 to 250" }))
        }
        other => other,
    }
}

fn telegram(text: &str) -> Result<Vec<u8>, Message> {
    let wrong = || {
        coded!(error::TextWrong { kind: "telegram", text, expected: "raw= and up to 512 bytes as pairs of hex digits" })
    };
    let digits: Option<Vec<u8>> =
        text.chars().filter(|c| !c.is_whitespace()).map(|c| c.to_digit(16).map(|digit| digit as u8)).collect();
    let digits = digits.filter(|digits| !digits.is_empty() && digits.len() % 2 == 0).ok_or_else(wrong)?;
    let bytes: Vec<u8> = digits.chunks(2).map(|pair| pair.iter().fold(0, |byte, digit| byte << 4 | digit)).collect();
    if bytes.len() <= RAW_MAX { Ok(bytes) } else { Err(wrong()) }
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self.argument() {
            argument if argument.is_empty() => f.write_str(self.name()),
            argument => write!(f, "{}={argument}", self.name()),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_action_reads_back_as_it_shows_itself() {
        for (dialect, text) in [
            (Dialect::Mbus, "read-now"),
            (Dialect::Cjt188, "valve-open"),
            (Dialect::Modbus, "valve-close"),
            (Dialect::Modbus, "valve-percent=40"),
            (Dialect::Mbus, "set-clock"),
            (Dialect::Mbus, "set-address=17"),
            (Dialect::Cjt188, "set-address=00112233445566"),
            (Dialect::Mbus, "application-reset"),
            (Dialect::Mbus, "raw=1040054516"),
        ] {
            assert_eq!(Action::parse(dialect, text).map(|action| action.to_string()).as_deref(), Ok(text));
        }
    }

    #[test]
    fn what_is_no_action_is_refused_with_the_remedy() {
        let remedy = |text: &str| Action::parse(Dialect::Mbus, text).expect_err("refused").to_string();
        assert!(remedy("explode").contains("valve-close") && remedy("read-now=1").contains("read-now"));
        for text in ["valve-percent", "valve-percent=", "valve-percent=101", "valve-percent=+5", "valve-percent=4.5"] {
            assert!(remedy(text).contains("from 0 to 100"), "{text}");
        }
        for text in ["set-address", "set-address=251", "set-address=123456782C2D0104"] {
            assert!(remedy(text).contains("1 to 250"), "{text}");
        }
        for text in ["raw", "raw=104", "raw=1G", &format!("raw={}", "00".repeat(RAW_MAX + 1))] {
            assert!(remedy(text).contains("pairs of hex digits"), "{}", &text[..text.len().min(20)]);
        }
        assert_eq!(
            Action::parse(Dialect::Mbus, "raw=10 40\n05").map(|action| action.argument()).as_deref(),
            Ok("104005")
        );
    }
}
