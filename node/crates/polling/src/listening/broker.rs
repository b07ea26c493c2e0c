//! The subscription of a line. A message is acknowledged once the intake has taken it; what it cannot take, the broker sends again.

use std::convert::Infallible;
use std::path::Path;
use std::time::Duration;

use base::backoff::Backoff;
use intake::mqtt::{BrokerError, Published, Subscriber, Subscription};
use intake::{Delivery, Messages};
use plant_state::listener::{Broker, Listener};
use tokio::time::{Instant, sleep};

use super::ListeningTask;
use super::downlinks::{BrokerLink, Uplink};
use crate::condition::channel_code;

const RECONNECT_MIN: Duration = Duration::from_millis(200);

impl ListeningTask {
    /// Never ends.
    pub(super) async fn subscribe(&mut self, listener: &Listener, broker: &Broker, topic: &str, link: &mut BrokerLink) {
        let pause_max = self.context.config.polling.reconnect_max;
        let mut backoff = Backoff::new(RECONNECT_MIN, pause_max);
        loop {
            let state = self.context.applied.borrow().state.clone();
            let password = state.radio.passwords.get(&self.held.line).cloned();
            let client_id = client_id(&state.membership.cluster_id, self.held.line.0, topic);
            drop(state);
            let config = self.context.settings.get();
            let file = |path: &String| config.certificate_file(Path::new(path));
            let authority = listener.authority.as_ref().map(file);
            let certificate = listener.certificate.as_ref().map(file);
            let started = Instant::now();
            let subscriber = Subscriber {
                broker,
                topic,
                client_id: &client_id,
                password: password.as_ref().map(|it| it.text.as_str()),
                authority: authority.as_deref(),
                certificate: certificate.as_deref(),
            };
            let Err(error) = self.follow(subscriber, link).await;
            let code = if let BrokerError::Io(error) = &error { channel_code(error) } else { "broker-refuses" };
            self.down(code, &error.to_string());
            if started.elapsed() > pause_max {
                backoff.reset();
            }
            let (line, mut applied) = (self.held.line, self.context.applied.clone());
            tokio::select! {
                () = sleep(backoff.next_pause()) => {}
                true = async { applied.wait_for(|it| it.state.radio.passwords.get(&line) != password.as_ref()).await.is_ok() } => {}
            }
        }
    }

    async fn follow(&mut self, subscriber: Subscriber<'_>, link: &mut BrokerLink) -> Result<Infallible, BrokerError> {
        let mut subscription = Subscription::open(subscriber).await?;
        self.up();
        loop {
            let mut messages = tokio::select! {
                messages = subscription.receive() => messages?,
                Some(downlink) = link.downlinks.recv() => {
                    if let Some((topic, payload)) = downlink.unless_expired() {
                        subscription.publish(&topic, payload).await?;
                    }
                    continue;
                }
            };
            for alike in messages.chunk_by_mut(|one, next| one.time_source == next.time_source) {
                self.take(alike, link).await?;
                subscription.acknowledge(alike).await?;
            }
            subscription.ping().await?;
        }
    }

    /// `messages` are dated alike.
    async fn take(&mut self, messages: &mut [Published], link: &BrokerLink) -> Result<(), BrokerError> {
        let Some(time_source) = messages.first().map(|first| first.time_source) else { return Ok(()) };
        let texts =
            messages.iter_mut().map(|message| intake::http::text(std::mem::take(&mut message.payload))).collect();
        let delivery = Delivery {
            line: self.held.line,
            messages: Messages::Texts(texts),
            gateway: self.spec.name.clone(),
            time_source,
        };
        let not_taken =
            || std::io::Error::other("this node cannot store messages now: the broker keeps those of QoS 1");
        for valve in self.deliver(delivery).await.ok_or_else(not_taken)?.valves {
            let topic = messages.get(valve.text).map(|message| message.topic.clone()).unwrap_or_default();
            // Where the queue is full, the valve's next uplink tells the same.
            let _ = link.uplinks.try_send(Uplink { valve, topic });
        }
        Ok(())
    }
}

/// The same for every owner of the line. Every broker has to take 23 letters and digits (MQTT-3.1.3-5). A session keeps its
/// subscriptions, so another topic needs another identifier.
fn client_id(cluster: &str, line: u64, topic: &str) -> String {
    let digest = crc32c::crc32c(format!("{cluster} {topic}").as_bytes());
    format!("hearth{digest:08x}{line:x}")
}
