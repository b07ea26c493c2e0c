//! Changes a setting and a profile again and again, and delivers the telegrams of that profile's meter to any node.

use std::time::Duration;

use api_messages::admin::meters_client::MetersClient;
use api_messages::admin::profiles_client::ProfilesClient;
use api_messages::admin::settings_client::SettingsClient;
use api_messages::admin::{AddProfileRequest, ChangeSettingsRequest, GetProfileRequest, ListProfileVersionsRequest};
use test_support::wmbus::Record;
use tonic::{Code, Status};

use super::Client;
use crate::radio::{LATENCY_MS, Uplink, message};
use crate::suite::history::{Ms, ScaledTelegram, Span, now};
use crate::suite::radio_plant::{EAST, SCALED_METER, scaled_profile, scaled_transmitter};
use crate::suite::testbed::Testbed;

const SETTING_PAUSE: Duration = Duration::from_secs(12);
const PROFILE_PAUSE: Duration = Duration::from_secs(4);
const TELEGRAM_PAUSE: Duration = Duration::from_secs(1);
const POST_LIMIT: Duration = Duration::from_secs(3);
/// They change in turn, and each makes another group of the leader's tasks start anew. No run comes near their values, whose unit follows.
const SETTINGS: [(&str, &str); 4] = [
    ("admin.import_rows", ""),
    ("mysql.disk_size", "GiB"),
    ("alarms.repeat_every", "s"),
    ("mail.messages_per_minute", ""),
];
const FIRST_VALUE: u32 = 100_000;

pub async fn change_settings(mut client: Client<'_>) {
    for (value, (key, unit)) in (FIRST_VALUE..).zip(SETTINGS.into_iter().cycle()) {
        if !client.pause(SETTING_PAUSE).await {
            return;
        }
        let request =
            ChangeSettingsRequest { values: [(key.to_owned(), format!("{value}{unit}"))].into(), ..Default::default() };
        let change = async |console| SettingsClient::new(console).change(request).await;
        let bed = client.bed;
        note_mistake(bed, bed.api.call(&client.any_node(), change).await.err().as_ref());
    }
}

pub async fn change_profile(mut client: Client<'_>) {
    for scale in 2.. {
        if !client.pause(PROFILE_PAUSE).await {
            return;
        }
        let request = AddProfileRequest { file: scaled_profile(scale).into_bytes(), dry_run: false };
        let add = async |console| ProfilesClient::new(console).add(request).await;
        let bed = client.bed;
        let called = now();
        let failure = bed.api.call(&client.any_node(), add).await.err();
        note_mistake(bed, failure.as_ref());
        let span = match failure.map(|status| status.code()) {
            None => Span::since(called),
            // The upgrade is not complete.
            Some(Code::FailedPrecondition | Code::Unimplemented) => continue,
            Some(_) => Span::new(called, Ms::MAX),
        };
        bed.recorder.with(|history| history.profiles.changes.insert(scale, span));
    }
}

/// Fails the run if a change was refused as wrong: no fault explains that.
fn note_mistake(bed: &Testbed, failure: Option<&Status>) {
    if let Some(status) = failure.filter(|status| status.code() == Code::InvalidArgument) {
        bed.recorder.with(|history| history.unfinished.push(format!("a change is refused: {}", status.message())));
    }
}

pub async fn deliver_telegrams(mut client: Client<'_>, token: &str) {
    let bed = client.bed;
    let uplink = Uplink::new(bed.api.contexts(), token, POST_LIMIT);
    let transmitter = scaled_transmitter(bed.seed);
    let mut heard_at = 0;
    for watt_hours in 1.. {
        if !client.pause(TELEGRAM_PAUSE).await {
            return;
        }
        let node = client.any_node();
        let Ok(address) = bed.api.address(&node) else { continue };
        let began = now();
        let scale = scale_in_force(bed, &node).await;
        heard_at = (now() - LATENCY_MS).max(heard_at + 1);
        let telegram = transmitter.telegram(watt_hours, &[Record::watt_hours(watt_hours)]);
        let receipt = uplink.post(address, EAST, message(&telegram, heard_at, -80)).await;
        let span = if receipt.is_ok() { Span::since(began) } else { Span::new(began, Ms::MAX) };
        let delivered = ScaledTelegram { node, watt_hours, scale, span };
        bed.recorder.with(|history| history.profiles.telegrams.insert(heard_at, delivered));
    }
}

/// Reads the version in force from the replicated state. What the node says that it uses would prove nothing.
async fn scale_in_force(bed: &Testbed, node: &str) -> Option<u32> {
    let request = ListProfileVersionsRequest { profile: SCALED_METER.to_owned() };
    let list = async |console| ProfilesClient::new(console).list_versions(request).await;
    let versions = bed.api.call(node, list).await.ok()?.versions;
    let version = versions.iter().find(|version| version.is_in_force)?.version;
    let request = GetProfileRequest { name: SCALED_METER.to_owned(), version };
    let get = async |console| MetersClient::new(console).get_profile(request).await;
    let text = bed.api.call(node, get).await.ok()?.text;
    text.split_once("scale = \"")?.1.split_once('"')?.0.parse().ok()
}
