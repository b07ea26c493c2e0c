//! A month moves to the archive, and nothing that people take out of hearth changes.

use std::os::unix::fs::MetadataExt as _;
use std::path::Path;
use std::process::{Child, Command, Stdio};

use jiff::ToSpan as _;

use super::office::{NOVEMBER, Office, Reading, daily, reading};
use crate::harness::{complaint, eventually, free_port, run};

pub(super) const ARCHIVE: &str = "[archive]\nevery = '200ms'\nverify_every = '1s'\n";
const TOOLS: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../.tools/s3/bin");
const SECRET: &str = "a secret/with+signs";

/// With partitions for the last months of 2025.
pub(super) async fn with_old_days(settings: &str) -> Option<Office> {
    let office = Office::open_with(&["good,Elm,1,1,", "jump,Elm,1,2,"].map(str::to_owned), settings).await?;
    let partition = |day: jiff::civil::Date| {
        format!("PARTITION {} VALUES LESS THAN ('{}'), ", day.strftime("p%Y%m%d"), day + 1.day())
    };
    let days: String = jiff::civil::date(2025, 11, 1).series(15.days()).take(4).map(partition).collect();
    let rest = "PARTITION p_future VALUES LESS THAN (MAXVALUE)";
    office.sql(&format!("ALTER TABLE reading PARTITION BY RANGE COLUMNS (slot) ({days}{rest})"));
    Some(office)
}

/// Archives November, with a kill of the node when its first file is begun. `obstacle` is a file that keeps the archive from being
/// written until the status has said so.
async fn archive_november(place: &str, obstacle: Option<&Path>) -> Option<Office> {
    let passphrase = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/billing/passphrase.txt");
    let backups = format!("[backup]\nevery = '4s'\nkeep = 2\npassphrase_file = {passphrase:?}\n");
    let mut office = with_old_days(&format!("{backups}{ARCHIVE}backups = true\n{place}")).await?;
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
        office.problem("archive-failing").await;
        assert_eq!(answers(&office), before);
        std::fs::remove_file(obstacle).expect("it is removed");
        office.until_gone("archive-failing").await;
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
    let is_private = |file: &std::fs::DirEntry| {
        file.metadata().is_ok_and(|file| file.mode() & 0o777 == 0o600)
            && std::fs::read(file.path()).is_ok_and(|bytes| bytes.starts_with(b"age-"))
    };
    let all_private =
        || std::fs::read_dir(dir.path().join("backups")).expect("a folder").flatten().all(|file| is_private(&file));
    eventually("the backups are encrypted and private", async || all_private().then_some(())).await;
}

#[tokio::test]
async fn a_full_disk_is_foretold_and_a_cluster_without_its_archive_is_named_and_deletes_nothing() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let archive = format!("{ARCHIVE}url = {:?}\n", dir.path());
    let Some(mut office) = with_old_days(&archive).await else { return };
    office.store(&[("good", daily(-15..=45, |day| 3_000 + 20 * day))]);
    office.roll_up().await;
    office.until("SELECT SUM(readings * is_verified) = 61 FROM archive_file").await;
    office.until("SELECT COUNT(*) = 0 FROM information_schema.tables WHERE table_name = 'reading_archiving'").await;

    office.admin.run("config set archive.url= mysql.disk_size=1KiB mysql.retention=30days --yes");
    office.problem("archive-not-set").await;
    office.node.stop();
    office.store(&[("jump", daily(0..=40, |day| day))]);
    office.sql("ANALYZE TABLE reading");
    office.node.start();
    assert!(office.problem("archive-not-set").await.contains("archive.url is not set"));
    assert!(office.problem("database-disk-fills").await.contains("is full within a day"));
    let doctor = office.on_its_machine("doctor").expect_err("it finds a problem");
    assert!(doctor.contains("its disk is full in 0 days") && doctor.contains("archive.url"), "{doctor}");
    office.admin.is_refused("database approve-deletion --yes", "no deletion waits");
    assert_eq!(office.sql("SELECT COUNT(*) FROM reading"), "41");
}

