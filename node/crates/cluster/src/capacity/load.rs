//! The load of one line: how much of its time the reads of its meters take, where that is worst.
//!
//! A line meets its schedules if the reads of every span fit into it. Only a few spans are looked at: those around the
//! next slot of each timetable, and those where slots of two timetables meet next.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use base::timetable::{Slot, Timetable};
use message_codes::Message;
use message_codes::coded;
use plant_state::registry::LineSpec;

use super::{MeterGroup, ReadMethod, Shares};

/// Irregular timetables of one line that are compared slot by slot. Further ones count as if they were always due.
const COMPARED: usize = 4;

/// The worst span of a line: where the reads take the largest part of the time that there is for them.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Load {
    /// `need_ms` of `left_ms`, in thousandths. Above 1000 slots are missed or late.
    pub permille: u32,
    /// For all reads in the span.
    pub need_ms: u64,
    pub span_ms: u64,
    /// The span without the shares that are kept free.
    pub left_ms: u64,
    pub reads: u64,
    pub kind: SpanKind,
    pub baud: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum SpanKind {
    /// One slot of an interval: all are alike.
    Interval,
    Slot(Slot),
    /// Several slots that fall together, from this moment on, Unix ms.
    Together(u64),
}

impl Load {
    /// The line cannot meet its schedules.
    pub const fn is_overload(&self) -> bool {
        self.permille > 1_000
    }
}

/// What one slot of a timetable needs, for all its meters.
struct TimetableLoad {
    table: Arc<Timetable>,
    ms: u64,
    meters: u64,
}

/// The load of a line with these meters. `None`: it has nothing to read.
pub fn load(
    spec: &LineSpec,
    groups: &[MeterGroup],
    read_ms: impl Fn(ReadMethod) -> u64,
    shares: Shares,
    spans: &mut SpanCache,
    now: u64,
) -> Option<Load> {
    // Intervals, each with its length; and all other timetables.
    let (mut regular, mut irregular) = (Vec::new(), Vec::new());
    for need in timetable_loads(groups, read_ms) {
        match need.table.interval_ms() {
            Some(every) => regular.push((every, need)),
            None => irregular.push(need),
        }
    }
    irregular.sort_by_key(|need| Arc::as_ptr(&need.table).addr());
    let always = irregular.split_off(irregular.len().min(COMPARED));
    regular.extend(always.into_iter().filter_map(|need| Some((shortest(&need, spans, now)?, need))));
    let tables: Vec<_> = irregular.iter().map(|need| Arc::clone(&need.table)).collect();
    let spans = if tables.is_empty() { Arc::default() } else { spans.of(&tables, now) };
    let lengths = spans.iter().flat_map(|span| lengths(span, &regular).map(move |length| (span, length)));
    let loads = lengths.map(|(span, length)| span_load(span, length, &regular, &irregular, shares));
    let worst = intervals_load(&regular, shares)
        .into_iter()
        .chain(loads)
        .max_by_key(|load| (load.permille, Reverse(load.span_ms)))?;
    Some(Load { baud: spec.baud, ..worst })
}

fn timetable_loads(groups: &[MeterGroup], read_ms: impl Fn(ReadMethod) -> u64) -> Vec<TimetableLoad> {
    let mut needs: Vec<TimetableLoad> = Vec::new();
    for MeterGroup { table, method, meters } in groups {
        let (ms, meters) = (read_ms(*method) * u64::from(*meters), u64::from(*meters));
        match needs.iter_mut().find(|need| Arc::ptr_eq(&need.table, table)) {
            Some(need) => (need.ms, need.meters) = (need.ms + ms, need.meters + meters),
            None => needs.push(TimetableLoad { table: Arc::clone(table), ms, meters }),
        }
    }
    needs
}

/// Intervals alone: they fit if they fit on average.
fn intervals_load(regular: &[(u64, TimetableLoad)], shares: Shares) -> Option<Load> {
    let longest = regular.iter().map(|(every, _)| *every).max()?;
    let (mut need_ms, mut reads) = (0, 0);
    for (every, need) in regular {
        need_ms += need.ms * longest / every;
        reads += need.meters * longest / every;
    }
    Some(new_load(need_ms, reads, longest, SpanKind::Interval, shares))
}

/// The shortest time in which a slot of this timetable has to be read.
fn shortest(need: &TimetableLoad, spans: &mut SpanCache, now: u64) -> Option<u64> {
    spans.of(std::slice::from_ref(&need.table), now).iter().map(|span| span.length).min()
}

/// The span itself, and the span prolonged until a slot of each interval ends.
fn lengths(span: &Span, regular: &[(u64, TimetableLoad)]) -> impl Iterator<Item = u64> {
    let until = regular.iter().map(|(every, _)| span.length.div_ceil(*every) * every);
    std::iter::once(span.length).chain(until)
}

