//! The task of one line: one channel, one dialogue at a time.
//!
//! ```text
//!   LineUpdate (meters, must end) --> +------+ --> Channel     bytes; each write is permitted by lease and epoch
//!   applied state (commands)      --> | line | --> spool       durable before the line speaks again
//!   Schedule (what is due)        --> +------+ --> Proposer    starts and ends of commands
//! ```
//!
//! What goes first: commands; then due polls in turns with the commands of batches and with reads of moving valves; then a scan; then
//! freezes that the database lacks, if there is time for them before the next poll. Without a lease the line is silent. A running
//! exchange is finished before the task ends, and late replies are waited for.

mod read;
mod scan;
mod tasks;

use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

use base::clock::cluster_now;
use base::config::WhenFull;
use futures::future::join_all;
use intake::validate::ValidationRules;
use meter_protocols::MissReason;
use meter_protocols::exchange::Timing;
use meter_protocols::profile::Catalogue;
use metering_model::meter::{Epoch, LineId, MeterId};
use plant_state::UnixMillis;
use plant_state::registry::LineSpec;
use scan::LineScan;
use spool::{Pressure, SpoolLevel};
use tasks::FreezeRequest;
use tokio::sync::watch;
use tokio::time::Instant;

use super::command_queue::CommandQueue;
use super::exchanges::Exchanges;
use super::history::HistoryMatcher;
use super::late_replies::LateReplies;
use super::line_update::{LineUpdate, ScheduledMeter};
use super::miss_evidence::MissEvidence;
use super::missing_freezes::BackfillQueue;
use super::permit::{Denied, Permit};
use super::running_command::CommandTask;
use super::schedule::{DueRead, MissedSlot, NextRead, Schedule, Throttle};
use super::spool_writer::{SpoolWriter, StoreResult};
use super::transport::{LONGEST_FRAME, Link, longest_answer, speak_margin, timing};
use super::{HeldLine, LineContext};
use crate::condition::Reporter;
use crate::trace::Purpose;

/// How often a line looks for commands and scans while it has open ones, or while its unit has not called.
const LOOK_EVERY: Duration = Duration::from_secs(1);
/// A line with nothing to do looks at its schedule at least this often.
const MAX_REST: Duration = Duration::from_secs(300);
/// And at most this often: what is due may have to wait for others.
const MIN_REST: Duration = Duration::from_millis(5);

/// What a line's task starts with.
#[derive(Debug)]
pub(super) struct LineStart {
    pub(super) line: LineId,
    pub(super) epoch: Epoch,
    pub(super) spec: Arc<LineSpec>,
    /// Whether somebody else may still be speaking on the line.
    pub(super) must_listen: bool,
    pub(super) start_after: Duration,
    /// What an earlier task, or the line's owner before, knew of its slots.
    pub(super) schedule: Option<Schedule>,
}

/// What the line does next.
enum NextTask {
    Poll(DueRead),
    Command(CommandTask),
    ReadBack(CommandTask),
    Scan,
    Backfill(FreezeRequest),
}

pub(super) struct LineTask {
    context: LineContext,
    held: HeldLine,
    permit: Permit,
    spool: SpoolWriter,
    timing: Timing,
    exchanges: Exchanges,
    updates: watch::Receiver<LineUpdate>,
    link: Link,
    meters: Arc<Vec<ScheduledMeter>>,
    /// The profiles that were in force at the last step.
    catalogue: Catalogue,
    schedule: Schedule,
    commands: CommandQueue,
    scan: LineScan,
    history: HistoryMatcher,
    backfill: BackfillQueue,
    validation: ValidationRules,
    evidence: MissEvidence,
    /// Reports how the line is, for the console and the metrics.
    condition: Reporter,
    /// How long the line has to be quiet before it is spoken on.
    listen_first: Option<Duration>,
    late_replies: LateReplies,
    start_after: Duration,
    /// Whether a due poll goes next: the last task read a moving valve, sent one command of many, or sent a command in vain. And so
    /// do all due polls until they had as much time as that took.
    polls_are_next: bool,
    polls_until: Instant,
    /// Whether single commands wait for those polls too. They do after one of them got no valid answer: commands for a silent meter would
    /// otherwise keep all other meters from being read, and the line from being found silent.
    single_commands_wait: bool,
    /// When the answer of the last exchange came, which is the time of its reading.
    answered_at: UnixMillis,
    /// Meters that last acknowledged and sent no data.
    without_data: BTreeSet<MeterId>,
    /// Whether the line's unit has pushed a reading since a slot was last missed. It need not stay connected.
    is_pushed_to: bool,
}

