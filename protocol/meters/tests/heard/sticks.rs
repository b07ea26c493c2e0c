//! The dialogues with USB sticks and text receivers.

use meter_protocols::heard::{Content, MOST_MESSAGE, Refusal};
use meter_protocols::receiver::{Event, Model, Receiver};
use proptest::collection::vec;
use proptest::prelude::*;
use proptest::sample::select;
use proptest::test_runner::RngSeed;

use super::{CUL, RTL_WMBUS, hear};
use crate::common::bytes;

const IM871A: &[u8] = include_bytes!("../../fuzz/corpus/heard/im871a");
const IU891A: &[u8] = include_bytes!("../../fuzz/corpus/heard/iu891a");
/// The settings of a stick in command mode with RSSI, and a telegram.
const AMBER: &[u8] = include_bytes!("../../fuzz/corpus/heard/amber");
const AMBER_SETTINGS: usize = 126;

/// What the model sends when it hears the telegram of `RTL_WMBUS` at -78 dBm.
fn frame(model: Model) -> &'static [u8] {
    match model {
        Model::Im871a => IM871A,
        Model::Iu891a => IU891A,
        Model::Amber => AMBER.split_at(AMBER_SETTINGS).1,
        Model::Cul | Model::Text => CUL.as_bytes(),
    }
}

fn started(model: Model) -> Receiver {
    let mut receiver = Receiver::new(model);
    receiver.start();
    if model == Model::Amber {
        receiver.receive(&amber_settings(1, 1));
    }
    receiver
}

fn amber(front: &[u8]) -> Vec<u8> {
    [front, &[front.iter().fold(0, |sum, byte| sum ^ byte)]].concat()
}

fn amber_settings(commands: u8, rssi: u8) -> Vec<u8> {
    amber(&[&bytes("FF8A7A0078")[..], &[0; 5], &[commands], &[0; 63], &[rssi], &[0; 50]].concat())
}

fn heard_count(events: &[Event]) -> usize {
    events.iter().filter(|event| matches!(event, Event::Heard(_))).count()
}

#[test]
fn every_model_passes_on_the_telegram_with_its_signal_and_is_ready_then() {
    let sent = hear(RTL_WMBUS).expect("sound");
    for model in Model::ALL {
        let mut receiver = started(model);
        assert_eq!(receiver.is_ready(), model == Model::Text);
        let events = receiver.receive(frame(model));
        let [Event::Heard(heard)] = events.as_slice() else { unreachable!("{model:?}: {events:?}") };
        assert_eq!(heard.receptions.first().and_then(|by| by.rssi_dbm), Some(-78.0), "{model:?}");
        assert!(heard.sender == sent.sender && receiver.is_ready());
        assert!(heard.content == sent.content || matches!(model, Model::Cul | Model::Text));
        assert_eq!(receiver.start().is_empty(), receiver.is_ready());
    }
}

#[test]
fn an_im871a_and_a_cul_are_ready_when_they_confirm_the_mode() {
    let dialogues = [
        (Model::Im871a, bytes("A501030600020A300100"), bytes("A5010400")),
        (Model::Cul, b"brc\r\nX21\r\n".to_vec(), b"CMODE\r\n".to_vec()),
    ];
    for (model, request, answer) in dialogues {
        let mut receiver = Receiver::new(model);
        assert_eq!(receiver.start(), request);
        assert!(receiver.receive(&answer).is_empty() && receiver.is_ready());
    }
    assert!(matches!(started(Model::Cul).receive(b"TMODE\r\n").as_slice(), [Event::Refused(Refusal::Setup(_))]));
}

#[test]
fn a_cul_without_mode_c_is_set_to_mode_t_and_says_so() {
    let answered = |first: &str, second: &str| {
        let mut receiver = started(Model::Cul);
        assert_eq!(receiver.receive(format!("{first}\r\n").as_bytes()), [Event::Send(b"brt\r\n".to_vec())]);
        let events = receiver.receive(format!("{second}\r\n").as_bytes());
        assert!(!events.iter().any(|event| matches!(event, Event::Send(_))));
        (receiver.is_ready(), receiver.shortcoming().expect("it has one").to_string())
    };
    assert!(matches!(answered("OFF", "TMODE"), (true, why) if why.contains("only mode T1")));
    assert!(matches!(answered("OFF", "OFF"), (false, why) if why.contains("refuses modes")));
    let [brc, brt] = ["brc", "brt"].map(|command| format!("? ({command} is unknown) Use one of B C F"));
    assert!(matches!(answered(&brc, &brt), (false, why) if why.contains("no wireless M-Bus")));
}

