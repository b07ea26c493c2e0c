//! The freezes that the database lacks, and which of them a line asks its meters for next.
//!
//! ```text
//!   MissingFreezePoller --asks the leader now and then--> WantedFreezes (by line) --> BackfillQueue (one line)
//!
//!   BackfillQueue:  month 11-01   month 10-01   day 11-20       asked, took 0.9 s --> no more for 8.1 s (a share of 10 %)
//!                      '- stored: not asked again
//!                         nothing came: asked again after the leader's next answer, backfill.attempts times
//! ```

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use base::clock::cluster_now;
use base::config::Backfill;
use base::profiles::ProfilesInForce;
use cluster::{Cluster, MissingFreeze, MissingFreezeError};
use meter_protocols::profile::Catalogue;
use metering_model::meter::{Kept, LineId, MeterId, NodeId};
use plant_state::assignment::Phase;
use plant_state::plant::schedule::Freeze;
use plant_state::registry::Meter;
use plant_state::{State, UnixMillis};
use tokio::time::Instant;

use super::millis;

/// The missing freezes of one line.
pub(super) type LineFreezes = Arc<[MissingFreeze]>;

/// The missing freezes of this node's lines, as the leader said last; clones share them.
#[derive(Debug, Clone, Default)]
pub(super) struct WantedFreezes {
    lines: Arc<Mutex<BTreeMap<LineId, LineFreezes>>>,
    version: Arc<AtomicU64>,
}

impl WantedFreezes {
    pub(super) fn of(&self, line: LineId) -> LineFreezes {
        let lines = self.lines.lock().unwrap_or_else(PoisonError::into_inner);
        lines.get(&line).cloned().unwrap_or_default()
    }

    pub(super) fn replace(&self, lines: BTreeMap<LineId, Vec<MissingFreeze>>) {
        let lines = lines.into_iter().map(|(line, missing)| (line, missing.into())).collect();
        *self.lines.lock().unwrap_or_else(PoisonError::into_inner) = lines;
        self.version.fetch_add(1, Ordering::Release);
    }

    /// Grows with every [`Self::replace`].
    pub(super) fn version(&self) -> u64 {
        self.version.load(Ordering::Acquire)
    }
}

/// Asks the leader now and then which freezes the meters of this node lack.
#[derive(Debug)]
pub(super) struct MissingFreezePoller {
    pub(super) cluster: Cluster,
    pub(super) profiles: ProfilesInForce,
    pub(super) wanted: WantedFreezes,
}

/// The meters that can be asked for their past: on which line each is, and what it keeps.
type MetersWithHistory = BTreeMap<MeterId, (LineId, Kept)>;

impl MissingFreezePoller {
    /// Asks every `backfill.ask_every`. Never ends.
    pub(super) async fn run(self) {
        loop {
            tokio::time::sleep(self.cluster.settings().get().backfill.ask_every).await;
            let config = self.cluster.settings().get();
            match self.ask(&config.backfill.within(config.mysql.readings_stay())).await {
                Ok(missing) => self.wanted.replace(missing),
                // What was known before stays.
                Err(error) => tracing::debug!(%error, "the leader did not say which freezes are missing"),
            }
        }
    }

    async fn ask(&self, settings: &Backfill) -> Result<BTreeMap<LineId, Vec<MissingFreeze>>, MissingFreezeError> {
        if settings.days == 0 {
            return Ok(BTreeMap::new());
        }
        let state = self.cluster.state().state;
        let meters = meters_with_history(&state, self.cluster.node(), &self.profiles.of(&state));
        let ids: Vec<MeterId> = meters.keys().copied().collect();
        let since = UnixMillis(cluster_now().0.saturating_sub(millis(settings.reach())));
        let mut found = BTreeMap::<LineId, Vec<MissingFreeze>>::new();
        for ids in ids.chunks(settings.meters_per_ask) {
            let missing = self.cluster.missing_freezes(ids, since).await?;
            for (line, missing) in missing.into_iter().filter_map(|missing| on_its_line(&meters, missing)) {
                found.entry(line).or_default().push(missing);
            }
        }
        Ok(found)
    }
}

