//! What each home of a building is billed for, slice by slice: its own meters, or its share of the building's meter.

use std::collections::{BTreeMap, BTreeSet};

use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;
use vee::Status;

use crate::allocation::allocate;
use crate::days::Days;
use crate::facts::HOT_WATER_AREA;
use crate::households::Households;
use crate::issued_days::IssuedDays;
use crate::item::Item;
use crate::place::{BUILDING, Place, UNIT};
use crate::price_list::ListedCharge;
use crate::reconciliation;
use crate::row::Row;
use crate::sharing;
use crate::slice::{CHARGED, Slice, Terms};
use crate::statement::Share;
use crate::tariffs::{Allocation, Tariff};
use crate::units::{Counter, Unit};

pub(crate) fn by_place(rows: &[Row]) -> BTreeMap<Place, Vec<&Row>> {
    let mut by_place = BTreeMap::<Place, Vec<&Row>>::new();
    rows.iter().for_each(|row| by_place.entry(row.metered_place()).or_default().push(row));
    by_place
}

/// Returns all slices, in the order of places and time.
pub(crate) fn usage<'a>(
    terms: Terms<'a>,
    rows: &'a BTreeMap<Place, Vec<&Row>>,
    households: &'a Households,
) -> Vec<Slice<'a>> {
    let places: BTreeSet<&Place> = rows.keys().chain(households.keys()).collect();
    let of_place = |place: &'a Place| slices(terms, place, rows.get(place).map_or(&[], Vec::as_slice), households);
    let mut slices: Vec<Slice<'a>> = places.into_iter().flat_map(of_place).collect();
    reconciliation::check_main_meters(terms, &mut slices);
    // Only the outermost meter is shared: that of a unit is a part of the building's.
    let scope = |place: &Place| {
        Some(place.top(BUILDING)).filter(|building| rows.contains_key(building)).unwrap_or_else(|| place.top(UNIT))
    };
    let mut scopes = BTreeMap::<Place, Vec<&mut Slice<'a>>>::new();
    for slice in &mut slices {
        scopes.entry(scope(slice.place)).or_default().push(slice);
    }
    for (scope, mut members) in scopes {
        let in_season = |day| terms.tariffs.on(&scope, day).map(|tariff| (tariff, tariff.season(day)));
        for (days, in_season) in terms.period.split(terms.tariffs.cuts(&scope, terms.period), in_season) {
            if let Some((tariff, _)) = in_season.filter(|(tariff, _)| tariff.allocation != Allocation::None) {
                let members = members.iter_mut().filter(|slice| days.contains(slice.days.from));
                share(terms, tariff, (&scope, days), members.map(|slice| &mut **slice).collect());
            }
        }
    }
    sharing::share(terms, households, &mut slices);
    refuse_shares_of_issued_days(terms, &mut slices);
    reconciliation::check_payers(terms, &mut slices);
    for slice in slices.iter_mut().filter(|slice| slice.is_charged()) {
        let missing = slice.missing_meter();
        slice.problems.extend(missing);
    }
    slices
}

fn slices<'a>(terms: Terms<'a>, place: &'a Place, rows: &[&'a Row], households: &'a Households) -> Vec<Slice<'a>> {
    let household = households.get(place);
    let slice = |days: Days| {
        let rows: Vec<_> = rows.iter().copied().filter(|row| days.contains(row.days.from)).collect();
        let tenancy = household.and_then(|household| household.on(days.from));
        // A home that only its meters speak of exists while they are there.
        let metered = || {
            Some(Days {
                from: rows.iter().map(|row| row.days.from).min()?,
                to: rows.iter().map(|row| row.days.to).max()?,
            })
        };
        let days = tenancy.map(|_| days).or_else(metered)?;
        let mut joules = BTreeMap::<Counter, Decimal>::new();
        let mut hot_water = None;
        let tariff = terms.tariffs.on(place, days.from);
        for row in &rows {
            let is_priced_apart = row.is_hot_water() && tariff.is_some_and(Tariff::charges_hot_water);
            let sum = if is_priced_apart {
                hot_water.get_or_insert_default()
            } else {
                joules.entry(row.counter).or_default()
            };
            *sum += Decimal::from(row.used.unwrap_or(0));
        }
        Some(Slice {
            place,
            days,
            account: tenancy.map_or("", |tenancy| &tenancy.account),
            name: household.and_then(|household| household.on(days.to.yesterday().ok()?)).map_or("", |last| &last.name),
            area: household.and_then(|household| household.area_on(days.from)),
            tariff,
            household,
            is_entered: tenancy.is_some(),
            joules,
            hot_water,
            hot_water_kwh: None,
            fuel_kwh: None,
            status: rows.iter().map(|row| row.status).max().unwrap_or(Status::Measured),
            meters: rows.iter().map(|row| row.meter_id).collect(),
            shares: Vec::new(),
            charges: Vec::new(),
            sharing: None,
            problems: Vec::new(),
            is_shared: false,
            is_doubted: false,
            is_covered: false,
            rows,
        })
    };
    let parts = terms.tariffs.slices(terms.period, place, household);
    parts.into_iter().flat_map(|days| terms.left_out.open_days(place, days)).filter_map(slice).collect()
}

