//! The commands of a line that listens. Only a LoRaWAN valve can take one, through the broker that its uplinks come from.
//!
//! ```text
//!   queued --> an uplink has shown its topic --> started --> published --> a later uplink shows the position --> verified
//!      `--> not for such a valve: started, and refused                `--> it does not by the deadline: unknown
//! ```
//!
//! The network server holds a downlink until the valve's next uplink. It is published again after every few uplinks that do not
//! show the position, and by the line's next owner: setting a position twice is harmless. A command that a newer one has replaced is
//! not published again, and does not hold that one up: the server delivers downlinks in their order.
//!
//! The Things Stack ends a connection that publishes too many downlinks, and keeps no uplinks meanwhile. So there a command also waits
//! for its turn. ChirpStack has no such limit.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::time::Duration;

use base::clock::cluster_now;
use intake::ValveReport;
use meter_protocols::heard;
use metering_model::meter::{Action, Address, CommandId, MeterId};
use plant_state::command::{Command, Outcome};
use plant_state::{Entry, State};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep};

use crate::line_update::LineUpdate;
use crate::{HeldLine, LineContext};

const MINUTE: Duration = Duration::from_secs(60);
const QUEUE: usize = 4_096;
/// From look to look at commands that wait: for the pace of their batch, their turn, or a leader.
const LOOK_EVERY: Duration = Duration::from_millis(500);
/// A valve gets a downlink after one uplink, and shows it in the next.
const UNCHANGED_UPLINKS_MAX: u32 = 3;

/// A valve's uplink, and the topic that it came on.
#[derive(Debug)]
pub(super) struct Uplink {
    pub(super) valve: ValveReport,
    pub(super) topic: String,
}

#[derive(Debug)]
pub(super) struct Downlink {
    topic: String,
    payload: String,
    /// Unix ms.
    deadline: u64,
}

impl Downlink {
    fn is_for_things_stack(&self) -> bool {
        self.topic.ends_with("/down/push")
    }

    /// Its topic and payload. It may have waited for the broker.
    pub(super) fn unless_expired(self) -> Option<(String, String)> {
        (cluster_now().0 <= self.deadline).then_some((self.topic, self.payload))
    }
}

/// The subscription's ends of the queues.
#[derive(Debug)]
pub(super) struct BrokerLink {
    pub(super) uplinks: mpsc::Sender<Uplink>,
    pub(super) downlinks: mpsc::Receiver<Downlink>,
}

/// How far a command is that this task has started.
#[derive(Debug)]
enum Stage {
    Published {
        at: u64,
        unchanged: u32,
    },
    Ends(Outcome),
    /// It is still open in this node's copy of the state.
    Over,
}

pub(super) struct Downlinks {
    context: LineContext,
    held: HeldLine,
    has_broker: bool,
    uplinks: mpsc::Receiver<Uplink>,
    downlinks: mpsc::Sender<Downlink>,
    /// The last uplink of each valve.
    valves: HashMap<MeterId, Uplink>,
    started: BTreeMap<CommandId, (MeterId, Stage)>,
    /// The valves whose last command ended unverified. The network server may still hold its downlink.
    unconfirmed: HashSet<MeterId>,
    /// From when on the next downlink may go to The Things Stack.
    next_turn: Instant,
}

impl Downlinks {
    pub(super) fn new(context: LineContext, held: HeldLine, has_broker: bool) -> (Self, BrokerLink) {
        let ((heard, uplinks), (downlinks, to_publish)) = (mpsc::channel(QUEUE), mpsc::channel(QUEUE));
        let this = Self {
            context,
            held,
            has_broker,
            uplinks,
            downlinks,
            valves: HashMap::new(),
            started: BTreeMap::new(),
            unconfirmed: HashSet::new(),
            next_turn: Instant::now(),
        };
        (this, BrokerLink { uplinks: heard, downlinks: to_publish })
    }

    /// Ends only with `updates`.
    pub(super) async fn run(mut self, mut updates: watch::Receiver<LineUpdate>) {
        loop {
            let state = self.context.applied.borrow().state.clone();
            self.advance(&state).await;
            let has_commands = state.commands.open.contains_key(&self.held.line);
            drop(state);
            let look_again = sleep(LOOK_EVERY);
            tokio::pin!(look_again);
            loop {
                tokio::select! {
                    Some(uplink) = self.uplinks.recv() => self.hear(uplink),
                    () = &mut look_again, if has_commands => break,
                    changed = updates.changed(), if !has_commands => if changed.is_ok() { break } else { return },
                }
            }
        }
    }

    fn hear(&mut self, uplink: Uplink) {
        let ValveReport { meter, heard_at, .. } = uplink.valve;
        if self.valves.get(&meter).is_some_and(|last| last.valve.heard_at >= heard_at) {
            return;
        }
        for (_, stage) in self.started.values_mut().filter(|(of, _)| *of == meter) {
            if let Stage::Published { unchanged, .. } = stage {
                *unchanged += 1;
            }
        }
        self.valves.insert(meter, uplink);
    }

