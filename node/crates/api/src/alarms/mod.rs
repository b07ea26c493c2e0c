//! Alarms for people and programs: what is wrong, who looks after it, and what nobody is told of for a while.
//!
//! A user with an area sees what concerns the whole cluster, and alarms about lines and meters of the area. Of one that also concerns
//! others he sees only which thing it is.

mod affected;
mod messages;
mod rules;
mod subjects;

use affected::Affected;
use alarms::notify::{Channel, Notice, Receipt};
use api_messages::admin as api;
use api_messages::admin::alarms_server::Alarms;
use base::clock::cluster_now;
use futures::future::join_all;
use message_codes::coded;
use message_codes::{Message, alarm, cause, finding, one_line, problem};
pub use messages::{act, message as alarm_message};
use messages::{message, silence_message, state_name, visible};
use plant_state::alarms::{Alarm, AlarmChange, Event, EventKind, Severity, Silence, Trouble};
use plant_state::plant::Selector;
use plant_state::registry::PLACES;
use plant_state::{Entry, State, UnixMillis};
pub use rules::act as rule_act;
use tonic::Status;

use super::area::is_narrower;
use super::errors::not_found;
use super::natural_order::NaturalOrder;
use super::page::rows;
use super::selection::check_names;
use super::{Admin, sorting};

/// The longest note or reason, characters.
const TEXT_MAX: usize = 500;
/// Alarms acknowledged by one request.
const NUMBERS_MAX: usize = 1_000;
/// What alarms are about beside labels: names that a selector may have, too.
const THINGS: [&str; 11] =
    ["meter", "line", "node", "gateway", "profile", "reason", "error", "mark", "channel", "requires", "rule"];

/// Without a column, they stay in the order of their numbers.
const COLUMNS: &reading_store::Columns<sorting::Compare<(), api::Alarm>> = &[
    ("", |(), _, _| std::cmp::Ordering::Equal),
    ("what", |(), one, other| one.code.cmp(&other.code)),
    ("place", |(), one, other| levels(one).cmp(&levels(other))),
    ("severity", |(), one, other| is_critical(other).cmp(&is_critical(one))),
    ("since", |(), one, other| one.since.cmp(&other.since)),
    ("state", |(), one, other| (one.ended_at, one.acknowledged_at).cmp(&(other.ended_at, other.acknowledged_at))),
];

fn is_critical(alarm: &api::Alarm) -> bool {
    alarm.severity == "critical"
}

fn levels(alarm: &api::Alarm) -> Vec<NaturalOrder<'_>> {
    PLACES.iter().chain(&THINGS).filter_map(|level| alarm.place.get(*level)).map(|name| NaturalOrder(name)).collect()
}

impl Alarms for Admin {
    calls! {
        list(api::ListAlarmsRequest) -> api::ListAlarmsReply = list_alarms;
        get(api::GetAlarmRequest) -> api::Alarm = get_alarm;
        acknowledge(api::AcknowledgeAlarmsRequest) -> api::AcknowledgeAlarmsReply = acknowledge_alarms;
        silence(api::SilenceAlarmsRequest) -> api::AlarmSilence = silence_alarms;
        list_silences(api::ListAlarmSilencesRequest) -> api::ListAlarmSilencesReply = list_alarm_silences;
        remove_silence(api::RemoveAlarmSilenceRequest) -> api::RemoveAlarmSilenceReply = remove_alarm_silence;
        test(api::TestAlarmsRequest) -> api::TestAlarmsReply = test_alarms;
        set_rule(api::SetAlarmRuleRequest) -> api::SetAlarmRuleReply = set_alarm_rule;
        list_rules(api::ListAlarmRulesRequest) -> api::ListAlarmRulesReply = list_alarm_rules;
        remove_rule(api::RemoveAlarmRuleRequest) -> api::RemoveAlarmRuleReply = remove_alarm_rule;
        get_curve(api::GetAlarmRequest) -> api::AlarmCurve = get_alarm_curve;
    }
}

