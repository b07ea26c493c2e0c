//! Runs one task for each line that this node holds, and releases lines.
//!
//! ```text
//!   applied state               task of the line          then
//!   held by me, epoch e         started, or kept          new meters are handed over; with a new channel it starts again
//!   being revoked from me       told to end               its channel is closed, the release is proposed
//!   another epoch               cancelled at once         nothing is proposed
//!   this node stops             all told to end           all lines are released, within polling.stop_limit
//! ```
//!
//! A line has one task. The next one starts, or the line is released, only when the last has closed its channel.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;
use std::time::Duration;

use base::config::Config;
use base::timetable::Timetables;
use futures::FutureExt as _;
use metering_model::meter::{Epoch, LineId};
use plant_state::State;
use plant_state::assignment::Phase;
use plant_state::registry::LineSpec;
use tokio::sync::watch;
use tokio::task::{Id, JoinError, JoinSet};
use tokio::time::Instant;
use tokio_util::sync::CancellationToken;

use super::line::{LineStart, LineTask};
use super::line_update::{ChangedLines, LineUpdate, ScheduledMeter};
use super::listening::ListeningTask;
use super::load_metrics::LoadMetrics;
use super::release::Releases;
use super::schedule::Schedule;
use super::transport::{longest_answer, timing};
use super::wake_ups::WakeUps;
use super::{HeldLine, LineContext};

/// Pause between the starts of lines that a node gets at once.
const START_PACE: Duration = Duration::from_millis(1);
/// The most lines brought in step with the state before other tasks have their turn.
const LINES_AT_ONCE: usize = 64;

/// A line's running task.
#[derive(Debug)]
struct RunningLine {
    epoch: Epoch,
    spec: Arc<LineSpec>,
    updates: watch::Sender<LineUpdate>,
    cancel: CancellationToken,
}

impl RunningLine {
    fn wake_up(&self) {
        self.updates.send_modify(|update| update.wake_ups += 1);
    }

    fn tell_to_end(&self) {
        self.updates.send_modify(|update| update.must_end = true);
    }
}

/// What a task knew of its slots; nothing if it was cancelled, or only listened.
type TaskResult = Option<Schedule>;

/// The lines of this node.
pub(super) struct LineSupervisor {
    context: LineContext,
    state: Arc<State>,
    /// Lines that are still to be brought in step with the state.
    changed: BTreeSet<LineId>,
    wake_ups: WakeUps,
    running: BTreeMap<LineId, RunningLine>,
    tasks: JoinSet<TaskResult>,
    lines_by_task: HashMap<Id, LineId>,
    releases: Releases,
    timetables: Timetables,
    loads: LoadMetrics,
    begun: Instant,
    /// When a stop gives up waiting; set once the node stops.
    stop_by: Option<Instant>,
    /// Lines started since all were in step with the state.
    started: u32,
}

impl LineSupervisor {
    pub(super) fn new(context: LineContext) -> Self {
        let settings = &context.config.polling;
        let proposer = context.proposer.clone();
        let releases = Releases::new(context.node, proposer, settings.release_retry);
        let loads = LoadMetrics::new(settings.into(), context.metrics.clone(), context.measured.clone());
        Self {
            context,
            state: Arc::default(),
            changed: BTreeSet::new(),
            wake_ups: WakeUps::new(),
            running: BTreeMap::new(),
            tasks: JoinSet::new(),
            lines_by_task: HashMap::new(),
            releases,
            timetables: Timetables::default(),
            loads,
            begun: Instant::now(),
            stop_by: None,
            started: 0,
        }
    }

    /// Follows the applied state until `stop`, then releases every line.
    pub(super) async fn run(mut self, stop: CancellationToken) {
        let mut applied = self.context.applied.clone();
        applied.mark_changed();
        let mut has_state = true;
        while !self.is_over() {
            tokio::select! {
                () = stop.cancelled(), if self.stop_by.is_none() => self.begin_stop(),
                changed = applied.changed(), if has_state => match changed {
                    Ok(()) => {
                        let state = applied.borrow_and_update().state.clone();
                        self.follow(state);
                    }
                    // No state comes any more. What is held stays held until the stop.
                    Err(_) => has_state = false,
                },
                Some(ended) = self.tasks.join_next_with_id() => self.task_ended(ended),
                () = self.releases.drive() => {}
                () = self.loads.follow() => {}
                config = self.context.settings.changed(&self.context.config, &["polling."]) => self.take_settings(config),
                () = self.wake_ups.changed(&self.context) => self.running.values().for_each(RunningLine::wake_up),
                () = tokio::task::yield_now(), if !self.changed.is_empty() => self.update_some_lines(),
                () = tokio::time::sleep_until(self.stop_by.unwrap_or(self.begun)), if self.stop_by.is_some() => {}
            }
        }
        self.tasks.shutdown().await;
    }

