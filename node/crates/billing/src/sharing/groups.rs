//! Homes with different devices for heating. Heating costs are first divided among their groups, by the heat and the area of each.

use api_messages::admin as api;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use super::parts::{Building, joules};
use super::pools::Pool;
use super::stays::{Stay, homes};
use super::uses::{Meters, Uses};
use crate::allocation::{allocate, allocate_in};
use crate::devices::Device;
use crate::row::Row;
use crate::rules::HEATING_DEVICES;
use crate::tariffs::money;
use crate::units::{Counter, Unit, rounded};

#[derive(Debug)]
pub(super) struct Group<'a> {
    devices: &'static str,
    pub counter: Counter,
    pub stays: Vec<Stay<'a>>,
    pub uses: Uses,
}

/// Returns one group of all homes, unless the rules divide among groups and the homes differ.
pub(super) fn of_building<'a>(building: Building<'a>) -> Result<Vec<Group<'a>>, Message> {
    let Building { terms, rules, stays, .. } = building;
    let group = |stays: Vec<Stay<'a>>, meters: Meters| {
        let devices =
            HEATING_DEVICES.into_iter().find(|(_, counter)| *counter == meters.0).map_or("", |(name, _)| name);
        Ok(Group { devices, counter: meters.0, uses: Uses::of(terms, &stays, meters, rules)?, stays })
    };
    match Meters::of_heating(stays, rules) {
        Ok(meters) => return Ok(vec![group(stays.to_vec(), meters)?]),
        Err(mixed) if rules.group_use_percent.is_none() => return Err(mixed),
        Err(_) => {}
    }
    let mut groups: Vec<(Meters, Vec<Stay<'a>>)> = Vec::new();
    for home in homes(stays) {
        let meters = Meters::of_heating(home, rules)?;
        match groups.iter_mut().find(|(other, _)| *other == meters) {
            Some((_, stays)) => stays.extend_from_slice(home),
            None => groups.push((meters, home.to_vec())),
        }
    }
    groups.into_iter().map(|(meters, stays)| group(stays, meters)).collect()
}

impl Group<'_> {
    /// Returns its heat: by the homes' own heat meters, or by those of the group among `outer` rows.
    pub fn metered_kwh(&self, outer: &[&Row]) -> Option<Decimal> {
        if self.counter == Counter::Energy {
            return self.uses.measured_sum();
        }
        let is_own = |row: &&Row| row.branch() == Some(Device::Group(self.counter)) && row.used.is_some();
        let own = Vec::from_iter(outer.iter().copied().filter(is_own));
        (!own.is_empty()).then(|| Unit::KWH.amount(joules(&own)))
    }
}

/// Returns a pool for each of `groups`, and how these came about. `outer` are the rows that are of no home.
pub(super) fn divide(
    building: Building<'_>,
    heating: Pool,
    groups: &[Group<'_>],
    outer: &[&Row],
) -> Result<(Vec<Pool>, Vec<api::UserGroup>), Message> {
    let Some(percent) = building.rules.group_use_percent.filter(|_| groups.len() > 1) else {
        return Ok((vec![heating], Vec::new()));
    };
    let metered = Vec::from_iter(groups.iter().map(|group| group.metered_kwh(outer)));
    let remainder = heating.kwh - metered.iter().flatten().sum::<Decimal>();
    let has_remainder = building.mains.is_some()
        && metered.iter().filter(|kwh| kwh.is_none()).count() == 1
        && remainder > Decimal::ZERO;
    let kwh = |(group, kwh): (&Group<'_>, &Option<Decimal>)| {
        kwh.or(has_remainder.then_some(remainder))
            .ok_or_else(|| coded!(remark::GroupMeterMissing { kinds: group.devices }))
    };
    let kwh = groups.iter().zip(&metered).map(kwh).collect::<Result<Vec<_>, _>>()?;
    let days = Decimal::from(building.terms.period.count());
    let area =
        |group: &Group<'_>| rounded(group.stays.iter().map(Stay::area_days).sum::<Decimal>() / days, 2).normalize();
    let areas = Vec::from_iter(groups.iter().map(area));
    let in_money = |amount: Decimal| money(amount, &building.profile.tariff.message.currency);
    let share = |amount: Decimal, weights: &[Decimal]| {
        allocate_in(in_money(amount).scale(), amount, weights).ok_or_else(|| coded!(remark::NothingToShareBy))
    };
    let by_use = in_money(heating.amount * percent / Decimal::ONE_HUNDRED);
    let amounts = share(by_use, &kwh)?.into_iter().zip(share(heating.amount - by_use, &areas)?);
    let amounts = Vec::from_iter(amounts.map(|(by_use, by_area)| in_money(by_use + by_area)));
    let heat_charges = share(heating.heat_charge, &kwh)?;
    let heat = allocate(heating.kwh, &kwh).unwrap_or_default();
    let of = |figures: &[Decimal], nth: usize| figures.get(nth).copied().unwrap_or_default();
    let divided = |(nth, group): (usize, &Group<'_>)| {
        let pool = Pool {
            amount: of(&amounts, nth),
            heat_charge: of(&heat_charges, nth),
            kwh: of(&heat, nth),
            message: api::SharedPart { group: group.devices.to_owned(), ..heating.message.clone() },
            ..heating
        };
        let message = api::UserGroup {
            devices: group.devices.to_owned(),
            kwh: rounded(of(&kwh, nth), 3).normalize().to_string(),
            is_remainder: metered.get(nth) == Some(&None),
            area: of(&areas, nth).to_string(),
            use_percent: percent.to_string(),
            amount: pool.amount.to_string(),
        };
        (pool, message)
    };
    Ok(groups.iter().enumerate().map(divided).unzip())
}
