use api_messages::peer::spool_record::{Content, Kind};
use api_messages::peer::{SpoolRecord, SpooledValue};
use metering_model::meter::Quality;
use sql::connection::InsertMethod;

use super::{NINE, QUARTER, WriteAll as _, miss, reading};
use reading_store::testing::TestDatabase;
use reading_store::{DatabaseError, LastReading, RecordWriter, WriteResult, last_readings, update_last_readings};

const READINGS: &str = "SELECT meter_id, slot, kind, energy_joule FROM reading ORDER BY 1, 2, 3";
const MISSES: &str = "SELECT meter_id, slot, kind, reason FROM missed ORDER BY 1, 2, 3";

fn changed(mut record: SpoolRecord, change: impl FnOnce(&mut api_messages::peer::SpooledReading)) -> SpoolRecord {
    match &mut record.content {
        Some(Content::Reading(reading)) => change(reading),
        other => panic!("{other:?}"),
    }
    record
}

/// Without the spaces that only some servers put into JSON.
fn without_spaces(rows: Vec<String>) -> Vec<String> {
    rows.into_iter().map(|row| row.replace("\": ", "\":")).collect()
}

fn all(rows: u64) -> WriteResult {
    WriteResult { rows, rejected: Vec::new() }
}

fn use_method(writer: &mut RecordWriter, method: InsertMethod) {
    writer.sessions().for_each(|session| session.set_insert_method(method));
}

#[tokio::test]
async fn every_field_of_a_reading_arrives_exactly() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let mut record = changed(reading(u64::MAX, NINE + 7, 0), |reading| {
        reading.values = (1..=11).map(|quantity| SpooledValue { quantity, value: -i64::from(quantity) }).collect();
        reading.values[0].value = i64::MIN;
        reading.values[10].value = i64::MAX;
        reading.values.push(SpooledValue { quantity: 40, value: 5 });
        reading.raw = (0..=255).collect();
    });
    record.command = 77;
    record.kind = Kind::OnDemand.into();
    assert_eq!(writer.write_all(&[record]).await.unwrap(), all(1));
    let row = db
        .sql(
            "SELECT meter_id, slot, kind, read_at, node_id, line_id, epoch, energy_joule, cooling_energy_joule, \
             volume_millilitre, power_milliwatt, flow_millilitre_per_hour, supply_milli_celsius, return_milli_celsius, \
             difference_millikelvin, operating_seconds, on_seconds, error_flags, meter_time, valve, quality, attempts, \
             command_id, identity, HEX(raw), extra FROM reading",
        )
        .await;
    let raw: String = (0..=255).map(|byte| format!("{byte:02X}")).collect();
    let expected = format!(
        "18446744073709551615|2026-11-23 09:00:00.007|2|2026-11-23 09:00:01.507|1|3|2|-9223372036854775808|-2|-3|-4|-5|-6|\
         -7|-8|-9|-10|9223372036854775807|2026-11-23 10:00:01|1|1|1|77|12345678|{raw}|{{\"quantity_40\":5}}"
    );
    assert_eq!(without_spaces(row), [expected]);
}

#[tokio::test]
async fn writing_again_changes_nothing_and_the_first_of_two_polls_of_a_slot_stays() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let batch = [reading(2, NINE, 20), reading(1, NINE, 10), miss(3, NINE, "no-answer")];
    let expected = ["1|2026-11-23 09:00:00.000|1|10", "2|2026-11-23 09:00:00.000|1|20"];
    for _ in 0..3 {
        assert_eq!(writer.write_all(&batch).await.unwrap(), all(3));
        assert_eq!(db.sql(READINGS).await, expected);
        assert_eq!(db.sql(MISSES).await, ["3|2026-11-23 09:00:00.000|1|no-answer"]);
    }
    let later = SpoolRecord { at: NINE + 9000, ..reading(1, NINE, 11) };
    writer.write_all(&[later]).await.unwrap();
    assert_eq!(db.sql(READINGS).await, expected);
    let late = reading(5, NINE, 2);
    let early = SpoolRecord { at: NINE, ..reading(5, NINE, 1) };
    writer.write_all(&[late, early]).await.unwrap();
    assert_eq!(db.sql(READINGS).await[2], "5|2026-11-23 09:00:00.000|1|1", "the older of one batch");
}

