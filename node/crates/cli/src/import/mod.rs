//! `import`, `export` and `set` of lines and meters.
//!
//! ```text
//!   file --> rows --> parts of 5,000 --> plan: what would change --> the same parts again, to be carried out
//! ```
//!
//! A list of one part is imported at once, all rows or none. A longer one is checked whole before its first part is imported.

mod add;
mod file;
mod show;
#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::path::{Path, PathBuf};

pub(crate) use add::given_line;
pub use add::{AddLine, AddMeter, add_line, add_meter, register};
use api_messages::admin::{
    ImportLinesRequest, ImportMetersRequest, ImportOptions, ImportReply, LineSpec, MeterSpec, RowError,
};
use client::confirm::confirm;
use client::failure::Failure;
use client::format::count;
use client::output::Out;
use client::session::Session;
use client::table_file::{Cell, FileTable};
use client::{progress, table_file};
pub use file::read_meter_names;
pub(crate) use file::{FileArgs, read_bytes, with_option};
use file::{List, read_list, shell_word};
use lists::{ListRow, Listed, table};
use message_codes::coded;
use message_codes::counted;
use metering_model::meter::Address;
use show::{changes_table, show_import, show_plan};
use tonic::{Response, Status};

/// Rows of one request.
const PART_ROWS: usize = 5_000;
/// Without a terminal, progress is a line after so many rows.
const PROGRESS_ROWS: u64 = 50_000;
/// Columns that decide when meters are read.
const SCHEDULE_COLUMNS: [&str; 3] = ["schedule", "interval_s", "offset_s"];

/// What the cluster imports.
pub trait Imported: Listed + Send + 'static {
    /// Rows that contradict earlier ones. The cluster checks each part by itself, and would find them only while it imports.
    fn conflicts(_rows: &[ListRow<Self>]) -> Vec<RowError> {
        Vec::new()
    }

    async fn send(session: &Session, rows: Vec<Self>, options: ImportOptions) -> Result<ImportReply, Status>;
}

impl Imported for LineSpec {
    async fn send(session: &Session, lines: Vec<Self>, options: ImportOptions) -> Result<ImportReply, Status> {
        let request = ImportLinesRequest { lines, key: String::new(), options: Some(options) };
        session.lines().import(request).await.map(Response::into_inner)
    }
}

impl Imported for MeterSpec {
    fn conflicts(rows: &[ListRow<Self>]) -> Vec<RowError> {
        let mut owners = HashMap::new();
        let conflicts = rows.iter().filter_map(|row| {
            let Self { name, line, dialect, address, .. } = &row.item;
            let address = Address::parse(dialect.parse().ok()?, address).ok().filter(|_| !line.is_empty())?;
            let owner = owners.insert((line, address), name)?;
            let error = RowError::from(coded!(row::AddressTaken { address, meter: owner, line }));
            Some(RowError { sheet: row.sheet.to_string(), row: row.number, column: "address".to_owned(), ..error })
        });
        conflicts.collect()
    }

    async fn send(session: &Session, meters: Vec<Self>, options: ImportOptions) -> Result<ImportReply, Status> {
        let request = ImportMetersRequest { meters, key: String::new(), options: Some(options) };
        session.meters().import(request).await.map(Response::into_inner)
    }
}

#[derive(Debug, clap::Args)]
pub struct ImportArgs {
    /// The list, as CSV, XLSX, XLS or ODS; - for stdin
    file: PathBuf,
    /// Only show what would change, column by column
    #[arg(long)]
    dry_run: bool,
    /// Import only if the changes are exactly those of the dry run that printed this plan id
    #[arg(long, value_name = "PLAN", conflicts_with = "dry_run")]
    plan: Option<String>,
    /// Reset columns that the file lacks to their defaults, instead of keeping them
    #[arg(long)]
    replace: bool,
    #[command(flatten)]
    reading: FileArgs,
}

#[derive(Debug, clap::Args)]
pub struct ExportArgs {
    /// File to write, ending with .csv or .xlsx; - for CSV on stdout
    file: PathBuf,
    /// Only those that match this selector, such as station=S1,building=12*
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
    /// All that match this selector, such as station=S1,building=12*
    #[arg(long = "for", value_name = "SELECTOR")]
    pub selector: Option<String>,
    /// Change it without asking
    #[arg(long, short)]
    yes: bool,
}