#[tokio::test]
async fn archived_days_outlast_an_empty_mount_point_and_an_older_dump_and_a_damaged_file_is_named() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let [folder, share] = ["archive", "share"].map(|name| dir.path().join(name));
    std::fs::create_dir(&folder).expect("it is made");
    let Some(office) = with_old_days(&format!("compare_every = '500ms'\n{ARCHIVE}url = {folder:?}\n")).await else {
        return;
    };
    let dump = office.dump("empty.dump");
    eventually("the archive is marked", async || folder.join("hearth-cluster").exists().then_some(())).await;
    office.store(&[("good", daily(-15..=45, |day| 3_000 + 20 * day))]);
    let answers = || {
        office.admin.run(&format!("reading export readings.csv {NOVEMBER} --force"));
        let billed =
            office.admin.list(&format!("report bill {NOVEMBER} --for name=good"), "rows", "used_in_unit status");
        (office.admin.read("readings.csv").lines().count(), billed)
    };
    let whole = (31, vec!["600|measured".to_owned()]);
    let archived = "SELECT (SELECT COUNT(*) FROM reading) = 0 AND MIN(is_verified) FROM archive_file";

    std::fs::rename(&folder, &share).and_then(|()| std::fs::create_dir(&folder)).expect("it is unmounted");
    office.roll_up().await;
    eventually("the status names the mark", async || {
        office.problem("archive-failing").await.contains("hearth-cluster").then_some(())
    })
    .await;
    assert_eq!(
        (std::fs::read_dir(&folder).expect("a folder").count(), office.sql("SELECT COUNT(*) FROM reading")),
        (0, "61".to_owned())
    );
    std::fs::rename(&share, &folder).expect("it is mounted");
    office.until(&archived.replace("MIN(is_verified)", "SUM(readings * is_verified) = 61")).await;

    office.roll_back(&dump).await;
    office.problem("database-rolled-back").await;
    assert_eq!(answers(), whole);
    office.roll_up().await;
    office.until(archived).await;
    assert_eq!(answers(), whole);
    assert!(office.on_its_machine("archive verify").is_ok_and(|text| text.contains("0 missing or damaged")));

    let path = office.sql("SELECT MIN(path) FROM archive_file WHERE day = '2025-11-10'");
    let sound = std::fs::read(folder.join(&path)).expect("it is there");
    let mut bytes = sound.clone();
    bytes[40] ^= 1;
    std::fs::write(folder.join(&path), bytes).expect("it is written");
    assert!(office.problem("archive-damaged").await.contains(&format!("{path} is damaged")));
    assert!(office.on_its_machine("archive verify").is_err_and(|text| text.contains(&path)));
    std::fs::remove_file(folder.join(&path)).expect("it is there");
    assert!(office.on_its_machine("doctor").is_err_and(|text| text.contains(&format!("{path} is missing"))));
    office.on_its_machine("archive verify --accept-loss --yes").expect("it is given up");
    office.until_gone("archive-damaged").await;
    assert_eq!(answers(), whole, "the day was archived twice");

    // A day is deleted as the manual says, and comes back with its files.
    let (day, aside) = (folder.join("readings/day=2025-11-10"), dir.path().join("aside"));
    std::fs::rename(&day, &aside).expect("it is there");
    let asked = office.on_its_machine("archive verify --accept-loss").expect_err("it asks first");
    assert!(asked.contains("of 2025-11-10 would be given up"), "{asked}");
    office.on_its_machine("archive verify --accept-loss --yes").expect("it is given up");
    office.problem("data-missing").await;
    office.admin.run("database accept-loss --yes");
    assert_eq!(answers().0, whole.0 - 1);
    std::fs::rename(&aside, &day).and_then(|()| std::fs::write(folder.join(&path), sound)).expect("they are back");
    office.until("SELECT MAX(is_verified) = 1 FROM archive_file").await;
    assert_eq!(answers(), whole);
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
