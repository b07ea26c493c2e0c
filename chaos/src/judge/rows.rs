//! Compares the readings that meters gave with the rows of the tables.
//!
//! ```text
//!   row      --> wrong: no sound answer has its values, or not then      doubled: another row holds the same answer
//!   reading  --> missing: accepted, and nowhere                          denied: the node says that it heard nothing usable
//!   slot     --> unaccounted: over, with neither row nor mark
//! ```
//!
//! The rules in words. A row *matches* a reading of its own meter when each value the meter said is in the row exactly; a valve
//! under way leaves the column empty; columns the meter did not speak of are not compared. A row is *wrong* when no sound
//! reading matches, or none that was asked for or sent within the row's slot (scheduled: from the slot's begin to its end;
//! on demand: from the request to `read_at`), widened on both sides by the clocks' tolerance. A row is *doubled* when an earlier row of the
//! same kind holds the same reading in another slot, or the same meter, slot and kind.
//!
//! Several readings of a meter in one slot leave one row, and a read on demand or a read-back after a command may leave none of
//! its own. So an accepted reading is *missing* only when no row holds it, the slots its moment lies in have no row at all, and
//! no row holds a reading that the same meter gave within [`REPEATED_WITHIN`] (at most half an interval) after it: that one was
//! asked for again, for a slot that began before. Where the mark of the slot it was asked for in says that the line carried
//! nothing usable (`no-answer`, `bad-checksum` ..), the node never took the reading as one: it is *denied*, not missing.
//!
//! From a meter's first row or mark to the field's end, a slot that is over with neither is *unaccounted*. That informs, and
//! decides nothing: hearth may have learnt of the meter at any moment, and may still be closing slots.

use std::collections::{BTreeMap, BTreeSet, HashMap, HashSet};

use super::answers::{Fate, Given};
use super::database::{Row, SCHEDULED, Tables};
use super::facts::Facts;
use super::{Finding, Options};
use crate::ledger::{Values, ValveIs};

/// Rows put to readings.
#[derive(Debug, Clone, Default)]
pub struct Matched {
    /// The readings that are in a row, by their place in the list of readings.
    pub held: HashSet<usize>,
    /// Rows beyond the first.
    pub doubled: Vec<Finding>,
    /// Rows no meter said, or not then.
    pub wrong: Vec<Finding>,
    /// Rows of meters the ledger does not know.
    pub foreign: usize,
    matched: usize,
    seen: HashSet<(usize, u8)>,
    slots: HashSet<(String, i64, u8)>,
}

impl Matched {
    /// Puts every row to a reading. In `given` the parts come behind the readings.
    pub fn of(tables: &Tables, given: &[Given], facts: &Facts, options: Options) -> Self {
        let index = Index::of(given);
        let mut matched = Self::default();
        for row in &tables.rows {
            if facts.meters.contains_key(&row.meter) {
                matched.note(row, &index.matching(row, given), given, facts, options);
            } else {
                matched.foreign += 1;
            }
        }
        matched
    }

    /// How many rows hold a reading.
    pub fn stored(&self) -> usize {
        self.matched
    }

    fn note(&mut self, row: &Row, candidates: &[usize], given: &[Given], facts: &Facts, options: Options) {
        if !self.slots.insert((row.meter.clone(), row.slot_ms, row.kind)) {
            self.doubled.push(finding("doubled", row, "a second row for this slot"));
        }
        let (from, to) = window(row, facts, options);
        let was_sent = |place: &&usize| given.get(**place).is_some_and(|one| one.sent_within(from, to));
        match candidates.iter().find(was_sent).or(candidates.first()) {
            None => self.wrong.push(finding("wrong", row, "no sound answer of this meter has these values")),
            Some(place) => {
                self.held.insert(*place);
                self.matched += 1;
                if !self.seen.insert((*place, row.kind)) {
                    self.doubled.push(finding("doubled", row, "another row holds the same answer"));
                } else if !candidates.iter().any(|place| was_sent(&place)) {
                    let sent = given.get(*place).map(|one| one.sent_ms.clone()).unwrap_or_default();
                    self.wrong.push(finding("wrong", row, &format!("the answer was given at {sent:?} ms")));
                }
            }
        }
    }
}

