//! A move-out ends a tenancy: the home is vacant from the next day on, unless somebody else has it by then.

use std::collections::{BTreeMap, HashMap};

use billing::{Household, HouseholdEntry, Households, Place};
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;

use crate::billing_import::Report;
use crate::table::Row;

/// The account of a home from each day on on which it changes; empty for a vacancy. `None` is the beginning.
type Accounts = BTreeMap<Option<Date>, String>;

#[derive(Debug)]
pub struct MoveOut {
    place: Place,
    account: String,
    from: Option<Date>,
    /// The last day.
    to: Date,
}

fn accounts(stored: Option<&Household>) -> Accounts {
    let mut accounts = Accounts::new();
    let Some(stored) = stored else { return accounts };
    for tenancy in [Date::MIN].into_iter().chain(stored.dates()).filter_map(|day| stored.on(day)) {
        if accounts.values().next_back().map_or("", String::as_str) != tenancy.account {
            accounts.insert(tenancy.from, tenancy.account.clone());
        }
    }
    accounts
}

impl MoveOut {
    /// An entry without a move-in day gets that of the stored tenancy which it ends. `None` for the end of a vacancy.
    pub fn new(entry: &mut HouseholdEntry, to: Date, stored: &Households) -> Result<Option<Self>, Message> {
        if let Some(from) = entry.from.filter(|from| to < *from) {
            return Err(coded!(file::MoveOutEarly { to, from }));
        }
        let accounts = accounts(stored.get(&entry.place));
        // On the day of a handover, the next tenant may be there already.
        let mut present = accounts.range(..Some(to)).next_back().into_iter().chain(accounts.get_key_value(&Some(to)));
        let is_meant =
            |account: &String| !account.is_empty() && entry.account.as_ref().is_none_or(|own| own == account);
        let (from, account) = match (present.find(|(_, account)| is_meant(account)), &entry.account) {
            (_, Some(account)) if account.is_empty() => return Ok(None),
            (_, Some(account)) if entry.from.is_some() => (entry.from, account),
            (Some((from, account)), own) if own.is_some() || entry.area.is_none() => (entry.from.or(*from), account),
            (None, Some(account)) if accounts.range(..Some(to)).next().is_none() => (None, account),
            _ => return Err(coded!(file::MoveOutUnclear { path: entry.place.path(), to })),
        };
        let end = Self { place: entry.place.clone(), account: account.clone(), from, to };
        entry.from = from;
        Ok(Some(end))
    }
}

pub fn add_vacancies(
    entries: &mut Vec<HouseholdEntry>,
    ends: &[(Row<'_>, MoveOut)],
    stored: &Households,
    report: &mut Report,
) {
    let mut homes: HashMap<_, _> = ends.iter().map(|(_, end)| (&end.place, accounts(stored.get(&end.place)))).collect();
    let mut positions = HashMap::new();
    for (position, entry) in entries.iter().enumerate() {
        let Some(accounts) = homes.get_mut(&entry.place) else { continue };
        accounts.extend(entry.account.clone().map(|account| (entry.from, account)));
        positions.insert((entry.place.clone(), entry.from), position);
    }
    for (row, MoveOut { place, account, from, to }) in ends {
        let (Some(accounts), Ok(next)) = (homes.get_mut(place), to.tomorrow()) else { continue };
        let later = accounts.range(from..=&Some(next)).filter(|(day, _)| *day > from);
        let mut others = later.filter(|(day, other)| *other != account || **day == Some(next));
        match others.next().map(|(day, other)| (day.unwrap_or(Date::MIN), other.is_empty())) {
            Some((day, is_vacant)) if day < *to || day == *to && is_vacant => {
                report.error(*row, "to", coded!(file::MoveOutOverlaps { path: place.path(), day, to }));
            }
            Some((_, false)) => {}
            // One that is stored is set again, so that a file can be imported twice.
            _ => {
                let position = *positions.entry((place.clone(), Some(next))).or_insert_with(|| {
                    entries.push(HouseholdEntry {
                        place: place.clone(),
                        from: Some(next),
                        ..HouseholdEntry::default()
                    });
                    entries.len() - 1
                });
                entries.get_mut(position).into_iter().for_each(|entry| entry.account = Some(String::new()));
                accounts.insert(Some(next), String::new());
            }
        }
    }
}
