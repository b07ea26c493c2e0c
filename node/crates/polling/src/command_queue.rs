//! The commands for the meters of one line, and how far each of them is.
//!
//! ```text
//!   in the applied state --> ToStart --> Starting --> Ready --> Sending --> ReadingBack --> ToFinish --> Finishing --> over
//!                               ^           |           ^          |            ^             ^
//!                               +-----------+           +----------+            |             +-- read-now, refusal, out of attempts
//!                               no leader:              no answer:              read until the effect is seen
//!                               after a pause           after a pause, if the action is safe to repeat
//! ```
//!
//! The line never waits for the replicated log: proposals are answered beside it. Nothing is sent to a meter before the
//! command's start was accepted, nor after its deadline, nor after a newer valve command has replaced it. The outcome is proposed
//! until it is accepted or out of date.
//!
//! Commands that were asked for one by one go before those of batches of many, which start at the pace of their batch.

use std::collections::{BTreeMap, BTreeSet};
use std::time::Duration;

use base::clock::cluster_now;
use base::config;
use base::metrics::Metrics;
use cluster::ProposeError;
use futures::future::{BoxFuture, FutureExt};
use futures::stream::{FuturesUnordered, StreamExt};
use meter_protocols::exchange::Answer;
use metering_model::meter::{Action, CommandId};
use plant_state::State;
use plant_state::command::{Command, Outcome};
use tokio::time::Instant;

use super::open_commands::OpenCommands;
use super::proposer::{ProposalResult, Proposer};
use super::running_command::{CommandStage, CommandTask, ProposalKind, RunningCommand, TaskFailure};
use super::{HeldLine, millis};

/// The most commands of batches under way on one line, and as many others beside them.
const COMMANDS_PER_LINE: usize = 16;

/// What became of a command's proposal.
#[derive(Debug)]
pub(super) struct ProposalReply {
    command: CommandId,
    kind: ProposalKind,
    result: ProposalResult,
}

/// The commands of one line, as long as this node holds it.
pub(super) struct CommandQueue {
    held: HeldLine,
    proposer: Proposer,
    pub(super) settings: config::Commands,
    metrics: Metrics,
    open: OpenCommands,
    running: BTreeMap<CommandId, RunningCommand>,
    /// Commands that are over, but still open in this node's copy of the state.
    over: BTreeSet<CommandId>,
    /// When the next command of a batch may start.
    next_of_batch: Option<Instant>,
    replies: FuturesUnordered<BoxFuture<'static, ProposalReply>>,
}

impl CommandQueue {
    pub(super) fn new(held: HeldLine, proposer: Proposer, config: &config::Config, metrics: Metrics) -> Self {
        Self {
            held,
            proposer,
            settings: config.commands.clone(),
            metrics,
            open: OpenCommands::default(),
            running: BTreeMap::new(),
            over: BTreeSet::new(),
            next_of_batch: None,
            replies: FuturesUnordered::new(),
        }
    }

    /// Takes the line's new commands from the state, and drops those that are over there, or whose batch is paused before they
    /// started. Each meter has one at a time.
    pub(super) fn update(&mut self, state: &State) {
        let commands = &state.commands;
        self.open.follow(commands, self.held.line);
        let Self { open, running, over, .. } = self;
        running.retain(|id, running| {
            let is_waiting = matches!(running.stage, CommandStage::ToStart { .. });
            open.contains(*id) && !(is_waiting && commands.may_start_at(*id).is_none())
        });
        for (id, running) in running.iter_mut() {
            running.replaced_by = commands.replacements.running.get(id).copied();
        }
        over.retain(|id| open.contains(*id));
        let is_new = |id: &CommandId| !running.contains_key(id) && !over.contains(id);
        let start_of = |id: &CommandId| Some((*id, commands.may_start_at(*id)?));
        let first_of_meter = |waiting: &BTreeSet<CommandId>| waiting.iter().filter(|id| is_new(id)).find_map(start_of);
        let busy: BTreeSet<_> = running.values().map(|running| running.meter).collect();
        let free = open.single.iter().filter(|(meter, _)| !busy.contains(meter));
        let single: BTreeSet<_> = free.filter_map(|(_, waiting)| first_of_meter(waiting)).collect();
        let of_batches: Vec<_> = open.of_batches.iter().filter(|id| is_new(id)).filter_map(start_of).collect();
        for command in single.iter().filter_map(|(id, _)| commands.commands.get(id)) {
            self.take(command, false);
        }
        let now = cluster_now();
        for command in of_batches.iter().filter(|(_, at)| *at <= now).filter_map(|(id, _)| commands.commands.get(id)) {
            self.take(command, true);
        }
        let next = of_batches.iter().map(|(_, at)| *at).filter(|at| *at > now).min();
        self.next_of_batch = next.map(|at| Instant::now() + Duration::from_millis(at.0 - now.0));
    }

    fn take(&mut self, command: &Command, is_patient: bool) {
        let under_way = self.running.values().filter(|running| running.is_patient == is_patient).count();
        let is_busy = || self.running.values().any(|running| running.meter == command.request.meter);
        if under_way < COMMANDS_PER_LINE && !is_busy() {
            self.running.insert(command.id, RunningCommand::new(command, is_patient));
        }
    }

