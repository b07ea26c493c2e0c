//! What an import would do, before it is done.
//!
//! ```text
//!   row --> merged with what is there --> checked --> as it is already: left out
//!                                                +--> another: a change of the plan, with what it was before
//! ```

use std::collections::HashMap;

use api_messages::admin::{FieldChange, ImportOptions, ImportReply, RowChange, RowError, RowWarning};
use message_codes::Message;
use message_codes::coded;
use meter_protocols::profile::Catalogue;
use metering_model::place::Rename;
use plant_state::registry::RowFault;
use plant_state::{Entry, LogPosition, Reply, State, UnixMillis, apply};
use prost::Message as _;

use super::faults::{FieldFault, row_error, row_warning};
use super::fields;
use super::merge::GivenColumns;
use super::renamed_buildings::renamed_buildings;

/// Warnings of one import, at most.
const WARNINGS_MAX: usize = 20;

/// What import files list: a line or a meter, as a message of the console.
pub trait Listed: Clone + Default + Send + Sync + 'static {
    type Spec: Clone + PartialEq + std::fmt::Debug + Send + 'static;
    const KIND: &'static str;
    const COLUMNS: &'static [&'static str];
    /// Columns without which none can be created.
    const NEEDED: &'static [&'static str];

    fn name(&self) -> &str;
    fn find(state: &State, name: &str) -> Option<Self::Spec>;
    /// See `ImportOptions.fold_names`.
    fn fold_names(&mut self, state: &State);
    fn show(spec: &Self::Spec) -> Self;
    fn merge(self, known: Self, given: &GivenColumns) -> Self;
    fn parse(self, catalogue: &Catalogue) -> Result<Self::Spec, Vec<FieldFault>>;
    /// Fills in a default that the state cannot know, and says so.
    fn add_default(_spec: &mut Self::Spec, _state: &State, _catalogue: &Catalogue) -> Option<Message> {
        None
    }
    /// What may be a mistake in `changes`, each with its row.
    fn doubts(_changes: &[Change<Self::Spec>], _state: &State) -> impl Iterator<Item = (u32, Message)> {
        std::iter::empty()
    }
    /// In the order of `COLUMNS`.
    fn cells(&self) -> Vec<String>;
    /// The line that it is, or is on.
    fn line(spec: &Self::Spec) -> &str;
    /// Whether its meters may be at another place with `after` than with `before`.
    fn may_move(before: &Self::Spec, after: &Self::Spec) -> bool;
    fn entry(at: UnixMillis, changes: Vec<(Option<Self::Spec>, Self::Spec)>) -> Entry;
}

/// A row that changes something.
#[derive(Debug)]
pub struct Change<S> {
    pub(crate) row: u32,
    pub(crate) before: Option<S>,
    pub(crate) after: S,
}

pub struct Plan<R: Listed> {
    changes: Vec<Change<R::Spec>>,
    unchanged: u32,
    warnings: Vec<RowWarning>,
}

impl<R: Listed> Plan<R> {
    /// What `rows` would do to `state`, or every fault there is.
    pub fn new(
        state: &State,
        rows: &[R],
        options: &ImportOptions,
        catalogue: &Catalogue,
    ) -> Result<Self, Vec<RowError>> {
        let given = (!options.columns.is_empty()).then(|| GivenColumns(options.columns.clone()));
        let mut plan = Self { changes: Vec::new(), unchanged: 0, warnings: Vec::new() };
        let mut errors = repeated_names(rows);
        let mut notes = Vec::new();
        for (number, row) in (1..).zip(rows) {
            let before = R::find(state, row.name());
            let after = merged(row, before.as_ref(), given.as_ref()).and_then(|row| row.parse(catalogue));
            let mut after = after.and_then(|after| match options.check_zeros {
                true => lost_zeros::<R>(state, before.as_ref(), &after).map_or(Ok(after), |fault| Err(vec![fault])),
                false => Ok(after),
            });
            let note = after.as_mut().ok().and_then(|after| R::add_default(after, state, catalogue));
            match after {
                Ok(after) if before.as_ref() == Some(&after) => plan.unchanged += 1,
                Ok(after) => {
                    notes.extend(note.map(|note| (number, note)));
                    plan.changes.push(Change { row: number, before, after });
                }
                Err(faults) => {
                    errors.extend(faults.into_iter().map(|fault| row_error(number, fault.column, fault.message)));
                }
            }
        }
        let warnings = R::doubts(&plan.changes, state).chain(notes).take(WARNINGS_MAX);
        plan.warnings = warnings.map(|(row, message)| row_warning(row, message)).collect();
        if errors.is_empty() { Ok(plan) } else { Err(errors) }
    }

