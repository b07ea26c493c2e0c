//! Who and where: the past labels of meters, and the accounts and floor areas of households.

use std::collections::BTreeSet;

use api_messages::admin as api;
use base::clock::cluster_now;
use billing::{Advance, Days, Decimal, EnteredAreas, Household, HouseholdEntry, Households, Labels, Place, PlaceKey};
use billing_store::{BillingStore, Change, HouseholdFilter};
use consumption::bills::Meter;
use jiff::civil::{Date, date};
use message_codes::Message;
use message_codes::coded;
use metering_model::meter::MeterId;
use plant_state::Entry;
use plant_state::level::FeatureLevel;
use plant_state::plant::Selector;
use plant_state::registry::{MeterSpec, MeterUpdate};
use reading_store::MeterCondition;
use tonic::Status;

use super::edits::stored_meter;
use super::holders::SamePerson;
use super::replacements;
use super::shared::{everything, failed, page};
use crate::Admin;
use crate::errors::not_found;
use crate::sorting::order;

/// The first day of an assignment that holds from the beginning.
const BEGINNING: Date = date(1970, 1, 1);
/// What a clerk knows of a device, and may set without being an engineer.
const LASTING_LABELS: [&str; 3] = ["rating_factor", "due_date", "room"];
const FILTERS: [(&str, HouseholdFilter); 4] = [
    ("", HouseholdFilter::All),
    ("vacant", HouseholdFilter::Vacant),
    ("not-entered", HouseholdFilter::NotEntered),
    ("no-meter", HouseholdFilter::NoMeter),
];

fn day_or_beginning(day: Option<Date>) -> String {
    day.map_or_else(|| "the beginning".to_owned(), |day| day.to_string())
}

/// `name=value, name=value`, without those that are absent.
pub(super) fn listed<'a>(values: impl IntoIterator<Item = (&'a str, Option<&'a str>)>) -> String {
    values.into_iter().filter_map(|(name, value)| Some(format!("{name}={}", value?))).collect::<Vec<_>>().join(", ")
}

/// Returns the audit text for the `labels` that a meter had in `days`.
pub(super) fn assignment_act(meter: &str, days: Days, labels: &Labels) -> Message {
    let shown = listed(labels.iter().map(|(name, value)| (name.as_str(), Some(value.as_str()))));
    let from = day_or_beginning(Some(days.from).filter(|from| *from != BEGINNING));
    coded!(act::MeterAssigned { meter, from, to: days.to, labels: shown })
}

impl Admin {
    pub(super) async fn assign(&self, request: api::AssignMeterRequest) -> Result<api::Edit, Status> {
        let author = self.author_with_reason()?;
        let [from, to] = [("from", &request.from), ("to", &request.to)]
            .map(|(field, text)| billing::optional_day(field, text).map_err(Message::invalid_argument));
        let (from, to) = (from?, to?.unwrap_or(self.today()));
        let days = Days::new(from.unwrap_or(BEGINNING), to).map_err(Message::invalid_argument)?;
        if to > self.today() {
            return Err(coded!(error::AssignmentInFuture { to }).invalid_argument());
        }
        let id = self.edited_meter(&request.meter).await?;
        let mut store = self.billing_store().await?;
        let meter = stored_meter(&mut store, id, &request.meter).await?;
        // The database may not have the change yet that was made just before.
        let registry = &self.state().registry;
        let present = registry
            .meters
            .get(&MeterId(id))
            .map(|meter| registry.labels(meter).map(|(name, value)| (name.to_owned(), value.to_owned())).collect());
        let parts = if request.also_from_today {
            self.labels_during(&mut store, id, days).await?
        } else {
            vec![(days, present.unwrap_or(meter.labels))]
        };
        let mut changes = Vec::new();
        for (days, labels) in parts {
            let labels = changed(labels, &request).map_err(Message::invalid_argument)?;
            let act = assignment_act(&meter.name, days, &labels);
            self.check_labels_in_area(&labels, &act)?;
            changes.push((Change::Assignment { days, labels }, act));
        }
        if request.also_from_today {
            self.relabel(&meter.name, &request).await?;
        } else if self.caller.if_match.is_some() {
            return Err(crate::if_match::not_taken("Billing/AssignMeter"));
        }
        let mut last = api::Edit::default();
        for (change, act) in changes {
            store.begin().await.map_err(failed)?;
            last = store.add_edit(id, None, &change, &act, &author).await.map_err(failed)?;
            store.request_analysis_of_edit(last.id, id, &change, &self.zone()).await.map_err(failed)?;
            self.record_and_commit(&mut store, act).await?;
        }
        Ok(last)
    }

    fn check_labels_in_area(&self, labels: &Labels, act: &Message) -> Result<(), Status> {
        let terms = self.area().into_iter().flat_map(Selector::terms);
        let of_labels = terms.filter(|(name, _)| !Selector::METER_FIELDS.contains(name));
        let area: Selector = of_labels.map(|(name, wanted)| (name.to_owned(), wanted.to_owned())).collect();
        let is_inside = area.selects_by(|name| labels.get(name).map(String::as_str));
        if is_inside { Ok(()) } else { Err(self.outside_area(act, &Place::of(labels).path())) }
    }