#[tokio::test]
async fn a_reading_from_the_meter_s_history_replaces_a_missed_slot_and_never_a_polled_reading() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let kept = |meter, value| {
        let record = changed(reading(meter, NINE, value), |reading| reading.quality = Quality::BACKFILLED.0);
        SpoolRecord { origin: 1, at: NINE + 9_000_000, ..record }
    };
    writer.write_all(&[miss(1, NINE, "no-answer"), reading(2, NINE, 20)]).await.unwrap();
    writer.write_all(&[kept(1, 10), kept(2, 21)]).await.unwrap();
    writer.write_all(&[kept(3, 31), reading(3, NINE, 30)]).await.unwrap();
    writer.write_all(&[miss(1, NINE, "no-answer")]).await.unwrap();
    let rows = db.sql("SELECT meter_id, energy_joule, quality FROM reading ORDER BY 1").await;
    assert_eq!(rows, ["1|10|4096", "2|20|1", "3|30|1"]);
    assert!(db.sql(MISSES).await.is_empty());
}

#[tokio::test]
async fn a_late_polled_reading_replaces_all_of_one_from_the_meter_s_history() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    for method in db.insert_methods().await {
        use_method(&mut writer, method);
        let kept = changed(reading(1, NINE, 10), |reading| {
            (reading.quality, reading.shape, reading.valve, reading.raw) = (Quality::BACKFILLED.0, 5, 2, vec![1]);
            (reading.meter_time, reading.identity) = (String::new(), String::new());
        });
        let kept = SpoolRecord { line: 9, epoch: 9, node: 9, at: NINE + 9_000_000, attempts: 9, origin: 1, ..kept };
        writer.write_all(std::slice::from_ref(&kept)).await.unwrap();
        writer.write_all(&[reading(1, NINE, 11)]).await.unwrap();
        let replaced = db.sql("SELECT * FROM reading").await;
        writer.write_all(&[kept]).await.unwrap();
        assert_eq!(db.sql("SELECT * FROM reading").await, replaced, "and not the other way round");
        db.sql("DELETE FROM reading").await;
        writer.write_all(&[reading(1, NINE, 11)]).await.unwrap();
        assert_eq!(db.sql("SELECT * FROM reading").await, replaced, "as if nothing had been there: {method:?}");
        db.sql("DELETE FROM reading").await;
    }
}

async fn write_missed_and_read(db: &TestDatabase, writer: &mut RecordWriter) {
    writer.write_all(&[miss(1, NINE, "no-answer"), miss(2, NINE, "no-answer")]).await.unwrap();
    writer.write_all(&[reading(1, NINE, 10)]).await.unwrap();
    assert_eq!(db.sql(MISSES).await, ["2|2026-11-23 09:00:00.000|1|no-answer"], "a reading replaces the missed slot");
    writer.write_all(&[miss(1, NINE, "line-down"), miss(2, NINE, "line-down")]).await.unwrap();
    assert_eq!(
        db.sql(MISSES).await,
        ["2|2026-11-23 09:00:00.000|1|no-answer"],
        "a missed slot never replaces a reading"
    );
    writer.write_all(&[miss(3, NINE, "no-answer"), reading(3, NINE, 30)]).await.unwrap();
    writer.write_all(&[reading(4, NINE, 40), miss(4, NINE, "no-answer")]).await.unwrap();
    assert_eq!(db.sql(MISSES).await, ["2|2026-11-23 09:00:00.000|1|no-answer"], "both in one batch");
    let on_demand = SpoolRecord { kind: Kind::OnDemand.into(), ..reading(2, NINE, 20) };
    writer.write_all(&[on_demand]).await.unwrap();
    assert_eq!(db.sql(MISSES).await.len(), 1, "a reading of another kind answers another slot");
    let readings = db.sql("SELECT meter_id, energy_joule FROM reading ORDER BY 1").await;
    assert_eq!(readings, ["1|10", "2|20", "3|30", "4|40"]);
}

