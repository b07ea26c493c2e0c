//! A node for tests: it gives prepared answers over a real connection.

use std::sync::Arc;

use api_messages::admin as api;
use api_messages::admin::cluster_server::{Cluster, ClusterServer};
use api_messages::admin::commands_server::{Commands, CommandsServer};
use api_messages::admin::readings_server::{Readings, ReadingsServer};
use futures::stream::{self, BoxStream};
use plant_state::access::Secret;
use security::tls::testing;
use tokio_util::sync::CancellationToken;
use tonic::service::Routes;
use tonic::{Request, Response, Status};

use super::contexts::{Context, Login};

type Answers<T> = BoxStream<'static, Result<T, Status>>;

#[derive(Clone, Default)]
pub struct FakeNode {
    pub has_no_leader: bool,
    /// The error of every submitted command; `None`: it is accepted.
    pub submit_error: Option<Status>,
    /// What a watcher of a command gets, in this order.
    pub command_changes: Vec<Result<api::Command, Status>>,
    /// What an export gets, in this order.
    pub export_parts: Vec<Result<api::ExportPart, Status>>,
}

impl FakeNode {
    /// Serves until the test ends. Returns the node's address.
    pub async fn serve(self) -> String {
        let fake = Arc::new(self);
        let routes = Routes::new(ClusterServer::from_arc(Arc::clone(&fake)))
            .add_service(CommandsServer::from_arc(Arc::clone(&fake)))
            .add_service(ReadingsServer::from_arc(fake));
        testing::serve(1, routes.into_axum_router(), CancellationToken::new()).await
    }
}

/// A login with which these nodes are trusted.
pub fn login(addresses: impl IntoIterator<Item = String>) -> Login {
    let context = Context {
        at: Vec::new(),
        cluster: testing::CLUSTER.to_owned(),
        user: "li".to_owned(),
        token: Secret::default(),
        authority: testing::authority().certificate.clone(),
    };
    Login::of(context, addresses.into_iter().collect())
}

fn no_answer<T>() -> Result<Response<T>, Status> {
    Err(Status::unimplemented("no answer was prepared"))
}

impl Cluster for FakeNode {
    type WatchStatusStream = Answers<api::StatusReply>;

    async fn status(&self, _: Request<api::StatusRequest>) -> Result<Response<api::StatusReply>, Status> {
        let status = super::testing::status();
        let leader = if self.has_no_leader { 0 } else { status.leader };
        Ok(Response::new(api::StatusReply { leader, ..status }))
    }
    async fn watch_status(
        &self,
        _: Request<api::WatchStatusRequest>,
    ) -> Result<Response<Self::WatchStatusStream>, Status> {
        no_answer()
    }
    async fn drain(&self, _: Request<api::DrainRequest>) -> Result<Response<api::DrainReply>, Status> {
        no_answer()
    }
    async fn resume(&self, _: Request<api::ResumeRequest>) -> Result<Response<api::ResumeReply>, Status> {
        no_answer()
    }
    async fn remove(&self, _: Request<api::RemoveRequest>) -> Result<Response<api::RemoveReply>, Status> {
        no_answer()
    }
    async fn transfer_leader(
        &self,
        _: Request<api::TransferLeaderRequest>,
    ) -> Result<Response<api::TransferLeaderReply>, Status> {
        no_answer()
    }
}

impl Commands for FakeNode {
    type WatchStream = Answers<api::Command>;

    async fn submit(&self, request: Request<api::SubmitCommandRequest>) -> Result<Response<api::Command>, Status> {
        let key = request.into_inner().key;
        let queued = api::Command { id: 7, key, state: "queued".to_owned(), ..Default::default() };
        self.submit_error.clone().map_or(Ok(Response::new(queued)), Err)
    }
    async fn get(&self, _: Request<api::GetCommandRequest>) -> Result<Response<api::Command>, Status> {
        no_answer()
    }
    async fn list(&self, _: Request<api::ListCommandsRequest>) -> Result<Response<api::ListCommandsReply>, Status> {
        no_answer()
    }
    async fn cancel(&self, _: Request<api::CancelCommandRequest>) -> Result<Response<api::Command>, Status> {
        no_answer()
    }
    async fn submit_batch(
        &self,
        _: Request<api::SubmitBatchRequest>,
    ) -> Result<Response<api::SubmitBatchReply>, Status> {
        no_answer()
    }
    async fn get_batch(&self, _: Request<api::GetBatchRequest>) -> Result<Response<api::Batch>, Status> {
        no_answer()
    }
    async fn list_batches(
        &self,
        _: Request<api::ListBatchesRequest>,
    ) -> Result<Response<api::ListBatchesReply>, Status> {
        no_answer()
    }
    async fn list_submissions(
        &self,
        _: Request<api::ListSubmissionsRequest>,
    ) -> Result<Response<api::ListSubmissionsReply>, Status> {
        no_answer()
    }
    async fn get_valve_rules(
        &self,
        _: Request<api::GetValveRulesRequest>,
    ) -> Result<Response<api::ValveRules>, Status> {
        no_answer()
    }
    async fn set_valve_rules(
        &self,
        _: Request<api::SetValveRulesRequest>,
    ) -> Result<Response<api::ValveRules>, Status> {
        no_answer()
    }
    async fn control_batch(&self, _: Request<api::ControlBatchRequest>) -> Result<Response<api::Batch>, Status> {
        no_answer()
    }
    async fn watch(&self, _: Request<api::WatchCommandRequest>) -> Result<Response<Self::WatchStream>, Status> {
        Ok(Response::new(Box::pin(stream::iter(self.command_changes.clone()))))
    }
}

impl Readings for FakeNode {
    type WatchStream = Answers<api::Reading>;
    type ExportStream = Answers<api::ExportPart>;
    type ExportParquetStream = Answers<api::ListPart>;

    async fn list(&self, _: Request<api::ListReadingsRequest>) -> Result<Response<api::ListReadingsReply>, Status> {
        no_answer()
    }
    async fn feed(&self, _: Request<api::FeedRequest>) -> Result<Response<api::FeedPage>, Status> {
        no_answer()
    }
    async fn series(&self, _: Request<api::SeriesRequest>) -> Result<Response<api::SeriesReply>, Status> {
        no_answer()
    }
    type RedecodeStream = stream::Empty<Result<api::RedecodedMeter, Status>>;
    async fn redecode(&self, _: Request<api::RedecodeRequest>) -> Result<Response<Self::RedecodeStream>, Status> {
        no_answer()
    }
    async fn explain(&self, _: Request<api::ExplainRequest>) -> Result<Response<api::ExplainReply>, Status> {
        no_answer()
    }
    async fn watch(&self, _: Request<api::WatchReadingsRequest>) -> Result<Response<Self::WatchStream>, Status> {
        no_answer()
    }
    async fn export_parquet(
        &self,
        _: Request<api::ExportReadingsRequest>,
    ) -> Result<Response<Self::ExportParquetStream>, Status> {
        no_answer()
    }
    async fn export(&self, _: Request<api::ExportReadingsRequest>) -> Result<Response<Self::ExportStream>, Status> {
        Ok(Response::new(Box::pin(stream::iter(self.export_parts.clone()))))
    }
}
