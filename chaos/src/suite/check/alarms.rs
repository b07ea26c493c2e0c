//! The alarms of rules, against those that the table `reading` gives.

use std::collections::BTreeMap;

use super::{Evidence, Findings};
use crate::suite::alarm_rules::{RULES, Rule};
use crate::suite::history::{History, Ms};

/// An alarm that has to be open. The times of a place's alarm depend on the order in which readings arrive, and are not judged.
struct Expected {
    subject: String,
    since_and_opened_at: Option<(Ms, Ms)>,
}

pub fn check(evidence: &Evidence, findings: &mut Findings) {
    compare(evidence.history, findings);
}

pub fn compare(history: &History, findings: &mut Findings) {
    let Some(alarms) = &history.rule_alarms else { return };
    let at = history.span.to;
    for rule in &RULES {
        let name = rule.name;
        let mut open = Vec::from_iter(alarms.iter().filter(|alarm| alarm.rule == name));
        for Expected { subject, since_and_opened_at } in expected(history, rule) {
            let alarm = open.iter().position(|alarm| alarm.subject == subject).map(|found| open.swap_remove(found));
            findings.expect(alarm.is_some(), at, || format!("{subject} breaks the rule {name}, and has no alarm"));
            let Some(alarm) = alarm else { continue };
            findings.expect(alarm.is_notified, at, || format!("the alarm of {subject} for {name} was not notified"));
            let found = (alarm.since, alarm.opened_at);
            findings.expect(since_and_opened_at.is_none_or(|times| times == found), at, || {
                format!(
                    "the alarm of {subject} for {name} has the times {found:?}, its readings {since_and_opened_at:?}"
                )
            });
        }
        for alarm in open {
            findings.violation(at, format!("{} has an alarm for {name} that its readings do not give", alarm.subject));
        }
    }
}

fn expected(history: &History, rule: &Rule) -> Vec<Expected> {
    let mut series: BTreeMap<&str, Vec<(Ms, i64)>> = BTreeMap::new();
    for row in history.tables.rows.iter().filter(|row| row.meter.starts_with(rule.meters)) {
        series.entry(&row.meter).or_default().extend((rule.value)(&row.values).map(|value| (row.slot_ms, value)));
    }
    let breaking = series.into_iter().filter_map(|(meter, values)| {
        Some(Expected { subject: format!("meter {meter}"), since_and_opened_at: Some(open_alarm(rule, values)?) })
    });
    let breaking = Vec::from_iter(breaking);
    match rule.place {
        Some(place) if !breaking.is_empty() => vec![Expected { subject: place.to_owned(), since_and_opened_at: None }],
        _ => breaking,
    }
}

/// The first run since the last reading that cleared which lasts for the duration: its first reading, and the one that completes it.
fn open_alarm(rule: &Rule, mut values: Vec<(Ms, i64)>) -> Option<(Ms, Ms)> {
    values.sort_unstable();
    let since_clearing = values.rsplit(|(_, value)| (rule.clears)(*value)).next()?;
    since_clearing.split(|(_, value)| !(rule.breaks)(*value)).find_map(|run| {
        let (since, _) = run.first()?;
        run.iter().find(|(at, _)| at - since >= rule.duration).map(|(at, _)| (*since, *at))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::judge::database::Row;
    use crate::ledger::Values;
    use crate::suite::history::RuleAlarm;

    #[test]
    fn an_alarm_that_is_missing_doubled_restarted_or_not_notified_is_a_violation() {
        let mut history = History::default();
        for (second, flow) in [(0, 9_000), (10, 0), (20, 9_000), (30, 9_000), (40, 9_000), (50, 1_500)] {
            let values = Values { flow_millilitre_per_hour: Some(flow), ..Values::default() };
            history.tables.rows.push(Row { meter: "m1".to_owned(), slot_ms: second * 1_000, values, ..Row::default() });
        }
        let mut violations = |alarms: &[&RuleAlarm]| {
            history.rule_alarms = Some(alarms.iter().copied().cloned().collect());
            let mut findings = Findings::default();
            compare(&history, &mut findings);
            findings.violations.len()
        };
        let subject = "meter m1".to_owned();
        let right =
            RuleAlarm { rule: "flowing".to_owned(), subject, since: 20_000, opened_at: 40_000, is_notified: true };
        assert_eq!(violations(&[&right]), 0);
        assert_eq!(violations(&[]), 1);
        assert_eq!(violations(&[&right, &right]), 1);
        assert_eq!(violations(&[&RuleAlarm { since: 30_000, ..right.clone() }]), 1);
        assert_eq!(violations(&[&RuleAlarm { is_notified: false, ..right.clone() }]), 1);
    }
}
