//! A cursor as text. Clients keep it, so it is durable (docs/develop/formats.md).

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use prost::Message;
use reading_store::feed::FeedPosition;

use super::{Cursor, MARKS_MAX, Mark, Selection};

const UNMARKED: &str = "f1-";
const MARKED: &str = "f2-";

/// Four for the position, four for each mark, and perhaps one for the selection.
#[derive(Message)]
struct Numbers {
    #[prost(uint64, repeated, tag = "1")]
    all: Vec<u64>,
}

impl Cursor {
    pub fn text(&self) -> String {
        let FeedPosition { batch, token, offset, at } = self.position;
        let fields = if self.marks.is_empty() && self.selection.is_none() {
            format!("{UNMARKED}{batch:x}-{offset:x}-{token:x}-{at:x}")
        } else {
            let mut all = vec![batch, offset.into(), token, at];
            let mut previous = 0;
            for Mark { batch, token, at_s, oldest_slot_s } in self.marks.iter().copied() {
                all.extend([batch - previous, token.into(), at_s, at_s - oldest_slot_s]);
                previous = batch;
            }
            all.extend(self.selection.map(|Selection(checksum)| u64::from(checksum)));
            format!("{MARKED}{}", URL_SAFE_NO_PAD.encode(Numbers { all }.encode_to_vec()))
        };
        format!("{fields}-{:08x}", crc32c::crc32c(fields.as_bytes()))
    }

    /// `None` for anything that [`Self::text`] has not written.
    pub fn parse(text: &str) -> Option<Self> {
        let (fields, _checksum) = text.rsplit_once('-')?;
        let numbers = match fields.strip_prefix(MARKED) {
            Some(encoded) => Numbers::decode(URL_SAFE_NO_PAD.decode(encoded).ok()?.as_slice()).ok()?.all,
            None => {
                let fields = fields.strip_prefix(UNMARKED)?.split('-');
                fields.map(|field| u64::from_str_radix(field, 16).ok()).collect::<Option<_>>()?
            }
        };
        let (&[batch, offset, token, at], mut rest) = numbers.split_first_chunk()?;
        let mut cursor = Self::unmarked(FeedPosition { batch, token, offset: offset.try_into().ok()?, at });
        while let Some((&[distance, token, at_s, slot_age_s], further)) = rest.split_first_chunk() {
            let batch = cursor.marks.last().map_or(0, |mark| mark.batch).checked_add(distance)?;
            let oldest_slot_s = at_s.checked_sub(slot_age_s)?;
            cursor.marks.push(Mark { batch, token: token.try_into().ok()?, at_s, oldest_slot_s });
            rest = further;
        }
        cursor.selection = rest.first().and_then(|checksum| u32::try_from(*checksum).ok()).map(Selection);
        Some(cursor).filter(|cursor| cursor.marks.len() <= MARKS_MAX && cursor.text() == text)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    const POSITION: FeedPosition = FeedPosition { batch: 4_711, token: 0xC0FFEE, offset: 12, at: 1_798_761_600_000 };

    #[test]
    fn the_cursors_of_all_releases_stay_readable() {
        let mut marked = Cursor::beginning_at(POSITION);
        marked.mark(FeedPosition { batch: 4_800, token: 7, ..POSITION }, POSITION.at - 900_000);
        let selection = Some(Selection::of("building=12,station=S1".parse().ok().as_ref()));
        assert_eq!(selection, Some(Selection::of("station=S1, building=12".parse().ok().as_ref())));
        for (cursor, text) in [
            (Cursor { selection, ..Cursor::unmarked(POSITION) }, "f2-ChLnJAzu_4MGgKiv9Kw0mvfPtwU-a489bd4c"),
            (Cursor::unmarked(POSITION), "f1-1267-c-c0ffee-1a2ce8bd400-21823007"),
            (marked, "f2-CiLnJAzu_4MGgKiv9Kw05yTu_4MGgNnb2QYAWQeA2dvZBoQH-f3c09cc1"),
        ] {
            assert_eq!(cursor.text(), text);
            assert_eq!(Cursor::parse(text), Some(cursor));
        }
    }

    #[test]
    fn a_cursor_of_a_plant_with_billions_of_batches_fits_into_255_characters() {
        let batch = |number: u64| FeedPosition { batch: number << 31, token: u64::MAX, offset: 1 << 20, ..POSITION };
        let mut cursor = Cursor::beginning_at(batch(1));
        cursor.selection = Some(Selection(u32::MAX));
        (2..12).for_each(|number| cursor.mark(batch(number), POSITION.at - 200_000_000_000));
        assert!(cursor.text().len() <= 255, "{}", cursor.text());
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn a_cursor_is_read_whole_or_not_at_all(
            (batch, token, offset, at) in any::<(u64, u64, u32, u64)>(),
            pages in prop::collection::vec(any::<[u64; 4]>(), 0..12),
            place: prop::sample::Index,
            other: char,
            selection: Option<u32>,
        ) {
            let mut cursor = Cursor::unmarked(FeedPosition { batch, token, offset, at });
            cursor.selection = selection.map(Selection);
            for [batch, token, at, slot] in pages {
                cursor.mark(FeedPosition { batch, token, offset, at }, slot);
            }
            let text = cursor.text();
            prop_assert_eq!(Cursor::parse(&text), Some(cursor));
            let (head, tail) = text.split_at(place.index(text.len()));
            prop_assert_eq!(Cursor::parse(head), None);
            let changed = format!("{head}{other}{}", &tail[1..]);
            prop_assert!(changed == text || Cursor::parse(&changed).is_none());
        }
    }
}
