//! The entries that give the households of a table their residents and areas.

use std::collections::HashMap;

use api_messages::admin::SetHouseholdRequest;
use billing::{EnteredAreas, Household, HouseholdEntry, Place, Tenancy};
use jiff::civil::Date;
use lists::billing_import::flats::typed_area;
use lists::billing_import::households::means_vacant;
use message_codes::Message;
use message_codes::coded;

use super::rows::{Faults, Known, Row, has_meter, has_values};
use crate::plan::has_lost_zeros;

/// One for each flat that differs from what is stored, with its row.
pub(super) fn entries(
    rows: &[Row<'_>],
    from: Option<Date>,
    known: &Known<'_>,
    faults: &mut Faults,
) -> Vec<(u32, HouseholdEntry)> {
    let mut first_rows = HashMap::<&Place, (u32, HouseholdEntry)>::new();
    let mut entries = Vec::new();
    for row in rows {
        let Some(given) = given(row, faults) else { continue };
        if let Some((first, earlier)) = first_rows.get(&row.place) {
            if has_values(row.flat) && *earlier != given {
                faults.error(
                    row.number,
                    "household",
                    coded!(error::FlatTwice { flat: number(&row.place), row: first }),
                );
            }
            continue;
        }
        first_rows.insert(&row.place, (row.number, given.clone()));
        let entry = match known.households.get(&row.place).filter(|stored| stored.has_tenancies()) {
            Some(stored) => change(&given, stored, from, known.today),
            // Such a row is more likely a note below the table than a flat.
            None if !has_values(row.flat) && !has_meter(row.flat) && !known.households.contains_key(&row.place) => {
                Err(coded!(error::BillingFieldMissing { field: "account, name or area" }))
            }
            None => {
                faults.check(row.number, "household", check_zeros(&row.place, known));
                first_entry(given, row, from)
            }
        };
        entries.extend(faults.check(row.number, "account", entry).flatten().map(|entry| (row.number, entry)));
    }
    warn_of_unusual_areas(&entries, known, faults);
    entries
}

/// Warns of each new floor area that may be a typing error.
fn warn_of_unusual_areas(entries: &[(u32, HouseholdEntry)], known: &Known<'_>, faults: &mut Faults) {
    let areas = EnteredAreas::new(known.households, entries.iter().map(|(_, entry)| entry), known.today);
    for (row, entry) in entries {
        if let Some((area, usual)) = entry.area.zip(areas.usual_instead_of(entry)) {
            faults.warn(*row, "area", coded!(error::FlatAreaUnusual { flat: number(&entry.place), area, usual }));
        }
    }
}

/// The tenancy that a table shows: today's, or else the first one that is to come.
pub(super) fn present(household: &Household, today: Date) -> Option<&Tenancy> {
    household.on(today).or_else(|| household.on(household.dates().next()?))
}

fn number(place: &Place) -> &str {
    place.label("household").unwrap_or_default()
}

/// The values of a row; `None` after an error.
fn given(row: &Row<'_>, faults: &mut Faults) -> Option<HouseholdEntry> {
    let request = SetHouseholdRequest {
        place: row.place.labels(),
        account: row.flat.account.clone().map(|text| if means_vacant(&text) { String::new() } else { text }),
        name: row.flat.name.clone(),
        area: faults.check(row.number, "area", typed_area(&row.flat.area))?,
        // Only such an entry may have no values.
        cancel: true,
        ..SetHouseholdRequest::default()
    };
    let report =
        |fault: Message| faults.error(row.number, fault.parameter("field").unwrap_or("household"), fault.clone());
    let entry = HouseholdEntry::parse(&request).map_err(report).ok()?;
    Some(HouseholdEntry { cancels: false, ..entry })
}

/// A spreadsheet shows flat 01 as 1, which would be a second flat.
fn check_zeros(place: &Place, known: &Known<'_>) -> Result<(), Message> {
    let mut neighbours = known.households.keys().filter(|other| other.label("unit") == place.label("unit"));
    match neighbours.find(|other| has_lost_zeros(number(other), number(place))) {
        Some(other) => Err(coded!(row::ZerosLost { text: number(place), known: number(other) })),
        None => Ok(()),
    }
}

fn check_account(name: &str, account: &str) -> Result<(), Message> {
    if name.is_empty() || !account.is_empty() { Ok(()) } else { Err(coded!(error::FlatAccountMissing { name })) }
}

/// A flat with only a meter gets none: a run then asks for its account, and does not take it to be vacant.
fn first_entry(given: HouseholdEntry, row: &Row<'_>, from: Option<Date>) -> Result<Option<HouseholdEntry>, Message> {
    let account = given.account.clone().unwrap_or_default();
    check_account(given.name.as_deref().unwrap_or_default(), &account)?;
    Ok(has_values(row.flat).then_some(HouseholdEntry { from, account: Some(account), ..given }))
}

/// What of `given` differs from a tenancy. A new account keeps no name, so it comes with the given one.
fn difference(given: &HouseholdEntry, stored: &Household, tenancy: &Tenancy) -> HouseholdEntry {
    let account = given.account.clone().filter(|account| *account != tenancy.account);
    let name = given.name.clone().filter(|name| *name != tenancy.name || account.is_some());
    let area = given.area.filter(|area| Some(*area) != stored.area_on(tenancy.from.unwrap_or(Date::MIN)));
    HouseholdEntry { account, name, area, ..given.clone() }
}

/// `None` if the flat has these values today, or on the day `from`.
fn change(
    given: &HouseholdEntry,
    stored: &Household,
    from: Option<Date>,
    today: Date,
) -> Result<Option<HouseholdEntry>, Message> {
    let Some(present) = present(stored, today) else { return Ok(None) };
    let entry = difference(given, stored, present);
    let then = from.and_then(|day| stored.on(day));
    let is_over = from.is_some() && from < present.from;
    let is_entered = !is_over && then.is_some_and(|then| !difference(given, stored, then).is_of_tenancy());
    if !entry.is_of_tenancy() || is_entered {
        return Ok(None);
    }
    let flat = number(&given.place);
    if let Some(day) = present.from.filter(|_| is_over) {
        return Err(coded!(error::FlatEnteredLater { flat, day }));
    }
    if from.is_none() && entry.account.is_some() && stored.has_had_account() {
        return Err(coded!(error::FlatMoveUndated { flat }));
    }
    check_account(entry.name.as_deref().unwrap_or_default(), entry.account.as_ref().unwrap_or(&present.account))?;
    Ok(Some(HouseholdEntry { from: from.or(present.from), ..entry }))
}
