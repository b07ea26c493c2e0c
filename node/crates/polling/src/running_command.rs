//! One command on its way: its stages, and what leads from one to the next.
//!
//! An action that is not safe to repeat is sent once. Whatever can be read back is Verified only when it was seen: a valve in its new
//! place, a clock with the right time, a meter at its new address.

use std::time::Duration;

use base::config;
use meter_protocols::exchange::{Answer, LineFault};
use metering_model::meter::{Action, Address, CommandId, MeterId, Quantity, Reading};
use plant_state::command::{Command, Outcome};
use plant_state::planted::Bug;
use plant_state::{Entry, UnixMillis};
use tokio::time::Instant;

use super::HeldLine;

/// How long it may take until a new clock or address is seen.
const SETTING_TAKES: Duration = Duration::from_secs(10);
/// How often one command of many is tried.
const ATTEMPTS_OF_MANY: u32 = 2;
/// How far a clock may be off that was just set: many show no seconds.
const CLOCK_OFF_MAX: Duration = Duration::from_secs(120);
/// How far a valve may stand from where it was told to go, per cent.
const VALVE_OFF_MAX: u8 = 2;

/// What a command wants done on the line now.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct CommandTask {
    pub(super) command: CommandId,
    pub(super) meter: MeterId,
    pub(super) action: Action,
    pub(super) requested_at: UnixMillis,
    pub(super) deadline: UnixMillis,
    /// 1 is the first.
    pub(super) attempt: u32,
    /// Whether it takes turns with due polls: it is one of many.
    pub(super) is_patient: bool,
    /// Where the meter is read back, if not where it is registered.
    pub(super) read_back_at: Option<Address>,
}

/// Why an action came to no end that its meter gave it.
#[derive(Debug)]
pub(super) enum TaskFailure {
    /// The channel failed; something may have been sent.
    LineDown,
    /// The line may not speak (any more). `asked`: whether anything was sent before.
    Denied { asked: bool },
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum ProposalKind {
    Start,
    Finish,
}

/// How far a command is.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum CommandStage {
    /// Its start is to be proposed.
    ToStart { not_before: Instant },
    /// Its start is proposed.
    Starting,
    /// Its action is to be sent to the meter.
    Ready { not_before: Instant },
    /// Its exchange runs. Only the end of that exchange ends it, even at its deadline: the action may have been sent.
    Sending,
    /// The meter accepted, or may have: it is read until the effect is seen.
    ReadingBack { until: Instant, next_read_back: Instant, seen: ReadBackResult },
    /// Its outcome is to be proposed.
    ToFinish { outcome: Outcome, not_before: Instant },
    /// Its outcome is proposed.
    Finishing { outcome: Outcome },
}

/// What reading back has shown so far.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) enum ReadBackResult {
    /// No answer; the last fault.
    Nothing(LineFault),
    /// Answers that do not say it.
    Unsaid,
    /// Something else than what was wanted, in words.
    Otherwise(String),
    /// What was wanted, in words.
    Done(String),
}

/// A command on its way.
#[derive(Debug)]
pub(super) struct RunningCommand {
    pub(super) meter: MeterId,
    pub(super) action: Action,
    pub(super) stage: CommandStage,
    pub(super) is_patient: bool,
    /// The newer valve command that has come for its meter since its start.
    pub(super) replaced_by: Option<CommandId>,
    deadline: UnixMillis,
    requested_at: UnixMillis,
    attempts: u32,
    /// An exchange of its action has begun.
    was_sent: bool,
    /// An earlier owner may have sent the action.
    was_taken_over: bool,
    /// A new address: whether the meter is looked for at its old one next.
    looks_at_old_address: bool,
}

impl RunningCommand {
    pub(super) fn new(command: &Command, is_patient: bool) -> Self {
        let action = command.request.action.clone();
        Self {
            meter: command.request.meter,
            was_taken_over: !command.starts.is_empty(),
            action,
            stage: CommandStage::ToStart { not_before: Instant::now() },
            is_patient,
            deadline: if Bug::DeadlineIgnored.is_planted() { UnixMillis(u64::MAX) } else { command.request.deadline },
            requested_at: command.requested_at,
            attempts: 0,
            replaced_by: None,
            was_sent: false,
            looks_at_old_address: false,
        }
    }

