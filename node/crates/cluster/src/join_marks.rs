//! A server of the fleet loses its tag `hearth-unjoined-..` before its node is admitted. So the tag proves that the server has no
//! readings, even to a cluster that was started from an older copy of its data directories.

use std::collections::BTreeSet;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use base::clock::cluster_now;
use base::config;
use cloud::OpenStack;
use plant_state::State;
use tonic::Status;

/// The join tokens whose servers have lost the tag. A slow cloud may answer after the newcomer has stopped waiting, and asked again.
#[derive(Debug, Clone, Default)]
pub(super) struct JoinMarks(Arc<Mutex<BTreeSet<u64>>>);

impl JoinMarks {
    /// Succeeds at once if `token` is for no machine, or will be refused anyway.
    pub(super) async fn mark(&self, state: &State, settings: &config::Cloud, token: u64) -> Result<(), Status> {
        let valid = state.access.join_tokens.get(&token).filter(|it| it.uses_left > 0 && it.expires_at > cluster_now());
        let machine = valid.and_then(|token| token.machine()).filter(|machine| state.fleet.is_wanted(machine));
        let Some(machine) = machine else { return Ok(()) };
        self.lock().retain(|marked| state.access.join_tokens.contains_key(marked));
        if self.lock().contains(&token) {
            return Ok(());
        }
        let refused = |why: &str| Status::unavailable(format!("machine {machine} cannot join yet: {why}"));
        let cloud = OpenStack::new(settings, &state.membership.cluster_id);
        let cloud = cloud.ok_or_else(|| refused("this node has no cloud.clouds_file"))?;
        let (marks, name) = (self.clone(), machine.to_owned());
        let marking = tokio::spawn(async move { cloud.mark_joined(&name).await.map(|()| marks.lock().insert(token)) });
        let marked = marking.await.map_err(|error| refused(&error.to_string()))?;
        marked.map(drop).map_err(|error| refused(&error.to_string()))
    }

    fn lock(&self) -> MutexGuard<'_, BTreeSet<u64>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}
