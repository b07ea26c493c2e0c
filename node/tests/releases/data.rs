//! Three nodes start on the data directories, spools, database and configuration files of a release.

use std::collections::BTreeSet;
use std::fs::{self, File};
use std::net::TcpListener;

use serde_json::{Value, json};

use super::fixture::{FORMAT_1, Fixture, RELEASES};
use crate::harness::{Node, eventually};
use crate::server::{Kind, Server};

/// The logs name these ports of 127.0.0.1: three of nodes, one of a line, three for units.
const PORTS: [u16; 7] = [19_741, 19_742, 19_743, 19_750, 19_751, 19_752, 19_753];
const DATABASE: &str = "mysql://root@127.0.0.1:19740/hearth";
/// The files of release 0.1.0 end with this line, which CHANGELOG.md says to remove.
const REMOVED_SETTING: &str = "pulls_ahead = 10\n";
const COLUMNS: &str =
    "SELECT table_name, column_name, column_type FROM information_schema.columns WHERE table_schema = 'hearth'";
/// Internal tables that a migration has dropped.
const DROPPED: [&str; 13] = [
    "flagged_slot",
    "heat_label_day",
    "heat_label_sum",
    "heat_name_day",
    "heat_name_part",
    "open_total",
    "recent_day",
    "recent_hour",
    "recent_miss",
    "recent_sum",
    "slot_group",
    "slot_sum",
    "summed_duty",
];
/// Fields of answers that tell of the running cluster or the present time. They only have to be there.
const LIVE: &[&str] =
    &["condition", "epoch", "load_permille", "node", "phase", "since", "to", "why", "why_code", "why_parameters"];

