//! The two gateways of the town's radio district. They post what they hear to the nodes in turn, and keep it while none answers.

use std::cell::RefCell;
use std::path::PathBuf;
use std::rc::Rc;
use std::sync::Arc;
use std::time::Duration;

use futures::future::join_all;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

use super::client::{Client, NodeProcesses};
use super::events::EventLog;
use super::view::wall_now;
use crate::radio::{Delivery, LATENCY_MS, Record, Uplink, message};
use crate::random::mix;
use crate::town::Town;
use crate::town::district::{Device, Registration};

/// Their names and positions.
const GATEWAYS: [(&str, f64); 2] = [("roof-west", 0.2), ("roof-east", 0.8)];
/// How far a gateway hears, as a share of the district's length.
const RANGE: f64 = 0.5;
const POST_EVERY: Duration = Duration::from_secs(1);
const POST_LIMIT: Duration = Duration::from_secs(3);
/// Messages of one request, at most.
const BATCH_MAX: usize = 1_000;
const TRY_AGAIN: Duration = Duration::from_millis(500);

#[derive(Debug)]
pub(super) struct Gateways {
    pub(super) town: Arc<Town>,
    pub(super) client: Client,
    pub(super) processes: NodeProcesses,
    pub(super) contexts: PathBuf,
    pub(super) events: EventLog,
    pub(super) record: Rc<RefCell<Record>>,
}

/// A message, and the number of its telegram if hearth can read that.
type Heard = (String, Option<usize>);

impl Gateways {
    /// Registers the district in the background, so as not to delay the first reading.
    pub(super) fn start(self, stop: CancellationToken) {
        if !self.town.district.is_empty() {
            tokio::task::spawn_local(stop.run_until_cancelled_owned(async move { self.run().await }));
        }
    }

    async fn run(&self) {
        let token = self.register().await;
        let heard = GATEWAYS.map(|_| RefCell::default());
        let posts = GATEWAYS.iter().zip(&heard).map(|((name, _), heard)| self.post(name, heard, &token));
        tokio::join!(self.transmit(&heard), join_all(posts));
    }

    async fn register(&self) -> String {
        let (source, mut told) = (self.town.source(), String::new());
        loop {
            sleep(TRY_AGAIN).await;
            match async { source.register(self.client.any_console()?).await }.await {
                Ok(token) => {
                    self.tell(source.meters.len());
                    return token;
                }
                Err(error) => {
                    let text = format!("the radio district waits: {error:#}");
                    if std::mem::replace(&mut told, text.clone()) != text {
                        self.events.add(text);
                    }
                }
            }
        }
    }

    fn tell(&self, registered: usize) {
        self.events.add_with_command(&format!("{registered} radio devices registered"), "hearth radio heard");
        for device in self.town.district.iter().filter(|device| device.registration == Registration::WithoutKey) {
            let text = format!("{} lacks its key, which is {}", device.name, device.transmitter.key().key);
            self.events
                .add_with_command(&text, &format!("hearth radio key add {}", device.transmitter.serial_number()));
            self.events.keep_essential(text);
        }
    }

    /// Each device sends twice in a slot, the devices in turn.
    async fn transmit(&self, heard: &[RefCell<Vec<Heard>>]) {
        let (devices, began) = (&self.town.district, wall_now() as i64);
        let every = i64::from(self.town.config.interval_s) * 500;
        for counter in 1..=u32::MAX {
            for (place, device) in (0..).zip(devices) {
                let at = began + i64::from(counter - 1) * every + place * every / devices.len() as i64;
                sleep(Duration::from_millis((at + LATENCY_MS).cast_unsigned().saturating_sub(wall_now()))).await;
                self.send(device, counter, at, heard);
            }
        }
    }

    fn send(&self, device: &Device, counter: u32, at: i64, heard: &[RefCell<Vec<Heard>>]) {
        let ((sent, bytes), telegrams) = (device.transmit(counter, at), &mut self.record.borrow_mut().telegrams);
        let number = (device.registration == Registration::WithKey).then_some(telegrams.len());
        telegrams.push(sent);
        for ((_, position), heard) in GATEWAYS.iter().zip(heard) {
            let distance = (device.position - position).abs();
            if distance <= RANGE {
                let rssi_dbm = -55 - (90.0 * distance) as i64 - (mix(at.cast_unsigned()) % 8) as i64;
                heard.borrow_mut().push((message(&bytes, at, rssi_dbm), number));
            }
        }
    }

    async fn post(&self, gateway: &str, heard: &RefCell<Vec<Heard>>, token: &str) {
        let uplink = Uplink::new(&self.contexts, token, POST_LIMIT);
        for turn in 0..usize::MAX {
            sleep(POST_EVERY).await;
            let (nodes, began) = (self.processes.running(), wall_now() as i64);
            let (body, numbers): (String, Vec<_>) = heard.borrow().iter().take(BATCH_MAX).cloned().unzip();
            let Some(node) = nodes.get(turn % nodes.len().max(1)).filter(|_| !body.is_empty()) else { continue };
            if uplink.post(node.address, gateway, body).await.is_ok() {
                heard.borrow_mut().drain(..numbers.len());
                self.record.borrow_mut().deliveries.push(Delivery {
                    gateway: gateway.to_owned(),
                    telegrams: numbers.into_iter().flatten().collect(),
                    began,
                    ended: wall_now() as i64,
                    acknowledged_by: Some(node.name.clone()),
                });
            }
        }
    }
}
