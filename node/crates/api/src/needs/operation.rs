//! What waits for those who run the plant.

use api_messages::admin as api;
use api_messages::admin::alarms_server::Alarms;
use api_messages::admin::cluster_server::Cluster;
use api_messages::admin::commands_server::Commands;
use api_messages::admin::heat_server::Heat;
use api_messages::admin::meters_server::Meters;
use message_codes::alarm::FindingsWithoutAlarm;
use tonic::Status;

use super::{CRITICAL, ROUTINE, WARNING, counted};
use crate::Admin;

/// The most alarms, and the most findings, that are looked at.
const LOOKED_AT: u32 = 200;

pub(super) async fn unread(admin: &Admin) -> Result<Option<api::Need>, Status> {
    let status = ask!(Cluster::status, admin, api::StatusRequest::default());
    Ok(status.reading.and_then(|reading| counted("meters-unread", CRITICAL, reading.all_silent)))
}

pub(super) async fn unplaced(admin: &Admin) -> Result<Option<api::Need>, Status> {
    let places = ask!(Meters::list_places, admin, api::ListPlacesRequest::default());
    Ok(counted("meters-unplaced", ROUTINE, places.unplaced.into()))
}

pub(super) async fn alarms(admin: &Admin) -> Result<Option<api::Need>, Status> {
    let request = api::ListAlarmsRequest { state: "open".to_owned(), limit: LOOKED_AT, ..Default::default() };
    let api::ListAlarmsReply { mut alarms, next_before, .. } = ask!(Alarms::list, admin, request);
    alarms.retain(|alarm| alarm.acknowledged_at == 0 && !is_of_findings(alarm));
    let severity = if alarms.iter().any(|alarm| alarm.severity == CRITICAL) { CRITICAL } else { WARNING };
    let need = counted("alarms-unacknowledged", severity, alarms.len() as u64);
    Ok(need.map(|need| api::Need { has_more: next_before > 0, ..need }))
}

fn is_of_findings(alarm: &api::Alarm) -> bool {
    alarm.parameters.contains_key("finding") || alarm.code == FindingsWithoutAlarm::CODE
}

pub(super) async fn approvals(admin: &Admin) -> Result<Option<api::Need>, Status> {
    let request = api::ListSubmissionsRequest { awaiting_approval: true, limit: 1, ..Default::default() };
    let mut awaiting = ask!(Commands::list_submissions, admin, request);
    let need = counted("approvals-awaited", WARNING, awaiting.total.into());
    Ok(need.map(|need| api::Need { submission: awaiting.submissions.pop(), ..need }))
}

pub(super) async fn findings(admin: &Admin) -> Result<Option<api::Need>, Status> {
    let request = api::ListFindingsRequest { limit: LOOKED_AT, ..Default::default() };
    let open = ask!(Heat::list_findings, admin, request);
    let has_more = open.total > open.findings.len() as u64;
    let untaken = open.findings.iter().filter(|finding| is_untaken(finding)).count();
    Ok(match counted("findings-untaken", WARNING, untaken as u64) {
        Some(need) => Some(api::Need { has_more, ..need }),
        None if has_more => counted("findings-open", WARNING, open.total),
        None => None,
    })
}

/// Whether nobody has acknowledged `finding`, or been there.
fn is_untaken(finding: &api::Finding) -> bool {
    finding.visits.is_empty() && finding.alarm.as_ref().is_none_or(|alarm| alarm.acknowledged_at == 0)
}
