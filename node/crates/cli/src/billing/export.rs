//! `hearth billing export`: stores the file that the node makes of a run.

use std::path::PathBuf;

use api_messages::admin as api;
use client::bom;
use client::failure::Failure;
use client::session::Session;
use client::target::{Target, format_of};

use super::args;

pub const AFTER_HELP: &str = "\
An XLSX file has sheets of statements, charges, rows and balances; a CSV file has one of these. A PDF file has all statements for a
print shop, each from the front of a sheet; a ZIP file has a PDF file for each. An HTML file has the same, for a browser.

Examples:
  hearth billing export 7 november.xlsx
  hearth billing export 7 charges.csv --table charges
  hearth billing export 7 statements.pdf --language de
  hearth billing export 7 statements.zip
  hearth billing export 7 ada.pdf --account A-1001";

#[derive(Debug, clap::Args)]
pub struct Args {
    #[command(flatten)]
    run: args::Run,
    /// File to write, ending with .xlsx, .csv, .pdf, .zip or .html; - for CSV on stdout
    file: PathBuf,
    /// What a CSV file has; statements if absent
    #[arg(long, value_parser = ["statements", "charges", "rows", "balances"])]
    table: Option<String>,
    /// Language of statements; that of each account if absent
    #[arg(long, value_parser = args::LANGUAGES)]
    language: Option<String>,
    /// Only the statements of this account
    #[arg(long, conflicts_with = "statement")]
    account: Option<String>,
    /// Only the statement with this key, from `hearth billing statements RUN -o wide`
    #[arg(long, value_name = "KEY")]
    statement: Option<String>,
    /// Overwrite the file if it exists
    #[arg(long)]
    force: bool,
}

pub async fn run(args: Args, session: &Session) -> Result<(), Failure> {
    let format = format_of(&args.file, &["xlsx", "csv", "pdf", "zip", "html"])?;
    let options =
        [("table", args.table.is_some(), ".csv"), ("language", args.language.is_some(), ".html, .pdf or .zip")];
    if let Some((option, _, only)) =
        options.into_iter().find(|(_, is_given, only)| *is_given && !only.contains(&format))
    {
        return Err(Failure::Usage(format!("--{option} is for a {only} file: leave it out, or name such a file")));
    }
    let target = Target::open(&args.file, args.force)?;
    let request = api::ExportRunRequest {
        run: args.run.run,
        format,
        table: args.table.unwrap_or_default(),
        language: args.language.unwrap_or_default(),
        statement: args.statement.or(args.account).unwrap_or_default(),
        byte_order_mark: !bom::text().is_empty(),
        workbook_language: String::new(),
    };
    let name = target.name();
    target.download(session.billing().export_run(request)).await?;
    eprintln!("run {} is written to {name}", args.run.run);
    Ok(())
}
