//! MQTT discovery for Home Assistant. Both messages are retained, and are emptied when the meter leaves the outlet:
//!
//! ```text
//!   homeassistant/device/hearth_CLUSTER_METER_ID/config   a device with a sensor for each quantity and point that the meter has
//!   TOPIC/state/METER_ID                                  its newest reading, with totals in place of its registers
//! ```
//!
//! The feed only says which meters have news. Their states are calculated from the stored readings and totals, so every leader
//! publishes the same.

mod counting;
mod sensors;
mod totals;

use std::collections::{BTreeMap, BTreeSet};

use api_messages::admin::ExportRow;
use base::config::Config;
use counting::Counting;
use metering_model::meter::MeterId;
use mqtt::Message;
use plant_state::State;
use plant_state::outlets::OutletSettings;
use tokio::time::Instant;
use url::Url;

use crate::gaps::went_back_at;
use crate::{Feed, FeedError};

/// After a round through all meters, the next waits so many times as long: a broker that hangs up often still gets the readings.
const ROUND_PAUSE_FACTOR: u32 = 10;

pub(super) struct HomeAssistant {
    feed: Feed,
    outlet: String,
    settings: OutletSettings,
    topic: String,
    counting: Counting,
    /// The meters of which the broker may retain something, each with its configuration if that is known to be there.
    announced: BTreeMap<u64, Option<String>>,
    /// The meters whose topics are to be brought up to date.
    due: BTreeSet<u64>,
    round: Round,
}

/// A round announces all meters.
#[derive(Clone, Copy)]
enum Round {
    Wanted { from: Instant },
    Running { since: Instant },
    Done { next_from: Instant },
}

/// Messages for some of the meters that are due.
#[derive(Default)]
pub(super) struct Update {
    pub messages: Vec<Message>,
    pub meters: Vec<u64>,
    configurations: Vec<(u64, String)>,
    withdrawn: Vec<u64>,
}

impl HomeAssistant {
    pub(super) fn new(feed: Feed, outlet: &str, settings: &OutletSettings, topic: &str, config: &Config) -> Self {
        Self {
            counting: Counting::new(feed.clone(), outlet, config),
            feed,
            outlet: outlet.to_owned(),
            settings: settings.clone(),
            topic: topic.to_owned(),
            announced: BTreeMap::new(),
            due: BTreeSet::new(),
            round: Round::Wanted { from: Instant::now() },
        }
    }

    pub(super) fn note_readings(&mut self, readings: &[ExportRow]) {
        self.due.extend(readings.iter().map(|row| row.meter_id));
    }

    /// A broker that has restarted may have lost what it retained.
    pub(super) const fn note_new_connection(&mut self) {
        if let Round::Done { next_from } = self.round {
            self.round = Round::Wanted { from: next_from };
        }
    }

    /// The update of up to `meters_max` meters; `None` if none is due.
    pub(super) async fn next_update(&mut self, meters_max: usize) -> Result<Option<Update>, FeedError> {
        let state = self.feed.state();
        self.find_due(&state).await?;
        if self.due.is_empty() {
            if let Round::Running { since } = self.round {
                self.round = Round::Done { next_from: Instant::now() + since.elapsed() * ROUND_PAUSE_FACTOR };
            }
            return Ok(None);
        }
        let mut update = Update { meters: self.due.iter().copied().take(meters_max).collect(), ..Update::default() };
        let (selected, gone): (Vec<u64>, Vec<u64>) =
            update.meters.iter().partition(|meter| is_selected(&state, &self.settings, **meter));
        for row in self.counting.newest_totals(&selected).await? {
            self.announced.entry(row.meter_id).or_default();
            self.add_announcement(&state, &row, &mut update);
        }
        for meter in gone.into_iter().filter(|meter| self.announced.contains_key(meter)) {
            self.add_withdrawal(&state, meter, &mut update);
        }
        Ok(Some(update))
    }

    /// The broker has acknowledged the messages of `update`.
    pub(super) async fn confirm(&mut self, update: Update) -> Result<(), FeedError> {
        self.counting.forget(&update.withdrawn).await?;
        self.announced.retain(|meter, _| !update.withdrawn.contains(meter));
        self.announced.extend(update.configurations.into_iter().map(|(meter, text)| (meter, Some(text))));
        self.due.retain(|meter| !update.meters.contains(meter));
        Ok(())
    }

    async fn find_due(&mut self, state: &State) -> Result<(), FeedError> {
        if matches!(self.round, Round::Wanted { from } if from <= Instant::now()) {
            let stored = self.counting.announced_meters().await?;
            self.announced = self.announced.keys().copied().chain(stored).map(|meter| (meter, None)).collect();
            let meters = state.registry.meters.values().map(|meter| meter.id.0);
            self.due.extend(meters.filter(|meter| is_selected(state, &self.settings, *meter)));
            self.round = Round::Running { since: Instant::now() };
        }
        self.due.extend(self.announced.keys().filter(|meter| !is_selected(state, &self.settings, **meter)));
        Ok(())
    }

    fn add_announcement(&self, state: &State, row: &ExportRow, update: &mut Update) {
        let meter = row.meter_id;
        let id = device_id(state, meter);
        let configuration = sensors::configuration(&id, &self.state_topic(meter), row).to_string();
        if self.announced.get(&meter).and_then(Option::as_ref) != Some(&configuration) {
            update.messages.push(retained(configuration_topic(&id), configuration.clone()));
            update.configurations.push((meter, configuration));
        }
        // Home Assistant may have a later state, whose reading a restore has taken back.
        if went_back_at(state).is_none_or(|restored_at| row.read_at > restored_at) {
            update.messages.push(retained(self.state_topic(meter), sensors::state(row).to_string()));
        }
    }

    fn add_withdrawal(&self, state: &State, meter: u64, update: &mut Update) {
        let others = state.outlets.all.iter().filter(|(name, _)| **name != self.outlet).map(|(_, it)| &it.settings);
        let mut at_same_broker = others.filter(|other| other.home_assistant && broker(other) == broker(&self.settings));
        // Outlets to one broker share a meter's device.
        if !at_same_broker.any(|other| is_selected(state, other, meter)) {
            let topics = [configuration_topic(&device_id(state, meter)), self.state_topic(meter)];
            update.messages.extend(topics.map(|topic| retained(topic, String::new())));
        }
        update.withdrawn.push(meter);
    }

    fn state_topic(&self, meter: u64) -> String {
        format!("{}/state/{meter}", self.topic)
    }
}

/// Whether `meter` is registered, and belongs to an outlet with these `settings`.
fn is_selected(state: &State, settings: &OutletSettings, meter: u64) -> bool {
    let Some(meter) = state.registry.meters.get(&MeterId(meter)) else { return false };
    settings.selector.as_ref().is_none_or(|selector| state.registry.is_selected(meter, selector))
}

/// The host and port in an outlet's URL.
fn broker(settings: &OutletSettings) -> Option<(String, Option<u16>)> {
    let url = Url::parse(&settings.receiver).ok()?;
    Some((url.host_str()?.to_owned(), url.port()))
}

fn device_id(state: &State, meter: u64) -> String {
    format!("hearth_{}_{meter}", state.membership.cluster_id)
}

fn configuration_topic(device_id: &str) -> String {
    format!("homeassistant/device/{device_id}/config")
}

const fn retained(topic: String, payload: String) -> Message {
    Message { topic, is_retained: true, payload }
}
