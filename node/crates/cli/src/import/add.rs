//! `hearth line add`, `hearth meter add` and `hearth scan --register`: imports without a file, which never change what exists.

use api_messages::admin::{ImportReply, LineSpec, MeterSpec};
use client::failure::Failure;
use client::output::Out;
use client::session::Session;
use lists::ListRow;

use super::file::List;
use super::show::{show_addition, show_import};
use super::{Import, Imported, changed_rows};
use crate::{completion, first_reading};

#[derive(Debug, clap::Args)]
pub struct AddLine {
    /// Name of the new line
    name: String,
    /// HOST:PORT of a transparent TCP gateway, a serial port such as /dev/ttyUSB0, or any endpoint of `hearth line import`
    endpoint: String,
    /// More columns of `hearth line import`, such as baud=9600 station=S1
    #[arg(value_name = "COLUMN=VALUE")]
    columns: Vec<String>,
}

#[derive(Debug, clap::Args)]
pub struct AddMeter {
    /// Name of the new meter
    name: String,
    /// Name of its line
    #[arg(add = completion::lines())]
    line: String,
    /// Its address on the line; of an M-Bus meter, the primary address or the 8 digits of its serial number; behind an optical head, any
    address: String,
    /// More columns of `hearth meter import`, such as dialect=wmbus building=12; the dialect is mbus by default
    #[arg(value_name = "COLUMN=VALUE")]
    columns: Vec<String>,
    /// Read it now, and show what the database has stored
    #[arg(long)]
    read: bool,
}

fn line_list(name: &str, endpoint: &str, columns: Vec<String>) -> Result<List<LineSpec>, Failure> {
    let usual = if endpoint.starts_with('/') { "serial://" } else { "tcp://" };
    let scheme = if endpoint.contains("://") { "" } else { usual };
    changed_rows(&[name.to_owned()], &[vec![format!("endpoint={scheme}{endpoint}")], columns].concat())
}

/// The line that `hearth line add` would make of these arguments.
pub(crate) fn given_line(name: &str, endpoint: &str, columns: Vec<String>) -> Result<LineSpec, Failure> {
    Ok(line_list(name, endpoint, columns)?.rows.pop().map(|row| row.item).unwrap_or_default())
}

impl AddMeter {
    /// The meter that the server suggests for a sender, with more `columns`.
    pub(crate) fn suggested(MeterSpec { name, line, dialect, address, .. }: MeterSpec, columns: Vec<String>) -> Self {
        Self { name, line, address, columns: [vec![format!("dialect={dialect}")], columns].concat(), read: false }
    }
}

pub async fn add_line(args: AddLine, session: &Session, out: Out) -> Result<(), Failure> {
    let reply = create(line_list(&args.name, &args.endpoint, args.columns)?, session, out).await?;
    show_import(&reply, out)
}

pub async fn add_meter(args: AddMeter, session: &Session, out: Out) -> Result<(), Failure> {
    let mut columns = [vec![format!("line={}", args.line), format!("address={}", args.address)], args.columns].concat();
    if !columns.iter().any(|column| column.starts_with("dialect=")) {
        columns.push("dialect=mbus".to_owned());
    }
    let names = vec![args.name];
    let reply = create(changed_rows::<MeterSpec>(&names, &columns)?, session, out).await?;
    if args.read { first_reading::show(names, session, out).await } else { show_import(&reply, out) }
}

/// Creates the meters that a scan has found.
pub async fn register(meters: Vec<MeterSpec>, session: &Session, out: Out) -> Result<(), Failure> {
    let row = |(number, item)| ListRow { sheet: "".into(), number, item, faults: Vec::new() };
    create(List { columns: Vec::new(), rows: (1..).zip(meters).map(row).collect() }, session, out).await.map(drop)
}

/// Shows the errors if there are any. Adding the same again is no error.
async fn create<T: Imported>(list: List<T>, session: &Session, out: Out) -> Result<ImportReply, Failure> {
    let import = Import { session, rows: &list.rows, columns: list.columns, is_from_file: false, shows_changes: true };
    let planned = import.plan().await?;
    if let Some(change) = planned.reply.changes.iter().find(|change| !change.created) {
        let (noun, name) = (T::NOUN, &change.name);
        let remedy = format!("choose another name, or change it with `hearth {noun} set`");
        return Err(Failure::Refused(format!("{noun} {name} exists with other values: {remedy}")));
    }
    let reply = if planned.reply.errors.is_empty() { import.carry_out(&planned.parts).await? } else { planned.reply };
    if !reply.errors.is_empty() {
        let show = if list.rows.len() == 1 { show_addition } else { show_import };
        show(&reply, out)?;
    }
    Ok(reply)
}
