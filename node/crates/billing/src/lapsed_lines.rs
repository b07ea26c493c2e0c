//! The lines of issued statements that a correction will take back whole, because of a move or another tariff that was entered late.
//!
//! A cap or a charge for a whole term is settled against the account's other lines. A lapsed line must not count among them: once it is
//! taken back, no line of its days is left that could settle the term again.

use jiff::civil::Date;

use crate::households::{Household, Households};
use crate::place::Place;
use crate::statement::{Charge, Statement};
use crate::tariff_choice::Tariffs;
use crate::tariffs::Tariff;

impl Statement {
    /// Removes the lines that the statement's account no longer owes on any of their days. The totals stay as they were issued.
    pub fn remove_lapsed_lines(&mut self, tariffs: &Tariffs, households: &Households) {
        let household = households.get(&self.place);
        let debtor = Debtor { account: &self.account, place: &self.place, household, tariffs };
        self.charges.retain(|line| debtor.owes_part_of(line));
    }
}

/// The account of a statement, with the moves and tariffs of its home as they are entered now.
struct Debtor<'a> {
    /// The account; empty for the statement of a vacant home.
    account: &'a str,
    place: &'a Place,
    household: Option<&'a Household>,
    tariffs: &'a Tariffs,
}

impl Debtor<'_> {
    /// Whether the account owes `line` on at least one of its days.
    fn owes_part_of(&self, line: &Charge) -> bool {
        let moves = self.household.into_iter().flat_map(Household::dates);
        let changes = self.tariffs.cuts(self.place, line.days).chain(moves);
        // Nothing changes within a part, so its first day stands for all.
        let parts = line.days.cut(changes);
        parts.iter().any(|part| self.has_home_on(part.from) && self.is_charged_on(line, part.from))
    }

    fn has_home_on(&self, day: Date) -> bool {
        let tenancy = self.household.and_then(|household| household.on(day));
        tenancy.map_or("", |tenancy| tenancy.account.as_str()) == self.account
    }

    /// Whether the home's tariff on `day` still charges `line`. A line whose tariff was deleted stays a part of its term.
    fn is_charged_on(&self, line: &Charge, day: Date) -> bool {
        self.tariffs.on(self.place, day).is_none_or(|tariff| charges(tariff, line, day))
    }
}

/// Whether `tariff` has the charge of `line` on `day`. A charge for a whole term goes on across tariffs; a cap does not.
fn charges(tariff: &Tariff, line: &Charge, day: Date) -> bool {
    match line.term {
        Some(_) => line.term_charge_in(tariff).is_some_and(|charge| charge.applies_on(day)),
        None => line.tariff == tariff.name(),
    }
}