impl LineTask {
    pub(super) fn new(context: LineContext, start: LineStart, updates: watch::Receiver<LineUpdate>) -> Self {
        let LineStart { line, epoch, spec, must_listen, start_after, schedule } = start;
        let LineContext { config, metrics, .. } = &context;
        let held = HeldLine { node: context.node, line, epoch };
        let margin = speak_margin(&spec, &config.polling, &config.units);
        let (lease, applied) = (context.lease.clone(), context.applied.clone());
        let (open_channels, units) = (context.open_channels.clone(), context.units.clone());
        let timing = timing(&spec);
        let mut schedule = schedule.unwrap_or_else(|| Schedule::new(line, (&config.polling).into()));
        schedule.set_limits(&(&config.polling).into());
        schedule.block(MissReason::NoOwner, "this node was taking the line over".to_owned());
        let mut late_replies = LateReplies::new();
        if must_listen {
            late_replies.expect(longest_answer(&timing));
        }
        Self {
            held,
            permit: Permit { lease, applied, held, margin },
            spool: SpoolWriter {
                spool: context.spool.clone(),
                held,
                updates: updates.clone(),
                when_full: config.spool.when_full,
            },
            timing,
            exchanges: Exchanges::new(&spec.endpoint),
            updates,
            link: Link::new(spec, Arc::clone(config), metrics.clone(), open_channels, units),
            meters: Arc::default(),
            catalogue: context.catalogue(),
            schedule,
            commands: CommandQueue::new(held, context.proposer.clone(), config, metrics.clone()),
            scan: LineScan::new(context.scan_requests.open(line, epoch)),
            history: HistoryMatcher::new(&config.backfill.within(config.mysql.readings_stay())),
            backfill: BackfillQueue::new(&config.backfill),
            validation: ValidationRules::new(&config.sanity),
            evidence: MissEvidence::default(),
            condition: context.conditions.add(line),
            listen_first: must_listen.then(|| longest_answer(&timing)),
            late_replies,
            start_after,
            polls_are_next: false,
            polls_until: Instant::now(),
            single_commands_wait: false,
            answered_at: UnixMillis::default(),
            without_data: BTreeSet::new(),
            is_pushed_to: false,
            context,
        }
    }

    /// Serves the line until it is told to end; returns what it knows of its slots.
    pub(super) async fn run(mut self: Box<Self>) -> Schedule {
        let start_at = Instant::now() + self.start_after;
        while !self.must_end() && Instant::now() < start_at {
            self.rest(start_at.saturating_duration_since(Instant::now())).await;
        }
        while !self.must_end() {
            if let Some(wait) = self.step().await {
                self.rest(wait).await;
            }
        }
        // A slot may have ended during the last exchange. Only this task knows why it was missed.
        self.close_slots().await;
        self.schedule.block(MissReason::NoOwner, "this node was handing the line over".to_owned());
        Box::pin(self.wait_for_late_replies()).await;
        self.link.close();
        self.close_slots().await;
        self.scan.release();
        self.context.traces.close(self.held.line);
        self.context.meter_clocks.forget(self.meters.iter().map(|scheduled| scheduled.meter.id));
        self.commands.wait_for_replies(self.context.config.commands.attempt_pause).await;
        let Self { schedule, .. } = *self;
        schedule
    }

    async fn wait_for_late_replies(&mut self) {
        let trace = self.context.traces.of_line(self.held.line, Purpose::Listen);
        // Each attempt of the last request may still get a reply.
        let attempts = u32::from(self.timing.repeats) + 1;
        let traffic_limit = longest_answer(&self.timing) * attempts;
        self.late_replies.wait_for_quiet(self.link.channel(), traffic_limit, |bytes| trace.received(bytes)).await;
    }

