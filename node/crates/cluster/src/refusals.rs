//! Who was refused what, for the record. Equal refusals are counted together and written a few seconds later, so that nobody can
//! fill the log with them.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use base::clock::cluster_now;
use raft_store::state::Entry;
use raft_store::state::record::{Act, RecordedAct};
use security::caller::Caller;
use tokio_util::sync::CancellationToken;

use super::{Cluster, ProposeError};

const WRITTEN_EVERY: Duration = Duration::from_secs(2);
/// Different refusals that wait to be written; further ones are counted together.
const WAITING_MAX: usize = 500;
/// Longer texts are cut off, characters.
const TEXT_MAX: usize = 500;
/// What these are called.
const OTHERS: &str = "many other things";

/// Clones share what waits.
#[derive(Debug, Clone, Default)]
pub struct Refusals {
    waiting: Arc<Mutex<HashMap<Refusal, u32>>>,
}

#[derive(Debug, Clone, PartialEq, Eq, Hash)]
struct Refusal {
    by: String,
    from: String,
    what: String,
    why: String,
}

impl Refusals {
    /// `what` he wanted, and `why` he may not.
    pub fn note(&self, caller: &Caller, what: &str, why: &str) {
        let by = caller.user().map(|user| user.name.clone()).unwrap_or_default();
        let from = caller.address.map(|address| address.ip().to_string()).unwrap_or_default();
        let mut waiting = self.waiting.lock().unwrap_or_else(PoisonError::into_inner);
        let short = |text: &str| text.chars().take(TEXT_MAX).collect::<String>();
        let mut refusal = Refusal { by, from, what: short(what), why: short(why) };
        if waiting.len() >= WAITING_MAX && !waiting.contains_key(&refusal) {
            let [by, from, why] = Default::default();
            refusal = Refusal { by, from, what: OTHERS.to_owned(), why };
        }
        let times = waiting.entry(refusal).or_default();
        *times = times.saturating_add(1);
    }

    /// Writes them into the log until `stop`.
    pub async fn record(self, cluster: Cluster, stop: CancellationToken) {
        loop {
            tokio::select! {
                () = stop.cancelled() => return,
                () = tokio::time::sleep(WRITTEN_EVERY) => {}
            }
            let waiting = std::mem::take(&mut *self.waiting.lock().unwrap_or_else(PoisonError::into_inner));
            if waiting.is_empty() {
                continue;
            }
            let act = |(refusal, times): (&Refusal, &u32)| {
                let Refusal { by, from, what, why } = refusal.clone();
                let act = Act { by, from, what, reason: String::new() };
                RecordedAct { at: cluster_now(), act, is_done: false, result: why, times: *times }
            };
            let acts = waiting.iter().map(act).collect();
            if let Err(error) = cluster.propose(Entry::RecordActs { acts }).await {
                tracing::debug!(%error, "refusals are not recorded yet");
                if matches!(error, ProposeError::Refused(_)) {
                    continue;
                }
                let mut again = self.waiting.lock().unwrap_or_else(PoisonError::into_inner);
                for (refusal, times) in waiting {
                    *again.entry(refusal).or_default() += times;
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn refusals_of_everything_by_everybody_take_a_bounded_memory_and_are_all_counted() {
        let refusals = Refusals::default();
        for number in 0..10_000 {
            refusals.note(&Caller::default(), &number.to_string(), "no");
        }
        let waiting = refusals.waiting.lock().expect("free");
        assert_eq!((waiting.len(), waiting.values().sum::<u32>()), (WAITING_MAX + 1, 10_000));
    }
}
