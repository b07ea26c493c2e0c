//! Devices that go from one meter to another. Each case has a building of its own, whose meters `CASE-1`, `CASE-2` and `CASE-3` are in the
//! homes of these numbers. All devices count 30 kWh a day, so no amount looks unusual. Days count from 1 November.

use std::collections::BTreeSet;
use std::fmt::Write as _;

use jiff::ToSpan as _;
use metering_model::meter::Quality;

use super::case::Case;
use super::office::{Clerk, Office, Reading, items, pick, reading};

const FIRST_DAY: i64 = -45;
const LAST_DAY: i64 = 63;
const NOVEMBER: &str = "--month 2025-11";
const DECEMBER: &str = "--month 2025-12";
/// In place of a device: the meter is silent.
const SILENT: usize = 0;

/// The devices of one meter, each with its first day. Those of a case are numbered from 1.
type Devices = &'static [(i64, usize)];

/// A case's name, the devices of its meters, and the meters that are held for a moved device in November and in December.
type Move = (&'static str, &'static [Devices], [&'static str; 2]);

const SWAP: &[Devices] = &[&[(FIRST_DAY, 1), (3, 2)], &[(FIRST_DAY, 2), (3, 1)]];
const MOVES: &[Move] = &[
    ("swap", SWAP, ["1 2", "1 2"]),
    ("rotate", &[&[(FIRST_DAY, 1), (3, 2)], &[(FIRST_DAY, 2), (3, 3)], &[(FIRST_DAY, 3), (3, 1)]], ["1 2 3", "1 2 3"]),
    ("silent", &[&[(FIRST_DAY, 1), (20, 2)], &[(FIRST_DAY, 2), (20, SILENT)]], ["1 2", "1 2"]),
    ("removed", &[&[(FIRST_DAY, 1), (20, 2)], &[(FIRST_DAY, 2), (10, SILENT)]], ["1 2", "1"]),
    ("shelved", &[&[(FIRST_DAY, 1), (40, 2)], &[(FIRST_DAY, 2), (10, 3)]], ["2", "1"]),
    ("back", &[&[(FIRST_DAY, 1), (3, 2), (9, 1)], &[(FIRST_DAY, 2), (3, 1), (9, 2)]], ["1 2", ""]),
    ("twice", &[&[(FIRST_DAY, 1), (3, 2)], &[(FIRST_DAY, 2)]], ["1", "1"]),
    ("added", &[&[(FIRST_DAY, SILENT), (12, 2)], &[(FIRST_DAY, 2), (10, 3)]], ["1 2", ""]),
    ("exchanged", &[&[(FIRST_DAY, 1), (3, 3)], &[(FIRST_DAY, 2), (3, 4)]], ["", ""]),
    ("loan", &[&[(FIRST_DAY, 1), (3, 3), (9, 1)], &[(FIRST_DAY, 2)]], ["", ""]),
];

fn serial(case: usize, device: usize) -> String {
    format!("7{case:05}{device:02}")
}

const fn register(device: usize, day: i64) -> i64 {
    5_000 + 7 * device as i64 + 30 * day
}

/// Returns each day on which the meter is read, with its device.
fn days(devices: Devices) -> impl Iterator<Item = (i64, usize)> {
    let device = |day| devices.iter().rfind(|(from, _)| *from <= day).map(|(_, device)| (day, *device));
    (FIRST_DAY..=LAST_DAY).filter_map(device).filter(|(_, device)| *device != SILENT)
}

fn date(day: i64) -> jiff::civil::Date {
    jiff::civil::date(2025, 11, 1) + day.days()
}

fn meters_of(building: &str, count: usize, labels: &str) -> Vec<String> {
    (1..=count).map(|home| format!("{building}-{home},Elm,{building},{home},{labels}")).collect()
}

/// Stores the readings as the leader does. The devices name themselves with their secondary addresses.
fn poll(office: &Office, case: usize, building: &str, meters: &[Devices]) {
    for (home, devices) in (1..).zip(meters) {
        let polled = |(day, device)| {
            let address = format!("{}2C2D3504", serial(case, device)).leak();
            let is_new = devices.iter().skip(1).any(|(from, _)| *from == day);
            let quality = if is_new { Quality::METER_CHANGED } else { Quality::default() };
            Reading { device: address, quality, ..reading(day, register(device, day)) }
        };
        office.store(&[(&format!("{building}-{home}"), days(devices).map(polled).collect())]);
    }
}

fn import(clerk: &Clerk, column: &str, case: usize, building: &str, meters: &[Devices]) {
    let mut text = format!("meter,day,{column},serial\n");
    for (home, devices) in (1..).zip(meters) {
        for (day, device) in days(devices) {
            let _ =
                writeln!(text, "{building}-{home},{},{},{}", date(day), register(device, day), serial(case, device));
        }
    }
    clerk.write("file.csv", &text);
    clerk.run("billing import readings file.csv --reason 'the former system'");
}

/// Returns the meters of a report that are held for a moved device.
fn held(clerk: &Clerk, options: &str) -> BTreeSet<String> {
    let rows = clerk.list(&format!("report bill {options}"), "rows", "meter status remarks");
    let moved = rows.iter().filter(|row| row.contains("|held|") && row.contains("-other-meter"));
    moved.filter_map(|row| row.split('|').next()).map(str::to_owned).collect()
}

/// Returns the homes of `building` that are held for a moved device.
fn held_homes(clerk: &Clerk, period: &str, building: &str) -> String {
    let meters = held(clerk, &format!("{period} --for building={building}"));
    Vec::from_iter(meters.iter().filter_map(|meter| meter.rsplit('-').next())).join(" ")
}

#[tokio::test]
async fn a_device_of_another_meter_holds_the_rows_of_both_however_they_are_read_and_selected() {
    let buildings = |way: &'static str| MOVES.iter().map(move |moved| (format!("{way}-{}", moved.0), moved));
    let all = || buildings("polled").chain(buildings("imported"));
    let meters = all().flat_map(|(building, (_, meters, _))| meters_of(&building, meters.len(), ""));
    let Some(office) = Office::open(&Vec::from_iter(meters)).await else { return };
    let clerk = &office.admin;
    for (case, (building, (_, meters, _))) in all().enumerate() {
        if building.starts_with("polled") {
            poll(&office, case, &building, meters);
        } else {
            import(clerk, "energy [kWh]", case, &building, meters);
        }
    }
    clerk.run("meter remove polled-removed-2 --yes");
    clerk.run("meter remove imported-removed-2 --yes");
    office.node.flush().await;

    let expected = |month: usize| {
        let homes = all().flat_map(|(building, (.., held))| {
            held[month].split_whitespace().map(move |home| format!("{building}-{home}"))
        });
        BTreeSet::from_iter(homes)
    };
    for stage in ["single readings", "rollups"] {
        assert_eq!(held(clerk, "--month 2025-10"), BTreeSet::new(), "{stage}");
        for (month, period) in [NOVEMBER, DECEMBER].into_iter().enumerate() {
            assert_eq!(held(clerk, period), expected(month), "{stage}, {period}");
            for home in 1..=3 {
                let mut of_home = expected(month);
                of_home.retain(|meter| meter.ends_with(&home.to_string()));
                assert_eq!(held(clerk, &format!("{period} --for household={home}")), of_home, "{stage}, {period}");
            }
        }
        office.roll_up().await;
        office.until("SELECT COUNT(*) = 0 FROM rollup_due WHERE span = 2 AND day < '2026-02-01'").await;
    }
    clerk.says(
        &format!("billing explain imported-swap-1 {NOVEMBER}"),
        &[
            "device 70001002, first read here on 2025-11-04, belonged to meter imported-swap-2",
            "its device 70001001 has been read as meter imported-swap-2 since 2025-11-04",
        ],
    );
}

#[tokio::test]
async fn a_clerk_settles_a_swap_by_recording_what_has_happened() {
    let buildings = ["devices", "addresses", "tested", "hand", "typed", "namesakes", "spelled"];
    let mut meters = Vec::from_iter(buildings.iter().flat_map(|building| meters_of(building, 2, "")));
    meters.extend(meters_of("radiators", 2, "rating_factor=1;due_date=none"));
    let Some(office) = Office::open(&meters).await else { return };
    let clerk = &office.user("carla", "--role clerk");
    for building in buildings.into_iter().chain(["radiators"]) {
        for home in 1..=2 {
            Case { clerk, building }.set(&format!("household={home} --account {building}-{home} --area 70"));
        }
    }
    clerk.run("tariff set all --from 2025-01-01 --currency EUR --heat-price 0.10");
    for (case, building) in buildings.into_iter().take(3).enumerate() {
        poll(&office, case, building, SWAP);
    }
    devices_were_swapped(clerk);
    addresses_were_swapped(&office, clerk);

    clerk.run("reading void tested-1 --time 2025-11-04 --until 2026-01-04 --reason 'on the test bench'");
    assert_eq!(held_homes(clerk, NOVEMBER, "tested"), "1 2", "the device of the first is still at the second");
    clerk.run("reading void tested-2 --time 2025-11-04 --until 2026-01-04 --reason 'on the test bench'");
    assert_eq!(held_homes(clerk, NOVEMBER, "tested"), "");

    meters_are_read_by_hand(&office, clerk).await;
    numbers_are_compared_as_devices(&office, clerk);

    let radiators = Case { clerk, building: "radiators" };
    radiators.set_tariff("--from 2025-01-01 --currency EUR --preset germany --rule hot_water_use_percent=");
    import(clerk, "allocator units", 9, "radiators", &[&[(FIRST_DAY, 1), (3, 2)], &[(FIRST_DAY, 2), (3, 1)]]);
    let run = radiators.draft(DECEMBER);
    let rows = clerk.list(&format!("billing rows {run} --status held"), "rows", "row/meter row/remarks");
    assert_eq!(rows, [1, 2].map(|home| format!("radiators-{home}|held device-from-other-meter")));
}

fn devices_were_swapped(clerk: &Clerk) {
    let case = Case { clerk, building: "devices" };
    let run = case.draft(NOVEMBER);
    clerk.is_refused(&format!("billing issue {run} --yes"), "4 held rows");
    let record = |home: usize, device: usize, serial: &str| {
        let values = format!("--final {} --first {}", register(home, 2) + 15, register(device, 2) + 15);
        let line = format!("meter exchange devices-{home} --time '2025-11-03 12:00' {values} {serial} --reason order");
        pick(&clerk.json(&line), "edit/id")
    };
    let of_another_device = record(1, 2, "--serial 55500001");
    assert_eq!(held_homes(clerk, DECEMBER, "devices"), "1 2", "that is not the device which answers");
    clerk.run(&format!("billing withdraw {of_another_device} --yes --reason typo"));
    record(1, 2, &format!("--serial {}", serial(0, 2)));
    assert_eq!(held_homes(clerk, NOVEMBER, "devices"), "2");
    record(2, 1, "");
    clerk.run(&format!("billing draft {run}"));
    for run in [case.issue_draft(run), case.issue(DECEMBER)].into_iter().zip(["900", "930"]) {
        assert_eq!(case.statements(&run.0, "heat_kwh"), [run.1; 2]);
    }
}

fn addresses_were_swapped(office: &Office, clerk: &Clerk) {
    let case = Case { clerk, building: "addresses" };
    let assign =
        |meter, home, days| clerk.run(&format!("meter assign addresses-{meter} household={home} {days} --reason swap"));
    assign(1, 3, "--from 2025-11-03");
    assert_eq!(held_homes(clerk, NOVEMBER, "addresses"), "1 2", "the device is not in that home");
    for (meter, home) in [(1, 2), (2, 1)] {
        assign(meter, 3 - home, "--from 2025-11-03");
        assign(meter, home, "--from 2025-11-03 --to 2025-12-01");
    }
    assert_eq!(case.statements(&case.issue(NOVEMBER), "heat_kwh"), ["900"; 2]);
    assert_eq!(held_homes(clerk, DECEMBER, "addresses"), "1 2", "the assignments have ended");
    for (meter, home) in [(1, 2), (2, 1)] {
        office.admin.run(&format!("meter set addresses-{meter} household={home} --yes"));
        assign(meter, home, "--from 2025-11-03");
    }
    assert_eq!(case.statements(&case.issue(DECEMBER), "heat_kwh"), ["930"; 2]);
}

async fn meters_are_read_by_hand(office: &Office, clerk: &Clerk) {
    let enter =
        |meter: &str, day, kwh| clerk.run(&format!("reading enter {meter} {kwh} --time {} --reason card", date(day)));
    // Only its registration says which device the second meter has.
    poll(office, 3, "hand", &[&[(FIRST_DAY, 1), (3, 2)]]);
    office.admin.run(&format!("meter set hand-2 identity={} --yes", serial(3, 2)));
    office.node.flush().await;
    for day in [-31, 0, 30] {
        enter("hand-2", day, register(if day < 3 { 2 } else { 1 }, day));
    }
    assert_eq!(held_homes(clerk, NOVEMBER, "hand"), "1 2");

    // Only the records of their exchanges do.
    for home in 1..=2 {
        let meter = format!("typed-{home}");
        enter(&meter, -61, 90_000);
        let values = format!("--final 90900 --first {} --serial {}", register(home, -31), serial(4, home));
        clerk.run(&format!("meter exchange {meter} --time 2025-10-01 {values} --reason due"));
        enter(&meter, 0, register(home, 0));
        enter(&meter, 30, register(3 - home, 30));
    }
    let values = format!("--final {} --first {} --serial {}", register(1, 14), register(2, 14), serial(4, 2));
    clerk.run(&format!("meter exchange typed-1 --time 2025-11-15 {values} --reason swap"));
    assert_eq!(held_homes(clerk, NOVEMBER, "typed"), "2");
}

fn numbers_are_compared_as_devices(office: &Office, clerk: &Clerk) {
    // A new device has the number of another, which goes on counting elsewhere.
    poll(office, 5, "namesakes", &[&[(FIRST_DAY, 1), (3, SILENT)], &[(FIRST_DAY, 2)]]);
    let address = &*format!("{}2C2D3504", serial(5, 2)).leak();
    let new = (3..=LAST_DAY).map(|day| Reading { device: address, ..reading(day, 30 * (day - 2)) });
    office.store(&[("namesakes-1", new.collect())]);
    assert_eq!(held_homes(clerk, NOVEMBER, "namesakes"), "");

    // The former system has the printed numbers, and the swap came with the change of systems.
    import(clerk, "energy [kWh]", 6, "spelled", &[&[(FIRST_DAY, 1), (3, SILENT)], &[(FIRST_DAY, 2), (3, SILENT)]]);
    poll(office, 6, "spelled", &[&[(3, 2)], &[(3, 1)]]);
    assert_eq!(held_homes(clerk, NOVEMBER, "spelled"), "1 2");
    let rows = clerk.json(&format!("report bill {NOVEMBER} --for building=spelled"));
    assert!(items(&rows["rows"]).iter().all(|row| row["status"] == "held"), "{rows}");
}
