//! A place is renamed as a whole: later bills are as they would have been, and issued statements stay as they are.

use super::office::{Clerk, Office, daily, items, pick};

const THREE: &str = "community=Elm building=3";
const RENAME: &str = "place rename community=Elm building=3 --to building=3a --yes";
/// All that a statement charges, without its place.
const CHARGED: &str = "account name from to heat_kwh amount total advances late_advances balance problems doubts";

/// Elm 3 shares its costs between two flats, one of which changes hands. Oak has a building 3 too, and October is issued.
async fn billed_town() -> Option<Office> {
    let meters = ["main,Elm,3,,", "one,Elm,3,1,", "two,Elm,3,2,", "oak,Oak,3,1,"].map(str::to_owned);
    let office = Office::open_with(&meters, "compare_every = '500ms'").await?;
    let used = |daily_kwh: i64| daily(-40..=70, move |day| 5_000 + daily_kwh * day);
    office.store(&[("main", used(33)), ("one", used(10)), ("two", used(20)), ("oak", used(12))]);
    for command in [
        &format!("household set {THREE} household=1 --account A --name Ada --area 50"),
        &format!("household set {THREE} household=2 --account B --name Bo --area 70"),
        &format!("household set {THREE} household=2 --account C --name Cy --from 2025-11-01"),
        "household set community=Oak building=3 household=1 --account O --name Olga --area 60",
        "tariff set elm --from 2025-01-01 --for community=Elm,building=3 --currency EUR --heat-price 0.1 --preset china",
        "tariff set oak --from 2025-01-01 --for community=Oak --currency EUR --heat-price 0.2",
        &format!("cost set service {THREE} --from 2025-10-01 --last-day 2025-12-31 --amount 92 --currency EUR"),
        "issuer set Works --address 'Mill Lane' --for community=Elm,building=3",
        "account advance A --day 2025-10-01 --amount 10 --currency EUR --months 3",
        "billing draft --month 2025-10 --for community=Elm,building=3",
        "billing issue 1 --yes",
    ] {
        office.admin.run(command);
    }
    Some(office)
}

/// Returns run 1 in every form that its residents and the accounting get.
fn issued(clerk: &Clerk) -> Vec<String> {
    let mut statements = clerk.json("billing statements 1");
    for statement in statements["statements"].as_array_mut().expect("a list") {
        statement.as_object_mut().expect("an object").remove("present_place");
    }
    let key = pick(&statements, "statements/0/key");
    let export = |(file, options): (&str, &str)| {
        clerk.run(&format!("billing export 1 {file} --force {options}"));
        clerk.read(file)
    };
    let exports = [("all.csv", ""), ("all.html", ""), ("one.html", &format!("--statement {key}"))].map(export);
    [statements.to_string()].into_iter().chain(exports).collect()
}

#[tokio::test]
async fn bills_go_on_under_the_new_name_as_they_would_have_under_the_old_one() {
    let Some(office) = billed_town().await else { return };
    let admin = &office.admin;
    let october = issued(admin);
    // November has to carry a late correction of October, and deduct a late advance.
    admin.run("reading enter one 5010 --time '2025-11-01 00:00' --reason 'on site'");
    admin.run("account advance B --day 2025-10-05 --amount 7 --currency EUR");
    admin.run("billing draft --month 2025-11");
    let november = admin.list("billing statements 2", "statements", CHARGED);
    admin.run("billing correct 1");
    let corrected = admin.list("billing statements 3", "statements", "account changed difference");
    admin.run("billing discard 3 --yes");

    admin.says(
        &format!("{RENAME} --dry-run"),
        &["3 meters and 2 households would be", "elm", "community=Elm,building=3a"],
    );
    assert_eq!(admin.list("household list", "households", "path"), ["Elm / 3 / 1", "Elm / 3 / 2", "Oak / 3 / 1"]);
    admin.says(RENAME, &["3 meters and 2 households are now at \"Elm / 3a\""]);
    office.node.flush().await;

    assert_eq!(issued(admin), october);
    assert_eq!(admin.list("household list", "households", "path"), ["Elm / 3a / 1", "Elm / 3a / 2", "Oak / 3 / 1"]);
    assert_eq!(admin.list("cost list", "costs", "path"), ["Elm / 3a"]);
    assert_eq!(admin.list("issuer list", "issuers", "selector"), ["community=Elm,building=3a"]);
    assert_eq!(office.sql("SELECT COUNT(*) FROM meter_history"), "0", "no meter has moved");
    admin.says("home show community=Elm building=3a household=1", &["Elm / 3a / 1", "1-000001"]);
    admin.says("audit", &["rename community=Elm,building=3 to community=Elm,building=3a"]);

    admin.is_refused("billing issue 2 --yes", "was calculated before \"Elm / 3\" was renamed");
    admin.run("billing draft 2");
    assert_eq!(admin.list("billing statements 2", "statements", CHARGED), november);
    assert_eq!(admin.list("billing statements 2", "statements", "path")[0], "Elm / 3a / 1");
    admin.run("billing correct 1");
    assert_eq!(admin.list("billing statements 4", "statements", "account changed difference"), corrected);
    admin.run("billing discard 4 --yes");
    admin.run("billing draft --month 2025-10 --for community=Elm");
    admin.is_refused("billing issue 5 --yes", "run 1");

    // The audit log has her name under the old path.
    office.node.flush().await;
    admin.run("account erase B --yes");
    assert_eq!(office.sql("SELECT COUNT(*) FROM audit WHERE what LIKE '%name=Bo%'"), "0");
}