#[tokio::test(flavor = "multi_thread")]
async fn what_a_release_stored_opens_whole() {
    for release in RELEASES {
        let mut site = Site::of(release);
        site.start();
        site.assert_whole().await;
        site.assert_metrics_kept().await;
        site.fixture.succeeds("login li --password-file password");
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn old_data_is_at_the_present_level_by_the_first_answer_although_a_member_stays_away() {
    let mut site = Site::of("d6fe9fb");
    site.start_first(2);
    site.answer("meter list").await;
    let status: Value = serde_json::from_slice(&site.fixture.run("status -o json").stdout).expect("JSON");
    assert_eq!(status["feature_level"], plant_state::level::FeatureLevel::NEWEST.0);
}

#[tokio::test(flavor = "multi_thread")]
async fn format_1_is_named_as_old_and_opens_whole_after_its_conversion() {
    let mut site = Site::of(FORMAT_1);
    let old = &site.fixture;
    fs::write(old.path("stale.toml"), old.text("n1.toml") + REMOVED_SETTING).expect("written");
    old.fails("convert --config stale.toml", "unknown field `pulls_ahead`");
    for command in ["serve", "init", "doctor", "join --peer 127.0.0.1:19742 --token none"] {
        old.fails(&format!("{command} --config n1.toml"), "hearth convert");
    }
    old.fails("convert --config n1.toml", "--new-keys");
    site.sql("UPDATE ledger_horizon SET cluster = REVERSE(cluster)");
    old.fails("convert --config n1.toml --new-keys keys", "correct mysql.endpoints");
    site.sql("UPDATE ledger_horizon SET cluster = REVERSE(cluster)");

    // Node 1 is behind the others, and cannot be the first to lead.
    old.succeeds("convert --config n1.toml --new-keys keys");
    assert!(old.succeeds("convert --config n1.toml --new-keys keys").contains("n1 needs no conversion"));
    old.fails("convert --config n2.toml --new-keys other", "--keys FILE");
    old.fails("convert --config n2.toml --keys n1.toml", "not a file that --new-keys wrote");
    old.succeeds("convert --config n2.toml --keys keys");
    old.succeeds("convert --config n3.toml --keys keys");
    site.start();
    site.assert_whole().await;

    assert!(site.nodes[0].request("GET", "/metrics", "", "").await.starts_with("HTTP/1.1 401"));
    assert!(site.answer("node list -o wide").await.contains("127.0.0.1:19743"));
    let labelled = site.answer("meter list --for station=S1,building=7").await;
    assert!(labelled.contains("by-line") && !labelled.contains("by-policy"), "{labelled}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_meets_a_database_of_format_1_names_the_command_and_goes_on_after_it() {
    let mut site = Site::of(FORMAT_1);
    for (n, keys) in [(1, "--new-keys"), (2, "--keys"), (3, "--keys")] {
        let without = site.fixture.text(&format!("n{n}.toml")).replace("endpoints", "#");
        fs::write(site.fixture.path("without.toml"), without).expect("written");
        site.fixture.succeeds(&format!("convert --config without.toml {keys} keys"));
    }
    site.fixture.fails("doctor --config n1.toml", "hearth convert");
    site.start();
    let is_named = || String::from_utf8_lossy(&site.fixture.run("status").stdout).contains("hearth convert");
    eventually("the status names the command", async || is_named().then_some(())).await;
    site.fixture.succeeds("convert --config n2.toml");
    site.assert_whole().await;
}

#[test]
fn a_database_of_format_1_alone_is_enough_to_recover_its_meters() {
    let site = Site::of(FORMAT_1);
    fs::remove_dir_all(site.fixture.path("n1")).expect("removed");
    site.fixture.succeeds("convert --config n1.toml --database-only");
    assert!(site.fixture.succeeds("recover --config n1.toml --from-database --yes").contains("12 meters"));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_automatic_backups_of_releases_0_2_and_0_3_are_restored_and_assume_that_life_went_on() {
    for release in ["efceca59", "7681cb03"] {
        restore_automatic_backup(Site::of(release)).await;
    }
}

async fn restore_automatic_backup(mut site: Site) {
    let backups = site.fixture.path("n1/backups").read_dir().expect("its backups").flatten();
    fs::rename(backups.last().expect("a backup").path(), site.fixture.path("old.backup")).expect("moved");
    fs::remove_dir_all(site.fixture.path("n1")).expect("removed");
    site.fixture.succeeds("backup restore old.backup --config n1.toml --yes");
    site.start_first(1);
    let has_meters = async || site.answer("meter list -o csv").await.lines().count() > 10;
    eventually("the meters are adopted", async || has_meters().await.then_some(())).await;
    let is_told = || String::from_utf8_lossy(&site.fixture.run("status -o json").stdout).contains("cluster-restored");
    eventually("the status tells of the restore", async || is_told().then_some(())).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_dumps_journals_and_backups_of_releases_0_4_and_0_5_are_restored() {
    for release in ["f77a23fc", "592e1062"] {
        restore_dump_and_backup(Site::of(release)).await;
    }
}

async fn restore_dump_and_backup(mut site: Site) {
    let restore_dump = "database restore plant.dump --config n1.toml --yes";
    site.fixture.succeeds(restore_dump);
    let tariffs = "SELECT DISTINCT name FROM tariff_entry";
    assert_eq!(site.sql(tariffs), "");
    site.start();
    eventually("the journal puts the tariff back", async || (site.sql(tariffs) == "late\n").then_some(())).await;
    site.assert_whole().await;

    site.nodes.drain(..).for_each(|mut node| node.kill());
    site.fixture.succeeds(restore_dump);
    fs::remove_dir_all(site.fixture.path("n1")).expect("removed");
    site.fixture.succeeds("backup restore plant.backup --config n1.toml --yes");
    site.start_first(1);
    let names = |list: &str| -> Vec<Value> {
        let list: Value = serde_json::from_str(list).expect("JSON");
        list["meters"].as_array().expect("a list").iter().map(|meter| json!([meter["id"], meter["name"]])).collect()
    };
    assert_eq!(names(&site.answer("meter list -o json").await), names(&site.fixture.text("answers/meter list.json")));
    site.answer("reading export - --format csv --from 2020-01-01").await;
    site.answer("database acknowledge restore").await;
}

struct Site {
    nodes: Vec<Node>,
    server: Server,
    fixture: Fixture,
    columns: BTreeSet<String>,
    /// Locked: one test at a time has [`PORTS`], in whichever process it runs.
    _turn: File,
}

impl Site {
    fn of(release: &'static str) -> Self {
        let fixture = Fixture::of(release);
        let server = Server::start(&fixture.path("database")).expect("MariaDB is installed");
        if Kind::chosen() == Kind::MySql {
            // MariaDB has dumped its JSON columns as checked text. On MySQL the migrations made them JSON.
            let as_json = |line: &str| match line.split_once(" CHECK (json_valid(") {
                Some((column, _)) => column.replacen("longtext", "json", 1) + ",\n",
                None => format!("{line}\n"),
            };
            fs::write(fixture.path("dump.sql"), fixture.text("dump.sql").lines().map(as_json).collect::<String>())
                .expect("written");
        }
        server.sql(&format!("source {}", fixture.path("dump.sql").display())).expect("the dump is loaded");
        for name in ["n1.toml", "n2.toml", "n3.toml"] {
            let settings = fixture.text(name).replace(DATABASE, &server.url()).replace(REMOVED_SETTING, "");
            fs::write(fixture.path(name), settings).expect("written");
        }
        let stored = server.sql("SELECT slot FROM reading").expect("readings").lines().count();
        assert!(stored > 0 && stored + 3 < fixture.text("readings.csv").lines().count(), "the rest is in the spools");
        let mut columns = lines(&server.sql(COLUMNS).expect("columns"));
        columns.retain(|column| column.split_once('\t').is_none_or(|(table, _)| !DROPPED.contains(&table)));
        let lock = "/tmp/hearth-release-tests.lock";
        let turn = File::open(lock).or_else(|_| File::create(lock)).expect(lock);
        turn.lock().expect(lock);
        for port in PORTS {
            assert!(TcpListener::bind(("127.0.0.1", port)).is_ok(), "port {port} is in use, and the fixture needs it");
        }
        Self { nodes: Vec::new(), server, fixture, columns, _turn: turn }
    }

    fn start(&mut self) {
        self.start_first(3);
    }

    fn start_first(&mut self, nodes: usize) {
        for (name, port) in ["n1", "n2", "n3"].into_iter().zip(PORTS).take(nodes) {
            // The harness keeps the log, and ends the process.
            let mut node = Node::new(&self.fixture.path("logs"), name, "");
            (node.port, node.data_dir) = (port, self.fixture.path(name));
            node.spawn(&mut self.fixture.hearth(&format!("serve --config {name}.toml")));
            self.nodes.push(node);
        }
    }

    fn sql(&self, statement: &str) -> String {
        self.server.sql(statement).expect(statement)
    }

    async fn answer(&self, args: &str) -> String {
        let output = eventually(args, async || Some(self.fixture.run(args)).filter(|output| output.status.success()));
        String::from_utf8(output.await.stdout).expect("UTF-8")
    }

    async fn assert_whole(&self) {
        let fixture = &self.fixture;
        let readings = fixture.text("readings.csv");
        let is_drained = || self.sql("SELECT slot FROM reading").lines().count() + 1 == readings.lines().count();
        eventually("the spools are written to the database", async || is_drained().then_some(())).await;
        let exported = self.answer("reading export - --format csv --from 2020-01-01 --to 2100-01-01").await;
        fixture.assert_kept("readings", &cells(&readings), &cells(&exported));
        fixture.assert_kept("columns", &self.columns, &lines(&self.sql(COLUMNS)));
        for (file, then) in fixture.files("answers") {
            let (args, format) = file.rsplit_once('.').expect("an extension");
            if format == "csv" {
                fixture.assert_kept(&file, &headings(&then), &headings(&self.answer(&format!("{args} -o csv")).await));
                continue;
            }
            for node in &self.nodes {
                let now = self.answer(&format!("{args} -o json --at {}", node.address())).await;
                fixture.assert_kept(&file, &values(&then), &values(&now));
            }
        }
        self.answer("user set newcomer --role viewer").await;
        let status = String::from_utf8(fixture.run("status -o json").stdout).expect("UTF-8");
        assert!(!status.contains("spool-damaged") && !status.contains("spool-lost"), "an upgrade is no loss: {status}");
    }

    async fn assert_metrics_kept(&self) {
        let token = format!(
            "Authorization: Bearer {}\r\n",
            self.answer("token create --for admin --name metrics").await.trim()
        );
        let then = lines(&self.fixture.text("metrics.txt"));
        let mut now = BTreeSet::new();
        for node in &self.nodes {
            let page =
                async || Some(node.request("GET", "/metrics", &token, "").await).filter(|page| page.contains("# TYPE"));
            now.extend(lines(&eventually("metrics", page).await));
        }
        self.fixture.assert_kept("metrics", &then, &now);
    }
}

fn lines(text: &str) -> BTreeSet<String> {
    text.lines().map(str::to_owned).collect()
}

fn headings(csv: &str) -> BTreeSet<String> {
    // Which parameters have a column depends on the rows.
    let is_fixed = |heading: &&str| !heading.contains("parameters");
    csv::Reader::from_reader(csv.as_bytes())
        .headers()
        .expect("CSV")
        .iter()
        .filter(is_fixed)
        .map(str::to_owned)
        .collect()
}

fn cells(csv: &str) -> BTreeSet<String> {
    let mut reader = csv::Reader::from_reader(csv.as_bytes());
    let rows = reader.deserialize::<std::collections::BTreeMap<String, String>>().enumerate();
    let cells = rows.flat_map(|(n, row)| row.expect("CSV").into_iter().map(move |cell| (n, cell)));
    cells.map(|(n, (heading, cell))| format!("row {n}: {heading} = {cell}")).collect()
}

/// Each value under its path. An item of a list is known by its id or name, where it has one.
fn values(json: &str) -> BTreeSet<String> {
    fn walk(path: &str, value: &Value) -> Vec<String> {
        let field = |(key, value): (&String, _)| {
            walk(&format!("{path}.{key}"), if LIVE.contains(&key.as_str()) { &Value::Null } else { value })
        };
        let item = |item: &Value| walk(&format!("{path}[{}]", item.get("id").unwrap_or(&item["name"])), item);
        match value {
            Value::Object(fields) => fields.iter().flat_map(field).collect(),
            Value::Array(items) => items.iter().flat_map(item).collect(),
            value => vec![format!("{path} = {value}")],
        }
    }
    walk("", &serde_json::from_str(json).expect("JSON")).into_iter().collect()
}
