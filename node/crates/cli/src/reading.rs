//! `hearth reading`: list, watch, export, follow and edit readings, and the long series of a meter.

use api_messages::admin as api;
use clap::Subcommand;
use client::contexts::Login;
use client::failure::Failure;
use client::json;
use client::output::{List, Out};
use client::session::Session;
use client::time::parse_utc_ms;
use jiff::{SignedDuration, Timestamp};
use metering_model::meter::Quality;

use super::billing::edits;
use super::{export, feed, redecode, series};
use crate::reading_text::{readings_table, row};

/// How far back readings are searched by their marks or by a selector, if --from is not given: the database has no index for them.
const SEARCHED_DAYS: i64 = 7;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// List readings from the database, newest first
    List {
        /// Only readings of this meter, also of one that was removed: its name, or #ID
        #[arg(default_value = "", hide_default_value = true)]
        meter: String,
        /// Only readings of meters that match this selector, such as station=S1,building=12*; of the last 7 days
        /// without --from
        #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
        selector: String,
        /// Only readings since this time: 2026-01-31, 2026-01-31T06:00:00Z, or a time ago such as 2h; in UTC
        #[arg(long, value_parser = parse_utc_ms)]
        from: Option<u64>,
        /// Only readings up to this time
        #[arg(long, value_parser = parse_utc_ms)]
        to: Option<u64>,
        /// Maximum number of readings
        #[arg(long, default_value_t = 100)]
        limit: u32,
        /// Only readings with quality flags, and missed slots with a rejected response; of the last 7 days without
        /// --from
        #[arg(long)]
        flagged: bool,
        /// Only readings with this quality flag, such as jump, index-back, meter-changed or clock-off; may be given
        /// several times; of the last 7 days without --from
        #[arg(long = "flag", value_name = "MARK", value_parser = parse_mark)]
        flags: Vec<String>,
    },
    /// Show readings as they are written to the database
    Watch {
        /// Only readings of this meter
        #[arg(default_value = "", hide_default_value = true)]
        meter: String,
    },
    /// Show a meter's register values and consumption by hour, day or month
    Series(series::Args),
    /// Write readings from the database to a CSV, XLSX or Parquet file
    #[command(after_long_help = export::AFTER_HELP)]
    Export(export::Args),
    /// Print every reading that was stored or changed since the last run
    #[command(after_long_help = feed::AFTER_HELP)]
    Feed(feed::Args),
    /// Decode stored telegrams again after a profile was corrected; shows what changes, and asks first
    Redecode(redecode::Args),
    /// Enter a reading that was taken by hand; needs --reason
    #[command(after_long_help = edits::READING_HELP)]
    Enter(edits::Reading),
    /// Replace the value of a reading in bills; needs --reason
    #[command(after_long_help = edits::READING_HELP)]
    Correct(edits::Reading),
    /// Leave a reading, or all of a span, out of bills; needs --reason
    #[command(after_long_help = edits::READING_HELP)]
    Void(edits::Void),
}

pub async fn run(command: Command, login: &Login, out: Out) -> Result<(), Failure> {
    let connect = || Session::open(login);
    match command {
        Command::List { meter, selector, from, to, limit, flagged, flags } => {
            let is_searched = flagged || !flags.is_empty() || !selector.is_empty();
            let default_from = if is_searched { days_ago(SEARCHED_DAYS) } else { 0 };
            let (from, to) = (from.unwrap_or(default_from), to.unwrap_or(0));
            let request = api::ListReadingsRequest { meter, from, to, limit, flagged, flags, selector };
            let reply = connect().await?.readings().list(request).await.map_err(Failure::of_read)?.into_inner();
            out.list(&List::of("readings", &reply.readings), || readings_table(&reply.readings))
        }
        Command::Watch { meter } => {
            let request = api::WatchReadingsRequest { meter };
            let mut stream = connect().await?.readings().watch(request).await.map_err(Failure::of_read)?.into_inner();
            while let Some(reading) = stream.message().await.map_err(Failure::of_read)? {
                out.item(|| json::message(&reading), || row(&reading).join("  ").trim_end().to_owned())?;
            }
            Ok(())
        }
        Command::Series(args) => series::run(args, &connect().await?, out).await,
        Command::Export(args) => export::run(args, &connect().await?).await,
        Command::Feed(args) => feed::run(args, login.clone(), out).await,
        Command::Redecode(args) => redecode::run(args, &connect().await?, out).await,
        Command::Enter(args) => edits::reading("reading", args, &connect().await?, out).await,
        Command::Correct(args) => edits::reading("correction", args, &connect().await?, out).await,
        Command::Void(args) => edits::void(args, &connect().await?, out).await,
    }
}

/// Unix ms.
fn days_ago(days: i64) -> u64 {
    let days = SignedDuration::from_hours(24 * days);
    Timestamp::now().checked_sub(days).ok().and_then(|from| u64::try_from(from.as_millisecond()).ok()).unwrap_or(0)
}

fn parse_mark(text: &str) -> Result<String, String> {
    let names = || format!("use one of {}", Quality::NAMED.map(|(_, name)| name).join(", "));
    Quality::named(text).map(|_| text.to_owned()).ok_or_else(names)
}
