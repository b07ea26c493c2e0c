//! The tables of billing, through one connection for each call.
//!
//! ```text
//!   meters       which meters a bill is about, their labels over time, their neighbours
//!   registers    what they showed: polled and imported readings, and telegrams
//!   edits        what people have said about them
//!   households   accounts and floor areas          tariffs   prices, and outdoor temperatures
//!   costs        the cost items of buildings       advances  what accounts have paid
//!   accounts     their contacts and links          erasure   of a former tenant's name
//!   issuers      of statements                     months    what each account used; rooms: how warm it is
//!   messages     those of a mailing                outbox    what waits, and what became of the others
//!   journal      what a change has written, to be kept outside the database
//!   runs         the states of billing runs        contents  their rows and statements
//!   changes      what was entered after a run was calculated
//! ```
//!
//! Nothing here commits. Dropping the store rolls back what was begun.

mod accounts;
mod advances;
mod balances;
mod changes;
mod contents;
mod costs;
mod edits;
mod entry_groups;
mod erasure;
mod household_lists;
pub(crate) mod households;
mod issuers;
mod journal;
mod messages;
mod meters;
mod months;
pub(crate) mod order;
mod outbox;
mod ranking;
mod registers;
mod rooms;
mod run_lists;
mod runs;
mod stored;
mod tariffs;

use std::time::Duration;

pub use accounts::ACCOUNT_COLUMNS;
pub use advances::{ADVANCE_COLUMNS, AdvanceSpan};
pub use changes::BuildingEntry;
pub use costs::COST_COLUMNS;
pub use edits::{Change, EDIT_COLUMNS, ImportedReading, StoredEdit};
pub use household_lists::{HOUSEHOLD_COLUMNS, HouseholdFilter};
pub use messages::{MESSAGE_COLUMNS, Messages};
pub use meters::MeterFacts;
use mysql_async::{Row, Value};
pub use order::{Columns, Order};
pub use outbox::{Attempt, MailingRow, Queued};
pub use rooms::RoomTemperature;
pub use run_lists::{
    BALANCE_COLUMNS, ROW_COLUMNS, RowFilter, RunColumn, RunPage, RunQuery, STATEMENT_COLUMNS, StatementFilter,
};
use sql::connection::{DatabaseError, Session, cell, millis, only};

use super::read::Reader;

#[derive(Debug)]
pub struct BillingStore {
    pub(crate) session: Session,
    /// They share the reading of many days, and see nothing of an open transaction.
    pub(crate) extra_sessions: Vec<Session>,
    /// The rows of the open transaction that have to last: tables and conditions.
    kept: Vec<(&'static str, String)>,
}

/// Who makes a change, and why.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Author {
    pub name: String,
    pub reason: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Page {
    pub offset: u32,
    pub limit: u32,
}

impl Reader {
    /// A new connection, to the server that takes writes if there is one.
    pub async fn billing(&self) -> Result<BillingStore, DatabaseError> {
        self.connection.connect().await.map(BillingStore::from)
    }

    /// For a store that only reads. The server reads one page at a time for each connection, with one CPU. A connection that it
    /// refuses is done without.
    pub async fn add_sessions(&self, store: &mut BillingStore, count: usize) {
        let opened = futures::future::join_all((0..count).map(|_| self.connection.connect())).await;
        store.extra_sessions = opened.into_iter().flatten().collect();
    }
}

impl From<Session> for BillingStore {
    fn from(session: Session) -> Self {
        Self { session, extra_sessions: Vec::new(), kept: Vec::new() }
    }
}

impl BillingStore {
    /// The node may calculate between the statements.
    pub async fn begin(&mut self) -> Result<(), DatabaseError> {
        self.session.begin_with("", 2 * self.session.settings.statement_timeout).await
    }

    /// A transaction that locks no row, and waits for whoever takes the export.
    pub async fn begin_export(&mut self) -> Result<(), DatabaseError> {
        self.session.begin_with("READ ONLY", Duration::from_secs(3_600)).await
    }

    pub async fn commit(&mut self) -> Result<(), DatabaseError> {
        self.kept.clear();
        self.session.end_transaction(Ok(())).await
    }

    /// By the database's clock, which orders the edits and calculations of all nodes. Unix ms.
    pub async fn now(&mut self) -> Result<u64, DatabaseError> {
        self.number(&format!("SELECT {}", millis("UTC_TIMESTAMP(3)")), Vec::new()).await
    }

    pub(crate) async fn has_migration(&mut self, version: u32) -> Result<bool, DatabaseError> {
        let sql = "SELECT 1 FROM hearth_migration WHERE version = ? AND done = statements";
        Ok(self.number(sql, vec![version.into()]).await? > 0)
    }

    async fn last_id(&mut self) -> Result<u64, DatabaseError> {
        self.number("SELECT LAST_INSERT_ID()", Vec::new()).await
    }

    /// 0 where there is no row.
    pub(crate) async fn number(&mut self, sql: &str, values: Vec<Value>) -> Result<u64, DatabaseError> {
        Ok(self.select(sql, values, only).await?.pop().unwrap_or_default())
    }

