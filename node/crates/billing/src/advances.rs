//! Deducts advances from statements.

use jiff::civil::Date;
use message_codes::coded;
use rust_decimal::Decimal;

use crate::advance_entry::Advance;
use crate::continuity::Difference;
use crate::days::Days;
use crate::households::Households;
use crate::issued_days::is_among;
use crate::place::Place;
use crate::slice::Terms;
use crate::statement::{Issued, Money, Statement};
use crate::tariffs::money;

/// What an account has paid for days that are issued, and no statement has deducted. Negative if one has deducted too much.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct LateAdvance {
    pub key: String,
    pub place: Place,
    /// The run of its last issued statement.
    pub run: u64,
    pub period: Days,
    pub amount: Money,
}

/// Deducts the advances of the period from their statements. An advance that no statement can take is a problem: otherwise it would be
/// lost, or paid back, when a move is entered after it.
pub(crate) fn deduct(terms: Terms<'_>, households: &Households, statements: &mut [Statement]) {
    let is_own = |it: &&Advance| terms.period.contains(it.day) && !is_among(&terms.left_out.of(&it.place), it.day);
    for advance in terms.advances.iter().filter(is_own) {
        let Advance { place, account, day, currency, amount } = advance;
        let key = advance.statement_key();
        let Some(own) = statements.iter_mut().find(|statement| statement.key == key) else {
            let of_home = statements.iter().position(|statement| statement.place == *place);
            let holder = of_home.or(terms.has_whole_buildings.then_some(0)).and_then(|nth| statements.get_mut(nth));
            holder.into_iter().for_each(|it| it.problems.push(coded!(remark::AdvanceUnmatched { account, day })));
            continue;
        };
        match &own.amount {
            _ if !advance.is_in_tenancy(households.get(place)) => {
                own.problems.push(coded!(remark::AdvanceOutsideTenancy { account, day }));
            }
            Some(priced) if priced.currency == *currency => {
                own.advances = Some(money(own.advances.unwrap_or_default() + amount, currency));
            }
            _ => own.problems.push(coded!(remark::AdvanceCurrencyDiffers { day, currency })),
        }
    }
}

/// Returns what the issued statements have deducted too little or too much. `advances` and `issued` are all of one home and account. An
/// advance for a day between two runs is due with the later one; those for the days of the `draft` are its own.
pub fn late_advances(advances: &[Advance], issued: &[Issued], draft: Option<Days>) -> Option<LateAdvance> {
    let last = issued.iter().max_by_key(|it| it.period.to)?;
    let currency = &last.statement.amount.as_ref()?.currency;
    let from = issued.iter().map(|it| it.period.from).min()?;
    let billed = Days { from, to: draft.map_or(last.period.to, |draft| draft.from.max(last.period.to)) };
    let is_issued = |day: Date| {
        issued
            .iter()
            .any(|it| it.statement.days > 0 && it.period.contains(day) && !is_among(&it.statement.left_out, day))
    };
    let is_drafted = |day: Date| draft.is_some_and(|draft| draft.contains(day)) && !is_issued(day);
    let is_due = |advance: &&Advance| billed.contains(advance.day) && !is_drafted(advance.day);
    let due: Decimal = advances.iter().filter(is_due).filter(|it| it.currency == *currency).map(|it| it.amount).sum();
    let in_currency =
        issued.iter().filter(|it| it.statement.amount.as_ref().is_some_and(|money| money.currency == *currency));
    let left = due - in_currency.filter_map(|it| it.statement.advances).sum::<Decimal>();
    (!left.is_zero()).then(|| LateAdvance {
        key: last.statement.key.clone(),
        place: last.statement.place.clone(),
        run: last.run,
        period: last.period,
        amount: Money::new(left, currency),
    })
}

/// Doubts the advances for days before the first statement of their home and account: no run deducts them until those days are
/// billed. `advances` and `issued` are all of that home and account, and `statements` those of the `draft`.
pub fn doubt_early_advances(advances: &[Advance], issued: &[Issued], draft: Days, statements: &mut [Statement]) {
    let first_billed = issued.iter().map(|it| it.period.from).fold(draft.from, Date::min);
    let early = || advances.iter().filter(|advance| advance.day < first_billed);
    let Some(first) = early().min_by_key(|advance| advance.day) else { return };
    let Advance { account, currency, day, .. } = first;
    let amount = money(early().filter(|it| it.currency == *currency).map(|it| it.amount).sum(), currency);
    let key = first.statement_key();
    let of_home = statements.iter_mut().filter(|statement| statement.place == first.place);
    if let Some(holder) = of_home.max_by_key(|statement| statement.key == key) {
        holder.doubts.push(coded!(remark::AdvanceUnbilled { account, amount, currency, day, first_billed }));
    }
}

/// Returns what only a correction can deduct, because its account has ended before the end of `period`.
pub fn deduct_late(late: Vec<LateAdvance>, period: Days, statements: &mut [Statement]) -> Vec<Difference> {
    let mut left = Vec::new();
    for LateAdvance { key, place, run, period: last, amount: Money { amount, currency } } in late {
        let can_deduct =
            |it: &&mut Statement| it.key == key && it.amount.as_ref().is_some_and(|money| money.currency == currency);
        if let Some(own) = statements.iter_mut().find(can_deduct) {
            own.advances = Some(money(own.advances.unwrap_or_default() + amount, &currency));
            own.late_advances = Some(amount);
        } else if last.to < period.to {
            left.push(Difference { run, key, place, stake: Some(Money::new(-amount, &currency)), carrying: None });
        }
    }
    left
}