    pub(super) fn task(&self, command: CommandId) -> CommandTask {
        let read_back_at = match self.action {
            Action::SetAddress(address) if !self.looks_at_old_address => Some(address),
            _ => None,
        };
        CommandTask {
            command,
            meter: self.meter,
            action: self.action.clone(),
            requested_at: self.requested_at,
            deadline: self.deadline,
            attempt: self.attempts + 1,
            is_patient: self.is_patient,
            read_back_at,
        }
    }

    pub(super) fn end(&mut self, outcome: Outcome) {
        self.stage = CommandStage::ToFinish { outcome, not_before: Instant::now() };
    }

    /// Its start was accepted.
    pub(super) fn started(&mut self, settings: &config::Commands) {
        if self.was_taken_over && !self.action.is_safe_to_repeat() {
            self.read_back(settings);
        } else {
            self.stage = CommandStage::Ready { not_before: Instant::now() };
        }
    }

    /// The stage after an outcome that did not reach the log.
    pub(super) fn to_finish_again(&self, not_before: Instant) -> CommandStage {
        match &self.stage {
            CommandStage::Finishing { outcome } => CommandStage::ToFinish { outcome: outcome.clone(), not_before },
            stage => stage.clone(),
        }
    }

    /// The exchange of its action begins.
    pub(super) fn sending(&mut self) {
        self.stage = CommandStage::Sending;
        self.was_sent = true;
    }

    /// Ends a replaced command that would be sent next. One that the meter has accepted is still read back.
    pub(super) fn give_up_if_replaced(&mut self) {
        let (Some(newer), CommandStage::Ready { .. }) = (self.replaced_by, &self.stage) else { return };
        let may_be_sent = self.was_sent || self.was_taken_over;
        self.end(if may_be_sent { Outcome::replaced_while_running(newer) } else { Outcome::Replaced(newer) });
    }

    /// Ends the command if its deadline comes before `earliest`, when an exchange begun now would be over.
    pub(super) fn give_up_if_late(&mut self, now: Instant, earliest: UnixMillis) {
        let outcome = match &self.stage {
            CommandStage::Ready { .. } if earliest > self.deadline => self.unanswered(match self.attempts {
                0 if self.was_taken_over => "its deadline came before the line's next owner could use it".to_owned(),
                0 => "its deadline came before the line could be used".to_owned(),
                n => format!("no answer before its deadline, {n} attempts"),
            }),
            CommandStage::ReadingBack { seen, .. } if earliest > self.deadline => {
                Outcome::Unknown(format!("sent; at its deadline {}", seen.in_words()))
            }
            _ => return,
        };
        self.stage = CommandStage::ToFinish { outcome, not_before: now };
    }

    /// The outcome of an action that got no answer. One that may have reached the meter may have taken effect, unless it only reads.
    fn unanswered(&self, why: String) -> Outcome {
        let may_be_sent = self.attempts > 0 || self.was_taken_over;
        if may_be_sent && self.action != Action::ReadNow { Outcome::Unknown(why) } else { Outcome::Failed(why) }
    }

    /// The entry that is to be proposed now, if any.
    pub(super) fn proposal(
        &mut self,
        command: CommandId,
        held: HeldLine,
        now: Instant,
        at: UnixMillis,
        can_speak: bool,
    ) -> Option<(ProposalKind, Entry)> {
        let HeldLine { node, epoch, .. } = held;
        match &self.stage {
            // A late command is left to expire: its outcome then says that it was never started, which is true.
            CommandStage::ToStart { not_before } if *not_before <= now && can_speak && at < self.deadline => {
                self.stage = CommandStage::Starting;
                Some((ProposalKind::Start, Entry::StartCommand { at, command, node, epoch }))
            }
            CommandStage::ToFinish { outcome, not_before } if *not_before <= now => {
                let outcome = outcome.clone();
                self.stage = CommandStage::Finishing { outcome: outcome.clone() };
                Some((ProposalKind::Finish, Entry::FinishCommand { at, command, epoch, outcome }))
            }
            _ => None,
        }
    }

    /// When there is something to do next.
    pub(super) const fn next_at(&self) -> Option<Instant> {
        match &self.stage {
            CommandStage::ToStart { not_before }
            | CommandStage::Ready { not_before }
            | CommandStage::ToFinish { not_before, .. } => Some(*not_before),
            CommandStage::ReadingBack { next_read_back, .. } => Some(*next_read_back),
            CommandStage::Starting | CommandStage::Sending | CommandStage::Finishing { .. } => None,
        }
    }

