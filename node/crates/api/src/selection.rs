//! Which meters or lines a request is about: `station=S1,building=12*`.
//!
//! A label that no line and no meter has is refused: it is mostly a typing error, and would select nothing without a word.

use std::collections::BTreeSet;

use api_messages::admin as api;
use imports::fields;
use message_codes::Message;
use message_codes::coded;
use plant_state::State;
use plant_state::plant::Selector;
use plant_state::registry::PLACES;
use reading_store::MeterCondition;
use tonic::Status;

use super::errors::{database_error, not_found};
use super::names::{find_line, find_meter, id_of};
use super::{Admin, run_blocking};

/// Labels that an error names, at most.
const LABELS_SHOWN: usize = 20;

/// For meters; `None` where `text` is empty.
pub fn selector(state: &State, text: &str) -> Result<Option<Selector>, Status> {
    let selector = fields::selector(text).map_err(Message::invalid_argument)?;
    selector.as_ref().map_or(Ok(()), |selector| check_names(state, selector))?;
    Ok(selector)
}

/// For lines; `None` where `text` is empty.
pub fn line_selector(state: &State, text: &str) -> Result<Option<Selector>, Status> {
    let selector = selector(state, text)?;
    let is_of_meters = |name: &&str| matches!(*name, "profile" | "dialect");
    if let Some(name) = selector.iter().flat_map(Selector::names).find(is_of_meters) {
        return Err(coded!(error::SelectorNotForLines { field: name }).invalid_argument());
    }
    Ok(selector)
}

/// Every name has to be a field of a meter, a place, or a label that something has.
pub fn check_names(state: &State, selector: &Selector) -> Result<(), Status> {
    let is_known =
        |name: &&str| Selector::METER_FIELDS.contains(name) || PLACES.contains(name) || has_label(state, name);
    let Some(unknown) = selector.names().find(|name| !is_known(name)) else { return Ok(()) };
    let known: Vec<_> =
        Selector::METER_FIELDS.into_iter().chain(PLACES).map(str::to_owned).chain(other_labels(state)).collect();
    Err(coded!(error::LabelUnknown { label: unknown, labels: known.join(", ") }).invalid_argument())
}

pub fn has_label(state: &State, name: &str) -> bool {
    state.registry.lines.values().any(|line| line.spec.labels.contains_key(name))
        || state.registry.meters.values().any(|meter| meter.labels.get(name).is_some())
}

pub fn other_labels(state: &State) -> Vec<String> {
    let lines = state.registry.lines.values().flat_map(|line| line.spec.labels.keys()).map(String::as_str);
    let meters = state.registry.meters.values().flat_map(|meter| meter.labels.iter().map(|(name, _)| name));
    let labels: BTreeSet<&str> = lines.chain(meters).filter(|name| !PLACES.contains(name)).collect();
    labels.into_iter().take(LABELS_SHOWN).map(str::to_owned).collect()
}

/// What a question about the past says of its meters. What is empty does not matter.
#[derive(Debug, Clone, Default)]
pub struct AskedMeters {
    names: Vec<String>,
    line: String,
    selector: String,
}

impl AskedMeters {
    pub fn new(meter: &str, selector: &str) -> Self {
        let names = Some(meter.to_owned()).filter(|name| !name.is_empty()).into_iter().collect();
        Self { names, line: String::new(), selector: selector.to_owned() }
    }

    pub fn named(name: &str) -> Self {
        Self { names: vec![name.to_owned()], ..Self::default() }
    }
}

impl From<&api::ListReadingsRequest> for AskedMeters {
    fn from(request: &api::ListReadingsRequest) -> Self {
        Self::new(&request.meter, &request.selector)
    }
}

impl From<&api::ExportReadingsRequest> for AskedMeters {
    fn from(request: &api::ExportReadingsRequest) -> Self {
        Self { names: request.meters.clone(), line: request.line.clone(), selector: request.selector.clone() }
    }
}

impl Admin {
    /// The conditions on meters that `selector` says, and those of the caller's area.
    pub(super) fn conditions(&self, selector: Option<&Selector>) -> Vec<MeterCondition> {
        selector.into_iter().chain(self.area()).flat_map(MeterCondition::all_of).collect()
    }

