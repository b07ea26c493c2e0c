//! Radio meters, and three gateways that pass their telegrams on.
//!
//! ```text
//!            +--> east: POST to any node
//!   meters --+--> west: the same, with outages
//!            +--> mast: publishes with QoS 1 --> Mosquitto --> the owner of the broker's line
//! ```

mod broker_log;
mod gateway;
mod publisher;

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Result, ensure};
use tonic::{Response, Status};

use super::Client;
use crate::programs::Console;
use crate::radio::{LATENCY_MS, add_line};
use crate::random::Random;
use crate::suite::history::{Ms, now};
use crate::suite::radio_plant::{self, BROKER_LINE, EAST, SOURCE, TOPIC, TRANSMIT_EVERY, WEST};
use crate::suite::retry::retry;
use crate::suite::testbed::Testbed;

const TRANSMIT_PAUSE: Duration = Duration::from_millis(100);

/// A telegram at a gateway.
#[derive(Debug, Clone)]
struct Heard {
    number: usize,
    message: String,
}

/// What each gateway has heard, and has not looked at yet.
#[derive(Debug, Default)]
struct Inboxes(RefCell<BTreeMap<&'static str, Vec<Heard>>>);

impl Inboxes {
    fn take(&self, gateway: &str) -> Vec<Heard> {
        self.0.borrow_mut().remove(gateway).unwrap_or_default()
    }
}

/// Gives the delivery token, once hearth has subscribed.
pub async fn prepare(bed: &Testbed) -> Result<String> {
    let (source, mut random) = (radio_plant::source(bed.seed), Random::new(bed.seed));
    let endpoint = format!("mqtt://{}/{TOPIC}+?source={SOURCE}", bed.broker.lock().await.address);
    let register = async |console: Console| {
        let registered = async {
            let token = source.register(console.clone()).await?;
            add_line(console, BROKER_LINE, &endpoint).await.map(|()| token)
        };
        registered.await.map(Response::new).map_err(|error| Status::unknown(format!("{error:#}")))
    };
    let token = retry("the radio source", async || {
        Ok(bed.api.call_patiently(&bed.api.any_node(&mut random), register).await?)
    })
    .await?;
    retry("hearth subscribes", async || {
        ensure!(bed.broker.lock().await.log()?.contains(broker_log::SUBSCRIBED), "the broker has no subscriber");
        Ok(())
    })
    .await?;
    Ok(token)
}

/// `client` makes one for each number.
pub async fn run<'a>(client: impl Fn(u64) -> Client<'a>, token: &str) {
    let inboxes = Inboxes::default();
    tokio::join!(
        transmit(client(0), &inboxes),
        gateway::run(client(1), &inboxes, EAST, token),
        gateway::run(client(2), &inboxes, WEST, token),
        publisher::run(client(3), &inboxes),
    );
}

/// The meters take turns, evenly spaced. Those whose turn fell into a stall of the machine make up for it.
async fn transmit(mut client: Client<'_>, inboxes: &Inboxes) {
    let (bed, meters, began) = (client.bed, radio_plant::meters(), now());
    let rounds = (1..).flat_map(|counter: u32| (0..).zip(&meters).map(move |(place, meter)| (counter, place, meter)));
    for (counter, place, meter) in rounds {
        let at = began + Ms::from(counter - 1) * TRANSMIT_EVERY + place * TRANSMIT_EVERY / meters.len() as Ms;
        while now() < at + LATENCY_MS {
            if !client.pause(TRANSMIT_PAUSE).await {
                return;
            }
        }
        let (telegram, message) = meter.transmit(bed.seed, counter, at);
        let number = bed.recorder.with(|history| {
            history.radio.telegrams.push(telegram);
            history.radio.telegrams.len() - 1
        });
        for gateway in meter.heard_by(bed.seed, counter) {
            inboxes.0.borrow_mut().entry(gateway).or_default().push(Heard { number, message: message.clone() });
        }
    }
}

/// Records what the broker has queued for hearth, and what hearth has acknowledged to it.
pub async fn read_broker_log(bed: &Testbed) -> Result<()> {
    let log = bed.broker.lock().await.log()?;
    bed.recorder.with(|history| history.radio.deliveries.extend(broker_log::deliveries(&log, &history.nodes)));
    Ok(())
}
