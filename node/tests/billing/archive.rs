//! A month moves to the archive, and nothing that people take out of hearth changes.

use std::path::Path;
use std::process::{Child, Command, Stdio};

use jiff::ToSpan as _;

use super::office::{NOVEMBER, Office, Reading, daily, reading};
use crate::harness::{complaint, eventually, free_port, run};

const SETTINGS: &str = "[backup]\nevery = \"1s\"\nkeep = 2\n[archive]\nevery = \"200ms\"\nbackups = true\n";
const TOOLS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../.tools/s3/bin");
const SECRET: &str = "a secret/with+signs";

/// Archives November, with a kill of the node when its first file is begun. `obstacle` is a file that keeps the archive from being
/// written until the status has said so.
async fn archive_november(place: &str, obstacle: Option<&Path>) -> Option<Office> {
    let meters = ["good,Elm,1,1,", "jump,Elm,1,2,"].map(str::to_owned);
    let mut office = Office::open_with(&meters, &format!("{SETTINGS}{place}")).await?;
    let partition = |day: jiff::civil::Date| {
        format!("PARTITION {} VALUES LESS THAN ('{}'), ", day.strftime("p%Y%m%d"), day + 1.day())
    };
    let days: String = jiff::civil::date(2025, 11, 1).series(15.days()).take(4).map(partition).collect();
    let rest = "PARTITION p_future VALUES LESS THAN (MAXVALUE)";
    office.sql(&format!("ALTER TABLE reading PARTITION BY RANGE COLUMNS (slot) ({days}{rest})"));
    let jumping = |day| 3_000 + 20 * day + if day > 12 { 800_000 } else { 0 };
    office.store(&[("good", daily(-15..=45, |day| 3_000 + 20 * day)), ("jump", daily(-15..=45, jumping))]);
    let answers = |office: &Office| {
        office.admin.run(&format!("reading export readings.csv {NOVEMBER} --force"));
        let explained = office.admin.run(&format!("billing explain jump {NOVEMBER}"));
        let listed = office.admin.run("reading list good --from 2025-11-20 --to 2025-11-27");
        // An export is in the order of the partitions, and these hold many days each.
        let exported = office.admin.read("readings.csv");
        let mut rows: Vec<_> = exported.lines().collect();
        rows.sort_unstable();
        [rows.join("\n"), explained, listed]
    };
    let before = answers(&office);
    assert!(before[1].contains(&Reading::telegram(reading(13, jumping(13)))), "{}", before[1]);
    assert_eq!(before.each_ref().map(|text| text.lines().count() > 5), [true; 3], "{before:?}");

    office.roll_up().await;
    if let Some(obstacle) = obstacle {
        until_failing_is(&office, true).await;
        assert_eq!(answers(&office), before);
        std::fs::remove_file(obstacle).expect("it is removed");
        until_failing_is(&office, false).await;
    }
    office.until("SELECT COUNT(*) > 0 FROM archive_file").await;
    office.node.kill();
    office.node.start();
    office.until("SELECT SUM(readings) = 122 AND MIN(is_verified) FROM archive_file").await;
    assert_eq!(office.sql("SELECT COUNT(*) FROM reading"), "0");
    office.until_writing().await;
    assert_eq!(answers(&office), before);
    let doctor = run(&["doctor", "--config", office.node.config.to_str()?]);
    let said = String::from_utf8_lossy(&doctor.stdout);
    assert!(said.contains("can be written, read and listed") && said.contains("growth"), "{said}");
    Some(office)
}

async fn until_failing_is(office: &Office, expected: bool) {
    let is_failing = || office.admin.json("status")["problems"].to_string().contains("archive-failing");
    eventually("the status tells how the archive is", || async { (is_failing() == expected).then_some(()) }).await;
}

/// Waits until the archive has had a backup that it has deleted since.
async fn until_backups_rotate(folder: &Path) {
    let names = || std::fs::read_dir(folder).into_iter().flatten().flatten().map(|file| file.file_name());
    let is_backup = |name: &std::ffi::OsString| name.to_string_lossy().ends_with(".backup");
    let first = eventually("a backup is in the archive", || async { names().find(is_backup) }).await;
    let has_rotated = || names().all(|name| name != first) && names().filter(is_backup).count() == 2;
    eventually("two newer ones have taken its place", || async { has_rotated().then_some(()) }).await;
}

#[tokio::test]
async fn exports_and_evidence_are_the_same_from_a_folder_that_fails_at_first() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (place, obstacle) = (format!("url = \"{}\"\n", dir.path().display()), dir.path().join("readings"));
    std::fs::write(&obstacle, "").expect("it is written");
    let Some(_office) = archive_november(&place, Some(&obstacle)).await else { return };
    until_backups_rotate(&dir.path().join("backups")).await;
}

/// An S3 server on loopback, with the bucket `heating`.
struct Minio(Child);

impl Drop for Minio {
    fn drop(&mut self) {
        let _ = self.0.kill().and_then(|()| self.0.wait());
    }
}

#[tokio::test]
#[ignore = "needs MinIO: make test-s3"]
async fn exports_and_evidence_are_the_same_from_s3() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (address, data, secret) =
        (format!("127.0.0.1:{}", free_port()), dir.path().join("data"), dir.path().join("secret"));
    std::fs::create_dir_all(data.join("heating")).expect("a bucket");
    std::fs::write(&secret, format!("{SECRET}\n")).expect("it is written");
    let mut minio = Command::new(Path::new(TOOLS).join("minio"));
    minio.args(["server", "--quiet", "--address", &address]).arg(&data).env("HOME", dir.path()).stdout(Stdio::null());
    minio.envs([
        ("MINIO_ROOT_USER", "hearth"),
        ("MINIO_ROOT_PASSWORD", SECRET),
        ("MINIO_UPDATE", "off"),
        ("MINIO_BROWSER", "off"),
    ]);
    let _minio = Minio(minio.spawn().expect("MinIO starts: make needs-s3"));
    let place = format!(
        "url = \"s3://heating/hearth\"\nendpoint = \"http://{address}\"\naccess_key_id = \"hearth\"\nsecret_key_file = \"{}\"\n",
        secret.display()
    );
    let _office = archive_november(&place, None).await.expect("a database");
    // MinIO keeps each object as a folder of its name.
    until_backups_rotate(&data.join("heating/hearth/backups")).await;
}

#[tokio::test]
#[ignore = "needs DuckDB: make test-s3"]
async fn duckdb_runs_the_query_of_the_manual() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let _office = archive_november(&format!("url = \"{}\"\n", dir.path().display()), None).await.expect("a database");
    let page =
        std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/operate/archive.md")).expect("the page");
    let query = page.split("```sql").nth(1).and_then(|rest| rest.split("```").next()).expect("a query");
    let query = query.replace("/srv/hearth-archive", dir.path().to_str().expect("UTF-8"));
    let answer =
        Command::new(Path::new(TOOLS).join("duckdb")).args(["-csv", "-c", &query]).output().expect("DuckDB runs");
    let (first, last) = (reading(1, 3_020).telegram().to_uppercase(), "3600.0");
    let said = String::from_utf8_lossy(&answer.stdout);
    assert!(said.contains(&format!("good,30,{last},{first}")), "{said}{}", complaint(&answer));
}
