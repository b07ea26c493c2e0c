//! Divides heating and hot water into a pool that goes by use and one that goes by area, and each pool among the stays.

use std::collections::BTreeMap;

use api_messages::admin as api;
use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;

use super::counts::device_days;
use super::stays::{Stay, homes};
use super::uses::{Uses, duration};
use crate::allocation::{allocate, allocate_in};
use crate::cost_details::SharedBy;
use crate::costs::{Cost, CostPart};
use crate::item::Item;
use crate::rules::Rules;
use crate::slice::Terms;
use crate::statement::{AREA_UNIT, Charge};
use crate::tariffs::{Tariff, money};
use crate::units::rounded;

const QUANTITY_DECIMALS: u32 = 3;
const PERIOD_DECIMALS: u32 = 6;
const PRICE_DECIMALS: u32 = 8;
const PERCENT_DECIMALS: u32 = 2;

/// What the building's costs and heat come to for one stay.
#[derive(Debug, Clone, Default)]
pub(super) struct Shared {
    pub charges: Vec<Charge>,
    pub kwh: Decimal,
    /// A part of `kwh`.
    pub hot_water_kwh: Option<Decimal>,
    pub is_estimated: bool,
}

/// The costs of heating or of hot water: of the building, or of a group of its homes.
#[derive(Debug, Clone)]
pub(super) struct Pool {
    pub part: CostPart,
    pub amount: Decimal,
    /// What it has of the charge for heat.
    pub heat_charge: Decimal,
    pub kwh: Decimal,
    /// The message, with how it came about.
    pub message: api::SharedPart,
}

#[derive(Debug)]
pub(super) struct Pools<'a> {
    terms: Terms<'a>,
    tariff: &'a Tariff,
    rules: &'a Rules,
    parts: Vec<api::SharedPart>,
    /// The shares, by the first slice of each stay.
    shares: BTreeMap<usize, Shared>,
}

impl<'a> Pools<'a> {
    pub const fn new(terms: Terms<'a>, tariff: &'a Tariff, rules: &'a Rules) -> Self {
        Self { terms, tariff, rules, parts: Vec::new(), shares: BTreeMap::new() }
    }

    pub fn finish(self) -> (Vec<api::SharedPart>, BTreeMap<usize, Shared>) {
        (self.parts, self.shares)
    }

    fn share_of(&mut self, stay: &Stay<'_>) -> &mut Shared {
        self.shares.entry(stay.first_slice).or_default()
    }

    fn money(&self, amount: Decimal) -> Decimal {
        money(amount, &self.tariff.message.currency)
    }

