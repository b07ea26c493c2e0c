//! Waits for hearth's analysis of the town.

use std::time::Duration;

use anyhow::{Context as _, Result};
use api_messages::admin::heat_client::HeatClient;
use api_messages::admin::{AnalyseRequest, Analysis, GetAnalysisRequest};
use tokio::time::sleep;

use super::{DAY_S, Town, date};
use crate::programs::Console;

const LOOK_EVERY: Duration = Duration::from_millis(500);

impl Town {
    /// Returns when the days from `from` to yesterday are analysed, and nothing waits.
    pub async fn until_analysed(&self, heat: &mut HeatClient<Console>, from: i64) -> Result<()> {
        loop {
            let analysis = until_idle(heat).await?;
            if analysis.last_day >= date(self.today - DAY_S) {
                if analysis.first_day <= date(from) {
                    return Ok(());
                }
                // By itself hearth goes back only two months.
                request_analysis(heat, from).await?;
            }
            sleep(LOOK_EVERY).await;
        }
    }
}

/// Returns when nothing waits for the analysis.
pub async fn until_idle(heat: &mut HeatClient<Console>) -> Result<Analysis> {
    loop {
        let analysis = heat.get_analysis(GetAnalysisRequest::default()).await.context("the analysis")?.into_inner();
        if analysis.waiting == 0 {
            return Ok(analysis);
        }
        sleep(LOOK_EVERY).await;
    }
}

pub async fn request_analysis(heat: &mut HeatClient<Console>, from: i64) -> Result<()> {
    heat.analyse(AnalyseRequest { from: date(from), ..AnalyseRequest::default() }).await.context("the analysis")?;
    Ok(())
}
