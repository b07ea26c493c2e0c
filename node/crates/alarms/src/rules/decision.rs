//! Brings the alarms in the replicated state up to date with how the meters stand.

use std::collections::HashMap;

use heat::limits::{Cause, Scope, WITHHELD_MAX};
use metering_model::place::STATION;
use plant_state::alarms::{Alarm, AlarmChange, Alarms, Severity, Trouble};
use plant_state::{State, UnixMillis};

use super::watch::{Watch, WatchedRule};
use super::wording::{self, limit_of, limit_of_alarm};
use super::{QUIET_AWAITED_MS, QUIET_MS, WINDOW_MS};

/// The most open alarms that one rule may have, and that all rules together may have.
const OF_RULE_MAX: usize = 100;
const OF_RULES_MAX: usize = 250;
/// Further room in both limits that only places get, so that single meters never crowd out a station.
const ROOM_OF_PLACES: usize = 50;
/// The shortest time between two updates of the counts and values in an open alarm, ms.
const UPDATE_EVERY_MS: u64 = 5_000;

/// Ends the alarms whose rule is gone, or has another limit or severity now.
pub(super) fn end_outdated(state: &State) -> Vec<AlarmChange> {
    let is_outdated = |trouble: &Trouble| {
        let Some(name) = trouble.rule() else { return false };
        state.alarm_rules.all.get(name).is_none_or(|rule| {
            rule.severity != trouble.severity
                || trouble.is_broken_rule() && Some(limit_of(rule)) != limit_of_alarm(trouble)
        })
    };
    state.alarms.open().filter(|(_, alarm)| is_outdated(&alarm.trouble)).map(|(number, _)| end_now(number)).collect()
}

const fn end_now(number: u64) -> AlarmChange {
    AlarmChange::End { number, part_of: String::new() }
}

/// Returns the changes that bring the alarms of all rules up to date.
pub(super) fn decide(watch: &mut Watch, alarms: &Alarms, now: UnixMillis) -> Vec<AlarmChange> {
    let mut rules = std::mem::take(&mut watch.rules);
    // Critical rules get the room first.
    rules.sort_by_key(|rule| rule.rule.severity != Severity::Critical);
    let mut all_open = alarms.open().filter(|(_, alarm)| alarm.trouble.is_broken_rule()).count();
    let mut changes = Vec::new();
    for rule in rules.iter_mut().filter(|rule| rule.unread.is_empty()) {
        let is_update_due = now.0 >= rule.updated_at + UPDATE_EVERY_MS;
        if !is_update_due && rule.recent.is_empty() && rule.ends.is_empty() && rule.withheld.is_empty() {
            continue;
        }
        rule.recent.retain(|_, change| now.0 < change.seen_at + QUIET_MS);
        let mut decision = Decision { watch, rule, alarms, now, is_update_due, changes: &mut changes };
        rule.withheld = decision.follow_causes(&mut all_open);
        if is_update_due {
            rule.updated_at = now.0;
        }
    }
    watch.rules = rules;
    changes
}

/// The decision on the alarms of one rule.
struct Decision<'a> {
    watch: &'a Watch,
    rule: &'a WatchedRule,
    alarms: &'a Alarms,
    now: UnixMillis,
    is_update_due: bool,
    changes: &'a mut Vec<AlarmChange>,
}

/// What is left to decide once the open alarms of a rule have been compared with its causes.
#[derive(Default)]
struct Review<'c> {
    /// The causes that have no open alarm.
    new_causes: HashMap<&'c Scope, &'c Cause>,
    /// The numbers of the open alarms that have become a part of a larger cause, each with that cause.
    absorbed: Vec<(u64, &'c Cause)>,
    nearby: NearbyPlaces,
}

/// The places that bear on whether a new alarm has to wait.
#[derive(Default)]
struct NearbyPlaces {
    /// Places where most meters break the limit, though not yet for the duration.
    failing: Vec<Scope>,
    /// Places whose alarms have ended, each with the slot of the end.
    recovered: Vec<(Scope, u64)>,
    /// Places whose alarms stay open, since nothing is known of their meters.
    unknown: Vec<Scope>,
}

