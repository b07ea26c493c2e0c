//! Version 1 of the calendar and of schedule policies. Frozen.

use std::collections::BTreeMap;

use super::CodecError;
use super::layout::{HasLayout, List, layout_struct, unique};
use plant_state::plant::{self, calendar};

layout_struct!(Policy = plant::Policy { name: String, rank: u32, selector: String, schedule: String });

layout_struct!(MonthDay = calendar::MonthDay { month: u8, day: u8 });

layout_struct!(Date = calendar::Date { year: u16, day: MonthDay });

layout_struct!(Calendar = calendar::Calendar {
    zone: String,
    yearly: Option<(MonthDay, MonthDay)>,
    seasons: List<(u16, (Date, Date))>,
});

impl HasLayout for BTreeMap<u16, (calendar::Date, calendar::Date)> {
    type Layout = List<(u16, (Date, Date))>;

    fn to_layout(&self) -> Self::Layout {
        List(self.iter().map(|(year, season)| (*year, season.to_layout())).collect())
    }

    fn from_layout(layout: Self::Layout) -> Result<Self, CodecError> {
        unique("season", HasLayout::from_layout(layout)?, u16::to_string)
    }
}
