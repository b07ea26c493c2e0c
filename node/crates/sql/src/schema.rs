//! The tables, as this release needs them.
//!
//! ```text
//!   hearth_migration     a row for each migration: its checksum, how many statements it has, how many are done
//!   lock -> for each migration in order: statement -> done + 1 -> statement -> done + 1 ...
//! ```
//!
//! One node at a time changes tables. A migration that was interrupted goes on where it stopped. Each waits for the feature
//! level that it needs; one whose text was changed after it was applied is refused.

pub mod lock;
pub mod partitions;
mod progress;
mod take_over;
mod views;

use base::clock::cluster_now;
pub use lock::SchemaLock;
use lock::{count, create_migration_table, has_migration_table};
pub use partitions::{drop_old_days, empty_old_frames, make_partitions};
use plant_state::UnixMillis;
use plant_state::level::FeatureLevel;
pub use progress::{Progress, progress, set_progress};
pub use take_over::{TakeOverResult, take_over};
pub use views::{created_view, has_views, make_views};

use super::connection::checkpoint::CHECKPOINT_MIGRATION;
use super::connection::{DatabaseError, Session, cell, claim, refuse_foreign_tables};

/// The table that no migration makes: it has the rows of the day that is moving to the archive.
pub const STAGING: &str = "reading_archiving";

/// The migrations, in order. A name is durable; a text is never changed once it was released.
pub const MIGRATIONS: &[(u32, &str, &str)] = &[
    (1, "tables", include_str!("../../../../migrations/0001_tables.sql")),
    (2, "history", include_str!("../../../../migrations/0002_history.sql")),
    (3, "audit", include_str!("../../../../migrations/0003_audit.sql")),
    (4, "recovery", include_str!("../../../../migrations/0004_recovery.sql")),
    (5, "checkpoint", include_str!("../../../../migrations/0005_checkpoint.sql")),
    (6, "billing", include_str!("../../../../migrations/0006_billing.sql")),
    (7, "heat", include_str!("../../../../migrations/0007_heat.sql")),
    (8, "archive", include_str!("../../../../migrations/0008_archive.sql")),
    (9, "totals", include_str!("../../../../migrations/0009_totals.sql")),
    (10, "open totals", include_str!("../../../../migrations/0010_open_totals.sql")),
    (11, "balances", include_str!("../../../../migrations/0011_balances.sql")),
    (12, "late readings", include_str!("../../../../migrations/0012_late_readings.sql")),
    (13, "journal", include_str!("../../../../migrations/0013_journal.sql")),
    (14, "audit codes", include_str!("../../../../migrations/0014_audit_codes.sql")),
    (15, "cost sharing", include_str!("../../../../migrations/0015_cost_sharing.sql")),
    (16, "delivery", include_str!("../../../../migrations/0016_delivery.sql")),
    (17, "rooms", include_str!("../../../../migrations/0017_rooms.sql")),
    (18, "household lists", include_str!("../../../../migrations/0018_household_lists.sql")),
    (19, "homes by name", include_str!("../../../../migrations/0019_homes_by_name.sql")),
    (20, "sums by name", include_str!("../../../../migrations/0020_sums_by_name.sql")),
    (21, "base flow", include_str!("../../../../migrations/0021_base_flow.sql")),
    (22, "slot sums", include_str!("../../../../migrations/0022_slot_sums.sql")),
    (23, "sums by label", include_str!("../../../../migrations/0023_sums_by_label.sql")),
    (24, "recent sums", include_str!("../../../../migrations/0024_recent_sums.sql")),
    (25, "recent misses", include_str!("../../../../migrations/0025_recent_misses.sql")),
    (26, "slot packs", include_str!("../../../../migrations/0026_slot_packs.sql")),
    (27, "flag bitmaps", include_str!("../../../../migrations/0027_flag_bitmaps.sql")),
    (28, "flag summaries", include_str!("../../../../migrations/0028_flag_summaries.sql")),
    (29, "cost kinds", include_str!("../../../../migrations/0029_cost_kinds.sql")),
    (30, "label additions", include_str!("../../../../migrations/0030_label_additions.sql")),
    (31, "fewer counts", include_str!("../../../../migrations/0031_fewer_counts.sql")),
    (32, "feed", include_str!("../../../../migrations/0032_feed.sql")),
    (33, "price lists", include_str!("../../../../migrations/0033_price_lists.sql")),
    (34, "ambiguous values", include_str!("../../../../migrations/0034_ambiguous_values.sql")),
    (35, "measured weather", include_str!("../../../../migrations/0035_measured_weather.sql")),
    (36, "home assistant", include_str!("../../../../migrations/0036_home_assistant.sql")),
    (37, "broken sensors", include_str!("../../../../migrations/0037_broken_sensors.sql")),
    (38, "account holders", include_str!("../../../../migrations/0038_account_holders.sql")),
    (39, "place renames", include_str!("../../../../migrations/0039_place_renames.sql")),
];

