//! Looks at a sample of the meters for when its reading can first be seen in the database.
//!
//! ```text
//!   the meter answers           row committed
//!   |------- looks ----x----x----x----|----x seen: first sight
//!                           every LOOK_EVERY, or AGE_PART of the answer's age where that is longer
//! ```
//!
//! What is told is the moment the answer to the look was here: later than the commit by the time from look to look and the
//! look itself, never earlier. Old answers are looked at less often, so that a database that lags is not asked ever more.
//!
//! An answer is looked for during [`GIVE_UP`] at most; readings not seen until then are told as unseen.

use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde::Serialize;
use tokio::sync::mpsc::UnboundedReceiver;
use tokio::time::{Instant, MissedTickBehavior, interval};

use super::field::Announcement;
use super::plant::Plant;
use super::tables::Database;
use crate::clock::Stamp;

/// From look to look for fresh answers.
const LOOK_EVERY: Duration = Duration::from_millis(50);
/// An answer is looked for again after this part of its age: no coarser than what it would tell.
const AGE_PART: u32 = 20;
/// An answer is not looked for any more.
pub const GIVE_UP: Duration = Duration::from_secs(60);

/// A row was seen.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Sight {
    /// By its number in the plant.
    pub meter: u32,
    /// Which of its readings.
    pub volume: i64,
    /// Monotonic µs.
    pub seen: i64,
}

/// How the looking itself went.
#[derive(Debug, Clone, Copy, Default, PartialEq, Serialize)]
pub struct Looks {
    /// Statements.
    pub count: u64,
    /// Time they took in all, s.
    pub took_s: f64,
    /// The longest time between the ends of two rounds of looks, ms.
    pub longest_gap_ms: u64,
}

/// What was seen.
#[derive(Debug, Default)]
pub struct Seen {
    /// Every first sight.
    pub sights: Vec<Sight>,
    /// How it went.
    pub looks: Looks,
}

/// An answer whose row was not seen yet.
struct Awaited {
    meter: u32,
    began: Instant,
    next: Instant,
}

/// Looks until the field has ended, and each answer that it announced is seen or given up. `ids`: hearth's numbers of the meters.
pub async fn run(
    plant: Plant,
    ids: Arc<[u64]>,
    url: String,
    mut announced: UnboundedReceiver<Announcement>,
) -> Result<Seen> {
    let mut database = Database::connect(&url).await?;
    // By slot, and by hearth's number.
    let (mut awaited, mut seen) = (BTreeMap::<i64, BTreeMap<u64, Awaited>>::new(), Seen::default());
    let mut tick = interval(LOOK_EVERY);
    tick.set_missed_tick_behavior(MissedTickBehavior::Delay);
    let mut ended = Instant::now();
    while !(announced.is_closed() && announced.is_empty() && awaited.is_empty()) {
        let now = tick.tick().await;
        while let Ok((meter, at)) = announced.try_recv() {
            let id = *ids.get(meter as usize).context("the field announces a meter that the plant has not")?;
            awaited.entry(plant.slot_ms(meter, at)).or_default().insert(id, Awaited { meter, began: now, next: now });
        }
        for (slot, answers) in &mut awaited {
            look(&mut database, *slot, answers, now, &mut seen).await?;
        }
        awaited.retain(|_, answers| !answers.is_empty());
        let gap = std::mem::replace(&mut ended, Instant::now()).elapsed();
        seen.looks.longest_gap_ms = seen.looks.longest_gap_ms.max(u64::try_from(gap.as_millis()).unwrap_or(u64::MAX));
    }
    Ok(seen)
}

async fn look(
    database: &mut Database,
    slot: i64,
    answers: &mut BTreeMap<u64, Awaited>,
    now: Instant,
    seen: &mut Seen,
) -> Result<()> {
    answers.retain(|_, answer| now - answer.began < GIVE_UP);
    let mut due = Vec::new();
    for (id, answer) in answers.iter_mut().filter(|(_, answer)| answer.next <= now) {
        answer.next = now + (now - answer.began) / AGE_PART;
        due.push(*id);
    }
    if due.is_empty() {
        return Ok(());
    }
    let asked = Instant::now();
    let found = database.glimpse(slot, &due).await?;
    let at = Stamp::now().mono;
    seen.looks.count += 1;
    seen.looks.took_s += asked.elapsed().as_secs_f64();
    let sight =
        |(id, volume): (u64, Option<i64>)| Some(Sight { meter: answers.remove(&id)?.meter, volume: volume?, seen: at });
    seen.sights.extend(found.into_iter().filter_map(sight));
    Ok(())
}
