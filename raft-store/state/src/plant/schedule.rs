//! When a meter is read: a union of rules, as people write it.
//!
//! ```text
//!   every 15m in season; daily 00:00; monthly 1 00:00 within 2h priority high
//!   `-- rule ---------'  `-- rule -'  `-- rule ---------------------------'
//!
//!   rule       every SPAN [offset SPAN] | daily HH:MM | monthly DAY|last HH:MM | cron M H D M W
//!              then, in any order: [in season | off season] [within SPAN] [priority low|high]
//!   SPAN       90s  15m  1h  1h30m  1d
//!
//!   slot begins     on time until          slot ends: the next one begins, or the rule's length is over
//!   |---------------|----------------------|
//! ```
//!
//! A schedule is durable in its words: whatever was ever written has to be read for ever.

use std::fmt;
use std::str::{FromStr, SplitWhitespace};
use std::sync::Arc;

use message_codes::Message;
use message_codes::coded;

pub use super::cron::Cron;

/// Rules of one schedule, at most.
pub const RULES: usize = 8;

/// Seconds of a day of 24 hours.
const DAY_S: u32 = 86_400;

/// Where a rule does not say: answered this long after its slot began is late.
const WITHIN_S: u32 = 3_600;

const SPANS: [(char, u32); 4] = [('d', 86_400), ('h', 3_600), ('m', 60), ('s', 1)];

/// When a meter is read: at every moment that one of the rules names, once.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Schedule {
    /// One pointer wide, and cheap to clone: every meter has room for a schedule.
    rules: Arc<Vec<Rule>>,
}

/// Moments of one kind.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Rule {
    /// The moments.
    pub times: Times,
    /// The part of the year in which they count.
    pub season: Season,
    /// Seconds after a slot's beginning until which its reading is on time; `None`: [`Rule::within_s`] decides.
    pub within_s: Option<u32>,
    /// Which slots go first where a line has not the time for all.
    pub priority: Priority,
}

/// Moments at which slots begin.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Times {
    /// Every multiple of the interval since the Unix epoch, plus the offset.
    Every {
        /// Seconds from slot to slot, at least 1.
        interval_s: u32,
        /// Seconds after the multiple, less than the interval.
        offset_s: u32,
    },
    /// Once a day in the plant's zone: the freeze of a day.
    Daily {
        /// Minutes after midnight, less than 1440.
        minute: u16,
    },
    /// Once a month in the plant's zone: the freeze of a bill.
    Monthly {
        /// Day of the month, 1 to 28; `None`: its last.
        day: Option<u8>,
        /// Minutes after midnight, less than 1440.
        minute: u16,
    },
    /// As in a table of cron, in the plant's zone.
    Cron(Cron),
}

/// A part of the year, by the plant's heating season.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub enum Season {
    /// All year.
    #[default]
    Always,
    /// While it is heated.
    Heating,
    /// While it is not.
    Idle,
}

/// Which slots go first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Default)]
pub enum Priority {
    /// After all others.
    Low,
    /// In between.
    #[default]
    Normal,
    /// Before all others.
    High,
}

/// Which register values a slot is asked for, beside the moment's.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Freeze {
    /// Of a day.
    Day,
    /// Of a month: what bills are made from.
    Month,
}

impl Schedule {
    /// A schedule of `rules`; `None` where there is none of them, more than [`RULES`], or one that names no moment.
    pub fn new(rules: Vec<Rule>) -> Option<Self> {
        let possible = (1..=RULES).contains(&rules.len()) && rules.iter().all(Rule::is_possible);
        possible.then(|| Self { rules: Arc::new(rules) })
    }

    /// Every `interval_s` seconds, all year; `None` for an interval of 0 or an offset not less than it.
    pub fn every(interval_s: u32, offset_s: u32) -> Option<Self> {
        Self::new(vec![Rule::of(Times::Every { interval_s, offset_s })])
    }

    /// Once a day, at midnight.
    pub fn daily() -> Self {
        Self { rules: Arc::new(vec![Rule::of(Times::Daily { minute: 0 })]) }
    }

