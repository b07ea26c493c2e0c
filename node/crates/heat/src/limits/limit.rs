//! A rule's limit, and what one reading means for it.

use super::subject::{JudgedValues, Subject};
use crate::present::Quantity;
use crate::rooms::FROST_GUARD;

/// Less than this passes a closed valve, and does not keep a pipe warm, mL/h.
const FLOWING_ABOVE: i64 = 5_000;

/// The side of a limit on which a value breaks it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Side {
    Below,
    Above,
}

impl Side {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Below => "below",
            Self::Above => "above",
        }
    }

    /// Whether `value` is strictly on this side of `limit`.
    pub const fn is_beyond(self, value: i64, limit: i64) -> bool {
        match self {
            Self::Below => value < limit,
            Self::Above => value > limit,
        }
    }
}

/// The quantities that are low in a home without heating.
const HEATING_QUANTITIES: [&str; 7] =
    [ROOM_TEMP, "radiator_temp", "supply_temp", "return_temp", "temp_difference", "power", "flow"];
const ROOM_TEMP: &str = "room_temp";

/// The condition of a rule. Values are the integers of its subject.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Limit {
    pub subject: Subject,
    pub side: Side,
    pub value: i64,
    /// An alarm ends at this value, which is not beyond `value`.
    pub clears_at: i64,
    pub duration_ms: u64,
    pub only_in_season: bool,
    pub only_while_flowing: bool,
}

/// What a rule needs of a reading.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Reading<'r> {
    pub values: &'r JudgedValues,
    /// Whether the volume register has risen since the reading before; `None` without both values.
    pub has_volume_risen: Option<bool>,
    pub is_in_season: bool,
    /// The heating of its home is suspended.
    pub is_suspended: bool,
}

impl Reading<'_> {
    /// Whether water flows: by the flow, or else the volume, or else the power.
    fn is_flowing(&self) -> Option<bool> {
        let by_flow = self.values.present.valid(Quantity::Flow).map(|flow| flow.abs() > FLOWING_ABOVE);
        by_flow.or(self.has_volume_risen).or_else(|| Some(self.values.present.valid(Quantity::Power)? != 0))
    }
}

/// What one reading means for one limit.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum LimitOutcome {
    /// This value is beyond the limit.
    Breaks(i64),
    /// The value is between the limit and the value that clears.
    InDeadBand,
    /// The value does not clear, but no water flows, which the rule demands.
    NotFlowing,
    /// The value has reached the one that clears, or the rule is out of season.
    Clears,
    /// The reading has no valid value.
    Unknown,
}

impl Limit {
    /// Whether it reports too little heat, which is intended in a suspended home. A limit that guards against frost does not.
    fn reports_cold(&self) -> bool {
        let Subject::Quantity(quantity) = self.subject else { return false };
        let guards_frost = quantity.name == ROOM_TEMP && self.value <= FROST_GUARD.into();
        self.side == Side::Below && HEATING_QUANTITIES.contains(&quantity.name) && !guards_frost
    }

    pub fn judge(&self, reading: &Reading<'_>) -> LimitOutcome {
        if self.only_in_season && !reading.is_in_season || reading.is_suspended && self.reports_cold() {
            return LimitOutcome::Clears;
        }
        let Some(value) = self.subject.value(reading.values) else { return LimitOutcome::Unknown };
        if !self.side.is_beyond(value, self.clears_at) {
            return LimitOutcome::Clears;
        }
        match if self.only_while_flowing { reading.is_flowing() } else { Some(true) } {
            None => LimitOutcome::Unknown,
            Some(false) => LimitOutcome::NotFlowing,
            Some(true) if self.side.is_beyond(value, self.value) => LimitOutcome::Breaks(value),
            Some(true) => LimitOutcome::InDeadBand,
        }
    }
}
