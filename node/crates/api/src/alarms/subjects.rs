//! What alarm rules can name: the present quantities, and the points in the profiles of the registered devices.

use std::collections::BTreeSet;

use api_messages::admin as api;
use heat::limits::{Subject, factor};
use message_codes::coded;
use message_codes::{Message, escaped};
use meter_protocols::profile::Catalogue;
use metering_model::meter::PointDescription;
use plant_state::plant::Selector;
use plant_state::registry::Registry;

/// The named points of the meters that `selector` names, each description once, by name.
pub(super) fn points(
    registry: &Registry,
    selector: Option<&Selector>,
    catalogue: &Catalogue,
) -> BTreeSet<PointDescription> {
    let meters = registry.all_meters().filter(|meter| catalogue.has_points(meter.profile.as_deref()));
    let selected = meters.filter(|meter| selector.is_none_or(|selector| registry.is_selected(meter, selector)));
    let profiles = BTreeSet::from_iter(selected.filter_map(|meter| meter.profile.as_deref()));
    let entries = profiles.into_iter().filter_map(|name| catalogue.named(name));
    entries.flat_map(|entry| entry.model.points()).cloned().collect()
}

/// The quantities, and then the first of `points` of each name.
pub(super) fn listed(points: BTreeSet<PointDescription>) -> Vec<api::AlarmRuleQuantity> {
    let quantities = Subject::quantities().map(|quantity| api::AlarmRuleQuantity {
        name: quantity.name.to_owned(),
        unit: quantity.measure.shown.symbol.to_owned(),
        ..Default::default()
    });
    let points = points.into_iter().map(|PointDescription { name, unit, states }| api::AlarmRuleQuantity {
        name,
        unit,
        is_point: true,
        states: states.into_iter().flatten().collect(),
    });
    let mut listed = Vec::from_iter(quantities.chain(points));
    listed.dedup_by(|later, earlier| later.name == earlier.name);
    listed
}

/// The subject of a rule on `name`, for meters that have these `points`. `state` is empty for a rule with a limit.
pub(super) fn named(name: &str, state: &str, points: BTreeSet<PointDescription>) -> Result<Subject, Message> {
    let namesakes = Vec::from_iter(points.iter().filter(|point| point.name == name));
    let is_quantity = Subject::quantities().any(|quantity| quantity.name == name);
    if namesakes.is_empty() && !is_quantity {
        let quantities = Vec::from_iter(listed(points).into_iter().map(|quantity| quantity.name)).join(", ");
        return Err(coded!(error::QuantityNotPresent { quantity: escaped(name), quantities }));
    }
    // A quantity gets the empty description: like a point without states, it needs a limit.
    let first = namesakes.first().copied().cloned().unwrap_or_default();
    if let Some(states) = &first.states
        && !has_state(&first, state)
    {
        return Err(coded!(error::RuleNeedsState { point: name, states: states.join(", ") }));
    }
    if first.states.is_none() && !state.is_empty() {
        return Err(coded!(error::RuleNeedsLimit { quantity: name }));
    }
    if let Some(other) = namesakes.into_iter().find(|point| !fits_rule(point, state, &first.unit)) {
        return Err(coded!(error::PointDiffers {
            point: name,
            one: unit_or_states(&first),
            other: unit_or_states(other)
        }));
    }
    Ok(Subject::new(name, &first.unit, state))
}

fn has_state(point: &PointDescription, state: &str) -> bool {
    point.states.iter().flatten().any(|word| word == state)
}

/// Whether a rule on `state` can judge `point`. If `state` is empty, the rule has a limit in `unit`.
fn fits_rule(point: &PointDescription, state: &str, unit: &str) -> bool {
    match point.states {
        Some(_) => has_state(point, state),
        None => state.is_empty() && factor(&point.unit, unit).is_some(),
    }
}

/// What an error says of `point` to tell it from another of its name, such as `bar` or `off/on`.
fn unit_or_states(point: &PointDescription) -> String {
    point.states.as_ref().map_or_else(|| point.unit.clone(), |states| states.join("/"))
}
