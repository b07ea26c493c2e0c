//! A day, a time of day, or both, as people write them. Alone, `01/11/2026` has two meanings.
//!
//! ```text
//!   2026-11-01   2026/11/1   2026年11月1日   20261101   01.11.2026   1 Nov 2026   Nov 1, 2026   13/11/2026
//!   14:30   14:30:05.25   2:30 PM   下午2:30   14时30分   24:00   T143005
//!   Z   UTC   +01:00   +0100   GMT+8   CEST
//! ```

use jiff::SignedDuration;
use jiff::civil::Date;
use jiff::tz::Offset;

/// Longer text is no time.
const BYTES_MAX: usize = 80;
/// English and German. Each may be cut off after three letters.
#[rustfmt::skip]
const MONTHS: [&[&str]; 12] = [
    &["january", "januar"], &["february", "februar"], &["march", "märz", "mrz"], &["april"], &["may", "mai"], &["june", "juni"],
    &["july", "juli"], &["august"], &["september"], &["october", "oktober"], &["november"], &["december", "dezember"],
];

/// The letters that have one meaning all over the world, and their hours.
#[rustfmt::skip]
const ZONES: [(&str, i8); 10] = [
    ("wet", 0), ("west", 1), ("cet", 1), ("cest", 2), ("mez", 1), ("mesz", 2), ("eet", 2), ("eest", 3), ("msk", 3), ("hkt", 8),
];

/// Of the numbers before the year, as in `13/11/2026`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Order {
    DayFirst,
    MonthFirst,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Day {
    /// With the order of its writer, if the day shows it.
    Sure(Date, Option<Order>),
    Ambiguous {
        day_first: Date,
        month_first: Date,
    },
}

/// It has a day, a time of day, or both.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Written {
    pub day: Option<Day>,
    /// Since midnight, up to 24 hours.
    pub clock: Option<SignedDuration>,
    pub offset: Option<Offset>,
    /// In place of an offset, such as `cst`: only a zone tells what they mean.
    pub letters: Option<String>,
}

pub fn parse(text: &str) -> Option<Written> {
    let text = (text.len() <= BYTES_MAX).then(|| text.to_lowercase())?;
    let text = if is_compact_hour(&text) { text + "00" } else { text };
    let mut rest = Text(&text);
    let day = rest.attempt(Text::day);
    rest.skip(&[' ', ',', '_']);
    rest.eat("t");
    let clock = rest.attempt(|rest| rest.clock(day.is_some()));
    let offset = clock.and_then(|_| rest.attempt(Text::offset));
    let letters = clock.filter(|_| offset.is_none()).and_then(|_| rest.attempt(Text::letters));
    let hours =
        ZONES.iter().find(|(name, _)| Some(*name) == letters).and_then(|(_, hours)| Offset::from_hours(*hours).ok());
    let (offset, letters) = (offset.or(hours), letters.filter(|_| hours.is_none()).map(str::to_owned));
    (rest.0.trim().is_empty() && (day.is_some() || clock.is_some())).then_some(Written { day, clock, offset, letters })
}

/// `2026110114`. A Unix time has ten digits as well, but before 2032 they do not begin with a year from 1971 on.
fn is_compact_hour(text: &str) -> bool {
    text.len() == 10 && text.bytes().all(|byte| byte.is_ascii_digit()) && ("1971".."2200").contains(&text)
}

/// What is left to read.
#[derive(Clone, Copy)]
struct Text<'a>(&'a str);

impl<'a> Text<'a> {
    /// Reads nothing unless `read` succeeds.
    fn attempt<T>(&mut self, read: impl FnOnce(&mut Self) -> Option<T>) -> Option<T> {
        let mut rest = *self;
        read(&mut rest).inspect(|_| *self = rest)
    }

    fn skip(&mut self, characters: &[char]) {
        self.0 = self.0.trim_start_matches(characters);
    }

    /// After any spaces.
    fn eat(&mut self, word: &str) -> bool {
        self.0.trim_start().strip_prefix(word).map(|rest| self.0 = rest).is_some()
    }

    fn one_of(&mut self, words: &[&'static str]) -> Option<&'static str> {
        words.iter().copied().find(|word| self.eat(word))
    }

    fn take(&mut self, is_wanted: impl Fn(char) -> bool) -> &'a str {
        let text = self.0.trim_start();
        let taken;
        (taken, self.0) = text.split_at(text.find(|c| !is_wanted(c)).unwrap_or(text.len()));
        taken
    }

    fn digits(&mut self) -> &'a str {
        self.take(|c| c.is_ascii_digit())
    }

    /// Of one or two digits.
    fn small(&mut self) -> Option<i8> {
        small(self.digits())
    }

    fn year(&mut self) -> Option<i16> {
        Some(self.digits()).filter(|digits| digits.len() == 4)?.parse().ok()
    }

    fn month_name(&mut self) -> Option<i8> {
        self.skip(&[' ', '-', '.', '/']);
        let word = self.take(char::is_alphabetic);
        let is_it = |names: &&[&str]| word.chars().count() >= 3 && names.iter().any(|name| name.starts_with(word));
        self.skip(&[' ', '-', '.', '/']);
        MONTHS.iter().position(is_it).map(|at| at as i8 + 1)
    }

