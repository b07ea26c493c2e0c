//! Who was refused what, for the record. Equal refusals are counted together and written a few seconds later, so that nobody can
//! fill the log with them.

use std::collections::HashMap;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use base::clock::cluster_now;
use message_codes::Message;
use plant_state::Entry;
use plant_state::record::{Act, RecordedAct, shortened};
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
    /// By user, address, and the two texts.
    waiting: Arc<Mutex<HashMap<[String; 4], RecordedAct>>>,
    /// Held while some are on their way into the log.
    recording: Arc<tokio::sync::Mutex<()>>,
}

impl Refusals {
    /// `what` he wanted, and `why` he may not.
    pub fn note(&self, caller: &Caller, what: &Message, why: &Message) {
        let by = caller.user().map(|user| user.name.clone()).unwrap_or_default();
        let from = caller.address.map(|address| address.ip().to_string()).unwrap_or_default();
        let [what, result] = [what, why].map(|text| shortened(text.clone(), TEXT_MAX));
        let act = Act { by, from, what, reason: String::new() };
        self.count(RecordedAct { at: cluster_now(), act, is_done: false, result, times: 1 });
    }

    fn count(&self, mut refusal: RecordedAct) {
        let key = |RecordedAct { act, result, .. }: &RecordedAct| {
            [&act.by, &act.from, &act.what.text, &result.text].map(String::clone)
        };
        let mut waiting = self.waiting.lock().unwrap_or_else(PoisonError::into_inner);
        if waiting.len() >= WAITING_MAX && !waiting.contains_key(&key(&refusal)) {
            refusal.act = Act { what: Message::uncoded(OTHERS), ..Act::default() };
            refusal.result = Message::default();
        }
        let times = refusal.times;
        let same = waiting.entry(key(&refusal));
        same.and_modify(|same| same.times = same.times.saturating_add(times)).or_insert(refusal);
    }

    /// Writes them into the log until `stop`.
    pub async fn record(self, cluster: Cluster, stop: CancellationToken) {
        while stop.run_until_cancelled(tokio::time::sleep(WRITTEN_EVERY)).await.is_some() {
            if let Err(error) = self.record_now(&cluster).await {
                tracing::debug!(%error, "refusals are not recorded yet");
            }
        }
    }

    /// Returns once all that were counted so far are in the log.
    pub async fn record_now(&self, cluster: &Cluster) -> Result<(), ProposeError> {
        // In a task of its own, so that a caller who gives up loses none of them.
        let task = tokio::spawn(self.clone().propose_waiting(cluster.clone()));
        task.await.map_err(|error| ProposeError::Unknown(error.to_string()))?
    }

    async fn propose_waiting(self, cluster: Cluster) -> Result<(), ProposeError> {
        let _turn = self.recording.lock().await;
        let waiting = std::mem::take(&mut *self.waiting.lock().unwrap_or_else(PoisonError::into_inner));
        if waiting.is_empty() {
            return Ok(());
        }
        match cluster.propose(Entry::RecordActs { acts: waiting.values().cloned().collect() }).await {
            Ok(_) | Err(ProposeError::Refused(_)) => Ok(()),
            Err(error) => {
                waiting.into_values().for_each(|refusal| self.count(refusal));
                Err(error)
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
            refusals.note(&Caller::default(), &Message::uncoded(number.to_string()), &Message::uncoded("no"));
        }
        let waiting = refusals.waiting.lock().expect("free");
        assert_eq!((waiting.len(), waiting.values().map(|act| act.times).sum::<u32>()), (WAITING_MAX + 1, 10_000));
    }
}