    /// Whether a stop is complete, or out of time.
    fn is_over(&self) -> bool {
        let Some(stop_by) = self.stop_by else { return false };
        let is_complete = self.running.is_empty() && self.releases.is_empty() && self.changed.is_empty();
        let is_late = Instant::now() >= stop_by;
        if !is_complete && is_late {
            let lines = self.running.len() + self.releases.len();
            tracing::warn!(lines, "lines could not be released in time");
        }
        is_complete || is_late
    }

    /// Each line takes them at its next step. Until then it would keep to the times that it has worked out.
    fn take_settings(&mut self, config: Arc<Config>) {
        self.loads.set_shares((&config.polling).into());
        self.context.config = config;
        self.running.values().for_each(RunningLine::wake_up);
    }

    fn begin_stop(&mut self) {
        self.stop_by = Some(Instant::now() + self.context.config.polling.stop_limit);
        self.running.values().for_each(RunningLine::tell_to_end);
    }

    fn follow(&mut self, state: Arc<State>) {
        let changed = ChangedLines::between(&self.state, &state);
        self.state = state;
        self.context.conditions.set_zone(&self.state.plant.calendar.zone);
        self.releases.update(&self.state);
        self.changed.extend(changed.lines);
        changed.commands.iter().filter_map(|line| self.running.get(line)).for_each(RunningLine::wake_up);
    }

    fn update_some_lines(&mut self) {
        for line in std::iter::from_fn(|| self.changed.pop_first()).take(LINES_AT_ONCE).collect::<Vec<_>>() {
            self.update_line(line, None);
        }
        if self.changed.is_empty() {
            self.started = 0;
        }
        self.loads.report();
    }

    /// Brings one line in step with the state. `left`: what its last task knew.
    fn update_line(&mut self, line: LineId, left: TaskResult) {
        let me = self.context.node;
        let Some(ownership) = self.state.assignment.lines.get(&line) else {
            // The line was removed: no epoch is newer than that.
            return self.cancel(line, Epoch(u64::MAX));
        };
        let (epoch, must_listen) = (ownership.epoch, !ownership.was_released);
        match ownership.phase {
            Phase::Held { node } if node == me && self.stop_by.is_none() => self.hold(line, epoch, must_listen, left),
            Phase::Held { node } | Phase::Revoking { node, .. } if node == me => {
                self.release(line, epoch, must_listen, left);
            }
            _ => self.cancel(line, epoch),
        }
    }

    /// The line is another node's.
    fn cancel(&self, line: LineId, epoch: Epoch) {
        self.context.handovers.forget(line, epoch);
        if let Some(running) = self.running.get(&line) {
            running.cancel.cancel();
        }
    }

    fn release(&mut self, line: LineId, epoch: Epoch, must_listen: bool, left: TaskResult) {
        match self.running.get(&line) {
            Some(running) if running.epoch == epoch => running.tell_to_end(),
            Some(running) => running.cancel.cancel(),
            None => {
                // A line that has to go before its task began may still carry a reply to its former owner, and passes on what
                // that owner had read.
                let delay = if must_listen && left.is_none() { self.longest_answer(line) } else { Duration::ZERO };
                let schedule = left.or_else(|| self.handed_over(line, epoch));
                let progress = schedule.map(|schedule| schedule.progress()).unwrap_or_default();
                self.releases.add(line, epoch, progress, delay);
            }
        }
    }

    /// Zero for a listener, whose meters are not asked.
    fn longest_answer(&self, line: LineId) -> Duration {
        let spec = self.state.registry.lines.get(&line).map(|line| &line.spec);
        let polled = spec.filter(|spec| spec.endpoint.listener().is_none());
        polled.map_or(Duration::ZERO, |spec| longest_answer(&timing(spec)))
    }

