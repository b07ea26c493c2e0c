//! The prices at which an account's later statements were issued.
//!
//! A correction settles a whole term against the account's other lines. If it counted later days at a price that was entered since, it would
//! charge their new price too, at its own rate of tax. So those days keep their issued price until their own run is corrected.

use std::sync::Arc;

use crate::days::Days;
use crate::place::Place;
use crate::price_list::ListedCharge;
use crate::statement::{Charge, Statement};
use crate::tariff_choice::Tariffs;
use crate::tariffs::Tariff;

/// An issued statement's key and days, with the tariffs that its run was drafted with.
#[derive(Debug, Clone)]
pub struct IssuedPrices {
    key: String,
    days: Days,
    tariffs: Arc<Tariffs>,
}

impl IssuedPrices {
    /// Returns the prices of `statement`; `None` if it has no charge for a whole term.
    pub fn of(statement: &Statement, tariffs: &Arc<Tariffs>) -> Option<Self> {
        let has_term = statement.days > 0 && statement.charges.iter().any(|line| line.term.is_some());
        has_term.then(|| Self { key: statement.key.clone(), days: statement.period, tariffs: Arc::clone(tariffs) })
    }

    /// Returns the prices in `all` that follow the statement with `key`, which has `days`.
    pub(crate) fn after<'a>(all: &'a [Self], key: &str, days: Days) -> Vec<&'a Self> {
        all.iter().filter(|other| other.key == key && days.from < other.days.from).collect()
    }

    /// Returns the charge of `line` as it was issued; `None` unless the line begins in the statement's days.
    pub(crate) fn charge(&self, place: &Place, line: &Charge) -> Option<&ListedCharge> {
        let day = Some(line.days.from).filter(|day| self.days.contains(*day))?;
        let is_named = |tariff: &&Tariff| tariff.name() == line.tariff && tariff.days.contains(day);
        // If the home's class has changed since, only the line's name for its tariff tells which one it had.
        let by_name = || self.tariffs.all.iter().filter(is_named).max_by_key(|tariff| tariff.days.from);
        line.term_charge_in(self.tariffs.on(place, day).filter(is_named).or_else(by_name)?)
    }
}
