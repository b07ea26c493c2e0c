use std::time::{Duration, Instant};

use api_messages::peer::spool_record::{Content, Kind};
use api_messages::peer::{SpoolRecord, SpooledMiss};
use base::clock::cluster_now;
use base::config;
use jiff::civil::date;
use plant_state::UnixMillis;

use super::{QUARTER, WriteAll as _, reading};
use reading_store::testing::{TestDatabase, numbers};
use reading_store::{PlantZone, Reader, Session, SessionPurpose, connect, roll_up};

/// 2020-01-01 00:00 UTC.
const NEW_YEAR: u64 = 1_577_836_800_000;
const DAY: u64 = 86_400_000;
const DAYS: &str = "SELECT meter_id, day, readings, energy_first_joule, energy_last_joule, worst_gap_s, steps_back \
    FROM reading_day ORDER BY 1, 2";
const MONTHS: &str = "SELECT meter_id, month, days, energy_before_joule, energy_last_joule, steps_back \
    FROM reading_month ORDER BY 1, 2";

/// Rolls up in small parts, and does not wait for late readings.
async fn maintenance(db: &TestDatabase) -> Session {
    let config = config::Mysql { rollup_settle: Duration::ZERO, rollup_meters: 2, ..db.config() };
    connect(&config, SessionPurpose::Maintain).await.unwrap()
}

async fn roll_up_all(session: &mut Session) {
    while roll_up(session, &PlantZone::utc(), cluster_now()).await.unwrap() {}
}

#[tokio::test]
async fn late_readings_and_counters_that_step_back_are_in_days_and_months_and_repeated_readings_change_nothing() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let mut session = maintenance(&db).await;
    let december = [reading(1, NEW_YEAR - DAY, 100), reading(2, NEW_YEAR - DAY, 50)];
    let january = [reading(1, NEW_YEAR, 110), reading(1, NEW_YEAR + 12 * 3_600_000, 130), reading(3, NEW_YEAR, 7)];
    writer.write_all(&december).await.unwrap();
    writer.write_all(&january).await.unwrap();
    roll_up_all(&mut session).await;
    let days = [
        "1|2019-12-31|1|100|100|86400|0",
        "1|2020-01-01|2|110|130|43200|0",
        "2|2019-12-31|1|50|50|86400|0",
        "3|2020-01-01|1|7|7|86400|0",
    ];
    assert_eq!(db.sql(DAYS).await, days);
    assert_eq!(
        db.sql(MONTHS).await,
        [
            "1|2019-12-01|1|NULL|100|0",
            "1|2020-01-01|1|100|130|0",
            "2|2019-12-01|1|NULL|50|0",
            "3|2020-01-01|1|NULL|7|0"
        ]
    );
    writer.write_all(&january).await.unwrap();
    roll_up_all(&mut session).await;
    assert_eq!(db.sql(DAYS).await, days, "the same readings again change nothing");
    // One is late for December, whose last counter is the one January begins with.
    writer.write_all(&[reading(1, NEW_YEAR - QUARTER, 105), reading(3, NEW_YEAR + QUARTER, 6)]).await.unwrap();
    roll_up_all(&mut session).await;
    assert_eq!(db.sql(MONTHS).await[1], "1|2020-01-01|1|105|130|0");
    assert_eq!(db.sql(DAYS).await[3], "3|2020-01-01|2|7|6|85500|1", "the counter stepped back");
    assert_eq!(db.sql("SELECT COUNT(*) FROM rollup_due").await, ["0"]);
}