#[tokio::test]
async fn a_rename_that_would_merge_places_or_change_what_is_selected_changes_nothing() {
    let Some(office) = billed_town().await else { return };
    let admin = &office.admin;
    let meters = admin.run("meter export -");
    admin.is_refused("meter set --for community=Elm,building=3 building=3a --yes", "leave its households behind");
    admin.is_refused("meter set --for community=Elm,building=3 station=S1 --yes", "leave its households behind");
    admin.is_refused("place rename building=3 --to building=4 --yes", "nothing is or was at \"3\"");
    admin.is_refused(&format!("place rename {THREE} --to household=4 --yes"), "give a new value for building");
    admin.is_refused(&format!("place rename {THREE} --to 'building=3,4' --yes"), "3,4");
    admin.is_refused(&format!("place rename {THREE} --to community=Oak --yes"), "two places cannot be merged");
    admin.is_refused(&format!("place rename {THREE} household=1 --to household=2 --yes"), "cannot be merged");
    admin.run("household set community=Oak building=5 household=1 --account P --new-building");
    admin.is_refused(
        "place rename community=Oak building=3 --to community=Ash --yes",
        "tariff oak is for community=Oak",
    );
    admin.run("alarm rule set both --for building=3 --quantity flow --above 999");
    admin.is_refused(RENAME, "alarm rule both is for building=3");
    admin.run("alarm rule remove both");
    office.user("oak", "--role engineer --area community=Oak").is_refused(RENAME, "area");
    office.user("clerk", "--role clerk").is_refused(RENAME, "engineer");

    // The journal fails, when the database has renamed its rows already.
    let journal = office.node.data_dir.join("journal");
    std::fs::rename(&journal, admin.path("journal")).expect("it is there");
    std::fs::write(&journal, "").expect("a file in place of the folder");
    admin.is_refused(RENAME, "this node cannot keep a copy of it");
    assert_eq!(admin.run("meter export -"), meters);
    assert_eq!(admin.list("cost list", "costs", "path"), ["Elm / 3"]);
}

#[tokio::test]
async fn areas_rules_and_schedules_follow_and_a_restored_database_repeats_the_renames() {
    let Some(office) = billed_town().await else { return };
    let admin = &office.admin;
    let october = issued(admin);
    let selector = "community=Elm,building=3";
    let janitor = office.user("janitor", &format!("--role viewer --area {selector}"));
    admin.run(&format!("alarm rule set cold --for {selector} --quantity supply_temp --below 40"));
    admin.run(&format!("alarm silence --for {selector} --time 1d --reason works"));
    admin.run(&format!("schedule set often 'every 1h' --for {selector} --yes"));
    // A flat that was entered by mistake and removed leaves its number free.
    admin.run(&format!("household set {THREE} household=12 --account X"));
    admin.run(&format!("household set {THREE} household=12 --cancel"));
    let dump = office.dump("before.dump");

    admin.run(RENAME);
    admin.run("place rename community=Elm building=3a household=1 --to household=12 --yes");
    admin.run("place rename community=Elm --to community=Ash --yes");
    admin.run("household set community=Ash building=3a household=12 --area 55 --from 2025-12-01");
    office.roll_back(&dump).await;
    office.problem("database-rolled-back").await;
    office.until_gone("data-missing").await;
    office.node.flush().await;

    let renamed = "community=Ash,building=3a";
    assert_eq!(admin.list("alarm rule list", "rules", "selector"), [renamed]);
    assert_eq!(admin.list("alarm silences", "silences", "selector"), [renamed]);
    assert_eq!(admin.list("schedule list", "policies", "selector"), [renamed]);
    assert_eq!(
        janitor.list("household list", "households", "path tenancies/0/account"),
        ["Ash / 3a / 2|B", "Ash / 3a / 12|A"]
    );
    assert_eq!(items(&janitor.json("meter list")["meters"]).len(), 3);
    assert_eq!(janitor.list("billing list", "runs", "id selector"), [format!("1|{renamed}")]);
    // The flats have changed their order.
    let sorted = |forms: &[String]| {
        forms.get(1).map(|csv| csv.lines().map(str::to_owned).collect::<std::collections::BTreeSet<_>>())
    };
    assert_eq!(sorted(&issued(admin)), sorted(&october));
    admin.run("billing correct 1");
    assert_eq!(admin.list("billing statements 2", "statements", "account changed"), ["B|false", "A|false"]);
}

#[tokio::test]
async fn households_follow_meters_that_an_earlier_release_has_relabelled() {
    let Some(office) = Office::open(&["one,Elm,3,1,".to_owned()]).await else { return };
    let admin = &office.admin;
    office.store(&[("one", daily(-10..=40, |day| 5_000 + 10 * day))]);
    admin.run("meter set one building=3a");
    office.node.flush().await;
    admin.run(&format!("household set {THREE} household=1 --account A"));
    admin.says(RENAME, &["0 meters and 1 household are now"]);
    admin.run("billing draft --month 2025-11");
    assert_eq!(admin.list("billing statements 1", "statements", "path account heat_kwh"), ["Elm / 3a / 1|A|300"]);
}
