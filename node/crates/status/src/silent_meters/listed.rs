//! The silent meters one by one. All meters of a plant may be silent, so they share their texts.

use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use api_messages::admin as api;
use api_messages::admin::Silence;
use api_messages::peer::SilentMeter;
use metering_model::meter::{LineId, MeterId};
use plant_state::State;
use plant_state::registry::Meter;

use super::{LinesByHost, NodeReply, UnservedLine, by_cause, cause_of_unserved, largest_first, texts};
use crate::names::line_name;

#[derive(Debug, Clone)]
pub struct ListedMeter {
    pub meter: Arc<Meter>,
    /// Unix ms; 0: not known.
    pub since: u64,
    pub why: Arc<SilenceCause>,
}

/// What meters have in common that are silent on one line for one reason.
#[derive(Debug, Default)]
pub struct SilenceCause {
    pub line: String,
    pub reason: String,
    /// Of the cause under which they are counted.
    pub code: String,
    pub subject: String,
}

impl ListedMeter {
    /// The names of its line and of itself: the order of a list.
    pub fn names(&self) -> (&str, &str) {
        (&self.why.line, &self.meter.name)
    }

    pub fn message(&self, state: &State) -> api::SilentMeter {
        let labels = state.registry.labels(&self.meter);
        api::SilentMeter {
            meter: self.meter.name.clone(),
            line: self.why.line.clone(),
            labels: labels.map(|(name, value)| (name.to_owned(), value.to_owned())).collect(),
            reason: self.why.reason.clone(),
            since: self.since,
            code: self.why.code.clone(),
            subject: self.why.subject.clone(),
        }
    }
}

/// Each with the cause that [`super::causes`] counts it under. Meters that their nodes only count are left out.
pub fn list(
    state: &State,
    lines_by_host: &LinesByHost,
    replies: &[NodeReply],
    unserved: &[UnservedLine],
) -> Vec<ListedMeter> {
    let mut without_owner = BTreeMap::<_, Vec<_>>::new();
    for line in unserved {
        let meters = state.registry.meters_of(line.line).filter(|meter| meter.enabled);
        let silent = |meter: &Meter| SilentMeter {
            meter: meter.id.0,
            reason: meter_protocols::MissReason::NoOwner.name().to_owned(),
            since: line.since,
        };
        without_owner.entry(cause_of_unserved(line)).or_default().extend(meters.map(silent));
    }
    let mut groups = by_cause(state, lines_by_host, replies, unserved);
    for (cause, meters) in &without_owner {
        groups.entry(cause.clone()).or_default().listed.extend(meters);
    }
    let mut meters = Vec::with_capacity(groups.values().map(|group| group.listed.len()).sum());
    for (cause, group) in largest_first(groups) {
        let Silence { code, subject, .. } = texts::message(state, &cause, &group);
        let mut shared = HashMap::<(LineId, &str), Arc<SilenceCause>>::new();
        for SilentMeter { meter, reason, since } in group.listed {
            // It may have been removed a moment ago.
            let Some(meter) = state.registry.meters.get(&MeterId(*meter)) else { continue };
            let why = shared.entry((meter.line, reason)).or_insert_with(|| {
                let line = line_name(state, meter.line);
                Arc::new(SilenceCause { line, reason: reason.clone(), code: code.clone(), subject: subject.clone() })
            });
            meters.push(ListedMeter { meter: Arc::clone(meter), since: *since, why: Arc::clone(why) });
        }
    }
    meters.sort_by(|a, b| a.names().cmp(&b.names()));
    meters
}

#[cfg(any(test, feature = "testing"))]
impl ListedMeter {
    pub fn sample(state: &State, name: &str, since: u64, code: &str) -> Self {
        let meter = state.registry.meter_named(name).expect("the meter exists");
        let why = SilenceCause { line: line_name(state, meter.line), code: code.to_owned(), ..SilenceCause::default() };
        Self { meter: Arc::new(meter.clone()), since, why: Arc::new(why) }
    }
}
