//! `hearth line trace`: what is said and heard on a line, live.
//!
//! ```text
//!   12:00:01.250 -> poll M1     REQ_UD2 to 5                                      107B058016
//!   12:00:01.480 <- poll M1     RSP_UD from 5: 12345678 ELS heat_outlet, ..       68565668..
//! ```
//!
//! Every byte is shown once, with its time, its direction and what asked. A line that moves to another node is followed, and what
//! was lost is told.

mod frame_detector;
#[cfg(test)]
mod tests;

use std::time::Duration;

use api_messages::admin as api;
use api_messages::admin::trace_piece::Direction;
use client::failure::Failure;
use client::output::Out;
use client::session::Session;
use frame_detector::{FrameDetector, Segment};
use serde_json::{Value, json};
use tokio::time::Instant;

use super::completion;

/// After this long without a byte nothing more completes what was heard.
const QUIET: Duration = Duration::from_millis(1_500);
/// Without a limit: far ahead.
const FOREVER: Duration = Duration::from_secs(365 * 24 * 3600);

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Name of the line
    #[arg(add = completion::lines())]
    name: String,
    /// Show only time, direction and bytes
    #[arg(long)]
    raw: bool,
    /// End after this time, such as 30s; Ctrl-C ends it too
    #[arg(long = "for", value_name = "DURATION", value_parser = client::time::span)]
    span: Option<Duration>,
    /// End after this many rows
    #[arg(long)]
    count: Option<u64>,
}

/// One row of output.
#[derive(Debug, Clone, PartialEq)]
struct Row {
    way: &'static str,
    asker: Value,
    who: String,
    segment: Segment,
}

struct Output<'a> {
    args: &'a Args,
    out: Out,
    detector: FrameDetector,
    /// The piece received last: what the detector holds was asked for by the same.
    last: api::TracePiece,
    shown: u64,
}

pub async fn run(args: &Args, session: &Session, out: Out) -> Result<(), Failure> {
    out.refuse_csv("a trace")?;
    let request = api::TraceLineRequest { name: args.name.clone() };
    let mut stream = session.lines().trace(request).await.map_err(Failure::of_read)?.into_inner();
    let end = Instant::now() + args.span.unwrap_or(FOREVER);
    let mut output =
        Output { args, out, detector: FrameDetector::default(), last: api::TracePiece::default(), shown: 0 };
    while !output.is_enough() {
        let quiet = if output.detector.is_holding() { QUIET } else { FOREVER };
        tokio::select! {
            piece = stream.message() => match piece.map_err(Failure::of_read)? {
                Some(piece) => output.piece(piece)?,
                None => break,
            },
            () = tokio::time::sleep(quiet) => output.quiet()?,
            () = tokio::time::sleep_until(end) => break,
            _ = tokio::signal::ctrl_c() => break,
        }
    }
    output.quiet()
}

impl Output<'_> {
    fn is_enough(&self) -> bool {
        self.args.count.is_some_and(|most| self.shown >= most)
    }

    fn piece(&mut self, piece: api::TracePiece) -> Result<(), Failure> {
        if piece.lost > 0 {
            self.note(piece.at, &format!("{} pieces were lost: this console is slower than the line", piece.lost))?;
        }
        if !piece.note.is_empty() {
            return self.note(piece.at, &piece.note);
        }
        let (at, is_said) = (piece.at, piece.direction() == Direction::Said);
        if self.args.raw {
            let text = String::new();
            let segment = Segment { at, bytes: piece.data.clone(), format: None, text };
            return self.row(&row(&piece, segment));
        }
        if is_said {
            self.quiet()?;
            let segment = self.detector.sent(&piece.data, at);
            return self.row(&row(&piece, segment));
        }
        let told = self.detector.received(&piece.data, at);
        self.last = piece;
        self.rows(told)
    }

    fn quiet(&mut self) -> Result<(), Failure> {
        let told = self.detector.quiet();
        self.rows(told)
    }

    fn rows(&mut self, told: Vec<Segment>) -> Result<(), Failure> {
        told.into_iter().try_for_each(|segment| self.row(&row(&self.last, segment)))
    }

    fn row(&mut self, row: &Row) -> Result<(), Failure> {
        if self.is_enough() {
            return Ok(());
        }
        self.shown += 1;
        self.out.item(|| json_row(row, self.args.raw), || text_row(row, self.args.raw))
    }

    fn note(&self, at: u64, note: &str) -> Result<(), Failure> {
        self.out.item(|| json!({ "at": at, "note": note }), || format!("{} -- {note}", clock(at)))
    }
}

fn row(piece: &api::TracePiece, segment: Segment) -> Row {
    let is_said = piece.direction() == Direction::Said;
    let who = match (piece.asker.as_str(), piece.command) {
        ("", _) => "-".to_owned(),
        (asker, 0) => format!("{asker} {}", piece.meter),
        (asker, command) => format!("{asker} {command} {}", piece.meter),
    };
    let absent = |number: u64| (number > 0).then_some(number);
    let asker = json!({
        "kind": (!piece.asker.is_empty()).then_some(&piece.asker),
        "meter": (!piece.meter.is_empty()).then_some(&piece.meter),
        "slot": absent(piece.slot),
        "command": absent(piece.command),
        "node": piece.node,
    });
    Row { way: if is_said { "said" } else { "heard" }, asker, who: who.trim_end().to_owned(), segment }
}

fn json_row(row: &Row, is_raw: bool) -> Value {
    let Segment { at, bytes, format, text } = &row.segment;
    if is_raw {
        return json!({ "at": at, "direction": row.way, "hex": client::format::hex(bytes) });
    }
    json!({
        "at": at,
        "direction": row.way,
        "asker": row.asker,
        "protocol": format.map(|format| format.dialect().name()),
        "text": text,
        "hex": client::format::hex(bytes),
    })
}

fn text_row(row: &Row, is_raw: bool) -> String {
    let Segment { at, bytes, text, .. } = &row.segment;
    let (at, arrow) = (clock(*at), if row.way == "said" { "->" } else { "<-" });
    let hex = bytes.iter().map(|byte| format!("{byte:02X}")).collect::<Vec<_>>().join(" ");
    if is_raw { format!("{at} {arrow} {hex}") } else { format!("{at} {arrow} {:<12} {text:<40} | {hex}", row.who) }
}

/// The time of day in UTC, with milliseconds.
fn clock(at: u64) -> String {
    let stamp = i64::try_from(at).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok()).unwrap_or_default();
    format!("{}.{:03}", stamp.strftime("%H:%M:%S"), at % 1_000)
}
