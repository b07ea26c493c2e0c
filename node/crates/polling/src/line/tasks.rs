//! Carries out what a line does next: a poll, a command, a read of a moving valve, or a question for a freeze that the
//! database lacks.
//!
//! ```text
//!   MeterRequest --> dialogue on the channel --> validated answer --> spool, command, schedule
//!                        |
//!                        +-- beside it the commands go on: the next is started by the time the line is free
//!
//!   A freeze is asked for only if that is over before anything is due:
//!
//!   |-- three questions, each as long as a read --|-- longest answer --| next poll or command
//!   now                    nothing is sent after this                  due
//! ```

use std::io;
use std::time::Duration;

use base::clock::cluster_now;
use cluster::MissingFreeze;
use cluster::capacity::ReadMethod;
use futures::future::join_all;
use intake::validate::{meant, shown};
use meter_protocols::exchange::{Answer, Exchange, LineFault, Timing};
use metering_model::meter::{Action, CivilTime, MeterId, Reading};
use plant_state::UnixMillis;
use plant_state::command::Outcome;
use spool::SpoolLevel;
use tokio::sync::watch;
use tokio::time::Instant;

use super::read::MeterRequest;
use super::{LineTask, NextTask, update_commands};
use crate::command_queue::CommandQueue;
use crate::dialogue::{DialogueRules, EXCHANGE_LIMIT, Interrupted, LineDialogue};
use crate::line_update::LineUpdate;
use crate::missing_freezes::BackfillResult;
use crate::permit::Denied;
use crate::running_command::{CommandTask, TaskFailure, reading_in_words};
use crate::schedule::{DueRead, ReadOutcome};
use crate::spool_writer::{OnDemandRead, StoreResult};
use crate::trace::Purpose;
use crate::transport::longest_answer;
use crate::{LineContext, millis};

/// The questions of the longest dialogue about a freeze: what the meter shows now, when it settles, what it kept.
const FREEZE_QUESTIONS: u32 = 3;

/// A freeze to ask a meter for.
#[derive(Debug, Clone, Copy)]
pub(super) struct FreezeRequest {
    missing: MissingFreeze,
    /// What the meter's clock showed when the freeze began.
    clock_time: CivilTime,
    /// When the dialogue has to be over.
    over_by: UnixMillis,
}

/// Keeps the commands of a line going while a dialogue runs on it.
pub(super) struct CommandUpdates<'a> {
    commands: &'a mut CommandQueue,
    updates: &'a mut watch::Receiver<LineUpdate>,
    context: &'a LineContext,
    timing: &'a Timing,
}

impl CommandUpdates<'_> {
    pub(super) async fn go_on_beside<T>(self, dialogue: impl Future<Output = T>) -> T {
        let Self { commands, updates, context, timing } = self;
        tokio::pin!(dialogue);
        let mut has_supervisor = true;
        loop {
            tokio::select! {
                end = &mut dialogue => return end,
                changed = updates.changed(), if has_supervisor => {
                    has_supervisor = changed.is_ok();
                    let can_speak = has_supervisor && !updates.borrow().must_end;
                    update_commands(commands, context, timing, can_speak);
                }
                reply = commands.next_reply() => commands.handle_reply(reply),
            }
        }
    }
}

impl LineTask {
    pub(super) async fn carry_out(&mut self, task: NextTask) {
        self.polls_are_next = false;
        let begun = Instant::now();
        match task {
            NextTask::Poll(due) => self.poll(due).await,
            NextTask::Command(task) => {
                let is_patient = task.is_patient;
                self.send_command(task).await;
                self.polls_are_next = is_patient || self.single_commands_wait;
            }
            NextTask::ReadBack(task) => {
                self.read_back(task).await;
                self.polls_are_next = true;
            }
            NextTask::Scan => self.scan_turn().await,
            NextTask::Backfill(request) => self.ask_for_freeze(request).await,
        }
        if self.polls_are_next {
            self.polls_until = Instant::now() + begun.elapsed();
        }
    }

