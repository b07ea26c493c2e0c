//! What a meter consumed in a period, device by device, and how far that can be trusted.

use crate::estimation::{Estimator, Method};
use crate::history::{Event, History, Point, Source, Tail};
use crate::{DAY, HOUR};

/// A reading at most this far from a boundary is the value at the boundary.
const AT_BOUNDARY: u64 = HOUR;
/// A meter that has been silent for longer is held for review.
const SILENT_MAX: u64 = 31 * DAY;
/// The least multiple of the following step that a catch-up has.
const CATCH_UP_FACTOR: f64 = 1.8;

/// The worse ones last.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Status {
    Measured,
    /// It rests on a value that a person entered.
    Manual,
    Estimated,
    /// A person has to look at it. The amount leaves out what is implausible.
    Held,
}

impl Status {
    pub const ALL: [Self; 4] = [Self::Measured, Self::Manual, Self::Estimated, Self::Held];

    pub const fn name(self) -> &'static str {
        match self {
            Self::Measured => "measured",
            Self::Manual => "manual",
            Self::Estimated => "estimated",
            Self::Held => "held",
        }
    }

    pub fn named(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|status| status.name() == name)
    }
}

/// What there is to know about an amount.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Remark {
    /// A boundary lies between the readings of these times.
    Interpolated { before: u64, after: u64, method: Method },
    /// The consumption between the readings of these times was not measured. `method` is `None` if nothing could be estimated.
    Unmeasured { before: u64, after: u64, method: Option<Method> },
    /// The last good reading is of this time. `method` is `None` if nothing could be estimated.
    Silent { since: u64, is_long: bool, method: Option<Method> },
    /// The meter was taken out of service after its last reading, of this time.
    Ended { at: u64 },
    /// The first reading is of this time.
    FirstRead { at: u64 },
    /// It happened before the reading of this time.
    Event { event: Event, at: u64 },
    /// So many false zeros and spikes are ignored, the first of this time.
    Outliers { count: usize, first: u64 },
    /// The register fell back a little before the reading of this time.
    WentBack { at: u64 },
    /// The readings after this time do not fit the earlier ones, and no later one says whether that lasts.
    Unconfirmed { since: u64 },
    /// It rests on ambiguous readings, the first of this time.
    Ambiguous { first: u64 },
    /// There is no good reading before the period's end.
    NeverRead,
    /// A boundary is the reading of this time, which was entered by hand.
    Manual { at: u64 },
    /// The reading of this time was entered by hand, and does not fit the others.
    ManualUnfit { at: u64 },
    /// A boundary is an exchange that was recorded by hand.
    ExchangeRecorded { at: u64 },
    /// Readings were voided, the first of this time.
    Voided { first: u64 },
}

impl Remark {
    pub const fn status(self) -> Status {
        match self {
            Self::Event {
                event: Event::UnitChange | Event::Jump | Event::Frozen | Event::OtherRegister | Event::Excess,
                ..
            }
            | Self::Unmeasured { method: None, .. }
            | Self::Silent { is_long: true, .. }
            | Self::Silent { method: None, .. }
            | Self::Unconfirmed { .. }
            | Self::Ambiguous { .. }
            | Self::ManualUnfit { .. }
            | Self::NeverRead => Status::Held,
            Self::Manual { .. } | Self::ExchangeRecorded { .. } => Status::Manual,
            Self::Interpolated { .. } | Self::Unmeasured { .. } | Self::Silent { .. } => Status::Estimated,
            Self::Event { event: Event::Rollover | Event::Exchange | Event::Reset | Event::DueDate, .. }
            | Self::Ended { .. }
            | Self::FirstRead { .. }
            | Self::Outliers { .. }
            | Self::Voided { .. }
            | Self::WentBack { .. } => Status::Measured,
        }
    }
}

/// What the register showed, or would have shown.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Boundary {
    pub at: u64,
    pub value: i64,
}

/// The consumption of one device, or of one register between two resets.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Part {
    pub device: String,
    pub begin: Option<Boundary>,
    pub end: Option<Boundary>,
    /// Differs from `end - begin` where a remark names an event.
    pub used: Option<i64>,
    pub remarks: Vec<Remark>,
}

impl Part {
    pub fn status(&self) -> Status {
        self.remarks.iter().map(|remark| remark.status()).max().unwrap_or(Status::Measured)
    }

    /// Whether neither end is an estimate.
    pub fn is_read_at_both_ends(&self) -> bool {
        let is_estimate = |remark: &Remark| matches!(remark, Remark::Interpolated { .. } | Remark::Silent { .. });
        !self.remarks.iter().any(is_estimate)
    }

    /// The time of the last good reading, if the part goes on from there by an estimate: the meter is silent, or its register frozen.
    pub fn unread_since(&self) -> Option<u64> {
        let is_frozen = self.remarks.iter().any(|remark| matches!(remark, Remark::Event { event: Event::Frozen, .. }));
        self.remarks.iter().rev().find_map(|remark| match *remark {
            Remark::Silent { since, .. } => Some(since),
            Remark::Unmeasured { before, .. } if is_frozen => Some(before),
            _ => None,
        })
    }

