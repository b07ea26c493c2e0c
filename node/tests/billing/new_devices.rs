//! Devices that count wrongly from their first day: a heat meter beside the one that it replaced, and allocators with a wrong or no factor.

use super::case::{Case, YEAR, import_months, used};
use super::office::{Office, Reading, daily};

/// Returns the readings of a device that begins with `kwh` on the first of `days`, and counts so many per cent of 40 kWh a day.
fn device(serial: &'static str, days: std::ops::RangeInclusive<i64>, kwh: i64, percent: i64) -> Vec<Reading> {
    let first = *days.start();
    let readings = daily(days, |day| kwh + 40 * (day - first) * percent / 100);
    readings.into_iter().map(|reading| Reading { device: serial, ..reading }).collect()
}

#[tokio::test]
async fn a_new_meter_is_compared_with_the_one_that_it_replaced_under_any_name() {
    let homes = ["right", "high", "low", "late", "watered"];
    let mut meters = Vec::from_iter((1..=6).map(|home| format!("n{home},Elm,1,{home},")));
    for home in homes {
        meters.push(format!("{home},Elm,2,{home},"));
        meters.extend(["old", "new"].map(|age| format!("{age}-{home},Elm,3,{home},")));
    }
    let Some(office) = Office::open(&meters).await else { return };
    let clerk = &office.admin;
    for home in 1..=6 {
        office.store(&[(&format!("n{home}"), device("", -61..=32, 5_000, 100))]);
    }
    for (home, (day, percent)) in homes.into_iter().zip([(0, 100), (0, 146), (0, 68), (14, 150), (-1, 150)]) {
        let old = device("A", -61..=day - 1, 5_000, 100);
        let new = device("B", day..=32, 1, percent);
        office.store(&[(home, [old.clone(), new.clone()].concat())]);
        office.store(&[(&format!("old-{home}"), old), (&format!("new-{home}"), new)]);
        clerk.run(&format!("meter remove old-{home} --yes"));
    }
    office.node.flush().await;
    // A flow sensor that counts too much gives too much water as well.
    office.sql(
        "REPLACE INTO heat_meter_day (meter_id, day, intervals, volume_millilitre, counted_volume_millilitre, implied_energy_joule, \
         place_id, estimated_energy_joule, estimated_volume_millilitre, closed_volume_millilitre, observed_minutes, flow_minutes, \
         reversed_minutes, closed_minutes) \
         SELECT meter_id, DATE(slot), 24, 1500000, 1500000, 60 * 3600000, 0, 0, 0, 0, 0, 0, 0, 0 FROM reading JOIN meter USING (meter_id) \
         WHERE name LIKE '%watered'",
    );

    let rows = clerk.list("report bill --month 2025-11", "rows", "meter status remarks");
    let held = rows.iter().filter(|row| row.contains("|held|"));
    assert!(held.clone().all(|row| row.contains("unlike-old-device")), "{rows:#?}");
    let mut held = Vec::from_iter(held.filter_map(|row| row.split('|').next()));
    held.sort_unstable();
    assert_eq!(held, ["high", "late", "low", "new-high", "new-late", "new-low", "new-watered", "watered"], "{rows:#?}");
}

#[tokio::test]
async fn rating_factors_that_are_missing_or_have_slipped_are_doubted() {
    let factors = [["3.2", "1.4", "0.4"], ["2.9", "1.3", "0.45"], ["3.4", "1.2", "0.55"], ["3.0", "1.5", "0.45"]];
    let mut meters = Vec::new();
    for (home, factors) in (1..).zip(factors) {
        for (room, factor) in ["a", "b", "c"].into_iter().zip(factors) {
            meters.push(format!("{home}-{room},Elm,rated,{home},rating_factor={factor};due_date=none"));
        }
        meters
            .extend(["bare", "blank"].map(|building| format!("{building}-{home},Elm,{building},{home},due_date=none")));
    }
    let Some(office) = Office::open(&meters).await else { return };
    let clerk = &office.admin;
    let names = Vec::from_iter(meters.iter().filter_map(|meter| meter.split(',').next()));
    import_months(clerk, "allocator units", &names, |month| (500 + used(month) / 10).to_string());
    let [rated, bare, blank] = ["rated", "bare", "blank"].map(|building| Case { clerk, building });
    for case in [rated, bare, blank] {
        for home in 1..=4 {
            case.set(&format!("household={home} --account {}-{home} --area 70", case.building));
        }
        case.set_tariff("--from 2025-01-01 --currency EUR --preset germany --rule hot_water_use_percent=");
        case.set_cost("Heat", "--amount 9000");
    }

    let run = bare.draft(YEAR);
    clerk.is_refused(&format!("billing issue {run} --yes"), "1 doubt");
    assert!(bare.doubts(&run).concat().starts_with("no allocator of Elm / bare has a rating factor"));
    let key = super::office::pick(&clerk.json(&format!("billing show {run}")), "totals/doubts/0/key");
    clerk.run(&format!("billing confirm {run} {key} --reason 'they display rated units'"));
    bare.issue_draft(run);
    let run = blank.draft(YEAR);
    clerk.is_refused(&format!("billing issue {run} --yes"), "no allocator of Elm / blank");
    clerk.run("meter assign blank-1 rating_factor=1 --reason list");
    assert!(blank.doubts(&blank.draft(YEAR)).concat().contains("give blank-2, blank-3, blank-4 the label"));

    assert_eq!(rated.doubts(&rated.draft(YEAR)), [""; 0]);
    for (meter, slip, right, doubt) in [
        (
            "1-a",
            "0.32",
            "3.2",
            "Elm / rated / 1 are 43 % of what its floor area suggests: check the decimal point in those of 1-a, 1-c",
        ),
        (
            "1-c",
            "4",
            "0.4",
            "Elm / rated / 1 are 167 % of what its floor area suggests: check the decimal point in those of 1-a, 1-c",
        ),
        ("3-b", "0.125", "1.2", "3-b has the rating factor 0.125"),
    ] {
        clerk.run(&format!("meter assign {meter} rating_factor={slip} --reason slip"));
        let doubts = rated.doubts(&rated.draft(YEAR));
        assert!(doubts.len() == 1 && doubts.concat().contains(doubt), "{meter}: {doubts:?}");
        clerk.run(&format!("meter assign {meter} rating_factor={right} --reason list"));
    }
}
