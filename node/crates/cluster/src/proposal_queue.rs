//! Proposals that wait together are written to the log together: with one write to the disk, and one message to each follower.
//!
//! ```text
//!   propose --+
//!   propose --+--> queue --> all that wait, while the log takes the ones before --> log --> an answer to each
//!   propose --+
//! ```

use std::sync::Arc;
use std::time::Duration;

use futures::StreamExt as _;
use openraft::errors::ClientWriteError;
use openraft::raft::WriteOption;
use plant_state::{Entry, Reply};
use raft_store::Raft;
use raft_store::runtime::{spawn, timeout};
use tokio::sync::{Semaphore, mpsc, oneshot};

use super::ProposeError;

/// Proposals that wait, at most; further ones wait for a place.
const QUEUE: usize = 4_096;
/// The most proposals that are written together.
const TOGETHER: usize = 256;
/// So many writes are under way at once: while one is on its way to the followers, the next ones gather.
const WRITES: usize = 2;

type Answer = oneshot::Sender<Result<(Reply, u64), ProposeError>>;

/// Clones share the queue. It ends with the last of them.
#[derive(Debug, Clone)]
pub(super) struct ProposalQueue {
    waiting: mpsc::Sender<(Entry, Answer)>,
}

impl ProposalQueue {
    /// `limit` is how long those who propose wait for an answer.
    pub(super) fn start(raft: Raft, limit: Duration) -> Self {
        let (waiting, queue) = mpsc::channel(QUEUE);
        spawn(write(raft, queue, limit));
        Self { waiting }
    }

    /// Returns the result of applying the entry, and its index.
    pub(super) async fn propose(&self, entry: Entry) -> Result<(Reply, u64), ProposeError> {
        let stopped = || ProposeError::Unknown("the consensus has stopped".to_owned());
        let (answer, answered) = oneshot::channel();
        self.waiting.send((entry, answer)).await.map_err(|_| stopped())?;
        // The answer is given up when the write has taken longer than its limit.
        answered.await.unwrap_or_else(|_| Err(ProposeError::Unknown("not committed in time".to_owned())))
    }
}

async fn write(raft: Raft, mut queue: mpsc::Receiver<(Entry, Answer)>, limit: Duration) {
    let (writes, mut together) = (Arc::new(Semaphore::new(WRITES)), Vec::with_capacity(TOGETHER));
    while queue.recv_many(&mut together, TOGETHER).await > 0 {
        let Ok(write) = Arc::clone(&writes).acquire_owned().await else { return };
        while together.len() < TOGETHER
            && let Ok(next) = queue.try_recv()
        {
            together.push(next);
        }
        // Whoever has stopped waiting was told so, and may have proposed it again.
        together.retain(|(_, answer)| !answer.is_closed());
        if together.is_empty() {
            continue;
        }
        let (entries, answers): (Vec<Entry>, Vec<Answer>) = together.drain(..).unzip();
        match raft.client_write_many(entries, WriteOption::default()).await {
            Ok(mut results) => {
                let answer_all = async move {
                    for answer in answers {
                        let result = match results.next().await {
                            Some(Ok(Ok(written))) => Ok((written.response, written.log_id.index)),
                            Some(Ok(Err(ClientWriteError::ForwardToLeader(_)))) => {
                                Err(ProposeError::NoLeader("this node does not lead".to_owned()))
                            }
                            Some(Ok(Err(error))) => Err(ProposeError::Unknown(error.to_string())),
                            Some(Err(error)) => Err(ProposeError::Unknown(error.to_string())),
                            None => Err(ProposeError::Unknown("the consensus has stopped".to_owned())),
                        };
                        // Whoever proposed it may have stopped waiting.
                        let _ = answer.send(result);
                    }
                };
                spawn(async move {
                    // A write that no majority confirms does not hold up the others for longer.
                    let _ = timeout(limit, answer_all).await;
                    drop(write);
                });
            }
            Err(error) => {
                let error = ProposeError::Unknown(error.to_string());
                answers.into_iter().for_each(|answer| drop(answer.send(Err(error.clone()))));
            }
        }
    }
}
