//! Gathers what is known of one home.

use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::sync::Arc;

use analysis::now::home::{Building, Circumstances, Supply, concerns, judge};
use analysis::now::in_place_order;
use api_messages::admin as api;
use base::clock::cluster_now;
use billing::{BUILDING, Household, Place};
use billing_store::{BillingStore, HOUSEHOLD_COLUMNS, HouseholdFilter};
use heat::Kind;
use message_codes::coded;
use message_codes::escaped;
use plant_state::State;
use plant_state::alarms::Alarm;
use plant_state::plant::Selector;
use plant_state::registry::Meter;
use tonic::Status;

use super::history::Past;
use crate::alarms::alarm_message;
use crate::billing::{failed, page};
use crate::sorting::order;
use crate::{Admin, run_blocking};

const FINDINGS_MAX: u32 = 1_000;
/// The most entered homes that are looked at for one selector.
const ENTERED_MAX: u32 = 100;

impl Admin {
    /// Returns the home that `request` selects: whether it is heated and why, its tenancies, statements and history.
    pub(super) async fn home(&self, request: api::GetHomeRequest) -> Result<api::Home, Status> {
        let state = self.read().await?.state;
        let place = self.named_home(&state, &request.selector).await?;
        let outermost = if place.has_building() { place.top(BUILDING) } else { place.clone() };
        let meters = self.meters_in(&state, &outermost);
        let is_own = |meter: &&Meter| Place::of(state.registry.labels(meter)) == place;
        let own = Vec::from_iter(meters.iter().copied().filter(is_own));
        let in_order = in_place_order(&state.registry, meters.into_iter());
        let now = cluster_now().0;

        // The calls below take connections of their own, and must not wait for one while this one is held.
        let mut store = self.heat_store().await?;
        let building = Building::read(&mut store, &state, &place, &in_order, now).await.map_err(failed)?;
        let household = self.household_at(&mut store, &place).await?;
        let entered = household.as_ref().map(|household| household.message(&place));
        let keys = statement_keys(&place, entered.as_ref());
        let statements = self.statements_with_keys(&mut store, &keys).await?;
        let past = Past::read(&mut store, &self.conditions(Some(&place.to_selector())), &place, &own).await?;
        drop(store);

        let ordered = BTreeSet::from_iter(building.meters().chain(past.meters()));
        let orders = self.orders(&state, &Vec::from_iter(ordered)).await?;
        let supplies = self.supplies(&state, &place).await?;
        let own_findings = self.findings_of_home(&place).await?;
        let history = past.events(entered.as_ref(), &orders, &own_findings, &self.zone());
        let mut open_findings = Vec::from_iter(own_findings.into_iter().filter(|finding| finding.closed_at == 0));
        open_findings.extend(self.open_findings_of_building(&outermost).await?);
        let alarms = self.open_alarms_of_home(&state, &building, &own).await?;

        let troubles = Vec::from_iter(alarms.iter().map(|(_, alarm)| &alarm.trouble));
        let calendar = &state.plant.calendar;
        let known = Circumstances {
            orders: &orders,
            supplies: &supplies,
            alarms: &troubles,
            findings: &open_findings,
            suspension: household.iter().flat_map(Household::suspensions).find(|days| days.contains(self.today())),
            calendar,
            now,
        };
        let judged = judge(&building, known);
        Ok(api::Home {
            tenancy: entered.as_ref().and_then(|entered| self.tenancy_today(entered)).cloned(),
            household: entered,
            alarms: alarms.iter().map(|(number, alarm)| alarm_message(&state, *number, alarm)).collect(),
            findings: open_findings,
            statements,
            history,
            ..judged
        })
    }

