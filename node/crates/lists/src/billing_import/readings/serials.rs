//! Which serial numbers are those of one device, and which are not those of a meter at all.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::sync::Arc;

use billing::Counter;
use vee::serial::{plain, printed};

use super::series::Found;

/// Spreadsheets drop the zeros with which a number begins.
fn unpadded(text: &str) -> String {
    text.trim_start_matches('0').to_owned()
}

/// Gives each device of a meter the longest of its spellings. Zeros and dashes alone are no serial number.
pub fn unify(found: &mut [Found]) {
    let mut spellings: Vec<_> = found.iter().filter_map(|found| found.serial.clone()).collect();
    spellings.dedup();
    spellings.sort_by_cached_key(|serial| (Reverse(plain(serial).len()), Arc::clone(serial)));
    let (mut devices, mut unified) = (HashMap::<String, Arc<String>>::new(), HashMap::new());
    for serial in spellings {
        let plain = plain(&serial);
        let (whole, number) = (unpadded(&plain), printed(&plain).map(unpadded));
        // Two long numbers of digits alone may differ only at their end.
        let short = number.as_ref().filter(|_| plain.contains(char::is_alphabetic));
        let known = devices.get(&whole).or_else(|| devices.get(short?));
        let device = Arc::clone(known.unwrap_or(&serial));
        unified.insert(serial, (!whole.is_empty()).then(|| Arc::clone(&device)));
        for name in [Some(whole), number].into_iter().flatten() {
            devices.entry(name).or_insert_with(|| Arc::clone(&device));
        }
    }
    for found in found {
        found.serial = found.serial.take().and_then(|serial| unified.get(&serial)?.clone());
    }
}

/// Returns the numbers that several meters have for one register at one time, as they have that of a gateway. A device that was moved has
/// its times one after the other. One that came back, or answered for two meters, is told by its register.
pub fn shared<'a>(meters: impl Iterator<Item = &'a [Found]>) -> BTreeSet<Arc<String>> {
    let meters = Vec::from_iter(meters);
    let mut spans = BTreeMap::<_, BTreeMap<usize, (i64, i64)>>::new();
    for (meter, own) in meters.iter().enumerate() {
        for found in *own {
            let Some(serial) = &found.serial else { continue };
            let (first, last) =
                spans.entry((serial, found.counter)).or_default().entry(meter).or_insert((found.at, found.at));
            (*first, *last) = (found.at.min(*first), found.at.max(*last));
        }
    }
    let overlap = |spans: &BTreeMap<usize, (i64, i64)>| {
        let mut spans: Vec<_> = spans.values().collect();
        spans.sort_unstable();
        spans.iter().zip(spans.iter().skip(1)).any(|(one, next)| next.0 < one.1 || one == next)
    };
    let mut shared = BTreeSet::new();
    for ((serial, counter), spans) in spans.into_iter().filter(|(_, spans)| overlap(spans)) {
        let having = Vec::from_iter(spans.keys().filter_map(|meter| meters.get(*meter).copied()));
        if !is_moved_device(serial, counter, &having) {
            shared.insert(Arc::clone(serial));
        }
    }
    shared
}

/// Whether one of `meters` has had another device too, and the values that they have under `serial` continue one another.
fn is_moved_device(serial: &Arc<String>, counter: Counter, meters: &[&[Found]]) -> bool {
    let mut has_changed = false;
    let mut values = Vec::new();
    for (meter, own) in meters.iter().enumerate() {
        for found in own.iter().filter(|found| found.counter == counter && found.serial.is_some()) {
            if found.serial.as_ref() == Some(serial) {
                values.push((found.at, Reverse(found.value), meter));
            } else {
                has_changed = true;
            }
        }
    }
    // Two values of one time are in falling order, and so do not continue each other.
    values.sort_unstable();
    let continues =
        |[(_, value, meter), (_, next, other)]: &[(i64, Reverse<i64>, usize); 2]| meter == other || value.0 <= next.0;
    has_changed && values.array_windows().all(continues)
}
