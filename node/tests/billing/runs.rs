//! A billing run from draft to correction, who may do what with it, and what is left of it when its node is killed.

use std::io::{BufRead as _, BufReader, Write as _};
use std::process::Stdio;

use super::office::{Clerk, Office, Reading, daily, pick, reading};
use crate::harness::{complaint, eventually};

const METERS: [&str; 4] = ["good,Elm,1,1,", "jump,Elm,1,2,", "late,Elm,1,3,", "oak,Oak,1,1,"];
const TOTALS: &str = "state totals/held totals/heat_kwh totals/amounts/EUR";

const fn register(day: i64) -> i64 {
    3_000 + 20 * day
}

#[tokio::test]
async fn a_run_is_drafted_reviewed_issued_and_corrected_by_those_who_may() {
    let Some(mut office) = Office::open(&METERS.map(str::to_owned)).await else { return };
    office.store(&[
        ("good", daily(-15..=45, register)),
        ("jump", daily(-15..=45, |day| register(day) + if day > 12 { 800_000 } else { 0 })),
        ("late", daily(-15..=25, register)),
        ("oak", daily(-15..=45, register)),
    ]);
    for (number, place) in (1..).zip(["Elm household=1", "Elm household=2", "Elm household=3", "Oak household=1"]) {
        office.admin.run(&format!("household set building=1 community={place} --account A-{number}"));
    }
    office.admin.run("tariff set standard --from 2025-01-01 --currency EUR --heat-price 0.10");

    a_killed_node_leaves_a_run_that_is_drafted_again(&mut office).await;
    let olga = office.user("olga", "--role operator");
    a_held_row_is_settled_before_the_run_is_issued(&olga, &office.admin);
    an_issued_run_never_changes(&office.admin);
    late_readings_give_a_correction(&office);
    roles_and_areas_hold(&office, &olga);
    let acts = office.admin.list("audit --limit 500", "acts", "user what reason").join("\n");
    for act in [
        "admin|set tariff standard from 2025-01-01",
        "admin|set household Elm / 1 / 1",
        "admin|draft billing run 1 from 2025-11-01 to 2025-12-01",
        "olga|settle meter jump from 2025-11-01 to 2025-12-01",
        "|agreed with the tenant",
        "olga|withdraw edit",
        "admin|issue billing run 1 from 2025-11-01 to 2025-12-01: 4 statements",
        "admin|discard billing run 2",
        "erik|enter reading of meter good",
    ] {
        assert!(acts.contains(act), "{act} is not in\n{acts}");
    }
}

async fn a_killed_node_leaves_a_run_that_is_drafted_again(office: &mut Office) {
    // The draft waits for this lock, so the node is killed in the middle of it.
    let mut locker = office.server.client("mariadb", "mysql");
    locker.args(["--batch", "--unbuffered", "--skip-column-names", "hearth"]);
    let mut locker = locker.stdin(Stdio::piped()).stdout(Stdio::piped()).spawn().expect("the client starts");
    writeln!(locker.stdin.as_mut().expect("piped"), "LOCK TABLES billing_row READ; SELECT 'locked';")
        .expect("it listens");
    let answer = BufReader::new(locker.stdout.as_mut().expect("piped")).lines().next();
    assert_eq!(answer.expect("a line").expect("text"), "locked");
    let draft =
        office.admin.command("billing draft --month 2025-11").stderr(Stdio::piped()).spawn().expect("it starts");
    let is_begun = || async { (office.admin.list("billing list", "runs", "state") == ["drafting"]).then_some(()) };
    eventually("the run is begun", is_begun).await;
    office.node.kill();
    let output = draft.wait_with_output().expect("it ends");
    assert!(!output.status.success() && complaint(&output).contains("is not complete"), "{}", complaint(&output));
    locker.wait().expect("it ends with its input");

    office.node.start();
    office.until_writing().await;
    office.admin.says("billing show 1", &["drafting", "hearth billing draft 1"]);
    office.admin.is_refused("billing issue 1 --yes", "interrupted");
    assert_eq!(pick(&office.admin.json("billing draft 1"), TOTALS), "draft|1|2400|240.00");
}

