//! How each meter stands with each rule, in the leader's memory.

use std::collections::{BTreeMap, HashMap};

use heat::limits::{Limit, LimitOutcome, Reading, Scope, Standing};
use plant_state::State;
use plant_state::alarm_rules::{AlarmRule, AlarmRules};
use reading_store::{CLOCK_TOLERANCE_MS, PresentRow, SlotKey};
use roaring::RoaringBitmap;

use super::WINDOW_MS;
use super::plant::Plant;
use super::wording::limit_of;

/// A reading that is stored later than this after it was read is part of a backlog, ms.
const BACKLOG_AFTER_MS: u64 = 5 * 60_000;

const fn is_backlog(row: &PresentRow, now: u64) -> bool {
    row.read_at + BACKLOG_AFTER_MS < now
}

/// Meters are named by their positions in the plant's tree.
#[derive(Debug, Default)]
pub(super) struct Watch {
    pub plant: Plant,
    pub rules: Vec<WatchedRule>,
    /// By position.
    newest: Vec<NewestReading>,
    /// The meters whose readings have to be read again before anything is decided.
    pub outdated: RoaringBitmap,
    arranged_rules: AlarmRules,
}

#[derive(Debug, Clone, Copy, Default)]
struct NewestReading {
    slot: u64,
    volume: Option<i64>,
}

#[derive(Debug)]
pub(super) struct WatchedRule {
    pub name: String,
    pub rule: AlarmRule,
    pub limit: Limit,
    pub standing: Standing,
    /// The meters that it has not judged yet. Until there are none, its alarms stay as they are.
    pub unread: RoaringBitmap,
    /// The meters that have just completed the duration, or whose backlog is arriving.
    pub recent: BTreeMap<u32, RecentChange>,
    pub backlog: Option<Backlog>,
    /// The slot that cleared, of each meter that has cleared since the last decision.
    pub ends: BTreeMap<u32, u64>,
    /// Since when each alarm is withheld, Unix ms.
    pub withheld: HashMap<Scope, u64>,
    /// When its alarms were last brought up to date, Unix ms.
    pub updated_at: u64,
}

#[derive(Debug, Clone, Copy)]
pub(super) struct RecentChange {
    /// When the leader saw it, Unix ms.
    pub seen_at: u64,
    pub is_backlog: bool,
}

/// The readings of a backlog that break a rule.
#[derive(Debug, Clone)]
pub(super) struct Backlog {
    pub meters: RoaringBitmap,
    pub oldest_slot: u64,
    /// When the leader saw the first of them, and the last backlog of their meters, Unix ms.
    pub first_seen_at: u64,
    pub last_seen_at: u64,
}

impl Watch {
    pub fn is_arranged_for(&self, state: &State) -> bool {
        self.plant.has_meters_of(state)
            && self.plant.season.calendar == state.plant.calendar
            && self.has_rules_of(state)
    }

    pub fn has_rules_of(&self, state: &State) -> bool {
        self.arranged_rules == state.alarm_rules
    }

    /// Whether an open alarm is at a place that the watch does not know, and the meters have changed since it was arranged.
    pub fn may_lack_a_rename(&self, state: &State) -> bool {
        let mut troubles = state.alarms.open().map(|(_, alarm)| &alarm.trouble).filter(|it| it.is_broken_rule());
        !self.plant.has_meters_of(state) && troubles.any(|trouble| self.plant.scope_of(trouble).is_none())
    }

    /// The watch for the meters and rules of `state`, with all that still holds of this one.
    pub fn arranged_for(self, state: &State) -> Self {
        let plant = Plant::new(state);
        let former =
            Vec::from_iter(plant.tree.plant().meters.map(|meter| self.plant.tree.position(plant.tree.id(meter))));
        let former_of = |meter: u32| former.get(meter as usize).copied().flatten();
        let has_same_season = self.plant.season.calendar == plant.season.calendar;
        let mut selections = HashMap::new();
        let mut rules = Vec::new();
        for (name, rule) in &state.alarm_rules.all {
            let limit = limit_of(rule);
            let selected = selections.entry(&rule.selector).or_insert_with(|| plant.select(rule.selector.as_ref()));
            let mut watched = WatchedRule::new(name, rule, limit.clone(), selected.clone());
            let is_same = |known: &&WatchedRule| known.name == *name && known.limit == limit;
            if let Some(known) = self.rules.iter().find(is_same).filter(|_| has_same_season || !limit.only_in_season) {
                watched.inherit(known, former_of);
            }
            rules.push(watched);
        }
        let newest_of = |former: &Option<u32>| self.newest.get((*former)? as usize).copied();
        let is_outdated = |meter: &u32| former_of(*meter).is_some_and(|former| self.outdated.contains(former));
        Self {
            newest: former.iter().map(|former| newest_of(former).unwrap_or_default()).collect(),
            outdated: plant.tree.plant().meters.filter(is_outdated).collect(),
            arranged_rules: state.alarm_rules.clone(),
            rules,
            plant,
        }
    }

    /// The slot of the newest reading that was taken of `meter`, or 0.
    pub fn newest_slot(&self, meter: u32) -> u64 {
        self.newest.get(meter as usize).map_or(0, |newest| newest.slot)
    }