    pub(crate) async fn select<T>(
        &mut self,
        sql: &str,
        values: Vec<Value>,
        read: impl Fn(&Row) -> Option<T>,
    ) -> Result<Vec<T>, DatabaseError> {
        self.session.select(sql, values, read).await
    }

    /// How many of so many things each session takes.
    pub(crate) fn share_of(&self, count: usize) -> usize {
        count.div_ceil(1 + self.extra_sessions.len()).max(1)
    }

    /// The rows of at most one statement for each session. Each is read as it comes, while the server finds the next.
    pub(crate) async fn select_at_once<T: Send + 'static>(
        &mut self,
        statements: Vec<(String, Vec<Value>)>,
        read: fn(&Row) -> Option<T>,
    ) -> Result<Vec<T>, DatabaseError> {
        assert!(statements.len() <= 1 + self.extra_sessions.len(), "more statements than sessions");
        let mut reads = Vec::new();
        for (session, (sql, values)) in [&mut self.session].into_iter().chain(&mut self.extra_sessions).zip(&statements)
        {
            reads.push(
                session.fold(sql, values.clone(), (Vec::new(), read), |(all, read), row| {
                    read(&row).map(|it| all.push(it))
                }),
            );
        }
        Ok(futures::future::try_join_all(reads).await?.into_iter().flat_map(|(all, _)| all).collect())
    }

    /// A page of the rows of a clause FROM with its values, and the number of all.
    async fn page<T>(
        &mut self,
        columns: &str,
        (from, values): (&str, Vec<Value>),
        order: &str,
        page: Page,
        read: impl Fn(&Row) -> Option<T>,
    ) -> Result<(Vec<T>, u64), DatabaseError> {
        let (rows, count) = (format!("SELECT {columns} {from} ORDER BY {order}"), format!("SELECT COUNT(*) {from}"));
        self.page_counted_by(&count, (&rows, values), page, read).await
    }

    /// The same with a statement of its own for the number of all rows, which takes the same values.
    async fn page_counted_by<T>(
        &mut self,
        count: &str,
        (rows, values): (&str, Vec<Value>),
        Page { offset, limit }: Page,
        read: impl Fn(&Row) -> Option<T>,
    ) -> Result<(Vec<T>, u64), DatabaseError> {
        let rows = self.select(&format!("{rows} LIMIT {offset}, {limit}"), values.clone(), read).await?;
        let is_last = rows.len() < limit as usize && (offset == 0 || !rows.is_empty());
        let total = if is_last { u64::from(offset) + rows.len() as u64 } else { self.number(count, values).await? };
        Ok((rows, total))
    }

    /// For what a bill can do without, during an upgrade in which the tables of billing are not made yet.
    pub(crate) async fn select_if_there<T>(
        &mut self,
        sql: &str,
        values: Vec<Value>,
        read: impl Fn(&Row) -> Option<T>,
    ) -> Result<Vec<T>, DatabaseError> {
        match self.select(sql, values, read).await {
            Err(error) if error.is_missing_table() => Ok(Vec::new()),
            found => found,
        }
    }
}

pub(crate) fn json_cell<T: serde::de::DeserializeOwned>(row: &Row, name: &str) -> Option<T> {
    serde_json::from_str(&cell::<Option<String>>(row, name)??).ok()
}

fn message_cell<T: prost::Message + Default>(row: &Row, name: &str) -> Option<T> {
    T::decode(cell::<Vec<u8>>(row, name)?.as_slice()).ok()
}

/// Of a DECIMAL that may be NULL.
fn decimal_cell(row: &Row, name: &str) -> Option<Option<billing::Decimal>> {
    cell::<Option<String>>(row, name)?.map(|text| text.parse()).transpose().ok()
}

/// Keys as literals for `IN`.
fn key_list<K: AsRef<[u8]>>(keys: impl IntoIterator<Item = K>) -> String {
    let literal = |key: K| format!("x'{}'", key.as_ref().iter().map(|byte| format!("{byte:02x}")).collect::<String>());
    let keys: Vec<_> = keys.into_iter().map(literal).collect();
    if keys.is_empty() { "NULL".to_owned() } else { keys.join(",") }
}

/// The places for `IN`, and their values.
fn places_for(texts: &[impl AsRef<str>]) -> (String, Vec<Value>) {
    ("?, ".repeat(texts.len()) + "NULL", texts.iter().map(|text| text.as_ref().into()).collect())
}

/// A condition that `text` is a part of one of `columns`, in any case; it has one place, for the value.
fn containing(columns: &str, text: &str) -> (String, Value) {
    let text = text.trim().to_lowercase();
    // Every row has the empty text, and looking for it would take as long as any search.
    let sql = if text.is_empty() {
        "? = ''".to_owned()
    } else {
        // Bytes are searched faster than characters, and in UTF-8 with the same result.
        format!("LOCATE(CAST(? AS BINARY), CAST(LOWER(CONCAT_WS('\\n', {columns})) AS BINARY)) > 0")
    };
    (sql, text.into())
}
