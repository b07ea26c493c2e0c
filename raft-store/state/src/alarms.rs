//! Alarms: what is wrong and has been for a while, until it is over and some days longer.
//!
//! ```text
//!   Open --> Update, Acknowledge --> End --> kept for ENDED_KEPT_MS
//!     |               |               |
//!     +---------------+---------------+--> events, each with its own number --> channels: how far each has told them
//! ```
//!
//! The leader decides what is an alarm; here is only what has to outlast it. An event stays until every channel has told it.

use std::collections::BTreeMap;

use imbl::OrdMap;
use message_codes::coded;
use message_codes::{alarm, finding};
use metering_model::meter::LineId;
use metering_model::place::Place;

use super::plant::Selector;
use super::{Refused, Reply, UnixMillis};

/// Open alarms, at most.
pub const OPEN_MAX: usize = 1_000;
/// Ended alarms that are kept, at most.
pub const ENDED_MAX: usize = 1_000;
/// How long an ended alarm and an event are kept.
pub const ENDED_KEPT_MS: u64 = 7 * 24 * 3_600_000;
/// Events that wait for a channel, at most; the oldest give way.
pub const EVENTS_MAX: usize = 2_000;
/// Silences, at most.
pub const SILENCES_MAX: usize = 200;

/// How bad it is.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Severity {
    /// Somebody should look at it.
    Warning,
    /// Readings are missing, or soon will be.
    Critical,
}

impl Severity {
    /// Its word in the API and in notifications.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Warning => "warning",
            Self::Critical => "critical",
        }
    }
}

/// What is wrong.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Trouble {
    /// See docs/reference/codes.md.
    pub code: String,
    /// The parameters that say which thing it is about. Together with the code they tell one alarm from another.
    pub thing: BTreeMap<String, String>,
    /// How bad it is.
    pub severity: Severity,
    /// All parameters of the code.
    pub parameters: BTreeMap<String, String>,
    /// In words.
    pub what: String,
    /// What to do about it.
    pub remedy: String,
    /// Since when.
    pub since: UnixMillis,
    /// The lines that it is about, or some of them; empty: it is about no line.
    pub lines: Vec<LineId>,
    /// The labels that all these lines have.
    pub place: BTreeMap<String, String>,
}

impl Trouble {
    /// The name of the meter, if this is a finding.
    pub fn meter_of_finding(&self) -> Option<&str> {
        let is_finding = finding::ALL.iter().any(|known| known.code == self.code);
        self.thing.get("meter").filter(|_| is_finding).map(String::as_str)
    }

    /// Whether the heat analysis opens and ends such alarms.
    pub fn is_of_findings(&self) -> bool {
        self.meter_of_finding().is_some() || self.code == alarm::FindingsWithoutAlarm::CODE
    }

    /// The name of the alarm rule, if one has raised it.
    pub fn rule(&self) -> Option<&str> {
        let is_of_rule = self.is_broken_rule() || self.code == alarm::RuleAlarmsNotListed::CODE;
        self.thing.get("rule").filter(|_| is_of_rule).map(String::as_str)
    }

    /// Whether a meter or a place breaks an alarm rule.
    pub fn is_broken_rule(&self) -> bool {
        self.code == alarm::RuleBroken::CODE
    }

    /// The name of the meter, if this is a finding or the alarm of a rule for one meter.
    pub fn meter(&self) -> Option<&str> {
        self.meter_of_finding().or_else(|| self.rule().and(self.thing.get("meter")).map(String::as_str))
    }

    /// Whether both are the same alarm.
    pub fn is_same(&self, other: &Self) -> bool {
        self.code == other.code && self.thing == other.thing
    }

    /// Whether everything that it is about is among what `selector` names.
    pub fn is_within(&self, selector: &Selector) -> bool {
        selector.selects_by(|name| self.thing.get(name).or_else(|| self.place.get(name)).map(String::as_str))
    }
}

impl Silence {
    /// Whether nobody is told of `trouble` at that moment.
    pub fn covers(&self, trouble: &Trouble, now: UnixMillis) -> bool {
        let is_code = self.code.is_empty() || self.code == trouble.code;
        now < self.until && is_code && self.selector.as_ref().is_none_or(|selector| trouble.is_within(selector))
    }
}

/// A trouble that has stood for a while.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Alarm {
    /// As it was when it was last worth an entry.
    pub trouble: Trouble,
    /// When it became an alarm.
    pub opened_at: UnixMillis,
    /// How it ended.
    pub end: Option<End>,
    /// Who looks after it.
    pub acknowledged: Option<Acknowledgement>,
    /// Whether there was an event that it opened: not while it was silenced.
    pub is_told: bool,
}

