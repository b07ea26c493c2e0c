//! How long the calls behind the heat pages take, each at its first try.

use std::time::Instant;

use anyhow::{Context as _, Result};
use protocol::api::admin::heat_client::HeatClient;
use protocol::api::admin::{GetFindingRequest, GetHeatRequest, ListFindingsRequest};
use serde::Serialize;

use crate::programs::Console;

#[derive(Debug, Clone, Serialize)]
pub(super) struct Page {
    pub(super) name: String,
    pub(super) ms: u128,
}

/// Goes down from the plant to a home. A place's page has its heat of `days` and its findings.
pub(super) async fn time(heat: &mut HeatClient<Console>, days: u32) -> Result<Vec<Page>> {
    let (mut pages, mut costliest) = (Vec::new(), None);
    let mut next = Some(("plant".to_owned(), String::new()));
    while let Some((name, selector)) = next {
        let began = Instant::now();
        let request = GetHeatRequest { selector: selector.clone(), days, ..GetHeatRequest::default() };
        let reply = heat.get_heat(request).await.with_context(|| format!("heat of {name}"))?.into_inner();
        let request = ListFindingsRequest { selector, ..ListFindingsRequest::default() };
        let listed = heat.list_findings(request).await.with_context(|| format!("findings of {name}"))?.into_inner();
        pages.push(Page { name, ms: began.elapsed().as_millis() });
        costliest = costliest.or(listed.findings.into_iter().next());
        next = reply.places.into_iter().next().map(|place| (place.label, place.selector));
    }
    let began = Instant::now();
    let request = GetHeatRequest { selector: "unit=1".to_owned(), days, ..GetHeatRequest::default() };
    heat.get_heat(request).await.context("heat of units")?;
    pages.push(Page { name: "unit=1".to_owned(), ms: began.elapsed().as_millis() });
    let finding = costliest.context("there is no finding")?;
    let began = Instant::now();
    heat.get_finding(GetFindingRequest { id: finding.id, ..GetFindingRequest::default() })
        .await
        .context("a finding")?;
    pages.push(Page { name: "finding".to_owned(), ms: began.elapsed().as_millis() });
    let began = Instant::now();
    let request = GetHeatRequest { meter: finding.meter, days, ..GetHeatRequest::default() };
    heat.get_heat(request).await.context("heat of a meter")?;
    pages.push(Page { name: "meter".to_owned(), ms: began.elapsed().as_millis() });
    Ok(pages)
}