#[tokio::test]
async fn a_slot_is_read_or_missed_and_never_both() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    for method in db.insert_methods().await {
        use_method(&mut writer, method);
        write_missed_and_read(&db, &mut writer).await;
        for table in ["reading", "missed"] {
            db.sql(&format!("DELETE FROM {table}")).await;
        }
    }
}

/// Readings whose every column holds something that could be taken for something else.
fn odd_readings() -> Vec<SpoolRecord> {
    let words = ["", "it's", "a\tb\nc", "\\N", "\\", "\"", "热量表", "NULL", "\r\0\u{1a}", "?%;--"];
    let all: Vec<u8> = (0..=255).collect();
    let mut records: Vec<_> = (0..256)
        .map(|n: u64| {
            changed(reading(u64::MAX - n, NINE + n, if n.is_multiple_of(2) { i64::MIN } else { i64::MAX }), |reading| {
                reading.raw = all.iter().map(|byte| byte.wrapping_add(n as u8)).take(1 + n as usize).collect();
                reading.identity = words[n as usize % words.len()].to_owned();
                reading.values.extend(n.is_multiple_of(3).then_some(SpooledValue { quantity: 99, value: i64::MIN }));
                let times = ["2026-02-30T25:00:00", "2026-02-28T23:59:59", "it's \t \\ \" 30/2"];
                reading.meter_time = times[n as usize % 3].to_owned();
                reading.valve = n as u32 % 4;
                reading.quality = u32::MAX - n as u32;
            })
        })
        .collect();
    for (record, n) in records.iter_mut().zip(0..) {
        record.command = n * 7;
        record.node = u64::MAX;
    }
    records.extend((0..20).map(|n| miss(500 + n, NINE, words[n as usize % words.len()])));
    records
}

#[tokio::test]
async fn every_insert_method_leaves_the_same_rows_whatever_bytes_are_in_them() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let batch = odd_readings();
    let mut first = None;
    for method in db.insert_methods().await {
        use_method(&mut writer, method);
        for _ in 0..2 {
            assert_eq!(writer.write_all(&batch).await.unwrap(), all(276), "{}", method.name());
            let mut rows = db.sql("SELECT r.*, HEX(raw), HEX(identity) FROM reading r ORDER BY meter_id").await;
            rows.extend(db.sql("SELECT m.*, HEX(reason) FROM missed m ORDER BY meter_id").await);
            assert_eq!(rows.len(), 276);
            assert!(*first.get_or_insert_with(|| rows.clone()) == rows, "{} differs", method.name());
        }
        db.sql("DELETE FROM reading").await;
        db.sql("DELETE FROM missed").await;
    }
}

/// The sum of a status variable over all connections of `writer`.
async fn status(writer: &mut RecordWriter, variable: &str) -> u64 {
    let mut sum = 0;
    for session in writer.sessions() {
        let row = session.query_text(format!("SHOW SESSION STATUS LIKE '{variable}'")).await.unwrap().remove(0);
        sum += mysql_async::from_row::<(String, String)>(row).1.parse::<u64>().unwrap();
    }
    sum
}

#[tokio::test]
async fn a_file_is_taken_as_it_is_whatever_bytes_are_in_it() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let Some(files) = db.insert_methods().await.into_iter().find(|method| method.files) else {
        return reading_store::testing::skip::not_applicable("this server takes no files");
    };
    use_method(&mut writer, files);
    // Also one with all columns, one without most of them, and moments with and without thousandths.
    for batch in [odd_readings(), vec![reading(1, NINE, 1), reading(1, NINE + 500, 2), reading(1, NINE + QUARTER, 3)]] {
        let before = (status(&mut writer, "Com_load").await, status(&mut writer, "Com_rollback").await);
        assert_eq!(writer.write_all(&batch).await.unwrap(), all(batch.len() as u64));
        let after = (status(&mut writer, "Com_load").await, status(&mut writer, "Com_rollback").await);
        assert!(after.0 > before.0 && after.1 == before.1, "{before:?} {after:?}");
    }
}

