//! Since when a line is down. Its owner only knows that from the time at which it got the line; the line's alarm knows the rest.

use std::collections::BTreeMap;

use api_messages::peer::HeldLine;
use metering_model::meter::LineId;
use plant_state::State;

use super::{gateway_host, is_down};

/// Dates back the lines that are down and have never answered their present owner.
pub fn date_back(state: &State, lines: &mut [HeldLine]) {
    let alarms = state.alarms.open().map(|(_, alarm)| &alarm.trouble);
    let since: BTreeMap<(&str, &str), u64> = alarms
        .filter_map(|trouble| Some(((trouble.code.as_str(), trouble.thing.values().next()?.as_str()), trouble.since.0)))
        .collect();
    for held in lines.iter_mut().filter(|held| is_down(held)) {
        let Some(line) = state.registry.lines.get(&LineId(held.line)) else { continue };
        let causes = [("line-silent", Some(line.spec.name.as_str())), ("gateway-silent", gateway_host(line))];
        let known = causes.into_iter().filter_map(|(code, thing)| since.get(&(code, thing?))).min();
        if let Some((known, condition)) = known.zip(held.condition.as_mut().filter(|it| it.answered_at == 0)) {
            let of_meters = held.meters.iter_mut().map(|meter| &mut meter.since);
            for since in [&mut condition.since, &mut held.silent_since].into_iter().chain(of_meters) {
                *since = if *since == 0 { *known } else { *known.min(since) };
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use api_messages::admin::LineCondition;
    use api_messages::admin::line_condition::State as LineState;
    use plant_state::alarms::{AlarmChange, Trouble};
    use plant_state::{Entry, UnixMillis};

    use super::*;
    use crate::testing;
    use crate::testing::trouble;

    #[test]
    fn a_dead_line_is_down_since_its_alarm_began_unless_it_has_answered_its_new_owner() {
        let mut state = testing::cluster_of_three();
        let thing = [("line".to_owned(), "l1".to_owned())].into();
        let trouble = Trouble { code: "line-silent".to_owned(), thing, since: UnixMillis(12), ..trouble() };
        let changes = vec![AlarmChange::Open { trouble, is_told: true }];
        testing::applied(&mut state, vec![Entry::ChangeAlarms { at: UnixMillis(15), term: None, changes }]);
        let mut lines = [(1, 0), (1, 20), (2, 0)].map(|(line, answered_at)| {
            let condition =
                LineCondition { state: LineState::Down.into(), since: 21, answered_at, ..Default::default() };
            HeldLine { line, condition: Some(condition), silent_since: 22, meters: Vec::new() }
        });
        date_back(&state, &mut lines);
        let since = lines.map(|held| (held.condition.unwrap_or_default().since, held.silent_since));
        assert_eq!(since, [(12, 12), (21, 22), (21, 22)]);
    }
}
