//! Sets the alarm rules before the faults, and records their open alarms at the end.

use std::collections::HashMap;

use anyhow::{Result, ensure};
use api_messages::admin as api;
use api_messages::admin::alarms_client::AlarmsClient;

use crate::random::Random;
use crate::suite::alarm_rules::RULES;
use crate::suite::check::{Findings, alarms};
use crate::suite::history::RuleAlarm;
use crate::suite::retry::retry;
use crate::suite::testbed::Testbed;

pub async fn prepare(bed: &Testbed) -> Result<()> {
    for rule in RULES {
        let command = [&["alarm", "rule", "set", rule.name][..], &rule.options].concat();
        retry("an alarm rule is set", async || bed.api.hearth(&command).await).await?;
    }
    Ok(())
}

/// Gives the leader the usual time to judge the last readings and to notify. The tables must have been read.
pub async fn note_alarms(bed: &Testbed) -> Result<()> {
    let mut random = Random::new(bed.seed);
    let settled = retry("the alarms of rules are listed", async || {
        let open = open_alarms(bed, &bed.api.any_node(&mut random)).await?;
        let mut findings = Findings::default();
        bed.recorder.with(|history| {
            history.rule_alarms = Some(open);
            alarms::compare(history, &mut findings);
        });
        ensure!(findings.violations.is_empty(), "they differ from the readings");
        Ok(())
    });
    let settled = settled.await;
    // The checker names a difference that remains.
    if bed.recorder.with(|history| history.rule_alarms.is_some()) { Ok(()) } else { settled }
}

async fn open_alarms(bed: &Testbed, node: &str) -> Result<Vec<RuleAlarm>> {
    let request = api::ListAlarmsRequest {
        state: "open".to_owned(),
        code: "rule-broken".to_owned(),
        limit: 1_000,
        ..Default::default()
    };
    let listed = bed.api.call(node, async |console| AlarmsClient::new(console).list(request).await).await?;
    let openings = bed.alarms.openings();
    let text = |parameters: &HashMap<String, String>, name: &str| parameters.get(name).cloned().unwrap_or_default();
    let alarm = |alarm: api::Alarm| RuleAlarm {
        rule: text(&alarm.parameters, "rule"),
        subject: format!("{} {}", text(&alarm.parameters, "level"), text(&alarm.parameters, "name")),
        since: alarm.since.cast_signed(),
        opened_at: alarm.opened_at.cast_signed(),
        is_notified: openings.iter().any(|event| event.alarm.number == alarm.number),
    };
    Ok(listed.alarms.into_iter().map(alarm).collect())
}