fn span_load(
    span: &Span,
    length: u64,
    regular: &[(u64, TimetableLoad)],
    irregular: &[TimetableLoad],
    shares: Shares,
) -> Load {
    let often = regular.iter().map(|(every, need)| (length / every, need));
    let counted = span.slots.iter().map(|count| u64::from(*count)).zip(irregular);
    let (mut need_ms, mut reads) = (0, 0);
    for (count, need) in often.clone().chain(counted) {
        need_ms += count * need.ms;
        reads += count * need.meters;
    }
    let others = often.clone().any(|(count, _)| count > 0);
    let kind = span.only_slot.filter(|_| !others).map_or(SpanKind::Together(span.begin), SpanKind::Slot);
    new_load(need_ms, reads, length, kind, shares)
}

fn new_load(need_ms: u64, reads: u64, span_ms: u64, kind: SpanKind, shares: Shares) -> Load {
    let left_ms = shares.left(span_ms);
    let permille = u32::try_from(need_ms.saturating_mul(1_000).div_ceil(left_ms)).unwrap_or(u32::MAX);
    Load { permille, need_ms, span_ms, left_ms, reads, kind, baud: 0 }
}

/// Moments that are looked at for one combination of timetables, at most.
const MOMENTS_MAX: usize = 64;
/// Slots of one timetable that are looked at around one moment, at most.
const SLOTS_MAX: usize = 200;
/// With so many combinations the cache is emptied.
const CACHE_MAX: usize = 4_096;
/// How far around a moment slots are looked at, at most, ms.
const AROUND_MS: u64 = 24 * 3_600_000;

/// A stretch of time in which slots of several timetables have to be read:
///
/// ```text
///   table a   |--on time--|        |--on time--|            begins where a slot begins, ends where one has to be read;
///   table b        |---------on time----------|             slots that lie in it as a whole count
///             `------------- span: 2 of a, 1 of b --------'
/// ```
#[derive(Debug, Clone, PartialEq, Eq)]
struct Span {
    begin: u64,
    length: u64,
    /// By timetable.
    slots: Vec<u32>,
    /// `Some`: the span is just this slot.
    only_slot: Option<Slot>,
}

type CachedSpans = (Vec<Arc<Timetable>>, Arc<Vec<Span>>);

/// The spans of each combination of timetables: many lines have the same.
#[derive(Debug, Default)]
pub struct SpanCache {
    /// By the addresses of the timetables, which are kept alive in the value.
    cached: HashMap<Vec<usize>, CachedSpans>,
}

impl SpanCache {
    fn of(&mut self, tables: &[Arc<Timetable>], now: u64) -> Arc<Vec<Span>> {
        let key: Vec<usize> = tables.iter().map(|table| Arc::as_ptr(table).addr()).collect();
        if let Some((_, spans)) = self.cached.get(&key) {
            return Arc::clone(spans);
        }
        if self.cached.len() >= CACHE_MAX {
            self.cached.clear();
        }
        let spans = Arc::new(find_spans(tables, now));
        self.cached.insert(key, (tables.to_vec(), Arc::clone(&spans)));
        spans
    }
}

fn find_spans(tables: &[Arc<Timetable>], now: u64) -> Vec<Span> {
    let firsts = |moment: u64| tables.iter().flat_map(move |table| table.firsts(moment));
    let next: BTreeSet<u64> = firsts(now).collect();
    let mut moments = next.clone();
    // Also where the next slots of two timetables meet later.
    moments.extend(next.iter().flat_map(|moment| firsts(*moment)));
    let mut shortest = BTreeMap::<Vec<u32>, Span>::new();
    for moment in moments.into_iter().take(MOMENTS_MAX) {
        for span in spans_of(tables.len(), &slots_around(tables, moment)) {
            let best = shortest.entry(span.slots.clone()).or_insert_with(|| span.clone());
            if span.length < best.length {
                *best = span;
            }
        }
    }
    shortest.into_values().collect()
}

/// The slots around a moment, each with the number of its timetable, in the order in which they have to be read.
fn slots_around(tables: &[Arc<Timetable>], moment: u64) -> Vec<(usize, Slot)> {
    let slots = tables.iter().filter_map(|table| table.after(moment.saturating_sub(1)));
    let longest = slots.map(|slot| slot.on_time_until - slot.begin).max().unwrap_or(0).min(AROUND_MS);
    let (from, to) = (moment.saturating_sub(longest), moment.saturating_add(longest).saturating_add(1));
    let mut slots = Vec::new();
    for (number, table) in tables.iter().enumerate() {
        slots.extend(table.between(from, to).take(SLOTS_MAX).map(|slot| (number, slot)));
    }
    slots.sort_by_key(|(number, slot)| (slot.on_time_until, *number));
    slots
}

