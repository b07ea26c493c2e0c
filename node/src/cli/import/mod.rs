//! `import`, `export` and `set` of lines and meters.
//!
//! ```text
//!   file --> rows --> parts of 5,000 --> plan: what would change --> the same parts again, to be carried out
//! ```
//!
//! A list of one part is imported at once, all rows or none. A longer one is checked whole before its first part is imported.

mod file;
mod rows;
#[cfg(test)]
mod tests;
mod workbook;

use std::io::Read as _;
use std::path::{Path, PathBuf};

use encoding_rs::Encoding;
use protocol::api::admin::{
    ImportLinesRequest, ImportMetersRequest, ImportOptions, ImportReply, LineSpec, MeterSpec, RowChange, RowError,
    RowWarning,
};
use serde_json::{Value, json};
use tonic::{Response, Status};

use super::client::Session;
use super::confirm::confirm;
use super::failure::Failure;
use super::format::count;
use super::json;
use super::output::{Out, table};
use super::progress;
use super::table_file::{self, Cell, FileTable};
use crate::codes::counted;
use crate::import_columns::{LINE_COLUMNS, METER_COLUMNS, line_cells, meter_cells};
use file::ImportFileError;
use rows::{ImportRow, List, Row};

/// Rows of one request.
const PART_ROWS: usize = 5_000;
/// The largest file, MiB.
const FILE_MIB_MAX: u64 = 512;
/// Without a terminal, progress is a line after so many rows.
const PROGRESS_ROWS: u64 = 50_000;
/// Faults that a table for people shows, at most.
const FAULTS_SHOWN: usize = 1_000;
/// Changes that a table for people shows, at most.
const CHANGES_SHOWN: usize = 50;
/// Columns that decide when meters are read.
const SCHEDULE_COLUMNS: [&str; 3] = ["schedule", "interval_s", "offset_s"];

/// What import files list: lines or meters.
pub trait Listed: Clone {
    const NOUN: &'static str;
    const COLUMNS: &'static [&'static str];

    fn read(row: &mut Row<'_>) -> Self;
    fn name(&self) -> &str;
    /// In the order of `COLUMNS`.
    fn cells(&self) -> Vec<String>;
    async fn send(session: &Session, rows: Vec<Self>, options: ImportOptions) -> Result<ImportReply, Status>;
}

impl Listed for LineSpec {
    const NOUN: &'static str = "line";
    const COLUMNS: &'static [&'static str] = &LINE_COLUMNS;

    fn read(row: &mut Row<'_>) -> Self {
        rows::read_line(row)
    }

    fn name(&self) -> &str {
        &self.name
    }

    fn cells(&self) -> Vec<String> {
        line_cells(self)
    }

    async fn send(session: &Session, lines: Vec<Self>, options: ImportOptions) -> Result<ImportReply, Status> {
        let request = ImportLinesRequest { lines, key: String::new(), options: Some(options) };
        session.lines().import(request).await.map(Response::into_inner)
    }
}

impl Listed for MeterSpec {
    const NOUN: &'static str = "meter";
    const COLUMNS: &'static [&'static str] = &METER_COLUMNS;

    fn read(row: &mut Row<'_>) -> Self {
        rows::read_meter(row)
    }

    fn name(&self) -> &str {
        &self.name
    }

    fn cells(&self) -> Vec<String> {
        meter_cells(self)
    }

    async fn send(session: &Session, meters: Vec<Self>, options: ImportOptions) -> Result<ImportReply, Status> {
        let request = ImportMetersRequest { meters, key: String::new(), options: Some(options) };
        session.meters().import(request).await.map(Response::into_inner)
    }
}

#[derive(Debug, clap::Args)]
pub struct ImportArgs {
    /// The list, as CSV or XLSX; - for stdin
    file: PathBuf,
    /// Only show what would change, column by column
    #[arg(long)]
    dry_run: bool,
    /// Import only if that changes exactly what a dry run has shown; it tells the name of its plan
    #[arg(long, value_name = "PLAN", conflicts_with = "dry_run")]
    plan: Option<String>,
    /// What the file does not say goes back to its default, instead of staying as it is
    #[arg(long)]
    replace: bool,
    /// Encoding of a CSV file, such as windows-1252; found out if absent
    #[arg(long, value_name = "NAME", value_parser = encoding)]
    encoding: Option<&'static Encoding>,
}