/// `hearth line import`, `hearth meter import`
pub async fn import<T: Imported>(args: &ImportArgs, session: &Session, out: Out) -> Result<(), Failure> {
    let (file, reading) = (args.file.clone(), args.reading.clone());
    // Meanwhile this thread has to answer the node's pings, or the node closes the connection.
    let read = tokio::task::spawn_blocking(move || read_checked::<T>(&file, &reading));
    let (list, errors) = read.await.map_err(anyhow::Error::from)??;
    if !errors.is_empty() {
        return show_import(&ImportReply { errors, ..ImportReply::default() }, out);
    }
    let columns = if args.replace { Vec::new() } else { list.columns.clone() };
    let import = Import { session, rows: &list.rows, columns, is_from_file: true, shows_changes: args.dry_run };
    if args.dry_run {
        let (file, replace) = (shell_word(&args.file.to_string_lossy()), if args.replace { " --replace" } else { "" });
        let command = format!("hearth {} import {file}{}{replace}", T::NOUN, args.reading.words());
        return show_plan::<T>(&import.plan().await?.reply, &command, out);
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

/// The list with the faults that show without the cluster.
fn read_checked<T: Imported>(file: &Path, reading: &FileArgs) -> Result<(List<T>, Vec<RowError>), Failure> {
    let list = read_list::<T>(file, reading)?;
    let mut errors: Vec<_> = list.rows.iter().flat_map(|row| row.faults.clone()).collect();
    if list.rows.len() > PART_ROWS {
        errors.extend(T::conflicts(&list.rows));
    }
    Ok((list, errors))
}

/// `hearth line export`, `hearth meter export`
pub fn export<T: Listed>(args: &ExportArgs, items: &[T]) -> Result<(), Failure> {
    let (header, is_csv) = (lists::header::<T>(), !table_file::is_xlsx(&args.file)?);
    let rows = items.iter().map(|item| lists::export_cells(item, is_csv).into_iter().map(Cell::Escaped).collect());
    let rows = rows.collect();
    table_file::write(&args.file, args.force, &[FileTable { name: format!("{}s", T::NOUN), header, rows }])
}

/// `hearth line set`, `hearth meter set`. `selected` are the names that the selector gave.
pub async fn set<T: Imported>(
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
    let import = Import { session, rows: &list.rows, columns: list.columns, is_from_file: false, shows_changes: true };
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
    let mut values = Vec::new();
    for change in changes {
        let (column, value) =
            change.split_once('=').ok_or_else(|| Failure::Usage(format!("\"{change}\" is no change: {example}")))?;
        if column == "name" {
            return Err(Failure::Usage(format!("a {} cannot get another name: import it anew", T::NOUN)));
        }
        if !T::COLUMNS.iter().any(|known| known.name == column) && !column.starts_with("labels.") {
            return Err(Failure::Usage(format!(
                "column \"{column}\" is not known: use {}, or labels.{column} for one label",
                lists::header::<T>().join(", ")
            )));
        }
        if values.iter().any(|(other, _)| *other == column) {
            return Err(Failure::Usage(format!("column \"{column}\" is there twice: keep one")));
        }
        values.push((column, value));
    }
    let value = |column: &str| values.iter().find(|(given, _)| *given == column).map_or("", |(_, value)| value);
    let single = values.iter().filter(|(_, value)| !value.is_empty());
    let single = single.filter_map(|(column, value)| Some(format!("{}={value}", column.strip_prefix("labels.")?)));
    let labels = Some(value("labels").to_owned()).filter(|all| !all.is_empty()).into_iter().chain(single);
    let labels = labels.collect::<Vec<_>>().join(";");
    let row = |(number, name): (u32, &String)| {
        let cell = |column: &str| {
            table::Cell::literal(match column {
                "name" => name,
                "labels" => &labels,
                _ => value(column),
            })
        };
        let (item, faults) = lists::read_row::<T>(&cell);
        match faults.first() {
            Some((column, message)) => Err(Failure::Usage(format!("{column}: {message}"))),
            None => Ok(ListRow { sheet: "".into(), number, item, faults: Vec::new() }),
        }
    };
    let columns = std::iter::once("name").chain(values.iter().map(|(column, _)| *column)).map(str::to_owned).collect();
    Ok(List { columns, rows: (1..).zip(names).map(row).collect::<Result<_, _>>()? })
}

struct Import<'a, T> {
    session: &'a Session,
    rows: &'a [ListRow<T>],
    columns: Vec<String>,
    /// A spreadsheet or an input method may have changed its cells.
    is_from_file: bool,
    /// Otherwise they are not kept: those of a long list take more memory than the list.
    shows_changes: bool,
}

/// What an import would do.
struct Planned {
    reply: ImportReply,
    /// The plan of each part.
    parts: Vec<String>,
}

impl<T: Imported> Import<'_, T> {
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
    async fn send(&self, part: &[ListRow<T>], dry_run: bool, plan: String) -> Result<ImportReply, Status> {
        let (columns, check_zeros, fold_names) = (self.columns.clone(), self.is_from_file, self.is_from_file);
        let options = ImportOptions { columns, dry_run, plan, check_zeros, fold_names };
        let mut reply = T::send(self.session, part.iter().map(|row| row.item.clone()).collect(), options).await?;
        if !self.shows_changes {
            reply.changes.clear();
        }
        let place = |row: u32| {
            let at = usize::try_from(row).unwrap_or_default().checked_sub(1);
            at.and_then(|at| part.get(at)).map_or((String::new(), row), |row| (row.sheet.to_string(), row.number))
        };
        reply.errors.iter_mut().for_each(|error| (error.sheet, error.row) = place(error.row));
        reply.warnings.iter_mut().for_each(|warning| (warning.sheet, warning.row) = place(warning.row));
        reply.changes.iter_mut().for_each(|change| (change.sheet, change.row) = place(change.row));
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
