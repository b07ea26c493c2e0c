//! What an account has paid in advance. Hearth is told these sums; it keeps no accounts.

use api_messages::admin as api;
use jiff::ToSpan as _;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use crate::accounts::Account;
use crate::households::Household;
use crate::input;
use crate::place::Place;
use crate::tariffs::parse_money;

const MONTHS_MAX: u32 = 36;

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Advance {
    pub place: Place,
    pub account: String,
    /// The day that it is for.
    pub day: Date,
    pub currency: String,
    /// The amount; 0 removes the advance of that day.
    pub amount: Decimal,
}

impl Advance {
    /// Parses an advance for each of the months of `given`.
    pub fn parse_series(given: &api::Advance, account: &Account) -> Result<Vec<Self>, Message> {
        if given.months > MONTHS_MAX {
            return Err(coded!(error::AdvanceMonthsMany { months: given.months, most: MONTHS_MAX }));
        }
        let first = input::day("day", &given.day)?;
        let on = |month: u32| api::Advance {
            day: first.saturating_add(i64::from(month).months()).to_string(),
            ..given.clone()
        };
        (0..given.months.max(1)).map(|month| Self::parse(&on(month), account)).collect()
    }

    /// Parses one advance, and finds its home. `account` is the one that `given` names.
    pub fn parse(given: &api::Advance, account: &Account) -> Result<Self, Message> {
        let day = input::day("day", &given.day)?;
        let currency = input::currency(&given.currency)?;
        given.place.keys().try_for_each(|label| Place::check_label(label))?;
        let fits = |place: &&Place| given.place.iter().all(|(label, value)| place.label(label) == Some(value.trim()));
        let amount = parse_money(&given.amount, &currency)?;
        let number = &account.number;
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

    /// Whether its account has the `household` of its home on its day.
    pub fn is_in_tenancy(&self, household: Option<&Household>) -> bool {
        household.and_then(|household| household.on(self.day)).is_some_and(|tenancy| tenancy.account == self.account)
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
            months: 0,
            changes: Vec::new(),
            etag: self.etag(),
        }
    }

    /// Returns the tag of its amount.
    pub fn etag(&self) -> String {
        api_messages::etag::of(&(self.amount.normalize(), &self.currency))
    }
}
