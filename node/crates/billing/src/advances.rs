//! What accounts have paid in advance. Hearth is told these sums; it keeps no accounts.

use jiff::civil::Date;
use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::Message;
use rust_decimal::Decimal;

use crate::accounts::Account;
use crate::days::Days;
use crate::input;
use crate::place::Place;
use crate::statement::Statement;
use crate::tariffs::{money, parse_money};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Advance {
    pub place: Place,
    pub account: String,
    /// The day that it is for.
    pub day: Date,
    pub currency: String,
    /// 0: there is none.
    pub amount: Decimal,
}

impl Advance {
    /// `account` is the one that `given` names.
    pub fn parse(given: &api::Advance, account: &Account) -> Result<Self, Message> {
        let (day, currency) = (input::day("day", &given.day)?, input::currency(&given.currency)?);
        given.place.keys().try_for_each(|label| Place::check_label(label))?;
        let fits = |place: &&Place| given.place.iter().all(|(label, value)| place.label(label) == Some(value.trim()));
        let (amount, number) = (parse_money(&given.amount, &currency)?, &account.number);
        let mut homes: Vec<_> = account.homes_on(day).filter(fits).collect();
        // It is removed because that day has become another tenant's.
        if homes.is_empty() && amount.is_zero() {
            homes.extend(account.entered.iter().filter(fits));
        }
        match homes.as_slice() {
            [place] => Ok(Self { place: (*place).clone(), account: number.clone(), day, currency, amount }),
            [] => Err(coded!(error::AdvanceWithoutHome { account: number, day })),
            _ => Err(coded!(error::AdvanceHomeAmbiguous { account: number, homes: homes.len(), day })),
        }
    }

    pub fn statement_key(&self) -> String {
        self.place.statement_key(&self.account)
    }

    pub fn message(&self) -> api::Advance {
        api::Advance {
            account: self.account.clone(),
            place: self.place.labels(),
            path: self.place.path(),
            day: self.day.to_string(),
            currency: self.currency.clone(),
            amount: self.amount.to_string(),
        }
    }
}

/// An advance that no statement can take is a problem: otherwise it would be lost when a move is entered late.
pub(crate) fn deduct(advances: &[Advance], period: Days, has_whole_building: bool, statements: &mut [Statement]) {
    for advance in advances.iter().filter(|advance| period.contains(advance.day)) {
        let Advance { place, account, day, currency, amount } = advance;
        let key = advance.statement_key();
        let Some(own) = statements.iter_mut().find(|statement| statement.key == key) else {
            let of_home = statements.iter().position(|statement| statement.place == *place);
            let holder = of_home.or(has_whole_building.then_some(0)).and_then(|nth| statements.get_mut(nth));
            holder.into_iter().for_each(|it| it.problems.push(coded!(remark::AdvanceUnmatched { account, day })));
            continue;
        };
        match &own.amount {
            Some(priced) if priced.currency == *currency => {
                own.advances = Some(money(own.advances.unwrap_or_default() + amount, currency));
            }
            _ => own.problems.push(coded!(remark::AdvanceCurrencyDiffers { day, currency })),
        }
    }
}
