//! The faults that are planted. Their sizes and seasons were fixed before anything was measured.

use hearth_heat::{Kind, Sample};

use crate::analysis::date_of;
use crate::data::Site;

#[derive(Debug, Clone, Copy)]
pub struct Fault {
    pub name: &'static str,
    pub kind: Kind,
    /// What the rises of the two registers are multiplied by.
    energy: f64,
    volume: f64,
    /// Supply and return, from the true ones.
    temperatures: fn(i64, i64) -> (i64, i64),
    /// `Some`: only for meters with a volume, or only for those without.
    needs_volume: Option<bool>,
}

const fn fault(name: &'static str, kind: Kind, (energy, volume): (f64, f64), needs_volume: Option<bool>) -> Fault {
    Fault { name, kind, energy, volume, temperatures: |supply, return_| (supply, return_), needs_volume }
}

const SWAPPED: fn(i64, i64) -> (i64, i64) = |supply, return_| (return_, supply);

pub const FAULTS: [Fault; 9] = [
    fault("both registers stop", Kind::StuckMeter, (0.0, 0.0), None),
    fault("energy stops, volume counts", Kind::StuckMeter, (0.0, 1.0), Some(true)),
    Fault {
        temperatures: SWAPPED,
        ..fault("sensors swapped, energy stops", Kind::SwappedSensors, (0.0, 1.0), Some(true))
    },
    Fault {
        temperatures: SWAPPED,
        ..fault("sensors swapped, energy counts", Kind::SwappedSensors, (1.0, 1.0), Some(false))
    },
    // Clearly beyond what a worn meter may show: EN 1434 permits up to 10 % when new.
    fault("energy a quarter too low", Kind::EnergyMismatch, (0.75, 1.0), Some(true)),
    fault("energy a third too high", Kind::EnergyMismatch, (4.0 / 3.0, 1.0), Some(true)),
    Fault {
        temperatures: |supply, return_| (supply, supply - (supply - return_) / 3),
        ..fault("bypass: three times the water", Kind::PoorCooling, (1.0, 3.0), Some(true))
    },
    fault("twice the use", Kind::UnusualUse, (2.0, 2.0), None),
    fault("a third of the use", Kind::UnusualUse, (1.0 / 3.0, 1.0 / 3.0), None),
];

impl Fault {
    /// A meter can fail whenever heat is drawn. The building's faults are those of its heating, from 15 October to 15 April.
    pub fn can_begin(&self, site: &Site, samples: &[Sample], day: u64) -> bool {
        let is_heated = !((4, 16)..(10, 15)).contains(&(date_of(day).month(), date_of(day).day()));
        let is_in_season = is_heated || site.has_hot_water && self.kind.is_meter_fault();
        let has_volume = samples.first().is_some_and(|sample| sample.volume.is_some());
        let is_comparable = self.kind != Kind::UnusualUse || site.meters.len() > 1 || site.outdoor.contains_key(&day);
        is_in_season && is_comparable && self.needs_volume.is_none_or(|needed| needed == has_volume)
    }

    /// False zeros stay, and the registers keep their steps: a kWh, and ten litres.
    pub fn planted(&self, samples: &[Sample], begin: u64) -> Vec<Sample> {
        let before = samples.iter().rfind(|sample| sample.at <= begin && sample.energy > Some(0));
        let before = before.copied().unwrap_or_default();
        let counted = |from: Option<i64>, to: Option<i64>, factor: f64, step: i64| {
            Some(from? + ((to? - from?) as f64 * factor) as i64 / step * step)
        };
        let faulty = |sample: &Sample| {
            let temperatures = sample.supply.zip(sample.return_).map(|(one, other)| (self.temperatures)(one, other));
            Sample {
                energy: counted(before.energy, sample.energy, self.energy, 3_600_000),
                volume: counted(before.volume, sample.volume, self.volume, 10_000),
                supply: temperatures.map(|(supply, _)| supply),
                return_: temperatures.map(|(_, return_)| return_),
                ..*sample
            }
        };
        let is_faulty = |sample: &Sample| sample.at > begin && sample.energy > Some(0);
        samples.iter().map(|sample| if is_faulty(sample) { faulty(sample) } else { *sample }).collect()
    }
}
