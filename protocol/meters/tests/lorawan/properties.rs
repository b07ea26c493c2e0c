//! What holds for all uplinks and profiles.

use std::collections::BTreeSet;

use meter_protocols::profile::Catalogue;
use metering_model::meter::Measurement;
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::RngSeed;

use super::values;

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn a_number_comes_back_from_every_type(
        number: i32, is_signed: bool, length in select(&[1_usize, 2, 4]), is_big: bool, at in 0_usize..4,
    ) {
        let mut field: Vec<_> = number.to_le_bytes().into_iter().take(length).collect();
        let range = 1_i64 << (8 * length);
        let low = i64::from(number).rem_euclid(range);
        let sent = if is_signed && low >= range / 2 { low - range } else { low };
        let order = if length == 1 { "" } else if is_big { field.reverse(); "be" } else { "le" };
        let text = format!(
            "name = 'p'\ndialect = 'lorawan'\nsource = ''\n[[layout]]\nlengths = [{}]\nbody = 'fields'\n\
             fields = [{{ quantity = 'power', at = {at}, type = '{}{}{order}', factor = 3, offset = -7 }}]",
            at + length, if is_signed { 'i' } else { 'u' }, 8 * length,
        );
        let (catalogue, payload) = (Catalogue::with([("p.toml", text.as_str())])?, [vec![0xFF; at], field].concat());
        let uplink = catalogue.lorawan("p").expect("there").decode(1, &payload)?;
        prop_assert_eq!(uplink.values.named().collect::<Vec<_>>(), [("power", 3 * sent - 7)]);
    }

    #[test]
    fn an_item_is_found_among_others_whatever_they_hold(tenths in -400_i16..800, others in vec(any::<[u8; 2]>(), 0..8), at: Index) {
        let mut items: Vec<_> = others.into_iter().map(|[high, low]| [0x04, high, low]).collect();
        let [high, low] = tenths.to_be_bytes();
        items.insert(at.index(items.len() + 1), [0x01, high, low]);
        let found: Vec<_> = values("elsys", 5, &items.concat())?.named().collect();
        prop_assert_eq!(found, [("room_temp", 100 * i64::from(tenths))]);
    }

    #[test]
    fn a_damaged_uplink_is_refused_or_has_each_quantity_once(
        which: Index, damages in vec((any::<Index>(), any::<u8>()), 1..6),
    ) {
        let builtin = Catalogue::builtin();
        let goldens: Vec<_> =
            builtin.lorawan_entries().flat_map(|entry| entry.golden.iter().map(move |golden| (entry, golden))).collect();
        let (entry, golden) = which.get(&goldens);
        let mut payload = golden.payload.0.clone();
        for (place, byte) in damages {
            *place.get_mut(&mut payload) = byte;
        }
        match entry.profile.decode(golden.port, &payload) {
            Ok(uplink) => {
                let mut names = BTreeSet::new();
                prop_assert!(uplink.values.named().all(|(name, _)| names.insert(name)));
            }
            Err(refusal) => prop_assert!(refusal.offset() <= payload.len(), "{refusal}"),
        }
    }

    #[test]
    fn a_damaged_profile_is_read_or_refused(which: Index, damages in vec((any::<Index>(), "[0-9a-z ,=-]"), 1..4)) {
        let builtin = Catalogue::builtin();
        let texts: Vec<_> = builtin.summaries().filter(|it| it.dialect == "lorawan").map(|it| it.text).collect();
        let mut text = (*which.get(&texts)).to_owned();
        for (place, sign) in damages {
            let place = place.index(text.len());
            text.replace_range(place..=place, &sign);
        }
        match Catalogue::with([("damaged.toml", text.as_str())]) {
            Ok(catalogue) => catalogue.lorawan_entries().for_each(|entry| drop(entry.check())),
            Err(fault) => prop_assert_eq!(fault.path, "damaged.toml"),
        }
    }
}

#[test]
fn a_payload_that_is_cut_off_is_refused_or_implausible_or_has_only_values_of_the_whole() {
    for entry in Catalogue::builtin().lorawan_entries() {
        for golden in &entry.golden {
            let read = |payload| {
                let values = entry.profile.decode(golden.port, payload).ok()?.values;
                let is_plausible = values.decoded.reading.measurements.iter().all(Measurement::is_plausible);
                is_plausible.then(|| values.named().collect())
            };
            let whole: Vec<_> = read(&golden.payload.0).expect("golden");
            for length in 0..golden.payload.0.len() {
                let cut = read(golden.payload.0.split_at(length).0).unwrap_or_default();
                assert!(cut.iter().all(|value| whole.contains(value)), "{}: {cut:?}", entry.profile.name());
            }
        }
    }
}
