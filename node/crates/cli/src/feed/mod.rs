//! `hearth reading feed`: prints the readings since the last run.
//!
//! ```text
//!   cursor file --> page --> stdout, synced if it is a file --> cursor file
//!                     +--> next page, meanwhile
//! ```

mod nodes;
mod output;

use std::fs::File;
use std::io::{ErrorKind, Write as _};
use std::path::{Path, PathBuf};
use std::time::Duration;

use api_messages::admin as api;
use client::contexts::Login;
use client::failure::Failure;
use client::output::Out;
use client::session::Session;
use client::target::Target;
use client::time::Zone;
use message_codes::error::{FeedExpired, FeedRestored, FeedSelectorChanged};
use message_codes::{Message, counted};
use nodes::Nodes;
use output::Output;
use tokio::sync::mpsc::{self, Receiver, Sender};
use tonic::{Response, Status};

pub const AFTER_HELP: &str = "\
Examples:
  hearth reading feed --cursor-file erp.cursor >> readings.jsonl
  hearth reading feed --cursor-file north.cursor --for region=north -o csv >> north.csv

It prints a JSON object for each reading, or with -o csv the columns of `hearth reading export`, and ends when it has caught up. A
reading can come more than once: it replaces an earlier one with the same meter_id, slot and kind.

The cursor is saved after each page is written. Write to a file: what a pipe has taken counts as delivered, even if its reader fails.
A file that is appended to keeps the columns of its header, and loses half a line that an interrupted run has left.

A script needs no login if it sets HEARTH_AT, HEARTH_TOKEN, and HEARTH_AUTHORITY (the cluster's authorities.pem, or its path).";

const PAGE_ROWS: u32 = 10_000;
const FOLLOW_EVERY: Duration = Duration::from_millis(500);

#[derive(Debug, clap::Args)]
pub struct Args {
    /// File that keeps the position between runs; it is created by the first one
    #[arg(long, value_name = "FILE")]
    cursor_file: PathBuf,
    /// Only meters that match this selector, such as station=S1,building=12*
    #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
    selector: String,
    /// Where the first run begins
    #[arg(long, default_value = "oldest", value_parser = ["oldest", "now"])]
    start: String,
    /// Keep printing new readings, until Ctrl-C; waits while no node or no database answers
    #[arg(long)]
    follow: bool,
    /// Skip a gap: the cursor has expired or has another selector, or the database was restored. This exports nothing
    #[arg(long)]
    accept_gap: bool,
}

pub async fn run(args: Args, login: Login, out: Out) -> Result<(), Failure> {
    let cursor_file = CursorFile::lock(&args.cursor_file)?;
    let mut nodes = Nodes::new(login, args.follow);
    let zone = if out.is_csv() { Some(nodes.ask(async |session| Zone::of_plant(session).await).await?) } else { None };
    let output = Output::open(zone.as_ref())?;
    let cursor = cursor_file.read()?;
    let (sender, pages) = mpsc::channel(1);
    let printing = tokio::task::spawn_blocking(move || print(pages, output, &cursor_file));
    let fetched = fetch(args, nodes, cursor, sender).await;
    printing.await.map_err(anyhow::Error::from)??;
    fetched
}

/// Sends each page that moves the cursor. Ends early if `pages` is closed.
async fn fetch(args: Args, mut nodes: Nodes, cursor: String, pages: Sender<api::FeedPage>) -> Result<(), Failure> {
    let mut request = api::FeedRequest { cursor, selector: args.selector, start: args.start, limit: PAGE_ROWS };
    while let Ok(room) = pages.reserve().await {
        let next_page = async |session: &Session| {
            let page = session.readings().feed(request.clone()).await;
            page.map(Response::into_inner).or_else(|status| after_gap(status, args.accept_gap))
        };
        let page = nodes.ask(next_page).await?;
        let has_more = page.has_more;
        if page.cursor != request.cursor {
            request.cursor.clone_from(&page.cursor);
            room.send(page);
        }
        match has_more {
            true => {}
            false if args.follow => tokio::time::sleep(FOLLOW_EVERY).await,
            false => break,
        }
    }
    Ok(())
}

fn print(mut pages: Receiver<api::FeedPage>, mut output: Output, cursor_file: &CursorFile) -> Result<(), Failure> {
    while let Some(page) = pages.blocking_recv() {
        output.write(&page.rows)?;
        if page.deleted > 0 {
            eprintln!(
                "hearth: warning: the database has deleted {} that this feed had not fetched",
                counted(page.deleted, "reading")
            );
        }
        cursor_file.write(&page.cursor)?;
    }
    Ok(())
}

/// An empty page that leads over the gap, if `status` is one and it `is_accepted`.
fn after_gap(status: Status, is_accepted: bool) -> Result<api::FeedPage, Failure> {
    let message = Message::from(&status);
    let is_gap = [FeedExpired::CODE, FeedRestored::CODE, FeedSelectorChanged::CODE].contains(&message.code.as_str());
    let Some(cursor) = message.parameter("cursor").filter(|_| is_gap) else { return Err(Failure::of_read(status)) };
    if !is_accepted {
        return Err(Failure::Refused(format!("{}: --accept-gap continues, and exports nothing", message.text)));
    }
    eprintln!("hearth: warning: {}", message.text);
    Ok(api::FeedPage { cursor: cursor.to_owned(), has_more: true, ..Default::default() })
}

struct CursorFile {
    path: PathBuf,
    /// Of FILE.lock: two runs at once would print every reading twice, and could move the cursor back.
    _lock: File,
}

impl CursorFile {
    fn lock(path: &Path) -> Result<Self, Failure> {
        let lock = File::create(format!("{}.lock", path.display())).map_err(|error| refused(path, &error))?;
        lock.try_lock().map_err(|_| refused(path, &"another run uses it: wait for that one, or name another file"))?;
        Ok(Self { path: path.to_owned(), _lock: lock })
    }

    /// Empty before the first run.
    fn read(&self) -> Result<String, Failure> {
        match base::encoding::read_file(&self.path) {
            Ok(text) => Ok(text.trim().to_owned()),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(String::new()),
            Err(error) => Err(refused(&self.path, &error)),
        }
    }

    fn write(&self, cursor: &str) -> Result<(), Failure> {
        let target = Target::open(&self.path, true)?;
        writeln!(target.file()?, "{cursor}").map_err(|error| refused(&self.path, &error))?;
        target.finish()
    }
}

fn refused(path: &Path, why: &dyn std::fmt::Display) -> Failure {
    Failure::Refused(format!("{}: {why}", path.display()))
}