    /// Whether the task was told to end, or nobody can tell it anything any more.
    fn must_end(&self) -> bool {
        self.updates.borrow().must_end || self.updates.has_changed().is_err()
    }

    /// Waits until something changes, at most `wait`.
    async fn rest(&mut self, wait: Duration) {
        let wait = wait.min(self.max_rest());
        tokio::select! {
            // An error means that the task must end, which its loop sees.
            _ = self.updates.changed() => {}
            reply = self.commands.next_reply() => self.commands.handle_reply(reply),
            order = self.scan.ordered() => self.begin_scan(order),
            () = self.link.wanted_closed() => self.link.close(),
            () = tokio::time::sleep(wait) => {}
        }
    }

    /// The supervisor wakes a line for most things. Nobody wakes it for the deadlines of commands and scans.
    fn max_rest(&self) -> Duration {
        let is_asked = !self.commands.is_empty() || self.scan.is_running() || self.link.awaits_unit();
        if is_asked { LOOK_EVERY } else { MAX_REST }
    }

    /// Does one thing, or returns how long there is nothing to do.
    async fn step(&mut self) -> Option<Duration> {
        if self.permit.check(Duration::ZERO, None) == Err(Denied::NoLease) {
            self.schedule.block(MissReason::NoLease, String::new());
            self.condition.lease_lost();
            self.context.traces.close(self.held.line);
            self.leave_channel_to_next_owner();
        } else {
            self.condition.lease_kept();
        }
        let full_for_reads = self.follow_spool_pressure();
        self.follow_settings();
        self.follow_profiles();
        self.take_meters().await;
        self.close_slots().await;
        // Asked again: to store the missed slots may have taken long.
        let may_speak = self.permit.check(Duration::ZERO, None);
        let can_speak = may_speak.is_ok() && !self.link.is_down();
        update_commands(&mut self.commands, &self.context, &self.timing, can_speak);
        if let Some(pressure) = full_for_reads
            && self.commands.fail_reads(|| format!("not read: {pressure}"))
        {
            // Proposes that they have ended.
            update_commands(&mut self.commands, &self.context, &self.timing, can_speak);
        }
        let task = self.next_task();
        if !matches!(task, None | Some(NextTask::Scan | NextTask::Backfill(_))) {
            self.scan.wait_for_others();
        }
        // A line that is down is tried again even if nothing is due: a command may wait for it.
        if task.is_none() && !self.link.is_down() {
            self.link.idle();
            let backfill_rests = self.backfill.rests_for(Instant::now()).unwrap_or(Duration::MAX);
            return Some(self.time_until_due().min(backfill_rests).max(MIN_REST));
        }
        self.link.busy();
        // Boxed, here and below: most lines do nothing most of the time, and need no memory for it then.
        match (Box::pin(self.make_ready(may_speak)).await, task) {
            (Ok(()), Some(task)) => Box::pin(self.carry_out(task)).await,
            (Ok(()), None) => {}
            (Err(wait), _) => return Some(wait),
        }
        None
    }

    fn follow_settings(&mut self) {
        let config = self.context.settings.get();
        if Arc::ptr_eq(&config, &self.context.config) {
            return;
        }
        self.schedule.set_limits(&(&config.polling).into());
        self.commands.settings = config.commands.clone();
        self.history.set_settings(&config.backfill.within(config.mysql.readings_stay()));
        self.backfill.set_settings(&config.backfill);
        self.validation = ValidationRules::new(&config.sanity);
        self.context.config = config;
    }

    /// A new profile may be the repair of a silent meter, which then need not wait for the end of its backoff.
    fn follow_profiles(&mut self) {
        let catalogue = self.context.catalogue();
        if !catalogue.ptr_eq(&self.catalogue) {
            self.schedule.end_back_off();
            self.catalogue = catalogue;
        }
    }