impl Given {
    /// A meter takes its values when it is asked, however late it sends them.
    fn sent_within(&self, from: i64, to: i64) -> bool {
        self.sent_ms.iter().chain(&self.asked_ms).any(|at| (from..=to).contains(at))
    }
}

fn window(row: &Row, facts: &Facts, options: Options) -> (i64, i64) {
    let tolerance = options.clock_tolerance_ms;
    if row.kind == SCHEDULED {
        (row.slot_ms - tolerance, facts.slot_end(&row.meter, row.slot_ms) + tolerance)
    } else {
        (row.slot_ms.min(row.read_at_ms) - tolerance, row.read_at_ms + tolerance)
    }
}

fn finding(kind: &'static str, row: &Row, why: &str) -> Finding {
    let Row { meter, slot_ms, kind: row_kind, read_at_ms, node, epoch, values, .. } = row;
    let text = format!(
        "row of slot {slot_ms} ms kind {row_kind} read at {read_at_ms} ms by node {node} epoch {epoch}: {why} \
         (energy {:?} volume {:?})",
        values.energy_joule, values.volume_millilitre
    );
    Finding { kind, subject: meter.clone(), at_ms: *slot_ms, text }
}

/// Readings by meter and volume, which few readings of a meter share.
struct Index<'a> {
    places: HashMap<(&'a str, Option<i64>), Vec<usize>>,
}

impl<'a> Index<'a> {
    fn of(given: &'a [Given]) -> Self {
        let mut places: HashMap<_, Vec<_>> = HashMap::new();
        for (place, one) in given.iter().enumerate().filter(|(_, one)| one.sound) {
            places.entry((one.meter.as_str(), one.values.volume_millilitre)).or_default().push(place);
        }
        Self { places }
    }

    fn matching(&self, row: &Row, given: &[Given]) -> Vec<usize> {
        let places = self.places.get(&(row.meter.as_str(), row.values.volume_millilitre));
        let places = places.map(Vec::as_slice).unwrap_or_default().iter().copied();
        places
            .filter(|place| {
                given.get(*place).is_some_and(|one| (!one.is_part || row.is_incomplete()) && matches(&one.values, row))
            })
            .collect()
    }
}

/// Whether a row holds each value the meter said.
fn matches(said: &Values, row: &Row) -> bool {
    let columns = |v: &Values| {
        [
            v.energy_joule,
            v.cooling_energy_joule,
            v.volume_millilitre,
            v.power_milliwatt,
            v.flow_millilitre_per_hour,
            v.supply_milli_celsius,
            v.return_milli_celsius,
            v.difference_millikelvin,
            v.operating_seconds,
            v.on_seconds,
        ]
    };
    let values_agree = columns(said).iter().zip(columns(&row.values)).all(|(said, row)| said.is_none() || *said == row);
    values_agree && (said.valve.is_none() || said.valve.and_then(ValveIs::column) == row.valve)
}

/// Marks by which a node says that it heard nothing it could use.
pub const LINE_FAULTS: [&str; 12] = [
    "no-answer",
    "bad-checksum",
    "garbled",
    "collision",
    "wrong-meter",
    "undecodable",
    "line-down",
    "late-answer",
    "wrong-transaction",
    "no-data",
    "no-main-register",
    "meter-error",
];

/// A request that is repeated within one dialogue is repeated within this time, ms.
pub const REPEATED_WITHIN: i64 = 3000;

/// Accepted readings without a row.
#[derive(Debug, Clone, Default)]
pub struct Unstored {
    /// Lost.
    pub missing: Vec<Finding>,
    /// Not taken as readings, by the node's own word.
    pub denied: Vec<Finding>,
}

