//! The service Heat. It reads what the leader's [analysis](consumption::analysis) has stored.

mod figures;
mod findings;
mod progress;
mod sources;
mod work_list;

use mysql::DatabaseError;
use protocol::api::admin as api;
use protocol::api::admin::heat_server::Heat;
use protocol::coded;
use tonic::{Request, Response, Status};

use super::Admin;
use super::client_stream::ClientStream;
use super::errors::database_error;

type Answer<T> = Result<Response<T>, Status>;

fn failed(error: DatabaseError) -> Status {
    if error.is_missing_table() { coded!(error::HeatNotReady).failed_precondition() } else { database_error(error) }
}

impl Heat for Admin {
    type ExportFindingsStream = ClientStream<api::ListPart>;

    async fn get_heat(&self, request: Request<api::GetHeatRequest>) -> Answer<api::GetHeatReply> {
        self.with_timeout(self.heat(request.into_inner())).await
    }

    async fn get_heat_settings(&self, _: Request<api::GetHeatSettingsRequest>) -> Answer<api::HeatSettings> {
        self.with_timeout(self.heat_settings()).await
    }

    async fn set_heat_settings(&self, request: Request<api::HeatSettings>) -> Answer<api::HeatSettings> {
        self.with_timeout(self.change_heat_settings(request.into_inner())).await
    }

    async fn get_analysis(&self, _: Request<api::GetAnalysisRequest>) -> Answer<api::Analysis> {
        self.with_timeout(async { progress::analysis(&mut *self.store().await?).await }).await
    }

    async fn analyse(&self, request: Request<api::AnalyseRequest>) -> Answer<api::Analysis> {
        self.with_timeout(self.request_analysis(request.into_inner())).await
    }

    async fn list_findings(&self, request: Request<api::ListFindingsRequest>) -> Answer<api::ListFindingsReply> {
        self.with_timeout(self.findings(request.into_inner())).await
    }

    async fn get_finding(&self, request: Request<api::GetFindingRequest>) -> Answer<api::Finding> {
        let api::GetFindingRequest { id, unit } = request.into_inner();
        self.with_timeout(self.finding(id, &unit)).await
    }

    async fn acknowledge_finding(&self, request: Request<api::AcknowledgeFindingRequest>) -> Answer<api::Finding> {
        self.with_timeout(self.acknowledge_open_finding(request.into_inner())).await
    }

    async fn export_findings(
        &self,
        request: Request<api::ExportFindingsRequest>,
    ) -> Answer<Self::ExportFindingsStream> {
        self.with_timeout(self.start_work_list(request.into_inner())).await
    }
}
