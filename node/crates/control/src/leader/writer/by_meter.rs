//! A value for each of very many meters. Ids are dense, so pages of them need half the memory of a hash table, and never twice as
//! much while they grow.

use std::collections::HashMap;

const PAGE: u64 = 64;

#[derive(Debug)]
pub(super) struct ByMeter<T> {
    pages: HashMap<u64, Box<[Option<T>]>>,
}

impl<T> Default for ByMeter<T> {
    fn default() -> Self {
        Self { pages: HashMap::new() }
    }
}

impl<T> ByMeter<T> {
    pub(super) fn get(&self, meter: u64) -> Option<&T> {
        self.pages.get(&(meter / PAGE))?.get((meter % PAGE) as usize)?.as_ref()
    }

    pub(super) fn insert(&mut self, meter: u64, value: T) {
        let page = self.pages.entry(meter / PAGE).or_insert_with(|| (0..PAGE).map(|_| None).collect());
        if let Some(place) = page.get_mut((meter % PAGE) as usize) {
            *place = Some(value);
        }
    }
}
