//! What the town's billing office enters into hearth: households, outdoor temperatures and a tariff.

use std::fmt::Write as _;

use anyhow::{Context as _, Result, bail};
use api_messages::admin::billing_client::BillingClient;
use api_messages::admin::{ImportFileRequest, Tariff};

use super::building::Household;
use super::{DAY_S, Town, date, names, weather};
use crate::programs::Console;

const FIRST_ACCOUNT: u32 = 100_001;

impl Town {
    /// Enters all three, for the days from `from` on. Doing it again changes nothing.
    ///
    /// The temperatures make hearth analyse these days, so the history has to be written first.
    pub async fn enter(&self, mut billing: BillingClient<Console>, from: i64) -> Result<()> {
        import(&mut billing, "households", self.households()).await?;
        import(&mut billing, "weather", self.weather(from)).await?;
        billing.set_tariff(tariff(from)).await.context("the tariff")?;
        Ok(())
    }

    /// Each with the number of its account, and its place as cells of a CSV file.
    pub(super) fn homes(&self) -> impl Iterator<Item = (u32, String, &Household)> {
        let homes = self.buildings.iter().enumerate().flat_map(|(number, sites)| {
            sites.iter().filter_map(move |site| Some((number, &site.labels, site.household.as_ref()?)))
        });
        (FIRST_ACCOUNT..).zip(homes).map(|(account, (building, labels, household))| {
            let place: Vec<_> =
                names::building(building).into_iter().chain(labels.clone()).map(|(_, name)| name).collect();
            (account, place.join(","), household)
        })
    }

    fn households(&self) -> String {
        let mut csv = "region,station,community,building,unit,household,from,account,name,area\n".to_owned();
        for (account, place, household) in self.homes() {
            let _ = writeln!(csv, "{place},,A-{account},{},{}", household.tenant, household.area_m2);
            if let Some(vacated) = household.vacated {
                let _ = writeln!(csv, "{place},{},vacant,,", date(vacated as i64));
            }
        }
        csv
    }

    fn weather(&self, from: i64) -> String {
        let outdoor = self.weather.outdoor();
        (from..self.today).step_by(DAY_S as usize).fold("day,temperature\n".to_owned(), |mut csv, day| {
            let [begin, end] = [day, day + DAY_S].map(|at| outdoor.integral(at as f64));
            let _ = writeln!(csv, "{},{:.1}", date(day), (end - begin) / weather::DAY);
            csv
        })
    }
}

pub(super) async fn import(billing: &mut BillingClient<Console>, kind: &str, csv: String) -> Result<()> {
    let (kind, file_name) = (kind.to_owned(), format!("{kind}.csv"));
    // A town may have winter all year, which hearth takes for a wrong unit unless it is told.
    let temperature_unit = "C".to_owned();
    let request = ImportFileRequest {
        kind,
        file: csv.into(),
        file_name: file_name.clone(),
        temperature_unit,
        ..Default::default()
    };
    let imported = billing.import_file(request).await.with_context(|| file_name.clone())?.into_inner();
    if let Some(error) = imported.errors.first() {
        bail!("{file_name}: row {}: {}", error.row, error.message);
    }
    Ok(())
}

pub(super) fn tariff(from: i64) -> Tariff {
    let [name, currency, fixed, area_price, heat_price, tax_percent] =
        ["standard", "EUR", "6.50", "0.35", "0.11", "19"].map(str::to_owned);
    Tariff { name, from: date(from), currency, fixed, area_price, heat_price, tax_percent, ..Tariff::default() }
}
