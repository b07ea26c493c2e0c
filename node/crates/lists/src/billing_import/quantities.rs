//! Columns of numbers with a unit. The unit stands in the heading, behind the number, in the cell's format or in a column of units.

use billing::Decimal;
use message_codes::Message;

use super::measures::{Measure, Unit};
use crate::table::{Cell, Marks, Numbers, Row, Table, agreed_unit, heading_unit, unknown_unit};

pub(super) struct Quantities<'a> {
    pub column: &'static str,
    measure: Measure,
    numbers: Numbers<'a>,
    /// By block.
    heading_units: Vec<Option<Unit>>,
}

impl<'a> Quantities<'a> {
    /// Refuses a heading with a unit that is not of `measure`. A column that the table lacks has empty cells.
    pub fn new(table: &'a Table, column: &'static str, measure: Measure, marks: Marks<'a>) -> Result<Self, Message> {
        let above = |row: Row<'_>| {
            let heading = row.heading(column).unwrap_or_default();
            let text = heading_unit(heading, |text| measure.unit(text).is_some());
            known_unit(measure, column, text.unwrap_or_default(), heading)
        };
        let heading_units = table.heading_rows().map(above).collect::<Result<_, _>>()?;
        Ok(Self { column, measure, numbers: Numbers::new(table, column, marks), heading_units })
    }

    /// Returns the number of a row in the unit in which it is stored.
    pub fn read(&self, row: Row<'_>) -> Result<Option<Decimal>, Message> {
        self.with_unit(row, "").map(|read| read.map(|(number, _)| number))
    }

    /// Returns the same for a cell that is not in the table.
    pub fn read_typed(&self, cell: Cell<'_>) -> Result<Option<Decimal>, Message> {
        self.converted(cell, None, "").map(|read| read.map(|(number, _)| number))
    }

    /// Returns the number of a row, and the unit in which it is stored if the file names any. `beside` is its cell in a column of units.
    pub fn with_unit(&self, row: Row<'_>, beside: &str) -> Result<Option<(Decimal, Option<&'static str>)>, Message> {
        self.converted(row.cell(self.column), self.heading_units.get(row.block()).copied().flatten(), beside)
    }

    fn converted(
        &self,
        cell: Cell<'_>,
        above: Option<Unit>,
        beside: &str,
    ) -> Result<Option<(Decimal, Option<&'static str>)>, Message> {
        let Some((number, suffix)) = self.numbers.read(cell)? else { return Ok(None) };
        let behind = known_unit(self.measure, self.column, &suffix, &cell.displayed())?;
        let beside = known_unit(self.measure, self.column, beside, beside)?;
        let unit = agreed_unit([above, behind, beside], |unit| unit.name)?;
        Ok(Some((unit.map_or(number, |unit| unit.convert(number)).normalize(), unit.map(|unit| unit.stored))))
    }
}

/// Returns `None` for an empty `text`. `within` is the heading or the cell that has it.
fn known_unit(measure: Measure, column: &str, text: &str, within: &str) -> Result<Option<Unit>, Message> {
    let unknown = || unknown_unit(within, column, &measure.names());
    (!text.is_empty()).then(|| measure.unit(text).ok_or_else(unknown)).transpose()
}
