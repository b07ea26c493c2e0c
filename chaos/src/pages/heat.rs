//! The calls about heat and findings, in the simulated town.

use anyhow::{Context as _, Result};
use api_messages::admin as api;
use api_messages::admin::heat_client::HeatClient;
use api_messages::admin::readings_client::ReadingsClient;

use super::{Pages, RARE};
use crate::clock::Stamp;
use crate::programs::Console;

const YEAR_MS: u64 = 365 * 86_400_000;

impl Pages {
    /// Each place from the plant down to the home of the first finding, for 30 days and for a year, and selectors across buildings.
    pub async fn of_heat(console: &Console) -> Result<Self> {
        let heat = || HeatClient::new(console.clone());
        let findings = |selector: &str, state: &str, sort: &str| {
            let [selector, state, sort] = [selector, state, sort].map(str::to_owned);
            call!(heat(), list_findings, api::ListFindingsRequest { selector, state, sort, ..Default::default() })
        };
        let figures = |selector: &str, days| {
            call!(heat(), get_heat, api::GetHeatRequest { selector: selector.to_owned(), days, ..Default::default() })
        };
        let listed = heat()
            .list_findings(api::ListFindingsRequest { limit: 1_000, ..Default::default() })
            .await
            .context("findings")?;
        let is_of_home = |finding: &api::Finding| finding.labels.contains_key("household");
        let finding = listed.into_inner().findings.into_iter().find(is_of_home).context("no home has a finding")?;
        let (mut calls, mut terms) = (Vec::new(), Vec::new());
        for level in ["plant", "region", "station", "community", "building", "unit", "household"] {
            terms.extend(finding.labels.get(level).map(|name| format!("{level}={name}")));
            let selector = terms.join(",");
            calls.push((format!("heat of a {level}"), figures(&selector, 30)));
            calls.push((format!("heat of a {level}, a year"), figures(&selector, 365)));
            calls.push((format!("findings of a {level}"), findings(&selector, "", "")));
        }
        let pilot_in_region = format!("pilot=yes,{}", terms.first().context("a home has no place")?);
        for selector in ["unit=1", "household=1-101", "pilot=yes", &pilot_in_region, "dialect=mbus"] {
            calls.push((format!("{RARE}heat of {selector}"), figures(selector, 30)));
            // As many homes as the console asks for.
            let year =
                api::GetHeatRequest { selector: selector.to_owned(), days: 365, limit: 200, ..Default::default() };
            calls.push((format!("{RARE}heat of {selector}, a year"), call!(heat(), get_heat, year)));
        }
        let (id, meter) = (finding.id, finding.meter);
        let year = api::GetHeatRequest { meter: meter.clone(), days: 365, ..Default::default() };
        let from = Stamp::now().wall.cast_unsigned() / 1_000 - YEAR_MS;
        let months = api::SeriesRequest { meter, step: "month".to_owned(), from, to: 0, fill_gaps: true };
        let others = [
            ("all findings by place", findings("", "all", "place")),
            ("a finding", call!(heat(), get_finding, api::GetFindingRequest { id, ..Default::default() })),
            ("heat of a meter, a year", call!(heat(), get_heat, year)),
            ("months of a meter", call!(ReadingsClient::new(console.clone()), series, months)),
        ];
        calls.extend(others.map(|(name, call)| (name.to_owned(), call)));
        Ok(Self(calls))
    }
}
