//! The column `feed_batch.reading_keys` (docs/develop/formats.md).

use prost::Message;

use crate::slot_key::SlotKey;

/// Durable. Each meter and slot is the difference to the one before, so that sorted keys take about three bytes.
#[derive(Message)]
struct Keys {
    #[prost(sint64, repeated, tag = "1")]
    meters: Vec<i64>,
    #[prost(sint64, repeated, tag = "2")]
    slots: Vec<i64>,
    #[prost(bytes = "vec", tag = "3")]
    kinds: Vec<u8>,
}

pub(super) fn encode(keys: &[SlotKey]) -> Vec<u8> {
    let meters = differences(keys.iter().map(|key| key.meter));
    let slots = differences(keys.iter().map(|key| key.slot));
    let kinds = keys.iter().map(|key| key.kind).collect();
    Keys { meters, slots, kinds }.encode_to_vec()
}

pub(super) fn decode(bytes: &[u8]) -> Option<Vec<SlotKey>> {
    let Keys { meters, slots, kinds } = Keys::decode(bytes).ok()?;
    let keys = sums(meters).zip(sums(slots)).zip(kinds);
    Some(keys.map(|((meter, slot), kind)| SlotKey { meter, slot, kind }).collect())
}

fn differences(numbers: impl Iterator<Item = u64>) -> Vec<i64> {
    let mut previous = 0;
    numbers.map(|number| number.wrapping_sub(std::mem::replace(&mut previous, number)).cast_signed()).collect()
}

fn sums(differences: Vec<i64>) -> impl Iterator<Item = u64> {
    differences.into_iter().scan(0_u64, |sum, difference| {
        *sum = sum.wrapping_add_signed(difference);
        Some(*sum)
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    #[test]
    fn the_stored_bytes_stay_the_same() {
        let keys = [SlotKey { meter: 7, slot: 900, kind: 1 }, SlotKey { meter: 8, slot: 899, kind: 2 }];
        assert_eq!(encode(&keys), [0x0A, 2, 14, 2, 0x12, 3, 0x88, 0x0E, 1, 0x1A, 2, 1, 2]);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn any_keys_come_back_in_their_order(keys in prop::collection::vec(any::<(u64, u64, u8)>(), 0..20)) {
            let keys = Vec::from_iter(keys.into_iter().map(|(meter, slot, kind)| SlotKey { meter, slot, kind }));
            prop_assert_eq!(decode(&encode(&keys)), Some(keys));
        }
    }
}
