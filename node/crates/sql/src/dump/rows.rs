//! Rows on their way from one server to another, and the digest by which both are compared.
//!
//! ```text
//!   batch   cell | cell | ..    whole rows, column by column
//!   cell    length u32, little-endian | the value as the server's text protocol has it       NULL: the length 0xFFFFFFFF alone
//! ```

use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use mysql_async::Value;

use super::layout::{Kind, MIGRATION_TABLE, Table};
use super::quoted;
use crate::connection::{Cell, DatabaseError, RowStream, Session, push_literal};

/// A batch ends with the row that reaches this. Its statement is up to twice as long.
const BATCH_BYTES: usize = 512 << 10;
const NULL: u32 = u32::MAX;

/// A table, or one partition of it.
#[derive(Debug, Clone, Copy)]
pub struct Part<'t> {
    pub table: &'t Table,
    pub partition: Option<&'t str>,
}

impl<'t> Part<'t> {
    pub const fn whole(table: &'t Table) -> Self {
        Self { table, partition: None }
    }

    pub fn all_of(table: &'t Table) -> Vec<Self> {
        let partitions = table.partitions.iter().map(|partition| Self { table, partition: Some(&partition.name) });
        if table.partitions.is_empty() { vec![Self::whole(table)] } else { partitions.collect() }
    }

    /// What follows `FROM`.
    pub fn sql(&self) -> String {
        let table = quoted(&self.table.name);
        match self.partition {
            Some(partition) => format!("{table} PARTITION ({})", quoted(partition)),
            // Row 0 is a Galera cluster's own lock.
            None if self.table.name == MIGRATION_TABLE => format!("{table} WHERE version > 0"),
            None => table,
        }
    }

    pub async fn read<'s>(&self, session: &'s mut Session) -> Result<Batches<'s>, DatabaseError> {
        Ok(Batches(session.stream(format!("SELECT {} FROM {}", self.table.column_list(), self.sql())).await?))
    }

    pub async fn read_where<'s>(
        table: &Table,
        condition: &str,
        session: &'s mut Session,
    ) -> Result<Batches<'s>, DatabaseError> {
        let sql = format!("SELECT {} FROM {} WHERE {condition}", table.column_list(), quoted(&table.name));
        Ok(Batches(session.stream(sql).await?))
    }

    pub async fn digest(&self, session: &mut Session) -> Result<Digest, DatabaseError> {
        let (mut batches, mut digest) = (self.read(session).await?, Digest::default());
        while let Some(batch) = batches.next().await? {
            digest.add(self.table, &batch);
        }
        Ok(digest)
    }
}

pub struct Batches<'s>(RowStream<'s>);

impl Batches<'_> {
    pub async fn next(&mut self) -> Result<Option<Batch>, DatabaseError> {
        let mut bytes = Vec::new();
        while bytes.len() < BATCH_BYTES
            && let Some(row) = self.0.next().await?
        {
            for value in row.unwrap() {
                let value = if let Value::Bytes(value) = value { Some(value) } else { None };
                // No packet of the protocol is longer than 1 GiB.
                let length = value.as_ref().and_then(|value| u32::try_from(value.len()).ok());
                bytes.extend(length.unwrap_or(NULL).to_le_bytes());
                bytes.extend(value.unwrap_or_default());
            }
        }
        Ok((!bytes.is_empty()).then_some(Batch(bytes)))
    }
}

#[derive(Debug)]
pub struct Batch(Vec<u8>);

impl Batch {
    /// `None` unless `bytes` are whole rows of `table`.
    pub fn parse(bytes: Vec<u8>, table: &Table) -> Option<Self> {
        let mut rest = bytes.as_slice();
        let cells = std::iter::from_fn(|| next_cell(&mut rest)).count();
        (rest.is_empty() && cells > 0 && cells.is_multiple_of(table.columns.len())).then_some(Self(bytes))
    }

    pub fn into_bytes(self) -> Vec<u8> {
        self.0
    }

    pub fn rows(&self, table: &Table) -> u64 {
        self.cells(table).filter(|cell| cell.ends_row).count() as u64
    }

    fn cells<'b>(&'b self, table: &'b Table) -> impl Iterator<Item = BatchCell<'b>> {
        let mut rest = self.0.as_slice();
        let columns = table.columns.iter().zip(1..).cycle();
        std::iter::from_fn(move || next_cell(&mut rest)).zip(columns).map(|(value, (column, number))| BatchCell {
            value,
            kind: column.kind,
            ends_row: table.columns.len() == number,
        })
    }