    /// Proposes the starts and outcomes that are due. `can_speak`: nothing is started while the line cannot be spoken
    /// on. `exchange_time`: a command whose deadline leaves less than this is given up.
    pub(super) fn propose(&mut self, can_speak: bool, exchange_time: Duration) {
        let (now, at) = (Instant::now(), cluster_now());
        for (id, running) in &mut self.running {
            running.give_up_if_replaced();
            running.give_up_if_late(now, at.plus(millis(exchange_time)));
            if let Some((kind, entry)) = running.proposal(*id, self.held, now, at, can_speak) {
                let (proposer, command) = (self.proposer.clone(), *id);
                let reply = async move { ProposalReply { command, kind, result: proposer.propose(entry).await } };
                self.replies.push(reply.boxed());
            }
        }
        while let Some(Some(reply)) = self.replies.next().now_or_never() {
            self.handle_reply(reply);
        }
    }

    /// Ends the reads that were not sent yet: the spool has no room for their readings. Returns whether there were any.
    pub(super) fn fail_reads(&mut self, why: impl Fn() -> String) -> bool {
        let is_waiting_read = |running: &&mut RunningCommand| {
            running.action == Action::ReadNow && matches!(running.stage, CommandStage::Ready { .. })
        };
        let mut any = false;
        for running in self.running.values_mut().filter(is_waiting_read) {
            running.end(Outcome::Failed(why()));
            any = true;
        }
        any
    }

    /// The next reply to a proposal. Never ends while nothing is proposed.
    pub(super) async fn next_reply(&mut self) -> ProposalReply {
        match self.replies.next().await {
            Some(reply) => reply,
            None => std::future::pending().await,
        }
    }

    pub(super) fn handle_reply(&mut self, ProposalReply { command, kind, result }: ProposalReply) {
        if kind == ProposalKind::Finish && result.is_ok() {
            self.metrics.command_ended();
        }
        let retry_at = Instant::now() + self.settings.attempt_pause;
        let Some(running) = self.running.get_mut(&command) else { return };
        let next = match (kind, result) {
            (ProposalKind::Start, Ok(_)) => return running.started(&self.settings),
            (ProposalKind::Finish, Ok(_)) => None,
            (_, Err(ProposeError::Refused(why))) => {
                tracing::debug!(%command, %why, "proposal refused");
                None
            }
            // The command may have been started by this proposal. A second start would look like that of a second
            // owner.
            (ProposalKind::Start, Err(ProposeError::Unknown(_))) if !running.action.is_safe_to_repeat() => None,
            (ProposalKind::Start, Err(_)) => Some(CommandStage::ToStart { not_before: retry_at }),
            (ProposalKind::Finish, Err(_)) => Some(running.to_finish_again(retry_at)),
        };
        match next {
            Some(stage) => running.stage = stage,
            None => {
                self.running.remove(&command);
                self.over.insert(command);
            }
        }
    }

    /// The oldest command whose action is to be sent now; those of batches come last.
    pub(super) fn due_action(&self) -> Option<CommandTask> {
        let now = Instant::now();
        let is_ready =
            |running: &RunningCommand| matches!(running.stage, CommandStage::Ready { not_before } if not_before <= now);
        let ready = self.running.iter().filter(|(_, running)| is_ready(running) && running.replaced_by.is_none());
        ready.min_by_key(|(id, running)| (running.is_patient, **id)).map(|(id, running)| running.task(*id))
    }

    /// The command whose effect is to be looked at now.
    pub(super) fn due_read_back(&self) -> Option<CommandTask> {
        let now = Instant::now();
        let due = self.running.iter().filter_map(|(id, running)| match running.stage {
            CommandStage::ReadingBack { next_read_back, .. } if next_read_back <= now => {
                Some((next_read_back, *id, running))
            }
            _ => None,
        });
        due.min_by_key(|(next_read_back, id, _)| (*next_read_back, *id)).map(|(_, id, running)| running.task(id))
    }

    pub(super) fn is_empty(&self) -> bool {
        self.running.is_empty() && self.next_of_batch.is_none()
    }

    /// Whether the start of any command is proposed.
    pub(super) fn is_starting(&self) -> bool {
        self.running.values().any(|running| matches!(running.stage, CommandStage::Starting))
    }

    /// When there is something to do next.
    pub(super) fn next_at(&self) -> Option<Instant> {
        self.running.values().filter_map(RunningCommand::next_at).chain(self.next_of_batch).min()
    }

    /// The exchange of its action begins.
    pub(super) fn sending(&mut self, command: CommandId) {
        if let Some(running) = self.running.get_mut(&command) {
            running.sending();
        }
    }

    /// The action ended with this answer of the meter, or without any.
    pub(super) fn action_answered(&mut self, command: CommandId, answer: Answer) {
        if let Some(running) = self.running.get_mut(&command) {
            running.action_answered(answer, &self.settings);
        }
    }

    pub(super) fn action_failed(&mut self, command: CommandId, failure: &TaskFailure) {
        if let Some(running) = self.running.get_mut(&command) {
            running.action_failed(failure, &self.settings);
        }
    }

    /// The effect was looked at; `None`: no exchange took place. `clock_off`: how far the meter's clock is off.
    pub(super) fn read_back_answered(
        &mut self,
        command: CommandId,
        answer: Option<Answer>,
        clock_off: Option<Duration>,
    ) {
        if let Some(running) = self.running.get_mut(&command) {
            running.read_back_answered(answer, clock_off, &self.settings);
        }
    }

    pub(super) fn end(&mut self, command: CommandId, outcome: Outcome) {
        if let Some(running) = self.running.get_mut(&command) {
            running.end(outcome);
        }
    }

    /// Waits for the replies to all proposals, at most `limit`: outcomes should reach the log before the line is
    /// released. A command whose reply does not come in time is started again by the next owner.
    pub(super) async fn wait_for_replies(&mut self, limit: Duration) {
        let all = async {
            while let Some(reply) = self.replies.next().await {
                self.handle_reply(reply);
            }
        };
        let _ = tokio::time::timeout(limit, all).await;
    }
}
