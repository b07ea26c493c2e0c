//! `--read` of `hearth meter add` and `hearth scan`: reads meters now, and shows the rows that reached the database.

use std::time::Duration;

use api_messages::admin as api;
use client::failure::Failure;
use client::output::{List, Out};
use client::random_id;
use client::session::Session;
use message_codes::counted;
use tokio::time::{Instant, sleep};

use crate::command::has_ended;

/// The commands may wait this long for their line, and `TIME_PER_METER` for each other.
const TIME_FOR_LINE: Duration = Duration::from_secs(20);
const TIME_PER_METER: Duration = Duration::from_secs(10);
/// From a meter's reply to its row.
const TIME_FOR_DATABASE: Duration = Duration::from_secs(20);
const CHECK_EVERY: Duration = Duration::from_millis(200);

pub async fn show(meters: Vec<String>, session: &Session, out: Out) -> Result<(), Failure> {
    let count = u32::try_from(meters.len()).unwrap_or(u32::MAX);
    let deadline_ms = u64::try_from((TIME_FOR_LINE + TIME_PER_METER * count).as_millis()).unwrap_or(u64::MAX);
    let (action, key) = ("read-now".to_owned(), random_id()?);
    let request = api::SubmitBatchRequest { meters, action, deadline_ms, key, ..Default::default() };
    let reply = session.commands().submit_batch(request).await.map_err(Failure::of_change)?.into_inner();
    let batch = reply.batch.unwrap_or_default();
    let (mut readings, mut unread) = (Vec::new(), 0_u32);
    for id in (batch.id..).take(batch.meters as usize) {
        let command = ended(session, id).await?;
        if matches!(command.state.as_str(), "verified" | "answered") {
            readings.push(stored(session, &command).await?);
        } else {
            unread += 1;
            eprintln!(
                "meter {} was not read: {}",
                command.meter,
                format!("{} {}", command.state, command.detail).trim_end()
            );
            command.advice.iter().for_each(|advice| eprintln!("hint: {}", advice.text));
        }
    }
    out.list(&List::of("readings", &readings), || crate::reading_text::readings_table(&readings))?;
    if unread == 0 {
        return Ok(());
    }
    let remedy = "see `hearth line list --down`, and check the address and the baud rate";
    Err(Failure::Refused(format!("{} registered but not read: {remedy}", counted(unread, "meter"))))
}

async fn ended(session: &Session, id: u64) -> Result<api::Command, Failure> {
    loop {
        let command =
            session.commands().get(api::GetCommandRequest { id }).await.map_err(Failure::of_read)?.into_inner();
        if has_ended(&command) {
            return Ok(command);
        }
        sleep(CHECK_EVERY).await;
    }
}

async fn stored(session: &Session, command: &api::Command) -> Result<api::Reading, Failure> {
    let (meter, until) = (&command.meter, Instant::now() + TIME_FOR_DATABASE);
    // The clocks of two nodes differ a little.
    let from = command.requested_at.saturating_sub(1_000);
    loop {
        let request = api::ListReadingsRequest { meter: meter.clone(), from, limit: 1, ..Default::default() };
        let listed = session.readings().list(request).await;
        let why = match listed.map(|reply| reply.into_inner().readings.pop()) {
            Ok(Some(reading)) => return Ok(reading),
            Ok(None) => "see `hearth status`".to_owned(),
            Err(status) => status.message().to_owned(),
        };
        if Instant::now() >= until {
            return Err(Failure::Unreachable(format!(
                "meter {meter} was read, and its reading waits in the spool: {why}"
            )));
        }
        sleep(CHECK_EVERY).await;
    }
}
