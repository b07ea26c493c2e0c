//! What every call of billing needs: a connection, the author of a change, and the limits of the caller's area.

use std::ops::{Deref, DerefMut};
use std::sync::Arc;

use base::clock::cluster_now;
use billing::Days;
use billing_store::{Author, BillingStore};
use consumption::RunError;
use consumption::bills::Calculator;
use heat_store::HeatStore;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use plant_state::State;
use plant_state::plant::Selector;
use reading_store::{DatabaseError, Page, PlantZone};
use tokio::sync::OwnedSemaphorePermit;
use tonic::Status;

use crate::errors::{database_error, node_stopping, not_found};
use crate::names::find_meter;
use crate::selection::AskedMeters;
use crate::{Admin, selection};

/// Connections of one node for billing. Further calls wait.
pub const CONNECTIONS_MAX: usize = 16;
const PAGE_USUAL: u32 = 100;
pub(super) const PAGE_MAX: u32 = 1_000;

#[derive(Debug)]
pub struct Store<S = BillingStore> {
    store: S,
    _permit: OwnedSemaphorePermit,
}

impl<S> Deref for Store<S> {
    type Target = S;

    fn deref(&self) -> &S {
        &self.store
    }
}

impl<S> DerefMut for Store<S> {
    fn deref_mut(&mut self) -> &mut S {
        &mut self.store
    }
}

pub(crate) fn failed(error: DatabaseError) -> Status {
    if error.is_missing_table() { coded!(error::BillingNotReady).failed_precondition() } else { database_error(error) }
}

pub(super) fn run_failed(error: RunError) -> Status {
    match error {
        RunError::Database(error) => failed(error),
        RunError::Changed(run) => coded!(error::RunChanged { run }).aborted(),
        RunError::Refused(why) => why.failed_precondition(),
    }
}

pub(crate) fn page(offset: u32, limit: u32) -> Page {
    Page { offset, limit: if limit == 0 { PAGE_USUAL } else { limit.min(PAGE_MAX) } }
}

fn allows(pattern: &str, value: &str) -> bool {
    pattern.strip_suffix('*').map_or(value == pattern, |start| value.starts_with(start))
}

pub(super) fn everything() -> Selector {
    Selector::from_iter([])
}

impl Admin {
    /// Refused while the database lacks changes of billing data.
    pub(crate) async fn billing_store(&self) -> Result<Store, Status> {
        let mut store = self.store().await?;
        let expected = self.cluster.state().state.inventory.last_change;
        if expected > 0 && store.last_change(expected).await.map_err(failed)? < expected {
            return Err(coded!(error::BillingDataBehind).unavailable());
        }
        Ok(store)
    }

    pub(crate) async fn store(&self) -> Result<Store, Status> {
        if self.config.mysql.endpoints.is_empty() {
            return Err(coded!(error::NoDatabase).failed_precondition());
        }
        let permit = Arc::clone(&self.billing_permits).acquire_owned().await.map_err(|_| node_stopping())?;
        Ok(Store { store: BillingStore::open(&self.reader).await.map_err(database_error)?, _permit: permit })
    }

    pub(crate) async fn heat_store(&self) -> Result<Store<HeatStore>, Status> {
        let Store { store, _permit: permit } = self.store().await?;
        Ok(Store { store: store.into(), _permit: permit })
    }

    pub(crate) async fn calculator(
        &self,
        store: &mut BillingStore,
        period: Days,
        selector: Selector,
    ) -> Result<Calculator, Status> {
        Calculator::new(store, self.cluster.state().state, &self.config.sanity, period, selector).await.map_err(failed)
    }

    pub(super) fn delivery_plant(&self) -> delivery::Plant {
        delivery::Plant { cluster: self.cluster.clone(), config: Arc::clone(&self.config) }
    }

    pub(crate) fn zone(&self) -> PlantZone {
        PlantZone::new(&self.cluster.state().state.plant.calendar.zone)
    }

    pub(crate) fn today(&self) -> Date {
        self.zone().day_of(cluster_now())
    }

    pub(crate) fn check_over(&self, period: Days) -> Result<(), Status> {
        if period.to <= self.today() { Ok(()) } else { Err(coded!(error::SpanNotOver).invalid_argument()) }
    }

    /// What `text` selects of the caller's area.
    pub(crate) fn billed_meters(&self, state: &State, text: &str) -> Result<Selector, Status> {
        let mut terms: Vec<(String, String)> = Vec::new();
        for (name, wanted) in
            self.area().into_iter().chain(&selection::selector(state, text)?).flat_map(Selector::terms)
        {
            let term = (name.to_owned(), wanted.to_owned());
            terms.extend((!terms.contains(&term)).then_some(term));
        }
        Ok(terms.into_iter().collect())
    }

    /// Whether all that `selector` selects is in the caller's area.
    pub(crate) fn covers(&self, selector: &Selector) -> bool {
        let is_implied = |(name, wanted): (&str, &str)| {
            selector.terms().any(|(other, value)| other == name && allows(wanted, value))
        };
        self.area().is_none_or(|area| area.terms().all(is_implied)) && !self.excludes(selector)
    }

    /// Whether nothing that `selector` selects can be in the caller's area.
    pub(crate) fn excludes(&self, selector: &Selector) -> bool {
        let contradicts = |(name, wanted): (&str, &str)| {
            selector.terms().any(|(other, value)| other == name && !allows(wanted, value) && !allows(value, wanted))
        };
        self.area().is_some_and(|area| area.terms().any(contradicts))
    }

    /// Records that the caller may not do `act` to `what`, and says so.
    pub(crate) fn outside_area(&self, act: &Message, what: &str) -> Status {
        let why = coded!(error::OutsideArea { what, area: self.area_text() });
        self.cluster.refusals().note(&self.caller, act, &why);
        why.permission_denied()
    }

    /// The meter in the caller's area that has this name, or else the last one that had it.
    pub(crate) async fn edited_meter(&self, name: &str) -> Result<u64, Status> {
        let state = self.read().await?.state;
        if let Ok(meter) = find_meter(&state, name) {
            return Ok(meter.id.0);
        }
        let meters = self.asked_meters(&state, &AskedMeters::named(name)).await?;
        meters.and_then(|mut meters| meters.pop()).ok_or_else(|| not_found("meter", name))
    }

    /// The ids of the meters in the caller's area, also of removed ones, in order. `None`: there is no area.
    pub(super) async fn area_meters(&self) -> Result<Option<Vec<u64>>, Status> {
        self.asked_meters(&self.state(), &AskedMeters::default()).await
    }

    pub(super) fn author(&self) -> Author {
        Author { name: self.caller.name(), reason: self.caller.reason.trim().to_owned() }
    }

    pub(super) fn author_with_reason(&self) -> Result<Author, Status> {
        Some(self.author())
            .filter(|author| !author.reason.is_empty())
            .ok_or_else(|| coded!(error::EditReasonNeeded).invalid_argument())
    }
}
