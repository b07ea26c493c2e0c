//! Asks the leader to store all that the cluster has accepted so far.

use std::time::Duration;

use api_messages::peer::FlushRequest;
use api_messages::peer::flusher_client::FlusherClient;
use base::clock::millis;
use message_codes::coded;
use message_codes::{Message, error};
use metering_model::meter::NodeId;
use tokio::time::{Instant, sleep, timeout};
use tonic::Status;

use super::Cluster;

/// How long a flush may take. It leaves a third of an API call's time for the work that follows.
const LIMIT: Duration = Duration::from_secs(20);
/// While no leader writes.
const RETRY_PAUSE: Duration = Duration::from_millis(50);

impl Cluster {
    /// Returns once the database has all that the running nodes accepted before this call. Returns the members that are down. It waits for
    /// an election and for the first tables, but not for a database that is known to be away.
    pub async fn flush(&self) -> Result<Vec<NodeId>, Message> {
        if self.config.mysql.endpoints.is_empty() {
            return Err(coded!(error::NoDatabase));
        }
        let deadline = Instant::now() + LIMIT;
        loop {
            let status = match self.ask_to_flush(deadline.saturating_duration_since(Instant::now())).await {
                Ok(nodes_down) => return Ok(nodes_down),
                Err(status) => status,
            };
            let message = Message::from(&status);
            if message.code == error::FlushIncomplete::CODE {
                return Err(message);
            } else if Instant::now() >= deadline {
                return Err(coded!(error::FlushIncomplete { error: status.message() }));
            }
            sleep(RETRY_PAUSE).await;
        }
    }

    /// Flushes for work that goes on in any case, and has checks of its own.
    pub async fn try_flush(&self) {
        if let Err(error) = self.flush().await {
            tracing::debug!(%error, "going on without a flush");
        }
    }

    async fn ask_to_flush(&self, limit: Duration) -> Result<Vec<NodeId>, Status> {
        let mut leadership = self.leadership();
        let before = *leadership.borrow_and_update();
        let peer = self.leader().and_then(|leader| self.peer(leader));
        let mut client = FlusherClient::new(peer.map_err(|error| Status::aborted(error.to_string()))?);
        let call = client.flush(FlushRequest { limit_ms: millis(limit) });
        tokio::select! {
            reply = timeout(limit + self.config.raft.connect_timeout, call) => {
                let reply = reply.map_err(|_| Status::aborted("the leader does not answer"))??;
                Ok(reply.into_inner().nodes_down.into_iter().map(NodeId).collect())
            }
            _ = leadership.wait_for(|now| *now != before) => Err(Status::aborted("another leader is elected")),
        }
    }
}
