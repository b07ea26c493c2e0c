//! The figures from which a statement is written.

use api_messages::admin::{BillRow, Statement, YearChange};
use billing::Decimal;

/// What is printed of one statement.
#[derive(Debug, Clone, Default)]
pub struct Printed {
    pub statement: Statement,
    /// Those that it rests on.
    pub rows: Vec<BillRow>,
    /// For each of them: the values before and after its register broke off, if it did.
    pub breaks: Vec<Option<[String; 2]>>,
    /// What the account used in this home in the period before, and a year ago; `None`: it is not known.
    pub period_before: Option<Earlier>,
    pub year_before: Option<Earlier>,
    /// kWh of the average home in as many days.
    pub average_kwh: Option<Decimal>,
    /// Why its total differs from that of the same days a year earlier.
    pub year_change: Option<YearChange>,
    pub corrected: Option<Corrected>,
    /// It leaves out an earlier statement for these days, which is not known to have reached the account.
    pub skips_statement: bool,
}

/// The statement that a correction replaces.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Corrected {
    pub number: String,
    /// Unix ms
    pub issued_at: u64,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Earlier {
    pub from: String,
    /// The day after the last.
    pub to: String,
    pub heat_kwh: Decimal,
    /// A part of that; `None` where it has no figure of its own.
    pub hot_water_kwh: Option<Decimal>,
}
