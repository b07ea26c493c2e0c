//! The buildings that have a tariff of their own: one with a utility's price list, and those of the district, which share costs.

use std::collections::{BTreeSet, HashMap};
use std::fmt::Write as _;

use anyhow::{Context as _, Result};
use api_messages::admin::billing_client::BillingClient;
use api_messages::admin::{Cost, Tariff};

use super::files::{import, tariff};
use super::names::{self, Labels};
use super::{DAY_S, Town, date, labels};
use crate::programs::Console;

type Billing = BillingClient<Console>;

/// The number of the building on a line that has the price list, and that of the district's building that has a gas boiler.
const UTILITY_BUILDING: usize = 2;
const GAS_BUILDING: usize = 1;
const CONTRACTED_WATT_PER_M2: u32 = 50;
const PRICE_LIST: &str = r#"[[charge]]
name = "Heat"
basis = "heat"
unit = "MWh"
price = 96

[[charge]]
name = "Capacity"
basis = "capacity"
per = "year"
bands = [{ up_to = 4, price = 58 }, { amount = 48, price = 46 }]

[[charge]]
name = "ΔT charge"
basis = "temperature-difference"
per = "year"
unit = "MWh"
constant = 860
reference = 30
bonus = { percent = 1, limit = 10 }
surcharge = { percent = 1, limit = 10 }
"#;

impl Town {
    pub(super) async fn enter_tariffs(&self, billing: &mut Billing, from: i64) -> Result<()> {
        if self.config.lines.len() > UTILITY_BUILDING {
            self.enter_price_list(billing, from).await.context("the utility's price list")?;
        }
        let district: BTreeSet<_> = self.allocators().filter_map(|device| device.labels.get(..4)).collect();
        for (number, building) in district.into_iter().enumerate() {
            let building = building.to_vec();
            let entered = match number {
                GAS_BUILDING => share_gas(billing, &building, from).await,
                _ => share_district_heat(billing, &building, from).await,
            };
            entered.context("the district's tariffs and costs")?;
        }
        Ok(())
    }

    async fn enter_price_list(&self, billing: &mut Billing, from: i64) -> Result<()> {
        let building = names::building(UTILITY_BUILDING);
        let path = path(&building);
        let mut capacities = "region,station,community,building,unit,household,capacity [kW]\n".to_owned();
        for (_, place, household) in self.homes().filter(|(_, place, _)| place.starts_with(&format!("{path},"))) {
            let kilowatt = f64::from(household.area_m2 * CONTRACTED_WATT_PER_M2) / 1_000.0;
            let _ = writeln!(capacities, "{place},{kilowatt:.1}");
        }
        import(billing, "households", capacities).await?;
        let utility = Tariff { price_list: PRICE_LIST.into(), ..without_prices("utility", &building, from) };
        billing.set_tariff(utility).await?;
        Ok(())
    }
}

async fn share_district_heat(billing: &mut Billing, building: &Labels, from: i64) -> Result<()> {
    let Tariff { name, selector, .. } = without_prices("shared", building, from);
    let shared = Tariff { name, selector, preset: "germany".into(), rules: by_allocators(), ..tariff(from) };
    billing.set_tariff(shared).await?;
    billing.set_cost(yearly_cost("Maintenance and metering", "730", building, from)).await?;
    Ok(())
}

async fn share_gas(billing: &mut Billing, building: &Labels, from: i64) -> Result<()> {
    let facts = format!("region,station,community,building,heated_by\n{},gas\n", path(building));
    import(billing, "households", facts).await?;
    let information = [("dispute_resolution", "We take no part in it."), ("average_kwh_per_m2", "130")];
    let gas = Tariff {
        preset: "germany-2023".into(),
        rules: by_allocators(),
        information: information.map(|(name, value)| (name.into(), value.into())).into(),
        is_tax_included: true,
        ..without_prices("gas", building, from)
    };
    billing.set_tariff(gas).await?;
    let invoice = Cost {
        quantity: "60000".into(),
        unit: "kWh".into(),
        co2_kg: "10884".into(),
        co2_cost: "777.09".into(),
        taxes: "1511".into(),
        ..yearly_cost("Gas", "7400", building, from)
    };
    let maintenance = Cost { labour: "300".into(), ..yearly_cost("Maintenance", "420", building, from) };
    for cost in [invoice, maintenance, yearly_cost("Metering", "180", building, from)] {
        billing.set_cost(cost).await?;
    }
    Ok(())
}

/// A tariff for one building, with the currency and the tax of the standard one.
fn without_prices(kind: &str, building: &Labels, from: i64) -> Tariff {
    let Tariff { from, currency, tax_percent, .. } = tariff(from);
    let name = format!("{kind}, {}", building.last().map_or("", |(_, name)| name));
    let selector = Vec::from_iter(building.iter().skip(2).map(|(label, value)| format!("{label}={value}"))).join(",");
    Tariff { name, selector, from, currency, tax_percent, ..Tariff::default() }
}

fn by_allocators() -> HashMap<String, String> {
    labels([("heating_by", "allocators".to_owned()), ("hot_water_use_percent", String::new())])
}

fn yearly_cost(name: &str, amount: &str, building: &Labels, from: i64) -> Cost {
    Cost {
        place: labels(building.clone()),
        name: name.into(),
        from: date(from),
        to: date(from + 365 * DAY_S),
        currency: "EUR".into(),
        amount: amount.into(),
        ..Cost::default()
    }
}

/// As cells of a CSV file.
fn path(building: &Labels) -> String {
    Vec::from_iter(building.iter().map(|(_, name)| name.as_str())).join(",")
}
