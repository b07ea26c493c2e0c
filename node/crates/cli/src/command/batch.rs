//! Commands that were submitted for many meters: their progress, and pause, resume, cancel.

use std::time::Duration;

use api_messages::admin as api;
use client::contexts::Login;
use client::failure::Failure;
use client::format::{count, utc_time};
use client::output::{List, Out, table};
use client::session::Session;
use client::{json, progress};
use message_codes::counted;
use tonic::Response;

use super::{RETRIES_MAX, RETRY_INTERVAL};

/// In the order in which they are shown.
const STATES: [&str; 10] = [
    "verified",
    "acknowledged",
    "answered",
    "refused",
    "failed",
    "expired",
    "cancelled",
    "unknown",
    "running",
    "queued",
];
const SUCCEEDED: [&str; 3] = ["verified", "acknowledged", "answered"];
const LOOK_EVERY: Duration = Duration::from_millis(500);

pub(super) async fn list(session: &Session, out: Out) -> Result<(), Failure> {
    let reply = session.commands().list_batches(api::ListBatchesRequest { limit: 0 }).await;
    let batches = reply.map_err(Failure::of_read)?.into_inner().batches;
    let blank =
        api::Batch { states: STATES.iter().map(|state| ((*state).to_owned(), 0)).collect(), ..Default::default() };
    out.list(&List { blank, ..List::of("batches", &batches) }, || batches_table(&batches))
}

/// `order` is pause, resume or cancel.
pub(super) async fn control(session: &Session, id: u64, order: &str, out: Out) -> Result<(), Failure> {
    let request = api::ControlBatchRequest { id, order: order.to_owned() };
    let reply = session.commands().control_batch(request).await;
    show(&reply.map(Response::into_inner).map_err(Failure::of_change)?, out)
}

pub(super) fn show(batch: &api::Batch, out: Out) -> Result<(), Failure> {
    out.show(|| json::message(batch), || batch_text(batch))
}

/// Shows the progress until all commands of the batch have ended. Asks another node where the connection is lost.
pub(super) async fn wait_for(first: Session, id: u64, login: &Login, out: Out) -> Result<(), Failure> {
    let (mut session, mut retries, mut error) = (Ok(first), 0, String::new());
    let bar = progress::bar(0, "{bar:30} {human_pos} of {human_len} have ended  {msg}");
    let batch = loop {
        let reply = match &session {
            Ok(session) => session.commands().get_batch(api::GetBatchRequest { id }).await.map_err(Failure::of_read),
            Err(_) => Err(Failure::Unreachable(error.clone())),
        };
        match reply {
            Ok(reply) => {
                let batch = reply.into_inner();
                retries = 0;
                bar.set_length(batch.meters.into());
                bar.set_position(ended(&batch).into());
                bar.set_message(states_text(&batch));
                if ended(&batch) >= batch.meters {
                    break batch;
                }
                tokio::time::sleep(LOOK_EVERY).await;
            }
            Err(Failure::Unreachable(text)) if retries < RETRIES_MAX => {
                (retries, error) = (retries + 1, text);
                tokio::time::sleep(RETRY_INTERVAL).await;
                session = Session::open(login).await;
            }
            Err(Failure::Unreachable(text)) => {
                let text = format!("how batch {id} goes on is not known ({text}): see `hearth command batches`");
                return Err(Failure::Unknown(text));
            }
            Err(failure) => return Err(failure),
        }
    };
    bar.finish_and_clear();
    show(&batch, out)?;
    result_of(&batch)
}

fn number(batch: &api::Batch, states: &[&str]) -> u32 {
    states.iter().filter_map(|state| batch.states.get(*state)).sum()
}

fn ended(batch: &api::Batch) -> u32 {
    batch.meters.saturating_sub(number(batch, &["queued", "running"]))
}