    async fn take_meters(&mut self) {
        let meters = Arc::clone(&self.updates.borrow_and_update().meters);
        if Arc::ptr_eq(&meters, &self.meters) {
            return;
        }
        let here: BTreeSet<MeterId> = meters.iter().map(|scheduled| scheduled.meter.id).collect();
        self.history.keep(|meter| here.contains(&meter));
        self.without_data.retain(|meter| here.contains(meter));
        let now = self.prepare_to_close_slots();
        let misses = self.schedule.set_meters(&meters, now);
        self.condition.set_meters(meters.iter().map(|scheduled| &*scheduled.meter));
        self.meters = meters;
        self.store_misses(misses).await;
    }

    fn scheduled(&self, meter: MeterId) -> Option<&ScheduledMeter> {
        self.meters.iter().find(|scheduled| scheduled.meter.id == meter)
    }

    /// Closes the channel once the leader may have given the line away: a gateway may serve only one connection.
    fn leave_channel_to_next_owner(&mut self) {
        let given_away_after = self.context.config.lease.given_away_after();
        if self.link.is_open() && self.permit.lease.ended_for() >= given_away_after {
            self.link.close();
            self.listen_first = Some(longest_answer(&self.timing));
        }
    }

    /// Reads less while the spool fills up. Returns the pressure if reads that people ask for are to be refused.
    fn follow_spool_pressure(&mut self) -> Option<Pressure> {
        let pressure = self.context.spool.pressure();
        let settings = &self.context.config.spool;
        let every = match pressure.level {
            SpoolLevel::Everything | SpoolLevel::NoReadNow => None,
            SpoolLevel::FewerSlots => Some(settings.slow_every),
            SpoolLevel::MissedSlotsOnly if settings.when_full == WhenFull::Stop => None,
            SpoolLevel::MissedSlotsOnly => Some(0),
        };
        self.schedule.set_throttle(every.map(|every| Throttle { every, percent: pressure.percent() }));
        (pressure.level > SpoolLevel::Everything && settings.when_full == WhenFull::SlowDown).then_some(pressure)
    }

    /// Tells the schedule of pushed readings and stalls up to the returned moment: they decide how a slot ends.
    fn prepare_to_close_slots(&mut self) -> UnixMillis {
        self.take_pushed_slots();
        let now = cluster_now();
        if let Some(end) = self.context.stalls.last_ended(now) {
            self.schedule.stalled_until(end);
        }
        now
    }

    async fn close_slots(&mut self) {
        let now = self.prepare_to_close_slots();
        let misses = self.schedule.close_slots(now);
        self.is_pushed_to &= misses.is_empty();
        self.store_misses(misses).await;
    }

    /// A slot that a pushed reading has filled is read.
    fn take_pushed_slots(&mut self) {
        if !self.link.is_of_unit() {
            return;
        }
        for (meter, slot) in self.context.pushed.of(self.held.line) {
            if self.schedule.filled(meter, slot) {
                self.condition.up();
                self.condition.read(meter);
                self.is_pushed_to = true;
            }
        }
    }

    async fn store_misses(&mut self, misses: Vec<MissedSlot>) {
        if !misses.is_empty() {
            Box::pin(self.store_all(misses)).await;
        }
    }

    async fn store_all(&mut self, misses: Vec<MissedSlot>) {
        let at = cluster_now();
        let Self { spool, evidence, .. } = self;
        let throttled = misses.iter().filter(|miss| miss.reason == MissReason::SpoolPressure).count();
        misses.iter().for_each(|miss| self.condition.missed(miss.meter, miss.slot, miss.reason));
        let stored = misses.into_iter().map(|miss| {
            let heard = evidence.take(&miss);
            spool.store_miss(miss, heard, at)
        });
        let stored: Vec<_> = stored.collect();
        for _ in join_all(stored).await.into_iter().filter(|stored| *stored == StoreResult::Durable) {
            self.context.metrics.reading_missed();
        }
        self.context.metrics.slots_passed_over(throttled);
    }

    fn next_task(&mut self) -> Option<NextTask> {
        let due = self.next_due_task().or_else(|| self.scan.wants_turn().then_some(NextTask::Scan));
        due.or_else(|| self.next_freeze().map(NextTask::Backfill))
    }

