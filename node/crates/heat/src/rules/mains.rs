//! Main meters, each with the meters that it feeds.

use std::collections::BTreeMap;

use metering_model::place::{BUILDING, PlaceRef};

use super::loss::Loss;
use super::window::Window;
use crate::finding::Kind;

/// The numbers of the meters at one place, and of the next ones below it. Neither is empty.
#[derive(Default)]
pub(super) struct Circuit {
    pub mains: Vec<usize>,
    pub homes: Vec<usize>,
    pub loss: Option<Loss>,
}

/// Of buildings and units. The meters below a place above buildings may be judged in several batches.
pub(super) fn circuits(windows: &[Window<'_>]) -> Vec<Circuit> {
    let mut places = BTreeMap::<PlaceRef<'_>, Circuit>::new();
    let counts = |window: &Window<'_>| window.meter.has_energy() || window.open(Kind::Imbalance).is_some();
    let meters = || windows.iter().enumerate().filter(|(_, window)| counts(window));
    for (meter, window) in meters().filter(|(_, window)| window.meter.place.depth() >= BUILDING) {
        places.entry(window.meter.place).or_default().mains.push(meter);
    }
    for (meter, window) in meters() {
        let main = window.meter.place.above().find(|place| places.contains_key(place));
        if let Some(circuit) = main.and_then(|main| places.get_mut(&main)) {
            circuit.homes.push(meter);
        }
    }
    let with_loss = |circuit: Circuit| Circuit {
        loss: Loss::of(&windows_of(&circuit.mains, windows), &windows_of(&circuit.homes, windows)),
        ..circuit
    };
    places.into_values().filter(|circuit| !circuit.homes.is_empty()).map(with_loss).collect()
}

pub(super) fn windows_of<'a>(meters: &[usize], windows: &'a [Window<'a>]) -> Vec<&'a Window<'a>> {
    meters.iter().filter_map(|meter| windows.get(*meter)).collect()
}