fn a_held_row_is_settled_before_the_run_is_issued(olga: &Clerk, admin: &Clerk) {
    olga.says("billing show 1", &["2 measured, 0 manual, 1 estimated, 1 held", "hearth billing rows 1 --status held"]);
    olga.says("billing rows 1 --status held", &["jump", "the register jumped", "hearth billing settle 1"]);
    admin.is_refused("billing issue 1", "1 held row");
    let telegrams = [reading(12, register(12)), reading(13, register(13) + 800_000)].map(Reading::telegram);
    for subject in ["jump --run 1", "--account A-2 --run 1", "jump --month 2025-11"] {
        olga.says(&format!("billing explain {subject}"), &["used 600 kWh, held", &telegrams[0], &telegrams[1]]);
    }
    olga.is_refused("billing explain --account A-9 --run 1", "nothing for \"A-9\"");

    olga.is_refused("billing settle 1 jump --accept", "--reason");
    assert_eq!(pick(&olga.json("billing settle 1 jump --accept --reason 'too fast'"), TOTALS), "draft|0|2400|240.00");
    let edit = olga.list("billing edits jump", "edits", "id").concat();
    olga.is_refused(&format!("billing withdraw {edit} --reason wrong"), "--yes");
    olga.run(&format!("billing withdraw {edit} --reason wrong --yes"));
    olga.is_refused(&format!("billing withdraw {edit} --reason wrong --yes"), "withdrawn already");
    admin.is_refused("billing issue 1 --yes", "draft it again");
    let reviewed = olga.json("billing draft 1");
    assert_eq!(pick(&reviewed, TOTALS), "draft|1|2400|240.00");

    olga.says("billing settle 1 jump --amount 550 --reason 'agreed with the tenant'", &["hearth billing issue 1"]);
    assert_eq!(pick(&olga.json("billing draft 1"), TOTALS), "draft|0|2350|235.00", "a settlement stays");
    olga.says("billing edits", &["olga", "too fast", "wrong", "agreed with the tenant"]);
    olga.is_refused("billing issue 1 --yes", "needs the role engineer");
    admin.is_refused("billing issue 1", "--yes");
    admin.is_refused(&format!("billing issue 1 --yes --if-version {}", reviewed["version"]), "look at it again");
    assert_eq!(pick(&admin.json("billing issue 1 --yes"), TOTALS), "issued|0|2350|235.00");
    admin.run("billing export 1 settled.html");
    let printed = admin.read("settled.html");
    for part in ["checked", "3,240", "803,260"] {
        assert!(printed.contains(part) && !printed.contains("by hand"), "{part} in {printed}");
    }
}

fn an_issued_run_never_changes(admin: &Clerk) {
    for change in ["draft 1", "settle 1 jump --amount 1 --reason again", "discard 1 --yes"] {
        admin.is_refused(&format!("billing {change}"), "is issued and cannot change");
    }
    admin.run("billing draft --from 2025-11-20 --to 2025-11-25 --for community=Oak");
    admin.is_refused("billing issue 2 --yes", "billed already");
    admin.is_refused("billing correct 2", "not issued");
    assert_eq!(pick(&admin.json("billing discard 2 --yes"), "state"), "discarded");
}

fn late_readings_give_a_correction(office: &Office) {
    let admin = &office.admin;
    let issued = || [admin.json("billing rows 1"), admin.json("billing statements 1")];
    let before = issued();
    office.store(&[("late", daily(26..=45, |day| register(day) + 70))]);
    admin.run("household set community=Oak building=1 household=1 --from 2025-11-16 --account A-5");
    let correction = admin.json("billing correct 1");
    let fields = "id corrects totals/held totals/changed totals/heat_difference_kwh totals/differences/EUR";
    assert_eq!(pick(&correction, fields), "3|1|0|3|70|7.00");
    let changed = admin.list("billing statements 3 --only changed", "statements", "account previous_amount difference");
    assert_eq!(changed, ["A-3|60.00|7.00", "A-4|60.00|-30.00", "A-5|0.00|30.00"]);
    let rows = admin.list("billing rows 3 late --status changed", "rows", "previous_used_in_unit row/used_in_unit");
    assert_eq!(rows, ["600|670"]);
    admin.says("billing issue 3 --yes", &["corrects run 1", "+70 kWh, +7.00 EUR"]);
    admin.is_refused("billing correct 1", "corrected by run 3");
    assert_eq!(issued(), before);
    assert_eq!(
        admin.list("billing list", "runs", "id state corrected_by"),
        ["3|issued|0", "2|discarded|0", "1|issued|3"]
    );
}

fn roles_and_areas_hold(office: &Office, olga: &Clerk) {
    let vera = office.user("vera", "--role viewer");
    vera.says("billing statements 3", &["A-1", "60.00 EUR"]);
    vera.is_refused("reading enter good 3600 --time 2025-12-01 --reason card", "needs the role clerk");
    vera.is_refused("billing draft --month 2025-10", "needs the role clerk");
    olga.is_refused("tariff set cheap --from 2025-01-01 --currency EUR", "needs the role engineer");

    let erik = office.user("erik", "--role engineer --area community=Elm");
    office.admin.run("reading enter oak 3600 --time '2025-12-01 00:30' --reason 'of the other area'");
    let foreign = office.admin.list("billing edits oak", "edits", "id").concat();
    erik.run("reading enter good 3600 --time '2025-12-01 00:30' --reason card");
    for (command, why) in [
        ("reading enter oak 3600 --time 2025-12-01 --reason card", "does not exist"),
        ("meter assign oak household=2 --reason moved", "does not exist"),
        ("meter assign good community=Oak --reason moved", "area"),
        ("billing explain oak --month 2025-11", "does not exist"),
        (&format!("billing withdraw {foreign} --yes --reason no"), "does not exist"),
        ("household set community=Oak building=1 household=1 --area 1", "Oak / 1 / 1"),
        ("tariff set cheap --from 2025-01-01 --currency EUR", "area"),
        ("billing statements 3", "not within your area"),
        ("billing export 3 all.csv", "not within your area"),
    ] {
        erik.is_refused(command, why);
    }
    assert!(!erik.run("billing edits").contains("oak") && !erik.run("household list").contains("Oak"));
    erik.run("billing draft --from 2025-12-01 --to 2025-12-11");
    assert_eq!(erik.list("billing list", "runs", "id"), ["4"]);
    assert_eq!(erik.list("billing rows 4", "rows", "row/meter"), ["good", "jump", "late"]);
}
