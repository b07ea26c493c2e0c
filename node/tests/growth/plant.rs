//! One node with its built-in database, a meter that is read every two seconds, and an issued billing run.

use std::path::Path;

use mysql_async::prelude::Queryable as _;
use mysql_async::{Conn, OptsBuilder, Row};

use crate::billing::office::{Clerk, NOVEMBER};
use crate::field;
use crate::harness::{Node, cluster, eventually};

/// Rows that are hard to carry, in an old partition; a number that was given and deleted; a user's own column, table and views.
const ODDITIES: &str = r#"
    INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, energy_joule, quality, attempts, identity, raw, extra)
    VALUES (18446744073709551615, '2026-01-01 00:00:00.001', 2, '2026-01-01', 1, 1, 1, -9223372036854775808, 0, 1, 'it''s \\ 热😀',
        x'00275C0A0D1AFF', '{"zz":1,"a":"é\\"","quantity_99":-9007199254740993}');
    INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, quality, attempts, identity, raw)
    SELECT 999, '2026-01-02' + INTERVAL seq SECOND, 2, '2026-01-02', 1, 1, 1, 0, 1, '', REPEAT(UNHEX(MD5(seq)), 40) FROM seq_1_to_800;
    ALTER TABLE tariff_entry AUTO_INCREMENT = 41;
    ALTER TABLE outdoor_day ADD COLUMN note VARCHAR(20) NULL;
    INSERT INTO outdoor_day VALUES ('2025-11-01', 5000, '2025-11-02', 'fog');
    CREATE TABLE like_the_archivers LIKE reading;
    ALTER TABLE like_the_archivers REMOVE PARTITIONING;
    INSERT INTO like_the_archivers SELECT * FROM reading WHERE extra IS NOT NULL;
    CREATE VIEW own_b AS SELECT note FROM outdoor_day;
    CREATE VIEW own_a AS SELECT note FROM own_b"#;

pub struct Plant {
    pub admin: Clerk,
    pub node: Node,
}

impl Plant {
    /// `more` are further sections of settings.
    pub async fn start(dir: &Path, more: &str) -> Self {
        let node = cluster(dir, 1, &format!("[mysql]\nbuiltin = true\n{more}")).await.remove(0);
        let plant = Self { admin: Clerk::admin(dir, &node), node };
        let (admin, database) = (&plant.admin, plant.database());
        admin.run("calendar set --zone UTC --yes");
        admin.write("lines.csv", &format!("name,endpoint,baud\ncellar,tcp://127.0.0.1:{},9600\n", field::serve([1])));
        admin.run("line import lines.csv");
        let header = "name,line,dialect,address,schedule,building,household,labels";
        admin.write("meters.csv", &format!("{header}\nflat,cellar,mbus,1,every 2s,1,101,wing=east\n"));
        admin.run("meter import meters.csv");
        database.until("SELECT COUNT(*) FROM reading_latest_kwh").await;
        admin.run("tariff set standard --from 2025-01-01 --currency EUR --heat-price 0.12");
        admin.run("household set building=1 household=101 --account A-1 --name Ada --area 90");
        admin.run("reading enter flat 100 --time 2025-11-01 --reason card");
        admin.run("reading enter flat 500 --time 2025-12-01 --reason card");
        admin.run(&format!("billing draft {NOVEMBER}"));
        admin.run("billing issue 1 --yes");
        database.sql(ODDITIES).await;
        plant
    }

    pub fn database(&self) -> Database {
        Database::builtin(&self.node.data_dir)
    }
}

/// As its administrator sees it.
pub struct Database(OptsBuilder);

impl Database {
    pub fn builtin(data_dir: &Path) -> Self {
        let socket = data_dir.join("database/mariadb.sock").display().to_string();
        Self(OptsBuilder::default().socket(Some(socket)).user(Some("root")).db_name(Some("hearth")))
    }

    pub fn at(url: &str) -> Self {
        Self(OptsBuilder::from_opts(url).prefer_socket(false))
    }

    pub async fn try_sql(&self, sql: &str) -> Result<Vec<String>, mysql_async::Error> {
        let mut conn = Conn::new(self.0.clone()).await?;
        let rows: Vec<Row> = conn.query(sql).await?;
        // Reads the results of further statements, and their errors.
        conn.ping().await?;
        let text = |row: Row| row.unwrap().iter().map(|value| value.as_sql(true)).collect::<Vec<_>>().join(" ");
        Ok(rows.into_iter().map(text).collect())
    }

    /// Each row as SQL literals.
    pub async fn sql(&self, sql: &str) -> Vec<String> {
        self.try_sql(sql).await.expect(sql)
    }

    /// Waits until `sql` answers 1.
    pub async fn until(&self, sql: &str) {
        eventually(sql, async || (self.try_sql(sql).await.ok()? == ["'1'"]).then_some(())).await;
    }

    /// Meter and slot of all.
    pub async fn readings(&self) -> Vec<String> {
        self.sql("SELECT meter_id, slot FROM reading WHERE meter_id = 1").await
    }

    pub async fn has_readings(&self, readings: &[String]) -> bool {
        let own = self.readings().await;
        !readings.is_empty() && readings.iter().all(|reading| own.contains(reading))
    }

    /// What a running node does not change, from all kinds of tables. Every view has to work.
    pub async fn contents(&self) -> Vec<String> {
        let schema = "table_schema = DATABASE()";
        let views = format!("SELECT table_name FROM information_schema.views WHERE {schema}");
        for view in self.sql(&views).await {
            self.sql(&format!("SELECT COUNT(*) FROM {}", view.trim_matches('\''))).await;
        }
        let queries = [
            &views,
            &format!(
                "SELECT table_name, partition_name FROM information_schema.partitions \
                 WHERE {schema} AND table_name NOT IN ({views})"
            ),
            "SELECT meter_id, slot, energy_joule, HEX(identity), MD5(raw), JSON_VALUE(extra, '$.quantity_99'), \
             HEX(JSON_VALUE(extra, '$.a')) FROM reading WHERE meter_id > 1",
            "SELECT * FROM hearth_migration",
            "SELECT LEFT(cluster, 32), name, since FROM database_owner",
            "SELECT meter, line, household FROM meter_place",
            "SELECT edit_id, kind, value, author, entered_at FROM billing_edit",
            "SELECT * FROM tariff_entry",
            "SELECT * FROM household_entry",
            "SELECT * FROM billing_run",
            "SELECT * FROM billing_row",
            "SELECT * FROM billing_statement",
            "SELECT * FROM own_a",
            "SELECT * FROM like_the_archivers",
        ];
        let mut contents = Vec::new();
        for query in queries {
            let mut rows = self.sql(query).await;
            assert!(!rows.is_empty(), "{query}");
            rows.sort();
            contents.append(&mut rows);
        }
        contents
    }
}

/// Names the first rows that differ, in place of thousands.
#[track_caller]
pub fn assert_same(found: &[String], expected: &[String]) {
    let only = |one: &[String], other: &[String]| {
        one.iter().filter(|row| !other.contains(row)).take(5).cloned().collect::<Vec<_>>()
    };
    assert!(found == expected, "missing: {:?}\nsurplus: {:?}", only(expected, found), only(found, expected));
}