    /// `days`, cut where the labels of the meter changed: a new rating factor must not undo its moves.
    pub(super) async fn labels_during(
        &self,
        store: &mut BillingStore,
        id: u64,
        days: Days,
    ) -> Result<Vec<(Days, Labels)>, Status> {
        let calculator = self.calculator(store, days, everything()).await?;
        let meters = calculator.meters(store, &[id]).await.map_err(failed)?;
        let mut parts: Vec<(Days, Labels)> = Vec::new();
        for (number, labels) in meters.iter().flat_map(Meter::daily_labels).enumerate() {
            let to = days.day(number + 1);
            match parts.last_mut().filter(|(_, same)| same == labels) {
                Some((part, _)) => part.to = to,
                None => parts.push((Days { from: days.day(number), to }, labels.clone())),
            }
        }
        Ok(parts)
    }

    /// Gives the meter the labels of `request` in the registry.
    async fn relabel(&self, name: &str, request: &api::AssignMeterRequest) -> Result<(), Status> {
        if !request.to.is_empty() || request.labels.keys().any(|label| !LASTING_LABELS.contains(&label.as_str())) {
            return Err(coded!(error::AssignmentNotLasting { labels: LASTING_LABELS.join(", ") }).invalid_argument());
        }
        let before = self.read().await?.state.registry.meter_spec(name).ok_or_else(|| not_found("meter", name))?;
        self.check_etag("meter", name, Some(api_messages::etag::of(&before)))?;
        let labels = changed(before.labels.clone(), request).map_err(Message::invalid_argument)?;
        billing::Device::check(&labels).map_err(Message::invalid_argument)?;
        let after = MeterSpec { labels, ..before.clone() };
        let meters = vec![MeterUpdate { before: Some(before), after }];
        self.propose(Entry::UpdateMeters { at: cluster_now(), meters }).await.map(drop)
    }

    /// The buildings in which a meter is or was, or a household has been entered.
    pub(super) async fn known_buildings(&self, store: &mut BillingStore) -> Result<BTreeSet<PlaceKey>, Status> {
        let mut buildings = store.metered_buildings().await.map_err(failed)?;
        buildings.extend(store.entered_buildings().await.map_err(failed)?);
        // The database may not have the meters yet that were imported just before.
        let registry = &self.cluster.state().state.registry;
        let stored = store.last_meter().await.map_err(failed)?;
        buildings.extend(
            registry
                .meters
                .range(MeterId(stored + 1)..=MeterId(u64::MAX))
                .map(|(_, meter)| Place::of(registry.labels(meter)).building_key()),
        );
        Ok(buildings)
    }

    /// Why the caller cannot enter anything for `place`. One that is in no `metered` building is mostly a typing error.
    pub(super) fn place_fault(&self, place: &Place, metered: Option<&BTreeSet<PlaceKey>>) -> Option<Message> {
        let path = place.path();
        if self.area().is_some_and(|area| !place.is_selected_by(area)) {
            return Some(coded!(error::OutsideArea { what: path, area: self.area_text() }));
        }
        (!metered?.contains(&place.building_key())).then(|| coded!(error::HouseholdWithoutMeter { path }))
    }

    /// Returns why `entry` cannot be made. Without `metered`, any building is accepted.
    pub(super) fn household_fault(
        &self,
        entry: &HouseholdEntry,
        metered: Option<&BTreeSet<PlaceKey>>,
    ) -> Option<Message> {
        self.place_fault(&entry.place, metered.filter(|_| !entry.cancels))
    }

    /// Returns why `what` cannot be entered while the cluster is below `level`.
    pub(super) fn level_fault(&self, level: FeatureLevel, what: &'static str) -> Option<Message> {
        self.cluster.state().state.level.require(level, what).err().map(|refused| refused.message())
    }

    /// Whether `place` is in the caller's area.
    pub(crate) fn has_place(&self, place: &Place) -> bool {
        self.area().is_none_or(|area| place.is_selected_by(area))
    }

    pub(super) fn check_in_area(&self, place: &Place, act: &Message) -> Result<(), Status> {
        if self.has_place(place) { Ok(()) } else { Err(self.outside_area(act, &place.path())) }
    }

    /// For the places that `selector` selects of the caller's area; `None` if no place can be in that.
    pub(crate) fn place_conditions(&self, selector: &str) -> Result<Option<Vec<MeterCondition>>, Status> {
        let asked = imports::fields::selector(selector).map_err(Message::invalid_argument)?;
        asked.iter().flat_map(Selector::names).try_for_each(Place::check_label).map_err(Message::invalid_argument)?;
        let is_of_places = self.area().is_none_or(|area| area.names().all(|name| Place::check_label(name).is_ok()));
        Ok(is_of_places.then(|| self.conditions(asked.as_ref())))
    }