/// The end of an alarm.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct End {
    /// When.
    pub at: UnixMillis,
    /// The alarm that it is a part of now; empty: it is over.
    pub part_of: String,
}

/// Somebody looks after an alarm.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Acknowledgement {
    /// Since when.
    pub at: UnixMillis,
    /// The user.
    pub by: String,
    /// What the user said about it.
    pub note: String,
}

/// Alarms that nobody is told of for some time.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Silence {
    /// Only those with this code; empty: all codes.
    pub code: String,
    /// Only those at this place.
    pub selector: Option<Selector>,
    /// When it ends.
    pub until: UnixMillis,
    /// Why.
    pub reason: String,
    /// The user who made it.
    pub by: String,
    /// When it was made.
    pub made_at: UnixMillis,
}

/// What happened to an alarm.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum EventKind {
    /// It opened.
    Opened,
    /// It became critical.
    Worse,
    /// Somebody looks after it.
    Acknowledged,
    /// It ended.
    Ended,
    /// It is critical, and still nobody looks after it.
    Reminder,
}

/// Something to tell.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Event {
    /// When it happened.
    pub at: UnixMillis,
    /// What happened.
    pub kind: EventKind,
    /// The number of the alarm.
    pub number: u64,
    /// The alarm as it was then.
    pub alarm: Alarm,
}

/// One step in the life of an alarm, a silence or a channel.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AlarmChange {
    /// A trouble has stood long enough. Without effect if it is open already.
    Open {
        /// What is wrong.
        trouble: Trouble,
        /// Whether people are told.
        is_told: bool,
    },
    /// An open alarm is different in a way that matters.
    Update {
        /// The alarm.
        number: u64,
        /// What is wrong now.
        trouble: Trouble,
    },
    /// An alarm that opened while it was silenced is told now.
    Tell {
        /// The alarm.
        number: u64,
    },
    /// An alarm is over.
    End {
        /// The alarm.
        number: u64,
        /// The alarm that it is a part of now; empty: it is over.
        part_of: String,
    },
    /// A user looks after an open alarm.
    Acknowledge {
        /// The alarm.
        number: u64,
        /// The user.
        by: String,
        /// What the user says about it.
        note: String,
    },
    /// A user wants not to be told.
    AddSilence(Silence),
    /// A user wants to be told again.
    RemoveSilence(u64),
    /// A channel is told what happens from now on. Without effect if it is known.
    AddChannel(String),
    /// The receiver of a channel has accepted all events up to this number.
    Sent {
        /// The channel.
        channel: String,
        /// The event.
        upto: u64,
    },
    /// Like `Open`, for an alarm that takes its times from readings.
    OpenAt {
        /// What is wrong.
        trouble: Trouble,
        /// Whether people are told.
        is_told: bool,
        /// The time of the reading that opened it.
        opened_at: UnixMillis,
    },
    /// Ends an alarm that takes its times from readings.
    EndAt {
        /// The alarm.
        number: u64,
        /// The time of the reading that ended it.
        ended_at: UnixMillis,
    },
    /// Lists an alarm that was over when its readings arrived. Nobody is told of it.
    AddEnded {
        /// What was wrong.
        trouble: Trouble,
        /// The time of the reading that opened it.
        opened_at: UnixMillis,
        /// The time of the reading that ended it.
        ended_at: UnixMillis,
    },
    /// Corrects the times of an open alarm, after a late or changed reading.
    Retime {
        /// The alarm.
        number: u64,
        /// The time of the first reading that broke its rule.
        since: UnixMillis,
        /// The time of the reading that opened it.
        opened_at: UnixMillis,
    },
    /// An alarm that nobody has acknowledged is told again.
    Remind {
        /// The alarm.
        number: u64,
    },
}

/// All alarms, and what is to be told about them.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Alarms {
    /// By number: open ones, and those that ended lately.
    pub alarms: OrdMap<u64, Alarm>,
    /// The number that was given last to an alarm or a silence; none is given twice.
    pub last_number: u64,
    /// By number.
    pub silences: OrdMap<u64, Silence>,
    /// By number: what some channel has not told yet.
    pub events: OrdMap<u64, Event>,
    /// The number that was given last to an event; none is given twice.
    pub last_event: u64,
    /// By channel: the last event that its receiver accepted.
    pub channels: OrdMap<String, u64>,
}

impl Alarms {
    /// Those that have not ended.
    pub fn open(&self) -> impl Iterator<Item = (u64, &Alarm)> {
        self.alarms.iter().filter(|(_, alarm)| alarm.end.is_none()).map(|(number, alarm)| (*number, alarm))
    }

