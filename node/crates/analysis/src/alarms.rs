//! The alarms of findings. Thousands of findings may open on one day, so only the first by rank get an alarm by themselves, and one
//! more alarm counts the rest. An alarm lasts until its finding closes.

use std::collections::BTreeMap;

use api_messages::admin as api;
use heat_store::{FindingFilter, HeatStore};
use message_codes::Coded;
use message_codes::coded;
use plant_state::alarms::{Alarm, AlarmChange, Alarms, Severity, Trouble};
use plant_state::{State, UnixMillis};
use reading_store::{DatabaseError, Page, PlantZone};

use super::wording;

/// So many of the first findings by rank that nobody has acknowledged get an alarm.
const FIRST_BY_RANK: usize = 20;
/// Open alarms of findings, at most. The other alarms keep the rest of the room.
pub const OPEN_MAX: usize = 300;
/// The parameter with the finding's id.
const ID: &str = "finding";

fn finding_id(trouble: &Trouble) -> Option<u64> {
    trouble.meter_of_finding().and(trouble.parameters.get(ID))?.parse().ok()
}

/// The newest alarm of each finding, by its id.
pub fn by_finding(alarms: &Alarms) -> BTreeMap<u64, (u64, &Alarm)> {
    alarms.alarms.iter().filter_map(|(number, alarm)| Some((finding_id(&alarm.trouble)?, (*number, alarm)))).collect()
}

pub fn trouble(finding: &api::Finding, zone: &PlantZone) -> Trouble {
    let thing =
        [("meter", &finding.meter), ("line", &finding.line)].map(|(name, value)| (name.to_owned(), value.clone()));
    let parameters = finding.parameters.clone().into_iter().chain([(ID.to_owned(), finding.id.to_string())]);
    let indication = Some(finding.indication.clone()).filter(|code| !code.is_empty());
    let parameters = parameters.chain(indication.map(|code| ("indication".to_owned(), code)));
    Trouble {
        code: finding.kind.clone(),
        thing: thing.into(),
        severity: Severity::Warning,
        parameters: parameters.collect(),
        what: finding.what.clone(),
        remedy: format!("{}; `hearth finding show {}` has the evidence", finding.check, finding.id),
        since: UnixMillis(finding.since.parse().map_or(finding.opened_at, |day| zone.bounds(day).0)),
        lines: Vec::new(),
        place: finding.labels.clone().into_iter().collect(),
    }
}

pub fn opening(alarms: &Alarms, trouble: Trouble, now: UnixMillis) -> AlarmChange {
    AlarmChange::Open { is_told: alarms.silenced_until(&trouble, now).is_none(), trouble }
}

/// What brings the alarms up to date with the findings in the database.
pub async fn changes(store: &mut HeatStore, state: &State, now: UnixMillis) -> Result<Vec<AlarmChange>, DatabaseError> {
    let with_alarm: Vec<u64> = state.alarms.open().filter_map(|(_, alarm)| finding_id(&alarm.trouble)).collect();
    let open = FindingFilter { meters: Vec::new(), is_open: Some(true) };
    let page = Page { offset: 0, limit: (FIRST_BY_RANK + with_alarm.len()) as u32 };
    let mut findings = store.ranked_findings(&open, None, None, page).await?;
    let lower = Vec::from_iter(with_alarm.into_iter().filter(|id| findings.iter().all(|it| it.id != *id)));
    findings.extend(store.findings(&lower).await?.into_iter().filter(|it| it.closed_at.is_none()));
    let unit = store.heat_unit().await?;
    let zone = PlantZone::new(&state.plant.calendar.zone);
    let troubles = wording::messages(store, &findings, unit).await?.iter().map(|it| trouble(it, &zone)).collect();
    let total = store.count_findings(&open).await?.into_values().sum();
    Ok(decide(&state.alarms, troubles, total, now))
}