/// The new causes that have got no alarm.
#[derive(Default)]
struct Unopened {
    /// The causes that have to wait, each with the time since which it does.
    withheld: HashMap<Scope, u64>,
    /// The number of causes for which there is no room.
    unlisted: usize,
}

/// Whether an alarm on `scope` may open beside `rule_open` alarms of its rule and `all_open` of all rules.
const fn has_room(scope: &Scope, rule_open: usize, all_open: usize) -> bool {
    let further = if scope.is_meter() { 0 } else { ROOM_OF_PLACES };
    rule_open < OF_RULE_MAX + further && all_open < OF_RULES_MAX + further
}

impl<'a> Decision<'a> {
    /// Makes the rule's alarms follow its causes, and returns since when each withheld alarm waits. `all_open` counts the open alarms
    /// of all rules.
    fn follow_causes(&mut self, all_open: &mut usize) -> HashMap<Scope, u64> {
        let causes = self.rule.standing.causes(&self.watch.plant.tree);
        let review = self.review_open_alarms(&causes);
        let Unopened { withheld, unlisted } = self.open_new_alarms(&review, all_open);
        // An absorbed alarm ends only after the larger one has opened, so that people are told of the larger one first.
        for (number, larger) in review.absorbed {
            if !withheld.contains_key(&larger.scope) {
                self.changes.push(AlarmChange::End { number, part_of: self.trouble(larger).what });
            }
        }
        self.count_unlisted(unlisted, withheld.is_empty());
        withheld
    }

