//! A simulated district-heated town with planted faults, to test fault detection on.
//!
//! Weather and residents drive a thermal model of each home. Pipes join the homes to their building's main meter,
//! and the devices report what they measure of it.

mod building;
mod faults;
mod home;
mod household;
mod meter;
mod random;
mod types;
mod weather;

use self::building::Building;
pub use self::random::Random;
pub use self::types::*;
use self::weather::Weather;

/// The same seed gives the same town and the same faults for both readouts.
pub fn town(seed: u64, readout: Readout) -> Town {
    town_of(1000, seed, readout)
}

fn town_of(meters: usize, seed: u64, readout: Readout) -> Town {
    let mut random = Random::new(seed);
    let weather = Weather::new(&mut random.fork());
    let communities = random.within(4..7);
    let mut buildings: Vec<Building> = Vec::new();
    while buildings.iter().map(|building| building.homes.len() + 1).sum::<usize>() < meters {
        let community = buildings.len() / 2 % communities;
        buildings.push(Building::new(community, buildings.len(), &weather, readout, random.fork()));
    }
    let orders = faults::plan(&buildings, &mut random);
    let (mut devices, mut faults): (Vec<Device>, Vec<Fault>) = (Vec::new(), Vec::new());
    for (index, mut building) in buildings.into_iter().enumerate() {
        let due: Vec<_> = orders.iter().filter(|order| order.building == index).collect();
        for now in &weather.moments {
            for order in due.iter().filter(|order| order.step == now.step) {
                faults.extend(faults::plant(order, &mut building, now, &weather, &mut random));
            }
            building.advance(now);
        }
        devices.extend(building.into_devices());
    }
    faults.sort_by_key(|fault| (fault.begins, fault.kind));
    Town { first_day: weather.first_day, outdoor: weather.daily_means(), devices, faults }
}

#[cfg(test)]
mod tests {
    use super::{Readout, town_of};

    #[test]
    fn registers_never_fall() {
        let town = town_of(30, 1, Readout::Hourly);
        assert!(!town.faults.is_empty());
        for device in &town.devices {
            assert!(device.readings.is_sorted_by(|a, b| a.at < b.at));
            assert!(device.readings.is_sorted_by(|a, b| a.energy_kwh <= b.energy_kwh && a.volume_m3 <= b.volume_m3));
        }
    }

    #[test]
    fn the_seed_decides_the_town() {
        let town = town_of(1, 2, Readout::Daily);
        assert!(town == town_of(1, 2, Readout::Daily));
        assert!(town != town_of(1, 3, Readout::Daily));
    }

    #[test]
    fn daily_readings_are_among_the_hourly_ones() {
        let (daily, hourly) = (town_of(30, 4, Readout::Daily), town_of(30, 4, Readout::Hourly));
        assert_eq!(daily.faults, hourly.faults);
        assert_eq!(daily.devices.len(), hourly.devices.len());
        for (few, many) in daily.devices.iter().zip(&hourly.devices) {
            let mut rest = many.readings.iter();
            assert!(few.readings.iter().all(|reading| rest.any(|other| other == reading)));
        }
    }
}
