//! The meters of a bill, each with its edits, and with its labels and accounts over the period.

use std::collections::{BTreeMap, BTreeSet};

use billing::{Assignments, Counter, Days, Device, Labels, Place, Tariff};
use billing_store::{BillingStore, Change, MeterFacts, StoredEdit};
use jiff::civil::Date;
use metering_model::meter::MeterId;
use plant_state::plant::Selector;
use reading_store::{DatabaseError, MeterCondition, MeterPlace};

use super::Calculator;

#[derive(Debug, Clone)]
pub struct Meter {
    /// The meter with its present labels.
    pub place: MeterPlace,
    pub facts: MeterFacts,
    pub(super) in_service: bool,
    /// Its edits in effect, the oldest first.
    pub(super) edits: Vec<StoredEdit>,
    /// They cover the period.
    pub(super) stretches: Vec<Stretch>,
}

/// The days with the same labels, account and tariff.
#[derive(Debug, Clone)]
pub(super) struct Stretch {
    pub days: Days,
    pub labels: Labels,
    pub account: String,
    pub is_selected: bool,
    pub occupancy: Occupancy,
}

/// What the household's entries say of a stretch.
#[derive(Debug, Clone, Copy, Default)]
pub(super) struct Occupancy {
    /// The floor area, m2.
    pub area: Option<f64>,
    /// It is vacant, or its heating is suspended.
    pub may_be_unheated: bool,
    /// When the account, or the vacancy, began and ended. A suspension of the heating begins and ends such a time too.
    pub tenancy: (Option<Date>, Option<Date>),
}

impl Meter {
    /// Whether it has this register. A meter that was never read is taken for what its labels say, or else for a heat meter.
    pub fn has(&self, counter: Counter) -> bool {
        let is_unknown = self.facts.counters.iter().all(|it| *it == Counter::OpenTime) && !self.facts.has_extra_values;
        match (self.device(), counter) {
            (device, Counter::OpenTime) | (device @ Some(Device::Valve), _) => {
                device == Some(Device::Valve) && counter == Counter::OpenTime
            }
            _ if !is_unknown => self.facts.counters.contains(&counter),
            (Some(Device::Allocator), _) => counter == Counter::AllocatorUnits,
            (Some(Device::HotWater), _) if Device::branch(self.labels()).is_none() => counter == Counter::Volume,
            _ => counter == Counter::Energy,
        }
    }

    /// Whether a report of this register is incomplete without it. Any heat meter may be expected to have all three of its kind.
    pub fn should_have(&self, counter: Counter) -> bool {
        let is_other = self.device().is_some() || self.facts.has_extra_values && !self.has(Counter::Energy);
        self.has(counter) || !is_other && (counter.is_energy() || counter == Counter::Volume)
    }

    /// Returns its labels at the end of the period.
    pub(super) fn labels(&self) -> &Labels {
        self.stretches.last().map_or(&self.place.labels, |stretch| &stretch.labels)
    }

    pub(super) fn device(&self) -> Option<Device> {
        Device::of(self.labels())
    }

    /// Returns its labels on each day of the period.
    pub fn daily_labels(&self) -> impl Iterator<Item = &Labels> {
        self.stretches.iter().flat_map(|stretch| std::iter::repeat_n(&stretch.labels, stretch.days.each().len()))
    }

    /// Where it was, for each part of the period.
    pub fn places(&self) -> impl Iterator<Item = (Days, Place)> {
        self.stretches.iter().map(|stretch| (stretch.days, Place::of(&stretch.labels)))
    }
}

pub(super) fn edits_of(edits: &[StoredEdit], counter: Counter) -> impl DoubleEndedIterator<Item = &StoredEdit> {
    edits.iter().filter(move |edit| edit.message.counter == counter.name())
}

pub(super) fn by_key<K: Ord, T>(items: impl IntoIterator<Item = T>, key: impl Fn(&T) -> K) -> BTreeMap<K, Vec<T>> {
    let mut all = BTreeMap::<K, Vec<T>>::new();
    items.into_iter().for_each(|item| all.entry(key(&item)).or_default().push(item));
    all
}

impl Calculator {
    /// Whether a meter with these `labels` is in a home that takes a share of its building's costs on `day`.
    pub(super) fn takes_share(&self, labels: &Labels, day: Date) -> bool {
        let is_shared = |place: Place| place.is_home() && self.tariffs.share_costs(&place, day);
        self.tariffs.all.iter().any(Tariff::shares_costs) && is_shared(Place::of(labels))
    }

    /// Whether a run has rows for this register. Those that are not charged count only where costs are shared by them.
    pub(super) fn is_billed(&self, meter: &Meter, counter: Counter) -> bool {
        // An allocator or a valve that is in no home gets a row too, and is then a problem of its building.
        let counts = |(days, place): (Days, Place)| {
            let is_of_homes = counter != Counter::Volume || place.is_home() && meter.device() == Some(Device::HotWater);
            is_of_homes && self.tariffs.share_costs(&place, days.from)
        };
        let is_shared_by = || self.tariffs.all.iter().any(Tariff::shares_costs) && meter.places().any(counts);
        meter.has(counter) && (counter.is_energy() || is_shared_by())
    }

    /// Whether a tariff charges by its volume: as the water of a heat meter, or as hot water.
    pub(super) fn charges_water(&self, meter: &Meter) -> bool {
        let is_for_hot_water = || meter.has(Counter::Volume) && meter.device() == Some(Device::HotWater);
        let charges = |tariff: &Tariff| {
            tariff.needs_water() && meter.has(Counter::Energy) || tariff.charges_hot_water() && is_for_hot_water()
        };
        let is_charged = |(days, place): (Days, Place)| self.tariffs.on(&place, days.from).is_some_and(charges);
        self.tariffs.all.iter().any(charges) && meter.places().any(is_charged)
    }