    /// The rules, in the order they were written.
    pub fn rules(&self) -> &[Rule] {
        &self.rules
    }

    /// Whether the plant's zone or seasons decide about its moments.
    pub fn needs_calendar(&self) -> bool {
        let is_plain = |rule: &Rule| rule.season == Season::Always && matches!(rule.times, Times::Every { .. });
        !self.rules.iter().all(is_plain)
    }

    /// Interval and offset in seconds, of a schedule that is one interval all year and nothing else.
    pub fn interval(&self) -> Option<(u32, u32)> {
        match self.rules.as_slice() {
            [rule] if *rule == Rule::of(rule.times.clone()) => match rule.times {
                Times::Every { interval_s, offset_s } => Some((interval_s, offset_s)),
                _ => None,
            },
            _ => None,
        }
    }
}

impl Default for Schedule {
    /// Every 15 minutes.
    fn default() -> Self {
        Self { rules: Arc::new(vec![Rule::of(Times::Every { interval_s: 900, offset_s: 0 })]) }
    }
}

impl Rule {
    /// These moments all year, with nothing else said.
    pub fn of(times: Times) -> Self {
        Self { times, season: Season::Always, within_s: None, priority: Priority::Normal }
    }

    fn is_possible(&self) -> bool {
        let times = match &self.times {
            Times::Every { interval_s, offset_s } => offset_s < interval_s,
            Times::Daily { minute } => *minute < 1_440,
            Times::Monthly { day, minute } => *minute < 1_440 && day.is_none_or(|day| (1..=28).contains(&day)),
            Times::Cron(cron) => cron.is_possible(),
        };
        times && self.within_s != Some(0)
    }

    /// Seconds after its beginning that a slot ends, unless the next one begins before.
    pub fn length_s(&self) -> u32 {
        match self.times {
            Times::Every { interval_s, .. } => interval_s,
            Times::Daily { .. } | Times::Monthly { .. } | Times::Cron(_) => DAY_S,
        }
    }

    /// Seconds after a slot's beginning until which its reading is on time: an hour at most, where nothing is said.
    pub fn within_s(&self) -> u32 {
        self.within_s.unwrap_or(WITHIN_S).min(self.length_s())
    }

    /// What the slots freeze.
    pub const fn freeze(&self) -> Option<Freeze> {
        match self.times {
            Times::Daily { .. } => Some(Freeze::Day),
            Times::Monthly { .. } => Some(Freeze::Month),
            Times::Every { .. } | Times::Cron(_) => None,
        }
    }
}

impl FromStr for Schedule {
    type Err = Message;

    fn from_str(text: &str) -> Result<Self, Message> {
        let rules = text.split(';').map(rule).collect::<Result<Vec<_>, _>>()?;
        let count = rules.len();
        Self::new(rules).ok_or_else(|| coded!(row::ScheduleRules { text, most: RULES, rules: count }))
    }
}

fn rule(text: &str) -> Result<Rule, Message> {
    let mut words = text.split_whitespace();
    let mut rule = Rule::of(times(text.trim(), &mut words)?);
    while let Some(word) = words.next() {
        match (word, words.next()) {
            ("offset", Some(span)) => rule.times = shifted(&rule.times, span)?,
            ("in", Some("season")) => rule.season = Season::Heating,
            ("off", Some("season")) => rule.season = Season::Idle,
            ("within", Some(text)) => rule.within_s = Some(span(text).filter(|s| *s > 0).ok_or_else(|| no_span(text))?),
            ("priority", Some("low")) => rule.priority = Priority::Low,
            ("priority", Some("normal")) => rule.priority = Priority::Normal,
            ("priority", Some("high")) => rule.priority = Priority::High,
            _ => return Err(coded!(row::ScheduleAddition { text: text.trim(), word })),
        }
    }
    Ok(rule)
}