impl Slice<'_> {
    /// Returns a problem if it lacks a meter that its tariff charges by. A suspended home needs none for its heat.
    fn missing_meter(&self) -> Option<Message> {
        let tariff = self.tariff?;
        let is_by_heat_meter =
            |charge: &ListedCharge| charge.metered_unit().is_some() && charge.item() != Item::HotWater;
        let needs_heat_meter = !self.is_shared && !self.is_suspended() && tariff.charges.iter().any(is_by_heat_meter);
        if needs_heat_meter && !self.has_heat_meter() {
            return Some(coded!(remark::HomeMeterMissing { tariff: tariff.name() }));
        }
        let area = self.household.and_then(|household| household.fact(HOT_WATER_AREA, self.days.from));
        let has_none = area.and_then(|area| area.parse().ok()) == Some(Decimal::ZERO);
        let lacks = tariff.charges_hot_water() && self.hot_water.is_none() && !has_none;
        lacks.then(|| coded!(remark::HotWaterMeterMissing { tariff: tariff.name() }))
    }

    fn has_heat_meter(&self) -> bool {
        self.rows.iter().any(|row| !row.is_hot_water())
    }

    fn weight(&self, by: Allocation, counter: Counter) -> Decimal {
        match by {
            Allocation::Area if self.is_suspended() => Decimal::ZERO,
            Allocation::Area => self.area.unwrap_or_default() * Decimal::from(self.days.count()),
            Allocation::Meters | Allocation::None => self.kwh(counter).max(Decimal::ZERO),
        }
    }

    /// Why it cannot take a share.
    fn lack(&self, tariff: &Tariff) -> Option<Message> {
        let (by, tariff) = (tariff.allocation, tariff.name());
        match by {
            Allocation::Area if self.area.is_none() => Some(coded!(remark::AreaUnknown { tariff })),
            Allocation::Meters if !self.has_heat_meter() && !self.account.is_empty() && !self.is_suspended() => {
                Some(coded!(remark::HomeMeterMissing { tariff }))
            }
            _ => None,
        }
    }
}

/// Shares what the meters of `scope` counted in `days` among the homes of `members`.
fn share(terms: Terms<'_>, tariff: &Tariff, (scope, days): (&Place, Days), members: Vec<&mut Slice<'_>>) {
    let (mut homes, mut mains): (Vec<_>, Vec<_>) = members.into_iter().partition(|slice| slice.place.is_home());
    if homes.is_empty() {
        return;
    }
    homes.iter_mut().chain(&mut mains).for_each(|slice| slice.is_shared = true);
    mains.retain(|main| main.place == scope && !main.meters.is_empty());
    if mains.iter().any(|main| main.is_doubted) {
        return;
    }
    let missing = if terms.has_whole_buildings {
        mains.is_empty().then(|| coded!(remark::BuildingMeterMissing { tariff: tariff.name() }))
    } else {
        Some(coded!(remark::BuildingIncomplete { tariff: tariff.name() }))
    };
    for home in &mut homes {
        let problem = missing.clone().or_else(|| home.lack(tariff));
        home.problems.extend(problem);
    }
    if missing.is_some() {
        return;
    }
    for counter in CHARGED.into_iter().filter(|counter| *counter == Counter::Energy || tariff.has(Item::Cooling)) {
        if let Some(amount) =
            mains.iter().filter_map(|main| main.joules.get(&counter).copied()).reduce(|sum, joules| sum + joules)
        {
            reconciliation::check_shared(tariff, counter, &mut mains, &homes);
            share_amount(tariff, (counter, days), amount, &mut homes);
        }
    }
    // A share by meters depends on the meters of all homes.
    let weights = homes.iter().filter(|_| tariff.allocation == Allocation::Meters);
    let worst = mains.iter().chain(weights).map(|slice| slice.status).max().unwrap_or(Status::Measured);
    for home in homes.into_iter().filter(|home| !home.shares.is_empty()) {
        home.meters.extend(mains.iter().flat_map(|main| &main.meters));
        home.status = home.status.max(worst);
    }
}

fn share_amount(tariff: &Tariff, (counter, days): (Counter, Days), amount: Decimal, homes: &mut [&mut Slice<'_>]) {
    let weights: Vec<Decimal> = homes.iter().map(|home| home.weight(tariff.allocation, counter)).collect();
    let unit = tariff.unit.sharing();
    let Some(shares) = allocate(unit.amount(amount), &weights) else {
        return homes.iter_mut().for_each(|home| home.problems.push(coded!(remark::NothingToShareBy)));
    };
    let all: Decimal = weights.iter().sum();
    for ((home, weight), share) in homes.iter_mut().zip(&weights).zip(shares) {
        home.joules.insert(counter, unit.exact(share));
        home.shares.extend((!weight.is_zero()).then(|| Share {
            counter,
            days,
            by: tariff.message.allocation.clone(),
            building_kwh: Unit::KWH.amount(amount),
            weight: *weight,
            all_weights: all,
            share_kwh: Unit::KWH.amount(unit.exact(share)),
        }));
    }
}

/// Gives a problem to the homes that take a share, if days are left out within their building: its shares would not add up.
fn refuse_shares_of_issued_days(terms: Terms<'_>, slices: &mut [Slice<'_>]) {
    let mut issued = terms.left_out.places().iter().map(|(_, issued)| *issued);
    let Some(IssuedDays { days, run }) = issued.find(|it| it.days.meets(terms.period)) else { return };
    for slice in slices.iter_mut().filter(|slice| slice.is_shared && slice.place.is_home()) {
        slice.problems = vec![coded!(remark::SharedDaysIssued { run, from: days.from, to: days.to })];
        slice.charges.clear();
    }
}