    /// The terms about labels, which have dates, or those about the other fields of a meter.
    fn terms(&self, about_labels: bool) -> Selector {
        let terms = self.selector.terms().filter(|(name, _)| Selector::METER_FIELDS.contains(name) != about_labels);
        terms.map(|(name, wanted)| (name.to_owned(), wanted.to_owned())).collect()
    }

    /// The meters that may have been selected at some time of the period.
    pub async fn meter_ids(&self, store: &mut BillingStore) -> Result<Vec<u64>, DatabaseError> {
        let since = self.span(self.period).0;
        let mut meters = store.meter_ids(&MeterCondition::all_of(&self.selector), since).await?;
        let relabelled = store.relabelled_since(self.period.from).await?;
        if relabelled.iter().any(|meter| !meters.contains(meter)) {
            let possible = store.meter_ids(&MeterCondition::all_of(&self.terms(false)), since).await?;
            meters.extend(relabelled.into_iter().filter(|meter| possible.contains(meter)));
        }
        Ok(meters.into_iter().collect())
    }

    /// Loads those of `ids` whose labels were selected at some time of the period.
    pub async fn meters(&self, store: &mut BillingStore, ids: &[u64]) -> Result<Vec<Meter>, DatabaseError> {
        let mut facts = store.meter_facts(ids).await?;
        let mut edits = by_key(store.edits_in_effect(ids).await?, |edit| edit.message.meter_id);
        let mut changes = by_key(store.label_changes(ids).await?, |(meter, ..)| *meter);
        let (selector, mut meters) = (self.terms(true), Vec::new());
        for place in store.meters(ids).await? {
            let edits = edits.remove(&place.id).unwrap_or_default();
            let changes =
                changes.remove(&place.id).unwrap_or_default().into_iter().map(|(_, day, labels)| (day, labels));
            let corrections = edits.iter().filter_map(|edit| match &edit.change {
                Change::Assignment { days, labels } => Some((*days, labels.clone())),
                _ => None,
            });
            let assignments = Assignments { changes: changes.collect(), corrections: corrections.collect() };
            let stretch = |(days, labels): (Days, &Labels)| {
                let is_selected = selector.selects_by(|name| labels.get(name).map(String::as_str));
                Stretch {
                    days,
                    labels: labels.clone(),
                    account: String::new(),
                    is_selected,
                    occupancy: Occupancy::default(),
                }
            };
            let stretches = assignments.during(self.period, &place.labels).into_iter().map(stretch).collect();
            let registry = &self.state.registry;
            let registered = registry.meter(MeterId(place.id));
            let in_service = registered.is_some_and(|meter| meter.enabled || registry.is_read_by_hand(meter));
            meters.push(Meter {
                facts: facts.remove(&place.id).unwrap_or_default(),
                in_service,
                edits,
                stretches,
                place,
            });
        }
        meters.retain(|meter| meter.stretches.iter().any(|stretch| stretch.is_selected));
        self.cut_by_households(store, &mut meters).await?;
        Ok(meters)
    }

    /// Cuts the stretches where the household or the tariff changes. Days that issued runs have billed are not selected.
    async fn cut_by_households(&self, store: &mut BillingStore, meters: &mut [Meter]) -> Result<(), DatabaseError> {
        let places = meters.iter().flat_map(|meter| &meter.stretches).map(|stretch| Place::of(&stretch.labels).key());
        let households = store.households_at(&places.collect::<Vec<_>>()).await?;
        let stretches = meters.iter().flat_map(|meter| &meter.stretches).filter(|_| !self.issued_before.is_empty());
        let buildings = BTreeSet::from_iter(stretches.map(|stretch| Place::of(&stretch.labels).building_key()));
        let left_out = self.left_out(store, &Vec::from_iter(buildings)).await?;
        for meter in meters {
            for stretch in std::mem::take(&mut meter.stretches) {
                let place = Place::of(&stretch.labels);
                let household = households.get(&place);
                let mut slices = self.tariffs.slices(stretch.days, &place, household);
                let open = (!left_out.is_empty()).then(|| left_out.get(&place.building_key())).flatten();
                let open = open.map(|left_out| left_out.open_days(&place, stretch.days));
                if let Some(open) = &open {
                    let ends = || open.iter().flat_map(|days| [days.from, days.to]);
                    slices = slices.into_iter().flat_map(|days| days.cut(ends())).collect();
                }
                meter.stretches.extend(slices.into_iter().map(|days| {
                    let is_open = open.as_ref().is_none_or(|open| open.iter().any(|open| open.meets(days)));
                    let tenancy = household.and_then(|household| household.on(days.from));
                    let is_suspended = household.is_some_and(|household| household.is_suspended(days.from));
                    let occupancy = Occupancy {
                        area: household.and_then(|household| household.area_on(days.from)?.try_into().ok()),
                        may_be_unheated: is_suspended || tenancy.is_some_and(|tenancy| tenancy.account.is_empty()),
                        tenancy: household.map(|household| household.same_use_as(days.from)).unwrap_or_default(),
                    };
                    let account = tenancy.map(|tenancy| tenancy.account.clone()).unwrap_or_default();
                    Stretch { days, account, occupancy, is_selected: stretch.is_selected && is_open, ..stretch.clone() }
                }));
            }
        }
        Ok(())
    }
}
