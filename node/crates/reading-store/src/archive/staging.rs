//! Takes the rows of a partition out of `reading`, into the table that is being archived.

use sql::connection::{DatabaseError, Session, cell, only};

use super::STAGING;

/// MySQL exchanges no partition of a table that has gained a column since it was last rebuilt.
const ATTRIBUTES_DIFFER: u16 = 1731;

pub async fn stage(session: &mut Session, partition: &str) -> Result<(), DatabaseError> {
    let shown = session.query_text("SHOW CREATE TABLE reading".to_owned()).await?;
    let create = shown.first().and_then(|row| without_partitions(&cell::<String>(row, "Create Table")?));
    session.execute_slow(&create.ok_or_else(|| session.unexpected("the definition of", "reading"))?).await?;
    match session
        .execute_slow(&format!("ALTER TABLE reading EXCHANGE PARTITION {partition} WITH TABLE {STAGING}"))
        .await
    {
        Err(error) if error.fault().code == ATTRIBUTES_DIFFER => move_rows(session, partition).await,
        exchanged => exchanged,
    }
}

/// `CREATE TABLE .. LIKE` would create a file for each partition.
fn without_partitions(definition: &str) -> Option<String> {
    let (columns, rest) = definition.split_once('\n')?.1.split_once("\n) ENGINE=")?;
    Some(format!("CREATE TABLE {STAGING} (\n{columns}\n) ENGINE={}", rest.lines().next()?))
}

/// Some meters in each transaction. After an interruption, what is staged is archived, and the rest follows as another attempt.
async fn move_rows(session: &mut Session, partition: &str) -> Result<(), DatabaseError> {
    let (source, limit, mut first) = (format!("reading PARTITION ({partition})"), session.settings.batch_rows, 0);
    loop {
        let next = format!("SELECT meter_id FROM {source} WHERE meter_id >= {first} ORDER BY meter_id LIMIT {limit}");
        let found = session.query_text(format!("SELECT MAX(meter_id) FROM ({next}) m")).await?;
        let Some(last) = found.first().and_then(only::<Option<u64>>).flatten() else { return Ok(()) };
        let meters = format!("r.meter_id BETWEEN {first} AND {last}");
        session.begin().await?;
        let moved = async {
            let copy = format!("INSERT INTO {STAGING} SELECT r.* FROM {source} r WHERE {meters} FOR UPDATE");
            let delete = format!("DELETE r FROM {source} r JOIN {STAGING} USING (meter_id, slot, kind) WHERE {meters}");
            session.execute(&copy).await?;
            session.execute(&delete).await
        };
        let moved = moved.await;
        session.end_transaction(moved).await?;
        first = last + 1;
    }
}
