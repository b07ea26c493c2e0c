//! Adds up packs on a thread of its own, while the server reads the next ones.

use std::ops::Range;

use prost::Message as _;
use tokio::sync::mpsc;
use tokio::task::{JoinHandle, spawn_blocking};

use super::block_counts::BlockCounts;
use super::selection::Selection;
use super::selection_rows::SelectionRows;
use crate::outcome_counts::OutcomeCounts;
use crate::packs::Pack;
use crate::query::{Group, is_by};
use reading_store::PlantZone;

/// The most parts that wait for the worker. Each takes up to a few MB.
const WAITING_PARTS: usize = 4;

#[derive(Debug)]
pub enum Part {
    /// The selection of the next block, which begins with this part.
    Block(SelectionRows),
    /// Packs of the current block, encoded, and in the order of their times.
    Packs(Vec<(Range<u64>, Vec<u8>)>),
}

/// A handle to the thread that adds up packs. The thread ends when the handle is dropped.
#[derive(Debug)]
pub struct Worker {
    parts: mpsc::Sender<Part>,
    counts: JoinHandle<Option<OutcomeCounts>>,
}

impl Worker {
    pub fn start(counts: OutcomeCounts, by: Vec<Group>, zone: PlantZone) -> Self {
        let (parts, waiting) = mpsc::channel(WAITING_PARTS);
        Self { parts, counts: spawn_blocking(move || add_up(waiting, counts, &by, &zone)) }
    }

    /// Returns whether the worker has given up: there are too many groups, or a part was not as expected.
    pub fn has_stopped(&self) -> bool {
        self.parts.is_closed()
    }

    pub async fn add(&self, part: Part) {
        // If it has stopped, its result says why.
        let _ = self.parts.send(part).await;
    }

    /// Waits for the worker, and returns its counts; `None` if a part was not as expected.
    pub async fn finish(self) -> Option<OutcomeCounts> {
        drop(self.parts);
        self.counts.await.ok()?
    }
}

fn add_up(
    mut parts: mpsc::Receiver<Part>,
    mut all: OutcomeCounts,
    by: &[Group],
    zone: &PlantZone,
) -> Option<OutcomeCounts> {
    let is_by_time = is_by(by, &["hour", "day"]);
    let mut next = parts.blocking_recv();
    while let Some(Part::Block(rows)) = next.filter(|_| !all.is_over_limit()) {
        let mut counts = BlockCounts::new(by, Selection::of(&rows)?);
        next = parts.blocking_recv();
        while let Some(Part::Packs(packs)) = &next {
            for (time, pack) in packs {
                counts.add(&Pack::decode(pack.as_slice()).ok()?, time);
                if is_by_time {
                    counts.flush(&mut all, time.start, zone);
                }
                if all.is_over_limit() {
                    return Some(all);
                }
            }
            next = parts.blocking_recv();
        }
        counts.flush(&mut all, 0, zone);
    }
    Some(all)
}