fn encoding(name: &str) -> Result<&'static Encoding, String> {
    Encoding::for_label(name.as_bytes())
        .ok_or_else(|| "is no known encoding: write utf-8, gb18030 or windows-1252".into())
}

#[derive(Debug, clap::Args)]
pub struct ExportArgs {
    /// File to write, ending with .csv or .xlsx; - for CSV on stdout
    file: PathBuf,
    /// Only those that this names, such as station=S1,building=12*
    #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
    pub selector: String,
    /// Overwrite the file if it exists
    #[arg(long)]
    force: bool,
}

#[derive(Debug, clap::Args)]
pub struct SetArgs {
    /// The name, unless --for selects several; then what to change, such as building=12 household=; an empty value removes it
    #[arg(value_name = "NAME COLUMN=VALUE", required = true)]
    words: Vec<String>,
    /// All that this names, such as station=S1,building=12*
    #[arg(long = "for", value_name = "SELECTOR")]
    pub selector: Option<String>,
    /// Change it without asking
    #[arg(long, short)]
    yes: bool,
}

/// `hearth line import`, `hearth meter import`
pub async fn import<T: Listed>(args: &ImportArgs, session: &Session, out: Out) -> Result<(), Failure> {
    let list = read_file::<T>(&args.file, args.encoding, out)?;
    let columns = if args.replace { Vec::new() } else { list.columns.clone() };
    let import = Import { session, rows: &list.rows, columns, check_zeros: true };
    if args.dry_run {
        let planned = import.plan().await?;
        let command = format!("hearth {} import {}", T::NOUN, args.file.display());
        return show_plan::<T>(
            &planned.reply,
            &format!("{command}{}", if args.replace { " --replace" } else { "" }),
            out,
        );
    }
    let plans = match &args.plan {
        None if list.rows.len() <= PART_ROWS => vec![String::new()],
        wanted => {
            let planned = import.plan().await?;
            if !planned.reply.errors.is_empty() {
                return show_import(&planned.reply, out);
            }
            if let Some(wanted) = wanted.as_ref().filter(|wanted| **wanted != planned.reply.plan) {
                let text = "makes other changes by now: nothing was imported, make the plan again with --dry-run";
                return Err(Failure::Refused(format!("plan {wanted} {text}")));
            }
            planned.parts
        }
    };
    show_import(&import.carry_out(&plans).await?, out)
}

/// `hearth line export`, `hearth meter export`
pub fn export<T: Listed>(args: &ExportArgs, items: &[T]) -> Result<(), Failure> {
    let header = T::COLUMNS.iter().map(|column| (*column).to_owned()).collect();
    let rows = items.iter().map(|item| item.cells().into_iter().map(Cell::Text).collect()).collect();
    table_file::write(&args.file, args.force, &[FileTable { name: format!("{}s", T::NOUN), header, rows }])
}

/// `hearth line set`, `hearth meter set`. `selected` are the names that the selector gave.
pub async fn set<T: Listed>(
    args: &SetArgs,
    selected: Option<Vec<String>>,
    session: &Session,
    out: Out,
) -> Result<(), Failure> {
    let (names, changes) = match (selected, args.words.split_first()) {
        (Some(names), _) => (names, args.words.as_slice()),
        (None, Some((name, changes))) => (vec![name.clone()], changes),
        (None, None) => (Vec::new(), [].as_slice()),
    };
    if names.is_empty() {
        return Err(Failure::Refused(format!("no {} is selected: nothing was changed", T::NOUN)));
    }
    let list = changed_rows::<T>(&names, changes)?;
    let import = Import { session, rows: &list.rows, columns: list.columns, check_zeros: false };
    let planned = import.plan().await?;
    if !planned.reply.errors.is_empty() {
        return show_import(&planned.reply, out);
    }
    let changes_schedule = import.columns.iter().any(|column| SCHEDULE_COLUMNS.contains(&column.as_str()));
    let (changed, all) = (u64::from(planned.reply.updated), names.len() as u64);
    if changed > 0 && (args.selector.is_some() || changes_schedule) {
        eprintln!("{}", changes_table::<T>(&planned.reply.changes));
        let subject = format!("{} of {}", count(changed), counted(all, T::NOUN));
        confirm(&subject, "be changed", args.yes)?;
    }
    show_import(&import.carry_out(&planned.parts).await?, out)
}

