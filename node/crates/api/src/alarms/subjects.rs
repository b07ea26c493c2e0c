//! What alarm rules can name: the present quantities, and the points in the profiles of the registered devices.

use std::collections::BTreeSet;

use heat::limits::{Subject, factor};
use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::{Message, escaped};
use protocol::meter::PointDescription;
use protocol::profile::Catalogue;
use raft_store::state::plant::Selector;
use raft_store::state::registry::Registry;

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
    let alike = Vec::from_iter(points.iter().filter(|point| point.name == name));
    let is_quantity = Subject::quantities().any(|quantity| quantity.name == name);
    let first = match alike.first() {
        Some(first) => (*first).clone(),
        None if is_quantity => PointDescription::default(),
        None => {
            let quantities = Vec::from_iter(listed(points).into_iter().map(|it| it.name)).join(", ");
            return Err(coded!(error::QuantityNotPresent { quantity: escaped(name), quantities }));
        }
    };
    let has_state = |point: &PointDescription| point.states.iter().flatten().any(|word| word == state);
    match &first.states {
        Some(states) if !has_state(&first) => {
            return Err(coded!(error::RuleNeedsState { point: name, states: states.join(", ") }));
        }
        None if !state.is_empty() => return Err(coded!(error::RuleNeedsLimit { quantity: name })),
        _ => {}
    }
    let fits = |point: &PointDescription| match point.states {
        Some(_) => has_state(point),
        None => state.is_empty() && factor(&point.unit, &first.unit).is_some(),
    };
    if let Some(other) = alike.into_iter().find(|point| !fits(point)) {
        let kind =
            |point: &PointDescription| point.states.as_ref().map_or_else(|| point.unit.clone(), |it| it.join("/"));
        return Err(coded!(error::PointDiffers { point: name, one: kind(&first), other: kind(other) }));
    }
    Ok(Subject::new(name, &first.unit, state))
}