    pub const fn is_empty(&self) -> bool {
        self.changes.is_empty()
    }

    pub(crate) fn changes(&self) -> &[Change<R::Spec>] {
        &self.changes
    }

    /// Returns the buildings whose meters would all go to one building that has none yet.
    pub fn renamed_buildings(&self, state: &State) -> Vec<Rename> {
        let moves = |change: &Change<R::Spec>| change.before.as_ref().is_some_and(|it| R::may_move(it, &change.after));
        if !self.changes.iter().any(moves) {
            return Vec::new();
        }
        let changes = self.changes.iter().map(|change| (change.before.clone(), change.after.clone()));
        let mut after = state.clone();
        apply(&mut after, LogPosition::default(), &R::entry(UnixMillis(u64::MAX), changes.collect()));
        renamed_buildings(&state.registry, &after.registry)
    }

    pub fn into_entry(self, at: UnixMillis) -> (Entry, PlanOutline) {
        let lines = self.changes.iter().map(|change| (change.row, R::line(&change.after).to_owned())).collect();
        let outline = PlanOutline { counts: self.counts(), lines };
        (R::entry(at, self.changes.into_iter().map(|change| (change.before, change.after)).collect()), outline)
    }

    pub fn counts(&self) -> ImportReply {
        let created = self.changes.iter().filter(|change| change.before.is_none()).count();
        let updated = self.changes.len() - created;
        let [created, updated] = [created, updated].map(|count| u32::try_from(count).unwrap_or(u32::MAX));
        ImportReply {
            created,
            updated,
            unchanged: self.unchanged,
            warnings: self.warnings.clone(),
            ..ImportReply::default()
        }
    }

    /// The counts with every change and the name of this plan.
    pub fn described(&self) -> ImportReply {
        let mut reply = ImportReply { changes: self.changes.iter().map(row_change::<R>).collect(), ..self.counts() };
        // The parameters of a warning have no fixed order.
        let warnings = std::mem::take(&mut reply.warnings);
        reply.plan = format!("{:08x}", crc32c::crc32c(&reply.encode_to_vec()));
        reply.warnings = warnings;
        reply
    }

    /// What the log would answer, found out on a copy of the state: faults that only all lines and meters together show.
    pub fn faults(self, state: &State) -> Vec<RowError> {
        let (entry, outline) = self.into_entry(UnixMillis(u64::MAX));
        match apply(&mut state.clone(), LogPosition::default(), &entry) {
            Reply::Rows(faults) => outline.errors(faults),
            _ => Vec::new(),
        }
    }
}

/// What the answer to an import needs of its plan, in a fraction of the memory.
#[derive(Debug)]
pub struct PlanOutline {
    pub counts: ImportReply,
    lines: Vec<(u32, String)>,
}

impl PlanOutline {
    /// The lines that the changes are about, each with its row.
    pub fn lines(&self) -> impl Iterator<Item = (u32, &str)> {
        self.lines.iter().map(|(row, line)| (*row, line.as_str()))
    }

    /// The number that a row of the entry has in the request.
    fn row_of_request(&self, row: u32) -> u32 {
        let at = usize::try_from(row).unwrap_or_default().checked_sub(1);
        at.and_then(|at| self.lines.get(at)).map_or(row, |(row, _)| *row)
    }

    /// Faults of rows of the entry as faults of rows of the request.
    pub fn errors(&self, faults: Vec<RowFault>) -> Vec<RowError> {
        let row = |fault: &RowFault| self.row_of_request(fault.row);
        faults.into_iter().map(|fault| row_error(row(&fault), &fault.column, fault.message)).collect()
    }
}

/// A name with full-width letters or digits is kept where it is in use.
pub fn fold_name<R: Listed>(name: &mut String, state: &State) {
    if !name.is_ascii() && R::find(state, name).is_none() {
        *name = lists::table::fold(name).into_owned();
    }
}

