//! The column of one register. Its unit stands in the heading, behind the number, or in a column of units; else it is the request's.

use billing::{Counter, Unit};
use protocol::coded;
use protocol::codes::Message;

use super::{Defaults, REGISTERS};
use crate::billing_import::units;
use crate::table::{Numbers, Row, Table, qualifier, shortened};

/// The heading by which a file of `hearth reading export` is known.
const EXPORTED_TIME: &str = "read_at [UTC]";

pub struct Register<'a> {
    pub counter: Counter,
    numbers: Numbers<'a>,
    unit_column: &'static str,
    /// By sheet.
    heading_units: Vec<Option<Unit>>,
    default_unit: Option<Unit>,
}

impl<'a> Register<'a> {
    pub fn new(table: &'a Table, counter: Counter, defaults: &Defaults) -> Result<Self, Message> {
        let (unit_column, default_unit) = match counter {
            Counter::Volume => ("volume_unit", defaults.volume_unit),
            Counter::Energy | Counter::CoolingEnergy => ("energy_unit", defaults.energy_unit),
        };
        let mut numbers = Numbers::new(table, counter.name(), &REGISTERS);
        if table.heading_rows().all(|row| row.heading("time") == Some(EXPORTED_TIME)) {
            numbers = numbers.with_decimal_point();
        }
        let mut register = Self { counter, numbers, unit_column, heading_units: Vec::new(), default_unit };
        for row in table.heading_rows() {
            let heading = row.heading(counter.name()).unwrap_or_default();
            register
                .heading_units
                .push(qualifier(heading, units::fit).map(|unit| register.unit(unit, heading)).transpose()?);
        }
        // Said once, and not for each row.
        let first = table.rows().find_map(|row| register.read(row).transpose());
        match first {
            Some(Err(message))
                if message.code == register.no_unit("").code && !table.columns.contains(&unit_column) =>
            {
                Err(message)
            }
            _ => Ok(register),
        }
    }

    /// `within` is the heading or the cell that has it.
    fn unit(&self, text: &str, within: &str) -> Result<Unit, Message> {
        let unknown = || units::unknown(within, self.counter.name(), &units::choices(self.counter));
        units::of_register(text, self.counter).ok_or_else(unknown)
    }

    fn no_unit(&self, heading: &str) -> Message {
        coded!(file::UnitMissing { heading: shortened(heading), units: units::choices(self.counter) })
    }

    /// J or mL, and the unit in which it is written. `None` where the row has no value.
    pub fn read(&self, row: Row<'_>) -> Result<Option<(i64, Unit)>, Message> {
        let cell = row.cell(self.counter.name());
        let Some((amount, suffix)) = self.numbers.read(cell)? else { return Ok(None) };
        let behind = (!suffix.is_empty()).then(|| self.unit(&suffix, &cell.displayed())).transpose()?;
        let above = self.heading_units.get(row.sheet_index()).copied().flatten();
        let beside = match row.cell(self.unit_column).displayed().as_ref() {
            "" => None,
            // `unit` is the entrance of a building, too.
            text if above.or(behind).is_some() => units::of_register(text, self.counter),
            text => Some(self.unit(text, text)?),
        };
        let mut named = [above, behind, beside].into_iter().flatten();
        let unit = named.next().or(self.default_unit);
        let unit = unit.ok_or_else(|| self.no_unit(row.heading(self.counter.name()).unwrap_or_default()))?;
        if let Some(other) = named.find(|other| *other != unit) {
            return Err(coded!(file::UnitsDiffer { one: unit.name(), other: other.name() }));
        }
        let out_of_range = || coded!(file::RegisterOutOfRange { text: amount, unit: unit.name() });
        Ok(Some((unit.value(amount).ok_or_else(out_of_range)?, unit)))
    }
}
