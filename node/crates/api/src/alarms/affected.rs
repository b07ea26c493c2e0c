//! Which meters an alarm is about, where it is not about all meters of its lines. An alarm keeps only their number and one name, so
//! the meters that are silent now tell the rest.

use std::sync::Arc;

use message_codes::{cause, problem};
use plant_state::alarms::{Alarm, Trouble};
use plant_state::registry::{BUILDING_LABELS, Meter, Registry};
use security::caller::Caller;
use status::silent_meters::ListedMeter;
use tonic::Status;

use crate::Admin;

/// The alarms that are about the silent meters with one cause.
const OF_CAUSE: [&str; 2] = [cause::MetersSilent::CODE, cause::ModelUndecodable::CODE];
/// The alarms of a radio source, which may serve a whole town. They are about those of its meters that are silent.
const OF_SOURCE: [&str; 5] = [
    problem::RadioGatewaySilent::CODE,
    problem::RadioGatewaysSilent::CODE,
    problem::RadioMessagesUnreadable::CODE,
    problem::RadioMetersUnread::CODE,
    problem::RadioMetersUnreadable::CODE,
];

/// The silent meters of the whole plant, each with the cause under which the alarms count it.
#[derive(Debug, Default)]
pub struct Affected(Arc<Vec<ListedMeter>>);

impl Admin {
    /// Asks the nodes for their silent meters, if an open alarm is about some.
    pub(crate) async fn affected(&self) -> Result<Affected, Status> {
        let state = self.cluster.state().state;
        if !state.alarms.open().any(|(_, alarm)| is_of_silent_meters(&alarm.trouble)) {
            return Ok(Affected::default());
        }
        // Within an area the same meters may be counted under another cause.
        self.for_caller(Caller::default()).all_silent_meters().await.map(Affected)
    }
}

fn is_of_silent_meters(trouble: &Trouble) -> bool {
    OF_CAUSE.contains(&trouble.code.as_str()) || OF_SOURCE.contains(&trouble.code.as_str())
}

/// Whether `silent` is one of the meters that `trouble` is about.
fn counts(trouble: &Trouble, silent: &ListedMeter) -> bool {
    let fits = |name: &str, value: &str| trouble.parameters.get(name).is_some_and(|own| own == value);
    match trouble.code.as_str() {
        cause::MetersSilent::CODE => silent.why.code == trouble.code && fits("reason", &silent.why.reason),
        cause::ModelUndecodable::CODE => {
            silent.why.code == trouble.code && fits("profile", silent.meter.profile.as_deref().unwrap_or_default())
        }
        _ => fits("line", &silent.why.line),
    }
}

impl Affected {
    /// Whether `alarm` is about a meter of `registry` that `is_own`. `None`: it is not an alarm about single meters or a building.
    pub fn has_one(&self, registry: &Registry, alarm: &Alarm, is_own: impl Fn(&Meter) -> bool) -> Option<bool> {
        let trouble = &alarm.trouble;
        if trouble.code == cause::BuildingSilent::CODE {
            let named = |label: &str| trouble.thing.get(label).map_or("", String::as_str);
            let has_label =
                |meter: &Meter, label: &str| registry.label(meter, label).unwrap_or_default() == named(label);
            let mut own = trouble.lines.iter().flat_map(|line| registry.meters_of(*line)).filter(|meter| is_own(meter));
            return Some(own.any(|meter| BUILDING_LABELS.iter().all(|label| has_label(meter, label))));
        }
        if !is_of_silent_meters(trouble) {
            return None;
        }
        let names_own =
            trouble.parameters.get("meter").and_then(|name| registry.meter_named(name)).is_some_and(&is_own);
        if alarm.end.is_some() {
            return Some(names_own);
        }
        let is_counted =
            |silent: &ListedMeter| counts(trouble, silent) && registry.meter(silent.meter.id).is_some_and(&is_own);
        // A meter that pushes may have given no reading before a slot is missed.
        Some(self.0.iter().any(is_counted) || names_own && OF_SOURCE.contains(&trouble.code.as_str()))
    }
}

#[cfg(test)]
mod tests {
    use metering_model::meter::LineId;
    use plant_state::alarms::{End, Severity};
    use plant_state::registry::MeterSpec;
    use plant_state::{Entry, UnixMillis};
    use status::testing;

    use super::*;

    fn alarm(code: &str, parameters: &[(&str, &str)]) -> Alarm {
        let thing = parameters.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned()));
        let trouble = Trouble {
            code: code.to_owned(),
            thing: thing.clone().collect(),
            severity: Severity::Critical,
            parameters: thing.collect(),
            what: String::new(),
            remedy: String::new(),
            since: UnixMillis(1),
            lines: vec![LineId(1)],
            place: Default::default(),
        };
        Alarm { trouble, opened_at: UnixMillis(1), end: None, acknowledged: None, is_told: true }
    }

    /// The meters that `alarm` is about while m2 does not answer. It shares line l1 with m1, which is in another building.
    fn meters_of(alarm: &Alarm) -> Vec<&'static str> {
        let mut state = testing::cluster_of_three();
        let placed = |name: &str| MeterSpec {
            labels: [("building".to_owned(), format!("of {name}"))].into(),
            ..state.registry.meter_spec(name).expect("a meter")
        };
        let meters = vec![placed("m1"), placed("m2")];
        testing::applied(&mut state, vec![Entry::ImportMeters { at: UnixMillis(9), meters }]);
        let mut silent = ListedMeter::sample(&state, "m2", 0, "");
        let why = Arc::get_mut(&mut silent.why).expect("it is not shared");
        [why.line, why.reason, why.code] = ["l1", "no-answer", "meters-silent"].map(str::to_owned);
        let affected = Affected(Arc::new(vec![silent]));
        let is_about =
            |name: &&str| affected.has_one(&state.registry, alarm, |meter| *meter.name == **name) == Some(true);
        ["m1", "m2", "m3"].into_iter().filter(is_about).collect()
    }

    #[test]
    fn an_alarm_about_some_meters_is_not_about_the_others_on_their_line() {
        let silent = alarm("meters-silent", &[("reason", "no-answer"), ("meter", "m3")]);
        assert_eq!(meters_of(&silent), ["m2"], "m3 has answered again");
        let end = Some(End { at: UnixMillis(2), part_of: String::new() });
        assert_eq!(meters_of(&Alarm { end, ..silent }), ["m3"]);
        assert!(meters_of(&alarm("meters-silent", &[("reason", "wrong-meter")])).is_empty());
        assert!(meters_of(&alarm("model-undecodable", &[("profile", "")])).is_empty());
        assert_eq!(meters_of(&alarm("building-silent", &[("building", "of m1")])), ["m1"]);
        assert_eq!(meters_of(&alarm("radio-gateway-silent", &[("line", "l1")])), ["m2"]);
        assert!(meters_of(&alarm("radio-gateway-silent", &[("line", "l2")])).is_empty());
    }
}
