//! Follows the feed twice: as a reader that asks any node, and as the receiver of an outlet that refuses some deliveries.

use std::collections::BTreeMap;
use std::sync::atomic::{AtomicU32, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use anyhow::{Result, ensure};
use api_messages::admin as api;
use api_messages::admin::outlets_client::OutletsClient;
use api_messages::admin::readings_client::ReadingsClient;
use message_codes::Message;
use message_codes::error::FeedRestored;
use serde::Deserialize;

use super::Client;
use crate::random::Random;
use crate::suite::history::{FeedGap, FeedRow, Received, now};
use crate::suite::retry::retry;
use crate::suite::testbed::Testbed;
use crate::webhook::Webhook;

const OUTLET: &str = "chaos";
const PAUSE: Duration = Duration::from_secs(1);
/// Pages end within batches.
const PAGE_ROWS: u32 = 150;
const REFUSES_ONE_IN: u32 = 7;
/// Older readings are stored by SQL for the archive, and so are not in the feed.
const AGE_MAX: &str = "100 DAY";

#[derive(Debug)]
pub struct Followers {
    webhook: Webhook,
    pushed: Arc<Mutex<Received>>,
    reader: tokio::sync::Mutex<Reader>,
}

#[derive(Debug, Default)]
struct Reader {
    cursor: String,
    received: Received,
}

#[derive(Deserialize)]
struct Delivery {
    readings: Vec<FeedRow>,
    gap: Option<Notice>,
}

#[derive(Deserialize)]
struct Notice {
    parameters: BTreeMap<String, String>,
}

pub async fn prepare(bed: &Testbed) -> Result<Followers> {
    let pushed = Arc::new(Mutex::new(Received { is_outlet: true, ..Received::default() }));
    let received = Arc::clone(&pushed);
    let requests = Arc::new(AtomicU32::new(1));
    let takes = move |body: &[u8]| {
        let is_refused = requests.fetch_add(1, Ordering::Relaxed).is_multiple_of(REFUSES_ONE_IN);
        let Some(delivery) = serde_json::from_slice::<Delivery>(body).ok().filter(|_| !is_refused) else {
            return false;
        };
        let mut received = received.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(notice) = delivery.gap {
            note_gap(&mut received, notice.parameters.get("from").map(String::as_str));
        }
        received.rows.extend(delivery.readings);
        true
    };
    let host = bed.broker.lock().await.address.ip();
    let followers =
        Followers { webhook: Webhook::listen(host, takes).await?, pushed, reader: tokio::sync::Mutex::default() };
    let mut random = Random::new(bed.seed);
    retry("the outlet is added", async || followers.keep_outlet(bed, &bed.api.any_node(&mut random)).await).await?;
    Ok(followers)
}

pub async fn run(mut client: Client<'_>, followers: &Followers) {
    let bed = client.bed;
    while client.pause(PAUSE).await {
        let node = client.any_node();
        // Calls fail during faults. What counts is what has arrived in the end.
        let work = async {
            let _ = followers.read_to_end(bed, &node).await;
            let _ = followers.keep_outlet(bed, &node).await;
        };
        client.stop.run_until_cancelled(work).await;
    }
}

/// Lets both catch up, and records what they and the database have. No reading may be stored meanwhile.
pub async fn compare_feed(bed: &Testbed, followers: &Followers) -> Result<()> {
    let mut random = Random::new(bed.seed);
    let read =
        retry("the feed is read", async || followers.read_to_end(bed, &bed.api.any_node(&mut random)).await).await;
    let mut reader = followers.reader.lock().await.received.clone();
    reader.error_at_end = read.err().map(|error| format!("{error:#}"));
    let caught_up = retry("the outlet catches up", async || {
        let outlet = followers.keep_outlet(bed, &bed.api.any_node(&mut random)).await?;
        let is_idle = |progress: &api::OutletProgress| progress.backlog == 0 && progress.error.is_empty();
        ensure!(outlet.progress.as_ref().is_some_and(is_idle), "it is at {:?}", outlet.progress);
        Ok(())
    });
    let error_at_end = caught_up.await.err().map(|error| format!("{error:#}"));
    let outlet = Received { error_at_end, ..followers.pushed.lock().unwrap_or_else(PoisonError::into_inner).clone() };
    let stored = stored_rows(bed).await?;
    bed.recorder.with(|history| {
        history.feed.stored = stored;
        history.feed.received = [("the reader".to_owned(), reader), ("the webhook".to_owned(), outlet)].into();
    });
    Ok(())
}

async fn stored_rows(bed: &Testbed) -> Result<Vec<FeedRow>> {
    let ms = |column: &str| format!("TIMESTAMPDIFF(MICROSECOND, '1970-01-01', {column}) DIV 1000");
    let sql = format!(
        "SELECT meter_id, {}, IF(kind = 1, 'scheduled', 'on-demand'), {}, energy_joule, quality FROM reading \
         WHERE slot > UTC_DATE() - INTERVAL {AGE_MAX}",
        ms("slot"),
        ms("read_at")
    );
    let row = |(meter_id, slot, kind, read_at, energy_joule, quality)| FeedRow {
        meter_id,
        slot,
        kind,
        read_at,
        energy_joule,
        quality,
    };
    Ok(bed.database.query(&sql).await?.into_iter().map(row).collect())
}

impl Followers {
    async fn read_to_end(&self, bed: &Testbed, node: &str) -> Result<()> {
        let mut reader = self.reader.lock().await;
        loop {
            let request = api::FeedRequest { cursor: reader.cursor.clone(), limit: PAGE_ROWS, ..Default::default() };
            match bed.api.call(node, async |console| ReadingsClient::new(console).feed(request).await).await {
                Ok(page) => {
                    reader.received.rows.extend(page.rows.into_iter().map(feed_row));
                    reader.cursor = page.cursor;
                    if !page.has_more {
                        return Ok(());
                    }
                }
                Err(status) => {
                    let message = Message::from(&status);
                    ensure!(message.code == FeedRestored::CODE, "{status}");
                    message.parameter("cursor").unwrap_or_default().clone_into(&mut reader.cursor);
                    note_gap(&mut reader.received, message.parameter("from"));
                }
            }
        }
    }

    /// Adds the outlet, or gives it its secret again after a restore, as the manual says.
    async fn keep_outlet(&self, bed: &Testbed, node: &str) -> Result<api::Outlet> {
        let listed = bed
            .api
            .call(node, async |console| OutletsClient::new(console).list(api::ListOutletsRequest {}).await)
            .await?;
        let name = OUTLET.to_owned();
        let settings = Some(api::OutletSettings {
            url: Some(self.webhook.url()),
            secret: Some("chaos".to_owned()),
            ..Default::default()
        });
        let Some(outlet) = listed.outlets.into_iter().next() else {
            let request = api::AddOutletRequest { name, settings, start: "oldest".to_owned() };
            let added = bed.api.call(node, async |console| OutletsClient::new(console).add(request).await).await?;
            return Ok(added.outlet.unwrap_or_default());
        };
        if outlet.progress.as_ref().is_some_and(|progress| progress.error.contains("backup")) {
            let request = api::ChangeOutletRequest { name, settings };
            bed.api.call(node, async |console| OutletsClient::new(console).change(request).await).await?;
        }
        Ok(outlet)
    }
}

/// A notice without the slot `from` names nothing.
fn note_gap(received: &mut Received, from: Option<&str>) {
    let from = from.and_then(|from| from.parse().ok()).unwrap_or(u64::MAX);
    received.gaps.push(FeedGap { at: now(), rows_before: received.rows.len(), from });
}

fn feed_row(row: api::ExportRow) -> FeedRow {
    let api::ExportRow { meter_id, slot, kind, read_at, energy_joule, quality, .. } = row;
    FeedRow { meter_id, slot, kind, read_at, energy_joule, quality }
}
