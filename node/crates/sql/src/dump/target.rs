//! The database that a copy is written to. Only one that is empty is taken, or an earlier copy that no cluster has used. A
//! restore also takes the cluster's own.
//!
//! ```text
//!   empty --> marker, with the cluster's id --> tables and rows --> marker gets the checkpoint --> zz_checkpoint --> no marker
//!             |------------- a cluster holds it as partly restored ----------------------------|  a cluster changes the checkpoint
//! ```

use base::config;

use super::layout::{Layout, MIGRATION_TABLE, Partition, Table, objects, tables};
use super::rows::{Batch, Digest, Part};
use super::{MARKER, quoted, requirements};
use crate::connection::checkpoint::{CHECKPOINT_TABLES, inspect};
use crate::connection::{
    DatabaseError, SAME_USER, Session, SessionPurpose, UNKNOWN_DATABASE, cell, connect, create_database,
    disconnect_others, if_table_exists, only, owner,
};
use crate::schema::{MIGRATIONS, STAGING, created_table, created_view, migrate_to, statements};

/// Gets its row last.
pub const LAST_TABLE: &str = CHECKPOINT_TABLES[1];
const NAME_EMPTY: &str = "name an empty database";

#[derive(Debug)]
pub struct Target {
    pub session: Session,
    cluster: String,
    is_resumed: bool,
    replaces_own: bool,
}

impl Target {
    /// Changes nothing, but creates a database that does not exist.
    pub async fn check(settings: &config::Mysql, cluster: &str, replaces_own: bool) -> Result<Self, DatabaseError> {
        // The first endpoint may be down, and another one the primary.
        if connect(settings, SessionPurpose::Write).await.is_err() {
            create_database(settings).await?;
        }
        let mut session = connect(settings, SessionPurpose::Write).await?;
        requirements::check(&mut session).await?;
        // A table of the user's may refer to any other, and they are dropped and filled one by one.
        session.execute("SET SESSION foreign_key_checks = 0").await?;
        let is_resumed = refuse_other_data(&mut session, cluster, replaces_own).await?;
        Ok(Self { session, cluster: cluster.to_owned(), is_resumed, replaces_own })
    }

    pub async fn claim(&mut self) -> Result<(), DatabaseError> {
        let session = &mut self.session;
        if self.is_resumed {
            // The server may still run a statement of the copy that was interrupted.
            disconnect_others(session, SAME_USER).await?;
        }
        let columns = "id TINYINT PRIMARY KEY, cluster VARCHAR(64) NOT NULL, checkpoint BIGINT UNSIGNED NOT NULL";
        session.execute_slow(&format!("CREATE TABLE IF NOT EXISTS {MARKER} ({columns}) ENGINE=InnoDB")).await?;
        let claim = format!("INSERT IGNORE INTO {MARKER} VALUES (1, ?, 0)");
        session.execute_with(&claim, vec![self.cluster.as_str().into()]).await?;
        refuse_other_data(session, &self.cluster, self.replaces_own).await?;
        if_table_exists(session.execute(&format!("DELETE FROM {LAST_TABLE}")).await)?;
        // Nodes check the checkpoint when they connect again.
        if self.replaces_own { disconnect_others(session, SAME_USER).await } else { Ok(()) }
    }

    /// Drops the tables and views of `layout` and of all migrations.
    pub async fn drop_tables(&mut self, layout: &Layout) -> Result<(), DatabaseError> {
        let made: Vec<String> = MIGRATIONS.iter().flat_map(|(_, _, text)| statements(text)).collect();
        let made = made
            .iter()
            .filter_map(|statement| created_table(statement).map(|(name, _)| name).or(created_view(statement)));
        let dumped = layout.tables.iter().map(|table| &table.name).chain(layout.views.iter().map(|view| &view.name));
        let names: Vec<&str> = made.chain(dumped.map(String::as_str)).chain([MIGRATION_TABLE, STAGING]).collect();
        for (name, is_view) in
            objects(&mut self.session).await?.into_iter().filter(|(name, _)| names.contains(&name.as_str()))
        {
            self.session
                .execute_slow(&format!("DROP {} {}", if is_view { "VIEW" } else { "TABLE" }, quoted(&name)))
                .await?;
        }
        Ok(())
    }

