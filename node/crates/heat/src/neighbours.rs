//! What comparable meters did on each day. They are those of the same level in the nearest place that has enough of them.

use std::collections::HashMap;
use std::rc::Rc;

use crate::input::Meter;
use crate::physics;
use crate::place::{above, trimmed};
use crate::statistics::{mean, median};
use crate::summary::DaySummary;

/// With the meter itself, which moves a median of so many but little.
const GROUP_MIN: usize = 4;
/// Of a group, so many have to have a figure for a day.
const VALUES_MIN: usize = 3;

#[derive(Debug, Clone, Default)]
pub(crate) struct Neighbours {
    /// The median of each one's energy over its own mean.
    pub load: Vec<Option<f64>>,
    /// The median, mK.
    pub cooling: Vec<Option<f64>>,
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
        Some(Rc::clone(made.entry(group).or_insert_with(|| Rc::new(Neighbours::of(members)))))
    };
    meters.iter().map(of_meter).map(Option::unwrap_or_default).collect()
}

/// Its level with each place above it, the nearest first.
fn groups_of<'a>(meter: &Meter<'a>) -> impl Iterator<Item = (usize, &'a [String])> + use<'a> {
    let path = trimmed(meter.place);
    above(path).chain(path.is_empty().then_some(path)).map(|place| (path.len(), place))
}

impl Neighbours {
    fn of(members: &[&Meter<'_>]) -> Self {
        let usual = |meter: &&Meter<'_>| mean(meter.days.iter().flatten().filter_map(DaySummary::measured_energy));
        let usual: Vec<Option<f64>> = members.iter().map(usual).map(|mean| mean.filter(|mean| *mean > 0.0)).collect();
        let days = members.iter().map(|meter| meter.days.len()).max().unwrap_or(0);
        let medians = |figure: fn(&DaySummary, f64) -> Option<f64>| {
            let on = |day: usize| {
                let of_meter = |(meter, usual): (&&Meter<'_>, &Option<f64>)| figure(meter.day(day)?, (*usual)?);
                let values: Vec<f64> = members.iter().zip(&usual).filter_map(of_meter).collect();
                Some(values).filter(|values| values.len() >= VALUES_MIN).and_then(median)
            };
            (0..days).map(on).collect()
        };
        Self {
            load: medians(|day, usual| Some(day.measured_energy()? / usual)),
            cooling: medians(|day, _| physics::cooling(day.measured_energy()?, day.volume? as f64)),
        }
    }
}
