//! Last month's statements and information reach seven homes through a real mail server, whatever fails on the way.

use std::io::{BufRead as _, BufReader};
use std::path::PathBuf;
use std::process::{Child, Command, Stdio};

use jiff::ToSpan as _;
use jiff::civil::Date;
use serde_json::Value;

use super::office::{Clerk, Office, pick};
use crate::harness::{access, complaint, eventually, free_port};

/// The one that Debian's packages are for.
const PYTHON: &str = "/usr/bin/python3";
const PAGES: &str = "https://residents.example";
const NAME: &str = "<b>=?utf-8?q?Ada?= (Müller) \\";
const ACCOUNTS: &str = "Kundennummer;E-Mail;Straße;Hausnummer;PLZ;Ort;Sprache
A;a@example.com;Ulmenweg;3;01234;Ulm;Deutsch
B;nobody@example.com;;;;;
D;later@example.com;;;;;
E;stall@example.com;;;;;
H;spam@example.com;;;;;
F;f@example.com;Far Lane;9;;;
G;g@example.com;;;;;zh
";

pub struct MailServer {
    process: Child,
    folder: PathBuf,
    /// Its own, and that of its token endpoint if it has one.
    ports: Vec<String>,
}

impl MailServer {
    pub fn start(port: u16, folder: PathBuf) -> Self {
        let script = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/billing/mail_server.py");
        let mut command = Command::new(PYTHON);
        command.args(["-B", script, &port.to_string()]).arg(&folder).stdin(Stdio::piped()).stdout(Stdio::piped());
        let mut process = command.spawn().expect("it starts");
        let mut ports = String::new();
        BufReader::new(process.stdout.take().expect("its output")).read_line(&mut ports).expect("it listens");
        Self { process, folder, ports: ports.split_whitespace().map(str::to_owned).collect() }
    }

    pub fn all_messages(&self) -> Vec<Value> {
        let text = std::fs::read_to_string(self.folder.join("messages")).unwrap_or_default();
        text.lines().filter_map(|line| serde_json::from_str(line).ok()).collect()
    }

    /// Those whose Message-ID is of `mailing`.
    pub fn messages(&self, mailing: &str) -> Vec<Value> {
        let messages = self.all_messages().into_iter();
        messages.filter(|message| pick(message, "message-id").starts_with(&format!("<{mailing}."))).collect()
    }

    /// The field of each message to `user`.
    pub fn got(&self, mailing: &str, user: &str, field: &str) -> Vec<String> {
        let is_his = |message: &&Value| pick(message, "recipients") == format!("{user}@example.com");
        self.messages(mailing).iter().filter(is_his).map(|message| pick(message, field).replace('\r', "")).collect()
    }
}