/// The number of migrations that the last release has. Later ones wait until every node is upgraded.
const RELEASED_MIGRATIONS: usize = 36;

/// Of migration 1 of release 0.1.0, which numbered its migrations differently.
const FORMAT_1_CHECKSUM: &str = "fe344da386cf44ab";
/// Error numbers of a statement that was done before: a column or key exists, or the one to be dropped does not.
const DONE_BEFORE: [u16; 3] = [1060, 1061, 1091];
/// The error number of a creation "if not exists" where something of that name exists.
const TABLE_EXISTS: u16 = 1050;

/// Applies all migrations: for a database that no node of an earlier release uses.
pub async fn migrate(session: &mut Session) -> Result<(), DatabaseError> {
    migrate_for(session, FeatureLevel::NEWEST).await
}

/// Applies the migrations that a cluster at `level` may have, and makes the partitions of the next days.
pub async fn migrate_for(session: &mut Session, level: FeatureLevel) -> Result<(), DatabaseError> {
    migrate_at(session, level, cluster_now()).await
}

/// A dump that was loaded in part may have recorded their migration and not brought them.
pub async fn create_checkpoint_tables(session: &mut Session) -> Result<(), DatabaseError> {
    for (version, _, text) in MIGRATIONS {
        if *version == CHECKPOINT_MIGRATION {
            for statement in statements(text) {
                session.execute_slow(&statement).await?;
            }
        }
    }
    Ok(())
}

pub async fn migrate_at(session: &mut Session, level: FeatureLevel, now: UnixMillis) -> Result<(), DatabaseError> {
    refuse_foreign_tables(session).await?;
    let (allowed, _) =
        MIGRATIONS.split_at(if level > FeatureLevel::LAST_RELEASE { MIGRATIONS.len() } else { RELEASED_MIGRATIONS });
    migrate_to(session, allowed).await?;
    claim(session).await?;
    match make_partitions(session, now).await {
        // The table maintenance makes them, and reports what keeps it from that. Until then new rows go to the last
        // partition.
        Err(error) if !error.ends_connection() => {
            tracing::info!(why = %error, "partitions of the next days are made later");
            Ok(())
        }
        made => made,
    }
}

pub async fn migrate_to(session: &mut Session, migrations: &[(u32, &str, &str)]) -> Result<(), DatabaseError> {
    // Looked at first without the lock: where nothing is to be done nobody has to wait for it.
    if is_migrated(session, migrations).await? {
        return Ok(());
    }
    let lock = SchemaLock::take(session).await?;
    let done = apply_all(session, &lock, migrations).await;
    lock.release(session, done).await
}

async fn is_migrated(session: &mut Session, migrations: &[(u32, &str, &str)]) -> Result<bool, DatabaseError> {
    if !has_migration_table(session).await? {
        return Ok(false);
    }
    let list = migrations.iter().map(|(version, _, text)| format!("({version},'{}')", checksum(text)));
    let list = list.collect::<Vec<_>>().join(",");
    let sql =
        format!("SELECT COUNT(*) FROM hearth_migration WHERE (version, checksum) IN ({list}) AND done = statements");
    Ok(count(&session.query_text(sql).await?) == Some(migrations.len() as u64))
}

async fn apply_all(
    session: &mut Session,
    lock: &SchemaLock,
    migrations: &[(u32, &str, &str)],
) -> Result<(), DatabaseError> {
    create_migration_table(session).await?;
    for (version, name, text) in migrations {
        apply(session, lock, *version, name, text).await?;
    }
    Ok(())
}

async fn apply(
    session: &mut Session,
    lock: &SchemaLock,
    version: u32,
    name: &str,
    text: &str,
) -> Result<(), DatabaseError> {
    let statements = statements(text);
    let checksum = checksum(text);
    let begin = "INSERT INTO hearth_migration (version, name, checksum, statements, done, changed_at) \
         VALUES (?, ?, ?, ?, 0, UTC_TIMESTAMP(3)) ON DUPLICATE KEY UPDATE version = hearth_migration.version";
    let row = vec![version.into(), name.into(), checksum.as_str().into(), statements.len().into()];
    session.execute_with(begin, row).await?;
    let (applied, done) = applied(session, version).await?;
    if applied == FORMAT_1_CHECKSUM {
        let remedy = "run `hearth convert --config FILE` on a node: see docs/operate/upgrade.md";
        return Err(refused(session, "its tables are of release 0.1.0".to_owned(), remedy));
    }
    if applied != checksum {
        let remedy = "its text differs from the one applied here: run the release that applied it, or a later one";
        return Err(refused(session, format!("migration {version} {name} was edited"), remedy));
    }
    for (number, statement) in statements.iter().enumerate().skip(done) {
        lock.renew(session).await?;
        // A crash after a statement, before it was counted as done, repeats just that statement.
        let may_be_done = number == done;
        execute(session, statement, may_be_done).await?;
        let count =
            "UPDATE hearth_migration SET done = ?, changed_at = UTC_TIMESTAMP(3) WHERE version = ? AND done < ?";
        session.execute_with(count, vec![(number + 1).into(), version.into(), (number + 1).into()]).await?;
    }
    Ok(())
}

