//! What an import did or would do, for people and for programs.

use api_messages::admin::{ImportReply, RowChange, RowError, RowWarning};
use client::failure::Failure;
use client::format::count;
use client::json;
use client::output::{Out, table, table_of};
use lists::{Listed, place};
use message_codes::counted;
use serde_json::{Value, json};

/// Faults that a table for people shows, at most.
const FAULTS_SHOWN: usize = 1_000;
/// Changed rows that a table for people shows, at most, and as many new ones.
const CHANGES_SHOWN: usize = 50;

fn show_warnings(reply: &ImportReply) {
    for RowWarning { row, sheet, message, .. } in &reply.warnings {
        match row {
            0 => eprintln!("hearth: warning: {message}"),
            row => eprintln!("hearth: warning: row {}: {message}", place(sheet, *row)),
        }
    }
}

/// Shows what an import did. An import with faults has failed.
pub(super) fn show_import(reply: &ImportReply, out: Out) -> Result<(), Failure> {
    show_warnings(reply);
    out.show(|| json::message(reply), || import_text(reply))?;
    if reply.errors.is_empty() {
        return Ok(());
    }
    Err(Failure::Refused(format!("nothing was imported: {}", counted(reply.errors.len() as u64, "fault"))))
}

/// Shows what adding one line or meter did. Its faults need no row, and it has failed with any.
pub(super) fn show_addition(reply: &ImportReply, out: Out) -> Result<(), Failure> {
    if reply.errors.is_empty() {
        return show_import(reply, out);
    }
    out.show(|| json::message(reply), || addition_faults_text(reply))?;
    Err(Failure::Refused(format!("nothing was added: {}", counted(reply.errors.len() as u64, "fault"))))
}

pub(super) fn addition_faults_text(reply: &ImportReply) -> String {
    let row = |error: &RowError| [error.column.clone(), error.message.clone()];
    table(["COLUMN", "FAULT"], &[], reply.errors.iter().take(FAULTS_SHOWN).map(row))
}

pub(super) fn import_text(reply: &ImportReply) -> String {
    if reply.errors.is_empty() {
        let [created, updated, unchanged] = counts(reply);
        return format!("{created} created, {updated} changed, {unchanged} unchanged");
    }
    let row = |error: &RowError| [place(&error.sheet, error.row), error.column.clone(), error.message.clone()];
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
pub(super) fn show_plan<T: Listed>(reply: &ImportReply, command: &str, out: Out) -> Result<(), Failure> {
    if !reply.errors.is_empty() {
        out.show(|| json::message(reply), || import_text(reply))?;
        return Err(Failure::Refused(format!(
            "this cannot be imported: {}",
            counted(reply.errors.len() as u64, "fault")
        )));
    }
    show_warnings(reply);
    out.show(|| plan_json(reply), || plan_text::<T>(reply, command))
}

pub(super) fn plan_text<T: Listed>(reply: &ImportReply, command: &str) -> String {
    let [created, updated, unchanged] = counts(reply);
    let summary = format!("{created} would be created, {updated} changed, {unchanged} stay as they are");
    if reply.changes.is_empty() {
        return summary;
    }
    let plan = &reply.plan;
    format!("{}\n\n{summary}\nTo do exactly this: {command} --plan {plan}", changes_table::<T>(&reply.changes))
}

/// A table of the cells that change, and one of the new rows with their values.
pub(super) fn changes_table<T: Listed>(changes: &[RowChange]) -> String {
    let (new, changed): (Vec<_>, Vec<_>) = changes.iter().partition(|change| change.created);
    let tables = [(changed, changed_cells::<T> as fn(&[&RowChange]) -> String), (new, new_rows::<T>)];
    let texts = tables.iter().filter(|(rows, _)| !rows.is_empty()).map(|(rows, table)| {
        let (shown, more) = rows.split_at(rows.len().min(CHANGES_SHOWN));
        match more.len() {
            0 => table(shown),
            more => format!("{}\n.. and {} more: -o csv shows all", table(shown), count(more as u64)),
        }
    });
    texts.collect::<Vec<_>>().join("\n\n")
}

fn new_rows<T: Listed>(changes: &[&RowChange]) -> String {
    let value = |change: &RowChange, column: &str| {
        change.fields.iter().find(|field| field.column == column).map(|field| field.after.clone())
    };
    let columns = T::COLUMNS.iter().map(|column| column.name);
    let columns: Vec<_> =
        columns.filter(|column| changes.iter().any(|change| value(change, column).is_some())).collect();
    let name = format!("new {}", T::NOUN);
    let header: Vec<_> = ["row", &name].iter().chain(&columns).map(|column| column.to_ascii_uppercase()).collect();
    let rows = changes.iter().map(|change| {
        let values = columns.iter().map(|column| value(change, column).unwrap_or_default());
        [place(&change.sheet, change.row), change.name.clone()].into_iter().chain(values).collect()
    });
    table_of(&header, &["ROW"], rows)
}

fn changed_cells<T: Listed>(changes: &[&RowChange]) -> String {
    let row = |change: &&RowChange| {
        let first = [place(&change.sheet, change.row), change.name.clone()];
        let fields = change.fields.iter().enumerate().map(|(at, field)| {
            let [row, name] = if at == 0 { first.clone() } else { Default::default() };
            [row, name, field.column.clone(), field.before.clone(), field.after.clone()]
        });
        fields.collect::<Vec<_>>()
    };
    let noun = T::NOUN.to_ascii_uppercase();
    let header = ["ROW", noun.as_str(), "COLUMN", "NOW", "THEN"];
    table(header, &["ROW"], changes.iter().flat_map(row))
}

/// One item for each cell that changes.
pub(super) fn plan_json(reply: &ImportReply) -> Value {
    let cells = reply.changes.iter().flat_map(|change| {
        change.fields.iter().map(|field| {
            let mut cell = json!({
                "row": change.row, "name": change.name, "created": change.created,
                "column": field.column, "before": field.before, "after": field.after,
            });
            if let Some(cell) = cell.as_object_mut().filter(|_| !change.sheet.is_empty()) {
                cell.insert("sheet".to_owned(), json!(change.sheet));
            }
            cell
        })
    });
    let ImportReply { created, updated, unchanged, plan, .. } = reply;
    json!({
        "plan": plan, "to_create": created, "to_change": updated, "unchanged": unchanged,
        "changes": cells.collect::<Vec<_>>(),
    })
}
