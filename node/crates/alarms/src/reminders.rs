//! Sends a critical alarm again while nobody acknowledges it.

use std::collections::BTreeMap;
use std::time::Duration;

use base::clock::millis;
use plant_state::alarms::{AlarmChange, Severity};
use plant_state::{State, UnixMillis};

/// When each such alarm was sent last. A new leader counts from its first look.
#[derive(Debug, Default)]
pub struct Reminders {
    sent_at: BTreeMap<u64, UnixMillis>,
}

impl Reminders {
    /// The reminders that are due. There are none if `every` is zero.
    pub fn due(&mut self, state: &State, every: Duration, now: UnixMillis) -> Vec<AlarmChange> {
        let known = std::mem::take(&mut self.sent_at);
        if every.is_zero() || state.alarms.channels.is_empty() {
            return Vec::new();
        }
        let mut changes = Vec::new();
        for (number, alarm) in state.alarms.open() {
            let is_unattended = alarm.trouble.severity == Severity::Critical && alarm.acknowledged.is_none();
            if !is_unattended || !alarm.is_told || state.alarms.silenced_until(&alarm.trouble, now).is_some() {
                continue;
            }
            let sent_at = known.get(&number).copied().unwrap_or(now);
            let is_due = sent_at.plus(millis(every)) <= now;
            changes.extend(is_due.then_some(AlarmChange::Remind { number }));
            self.sent_at.insert(number, if is_due { now } else { sent_at });
        }
        changes
    }
}

#[cfg(test)]
mod tests {
    use plant_state::Entry;
    use plant_state::alarms::{EventKind, Silence, Trouble};
    use plant_state::level::FeatureLevel;
    use status::testing;

    use super::*;

    const EVERY: Duration = Duration::from_secs(60);

    fn change(state: &mut State, changes: Vec<AlarmChange>) {
        testing::applied(state, vec![Entry::ChangeAlarms { at: UnixMillis(1), term: None, changes }]);
    }

    #[test]
    fn only_a_critical_alarm_that_nobody_attends_to_is_sent_again_and_waits_once() {
        let mut state = State { level: FeatureLevel::NEWEST, ..testing::cluster_of_three() };
        let open = |code: &str, severity| AlarmChange::Open {
            trouble: Trouble { code: code.to_owned(), severity, ..testing::trouble() },
            is_told: true,
        };
        let silence = Silence {
            code: "silenced".to_owned(),
            selector: None,
            until: UnixMillis(u64::MAX),
            reason: String::new(),
            by: "li".to_owned(),
            made_at: UnixMillis(1),
        };
        let changes = vec![
            AlarmChange::AddChannel("webhook".to_owned()),
            open("unattended", Severity::Critical),
            open("acknowledged", Severity::Critical),
            open("silenced", Severity::Critical),
            open("minor", Severity::Warning),
            AlarmChange::Acknowledge { number: 2, by: "li".to_owned(), note: String::new() },
            AlarmChange::AddSilence(silence),
        ];
        change(&mut state, changes);
        let mut reminders = Reminders::default();
        for (second, is_due) in [(1, false), (60, false), (61, true), (120, false), (121, true)] {
            let due = reminders.due(&state, EVERY, UnixMillis(second * 1_000));
            assert_eq!(due, Vec::from_iter(is_due.then_some(AlarmChange::Remind { number: 1 })), "{second}");
            change(&mut state, due);
        }
        assert_eq!(state.alarms.events.values().filter(|event| event.kind == EventKind::Reminder).count(), 1);
        assert_eq!(reminders.due(&state, Duration::ZERO, UnixMillis(999_000)), []);
    }
}
