//! Issued runs and what people have entered outlast an older dump, by the commands of docs/operate/recovery.md.

use std::io::Write as _;
use std::process::Stdio;

use super::office::{Office, daily, pick};
use crate::harness::complaint;

const MONTH: &str = "--month 2025-11";
const TABLES: &str = "CHECKSUM TABLE billing_edit, imported_reading, household_entry, tariff_entry, cost_entry, outdoor_day, \
                      advance_entry, issuer_entry, account_contact, billing_row, billing_statement, billing_balance";

async fn office() -> Option<Office> {
    let office = Office::open_with(&["flat,Elm,1,1,".to_owned()], "compare_every = '500ms'").await?;
    office.store(&[("flat", daily(-20..=40, |day| 5_000 + 10 * day))]);
    office.admin.run("household set community=Elm,building=1,household=1 --account A");
    office.admin.run("tariff set all --from 2025-10-01 --currency EUR --heat-price 0.1");
    Some(office)
}

#[tokio::test]
async fn an_issued_run_and_every_entry_come_back_after_an_older_dump() {
    let Some(office) = office().await else { return };
    let clerk = &office.admin;
    clerk.run(&format!("billing draft {MONTH}"));
    let dump = office.dump("good.dump");
    clerk.run("tariff set all --from 2025-10-01 --currency EUR --heat-price 0.16");
    clerk.run("household set community=Elm,building=1,household=1 --name 'Ada'");
    clerk.run("account set A --email ada@example.com");
    clerk.run("account advance A --day 2025-11-01 --amount 10 --currency EUR");
    clerk.run("issuer set Works --address 'Mill Lane'");
    clerk.write("past.csv", "meter,time,energy [kWh]\nflat,2025-09-01,4390\n");
    clerk.run("billing import readings past.csv --reason 'the former system'");
    clerk.write("weather.csv", "day,temperature\n2025-11-01,3.5\n");
    clerk.run("billing import weather weather.csv");
    clerk.run("reading enter flat 5155 --time '2025-11-16 12:00' --reason 'on site'");
    clerk.run("billing withdraw 2 --reason 'another flat' --yes");
    clerk.run("billing draft 1");
    clerk.says("billing issue 1 --yes", &["48.00 EUR"]);
    clerk.run(&format!("billing draft {MONTH}"));
    clerk.run("billing discard 2 --yes");
    let (issued, tables) = (clerk.json("billing show 1"), office.sql(TABLES));

    clerk.write("half.dump", "HRTHDUMP");
    assert!(office.on_its_machine("database restore half.dump --yes").is_err_and(|text| text.contains("damaged")));
    assert!(office.on_its_machine("database dump past.csv").is_err_and(|text| text.contains("is no dump")));
    office.sql("CREATE TABLE own (a INT)");
    office.roll_back(&dump).await;
    office.problem("database-rolled-back").await;
    assert_eq!((clerk.json("billing show 1"), office.sql(TABLES)), (issued, tables.clone()));
    assert_eq!(office.sql("SELECT COUNT(*) FROM own; SELECT COUNT(*) FROM meter_place"), "0\n1");
    assert_eq!(pick(&clerk.json(&format!("billing draft {MONTH}")), "id"), "3");
    clerk.is_refused("billing issue 3 --yes", "run 1");

    clerk.run("billing discard 3 --yes");
    office.sql("DELETE FROM billing_statement");
    office.until("SELECT COUNT(*) FROM billing_statement").await;
    assert_eq!(office.sql(TABLES), tables);

    office.until_gone("data-missing").await;
    office.sql("DELETE FROM zz_checkpoint");
    assert!(office.on_its_machine("database dump good.dump").is_err_and(|text| text.contains("left as it was")));
    office.on_its_machine("database restore good.dump --yes").expect("the last good dump is kept");
}

