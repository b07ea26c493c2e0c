//! The network now, and its curve. Any node works them out from the last readings.

use std::sync::Arc;
use std::time::Duration;

use analysis::now::{Controller, Survey, in_place_order};
use api_messages::admin as api;
use base::clock::cluster_now;
use plant_state::State;
use plant_state::plant::Selector;
use reading_store::ReadingQuery;
use status::names::meter_name;
use tonic::Status;

use super::failed;
use crate::alarms::alarm_message;
use crate::errors::database_error;
use crate::readings::stored_reading;
use crate::{Admin, run_blocking, selection};

/// A selection of more meters is read on several connections, and its answers are shared by all who ask.
const FEW_METERS: usize = 1_000;
/// How long an answer is shared, for each of its meters. Open pages then take the same part of a processor in a plant of any size.
const LIFE_PER_METER: Duration = Duration::from_micros(100);
const CURVE_LIFE: Duration = Duration::from_secs(60);

impl Admin {
    pub(super) async fn heat_now(&self, request: api::GetHeatNowRequest) -> Result<api::GetHeatNowReply, Status> {
        let state = self.read().await?.state;
        let asked = selection::selector(&state, &request.selector)?;
        let survey = self.survey(&state, asked.as_ref()).await?;
        let mut open = self.seen(&state).await?;
        open.retain(|(_, alarm)| alarm.end.is_none());
        let mut reply = survey.reply(&request, &open, |number, alarm| alarm_message(&state, number, alarm));
        for controller in &survey.controllers {
            reply.controllers.push(self.controller_now(&state, controller).await?);
        }
        reply.controllers.sort_by(|one, other| one.meter.cmp(&other.meter));
        Ok(reply)
    }

    async fn controller_now(&self, state: &State, controller: &Controller) -> Result<api::ControllerNow, Status> {
        let mut now = api::ControllerNow {
            meter: meter_name(state, controller.meter),
            reading: None,
            is_stale: !controller.is_present,
        };
        let Some(slot) = controller.last_slot else { return Ok(now) };
        // A slot has at most a scheduled and an on-demand row in each of the two tables.
        let query = ReadingQuery {
            meters: Some(vec![controller.meter.0]),
            from: Some(slot),
            to: Some(slot + 1),
            limit: 4,
            ..Default::default()
        };
        let rows = self.reader.list(&query).await.map_err(database_error)?;
        let last = rows.into_iter().find(|row| row.missed.is_none());
        now.reading = last.map(|row| api::Reading { raw: Vec::new(), ..stored_reading(row) });
        Ok(now)
    }

    pub(crate) async fn heat_curve(&self, request: api::GetHeatCurveRequest) -> Result<api::GetHeatCurveReply, Status> {
        let state = self.read().await?.state;
        let asked = selection::selector(&state, &request.selector)?;
        let make = async {
            let survey = self.survey(&state, asked.as_ref()).await?;
            let store = &mut *self.heat_store().await?;
            let _permits = self.add_connections(store, survey.meters > FEW_METERS).await;
            survey.curve(store, &state.plant.calendar.zone, cluster_now().0).await.map_err(failed)
        };
        let life = |curve: &api::GetHeatCurveReply, _| {
            if curve.sampled_meters < curve.meters { CURVE_LIFE } else { Duration::ZERO }
        };
        let curve = self.heat_curves.get_for(self.key_of(asked.as_ref()), |_| true, life, make).await?;
        Ok(Arc::unwrap_or_clone(curve))
    }

    /// Equal for callers who may share an answer.
    fn key_of(&self, asked: Option<&Selector>) -> String {
        format!("{:?}", (self.area(), asked))
    }

    pub(crate) async fn survey(&self, state: &Arc<State>, asked: Option<&Selector>) -> Result<Arc<Survey>, Status> {
        let life = |survey: &Survey, _| {
            if survey.meters > FEW_METERS { LIFE_PER_METER * survey.meters as u32 } else { Duration::ZERO }
        };
        self.heat_surveys.get_for(self.key_of(asked), |_| true, life, self.new_survey(state, asked)).await
    }

    async fn new_survey(&self, state: &Arc<State>, asked: Option<&Selector>) -> Result<Survey, Status> {
        let store = &mut *self.heat_store().await?;
        let admin = self.clone();
        let visible = Arc::clone(state);
        let selector = asked.cloned();
        let meters = run_blocking(move || {
            let registry = &visible.registry;
            Ok(match &selector {
                Some(selector) => in_place_order(registry, admin.place_index(&visible).selected(registry, selector)),
                None => in_place_order(registry, registry.all_meters()),
            })
        })
        .await?;
        if meters.is_empty() {
            self.refuse_unknown_values(state, asked).await?;
        }
        let _permits = self.add_connections(store, meters.len() > FEW_METERS).await;
        Survey::take(store, state, &self.catalogue(), asked, &meters, cluster_now().0).await.map_err(failed)
    }
}
