//! What the labels of a meter say of it. Like all labels they have dates.

use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use metering_model::labels::{HOT_WATER, MEASURES, RATING_FACTOR};
use rust_decimal::Decimal;

use crate::input;
use crate::place::{Labels, Place};
use crate::units::Counter;

const DUE_DATE: &str = "due_date";
const NO_DUE_DATE: &str = "none";
/// The values of the label `measures`, beside that for hot water.
const OPEN_TIME: &str = "open-time";
const ALLOCATOR_GROUP: &str = "allocator-group";
const VALVE_GROUP: &str = "valve-group";
const FACTOR_MAX: u64 = 1_000;
const FACTOR_DECIMALS: u32 = 6;

/// What a meter is, where its readings do not tell.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Device {
    Allocator,
    /// A device for hot water: in a home a water meter, and elsewhere the heat meter of the water heater.
    HotWater,
    /// Its operating time is the time for which it was open.
    Valve,
    /// The heat meter of all homes whose devices have this register.
    Group(Counter),
}

impl Device {
    pub const LABELS: [&str; 3] = [MEASURES, RATING_FACTOR, DUE_DATE];

    pub fn of(labels: &Labels) -> Option<Self> {
        match labels.get(MEASURES).map(String::as_str) {
            Some(HOT_WATER) => Some(Self::HotWater),
            Some(OPEN_TIME) => Some(Self::Valve),
            Some(ALLOCATOR_GROUP) => Some(Self::Group(Counter::AllocatorUnits)),
            Some(VALVE_GROUP) => Some(Self::Group(Counter::OpenTime)),
            // Heat meters have due dates too.
            _ => labels.contains_key(RATING_FACTOR).then_some(Self::Allocator),
        }
    }

    /// Refuses a rating factor or a due date that is none.
    pub fn check(labels: &Labels) -> Result<(), Message> {
        let wrong = |field: &str, text: &str, choices: &str| coded!(error::BillingValueWrong { field, text, choices });
        if let Some(text) = labels.get(RATING_FACTOR).filter(|_| rating_factor(labels).is_none()) {
            return Err(wrong(RATING_FACTOR, text, "0.000001 … 1000"));
        }
        DueDate::of(labels).map(drop).map_err(|text| wrong(DUE_DATE, text, "MM-DD, none"))
    }

    /// What it is, if it measures the heat that a building puts into its hot water, or into a group of its homes.
    pub fn branch(labels: &Labels) -> Option<Self> {
        let is_of_building = |_: &Self| {
            let place = Place::of(labels);
            place.has_building() && !place.is_home()
        };
        Self::of(labels).filter(|device| matches!(device, Self::HotWater | Self::Group(_))).filter(is_of_building)
    }
}

/// Returns the rating factor: 1 without the label, and `None` if the label is no factor.
pub(crate) fn rating_factor(labels: &Labels) -> Option<Decimal> {
    let factor = |text: &String| input::decimal(RATING_FACTOR, text, FACTOR_MAX, FACTOR_DECIMALS).ok();
    labels.get(RATING_FACTOR).map_or(Some(Decimal::ONE), factor).filter(|factor| !factor.is_zero())
}

/// When an allocator begins again from zero.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum DueDate {
    #[default]
    Unknown,
    Never,
    Yearly {
        month: i8,
        day: i8,
    },
}

impl DueDate {
    /// Reads the due date from `labels`. `Err`: the label's value, which is neither a day such as 12-31 nor `none`.
    pub fn of(labels: &Labels) -> Result<Self, &str> {
        match labels.get(DUE_DATE).map(String::as_str) {
            None => Ok(Self::Unknown),
            Some(NO_DUE_DATE) => Ok(Self::Never),
            Some(text) => Self::yearly(text).ok_or(text),
        }
    }

    /// Parses a day of the year, such as `12-31`.
    pub fn yearly(text: &str) -> Option<Self> {
        let day = input::day("", &format!("2000-{text}")).ok()?;
        Some(Self::Yearly { month: day.month(), day: day.day() })
    }

    /// The day that begins with zero in `year`. Devices name either the last day of their year, or the first of a month.
    pub fn restart_in(self, year: i16) -> Option<Date> {
        let Self::Yearly { month, day } = self else { return None };
        let first = Date::new(year, month, 1).ok()?;
        if day == 1 {
            Some(first)
        } else {
            Date::new(year, month, day.min(first.days_in_month())).ok()?.tomorrow().ok()
        }
    }
}