/// A row for each name, all with the same changes.
fn changed_rows<T: Listed>(names: &[String], changes: &[String]) -> Result<List<T>, Failure> {
    let example = "write COLUMN=VALUE such as building=12";
    if changes.is_empty() {
        return Err(Failure::Usage(format!("nothing to change is given: {example}")));
    }
    let mut header = vec!["name".to_owned()];
    let mut values = Vec::new();
    for change in changes {
        let (column, value) =
            change.split_once('=').ok_or_else(|| Failure::Usage(format!("\"{change}\" is no change: {example}")))?;
        if column == "name" {
            return Err(Failure::Usage(format!("a {} cannot get another name: import it anew", T::NOUN)));
        }
        header.push(column.to_owned());
        values.push(value.trim().to_owned());
    }
    let row = |name: &String| [vec![name.clone()], values.clone()].concat();
    let sheet = file::Sheet { header, rows: (1..).zip(names.iter().map(row)).collect(), faults: Vec::new() };
    rows::read_rows("the command line", sheet).map_err(|error| match error {
        ImportFileError::File(text) => Failure::Usage(text),
        ImportFileError::Cells(cells) => {
            let texts: Vec<_> = cells.into_iter().map(|cell| format!("{}: {}", cell.column, cell.message)).collect();
            Failure::Usage(texts.first().cloned().unwrap_or_default())
        }
    })
}

/// What people call a file, and its bytes; `-` is stdin.
fn read_bytes(path: &Path) -> Result<(String, Vec<u8>), Failure> {
    let name = if path == Path::new("-") { "stdin".to_owned() } else { path.display().to_string() };
    let refused = |error: std::io::Error| Failure::Refused(format!("{name}: {error}"));
    let (mut bytes, most) = (Vec::new(), FILE_MIB_MAX << 20);
    if path == Path::new("-") {
        std::io::stdin().lock().take(most + 1).read_to_end(&mut bytes).map_err(refused)?;
    } else {
        std::fs::File::open(path).and_then(|file| file.take(most + 1).read_to_end(&mut bytes)).map_err(refused)?;
    }
    if bytes.len() as u64 > most {
        return Err(Failure::Refused(format!("{name} is larger than {FILE_MIB_MAX} MiB: split it into several files")));
    }
    Ok((name, bytes))
}

/// The meters that a list names in its column `name` or `meter`; it may have others.
pub fn read_meter_names(path: &Path) -> Result<Vec<String>, Failure> {
    const COLUMNS: [&str; 2] = ["name", "meter"];
    let (name, bytes) = read_bytes(path)?;
    let sheet = file::read_sheet(&name, &bytes, &COLUMNS, None).map_err(|error| match error {
        ImportFileError::File(text) => Failure::Refused(text),
        ImportFileError::Cells(_) => Failure::Refused(format!("{name} cannot be read as a list")),
    })?;
    let column = COLUMNS.iter().find_map(|column| sheet.header.iter().position(|cell| cell == column));
    let column = column.ok_or_else(|| {
        let text = format!("{name} has no column name or meter: write the name of the column into its first row");
        Failure::Refused(text)
    })?;
    let names = sheet.rows.into_iter().filter_map(|(_, cells)| cells.into_iter().nth(column));
    let names: Vec<_> = names.filter(|name| !name.is_empty()).collect();
    if names.is_empty() { Err(Failure::Refused(format!("{name} names no meter"))) } else { Ok(names) }
}

