//! Divides heating and hot water into a pool that goes by use and one that goes by area, and each pool among the stays.

use protocol::api::admin as api;
use protocol::coded;
use protocol::codes::Message;
use rust_decimal::Decimal;

use super::parts::Costs;
use super::stays::{Stay, homes};
use super::uses::{Uses, duration};
use crate::allocation::{allocate, allocate_in};
use crate::costs::CostPart;
use crate::rules::Rules;
use crate::slice::Terms;
use crate::statement::{Charge, Item};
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

#[derive(Debug)]
pub(super) struct Pools<'a> {
    terms: Terms<'a>,
    tariff: &'a Tariff,
    rules: &'a Rules,
    stays: &'a [Stay<'a>],
    parts: Vec<api::SharedPart>,
    shares: Vec<Shared>,
}

impl<'a> Pools<'a> {
    pub fn new(terms: Terms<'a>, tariff: &'a Tariff, rules: &'a Rules, stays: &'a [Stay<'a>]) -> Self {
        Self { terms, tariff, rules, stays, parts: Vec::new(), shares: vec![Shared::default(); stays.len()] }
    }

    pub fn finish(self) -> (Vec<api::SharedPart>, Vec<Shared>) {
        (self.parts, self.shares)
    }

    fn money(&self, amount: Decimal) -> Decimal {
        money(amount, &self.tariff.message.currency)
    }

    pub fn share(&mut self, part: CostPart, costs: &Costs, uses: &Uses) -> Result<(), Message> {
        let ([of_use, of_area], percent) = match part {
            CostPart::HotWater => {
                ([Item::HotWaterUse, Item::HotWaterArea], self.rules.hot_water.map(|it| it.use_percent))
            }
            _ => ([Item::HeatingUse, Item::HeatingArea], self.rules.heating_use_percent),
        };
        let area: Decimal = self.stays.iter().map(Stay::area_days).sum();
        let estimated = self.stays.iter().zip(&uses.of_stays).map(|(stay, used)| stay.area_days() * used.estimated);
        // Thirds of a home's devices must not tip it over the limit.
        let estimated = rounded(estimated.sum::<Decimal>() * Decimal::ONE_HUNDRED / area, PRICE_DECIMALS);
        let is_by_area = self.rules.estimated_area_percent.is_some_and(|most| estimated > most);
        let [of_joint, own] = costs.amounts(part);
        let amount = of_joint + own;
        let by_use = self.money(match percent {
            _ if is_by_area => Decimal::ZERO,
            Some(percent) => amount * percent / Decimal::ONE_HUNDRED,
            None => costs.heat_charge(part),
        });
        let whole = duration(uses.meters, self.rules, self.terms.period);
        let periods = Vec::from_iter(self.stays.iter().map(|it| duration(uses.meters, self.rules, it.days) / whole));
        let areas: Vec<Decimal> = self.stays.iter().zip(&periods).map(|(stay, part)| stay.area * part).collect();
        let weights: Vec<Decimal> = uses.of_stays.iter().map(|used| used.weight.max(Decimal::ZERO)).collect();
        let is_used = uses.is_complete && !is_by_area && weights.iter().any(|weight| !weight.is_zero());
        if !by_use.is_zero() {
            let charges = self.charges(of_use, by_use, &weights, uses.meters.unit()).filter(|_| is_used);
            let charges = charges.ok_or_else(|| coded!(remark::NothingToShareBy))?;
            for (Shared { charges, is_estimated, .. }, (charge, used)) in
                self.shares.iter_mut().zip(charges.zip(&uses.of_stays))
            {
                *is_estimated |= !used.remarks.is_empty();
                charges.push(Charge { remarks: used.remarks.clone(), ..charge });
            }
        }
        if by_use != amount {
            let charges = self.charges(of_area, amount - by_use, &areas, "m2");
            let charges = charges.ok_or_else(|| coded!(remark::NothingToShareBy))?;
            for ((Shared { charges, .. }, stay), (charge, part)) in
                self.shares.iter_mut().zip(self.stays).zip(charges.zip(periods))
            {
                let periods =
                    (part != Decimal::ONE).then(|| (rounded(part, PERIOD_DECIMALS).normalize(), "period".into()));
                charges.push(Charge { quantity: stay.area, periods, ..charge });
            }
        }
        let heat = allocate(costs.kwh(part), if is_used { &weights } else { &areas }).unwrap_or_default();
        for (nth, (shared, kwh)) in self.shares.iter_mut().zip(heat).enumerate() {
            let is_counted = is_used && uses.of_stays.get(nth).is_some_and(|used| used.remarks.is_empty());
            shared.is_estimated |= self.terms.is_information && !is_counted && !kwh.is_zero();
            shared.hot_water_kwh = (part == CostPart::HotWater).then_some(kwh).or(shared.hot_water_kwh);
            shared.kwh += kwh;
        }
        self.parts.push(api::SharedPart {
            part: part.name().to_owned(),
            joint: costs.joint().to_string(),
            kwh: costs.kwh(part).normalize().to_string(),
            of_joint: of_joint.to_string(),
            own: own.to_string(),
            amount: self.money(amount).to_string(),
            use_percent: percent.map(|percent| percent.to_string()).unwrap_or_default(),
            by_use: by_use.to_string(),
            by_area: self.money(amount - by_use).to_string(),
            estimated_area_percent: rounded(estimated, PERCENT_DECIMALS).normalize().to_string(),
            is_by_area_alone: is_by_area,
        });
        Ok(())
    }

    /// One for each stay. Homes get their shares first, so that a change of user moves no cent of another home.
    fn charges(
        &self,
        item: Item,
        pool: Decimal,
        weights: &[Decimal],
        unit: &str,
    ) -> Option<impl Iterator<Item = Charge> + use<>> {
        let (decimals, mut rest) = (self.money(Decimal::ZERO).scale(), weights.iter().copied());
        let by_home: Vec<Vec<_>> = homes(self.stays).map(|home| rest.by_ref().take(home.len()).collect()).collect();
        let sums: Vec<Decimal> = by_home.iter().map(|home| home.iter().sum()).collect();
        let all: Decimal = sums.iter().sum();
        let amounts = allocate_in(decimals, pool, &sums)?.into_iter().zip(&by_home);
        let amounts: Option<Vec<_>> = amounts.map(|(amount, home)| allocate_in(decimals, amount, home)).collect();
        let shown = |quantity: Decimal| rounded(quantity, QUANTITY_DECIMALS).normalize();
        let price = rounded(pool.checked_div(all)?, PRICE_DECIMALS).normalize();
        let charge = |((stay, weight), amount): ((&Stay<'_>, &Decimal), Decimal)| Charge {
            item,
            tariff: self.tariff.name().to_owned(),
            days: stay.days,
            quantity: shown(*weight),
            unit: unit.to_owned(),
            price,
            periods: None,
            amount: self.money(amount),
            pool: Some((self.money(pool), shown(all))),
            remarks: Vec::new(),
        };
        Some(Vec::from_iter(self.stays.iter().zip(weights).zip(amounts?.concat()).map(charge)).into_iter())
    }
}