    pub(super) fn action_answered(&mut self, answer: Answer, settings: &config::Commands) {
        let skips_read_back = Bug::ValveNotReadBack.is_planted() && self.action.wanted_valve().is_some();
        match answer {
            Answer::Accepted { .. } | Answer::Reading(_) if skips_read_back => {
                self.end(Outcome::Verified(String::new()));
            }
            Answer::Accepted { .. } | Answer::Reading(_) if self.action.can_be_read_back() => self.read_back(settings),
            Answer::Accepted { .. } | Answer::Reading(_) => self.end(Outcome::Acknowledged),
            Answer::Heard(bytes) => self.end(Outcome::Answered(in_hex(&bytes))),
            Answer::Refused(refusal) => self.end(Outcome::Refused { code: refusal.code, text: refusal.text }),
            Answer::Lost(fault) => self.answer_lost(fault, settings),
        }
    }

    /// One of many is given up sooner: the others wait for the line.
    fn attempts_max(&self, settings: &config::Commands) -> u32 {
        if self.is_patient { settings.attempts.min(ATTEMPTS_OF_MANY) } else { settings.attempts }
    }

    fn answer_lost(&mut self, fault: LineFault, settings: &config::Commands) {
        self.attempts += 1;
        if !self.action.is_safe_to_repeat() {
            if self.action.can_be_read_back() {
                self.read_back(settings);
            } else {
                self.end(Outcome::Unknown(format!("{}; it is not safe to repeat", fault.name())));
            }
        } else if self.attempts >= self.attempts_max(settings) {
            self.end(self.unanswered(format!("{} after {} attempts", fault.name(), self.attempts)));
        } else {
            self.stage = CommandStage::Ready { not_before: Instant::now() + settings.attempt_pause };
        }
    }

    pub(super) fn action_failed(&mut self, failure: &TaskFailure, settings: &config::Commands) {
        let is_safe = self.action.is_safe_to_repeat();
        let pause = match failure {
            TaskFailure::LineDown if !is_safe => return self.answer_lost(LineFault::LineDown, settings),
            TaskFailure::Denied { asked: true } if !is_safe => return self.answer_lost(LineFault::Silent, settings),
            TaskFailure::LineDown => settings.attempt_pause,
            TaskFailure::Denied { asked } => {
                self.attempts += u32::from(*asked);
                Duration::ZERO
            }
        };
        self.stage = CommandStage::Ready { not_before: Instant::now() + pause };
    }

    fn read_back(&mut self, settings: &config::Commands) {
        let now = Instant::now();
        let until = now + self.takes(settings);
        self.stage =
            CommandStage::ReadingBack { until, next_read_back: now, seen: ReadBackResult::Nothing(LineFault::Silent) };
    }

    /// How long the effect may take to be seen.
    const fn takes(&self, settings: &config::Commands) -> Duration {
        match self.action {
            Action::SetClock | Action::SetAddress(_) => SETTING_TAKES,
            _ => settings.valve_travel,
        }
    }

    /// `clock_off`: how far the meter's clock is off by the answer, if it shows one.
    pub(super) fn read_back_answered(
        &mut self,
        answer: Option<Answer>,
        clock_off: Option<Duration>,
        settings: &config::Commands,
    ) {
        let CommandStage::ReadingBack { until, seen, .. } = &self.stage else { return };
        let (until, before) = (*until, seen.clone());
        let seen = match answer {
            Some(Answer::Reading(reading)) => match self.seen_in(&reading, clock_off) {
                // Some meters say nothing of their valve while it moves.
                ReadBackResult::Unsaid if !matches!(before, ReadBackResult::Nothing(_)) => before,
                seen => seen,
            },
            Some(Answer::Lost(fault)) => match before {
                ReadBackResult::Nothing(_) => ReadBackResult::Nothing(fault),
                before => before,
            },
            Some(Answer::Accepted { .. } | Answer::Heard(_) | Answer::Refused(_)) | None => before,
        };
        let now = Instant::now();
        match seen {
            ReadBackResult::Done(text) => self.end(Outcome::Verified(text)),
            seen if now >= until || self.is_final(&seen) => self.end(self.not_seen(seen, settings)),
            seen => {
                let next_read_back = now + settings.read_back_every;
                self.looks_at_old_address = !self.looks_at_old_address;
                self.stage = CommandStage::ReadingBack { until, next_read_back, seen };
            }
        }
    }

    /// A meter that answers at its old address did not get the new one.
    const fn is_final(&self, seen: &ReadBackResult) -> bool {
        matches!((&self.action, seen), (Action::SetAddress(_), ReadBackResult::Otherwise(_)))
    }