    /// Whether the register that was last read at `since` has gone on, and shows all that was used meanwhile.
    pub fn has_caught_up(&self, since: u64) -> bool {
        let breaks_off = |remark: &Remark| match *remark {
            Remark::Event { event, at } => at > since && event != Event::Rollover,
            _ => matches!(remark, Remark::Silent { .. } | Remark::Ended { .. }),
        };
        self.status() != Status::Held && !self.remarks.iter().any(breaks_off)
    }

    /// The times of the readings that its ends and its remarks rest on, in order.
    pub fn evidence(&self, history: &History) -> Vec<u64> {
        let around = |at: u64, both: bool| {
            let points = history.points.iter().skip(history.after(at).saturating_sub(1));
            points.take(if both { 2 } else { 1 }).map(|point| point.reading.at)
        };
        let ends = [self.begin, self.end].into_iter().flatten();
        let mut times: Vec<u64> = ends.flat_map(|end| around(end.at, history.reading_at(end.at).is_none())).collect();
        for remark in &self.remarks {
            match *remark {
                Remark::Event { at, .. } | Remark::WentBack { at } => times.extend(around(at.saturating_sub(1), true)),
                Remark::Outliers { first: at, .. }
                | Remark::Voided { first: at }
                | Remark::Ambiguous { first: at }
                | Remark::ManualUnfit { at } => times.push(at),
                _ => {}
            }
        }
        times.sort_unstable();
        times.dedup();
        times
    }

    fn note(&mut self, remark: Remark) {
        if !self.remarks.contains(&remark) {
            self.remarks.push(remark);
        }
    }

    /// Adds a stretch from `begin` to `end`.
    fn extend(&mut self, begin: Boundary, end: Boundary, used: i64) {
        self.begin.get_or_insert(begin);
        (self.end, self.used) = (Some(end), Some(self.used.unwrap_or(0).saturating_add(used)));
    }
}

const fn boundary(point: &Point) -> Boundary {
    Boundary { at: point.reading.at, value: point.reading.value }
}

/// At least one part. A meter that is not `in_service` any more has used nothing since its last reading.
pub fn consumption(history: &History, period: (u64, u64), in_service: bool, estimator: Estimator<'_>) -> Vec<Part> {
    let (from, to) = (nearest_reading(history, period.0), nearest_reading(history, period.1));
    // A period that begins at a due date begins with the zero, and one that ends there with the value before it.
    let is_restart = |point: &Point| point.event == Some(Event::DueDate);
    let restart =
        history.points.get(history.after(from)).filter(|next| is_restart(next) && next.reading.at == from + 1);
    let from = restart.map_or(from, |point| point.reading.at).min(to.max(from));
    let Some(first) = history.points.first().filter(|first| first.reading.at <= to) else {
        return vec![Part { remarks: vec![Remark::NeverRead], ..Part::default() }];
    };
    let mut walk = Walk { history, estimator, period: (from, to.max(from)), done: Vec::new(), part: Part::default() };
    if first.reading.at > from {
        walk.part.note(Remark::FirstRead { at: first.reading.at });
    }
    let begin = history.after(from).saturating_sub(1);
    for (place, point) in history.points.iter().enumerate().skip(begin).take_while(|(_, point)| point.reading.at <= to)
    {
        if point.reading.at >= from && !(is_restart(point) && point.reading.at == to && from < to) {
            walk.part.extend(boundary(point), boundary(point), 0);
        }
        if !point.reading.device.is_empty() {
            walk.part.device.clone_from(&point.reading.device);
        }
        match history.points.get(place + 1) {
            _ if point.reading.at == to => {}
            Some(next) => walk.step(place, point, next),
            None => walk.beyond_last(place, point, in_service),
        }
    }
    walk.finish(period)
}

fn nearest_reading(history: &History, at: u64) -> u64 {
    let next = history.after(at);
    let around = [next.checked_sub(1), Some(next)].into_iter().flatten().filter_map(|place| history.points.get(place));
    let close = around.map(|point| point.reading.at).filter(|read| read.abs_diff(at) <= AT_BOUNDARY);
    close.min_by_key(|read| read.abs_diff(at)).unwrap_or(at)
}

/// Goes through the steps that overlap a period.
struct Walk<'a> {
    history: &'a History,
    estimator: Estimator<'a>,
    period: (u64, u64),
    done: Vec<Part>,
    part: Part,
}