/// Reads a list, and shows the faults of its cells as those of the cluster are shown.
fn read_file<T: Listed>(path: &Path, encoding: Option<&'static Encoding>, out: Out) -> Result<List<T>, Failure> {
    let (name, bytes) = read_bytes(path)?;
    let sheet = file::read_sheet(&name, &bytes, T::COLUMNS, encoding);
    match sheet.and_then(|sheet| rows::read_rows(&name, sheet)) {
        Ok(list) => Ok(list),
        Err(ImportFileError::File(text)) => Err(Failure::Refused(text)),
        Err(ImportFileError::Cells(errors)) => {
            eprintln!("hearth: {name} has wrong cells");
            show_import(&ImportReply { errors, ..ImportReply::default() }, out)?;
            Err(Failure::Reported)
        }
    }
}

struct Import<'a, T> {
    session: &'a Session,
    rows: &'a [ImportRow<T>],
    columns: Vec<String>,
    check_zeros: bool,
}

/// What an import would do.
struct Planned {
    reply: ImportReply,
    /// The plan of each part.
    parts: Vec<String>,
}

impl<T: Listed> Import<'_, T> {
    async fn plan(&self) -> Result<Planned, Failure> {
        let bar = progress::rows_bar(self.rows.len(), "rows checked");
        let (mut all, mut parts) = (ImportReply::default(), Vec::new());
        for part in self.rows.chunks(PART_ROWS) {
            let reply = self.send(part, true, String::new()).await.map_err(Failure::of_read)?;
            parts.push(reply.plan.clone());
            add(&mut all, reply);
            advance(&bar, part.len(), "checked");
        }
        all.plan = match parts.as_slice() {
            [plan] => plan.clone(),
            plans => format!("{:08x}", crc32c::crc32c(plans.concat().as_bytes())),
        };
        Ok(Planned { reply: all, parts })
    }

    /// `plans` are those of the parts; an empty one does not matter.
    async fn carry_out(&self, plans: &[String]) -> Result<ImportReply, Failure> {
        let bar = progress::rows_bar(self.rows.len(), "rows imported");
        let mut all = ImportReply::default();
        for (part, plan) in self.rows.chunks(PART_ROWS).zip(plans) {
            let reply = self.send(part, false, plan.clone()).await;
            if reply.as_ref().map_or(true, |reply| !reply.errors.is_empty()) {
                let imported = bar.position();
                bar.suspend(|| explain_partial(imported));
                return reply.map_err(Failure::of_change);
            }
            let reply = reply.map_err(Failure::of_change)?;
            add(&mut all, reply);
            advance(&bar, part.len(), "imported");
        }
        Ok(all)
    }

    /// Rows are counted as in the file.
    async fn send(&self, part: &[ImportRow<T>], dry_run: bool, plan: String) -> Result<ImportReply, Status> {
        let options = ImportOptions { columns: self.columns.clone(), dry_run, plan, check_zeros: self.check_zeros };
        let mut reply = T::send(self.session, part.iter().map(|row| row.item.clone()).collect(), options).await?;
        let number = |row: u32| {
            let at = usize::try_from(row).unwrap_or_default().checked_sub(1);
            at.and_then(|at| part.get(at)).map_or(row, |row| row.number)
        };
        reply.errors.iter_mut().for_each(|error| error.row = number(error.row));
        reply.warnings.iter_mut().for_each(|warning| warning.row = number(warning.row));
        reply.changes.iter_mut().for_each(|change| change.row = number(change.row));
        Ok(reply)
    }
}

fn advance(bar: &indicatif::ProgressBar, rows: usize, what: &str) {
    bar.inc(rows as u64);
    if bar.is_hidden() && bar.position().is_multiple_of(PROGRESS_ROWS) {
        eprintln!("{} of {} rows {what}", count(bar.position()), count(bar.length().unwrap_or_default()));
    }
}

fn explain_partial(imported: u64) {
    if imported > 0 {
        let rows = count(imported);
        eprintln!("hearth: the first {rows} rows are imported: import the file again, they stay as they are");
    }
}

fn add(all: &mut ImportReply, part: ImportReply) {
    all.created += part.created;
    all.updated += part.updated;
    all.unchanged += part.unchanged;
    all.errors.extend(part.errors);
    all.warnings.extend(part.warnings);
    all.changes.extend(part.changes);
}