    /// Drops the tables that `layout` lacks.
    pub async fn drop_surplus(&mut self, layout: &Layout) -> Result<(), DatabaseError> {
        let is_surplus =
            |(name, is_view): &(String, bool)| !is_view && layout.tables.iter().all(|table| table.name != *name);
        for (surplus, _) in objects(&mut self.session).await?.into_iter().filter(is_surplus) {
            self.session.execute_slow(&format!("DROP TABLE {}", quoted(&surplus))).await?;
        }
        Ok(())
    }

    /// Refuses the layout of a later release.
    pub fn migrations(&self, layout: &Layout) -> Result<&'static [(u32, &'static str, &'static str)], DatabaseError> {
        MIGRATIONS.get(..layout.migrations).ok_or_else(|| {
            let (theirs, ours) = (layout.migrations, MIGRATIONS.len());
            let fault = self.session.fault(format!("the copy has {theirs} migrations, and this release knows {ours}"));
            DatabaseError::Refused { fault, remedy: "use the release that wrote it, or a later one" }
        })
    }

    /// Comes before the rows of [`LAST_TABLE`].
    pub async fn announce_checkpoint(&mut self, number: u64) -> Result<(), DatabaseError> {
        self.session.execute(&format!("UPDATE {MARKER} SET checkpoint = {number}")).await
    }

    /// Gives it the tables, columns and partitions of `layout`. Returns the tables whose rows may have changed by that.
    pub async fn make_tables<'l>(&mut self, layout: &'l Layout) -> Result<Vec<&'l str>, DatabaseError> {
        let migrations = self.migrations(layout)?;
        migrate_to(&mut self.session, migrations).await?;
        let present = tables(&mut self.session).await?;
        let mut changed = Vec::new();
        for table in &layout.tables {
            let statements = match present.iter().find(|it| it.name == table.name) {
                Some(present) => alterations(present, table),
                None => vec![table.definition.clone()],
            };
            for statement in &statements {
                self.session.execute_slow(statement).await.map_err(|error| in_table(table, error))?;
            }
            changed.extend((!statements.is_empty()).then_some(table.name.as_str()));
        }
        Ok(changed)
    }

    /// Creates the views that no migration makes, and returns those that the server refuses.
    pub async fn make_views(&mut self, layout: &Layout) -> Result<Vec<String>, DatabaseError> {
        let present = objects(&mut self.session).await?;
        let mut missing: Vec<_> =
            layout.views.iter().filter(|view| present.iter().all(|(name, _)| *name != view.name)).collect();
        // A view may read one that comes later.
        loop {
            let (tried, mut refusals) = (std::mem::take(&mut missing), Vec::new());
            for view in &tried {
                match self.session.execute_slow(&format!("CREATE VIEW {}", view.definition)).await {
                    Ok(()) => continue,
                    Err(error) if error.ends_connection() => return Err(error),
                    Err(error) => refusals.push(format!("{}: {}", view.name, error.fault().text)),
                }
                missing.push(*view);
            }
            if missing.len() == tried.len() {
                return Ok(refusals);
            }
        }
    }

    /// Without its rows, the migrations would be applied again after an interruption. They are overwritten instead.
    pub async fn clear(&mut self, part: Part<'_>) -> Result<(), DatabaseError> {
        let (from, limit) = (part.sql(), self.session.settings.batch_rows);
        while part.table.name != MIGRATION_TABLE
            && !self.session.query_text(format!("SELECT 1 FROM {from} LIMIT 1")).await?.is_empty()
        {
            self.session.execute(&format!("DELETE FROM {from} LIMIT {limit}")).await?;
        }
        Ok(())
    }

    pub async fn write(&mut self, table: &Table, batch: &Batch) -> Result<(), DatabaseError> {
        self.session.execute_bytes(batch.statement(table)).await.map_err(|error| in_table(table, error))
    }

    /// Reads `part` back.
    pub async fn verify(&mut self, part: Part<'_>, written: Digest) -> Result<(), DatabaseError> {
        let found = part.digest(&mut self.session).await?;
        if found == written {
            return Ok(());
        }
        let text = format!("the {} rows of {} are not the {} that were written", found.rows, part.sql(), written.rows);
        let remedy = "see that no other program and no trigger changes this database";
        Err(DatabaseError::Refused { fault: self.session.fault(text), remedy })
    }

    pub async fn continue_numbers(&mut self, layout: &Layout) -> Result<(), DatabaseError> {
        for table in &layout.tables {
            if let Some(next) = table.auto_increment() {
                self.session
                    .execute_slow(&format!("ALTER TABLE {} AUTO_INCREMENT = {next}", quoted(&table.name)))
                    .await?;
            }
        }
        Ok(())
    }
}

