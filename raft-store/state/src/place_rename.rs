//! Renames a place wherever the state names it: in lines, meters, alarms and selectors.

use message_codes::coded;
use metering_model::labels::PLACES;
use metering_model::meter::{LineId, MeterId};
use metering_model::place::{Place, Rename};

use super::alarms::Trouble;
use super::inventory::InventoryChange;
use super::membership::Labels;
use super::plant::Selector;
use super::registry::{Line, Meter, MeterPlaces, Registry};
use super::{Refused, Reply, State, UnixMillis};

/// A selector in the state, and what it belongs to.
#[derive(Debug)]
pub struct SelectorUse<'a> {
    /// The kind of its object, such as `alarm rule`.
    pub kind: &'static str,
    /// The name of its object.
    pub name: String,
    /// The selector.
    pub selector: &'a mut Selector,
}

impl State {
    /// Calls `visit` with every selector that goes on selecting.
    pub fn visit_selectors(&mut self, mut visit: impl FnMut(SelectorUse<'_>)) {
        let mut offer = |kind, name: &dyn ToString, selector: Option<&mut Selector>| {
            if let Some(selector) = selector {
                visit(SelectorUse { kind, name: name.to_string(), selector });
            }
        };
        change_each(&mut self.plant.policies, |name, policy| {
            offer("schedule policy", name, Some(&mut policy.selector));
        });
        change_each(&mut self.alarm_rules.all, |name, rule| offer("alarm rule", name, rule.selector.as_mut()));
        change_each(&mut self.alarms.silences, |number, silence| offer("silence", number, silence.selector.as_mut()));
        change_each(&mut self.access.users, |name, user| offer("user", name, user.area.as_mut()));
        change_each(&mut self.outlets.all, |name, outlet| offer("outlet", name, outlet.settings.selector.as_mut()));
    }

    /// Renames a place, gives each of `selectors` its new wording, and notes the change of the database in the journal: all or none.
    pub(super) fn rename_place(
        &mut self,
        at: UnixMillis,
        rename: &Rename,
        selectors: &[(Selector, Selector)],
        journal: Option<&InventoryChange>,
    ) -> Result<Reply, Refused> {
        let mut next = self.clone();
        let meters = next.registry.rename_place(rename)?;
        next.visit_selectors(|used| {
            if let Some((_, after)) = selectors.iter().find(|(before, _)| before == used.selector) {
                used.selector.clone_from(after);
            }
        });
        change_each(&mut next.alarms.alarms, |_, alarm| alarm.trouble.rename_place(rename));
        change_each(&mut next.alarms.events, |_, event| event.alarm.trouble.rename_place(rename));
        if let Some(change) = journal {
            next.change_inventory(change)?;
        }
        let count = u32::try_from(meters.len()).unwrap_or(u32::MAX);
        next.update_duties(at, self, meters);
        *self = next;
        Ok(Reply::Applied(count))
    }
}

/// Changes the values of `map`. One that stays equal is not written, so that the map goes on sharing it with earlier states.
fn change_each<K: Ord + Clone, V: Clone + PartialEq>(map: &mut imbl::OrdMap<K, V>, mut change: impl FnMut(&K, &mut V)) {
    for (key, value) in &map.clone() {
        let mut changed = value.clone();
        change(key, &mut changed);
        if changed != *value {
            map.insert(key.clone(), changed);
        }
    }
}

impl Registry {
    /// Gives the meters of a place their new path, and leaves every other meter where it is. Returns the meters of the place.
    fn rename_place(&mut self, rename: &Rename) -> Result<Vec<MeterId>, Refused> {
        let before = self.clone();
        let mut renamed_lines = std::collections::BTreeSet::<LineId>::new();
        for line in before.lines.values() {
            if let Some(labels) = before.renamed_line_labels(line, rename)
                && let Some(renamed) = self.lines.get_mut(&line.id)
            {
                renamed.spec.labels = labels;
                renamed_lines.insert(line.id);
            }
        }
        let mut places = MeterPlaces::new(&before);
        let mut renamed = Vec::new();
        for meter in before.all_meters() {
            let place = places.of(meter);
            if rename.from.contains(&place) || renamed_lines.contains(&meter.line) {
                let new_place = rename.of_place(&place.owned());
                renamed.extend(new_place.is_some().then_some(meter.id));
                self.put_at(meter, &new_place.unwrap_or_else(|| place.owned()))?;
            }
        }
        Ok(renamed)
    }

    /// Returns the new labels of a line in the place. A line that names only some of its levels is in it if all its meters are.
    fn renamed_line_labels(&self, line: &Line, rename: &Rename) -> Option<Labels> {
        let mut labels = line.spec.labels.clone();
        if rename.change_labels(&mut labels) {
            return Some(labels);
        }
        let is_inside = |meter: &Meter| rename.from.contains(&self.place_of(meter));
        if self.meters_of(line.id).next().is_none() || !self.meters_of(line.id).all(is_inside) {
            return None;
        }
        for (label, old, new) in rename.changes() {
            if labels.get(label).is_some_and(|name| name == old) {
                labels.insert(label.to_owned(), new.to_owned());
            }
        }
        labels.retain(|_, value| !value.is_empty());
        (labels != line.spec.labels).then_some(labels)
    }

    /// Gives `meter` the own labels that put it at `place`, whatever it inherits from its line.
    fn put_at(&mut self, meter: &Meter, place: &Place) -> Result<(), Refused> {
        let Some(line) = self.lines.get(&meter.line).map(|line| &line.spec) else { return Ok(()) };
        let mut labels = Labels::from(&meter.labels);
        for label in PLACES {
            match (place.label(label), line.labels.get(label)) {
                (None, Some(value)) => {
                    let fault = coded!(error::RenameInherited { meter: meter.name, label, value, line: line.name });
                    return Err(Refused::Conflict(fault));
                }
                (None, None) => drop(labels.remove(label)),
                (Some(name), Some(inherited)) if name == inherited && !labels.contains_key(label) => {}
                (Some(name), _) => drop(labels.insert(label.to_owned(), name.to_owned())),
            }
        }
        self.change_meter(meter.id, |meter| meter.labels = (&labels).into());
        Ok(())
    }
}

impl Trouble {
    /// Gives its labels and parameters the new path. Whoever has raised the alarm then words its text anew.
    fn rename_place(&mut self, rename: &Rename) {
        rename.change_labels(&mut self.place);
        rename.change_labels(&mut self.parameters);
        let is_about_place = rename.change_labels(&mut self.thing);
        let level = self.parameters.get("level").filter(|_| is_about_place && self.is_broken_rule());
        if let Some(name) = level.and_then(|level| self.thing.get(level)).cloned() {
            self.parameters.insert("name".to_owned(), name);
        }
    }
}