    /// Opens the channel for one dialogue, beside which the commands can go on.
    pub(super) async fn begin_dialogue(
        &mut self,
        deadline: Option<UnixMillis>,
        purpose: Purpose,
    ) -> Result<(LineDialogue<'_>, CommandUpdates<'_>), Interrupted> {
        self.late_replies.dialogue_begins();
        let Self { link, permit, timing, commands, updates, context, held, .. } = self;
        let channel = link.open().await.map_err(|down| Interrupted::LineDown(io::Error::other(down.why)))?;
        let limit = EXCHANGE_LIMIT;
        let trace = context.traces.of_line(held.line, purpose);
        let rules =
            DialogueRules { permit: &*permit, timing: *timing, deadline, limit, trace, stalls: &context.stalls };
        Ok((LineDialogue::new(channel, rules), CommandUpdates { commands, updates, context, timing }))
    }

    /// Does what an interrupted dialogue asks of the line.
    pub(super) async fn dialogue_interrupted(&mut self, interrupted: &Interrupted) {
        tracing::debug!(line = %self.held.line, %interrupted, "a dialogue was interrupted");
        match interrupted {
            Interrupted::LineDown(error) => {
                self.link.failed(error);
                // The meter behind a lost connection still replies.
                self.late_replies.expect(longest_answer(&self.timing));
            }
            // The time for an answer is over, as after any other dialogue.
            Interrupted::Denied { why: Denied::TooLate, .. } => {}
            // What was asked may still be answered: nothing else is asked before that is over.
            Interrupted::Denied { asked: true, .. } => self.listen_first = Some(longest_answer(&self.timing)),
            // The lease still allows shorter transmissions. Asked again at once, this one would be denied again.
            Interrupted::Denied { why: Denied::NoLease, asked: false } => {
                tokio::time::sleep(self.context.config.polling.lease_look).await;
            }
            Interrupted::Denied { why: Denied::NotOwner, asked: false } => {}
        }
    }

    async fn poll(&mut self, due: DueRead) {
        let Some(target) = self.target(due.meter) else { return };
        let begun = Instant::now();
        let purpose = Purpose::Poll { meter: due.meter, slot: due.slot };
        // Nothing is asked after the slot's end: the answer would be the value of another moment.
        let request = MeterRequest { meter: due.meter, target, purpose, deadline: Some(due.until) };
        let result = self.read(&request).await;
        let spent = begun.elapsed();
        let outcome = match result {
            Ok((Answer::Lost(fault), heard)) if fault != LineFault::LineDown => {
                self.evidence.put(due, fault, heard);
                ReadOutcome::Lost(fault)
            }
            Ok((answer, _)) => match self.poll_answered(due, answer).await {
                Some(outcome) => outcome,
                None => return,
            },
            // The watchdog has cut the channel, or the line's next owner has taken it: the line is not down.
            Err(Interrupted::LineDown(_)) if self.permit.check(Duration::ZERO, None).is_err() => return,
            Err(Interrupted::LineDown(error)) => ReadOutcome::ChannelFailed(error.to_string()),
            Err(Interrupted::Denied { why: Denied::TooLate, asked }) => ReadOutcome::TooLate { asked },
            Err(Interrupted::Denied { .. }) => return,
        };
        if matches!(outcome, ReadOutcome::Read | ReadOutcome::Refused(_) | ReadOutcome::Lost(_)) {
            self.condition.polled(spent, due.attempt);
        }
        if outcome == ReadOutcome::Read {
            self.condition.read(due.meter);
            self.evidence.clear(due.meter);
            self.context.measured.add(self.held.line, ReadMethod::of(&request.target.address), spent);
        }
        self.schedule.read_ended(due, outcome, spent, cluster_now());
    }

    /// What an answer means for the slot; `None` if its reading could not be stored: the slot stays as it was.
    async fn poll_answered(&mut self, due: DueRead, answer: Answer) -> Option<ReadOutcome> {
        match answer {
            Answer::Reading(reading) => {
                if self.spool.store_reading(due, &reading, self.answered_at).await != StoreResult::Durable {
                    return None;
                }
                self.context.metrics.reading_accepted();
                let max = self.context.config.backfill.per_answer as usize;
                self.store_history(due.meter, &reading, max).await;
                Some(ReadOutcome::Read)
            }
            Answer::Refused(refusal) => Some(ReadOutcome::Refused(format!("{}: {}", refusal.code, refusal.text))),
            Answer::Lost(_) => Some(ReadOutcome::ChannelFailed(String::new())),
            Answer::Accepted { .. } | Answer::Heard(_) => Some(ReadOutcome::Lost(LineFault::Undecodable)),
        }
    }