    /// Takes the oldest command of each meter one step further.
    async fn advance(&mut self, state: &State) {
        let is_over = |id: &CommandId| !state.commands.commands.get(id).is_some_and(Command::is_open);
        for (_, (meter, stage)) in self.started.extract_if(.., |id, _| is_over(id)) {
            if matches!(stage, Stage::Published { .. }) {
                self.unconfirmed.insert(meter);
            }
        }
        let mut busy: HashSet<MeterId> = self.started.values().map(|(meter, _)| *meter).collect();
        let open: Vec<&Command> = state.commands.open_on_line(self.held.line).collect();
        for command in open {
            let is_due = state.commands.may_start_at(command.id).is_some_and(|at| at <= cluster_now());
            let next = match self.started.remove(&command.id) {
                Some((_, stage)) => Some(self.go_on(state, command, stage).await),
                None if is_due && busy.insert(command.request.meter) => self.start(state, command).await,
                None => None,
            };
            self.started.extend(next.map(|stage| (command.id, (command.request.meter, stage))));
        }
    }

    /// `None`: it has to wait.
    async fn start(&mut self, state: &State, command: &Command) -> Option<Stage> {
        let downlink = self.downlink(state, command).transpose()?;
        if downlink.as_ref().is_ok_and(|downlink| !self.has_turn(downlink)) {
            return None;
        }
        let HeldLine { node, epoch, .. } = self.held;
        let start = Entry::StartCommand { at: cluster_now(), command: command.id, node, epoch };
        self.context.proposer.propose(start).await.ok()?;
        Some(match downlink {
            Ok(downlink) => self.publish(downlink),
            Err(text) => Stage::Ends(Outcome::Refused { code: 0, text: text.to_owned() }),
        })
    }

    fn has_turn(&self, downlink: &Downlink) -> bool {
        // What piles up while the broker is away would be published at once.
        let is_queue_empty = self.downlinks.capacity() == QUEUE;
        !downlink.is_for_things_stack() || is_queue_empty && Instant::now() >= self.next_turn
    }

    fn publish(&mut self, downlink: Downlink) -> Stage {
        if downlink.is_for_things_stack() {
            self.next_turn = Instant::now() + MINUTE / self.context.settings.get().commands.downlinks_per_minute;
        }
        // One that finds no room is published again, like one that was lost.
        let _ = self.downlinks.try_send(downlink);
        Stage::Published { at: cluster_now().0, unchanged: 0 }
    }

    async fn go_on(&mut self, state: &State, command: &Command, stage: Stage) -> Stage {
        let meter = command.request.meter;
        let outcome = match stage {
            Stage::Published { .. } if let Some(newer) = state.commands.replacements.running.get(&command.id) => {
                self.unconfirmed.insert(meter);
                Outcome::replaced_while_running(*newer)
            }
            Stage::Published { at, unchanged } => {
                // Until the valve has had an earlier downlink, an uplink shows the position from before that one.
                let is_settled = unchanged >= UNCHANGED_UPLINKS_MAX || !self.unconfirmed.contains(&meter);
                let last = self.valves.get(&meter).map(|uplink| uplink.valve);
                let wanted = percent(&command.request.action).map(i64::from);
                match last.filter(|last| is_settled && last.heard_at > at && Some(last.percent) == wanted) {
                    Some(last) => {
                        self.unconfirmed.remove(&meter);
                        Outcome::Verified(position(last.percent))
                    }
                    None if unchanged < UNCHANGED_UPLINKS_MAX => return stage,
                    None => {
                        let again = self.downlink(state, command).ok().flatten().filter(|again| self.has_turn(again));
                        return again.map_or(stage, |again| self.publish(again));
                    }
                }
            }
            Stage::Ends(outcome) => outcome,
            Stage::Over => return stage,
        };
        let finish = Entry::FinishCommand {
            at: cluster_now(),
            command: command.id,
            epoch: self.held.epoch,
            outcome: outcome.clone(),
        };
        if self.context.proposer.propose(finish).await.is_err() {
            return Stage::Ends(outcome);
        }
        self.context.metrics.command_ended();
        Stage::Over
    }

    /// `None` until the valve was heard; or why there will be none.
    fn downlink(&self, state: &State, command: &Command) -> Result<Option<Downlink>, &'static str> {
        let meter = state.registry.meter(command.request.meter).ok_or("the meter was removed")?;
        let (Address::DevEui(eui), Some(percent)) = (meter.address, percent(&command.request.action)) else {
            return Err("this meter only transmits: of meters that push, only LoRaWAN valves take commands");
        };
        let catalogue = self.context.profiles.of(state);
        let profile = meter.profile.as_deref().and_then(|name| catalogue.lorawan(name));
        let (port, payload) =
            profile.and_then(|it| it.valve_downlink(percent)).ok_or("its profile has no downlink for a valve")?;
        if !self.has_broker {
            return Err("a downlink needs a broker: register the valve on a line with an mqtt:// endpoint");
        }
        let (Some(uplink), deadline) = (self.valves.get(&meter.id), command.request.deadline.0) else {
            return Ok(None);
        };
        let message = heard::downlink(&uplink.topic, u64::from_be_bytes(eui), port, &payload, deadline);
        let (topic, payload) =
            message.ok_or("its uplinks come on a topic that is neither ChirpStack's nor The Things Stack's")?;
        Ok(Some(Downlink { topic, payload, deadline }))
    }
}

/// In the words of a wired valve's command.
fn position(percent: i64) -> String {
    match percent {
        0 => "closed".to_owned(),
        100 => "open".to_owned(),
        _ => format!("{percent} % open"),
    }
}

const fn percent(action: &Action) -> Option<u8> {
    match action {
        Action::ValveOpen => Some(100),
        Action::ValveClose => Some(0),
        Action::ValvePercent(percent) => Some(*percent),
        _ => None,
    }
}