#[tokio::test]
async fn a_column_that_only_the_last_row_has_arrives_and_one_that_none_has_is_null() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    for (method, meter) in db.insert_methods().await.into_iter().zip(1..) {
        use_method(&mut writer, method);
        let mut batch: Vec<_> = (0..200).map(|n| reading(meter, NINE + n * QUARTER, 1)).collect();
        batch.push(changed(reading(meter, NINE + 200 * QUARTER, 2), |reading| {
            reading.values.push(SpooledValue { quantity: 2, value: 7 });
        }));
        assert_eq!(writer.write_all(&batch).await.unwrap(), all(201));
        let sql = format!(
            "SELECT COUNT(*), COUNT(cooling_energy_joule), MAX(cooling_energy_joule), COUNT(on_seconds), COUNT(extra) \
             FROM reading WHERE meter_id = {meter}"
        );
        assert_eq!(db.sql(&sql).await, ["201|1|7|0|0"], "{}", method.name());
    }
}

#[tokio::test]
async fn the_first_row_of_a_slot_stays_even_where_it_was_thought_to_be_new() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    for (method, meter) in db.insert_methods().await.into_iter().zip(1..) {
        use_method(&mut writer, method);
        writer.write_all(&[reading(meter, NINE, 10)]).await.unwrap();
        let batch = [reading(meter, NINE, 11), reading(meter, NINE + QUARTER, 12), reading(meter, NINE + QUARTER, 13)];
        for is_new in [true, false] {
            assert_eq!(writer.write(&batch.each_ref(), |_| is_new).await.unwrap(), all(3));
            let sql = format!("SELECT energy_joule FROM reading WHERE meter_id = {meter} ORDER BY slot");
            assert_eq!(db.sql(&sql).await, ["10", "12"], "{}", method.name());
        }
    }
}

#[tokio::test]
async fn a_missed_slot_of_the_ledger_is_replaced_by_a_node_s_own_and_no_other_is() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let sweep = |meter| SpoolRecord { node: 0, at: NINE + 60_000, ..miss(meter, NINE, "no-owner") };
    for (method, meter) in db.insert_methods().await.into_iter().zip(1..) {
        use_method(&mut writer, method);
        let sql = format!("SELECT reason, node_id, at, epoch FROM missed WHERE meter_id = {meter}");
        writer.write_all(&[sweep(meter)]).await.unwrap();
        writer.write_all(&[SpoolRecord { at: NINE + 90_000, ..sweep(meter) }]).await.unwrap();
        assert_eq!(db.sql(&sql).await, ["no-owner|0|2026-11-23 09:01:00.000|2"]);
        writer.write_all(&[SpoolRecord { epoch: 9, ..miss(meter, NINE, "no-answer") }]).await.unwrap();
        assert_eq!(db.sql(&sql).await, ["no-answer|1|2026-11-23 09:00:01.500|9"], "{}", method.name());
        writer.write_all(&[sweep(meter), miss(meter, NINE, "line-down")]).await.unwrap();
        assert_eq!(db.sql(&sql).await, ["no-answer|1|2026-11-23 09:00:01.500|9"], "{}", method.name());
    }
}

#[tokio::test]
async fn a_server_that_stops_taking_files_is_written_to_by_statements() {
    let Some(db) = TestDatabase::alone().await else { return };
    db.sql("SET GLOBAL local_infile = 1").await;
    let mut writer = db.migrated().await;
    assert_eq!(writer.session.insert_method().name(), "load-data");
    db.sql("SET GLOBAL local_infile = 0").await;
    let refused = writer.write_all(&[reading(1, NINE, 10)]).await;
    assert!(matches!(refused, Err(DatabaseError::Retry(_))), "{refused:?}");
    assert_eq!(writer.write_all(&[reading(1, NINE, 10)]).await.unwrap(), all(1));
    assert_eq!(db.sql(READINGS).await.len(), 1);
}