    /// How long nobody is told of `trouble`; `None`: people are told.
    pub fn silenced_until(&self, trouble: &Trouble, now: UnixMillis) -> Option<UnixMillis> {
        self.silences.values().filter(|silence| silence.covers(trouble, now)).map(|silence| silence.until).max()
    }

    /// All changes or none.
    pub(super) fn change(&mut self, at: UnixMillis, changes: &[AlarmChange]) -> Result<Reply, Refused> {
        let mut next = self.clone();
        let mut done = 0;
        for change in changes {
            done += u32::from(next.carry_out(at, change)?);
        }
        next.forget_old(at);
        *self = next;
        Ok(Reply::Applied(done))
    }

    /// False: there was nothing to do.
    fn carry_out(&mut self, at: UnixMillis, change: &AlarmChange) -> Result<bool, Refused> {
        match change {
            AlarmChange::Open { trouble, is_told } => Ok(self.open_alarm(at, trouble, *is_told, at)),
            AlarmChange::OpenAt { trouble, is_told, opened_at } => {
                Ok(self.open_alarm(at, trouble, *is_told, *opened_at))
            }
            AlarmChange::Update { number, trouble } => Ok(self.update(at, *number, trouble)),
            AlarmChange::Tell { number } => Ok(self.with_open(
                *number,
                |alarm| (!std::mem::replace(&mut alarm.is_told, true)).then_some(EventKind::Opened),
                at,
            )),
            AlarmChange::End { number, part_of } => Ok(self.end(at, *number, End { at, part_of: part_of.clone() })),
            AlarmChange::EndAt { number, ended_at } => {
                Ok(self.end(at, *number, End { at: *ended_at, part_of: String::new() }))
            }
            AlarmChange::AddEnded { trouble, opened_at, ended_at } => {
                let end = Some(End { at: *ended_at, part_of: String::new() });
                let alarm =
                    Alarm { trouble: trouble.clone(), opened_at: *opened_at, end, acknowledged: None, is_told: false };
                self.last_number += 1;
                self.alarms.insert(self.last_number, alarm);
                Ok(true)
            }
            AlarmChange::Retime { number, since, opened_at } => {
                let retime = |alarm: &mut Alarm| {
                    alarm.trouble.since = *since;
                    alarm.opened_at = *opened_at;
                    None
                };
                Ok(self.with_open(*number, retime, at))
            }
            AlarmChange::Remind { number } => Ok(self.remind(at, *number)),
            AlarmChange::Acknowledge { number, by, note } => self.acknowledge(at, *number, by, note),
            AlarmChange::AddSilence(silence) => self.add_silence(silence),
            AlarmChange::RemoveSilence(number) => match self.silences.remove(number) {
                Some(_) => Ok(true),
                None => Err(Refused::missing("silence", number)),
            },
            AlarmChange::AddChannel(name) => {
                let is_new = !self.channels.contains_key(name);
                if is_new {
                    self.channels.insert(name.clone(), self.last_event);
                }
                Ok(is_new)
            }
            AlarmChange::Sent { channel, upto } => {
                let upto = (*upto).min(self.last_event);
                let progress = self.channels.entry(channel.clone()).or_default();
                let is_new = *progress < upto;
                *progress = upto.max(*progress);
                Ok(is_new)
            }
        }
    }

    fn open_alarm(&mut self, at: UnixMillis, trouble: &Trouble, is_told: bool, opened_at: UnixMillis) -> bool {
        if self.open().count() >= OPEN_MAX || self.open().any(|(_, alarm)| alarm.trouble.is_same(trouble)) {
            return false;
        }
        let alarm = Alarm { trouble: trouble.clone(), opened_at, end: None, acknowledged: None, is_told };
        self.last_number += 1;
        self.tell(at, EventKind::Opened, self.last_number, &alarm);
        self.alarms.insert(self.last_number, alarm);
        true
    }

    fn end(&mut self, at: UnixMillis, number: u64, end: End) -> bool {
        let finish = |alarm: &mut Alarm| {
            alarm.end = Some(end);
            Some(EventKind::Ended)
        };
        self.with_open(number, finish, at)
    }

    /// Queues a reminder in place of the alarm's last one, so that reminders for a channel that is down displace no other events.
    fn remind(&mut self, at: UnixMillis, number: u64) -> bool {
        let is_reminder = |event: &Event| event.number == number && event.kind == EventKind::Reminder;
        if let Some(queued) = self.events.iter().find(|(_, event)| is_reminder(event)).map(|(queued, _)| *queued) {
            self.events.remove(&queued);
        }
        self.with_open(number, |alarm| alarm.acknowledged.is_none().then_some(EventKind::Reminder), at)
    }

