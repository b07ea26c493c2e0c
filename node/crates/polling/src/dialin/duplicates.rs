//! A second connection with the id of a connected DTU. It is the same DTU whose first connection has died, or another device.
//!
//! ```text
//!   the first connection, on this node or another, is probed
//!       |-- it ends, as a half-open one does under TCP keepalive --> the second takes its place
//!       |-- it stays silent for unusually long --------------------> the same
//!       `-- bytes arrive on it ------------------------------------> the second is refused
//! ```

use std::time::Duration;

use api_messages::peer::dtus_client::DtusClient;
use api_messages::peer::dtus_server::Dtus;
use api_messages::peer::{ProbeDtuReply, ProbeDtuRequest};
use cluster::Cluster;
use tokio::time::{Instant, sleep, timeout};
use tonic::{Request, Response, Status};

use super::ConnectedUnits;

const PROBE_EVERY: Duration = Duration::from_millis(250);
/// A node that does not answer within this time cannot defend its connection.
const PEER_LIMIT: Duration = Duration::from_secs(1);
/// A shorter silence is never unusual.
const USUAL_SILENCE_MIN: Duration = Duration::from_secs(10);

/// When bytes have arrived on a connection.
#[derive(Debug)]
pub(super) struct Activity {
    receptions: u64,
    last: Instant,
    longest_silence: Duration,
}

impl Activity {
    pub(super) const fn since(registered: Instant) -> Self {
        Self { receptions: 0, last: registered, longest_silence: Duration::ZERO }
    }

    pub(super) fn note_reception(&mut self, now: Instant) {
        self.receptions += 1;
        self.longest_silence = self.longest_silence.max(now - self.last);
        self.last = now;
    }

    /// Returns the number of receptions, unless the connection has been silent half as long again as ever before.
    pub(super) fn unless_overdue(&self, now: Instant) -> Option<u64> {
        let usual = (self.longest_silence * 3 / 2).max(USUAL_SILENCE_MIN);
        (now - self.last <= usual).then_some(self.receptions)
    }
}

/// Waits until it is known whether the DTU `id` has a live connection. Without a `cluster`, only this node's connections count.
pub(super) async fn has_live_connection(units: &ConnectedUnits, cluster: Option<&Cluster>, id: &str) -> bool {
    let Some(first) = probe(units, cluster, id).await else { return false };
    loop {
        sleep(PROBE_EVERY).await;
        match probe(units, cluster, id).await {
            None => return false,
            Some(receptions) if receptions != first => return true,
            Some(_) => {}
        }
    }
}

/// Returns the number of receptions on the connection of the DTU `id`, if it has one that is not overdue.
async fn probe(units: &ConnectedUnits, cluster: Option<&Cluster>, id: &str) -> Option<u64> {
    if let Some(receptions) = units.probe(id) {
        return Some(receptions);
    }
    let cluster = cluster?;
    let line = units.lines.borrow().get(id).copied()?;
    let node = cluster.state().state.presence.of(line).map(|present| present.node);
    let mut client = DtusClient::new(cluster.peer(node.filter(|node| *node != cluster.node())?).ok()?);
    let reply = timeout(PEER_LIMIT, client.probe(ProbeDtuRequest { id: id.to_owned() })).await;
    reply.ok()?.ok()?.into_inner().receptions
}

impl Dtus for ConnectedUnits {
    async fn probe(&self, request: Request<ProbeDtuRequest>) -> Result<Response<ProbeDtuReply>, Status> {
        Ok(Response::new(ProbeDtuReply { receptions: Self::probe(self, &request.into_inner().id) }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_connection_is_overdue_by_its_own_longest_silence() {
        let registered = Instant::now();
        let after = |seconds| registered + Duration::from_secs(seconds);
        let mut activity = Activity::since(registered);
        assert_eq!([10, 11].map(|now| activity.unless_overdue(after(now))), [Some(0), None]);
        activity.note_reception(after(60));
        activity.note_reception(after(61));
        assert_eq!([151, 152].map(|now| activity.unless_overdue(after(now))), [Some(2), None]);
    }
}
