//! From consumption to money. No I/O and no clock, and no floating point.
//!
//! ```text
//!   assignments, households, tariffs --> slices of a period, for each of which a meter gets a row
//!   rows of a building --> usage: own meters, or a share of the building's --> charges, taxes, advances --> statements
//!                            |--> monthly: the same heat without money, and averages of it
//!                            |--> sharing: a share of the building's costs, by the rules of its tariff
//!                            `--> reconciliation: one payer for each joule --> balance
//! ```

mod accounts;
mod advances;
mod allocation;
mod assignments;
mod averages;
mod balance;
mod charges;
mod comparison;
mod costs;
mod days;
mod devices;
mod groups;
mod households;
mod input;
mod issuers;
mod mailing;
mod messages;
mod monthly;
mod nesting;
mod place;
mod prices;
mod reconciliation;
mod row;
mod rules;
mod run;
mod sharing;
mod slice;
mod statement;
mod tariffs;
mod taxes;
#[cfg(test)]
mod tests;
mod units;
mod usage;

pub use accounts::{Account, Contact, Reach};
pub use advances::Advance;
pub use assignments::{Assignments, is_move};
pub use averages::{Averages, ComparisonGroup, Tallies};
pub use balance::sum_balances;
pub use charges::{compare, statements};
pub use comparison::{Use, usual_change};
pub use costs::{Cost, CostPart};
pub use days::Days;
pub use devices::{Device, DueDate};
pub use groups::{Groups, ROW_FIELDS};
pub use households::{Household, HouseholdEntry, Households, households};
pub use input::{choice, currency, day, decimal, optional_day, text};
pub use issuers::{Issuer, IssuerHistory, Issuers};
pub use mailing::{Mailing, MessageState, month};
pub use messages::remark;
pub use monthly::{MonthlyUse, monthly_uses};
pub use place::{BUILDING, Labels, Place, PlaceKey, content_id, push_sort_key};
pub use row::{Row, RunRow};
pub use run::{Run, RunState};
pub use rust_decimal::Decimal;
pub use slice::{CHARGED, Terms};
pub use statement::{Balance, Item, Statement};
pub use tariffs::{Tariff, Tariffs, money};
pub use units::{Counter, Unit};