/// Which alarms a list has.
struct Filter<'r> {
    request: &'r api::ListAlarmsRequest,
    selector: Option<Selector>,
}

impl<'r> Filter<'r> {
    fn new(state: &State, request: &'r api::ListAlarmsRequest) -> Result<Self, Status> {
        let api::ListAlarmsRequest { state: wanted, severity, code, selector, .. } = request;
        one_of("state", wanted, &["", "open", "ended"])?;
        one_of("severity", severity, &["", "warning", "critical"])?;
        check_code(code)?;
        Ok(Self { request, selector: selector_of(state, selector)? })
    }

    fn takes(&self, number: u64, alarm: &Alarm) -> bool {
        let api::ListAlarmsRequest { state, severity, code, before, .. } = self.request;
        let Alarm { trouble, .. } = alarm;
        (*before == 0 || number < *before)
            && (state.is_empty() || state == state_name(alarm))
            && (severity != "critical" || trouble.severity == Severity::Critical)
            && (code.is_empty() || *code == trouble.code)
            && self.selector.as_ref().is_none_or(|selector| trouble.is_within(selector))
    }
}

impl Admin {
    async fn list_alarms(&self, request: api::ListAlarmsRequest) -> Result<api::ListAlarmsReply, Status> {
        let limit = rows(request.limit, &self.config.admin)? as usize;
        let state = self.read().await?.state;
        let filter = Filter::new(&state, &request)?;
        let seen = self.seen(&state).await?;
        let open = seen.iter().filter(|(_, alarm)| alarm.end.is_none());
        let critical = open.clone().filter(|(_, alarm)| alarm.trouble.severity == Severity::Critical).count();
        let taken = seen.iter().filter(|(number, alarm)| filter.takes(*number, alarm));
        let taken = Vec::from_iter(taken.map(|(number, alarm)| message(&state, *number, alarm)));
        let (alarms, next) =
            sorting::page(&(), &taken, sorting::order(&request.sort, COLUMNS)?, (request.offset, limit));
        let alarms = Vec::from_iter(alarms.into_iter().cloned());
        let next_before = alarms.last().filter(|_| !next.is_empty()).map_or(0, |last| last.number);
        let count = |number: usize| u32::try_from(number).unwrap_or(u32::MAX);
        Ok(api::ListAlarmsReply { alarms, open: count(open.count()), open_critical: count(critical), next_before })
    }

    async fn get_alarm(&self, request: api::GetAlarmRequest) -> Result<api::Alarm, Status> {
        self.alarm(&self.read().await?.state, &self.affected_in_area().await?, request.number)
    }

    async fn acknowledge_alarms(
        &self,
        request: api::AcknowledgeAlarmsRequest,
    ) -> Result<api::AcknowledgeAlarmsReply, Status> {
        let api::AcknowledgeAlarmsRequest { numbers, note } = request;
        if numbers.is_empty() || numbers.len() > NUMBERS_MAX {
            return Err(coded!(error::AlarmCountWrong { most: NUMBERS_MAX, count: numbers.len() }).invalid_argument());
        }
        let note = short_text("note", &note)?;
        let by = self.caller.name();
        let state = self.read().await?.state;
        let affected = self.affected_in_area().await?;
        numbers.iter().try_for_each(|number| self.alarm(&state, &affected, *number).map(|_| ()))?;
        let change = |number: &u64| AlarmChange::Acknowledge { number: *number, by: by.clone(), note: note.clone() };
        self.change_alarms(numbers.iter().map(change).collect()).await?;
        let state = self.read().await?.state;
        let alarms = numbers.iter().map(|number| self.alarm(&state, &affected, *number)).collect::<Result<_, _>>()?;
        Ok(api::AcknowledgeAlarmsReply { alarms })
    }