/// The exit code says how the batch ended: 4 where an outcome is unknown, else 1 where a command did not succeed.
fn result_of(batch: &api::Batch) -> Result<(), Failure> {
    let (succeeded, unknown) = (number(batch, &SUCCEEDED), number(batch, &["unknown"]));
    if succeeded == batch.meters {
        return Ok(());
    }
    let (id, rest) = (batch.id, batch.meters.saturating_sub(succeeded));
    let text = format!("{} of {} did not succeed", count(rest.into()), counted(batch.meters, "command"));
    let text = format!("{text}: see `hearth command list --batch {id}`");
    Err(if unknown > 0 { Failure::Unknown(text) } else { Failure::Refused(text) })
}

/// `30 verified, 2 failed, 16 queued`
fn states_text(batch: &api::Batch) -> String {
    let some = STATES.iter().filter_map(|state| Some((state, batch.states.get(*state).filter(|count| **count > 0)?)));
    some.map(|(state, number)| format!("{} {state}", count((*number).into()))).collect::<Vec<_>>().join(", ")
}

fn batch_text(batch: &api::Batch) -> String {
    let api::Batch { id, action, selector, asked_by, asked_at, meters, .. } = batch;
    let by = if asked_by.is_empty() { String::new() } else { format!(" by {asked_by}") };
    let such = if selector.is_empty() { String::new() } else { format!(" ({selector})") };
    let mut rows = vec![
        format!("batch     {id}: {action} on {}{such}", counted(*meters, "meter")),
        format!("asked     {} UTC{by}", utc_time(*asked_at)),
        format!("state     {}", states_text(batch)),
    ];
    if batch.hold == "approval" {
        rows.push(format!("awaits    approval by another user: hearth command resume {id}"));
    } else if batch.paused_at > 0 && ended(batch) < *meters {
        rows.push(format!("paused    since {} UTC: hearth command resume {id}", utc_time(batch.paused_at)));
    }
    if ended(batch) < *meters {
        rows.push(format!("progress  hearth command watch {id} --batch"));
    }
    rows.push(format!("result    hearth command export result.xlsx --batch {id}"));
    rows.join("\n")
}

fn batches_table(batches: &[api::Batch]) -> String {
    let row = |batch: &api::Batch| {
        let paused = match batch.hold.as_str() {
            "approval" => "awaits approval; ",
            _ if batch.paused_at > 0 && ended(batch) < batch.meters => "paused; ",
            _ => "",
        };
        [
            batch.id.to_string(),
            super::short(&batch.action),
            batch.selector.clone(),
            utc_time(batch.asked_at),
            batch.asked_by.clone(),
            batch.meters.to_string(),
            format!("{paused}{}", states_text(batch)),
        ]
    };
    let header = ["BATCH", "ACTION", "FOR", "ASKED (UTC)", "BY", "METERS", "STATE"];
    table(header, &["BATCH", "METERS"], batches.iter().map(row))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn batch(states: &[(&str, u32)]) -> api::Batch {
        let states = states.iter().map(|(name, count)| ((*name).to_owned(), *count)).collect();
        api::Batch { id: 7, action: "valve-close".to_owned(), meters: 50, states, ..Default::default() }
    }

    #[test]
    fn the_exit_code_says_how_a_batch_ended() {
        let code = |states| result_of(&batch(states)).map_or_else(|failure| failure.exit_code(), |()| 0);
        assert_eq!(code(&[("verified", 49), ("acknowledged", 1)]), 0);
        assert_eq!(code(&[("verified", 49), ("failed", 1)]), 1);
        assert_eq!(code(&[("verified", 48), ("failed", 1), ("unknown", 1)]), 4);
    }

    #[test]
    fn progress_is_told_by_state_the_ended_ones_first() {
        let half = batch(&[("queued", 20), ("verified", 28), ("failed", 2)]);
        assert_eq!((states_text(&half).as_str(), ended(&half)), ("28 verified, 2 failed, 20 queued", 30));
        assert!(batch_text(&half).contains("hearth command watch 7 --batch"));
        let paused = api::Batch { paused_at: 1_767_225_600_000, ..half };
        let held = api::Batch { hold: "approval".to_owned(), ..paused.clone() };
        assert!(batch_text(&held).contains("another user") && batches_table(&[held]).contains("awaits approval; 28"));
        assert!(batch_text(&paused).contains("resume 7") && batches_table(&[paused]).contains("paused; 28 verified"));
    }
}