/// Shows what an import did. An import with faults has failed.
fn show_import(reply: &ImportReply, out: Out) -> Result<(), Failure> {
    for RowWarning { row, message, .. } in &reply.warnings {
        match row {
            0 => eprintln!("hearth: warning: {message}"),
            row => eprintln!("hearth: warning: row {row}: {message}"),
        }
    }
    out.show(|| json::message(reply), || import_text(reply))?;
    if reply.errors.is_empty() {
        return Ok(());
    }
    Err(Failure::Refused(format!("nothing was imported: {}", counted(reply.errors.len() as u64, "fault"))))
}

fn import_text(reply: &ImportReply) -> String {
    if reply.errors.is_empty() {
        let [created, updated, unchanged] = counts(reply);
        return format!("{created} created, {updated} changed, {unchanged} unchanged");
    }
    let row = |error: &RowError| [error.row.to_string(), error.column.clone(), error.message.clone()];
    let text = table(["ROW", "COLUMN", "FAULT"], &["ROW"], reply.errors.iter().take(FAULTS_SHOWN).map(row));
    match reply.errors.len().saturating_sub(FAULTS_SHOWN) {
        0 => text,
        more => format!("{text}\n.. and {} more: -o json shows all", count(more as u64)),
    }
}

fn counts(reply: &ImportReply) -> [String; 3] {
    [reply.created, reply.updated, reply.unchanged].map(|rows| count(rows.into()))
}

/// `command` is the one that would import the list.
fn show_plan<T: Listed>(reply: &ImportReply, command: &str, out: Out) -> Result<(), Failure> {
    if !reply.errors.is_empty() {
        out.show(|| json::message(reply), || import_text(reply))?;
        return Err(Failure::Refused(format!(
            "this cannot be imported: {}",
            counted(reply.errors.len() as u64, "fault")
        )));
    }
    out.show(|| plan_json(reply), || plan_text::<T>(reply, command))
}

fn plan_text<T: Listed>(reply: &ImportReply, command: &str) -> String {
    let [created, updated, unchanged] = counts(reply);
    let summary = format!("{created} would be created, {updated} changed, {unchanged} stay as they are");
    if reply.changes.is_empty() {
        return summary;
    }
    let plan = &reply.plan;
    format!("{}\n\n{summary}\nTo do exactly this: {command} --plan {plan}", changes_table::<T>(&reply.changes))
}

fn changes_table<T: Listed>(changes: &[RowChange]) -> String {
    let row = |change: &RowChange| {
        let first = [change.row.to_string(), change.name.clone()];
        if change.created {
            let [row, name] = first;
            return vec![[row, name, "(new)".to_owned(), String::new(), String::new()]];
        }
        let fields = change.fields.iter().enumerate().map(|(at, field)| {
            let [row, name] = if at == 0 { first.clone() } else { Default::default() };
            [row, name, field.column.clone(), field.before.clone(), field.after.clone()]
        });
        fields.collect()
    };
    let noun = T::NOUN.to_ascii_uppercase();
    let header = ["ROW", noun.as_str(), "COLUMN", "NOW", "THEN"];
    let text = table(header, &["ROW"], changes.iter().take(CHANGES_SHOWN).flat_map(row));
    match changes.len().saturating_sub(CHANGES_SHOWN) {
        0 => text,
        more => format!("{text}\n.. and {} more: -o csv shows all", count(more as u64)),
    }
}

/// One item for each cell that changes.
fn plan_json(reply: &ImportReply) -> Value {
    let cells = reply.changes.iter().flat_map(|change| {
        change.fields.iter().map(|field| {
            json!({
                "row": change.row, "name": change.name, "created": change.created,
                "column": field.column, "before": field.before, "after": field.after,
            })
        })
    });
    let ImportReply { created, updated, unchanged, plan, .. } = reply;
    json!({
        "plan": plan, "to_create": created, "to_change": updated, "unchanged": unchanged,
        "changes": cells.collect::<Vec<_>>(),
    })
}
