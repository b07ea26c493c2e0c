//! The column `message` of a run's rows, statements and balances.

use billing::{Balance, RunRow, Statement};
use mysql_async::Row;

use crate::cells::message_cell;

pub(super) trait Stored: Sized {
    fn of(row: &Row) -> Option<Self>;
}

impl Stored for RunRow {
    fn of(row: &Row) -> Option<Self> {
        Self::read(message_cell(row, "message")?)
    }
}

impl Stored for Statement {
    fn of(row: &Row) -> Option<Self> {
        Self::read(message_cell(row, "message")?)
    }
}

impl Stored for Balance {
    fn of(row: &Row) -> Option<Self> {
        Self::read(message_cell(row, "message")?)
    }
}
