use protocol::api::admin as api;
use tonic::Status;

use crate::admin::Admin;
use crate::admin::client_stream::ClientStream;

impl Admin {
    pub(super) async fn start_run_export(
        &self,
        _: api::ExportRunRequest,
    ) -> Result<ClientStream<api::ListPart>, Status> {
        Err(Status::unimplemented("export"))
    }
}
