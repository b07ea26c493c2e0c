//! Giving the database of a cluster that is gone for good to another one, which begins with empty tables.

use super::{MIGRATIONS, created_table, statements};
use crate::connection::{DatabaseError, Owner, Session, end_other_connections, refuse_foreign_tables, table_names};

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct TakeOverResult {
    /// What was added to the names of the former tables.
    pub suffix: String,
    /// How many former tables there are.
    pub tables: usize,
}

/// Gives the database to `owner`. The tables that are there stay, with `suffix` added to their names.
pub async fn take_over(session: &mut Session, owner: &Owner, suffix: &str) -> Result<TakeOverResult, DatabaseError> {
    refuse_foreign_tables(session).await?;
    let creations: Vec<_> = MIGRATIONS.iter().flat_map(|(_, _, text)| statements(text)).collect();
    let creation_of = |table: &str| {
        creations.iter().find(|statement| created_table(statement).is_some_and(|(created, _)| created == table))
    };
    let is_ours = |table: &String| table == "hearth_migration" || creation_of(table).is_some();
    let former: Vec<_> = table_names(session).await?.into_iter().filter(is_ours).collect();
    session.execute("DROP TABLE IF EXISTS database_owner_next").await?;
    let create = creation_of("database_owner").expect("a migration creates the table");
    session.execute_slow(&create.replace("database_owner", "database_owner_next")).await?;
    let row = "INSERT INTO database_owner_next (id, cluster, name, since) VALUES (1, ?, ?, UTC_TIMESTAMP(3))";
    session.execute_with(row, vec![owner.cluster.as_str().into(), owner.name.as_str().into()]).await?;
    // In one statement, so that nobody ever finds the database without an owner.
    let mut renames: Vec<_> = former.iter().map(|table| format!("{table} TO {table}{suffix}")).collect();
    renames.push("database_owner_next TO database_owner".to_owned());
    session.execute_slow(&format!("RENAME TABLE {}", renames.join(", "))).await?;
    end_other_connections(session, "TRUE").await?;
    Ok(TakeOverResult { suffix: suffix.to_owned(), tables: former.len() })
}
