//! The tables and columns that a user has added. No migration makes them, so they come from the source's definitions, which may not suit
//! the target. They are tried out before anything there is dropped.

use std::collections::BTreeSet;

use super::layout::{Layout, MIGRATION_TABLE, Table};
use super::{PROBE, quoted};
use crate::connection::checkpoint::CHECKPOINT_TABLES;
use crate::connection::{DatabaseError, Session};
use crate::schema::{MIGRATIONS, STAGING, created_table, statements};

/// ER_UNKNOWN_COLLATION
const UNKNOWN_COLLATION: u16 = 1273;

/// A table of the user's that the target does not take.
#[derive(Debug)]
pub struct RefusedTable {
    pub name: String,
    pub error: DatabaseError,
}

/// What the target makes of the user's own tables.
#[derive(Debug, Default)]
pub struct Fit {
    /// One sentence for each collation that was replaced.
    pub warnings: Vec<String>,
    pub refused: Vec<RefusedTable>,
}

/// The statements of all migrations.
pub struct Schema(Vec<String>);

impl Schema {
    pub fn of_migrations() -> Self {
        Self(MIGRATIONS.iter().flat_map(|(_, _, text)| statements(text)).collect())
    }

    pub fn has_table(&self, name: &str) -> bool {
        let mut made = self.0.iter().filter_map(|statement| created_table(statement));
        [MIGRATION_TABLE, STAGING].contains(&name)
            || CHECKPOINT_TABLES.contains(&name)
            || made.any(|(it, _)| it == name)
    }

    /// Returns the words of all statements that name `table`, among which are its columns.
    fn words_about(&self, table: &str) -> BTreeSet<&str> {
        let statements = self.0.iter().filter(|statement| statement.contains(table));
        let words = statements.map(|statement| BTreeSet::from_iter(statement.split(|c: char| !is_of_name(c))));
        words.filter(|words| words.contains(table)).flatten().collect()
    }

    /// The definitions of the user's columns in one of hearth's tables.
    fn own_columns<'t>(&self, table: &'t Table) -> Vec<&'t str> {
        let name = table.name.as_str();
        if [MIGRATION_TABLE, STAGING].contains(&name) || CHECKPOINT_TABLES.contains(&name) {
            return Vec::new();
        }
        let known = self.words_about(name);
        let own = table.columns.iter().filter(|column| !known.contains(column.name.as_str()));
        own.filter_map(|column| table.column_definition(&column.name)).collect()
    }
}

const fn is_of_name(character: char) -> bool {
    character.is_ascii_alphanumeric() || character == '_'
}

/// Gives `layout` collations that the server of `session` has. It is an error if that refuses a column of the user's in one of hearth's
/// tables.
pub async fn fit(session: &mut Session, layout: &mut Layout) -> Result<Fit, DatabaseError> {
    let schema = Schema::of_migrations();
    let mut fit = Fit::default();
    for table in &mut layout.tables {
        let is_own = !schema.has_table(&table.name);
        let own_text = if is_own { table.definition.clone() } else { schema.own_columns(table).join(", ") };
        for collation in collations(&own_text) {
            if let Some(other) = replacement(session, collation).await? {
                table.definition = table.definition.replace(collation, &other);
                let name = &table.name;
                fit.warnings
                    .push(format!("table {name} has the collation {other}, because the server lacks {collation}"));
            }
        }
        if is_own {
            let body =
                table.definition.strip_prefix(&format!("CREATE TABLE {}", quoted(&table.name))).unwrap_or_default();
            // The names of constraints are unique in a database, which may have the table already.
            if let Some(error) = refusal(session, &body.replace("CONSTRAINT `", "CONSTRAINT `_")).await? {
                fit.refused.push(RefusedTable { name: table.name.clone(), error });
            }
        } else if let columns @ [_, ..] = schema.own_columns(table).as_slice()
            && let Some(error) = refusal(session, &format!("({})", columns.join(", "))).await?
        {
            let fault = session.fault(format!("a column of your own in table {}: {}", table.name, error.fault().text));
            return Err(DatabaseError::Refused { fault, remedy: "use a server of the kind that the data come from" });
        }
    }
    Ok(fit)
}

fn collations(definition: &str) -> BTreeSet<&str> {
    let after_keyword = definition.split("COLLATE").skip(1).filter_map(|rest| rest.strip_prefix([' ', '=']));
    let names = after_keyword.filter_map(|rest| rest.split(|c: char| !is_of_name(c)).next());
    names.filter(|name| name.contains('_')).collect()
}

/// `None` if the server has `collation`. The binary one never takes two values of a unique key for the same.
async fn replacement(session: &mut Session, collation: &str) -> Result<Option<String>, DatabaseError> {
    let (charset, _) = collation.split_once('_').unwrap_or_default();
    match session.query_text(format!("SELECT CONVERT('' USING {charset}) COLLATE {collation}")).await {
        Err(error) if error.ends_connection() => Err(error),
        Err(error) if error.fault().code == UNKNOWN_COLLATION => {
            let kind = if collation.ends_with("_ai_ci") { "unicode_520_ci" } else { "bin" };
            Ok(Some(format!("{charset}_{kind}")))
        }
        _ => Ok(None),
    }
}

/// Why the server makes no table with `body`, which follows its name.
async fn refusal(session: &mut Session, body: &str) -> Result<Option<DatabaseError>, DatabaseError> {
    let drop_probe = format!("DROP TABLE IF EXISTS {PROBE}");
    session.execute_slow(&drop_probe).await?;
    match session.execute_slow(&format!("CREATE TABLE {PROBE} {body}")).await {
        Ok(()) => session.execute_slow(&drop_probe).await.map(|()| None),
        Err(error) if error.ends_connection() => Err(error),
        Err(error) => Ok(Some(error)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_collations_of_columns_and_of_the_table_are_found() {
        let definition = "(`a` text COLLATE utf8mb4_0900_as_cs COMMENT 'COLLATE it') COLLATE=utf8mb4_uca1400_ai_ci";
        assert_eq!(Vec::from_iter(collations(definition)), ["utf8mb4_0900_as_cs", "utf8mb4_uca1400_ai_ci"]);
    }

    #[test]
    fn what_no_migration_names_is_the_users_own() {
        let schema = Schema::of_migrations();
        assert!(schema.has_table("meter") && !schema.has_table("my_notes"));
        assert!(schema.words_about("audit").contains("what_code") && !schema.words_about("meter").contains("my_note"));
    }
}
