//! A column of register values. Its unit stands in the heading, behind the number, or in a column of units; else it is the request's.

use billing::{Counter, Decimal};
use message_codes::Message;
use message_codes::coded;

use super::Defaults;
use crate::billing_import::units::{self, FileUnit};
use crate::table::{Marks, Numbers, Row, Table, agreed_unit, heading_unit, shortened, unknown_unit};

/// What a cell has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Shown {
    pub counter: Counter,
    /// J or mL
    pub value: i64,
    pub amount: Decimal,
    pub unit: FileUnit,
}

pub struct Register<'a> {
    /// That of the column. A row may name another one for the column `energy`.
    pub counter: Counter,
    numbers: Numbers<'a>,
    /// By block.
    heading_units: Vec<Option<&'a str>>,
    defaults: &'a Defaults,
}

impl<'a> Register<'a> {
    pub fn new(table: &'a Table, counter: Counter, marks: Marks<'a>, defaults: &'a Defaults) -> Result<Self, Message> {
        let mut heading_units = Vec::new();
        for heading in table.heading_rows().map(|row| row.heading(counter.name()).unwrap_or_default()) {
            let is_count = matches!(counter, Counter::AllocatorUnits | Counter::OpenTime);
            let fit = if is_count { units::fit_count } else { units::fit };
            let text = heading_unit(heading, |text| fit(text).is_some());
            text.map(|text| unit(text, counter, heading)).transpose()?;
            heading_units.push(text);
        }
        let register = Self { counter, numbers: Numbers::new(table, counter.name(), marks), heading_units, defaults };
        // Said once, and not for each row.
        let first = table.rows().find_map(|row| Some((row, register.read(row, counter).transpose()?)));
        match first {
            Some((row, Err(message)))
                if message.code == no_unit("", counter).code && register.unit_column(row, false).is_none() =>
            {
                Err(message)
            }
            _ => Ok(register),
        }
    }

    /// `energy_unit` is any column `Unit`, and so also serves a register that has no unit of its own.
    fn unit_column(&self, row: Row<'_>, has_unit: bool) -> Option<&'static str> {
        let own = match self.counter {
            Counter::Energy => "energy_unit",
            Counter::CoolingEnergy => "cooling_unit",
            Counter::Volume => "volume_unit",
            Counter::AllocatorUnits | Counter::OpenTime => "",
        };
        let is_first =
            Counter::ALL.into_iter().find(|counter| row.heading(counter.name()).is_some()) == Some(self.counter);
        let shared = (is_first || self.counter == Counter::CoolingEnergy && !has_unit).then_some("energy_unit");
        [Some(own), shared].into_iter().flatten().find(|column| row.heading(column).is_some())
    }

    /// As a value of `counter`. `None` where the row has none.
    pub fn read(&self, row: Row<'_>, counter: Counter) -> Result<Option<Shown>, Message> {
        let (cell, heading) = (row.cell(self.counter.name()), row.heading(self.counter.name()).unwrap_or_default());
        let Some((amount, suffix)) = self.numbers.read(cell)? else { return Ok(None) };
        let behind = (!suffix.is_empty()).then(|| unit(&suffix, counter, &cell.displayed())).transpose()?;
        let above = self.heading_units.get(row.block()).copied().flatten();
        let above = above.map(|text| unit(text, counter, heading)).transpose()?;
        let has_unit = above.or(behind).is_some();
        let beside = match self.unit_column(row, has_unit).map(|column| row.cell(column).displayed()).as_deref() {
            None | Some("") => None,
            // `unit` is the entrance of a building, too.
            Some(text)
                if has_unit
                    && (text.len() == 1 || units::fit(text).is_none() && units::mentioned(text).next().is_none()) =>
            {
                FileUnit::written(text, counter)
            }
            Some(text) => Some(unit(text, counter, text)?),
        };
        let named = agreed_unit([above, behind, beside], |unit| unit.name)?;
        let default = match counter {
            Counter::Energy | Counter::CoolingEnergy => self.defaults.energy_unit,
            Counter::Volume => self.defaults.volume_unit,
            Counter::AllocatorUnits => FileUnit::written("units", counter),
            Counter::OpenTime => None,
        };
        let unit = named.or(default).ok_or_else(|| no_unit(heading, counter))?;
        let out_of_range = || coded!(file::RegisterOutOfRange { text: amount, unit: unit.name });
        Ok(Some(Shown { counter, value: unit.value(amount).ok_or_else(out_of_range)?, amount, unit }))
    }
}

/// `within` is the heading or the cell that has it.
fn unit(text: &str, counter: Counter, within: &str) -> Result<FileUnit, Message> {
    FileUnit::written(text, counter).ok_or_else(|| unknown_unit(within, counter.name(), &units::choices(counter)))
}

fn no_unit(heading: &str, counter: Counter) -> Message {
    coded!(file::UnitMissing { heading: shortened(heading), units: units::choices(counter) })
}
