//! The days, months, years or terms that a price is for.

use jiff::ToSpan as _;
use jiff::civil::Date;
use rust_decimal::Decimal;

use crate::days::Days;

const MONTHS: i64 = 12;
/// The greatest denominator that is shown. A fraction with a greater denominator tells a reader less than a decimal.
const DENOMINATOR_MAX: i64 = 372;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Per {
    Month,
    Year,
    Term,
    Day,
}

impl Per {
    pub const NAMED: [(&str, Self); 4] =
        [("month", Self::Month), ("year", Self::Year), ("term", Self::Term), ("day", Self::Day)];
    /// The names of those that a cap, or a charge for a whole term, can have.
    pub const OF_TERMS: &str = "month, year, term";

    pub const fn name(self) -> &'static str {
        match self {
            Self::Month => "month",
            Self::Year => "year",
            Self::Term => "term",
            Self::Day => "day",
        }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Cycle {
    pub per: Per,
    /// The month with which its year begins, from 1.
    pub first_month: i8,
    /// Whether each month is a twelfth of a year, whatever its days.
    pub in_twelfths: bool,
    /// The days of the tariff.
    pub term: Days,
}

/// A number of months, years or terms. A fraction, so that a price is divided last.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) struct Periods {
    numerator: i64,
    denominator: i64,
}

impl Periods {
    const NONE: Self = Self { numerator: 0, denominator: 1 };

    pub fn times(self, price: Decimal) -> Decimal {
        price * Decimal::from(self.numerator) / Decimal::from(self.denominator)
    }

    /// Returns it as a fraction such as `31/365`; empty for a whole number.
    pub fn fraction(self) -> String {
        let is_telling = self.numerator % self.denominator != 0 && self.denominator <= DENOMINATOR_MAX;
        if is_telling { format!("{}/{}", self.numerator, self.denominator) } else { String::new() }
    }

    fn plus(self, part: i32, whole: i32) -> Self {
        if part == whole {
            return Self { numerator: self.numerator + self.denominator, ..self };
        }
        let whole = i64::from(whole);
        Self {
            numerator: self.numerator * whole + i64::from(part) * self.denominator,
            denominator: self.denominator * whole,
        }
    }
}

impl Cycle {
    pub const fn new(per: Per, term: Days) -> Self {
        Self { per, first_month: 1, in_twelfths: false, term }
    }

    /// The month, year or term that `day` is in.
    pub fn around(self, day: Date) -> Days {
        match self.per {
            Per::Month => Days::month(day),
            Per::Year => {
                let months_past = (day.month() - self.first_month).rem_euclid(12);
                let from = day.first_of_month().saturating_sub(months_past.months());
                Days { from, to: from.saturating_add(1.year()) }
            }
            Per::Term => self.term,
            Per::Day => Days { from: day, to: day.saturating_add(1.day()) },
        }
    }

    /// Returns how many months, years or terms `days` are. Each day counts as its share of its own month or year.
    pub fn periods(self, days: Days) -> Periods {
        if self.per == Per::Year && self.in_twelfths {
            let months = Self::new(Per::Month, self.term).periods(days);
            return Periods { denominator: months.denominator * MONTHS, ..months };
        }
        if self.per == Per::Day {
            return Periods { numerator: days.count().into(), denominator: 1 };
        }
        if self.per == Per::Term {
            return Periods::NONE.plus(days.count(), self.term.count());
        }
        let parts = days.split(days.month_starts(), |day| self.around(day));
        parts.into_iter().fold(Periods::NONE, |periods, (part, whole)| periods.plus(part.count(), whole.count()))
    }
}
