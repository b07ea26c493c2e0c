use std::collections::BTreeSet;

use reading_store::PlantLabels;
use reading_store::testing::{Kind, TestDatabase};
use reading_store::{
    CommandQuery, CommandRow, LineRow, MeterRow, Reader, RegistryChanges, StoredCommand, update_registry,
    write_commands,
};

fn line(id: u64, name: &str) -> LineRow {
    LineRow {
        extra_answer_ms: 0,
        repeats: 2,
        requires: None,
        id,
        name: name.to_owned(),
        endpoint: "tcp://gw:4001".to_owned(),
        baud: 2400,
        parity: "even".to_owned(),
        schedule: String::new(),
        labels: PlantLabels { places: ["north", "S1", "", "", "", ""].map(str::to_owned), others: None },
    }
}

pub(super) fn meter(id: u64, name: &str, interval_s: u32) -> MeterRow {
    MeterRow {
        id,
        name: name.to_owned(),
        line: 1,
        dialect: "mbus".to_owned(),
        address: "7".to_owned(),
        interval_s,
        offset_s: 0,
        enabled: true,
        profile: String::new(),
        identity: String::new(),
        schedule: format!("every {interval_s}s"),
        labels: PlantLabels {
            places: ["north", "S1", "阳光花园", "3号楼", "2", "401"].map(str::to_owned),
            others: Some(r#"{"riser":"east"}"#.to_owned()),
        },
    }
}

/// A server that refuses transactions above 1 MB.
async fn with_small_transactions() -> Option<TestDatabase> {
    if Kind::chosen() == Kind::MariaDb {
        let options = ["--log-bin", "--binlog-format=ROW", "--max-binlog-cache-size=1M"];
        return TestDatabase::alone_with(options.map(str::to_owned).to_vec()).await;
    }
    let options = [
        "--gtid-mode=ON --enforce-gtid-consistency --report-host=127.0.0.1 --plugin-load-add=group_replication.so",
        "--group-replication-group-name=aaaaaaaa-aaaa-aaaa-aaaa-aaaaaaaaaaaa --group-replication-start-on-boot=OFF",
        "--group-replication-bootstrap-group=ON --group-replication-transaction-size-limit=1000000",
        // With this stack the group uses the server's own port, which is on the loopback.
        "--group-replication-communication-stack=MYSQL",
    ];
    let db = TestDatabase::alone_with(options.join(" ").split(' ').map(str::to_owned).collect()).await?;
    db.sql(&format!("SET GLOBAL group_replication_local_address = '127.0.0.1:{}'", db.port())).await;
    db.sql("START GROUP_REPLICATION USER = 'root'").await;
    for _ in 0..600 {
        if db.sql("SELECT @@read_only").await == ["0"] {
            break;
        }
        tokio::time::sleep(std::time::Duration::from_millis(50)).await;
    }
    Some(db)
}

#[tokio::test]
async fn a_registry_larger_than_the_servers_limit_for_a_transaction_is_written_and_removed() {
    let Some(db) = with_small_transactions().await else { return };
    let mut writer = db.migrated().await;
    let meters = (1..=12_000).map(|id| meter(id, &format!("m{id}"), 900)).collect();
    let all = RegistryChanges { lines: vec![line(1, "a")], meters, ..RegistryChanges::default() };
    update_registry(&mut writer.session, &all).await.unwrap();
    let refused = writer.session.execute("UPDATE meter SET offset_s = 1").await.unwrap_err();
    let limit =
        if db.is_mariadb().await { "max_binlog_cache_size" } else { "group_replication_transaction_size_limit" };
    assert!(refused.to_string().contains(limit), "{refused}");
    let none = RegistryChanges { meters_gone: (1..=12_000).collect(), ..RegistryChanges::default() };
    update_registry(&mut writer.session, &none).await.unwrap();
    assert_eq!(db.sql("SELECT COUNT(removed_at) FROM meter").await, ["12000"]);
}

#[tokio::test]
async fn changes_replace_only_their_own_rows_and_what_is_gone_keeps_its_name() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let lines = vec![line(1, "a"), line(2, "b")];
    let meters = vec![meter(1, "m1", 900), meter(2, "m2", 900)];
    let all = RegistryChanges { lines, meters, ..RegistryChanges::default() };
    for _ in 0..2 {
        update_registry(&mut writer.session, &all).await.unwrap();
        assert_eq!(db.sql("SELECT name FROM line ORDER BY 1").await, ["a", "b"]);
    }
    let some = RegistryChanges {
        meters: vec![meter(3, "m2", 60), meter(1, "m1", 300)],
        meters_gone: BTreeSet::from([2]),
        lines_gone: BTreeSet::from([2]),
        ..RegistryChanges::default()
    };
    update_registry(&mut writer.session, &some).await.unwrap();
    assert_eq!(db.sql("SELECT name FROM line WHERE removed_at IS NULL").await, ["a"]);
    let meters =
        db.sql("SELECT meter_id, name, interval_s, enabled FROM meter WHERE removed_at IS NULL ORDER BY 1").await;
    assert_eq!(meters, ["1|m1|300|1", "3|m2|60|1"], "a name that became free was given again");
    let meters_gone = reading_store::registered_ids(&mut writer.session, "meter").await.unwrap().into_iter().collect();
    update_registry(&mut writer.session, &RegistryChanges { meters_gone, ..RegistryChanges::default() }).await.unwrap();
    assert_eq!(db.sql("SELECT name FROM meter WHERE removed_at IS NULL").await, [""; 0]);
    let removed = db.sql("SELECT meter_id, name, building FROM meter ORDER BY 1").await;
    assert_eq!(removed, ["1|m1|3号楼", "2|m2|3号楼", "3|m2|3号楼"], "history has lost its names");
}