impl Drop for MailServer {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// As another program reads it, with single spaces.
pub fn pdf_text(clerk: &Clerk, name: &str) -> String {
    let output = Command::new("pdftotext").arg("-layout").arg(clerk.path(name)).arg("-").output().expect("it runs");
    assert!(output.status.success() && output.stderr.is_empty(), "{}", complaint(&output));
    String::from_utf8_lossy(&output.stdout).split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
pub fn has(text: &str, parts: &[&str], lacks: &[&str]) {
    assert_eq!(parts.iter().find(|part| !text.contains(**part)), None, "{text}");
    assert_eq!(lacks.iter().find(|part| text.contains(**part)), None, "{text}");
}

pub async fn until_states(clerk: &Clerk, mailing: &str, expected: &str) {
    let states = || {
        let output = clerk.command(&format!("mail list {mailing} -o json")).output().expect("it runs");
        let listed: Value = serde_json::from_slice(&output.stdout).ok()?;
        Some(Vec::from_iter(listed["messages"].as_array()?.iter().map(|message| pick(message, "state"))).join(" "))
    };
    eventually(expected, async || (states()? == expected).then_some(())).await;
}

/// Flat 1 uses 300 kWh in each month, and every next one 50 more. F leaves flat 7 to G on the 15th.
async fn enter(office: &Office, month: Date) {
    let clerk = &office.admin;
    let readings = (0..=14).flat_map(|nth| {
        (1..=7)
            .map(move |flat| format!("m{flat},{},{}\n", month + (nth - 13).months(), 1_000 + nth * (250 + 50 * flat)))
    });
    let homes = (1..).zip("ABCDEHF".chars()).map(|(flat, account)| format!("Elm,3,{flat},,{account},50\n"));
    let moved = format!("Elm,3,7,{},G,\n", month + 14.days());
    let files = [
        ("readings", format!("meter,day,energy [kWh]\n{}", String::from_iter(readings))),
        ("households", format!("community,building,household,from,account,area\n{}{moved}", String::from_iter(homes))),
        ("accounts", ACCOUNTS.to_owned()),
        ("advances", format!("account,day,amount [EUR]\nA,{month},40\n")),
    ];
    for (kind, text) in files {
        clerk.write("file.csv", &text);
        clerk.run(&format!("billing import {kind} file.csv --reason 'the former system'"));
    }
    clerk.run(&format!("household set community=Elm building=3 household=1 --name '{NAME}'"));
    clerk.run("household set community=Elm building=3 household=7 --name Fiona --area 50");
    clerk.run("tariff set all --from 2020-01-01 --currency EUR --heat-price 0.1 --tax 19");
    clerk.is_refused("account set A --email 'a@example.com, b@example.com'", "one address");
    clerk.is_refused(&format!("account advance G --day {month} --amount 5 --currency EUR"), "a day of its tenancy");
    office.node.flush().await;
}

pub fn require_programs() -> Option<()> {
    let is_there =
        |program: &str, args: &[&str]| Command::new(program).args(args).output().is_ok_and(|it| it.status.success());
    let is_there = is_there(PYTHON, &["-c", "import aiosmtpd"]) && is_there("pdftotext", &["-v"]);
    test_support::skip::require("letters", is_there)
}

pub fn last_month() -> Date {
    let zone = jiff::tz::TimeZoneDatabase::bundled().get("Europe/Berlin").expect("a zone");
    zone.to_datetime(jiff::Timestamp::now()).date().first_of_month() - 1.month()
}

#[tokio::test]
async fn letters_wait_while_the_provider_refuses_the_sender_and_then_go_out_once() {
    let Some(()) = require_programs() else { return };
    let dir = tempfile::tempdir().expect("a scratch directory");
    let write = |name: &str, text: &str| std::fs::write(dir.path().join(name), text).expect("it is written");
    write("secret", "the+new~secret");
    write("ours", "the+old~secret\n");
    let server = MailServer::start(0, dir.path().to_owned());
    let login = format!(
        "server = '127.0.0.1:{}'\nencryption = 'none'\nfrom = 'heat@wärme.example'\nuser = 'heat@example.com'\n\
         token_url = 'http://127.0.0.1:{}/token'\nclient_id = 'hearth'\nclient_secret_file = '{}/ours'",
        server.ports[0],
        server.ports[1],
        dir.path().display()
    );
    // Only the test of the channel sends an alarm.
    let settings = format!(
        "[alarms]\nfailing_after = '0s'\nopen_after = '1h'\n[alarms.email]\n{login}\nto = ['duty@müller.example', 'jörg@example.com']\n\
         [mail]\n{login}\nretry_pause = '100ms'"
    );
    let meters = Vec::from_iter((1..=7).map(|flat| format!("m{flat},Elm,3,{flat},")));
    let Some(office) = Office::open_with(&meters, &settings).await else { return };
    enter(&office, last_month()).await;
    let clerk = &office.admin;
    clerk.write(
        "file.csv",
        "account,email\nC,jörg@example.com\nD,post@müller.example\nE,e@example.com\nH,h@example.com\n",
    );
    clerk.run("billing import accounts file.csv --reason 'new addresses'");
    clerk.run("issuer set 'Elm Heat' --address 'Mill Lane 1'");
    clerk.run(&format!("billing draft --month {}", last_month().strftime("%Y-%m")));
    ["billing issue 1 --yes", "mail send 1 --yes", "mail on"].into_iter().for_each(|line| drop(clerk.run(line)));
    has(&office.problem("mail-not-sent").await, &["AADSTS7000215", "correct mail.client_secret_file"], &["~secret"]);
    clerk.is_refused("alarm test", "correct alarms.email.client_secret_file");

    write("refusal", "2 DATA 554 5.2.0 STOREDRV.Submission.Exception:SubmissionQuotaExceededException");
    clerk.write("renewed", "the+new~secret\n");
    clerk.run("config set mail.client_secret_file=renewed alarms.email.client_secret_file=renewed");
    let problem_says = async |advice: &str| {
        eventually(advice, async || Some(office.problem("mail-not-sent").await).filter(|it| it.contains(advice))).await
    };
    problem_says("quota is used up").await;
    clerk.is_refused("alarm test", "quota is used up");
    write("refusal", "3 RCPT 554 5.7.1 Relay access denied");
    problem_says("does not relay").await;
    write("refusal", "3 DATA 554 no");
    problem_says("one message after another").await;
    assert_eq!(server.messages("1").len(), 3);
    write("refusal", "");
    until_states(clerk, "1", "sent refused refused sent sent sent sent sent").await;
    office.until_gone("mail-not-sent").await;
    clerk.says("mail list 1", &["no such user", "lacks SMTPUTF8"]);
    let messages = server.messages("1");
    let international = messages.iter().find(|message| pick(message, "recipients") == "post@xn--mller-kva.example");
    assert_eq!(
        pick(international.expect("it is sent"), "to from"),
        "post@xn--mller-kva.example|heat@xn--wrme-loa.example"
    );
    let read = |path: PathBuf| std::fs::read_to_string(path).expect("it is there");
    assert_eq!(
        (messages.len(), read(dir.path().join("tokens")).lines().count()),
        (6, 2),
        "a token each for letters and alarms"
    );

    clerk.says("config test mail", &["works"]);
    let _ = clerk.command("alarm test").output();
    has(&read(dir.path().join("messages")), &[r#""to": "duty@xn--mller-kva.example""#], &[]);
    has(&read(office.node.log()), &["quota"], &["~secret", "an-access-token"]);

    clerk.run("billing export 1 all.zip");
    let archive = std::fs::read(clerk.path("all.zip")).expect("it is there");
    let year = 1980 + i16::from(archive[13] >> 1);
    assert!((last_month().year()..=last_month().year() + 1).contains(&year), "its first entry is dated {year}");
}

#[tokio::test]
async fn letters_reach_their_residents_once_and_show_nobody_elses_figures() {
    let Some(()) = require_programs() else { return };
    let (port, pages_port) = (free_port(), free_port());
    let settings = format!(
        "compare_every = '500ms'\n[alarms]\nfailing_after = '1s'\n[mail]\nserver = '127.0.0.1:{port}'\nencryption = 'none'\nfrom = 'Elm Wärme <heat@example.com>'\n\
         page_url = '{PAGES}'\ninformation_delay = '0s'\nretry_pause = '300ms'"
    );
    let meters = Vec::from_iter((1..=7).map(|flat| format!("m{flat},Elm,3,{flat},")));
    let Some(mut office) = Office::open_with(&meters, &settings).await else { return };
    let month = last_month();
    let name = &month.strftime("%Y-%m").to_string();
    enter(&office, month).await;

    let clerk = &office.admin;
    clerk.run(&format!("billing draft --month {name}"));
    clerk.is_refused("mail send 1 --yes", "not issued");
    clerk.run("billing issue 1 --yes");
    let owed = clerk.list("billing statements 1 1-000001", "statements", "account amount total advances balance");
    assert_eq!(owed, ["A|30.00|35.70|40.00|-4.30"]);
    clerk.is_refused("mail send 1 --yes", "has no issuer");
    clerk.run("issuer set 'Elm Heat' --address 'Mill Lane 1' --note 'Pay within 30 days.' --credit-note 'We pay it back.' --credit-note-in 'de=Wir zahlen es zurück.'");
    clerk.says("mail preview 1 A", &["a@example.com", "Guthaben: 4,30 EUR", "1-000001_A.pdf"]);
    clerk.says("mail send 1 --yes", &["7 messages", "mail is off"]);
    office.on_its_machine("database dump good.dump").expect("it is dumped");
    office.user("clerk", "--role engineer").is_refused("mail on", "admin");
    clerk.run("mail on");
    eventually("the dead server is named", async || clerk.run("mail status").contains("refused").then_some(())).await;
    has(&office.problem("mail-not-sent").await, &[&format!("127.0.0.1:{port}"), "refused"], &[]);

    let server = MailServer::start(port, clerk.path(""));
    eventually("a message is under way", async || server.got("1", "stall", "to").pop()).await;
    office.node.kill();
    let config = std::fs::read_to_string(&office.node.config).expect("its settings");
    let config = config.replace("[node]\n", &format!("[node]\nresidents_listen = '127.0.0.1:{pages_port}'\n"));
    std::fs::write(&office.node.config, config).expect("it is written");
    office.node.start();
    let clerk = &office.admin;
    until_states(clerk, "1", "sent refused no-address waiting sent refused sent sent").await;
    let repeated = server.got("1", "stall", "message-id");
    assert!(
        repeated.len() == 2 && repeated[0] == repeated[1] && server.messages("1").len() == 5,
        "{:#?}",
        server.messages("1")
    );
    clerk.says("mail list 1", &["550 5.1.1 no such user", "554 5.7.1 taken for spam"]);
    clerk.says("mail send 1 --yes", &["0 messages"]);
    assert_eq!(server.got("1", "a", "from"), ["Elm Wärme <heat@example.com>"]);
    let letter = pdf_text(clerk, "1-000001_A.pdf");
    has(
        &letter,
        &[NAME, "01234 Ulm", "1-000001", "30,00 EUR × 19 % 5,70", "Guthaben 4,30 EUR", "Wir zahlen es zurück."],
        &["m2", "Pay within", "We pay"],
    );
    has(&pdf_text(clerk, "1-000008_G.pdf"), &["热费账单"], &["Fiona"]);
    clerk.run("mail print 1 rest.pdf");
    has(&pdf_text(clerk, "rest.pdf"), &["1-000002", "1-000003", "1-000006"], &["1-000001", "1-000004"]);

    office.sql("RENAME TABLE monthly_use TO mislaid");
    clerk.run(&format!("mail on --information-from {name}"));
    has(&office.problem("information-overdue").await, &["monthly_use"], &[]);
    office.sql("RENAME TABLE mislaid TO monthly_use");
    office.until_gone("information-overdue").await;
    until_states(clerk, name, "sent refused no-address waiting sent refused sent sent").await;
    let [first, newcomer, former] = ["a", "g", "f"].map(|user| server.got(name, user, "text").concat());
    assert_eq!(first.matches(": 300 kWh\n").count(), 3, "{first}");
    has(&first, &["Vergleichbare Wohnung: 425 kWh\n"], &[]);
    has(&newcomer, &["kWh (估算)", "上月：无数据", "去年同月：无数据"], &["600 kWh"]);
    has(&former, &["Month before", "600 kWh"], &[PAGES]);

    let link = |text: &str| text.lines().find_map(|line| line.strip_prefix(PAGES)).expect("a link").to_owned();
    pages_show_one_account_alone(&office, pages_port, [&link(&first), &link(&newcomer)]).await;
    clerk.is_refused("account erase G --yes", "move-out");
    clerk.run("account erase F --yes");
    a_restore_repeats_nothing_and_undoes_no_erasure(&office, &server, name).await;
}

async fn pages_show_one_account_alone(office: &Office, port: u16, [first, newcomer]: [&str; 2]) {
    let (clerk, address) = (&office.admin, format!("127.0.0.1:{port}"));
    let get = async |path: &str| {
        access::request(&office.node.data_dir, &address, ("GET", path), "", "").await.expect("an answer")
    };
    let is_missing = async |path: &str| has(&get(path).await, &["HTTP/1.1 404", "This link is not valid"], &["kWh"]);
    office.sql(
        "INSERT INTO reading (meter_id, slot, kind, read_at, node_id, line_id, epoch, quality, attempts, identity, raw, extra) \
         SELECT meter_id, UTC_TIMESTAMP(), 1, UTC_TIMESTAMP(), 1, 1, 0, 0, 1, '', '', '{\"room_temp\":21460}' FROM meter WHERE name = 'm1'; \
         REPLACE INTO reading_latest SELECT meter_id, slot, 1 FROM reading",
    );
    has(&get(first).await, &["no-store", "300 kWh", "21,5", "1-000001.pdf"], &["1-000002", "<b>"]);
    has(&office.node.request("GET", newcomer, "", "").await, &["1-000008.pdf"], &["1-000007", "600 kWh", "21.5"]);
    has(&get(&format!("{first}/1-000001.pdf")).await, &["application/pdf", "%PDF-1.7"], &[]);
    let guessed = format!("/resident/{}", "0".repeat(32));
    for path in [&format!("{newcomer}/1-000007.pdf"), &guessed, "/", "/metrics", "/session", "/healthz"] {
        is_missing(path).await;
    }
    let created = || pick(&clerk.json("account link A"), "url").replace(PAGES, "");
    clerk.run("account revoke A");
    is_missing(first).await;
    let expiring = created();
    has(&get(&expiring).await, &["300 kWh"], &[]);
    office.sql("UPDATE resident_link SET expires_at = '2020-01-01' WHERE account = 'A'");
    is_missing(&expiring).await;
    let today = pick(&clerk.json("billing show 1"), "to");
    clerk.run(&format!("household set community=Elm building=3 household=7 --from {today} --account ''"));
    is_missing(newcomer).await;
    clerk.run(&format!("household set community=Elm building=3 household=7 --from {today} --cancel"));
}

async fn a_restore_repeats_nothing_and_undoes_no_erasure(office: &Office, server: &MailServer, month: &str) {
    let clerk = &office.admin;
    let traces = "SELECT (SELECT COUNT(*) FROM household_entry WHERE name = 'Fiona') + (SELECT COUNT(*) FROM monthly_use WHERE name = 'Fiona') \
        + (SELECT COUNT(*) FROM billing_statement WHERE name = 'Fiona' OR LOCATE('Fiona', message)) \
        + (SELECT COUNT(*) FROM audit WHERE LOCATE('Fiona', CONCAT_WS('', what, what_parameters))) \
        + (SELECT COUNT(*) FROM outbox WHERE email LIKE 'f@%') + (SELECT COUNT(*) FROM account_contact WHERE address LIKE 'Far%')";
    let (billed, sent) = (clerk.json("billing statements 1"), [server.messages("1"), server.messages(month)]);
    assert_eq!(office.sql(traces), "0");
    office.on_its_machine("database restore good.dump --yes").expect("it is restored");
    until_states(clerk, "1", "unknown printed printed unknown unknown printed sent unknown").await;
    until_states(clerk, month, "unknown unknown no-address unknown unknown unknown sent unknown").await;
    assert_eq!((office.sql(traces).as_str(), clerk.json("billing statements 1")), ("0", billed));
    clerk.run("mail send 1 --account A --yes");
    until_states(clerk, "1", "sent printed printed unknown unknown printed sent unknown").await;
    let ids = server.got("1", "a", "message-id");
    assert!(ids.len() == 2 && ids[0] == ids[1], "{ids:?}");
    assert_eq!([server.messages("1").len() - 1, server.messages(month).len()], sent.map(|sent| sent.len()));

    clerk.run(&format!("account advance C --day {month}-02 --amount 10 --currency EUR"));
    clerk.run("account set C --email c@example.com --address 'ถนน 3'");
    clerk.run("billing correct 1");
    clerk.run("billing issue 2 --yes");
    let listed = clerk.list("mail list 2", "messages", "account state");
    assert_eq!(
        listed,
        ["C|unsent", "D|unknown", "E|unknown", "G|unknown"],
        "those whom it concerns, or who may lack theirs"
    );
    clerk.is_refused("mail send 1 --account A --yes", "corrected");
    clerk.run("mail send 2 --yes");
    until_states(clerk, "2", "refused unknown unknown unknown").await;
    clerk.says("mail list 2", &["lack the character ถ"]);
}
