//! INSERT and DELETE of many rows, in the form that the server takes best.
//!
//! Rows go in chunks that fit into one packet: the driver would split a larger statement into several, and the server
//! would read all of them with the column types of the first.

use mysql_async::Value;

use super::error::DatabaseError;
use super::insert_method::{ServerKind, Statement};
use super::session::Session;

/// Bytes of one statement, at most. The driver keeps up to 128 buffers, each as large as the largest packet that it has held.
const CHUNK_BYTES: usize = 256 << 10;
/// Keys of one DELETE. With many thousands MariaDB gives up planning a range for each, and scans.
const KEYS_AT_ONCE: usize = 500;

/// A row, or a key, for a statement.
pub trait StatementRow {
    fn into_values(self) -> Vec<Value>;
    /// Appends `(1,'a',NULL)`.
    fn push_text(&self, sql: &mut Vec<u8>);
    /// Bytes that it takes in a statement, at most.
    fn max_bytes(&self) -> usize;
}

#[derive(Debug, Clone, Copy)]
pub struct Insert {
    pub table: &'static str,
    pub columns: &'static [&'static str],
    pub on_duplicate: OnDuplicate,
}

/// A table whose rows name their columns themselves.
#[derive(Debug, Clone, Copy)]
pub struct Table {
    pub name: &'static str,
    pub on_duplicate: OnDuplicate,
}

/// Columns and their values, from [`row!`](crate::row).
pub type NamedRow = (&'static [&'static str], Vec<Value>);

/// `row! { meter_id: id, name }`
#[macro_export]
macro_rules! row {
    ($($column:ident $(: $value:expr)?),+ $(,)?) => {
        (const { [$(stringify!($column)),+].as_slice() }, vec![$($crate::row!(@ $column $($value)?)),+])
    };
    (@ $column:ident) => { mysql_async::Value::from($column) };
    (@ $column:ident $value:expr) => { mysql_async::Value::from($value) };
}

impl Table {
    /// All rows have the same columns.
    pub async fn insert(&self, session: &mut Session, rows: Vec<NamedRow>) -> Result<(), DatabaseError> {
        let Some(&(columns, _)) = rows.first() else { return Ok(()) };
        let insert = Insert { table: self.name, columns, on_duplicate: self.on_duplicate };
        insert.insert(session, rows.into_iter().map(|(_, values)| values).collect()).await
    }
}

/// What happens to a row of the table that has the same key.
#[derive(Debug, Clone, Copy)]
pub enum OnDuplicate {
    Keep,
    /// It takes the new values, but for those of the key, which are the first so many columns.
    Replace {
        key_columns: usize,
    },
    /// These assignments are made from left to right; `{new:column}` stands for the new value.
    Assign(&'static str),
}

/// A DELETE by key.
#[derive(Debug, Clone, Copy)]
pub struct Delete {
    pub table: &'static str,
    pub key: &'static [&'static str],
    /// A further condition that begins with ` AND `, or nothing.
    pub condition: &'static str,
}

impl Insert {
    pub async fn insert<R: StatementRow>(&self, session: &mut Session, rows: Vec<R>) -> Result<(), DatabaseError> {
        let server = session.server();
        for chunk in chunks(rows, session.packet_bytes()) {
            match session.insert_method().statement {
                Statement::Bulk => {
                    let placeholders = vec!["?"; self.columns.len()].join(", ");
                    let sql = format!("{}({placeholders}){}", self.head(), self.tail(server));
                    session.execute_for_each(&sql, values_of(chunk)).await?;
                }
                Statement::Text => {
                    let mut sql = self.head().into_bytes();
                    push_list(&mut sql, "", &chunk);
                    sql.extend_from_slice(self.tail(server).as_bytes());
                    session.execute_bytes(sql).await?;
                }
            }
        }
        Ok(())
    }

    fn head(&self) -> String {
        format!("INSERT INTO {} ({}) VALUES ", self.table, self.columns.join(", "))
    }