#[tokio::test]
async fn an_earlier_pushed_reading_replaces_a_later_one_with_its_time_but_none_replaces_a_polled_one() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let mut session = maintenance(&db).await;
    let heard = |meter, hour: u64, joule| SpoolRecord {
        epoch: 0,
        heard_at: NEW_YEAR + hour * 3_600_000,
        ..reading(meter, NEW_YEAR, joule)
    };
    let noted = "SELECT HOUR(read_at), energy_last_joule FROM late_reading JOIN reading_day USING (meter_id)";
    for (hour, joule, stored) in
        [(23, 1_052, "23|1052"), (9, 1_000, "9|1000"), (12, 1_010, "9|1000"), (0, 960, "0|960")]
    {
        writer.write_all(&[heard(1, hour, joule)]).await.unwrap();
        roll_up_all(&mut session).await;
        assert_eq!(db.sql(noted).await, [stored]);
    }
    writer.write_all(&[reading(2, NEW_YEAR, 7)]).await.unwrap();
    writer.write_all(&[heard(2, 0, 6)]).await.unwrap();
    assert_eq!(db.sql("SELECT energy_joule FROM reading WHERE meter_id = 2").await, ["7"]);
}

#[tokio::test]
async fn a_missed_slot_keeps_the_first_telegram_that_waits_for_a_key_in_place_of_a_bare_reason() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    for (reason, byte) in [("clear-text", 1), ("no-key", 2), ("wrong-key", 3), ("undecodable", 4)] {
        let miss = SpooledMiss { reason: reason.to_owned(), raw: vec![byte], ..SpooledMiss::default() };
        let record =
            SpoolRecord { content: Some(Content::Miss(miss)), heard_at: NEW_YEAR + 5, ..reading(1, NEW_YEAR, 0) };
        writer.write_all(&[record]).await.unwrap();
    }
    let kept = async |session: &mut Session, after| {
        reading_store::kept_telegrams(session, &[1, 2], NEW_YEAR, after, 9).await.unwrap()
    };
    let row =
        reading_store::KeptRow { meter: 1, slot: NEW_YEAR, heard_at: NEW_YEAR + 5, raw: vec![2], lacks_format: false };
    assert_eq!(kept(&mut writer.session, None).await, [row]);
    assert_eq!(kept(&mut writer.session, Some((1, NEW_YEAR))).await, []);
}

#[tokio::test]
async fn a_rollup_that_was_interrupted_and_two_at_once_leave_the_same_days() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let records: Vec<_> = (1..=20).map(|meter| reading(meter, NEW_YEAR, meter as i64)).collect();
    writer.write_all(&records).await.unwrap();
    let zone = PlantZone::utc();
    assert!(roll_up(&mut maintenance(&db).await, &zone, cluster_now()).await.unwrap());
    assert_ne!(db.sql("SELECT COUNT(*) FROM reading_day").await, ["20"], "it was interrupted");
    let roll_up_beside = async || {
        let mut session = maintenance(&db).await;
        // Two transactions may wait for each other: the server ends one, which is tried again.
        while roll_up(&mut session, &zone, cluster_now()).await.unwrap_or(true) {}
    };
    let again: Vec<_> = (1..=20).map(|meter| reading(meter, NEW_YEAR + QUARTER, meter as i64 + 5)).collect();
    let (_, _, written) = tokio::join!(roll_up_beside(), roll_up_beside(), writer.write_all(&again));
    written.unwrap();
    roll_up_all(&mut maintenance(&db).await).await;
    let right = "SELECT COUNT(*) FROM reading_day WHERE readings = 2 AND energy_last_joule = meter_id + 5";
    assert_eq!(db.sql(right).await, ["20"]);
    assert_eq!(db.sql("SELECT COUNT(*) FROM reading_month WHERE energy_last_joule = meter_id + 5").await, ["20"]);
    assert_eq!(db.sql("SELECT COUNT(*) FROM rollup_due").await, ["0"]);
}

#[tokio::test]
async fn a_day_without_late_readings_is_rolled_up_after_its_end_and_not_before() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let mut session = maintenance(&db).await;
    let on_demand = SpoolRecord { kind: Kind::OnDemand.into(), ..reading(1, NEW_YEAR, 10) };
    let mut other = reading(1, NEW_YEAR + QUARTER, 3);
    if let Some(Content::Reading(reading)) = &mut other.content {
        reading.identity = "87654321".to_owned();
    }
    writer.write_all(&[on_demand, other]).await.unwrap();
    db.sql("DELETE FROM rollup_due").await;
    let zone = PlantZone::utc();
    assert!(!roll_up(&mut session, &zone, UnixMillis(NEW_YEAR + DAY + 60_000)).await.unwrap(), "within the grace time");
    while roll_up(&mut session, &zone, UnixMillis(NEW_YEAR + DAY + 16 * 60_000)).await.unwrap() {}
    let day = db.sql("SELECT readings, identity_first, identity_last, steps_back FROM reading_day").await;
    assert_eq!(day, ["2|12345678|87654321|1"]);
}

