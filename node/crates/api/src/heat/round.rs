//! A technician's round: findings and meters by building, with what is needed on site.

use std::collections::{BTreeMap, BTreeSet};

use api_messages::admin as api;
use billing::{Place, Reach};
use heat_store::HeatStore;
use message_codes::Message;
use message_codes::coded;
use meter_protocols::MissReason;
use meter_protocols::exchange::LineFault;
use metering_model::meter::{Address, MeterId};
use plant_state::State;
use plant_state::registry::Meter;
use status::names::line_name;
use status::silent_meters::ListedMeter;
use tonic::Status;

use super::{failed, findings, progress};
use crate::Admin;
use crate::errors::not_found;
use crate::names::find_meter;

/// More than a week's visits. The console keeps the choice in its address.
const CHOSEN_MAX: usize = 200;
/// An M-Bus identity begins with the digits that are printed on the device.
const PRINTED_DIGITS: usize = 8;

/// By the id of the meter.
type Stops = BTreeMap<u64, api::RoundStop>;

impl Admin {
    pub(super) async fn round(&self, request: api::GetRoundRequest) -> Result<api::Round, Status> {
        let chosen = request.findings.len() + request.meters.len();
        if chosen > CHOSEN_MAX {
            return Err(coded!(error::RoundTooLong { most: CHOSEN_MAX, chosen }).invalid_argument());
        }
        let state = self.read().await?.state;
        let mut stops = Stops::new();
        for name in &request.meters {
            let meter = find_meter(&state, name)?;
            stops.insert(meter.id.0, stop_at(&state, meter));
        }
        let store = &mut *self.heat_store().await?;
        for finding in self.chosen_findings(store, &state, &request.findings).await? {
            // Its meter may have been removed.
            let api::Finding { meter, line, labels, .. } = finding.clone();
            let stop = api::RoundStop { meter, line, labels, ..Default::default() };
            stops.entry(finding.meter_id).or_insert(stop).findings.push(finding);
        }
        self.add_serial_numbers(&state, &mut stops).await?;
        self.add_silence(&state, &mut stops).await?;
        self.add_residents(store, &mut stops).await?;
        Ok(by_building(stops))
    }

    /// One outside the caller's area does not exist.
    async fn chosen_findings(
        &self,
        store: &mut HeatStore,
        state: &State,
        ids: &[u64],
    ) -> Result<Vec<api::Finding>, Status> {
        if ids.is_empty() {
            return Ok(Vec::new());
        }
        let unit = progress::unit(store, "").await?;
        let stored = store.findings(ids).await.map_err(failed)?;
        let mut found = findings::messages(store, state, &stored, unit).await?;
        found.retain(|finding| self.area().is_none() || state.registry.meter(MeterId(finding.meter_id)).is_some());
        if let Some(missing) = ids.iter().find(|id| found.iter().all(|finding| finding.id != **id)) {
            return Err(not_found("finding", &missing.to_string()));
        }
        Ok(found.into_iter().map(|finding| api::Finding { evidence: None, ..finding }).collect())
    }

    async fn add_serial_numbers(&self, state: &State, stops: &mut Stops) -> Result<(), Status> {
        let reported = self.reader.reported_identities(&stops.keys().copied().collect()).await.map_err(failed)?;
        for (id, stop) in stops {
            let reported = reported.get(id).map(String::as_str);
            let of_meter = state.registry.meter(MeterId(*id)).map(|meter| serial_number(meter, reported));
            stop.serial_number = of_meter.unwrap_or_else(|| reported.unwrap_or_default().to_owned());
        }
        Ok(())
    }

    async fn add_silence(&self, state: &State, stops: &mut Stops) -> Result<(), Status> {
        for silent in self.all_silent_meters().await?.iter() {
            if let Some(stop) = stops.get_mut(&silent.meter.id.0) {
                let check = check_on_site(silent);
                stop.silent = Some(silent.message(state));
                stop.check_code = check.code;
                stop.check = check.text;
            }
        }
        Ok(())
    }

    /// An account that also has a home outside the caller's area keeps its postal address to itself.
    async fn add_residents(&self, store: &mut HeatStore, stops: &mut Stops) -> Result<(), Status> {
        let places = Vec::from_iter(stops.values().map(|stop| Place::of(&stop.labels)));
        let households = store.households_at(&Vec::from_iter(places.iter().map(Place::key))).await.map_err(failed)?;
        let tenancies = Vec::from_iter(places.iter().map(|place| households.get(place)?.on(self.today())));
        let numbers = BTreeSet::from_iter(tenancies.iter().flatten().map(|tenancy| tenancy.account.as_str()));
        let numbers = Vec::from_iter(numbers.into_iter().filter(|number| !number.is_empty()));
        let mut accounts = store.accounts(&numbers).await.map_err(failed)?;
        accounts.retain(|_, account| self.area().is_none_or(|area| account.reach(area) == Reach::Inside));
        for (stop, tenancy) in stops.values_mut().zip(&tenancies) {
            let Some(tenancy) = tenancy else { continue };
            stop.resident.clone_from(&tenancy.name);
            stop.postal_address =
                accounts.get(&tenancy.account).map(|it| it.contact.address.clone()).unwrap_or_default();
        }
        Ok(())
    }
}