    fn seen_in(&self, reading: &Reading, clock_off: Option<Duration>) -> ReadBackResult {
        match &self.action {
            Action::ValvePercent(wanted) => match reading.valve_percent {
                Some(percent) if percent.abs_diff(*wanted) <= VALVE_OFF_MAX => {
                    ReadBackResult::Done(format!("{percent} % open"))
                }
                Some(percent) => ReadBackResult::Otherwise(format!("still {percent} % open")),
                None => ReadBackResult::Unsaid,
            },
            Action::SetClock => match (clock_off, reading.meter_time) {
                (Some(off), Some(time)) if off <= CLOCK_OFF_MAX => {
                    ReadBackResult::Done(format!("its clock shows {time}"))
                }
                (_, Some(time)) => ReadBackResult::Otherwise(format!("its clock shows {time}")),
                (_, None) => ReadBackResult::Unsaid,
            },
            Action::SetAddress(_) if self.looks_at_old_address => {
                ReadBackResult::Otherwise("it still answers at its old address".to_owned())
            }
            Action::SetAddress(address) => ReadBackResult::Done(format!("answers at {address}")),
            action => match reading.valve {
                Some(valve) if Some(valve) == action.wanted_valve() => ReadBackResult::Done(valve.name().to_owned()),
                Some(valve) => ReadBackResult::Otherwise(format!("still {}", valve.name())),
                None => ReadBackResult::Unsaid,
            },
        }
    }

    /// The outcome if the effect was not seen within its time.
    fn not_seen(&self, seen: ReadBackResult, settings: &config::Commands) -> Outcome {
        match (&self.action, seen) {
            (_, ReadBackResult::Unsaid) => Outcome::Acknowledged,
            (Action::SetAddress(address), ReadBackResult::Nothing(_)) => {
                Outcome::Unknown(format!("nobody answers at {address}, nor at the old address"))
            }
            (Action::SetAddress(_), seen) => Outcome::Failed(seen.in_words()),
            (_, seen @ ReadBackResult::Nothing(_)) => Outcome::Unknown(format!("sent; {}", seen.in_words())),
            (_, seen) => Outcome::Failed(format!("{} after {} s", seen.in_words(), self.takes(settings).as_secs())),
        }
    }
}

impl ReadBackResult {
    fn in_words(&self) -> String {
        match self {
            Self::Nothing(fault) => format!("not seen: {}", fault.name()),
            Self::Unsaid => "its answers do not say it".to_owned(),
            Self::Otherwise(text) | Self::Done(text) => text.clone(),
        }
    }
}

fn in_hex(bytes: &[u8]) -> String {
    data_encoding::HEXUPPER.encode(bytes)
}

/// The outcome of a read-now: a few values, and the profile they were read by, as in `energy 540.6 kWh, volume 12.3 m3
/// (mbus-generic)`. A device without these has its valve and its first points in their place.
pub(super) fn reading_in_words(reading: &Reading) -> String {
    let shown = [
        (Quantity::Energy, 3_600_000, "kWh"),
        (Quantity::CoolingEnergy, 3_600_000, "kWh"),
        (Quantity::Volume, 1_000_000, "m3"),
        (Quantity::Power, 1_000_000, "kW"),
        (Quantity::SupplyTemp, 1_000, "°C"),
    ];
    let values = shown.into_iter().filter_map(|(quantity, unit, name)| {
        let value = reading.value(quantity)?;
        Some(format!("{} {} {name}", quantity.name(), decimal(value, unit)))
    });
    let mut values: Vec<_> = values.collect();
    if values.is_empty() {
        values.extend(reading.valve.map(|valve| format!("valve {}", valve.name())));
        values.extend(reading.points.iter().take(shown.len()).map(ToString::to_string));
    }
    let values = if values.is_empty() { "read".to_owned() } else { values.join(", ") };
    format!("{values} ({})", reading.profile)
}

/// `value / unit` with at most three decimals, cut off.
fn decimal(value: i64, unit: u64) -> String {
    let sign = if value < 0 { "-" } else { "" };
    let thousandths = u128::from(value.unsigned_abs()) * 1_000 / u128::from(unit);
    let text = format!("{sign}{}.{:03}", thousandths / 1_000, thousandths % 1_000);
    text.trim_end_matches('0').trim_end_matches('.').to_owned()
}

#[cfg(test)]
mod tests;
