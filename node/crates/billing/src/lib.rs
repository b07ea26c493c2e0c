//! From consumption to money. No I/O and no clock, and no floating point.
//!
//! ```text
//!   assignments, households, tariffs --> slices of a period, for each of which a meter gets a row
//!   rows of a building --> usage: own meters, or a share of the building's --> charges, taxes, advances --> statements
//!                            |                        price_list --> prices, capacity, term_charges --^    information --^
//!                            |--> monthly: the same heat without money, and averages of it
//!                            |--> sharing: a share of the building's costs, by the rules of its tariff
//!                            `--> reconciliation: one payer for each joule --> balance
//!   statements, issued ones --> continuity: what one run carries for another; doubts: what a person has to confirm --> tally
//! ```

mod accounts;
mod advance_entry;
mod advances;
mod allocation;
mod assignments;
mod averages;
mod balance;
mod capacity;
mod charges;
mod class_names;
mod classes;
mod comparison;
mod continuity;
mod cost_details;
mod costs;
mod cycle;
mod days;
mod devices;
mod doubts;
mod entered_areas;
mod example;
mod facts;
mod groups;
mod holders;
mod households;
mod information;
mod input;
mod issued_days;
mod issuers;
mod item;
mod lapsed_lines;
mod later_prices;
mod left_out;
mod mailing;
mod messages;
mod monthly;
mod nesting;
mod place;
mod price_list;
mod prices;
mod profile;
mod reconciliation;
mod replacements;
mod row;
mod row_remarks;
mod rules;
mod run;
mod running_totals;
mod sharing;
mod slice;
mod statement;
mod tariff_changes;
mod tariff_choice;
mod tariffs;
mod taxes;
mod temperatures;
mod term_charges;
mod term_ledger;
#[cfg(test)]
mod tests;
mod units;
mod usage;
mod versions;
mod year_change;

pub use accounts::{Account, Contact, Reach};
pub use advance_entry::Advance;
pub use advances::{LateAdvance, deduct_late, doubt_early_advances, late_advances};
pub use assignments::{Assignments, is_move};
pub use averages::{Averages, ComparisonGroup, Tallies, hides_each_home};
pub use balance::sum_balances;
pub use capacity::DailyPower;
pub use charges::{compare, statements};
pub use class_names::{CLASS, DWELLING};
pub use classes::{Classes, HomeSelector};
pub use comparison::{Use, usual_change};
pub use continuity::{Difference, IssuedTerms, carry, changed_places, differences};
pub use cost_details::{CostDetails, SharedBy};
pub use costs::{Cost, CostKind, CostPart, yearly_sums};
pub use days::Days;
pub use devices::{Device, DueDate};
pub use doubts::{Baseline, add_doubts, earlier_meters, main_rows};
pub use entered_areas::EnteredAreas;
pub use example::example_statement;
pub use facts::{Facts, HOT_WATER_AREA};
pub use groups::{Groups, ROW_FIELDS};
pub use holders::{EntriesByHome, HolderChange, HolderConflict, Holders, Names, entries_by_home, named_accounts};
pub use households::{Household, HouseholdEntry, Households, Tenancy, households};
pub use input::{choice, currency, day, decimal, optional_day, text};
pub use issued_days::IssuedDays;
pub use issuers::{Issuer, IssuerHistory, Issuers};
pub use item::Item;
pub use later_prices::IssuedPrices;
pub use left_out::LeftOut;
pub use mailing::{Mailing, MessageState, month};
pub use messages::remark;
pub use monthly::{MonthlyUse, monthly_uses};
pub use place::{BUILDING, Labels, Place, PlaceKey, content_id, parse_place, push_sort_key};
pub use price_list::{read_price_list, write_price_list};
pub use replacements::{Replacement, replaced_advances, replaced_costs, replaced_household_values};
pub use row::{EXPECTED_BY_WATER, READING_USED, Row, RunRow};
pub use rules::presets;
pub use run::{Run, RunState};
pub use running_totals::RunningTotals;
pub use rust_decimal::Decimal;
pub use slice::{CHARGED, Terms};
pub use statement::{Balance, Issued, Money, Statement};
pub use tariff_changes::{check_kept_units, tariff_changes, with_rest_of};
pub use tariff_choice::Tariffs;
pub use tariffs::{Tariff, money};
pub use temperatures::{
    COVERAGE_MIN_PERCENT, NeededMeans, TemperatureBasis, TemperatureSeries, Temperatures, WaterSample,
};
pub use term_charges::PoorCooling;
pub use units::{Counter, Unit};
pub use versions::{Version, Versions};
pub use year_change::year_change;