fn spans_of(tables: usize, slots: &[(usize, Slot)]) -> Vec<Span> {
    let begins: BTreeSet<u64> = slots.iter().map(|(_, slot)| slot.begin).collect();
    let mut spans = Vec::new();
    for begin in begins {
        let mut counts = vec![0; tables];
        for (number, slot) in slots.iter().filter(|(_, slot)| slot.begin >= begin) {
            let only_slot = counts.iter().all(|count| *count == 0).then_some(*slot);
            if let Some(count) = counts.get_mut(*number) {
                *count += 1;
            }
            spans.push(Span { begin, length: slot.on_time_until - begin, slots: counts.clone(), only_slot });
        }
    }
    spans
}

/// Spans that people use in schedules, s.
const USUAL_SPANS_S: [u64; 20] = [
    10, 30, 60, 120, 300, 600, 900, 1_200, 1_800, 2_700, 3_600, 5_400, 7_200, 10_800, 14_400, 21_600, 28_800, 43_200,
    64_800, 86_400,
];
/// Where a line is slower, a higher baud rate is suggested.
const USUAL_BAUD: u32 = 9_600;

impl Load {
    /// `line L needs 19 min 12 s of a slot of 15 min 00 s: 96 reads of 12.0 s`
    pub fn describe(&self, line: &str) -> String {
        let Self { need_ms, reads, .. } = *self;
        format!("line {line} needs {} of {}: {reads} reads of {}", time(need_ms), self.available(), self.each_read())
    }

    /// The same with the remedy, for an import.
    pub fn warning(&self, line: &str) -> Message {
        let (need, reads, each, remedy) = (time(self.need_ms), self.reads, self.each_read(), self.remedy());
        match self.kind {
            SpanKind::Interval | SpanKind::Slot(_) if self.need_ms > self.span_ms => {
                coded!(row::SlotTooShort { line, need, slot: time(self.span_ms), reads, each, remedy })
            }
            _ => coded!(row::LineTooSlow { line, need, span: self.available(), reads, each, remedy }),
        }
    }

    fn each_read(&self) -> String {
        time(self.need_ms / self.reads.max(1))
    }

    /// The time that the reads have to fit into.
    fn available(&self) -> String {
        let Self { need_ms, span_ms, left_ms, .. } = *self;
        let span = match self.kind {
            SpanKind::Interval | SpanKind::Slot(_) => format!("a slot of {}", time(span_ms)),
            SpanKind::Together(begin) => {
                format!("the {} from {} on, when slots fall together", time(span_ms), moment(begin))
            }
        };
        if need_ms > span_ms {
            span
        } else {
            format!("the {} that {span} leaves beside silent meters and commands", time(left_ms))
        }
    }

    pub fn remedy(&self) -> String {
        let longer_s = self.span_ms.saturating_mul(u64::from(self.permille)).div_ceil(1_000_000);
        let chosen = USUAL_SPANS_S.iter().copied().find(|chosen| *chosen >= longer_s);
        let longer = match (self.kind, chosen.map(short)) {
            (SpanKind::Together(_), _) => {
                "let its schedules begin at other times or be on time for longer, ".to_owned()
            }
            (_, None) => String::new(),
            (SpanKind::Slot(slot), Some(chosen)) if slot.on_time_until < slot.end => {
                format!("let its readings be on time for longer (within {chosen}), ")
            }
            (SpanKind::Interval | SpanKind::Slot(_), Some(chosen)) => format!("lengthen the interval to {chosen}, "),
        };
        let faster = if self.baud < USUAL_BAUD { "raise the baud rate, " } else { "" };
        format!("{longer}{faster}or move meters to another line")
    }
}

fn short(seconds: u64) -> String {
    match seconds {
        s if s.is_multiple_of(3_600) => format!("{}h", s / 3_600),
        s if s.is_multiple_of(60) => format!("{}m", s / 60),
        s => format!("{s}s"),
    }
}

fn time(ms: u64) -> String {
    match ms / 1_000 {
        s @ 0..60 => format!("{s}.{} s", ms % 1_000 / 100),
        s @ 60..3_600 => format!("{} min {:02} s", s / 60, s % 60),
        s => format!("{} h {:02} min", s / 3_600, s / 60 % 60),
    }
}

fn moment(unix_ms: u64) -> String {
    let stamp = i64::try_from(unix_ms).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    stamp.map_or_else(String::new, |stamp| stamp.strftime("%Y-%m-%d %H:%M UTC").to_string())
}
