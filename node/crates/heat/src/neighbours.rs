//! What comparable meters did on each day. They are those of the same level in the nearest place that has enough of them.

use std::collections::HashMap;
use std::rc::Rc;

use metering_model::place::{BUILDING, PlaceRef};

use crate::input::Meter;
use crate::physics;
use crate::statistics::{mean, median, robust_mean};
use crate::summary::DaySummary;

/// With the meter itself, which moves a median of so many but little.
const GROUP_MIN: usize = 4;
/// Of a group, so many have to have a figure for a day.
const VALUES_MIN: usize = 3;

#[derive(Debug, Clone, Default)]
pub(crate) struct Neighbours {
    days: Vec<Medians>,
    /// They are in one building, and so get the same water.
    pub share_supply: bool,
}

/// Of one day. An index is the middle of each meter's value over its own mean: it does not change with which of them were read.
#[derive(Debug, Clone, Copy, Default)]
pub(crate) struct Medians {
    /// The index of the energy.
    pub load: Option<f64>,
    pub energy: Option<f64>,
    pub volume: Option<f64>,
    pub volume_index: Option<f64>,
    pub cooling: Option<f64>,
    pub cooling_index: Option<f64>,
    pub supply: Option<f64>,
}

/// In the order of `meters`.
pub(crate) fn neighbours(meters: &[Meter<'_>]) -> Vec<Rc<Neighbours>> {
    let mut groups = HashMap::<_, Vec<&Meter<'_>>>::new();
    for meter in meters.iter().filter(|meter| meter.has_energy()) {
        groups_of(meter).for_each(|group| groups.entry(group).or_default().push(meter));
    }
    groups.retain(|_, members| members.len() >= GROUP_MIN);
    let mut made = HashMap::new();
    let of_meter = |meter| {
        let (group, members) = groups_of(meter).find_map(|group| groups.get_key_value(&group))?;
        Some(Rc::clone(
            made.entry(group).or_insert_with(|| Rc::new(Neighbours::of(members, group.1.depth() >= BUILDING))),
        ))
    };
    meters.iter().map(of_meter).map(Option::unwrap_or_default).collect()
}

/// Its level with each place above it, the nearest first.
fn groups_of<'a>(meter: &Meter<'a>) -> impl Iterator<Item = (usize, PlaceRef<'a>)> + use<'a> {
    let depth = meter.place.depth();
    meter.place.above().chain((depth == 0).then_some(meter.place)).map(move |place| (depth, place))
}

impl Neighbours {
    fn of(members: &[&Meter<'_>], share_supply: bool) -> Self {
        let days = members.iter().map(|meter| meter.days.len()).max().unwrap_or(0);
        // For each day the median, and the index.
        let medians = |figure: fn(&DaySummary) -> Option<f64>, index: fn(&[f64]) -> Option<f64>| {
            let usual =
                |meter: &&Meter<'_>| mean(meter.days.iter().flatten().filter_map(figure)).filter(|mean| *mean > 0.0);
            let usual = Vec::from_iter(members.iter().map(usual));
            move |day: usize| {
                let of_meter = |(meter, usual): (&&Meter<'_>, &Option<f64>)| figure(meter.day(day)?).zip(*usual);
                let values = Vec::from_iter(members.iter().zip(&usual).filter_map(of_meter));
                let values = if values.len() < VALUES_MIN { &[][..] } else { &values };
                (
                    median(values.iter().map(|(value, _)| *value)),
                    index(&Vec::from_iter(values.iter().map(|(value, usual)| value / usual))),
                )
            }
        };
        let middle = |shares: &[f64]| median(shares.iter().copied());
        let energy = medians(|day| day.measured_energy().or(day.daily_energy()), middle);
        let volume = medians(DaySummary::daily_volume, middle);
        let cooling = medians(|day| physics::cooling(day.daily_energy()?, day.daily_volume()?), robust_mean);
        let supply = medians(|day| day.supply.map(f64::from), |_| None);
        let on = |day| {
            let [(energy, load), (volume, volume_index), (cooling, cooling_index), (supply, _)] =
                [energy(day), volume(day), cooling(day), supply(day)];
            let [volume_index, cooling_index] = [volume_index, cooling_index].map(|index| index.filter(|it| *it > 0.0));
            Medians { load, energy, volume, volume_index, cooling, cooling_index, supply }
        };
        Self { days: (0..days).map(on).collect(), share_supply }
    }

    pub fn on(&self, day: usize) -> Medians {
        self.days.get(day).copied().unwrap_or_default()
    }
}