fn times(rule: &str, words: &mut SplitWhitespace<'_>) -> Result<Times, Message> {
    let mut next = || words.next().unwrap_or_default();
    match next() {
        "every" => {
            let text = next();
            let interval_s = span(text).filter(|span| *span > 0).ok_or_else(|| no_span(text))?;
            Ok(Times::Every { interval_s, offset_s: 0 })
        }
        "daily" => Ok(Times::Daily { minute: minute(next())? }),
        "monthly" => {
            let day = match next() {
                "last" => None,
                text => match text.parse() {
                    Ok(day @ 1..=28) => Some(day),
                    _ => return Err(coded!(row::ScheduleDay { text })),
                },
            };
            Ok(Times::Monthly { day, minute: minute(next())? })
        }
        "cron" => Cron::parse(rule, [next(), next(), next(), next(), next()]).map(Times::Cron),
        _ => Err(coded!(row::ScheduleWrong { text: rule })),
    }
}

fn shifted(times: &Times, text: &str) -> Result<Times, Message> {
    match (times, span(text)) {
        (Times::Every { interval_s, .. }, Some(offset_s)) if offset_s < *interval_s => {
            Ok(Times::Every { interval_s: *interval_s, offset_s })
        }
        (Times::Every { interval_s, .. }, _) => {
            Err(coded!(row::ScheduleOffset { text: format!("offset {text}"), interval: interval_s }))
        }
        _ => Err(coded!(row::ScheduleOffsetAlone { text: format!("offset {text}") })),
    }
}

fn no_span(text: &str) -> Message {
    coded!(row::ScheduleSpan { text })
}

/// Seconds.
fn span(text: &str) -> Option<u32> {
    let mut left = text;
    let mut seconds = 0_u32;
    for (unit, length) in SPANS {
        let Some((number, rest)) = left.split_once(unit) else { continue };
        let number: u32 = number.bytes().all(|c| c.is_ascii_digit()).then(|| number.parse().ok())??;
        seconds = seconds.checked_add(number.checked_mul(length)?)?;
        left = rest;
    }
    (left.is_empty() && !text.is_empty()).then_some(seconds)
}

/// Minutes after midnight.
fn minute(text: &str) -> Result<u16, Message> {
    let part = |text: &str, limit: u16| {
        let digits = text.len() == 2 && text.bytes().all(|c| c.is_ascii_digit());
        digits.then(|| text.parse().ok()).flatten().filter(|value: &u16| *value < limit)
    };
    let parsed = text.split_once(':').and_then(|(hour, minute)| Some(part(hour, 24)? * 60 + part(minute, 60)?));
    parsed.ok_or_else(|| coded!(row::ScheduleTime { text }))
}

struct Span(u32);

impl fmt::Display for Span {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.0 == 0 {
            return f.write_str("0s");
        }
        let mut left = self.0;
        for (unit, length) in SPANS {
            if left >= length {
                write!(f, "{}{unit}", left / length)?;
                left %= length;
            }
        }
        Ok(())
    }
}

struct Minute(u16);

impl fmt::Display for Minute {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:02}:{:02}", self.0 / 60, self.0 % 60)
    }
}

impl fmt::Display for Times {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Every { interval_s, offset_s: 0 } => write!(f, "every {}", Span(*interval_s)),
            Self::Every { interval_s, offset_s } => write!(f, "every {} offset {}", Span(*interval_s), Span(*offset_s)),
            Self::Daily { minute } => write!(f, "daily {}", Minute(*minute)),
            Self::Monthly { day: Some(day), minute } => write!(f, "monthly {day} {}", Minute(*minute)),
            Self::Monthly { day: None, minute } => write!(f, "monthly last {}", Minute(*minute)),
            Self::Cron(cron) => write!(f, "cron {cron}"),
        }
    }
}

impl fmt::Display for Rule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.times.fmt(f)?;
        f.write_str(match self.season {
            Season::Always => "",
            Season::Heating => " in season",
            Season::Idle => " off season",
        })?;
        if let Some(within_s) = self.within_s {
            write!(f, " within {}", Span(within_s))?;
        }
        f.write_str(match self.priority {
            Priority::Normal => "",
            Priority::Low => " priority low",
            Priority::High => " priority high",
        })
    }
}

impl fmt::Display for Schedule {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for (place, rule) in self.rules().iter().enumerate() {
            write!(f, "{}{rule}", if place == 0 { "" } else { "; " })?;
        }
        Ok(())
    }
}
