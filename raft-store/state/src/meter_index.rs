//! Finds meters by name and by address. An entry is only a pointer to the meter, whose own fields are the keys.

use std::borrow::Borrow;
use std::cmp::Ordering;
use std::ops::Bound;
use std::sync::Arc;

use equivalent::{Comparable, Equivalent};
use imbl::OrdSet;
use metering_model::meter::{Address, LineId};

use super::registry::Meter;

/// Sorts before every address.
const FIRST_ADDRESS: Address = Address::MbusPrimary(0);

/// The meters by name and by address: derived from them, and never stored.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct MeterIndex {
    names: OrdSet<ByName>,
    addresses: OrdSet<ByAddress>,
}

#[derive(Debug, Clone)]
struct ByName(Arc<Meter>);

#[derive(Debug, Clone)]
struct ByAddress(Arc<Meter>);

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct LineAddress(LineId, Address);

impl MeterIndex {
    /// It takes the place of whichever meter has its name, and of whichever has its address.
    pub(crate) fn insert(&mut self, meter: &Arc<Meter>) {
        self.remove(meter);
        self.add(meter);
    }

    /// Adds a meter whose name and address nobody has.
    pub fn add(&mut self, meter: &Arc<Meter>) {
        self.names.insert(ByName(Arc::clone(meter)));
        self.addresses.insert(ByAddress(Arc::clone(meter)));
    }

    pub(crate) fn remove(&mut self, meter: &Meter) {
        // A removal copies shared nodes even if it finds nothing.
        if self.names.contains(meter.name.as_str()) {
            self.names.remove(meter.name.as_str());
        }
        self.free_address(meter);
    }

    pub(crate) fn free_address(&mut self, meter: &Meter) {
        let key = LineAddress(meter.line, meter.address);
        if self.addresses.contains(&key) {
            self.addresses.remove(&key);
        }
    }

    pub(crate) fn named(&self, name: &str) -> Option<&Arc<Meter>> {
        self.names.get(name).map(|found| &found.0)
    }

    pub(crate) fn at(&self, line: LineId, address: Address) -> Option<&Arc<Meter>> {
        self.addresses.get(&LineAddress(line, address)).map(|found| &found.0)
    }

    pub(crate) fn by_name<'a>(&'a self, from: Bound<&str>) -> impl Iterator<Item = &'a Arc<Meter>> + use<'a> {
        self.names.range::<_, str>((from, Bound::Unbounded)).map(|found| &found.0)
    }

    pub(crate) fn of_line(&self, line: LineId) -> impl Iterator<Item = &Arc<Meter>> {
        self.starting_at(line, FIRST_ADDRESS)
    }

    /// The meters of `line` from this address on.
    pub(crate) fn starting_at(&self, line: LineId, first: Address) -> impl Iterator<Item = &Arc<Meter>> {
        let from_line = self.addresses.range(LineAddress(line, first)..).map(|found| &found.0);
        from_line.take_while(move |meter| meter.line == line)
    }

    /// How many names and addresses it has.
    pub fn sizes(&self) -> (usize, usize) {
        (self.names.len(), self.addresses.len())
    }
}

impl ByName {
    fn key(&self) -> &str {
        &self.0.name
    }
}

impl ByAddress {
    fn key(&self) -> LineAddress {
        LineAddress(self.0.line, self.0.address)
    }
}

macro_rules! ordered_by_key {
    ($($entry:ty),+) => {$(
        impl Ord for $entry {
            fn cmp(&self, other: &Self) -> Ordering {
                self.key().cmp(&other.key())
            }
        }

        impl PartialOrd for $entry {
            fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
                Some(self.cmp(other))
            }
        }

        impl PartialEq for $entry {
            fn eq(&self, other: &Self) -> bool {
                self.key() == other.key()
            }
        }

        impl Eq for $entry {}
    )+};
}
ordered_by_key!(ByName, ByAddress);

impl Borrow<str> for ByName {
    fn borrow(&self) -> &str {
        self.key()
    }
}

impl Equivalent<ByAddress> for LineAddress {
    fn equivalent(&self, entry: &ByAddress) -> bool {
        *self == entry.key()
    }
}

impl Comparable<ByAddress> for LineAddress {
    fn compare(&self, entry: &ByAddress) -> Ordering {
        self.cmp(&entry.key())
    }
}
