//! The service Heat. It reads what the leader's [analysis] has stored, and the last readings.

mod comparison;
mod findings;
mod now;
mod progress;
mod round;
mod settings;
mod work_list;

use analysis::figures::{Report, period};
use analysis::selection::Selection;
use api_messages::admin as api;
use api_messages::admin::heat_server::Heat;
use heat_store::HeatStore;
use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use plant_state::State;
use plant_state::plant::Selector;
use reading_store::{DatabaseError, MeterCondition};
use tokio::sync::SemaphorePermit;
use tonic::Status;

use super::client_stream::ClientStream;
use super::errors::database_error;
use super::{Admin, selection};

const PLACES_MAX: u32 = 1_000;
/// For a large selection, if the node has so many to spare.
const EXTRA_CONNECTIONS: u32 = 3;

fn failed(error: DatabaseError) -> Status {
    if error.is_missing_table() { coded!(error::HeatNotReady).failed_precondition() } else { database_error(error) }
}

impl Heat for Admin {
    type ExportFindingsStream = ClientStream<api::ListPart>;

    calls! {
        get_heat(api::GetHeatRequest) -> api::GetHeatReply = heat;
        compare(api::CompareRequest) -> api::CompareReply = comparison;
        get_heat_now(api::GetHeatNowRequest) -> api::GetHeatNowReply = heat_now;
        get_heat_curve(api::GetHeatCurveRequest) -> api::GetHeatCurveReply = heat_curve;
        get_heat_settings(api::GetHeatSettingsRequest) -> api::HeatSettings = heat_settings;
        set_heat_settings(api::HeatSettings) -> api::HeatSettings = change_heat_settings;
        get_analysis(api::GetAnalysisRequest) -> api::Analysis = get_analysis;
        analyse(api::AnalyseRequest) -> api::Analysis = request_analysis;
        list_findings(api::ListFindingsRequest) -> api::ListFindingsReply = findings;
        get_finding(api::GetFindingRequest) -> api::Finding = get_finding;
        acknowledge_finding(api::AcknowledgeFindingRequest) -> api::Finding = acknowledge_open_finding;
        record_visit(api::RecordVisitRequest) -> api::Finding = add_visit;
        export_findings(api::ExportFindingsRequest) -> Self::ExportFindingsStream = start_work_list;
        get_round(api::GetRoundRequest) -> api::Round = round;
    }
}

impl Admin {
    async fn heat(&self, request: api::GetHeatRequest) -> Result<api::GetHeatReply, Status> {
        if !request.meter.is_empty() && !request.selector.is_empty() {
            return Err(coded!(error::HeatMeterAndSelector).invalid_argument());
        }
        let state = self.read().await?.state;
        let asked = selection::selector(&state, &request.selector)?;
        let selected = self.billed_meters(&state, &request.selector)?;
        let meter = if request.meter.is_empty() { None } else { Some(self.edited_meter(&request.meter).await?) };
        let store = &mut *self.heat_store().await?;
        let unit = progress::unit(store, &request.unit).await?;
        let analysis = progress::analysis(store).await?;
        let period = period(&request, self.analysed_to(&analysis)).map_err(Message::invalid_argument)?;
        let limit = if request.limit == 0 { PLACES_MAX } else { request.limit.min(PLACES_MAX) };
        let wanted = request.offset as usize..request.offset as usize + limit as usize;
        let search = self.add_connections(store, meter.is_none() && Selection::is_search(&selected)).await;
        let (selection, conditions) = match meter {
            Some(meter) => (Selection::of_meter(store, meter).await, vec![MeterCondition::of_meter(meter)]),
            None => (
                Selection::of(store, asked.as_ref(), &selected, wanted.clone()).await,
                MeterCondition::all_of(&selected),
            ),
        };
        let selection = selection.map_err(failed)?;
        self.refuse_unknown_place(&state, asked.as_ref(), &selection).await?;
        let (page, children) = if meter.is_some() { (Vec::new(), 0) } else { selection.children(wanted) };
        let _permits = self.add_connections(store, search.is_none() && selection.is_large(&page)).await;
        let mut report = Report::new(store, &self.zone(), unit, period, asked).await.map_err(failed)?;
        report.read_sums(store, &selection, &page).await.map_err(failed)?;
        report.read_details(store, &selection, &page, conditions, meter).await.map_err(failed)?;
        let reply = report.reply(&selection, &page, page.len() == children && meter.is_none());
        let from = period.from.to_string();
        let to = period.to.to_string();
        let places_total = children as u32;
        Ok(api::GetHeatReply { from, to, places_total, analysis: Some(analysis), ..reply })
    }

    /// The day after the last analysed one; today while there is none.
    fn analysed_to(&self, analysis: &api::Analysis) -> Date {
        analysis.last_day.parse().and_then(Date::tomorrow).unwrap_or_else(|_| self.today())
    }

    /// Fails if nothing is selected because no meter has one of the asked labels.
    async fn refuse_unknown_place(
        &self,
        state: &State,
        asked: Option<&Selector>,
        selection: &Selection,
    ) -> Result<(), Status> {
        if selection.parts.is_empty() && selection.units.is_empty() {
            self.refuse_unknown_values(state, asked).await?;
        }
        Ok(())
    }

    /// Fails if no meter has one of the asked labels. A user with an area learns nothing of labels.
    async fn refuse_unknown_values(&self, state: &State, asked: Option<&Selector>) -> Result<(), Status> {
        for (label, value) in asked.into_iter().filter(|_| self.area().is_none()).flat_map(Selector::terms) {
            self.check_value(state, label, value).await?;
        }
        Ok(())
    }

    async fn add_connections(&self, store: &mut HeatStore, is_wanted: bool) -> Option<SemaphorePermit<'_>> {
        let permits = is_wanted.then(|| self.billing_permits.try_acquire_many(EXTRA_CONNECTIONS))?.ok()?;
        store.add_sessions(&self.reader, permits.num_permits()).await;
        Some(permits)
    }

    async fn get_analysis(&self, _: api::GetAnalysisRequest) -> Result<api::Analysis, Status> {
        progress::analysis(&mut *self.heat_store().await?).await
    }

    async fn get_finding(&self, request: api::GetFindingRequest) -> Result<api::Finding, Status> {
        let api::GetFindingRequest { id, unit } = request;
        self.finding(id, &unit).await
    }
}