#[test]
fn an_iu891a_keeps_its_other_settings_and_is_not_set_twice() {
    let mut receiver = Receiver::new(Model::Iu891a);
    assert_eq!(receiver.start(), [vec![0xC0; 30], bytes("C00901D6C9C0")].concat());
    let set = Event::Send(bytes("C00903030E0000003200A0BB0D00AF61C0"));
    assert_eq!(receiver.receive(&bytes("C009020002090000003200A0BB0D00B2A3C0")), [set]);
    assert!(!receiver.is_ready());
    assert!(receiver.receive(&bytes("C0090400B23DC0")).is_empty() && receiver.is_ready());
    receiver.start();
    assert!(receiver.receive(&bytes("C0090200030E0000003200A0BB0D00D632C0")).is_empty() && receiver.is_ready());
}

#[test]
fn an_amber_stick_is_read_by_its_settings() {
    let mut receiver = Receiver::new(Model::Amber);
    assert_eq!(receiver.start(), bytes("FF0A02008077"));
    let telegram = bytes("0F443A63010000900104780306A64700");
    assert_eq!(receiver.receive(&amber(&[&[0xFF, 0x03], telegram.as_slice()].concat())), []);
    let events = receiver.receive(&amber_settings(1, 0));
    let [Event::Send(set), Event::Heard(heard)] = events.as_slice() else { unreachable!("{events:?}") };
    assert_eq!(*set, bytes("FF040109F3"));
    assert!(matches!(&heard.content, Content::Wmbus { bytes, .. } if *bytes == telegram));
    receiver.start();
    assert!(receiver.receive(&amber(&bytes("FF840100"))).is_empty() && receiver.is_ready());
}

#[test]
fn an_amber_stick_in_transparent_mode_is_refused_with_the_remedy() {
    let mut receiver = Receiver::new(Model::Amber);
    let events = receiver.receive(&[&amber_settings(0, 1), frame(Model::Amber)].concat());
    assert!(matches!(events.as_slice(), [Event::Refused(why)] if why.to_string().contains("UART_CMD_Out_Enable")));
    assert!(!receiver.is_ready());
}

#[test]
fn the_beginning_of_a_frame_that_never_ends_does_not_hide_the_answer_to_a_probe() {
    let mut receiver = started(Model::Im871a);
    receiver.receive(&bytes("A5C203FF"));
    receiver.start();
    receiver.receive(&bytes("A5010400"));
    assert!(receiver.is_ready());
}

#[test]
fn a_frame_that_is_cut_off_hides_no_telegram() {
    let of_amber = (0..=u8::MAX).map(|length| (Model::Amber, vec![0xFF, 0x03, length]));
    let others = [
        (Model::Amber, bytes("FF03")),
        (Model::Cul, b"b0".to_vec()),
        (Model::Cul, b"bb".to_vec()),
        (Model::Im871a, bytes("A56203")),
        (Model::Im871a, bytes("A5620331")),
        (Model::Im871a, bytes("A5020336")),
    ];
    for (model, beginning) in of_amber.chain(others) {
        let events = started(model).receive(&[beginning.clone(), frame(model).repeat(8)].concat());
        assert_eq!(heard_count(&events), 8, "{model:?} {beginning:02X?}");
    }
}

#[test]
fn an_im871a_is_heard_without_a_crc() {
    let events = started(Model::Im871a).receive(&bytes("A502030F443A63010000900104780306A64700"));
    assert_eq!(heard_count(&events), 1);
}

#[test]
fn a_line_that_is_too_long_or_unknown_is_refused_once() {
    let text = format!("{}\n\r\nStarting\n{RTL_WMBUS}", "x".repeat(2 * MOST_MESSAGE));
    let refused = [Refusal::TooLong(2 * MOST_MESSAGE), Refusal::UnknownForm].map(Event::Refused);
    let heard = Event::Heard(hear(RTL_WMBUS).expect("sound"));
    assert_eq!(started(Model::Text).receive(text.as_bytes()), [&refused[..], &[heard]].concat());
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn telegrams_behind_noise_are_heard_however_the_bytes_are_cut(
        model in select(&Model::ALL[..]),
        noise in vec(prop_oneof![any::<u8>(), select(&[0xA5, 0xC2, 0x03, 0xFF, 0xC0, 0xDB, b'b', b'\n'][..])], 0..40),
        piece in 1_usize..80,
    ) {
        let stream = [noise, frame(model).repeat(8)].concat();
        let (whole, mut receiver) = (started(model).receive(&stream), started(model));
        prop_assert_eq!(&stream.chunks(piece).flat_map(|piece| receiver.receive(piece)).collect::<Vec<_>>(), &whole);
        // Noise before a line of text is a part of it.
        prop_assert!(heard_count(&whole) == 8 || model == Model::Text && heard_count(&whole) == 7);
    }

    #[test]
    fn a_frame_with_a_changed_byte_is_not_heard(
        model in select(&[Model::Im871a, Model::Iu891a, Model::Amber][..]), at in 4_usize..50, change in 1_u8..,
    ) {
        let mut damaged = frame(model).to_vec();
        damaged.iter_mut().skip(at).take(1).for_each(|byte| *byte ^= change);
        prop_assert_eq!(heard_count(&started(model).receive(&damaged)), 0);
    }
}
