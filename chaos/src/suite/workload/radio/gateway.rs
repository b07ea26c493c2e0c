//! A gateway that posts to any node until it has an answer: out of order, some telegrams late, and some twice.

use std::time::Duration;

use super::{Heard, Inboxes};
use crate::radio::{Delivery, Uplink};
use crate::suite::history::now;
use crate::suite::radio_plant::WEST;
use crate::suite::retry::retry;
use crate::suite::workload::Client;

const PAUSE: Duration = Duration::from_millis(500);
const POST_LIMIT: Duration = Duration::from_secs(3);
/// Of so many telegrams one waits for the next delivery, and one is in that one again.
const LATE_ONE_IN: u64 = 5;
const TWICE_ONE_IN: u64 = 8;
/// After one of so many deliveries. Two in five last until a slot in them is closed.
const OUTAGE_ONE_IN: u64 = 30;
const OUTAGE: Duration = Duration::from_secs(12);

pub async fn run(mut client: Client<'_>, inboxes: &Inboxes, name: &str, token: &str) {
    let (uplink, mut waiting) = (Uplink::new(client.bed.api.contexts(), token, POST_LIMIT), Vec::new());
    while client.pause(PAUSE).await {
        waiting.extend(inboxes.take(name));
        let (late, mut batch): (Vec<_>, Vec<_>) = waiting.into_iter().partition(|_| client.is_one_in(LATE_ONE_IN));
        waiting = late;
        waiting.extend(batch.iter().filter(|_| client.is_one_in(TWICE_ONE_IN)).cloned());
        batch.sort_by_cached_key(|_| client.random.number());
        deliver(&mut client, &uplink, name, &batch).await;
        if name == WEST && client.is_one_in(OUTAGE_ONE_IN) {
            client.pause(OUTAGE).await;
            // Without power it has heard nothing meanwhile; without a network it has a backlog.
            if client.is_one_in(2) {
                inboxes.take(name);
            }
        }
    }
    waiting.extend(inboxes.take(name));
    deliver(&mut client, &uplink, name, &waiting).await;
}

async fn deliver(client: &mut Client<'_>, uplink: &Uplink, gateway: &str, batch: &[Heard]) {
    if batch.is_empty() {
        return;
    }
    let (bed, stop, began) = (client.bed, client.stop, now());
    let body: String = batch.iter().map(|heard| heard.message.as_str()).collect();
    let mut post = async || {
        let node = client.any_node();
        Ok((uplink.post(bed.api.address(&node)?, gateway, body.clone()).await?, node))
    };
    let answer = loop {
        match retry("a delivery", &mut post).await {
            Err(_) if !stop.is_cancelled() => {}
            answer => break answer,
        }
    };
    bed.recorder.with(|history| {
        match &answer {
            Ok((receipt, _)) if receipt.takes(batch.len()) => {}
            Ok((receipt, node)) => history.not_taken.push((began, format!("{node} answers {gateway}: {receipt:?}"))),
            Err(error) => history.unfinished.push(format!("gateway {gateway}: {error:#}")),
        }
        history.radio.deliveries.push(Delivery {
            gateway: gateway.to_owned(),
            telegrams: batch.iter().map(|heard| heard.number).collect(),
            began,
            ended: now(),
            acknowledged_by: answer.ok().map(|(_, node)| node),
        });
    });
}