    /// The ids of the meters that a question about the past is about, also of removed ones; `None`: all.
    pub(super) async fn asked_meters(&self, state: &State, asked: &AskedMeters) -> Result<Option<Vec<u64>>, Status> {
        self.check_selector_hides_tenants(&asked.selector)?;
        let mut meters: Option<BTreeSet<u64>> = None;
        if !asked.names.is_empty() {
            let mut named = BTreeSet::new();
            let inside = match self.area() {
                Some(area) => Some(self.meters_ever_selected(state, area).await?),
                None => None,
            };
            for name in &asked.names {
                let found = self.meters_ever_named(state, name).await?;
                if inside.as_ref().is_some_and(|inside| inside.is_disjoint(&found)) {
                    return Err(not_found("meter", name));
                }
                named.extend(found);
            }
            meters = Some(named);
        }
        let selector = selector(state, &asked.selector)?;
        let mut terms: Vec<_> = selector
            .iter()
            .chain(self.area())
            .flat_map(Selector::terms)
            .map(|(n, v)| (n.to_owned(), v.to_owned()))
            .collect();
        if !asked.line.is_empty() {
            let line = find_line(state, &asked.line).map_or(asked.line.clone(), |line| line.spec.name.clone());
            self.check_value(state, "line", &line).await?;
            terms.push(("line".to_owned(), line));
        }
        if !terms.is_empty() {
            let selected = self.meters_ever_selected(state, &Selector::from_iter(terms)).await?;
            meters = Some(meters.map_or_else(|| selected.clone(), |named| &named & &selected));
        }
        Ok(meters.map(|meters| meters.into_iter().collect()))
    }

    pub(super) async fn meters_ever_named(&self, state: &State, name: &str) -> Result<BTreeSet<u64>, Status> {
        let registered = find_meter(state, name).ok().map(|meter| meter.id.0).or_else(|| id_of(name));
        let mut meters: BTreeSet<u64> = registered.into_iter().collect();
        meters.extend(self.reader.meters_named(name).await.map_err(database_error)?);
        if meters.is_empty() { Err(not_found("meter", name)) } else { Ok(meters) }
    }

    async fn meters_ever_selected(&self, state: &State, selector: &Selector) -> Result<BTreeSet<u64>, Status> {
        let (admin, copy, wanted) = (self.clone(), state.clone(), selector.clone());
        let mut meters: BTreeSet<u64> = run_blocking(move || {
            Ok(admin.place_index(&copy).selected(&copy.registry, &wanted).map(|meter| meter.id.0).collect())
        })
        .await?;
        let conditions = MeterCondition::all_of(selector);
        meters.extend(self.reader.meters_selected(&conditions).await.map_err(database_error)?);
        Ok(meters)
    }

    /// Refuses a value that no meter and no line has or had: it is mostly a typing error, and would find nothing without a word.
    pub(super) async fn check_value(&self, state: &State, field: &str, value: &str) -> Result<(), Status> {
        let selector = Selector::from_iter([(field.to_owned(), value.to_owned())]);
        let (copy, is_of_lines) = (state.clone(), field != "name");
        let is_registered = run_blocking(move || {
            let registry = &copy.registry;
            let is_line = is_of_lines && registry.lines.values().any(|line| line.is_selected_by(&selector));
            Ok(is_line || registry.meters.values().any(|meter| registry.is_selected(meter, &selector)))
        })
        .await?;
        let condition = MeterCondition::new(field, value);
        if is_registered || self.ledger.is_known(&condition).await.map_err(database_error)? {
            return Ok(());
        }
        Err(match field {
            "name" => not_found("meter", value),
            "line" => not_found("line", value),
            label => coded!(error::LabelValueUnknown { label, value }).not_found(),
        })
    }
}

#[cfg(test)]
mod tests {
    use status::testing;

    use super::*;

    #[test]
    fn a_label_that_nothing_has_is_refused_with_the_known_ones() {
        let state = testing::cluster_of_three();
        for good in ["", "name=*", "region=north", "line=l1,dialect=mbus"] {
            assert!(selector(&state, good).is_ok(), "{good} was refused");
        }
        let refused = selector(&state, "station=S1,regoin=north").expect_err("there is no such label");
        assert!(refused.message().contains("\"regoin\": select by name, line"), "{refused}");
        assert!(selector(&state, "station").is_err());
    }

    #[test]
    fn lines_are_not_selected_by_what_only_meters_have() {
        let state = testing::cluster_of_three();
        assert!(line_selector(&state, "name=l1").is_ok());
        assert!(line_selector(&state, "profile=x").is_err_and(|error| error.message().contains("profile")));
    }
}
