//! What holds for all messages.

use meter_protocols::heard::{Source, Time, split};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::{Index, select};
use proptest::test_runner::RngSeed;

use super::{
    CHIRPSTACK, CHIRPSTACK_3, CHIRPSTACK_ZEROS, CTWING, CUL, ESPHOME, ESPHOME_JSON, FHEM, GENERIC, ONENET, RTL_433,
    RTL_WMBUS, TELEGRAM_LOG, THINGS_STACK, hear,
};

const MESSAGES: &[&str] = &[
    CHIRPSTACK,
    CHIRPSTACK_3,
    CHIRPSTACK_ZEROS,
    CTWING,
    CUL,
    ESPHOME,
    ESPHOME_JSON,
    FHEM,
    GENERIC,
    ONENET,
    RTL_433,
    RTL_WMBUS,
    TELEGRAM_LOG,
    THINGS_STACK,
];

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn messages_come_apart_as_they_were_joined(messages in vec(select(MESSAGES), 0..6), gap in "(\r?\n){0,2}") {
        let text = messages.join(&gap);
        prop_assert_eq!(split(&text), messages.iter().map(|message| message.trim()).collect::<Vec<_>>());
    }

    #[test]
    fn a_message_that_is_cut_off_gives_no_other_bytes_and_hides_no_message_behind_it(message in select(MESSAGES), at: Index) {
        let (cut, whole) = (message.split_at(at.index(message.len())).0, hear(message)?);
        prop_assert!(whole.source.parse(cut).ok().is_none_or(|heard| heard.content == whole.content));
        for next in [RTL_433, RTL_WMBUS] {
            let text = format!("{cut}\n{next}");
            prop_assert_eq!(split(&text).pop(), Some(next.trim()));
        }
    }

    #[test]
    fn whole_bytes_in_hex_digits_are_no_message(digits in "(b[0-9A-F])?([0-9a-fA-F]{2}){0,40}") {
        prop_assert_eq!(Source::of(&digits), None);
    }

    #[test]
    fn a_time_comes_back_from_its_text_in_any_zone(millis in 86_400_000_i64..250_000_000_000_000, east in -840_i64..840) {
        let zone = format!("{}{:02}:{:02}", if east < 0 { '-' } else { '+' }, east.abs() / 60, east.abs() % 60);
        let text = Time::Utc(millis + 60_000 * east).to_string().replace('Z', &zone);
        prop_assert_eq!(Time::parse(&text), Some(Time::Utc(millis)));
    }
}
