//! Tells whoever makes an entry what it replaces, and which advances a move leaves outside their tenancy.

use std::collections::BTreeSet;

use api_messages::admin as api;
use billing::{Advance, Cost, Days, HouseholdEntry, Households, Place, PlaceKey, Replacement};
use billing_store::BillingStore;
use jiff::civil::date;
use message_codes::coded;
use tonic::Status;

use super::shared::failed;

/// The number of buildings or homes whose entries are loaded at once.
const PAGE: usize = 1_000;
/// All days that an entry can have.
const ALL_DAYS: Days = Days { from: date(1970, 1, 1), to: date(2201, 1, 1) };

fn buildings<'a>(places: impl Iterator<Item = &'a Place>) -> Vec<PlaceKey> {
    Vec::from_iter(places.map(Place::building_key).collect::<BTreeSet<_>>())
}

async fn advances_of(store: &mut BillingStore, buildings: &[PlaceKey], days: Days) -> Result<Vec<Advance>, Status> {
    let mut advances = Vec::new();
    for page in buildings.chunks(PAGE) {
        advances.extend(store.advances_of(page, days).await.map_err(failed)?);
    }
    Ok(advances)
}

pub(super) async fn of_advances(store: &mut BillingStore, new: &[Advance]) -> Result<Vec<Replacement>, Status> {
    let days = new.iter().map(|advance| Days::month(advance.day)).reduce(Days::spanning).unwrap_or(ALL_DAYS);
    let stored = advances_of(store, &buildings(new.iter().map(|advance| &advance.place)), days).await?;
    Ok(billing::replaced_advances(&stored, new))
}

pub(super) async fn of_costs(store: &mut BillingStore, new: &[Cost]) -> Result<Vec<Replacement>, Status> {
    let mut stored = Vec::new();
    for page in buildings(new.iter().map(|cost| &cost.building)).chunks(PAGE) {
        stored.extend(store.costs_of(page).await.map_err(failed)?);
    }
    Ok(billing::replaced_costs(&stored, new))
}

/// Returns the advances of the homes of `entries` that are outside their tenancies in `households`.
pub(super) async fn stray_advances(
    store: &mut BillingStore,
    entries: &[HouseholdEntry],
    households: &Households,
) -> Result<Vec<Advance>, Status> {
    let moves = entries.iter().filter(|entry| entry.account.is_some() || entry.cancels);
    let homes: BTreeSet<&Place> = moves.map(|entry| &entry.place).collect();
    let mut advances = advances_of(store, &buildings(homes.iter().copied()), ALL_DAYS).await?;
    advances.retain(|advance| homes.contains(&advance.place) && !advance.is_in_tenancy(households.get(&advance.place)));
    Ok(advances)
}

/// Adds to `reply` what a file of household `entries` replaces, and the advances that its moves leave behind.
pub(super) async fn note_households(
    store: &mut BillingStore,
    entries: &[HouseholdEntry],
    reply: &mut api::ImportFileReply,
) -> Result<(), Status> {
    let mut households = Households::new();
    for page in entries.chunks(PAGE) {
        let keys = Vec::from_iter(page.iter().map(|entry| entry.place.key()));
        households.extend(store.households_at(&keys).await.map_err(failed)?);
    }
    note(reply, &billing::replaced_household_values(&households, entries));
    for entry in entries {
        if let Some(household) = households.get_mut(&entry.place) {
            household.set_account(entry);
        }
    }
    let stray = stray_advances(store, entries, &households).await?;
    if let Some(Advance { account, day, .. }) = stray.first() {
        reply.notes.push(coded!(file::AdvancesStray { advances: stray.len(), account, day }).into());
    }
    Ok(())
}

/// Counts `replacements` in the `reply` to an import, and names the first in a note.
pub(super) fn note(reply: &mut api::ImportFileReply, replacements: &[Replacement]) {
    reply.replaced = replacements.len() as u64;
    let Some(Replacement { what, changes }) = replacements.first() else { return };
    let Some(api::TariffChange { before, now, .. }) = changes.first() else { return };
    let [before, now] = [before, now].map(|value| if value.is_empty() { "-" } else { value });
    reply.notes.push(coded!(file::EntriesReplaced { rows: replacements.len(), what, before, now }).into());
}

/// Returns all changes of `replacements`.
pub(super) fn changes(replacements: Vec<Replacement>) -> Vec<api::TariffChange> {
    replacements.into_iter().flat_map(|replacement| replacement.changes).collect()
}
