//! The fault of the MQTT broker.

use anyhow::Result;

use super::Injection;

pub async fn inject(injection: &Injection<'_>) -> Result<()> {
    let mut broker = injection.bed.broker.lock().await;
    injection.begin();
    broker.kill().await?;
    injection.last().await;
    broker.start()
}