    /// Stores what an answer says of earlier freezes, at most `max` of them.
    async fn store_history(&mut self, meter: MeterId, answer: &Reading, max: usize) {
        let Some(scheduled) = self.scheduled(meter).filter(|_| !answer.history.is_empty()) else { return };
        let now = cluster_now();
        let found = self.history.earlier_readings(scheduled, answer, &self.validation.zone, now, max);
        let stored = join_all(found.iter().map(|earlier| self.spool.store_earlier(meter, earlier, now))).await;
        for (earlier, stored) in found.iter().zip(stored) {
            if stored == StoreResult::Durable {
                self.context.metrics.reading_backfilled();
                self.history.stored(meter, earlier.slot, now);
            }
        }
    }

    async fn send_command(&mut self, task: CommandTask) {
        let CommandTask { meter, command, action, requested_at, deadline, attempt, is_patient, .. } = task;
        let Some(target) = self.target(meter) else {
            let text = "its meter is not on this line any more: ask again".to_owned();
            return self.commands.end(command, Outcome::Failed(text));
        };
        let purpose = Purpose::Command { command, meter };
        let is_read = action == Action::ReadNow;
        let is_effect_hidden = target.hides_effect(&action);
        let request = MeterRequest { meter, target, purpose, deadline: Some(deadline) };
        self.commands.sending(command);
        let result = match action {
            Action::ReadNow => self.read(&request).await,
            Action::SetClock => match self.time_of_meters() {
                Some(time) => self.exchange(&request, Exchange::set_clock(&request.target, time)).await,
                None => return self.commands.end(command, Outcome::Failed("the time is no date".to_owned())),
            },
            action => self.exchange(&request, Exchange::perform(&request.target, action)).await,
        };
        self.single_commands_wait = !is_patient && matches!(result, Ok((Answer::Lost(_), _)));
        match result {
            Ok((Answer::Lost(fault), heard)) if fault.lacks_main_register() => {
                let text = format!("{}: {}", fault.name(), heard.detail);
                self.commands.end(command, Outcome::Failed(text));
            }
            Ok((Answer::Reading(reading), _)) if is_read => {
                let asked = OnDemandRead { meter, command, requested_at, attempts: attempt };
                match self.spool.store_on_demand(asked, &reading, self.answered_at).await {
                    StoreResult::Durable => {
                        self.context.metrics.reading_accepted();
                        self.commands.end(command, Outcome::Verified(reading_in_words(&reading)));
                    }
                    StoreResult::NoRoom(why) => self.commands.end(command, Outcome::Failed(why.to_string())),
                    StoreResult::LineEnded => {}
                }
            }
            Ok((Answer::Accepted { .. }, _)) if is_effect_hidden => self.commands.end(command, Outcome::Acknowledged),
            Ok((answer, _)) => self.commands.action_answered(command, answer),
            Err(Interrupted::LineDown(_)) => self.commands.action_failed(command, &TaskFailure::LineDown),
            Err(Interrupted::Denied { asked, .. }) => {
                self.commands.action_failed(command, &TaskFailure::Denied { asked });
            }
        }
    }

    async fn read_back(&mut self, task: CommandTask) {
        let CommandTask { meter, command, read_back_at, is_patient, .. } = task;
        let Some(mut target) = self.target(meter) else {
            let text = "its meter left the line before it was read back: read it".to_owned();
            return self.commands.end(command, Outcome::Unknown(text));
        };
        target.address = read_back_at.unwrap_or(target.address);
        let purpose = Purpose::ReadBack { command, meter };
        let exchange = Exchange::read(&target);
        let answer = self
            .exchange(&MeterRequest { meter, target, purpose, deadline: None }, exchange)
            .await
            .ok()
            .map(|(answer, _)| answer);
        self.single_commands_wait = !is_patient && matches!(answer, Some(Answer::Lost(_)));
        let clock_off = match &answer {
            Some(Answer::Reading(reading)) => reading.meter_time.and_then(|shown| self.clock_off(shown)),
            _ => None,
        };
        self.commands.read_back_answered(command, answer, clock_off);
    }