    pub(super) fn tenancy_today<'h>(&self, household: &'h api::Household) -> Option<&'h api::Tenancy> {
        let today = self.today().to_string();
        household.tenancies.iter().rfind(|tenancy| tenancy.from <= today)
    }

    /// Returns the one home that `text` selects, by its meters or its entries.
    async fn named_home(&self, state: &Arc<State>, text: &str) -> Result<Place, Status> {
        let missing = || coded!(error::HomeMissing { selector: escaped(text) }).not_found();
        let selector: Selector = text.parse().map_err(|_| missing())?;
        let named = Place::of(selector.terms());
        let mut homes = self.metered_places(state, &selector).await?;
        if let Some(conditions) = self.place_conditions(text)?
            && !(named.is_home() && homes.contains(&named))
        {
            let by_place = order("", HOUSEHOLD_COLUMNS)?;
            let mut store = self.store().await?;
            let entered = store.find_households(&conditions, HouseholdFilter::All, "", by_place, page(0, ENTERED_MAX));
            homes.extend(entered.await.map_err(failed)?.0);
        }
        if named.is_home() && homes.contains(&named) {
            return Ok(named);
        }
        let has_homes = homes.iter().any(Place::is_home);
        let mut homes = homes.into_iter().filter(|it| if has_homes { it.is_home() } else { it.depth() == BUILDING });
        match (homes.next(), homes.next()) {
            (Some(only), None) => Ok(only),
            (Some(one), Some(other)) => {
                let selector = escaped(text);
                Err(coded!(error::HomeAmbiguous { selector, one: one.to_selector(), other: other.to_selector() })
                    .invalid_argument())
            }
            (None, _) => Err(missing()),
        }
    }

    async fn metered_places(&self, state: &Arc<State>, selector: &Selector) -> Result<BTreeSet<Place>, Status> {
        let admin = self.clone();
        let state = Arc::clone(state);
        let selector = selector.clone();
        run_blocking(move || {
            let meters = admin.place_index(&state).selected(&state.registry, &selector);
            Ok(meters.map(|meter| Place::of(state.registry.labels(meter))).collect())
        })
        .await
    }

    /// Returns the meters at `place` and within it.
    fn meters_in<'s>(&self, state: &'s State, place: &Place) -> Vec<&'s Meter> {
        let selector = place.to_selector();
        let ids = self.place_index(state).selected(&state.registry, &selector).map(|meter| meter.id);
        let is_in = |meter: &&Meter| Place::of(state.registry.labels(meter)).top(place.depth()) == *place;
        ids.filter_map(|id| state.registry.meter(id)).filter(is_in).collect()
    }

    async fn household_at(&self, store: &mut BillingStore, place: &Place) -> Result<Option<Household>, Status> {
        if !self.has_place(place) {
            return Ok(None);
        }
        Ok(store.households_at(&[place.key()]).await.map_err(failed)?.remove(place))
    }

    /// Returns the supply of the station and the building of `home`. The caller's area may leave only a part of the station, which then
    /// says nothing about the whole.
    async fn supplies(&self, state: &Arc<State>, home: &Place) -> Result<Vec<Supply>, Status> {
        let mut supplies = Vec::new();
        for place in Supply::places_of(home) {
            let selector = place.to_selector();
            if !place.has_building() && !self.covers(&selector) {
                continue;
            }
            let mut supply = Supply::new(place, &*self.survey(state, Some(&selector)).await?);
            if supply.needs_curve() {
                supply.add_curve(&self.heat_curve(api::GetHeatCurveRequest { selector: selector.to_string() }).await?);
            }
            supplies.push(supply);
        }
        Ok(supplies)
    }

    /// Returns the open alarms that concern the home and that the caller may see, the most severe first. `own` are its meters.
    async fn open_alarms_of_home(
        &self,
        state: &State,
        building: &Building,
        own: &[&Meter],
    ) -> Result<Vec<(u64, Alarm)>, Status> {
        let mut alarms = self.seen(state).await?;
        let affected = self.affected().await?;
        let is_of_home = |meter: &Meter| own.iter().any(|own| own.id == meter.id);
        let concerns_home = |alarm: &Alarm| {
            let has_own_meter = affected.has_one(&state.registry, alarm, is_of_home);
            alarm.end.is_none() && has_own_meter.unwrap_or_else(|| concerns(&alarm.trouble, building, own))
        };
        // The stored alarm decides, since a caller with an area is not told all its parameters.
        alarms.retain(|(number, _)| state.alarms.alarms.get(number).is_some_and(concerns_home));
        alarms.sort_by_key(|(_, alarm)| Reverse(alarm.trouble.severity));
        Ok(alarms)
    }

    /// Returns the open and closed findings about `home` itself, without the kinds that are about a whole building.
    async fn findings_of_home(&self, home: &Place) -> Result<Vec<api::Finding>, Status> {
        let mut findings = self.findings_in(home, "all").await?;
        findings.retain(|finding| Place::of(&finding.labels) == *home && !is_of_building(finding));
        Ok(findings)
    }

    /// Returns the open findings about `building` as a whole.
    async fn open_findings_of_building(&self, building: &Place) -> Result<Vec<api::Finding>, Status> {
        let mut findings = self.findings_in(building, "open").await?;
        findings.retain(is_of_building);
        Ok(findings)
    }

    async fn findings_in(&self, place: &Place, state: &str) -> Result<Vec<api::Finding>, Status> {
        let request = api::ListFindingsRequest {
            selector: place.to_selector().to_string(),
            state: state.to_owned(),
            limit: FINDINGS_MAX,
            ..Default::default()
        };
        Ok(self.findings(request).await?.findings)
    }
}

/// Returns the keys of the statements that `home` can have: one for each tenancy, and one for its vacant days.
fn statement_keys(home: &Place, household: Option<&api::Household>) -> Vec<String> {
    let tenancies = household.into_iter().flat_map(|household| &household.tenancies);
    let accounts = tenancies.map(|tenancy| tenancy.account.as_str());
    accounts.chain([""]).map(|account| home.statement_key(account)).collect()
}

fn is_of_building(finding: &api::Finding) -> bool {
    Kind::ALL.iter().any(|kind| kind.is_of_building() && kind.name() == finding.kind)
}
