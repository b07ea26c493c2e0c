//! Backups that an administrator takes while the cluster runs, and their recovery key.

use std::io::{self, BufWriter, Write};
use std::sync::Arc;
use std::time::Duration;

use api_messages::admin as api;
use api_messages::admin::backups_server::Backups;
use base::clock::cluster_now;
use cluster::Applied;
use control::backup::encryption::encrypt;
use control::backup::file::{Backup, Head};
use control::backup::recovery_key::{self, Key};
use message_codes::coded;
use plant_state::Entry;
use plant_state::recovery_key::RecoveryKeyChange;
use tokio::runtime::Handle;
use tonic::{Request, Response, Status};

use super::client_stream::{ClientStream, StreamSender};
use super::errors::database_error;
use super::{Admin, run_blocking};

const PART_BYTES: usize = 1 << 20;
const PARTS_QUEUED: usize = 4;
/// For a cluster that has just started to make its recovery key.
const KEY_LIMIT: Duration = Duration::from_secs(5);

impl Backups for Admin {
    type CreateStream = ClientStream<api::BackupPart>;

    calls! {
        reveal_recovery_key(api::RevealRecoveryKeyRequest) -> api::RevealRecoveryKeyReply = reveal_recovery_key;
        confirm_recovery_key(api::ConfirmRecoveryKeyRequest) -> api::ConfirmRecoveryKeyReply = confirm_recovery_key;
    }

    async fn create(&self, request: Request<api::CreateBackupRequest>) -> Result<Response<Self::CreateStream>, Status> {
        let api::CreateBackupRequest { is_encrypted, without_database } = request.into_inner();
        let key = self.recovery_key().await?;
        // No key leaves the cluster without an entry in the audit log.
        self.record(coded!(act::BackupCreated), None).await?;
        self.cluster.try_flush().await;
        let backup = Backup::of(&self.read().await?, cluster_now());
        let (config, runtime) = (Arc::clone(&self.config), Handle::current());
        Ok(Response::new(self.stream(None, PARTS_QUEUED, self.config.admin.export_patience, move |sender| {
            run_blocking(move || {
                let mut head = Head::of(&config, &backup.state);
                head.has_database &= !without_database;
                let fill = |out: &mut dyn Write| backup.write_with(&head, &config.mysql, out);
                let mut out = BufWriter::with_capacity(PART_BYTES, Parts { sender, runtime });
                let written = if is_encrypted { fill(&mut out) } else { encrypt(&mut out, &key.secret.0, fill) };
                written.and_then(|()| out.flush()).map_err(|error| {
                    error.downcast().map_or_else(|other| Status::internal(other.to_string()), database_error)
                })
            })
        })))
    }
}

impl Admin {
    async fn reveal_recovery_key(
        &self,
        _: api::RevealRecoveryKeyRequest,
    ) -> Result<api::RevealRecoveryKeyReply, Status> {
        let Key { secret, is_provisional } = self.recovery_key().await?;
        self.record(coded!(act::RecoveryKeyRevealed), None).await?;
        Ok(api::RevealRecoveryKeyReply { recovery_key: secret.0, is_provisional })
    }

    async fn confirm_recovery_key(
        &self,
        request: api::ConfirmRecoveryKeyRequest,
    ) -> Result<api::ConfirmRecoveryKeyReply, Status> {
        let key = self.recovery_key().await?;
        if !recovery_key::passphrases_in(&request.recovery_key).contains(&key.secret.0) {
            return Err(coded!(error::RecoveryKeyWrong).invalid_argument());
        }
        if key.is_provisional {
            return Err(coded!(error::RecoveryKeyProvisional).failed_precondition());
        }
        // A copy of a configured passphrase says nothing of the cluster's key.
        if self.config.backup.passphrase.get().is_none() {
            self.propose(Entry::ChangeRecoveryKey { change: RecoveryKeyChange::Confirm }).await?;
        }
        Ok(api::ConfirmRecoveryKeyReply {})
    }

    /// Returns what encrypts this node's backups, to a caller who may see the whole plant.
    async fn recovery_key(&self) -> Result<Key, Status> {
        if let Some(area) = self.area() {
            return Err(coded!(error::BackupOutsideArea { area }).permission_denied());
        }
        self.read().await?;
        let mut applied = self.cluster.applied();
        let has_key = |applied: &Applied| recovery_key::current(&self.config, &applied.state).is_some();
        // Without a key, the error below says so.
        let _ = tokio::time::timeout(KEY_LIMIT, applied.wait_for(has_key)).await;
        let state = self.cluster.state().state;
        // A file with this key may be restored on this machine at once.
        if let Err(error) = recovery_key::keep(&self.config, &state) {
            tracing::debug!(%error, "the recovery key is not kept on this machine");
        }
        recovery_key::current(&self.config, &state).ok_or_else(|| coded!(error::RecoveryKeyPending).unavailable())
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