    /// The statement that writes it, also over rows with the same keys.
    pub fn statement(&self, table: &Table) -> Vec<u8> {
        let mut sql = format!("REPLACE INTO {} ({}) VALUES (", quoted(&table.name), table.column_list()).into_bytes();
        for BatchCell { value, kind, ends_row } in self.cells(table) {
            let text = value.filter(|_| kind != Kind::Bytes).and_then(|value| str::from_utf8(value).ok());
            push_literal(&mut sql, text.map(Cell::Text).or(value.map(Cell::Bytes)).unwrap_or(Cell::Null));
            sql.extend_from_slice(if ends_row { b"),(" } else { b"," });
        }
        sql.truncate(sql.len() - ",(".len());
        sql
    }
}

struct BatchCell<'b> {
    value: Option<&'b [u8]>,
    kind: Kind,
    ends_row: bool,
}

/// Leaves `rest` as it is where no whole cell follows.
fn next_cell<'b>(rest: &mut &'b [u8]) -> Option<Option<&'b [u8]>> {
    let (length, behind) = rest.split_first_chunk()?;
    let length = Some(u32::from_le_bytes(*length)).filter(|length| *length != NULL);
    let (value, behind) = behind.split_at_checked(length.unwrap_or(0) as usize)?;
    *rest = behind;
    Some(length.map(|_| value))
}

/// Of a set of rows, in any order. It is never stored: another release may hash in another way.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Digest {
    pub rows: u64,
    sum: u64,
}

impl Digest {
    pub fn add(&mut self, table: &Table, batch: &Batch) {
        let mut row = DefaultHasher::new();
        for BatchCell { value, kind, ends_row } in batch.cells(table) {
            // MySQL stores JSON with its own order of keys and its own spaces.
            let json = value.filter(|_| kind == Kind::Json);
            match json.and_then(|json| serde_json::from_slice::<serde_json::Value>(json).ok()) {
                Some(json) => json.hash(&mut row),
                None => value.hash(&mut row),
            }
            if ends_row {
                self.rows += 1;
                self.sum = self.sum.wrapping_add(std::mem::take(&mut row).finish());
            }
        }
    }
}

#[cfg(test)]
pub(super) mod tests {
    use super::*;
    use crate::dump::layout::Column;

    pub fn table() -> Table {
        let columns = [("name", Kind::Text), ("raw", Kind::Bytes), ("labels", Kind::Json)];
        let columns = columns.map(|(name, kind)| Column { name: name.to_owned(), kind }).to_vec();
        Table { name: "t".to_owned(), definition: String::new(), columns, partitions: Vec::new() }
    }

    pub fn batch(cells: &[Option<&str>]) -> Batch {
        let cell = |cell: &Option<&str>| match cell {
            Some(text) => [&(text.len() as u32).to_le_bytes(), text.as_bytes()].concat(),
            None => NULL.to_le_bytes().to_vec(),
        };
        Batch::parse(cells.iter().flat_map(cell).collect(), &table()).expect("whole rows")
    }

    fn digest(rows: &[[Option<&str>; 3]]) -> Digest {
        let mut digest = Digest::default();
        digest.add(&table(), &batch(rows.as_flattened()));
        digest
    }

    #[test]
    fn a_statement_quotes_text_and_writes_bytes_in_hexadecimal() {
        let batch = batch(&[Some("it's"), Some("'"), None, Some(""), Some(""), Some("{}")]);
        let expected = "REPLACE INTO `t` (`name`, `raw`, `labels`) VALUES ('it\\'s',x'27',NULL),('',x'','{}')";
        assert_eq!(String::from_utf8_lossy(&batch.statement(&table())), expected);
    }

    #[test]
    fn a_digest_ignores_the_order_of_rows_and_of_json_keys_and_nothing_else() {
        let (one, other) = ([Some("a"), Some("b"), Some(r#"{"bb":1,"c":2}"#)], [Some(""), None, None]);
        let both = digest(&[one, other]);
        assert_eq!(digest(&[other, [Some("a"), Some("b"), Some(r#"{"c": 2, "bb": 1}"#)]]), both);
        assert_ne!(digest(&[other, [Some("a"), Some("b"), Some(r#"{"bb":2,"c":1}"#)]]), both);
        assert_ne!(digest(&[other, [Some("ab"), Some(""), Some(r#"{"bb":1,"c":2}"#)]]), both);
        assert_ne!(digest(&[one, [None, Some(""), None]]), both);
        assert_ne!(digest(&[one, other, other]), both);
    }
}
