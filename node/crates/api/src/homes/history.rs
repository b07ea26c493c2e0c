//! The history of a home: its moves, exchanges, commands and findings in one list.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use analysis::now::home::Order;
use api_messages::admin as api;
use billing::Place;
use billing_store::{BillingStore, Change, StoredEdit};
use jiff::civil::Date;
use plant_state::UnixMillis;
use plant_state::registry::Meter;
use reading_store::{MeterCondition, PlantZone};
use tonic::Status;

use crate::billing::failed;
use crate::commands::APPROVAL;

const EVENTS_MAX: usize = 200;

/// What the database has about the meters that a home has or had.
pub(super) struct Past {
    /// By id.
    names: BTreeMap<u64, String>,
    edits: Vec<StoredEdit>,
    device_changes: Vec<(u64, Date)>,
    removals: Vec<(u64, u64)>,
}

fn event(at: u64, kind: &str, what: String) -> api::HomeEvent {
    api::HomeEvent { at, kind: kind.to_owned(), what, ..Default::default() }
}

fn event_on(day: Date, zone: &PlantZone, kind: &str, what: String) -> api::HomeEvent {
    api::HomeEvent { day: day.to_string(), ..event(zone.bounds(day).0, kind, what) }
}

impl Past {
    /// `conditions` select at least the meters of `home` that the caller sees. `own` are its present ones.
    pub async fn read(
        store: &mut BillingStore,
        conditions: &[MeterCondition],
        home: &Place,
        own: &[&Meter],
    ) -> Result<Self, Status> {
        let selected = Vec::from_iter(store.meter_ids(conditions, 0).await.map_err(failed)?);
        let stored = store.meters(&selected).await.map_err(failed)?.into_iter();
        let removed = stored.filter(|it| it.is_removed && Place::of(&it.labels) == *home).map(|it| (it.id, it.name));
        let names = BTreeMap::from_iter(removed.chain(own.iter().map(|meter| (meter.id.0, meter.name.to_string()))));
        let ids = Vec::from_iter(names.keys().copied());
        Ok(Self {
            names,
            edits: store.edits_in_effect(&ids).await.map_err(failed)?,
            device_changes: store.device_changes(&ids).await.map_err(failed)?,
            removals: store.removals(&ids).await.map_err(failed)?,
        })
    }

    pub fn meters(&self) -> impl Iterator<Item = u64> {
        self.names.keys().copied()
    }

    /// Returns the history, the newest event first.
    pub fn events(
        &self,
        household: Option<&api::Household>,
        orders: &[Order],
        findings: &[api::Finding],
        zone: &PlantZone,
    ) -> Vec<api::HomeEvent> {
        let mut events = household.map(|household| moves(&household.tenancies, zone)).unwrap_or_default();
        events.extend(self.meter_events(zone));
        events.extend(orders.iter().rev().map(command_event));
        events.extend(findings.iter().flat_map(finding_events));
        // Of two at the same moment, the later one in this list comes first.
        events.reverse();
        events.sort_by_key(|event| Reverse(event.at));
        events.truncate(EVENTS_MAX);
        events
    }

    fn meter_events(&self, zone: &PlantZone) -> Vec<api::HomeEvent> {
        let name = |meter: &u64| self.names.get(meter).cloned().unwrap_or_default();
        let mut events = Vec::from_iter(self.edits.iter().filter_map(exchange_event));
        for (meter, day) in &self.device_changes {
            let meter = name(meter);
            if !events.iter().any(|entered| entered.meter == meter && zone.day_of(UnixMillis(entered.at)) == *day) {
                let what = format!("another device began to answer as meter {meter}");
                events.push(api::HomeEvent { meter, ..event_on(*day, zone, "device-changed", what) });
            }
        }
        for (meter, at) in &self.removals {
            let meter = name(meter);
            let what = format!("meter {meter} was removed");
            events.push(api::HomeEvent { meter, ..event(*at, "meter-removed", what) });
        }
        events
    }
}

/// Returns an event for each day on which an account began or ended. A new name or floor area is no move.
fn moves(tenancies: &[api::Tenancy], zone: &PlantZone) -> Vec<api::HomeEvent> {
    let mut events = Vec::new();
    for stay in tenancies.chunk_by(|one, next| one.account == next.account) {
        let Some((first, last)) = stay.first().zip(stay.last()).filter(|(first, _)| !first.account.is_empty()) else {
            continue;
        };
        for (day, kind, verb) in [(&first.from, "moved-in", "moved in"), (&last.to, "moved-out", "moved out")] {
            let Ok(day) = day.parse() else { continue };
            let what = format!("{} (account {}) {verb}", last.name, last.account).trim_start().to_owned();
            events.push(api::HomeEvent { tenancy: Some(last.clone()), ..event_on(day, zone, kind, what) });
        }
    }
    events
}

fn exchange_event(StoredEdit { change, message: edit }: &StoredEdit) -> Option<api::HomeEvent> {
    let Change::Exchange { at, .. } = change else { return None };
    let entered = &edit.what.as_ref()?.parameters;
    let [last, first] = ["last", "first"].map(|name| entered.get(name).map_or("?", String::as_str));
    let serial = entered.get("serial").filter(|serial| *serial != "-");
    let device = serial.map(|serial| format!(" for device {serial}")).unwrap_or_default();
    let what = format!("meter {} was exchanged{device}: final value {last}, first value {first}", edit.meter);
    Some(api::HomeEvent {
        meter: edit.meter.clone(),
        by: edit.author.clone(),
        reason: edit.reason.clone(),
        edit: Some(edit.clone()),
        ..event(*at, "exchange", what)
    })
}

fn command_event(Order { command, reason, .. }: &Order) -> api::HomeEvent {
    let state = match command.hold.as_str() {
        "" => &command.state,
        APPROVAL => "awaits approval",
        hold => hold,
    };
    let what = format!("{} on meter {}: {state}", command.action, command.meter);
    api::HomeEvent {
        meter: command.meter.clone(),
        by: command.asked_by.clone(),
        reason: reason.clone(),
        command: Some(command.clone()),
        ..event(command.requested_at, "command", what)
    }
}

fn finding_events(finding: &api::Finding) -> Vec<api::HomeEvent> {
    let about = |at: u64, kind: &str, what: &str| api::HomeEvent {
        meter: finding.meter.clone(),
        finding: Some(finding.clone()),
        ..event(at, kind, format!("finding {} ({}) {what}", finding.id, finding.kind))
    };
    let visits = finding.visits.iter().map(|visit| api::HomeEvent {
        by: visit.by.clone(),
        reason: visit.note.clone(),
        result: visit.result.clone(),
        ..about(visit.at, "visit", &format!("had a visit: {}", visit.result))
    });
    let closed = (finding.closed_at > 0).then(|| about(finding.closed_at, "finding-closed", "closed"));
    [about(finding.opened_at, "finding-opened", "opened")].into_iter().chain(visits).chain(closed).collect()
}