/// `ranked` are the first of `total` open findings, and all open ones with an alarm.
fn decide(alarms: &Alarms, ranked: Vec<Trouble>, total: u64, now: UnixMillis) -> Vec<AlarmChange> {
    let key = |trouble: &Trouble| (trouble.code.clone(), finding_id(trouble));
    let open = alarms.open().filter(|(_, alarm)| alarm.trouble.is_of_findings());
    let mut open: BTreeMap<_, _> = open.map(|(number, alarm)| (key(&alarm.trouble), (number, alarm))).collect();
    let mut room = OPEN_MAX.saturating_sub(ranked.iter().filter(|trouble| open.contains_key(&key(trouble))).count());
    let mut wanted = Vec::new();
    let mut unacknowledged = 0;
    for trouble in ranked {
        let alarm = open.get(&key(&trouble)).map(|(_, alarm)| alarm);
        unacknowledged += usize::from(alarm.is_none_or(|alarm| alarm.acknowledged.is_none()));
        let opens = alarm.is_none() && unacknowledged <= FIRST_BY_RANK && room > 0;
        room -= usize::from(opens);
        wanted.extend((opens || alarm.is_some()).then_some(trouble));
    }
    wanted.extend(
        Some(total.saturating_sub(wanted.len() as u64)).filter(|rest| *rest > 0).map(|rest| the_rest(rest, now)),
    );
    let change = |trouble: Trouble| match open.remove(&key(&trouble)) {
        None => Some(opening(alarms, trouble, now)),
        Some((number, alarm)) if !alarm.is_told && alarms.silenced_until(&trouble, now).is_none() => {
            Some(AlarmChange::Tell { number })
        }
        Some((number, alarm)) => {
            let trouble = Trouble { since: alarm.trouble.since, ..trouble };
            (trouble != alarm.trouble).then_some(AlarmChange::Update { number, trouble })
        }
    };
    let changes: Vec<_> = wanted.into_iter().filter_map(change).collect();
    // First, since a meter may have a new finding of the same kind.
    let ends = open.into_values().map(|(number, _)| AlarmChange::End { number, part_of: String::new() });
    ends.chain(changes).collect()
}

fn the_rest(findings: u64, now: UnixMillis) -> Trouble {
    let Coded { code, parameters } = coded!(alarm::FindingsWithoutAlarm { findings });
    Trouble {
        code,
        thing: BTreeMap::new(),
        severity: Severity::Warning,
        parameters: parameters.into_iter().collect(),
        what: format!("further open findings, which have no alarm of their own: {findings}"),
        remedy: "`hearth finding list` shows all findings by rank".to_owned(),
        since: now,
        lines: Vec::new(),
        place: BTreeMap::new(),
    }
}

#[cfg(test)]
mod tests {
    use plant_state::Entry;
    use status::testing;

    use super::*;

    const NOW: UnixMillis = UnixMillis(9);

    /// Applies what is decided for the findings with these ids, by rank, and returns the number of changes.
    fn follow(state: &mut State, ids: impl Iterator<Item = u64>) -> usize {
        let finding = |id: u64| api::Finding {
            id,
            kind: "stuck-meter".to_owned(),
            meter: format!("m{id}"),
            ..Default::default()
        };
        let ranked: Vec<_> = ids.map(|id| trouble(&finding(id), &PlantZone::utc())).collect();
        let changes = decide(&state.alarms, ranked.clone(), ranked.len() as u64, NOW);
        testing::applied(state, vec![Entry::ChangeAlarms { at: NOW, term: None, changes: changes.clone() }]);
        changes.len()
    }

    fn acknowledge_all(state: &mut State) {
        let acknowledge = |(number, _)| AlarmChange::Acknowledge { number, by: "li".to_owned(), note: String::new() };
        let changes = state.alarms.open().map(acknowledge).collect();
        testing::applied(state, vec![Entry::ChangeAlarms { at: NOW, term: None, changes }]);
    }

    #[test]
    fn of_thousands_of_findings_the_first_get_an_alarm_and_one_more_counts_the_rest() {
        let mut state = testing::cluster_of_three();
        assert_eq!([follow(&mut state, 1..=5_000), follow(&mut state, 1..=5_000)], [FIRST_BY_RANK + 1, 0]);
        assert_eq!(Vec::from_iter(by_finding(&state.alarms).into_keys()), Vec::from_iter(1..=20));
        assert!(state.alarms.open().any(|(_, alarm)| alarm.trouble.what.ends_with(": 4980")));
        assert_eq!(follow(&mut state, [9_000].into_iter().chain(1..=5_000)), 1, "a costlier one opens, and none ends");
        follow(&mut state, 7..=7);
        assert_eq!(
            Vec::from_iter(state.alarms.open().map(|(_, alarm)| alarm.trouble.meter_of_finding())),
            [Some("m7")]
        );
    }

    #[test]
    fn acknowledging_makes_room_for_the_next_findings_up_to_a_limit() {
        let mut state = testing::cluster_of_three();
        for round in 1..=16 {
            follow(&mut state, 1..=400);
            assert_eq!(by_finding(&state.alarms).len(), OPEN_MAX.min(round * FIRST_BY_RANK));
            acknowledge_all(&mut state);
        }
    }
}