#[tokio::test]
async fn what_cannot_be_put_back_is_named_and_its_days_are_billed_again_only_on_a_persons_word() {
    let Some(office) = office().await else { return };
    let clerk = &office.admin;
    clerk.run(&format!("billing draft {MONTH}"));
    let dump = office.dump("good.dump");
    clerk.run("tariff set all --from 2025-10-01 --currency EUR --heat-price 0.16");
    clerk.run("billing draft 1");
    clerk.run("billing issue 1 --yes");
    std::fs::remove_dir_all(office.node.data_dir.join("journal")).expect("it is there");
    clerk.run("household set community=Elm,building=1,household=1 --name 'Ada'");
    clerk.is_refused("database accept-loss --yes", "no loss to accept");

    office.roll_back(&dump).await;
    assert!(!office.problem("database-rolled-back").await.contains("no loss found"));
    let missing = office.problem("data-missing").await;
    assert!(
        missing.contains("issued run 1 (2025-11-01 to 2025-12-01, 1 statement)") && missing.contains("0.16"),
        "{missing}"
    );
    clerk.says("household list", &["Ada"]);
    for command in [
        &format!("billing draft {MONTH}"),
        &format!("report bill {MONTH}"),
        "tariff remove all --from 2025-10-01 --yes",
    ] {
        clerk.is_refused(command, "issued run 1");
    }

    clerk.is_refused("database accept-loss", "--yes");
    clerk.run("database accept-loss --yes");
    office.node.flush().await;
    assert_eq!(office.sql("SELECT COUNT(*) FROM audit WHERE what LIKE 'accept the loss of the issued run 1 %'"), "1");
    office.until_gone("data-missing").await;
    clerk.is_refused("billing issue 1 --yes --bill-again", "was issued before");
    assert_eq!(pick(&clerk.json(&format!("billing draft {MONTH}")), "id"), "2");
    clerk.is_refused("billing issue 2 --yes", "run 1 was issued for 2025-11-01");
    clerk.says("billing issue 2 --yes --bill-again", &["30.00 EUR"]);

    // The comparison that misses the statement also counts the other rows anew.
    office.sql("DELETE FROM billing_statement WHERE run_id = 2");
    office.until("SELECT COUNT(*) FROM billing_statement WHERE run_id = 2").await;
    office.until_gone("data-missing").await;
    office.sql("DELETE FROM tariff_entry");
    assert!(office.problem("data-missing").await.contains("1 tariff change"));
}

#[tokio::test]
async fn a_plain_dump_is_loaded_at_once_and_slowly_and_leaves_every_view_working() {
    let Some(office) = office().await else { return };
    office.sql("CREATE USER operator@'127.0.0.1'; GRANT ALL ON hearth.* TO operator@'127.0.0.1'");
    let by_tcp = ["--protocol=tcp", "--host=127.0.0.1", &format!("--port={}", office.server.port)];
    // The second may not name hearth as the definer of a view, so its load ends at the first.
    for (user, is_whole) in [("hearth", true), ("operator", false)] {
        // So the dump has the last checkpoint when its load begins.
        office.node.signal("STOP");
        let options =
            ["--single-transaction", "--hex-blob", "--skip-add-locks", "--no-tablespaces", "--user=hearth", "hearth"];
        let dump =
            office.server.client("mariadb-dump", "mysqldump").args(by_tcp).args(options).output().expect("it runs");
        assert!(dump.status.success(), "{}", complaint(&dump));
        let dump = String::from_utf8(dump.stdout).expect("text");
        let (begin, rest) = dump.split_at(dump.find("-- Table structure for table `audit`").expect("the second table"));
        let mut client = office.server.client("mariadb", "mysql");
        let client =
            client.args(by_tcp).args([&format!("--user={user}"), "hearth"]).stdin(Stdio::piped()).stderr(Stdio::null());
        // Times of creation are whole seconds.
        office
            .until("SELECT MAX(create_time) < NOW() FROM information_schema.tables WHERE table_name = 'zz_checkpoint'")
            .await;
        let mut load = client.spawn().expect("it runs");
        let mut input = load.stdin.take().expect("its input");
        input.write_all(format!("{begin}CREATE TABLE begun (a INT);\n").as_bytes()).expect("it reads");
        office.until("SELECT COUNT(*) = 0 FROM begun").await;
        office.node.signal("CONT");
        office.problem("database-held").await;
        // A load that fails reads no further.
        let _ = input.write_all(format!("DROP TABLE begun;\n{rest}").as_bytes());
        drop(input);
        assert_eq!(load.wait().expect("it ends").success(), is_whole);
        office.until_writing().await;
        office.until("SELECT COUNT(*) = 61 FROM reading_kwh WHERE meter = 'flat'").await;
        office.until("SELECT COUNT(*) FROM meter_place").await;
    }
}
