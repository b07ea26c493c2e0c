//! Runs of release 0.3.0, with every kind of tariff that it had, are calculated again to the same cent.
//! `make-charges` has that release write the expected files.

use super::office::Office;

const CHARGES_OF_RUNS: [&str; 2] = [include_str!("charges-1.csv"), include_str!("charges-2.csv")];

#[tokio::test]
async fn the_tariffs_of_release_0_3_0_charge_what_they_charged() {
    let meters: Vec<String> = include_str!("meters.csv").lines().skip(1).map(str::to_owned).collect();
    let Some(office) = Office::open(&meters).await else { return };
    let clerk = &office.admin;
    clerk.write("readings.csv", include_str!("readings.csv"));
    clerk.write("households.csv", include_str!("households.csv"));
    for command in include_str!("commands.txt").lines() {
        clerk.run(command);
    }

    for (run, expected) in (1..).zip(CHARGES_OF_RUNS) {
        clerk.run(&format!("billing export {run} charges.csv --table charges --force"));
        let exported = clerk.read("charges.csv");
        assert_eq!(exported.lines().count(), expected.lines().count(), "run {run}:\n{exported}");
        for (now, then) in exported.trim_start_matches('\u{feff}').lines().zip(expected.lines()) {
            // Later releases append columns.
            assert!(format!("{now},").starts_with(&format!("{then},")), "run {run}:\n{now}\n{then}");
        }
    }
}
