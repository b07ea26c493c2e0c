//! `hearth command list` and `hearth command export`: finding commands, and writing them to a file.

use std::path::PathBuf;

use api_messages::admin as api;
use client::failure::Failure;
use client::output::{List, Out};
use client::session::{PAGE_ROWS, Session};
use client::table_file;
use client::time::parse_utc_ms;
use lists::language::Language;

use super::commands_table;

#[derive(Debug, clap::Args)]
pub struct Filter {
    /// Only commands to this meter, also one that was removed
    #[arg(long, default_value = "", hide_default_value = true)]
    meter: String,
    /// Only commands to meters that match this selector, such as station=S1,building=12*
    #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
    selector: String,
    /// Only commands in this state: queued, running, verified, acknowledged, answered, refused, failed, expired, cancelled, unknown
    #[arg(long, default_value = "", hide_default_value = true)]
    state: String,
    /// Only commands submitted by this user
    #[arg(long, value_name = "NAME", default_value = "", hide_default_value = true)]
    by: String,
    /// Only commands submitted since this time: 2026-01-31, 2026-01-31T06:00:00Z, or 2h ago
    #[arg(long, value_parser = parse_utc_ms)]
    from: Option<u64>,
    /// Only commands submitted before this time
    #[arg(long, value_parser = parse_utc_ms)]
    to: Option<u64>,
    /// Only commands of this batch
    #[arg(long, value_name = "ID")]
    batch: Option<u64>,
}

#[derive(Debug, clap::Args)]
pub struct ListArgs {
    #[command(flatten)]
    filter: Filter,
    /// Only commands that have not ended
    #[arg(long)]
    open: bool,
    /// Maximum number of commands
    #[arg(long, default_value_t = 100)]
    limit: u32,
}

#[derive(Debug, clap::Args)]
pub struct ExportArgs {
    /// File to write, ending with .csv or .xlsx; - for CSV on stdout
    file: PathBuf,
    #[command(flatten)]
    filter: Filter,
    /// Overwrite the file if it exists
    #[arg(long)]
    force: bool,
}

impl Filter {
    fn request(&self) -> api::ListCommandsRequest {
        api::ListCommandsRequest {
            open_only: false,
            meter: self.meter.clone(),
            limit: 0,
            selector: self.selector.clone(),
            state: self.state.clone(),
            from: self.from.unwrap_or(0),
            to: self.to.unwrap_or(0),
            asked_by: self.by.clone(),
            batch: self.batch.unwrap_or(0),
            ..Default::default()
        }
    }
}

pub(super) async fn list(args: &ListArgs, session: &Session, out: Out) -> Result<(), Failure> {
    let request = api::ListCommandsRequest { open_only: args.open, ..args.filter.request() };
    let found = find(session, request, args.limit as usize).await?;
    out.list(&List::of("commands", &found), || commands_table(&found))
}

pub(super) async fn export(args: &ExportArgs, session: &Session) -> Result<(), Failure> {
    let found = find(session, args.filter.request(), usize::MAX).await?;
    table_file::write(&args.file, args.force, &[lists::command_export::table(&found, Language::English)])
}

/// Page by page, the newest first.
async fn find(session: &Session, request: api::ListCommandsRequest, most: usize) -> Result<Vec<api::Command>, Failure> {
    let mut found: Vec<api::Command> = Vec::new();
    while found.len() < most {
        let limit = u32::try_from(most - found.len()).unwrap_or(u32::MAX).min(PAGE_ROWS);
        let before = found.last().map_or(0, |command| command.id);
        let request = api::ListCommandsRequest { limit, before, ..request.clone() };
        let page = session.commands().list(request).await.map_err(Failure::of_read)?.into_inner();
        if !page.history_error.is_empty() && before == 0 {
            eprintln!("hearth: commands that ended more than some minutes ago are missing: {}", page.history_error);
        }
        let is_last = page.commands.len() < limit as usize;
        found.extend(page.commands);
        if is_last {
            break;
        }
    }
    Ok(found)
}