async fn execute(session: &mut Session, statement: &str, may_be_done: bool) -> Result<(), DatabaseError> {
    match session.execute_slow(statement).await {
        Err(error) if may_be_done && DONE_BEFORE.contains(&error.fault().code) => Ok(()),
        Err(error) if may_be_done => create_over_leftovers(session, statement, error).await,
        answer => answer,
    }
}

/// A MariaDB server that was killed while it created a table with partitions leaves their files behind. It then says
/// that the table exists, though it does not know it. Removes those files and creates the table again. (Of a table that
/// the server knows a creation "if not exists" never fails.) Some releases of MariaDB cannot start any more after such
/// a kill: see docs/develop/decisions/database.md#our-own-migration-runner.
async fn create_over_leftovers(
    session: &mut Session,
    statement: &str,
    error: DatabaseError,
) -> Result<(), DatabaseError> {
    let leftovers = leftovers(statement);
    if error.fault().code != TABLE_EXISTS || leftovers.is_empty() {
        return Err(error);
    }
    tracing::warn!(error = %error.fault().text, "removing what is left of a table whose creation did not end");
    for name in leftovers {
        session.execute_slow(&format!("DROP TABLE IF EXISTS {name}")).await?;
    }
    session.execute_slow(statement).await
}

/// The names by which MariaDB knows the files of the partitions that `statement` creates a table with.
fn leftovers(statement: &str) -> Vec<String> {
    let Some((table, rest)) = created_table(statement) else { return Vec::new() };
    let words: Vec<_> = rest.split_whitespace().collect();
    let named = words.windows(2).filter(|pair| matches!(pair, ["PARTITION" | "(PARTITION", name] if *name != "BY"));
    named.filter_map(|pair| Some(format!("`#mysql50#{table}#P#{}`", pair.last()?))).collect()
}

/// The table that a statement creates, and the rest of the statement.
pub fn created_table(statement: &str) -> Option<(&str, &str)> {
    statement.strip_prefix("CREATE TABLE IF NOT EXISTS ")?.split_once([' ', '\n'])
}

/// Checksum and number of the statements of a migration that were applied.
async fn applied(session: &mut Session, version: u32) -> Result<(String, usize), DatabaseError> {
    let sql = "SELECT checksum, done FROM hearth_migration WHERE version = ?";
    let rows = session.query(sql, vec![version]).await?;
    let row = rows.first().and_then(|row| cell(row, "checksum").zip(cell(row, "done")));
    row.ok_or_else(|| refused(session, format!("migration {version} has no row"), "see hearth_migration"))
}

fn refused(session: &Session, text: String, remedy: &'static str) -> DatabaseError {
    DatabaseError::Refused { fault: session.fault(text), remedy }
}

/// The statements of a migration: each ends with a semicolon at the end of a line.
pub fn statements(text: &str) -> Vec<String> {
    let mut statements = Vec::new();
    let mut statement = String::new();
    for line in text.lines().filter(|line| !line.trim_start().starts_with("--")) {
        statement.push_str(line);
        statement.push('\n');
        if line.trim_end().ends_with(';') {
            let ended = std::mem::take(&mut statement);
            statements.push(ended.trim().trim_end_matches(';').to_owned());
        }
    }
    statements
}

/// FNV-1a: finds a text that was edited, not one that was forged.
fn checksum(text: &str) -> String {
    let hash = text
        .bytes()
        .fold(0xcbf2_9ce4_8422_2325_u64, |hash, byte| (hash ^ u64::from(byte)).wrapping_mul(0x0100_0000_01b3));
    format!("{hash:016x}")
}

#[cfg(test)]
mod tests {
    use super::leftovers;

    #[test]
    fn only_a_creation_with_partitions_can_leave_their_files() {
        let days = "CREATE TABLE IF NOT EXISTS missed (\n  a INT\n) ENGINE=InnoDB\nPARTITION BY RANGE COLUMNS (slot) (\n  \
                    PARTITION p1 VALUES LESS THAN ('2026-01-01'),\n  PARTITION p_future VALUES LESS THAN (MAXVALUE)\n)";
        assert_eq!(leftovers(days), ["`#mysql50#missed#P#p1`", "`#mysql50#missed#P#p_future`"]);
        assert_eq!(leftovers("CREATE TABLE IF NOT EXISTS line (a INT)"), [""; 0]);
        assert_eq!(leftovers("ALTER TABLE missed REORGANIZE PARTITION p_future INTO (PARTITION p1)"), [""; 0]);
    }
}