    async fn silence_alarms(&self, request: api::SilenceAlarmsRequest) -> Result<api::AlarmSilence, Status> {
        let api::SilenceAlarmsRequest { code, selector, until, reason } = request;
        let reason = if reason.is_empty() { self.caller.reason.clone() } else { reason };
        let (made_at, by, reason) = (cluster_now(), self.caller.name(), short_text("reason", &reason)?);
        check_code(&code)?;
        if code.is_empty() && selector.is_empty() && reason.is_empty() {
            return Err(coded!(error::SilenceNeedsReason).invalid_argument());
        }
        if until <= made_at.0 {
            return Err(coded!(error::SilenceInPast).invalid_argument());
        }
        let state = self.read().await?.state;
        let selector = selector_of(&state, &selector)?;
        // Whoever has an area silences only what is in it.
        let terms = selector.iter().chain(self.area()).flat_map(Selector::terms);
        let terms: Vec<_> = terms.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
        let selector = (!terms.is_empty()).then(|| terms.into_iter().collect());
        let silence = Silence { code, selector, until: UnixMillis(until), reason, by, made_at };
        self.change_alarms(vec![AlarmChange::AddSilence(silence.clone())]).await?;
        let state = self.read().await?.state;
        let mut made = state.alarms.silences.iter().rev().filter(|(_, made)| **made == silence);
        let (number, silence) = made.next().ok_or_else(|| coded!(error::SilenceGone).aborted())?;
        Ok(silence_message(*number, silence))
    }

    async fn list_alarm_silences(
        &self,
        _: api::ListAlarmSilencesRequest,
    ) -> Result<api::ListAlarmSilencesReply, Status> {
        let (state, now) = (self.read().await?.state, cluster_now());
        let is_seen = |silence: &Silence| {
            now < silence.until && self.area().is_none_or(|area| is_narrower(silence.selector.as_ref(), area))
        };
        let silences = state.alarms.silences.iter().filter(|(_, silence)| is_seen(silence));
        let silences = silences.map(|(number, silence)| silence_message(*number, silence)).collect();
        Ok(api::ListAlarmSilencesReply { silences })
    }

    async fn remove_alarm_silence(
        &self,
        request: api::RemoveAlarmSilenceRequest,
    ) -> Result<api::RemoveAlarmSilenceReply, Status> {
        let change = AlarmChange::RemoveSilence(request.number);
        self.change_alarms(vec![change]).await?;
        Ok(api::RemoveAlarmSilenceReply {})
    }

    async fn test_alarms(&self, _: api::TestAlarmsRequest) -> Result<api::TestAlarmsReply, Status> {
        let config = self.cluster.settings().of(&self.read().await?.state).await;
        let channels = Channel::all(&config);
        if channels.is_empty() {
            let node = self.cluster.node();
            return Err(coded!(error::NoAlarmChannel { node }).failed_precondition());
        }
        let notice = self.test_notice();
        let channels = join_all(channels.iter().map(|channel| test_channel(channel, &notice))).await;
        let failed = channels.iter().filter(|channel| !channel.error.is_empty()).count();
        self.record(
            coded!(act::AlarmsTested),
            Some(coded!(result::ChannelsFailed { failed, channels: channels.len() })),
        )
        .await?;
        Ok(api::TestAlarmsReply { node: self.cluster.node().0, channels })
    }

    pub(super) async fn change_alarms(&self, changes: Vec<AlarmChange>) -> Result<(), Status> {
        self.propose(Entry::ChangeAlarms { at: cluster_now(), term: None, changes }).await.map(|_| ())
    }

    fn alarm(&self, state: &State, affected: &Affected, number: u64) -> Result<api::Alarm, Status> {
        let alarm = state.alarms.alarms.get(&number).and_then(|alarm| visible(state, self.area(), affected, alarm));
        alarm.map(|alarm| message(state, number, &alarm)).ok_or_else(|| not_found("alarm", &number.to_string()))
    }

