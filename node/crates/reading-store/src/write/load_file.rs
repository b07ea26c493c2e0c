//! Rows as a file that exists only in memory, for `LOAD DATA LOCAL INFILE .. REPLACE`.
//!
//! ```text
//!   rows      7 | 18:00 | .. | NULL | .. | NULL
//!             8 | 18:00 | .. | 7    | .. | NULL
//!
//!   columns   meter_id, slot, ..                 those in which some row has a value
//!   packets   "7 TAB 20261123180000 TAB .. LF 8 TAB 2026" "1123180000 .."
//! ```

use bytes::Bytes;
use sql::connection::{Cell, DatabaseError, Insert, InsertMethod, LoadResult, ServerKind, Session, push_field};

use super::rows::RecordRow;

/// Bytes of one packet of a file, at most. The driver keeps buffers of that size.
const PACKET_BYTES: usize = 64 << 10;
/// Bytes reserved for a file after its first row, at most.
const RESERVED_BYTES: usize = 8 << 20;
/// Error numbers of a server that takes no file from its client.
const NO_FILES: [u16; 3] = [1148, 3948, 4166];

/// Sends `rows` as a file, in the transaction that is open. Returns false where the server did anything but add them
/// all as they are: then the transaction has to be rolled back, because it may have replaced or changed rows.
pub async fn load(session: &mut Session, table: &Insert, rows: &[&RecordRow<'_>]) -> Result<bool, DatabaseError> {
    if rows.is_empty() {
        return Ok(true);
    }
    let is_sent = columns_with_values(table, rows);
    let packets = packets(rows, &is_sent, session.packet_bytes());
    match session.load(&statement(table, session.server(), &is_sent), packets).await {
        Ok(result) => Ok(result == LoadResult { records: rows.len() as u64, ..LoadResult::default() }),
        Err(error) if NO_FILES.contains(&error.fault().code) => {
            session.set_insert_method(InsertMethod { files: false, ..session.insert_method() });
            Err(DatabaseError::Retry(error.fault().clone()))
        }
        Err(error) => Err(error),
    }
}

/// Of each column, whether some row has a value in it. A column that is not sent takes its default without costing the
/// server time, and the default of every column that may be NULL is NULL.
fn columns_with_values(table: &Insert, rows: &[&RecordRow<'_>]) -> Vec<bool> {
    let mut has_value = vec![false; table.columns.len()];
    for row in rows {
        let mut columns = has_value.iter_mut();
        row.each_cell(|cell| {
            if let Some(has_value) = columns.next() {
                *has_value |= cell != Cell::Null;
            }
        });
    }
    has_value
}

/// The character set is binary, so that every byte arrives as it is. MySQL takes no JSON in it, so `extra` is
/// converted.
fn statement(table: &Insert, server: ServerKind, is_sent: &[bool]) -> String {
    let Insert { table, columns, .. } = table;
    let name = |name: &'static str| match (server, name) {
        (ServerKind::MySql, "extra") => "@extra",
        (_, name) => name,
    };
    let columns = columns.iter().zip(is_sent).filter(|(_, is_sent)| **is_sent).map(|(column, _)| name(column));
    let columns = columns.collect::<Vec<_>>().join(", ");
    let extra = if columns.ends_with("@extra") { " SET extra = CONVERT(@extra USING utf8mb4)" } else { "" };
    format!(
        "LOAD DATA LOCAL INFILE 'rows' REPLACE INTO TABLE {table} CHARACTER SET binary \
         FIELDS TERMINATED BY '\\t' ESCAPED BY '\\\\' LINES TERMINATED BY '\\n' ({columns}){extra}"
    )
}

/// The file in packets of at most `packet_bytes`. A row may begin in one and end in the next.
fn packets(rows: &[&RecordRow<'_>], is_sent: &[bool], packet_bytes: usize) -> Vec<Bytes> {
    let mut file = Vec::new();
    for (row, rows_left) in rows.iter().zip((0..rows.len()).rev()) {
        let (mut is_sent, start) = (is_sent.iter(), file.len());
        row.each_cell(|cell| {
            if is_sent.next() == Some(&true) {
                push_field(&mut file, cell);
                file.push(b'\t');
            }
        });
        file.pop();
        file.push(b'\n');
        // The other rows are about as long as the first.
        if start == 0 {
            file.reserve((file.len() + file.len() / 8).saturating_mul(rows_left).min(RESERVED_BYTES));
        }
    }
    let (mut rest, mut packets) = (Bytes::from(file), Vec::new());
    let limit = packet_bytes.clamp(1, PACKET_BYTES);
    while rest.len() > limit {
        packets.push(rest.split_to(limit));
    }
    packets.push(rest);
    packets
}

#[cfg(test)]
mod tests {
    use api_messages::peer::spool_record::{Content, Kind};
    use api_messages::peer::{SpoolRecord, SpooledReading, SpooledValue};
    use sql::connection::OnDuplicate;

    use super::super::rows::READING_COLUMNS;
    use super::*;

    const READINGS: Insert = Insert { table: "reading", columns: READING_COLUMNS, on_duplicate: OnDuplicate::Keep };

    fn record(meter: u64, quantity: u32) -> SpoolRecord {
        let values = vec![SpooledValue { quantity, value: 5 }];
        let reading = SpooledReading { values, raw: vec![b'a', b'\t'], ..SpooledReading::default() };
        let content = Some(Content::Reading(reading));
        SpoolRecord { meter, kind: Kind::Scheduled.into(), content, ..SpoolRecord::default() }
    }

    #[test]
    fn only_columns_with_values_are_sent_and_the_packets_together_are_the_file() {
        let records = [record(1, 1), record(2, 3)];
        let rows: Vec<_> = records.iter().map(|record| RecordRow::new(0, record, true).expect("a row")).collect();
        let rows: Vec<_> = rows.iter().collect();
        let is_sent = columns_with_values(&READINGS, &rows);
        let sent = "meter_id, slot, kind, read_at, node_id, line_id, epoch, energy_joule, volume_millilitre, quality, \
                    attempts, identity, raw, shape";
        for server in [ServerKind::MariaDb, ServerKind::MySql] {
            assert!(statement(&READINGS, server, &is_sent).ends_with(&format!("({sent})")), "{server:?}");
        }
        let whole = b"1\t19700101000000\t1\t19700101000000\t0\t0\t0\t5\t\\N\t0\t0\t\ta\\\t\t0\n\
                      2\t19700101000000\t1\t19700101000000\t0\t0\t0\t\\N\t5\t0\t0\t\ta\\\t\t0\n";
        for limit in [1, 7, whole.len() - 1, whole.len(), usize::MAX] {
            let packets = packets(&rows, &is_sent, limit);
            assert!(packets.iter().all(|packet| !packet.is_empty() && packet.len() <= limit), "{limit}");
            assert_eq!(packets.concat(), whole, "{limit}");
        }
    }

    #[test]
    fn only_mysql_needs_the_json_of_extra_converted() {
        let is_sent: Vec<_> = READING_COLUMNS.iter().map(|column| ["meter_id", "extra"].contains(column)).collect();
        let load = |server| statement(&READINGS, server, &is_sent);
        assert!(load(ServerKind::MariaDb).ends_with("(meter_id, extra)"));
        assert!(load(ServerKind::MySql).ends_with("(meter_id, @extra) SET extra = CONVERT(@extra USING utf8mb4)"));
    }
}