#[tokio::test]
async fn a_batch_is_written_once_though_one_of_two_connections_failed() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let batch: Vec<_> = (0..1000).map(|meter| reading(meter, NINE, 1)).collect();
    let id = writer.sessions().nth(1).unwrap().id().unwrap();
    db.sql(&format!("KILL {id}")).await;
    let lost = writer.write_all(&batch).await;
    assert!(matches!(lost, Err(DatabaseError::Lost(_))), "{lost:?}");
    assert_eq!(db.sql("SELECT COUNT(*), MAX(meter_id) FROM reading").await, ["500|499"], "the other part is there");
    let mut again = RecordWriter::connect(&db.config()).await.unwrap();
    assert_eq!(again.write_all(&batch).await.unwrap(), all(1000));
    assert_eq!(db.sql("SELECT COUNT(*) FROM reading").await, ["1000"]);
}

#[tokio::test]
async fn the_first_missed_slots_of_a_day_are_written_though_the_connections_deadlock() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let batch: Vec<_> = (1..=400).map(|meter| miss(meter, NINE, "line-down")).collect();
    for _ in 0..10 {
        assert_eq!(writer.write_all(&batch).await.unwrap(), all(400));
        assert_eq!(db.sql("SELECT COUNT(*) FROM missed").await, ["400"]);
    }
}

#[tokio::test]
async fn a_record_that_fits_no_row_is_rejected_with_its_bytes_and_the_others_are_written() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let no_kind = SpoolRecord { kind: 0, ..reading(1, NINE, 1) };
    let long = changed(reading(2, NINE, 2), |reading| reading.raw = vec![7; 8193]);
    let no_moment = SpoolRecord { slot: u64::MAX, ..reading(3, NINE, 3) };
    let twice = changed(reading(4, NINE, 4), |reading| reading.values.push(SpooledValue { quantity: 1, value: 5 }));
    let empty = SpoolRecord { content: None, ..reading(5, NINE, 5) };
    let batch = [no_kind, reading(9, NINE, 9), long, no_moment, twice, empty, miss(6, NINE, &"x".repeat(33))];
    for _ in 0..2 {
        let written = writer.write_all(&batch).await.unwrap();
        assert_eq!((written.rows, written.rejected), (1, vec![0, 1, 2, 3, 4, 5]));
    }
    assert_eq!(db.sql("SELECT meter_id FROM reading").await, ["9"]);
    let rejected = db.sql("SELECT meter_id, error_code, error FROM rejected ORDER BY meter_id").await;
    let expected = [
        "1|0|kind 0 is none",
        "2|0|raw of 8193 bytes is longer than 8192",
        "3|0|slot 18446744073709551615 is no moment of this era",
        "4|0|quantity 1 is given twice",
        "5|0|it holds neither a reading nor a miss",
        "6|0|reason of 33 characters is longer than 32",
    ];
    assert_eq!(rejected, expected, "each once, however often it comes");
    let bytes = db.sql("SELECT HEX(record) FROM rejected WHERE meter_id = 1").await;
    let hex: String = prost::Message::encode_to_vec(&batch[0]).iter().map(|byte| format!("{byte:02X}")).collect();
    assert_eq!(bytes, [hex]);
}

#[tokio::test]
async fn rows_that_the_server_refuses_are_found_and_rejected_with_its_error() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    db.sql("ALTER TABLE reading ADD CONSTRAINT plausible CHECK (energy_joule < 1000000)").await;
    let batch: Vec<_> = (0..100).map(|n| reading(n, NINE, if n % 33 == 7 { 2_000_000 } else { 5 })).collect();
    let mut written = writer.write_all(&batch).await.unwrap();
    written.rejected.sort_unstable();
    assert_eq!((written.rows, written.rejected), (97, vec![7, 40, 73]));
    assert_eq!(db.sql("SELECT COUNT(*), MAX(energy_joule) FROM reading").await, ["97|5"]);
    let rejected = db.sql("SELECT meter_id, error_code, error LIKE '%plausible%' FROM rejected ORDER BY 1").await;
    let code = if db.is_mariadb().await { 4025 } else { 3819 };
    assert_eq!(rejected, [7, 40, 73].map(|meter| format!("{meter}|{code}|1")));
}

