//! Gives the demo's town its past, while the live meters are already being read.
//!
//! Whoever watches may kill a node or stop the database meanwhile. Every step can be done twice, so a failure starts over.

use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context as _, Result};
use api_messages::admin::ListFindingsRequest;
use api_messages::admin::billing_client::BillingClient;
use api_messages::admin::heat_client::HeatClient;
use tokio::sync::watch;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use super::client::Client;
use super::events::EventLog;
use super::view::View;
use crate::town::history::History;
use crate::town::{DAY_S, Town};

const HOUR_S: i64 = 3_600;
/// The past has a reading at every midnight, and one every hour for so many days before today.
const DETAILED_DAYS: i64 = 1;
const TRY_AGAIN: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(super) struct Past {
    pub(super) town: Arc<Town>,
    pub(super) days: u32,
    /// No live slot is older. Unix seconds.
    pub(super) until: i64,
    /// The database's.
    pub(super) url: String,
    pub(super) client: Client,
    pub(super) events: EventLog,
}

/// The number of open findings, once the past is analysed.
pub(super) type Findings = watch::Receiver<Option<u64>>;

impl Past {
    /// Begins after the first live reading is stored, so as not to delay it.
    pub(super) fn start(self, mut view: View, stop: CancellationToken) -> Findings {
        let (sender, findings) = watch::channel(None);
        let work = async move {
            let _ = view.wait_for(|view| view.as_ref().is_some_and(|view| view.stored > 0)).await;
            sender.send_replace(Some(if self.days == 0 { 0 } else { self.load().await }));
        };
        tokio::task::spawn_local(stop.run_until_cancelled_owned(work));
        findings
    }

    async fn load(&self) -> u64 {
        let mut told = String::new();
        loop {
            match self.try_to_load().await.map_err(|error| format!("the town's past waits: {error:#}")) {
                Ok(Some(findings)) => return findings,
                Err(text) if text != told => {
                    self.events.add(text.clone());
                    told = text;
                }
                Ok(None) | Err(_) => {}
            }
            sleep(TRY_AGAIN).await;
        }
    }

    /// None while the tables are not ready.
    async fn try_to_load(&self) -> Result<Option<u64>> {
        let Some(mut history) = History::open(&self.town, &self.url).await? else { return Ok(None) };
        let (console, days, today) = (self.client.any_console()?, self.days, self.town.today);
        let from = today - i64::from(days) * DAY_S;
        history.write(&moments(from, today, self.until)).await?;
        self.town.enter(BillingClient::new(console.clone()), from).await?;
        self.town.open_office(console.clone(), from).await?;
        self.events.add(format!("the town has households, a tariff, and {days} days of readings and weather"));
        let mut heat = HeatClient::new(console);
        self.town.until_analysed(&mut heat, from).await?;
        let findings = heat.list_findings(ListFindingsRequest::default()).await.context("findings")?.into_inner().total;
        self.events.add_with_command(&format!("the past is analysed: {findings} findings"), "hearth finding list");
        self.events.print_essentials();
        Ok(Some(findings))
    }
}

fn moments(from: i64, today: i64, until: i64) -> Vec<i64> {
    let is_kept = |at: &i64| *at >= today - DETAILED_DAYS * DAY_S || at % DAY_S == 0;
    (from..until).step_by(HOUR_S as usize).filter(is_kept).collect()
}