impl Walk<'_> {
    fn step(&mut self, place: usize, point: &Point, next: &Point) {
        let (span, (from, to)) = ((point.reading.at, next.reading.at), self.period);
        let (before, after) = span;
        let mut amount = next.step;
        let mut event = next.event;
        if !next.is_known {
            let estimate = self.estimator.carry_on(self.history, place, span);
            let estimated = estimate.map_or(0, |(amount, _)| amount);
            if event == Some(Event::Frozen) && self.is_catch_up(place + 1, estimated) {
                event = None;
            } else {
                amount = amount.max(estimated);
            }
            self.part.note(Remark::Unmeasured { before, after, method: estimate.map(|(_, method)| method) });
        }
        if self.history.unconfirmed.contains(&before) {
            self.part.note(Remark::Unconfirmed { since: before });
        }
        let [begin, end] = [from.max(before), to.min(after)].map(|at| {
            if at == before || at == after {
                return (at, if at == before { 0 } else { amount });
            }
            let (share, method) = self.estimator.scale(amount, span, (before, at));
            if next.is_known {
                self.part.note(Remark::Interpolated { before, after, method });
            }
            (at, share.clamp(amount.min(0), amount.max(0)))
        });
        let shown = |(at, share): (u64, i64)| Boundary { at, value: point.reading.value.saturating_add(share) };
        self.part.extend(shown(begin), shown(end), end.1 - begin.1);
        match event {
            Some(event) => self.event(event, after),
            None if amount < 0 => self.part.note(Remark::WentBack { at: after }),
            None => {}
        }
    }

    /// Whether the step to the point at `place`, which ends a standstill, has all that was used meanwhile: it has half of what is
    /// `estimated` for that time, and far more than the step after it.
    fn is_catch_up(&self, place: usize, estimated: i64) -> bool {
        let Some([point, next]) = self.history.points.get(place..place + 2) else { return false };
        let is_above_next = next.is_known && point.step as f64 > next.step as f64 * CATCH_UP_FACTOR;
        point.step > 0 && point.step >= estimated / 2 && is_above_next
    }

    fn event(&mut self, event: Event, at: u64) {
        self.part.note(Remark::Event { event, at });
        if matches!(event, Event::Exchange | Event::Reset | Event::DueDate) && at < self.period.1 {
            let next = Part { remarks: vec![Remark::Event { event, at }], ..Part::default() };
            self.done.push(std::mem::replace(&mut self.part, next));
        }
    }

    fn beyond_last(&mut self, place: usize, last: &Point, in_service: bool) {
        let (since, (from, to)) = (last.reading.at, self.period);
        match self.history.tail {
            Some(Tail::Frozen) => self.part.note(Remark::Event { event: Event::Frozen, at: since }),
            Some(Tail::Unconfirmed) => self.part.note(Remark::Unconfirmed { since }),
            None => {}
        }
        if !in_service {
            return self.part.note(Remark::Ended { at: since });
        }
        let [begin, end] = [from.max(since), to].map(|at| {
            let (used, method) = self.estimator.carry_on(self.history, place, (since, at))?;
            Some((Boundary { at, value: last.reading.value.saturating_add(used) }, method))
        });
        if let Some(((begin, _), (end, _))) = begin.zip(end) {
            self.part.extend(begin, end, end.value - begin.value);
        }
        self.part.note(Remark::Silent {
            since,
            is_long: to - since > SILENT_MAX,
            method: end.map(|(_, method)| method),
        });
    }

    fn finish(mut self, (from, to): (u64, u64)) -> Vec<Part> {
        self.done.push(self.part);
        for part in &mut self.done {
            let (begin, end) = (part.begin.map_or(from, |begin| begin.at), part.end.map_or(to, |end| end.at));
            if let Some(at) = unit_change(self.history, begin, end) {
                part.note(Remark::Event { event: Event::UnitChange, at });
            }
            part.remarks.extend(first_ambiguous(self.history, begin, end).map(|first| Remark::Ambiguous { first }));
            for reading in [part.begin, part.end].into_iter().filter_map(|end| self.history.reading_at(end?.at)) {
                match reading.source {
                    Source::Installed => part.note(Remark::ExchangeRecorded { at: reading.at }),
                    Source::Manual => part.note(Remark::Manual { at: reading.at }),
                    Source::Polled | Source::Imported | Source::DueDate | Source::Restart => {}
                }
            }
            let first_of = |times: &[u64]| times.iter().copied().find(|at| (begin..=end).contains(at));
            part.remarks.extend(first_of(&self.history.unfit).map(|at| Remark::ManualUnfit { at }));
            part.remarks.extend(first_of(&self.history.voided).map(|first| Remark::Voided { first }));
            let mut outliers = self.history.outliers.iter().filter(|at| (begin..=end).contains(at));
            if let Some(first) = outliers.next() {
                part.remarks.push(Remark::Outliers { count: 1 + outliers.count(), first: *first });
            }
        }
        self.done
    }
}

/// The last one up to `end` of the device that was there at `begin`.
fn unit_change(history: &History, begin: u64, end: u64) -> Option<u64> {
    let changed = history.unit_changes.iter().copied().filter(|at| *at <= end).max()?;
    let since = history.points.iter().take(history.after(begin)).skip(history.after(changed));
    since.map(|point| point.event).all(|event| event != Some(Event::Exchange)).then_some(changed)
}

/// The first one from the good reading at or before `begin` to that at or after `end`.
fn first_ambiguous(history: &History, begin: u64, end: u64) -> Option<u64> {
    let before = history.after(begin).checked_sub(1).and_then(|place| history.points.get(place));
    let from = before.map_or(begin, |point| point.reading.at);
    let to = history.readings_from(end).next().map_or(end, |reading| reading.at);
    history.ambiguous.iter().copied().find(|at| (from..=to).contains(at))
}