    /// The servers differ only in how a new value is named.
    fn tail(&self, server: ServerKind) -> String {
        let (alias, open, close) = match server {
            ServerKind::MariaDb => ("", "VALUES(", ")"),
            ServerKind::MySql => (" AS new", "new.", ""),
        };
        let assignments = self.assignments().replace("{new:", open).replace('}', close);
        format!("{alias} ON DUPLICATE KEY UPDATE {assignments}")
    }

    fn assignments(&self) -> String {
        match self.on_duplicate {
            OnDuplicate::Keep => {
                self.columns.iter().take(1).map(|key| format!("{key} = {}.{key}", self.table)).collect()
            }
            OnDuplicate::Replace { key_columns } => {
                let columns = self.columns.iter().skip(key_columns);
                columns.map(|column| format!("{column} = {{new:{column}}}")).collect::<Vec<_>>().join(", ")
            }
            OnDuplicate::Assign(assignments) => assignments.to_owned(),
        }
    }
}

impl Delete {
    /// By lists of keys on every server: MariaDB runs a bulk DELETE as one statement for each key, which takes ten times as long.
    pub async fn delete(&self, session: &mut Session, keys: Vec<Vec<Value>>) -> Result<(), DatabaseError> {
        let Self { table, key, condition } = self;
        let key = key.join(", ");
        // A scan would lock the rows of other writers. Only this form of DELETE takes a hint, and MySQL follows it only in a join.
        let (head, row, tail) = match session.server() {
            ServerKind::MariaDb => (format!("{table} FORCE INDEX (PRIMARY) WHERE ({key}) IN ("), "", ")".to_owned()),
            ServerKind::MySql => {
                let join = format!(") k ({key}) STRAIGHT_JOIN {table} FORCE INDEX (PRIMARY) USING ({key}) WHERE TRUE");
                ("(VALUES ".to_owned(), "ROW", join)
            }
        };
        for keys in chunks(keys, session.packet_bytes()).iter().flat_map(|keys| keys.chunks(KEYS_AT_ONCE)) {
            let mut sql = format!("DELETE {table} FROM {head}").into_bytes();
            push_list(&mut sql, row, keys);
            sql.extend_from_slice(format!("{tail}{condition}").as_bytes());
            session.execute_bytes(sql).await?;
        }
        Ok(())
    }
}

impl StatementRow for Vec<Value> {
    fn into_values(self) -> Vec<Value> {
        self
    }

    fn push_text(&self, sql: &mut Vec<u8>) {
        let values: Vec<_> = self.iter().map(|value| value.as_sql(false)).collect();
        sql.extend_from_slice(format!("({})", values.join(",")).as_bytes());
    }

    fn max_bytes(&self) -> usize {
        let bytes = |value: &Value| match value {
            // As text every byte may become two digits.
            Value::Bytes(bytes) => bytes.len().saturating_mul(2).saturating_add(9),
            _ => 32,
        };
        self.iter().map(bytes).sum()
    }
}

fn values_of<R: StatementRow>(rows: Vec<R>) -> Vec<Vec<Value>> {
    rows.into_iter().map(R::into_values).collect()
}

/// Appends `(1,'a'),(2,'b')`.
fn push_list<R: StatementRow>(sql: &mut Vec<u8>, before_each: &str, rows: &[R]) {
    for (row, number) in rows.iter().zip(0..) {
        if number > 0 {
            sql.push(b',');
        }
        sql.extend_from_slice(before_each.as_bytes());
        row.push_text(sql);
    }
}

/// `rows` in their order, in chunks that fit; a row that is larger than that is a chunk of its own.
fn chunks<R: StatementRow>(rows: Vec<R>, packet_bytes: usize) -> Vec<Vec<R>> {
    let limit = packet_bytes.min(CHUNK_BYTES);
    let mut chunks: Vec<Vec<R>> = Vec::new();
    let mut size = usize::MAX;
    for row in rows {
        let bytes = row.max_bytes();
        size = size.saturating_add(bytes);
        match chunks.last_mut() {
            Some(chunk) if size <= limit => chunk.push(row),
            _ => {
                size = bytes;
                chunks.push(vec![row]);
            }
        }
    }
    chunks
}