    /// What the meters' clocks have to show now.
    fn time_of_meters(&mut self) -> Option<CivilTime> {
        self.validation.set_plant_zone(&self.context.applied.borrow().state.plant.calendar.zone);
        shown(cluster_now().0, &self.validation.zone)
    }

    /// Returns how far a meter's clock was off, if it has `shown` this time in the last exchange.
    fn clock_off(&self, shown: CivilTime) -> Option<Duration> {
        let off =
            meant(shown, &self.validation.zone).into_iter().flatten().map(|meant| meant.abs_diff(self.answered_at.0));
        off.min().map(Duration::from_millis)
    }

    /// The missing freeze that there is time to ask for, if any.
    pub(super) fn next_freeze(&mut self) -> Option<FreezeRequest> {
        self.backfill.set_missing(self.context.wanted_freezes.of(self.held.line));
        if self.backfill.is_empty() {
            return None;
        }
        self.validation.set_plant_zone(&self.context.applied.borrow().state.plant.calendar.zone);
        let now = cluster_now();
        let missing = self.backfill.next(Instant::now(), |missing| self.clock_time(missing, now).is_some())?;
        if self.context.spool.pressure().level > SpoolLevel::Everything {
            return None;
        }
        let (clock_time, left) = (self.clock_time(&missing, now)?, self.time_until_due());
        // A command whose start is proposed may begin any moment.
        if self.commands.is_starting() || left < self.time_to_ask(&missing) {
            return None;
        }
        let left = left.min(EXCHANGE_LIMIT);
        let over_by = now.plus(millis(left.saturating_sub(longest_answer(&self.timing))));
        Some(FreezeRequest { missing, clock_time, over_by })
    }

    /// What the meter's clock showed when the freeze began; `None`: the meter is not asked for it.
    fn clock_time(&self, missing: &MissingFreeze, now: UnixMillis) -> Option<CivilTime> {
        self.history.clock_time(self.scheduled(missing.meter)?, missing.slot, &self.validation.zone, now)
    }

    /// How long it takes to ask for a freeze, with the longest answer behind it.
    fn time_to_ask(&self, missing: &MissingFreeze) -> Duration {
        let longest = longest_answer(&self.timing);
        let measured = self.scheduled(missing.meter).and_then(|scheduled| {
            let method = ReadMethod::of(&scheduled.meter.address);
            self.context.measured.read_ms(self.held.line, method).map(Duration::from_millis)
        });
        measured.unwrap_or(longest) * FREEZE_QUESTIONS + longest
    }

    async fn ask_for_freeze(&mut self, request: FreezeRequest) {
        let FreezeRequest { missing, clock_time, over_by } = request;
        let (meter, slot) = (missing.meter, missing.slot);
        let Some(target) = self.target(meter) else { return };
        let begun = Instant::now();
        let purpose = Purpose::Backfill { meter, slot };
        let exchange = Exchange::history(&target, clock_time);
        let request = MeterRequest { meter, target, purpose, deadline: Some(over_by) };
        let result = match self.exchange(&request, exchange).await {
            Ok((Answer::Reading(reading), _)) => {
                self.store_history(meter, &reading, usize::MAX).await;
                if self.history.is_stored(meter, slot) { BackfillResult::Stored } else { BackfillResult::Nothing }
            }
            Ok((Answer::Refused(refusal), _)) => {
                tracing::debug!(%meter, slot = slot.0, why = refusal.text, "a meter does not answer for a freeze");
                BackfillResult::Nothing
            }
            Ok((Answer::Lost(_) | Answer::Accepted { .. } | Answer::Heard(_), _)) | Err(_) => BackfillResult::Nothing,
        };
        self.backfill.asked(&missing, result, begun.elapsed(), Instant::now());
    }
}
