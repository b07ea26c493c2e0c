//! `hearth heat` and `hearth finding`, as the guide has them.

use super::town::{DAYS, Town};
use crate::harness::complaint;

/// With one space between the cells of a table.
#[track_caller]
fn assert_shows(town: &Town, command: &str, parts: &[&str]) {
    let text = town.run(command);
    let words = text.split_whitespace().collect::<Vec<_>>().join(" ");
    assert!(parts.iter().all(|part| words.contains(part)), "{command}: {parts:?} in\n{text}");
}

#[tokio::test(flavor = "multi_thread")]
async fn an_engineer_goes_from_the_figures_to_a_work_list() {
    let Some(town) = Town::open(1, "").await else { return };
    town.store(|meter, day| Some(if meter == "a4" { day.min(DAYS - 4) } else { day }));
    town.run(&format!("heat analyse --from {} --wait", town.day(DAYS)));
    assert_shows(&town, "heat analysis", &[&format!("through {} are analysed", town.day(1))]);
    assert_shows(
        &town,
        "heat show --days 10",
        &["total 1900.0 +0 % 7.9 55.10 70.0 40.0 30.1 0 % 1", "station S 300.0"],
    );
    assert_shows(
        &town,
        "heat show --for station=N,building=1 --by homes --days 10",
        &["sum within 1340.0", "4 (a4) 240.0 -40 %"],
    );
    assert_shows(&town, "heat show --meter a1 --days 2", &[&format!("{} 10.0", town.day(1))]);
    assert_eq!(town.run("heat show --by days --days 7 -o csv").lines().count(), 8);
    assert!(complaint(&town.try_run("heat show --by homes")).contains("needs a building"));

    assert_shows(&town, "finding list", &[&format!("1 stuck-meter 40.0 kWh {} open a4 N / 1 / 4", town.day(4))]);
    assert_shows(&town, "finding list --for station=S", &["no finding"]);
    town.run("finding acknowledge 1 --note Monday");
    town.run("heat unit GJ");
    assert_shows(
        &town,
        "finding show 1",
        &[
            "state open, ",
            "note Monday",
            "The home is heated: check the flow sensor",
            &format!("{} 0.000 0.144", town.day(1)),
        ],
    );
    assert_shows(&town, "finding export - --kind stuck-meter", &[",a4,", "Monday"]);
    assert!(complaint(&town.try_run("finding export work.pdf")).contains("does not end with .xlsx or .csv"));
}