/// What a database holds, to a restore of a cluster.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Occupancy {
    /// It does not exist, is empty, or has a load that was interrupted.
    Free,
    /// The cluster's data, up to this checkpoint.
    Whole { checkpoint: u64 },
    /// The cluster's data, of which some are missing.
    Partial,
}

/// Examines the database without changing it. Refuses one with data that are not of `cluster`.
pub async fn occupancy(settings: &config::Mysql, cluster: &str) -> Result<Occupancy, DatabaseError> {
    let mut session = match connect(settings, SessionPurpose::Write).await {
        Err(error) if error.fault().code == UNKNOWN_DATABASE => return Ok(Occupancy::Free),
        session => session?,
    };
    refuse_other_data(&mut session, cluster, true).await?;
    let found = inspect(&mut session).await?;
    if found.flaw.is_none() {
        return Ok(Occupancy::Whole { checkpoint: found.checkpoint.number });
    }
    match refuse_other_data(&mut session, cluster, false).await {
        Ok(_) => Ok(Occupancy::Free),
        Err(DatabaseError::Refused { .. }) => Ok(Occupancy::Partial),
        Err(error) => Err(error),
    }
}

/// From now on the database is not taken for a copy that may be overwritten.
pub async fn remove_copy_marker(session: &mut Session) -> Result<(), DatabaseError> {
    session.execute_slow(&format!("DROP TABLE IF EXISTS {MARKER}")).await
}

/// Returns whether it has an earlier copy for `cluster`.
async fn refuse_other_data(session: &mut Session, cluster: &str, replaces_own: bool) -> Result<bool, DatabaseError> {
    let marker = if_table_exists(session.query_text(format!("SELECT cluster, checkpoint FROM {MARKER}")).await)?;
    let marker = marker
        .unwrap_or_default()
        .first()
        .and_then(|row| cell::<String>(row, "cluster").zip(cell::<u64>(row, "checkpoint")));
    let stored = if_table_exists(session.query_text(format!("SELECT number FROM {LAST_TABLE}")).await)?;
    let stored = stored.unwrap_or_default().first().and_then(only::<u64>);
    let objects = objects(session).await?;
    let text = match (marker, objects.first()) {
        (Some((other, _)), _) if other != cluster => format!("it is being filled for cluster {other}"),
        (Some((_, copied)), _) if replaces_own || stored.is_none_or(|stored| stored == copied) => return Ok(true),
        (_, None) => return Ok(false),
        (_, Some((first, _))) => match owner(session).await? {
            Some(owner) if replaces_own && owner.cluster == cluster => return Ok(false),
            // Another tool has loaded a dump in part.
            None if replaces_own && objects.iter().any(|(name, _)| name == CHECKPOINT_TABLES[0]) => return Ok(false),
            Some(owner) => format!("it is not empty: it has the data of {owner}"),
            None => format!("it is not empty: it has {} tables or views, such as {first}", objects.len()),
        },
    };
    Err(DatabaseError::Refused { fault: session.fault(text), remedy: NAME_EMPTY })
}

fn in_table(table: &Table, mut error: DatabaseError) -> DatabaseError {
    error.fault_mut().text.insert_str(0, &format!("table {}: ", table.name));
    error
}

/// The statements that give `present` the columns and partitions of `wanted`. The rows of a surplus partition are dropped with it.
fn alterations(present: &Table, wanted: &Table) -> Vec<String> {
    let own_columns = wanted.columns.iter().filter(|column| present.columns.iter().all(|it| it.name != column.name));
    let own_columns = own_columns.filter_map(|column| wanted.column_definition(&column.name));
    let mut changes: Vec<String> = own_columns.map(|column| format!("ADD COLUMN {column}")).collect();
    let surplus = present.partitions.iter().filter(|partition| !wanted.partitions.contains(partition));
    changes.extend(surplus.map(|partition| format!("DROP PARTITION {}", quoted(&partition.name))));
    let definition = |it: &Partition| format!("PARTITION {} VALUES LESS THAN ({})", quoted(&it.name), it.less_than);
    for run in wanted.partitions.split_inclusive(|partition| present.partitions.contains(partition)) {
        if let [_, .., last] = run {
            let into = run.iter().map(definition).collect::<Vec<_>>().join(", ");
            changes.push(format!("REORGANIZE PARTITION {} INTO ({into})", quoted(&last.name)));
        }
    }
    changes.iter().map(|change| format!("ALTER TABLE {} {change}", quoted(&wanted.name))).collect()
}