    /// An open alarm never becomes less severe, so that who was told of it is told of its end.
    fn update(&mut self, at: UnixMillis, number: u64, trouble: &Trouble) -> bool {
        let update = |alarm: &mut Alarm| {
            let before = alarm.trouble.severity;
            let (severity, since) = (trouble.severity.max(before), alarm.trouble.since);
            // An update that was worked out just before its place was renamed would make it another alarm.
            if Place::of(&trouble.thing) != Place::of(&alarm.trouble.thing) {
                return None;
            }
            alarm.trouble = Trouble { severity, since, ..trouble.clone() };
            (severity > before).then_some(EventKind::Worse)
        };
        self.with_open(number, update, at)
    }

    fn acknowledge(&mut self, at: UnixMillis, number: u64, by: &str, note: &str) -> Result<bool, Refused> {
        match self.alarms.get(&number) {
            None => return Err(Refused::missing("alarm", number)),
            Some(Alarm { end: Some(_), .. }) => {
                return Err(Refused::Conflict(coded!(error::AlarmEnded { number })));
            }
            Some(_) => {}
        }
        let acknowledge = |alarm: &mut Alarm| {
            alarm.acknowledged = Some(Acknowledgement { at, by: by.to_owned(), note: note.to_owned() });
            Some(EventKind::Acknowledged)
        };
        Ok(self.with_open(number, acknowledge, at))
    }

    fn add_silence(&mut self, silence: &Silence) -> Result<bool, Refused> {
        if self.silences.len() >= SILENCES_MAX {
            let text = coded!(error::SilencesTooMany { most: SILENCES_MAX });
            return Err(Refused::Conflict(text));
        }
        self.last_number += 1;
        self.silences.insert(self.last_number, silence.clone());
        Ok(true)
    }

    /// Changes an open alarm, and notes the event that `change` answers.
    fn with_open(&mut self, number: u64, change: impl FnOnce(&mut Alarm) -> Option<EventKind>, at: UnixMillis) -> bool {
        let Some(mut alarm) = self.alarms.get(&number).filter(|alarm| alarm.end.is_none()).cloned() else {
            return false;
        };
        if let Some(kind) = change(&mut alarm) {
            self.tell(at, kind, number, &alarm);
        }
        self.alarms.insert(number, alarm);
        true
    }

    /// Nobody is told more of an alarm of which nobody was told that it opened.
    fn tell(&mut self, at: UnixMillis, kind: EventKind, number: u64, alarm: &Alarm) {
        if alarm.is_told && !self.channels.is_empty() {
            self.last_event += 1;
            self.events.insert(self.last_event, Event { at, kind, number, alarm: alarm.clone() });
        }
    }

    /// Forgets what every channel has told, and what is too old or too much.
    fn forget_old(&mut self, at: UnixMillis) {
        let told = self.channels.values().min().copied().unwrap_or(self.last_event);
        let is_old = |then: UnixMillis| then.plus(ENDED_KEPT_MS) < at;
        while let Some((number, event)) = self.events.get_min() {
            if *number > told && !is_old(event.at) && self.events.len() <= EVENTS_MAX {
                break;
            }
            let number = *number;
            self.events.remove(&number);
        }
        let over: Vec<u64> = self.silences.iter().filter(|(_, s)| s.until <= at).map(|(number, _)| *number).collect();
        for number in over {
            self.silences.remove(&number);
        }
        let ended = |(number, alarm): (&u64, &Alarm)| alarm.end.as_ref().map(|end| (end.at, *number));
        let mut ended: Vec<_> = self.alarms.iter().filter_map(ended).collect();
        ended.sort_unstable();
        let too_many = ended.len().saturating_sub(ENDED_MAX);
        for (index, (ended_at, number)) in ended.into_iter().enumerate() {
            if index < too_many || is_old(ended_at) {
                self.alarms.remove(&number);
            }
        }
    }

    pub(super) fn check(&self) -> Result<(), String> {
        if self.open().count() > OPEN_MAX {
            return Err(format!("more than {OPEN_MAX} alarms are open"));
        }
        let newest = self.alarms.keys().chain(self.silences.keys()).max().copied().unwrap_or(0);
        if newest > self.last_number {
            return Err(format!("alarm or silence {newest} has a number that was not given yet"));
        }
        match self.events.keys().chain(self.channels.values()).max() {
            Some(event) if *event > self.last_event => {
                Err(format!("event {event} has a number that was not given yet"))
            }
            _ => Ok(()),
        }
    }
}
