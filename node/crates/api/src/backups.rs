//! Backups that an administrator takes while the cluster runs.

use std::io::{self, BufWriter, Write};
use std::sync::Arc;

use base::clock::cluster_now;
use control::backup::file::Backup;
use protocol::api::admin as api;
use protocol::api::admin::backups_server::Backups;
use protocol::coded;
use tokio::runtime::Handle;
use tonic::{Request, Response, Status};

use super::client_stream::{ClientStream, StreamSender};
use super::errors::database_error;
use super::{Admin, run_blocking};

const PART_BYTES: usize = 1 << 20;
const PARTS_QUEUED: usize = 4;

impl Backups for Admin {
    type CreateStream = ClientStream<api::BackupPart>;

    async fn create(&self, request: Request<api::CreateBackupRequest>) -> Result<Response<Self::CreateStream>, Status> {
        if let Some(area) = self.area() {
            return Err(coded!(error::BackupOutsideArea { area }).permission_denied());
        }
        // No key leaves the cluster without an entry in the audit log.
        self.record(coded!(act::BackupCreated), None).await?;
        self.cluster.try_flush().await;
        let backup = Backup::of(&self.read().await?, cluster_now()).for_file(request.get_ref().is_encrypted);
        let (config, runtime) = (Arc::clone(&self.config), Handle::current());
        Ok(Response::new(self.stream(None, PARTS_QUEUED, self.config.admin.export_patience, move |sender| {
            run_blocking(move || {
                let mut out = BufWriter::with_capacity(PART_BYTES, Parts { sender, runtime });
                let written = backup.write_with(&config.mysql, &mut out).and_then(|()| out.flush());
                written.map_err(|error| {
                    error.downcast().map_or_else(|other| Status::internal(other.to_string()), database_error)
                })
            })
        })))
    }
}

/// Sends what is written to it, and blocks while the client is behind.
struct Parts {
    sender: Arc<StreamSender<api::BackupPart>>,
    runtime: Handle,
}

impl Write for Parts {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        let part = bytes.get(..PART_BYTES).unwrap_or(bytes);
        let sent = self.runtime.block_on(self.sender.send(api::BackupPart { data: part.to_vec() }));
        sent.map(|()| part.len()).map_err(|_| io::ErrorKind::BrokenPipe.into())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}
