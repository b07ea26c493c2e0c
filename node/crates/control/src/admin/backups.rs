//! Backups that an administrator takes while the cluster runs.

use base::clock::cluster_now;
use protocol::api::admin as api;
use protocol::api::admin::backups_server::Backups;
use protocol::coded;
use tonic::{Request, Response, Status};

use super::client_stream::ClientStream;
use super::{Admin, run_blocking};
use crate::backup::file::Backup;

const PART_BYTES: usize = 1 << 20;
const PARTS_QUEUED: usize = 4;

#[tonic::async_trait]
impl Backups for Admin {
    type CreateStream = ClientStream<api::BackupPart>;

    async fn create(&self, _: Request<api::CreateBackupRequest>) -> Result<Response<Self::CreateStream>, Status> {
        if let Some(area) = self.area() {
            return Err(coded!(error::BackupOutsideArea { area }).permission_denied());
        }
        // No key leaves the cluster without an entry in the audit log.
        self.record(coded!(act::BackupCreated), None).await?;
        let backup = Backup::of(&self.read().await?, cluster_now());
        let bytes = run_blocking(move || backup.encode().map_err(|error| Status::internal(error.to_string()))).await?;
        Ok(Response::new(self.stream(None, PARTS_QUEUED, self.config.admin.export_patience, async move |sender| {
            for part in bytes.chunks(PART_BYTES) {
                if sender.send(api::BackupPart { data: part.to_vec() }).await.is_err() {
                    break;
                }
            }
            Ok(())
        })))
    }
}