/// The meters on lines of `node` that can be asked for their past.
fn meters_with_history(state: &State, node: NodeId, catalogue: &Catalogue) -> MetersWithHistory {
    let held =
        state.assignment.lines.iter().filter(|(_, held)| matches!(held.phase, Phase::Held { node: by } if by == node));
    let meters = held.flat_map(|(line, _)| state.registry.meters_of(*line).map(|meter| (*line, meter)));
    let with_history = |(line, meter): (LineId, &Meter)| {
        let kept = catalogue.keeps(&meter.address, meter.profile.as_deref()).filter(|_| meter.enabled)?;
        Some((meter.id, (line, kept)))
    };
    meters.filter_map(with_history).collect()
}

/// The missing freeze with its line, if the meter keeps such values.
fn on_its_line(meters: &MetersWithHistory, missing: MissingFreeze) -> Option<(LineId, MissingFreeze)> {
    let (line, kept) = *meters.get(&missing.meter)?;
    let is_kept = match kept {
        Kept::Days => true,
        Kept::Months => missing.freeze == Freeze::Month,
    };
    is_kept.then_some((line, missing))
}

/// How a question for a freeze ended.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum BackfillResult {
    /// The value is durable.
    Stored,
    /// No usable value came. A failure of the line counts too, or a line that fails at every such question would be
    /// asked for ever.
    Nothing,
}

/// Which missing freeze a line asks for next: months before days, the newest first.
#[derive(Debug)]
pub(super) struct BackfillQueue {
    max_attempts: u32,
    share_percent: u32,
    missing: LineFreezes,
    attempts: BTreeMap<(MeterId, u64), u32>,
    /// What was asked for since the leader's last answer. What keeps a meter from answering may be over by the next.
    asked: BTreeSet<(MeterId, u64)>,
    rests_until: Option<Instant>,
}

impl BackfillQueue {
    pub(super) fn set_settings(&mut self, settings: &Backfill) {
        let Self { max_attempts, share_percent, .. } = Self::new(settings);
        self.max_attempts = max_attempts;
        self.share_percent = share_percent;
    }

    pub(super) fn new(settings: &Backfill) -> Self {
        Self {
            max_attempts: settings.attempts,
            share_percent: settings.share_percent.clamp(1, 100),
            missing: LineFreezes::default(),
            attempts: BTreeMap::new(),
            asked: BTreeSet::new(),
            rests_until: None,
        }
    }

    /// Takes over the leader's newest answer.
    pub(super) fn set_missing(&mut self, missing: LineFreezes) {
        if Arc::ptr_eq(&self.missing, &missing) {
            return;
        }
        let before = std::mem::take(&mut self.attempts);
        let keys = missing.iter().map(key);
        self.attempts = keys.filter_map(|key| before.get(&key).map(|attempts| (key, *attempts))).collect();
        self.missing = missing;
        self.asked.clear();
    }

    pub(super) fn is_empty(&self) -> bool {
        self.missing.is_empty()
    }

    /// How long nothing more is asked for, though something is missing.
    pub(super) fn rests_for(&self, now: Instant) -> Option<Duration> {
        let rest = self.rests_until.filter(|_| !self.is_empty())?.saturating_duration_since(now);
        (!rest.is_zero()).then_some(rest)
    }

    /// The next freeze to ask for among those that `can_be_asked`; nothing while the line rests from the last time.
    pub(super) fn next(&self, now: Instant, can_be_asked: impl Fn(&MissingFreeze) -> bool) -> Option<MissingFreeze> {
        if self.rests_until.is_some_and(|until| now < until) {
            return None;
        }
        let is_open = |missing: &&MissingFreeze| {
            let attempts = self.attempts.get(&key(missing)).copied().unwrap_or_default();
            !self.asked.contains(&key(missing)) && attempts < self.max_attempts && can_be_asked(missing)
        };
        let order = |missing: &&MissingFreeze| (Reverse(missing.freeze), Reverse(missing.slot), missing.meter);
        self.missing.iter().filter(is_open).min_by_key(order).copied()
    }

    /// A freeze was asked for, which took `spent` of the line's time up to `now`.
    pub(super) fn asked(&mut self, missing: &MissingFreeze, result: BackfillResult, spent: Duration, now: Instant) {
        let pause = spent * (100 - self.share_percent) / self.share_percent;
        self.rests_until = now.checked_add(pause);
        let attempts = self.attempts.entry(key(missing)).or_default();
        match result {
            BackfillResult::Stored => *attempts = u32::MAX,
            BackfillResult::Nothing => *attempts = attempts.saturating_add(1),
        }
        self.asked.insert(key(missing));
    }
}