    /// Returns the keys of the readings that a rule judges, each once.
    pub fn watched(&self, keys: impl Iterator<Item = SlotKey>, now: u64) -> Vec<SlotKey> {
        let judged_slots = now.saturating_sub(WINDOW_MS)..now + CLOCK_TOLERANCE_MS;
        let has_rule = |meter| self.rules.iter().any(|rule| rule.standing.selected().contains(meter));
        let is_watched = |key: &SlotKey| {
            judged_slots.contains(&key.slot) && self.plant.tree.position(key.meter).is_some_and(has_rule)
        };
        let mut watched = Vec::from_iter(keys.filter(is_watched));
        watched.sort_unstable();
        watched.dedup();
        watched
    }

    /// Takes a reading that was just stored or changed. Unless it continues its meter's series, the meter becomes outdated.
    pub fn arrive(&mut self, row: &PresentRow, now: u64) {
        let Some(meter) = self.plant.tree.position(row.meter) else { return };
        if is_backlog(row, now) {
            // The volume before is not known here, so water is taken to flow.
            let reading = Reading { has_volume_risen: Some(true), ..self.plant.season.reading(row, None) };
            for rule in self.rules.iter_mut().filter(|rule| rule.standing.selected().contains(meter)) {
                rule.note_backlog(meter, row.slot, rule.limit.judge(&reading), now);
            }
        }
        if row.slot > self.newest_slot(meter) && self.rules.iter().all(|rule| !rule.unread.contains(meter)) {
            self.take(row, now);
        } else {
            self.outdated.insert(meter);
        }
    }

    /// The meters that some rule has not judged yet.
    pub fn unread(&self) -> RoaringBitmap {
        self.rules.iter().fold(RoaringBitmap::new(), |all, rule| all | &rule.unread)
    }

    /// Judges the next reading of a meter by each of its rules.
    pub fn take(&mut self, row: &PresentRow, now: u64) {
        let Some(meter) = self.plant.tree.position(row.meter) else { return };
        let Some(newest) = self.newest.get_mut(meter as usize) else { return };
        let reading = self.plant.season.reading(row, newest.volume);
        *newest = NewestReading { slot: row.slot, volume: row.volume };
        let change = RecentChange { seen_at: now, is_backlog: is_backlog(row, now) };
        for rule in self.rules.iter_mut().filter(|rule| rule.standing.selected().contains(meter)) {
            let was_open = rule.standing.is_open(meter);
            rule.standing.take(meter, row.slot, rule.limit.judge(&reading), rule.limit.duration_ms);
            let is_open = rule.standing.is_open(meter);
            if was_open && !is_open {
                rule.ends.insert(meter, row.slot);
            } else if is_open && (!was_open || change.is_backlog) {
                rule.recent.insert(meter, change);
            } else if is_open && let Some(recent) = rule.recent.get_mut(&meter) {
                recent.is_backlog = false;
            }
        }
    }

    /// Forgets the readings of `meter`, which stays outdated until [`Self::loaded`].
    pub fn forget(&mut self, meter: u32) {
        self.outdated.insert(meter);
        if let Some(newest) = self.newest.get_mut(meter as usize) {
            *newest = NewestReading::default();
        }
        for rule in self.rules.iter_mut().filter(|rule| rule.standing.selected().contains(meter)) {
            rule.standing.forget(meter);
        }
    }

    /// Notes that all readings that matter were taken of `meters`.
    pub fn loaded(&mut self, meters: &RoaringBitmap) {
        self.outdated -= meters;
        self.rules.iter_mut().for_each(|rule| rule.unread -= meters);
    }

    /// Forgets when meters cleared, once their alarms have ended.
    pub fn forget_ends(&mut self) {
        self.rules.iter_mut().filter(|rule| rule.unread.is_empty()).for_each(|rule| rule.ends.clear());
    }
}

impl WatchedRule {
    fn new(name: &str, rule: &AlarmRule, limit: Limit, selected: RoaringBitmap) -> Self {
        Self {
            name: name.to_owned(),
            rule: rule.clone(),
            limit,
            unread: selected.clone(),
            standing: Standing::new(selected),
            recent: BTreeMap::new(),
            backlog: None,
            ends: BTreeMap::new(),
            withheld: HashMap::new(),
            updated_at: 0,
        }
    }

    fn note_backlog(&mut self, meter: u32, slot: u64, outcome: LimitOutcome, now: u64) {
        if matches!(outcome, LimitOutcome::Breaks(_)) {
            let empty =
                || Backlog { meters: RoaringBitmap::new(), oldest_slot: slot, first_seen_at: now, last_seen_at: now };
            let backlog = self.backlog.get_or_insert_with(empty);
            backlog.meters.insert(meter);
            backlog.oldest_slot = backlog.oldest_slot.min(slot);
        }
        if let Some(backlog) = self.backlog.as_mut().filter(|backlog| backlog.meters.contains(meter)) {
            backlog.last_seen_at = now;
        }
    }

    /// Takes over the meters that `known` has judged. `former_of` gives a meter's position there.
    fn inherit(&mut self, known: &Self, former_of: impl Fn(u32) -> Option<u32>) {
        self.backlog = known.backlog.as_ref().map(|backlog| {
            let has_backlog = |meter: &u32| former_of(*meter).is_some_and(|former| backlog.meters.contains(former));
            Backlog { meters: self.unread.iter().filter(has_backlog).collect(), ..*backlog }
        });
        let is_judged = |former: &u32| known.standing.selected().contains(*former) && !known.unread.contains(*former);
        for meter in std::mem::take(&mut self.unread) {
            let Some(former) = former_of(meter).filter(is_judged) else {
                self.unread.insert(meter);
                continue;
            };
            self.standing.copy(meter, &known.standing, former);
            self.recent.extend(known.recent.get(&former).map(|change| (meter, *change)));
        }
    }
}