    /// Those that the caller may see, the newest first.
    pub(crate) async fn seen(&self, state: &State) -> Result<Vec<(u64, Alarm)>, Status> {
        let affected = self.affected_in_area().await?;
        let alarms = state.alarms.alarms.iter().rev();
        Ok(alarms
            .filter_map(|(number, alarm)| Some((*number, visible(state, self.area(), &affected, alarm)?)))
            .collect())
    }

    /// Returns what tells the alarms of the caller's area from others. A caller without an area needs nothing for that.
    async fn affected_in_area(&self) -> Result<Affected, Status> {
        if self.area().is_some() { self.affected().await } else { Ok(Affected::default()) }
    }

    pub(crate) fn test_notice(&self) -> Notice {
        let (at, node, by) = (cluster_now(), self.cluster.node(), self.caller.name());
        let trouble = Trouble {
            code: "test".to_owned(),
            thing: Default::default(),
            severity: Severity::Warning,
            parameters: Default::default(),
            what: format!("{by} tries whether alarms of node {node} arrive here"),
            remedy: "nothing: all is well".to_owned(),
            since: at,
            lines: Vec::new(),
            place: Default::default(),
        };
        let alarm = Alarm { trouble, opened_at: at, end: None, acknowledged: None, is_told: true };
        let membership = &self.cluster.state().state.membership;
        Notice {
            cluster_id: membership.cluster_id.clone(),
            cluster_name: membership.cluster_name.clone(),
            // Far above the number of any event.
            number: at.0,
            event: Event { at, kind: EventKind::Opened, number: 0, alarm },
            is_test: true,
            console: self.config.alarms.console.clone(),
            zone: self.zone().name().to_owned(),
        }
    }
}

/// Sends the test `notice` to one channel.
pub(crate) async fn test_channel(channel: &Channel, notice: &Notice) -> api::AlarmTest {
    let (error, answer) = match channel.send(std::slice::from_ref(notice)).await {
        Ok(Receipt { answer, refused }) if refused.is_empty() => (String::new(), answer),
        Ok(Receipt { answer, refused }) => (format!("the server refuses {refused}; the others have got it"), answer),
        Err(error) => (error, String::new()),
    };
    api::AlarmTest { channel: channel.name().to_owned(), receiver: channel.receiver(), error, answer }
}

/// Returns a note or a reason as one line: it goes into mails, chats and terminals, where a line of its own would pass for hearth's.
pub(super) fn short_text(name: &str, text: &str) -> Result<String, Status> {
    let length = text.chars().count();
    if length > TEXT_MAX {
        return Err(coded!(error::FieldTooLong { field: name, characters: length, most: TEXT_MAX }).invalid_argument());
    }
    Ok(one_line(text).trim().to_owned())
}

fn one_of(name: &str, value: &str, known: &[&str]) -> Result<(), Status> {
    if known.contains(&value) {
        return Ok(());
    }
    let known: Vec<_> = known.iter().filter(|known| !known.is_empty()).copied().collect();
    Err(coded!(error::AlarmFilterWrong { field: name, value, choices: known.join(" or ") }).invalid_argument())
}

/// Empty: any.
fn check_code(code: &str) -> Result<(), Status> {
    let is_known =
        [problem::ALL, cause::ALL, alarm::ALL, finding::ALL].into_iter().flatten().any(|known| known.code == code);
    if code.is_empty() || is_known {
        return Ok(());
    }
    Err(coded!(error::AlarmCodeUnknown { code }).invalid_argument())
}

/// `None` where `text` is empty. It may name labels, and what alarms are about.
fn selector_of(state: &State, text: &str) -> Result<Option<Selector>, Status> {
    if text.is_empty() {
        return Ok(None);
    }
    let selector: Selector = text.parse().map_err(Message::invalid_argument)?;
    let labels = selector.terms().filter(|(name, _)| !THINGS.contains(name));
    let labels: Vec<_> = labels.map(|(name, value)| (name.to_owned(), value.to_owned())).collect();
    if !labels.is_empty() {
        check_names(state, &labels.into_iter().collect())?;
    }
    Ok(Some(selector))
}
