//! The totals of a run that only its statements' messages have. They follow each statement that is stored or replaced.

use std::collections::HashMap;

use api_messages::admin as api;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use crate::left_out::LeftOut;
use crate::messages::remark;
use crate::place::content_id;
use crate::statement::Statement;
use crate::tariffs::money;

/// The totals have to fit 64 KiB. Further causes are one doubt.
const LISTED: usize = 50;
const KEY_DIGITS: usize = 6;
const FURTHER: &str = "doubts-further";

#[derive(Debug, Clone, Default)]
pub struct RunningTotals {
    totals: api::RunTotals,
    /// Confirmations of this draft before it was calculated again, and of the runs in force.
    confirmed: Vec<api::Doubt>,
    further: u64,
}

fn new_doubt(what: &Message) -> api::Doubt {
    let key = format!("{:016x}", content_id([what.text.as_str()])).chars().take(KEY_DIGITS).collect();
    api::Doubt { key, what: Some(remark(what.clone())), ..Default::default() }
}

fn is_further(doubt: &api::Doubt) -> bool {
    doubt.what.as_ref().is_some_and(|what| what.code == FURTHER)
}

/// Whether it is a doubt of the whole run, and not counted from its statements.
fn is_of_zone(doubt: &api::Doubt) -> bool {
    doubt.what.as_ref().is_some_and(|what| what.code == message_codes::remark::ZoneNotChosen::CODE)
}

fn add_money(sums: &mut HashMap<String, String>, currency: &str, amount: Decimal) {
    let sum = sums.remove(currency).and_then(|sum| sum.parse().ok()).unwrap_or(Decimal::ZERO) + amount;
    sums.extend((!sum.is_zero()).then(|| (currency.to_owned(), money(sum, currency).to_string())));
}

impl RunningTotals {
    /// Goes on from `totals`. What a person has confirmed in the totals of `issued` runs is not asked again.
    pub fn new<'a>(totals: &'a api::RunTotals, issued: impl Iterator<Item = &'a api::RunTotals>) -> Self {
        let inherited = issued.flat_map(|totals| &totals.doubts).filter(|doubt| !is_further(doubt));
        let confirmed =
            totals.doubts.iter().chain(inherited).filter(|doubt| !doubt.confirmed_by.is_empty()).cloned().collect();
        let further = totals.doubts.iter().filter(|doubt| is_further(doubt)).map(|doubt| doubt.statements).sum();
        let mut totals = totals.clone();
        totals.doubts.retain(|doubt| doubt.statements > 0 && !is_further(doubt) && !is_of_zone(doubt));
        Self { totals, confirmed, further }
    }

    pub fn add(&mut self, statement: &Statement) {
        self.count(statement, 1);
    }

    pub fn remove(&mut self, statement: &Statement) {
        self.count(statement, -1);
    }

    /// Notes the runs whose days are left out in a building.
    pub fn add_left_out(&mut self, left_out: &LeftOut) {
        for (place, issued) in left_out.places() {
            if self.totals.left_out.iter().all(|known| known.run != issued.run) {
                self.totals.left_out.push(api::IssuedDays { path: place.path(), ..issued.message() });
            }
        }
        self.totals.left_out.sort_by_key(|issued| issued.run);
        self.totals.left_out.truncate(LISTED);
    }

    fn count(&mut self, statement: &Statement, step: i64) {
        let totals = &mut self.totals;
        let counted = |count: u64, applies: bool| count.saturating_add_signed(if applies { step } else { 0 });
        totals.carried = counted(totals.carried, statement.carries());
        totals.first_bills = counted(totals.first_bills, !statement.first_billed_meters.is_empty());
        if let Some(priced) = &statement.amount {
            let amounts =
                if statement.account.is_empty() { &mut totals.vacant_amounts } else { &mut totals.account_amounts };
            add_money(amounts, &priced.currency, priced.amount * Decimal::from(step));
            let before = statement.correction.and_then(|correction| correction.previous_balance);
            let difference = statement.balance().zip(before).map(|(now, before)| now - before).unwrap_or_default();
            add_money(&mut totals.balance_differences, &priced.currency, difference * Decimal::from(step));
            add_money(
                &mut totals.advances,
                &priced.currency,
                statement.advances.unwrap_or_default() * Decimal::from(step),
            );
        }
        for doubt in statement.doubts.iter().map(new_doubt) {
            let has_room = step > 0 && totals.doubts.len() < LISTED;
            match totals.doubts.iter_mut().find(|listed| listed.key == doubt.key) {
                Some(listed) => listed.statements = counted(listed.statements, true),
                None if has_room => totals.doubts.push(api::Doubt { statements: 1, ..doubt }),
                None => self.further = counted(self.further, true),
            }
        }
    }

    /// Completes the totals that the tables give. `doubts_zone`: nobody has chosen the time zone of the run's days.
    pub fn complete(&self, of_tables: api::RunTotals, doubts_zone: bool) -> api::RunTotals {
        let api::RunTotals {
            carried,
            first_bills,
            account_amounts,
            vacant_amounts,
            advances,
            balance_differences,
            mut doubts,
            left_out,
            ..
        } = self.totals.clone();
        let further = new_doubt(&coded!(remark::DoubtsFurther { doubts: self.further }));
        doubts.push(api::Doubt { statements: self.further, ..further });
        doubts.retain(|doubt| doubt.statements > 0);
        if doubts_zone {
            doubts.insert(
                0,
                api::Doubt { statements: of_tables.statements, ..new_doubt(&coded!(remark::ZoneNotChosen)) },
            );
        }
        for doubt in &mut doubts {
            if let Some(confirmed) = self.confirmed.iter().find(|confirmed| confirmed.key == doubt.key) {
                *doubt = api::Doubt { statements: doubt.statements, ..confirmed.clone() };
            }
        }
        api::RunTotals {
            carried,
            first_bills,
            account_amounts,
            vacant_amounts,
            advances,
            balance_differences,
            doubts,
            left_out,
            ..of_tables
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn with_doubt(cause: usize) -> Statement {
        let message = api::Statement {
            from: "2026-11-01".into(),
            to: "2026-12-01".into(),
            heat_kwh: "0".into(),
            cooling_kwh: "0".into(),
            status: "measured".into(),
            ..Default::default()
        };
        Statement {
            doubts: vec![Message::uncoded(format!("cause {cause}"))],
            ..Statement::read(message).expect("valid")
        }
    }

    #[test]
    fn a_cause_is_one_doubt_whose_confirmation_outlasts_a_new_calculation() {
        let mut running = RunningTotals::default();
        (0..LISTED + 3).chain([0, 0]).for_each(|cause| running.add(&with_doubt(cause)));
        let mut totals = running.complete(api::RunTotals::default(), false);
        let counts: Vec<u64> = totals.doubts.iter().map(|doubt| doubt.statements).collect();
        assert_eq!((counts.len(), counts.first(), counts.last()), (LISTED + 1, Some(&3), Some(&3)));

        totals.doubts.iter_mut().for_each(|doubt| doubt.confirmed_by = "li".to_owned());
        let mut running = RunningTotals::new(&totals, std::iter::empty());
        (1..LISTED + 3).for_each(|cause| running.remove(&with_doubt(cause)));
        running.add(&with_doubt(1_000));
        let doubts = running.complete(api::RunTotals::default(), false).doubts;
        assert_eq!(Vec::from_iter(doubts.iter().map(|doubt| doubt.confirmed_by.as_str())), ["li", ""]);
    }
}