    pub(super) async fn change_household(&self, request: api::SetHouseholdRequest) -> Result<api::Household, Status> {
        let entry = HouseholdEntry::parse(&request).map_err(Message::invalid_argument)?;
        let (place, path, from) = (entry.place.clone(), entry.place.path(), day_or_beginning(entry.from));
        let facts = entry.facts.iter().map(|(name, value)| (name.as_str(), Some(value.as_str())));
        let values = listed(
            [
                ("account", entry.account.as_deref()),
                ("stray advances", request.remove_advances.then_some("removed")),
                ("same person", request.same_person.then_some("confirmed")),
                ("name", entry.name.as_deref()),
                ("area", request.area.as_deref()),
            ]
            .into_iter()
            .chain(facts),
        );
        let act = if request.remove {
            coded!(act::HouseholdRemoved { path })
        } else if entry.cancels {
            coded!(act::HouseholdEntryCancelled { path, from })
        } else {
            coded!(act::HouseholdSet { path, from, values })
        };
        self.check_in_area(&place, &act)?;
        let mut store = self.billing_store().await?;
        store.begin_change().await.map_err(failed)?;
        let stored = store.households_at(&[place.key()]).await.map_err(failed)?.remove(&place);
        self.check_etag("household", &path, stored.as_ref().map(Household::etag))?;
        if request.check_area {
            self.check_area(&mut store, &entry).await?;
        }
        if entry.cancels && !stored.as_ref().is_some_and(|household| request.remove || household.has_entry(entry.from))
        {
            return Err(coded!(error::HouseholdEntryMissing { path, from }).not_found());
        }
        if stored.is_none()
            && !request.new_building
            && let Some(fault) = self.household_fault(&entry, Some(&self.known_buildings(&mut store).await?))
        {
            return Err(fault.not_found());
        }
        if request.remove
            && let Some(run) = store.run_that_billed(&place).await.map_err(failed)?
        {
            return Err(coded!(error::HouseholdBilled { path, run }).failed_precondition());
        }
        let before = Households::from_iter(stored.clone().map(|household| (place.clone(), household)));
        let changes = replacements::changes(billing::replaced_household_values(&before, std::slice::from_ref(&entry)));
        let removal = stored.filter(|_| request.remove).map(|household| household.cancellations(&place));
        let entries = removal.unwrap_or_else(|| vec![entry]);
        let same_person = if request.same_person { SamePerson::All } else { SamePerson::Of(&[]) };
        self.enter_households(&mut store, &entries, same_person, &act).await?;
        let mut households = store.households_at(&[place.key()]).await.map_err(failed)?;
        let stray = replacements::stray_advances(&mut store, &entries, &households).await?;
        if request.remove_advances && !stray.is_empty() {
            let removed = |advance: &Advance| Advance { amount: Decimal::ZERO, ..advance.clone() };
            store.add_advances(&Vec::from_iter(stray.iter().map(removed)), &self.author()).await.map_err(failed)?;
        }
        self.record_and_commit(&mut store, act).await?;
        let stray_advances = stray.iter().map(Advance::message).collect();
        Ok(api::Household { changes, stray_advances, ..households.remove(&place).unwrap_or_default().message(&place) })
    }

    /// Refuses a floor area that may be a typing error.
    async fn check_area(&self, store: &mut BillingStore, entry: &HouseholdEntry) -> Result<(), Status> {
        let mut households = store.households_in(&[entry.place.building_key()]).await.map_err(failed)?;
        households.retain(|place, _| self.has_place(place));
        let usual = EnteredAreas::new(&households, std::iter::once(entry), self.today()).usual_instead_of(entry);
        entry.area.zip(usual).map_or(Ok(()), |(area, usual)| {
            let flat = entry.place.label("household").unwrap_or_default();
            Err(coded!(error::FlatAreaUnusual { flat, area, usual }).failed_precondition())
        })
    }

    pub(super) async fn households(
        &self,
        request: api::ListHouseholdsRequest,
    ) -> Result<api::ListHouseholdsReply, Status> {
        let Some(conditions) = self.place_conditions(&request.selector)? else { return Ok(Default::default()) };
        let filter = billing::choice("only", &request.only, &FILTERS).map_err(Message::invalid_argument)?;
        let mut store = self.billing_store().await?;
        let (places, total) = store
            .find_households(
                &conditions,
                filter,
                &request.search,
                order(&request.sort, billing_store::HOUSEHOLD_COLUMNS)?,
                page(request.offset, request.limit),
            )
            .await
            .map_err(failed)?;
        let mut found = store.households_at(&Vec::from_iter(places.iter().map(Place::key))).await.map_err(failed)?;
        let households = places.iter().map(|place| found.remove(place).unwrap_or_default().message(place)).collect();
        Ok(api::ListHouseholdsReply { households, total })
    }
}

fn changed(mut labels: Labels, request: &api::AssignMeterRequest) -> Result<Labels, Message> {
    for (name, value) in &request.labels {
        let name = billing::text("label", name)?;
        if name.is_empty() || Selector::METER_FIELDS.contains(&name.as_str()) {
            return Err(Place::check_label(&name).err().unwrap_or_default());
        }
        labels.insert(name.clone(), billing::text(&name, value)?);
    }
    labels.retain(|_, value| !value.is_empty());
    Ok(labels)
}
