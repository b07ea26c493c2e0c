//! Adds meters up to the places above them. The meters come in the order of their places, so only one path is open at a time.

use heat::now::{Counted, Tally};
use metering_model::place::PlaceRef;

use super::curve::Source;

/// The state of some meters, and which of them a curve is made of.
#[derive(Debug, Default)]
pub(super) struct Subtotal {
    pub tally: Tally,
    pub sources: Vec<Source>,
}

#[derive(Debug, Default)]
struct OpenPlace<'r> {
    path: PlaceRef<'r>,
    own: Subtotal,
    below: Subtotal,
}

/// Calls `take` with each place that is complete, the place that it is directly within, and its state.
pub(super) struct Aggregator<'r, F> {
    plant: OpenPlace<'r>,
    /// From the top.
    open: Vec<OpenPlace<'r>>,
    take: F,
}

/// The state of the whole plant, and of its meters without any place.
pub(super) struct PlantTotal {
    pub total: Subtotal,
    pub unplaced: Tally,
}

/// Joins two lists, in no order. The longer list is not copied: it may have most meters of the plant.
fn joined(one: Vec<Source>, other: Vec<Source>) -> Vec<Source> {
    let (mut longer, shorter) = if one.len() < other.len() { (other, one) } else { (one, other) };
    longer.extend(shorter);
    longer
}

impl Subtotal {
    fn add(&mut self, other: Self) {
        self.tally += other.tally;
        self.sources = joined(std::mem::take(&mut self.sources), other.sources);
    }
}

impl OpenPlace<'_> {
    fn close(self) -> Subtotal {
        let Self { own, below, .. } = self;
        let sources = match Counted::of(&own.tally, &below.tally) {
            Counted::Below if !below.sources.is_empty() => below.sources,
            Counted::Own | Counted::Below => own.sources,
            Counted::Both => joined(own.sources, below.sources),
        };
        Subtotal { tally: Tally::of_place(own.tally, below.tally), sources }
    }
}

impl<'r, F: FnMut(&PlaceRef<'r>, &PlaceRef<'r>, &Tally)> Aggregator<'r, F> {
    pub fn new(take: F) -> Self {
        Self { plant: OpenPlace::default(), open: Vec::new(), take }
    }

    pub fn add(&mut self, path: PlaceRef<'r>, meter: Subtotal) {
        let shared = self.lowest().path.shared_with(&path).depth();
        self.close_below(shared);
        let places = (shared + 1..=path.depth()).map(|depth| (depth, path.top(depth)));
        let places = places.filter(|(depth, place)| place.depth() == *depth);
        self.open.extend(places.map(|(_, path)| OpenPlace { path, ..OpenPlace::default() }));
        self.lowest().own.add(meter);
    }

    pub fn finish(mut self) -> PlantTotal {
        self.close_below(0);
        // A meter without any place is not the main meter of the plant.
        let OpenPlace { own, below: mut total, .. } = self.plant;
        let unplaced = own.tally;
        total.add(own);
        PlantTotal { total, unplaced }
    }

    fn lowest(&mut self) -> &mut OpenPlace<'r> {
        self.open.last_mut().unwrap_or(&mut self.plant)
    }

    fn close_below(&mut self, depth: usize) {
        while let Some(place) = self.open.pop_if(|place| place.path.depth() > depth) {
            let path = place.path;
            let subtotal = place.close();
            let parent = self.open.last_mut().unwrap_or(&mut self.plant);
            (self.take)(&path, &parent.path, &subtotal.tally);
            parent.below.add(subtotal);
        }
    }
}
