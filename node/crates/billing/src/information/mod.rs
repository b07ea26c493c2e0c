//! What a statement shows beside its charges: its part of CO2 and labour costs, the texts of its tariff, and what its heat is compared with.

mod required;
mod weather;

use std::collections::BTreeSet;

use api_messages::admin as api;
use jiff::ToSpan as _;
use rust_decimal::Decimal;

use crate::averages::hides_each_home;
use crate::costs::{CostKind, CostPart};
use crate::days::Days;
use crate::doubts::unusual_co2_information;
use crate::facts::{
    AREA_FEE, AVERAGE, AVERAGE_KWH_PER_M2, BASE_LOAD_PERCENT, BUILDING_ADDRESS, HEATED_BY, WEATHER, information_names,
};
use crate::households::{Household, Households};
use crate::profile::Profile;
use crate::rules::Rules;
use crate::slice::{Slice, Terms};
use crate::statement::Statement;
use crate::tariffs::money;
use crate::units::{Counter, rounded};

const KG_DECIMALS: u32 = 1;

fn number(text: &str) -> Option<Decimal> {
    text.parse().ok()
}

fn text(number: Option<Decimal>) -> String {
    number.map(|number| number.to_string()).unwrap_or_default()
}

/// What one account used, and how large its stay was.
#[derive(Debug, Clone, Copy, Default)]
struct Usage {
    /// The heat, with that of hot water.
    kwh: Decimal,
    hot_water_kwh: Decimal,
    /// Its m2 times years, with each day weighted by the heating that it needs; and its m2 times days.
    heated_area: Decimal,
    area_days: Decimal,
}

impl Usage {
    fn of(slices: &[Slice<'_>]) -> Self {
        let rules = Rules::usual();
        let mut usage = Self::default();
        for slice in slices {
            let area = slice.area.unwrap_or_default();
            let year = Days { from: slice.days.from, to: slice.days.from.saturating_add(1.year()) };
            // With a share of the fuel in its first slice, a stay's own meters do not count beside it.
            let is_by_fuel = slices.iter().any(|slice| slice.fuel_kwh.is_some());
            usage.kwh += if is_by_fuel { slice.fuel_kwh.unwrap_or_default() } else { slice.kwh(Counter::Energy) };
            usage.hot_water_kwh += slice.hot_water_kwh.unwrap_or_default();
            usage.heated_area += area * rules.season(slice.days) / rules.season(year);
            usage.area_days += area * Decimal::from(slice.days.count());
        }
        usage
    }

    /// What it would have used at the mean of `all`, which are of its building. `None` if that tells something of a single home.
    fn average(self, all: &[Self], accounts: usize) -> Option<Decimal> {
        let sum = |figure: fn(&Self) -> Decimal| all.iter().map(figure).sum::<Decimal>();
        let mut largest = Vec::from_iter(all.iter().map(|usage| usage.kwh));
        largest.sort_unstable();
        hides_each_home(accounts, largest.iter().rev().take(2).sum(), sum(|it| it.kwh)).then_some(())?;
        let heating = (sum(|it| it.kwh - it.hot_water_kwh) * self.heated_area).checked_div(sum(|it| it.heated_area))?;
        Some(heating + (sum(|it| it.hot_water_kwh) * self.area_days).checked_div(sum(|it| it.area_days))?)
    }
}

/// Adds the information to `statements`, which are of one building. `slices` are those of each.
pub(crate) fn add(terms: Terms<'_>, households: &Households, slices: &[&[Slice<'_>]], statements: &mut [Statement]) {
    let has_any = terms.tariffs.all.iter().any(|tariff| !tariff.information.is_empty())
        || terms.costs.iter().any(|cost| !cost.details.is_empty())
        || households.values().any(Household::has_facts);
    if !has_any {
        return;
    }
    let usages = Vec::from_iter(slices.iter().map(|slices| Usage::of(slices)));
    let using =
        statements.iter().zip(&usages).filter(|(it, usage)| !it.account.is_empty() && usage.kwh > Decimal::ZERO);
    let homes = BTreeSet::from_iter(using.clone().map(|(statement, _)| &statement.place)).len();
    let accounts = homes.min(BTreeSet::from_iter(using.map(|(statement, _)| &statement.account)).len());
    for ((statement, slices), usage) in statements.iter_mut().zip(slices).zip(&usages) {
        let Some(tariff) = slices.last().and_then(|last| last.tariff).filter(|_| statement.problems.is_empty()) else {
            continue;
        };
        let profile = Profile::new(households, &statement.place, tariff, statement.period.to.saturating_sub(1.day()));
        let mut it = api::StatementInformation {
            texts: information_names()
                .chain([BUILDING_ADDRESS])
                .filter_map(|name| Some((name.to_owned(), profile.text(name)?.to_owned())))
                .collect(),
            heated_by: profile.text(HEATED_BY).unwrap_or_default().to_owned(),
            area_fee: text(area_fee(profile, slices)),
            ..Default::default()
        };
        match &statement.sharing {
            Some(sharing) => add_building_costs(&mut it, statement, sharing, &tariff.message.currency),
            None => add_co2_of_heat(&mut it, profile, slices),
        }
        let benchmark =
            profile.number(AVERAGE_KWH_PER_M2).map(|kwh| kwh * usage.heated_area).filter(|kwh| !kwh.is_zero());
        let of_building = || usage.average(&usages, accounts).filter(|_| tariff.requires(AVERAGE));
        if let Some(kwh) = benchmark.or_else(of_building) {
            it.average_kwh = kwh.round().to_string();
            (if benchmark.is_some() { "benchmark" } else { "building" }).clone_into(&mut it.average_by);
        }
        if tariff.requires(WEATHER) {
            add_weather(&mut it, terms, profile, *usage);
        }
        let doubts = required::doubts(profile, terms, statement, &it);
        statement.doubts.extend(unusual_co2_information(profile));
        statement.doubts.extend(doubts);
        statement.information = Some(Box::new(it)).filter(|it| **it != api::StatementInformation::default());
    }
}

