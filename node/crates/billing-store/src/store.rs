//! The connection of one call, and the ways in which its queries read rows.

use std::time::Duration;

use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, Session, millis, only};

use reading_store::{Clocks, Page, Reader, require_checkpoint};

#[derive(Debug)]
pub struct BillingStore {
    pub session: Session,
    /// They share the reading of many days, and see nothing of an open transaction.
    pub extra_sessions: Vec<Session>,
    /// The rows of the open transaction that have to last: tables and conditions.
    pub(crate) kept: Vec<(&'static str, String)>,
}

/// Who makes a change, and why.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Author {
    pub name: String,
    pub reason: String,
}

impl From<Session> for BillingStore {
    fn from(session: Session) -> Self {
        Self { session, extra_sessions: Vec::new(), kept: Vec::new() }
    }
}

impl BillingStore {
    /// A new connection, to the server that takes writes if there is one.
    pub async fn open(reader: &Reader) -> Result<Self, DatabaseError> {
        reader.connect().await.map(Self::from)
    }

    /// For a store that only reads. The server reads one page at a time for each connection, with one CPU. A connection that it
    /// refuses is done without.
    pub async fn add_sessions(&mut self, reader: &Reader, count: usize) {
        let opened = futures::future::join_all((0..count).map(|_| reader.connect())).await;
        self.extra_sessions = opened.into_iter().flatten().collect();
    }

    /// Refuses a database that lacks the checkpoint with this number.
    pub async fn require_checkpoint(&mut self, number: u64) -> Result<(), DatabaseError> {
        require_checkpoint(&mut self.session, number).await
    }

    pub async fn clocks(&mut self) -> Result<Clocks, DatabaseError> {
        Clocks::read(&mut self.session).await
    }

    /// The node may calculate between the statements.
    pub async fn begin(&mut self) -> Result<(), DatabaseError> {
        self.session.begin_within(2 * self.session.settings.statement_timeout).await
    }

    /// A transaction that locks no row, and waits for whoever takes the export.
    pub async fn begin_export(&mut self) -> Result<(), DatabaseError> {
        self.session.begin_read_only(Duration::from_secs(3_600)).await
    }

    pub async fn commit(&mut self) -> Result<(), DatabaseError> {
        self.kept.clear();
        self.session.end_transaction(Ok(())).await
    }

    /// By the database's clock, which orders the edits and calculations of all nodes. Unix ms.
    pub async fn now(&mut self) -> Result<u64, DatabaseError> {
        self.number(&format!("SELECT {}", millis("UTC_TIMESTAMP(3)")), Vec::new()).await
    }

    pub async fn has_migration(&mut self, version: u32) -> Result<bool, DatabaseError> {
        let sql = "SELECT 1 FROM hearth_migration WHERE version = ? AND done = statements";
        Ok(self.number(sql, vec![version.into()]).await? > 0)
    }

    pub(crate) async fn last_id(&mut self) -> Result<u64, DatabaseError> {
        self.number("SELECT LAST_INSERT_ID()", Vec::new()).await
    }

    /// 0 where there is no row.
    pub async fn number(&mut self, sql: &str, values: Vec<Value>) -> Result<u64, DatabaseError> {
        Ok(self.select(sql, values, only).await?.pop().unwrap_or_default())
    }

    pub async fn select<T>(
        &mut self,
        sql: &str,
        values: Vec<Value>,
        read: impl Fn(&Row) -> Option<T>,
    ) -> Result<Vec<T>, DatabaseError> {
        self.session.select(sql, values, read).await
    }

    /// How many of so many things each session takes.
    pub fn share_of(&self, count: usize) -> usize {
        count.div_ceil(1 + self.extra_sessions.len()).max(1)
    }

    /// The rows of at most one statement for each session. Each is read as it comes, while the server finds the next.
    pub async fn select_at_once<T: Send + 'static>(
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
    pub(crate) async fn page<T>(
        &mut self,
        columns: &str,
        (from, values): (&str, Vec<Value>),
        order: &str,
        page: Page,
        read: impl Fn(&Row) -> Option<T>,
    ) -> Result<(Vec<T>, u64), DatabaseError> {
        let rows = format!("SELECT {columns} {from} ORDER BY {order}");
        let count = format!("SELECT COUNT(*) {from}");
        self.page_counted_by(&count, (&rows, values), page, read).await
    }

    /// The same with a statement of its own for the number of all rows, which takes the same values.
    pub(crate) async fn page_counted_by<T>(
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

    /// Selects from a table that may not be made yet, in a new database or during an upgrade, and then has no rows.
    pub async fn select_if_there<T>(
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