    fn next_due_task(&mut self) -> Option<NextTask> {
        let command = self.commands.due_action();
        let polls_are_next = self.polls_are_next || Instant::now() < self.polls_until;
        let single_commands_wait = polls_are_next && self.single_commands_wait;
        if let Some(task) = command.as_ref().filter(|task| !task.is_patient && !single_commands_wait) {
            return Some(NextTask::Command(task.clone()));
        }
        let poll = match self.schedule.next(cluster_now()) {
            NextRead::Poll(due) => Some(due),
            NextRead::Wait(_) => None,
        };
        let read_back = self.commands.due_read_back().map(NextTask::ReadBack);
        let patient = command.map(NextTask::Command).or(read_back);
        match (poll, patient) {
            (Some(due), patient) if polls_are_next || patient.is_none() => Some(NextTask::Poll(due)),
            (_, patient) => patient,
        }
    }

    /// How long until a poll or a command is due.
    fn time_until_due(&self) -> Duration {
        let now = cluster_now();
        let poll = match self.schedule.next(now) {
            NextRead::Wait(Some(UnixMillis(at))) => Duration::from_millis(at.saturating_sub(now.0)),
            NextRead::Wait(None) => Duration::MAX,
            NextRead::Poll(_) => Duration::ZERO,
        };
        let command = self.commands.next_at().map_or(Duration::MAX, |at| at.saturating_duration_since(Instant::now()));
        poll.min(command)
    }

    /// Opens the channel, and listens on it first where somebody else may still be speaking. Returns how long to wait
    /// if the line cannot be spoken on.
    async fn make_ready(&mut self, may_speak: Result<(), Denied>) -> Result<(), Duration> {
        let settings = &self.context.config.polling;
        if let Err(why) = may_speak {
            self.scan.fail(|| why.to_string());
            return Err(if why == Denied::NoLease { settings.lease_look } else { LOOK_EVERY });
        }
        let mut updates = self.updates.clone();
        let opened = tokio::select! {
            biased;
            _ = updates.wait_for(|update| update.must_end) => return Err(Duration::ZERO),
            opened = self.link.open() => opened,
        };
        let trace = self.context.traces.of_line(self.held.line, Purpose::Listen);
        let heard = match (opened, self.listen_first) {
            (Err(down), _) => {
                if self.link.is_of_unit() {
                    self.scan.wait_for_unit(&down.why);
                } else {
                    self.scan.line_down(down.kind, &down.why);
                }
                if self.link.is_down() && !self.is_pushed_to {
                    self.condition.down(down.code, &down.why);
                }
                self.schedule.block(MissReason::LINE_DOWN, down.why);
                return Err(down.until.saturating_duration_since(Instant::now()));
            }
            (Ok(_), None) => Ok(0),
            (Ok(channel), Some(quiet)) => channel.listen(quiet, |bytes| trace.received(bytes)).await,
        };
        if self.link.has_recovered() {
            self.schedule.end_back_off();
        }
        self.listened(heard)
    }

    /// The channel is open, and this many bytes of somebody else were heard on it.
    fn listened(&mut self, heard: std::io::Result<usize>) -> Result<(), Duration> {
        match heard {
            Ok(0) => {
                self.listen_first = None;
                self.condition.up();
                self.schedule.unblock(cluster_now());
                Ok(())
            }
            Ok(_) => {
                self.condition.down("line-busy", "another device transmits on the line");
                self.schedule.block(MissReason::LineBusy, "another device transmits on the line".to_owned());
                Err(Duration::ZERO)
            }
            Err(error) => {
                self.schedule.block(MissReason::LINE_DOWN, error.to_string());
                self.link.failed(&error);
                Err(Duration::ZERO)
            }
        }
    }
}

/// Takes new commands from the applied state, and proposes what is due.
fn update_commands(commands: &mut CommandQueue, context: &LineContext, timing: &Timing, can_speak: bool) {
    commands.update(&context.applied.borrow().state);
    commands.propose(can_speak, timing.characters(LONGEST_FRAME));
}
