//! A row of a bill, and what it is compared with.

use crate::premises::Premises;
use crate::season::Season;
use crate::series::Series;
use crate::{Span, days};

/// A home of unknown size is taken to have so many m2.
const USUAL_AREA: f64 = 80.0;
/// A home may be unheated for so long without a word.
pub(crate) const ABSENCE_DAYS: f64 = 10.0;

/// What a row says.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Row {
    pub span: Span,
    pub kwh: f64,
    pub premises: Premises,
    /// It may use nothing.
    pub is_vacant: bool,
    /// Neither of its ends is an estimate.
    pub is_read: bool,
    /// Of the tenancy or the vacancy. Other periods show other people's habits.
    pub tenancy: Span,
    /// The last earlier row whose amount a person has confirmed, with its kWh. It outranks the periods before it.
    pub confirmed: Option<(Span, f64)>,
}

/// What flowed through the meter in the time of a row.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Water {
    pub cubic_metres: f64,
    /// What it gave off by its temperatures, if they are known.
    pub kwh: Option<f64>,
}

#[derive(Debug, Clone, Copy)]
pub struct References<'a> {
    pub own: &'a Series,
    /// The meter that this one has replaced under another name.
    pub predecessor: Option<&'a Series>,
    pub peers: Option<&'a Season>,
    pub weather: Option<&'a Season>,
    pub water: Option<Water>,
}

impl Premises {
    /// That of a usual home, if it is unknown.
    pub(crate) fn home_area(self) -> Option<f64> {
        let Self::Home(area) = self else { return None };
        Some(area.filter(|area| *area > 0.0).unwrap_or(USUAL_AREA))
    }
}

impl Row {
    /// The time whose periods show the same people and the same meter.
    pub(crate) fn comparable(&self) -> Span {
        (self.tenancy.0.max(self.confirmed.map_or(0, |(span, _)| span.0)), self.tenancy.1)
    }

    pub(crate) fn may_be_zero(&self) -> bool {
        self.is_vacant || days(self.span) <= ABSENCE_DAYS
    }
}
