//! The judge reads a real database: needs MariaDB's own programs, and says so where they are missing.

use std::net::TcpListener;

use chaos::judge::database::{Details, Missed, Row, read};
use chaos::judge::schedules::Slot;
use chaos::ledger::Values;
use mysql_async::Conn;
use mysql_async::prelude::Queryable;

use crate::support::mariadb;

const TABLES: [&str; 9] = [
    "CREATE TABLE hearth.meter (meter_id BIGINT PRIMARY KEY, name VARCHAR(128) UNIQUE, line_id BIGINT)",
    "CREATE TABLE hearth.reading (meter_id BIGINT, slot DATETIME(3), kind TINYINT, read_at DATETIME(3), node_id BIGINT, \
     line_id BIGINT, epoch BIGINT, energy_joule BIGINT NULL, cooling_energy_joule BIGINT NULL, \
     volume_millilitre BIGINT NULL, power_milliwatt BIGINT NULL, flow_millilitre_per_hour BIGINT NULL, \
     supply_milli_celsius BIGINT NULL, return_milli_celsius BIGINT NULL, difference_millikelvin BIGINT NULL, \
     operating_seconds BIGINT NULL, on_seconds BIGINT NULL, error_flags BIGINT NULL, meter_time DATETIME NULL, \
     valve TINYINT NULL, quality INT UNSIGNED, identity VARCHAR(32), raw VARBINARY(1024), extra JSON, attempts INT, command_id BIGINT NULL, \
     PRIMARY KEY (meter_id, slot, kind))",
    "CREATE TABLE hearth.missed (meter_id BIGINT, slot DATETIME(3), kind TINYINT, reason VARCHAR(32), detail TEXT, \
     attempts INT, at DATETIME(3), node_id BIGINT, PRIMARY KEY (meter_id, slot, kind))",
    "CREATE TABLE hearth.duty (meter_id BIGINT, due_from DATETIME(3), due_until DATETIME(3) NULL, schedule_id BIGINT)",
    "CREATE TABLE hearth.schedule_slot (schedule_id BIGINT, slot DATETIME(3), ends DATETIME(3))",
    "INSERT INTO hearth.duty VALUES (7, '2026-01-01 00:00:05', NULL, 2)",
    "INSERT INTO hearth.schedule_slot VALUES (2, '2026-01-01 00:00:10', '2026-01-01 00:00:20'), \
     (2, '2999-01-01', '2999-01-02')",
    "INSERT INTO hearth.meter VALUES (7, 'north-m007', 1)",
    "SET GLOBAL time_zone = '+08:00'",
];

#[tokio::test]
async fn rows_and_marks_are_read_exactly_whatever_the_zone() {
    let dir = tempfile::tempdir().unwrap();
    let Some(server) = mariadb(dir.path()).await else { return };
    let mut conn = Conn::from_url(server.root_url()).await.unwrap();
    for statement in TABLES {
        conn.query_drop(statement).await.unwrap();
    }
    conn.query_drop(
        "INSERT INTO hearth.reading (meter_id, slot, kind, read_at, node_id, epoch, energy_joule, volume_millilitre, \
         valve, quality, line_id, attempts, meter_time, identity, raw) VALUES (7, '2026-01-01 00:00:10.000', 1, '2026-01-01 00:00:10.250', 3, 2, \
         9000000000000000000, NULL, 2, 4294967295, 1, 2, '2026-01-01 01:00:10', '11110059', 0x68AB)",
    )
    .await
    .unwrap();
    conn.query_drop(
        "INSERT INTO hearth.missed (meter_id, slot, kind, reason) VALUES (7, '2026-01-01 00:00:20', 1, 'no-answer'), \
         (8, '2026-01-01 00:00:20', 1, 'no-owner')",
    )
    .await
    .unwrap();
    let tables = read(&server.url()).await.unwrap();
    let values = Values { energy_joule: Some(9_000_000_000_000_000_000), ..Values::default() };
    let (slot_ms, read_at_ms) = (1_767_225_610_000, 1_767_225_610_250);
    let row = Row {
        meter: "north-m007".into(),
        slot_ms,
        kind: 1,
        read_at_ms,
        node: 3,
        epoch: 2,
        values,
        valve: Some(2),
        details: Details {
            meter_id: 7,
            line_id: 1,
            attempts: 2,
            quality: u32::MAX,
            meter_time: "2026-01-01T01:00:10".into(),
            identity: "11110059".into(),
            raw: "68AB".into(),
            ..Details::default()
        },
        extra: Default::default(),
    };
    assert_eq!(tables.rows, [row]);
    let mark = |meter: &str, reason: &str| Missed {
        meter: meter.into(),
        slot_ms: slot_ms + 10_000,
        kind: 1,
        reason: reason.into(),
    };
    let schedules = &tables.schedules;
    assert_eq!(schedules.slot_at("north-m007", slot_ms + 1), Some(Slot { begin: slot_ms, end: slot_ms + 10_000 }));
    assert_eq!(schedules.slots[&2].len(), 1, "slots of the future are not read");
    assert_eq!(tables.missed, [mark("north-m007", "no-answer"), mark("#8", "no-owner")]);
}

#[tokio::test]
async fn a_database_that_cannot_be_reached_is_an_error_and_not_a_verdict() {
    let port = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
    let error = read(&format!("mysql://root@127.0.0.1:{port}/hearth")).await.unwrap_err();
    assert!(format!("{error:#}").starts_with("database: connect"), "{error:#}");
}
