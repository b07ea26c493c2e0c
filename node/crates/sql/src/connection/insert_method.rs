//! How rows go to a server: the server's kind and settings decide, never a setting of ours.
//!
//! | name | used for | rows that can meet no row of the table | all other rows |
//! |---|---|---|---|
//! | load-data | a server with `local_infile` on | as a file in memory: `LOAD DATA LOCAL INFILE .. REPLACE` | as below |
//! | bulk | MariaDB | | one prepared statement with the values of many rows |
//! | text | MySQL | | one statement with many rows as text |

/// The two differ in how a statement names the value that was to be inserted.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ServerKind {
    /// `VALUES(column)`
    MariaDb,
    /// `new.column`
    MySql,
}

/// How rows go to a server.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct InsertMethod {
    /// Rows that can meet no row of the table go as a file in memory.
    pub files: bool,
    /// How the others go.
    pub statement: Statement,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Statement {
    /// One prepared statement with the values of many rows.
    Bulk,
    /// One statement with many rows as text.
    Text,
}

impl InsertMethod {
    pub const fn of(server: ServerKind, takes_files: bool) -> Self {
        let statement = match server {
            ServerKind::MariaDb => Statement::Bulk,
            ServerKind::MySql => Statement::Text,
        };
        Self { files: takes_files, statement }
    }

    /// Its name for people: `load-data`, `bulk` or `text`.
    pub const fn name(self) -> &'static str {
        match (self.files, self.statement) {
            (true, _) => "load-data",
            (false, Statement::Bulk) => "bulk",
            (false, Statement::Text) => "text",
        }
    }
}