    /// Shares `pool` among `stays`, by use and by area. `uses` are those of `stays`.
    pub fn share(&mut self, pool: Pool, stays: &[Stay<'_>], uses: &Uses) -> Result<(), Message> {
        let Pool { part, amount, .. } = pool;
        let ([of_use, of_area], percent) = match part {
            CostPart::HotWater => {
                ([Item::HotWaterUse, Item::HotWaterArea], self.rules.hot_water.map(|it| it.use_percent))
            }
            _ => ([Item::HeatingUse, Item::HeatingArea], self.rules.heating_use_percent),
        };
        let area: Decimal = stays.iter().map(Stay::area_days).sum();
        let estimated = stays.iter().zip(&uses.of_stays).map(|(stay, used)| stay.area_days() * used.estimated);
        // Thirds of a home's devices must not tip it over the limit.
        let estimated = rounded(estimated.sum::<Decimal>() * Decimal::ONE_HUNDRED / area, PRICE_DECIMALS);
        let is_by_area = self.rules.estimated_area_percent.is_some_and(|most| estimated > most);
        let by_use = self.money(match percent {
            _ if is_by_area => Decimal::ZERO,
            Some(percent) => amount * percent / Decimal::ONE_HUNDRED,
            None => pool.heat_charge,
        });
        let whole = duration(uses.meters, self.rules, self.terms.period);
        let periods = Vec::from_iter(stays.iter().map(|it| duration(uses.meters, self.rules, it.days) / whole));
        let areas: Vec<Decimal> = stays.iter().zip(&periods).map(|(stay, part)| stay.area * part).collect();
        let weights: Vec<Decimal> = uses.of_stays.iter().map(|used| used.weight.max(Decimal::ZERO)).collect();
        let is_used = uses.is_complete && !is_by_area && weights.iter().any(|weight| !weight.is_zero());
        if !by_use.is_zero() {
            let charges = self.charges(of_use, by_use, stays, &weights).filter(|_| is_used);
            let charges = charges.ok_or_else(|| coded!(remark::NothingToShareBy))?;
            for ((stay, used), charge) in stays.iter().zip(&uses.of_stays).zip(charges) {
                let shared = self.share_of(stay);
                shared.is_estimated |= !used.remarks.is_empty();
                shared.charges.push(Charge {
                    remarks: used.remarks.clone(),
                    unit: uses.meters.unit().to_owned(),
                    ..charge
                });
            }
        }
        if by_use != amount {
            let charges = self.charges(of_area, amount - by_use, stays, &areas);
            let charges = charges.ok_or_else(|| coded!(remark::NothingToShareBy))?;
            let is_by_degree_days = part != CostPart::HotWater && self.rules.has_degree_days();
            for ((stay, share), charge) in stays.iter().zip(periods).zip(charges) {
                let mut charge = Charge { quantity: stay.area, unit: AREA_UNIT.to_owned(), ..charge };
                if share != Decimal::ONE {
                    charge.periods = Some((rounded(share, PERIOD_DECIMALS).normalize(), "period".into()));
                    charge.is_by_degree_days = is_by_degree_days;
                    charge.fraction = if is_by_degree_days {
                        format!("{}/1000", rounded(share * Decimal::ONE_THOUSAND, PERCENT_DECIMALS).normalize())
                    } else {
                        format!("{}/{}", stay.days.count(), self.terms.period.count())
                    };
                }
                self.share_of(stay).charges.push(charge);
            }
        }
        let heat = allocate(pool.kwh, if is_used { &weights } else { &areas }).unwrap_or_default();
        let is_information = self.terms.is_information;
        for (nth, (stay, kwh)) in stays.iter().zip(heat).enumerate() {
            let is_counted = is_used && uses.of_stays.get(nth).is_some_and(|used| used.remarks.is_empty());
            let shared = self.share_of(stay);
            shared.is_estimated |= is_information && !is_counted && !kwh.is_zero();
            shared.hot_water_kwh = (part == CostPart::HotWater).then_some(kwh).or(shared.hot_water_kwh);
            shared.kwh += kwh;
        }
        self.parts.push(api::SharedPart {
            amount: self.money(amount).to_string(),
            use_percent: percent.map(|percent| percent.to_string()).unwrap_or_default(),
            by_use: by_use.to_string(),
            by_area: self.money(amount - by_use).to_string(),
            estimated_area_percent: rounded(estimated, PERCENT_DECIMALS).normalize().to_string(),
            is_by_area_alone: is_by_area,
            ..pool.message
        });
        Ok(())
    }

    /// Shares `cost` among `stays` in equal parts for each home or device, by its days.
    pub fn share_equally(&mut self, cost: &Cost, stays: &[Stay<'_>]) -> Result<(), Message> {
        let is_per_device = cost.details.shared_by == Some(SharedBy::Device);
        let (item, unit) = if is_per_device { (Item::PerDevice, "devices") } else { (Item::PerHome, "homes") };
        let own_days =
            |stay: &Stay<'_>| if is_per_device { device_days(stay, cost.part) } else { stay.days.count().into() };
        let period = Decimal::from(self.terms.period.count());
        let weights = Vec::from_iter(stays.iter().map(|stay| own_days(stay) / period));
        let charges = self.charges(item, cost.amount, stays, &weights);
        let charges = charges.ok_or_else(|| coded!(remark::CostWithoutDevices { name: cost.name }))?;
        for (stay, charge) in stays.iter().zip(charges).filter(|(stay, _)| !own_days(stay).is_zero()) {
            let days = Decimal::from(stay.days.count());
            let quantity = rounded(own_days(stay) / days, QUANTITY_DECIMALS).normalize();
            let mut charge = Charge { name: cost.name.clone(), quantity, unit: unit.to_owned(), ..charge };
            if days != period {
                charge.periods = Some((rounded(days / period, PERIOD_DECIMALS).normalize(), "period".into()));
                charge.fraction = format!("{days}/{period}");
            }
            self.share_of(stay).charges.push(charge);
        }
        Ok(())
    }

    /// Shares an amount by `weights`, and returns a charge for each stay. Homes get their shares first, so that a change of user moves no
    /// cent of another home.
    fn charges(&self, item: Item, pool: Decimal, stays: &[Stay<'_>], weights: &[Decimal]) -> Option<Vec<Charge>> {
        let (decimals, mut rest) = (self.money(Decimal::ZERO).scale(), weights.iter().copied());
        let by_home: Vec<Vec<_>> = homes(stays).map(|home| rest.by_ref().take(home.len()).collect()).collect();
        let sums: Vec<Decimal> = by_home.iter().map(|home| home.iter().sum()).collect();
        let all: Decimal = sums.iter().sum();
        let amounts = allocate_in(decimals, pool, &sums)?.into_iter().zip(&by_home);
        let amounts: Option<Vec<_>> = amounts.map(|(amount, home)| allocate_in(decimals, amount, home)).collect();
        let shown = |quantity: Decimal| rounded(quantity, QUANTITY_DECIMALS).normalize();
        let price = rounded(pool.checked_div(all)?, PRICE_DECIMALS).normalize();
        let charge = |((stay, weight), amount): ((&Stay<'_>, &Decimal), Decimal)| Charge {
            quantity: shown(*weight),
            price,
            amount: self.money(amount),
            pool: Some((self.money(pool), shown(all))),
            ..Charge::new(item, self.tariff.name(), stay.days)
        };
        Some(stays.iter().zip(weights).zip(amounts?.concat()).map(charge).collect())
    }
}