#[tokio::test]
async fn a_meter_s_clock_that_shows_no_valid_time_is_kept_as_text_with_the_reading() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let odd = changed(reading(1, NINE, 1), |reading| reading.meter_time = "2026-02-30T25:00:00".to_owned());
    assert_eq!(writer.write_all(&[odd]).await.unwrap(), all(1));
    let row = db.sql("SELECT meter_time IS NULL, extra FROM reading").await;
    assert_eq!(without_spaces(row), [r#"1|{"meter_time":"2026-02-30T25:00:00"}"#]);
}

#[tokio::test]
async fn a_batch_larger_than_a_packet_goes_in_several_and_arrives_whole() {
    let Some(db) = TestDatabase::alone().await else { return };
    db.sql("SET GLOBAL max_allowed_packet = 65536").await;
    let mut writer = db.migrated().await;
    // Types differ between the first chunk and the next: absent values, then present ones.
    let batch: Vec<_> = (0..400)
        .map(|n| {
            changed(reading(n, NINE, 1), |reading| {
                reading.raw = vec![b'\''; 1500];
                if n < 200 {
                    reading.values.clear();
                    reading.valve = 0;
                    reading.meter_time.clear();
                }
            })
        })
        .collect();
    assert_eq!(writer.write_all(&batch).await.unwrap(), all(400));
    let counts = db.sql("SELECT COUNT(*), COUNT(energy_joule), COUNT(valve), MIN(LENGTH(raw)) FROM reading").await;
    assert_eq!(counts, ["400|200|200|1500"]);
}

#[tokio::test]
async fn two_writers_at_once_leave_every_slot_read_or_missed() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut one = db.migrated().await;
    let mut two = db.migrated().await;
    for round in 0..20 {
        let slot = NINE + round * QUARTER;
        let readings: Vec<_> = (0..50).map(|meter| reading(meter, slot, 1)).collect();
        let misses: Vec<_> = (25..75).map(|meter| miss(meter, slot, "no-answer")).collect();
        let (first, second) = tokio::join!(until_written(&mut one, &readings), until_written(&mut two, &misses));
        assert_eq!((first, second), (50, 50));
    }
    let both = "SELECT COUNT(*) FROM reading JOIN missed USING (meter_id, slot, kind)";
    assert_eq!(db.sql(both).await, ["0"]);
    assert_eq!(db.sql("SELECT COUNT(*) FROM reading").await, ["1000"]);
    assert_eq!(db.sql("SELECT COUNT(*) FROM missed").await, ["500"]);
}

#[tokio::test]
async fn missed_slots_take_few_statements_and_wait_for_no_row_of_another_meter() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let mut other = db.session().await;
    other.begin().await.unwrap();
    for table in ["missed", "reading"] {
        let insert =
            format!("INSERT IGNORE INTO {table} (meter_id, slot, kind) VALUES (9000, '2026-11-23 09:00:00', 1)");
        other.execute(&insert).await.unwrap();
    }
    let misses = Vec::from_iter((1..=1_200).map(|meter| miss(meter, NINE, "no-answer")));
    assert_eq!(writer.write_all(&misses).await.unwrap(), all(1_200));
    let counts = writer.session.query_text("SHOW SESSION STATUS LIKE 'Com_delete%'".to_owned()).await.unwrap();
    let deletes: u64 = counts.iter().map(|row| sql::connection::cell::<u64>(row, "Value").unwrap()).sum();
    assert!((1..10).contains(&deletes), "{deletes}");
}

#[tokio::test]
async fn a_missed_slot_waits_for_its_reading_that_is_being_written_and_gives_way_to_it() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let mut other = db.session().await;
    for meters in [1, 50] {
        other.begin().await.unwrap();
        let insert = "INSERT IGNORE INTO reading (meter_id, slot, kind) VALUES (1, '2026-11-23 09:00:00', 1)";
        other.execute(insert).await.unwrap();
        let misses = Vec::from_iter((1..=meters).map(|meter| miss(meter, NINE, "no-answer")));
        let commit_once_awaited = async {
            let waits =
                "SELECT 1 FROM information_schema.processlist WHERE db = DATABASE() AND info LIKE 'DELETE missed%'";
            while db.sql(waits).await.is_empty() {
                tokio::time::sleep(std::time::Duration::from_millis(20)).await;
            }
            other.execute("COMMIT").await.unwrap();
            std::future::pending::<()>().await;
        };
        tokio::select! {
            written = writer.write_all(&misses) => assert_eq!(written.unwrap(), all(meters)),
            () = commit_once_awaited => {}
        }
        assert_eq!(
            db.sql("SELECT COUNT(*), COALESCE(MIN(meter_id), 2) FROM missed").await,
            [format!("{}|2", meters - 1)]
        );
        db.sql("DELETE FROM reading").await;
    }
}

