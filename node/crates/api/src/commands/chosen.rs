//! Which meters a batch is for: those that a selector names, or those of a list.

use std::collections::BTreeMap;

use api_messages::admin as api;
use message_codes::coded;
use metering_model::meter::MeterId;
use plant_state::State;
use plant_state::registry::Meter;
use tonic::Status;

use crate::names::find_meter;
use crate::selection;

/// Meters that a request may name one by one.
const LISTED_MAX: usize = lists::meter_names::NAMES_MAX;
/// Unknown names that an error tells.
const UNKNOWN_SHOWN: usize = 5;

/// By id; at least one.
pub fn meters<'a>(state: &'a State, asked: &api::SubmitBatchRequest) -> Result<Vec<&'a Meter>, Status> {
    match (asked.selector.trim().is_empty(), asked.meters.is_empty()) {
        (true, true) => Err(coded!(error::NoMetersNamed).invalid_argument()),
        (false, false) => Err(coded!(error::SelectorAndList { selector: asked.selector }).invalid_argument()),
        (false, true) => selected(state, &asked.selector),
        (true, false) => listed(state, &asked.meters),
    }
}

fn selected<'a>(state: &'a State, selector: &str) -> Result<Vec<&'a Meter>, Status> {
    let wanted = selection::selector(state, selector)?;
    let is_wanted = |meter: &&Meter| wanted.as_ref().is_some_and(|wanted| state.registry.is_selected(meter, wanted));
    let selected: Vec<&Meter> = state.registry.all_meters().filter(is_wanted).collect();
    if selected.is_empty() {
        return Err(coded!(error::SelectsNothing { selector }).not_found());
    }
    Ok(selected)
}

/// A name that is unknown is refused, so that nobody believes that its meter was asked.
fn listed<'a>(state: &'a State, names: &[String]) -> Result<Vec<&'a Meter>, Status> {
    if names.len() > LISTED_MAX {
        return Err(coded!(error::ListTooLong { listed: names.len(), most: LISTED_MAX }).invalid_argument());
    }
    let (mut meters, mut unknown) = (BTreeMap::<MeterId, &Meter>::new(), Vec::new());
    for name in names {
        match find_meter(state, name) {
            Ok(meter) => drop(meters.insert(meter.id, meter)),
            Err(_) => unknown.push(name.as_str()),
        }
    }
    if unknown.is_empty() {
        return Ok(meters.into_values().collect());
    }
    let more = if unknown.len() > UNKNOWN_SHOWN { " .." } else { "" };
    let shown = unknown.iter().take(UNKNOWN_SHOWN).copied().collect::<Vec<_>>().join(", ");
    Err(coded!(error::MetersUnknown { unknown: unknown.len(), listed: names.len(), names: shown + more }).not_found())
}

#[cfg(test)]
mod tests {
    use status::testing;

    use super::*;

    fn chosen(selector: &str, names: &[&str]) -> Result<Vec<u64>, String> {
        let state = testing::cluster_of_three();
        let meters_named = names.iter().map(|name| (*name).to_owned()).collect();
        let asked =
            api::SubmitBatchRequest { selector: selector.to_owned(), meters: meters_named, ..Default::default() };
        let found = meters(&state, &asked).map_err(|status| status.message().to_owned())?;
        Ok(found.iter().map(|meter| meter.id.0).collect())
    }

    #[test]
    fn meters_are_chosen_by_selector_or_by_list_each_once() {
        assert_eq!(chosen("line=l1", &[]), Ok(vec![1, 2]));
        assert_eq!(chosen("", &["m3", "m1", "#3"]), Ok(vec![1, 3]));
    }

    #[test]
    fn a_list_with_an_unknown_meter_is_refused_with_its_name() {
        assert_eq!(chosen("", &["m1", "m8", "m9"]), Err("2 of 3 listed meters do not exist: m8, m9".to_owned()));
        let many = vec!["x"; LISTED_MAX + 1];
        assert!(chosen("", &many).is_err_and(|text| text.contains("at most 10000")));
        assert!(chosen("", &["a", "b", "c", "d", "e", "f"]).is_err_and(|text| text.ends_with("e ..")));
    }

    #[test]
    fn no_meters_or_two_ways_to_name_them_are_refused() {
        assert!(chosen("", &[]).is_err_and(|text| text.contains("name=* for all")));
        assert!(chosen("name=*", &["m1"]).is_err_and(|text| text.contains("send one of them")));
    }
}