/// A row without a name has that fault instead.
fn repeated_names<R: Listed>(rows: &[R]) -> Vec<RowError> {
    let mut first = HashMap::new();
    let mut errors = Vec::new();
    let named = (1..).zip(rows.iter().map(Listed::name)).filter(|(_, name)| !name.is_empty());
    for (row, name) in named {
        match first.get(name) {
            Some(earlier) => errors.push(row_error(row, "name", coded!(row::NameTwice { name, row: earlier }))),
            None => drop(first.insert(name, row)),
        }
    }
    errors
}

/// The whole row, for a file that may have only some columns.
fn merged<R: Listed>(row: &R, known: Option<&R::Spec>, given: Option<&GivenColumns>) -> Result<R, Vec<FieldFault>> {
    let Some(given) = given else { return Ok(row.clone()) };
    if let Some(known) = known {
        return Ok(row.clone().merge(R::show(known), given));
    }
    let missing: Vec<_> = R::NEEDED.iter().copied().filter(|column| !given.has(column)).collect();
    if missing.is_empty() {
        return Ok(row.clone());
    }
    // Nothing can have a name that is wrong.
    let message = fields::name(row.name().to_owned()).err().unwrap_or_else(|| {
        coded!(row::ColumnsMissing { kind: R::KIND, name: row.name(), columns: missing.join(", ") })
    });
    Err(vec![FieldFault { column: "name", message }])
}

/// A spreadsheet shows 0012 as 12 and saves it so.
fn lost_zeros<R: Listed>(state: &State, before: Option<&R::Spec>, after: &R::Spec) -> Option<FieldFault> {
    const ZEROS_MAX: usize = 16;
    let row = R::show(after);
    let Some(before) = before else {
        let name = row.name();
        let is_number = !name.is_empty() && name.bytes().all(|byte| byte.is_ascii_digit());
        let longer = (1..=ZEROS_MAX).map(|zeros| format!("{}{name}", "0".repeat(zeros)));
        let known = longer.filter(|_| is_number).find(|longer| R::find(state, longer).is_some())?;
        return Some(FieldFault { column: "name", message: coded!(row::ZerosLost { text: name, known }) });
    };
    let cells = R::show(before).cells().into_iter().zip(row.cells());
    let mut lost = R::COLUMNS.iter().zip(cells).filter(|(_, (before, after))| has_lost_zeros(before, after));
    let (column, (known, text)) = lost.next()?;
    Some(FieldFault { column, message: coded!(row::ZerosLost { text, known }) })
}

pub(crate) fn has_lost_zeros(before: &str, after: &str) -> bool {
    let is_number = |text: &str| !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit());
    before != after && is_number(before) && is_number(after) && before.trim_start_matches('0') == after
}

fn row_change<R: Listed>(change: &Change<R::Spec>) -> RowChange {
    let after = R::show(&change.after);
    let before = change.before.as_ref().map(|before| R::show(before).cells());
    let cells = before.clone().unwrap_or_else(|| vec![String::new(); R::COLUMNS.len()]).into_iter().zip(after.cells());
    let fields = R::COLUMNS.iter().zip(cells).filter(|(column, (before, after))| **column != "name" && before != after);
    RowChange {
        row: change.row,
        name: after.name().to_owned(),
        created: before.is_none(),
        sheet: String::new(),
        fields: fields
            .map(|(column, (before, after))| FieldChange { column: (*column).to_owned(), before, after })
            .collect(),
    }
}
/// Rows that the record shows of one import.
const SHOWN: usize = 30;

/// What changes of these specs, for the record: `l1: baud 2400 -> 9600; l2: new`.
pub fn changes_text<'a, R: Listed>(mut changes: impl Iterator<Item = (Option<&'a R::Spec>, &'a R::Spec)>) -> String
where
    R::Spec: 'a,
{
    let text = |(before, after): (Option<&R::Spec>, &R::Spec)| {
        let after = R::show(after);
        let name = after.name().to_owned();
        let Some(before) = before.map(R::show) else { return format!("{name}: new") };
        let cells = R::COLUMNS.iter().zip(before.cells().into_iter().zip(after.cells()));
        let changed = cells.filter(|(_, (before, after))| before != after);
        let changed: Vec<_> =
            changed.map(|(column, (before, after))| format!("{column} \"{before}\" -> \"{after}\"")).collect();
        format!("{name}: {}", changed.join(", "))
    };
    let (shown, left) = (changes.by_ref().take(SHOWN).map(text).collect::<Vec<_>>().join("; "), changes.count());
    if left == 0 { shown } else { format!("{shown}; and {left} more") }
}
