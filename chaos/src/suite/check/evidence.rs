//! A history and the simulator's ledger, indexed for the checkers.

use std::collections::{BTreeMap, HashMap};

use super::Exemption;
use super::losses::{self, Loss};
use crate::judge::facts::Facts;
use crate::judge::pushed::Pushed;
use crate::judge::schedules::Slot;
use crate::ledger::{Answer, AnswerKind, Event, Request, Speaker, Values};
use crate::radio::{Delivery, Telegram};
use crate::suite::fault::Fault;
use crate::suite::history::{COMMAND_LIFE, History, Injected, Ms, Span};
use crate::suite::radio_plant::{self, RadioMeter};

/// What a node knows of a line can be this old.
pub(super) const MEMORY: Ms = 3_000;
/// A stall of the machine can cost a lease, and its lines then take this long to come back.
pub(super) const AFTER_STALL: Ms = 8_000;

/// How far cluster time may be from the machine's clock, with the time from a node's look at it to the wire.
pub(super) const CLOCK_TOLERANCE: Ms = 1_000;
/// How far cluster time may be from the machine's clock without a fault, on a machine that keeps up.
pub(super) const PRECISION: Ms = 100;

pub struct Evidence<'a> {
    pub history: &'a History,
    pub ledger: &'a [Event],
    pub(super) facts: Facts,
    /// The undamaged answers with a reading, by their volume, which few of them share.
    pub(super) answers: HashMap<Option<i64>, Vec<Exchange<'a>>>,
    pub(super) losses: Vec<Loss<'a>>,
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
    /// From the request's first byte to the answer's last.
    pub(super) fn span(&self) -> Span {
        Span::new(self.at, self.answer.map_or(self.at, |answer| answer.at.wall / 1_000))
    }

    /// Returns the time from the request until the master has the whole answer. A second copy follows after that.
    pub(super) fn span_of_first_copy(&self) -> Span {
        let first_copy_at = self.answer.and_then(|answer| answer.first_copy_at);
        first_copy_at.map_or_else(|| self.span(), |at| Span::new(self.at, at.wall / 1_000))
    }

    /// The reading in the answer, unless that is damaged.
    pub(super) fn values(&self) -> Option<&Values> {
        self.answer.filter(|answer| answer.kind == AnswerKind::Reading && !answer.damaged)?.values.as_ref()
    }

    /// Whether the meter's answer left it whole and in time.
    pub fn is_sound(&self) -> bool {
        self.answer.is_some_and(|answer| !(answer.late || answer.damaged || answer.disturbed || answer.undelivered))
    }
}

impl<'a> Evidence<'a> {
    pub fn new(history: &'a History, ledger: &'a [Event]) -> Self {
        let mut facts = Facts { schedules: history.tables.schedules.clone(), ..Facts::of(ledger) };
        let mut by_request = HashMap::<_, Vec<_>>::new();
        let mut answers = HashMap::<_, Vec<_>>::new();
        let mut exchanges = BTreeMap::<_, Vec<_>>::new();
        for event in ledger {
            match event {
                Event::Answer(answer) => by_request.entry(answer.request).or_default().push(answer.as_ref()),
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
            let given = by_request.remove(&request.id).unwrap_or_default();
            let exchange = Exchange { at: request.first.wall / 1_000, node, request, answer: given.last().copied() };
            for copy in given.into_iter().map(|answer| Exchange { answer: Some(answer), ..exchange }) {
                if let Some(values) = copy.values() {
                    answers.entry(values.volume_millilitre).or_default().push(copy);
                }
            }
            exchanges.entry(request.line.as_str()).or_default().push(exchange);
        }
        exchanges.values_mut().for_each(|line| line.sort_by_key(|exchange| exchange.request.first));
        let radio_meters = radio_plant::meters().into_iter().filter(|_| !history.radio.telegrams.is_empty());
        let radio_meters: BTreeMap<_, _> = radio_meters.map(|meter| (meter.name.clone(), meter)).collect();
        let pushed = Pushed::new(&history.radio, &history.tables.rows, |meter| radio_meters.contains_key(meter));
        let mut deliveries = Vec::from_iter(&history.radio.deliveries);
        deliveries.sort_by_key(|delivery| delivery.began);
        let losses = losses::find(history);
        Self { history, ledger, facts, answers, losses, radio_meters, pushed, deliveries, exchanges }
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

    /// The lost reading that would have given the slot of `telegram` its row.
    pub(super) fn loss_of(&self, telegram: &Telegram) -> Option<&Loss<'a>> {
        let slot = self.radio_slot(&telegram.meter, telegram.at)?;
        self.losses.iter().find(|Loss { entry, .. }| {
            entry.row.meter == telegram.meter && entry.row.slot_ms == slot.begin && entry.row.read_at_ms <= telegram.at
        })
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

    /// [`Exemption::Stalled`] if the suite or the simulator did not run at some time of `span`, or just before or after it.
    pub(super) fn stall(&self, span: Span) -> Option<Exemption> {
        let of_simulator = self.facts.stalls.iter().map(|it| Span::new(it.start.wall / 1_000, it.end.wall / 1_000));
        let mut stalls = self.history.stalls.iter().copied().chain(of_simulator);
        stalls.any(|stall| stall.meets(span.widened(CLOCK_TOLERANCE, CLOCK_TOLERANCE))).then_some(Exemption::Stalled)
    }

    /// The exemption of a check that a slow machine can fail in `span`.
    pub(super) fn time_limit(&self, span: Span) -> Option<Exemption> {
        self.stall(span).or(Some(Exemption::TimeLimit))
    }

    /// Whether a change from some time of `span` was made after the backup of a whole plant that was then restored.
    pub(super) fn may_be_lost_with_plant(&self, span: Span) -> bool {
        let mut faults = self.history.faults.iter().filter(|injected| injected.fault == Fault::RestorePlant);
        faults.any(|injected| Span::new(self.saved_until(injected), injected.span.to).meets(span))
    }

    /// Whether a change from some time of `span` can have been taken back by a restore or a recovery.
    pub(super) fn may_be_reverted(&self, span: Span) -> bool {
        self.history.faults.iter().any(|injected| {
            injected.reversions.last().is_some_and(|at| Span::new(self.saved_until(injected), *at).meets(span))
        })
    }

    /// A restore keeps what was answered before this moment. A recovery has no backup, and its survivor may lag.
    fn saved_until(&self, restore: &Injected) -> Ms {
        restore.copied_at.unwrap_or_else(|| self.before_episode(restore))
    }

    /// When the commands were submitted that were open at the beginning of a fault's episode.
    pub(super) fn before_episode(&self, injected: &Injected) -> Ms {
        self.history.episodes.get(injected.episode).map_or(injected.span, |episode| episode.span).from - COMMAND_LIFE
    }

    /// A moment for people: seconds since the first episode.
    pub fn time(&self, moment: Ms) -> String {
        format!("{:.3} s", (moment - self.history.span.from) as f64 / 1e3)
    }
}
