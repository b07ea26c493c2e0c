//! The tokens with which new machines join. The cluster holds only 200 join tokens, so retries must not pile them up.

use base::clock::cluster_now;
use cluster::{Cluster, ProposeError};
use plant_state::access::{AccessChange, JoinToken};
use plant_state::{Entry, State, UnixMillis};

/// Those with which a server of `machine` could still join, the oldest first.
pub fn unused(state: &State, machine: &str) -> Vec<u64> {
    let tokens = state.access.join_tokens.iter();
    let mut unused: Vec<_> =
        tokens.filter(|(_, token)| token.machine() == Some(machine) && token.uses_left > 0).collect();
    unused.sort_by_key(|(_, token)| token.created_at);
    unused.into_iter().map(|(id, _)| *id).collect()
}

/// Those to remove before `machine` gets another one. Its newest stays: a request that timed out may yet make a server.
pub fn obsolete(state: &State, machine: &str, now: UnixMillis) -> Vec<u64> {
    let mut older = unused(state, machine);
    older.pop();
    let has_expired = |token: &JoinToken| token.machine().is_some() && token.expires_at <= now;
    let tokens = state.access.join_tokens.iter();
    tokens.filter(|(id, token)| older.contains(id) || has_expired(token)).map(|(id, _)| *id).collect()
}

pub async fn remove(cluster: &Cluster, tokens: Vec<u64>) -> Result<(), ProposeError> {
    for id in tokens {
        cluster.propose(Entry::ChangeAccess { at: cluster_now(), change: AccessChange::RemoveToken(id) }).await?;
    }
    Ok(())
}
