//! Deliveries as MQTT messages (QoS 1):
//!
//! ```text
//!   TOPIC/reading/METER_ID   each reading
//!   TOPIC/gap                what is missing, and what to fetch
//! ```

use std::time::Duration;

use mqtt::{Message, MqttError, Publisher};
use tokio::time::{Instant, timeout};

use super::delivery::Delivery;
use super::home_assistant::HomeAssistant;

const DELIVERY_LIMIT: Duration = Duration::from_secs(60);
/// A connection that has idled for longer is replaced: the broker may have closed it.
const IDLE_MAX: Duration = Duration::from_secs(45);

pub(super) struct Broker {
    broker: mqtt::Broker,
    topic: String,
    home_assistant: Option<HomeAssistant>,
    connection: Option<Connection>,
}

struct Connection {
    publisher: Publisher,
    used_at: Instant,
}

impl Broker {
    pub(super) const fn new(broker: mqtt::Broker, topic: String, home_assistant: Option<HomeAssistant>) -> Self {
        Self { broker, topic, home_assistant, connection: None }
    }

    pub(super) async fn deliver(&mut self, delivery: &Delivery<'_>) -> Result<(), String> {
        let published = timeout(DELIVERY_LIMIT, self.publish(delivery)).await;
        published
            .unwrap_or_else(|_| Err(format!("the broker has not acknowledged within {} s", DELIVERY_LIMIT.as_secs())))
    }

    async fn publish(&mut self, delivery: &Delivery<'_>) -> Result<(), String> {
        let mut messages = self.messages(delivery).map_err(|error| error.to_string())?;
        let open = self.connection.take().filter(|connection| connection.used_at.elapsed() < IDLE_MAX);
        if let Some(home_assistant) = &mut self.home_assistant {
            // A broker that has restarted may have lost what it retained.
            let is_new_connection = open.is_none();
            messages
                .extend(home_assistant.messages(delivery, is_new_connection).await.map_err(|error| error.to_string())?);
        }
        if messages.is_empty() {
            self.connection = open;
            return Ok(());
        }
        let mut publisher = match open {
            Some(connection) => connection.publisher,
            None => Publisher::connect(&self.broker).await.map_err(|error| with_remedy(&error))?,
        };
        if let Some(denied) = publisher.publish(&messages).await.map_err(|error| with_remedy(&error))?.first() {
            return Err(format!("the broker denies {}: let the user publish there", denied.topic));
        }
        self.connection = Some(Connection { publisher, used_at: Instant::now() });
        Ok(())
    }

    fn messages(&self, delivery: &Delivery<'_>) -> serde_json::Result<Vec<Message>> {
        let message = |subtopic: &str, payload| Message {
            topic: format!("{}/{subtopic}", self.topic),
            is_retained: false,
            payload,
        };
        let mut messages = Vec::from_iter(delivery.notice().map(|notice| message("gap", notice)));
        for row in delivery.readings {
            messages.push(message(&format!("reading/{}", row.meter_id), serde_json::to_string(row)?));
        }
        Ok(messages)
    }
}

fn with_remedy(error: &MqttError) -> String {
    match error {
        MqttError::Encryption(_) => format!("{error}: correct the outlet's authority file"),
        MqttError::LoginRefused => format!("{error}: correct the user in the outlet's URL, and its secret"),
        MqttError::Unconfirmed => format!("{error}: see that the user may publish below the outlet's topic"),
        MqttError::IdRefused | MqttError::Unavailable | MqttError::Other(_) => error.to_string(),
    }
}
