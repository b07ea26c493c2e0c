use protocol::api::admin as api;
use tonic::Status;

use crate::admin::Admin;

impl Admin {
    pub(super) async fn import_billing_file(&self, _: api::ImportFileRequest) -> Result<api::ImportFileReply, Status> {
        Err(Status::unimplemented("import"))
    }
}
