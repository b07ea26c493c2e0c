//! A position in the feed as text. Clients keep it, so it is durable (docs/develop/formats.md).

use mysql::FeedPosition;

const VERSION: &str = "f1";

pub fn text(position: FeedPosition) -> String {
    let FeedPosition { batch, token, offset, at } = position;
    let fields = format!("{VERSION}-{batch:x}-{offset:x}-{token:x}-{at:x}");
    format!("{fields}-{:08x}", crc32c::crc32c(fields.as_bytes()))
}

/// `None` for anything that [`text`] has not written.
pub fn parse(cursor: &str) -> Option<FeedPosition> {
    let mut fields = cursor.split('-').skip(1).map(|field| u64::from_str_radix(field, 16).ok());
    let batch = fields.next()??;
    let offset = fields.next()??.try_into().ok()?;
    let token = fields.next()??;
    let at = fields.next()??;
    Some(FeedPosition { batch, token, offset, at }).filter(|position| text(*position) == cursor)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    #[test]
    fn a_cursor_of_this_release_stays_readable() {
        let position = FeedPosition { batch: 4_711, token: 0xC0FFEE, offset: 12, at: 1_798_761_600_000 };
        assert_eq!(text(position), "f1-1267-c-c0ffee-1a2ce8bd400-21823007");
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn a_cursor_is_read_whole_or_not_at_all(batch: u64, token: u64, offset: u32, at: u64, place: prop::sample::Index, other: char) {
            let position = FeedPosition { batch, token, offset, at };
            let cursor = text(position);
            prop_assert_eq!(parse(&cursor), Some(position));
            let (head, tail) = cursor.split_at(place.index(cursor.len()));
            prop_assert_eq!(parse(head), None);
            let changed = format!("{head}{other}{}", &tail[1..]);
            prop_assert!(changed == cursor || parse(&changed).is_none());
        }
    }
}
