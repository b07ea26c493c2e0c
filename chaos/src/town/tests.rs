use std::collections::BTreeSet;
use std::path::PathBuf;

use super::*;
use crate::field::generate::{self, Numbers};
use crate::field::load::Amounts;

const NOW: i64 = 1_800_000_000;

fn town(seed: u64, lines: u32, meters: u32) -> Town {
    let (dir, call) = (PathBuf::new(), Vec::new());
    let numbers =
        Numbers { dir, lines, meters, serial: 0, dialin: 0, call, silent: 0, baud: 9600, interval_s: 10, seed };
    Town::settle(generate::config(&numbers).expect("a field"), Climate::Seasons, stamp(NOW), 60, 4.0..20.0)
}

fn used(site: &Site, from: i64, to: i64) -> Amounts {
    site.load.totals(to as f64).with(site.load.totals(from as f64), |end, begin| end - begin)
}

#[test]
fn the_demo_has_every_fault_and_no_two_meters_in_one_place() {
    let town = town(1, 40, 800);
    let faults: BTreeSet<_> = town.planted().iter().map(|planted| planted.fault).collect();
    assert_eq!(faults, Fault::ALL.into());
    let places = town
        .buildings
        .iter()
        .enumerate()
        .flat_map(|(number, sites)| sites.iter().map(move |site| (names::building(number), site.labels.clone())));
    assert_eq!(places.collect::<BTreeSet<_>>().len(), 800);
}

#[test]
fn no_register_falls_and_each_is_the_integral_of_its_rate() {
    for seed in 0..5 {
        for site in town(seed, 36, 216).buildings.iter().flatten() {
            let at = NOW - (seed as i64 + 1) * 5 * DAY_S;
            let (counted, (rates, _)) = (used(site, at - 1, at + 1), site.load.moment(at as f64));
            assert!((counted.heat / 2.0 - rates.heat).abs() < 0.01, "seed {seed}: {counted:?} at {rates:?}");
            assert!((counted.water / 2.0 - rates.water).abs() < 0.01, "seed {seed}: {counted:?} at {rates:?}");
            for at in (NOW - 365 * DAY_S..NOW).step_by(600_000) {
                let (rates, _) = site.load.moment(at as f64);
                assert!(rates.heat >= 0.0 && rates.water >= 0.0, "seed {seed}: {rates:?}");
            }
        }
    }
}

#[test]
fn a_sound_building_loses_a_little_between_its_main_meter_and_its_homes() {
    let town = town(1, 40, 800);
    for sites in town.buildings.iter().filter(|sites| sites.iter().all(|site| site.fault.is_none())) {
        let (main, homes) = sites.split_last().expect("meters");
        let heat = |site| used(site, NOW - 30 * DAY_S, NOW).heat;
        let ratio = heat(main) / homes.iter().map(heat).sum::<f64>();
        assert!((1.04..1.15).contains(&ratio), "{ratio}");
    }
}

#[test]
fn a_district_changes_no_other_building_and_shares_no_place_with_one() {
    let (plain, with) = (town(1, 6, 60), town(1, 6, 60).with_district(2));
    assert_eq!((plain.meters(), plain.planted()), (with.meters(), with.planted()));
    let stations: BTreeSet<_> =
        with.source().meters.iter().filter_map(|it| it.labels.get("station").cloned()).collect();
    assert_eq!(stations, ["Abbey".to_owned()].into());
    let source = with.source();
    assert_eq!((with.district.len(), source.meters.len(), source.keys.len()), (35, 32, 31));
}

#[test]
fn july_is_warm_and_takes_a_fraction_of_the_heat_of_january() {
    let town = town(1, 4, 32);
    let july = NOW - 182 * DAY_S;
    let main_meter = town.buildings.get(1).and_then(|sites| sites.last()).expect("meters");
    let heat = |middle: i64| used(main_meter, middle - 23 * DAY_S, middle + 23 * DAY_S).heat;
    assert!((0.15..0.3).contains(&(heat(july) / heat(NOW))), "{} of {}", heat(july), heat(NOW));
    assert!(town.weather.outdoor().at(july as f64) > 15.0);
    let supply = town.weather.supply();
    assert!((0..365 * 24).all(|hour| supply.at((NOW + hour * 3_600) as f64) > 58.0));
}

#[test]
fn a_failed_supply_chills_its_station_alone_and_registers_keep_the_loss() {
    let town = town(1, 8, 64);
    let home = town.buildings.get(1).and_then(|sites| sites.first()).expect("a home");
    let usual = used(home, NOW, NOW + 600);
    let harbour = town.stations().next().expect("a station").supply;
    harbour.switch(NOW as f64);
    harbour.switch((NOW + 600) as f64);
    let is_cold = |site: &Site, at: i64| site.load.moment(at as f64).1.iter().all(|celsius| *celsius < 31.0);
    let cold_sites = |at: i64| town.buildings.iter().flatten().filter(|site| is_cold(site, at)).count();
    assert_eq!([NOW, NOW + 599].map(cold_sites), [32, 32]);
    assert!(!is_cold(home, NOW - 1) && !is_cold(home, NOW + 600));
    let failed = used(home, NOW, NOW + 600);
    assert!((failed.heat / usual.heat - 0.15).abs() < 1e-6 && (failed.water - usual.water).abs() < 1e-6);
    assert!(used(home, NOW + 600, NOW + 601).heat < usual.heat / 100.0);
}

#[test]
fn a_line_without_meters_is_an_empty_building() {
    assert_eq!(town(1, 3, 2).meters().len(), 2);
}
