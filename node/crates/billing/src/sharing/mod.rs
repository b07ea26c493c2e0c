//! Shares the costs of a building among those who had its homes.
//!
//! ```text
//!   items, stock: its costs --+
//!   parts   with the tariff's charges, less the landlord's CO2 --> heating, hot water --> groups --+
//!   stays   who had which home when --> uses: what its devices counted, or an estimate ------------+--> pools --> charges
//! ```
//!
//! A building is shared whole or not at all: with any problem, none of its statements has a charge.

mod calculated_heat;
mod co2;
mod counts;
mod groups;
mod items;
mod parts;
mod pools;
mod stays;
mod stock;
mod uses;

use std::collections::BTreeMap;

use api_messages::admin as api;
use jiff::ToSpan as _;
use message_codes::Message;
use message_codes::coded;
use vee::Status;

use self::parts::{Building, Costs};
use self::pools::{Pools, Shared};
use self::stays::{Stay, stays, with_hot_water_areas};
use self::uses::{Meters, Uses};
use crate::costs::CostPart;
use crate::days::Days;
use crate::devices::Device;
use crate::households::Households;
use crate::place::{BUILDING, Place};
use crate::profile::Profile;
use crate::reconciliation::{names, nested};
use crate::row::Row;
use crate::rules::Rules;
use crate::slice::{Slice, Terms};
use crate::tariffs::Tariff;
use crate::units::{Counter, Unit};

/// Shares the costs of a building, if its tariff says so. `slices` are of that building, in the order of places and time.
pub(crate) fn share(terms: Terms<'_>, households: &Households, slices: &mut [Slice<'_>]) {
    if !slices.iter().any(|slice| slice.tariff.is_some_and(|tariff| tariff.rules.is_some())) {
        let unshared = terms.costs.iter().find(|cost| cost.days.meets(terms.period));
        let problem = unshared.map(|cost| coded!(remark::CostUnshared { name: cost.name }));
        return slices.iter_mut().for_each(|slice| slice.problems.extend(problem.clone()));
    }
    slices.iter_mut().for_each(|slice| slice.is_shared = true);
    let outer = || slices.iter().filter(|slice| !slice.place.is_home());
    let meters: Vec<u64> = outer().flat_map(|slice| &slice.meters).copied().collect();
    let held = slices.iter().map(|slice| slice.status).filter(|status| *status == Status::Held);
    let status = outer().map(|slice| slice.status).chain(held).max().unwrap_or(Status::Measured);
    let stays = stays(slices);
    match calculate(terms, households, slices, &stays) {
        Ok((sharing, mut shares)) => {
            // Without a main meter, a home's heat is what its own meters counted.
            let has_main = !sharing.heat_kwh.is_empty();
            for home in slices.iter_mut().filter(|slice| slice.place.is_home()) {
                home.joules.retain(|counter, _| !has_main || *counter != Counter::Energy);
                home.meters.extend(&meters);
                home.status = home.status.max(status);
            }
            for stay in &stays {
                let Shared { charges, kwh, hot_water_kwh, is_estimated } =
                    shares.remove(&stay.first_slice).unwrap_or_default();
                let Some(slice) = slices.get_mut(stay.first_slice) else { continue };
                slice.fuel_kwh = (!has_main && !sharing.fuel_kwh.is_empty()).then_some(kwh);
                slice.joules.extend(has_main.then(|| (Counter::Energy, Unit::KWH.exact(kwh))));
                slice.hot_water_kwh = hot_water_kwh;
                slice.status = slice.status.max(if is_estimated { Status::Estimated } else { Status::Measured });
                (slice.charges, slice.sharing) = (charges, Some(sharing.clone()));
            }
        }
        Err(problem) => {
            let holders = slices.iter_mut().filter(|slice| slice.place.is_home() || stays.is_empty());
            holders.for_each(|slice| slice.problems.push(problem.clone()));
        }
    }
}

