//! A history and the simulator's ledger, indexed for the checkers.

use std::collections::{BTreeMap, HashMap};

use crate::judge::Options;
use crate::judge::answers::{self, Given};
use crate::judge::facts::{Facts, RevertedSchedule};
use crate::judge::pushed::Pushed;
use crate::judge::rows::Matched;
use crate::judge::schedules::Slot;
use crate::ledger::{Answer, AnswerKind, Event, Request, Speaker};
use crate::radio::Delivery;
use crate::suite::fault::Fault;
use crate::suite::history::{History, Ms, Span};
use crate::suite::plant::INTERVAL_MAX_S;
use crate::suite::radio_plant::{self, RadioMeter};

/// What a node knows of a line can be this old.
pub(super) const MEMORY: Ms = 3_000;
/// A stall of the machine can cost a lease, and its lines then take this long to come back.
pub(super) const AFTER_STALL: Ms = 8_000;

/// How far cluster time may be from the machine's clock, with the time from a node's look at it to the wire.
pub const CLOCK_TOLERANCE: Ms = 1_000;

pub struct Evidence<'a> {
    pub history: &'a History,
    pub ledger: &'a [Event],
    pub(super) facts: Facts,
    /// The readings that meters gave.
    pub(super) given: Vec<Given>,
    /// The rows, put to those.
    pub(super) matched: Matched,
    /// By name; none if the run had no radio.
    pub(super) radio_meters: BTreeMap<String, RadioMeter>,
    /// Their rows, and what they sent.
    pub(super) pushed: Pushed<'a>,
    /// In the order in which they began.
    deliveries: Vec<&'a Delivery>,
    /// By line, in the order of time.
    exchanges: BTreeMap<&'a str, Vec<Exchange<'a>>>,
}

/// A request, and what was answered.
#[derive(Debug, Clone, Copy)]
pub struct Exchange<'a> {
    pub at: Ms,
    /// Empty if it is not known.
    pub node: &'a str,
    pub request: &'a Request,
    pub answer: Option<&'a Answer>,
}

impl Exchange<'_> {
    /// Whether the meter's answer left it whole and in time.
    pub fn is_sound(&self) -> bool {
        self.answer.is_some_and(|answer| !(answer.late || answer.damaged || answer.disturbed || answer.undelivered))
    }
}

impl<'a> Evidence<'a> {
    pub fn new(history: &'a History, ledger: &'a [Event]) -> Self {
        let schedules = history.tables.schedules.clone();
        let mut facts = Facts { schedules, reverted_schedules: reverted_schedules(history), ..Facts::of(ledger) };
        let (mut answers, mut exchanges) = (HashMap::new(), BTreeMap::<_, Vec<_>>::new());
        for event in ledger {
            match event {
                Event::Answer(answer) => drop(answers.insert(answer.request, answer.as_ref())),
                // A connection that is still open proves nothing here: its server may have lost power.
                Event::Open { speaker, .. } => speaker.connections().into_iter().for_each(|number| {
                    facts.closed.entry(number).or_insert(facts.end);
                }),
                _ => {}
            }
        }
        for event in ledger {
            let Event::Request(request) = event else { continue };
            let node = match &request.speaker {
                Speaker::Tcp { peer, .. } => history.nodes.get(&peer.ip().to_string()).map_or("", String::as_str),
                Speaker::Pty { .. } => "",
            };
            let exchange =
                Exchange { at: request.first.wall / 1_000, node, request, answer: answers.get(&request.id).copied() };
            exchanges.entry(request.line.as_str()).or_default().push(exchange);
        }
        exchanges.values_mut().for_each(|line| line.sort_by_key(|exchange| exchange.request.first));
        let given = answers::collect(ledger, &facts, AnswerKind::Reading);
        let matched = Matched::of(&history.tables, &given, &facts, Options { clock_tolerance_ms: CLOCK_TOLERANCE });
        let radio_meters = radio_plant::meters().into_iter().filter(|_| !history.radio.telegrams.is_empty());
        let radio_meters: BTreeMap<_, _> = radio_meters.map(|meter| (meter.name.clone(), meter)).collect();
        let pushed = Pushed::new(&history.radio, &history.tables.rows, |meter| radio_meters.contains_key(meter));
        let mut deliveries = Vec::from_iter(&history.radio.deliveries);
        deliveries.sort_by_key(|delivery| delivery.began);
        Self { history, ledger, facts, given, matched, radio_meters, pushed, deliveries, exchanges }
    }

    /// The names of all simulated meters, polled or not.
    pub(super) fn meters(&self) -> impl Iterator<Item = &String> {
        self.facts.meters.keys().chain(self.radio_meters.keys())
    }

    /// By the schedule that the meter was imported with. `None` if it is no radio meter.
    pub(super) fn radio_slot(&self, meter: &str, moment: Ms) -> Option<Slot> {
        Some(self.radio_meters.get(meter)?.slot_at(moment))
    }