    fn day(&mut self) -> Option<Day> {
        let sure =
            [Self::year_first, Self::compact_day, Self::named_day].into_iter().find_map(|read| self.attempt(read));
        sure.map(|day| Day::Sure(day, None)).or_else(|| self.year_last())
    }

    fn year_first(&mut self) -> Option<Date> {
        let year = self.year()?;
        let separator = self.one_of(&["-", "/", ".", "年"])?;
        let month = self.small().filter(|_| self.eat(if separator == "年" { "月" } else { separator }))?;
        let day = self.small()?;
        self.one_of(&["日", "号"]);
        Date::new(year, month, day).ok()
    }

    fn compact_day(&mut self) -> Option<Date> {
        let all = self.0;
        let digits = Some(self.digits()).filter(|digits| matches!(digits.len(), 8 | 12 | 14))?;
        self.0 = all.trim_start().get(8..)?;
        Date::new(digits.get(..4)?.parse().ok()?, small(digits.get(4..6)?)?, small(digits.get(6..8)?)?).ok()
    }

    fn named_day(&mut self) -> Option<Date> {
        let day = self.attempt(Self::small);
        let month = self.month_name()?;
        let day = day.or_else(|| self.small())?;
        self.eat(",");
        Date::new(self.year()?, month, day).ok()
    }

    fn year_last(&mut self) -> Option<Day> {
        let first = self.small()?;
        let separator = self.one_of(&[".", "/", "-"])?;
        let second = self.small().filter(|_| self.eat(separator))?;
        let year = self.year()?;
        match (Date::new(year, second, first).ok(), Date::new(year, first, second).ok()) {
            (day_first, _) if separator == "." || first == second => Some(Day::Sure(day_first?, None)),
            (Some(day_first), Some(month_first)) => Some(Day::Ambiguous { day_first, month_first }),
            (Some(day), None) => Some(Day::Sure(day, Some(Order::DayFirst))),
            (None, day) => Some(Day::Sure(day?, Some(Order::MonthFirst))),
        }
    }

    fn clock(&mut self, has_day: bool) -> Option<SignedDuration> {
        let half = self.one_of(&["上午", "下午"]);
        let [hour, minute, second] = match self.digits() {
            digits if has_day && matches!(digits.len(), 4 | 6) => {
                [small(digits.get(..2)?)?, small(digits.get(2..4)?)?, digits.get(4..).and_then(small).unwrap_or(0)]
            }
            hour => self.separated_clock(small(hour)?)?,
        };
        let millis = self.attempt(Self::millis).unwrap_or(0);
        let hour = match half.or_else(|| self.one_of(&["am", "pm", "a.m.", "p.m.", "uhr"])) {
            None | Some("uhr") => hour,
            Some(_) if hour > 12 => return None,
            Some("上午" | "am" | "a.m.") => hour % 12,
            Some(_) => hour % 12 + 12,
        };
        let seconds = (i64::from(hour) * 60 + i64::from(minute)) * 60 + i64::from(second);
        let clock = SignedDuration::from_millis(seconds * 1_000 + millis);
        (minute < 60 && second < 60 && clock <= SignedDuration::from_hours(24)).then_some(clock)
    }

    fn separated_clock(&mut self, hour: i8) -> Option<[i8; 3]> {
        if self.one_of(&["时", "点"]).is_some() {
            let mut part = |word| self.attempt(|rest| rest.small().filter(|_| rest.eat(word))).unwrap_or(0);
            return Some([hour, part("分"), part("秒")]);
        }
        let mut part = || self.attempt(|rest| rest.eat(":").then(|| rest.small())?);
        Some([hour, part()?, part().unwrap_or(0)])
    }

    fn millis(&mut self) -> Option<i64> {
        self.one_of(&[".", ","])?;
        let digits = Some(self.digits()).filter(|digits| !digits.is_empty())?;
        format!("{digits:0<3.3}").parse().ok()
    }

    fn letters(&mut self) -> Option<&'a str> {
        Some(self.take(|c| c.is_ascii_alphabetic())).filter(|letters| (3..=5).contains(&letters.len()))
    }

    fn offset(&mut self) -> Option<Offset> {
        let is_named = self.one_of(&["z", "utc", "gmt"]).is_some();
        let Some(sign) = self.one_of(&["+", "-"]) else { return is_named.then_some(Offset::UTC) };
        let (hours, minutes) = match self.digits() {
            digits if digits.len() == 4 => (small(digits.get(..2)?)?, small(digits.get(2..)?)?),
            hours => (small(hours)?, if self.eat(":") { self.small()? } else { 0 }),
        };
        // RFC 9557 lets the name of the zone follow.
        self.attempt(|rest| (rest.eat("[") && !rest.take(|c| c != ']').is_empty() && rest.eat("]")).then_some(()));
        let seconds = (i32::from(hours) * 60 + i32::from(minutes)) * if sign == "-" { -60 } else { 60 };
        Offset::from_seconds(seconds).ok().filter(|_| hours <= 14 && minutes < 60)
    }
}

fn small(digits: &str) -> Option<i8> {
    digits.parse().ok().filter(|_| digits.len() <= 2)
}
