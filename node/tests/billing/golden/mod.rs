//! Runs of earlier releases, with every kind of tariff that each brought, are calculated again to the same cent.
//! `make-charges` has a release write the expected files of its folder.

use std::path::Path;

use crate::billing::office::Office;

async fn charges_what_it_charged(release: &str) {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/billing/golden").join(release);
    let read = |name: &str| std::fs::read_to_string(folder.join(name)).expect(name);
    let meters: Vec<String> = read("meters.csv").lines().skip(1).map(str::to_owned).collect();
    let Some(office) = Office::open(&meters).await else { return };
    let clerk = &office.admin;
    for file in std::fs::read_dir(&folder).expect("its folder").flatten() {
        let name = file.file_name().to_string_lossy().into_owned();
        clerk.write(&name, &read(&name));
    }
    for command in read("commands.txt").lines() {
        clerk.run(command);
    }

    for run in [1, 2] {
        let expected = read(&format!("charges-{run}.csv"));
        clerk.run(&format!("billing export {run} charges.csv --table charges --force"));
        let exported = clerk.read("charges.csv");
        assert_eq!(exported.lines().count(), expected.lines().count(), "run {run}:\n{exported}");
        for (now, then) in exported.trim_start_matches('\u{feff}').lines().zip(expected.lines()) {
            // Later releases append columns.
            assert!(format!("{now},").starts_with(&format!("{then},")), "run {run}:\n{now}\n{then}");
        }
    }
}

#[tokio::test]
async fn the_tariffs_of_release_0_3_0_charge_what_they_charged() {
    charges_what_it_charged("0.3.0").await;
}

#[tokio::test]
async fn the_price_lists_of_release_0_4_0_charge_what_they_charged() {
    charges_what_it_charged("0.4.0").await;
}