/// Returns how the costs were divided, and the share of each of `stays` by its first slice.
fn calculate(
    terms: Terms<'_>,
    households: &Households,
    slices: &[Slice<'_>],
    stays: &[Stay<'_>],
) -> Result<(api::CostSharing, BTreeMap<usize, Shared>), Message> {
    let (tariffs, tariff, rules) = tariffs(terms, slices)?;
    if let Some(stay) = stays.iter().find(|stay| stay.area.is_zero()) {
        return Err(coded!(remark::HomeAreaUnknown { home: stay.place.path() }));
    }
    let outside_homes = || slices.iter().filter(|slice| !slice.place.is_home()).flat_map(|slice| &slice.rows).copied();
    let strays =
        names(outside_homes().filter(|row| !row.counter.is_energy() && row.used.is_some_and(|used| used != 0)));
    if !strays.is_empty() {
        return Err(coded!(remark::MeterUnpaid { meters: strays }));
    }
    let mains = main_meters(terms, slices, stays)?;
    let place = slices.first().map(|slice| slice.place.top(BUILDING)).unwrap_or_default();
    let profile = Profile::new(households, &place, tariff, terms.period.to.saturating_sub(1.day()));
    let building = Building { terms, profile, rules, stays, mains: mains.as_deref() };
    let groups = groups::of_building(building)?;
    let hot_water = match rules.hot_water {
        Some(_) => {
            let supplied = uses::supplied_with_hot_water(with_hot_water_areas(stays, households))?;
            Some((Uses::of(terms, &supplied, Meters::HOT_WATER, rules)?, supplied))
        }
        None => uses::refuse_hot_water(slices, tariff).map(|()| None)?,
    };
    let outer = Vec::from_iter(outside_homes());
    let water_heat = Vec::from_iter(outside_homes().filter(|row| row.branch() == Some(Device::HotWater)));
    let mut costs = Costs::new(building, &tariffs)?;
    let calculated = calculated_heat::of_month(building, &groups, &outer)?;
    if let Some(heat) = calculated {
        costs.set_calculated_heating(heat.kwh);
    }
    if let Some((rule, (uses, supplied))) = rules.hot_water.zip(hot_water.as_ref()) {
        costs.divide(rule, &water_heat, uses.measured_sum(), supplied)?;
    }
    let mut pools = Pools::new(terms, tariff, rules);
    let (of_groups, division) = groups::divide(building, costs.pool(CostPart::Heating), &groups, &outer)?;
    for (pool, group) in of_groups.into_iter().zip(&groups) {
        pools.share(pool, &group.stays, &group.uses)?;
    }
    if let Some((uses, supplied)) = &hot_water {
        pools.share(costs.pool(CostPart::HotWater), supplied, uses)?;
    }
    for cost in &costs.by_count {
        let is_for_hot_water = cost.part == CostPart::HotWater;
        let payers = hot_water.as_ref().filter(|_| is_for_hot_water).map_or(stays, |(_, supplied)| supplied);
        pools.share_equally(cost, payers)?;
    }
    let (parts, mut shares) = pools.finish();
    if calculated.is_some_and(|heat| !heat.is_metered) {
        shares.values_mut().for_each(|shared| shared.is_estimated = true);
    }
    Ok((api::CostSharing { parts, groups: division, ..costs.message }, shares))
}

/// The tariffs of the building with their days, and the last one with the rules that all of them have.
type Tariffs<'a> = (Vec<(Days, &'a Tariff)>, &'a Tariff, &'a Rules);

fn tariffs<'a>(terms: Terms<'a>, slices: &[Slice<'a>]) -> Result<Tariffs<'a>, Message> {
    let with_rules = |slice: &Slice<'a>| Some((slice.place, slice.tariff?, slice.tariff?.rules.as_ref()?));
    let (place, last, rules) =
        slices.iter().rev().find_map(with_rules).ok_or_else(|| coded!(remark::NothingToShareBy))?;
    let (building, name): (Place, _) = (place.top(BUILDING), last.name());
    if !terms.has_whole_buildings {
        return Err(coded!(remark::BuildingIncomplete { tariff: name }));
    }
    let of_building = |day| terms.tariffs.on(&building, day).filter(|_| building.has_building());
    if let Some(other) = slices.iter().find(|slice| slice.tariff != of_building(slice.days.from)) {
        return Err(coded!(remark::SharingNotForAll { tariff: name, home: other.place.path() }));
    }
    let alike = |(days, tariff): (Days, Option<&'a Tariff>)| {
        let is_alike = |other: &&Tariff| other.rules == last.rules && other.message.currency == last.message.currency;
        let differs = || coded!(remark::SharingChanges { tariff: name, from: days.from, to: days.to });
        Ok((days, tariff.filter(is_alike).ok_or_else(differs)?))
    };
    let tariffs = terms.period.split(terms.tariffs.dates(&building), of_building).into_iter().map(alike);
    Ok((tariffs.collect::<Result<_, Message>>()?, last, rules))
}

/// The rows of the outermost heat meters; `None` unless every home is below one.
fn main_meters<'a>(
    terms: Terms<'_>,
    slices: &[Slice<'a>],
    stays: &[Stay<'_>],
) -> Result<Option<Vec<&'a Row>>, Message> {
    let doubted: Vec<_> = slices.iter().filter(|slice| slice.is_doubted).flat_map(|slice| &slice.rows).collect();
    if !doubted.is_empty() {
        return Err(coded!(remark::MainMeterDoubted { meters: names(doubted.into_iter().copied()) }));
    }
    let places = nested(terms, slices, Counter::Energy);
    let counts = |slice: &&Slice<'a>| !slice.place.is_home() && places.get(slice.place).is_some_and(|it| it.1.counts);
    let mains: Vec<_> = slices.iter().filter(counts).collect();
    let covers_all = stays.iter().all(|stay| mains.iter().any(|main| stay.place.is_within(main.place)));
    Ok(covers_all.then(|| mains.iter().flat_map(|main| main.rows_of(Counter::Energy)).collect()))
}
