//! Telnet and RFC 2217. The server's bytes are those of ser2net 4.3.11.

use meter_protocols::telnet::{Client, Decoder, Item, Parity, PortSettings, Progress, SUBNEGOTIATION_MAX, Verb};
use proptest::prelude::*;
use proptest::test_runner::RngSeed;

const GREETING: &[u8] = b"\xFF\xFB\x03\xFF\xFD\x03\xFF\xFB\x01\xFF\xFE\x01\xFF\xFD\x00\xFF\xFB\x00";
const DO_COM_PORT: &[u8] = b"\xFF\xFD\x2C";

fn com_port(bytes: &[u8]) -> Vec<u8> {
    [b"\xFF\xFA\x2C", bytes, b"\xFF\xF0"].concat()
}

fn greeted(baud: u32) -> Client {
    let mut client = Client::new(PortSettings { baud, parity: Parity::Even, stop_bits: 1 });
    assert_eq!(client.send(&[]), b"\xFF\xFB\x00\xFF\xFD\x00\xFF\xFB\x03\xFF\xFD\x03\xFF\xFB\x2C");
    assert_eq!(client.progress(), &Progress::Unanswered);
    assert_eq!(client.receive(GREETING), b"");
    assert_eq!(client.send(&[]), b"\xFF\xFE\x01", "only the echo is declined");
    client
}

fn after_answers(baud: &[u8], bits: u8, parity: u8) -> Progress {
    let mut client = greeted(2400);
    client.receive(&[DO_COM_PORT.to_vec(), com_port(&[&[101], baud].concat()), com_port(&[102, bits])].concat());
    assert_ne!(client.progress(), &Progress::Ready);
    client.receive(&com_port(&[103, parity]));
    client.progress().clone()
}

#[test]
fn the_port_is_set_up_once_the_server_agrees_and_ff_is_doubled_in_settings_and_data() {
    let mut client = greeted(0x01FF);
    assert_eq!(client.receive(&[DO_COM_PORT, &com_port(&[107, 0]), b"hi\xFF\xFF\r\0"].concat()), b"hi\xFF\r\0");
    let settings = [&[1, 0, 0, 1, 0xFF, 0xFF][..], &[2, 8], &[3, 3], &[4, 1], &[5, 1]].map(com_port).concat();
    assert_eq!(client.send(b"\x10\xFF\r"), [settings, b"\x10\xFF\xFF\r".to_vec()].concat());
}

#[test]
fn a_setting_that_the_port_has_not_taken_is_named() {
    let refused = |words: &str| Progress::Refused(words.to_owned());
    assert_eq!(after_answers(&[0, 0, 0x09, 0x60], 8, 3), Progress::Ready);
    assert_eq!(after_answers(&[0, 0, 0x09, 0x64, 0, 0, 0, 0], 8, 3), Progress::Ready, "2404 baud, and padded");
    assert_eq!(after_answers(&[0, 0, 0x25, 0x80], 8, 3), refused("9600 baud instead of 2400"));
    assert_eq!(after_answers(&[0, 0, 0x09, 0x60], 7, 3), refused("7 data bits instead of 8"));
    assert_eq!(after_answers(&[0, 0, 0x09, 0x60], 8, 1), refused("parity none instead of even"));
}

#[test]
fn two_stop_bits_are_asked_for_and_must_be_confirmed() {
    let after = |stop_size: u8| {
        let mut client = Client::new(PortSettings { baud: 2400, parity: Parity::None, stop_bits: 2 });
        let others = [&[101, 0, 0, 0x09, 0x60][..], &[102, 8], &[103, 1]].map(com_port).concat();
        client.receive(&[DO_COM_PORT, &others].concat());
        assert!(client.send(&[]).ends_with(&[&[3, 1], &[4, 2], &[5, 1]].map(|bytes| com_port(bytes)).concat()));
        assert_eq!(client.progress(), &Progress::Unconfirmed);
        client.receive(&com_port(&[104, stop_size]));
        client.progress().clone()
    };
    assert_eq!(after(2), Progress::Ready);
    assert_eq!(after(1), Progress::Refused("1 stop bit instead of 2".to_owned()));
    assert_eq!(after(3), Progress::Refused("1.5 stop bits instead of 2".to_owned()));
}

#[test]
fn a_server_without_rfc_2217_is_used_as_it_is_set() {
    let mut client = greeted(2400);
    client.receive(b"\xFF\xFE\x2C");
    assert_eq!((client.send(&[]), client.progress()), (Vec::new(), &Progress::Ready));
}

fn byte() -> impl Strategy<Value = u8> {
    prop_oneof![any::<u8>(), 0xF0..=0xFF_u8, Just(0xFF), prop::sample::select(vec![0, 1, 3, 13, 44])]
}

fn item() -> impl Strategy<Value = Item> {
    let verb = prop::sample::select(vec![Verb::Will, Verb::Wont, Verb::Do, Verb::Dont]);
    prop_oneof![
        4 => byte().prop_map(Item::Data),
        2 => (verb, byte()).prop_map(|(verb, option)| Item::Negotiation(verb, option)),
        1 => prop::collection::vec(byte(), 0..=SUBNEGOTIATION_MAX).prop_map(Item::Subnegotiation),
    ]
}

fn wire(items: &[Item]) -> Vec<u8> {
    let mut wire = Vec::new();
    items.iter().for_each(|item| item.encode(&mut wire));
    wire
}

fn items(wire: &[u8]) -> Vec<Item> {
    let mut decoder = Decoder::default();
    wire.iter().filter_map(|byte| decoder.push(*byte)).collect()
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(2217), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn data_arrives_whole_whatever_stands_between_it_and_wherever_the_stream_is_cut(
        sent in prop::collection::vec(item(), 0..60), piece in 1..40_usize
    ) {
        let wire = wire(&sent);
        prop_assert_eq!(&items(&wire), &sent);
        let mut client = greeted(2400);
        let received: Vec<_> = wire.chunks(piece).flat_map(|piece| client.receive(piece)).map(Item::Data).collect();
        prop_assert_eq!(received, sent.into_iter().filter(|item| matches!(item, Item::Data(_))).collect::<Vec<_>>());
    }

    #[test]
    fn a_request_for_what_holds_already_gets_no_reply(sent in prop::collection::vec(item(), 0..60), again in item()) {
        let mut client = greeted(2400);
        client.receive(&wire(&[sent, vec![again.clone()]].concat()));
        client.send(&[]);
        client.receive(&wire(&[again]));
        let replies = items(&client.send(&[]));
        let is_refusal = matches!(replies[..], [Item::Negotiation(Verb::Wont | Verb::Dont, option)] if ![0, 3, 44].contains(&option));
        prop_assert!(replies.is_empty() || is_refusal, "{replies:?}");
    }
}
