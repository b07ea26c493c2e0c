//! What the demo's billing office needs to share costs and to send statements: the district's tariffs and costs, an issuer, and
//! the addresses and advances of accounts.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use anyhow::{Context as _, Result};
use protocol::api::admin::billing_client::BillingClient;
use protocol::api::admin::delivery_client::DeliveryClient;
use protocol::api::admin::{Cost, Issuer, Tariff};

use super::files::{import, tariff};
use super::{DAY_S, Town, date};
use crate::programs::Console;

impl Town {
    /// After [`Self::enter`]. Doing it again changes nothing.
    pub async fn open_office(&self, console: Console, from: i64) -> Result<()> {
        let mut billing = BillingClient::new(console.clone());
        let buildings: BTreeSet<_> = self.allocators().filter_map(|device| device.labels.get(..4)).collect();
        for building in buildings {
            let selector =
                Vec::from_iter(building.iter().skip(2).map(|(label, value)| format!("{label}={value}"))).join(",");
            let rules = [("heating_by", "allocators"), ("hot_water_use_percent", "")]
                .map(|(name, value)| (name.into(), value.into()));
            let name = format!("shared, {}", building.last().map_or("", |(_, name)| name));
            let shared = Tariff { name, selector, preset: "germany".into(), rules: rules.into(), ..tariff(from) };
            billing.set_tariff(shared).await.context("the district's tariff")?;
            let place = building.iter().map(|(label, value)| ((*label).to_owned(), value.clone())).collect();
            let [name, currency, amount] = ["Maintenance and metering", "EUR", "730"].map(str::to_owned);
            let cost = Cost {
                place,
                name,
                from: date(from),
                to: date(from + 365 * DAY_S),
                currency,
                amount,
                ..Cost::default()
            };
            billing.set_cost(cost).await.context("the district's costs")?;
        }
        let [name, address, contact, note] = [
            "Town Heat Works",
            "1 Boiler Lane\nHarbour",
            "billing@example.com",
            "Please pay within 30 days, and give the number.",
        ]
        .map(str::to_owned);
        DeliveryClient::new(console)
            .set_issuer(Issuer { name, address, contact, note, ..Issuer::default() })
            .await
            .context("the issuer")?;
        let (mut accounts, mut advances) =
            ("account,email,language\n".to_owned(), "account,day,amount [EUR]\n".to_owned());
        let firsts =
            Vec::from_iter((from..=self.today).step_by(DAY_S as usize).map(date).filter(|day| day.ends_with("-01")));
        for (number, _, household) in self.homes() {
            // One in five gets letters on paper.
            let email = if number % 5 == 0 { String::new() } else { format!("a-{number}@example.com") };
            let language = match household.tenant.rsplit(' ').next() {
                Some("Chen" | "Li" | "Wang" | "Zhang") => "zh",
                Some("Bauer" | "Fischer" | "Meyer") => "de",
                _ => "en",
            };
            let _ = writeln!(accounts, "A-{number},{email},{language}");
            for day in firsts.iter().filter(|_| household.vacated.is_none()) {
                let _ = writeln!(advances, "A-{number},{day},150");
            }
        }
        import(&mut billing, "accounts", accounts).await?;
        if advances.lines().count() > 1 { import(&mut billing, "advances", advances).await } else { Ok(()) }
    }
}