    fn hold(&mut self, line: LineId, epoch: Epoch, must_listen: bool, left: TaskResult) {
        let Some(spec) = self.state.registry.lines.get(&line).map(|line| line.spec.clone()) else { return };
        match self.running.get(&line) {
            Some(running) if running.epoch != epoch => running.cancel.cancel(),
            // When it has ended, the line is started again with the new channel.
            Some(running) if needs_new_channel(&running.spec, &spec) => running.tell_to_end(),
            Some(_) if spec.endpoint.listener().is_some() => {}
            None if spec.endpoint.listener().is_some() => {
                let (spec, held) = (Arc::new(spec), HeldLine { node: self.context.node, line, epoch });
                let task = ListeningTask::new(self.context.clone(), held, Arc::clone(&spec));
                self.spawn(line, epoch, spec, LineUpdate::default(), |updates| {
                    Box::pin(task.run(updates)).map(|()| None)
                });
            }
            Some(running) => {
                let meters = ScheduledMeter::all_of(&self.state, line, &mut self.timetables);
                if *running.updates.borrow().meters != meters {
                    self.loads.set(line, &running.spec, &meters);
                    running.updates.send_modify(|update| update.meters = Arc::new(meters));
                }
            }
            None => {
                let spec = Arc::new(spec);
                let meters = ScheduledMeter::all_of(&self.state, line, &mut self.timetables);
                self.loads.set(line, &spec, &meters);
                let update = LineUpdate { meters: Arc::new(meters), ..LineUpdate::default() };
                let schedule = left.or_else(|| self.handed_over(line, epoch));
                let start_after = self.start_delay();
                // An earlier run of this process may have asked something that is still being answered.
                let must_listen = must_listen || self.begun.elapsed() < self.context.config.lease.dead_after;
                self.start(LineStart { line, epoch, spec, must_listen, start_after, schedule }, update);
            }
        }
    }

    /// A schedule that knows what the line's owner before had read.
    fn handed_over(&self, line: LineId, epoch: Epoch) -> TaskResult {
        let progress = self.context.handovers.take(line, epoch)?;
        Some(Schedule::handed_over(line, (&self.context.config.polling).into(), progress))
    }

    /// Lines that are taken at one moment do not all start at that moment.
    fn start_delay(&mut self) -> Duration {
        let settings = &self.context.config.polling;
        let delay = (START_PACE * self.started).min(settings.start_spread);
        self.started += 1;
        delay
    }

    fn start(&mut self, start: LineStart, update: LineUpdate) {
        let (line, epoch, spec) = (start.line, start.epoch, Arc::clone(&start.spec));
        let context = self.context.clone();
        self.spawn(line, epoch, spec, update, |updates| {
            Box::new(LineTask::new(context, start, updates)).run().map(Some)
        });
    }

    fn spawn<F: Future<Output = TaskResult> + Send + 'static>(
        &mut self,
        line: LineId,
        epoch: Epoch,
        spec: Arc<LineSpec>,
        update: LineUpdate,
        task: impl FnOnce(watch::Receiver<LineUpdate>) -> F,
    ) {
        let ((updates, receiver), cancel) = (watch::channel(update), CancellationToken::new());
        // Without the box, its wrapper would keep room for two copies of it.
        let task = Box::pin(task(receiver));
        let id = self.tasks.spawn(cancel.clone().run_until_cancelled_owned(task).map(Option::flatten)).id();
        self.lines_by_task.insert(id, line);
        self.running.insert(line, RunningLine { epoch, spec, updates, cancel });
    }

    fn task_ended(&mut self, ended: Result<(Id, TaskResult), JoinError>) {
        let (id, result) = match ended {
            Ok((id, left)) => (id, Ok(left)),
            Err(error) => (error.id(), Err(error)),
        };
        let Some(line) = self.lines_by_task.remove(&id) else { return };
        let left = result.unwrap_or_else(|error| {
            tracing::error!(%line, %error, "a line's task failed");
            None
        });
        let Some(running) = self.running.remove(&line) else { return };
        if self.changed.is_empty() {
            self.started = 0;
        }
        let is_still_held = self.state.assignment.is_owned_by(line, self.context.node, running.epoch);
        self.loads.forget(line);
        self.update_line(line, left.filter(|_| is_still_held));
        self.loads.report();
    }
}

/// A change of labels or of the schedule leaves the channel open: closing it would cost slots, and the memory of unanswered
/// requests.
fn needs_new_channel(before: &LineSpec, now: &LineSpec) -> bool {
    let LineSpec {
        name,
        endpoint,
        baud,
        parity,
        stop_bits,
        extra_answer_ms,
        repeats,
        requires: _,
        labels: _,
        schedule: _,
    } = before;
    (name, endpoint, baud, parity, stop_bits, extra_answer_ms, repeats)
        != (&now.name, &now.endpoint, &now.baud, &now.parity, &now.stop_bits, &now.extra_answer_ms, &now.repeats)
}
