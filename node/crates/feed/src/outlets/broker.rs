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
use super::pacing::{OutletFailure, PageSize};
use crate::FeedError;

const DELIVERY_LIMIT: Duration = Duration::from_secs(60);

pub(super) struct Broker {
    broker: mqtt::Broker,
    topic: String,
    home_assistant: Option<HomeAssistant>,
    connection: Option<Connection>,
    page_size: PageSize,
}

struct Connection {
    publisher: Publisher,
    used_at: Instant,
}

impl Broker {
    pub(super) const fn new(broker: mqtt::Broker, topic: String, home_assistant: Option<HomeAssistant>) -> Self {
        Self { broker, topic, home_assistant, connection: None, page_size: PageSize::down_to(1) }
    }

    pub(super) const fn readings_at_once(&self) -> usize {
        self.page_size.readings()
    }

    pub(super) async fn deliver(&mut self, delivery: &Delivery<'_>) -> Result<(), OutletFailure> {
        let messages = self.messages(delivery).map_err(|error| error.to_string())?;
        self.publish(&messages, delivery.readings.len()).await?;
        if let Some(home_assistant) = &mut self.home_assistant {
            home_assistant.note_readings(delivery.readings);
        }
        Ok(())
    }

    /// Publishes all that Home Assistant lacks.
    pub(super) async fn update_home_assistant(&mut self) -> Result<(), OutletFailure> {
        let failed = |error: FeedError| error.to_string();
        while let Some(home_assistant) = &mut self.home_assistant
            && let Some(update) = home_assistant.next_update(self.page_size.readings()).await.map_err(failed)?
        {
            self.publish(&update.messages, update.meters.len()).await?;
            if let Some(home_assistant) = &mut self.home_assistant {
                home_assistant.confirm(update).await.map_err(failed)?;
            }
        }
        Ok(())
    }

    /// `messages` are those of so many `readings`.
    async fn publish(&mut self, messages: &[Message], readings: usize) -> Result<(), OutletFailure> {
        if messages.is_empty() {
            return Ok(());
        }
        let mut publisher = self.take_publisher().await?;
        // A broker with a limit on its rate refuses a message, hangs up, or slows down.
        let denied = in_time(publisher.publish(messages)).await;
        let denied = denied.map_err(|text| OutletFailure { text, retry: self.page_size.shrink_below(readings) })?;
        if let Some(denied) = denied.first() {
            return Err(format!("the broker denies {}: let the user publish there", denied.topic).into());
        }
        self.page_size.grow();
        self.connection = Some(Connection { publisher, used_at: Instant::now() });
        Ok(())
    }

    async fn take_publisher(&mut self) -> Result<Publisher, String> {
        if let Some(open) = self.connection.take().filter(|open| open.used_at.elapsed() < open.publisher.idle_max()) {
            return Ok(open.publisher);
        }
        let publisher = in_time(Publisher::connect(&self.broker)).await?;
        if let Some(home_assistant) = &mut self.home_assistant {
            home_assistant.note_new_connection();
        }
        Ok(publisher)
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

async fn in_time<T>(exchange: impl Future<Output = Result<T, MqttError>>) -> Result<T, String> {
    let late = |_| format!("the broker has not acknowledged within {} s", DELIVERY_LIMIT.as_secs());
    timeout(DELIVERY_LIMIT, exchange).await.map_err(late)?.map_err(|error| with_remedy(&error))
}

fn with_remedy(error: &MqttError) -> String {
    match error {
        MqttError::Encryption(_) => format!("{error}: correct the outlet's authority file"),
        MqttError::CertificateMissing => format!("{error}: add ?certificate=/PATH to the outlet's URL"),
        MqttError::CertificateRefused => error.to_string(),
        MqttError::LoginRefused => format!("{error}: correct the user in the outlet's URL, and its secret"),
        MqttError::Unconfirmed => format!("{error}: see that the user may publish below the outlet's topic"),
        MqttError::IdRefused | MqttError::Unavailable | MqttError::Other(_) => error.to_string(),
    }
}
