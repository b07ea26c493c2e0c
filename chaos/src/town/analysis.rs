//! Has hearth analyse days that were written past it.

use std::time::Duration;

use anyhow::{Context as _, Result};
use protocol::api::admin::heat_client::HeatClient;
use protocol::api::admin::{AnalyseRequest, GetAnalysisRequest};
use tokio::time::sleep;

use super::{DAY_S, date};
use crate::programs::Console;

const LOOK_EVERY: Duration = Duration::from_millis(500);

/// Returns when the days from midnight `from` to midnight `to` are analysed, and nothing waits.
pub async fn analyse(heat: &mut HeatClient<Console>, from: i64, to: i64) -> Result<()> {
    let request = AnalyseRequest { from: date(from), ..AnalyseRequest::default() };
    let mut analysis = heat.analyse(request).await.context("the analysis")?.into_inner();
    while analysis.waiting > 0 || analysis.last_day < date(to - DAY_S) {
        sleep(LOOK_EVERY).await;
        analysis = heat.get_analysis(GetAnalysisRequest::default()).await.context("the analysis")?.into_inner();
    }
    Ok(())
}