    /// Keeps or ends each open alarm, unless a larger cause absorbs it.
    fn review_open_alarms<'c>(&mut self, causes: &'c [Cause]) -> Review<'c> {
        let new_causes = causes.iter().map(|cause| (&cause.scope, cause)).collect();
        let mut review = Review { new_causes, ..Review::default() };
        for (number, alarm) in self.open_alarms() {
            let Some(scope) = self.scope_of(alarm) else {
                self.changes.push(end_now(number));
                continue;
            };
            if let Some(cause) = review.new_causes.get(&scope).copied()
                && !self.is_new_event(&scope, alarm)
            {
                self.keep(number, alarm, self.trouble(cause));
                self.correct_times(number, alarm, cause);
                review.new_causes.remove(&scope);
            } else if let Some(larger) = causes.iter().find(|cause| scope.is_below(&cause.scope)) {
                review.absorbed.push((number, larger));
            } else if let Some(ended_at) = self.end_of(&scope, alarm) {
                self.changes.push(AlarmChange::EndAt { number, ended_at: UnixMillis(ended_at) });
                review.nearby.recovered.push((scope, ended_at));
            } else {
                self.keep(number, alarm, alarm.trouble.clone());
                review.nearby.unknown.push(scope);
            }
        }
        if !review.new_causes.is_empty() {
            review.nearby.failing = self.rule.standing.failing_places(&self.watch.plant.tree);
            review.nearby.recovered.extend(self.recovered_places());
        }
        review
    }

    /// Opens an alarm for each new cause that need not wait and has room: the widest places first, and among them the oldest cause.
    /// A cause that absorbs open alarms needs no room.
    fn open_new_alarms(&mut self, review: &Review<'_>, all_open: &mut usize) -> Unopened {
        let mut new_causes = Vec::from_iter(review.new_causes.values().copied());
        new_causes.sort_by_key(|cause| (cause.scope.depth, cause.opened_at, cause.scope.meters.start));
        let mut rule_open = self.open_alarms().count();
        let mut unopened = Unopened::default();
        for cause in new_causes {
            let waits_since = self.rule.withheld.get(&cause.scope).copied().unwrap_or(self.now.0);
            let absorbs_others = review.absorbed.iter().any(|(_, larger)| larger.scope == cause.scope);
            if self.has_to_wait(&cause.scope, &review.nearby, self.now.0.saturating_sub(waits_since)) {
                unopened.withheld.insert(cause.scope.clone(), waits_since);
            } else if absorbs_others || has_room(&cause.scope, rule_open, *all_open) {
                self.open(self.trouble(cause), UnixMillis(cause.opened_at));
                rule_open += 1;
                *all_open += 1;
            } else {
                unopened.unlisted += 1;
            }
        }
        unopened
    }

    /// The rule's open alarms on meters and places, by number. The alarm that counts the unlisted ones is not among them.
    fn open_alarms(&self) -> impl Iterator<Item = (u64, &'a Alarm)> + use<'a> {
        self.own_alarms().filter(|(_, alarm)| alarm.end.is_none() && alarm.trouble.is_broken_rule())
    }

    /// All alarms of the rule, open or ended, by number.
    fn own_alarms(&self) -> impl Iterator<Item = (u64, &'a Alarm)> + use<'a> {
        let name = self.rule.name.as_str();
        let alarms = self.alarms.alarms.iter().map(|(number, alarm)| (*number, alarm));
        alarms.filter(move |(_, alarm)| alarm.trouble.rule() == Some(name))
    }

    /// The alarm's meter or place, if the rule still has a meter there.
    fn scope_of(&self, alarm: &Alarm) -> Option<Scope> {
        let scope = self.watch.plant.scope_of(&alarm.trouble)?;
        (self.rule.standing.selected().range_cardinality(scope.meters.clone()) > 0).then_some(scope)
    }

    fn trouble(&self, cause: &Cause) -> Trouble {
        wording::trouble(&self.watch.plant, &self.rule.name, &self.rule.rule, &self.rule.limit, cause)
    }

    /// Whether all meters that break the limit now have cleared since `alarm` opened.
    fn is_new_event(&self, scope: &Scope, alarm: &Alarm) -> bool {
        let standing = &self.rule.standing;
        standing.open_in(scope).all(|(meter, breach)| breach.since > alarm.opened_at.0 && standing.has_cleared(meter))
    }

    /// The slot with which an alarm that has no cause any more has ended; `None` if no reading tells so.
    fn end_of(&self, scope: &Scope, alarm: &Alarm) -> Option<u64> {
        let is_late_enough = |slot: &u64| *slot >= alarm.opened_at.0;
        let clearing = self.rule.ends.range(scope.meters.clone()).map(|(_, slot)| *slot).filter(is_late_enough).max();
        clearing.or_else(|| {
            let meters = self.rule.standing.selected().range(scope.meters.clone());
            meters
                .filter(|meter| self.knows_past_of(*meter, alarm))
                .map(|meter| self.watch.newest_slot(meter))
                .filter(is_late_enough)
                .max()
        })
    }

    /// Whether all readings of `meter` that bear on `alarm` were judged. Those of an old alarm may have left the table.
    fn knows_past_of(&self, meter: u32, alarm: &Alarm) -> bool {
        self.rule.standing.has_cleared(meter) || alarm.trouble.since.plus(WINDOW_MS) > self.now
    }

    /// Gives an open alarm the times that late readings have moved. The times of a place also move as its meters recover, so
    /// its alarm takes only earlier ones.
    fn correct_times(&mut self, number: u64, alarm: &Alarm, cause: &Cause) {
        let may_be_later = cause.scope.is_meter() && self.knows_past_of(cause.scope.meters.start, alarm);
        let corrected =
            |known: UnixMillis, found: u64| UnixMillis(if may_be_later { found } else { found.min(known.0) });
        let since = corrected(alarm.trouble.since, cause.since);
        let opened_at = corrected(alarm.opened_at, cause.opened_at);
        if since != alarm.trouble.since || opened_at != alarm.opened_at {
            self.changes.push(AlarmChange::Retime { number, since, opened_at });
        }
    }

    /// The places whose alarms on the present limit have ended by themselves, each with the time of the end.
    fn recovered_places(&self) -> impl Iterator<Item = (Scope, u64)> {
        let of_places = self.own_alarms().filter(|(_, it)| it.trouble.is_broken_rule() && it.trouble.meter().is_none());
        of_places.filter_map(|(_, alarm)| {
            let end = alarm.end.as_ref().filter(|end| end.part_of.is_empty())?;
            let is_of_this_limit = limit_of_alarm(&alarm.trouble).as_ref() == Some(&self.rule.limit);
            Some((self.scope_of(alarm).filter(|_| is_of_this_limit)?, end.at.0))
        })
    }

    /// Whether the next readings may still show that the cause at `scope` is a part of something larger, or is over.
    fn has_to_wait(&self, scope: &Scope, nearby: &NearbyPlaces, waited_ms: u64) -> bool {
        if nearby.unknown.iter().any(|place| scope == place || scope.is_below(place)) {
            return true;
        }
        if waited_ms < QUIET_AWAITED_MS && !self.is_quiet(scope) {
            return true;
        }
        waited_ms < WITHHELD_MAX && self.is_unsettled(scope, nearby)
    }

    /// Whether a place above `scope` is about to fail, or has recovered with a slot that `scope` has yet to report.
    fn is_unsettled(&self, scope: &Scope, nearby: &NearbyPlaces) -> bool {
        nearby.failing.iter().any(|place| scope.is_below(place))
            || nearby.recovered.iter().any(|(place, slot)| scope.is_below(place) && self.is_unread_since(scope, *slot))
    }

    /// Whether most of the meters that break the limit in `scope` have no reading of `slot` or a later one.
    fn is_unread_since(&self, scope: &Scope, slot: u64) -> bool {
        let breaking = Vec::from_iter(self.rule.standing.open_in(scope).map(|(meter, _)| meter));
        let unread = breaking.iter().filter(|meter| self.watch.newest_slot(**meter) < slot).count();
        unread * 2 > breaking.len()
    }

    /// Whether no backlog arrives for `scope` and, below a station, no neighbour has just completed the duration.
    fn is_quiet(&self, scope: &Scope) -> bool {
        let highest = self.watch.plant.tree.places_of(scope.meters.start, STATION).next();
        match highest.filter(|highest| scope.is_below(highest)) {
            Some(highest) => self.rule.recent.range(highest.meters).next().is_none(),
            None => self.rule.recent.range(scope.meters.clone()).all(|(_, change)| !change.is_backlog),
        }
    }

    fn open(&mut self, trouble: Trouble, opened_at: UnixMillis) {
        let is_told = self.alarms.silenced_until(&trouble, self.now).is_none();
        self.changes.push(AlarmChange::OpenAt { trouble, is_told, opened_at });
    }

    /// Keeps an alarm open with what `trouble` says now, and sends it once its silence has ended.
    fn keep(&mut self, number: u64, alarm: &Alarm, trouble: Trouble) {
        let trouble = Trouble { since: alarm.trouble.since, ..trouble };
        let is_to_tell = !alarm.is_told && self.alarms.silenced_until(&trouble, self.now).is_none();
        if self.is_update_due && trouble != alarm.trouble {
            self.changes.push(AlarmChange::Update { number, trouble });
        }
        if is_to_tell {
            self.changes.push(AlarmChange::Tell { number });
        }
    }

    /// Keeps the one alarm that counts the causes without room. It ends only if the count `is_complete`.
    fn count_unlisted(&mut self, unlisted: usize, is_complete: bool) {
        let known = self.own_alarms().find(|(_, alarm)| alarm.end.is_none() && !alarm.trouble.is_broken_rule());
        let trouble = wording::unlisted(&self.rule.name, &self.rule.rule, unlisted, self.now);
        match known {
            None if unlisted > 0 => self.open(trouble, self.now),
            Some((number, alarm)) if unlisted > 0 => self.keep(number, alarm, trouble),
            Some((number, _)) if is_complete => self.changes.push(end_now(number)),
            Some(_) | None => {}
        }
    }
}
