//! Adds meters up to the places above them. The meters come in the order of their places, so only one path is open at a time.

use heat::now::{Counted, Tally};

use super::meters::Path;

/// The state of some meters, and which of them a curve is made of.
#[derive(Debug, Default)]
pub(super) struct Branch {
    pub tally: Tally,
    /// By their numbers in the survey.
    pub sources: Vec<u32>,
}

#[derive(Debug, Default)]
struct OpenPlace<'r> {
    path: Path<'r>,
    own: Branch,
    below: Branch,
}

/// Calls `take` with each place that is complete, the place that it is directly within, and its state.
pub(super) struct Ascent<'r, F> {
    plant: OpenPlace<'r>,
    /// From the top.
    open: Vec<OpenPlace<'r>>,
    take: F,
}

/// The state of the whole plant, and of its meters without any place.
pub(super) struct Summit {
    pub total: Branch,
    pub unplaced: Tally,
}

impl Branch {
    fn add(&mut self, tally: Tally, sources: impl IntoIterator<Item = u32>) {
        self.tally += tally;
        self.sources.extend(sources);
    }
}

impl OpenPlace<'_> {
    fn close(self) -> Branch {
        let Self { own, below, .. } = self;
        let sources = match Counted::of(&own.tally, &below.tally) {
            Counted::Below if !below.sources.is_empty() => below.sources,
            Counted::Own | Counted::Below => own.sources,
            Counted::Both if below.sources.is_empty() => own.sources,
            Counted::Both => [own.sources, below.sources].concat(),
        };
        Branch { tally: Tally::of_place(own.tally, below.tally), sources }
    }
}

impl<'r, F: FnMut(&Path<'r>, &Path<'r>, &Tally)> Ascent<'r, F> {
    pub fn new(take: F) -> Self {
        Self { plant: OpenPlace::default(), open: Vec::new(), take }
    }

    pub fn add(&mut self, path: Path<'r>, meter: Tally, source: Option<u32>) {
        let shared = self.lowest().path.shared_with(&path).depth();
        self.close_below(shared);
        let places = (shared + 1..=path.depth()).map(|depth| (depth, path.top(depth)));
        let places = places.filter(|(depth, place)| place.depth() == *depth);
        self.open.extend(places.map(|(_, path)| OpenPlace { path, ..OpenPlace::default() }));
        self.lowest().own.add(meter, source);
    }

    pub fn finish(mut self) -> Summit {
        self.close_below(0);
        // A meter without any place is not the main meter of the plant.
        let OpenPlace { own, below: mut total, .. } = self.plant;
        total.add(own.tally, own.sources);
        Summit { total, unplaced: own.tally }
    }

    fn lowest(&mut self) -> &mut OpenPlace<'r> {
        self.open.last_mut().unwrap_or(&mut self.plant)
    }

    fn close_below(&mut self, depth: usize) {
        while let Some(place) = self.open.pop_if(|place| place.path.depth() > depth) {
            let path = place.path;
            let Branch { tally, sources } = place.close();
            let parent = self.open.last_mut().unwrap_or(&mut self.plant);
            (self.take)(&path, &parent.path, &tally);
            parent.below.add(tally, sources);
        }
    }
}