    /// Those that began within `span`.
    pub(super) fn deliveries(&self, span: Span) -> &[&'a Delivery] {
        let all = &self.deliveries;
        let (first, end) =
            (all.partition_point(|one| one.began < span.from), all.partition_point(|one| one.began <= span.to));
        all.get(first..end).unwrap_or_default()
    }

    /// When the records were made that can still wait at a moment of an episode: all earlier ones were stored when it began.
    pub(super) fn waiting_at(&self, episode: usize, moment: Ms) -> Option<Span> {
        Some(Span::new(self.history.episodes.get(episode)?.span.from - 2 * CLOCK_TOLERANCE, moment))
    }

    /// Each line with all its exchanges.
    pub fn lines(&self) -> impl Iterator<Item = (&'a str, &[Exchange<'a>])> {
        self.exchanges.iter().map(|(line, exchanges)| (*line, exchanges.as_slice()))
    }

    /// Empty for a meter that the simulator does not have.
    pub(super) fn line_of(&self, meter: &str) -> &str {
        self.facts.meters.get(meter).map_or("", |meter| &meter.line)
    }

    /// The exchanges on a meter's line that began within `span`.
    pub(super) fn on_line_of(&self, meter: &str, span: Span) -> &[Exchange<'a>] {
        let all = self.exchanges.get(self.line_of(meter)).map_or(&[][..], Vec::as_slice);
        let (first, end) =
            (all.partition_point(|one| one.at < span.from), all.partition_point(|one| one.at <= span.to));
        all.get(first..end).unwrap_or_default()
    }

    /// Those of them that are with this meter.
    pub(super) fn with_meter(&self, meter: &str, span: Span) -> impl Iterator<Item = &Exchange<'a>> {
        self.on_line_of(meter, span).iter().filter(move |one| one.request.meter.as_deref() == Some(meter))
    }

    /// Whether a fault of such a kind had an influence at some time of `span`.
    pub(super) fn is_under(&self, span: Span, is_such: impl Fn(Fault) -> bool) -> bool {
        self.history.influences(span).any(|injected| is_such(injected.fault))
    }

    /// Whether something that only the database had from some time of `span` on was lost with a primary. The leader may write
    /// it up to a minute late.
    pub(super) fn may_be_lost_with_primary(&self, span: Span) -> bool {
        let mut replacements = self.history.faults.iter().filter(|injected| injected.fault.reverts_database());
        replacements.any(|injected| self.episode_until(injected.episode, injected.span.to).meets(span))
    }

    /// The same for what the nodes also keep: only if they went back too, or some are of an earlier release.
    pub(super) fn may_be_lost_with_journal(&self, span: Span) -> bool {
        let faults = &self.history.faults;
        let reverts_state =
            |episode| faults.iter().any(|other| other.episode == episode && other.fault.reverts_state());
        let mut replacements = faults.iter().filter(|injected| {
            injected.fault.reverts_database() && (self.history.has_mixed_versions || reverts_state(injected.episode))
        });
        replacements.any(|injected| self.episode_until(injected.episode, injected.span.to).meets(span))
    }

    /// Whether a change from some time of `span` can have been taken back by a restore or a recovery.
    pub(super) fn may_be_reverted(&self, span: Span) -> bool {
        let mut faults = self.history.faults.iter();
        faults.any(|injected| {
            injected.reversions.last().is_some_and(|at| self.episode_until(injected.episode, *at).meets(span))
        })
    }

    /// From the last time that the cluster was known to be well before an episode, and the commands that were open then.
    fn episode_until(&self, episode: usize, until: Ms) -> Span {
        const COMMAND_LIFE: Ms = 20_000;
        let began = self.history.episodes.get(episode).map_or(until, |episode| episode.span.from);
        Span::new(began - COMMAND_LIFE, until)
    }

    /// A moment for people: seconds since the first episode.
    pub fn time(&self, moment: Ms) -> String {
        format!("{:.3} s", (moment - self.history.span.from) as f64 / 1e3)
    }
}

/// A restore takes back the changes of schedule since its backup, but the rows of their slots stay.
fn reverted_schedules(history: &History) -> Vec<RevertedSchedule> {
    let longest_slot_ms = Ms::from(INTERVAL_MAX_S) * 1_000;
    let mut lost = Vec::new();
    let reversions =
        history.faults.iter().flat_map(|injected| injected.reversions.iter().map(move |at| (injected, *at)));
    for (injected, reverted_at) in reversions {
        let reverted = Span::new(injected.span.from, reverted_at);
        for import in history.imports.iter().filter(|import| import.span.meets(reverted)) {
            // The meter is also read for the slot that is open when its schedule changes.
            let slots = import.span.from - longest_slot_ms..reverted_at;
            lost.push(RevertedSchedule { meter: import.meter.clone(), slots, longest_slot_ms });
        }
    }
    lost
}
