//! Waits for hearth's analysis of the town.

use std::time::Duration;

use anyhow::{Context as _, Result};
use protocol::api::admin::GetAnalysisRequest;
use protocol::api::admin::heat_client::HeatClient;
use tokio::time::sleep;

use super::{DAY_S, Town, date};
use crate::programs::Console;

const LOOK_EVERY: Duration = Duration::from_millis(500);

impl Town {
    /// Returns when yesterday is analysed, and nothing waits.
    pub async fn until_analysed(&self, heat: &mut HeatClient<Console>) -> Result<()> {
        loop {
            let analysis = heat.get_analysis(GetAnalysisRequest::default()).await.context("the analysis")?.into_inner();
            if analysis.waiting == 0 && analysis.last_day >= date(self.today - DAY_S) {
                return Ok(());
            }
            sleep(LOOK_EVERY).await;
        }
    }
}
