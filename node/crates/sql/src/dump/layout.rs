//! The tables, columns, partitions and views of a database. Durable as JSON (docs/develop/formats.md): fields are only added.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

use super::{MARKER, PROBE, quoted};
use crate::connection::{DatabaseError, Session, cell, only};

pub const MIGRATION_TABLE: &str = "hearth_migration";

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Layout {
    /// How many migrations were applied.
    pub migrations: usize,
    pub tables: Vec<Table>,
    pub views: Vec<View>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Table {
    pub name: String,
    /// From `SHOW CREATE TABLE`, for the tables and columns that no migration makes.
    pub definition: String,
    /// Without generated ones.
    pub columns: Vec<Column>,
    /// Empty unless it is partitioned by `RANGE COLUMNS`.
    pub partitions: Vec<Partition>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Column {
    pub name: String,
    pub kind: Kind,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Kind {
    /// Also numbers and times: both servers write them alike.
    Text,
    Bytes,
    Json,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Partition {
    pub name: String,
    /// As SQL.
    pub less_than: String,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct View {
    pub name: String,
    /// What follows `CREATE VIEW`.
    pub definition: String,
}

impl Kind {
    fn of(data_type: &str) -> Self {
        match data_type {
            // MariaDB's JSON is another name for LONGTEXT.
            "json" | "longtext" => Self::Json,
            "binary" | "varbinary" | "bit" | "tinyblob" | "blob" | "mediumblob" | "longblob" => Self::Bytes,
            _ => Self::Text,
        }
    }
}

impl Layout {
    pub async fn read(session: &mut Session) -> Result<Self, DatabaseError> {
        let (migrations, mut tables) = (applied_migrations(session).await?, tables(session).await?);
        for table in &mut tables {
            table.definition = show_create(session, "TABLE", &table.name).await?;
        }
        let mut views = Vec::new();
        for (name, _) in objects(session).await?.into_iter().filter(|(_, is_view)| *is_view) {
            let definition = show_create(session, "VIEW", &name).await?;
            let definition = definition.split_once(" VIEW ").map_or("", |(_, rest)| rest).to_owned();
            views.push(View { name, definition });
        }
        Ok(Self { migrations, tables, views })
    }
}

fn columns_query(condition: &str) -> String {
    format!(
        "SELECT table_name, column_name, data_type FROM information_schema.columns \
         WHERE table_schema = DATABASE() AND {condition} AND COALESCE(generation_expression, '') = '' ORDER BY ordinal_position"
    )
}

/// All tables, without their definitions.
pub async fn tables(session: &mut Session) -> Result<Vec<Table>, DatabaseError> {
    let columns = &columns_query("TRUE");
    let partitions = "SELECT table_name, partition_name, partition_description FROM information_schema.partitions \
                      WHERE table_schema = DATABASE() AND partition_method = 'RANGE COLUMNS' \
                      AND subpartition_name IS NULL ORDER BY partition_ordinal_position";
    let (mut columns, mut partitions) = (by_table(session, columns).await?, by_table(session, partitions).await?);
    let names = objects(session).await?.into_iter().filter(|(_, is_view)| !is_view);
    let table = |(name, _)| {
        let (columns, partitions) =
            (columns.remove(&name).unwrap_or_default(), partitions.remove(&name).into_iter().flatten());
        let partitions = partitions.map(|(name, less_than)| Partition { name, less_than }).collect();
        Table { partitions, ..Table::with_columns(name, columns) }
    };
    Ok(names.map(table).collect())
}

impl Table {
    /// Without its definition and its partitions.
    pub async fn columns_of(session: &mut Session, name: &str) -> Result<Self, DatabaseError> {
        let found = by_table(session, &columns_query(&format!("table_name = '{name}'"))).await?.remove(name);
        Ok(Self::with_columns(name.to_owned(), found.unwrap_or_default()))
    }

    fn with_columns(name: String, columns: Vec<(String, String)>) -> Self {
        let columns = columns.into_iter().map(|(name, data_type)| Column { name, kind: Kind::of(&data_type) });
        Self { name, definition: String::new(), columns: columns.collect(), partitions: Vec::new() }
    }

    /// The number that its next row gets. It lies above those of deleted rows, which must not be given again.
    pub fn auto_increment(&self) -> Option<u64> {
        let options = self.definition.lines().find(|line| line.starts_with(") ENGINE="))?;
        options.split(' ').find_map(|option| option.strip_prefix("AUTO_INCREMENT=")?.parse().ok())
    }

    pub fn column_definition(&self, column: &str) -> Option<&str> {
        let name = quoted(column);
        self.definition
            .lines()
            .map(str::trim)
            .find(|line| line.starts_with(&name))
            .map(|line| line.trim_end_matches(','))
    }

    pub fn column_list(&self) -> String {
        self.columns.iter().map(|column| quoted(&column.name)).collect::<Vec<_>>().join(", ")
    }
}

/// The names of all tables and views but those that a copy makes for itself, each with whether it is a view.
pub async fn objects(session: &mut Session) -> Result<Vec<(String, bool)>, DatabaseError> {
    let sql = "SELECT table_name, table_type, '' FROM information_schema.tables WHERE table_schema = DATABASE()";
    let objects = by_table(session, sql).await?.into_iter().filter(|(name, _)| name != MARKER && name != PROBE);
    Ok(objects.map(|(name, kinds)| (name, kinds.iter().any(|(kind, _)| kind == "VIEW"))).collect())
}

async fn applied_migrations(session: &mut Session) -> Result<usize, DatabaseError> {
    let sql = format!("SELECT done = statements FROM {MIGRATION_TABLE} WHERE version > 0");
    let rows = session.query_text(sql).await?;
    if rows.iter().all(|row| only(row) == Some(true)) {
        Ok(rows.len())
    } else {
        Err(DatabaseError::Retry(session.fault("its tables are being migrated")))
    }
}

async fn show_create(session: &mut Session, kind: &str, name: &str) -> Result<String, DatabaseError> {
    let rows = session.query_text(format!("SHOW CREATE {kind} {}", quoted(name))).await?;
    rows.first()
        .and_then(|row| cell(row, &format!("Create {kind}")))
        .ok_or_else(|| session.unexpected("the definition of", name))
}

/// The second and third column of `sql`, by the first.
async fn by_table(session: &mut Session, sql: &str) -> Result<BTreeMap<String, Vec<(String, String)>>, DatabaseError> {
    let mut found = BTreeMap::<_, Vec<_>>::new();
    for row in session.query_text(sql.to_owned()).await? {
        let (table, one, other): (String, _, _) =
            mysql_async::from_row_opt(row).map_err(|_| session.unexpected("the schema", "information_schema"))?;
        found.entry(table).or_default().push((one, other));
    }
    Ok(found)
}