/// Looks for every accepted reading.
pub fn unstored(given: &[Given], rows: &Matched, tables: &Tables, facts: &Facts) -> Unstored {
    let taken: HashSet<_> =
        tables.rows.iter().map(|row| (row.meter.as_str(), facts.slot(&row.meter, row.slot_ms).begin)).collect();
    let marks: HashMap<_, _> =
        tables.missed.iter().map(|mark| ((mark.meter.as_str(), mark.slot_ms), mark.reason.as_str())).collect();
    let held = held_moments(given, rows);
    let mut unstored = Unstored::default();
    for (place, one) in given.iter().enumerate() {
        let slots = slots(one, facts);
        let has_row = slots.iter().any(|slot| taken.contains(&(one.meter.as_str(), *slot)));
        let is_held = rows.held.contains(&place) || was_repeated(one, &held, facts);
        // The node may have given up on the request before the simulator saw it.
        let may_be_late = one.asked_ms.iter().any(|asked| facts.is_in_stall(*asked));
        if one.fate != Fate::Accepted || is_held || has_row || may_be_late {
            continue;
        }
        let asked = one.asked_ms.iter().map(|asked| facts.slot(&one.meter, *asked).begin);
        let earlier =
            one.asked_ms.iter().map(|asked| facts.slot(&one.meter, asked - repeated_within(one, facts)).begin);
        let mut marked = asked.chain(earlier);
        match marked.find_map(|slot| marks.get(&(one.meter.as_str(), slot)).copied()) {
            Some(reason) if LINE_FAULTS.contains(&reason) => {
                unstored.denied.push(reading_finding("denied", one, reason));
            }
            reason => unstored.missing.push(reading_finding("missing", one, reason.unwrap_or("none"))),
        }
    }
    unstored
}

fn slots(one: &Given, facts: &Facts) -> BTreeSet<i64> {
    one.asked_ms.iter().chain(&one.sent_ms).map(|moment| facts.slot(&one.meter, *moment).begin).collect()
}

/// For each meter the moments of the readings that are in a row.
fn held_moments<'a>(given: &'a [Given], rows: &Matched) -> HashMap<&'a str, BTreeSet<i64>> {
    let mut moments: HashMap<_, BTreeSet<_>> = HashMap::new();
    for one in rows.held.iter().filter_map(|place| given.get(*place)) {
        moments.entry(one.meter.as_str()).or_default().extend(&one.sent_ms);
    }
    moments
}

fn was_repeated(one: &Given, held: &HashMap<&str, BTreeSet<i64>>, facts: &Facts) -> bool {
    let within = repeated_within(one, facts);
    let held = held.get(one.meter.as_str());
    held.is_some_and(|held| one.sent_ms.iter().any(|sent| held.range(sent..=&(sent + within)).next().is_some()))
}

fn repeated_within(one: &Given, facts: &Facts) -> i64 {
    let slot = facts.slot(&one.meter, one.sent_ms.first().copied().unwrap_or(0));
    REPEATED_WITHIN.min((slot.end - slot.begin) / 2)
}

fn reading_finding(kind: &'static str, one: &Given, mark: &str) -> Finding {
    let Given { meter, values, sent_ms, request, .. } = one;
    let text = format!(
        "answer given at {sent_ms:?} ms to request {request} has no row, missed mark: {mark} (energy {:?} volume {:?})",
        values.energy_joule, values.volume_millilitre
    );
    Finding { kind, subject: meter.clone(), at_ms: sent_ms.last().copied().unwrap_or(0), text }
}

/// The count.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Slots {
    /// Marked as missed, by reason.
    pub missed: BTreeMap<String, usize>,
    /// Neither row nor mark.
    pub unaccounted: usize,
}

/// Counts the slots of all meters of the ledger.
pub fn count_slots(tables: &Tables, facts: &Facts) -> Slots {
    let rows = tables.rows.iter().map(|row| (row.meter.as_str(), row.slot_ms, row.kind));
    let marks = tables.missed.iter().map(|mark| (mark.meter.as_str(), mark.slot_ms, mark.kind));
    let is_due = |(meter, _, kind): &(&str, i64, u8)| *kind == SCHEDULED && facts.meters.contains_key(*meter);
    let mut missed = BTreeMap::new();
    for mark in tables.missed.iter().filter(|mark| is_due(&(&mark.meter, mark.slot_ms, mark.kind))) {
        *missed.entry(mark.reason.clone()).or_default() += 1;
    }
    let mut known: HashMap<&str, HashSet<i64>> = HashMap::new();
    for (meter, slot, _) in rows.chain(marks).filter(is_due) {
        known.entry(meter).or_default().insert(slot);
    }
    Slots { missed, unaccounted: known.iter().map(|(meter, slots)| gaps(meter, slots, facts)).sum() }
}

fn gaps(meter: &str, slots: &HashSet<i64>, facts: &Facts) -> usize {
    let first = slots.iter().min().copied().unwrap_or(i64::MAX);
    facts.due(meter, first).iter().filter(|slot| !slots.contains(slot)).count()
}