#[tokio::test]
async fn lines_and_meters_are_found_by_the_labels_of_their_place_and_by_all_others() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let bare = MeterRow { labels: PlantLabels::default(), ..meter(2, "m2", 900) };
    let named = MeterRow { identity: "12345678".to_owned(), profile: "mbus-generic".to_owned(), ..meter(1, "m1", 900) };
    let all = RegistryChanges { lines: vec![line(1, "a")], meters: vec![named, bare], ..Default::default() };
    update_registry(&mut writer.session, &all).await.unwrap();
    let asked = "SELECT meter, line, community, household, schedule FROM meter_place WHERE station = 'S1' AND building = '3号楼'";
    assert_eq!(db.sql(asked).await, ["m1|a|阳光花园|401|every 900s"]);
    let asked = "SELECT name, identity, profile FROM meter WHERE JSON_EXTRACT(labels, '$.riser') = 'east'";
    assert_eq!(db.sql(asked).await, ["m1|12345678|mbus-generic"]);
    let asked = "SELECT region, station, baud, parity FROM line WHERE labels IS NULL";
    assert_eq!(db.sql(asked).await, ["north|S1|2400|even"]);
    let moved = MeterRow { schedule: "daily 00:00".to_owned(), interval_s: 0, ..meter(2, "m2", 0) };
    update_registry(&mut writer.session, &RegistryChanges { meters: vec![moved], ..Default::default() }).await.unwrap();
    let asked = "SELECT interval_s, schedule, unit FROM meter WHERE meter_id = 2";
    assert_eq!(db.sql(asked).await, ["0|daily 00:00|2"]);
}

#[tokio::test]
async fn a_command_is_stored_once_and_never_ends_otherwise() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let row = CommandRow {
        id: 9,
        meter: 1,
        line: 2,
        action: "valve-open".to_owned(),
        key: "k".to_owned(),
        requested_at: 1_795_424_400_123,
        deadline: 1_795_424_500_000,
        ended_at: 1_795_424_450_000,
        state: "verified".to_owned(),
        detail: "open".to_owned(),
        starts: vec![(1_795_424_401_000, 2, 7)],
        argument: String::new(),
        batch: 0,
        asked_by: "li".to_owned(),
    };
    write_commands(&mut writer.session, std::slice::from_ref(&row)).await.unwrap();
    let again = CommandRow { state: "failed".to_owned(), ..row.clone() };
    write_commands(&mut writer.session, &[again]).await.unwrap();
    write_commands(&mut writer.session, &[]).await.unwrap();
    let part = |name: &str| format!("JSON_EXTRACT(starts, '$[0].{name}')");
    let parts = ["at", "epoch", "node"].map(part).join(", ");
    let stored = db.sql(&format!("SELECT command_id, state, requested_at, {parts} FROM command")).await;
    assert_eq!(stored, ["9|verified|2026-11-23 09:00:00.123|1795424401000|7|2"]);
}

#[tokio::test]
async fn commands_are_found_by_everything_they_have_also_those_of_a_removed_meter() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut writer = db.migrated().await;
    let all = RegistryChanges { meters: vec![meter(1, "m1", 900)], ..Default::default() };
    update_registry(&mut writer.session, &all).await.unwrap();
    let gone =
        RegistryChanges { meters: vec![meter(2, "m1", 900)], meters_gone: BTreeSet::from([1]), ..Default::default() };
    update_registry(&mut writer.session, &gone).await.unwrap();
    let row = |id, meter, state: &str, batch, asked_by: &str| CommandRow {
        id,
        meter,
        line: 2,
        action: "set-address".to_owned(),
        key: "k".to_owned(),
        requested_at: 1_795_424_400_000 + id,
        deadline: 1_795_424_500_000,
        ended_at: 1_795_424_450_000,
        state: state.to_owned(),
        detail: "answers at 17".to_owned(),
        starts: vec![(1_795_424_401_000, 2, 7)],
        argument: "17".to_owned(),
        batch,
        asked_by: asked_by.to_owned(),
    };
    let rows = [row(1, 1, "verified", 0, "li"), row(2, 2, "failed", 2, "wang"), row(3, 9, "verified", 2, "wang")];
    write_commands(&mut writer.session, &rows).await.unwrap();
    let reader = Reader::new(db.config());
    let found = async |query: CommandQuery| {
        let stored = reader.commands(&CommandQuery { limit: 10, ..query }).await.unwrap();
        stored.iter().map(|stored| stored.command.id).collect::<Vec<_>>()
    };
    let none = CommandQuery::default;
    assert_eq!(found(none()).await, [3, 2, 1]);
    assert_eq!(found(CommandQuery { meters: Some(reader.meters_named("m1").await.unwrap()), ..none() }).await, [2, 1]);
    assert_eq!(found(CommandQuery { meters: Some(vec![]), ..none() }).await, [0; 0]);
    assert_eq!(found(CommandQuery { state: Some("verified".to_owned()), ..none() }).await, [3, 1]);
    assert_eq!(found(CommandQuery { asked_by: Some("wang".to_owned()), before: Some(3), ..none() }).await, [2]);
    assert_eq!(found(CommandQuery { batch: Some(2), ..none() }).await, [3, 2]);
    let from = Some(1_795_424_400_002);
    let to = Some(1_795_424_400_003);
    assert_eq!(found(CommandQuery { from, to, ..none() }).await, [2]);
    let first = reader.commands(&CommandQuery { ids: Some(vec![1]), limit: 1, ..none() }).await.unwrap();
    assert_eq!(first, [StoredCommand { command: rows[0].clone(), meter: "m1".to_owned() }]);
}
