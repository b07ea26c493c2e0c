//! Lists and shows findings, acknowledges their alarms, and records visits.

use analysis::{alarms, wording};
use api_messages::admin as api;
use base::clock::cluster_now;
use billing::Unit;
use heat::Kind;
use heat_store::HeatStore;
use heat_store::{FindingFilter, StoredFinding, VisitResult};
use message_codes::Message;
use message_codes::coded;
use plant_state::State;
use plant_state::alarms::AlarmChange;
use reading_store::{MeterCondition, Order, Page};
use tonic::Status;

use super::{failed, progress};
use crate::alarms::{alarm_message, short_text};
use crate::billing::page;
use crate::errors::not_found;
use crate::sorting::order;
use crate::{Admin, selection};

const STATES: [(&str, Option<bool>); 3] = [("open", Some(true)), ("closed", Some(false)), ("all", None)];

/// Which findings a request is about.
pub(super) struct Asked {
    filter: FindingFilter,
    kind: Option<Kind>,
    order: Option<Order>,
}

impl Asked {
    /// The numbers by kind, and that of the asked kinds.
    pub async fn count(&self, store: &mut HeatStore) -> Result<(Vec<(String, u64)>, u64), Status> {
        let kinds = Vec::from_iter(store.count_findings(&self.filter).await.map_err(failed)?);
        let asked = kinds.iter().filter(|(name, _)| self.kind.is_none_or(|kind| kind.name() == name));
        let total = asked.map(|(_, count)| count).sum();
        Ok((kinds, total))
    }

    pub async fn ranked(&self, store: &mut HeatStore, page: Page) -> Result<Vec<StoredFinding>, Status> {
        store.ranked_findings(&self.filter, self.kind, self.order, page).await.map_err(failed)
    }
}

/// Each with its alarm and its visits.
pub(super) async fn messages(
    store: &mut HeatStore,
    state: &State,
    findings: &[StoredFinding],
    unit: Unit,
) -> Result<Vec<api::Finding>, Status> {
    let alarms = alarms::by_finding(&state.alarms);
    let visits = store.visits(&Vec::from_iter(findings.iter().map(|it| it.id))).await.map_err(failed)?;
    let with_alarm = |finding: api::Finding| {
        // A restored database gives its ids anew.
        let alarm =
            alarms.get(&finding.id).filter(|(_, alarm)| alarm.trouble.meter_of_finding() == Some(&finding.meter));
        let visits = visits.iter().filter(|(id, _)| *id == finding.id).map(|(_, visit)| visit.clone()).collect();
        api::Finding { visits, alarm: alarm.map(|(number, alarm)| alarm_message(state, *number, alarm)), ..finding }
    };
    Ok(wording::messages(store, findings, unit).await.map_err(failed)?.into_iter().map(with_alarm).collect())
}

impl Admin {
    pub(super) async fn asked_findings(
        &self,
        state: &State,
        request: &api::ListFindingsRequest,
    ) -> Result<Asked, Status> {
        let kinds = Vec::from_iter([("", None)].into_iter().chain(Kind::ALL.map(|kind| (kind.name(), Some(kind)))));
        let kind = billing::choice("kind", &request.kind, &kinds).map_err(Message::invalid_argument)?;
        let is_open = billing::choice("state", &request.state, &STATES).map_err(Message::invalid_argument)?;
        let mut meters = self.conditions(selection::selector(state, &request.selector)?.as_ref());
        if !request.meter.is_empty() {
            meters.push(MeterCondition::of_meter(self.edited_meter(&request.meter).await?));
        }
        let order =
            (!request.sort.is_empty()).then(|| order(&request.sort, heat_store::FINDING_COLUMNS)).transpose()?;
        Ok(Asked { filter: FindingFilter { meters, is_open }, kind, order })
    }

