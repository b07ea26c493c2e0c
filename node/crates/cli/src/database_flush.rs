//! `hearth database flush`.

use std::time::Duration;

use api_messages::admin as api;
use client::failure::Failure;
use client::output::Out;
use client::session::Session;
use serde_json::json;
use tokio::time::{Instant, sleep};

const RETRY_PAUSE: Duration = Duration::from_millis(250);

#[derive(Debug, clap::Args)]
pub struct Args {
    /// How long to keep trying while a node or the database is down, or a backlog is written
    #[arg(long, value_name = "DURATION", default_value = "1m", value_parser = client::time::span)]
    timeout: Duration,
}

pub async fn run(Args { timeout }: Args, session: &Session, out: Out) -> Result<(), Failure> {
    let began = Instant::now();
    loop {
        match once(session).await {
            Ok(()) => return out.show(|| json!({}), || "the database has all that was accepted".to_owned()),
            Err(Failure::Unreachable(_)) if began.elapsed() < timeout => sleep(RETRY_PAUSE).await,
            Err(failure) => return Err(failure),
        }
    }
}

/// Makes one attempt, which the node limits in time.
pub async fn once(session: &Session) -> Result<(), Failure> {
    let flushed = session.database().flush(api::FlushDatabaseRequest {}).await;
    flushed.map(drop).map_err(Failure::of_read)
}
