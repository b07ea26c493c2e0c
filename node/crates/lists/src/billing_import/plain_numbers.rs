//! Columns of numbers that have one unit, which no cell may contradict.

use billing::Decimal;
use protocol::codes::Message;

use super::{Options, units};
use crate::table::{Numbers, Row, Table, key};

pub(super) struct PlainNumbers<'a> {
    pub column: &'static str,
    unit: &'static str,
    numbers: Numbers<'a>,
}

impl<'a> PlainNumbers<'a> {
    /// `None` if the table lacks `column`. Columns of `others` may show the decimal mark.
    pub fn new(
        table: &'a Table,
        column: &'static str,
        unit: &'static str,
        options: &Options,
        others: &'a [&'a str],
    ) -> Option<Self> {
        table.columns.contains(&column).then(|| Self {
            column,
            unit,
            numbers: Numbers::new(table, column, options.marks(others)),
        })
    }

    pub fn read(&self, row: Row<'_>) -> Result<Option<Decimal>, Message> {
        let cell = row.cell(self.column);
        match self.numbers.read(cell)? {
            Some((_, unit)) if !unit.is_empty() && key(&unit.replace('³', "3")) != key(self.unit) => {
                Err(units::unknown(&cell.displayed(), self.column, self.unit))
            }
            read => Ok(read.map(|(number, _)| number.normalize())),
        }
    }
}