    pub(crate) async fn findings(&self, request: api::ListFindingsRequest) -> Result<api::ListFindingsReply, Status> {
        let state = self.read().await?.state;
        let asked = self.asked_findings(&state, &request).await?;
        let store = &mut *self.heat_store().await?;
        let unit = progress::unit(store, &request.unit).await?;
        let analysis = progress::analysis(store).await?;
        let (kinds, total) = asked.count(store).await?;
        let ranked = asked.ranked(store, page(request.offset, request.limit)).await?;
        let findings = messages(store, &state, &ranked, unit).await?;
        let visits = store.count_visits(&asked.filter).await.map_err(failed)?;
        Ok(api::ListFindingsReply {
            findings,
            total,
            visits,
            kinds: kinds.into_iter().collect(),
            analysis: Some(analysis),
        })
    }

    pub(super) async fn finding(&self, id: u64, unit: &str) -> Result<api::Finding, Status> {
        let state = self.read().await?.state;
        let missing = || not_found("finding", &id.to_string());
        let store = &mut *self.heat_store().await?;
        let unit = progress::unit(store, unit).await?;
        let stored = store.finding(id).await.map_err(failed)?.ok_or_else(missing)?;
        let mut conditions = self.conditions(None);
        conditions.push(MeterCondition::of_meter(stored.meter));
        if store.meter_ids(&conditions, 0).await.map_err(failed)?.is_empty() {
            return Err(missing());
        }
        messages(store, &state, &[stored], unit).await?.pop().ok_or_else(missing)
    }

    pub(super) async fn acknowledge_open_finding(
        &self,
        request: api::AcknowledgeFindingRequest,
    ) -> Result<api::Finding, Status> {
        let id = request.id;
        let note = short_text("note", &request.note)?;
        let open_alarm =
            |finding: &api::Finding| finding.alarm.as_ref().filter(|it| it.ended_at == 0).map(|it| it.number);
        let mut finding = self.finding(id, "").await?;
        if finding.closed_at == 0 && open_alarm(&finding).is_none() {
            self.open_alarm_of(&finding).await?;
            finding = self.finding(id, "").await?;
        }
        if finding.closed_at > 0 {
            return Err(coded!(error::FindingClosed { id }).failed_precondition());
        }
        let too_many = || coded!(error::FindingAlarmsTooMany { most: alarms::OPEN_MAX }).resource_exhausted();
        let number = open_alarm(&finding).ok_or_else(too_many)?;
        self.change_alarms(vec![AlarmChange::Acknowledge { number, by: self.caller.name(), note }]).await?;
        self.finding(id, "").await
    }

    pub(super) async fn add_visit(&self, request: api::RecordVisitRequest) -> Result<api::Finding, Status> {
        if request.result.is_empty() {
            return Err(coded!(error::BillingFieldMissing { field: "result" }).invalid_argument());
        }
        let result =
            billing::choice("result", &request.result, &VisitResult::ALL.map(|result| (result.name(), result)));
        let result = result.map_err(Message::invalid_argument)?;
        let note = short_text("note", &request.note)?;
        let api::Finding { id, meter, alarm, .. } = self.finding(request.id, "").await?;
        let act = match result {
            VisitResult::Confirmed => coded!(act::FindingConfirmed { id, meter }),
            VisitResult::Dismissed => coded!(act::FindingDismissed { id, meter }),
            VisitResult::Open => coded!(act::FindingVisited { id, meter }),
        };
        let visit = api::Visit { note, by: self.caller.name(), at: cluster_now().0, ..Default::default() };
        let mut store = self.heat_store().await?;
        store.begin().await.map_err(failed)?;
        store.add_visit(id, result, &visit).await.map_err(failed)?;
        self.record_and_commit(&mut store, act).await?;
        drop(store);
        if let Some(alarm) = alarm.filter(|alarm| result == VisitResult::Dismissed && alarm.ended_at == 0) {
            // If this fails, the leader ends it within a minute.
            let _ = self.change_alarms(vec![AlarmChange::End { number: alarm.number, part_of: String::new() }]).await;
        }
        self.finding(id, "").await
    }

    /// Does nothing where there is no room.
    async fn open_alarm_of(&self, finding: &api::Finding) -> Result<(), Status> {
        let all = &self.cluster.state().state.alarms;
        if all.open().filter(|(_, alarm)| alarm.trouble.meter_of_finding().is_some()).count() >= alarms::OPEN_MAX {
            return Ok(());
        }
        self.change_alarms(vec![alarms::opening(all, alarms::trouble(finding, &self.zone()), cluster_now())]).await
    }
}