const fn key(missing: &MissingFreeze) -> (MeterId, u64) {
    (missing.meter, missing.slot.0)
}

#[cfg(test)]
mod tests {
    use super::*;

    const fn missing(meter: u64, slot: u64, freeze: Freeze) -> MissingFreeze {
        MissingFreeze { meter: MeterId(meter), slot: UnixMillis(slot), freeze }
    }

    const OLD: MissingFreeze = missing(1, 10, Freeze::Month);
    const NEW: MissingFreeze = missing(1, 20, Freeze::Month);
    const DAY: MissingFreeze = missing(1, 30, Freeze::Day);

    fn queue(missing: &[MissingFreeze]) -> BackfillQueue {
        let mut queue = BackfillQueue::new(&Backfill { attempts: 2, share_percent: 25, ..Backfill::default() });
        queue.set_missing(missing.into());
        queue
    }

    /// The order in which freezes are asked for if every question ends like this.
    fn order(queue: &mut BackfillQueue, result: BackfillResult) -> Vec<MissingFreeze> {
        let now = Instant::now();
        let mut asked = Vec::new();
        while let Some(next) = queue.next(now, |_| true) {
            queue.asked(&next, result, Duration::ZERO, now);
            asked.push(next);
            assert!(asked.len() < 100, "it ends");
        }
        asked
    }

    #[test]
    fn months_go_before_days_the_newest_first_each_once_for_each_answer_of_the_leader_until_it_is_given_up() {
        let mut queue = queue(&[DAY, OLD, NEW]);
        for _ in 0..2 {
            assert_eq!(order(&mut queue, BackfillResult::Nothing), [NEW, OLD, DAY]);
            queue.set_missing([DAY, OLD, NEW].as_slice().into());
        }
        assert_eq!(order(&mut queue, BackfillResult::Nothing), []);
    }

    #[test]
    fn what_is_stored_or_given_up_stays_so_while_it_is_missing() {
        let mut queue = queue(&[OLD, NEW]);
        assert_eq!(order(&mut queue, BackfillResult::Stored), [NEW, OLD]);
        queue.set_missing([OLD, DAY].as_slice().into());
        assert_eq!(order(&mut queue, BackfillResult::Stored), [DAY]);
        queue.set_missing([DAY].as_slice().into());
        queue.set_missing([OLD].as_slice().into());
        assert_eq!(order(&mut queue, BackfillResult::Stored), [OLD], "it was not missing meanwhile");
    }

    #[test]
    fn backfill_takes_only_its_share_of_a_line_and_gives_up_in_the_end() {
        let (mut queue, now) = (queue(&[NEW]), Instant::now());
        let said_again = |queue: &mut BackfillQueue| queue.set_missing([NEW].as_slice().into());
        queue.asked(&NEW, BackfillResult::Nothing, Duration::from_secs(1), now);
        assert_eq!(queue.next(now + Duration::from_secs(60), |_| true), None, "not before the leader says it again");
        said_again(&mut queue);
        assert_eq!(queue.next(now + Duration::from_millis(2_999), |_| true), None);
        assert_eq!(queue.next(now + Duration::from_secs(3), |_| true), Some(NEW));
        queue.asked(&NEW, BackfillResult::Nothing, Duration::ZERO, now);
        said_again(&mut queue);
        assert_eq!(queue.next(now, |_| true), None, "given up");
    }

    #[test]
    fn what_cannot_be_asked_is_passed_over() {
        assert_eq!(queue(&[OLD, NEW]).next(Instant::now(), |missing| *missing != NEW), Some(OLD));
        assert_eq!(queue(&[]).next(Instant::now(), |_| true), None);
    }

    #[test]
    fn what_a_meter_does_not_keep_is_not_wanted_of_it() {
        let meters =
            MetersWithHistory::from([(MeterId(1), (LineId(7), Kept::Months)), (MeterId(2), (LineId(7), Kept::Days))]);
        let line = |meter, freeze| on_its_line(&meters, missing(meter, 5, freeze)).map(|(line, _)| line);
        assert_eq!([line(1, Freeze::Month), line(1, Freeze::Day)], [Some(LineId(7)), None]);
        assert_eq!([line(2, Freeze::Month), line(2, Freeze::Day)], [Some(LineId(7)); 2]);
        assert_eq!(line(3, Freeze::Month), None);
    }
}