async fn until_written(writer: &mut RecordWriter, records: &[SpoolRecord]) -> u64 {
    loop {
        match writer.write_all(records).await {
            Ok(written) => return written.rows,
            Err(DatabaseError::Retry(_)) => {}
            Err(error) => panic!("{error}"),
        }
    }
}

/// The server counts rows as they arrive.
#[tokio::test]
async fn rows_reach_the_server_in_key_order() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    db.sql("ALTER TABLE reading ADD COLUMN arrival BIGINT NOT NULL AUTO_INCREMENT, ADD KEY (arrival)").await;
    for method in db.insert_methods().await {
        use_method(&mut writer, method);
        let slots = [5, 1, 3].map(|slot| NINE + slot * QUARTER);
        let records: Vec<_> = slots.iter().flat_map(|slot| [7, 2, 9].map(|meter| reading(meter, *slot, 1))).collect();
        writer.write_all(&records).await.unwrap();
        let by_arrival = db.sql("SELECT meter_id, slot FROM reading ORDER BY arrival").await;
        assert_eq!(by_arrival, db.sql("SELECT meter_id, slot FROM reading ORDER BY meter_id, slot").await);
        assert_eq!(by_arrival.len(), 9, "{}", method.name());
        db.sql("DELETE FROM reading").await;
    }
}

#[tokio::test]
async fn the_last_reading_of_a_meter_never_becomes_an_earlier_one() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    for method in db.insert_methods().await {
        use_method(&mut writer, method);
        update_last_readings(&mut writer.session, &[(1, NINE, 2), (2, NINE, 1)]).await.unwrap();
        update_last_readings(&mut writer.session, &[(1, NINE - QUARTER, 1), (2, NINE + QUARTER, 2)]).await.unwrap();
        update_last_readings(&mut writer.session, &[(1, NINE, 1)]).await.unwrap();
        let rows = db.sql("SELECT meter_id, slot, kind FROM reading_latest ORDER BY 1").await;
        assert_eq!(rows, ["1|2026-11-23 09:00:00.000|2", "2|2026-11-23 09:15:00.000|2"], "{}", method.name());
        db.sql("DELETE FROM reading_latest").await;
    }
}

#[tokio::test]
async fn last_readings_are_found_as_their_records_had_them() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let records: Vec<_> = (1..2500).map(|meter| reading(meter, NINE + meter, -7)).collect();
    writer.write_all(&records).await.unwrap();
    let last: Vec<_> = records.iter().map(|record| (record.meter, record.slot, 1)).collect();
    update_last_readings(&mut writer.session, &last).await.unwrap();
    let meters: Vec<_> = (0..3000).collect();
    let mut found = last_readings(&mut writer.session, &meters).await.unwrap();
    found.sort_by_key(|(meter, _)| *meter);
    let read_back = |record| LastReading { is_from_table: true, ..LastReading::of(record).unwrap() };
    let expected: Vec<_> = records.iter().map(|record| (record.meter, read_back(record))).collect();
    assert!(found == expected, "{:?} differs from {:?}", found.first(), expected.first());
}

#[tokio::test]
async fn ten_slots_of_five_thousand_meters_are_written_whole() {
    let Some(db) = TestDatabase::alone().await else { return };
    let mut writer = db.migrated().await;
    for batch in 0..10 {
        let records: Vec<_> = (0..5_000).map(|meter| reading(meter, NINE + batch * QUARTER, 7)).collect();
        writer.write_all(&records).await.unwrap();
    }
    assert_eq!(db.sql("SELECT COUNT(*) FROM reading").await, ["50000"]);
}
