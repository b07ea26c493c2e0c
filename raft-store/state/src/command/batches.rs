//! What the queue of commands does with whole batches.

use imbl::OrdMap;
use metering_model::meter::{CommandId, LineId, MeterId};

use super::{Command, Commands, KEY_WINDOW_MS, KeyUse, Outcome, Phase, Request};
use crate::batch::{Batch, NewBatch};
use crate::planted::Bug;
use crate::{Refused, Reply, UnixMillis};

impl Commands {
    /// The batch of a command, known by its first one. Commands of earlier releases have none.
    pub fn batch_of(&self, command: CommandId) -> Option<(CommandId, &Batch)> {
        let (first, batch) = self.batches.get_prev(&command)?;
        (command.0 - first.0 < u64::from(batch.count)).then_some((*first, batch))
    }

    /// From when on a queued command may start; `None` while its batch is paused.
    pub fn may_start_at(&self, command: CommandId) -> Option<UnixMillis> {
        match self.batch_of(command) {
            Some((first, batch)) => batch.start_of(command.0 - first.0),
            None => Some(UnixMillis(0)),
        }
    }

    /// The commands of a batch that are still in the state.
    pub fn of_batch(&self, first: CommandId) -> impl Iterator<Item = &Command> {
        let count = self.batches.get(&first).map_or(0, |batch| u64::from(batch.count));
        self.commands.range(first..CommandId(first.0 + count)).map(|(_, command)| command)
    }

    /// Queues the commands of a batch, and returns the first.
    pub(crate) fn submit_batch(&mut self, at: UnixMillis, new: &NewBatch, lines: &[LineId]) -> CommandId {
        let first = CommandId(self.next_command + 1);
        for (meter, line) in new.meters.iter().zip(lines) {
            self.next_command += 1;
            let id = CommandId(self.next_command);
            let (meter, action, key) = (*meter, new.action.clone(), new.key.clone());
            let request = Request { meter, action, deadline: new.deadline, key };
            self.enqueue(at, id, request, *line);
        }
        let meter = new.meters.first().copied().unwrap_or(MeterId(0));
        if !Bug::KeyForgotten.is_planted() {
            self.keys.insert(new.key.clone(), KeyUse { command: first, meter, action: new.action.clone(), at });
        }
        let batch = Batch {
            count: u32::try_from(new.meters.len()).unwrap_or(u32::MAX),
            action: new.action.clone(),
            asked_at: at,
            asked_by: new.asked_by.clone(),
            selector: new.selector.clone(),
            interval_ms: new.interval_ms,
            paused_at: None,
            paused_ms: 0,
            archived: OrdMap::new(),
        };
        self.batches.insert(first, batch);
        first
    }

    /// What a batch of this key was answered before.
    pub(crate) fn batch_by_key(&self, new: &NewBatch) -> Option<Result<Reply, Refused>> {
        let used = self.keys.get(&new.key)?;
        let count = self.batches.get(&used.command).map(|batch| batch.count as usize);
        let is_same = used.action == new.action
            && Some(&used.meter) == new.meters.first()
            && count.is_none_or(|count| count == new.meters.len());
        Some(if is_same { Ok(Reply::Queued(used.command)) } else { Err(used.conflict(&new.key)) })
    }

    /// While a batch is paused none of its commands starts or reaches its deadline; those that run go on. So does one whose node had just
    /// decided to start it: to the one who pauses, it looks like one that ran already.
    pub(crate) fn pause_batch(&mut self, at: UnixMillis, first: CommandId, is_paused: bool) -> Result<Reply, Refused> {
        let batch = self.batches.get_mut(&first).ok_or_else(|| Refused::missing("batch", first))?;
        let paused_for = match (batch.paused_at, is_paused) {
            (None, true) => {
                batch.paused_at = Some(at);
                return Ok(Reply::Done);
            }
            (Some(since), false) => at.0.saturating_sub(since.0),
            (None, false) | (Some(_), true) => return Ok(Reply::Done),
        };
        batch.paused_at = None;
        batch.paused_ms += paused_for;
        let waiting: Vec<_> = self.of_batch(first).filter(|c| c.phase == Phase::Queued).map(|c| c.id).collect();
        for id in waiting {
            if let Some(command) = self.commands.get_mut(&id) {
                command.request.deadline = command.request.deadline.plus(paused_for);
            }
        }
        Ok(Reply::Done)
    }

    /// Ends the commands of a batch that have not started; how many.
    pub(crate) fn cancel_batch(&mut self, at: UnixMillis, first: CommandId) -> Result<Reply, Refused> {
        if !self.batches.contains_key(&first) {
            return Err(Refused::missing("batch", first));
        }
        let waiting: Vec<_> = self.of_batch(first).filter(|c| c.phase == Phase::Queued).map(|c| c.id).collect();
        waiting.iter().for_each(|id| self.end(at, *id, Outcome::Cancelled));
        Ok(Reply::Applied(u32::try_from(waiting.len()).unwrap_or(u32::MAX)))
    }

    /// Returns the queued commands of the paused batches that were submitted before `asked_before`.
    pub fn paused_too_long(&self, asked_before: UnixMillis) -> impl Iterator<Item = &Command> {
        let paused = self.batches.iter().filter(move |(_, it)| it.paused_at.is_some() && it.asked_at < asked_before);
        paused.flat_map(|(first, _)| self.of_batch(*first)).filter(|command| command.phase == Phase::Queued)
    }

    /// Ends those commands as expired, and returns their number.
    pub(crate) fn expire_paused(&mut self, at: UnixMillis, asked_before: UnixMillis) -> u32 {
        let late = Vec::from_iter(self.paused_too_long(asked_before).map(|command| command.id));
        late.iter().for_each(|id| self.end(at, *id, Outcome::Expired));
        u32::try_from(late.len()).unwrap_or(u32::MAX)
    }

    /// Counts a command that leaves the state under its batch.
    pub(crate) fn count_archived(&mut self, id: CommandId) {
        let Some(first) = self.batch_of(id).map(|(first, _)| first) else { return };
        let Some(Phase::Ended { outcome, .. }) = self.commands.get(&id).map(|command| &command.phase) else { return };
        let outcome = outcome.name().to_owned();
        if let Some(batch) = self.batches.get_mut(&first) {
            *batch.archived.entry(outcome).or_insert(0) += 1;
        }
    }

    pub(crate) fn forget_batches(&mut self, at: UnixMillis) {
        let is_over = |first: CommandId, batch: &Batch| {
            batch.asked_at.plus(KEY_WINDOW_MS) < at && self.of_batch(first).next().is_none()
        };
        let over: Vec<_> =
            self.batches.iter().filter(|(first, batch)| is_over(**first, batch)).map(|(first, _)| *first).collect();
        for first in over {
            self.batches.remove(&first);
            self.replacements.counts.remove(&first);
        }
    }

    pub(crate) fn check_batches(&self) -> Result<(), String> {
        let mut end = 0;
        for (first, batch) in &self.batches {
            if first.0 <= end || batch.count == 0 {
                return Err(format!("batch {first} of {} commands begins before {end} ends", batch.count));
            }
            end = first.0 + u64::from(batch.count) - 1;
        }
        if end > self.next_command {
            return Err(format!("a batch ends with command {end}, which was not given out"));
        }
        Ok(())
    }
}