#[test]
fn a_day_of_the_plant_has_as_many_hours_as_its_clocks_say() {
    let zone = PlantZone::new("Europe/Berlin");
    let hours = |day| {
        let (begin, end) = zone.bounds(day);
        (end - begin) / 3_600_000
    };
    let lengths = [date(2026, 3, 28), date(2026, 3, 29), date(2026, 10, 25)].map(hours);
    assert_eq!(lengths, [24, 23, 25]);
    for day in [date(2026, 3, 29), date(2026, 10, 25)] {
        let (begin, end) = zone.bounds(day);
        assert_eq!([begin, end - 1].map(|at| zone.day_of(UnixMillis(at))), [day, day]);
    }
}

#[tokio::test]
async fn a_tenth_of_a_large_plant_is_rolled_up_in_seconds() {
    let Some(db) = TestDatabase::alone().await else { return };
    db.migrated().await;
    let config = config::Mysql { rollup_settle: Duration::ZERO, ..db.config() };
    let mut session = connect(&config, SessionPurpose::Maintain).await.unwrap();
    let meters: u64 = std::env::var("HEARTH_ROLLUP_METERS").ok().and_then(|n| n.parse().ok()).unwrap_or(200);
    db
        .sql(&format!(
            "INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, energy_joule, \
             volume_millilitre, power_milliwatt, flow_millilitre_per_hour, supply_milli_celsius, return_milli_celsius, \
             difference_millikelvin, quality, attempts, identity, raw) \
             SELECT m.n, TIMESTAMPADD(MINUTE, 15 * s.n, '2020-01-01'), 1, '2020-01-01', 1, 1, 1, s.n, s.n, 5, 6, 70000, \
             40000, 30000, 0, 1, '1', REPEAT('x', 80) FROM {} m \
             JOIN (SELECT n - 1 AS n FROM {} slots) s ORDER BY 1, 2",
            numbers(meters),
            numbers(96)
        ))
        .await;
    let started = Instant::now();
    roll_up_all(&mut session).await;
    let seconds = started.elapsed().as_secs_f64();
    println!("{} readings in {seconds:.1} s: {:.0} a second", meters * 96, (meters * 96) as f64 / seconds);
    let right = "SELECT COUNT(*) FROM reading_day WHERE readings = 96 AND energy_last_joule = 95 AND worst_gap_s = 900";
    assert_eq!(db.sql(right).await, [meters.to_string()]);
}

#[tokio::test]
async fn the_days_of_a_meter_come_with_the_last_one_before_them() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let days = [0, 1, 5, 6].map(|day| reading(1, NEW_YEAR + day * DAY, 100 + day as i64));
    writer.write_all(&days).await.unwrap();
    roll_up_all(&mut maintenance(&db).await).await;
    let reader = Reader::new(db.config());
    let found = reader.days_of(1, date(2020, 1, 4), date(2020, 1, 7)).await.unwrap();
    let seen: Vec<_> = found.iter().map(|day| (day.day.day(), day.readings, day.counters[0])).collect();
    assert_eq!(seen, [(2, 1, Some(101)), (6, 1, Some(105))]);
    let last = found.last().unwrap();
    assert_eq!(
        (last.read_at[0], last.ranges[0], last.identity.as_str()),
        (NEW_YEAR + 5 * DAY, [Some(65_123); 3], "12345678")
    );
    assert_eq!(reader.days_of(2, date(2020, 1, 1), date(2020, 2, 1)).await.unwrap(), []);
}