fn stop_at(state: &State, meter: &Meter) -> api::RoundStop {
    api::RoundStop {
        meter: meter.name.clone(),
        line: line_name(state, meter.line),
        labels: state.registry.labels(meter).map(|(name, value)| (name.to_owned(), value.to_owned())).collect(),
        ..Default::default()
    }
}

/// As it is printed on the device; empty where it is not known. An address that has it goes before `reported`, which may be of the
/// device before an exchange.
fn serial_number(meter: &Meter, reported: Option<&str>) -> String {
    let in_address = match meter.address {
        Address::MbusPrimary(_) | Address::ModbusUnit(_) | Address::Kmp(0) | Address::En61107(0) => None,
        address => Some(address.to_string()),
    };
    let identity = meter.identity.as_deref().or(in_address.as_deref()).or(reported).unwrap_or_default();
    match meter.address {
        Address::MbusPrimary(_) | Address::MbusSecondary { .. } | Address::MbusEnhanced { .. } => {
            identity.chars().take(PRINTED_DIGITS).collect()
        }
        _ => identity.to_owned(),
    }
}

/// What a person at a silent meter can do about its cause.
fn check_on_site(ListedMeter { why, .. }: &ListedMeter) -> Message {
    let is = |reasons: &[MissReason]| reasons.iter().any(|reason| reason.name() == why.reason);
    let is_of_line = ["line-silent", "gateway-silent"].contains(&why.code.as_str());
    if is_of_line || is(&[MissReason::GatewaySilent]) {
        coded!(advice::SiteLineDown)
    } else if is(&[MissReason::NO_ANSWER, MissReason::SilentBackoff]) && why.code != "node-silent" {
        coded!(advice::SiteNoAnswer)
    } else if MissReason::reported(&why.reason).is_some_and(MissReason::is_garbled) {
        coded!(advice::SiteGarbled)
    } else if is(&[LineFault::WrongMeter, LineFault::Undecodable, LineFault::NoMainRegister].map(MissReason::Line)) {
        coded!(advice::SiteOtherDevice)
    } else if is(&[MissReason::Line(LineFault::MeterError), MissReason::Line(LineFault::NoData), MissReason::Refused]) {
        coded!(advice::SiteMeterError)
    } else if is(&[MissReason::NotHeard]) {
        coded!(advice::SiteNotHeard)
    } else if is(&[MissReason::NoKey, MissReason::WrongKey]) {
        coded!(advice::SiteKey)
    } else {
        coded!(advice::SiteReadDisplay)
    }
}

fn by_building(stops: Stops) -> api::Round {
    let building_of = |stop: &api::RoundStop| Place::of(&stop.labels).top(billing::BUILDING);
    let mut stops = Vec::from_iter(stops.into_values());
    stops.sort_by_cached_key(|stop| {
        let building = building_of(stop);
        (building.depth() == 0, building.sort_key(), Place::of(&stop.labels).sort_key(), stop.meter.clone())
    });
    let buildings = stops.chunk_by(|one, next| building_of(one) == building_of(next)).filter_map(|stops| {
        let building = building_of(stops.first()?);
        Some(api::RoundBuilding { place: building.labels(), path: building.path(), stops: stops.to_vec() })
    });
    api::Round { buildings: buildings.collect() }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_round_goes_by_building_and_home_in_the_order_of_numbers_and_ends_with_what_has_no_place() {
        let places = [("", ""), ("10", "1"), ("9", "10"), ("9", "2")];
        let stop = |(building, home): (&str, &str)| {
            let labels = [("building", building), ("household", home)].into_iter().filter(|(_, it)| !it.is_empty());
            let labels = labels.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
            api::RoundStop { meter: home.to_owned(), labels, ..Default::default() }
        };
        let round = by_building((1..).zip(places.map(stop)).collect());
        let stops =
            |building: &api::RoundBuilding| Vec::from_iter(building.stops.iter().map(|stop| stop.meter.clone()));
        let order = round.buildings.iter().map(|building| format!("{}: {}", building.path, stops(building).join(" ")));
        assert_eq!(Vec::from_iter(order), ["9: 2 10", "10: 1", ": "]);
    }
}
