//! Alarm rules over the whole city: how soon the failure of a station reaches a webhook, and as how many alarms.
//!
//! The simulated supply does not fail. So one more rule has a limit that the first station has always broken, and a duration that the
//! next slot completes.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use api_messages::admin as api;
use api_messages::admin::alarms_client::AlarmsClient;
use serde::Serialize;
use tokio::time::{Instant, sleep};

use crate::clock::Stamp;
use crate::steady::rig::Rig;
use crate::webhook::AlarmReceiver;

const STATION: &str = "station 1";
const LATENCY_MAX_MS: i64 = 10_000;
const LOOK_EVERY: Duration = Duration::from_millis(200);
/// Each quantity with a lower and an upper limit that no simulated meter breaks. They send no room temperature.
const SOUND_RANGES: [(&str, [&str; 2]); 5] = [
    ("supply_temp", ["40", "90"]),
    ("return_temp", ["20", "70"]),
    ("temp_difference", ["3", "60"]),
    ("flow", ["0.01", "20"]),
    ("room_temp", ["16", "28"]),
];

#[derive(Debug, Serialize)]
pub(super) struct StationAlarm {
    /// From the reply that made the station's majority until the webhook had the alarm. That includes the reply's commit.
    latency_ms: i64,
    homes: String,
    /// How many alarms all rules have raised, up to a slot after the station's.
    pub(super) alarms: usize,
}

/// Sets 20 rules over all meters: a warning and an emergency for each side of each quantity.
async fn set_sound_rules(rig: &Rig) -> Result<()> {
    let mut alarms = AlarmsClient::new(super::follower(rig).await?.console());
    for (quantity, [lower, upper]) in SOUND_RANGES {
        for (side, below, above) in [("low", lower, ""), ("high", "", upper)] {
            for severity in ["warning", "critical"] {
                let rule = api::SetAlarmRuleRequest {
                    name: format!("{quantity}-{side}-{severity}"),
                    quantity: quantity.to_owned(),
                    below: below.to_owned(),
                    above: above.to_owned(),
                    duration_ms: 30 * 60_000,
                    severity: severity.to_owned(),
                    while_flowing: quantity.ends_with("_temp"),
                    ..Default::default()
                };
                alarms.set_rule(rule).await.context("a rule is set")?;
            }
        }
    }
    Ok(())
}

/// Sets the rules, and waits for the station's alarm. The rules stay.
pub(super) async fn fail_station(rig: &mut Rig, receiver: &AlarmReceiver) -> Result<StationAlarm> {
    set_sound_rules(rig).await?;
    let mut alarms = AlarmsClient::new(super::follower(rig).await?.console());
    let mut rule = api::SetAlarmRuleRequest {
        name: "cold-supply".to_owned(),
        selector: format!("station={STATION}"),
        quantity: "supply_temp".to_owned(),
        below: "90".to_owned(),
        dry_run: true,
        ..Default::default()
    };
    let trial = alarms.set_rule(rule.clone()).await.context("the dry run")?.into_inner().trial.unwrap_or_default();
    let since = trial.alarms.first().context("the dry run raises no alarm")?.since;
    let interval_ms = i64::from(rig.plant.interval_s) * 1_000;
    let slot = rig.plant.slot_ms(0, Stamp::now().wall / 1_000) + interval_ms;
    rule.duration_ms = slot.cast_unsigned() - since;
    rule.dry_run = false;
    alarms.set_rule(rule).await.context("the station's rule is set")?;

    let deadline = Instant::now() + Duration::from_millis(3 * interval_ms.cast_unsigned());
    let opening = loop {
        let is_of_station = |name: &String| name == STATION;
        let mut openings = receiver.openings().into_iter();
        if let Some(opening) = openings.find(|event| event.alarm.parameters.get("name").is_some_and(is_of_station)) {
            break opening;
        }
        ensure!(Instant::now() < deadline, "the alarm of {STATION} has not come within three slots");
        sleep(LOOK_EVERY).await;
    };
    let homes = opening.alarm.parameters.get("of_meters").context("the alarm has no count")?.clone();
    let replies = rig.database.reply_times(STATION, opening.alarm.opened_at).await?;
    let deciding = replies.get(homes.parse::<usize>()? / 2).context("the alarm came before most readings")?;
    Ok(StationAlarm { latency_ms: opening.arrived.wall / 1_000 - deciding, homes, alarms: count_alarms(receiver) })
}

/// How many alarms of rules the webhook has heard of.
pub(super) fn count_alarms(receiver: &AlarmReceiver) -> usize {
    let of_rules = receiver.openings().into_iter().filter(|event| event.alarm.parameters.contains_key("rule"));
    of_rules.map(|event| event.alarm.number).collect::<std::collections::BTreeSet<_>>().len()
}

impl StationAlarm {
    pub fn aim(&self) -> (String, Option<bool>) {
        (format!("an alarm at the webhook within {LATENCY_MAX_MS} ms"), Some(self.latency_ms <= LATENCY_MAX_MS))
    }

    pub fn failure(&self) -> Option<String> {
        (self.alarms != 1).then(|| format!("one failed station has raised {} alarms", self.alarms))
    }

    /// For people.
    pub fn row(&self) -> String {
        let Self { latency_ms, homes, alarms } = self;
        format!("rules        a station of {homes} homes: {alarms} alarm, at the webhook after {latency_ms} ms")
    }
}
