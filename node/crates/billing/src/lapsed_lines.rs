//! The lines of issued statements that a correction will take back whole, because of a move or another tariff that was entered late.
//!
//! A cap or a charge for a whole term is settled against the account's other lines. A lapsed line must not count among them: once it is
//! taken back, no line of its days is left that could settle the term again.

use jiff::civil::Date;

use crate::households::{Household, Households};
use crate::statement::{Charge, Statement};
use crate::tariff_choice::Tariffs;
use crate::tariffs::Tariff;

impl Statement {
    /// Removes the lines that its account no longer owes on any of their days. Its totals stay as they were issued.
    pub fn remove_lapsed_lines(&mut self, tariffs: &Tariffs, households: &Households) {
        let household = households.get(&self.place);
        let has_home = |day: Date| household.and_then(|it| it.on(day)).map_or("", |it| &it.account) == self.account;
        self.charges.retain(|line| {
            let moves = household.into_iter().flat_map(Household::dates);
            let parts = line.days.cut(tariffs.cuts(&self.place, line.days).chain(moves));
            // A line whose tariff was deleted stays a part of its term.
            let is_charged = |day: Date| tariffs.on(&self.place, day).is_none_or(|tariff| charges(tariff, line, day));
            parts.iter().any(|days| has_home(days.from) && is_charged(days.from))
        });
    }
}

/// Whether `tariff` has the charge of `line` on `day`. A charge for a whole term goes on across tariffs; a cap does not.
fn charges(tariff: &Tariff, line: &Charge, day: Date) -> bool {
    match line.term {
        Some(_) => line.term_charge_in(tariff).is_some_and(|charge| charge.applies_on(day)),
        None => line.tariff == tariff.name(),
    }
}