fn area_fee(profile: Profile<'_>, slices: &[Slice<'_>]) -> Option<Decimal> {
    let fee = |slice: &Slice<'_>| {
        let tariff = slice.tariff?;
        let price = Profile { tariff, day: slice.days.from, ..profile }.number(AREA_FEE)?;
        Some(tariff.cycle.periods(slice.days).times(slice.area? * price))
    };
    let charged = slices.iter().filter(|slice| slice.tariff.is_some());
    Some(money(charged.map(fee).sum::<Option<Decimal>>()?, &profile.tariff.message.currency))
}

fn add_co2_of_heat(it: &mut api::StatementInformation, profile: Profile<'_>, slices: &[Slice<'_>]) {
    let of_slice = |slice: &Slice<'_>| {
        let profile = Profile { tariff: slice.tariff?, day: slice.days.from, ..profile };
        let [kg, net] = profile.co2_of(slice.kwh(Counter::Energy))?;
        Some([kg, profile.with_tax(net)])
    };
    let sums = slices.iter().filter_map(of_slice).reduce(|[kg, cost], [more_kg, more]| [kg + more_kg, cost + more]);
    if let Some([kg, cost]) = sums {
        it.co2_kg = rounded(kg, KG_DECIMALS).normalize().to_string();
        it.co2_cost = money(cost, &profile.tariff.message.currency).to_string();
    }
}

/// Adds the building's labour, taxes, metering fees and CO2 costs, and the statement's part of them. That part is in proportion to its
/// share of the costs that include them.
fn add_building_costs(
    it: &mut api::StatementInformation,
    statement: &Statement,
    sharing: &api::CostSharing,
    currency: &str,
) {
    let share_in = |part: CostPart| {
        let own = statement.charges.iter().filter(|charge| charge.item.cost_part() == Some(part));
        let all = sharing.parts.iter().filter(|it| it.part == part.name()).filter_map(|it| number(&it.amount));
        own.map(|charge| charge.amount).sum::<Decimal>().checked_div(all.sum()).unwrap_or_default()
    };
    let of_joint = |part: CostPart| {
        let shared = sharing.parts.iter().find(|it| it.part == part.name());
        shared.and_then(|it| number(&it.of_joint)?.checked_div(number(&it.joint)?)).unwrap_or_default()
    };
    let share_of = |part: &str| match [CostPart::Heating, CostPart::HotWater].into_iter().find(|it| it.name() == part) {
        Some(part) => share_in(part),
        None => [CostPart::Heating, CostPart::HotWater].map(|part| of_joint(part) * share_in(part)).iter().sum(),
    };
    let share_of_cost = |cost: &api::Cost| {
        if cost.shared_by.is_empty() {
            return share_of(&cost.part);
        }
        let own = statement.charges.iter().filter(|charge| charge.pool.is_some() && charge.name == cost.name);
        let all = sharing.costs.iter().filter(|it| it.name == cost.name).filter_map(|it| number(&it.amount));
        own.map(|charge| charge.amount).sum::<Decimal>().checked_div(all.sum()).unwrap_or_default()
    };
    let sum = |figure: &dyn Fn(&api::Cost) -> Option<Decimal>| {
        sharing.costs.iter().filter_map(figure).reduce(|sum, more| sum + more)
    };
    let in_money = |amount: Option<Decimal>| text(amount.map(|amount| money(amount, currency)));
    it.building_labour = in_money(sum(&|cost| number(&cost.labour)));
    it.labour = in_money(sum(&|cost| Some(number(&cost.labour)? * share_of_cost(cost))));
    it.building_taxes = in_money(sum(&|cost| number(&cost.taxes)));
    it.building_metering =
        in_money(sum(&|cost| number(&cost.amount).filter(|_| cost.kind == CostKind::Metering.name())));
    if let Some(co2) = &sharing.co2 {
        let cost = number(&co2.cost).unwrap_or_default();
        let of_tariff = cost - sum(&|cost| number(&cost.co2_cost)).unwrap_or_default();
        let of_items = sum(&|cost| Some(number(&cost.co2_cost)? * share_of(&cost.part))).unwrap_or_default();
        let whole = of_items + of_tariff * share_of(CostPart::Joint.name());
        it.co2_cost =
            in_money(number(&co2.tenants).map(|tenants| (whole * tenants).checked_div(cost).unwrap_or_default()));
    }
}

fn add_weather(it: &mut api::StatementInformation, terms: Terms<'_>, profile: Profile<'_>, usage: Usage) {
    let correction = weather::correction(profile.building, terms.outdoor, terms.period);
    correction.by.clone_into(&mut it.weather_by);
    it.weather_factor = text(correction.factor);
    it.earlier_weather_factor = text(correction.earlier_factor);
    let base_load = profile.number(BASE_LOAD_PERCENT).filter(|_| !profile.tariff.shares_costs());
    let hot_water_kwh = base_load.map_or(usage.hot_water_kwh, |percent| usage.kwh * percent / Decimal::ONE_HUNDRED);
    it.hot_water_kwh = rounded(hot_water_kwh, 3).normalize().to_string();
    it.heating_kwh = rounded(usage.kwh - hot_water_kwh, 3).normalize().to_string();
}
