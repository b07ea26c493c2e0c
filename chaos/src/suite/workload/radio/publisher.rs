//! A gateway that publishes each telegram with QoS 1. The broker's log tells what became of them.

use std::time::Duration;

use rumqttc::{AsyncClient, MqttOptions, QoS};
use tokio::time::sleep;

use super::{Heard, Inboxes};
use crate::suite::radio_plant::{MAST, TOPIC};
use crate::suite::workload::Client;

const PAUSE: Duration = Duration::from_millis(300);
const RECONNECT: Duration = Duration::from_millis(250);
/// Messages that wait for the broker. Further ones are dropped.
const QUEUE: usize = 200;

pub async fn run(mut client: Client<'_>, inboxes: &Inboxes) {
    let broker = client.bed.broker.lock().await.address;
    let (publisher, mut connection) =
        AsyncClient::new(MqttOptions::new(MAST, broker.ip().to_string(), broker.port()), QUEUE);
    let connect = async {
        loop {
            if connection.poll().await.is_err() {
                sleep(RECONNECT).await;
            }
        }
    };
    let publish = async {
        while client.pause(PAUSE).await {
            for Heard { number, message } in inboxes.take(MAST) {
                let _ = publisher.try_publish(format!("{TOPIC}{number}"), QoS::AtLeastOnce, false, message);
            }
        }
    };
    tokio::select! {
        () = connect => {}
        () = publish => {}
    }
}
