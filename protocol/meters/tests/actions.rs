//! What a command asks of a meter besides its values: what is sent, how often, and how it ends.

use std::time::Duration;

use crate::common::heat::{NUMBER, heat};
use crate::common::{converse, target};
use meter_protocols::cjt188;
use meter_protocols::cjt188::layout::Layout;
use meter_protocols::cjt188::slave::{Counts, Slave};
use meter_protocols::cjt188::status::Status;
use meter_protocols::exchange::{Answer, Exchange, LineFault, MeterDialogue, Step};
use meter_protocols::mbus::frame::{Frame, Scanner, ci, control};
use metering_model::meter::{Action, Address, CivilTime};
use proptest::collection::vec;
use proptest::prelude::*;

const SECONDARY: Address = Address::MbusSecondary { id: 0x1234_5678, manufacturer: 0x2C2D, version: 1, medium: 4 };
const NOON: CivilTime = CivilTime { year: 2026, month: 12, day: 31, hour: 12, minute: 0, second: 0 };

fn hex(bytes: &[u8]) -> String {
    bytes.iter().map(|byte| format!("{byte:02X}")).collect()
}

/// The data of the frames that ask an M-Bus slave for something, after its reset or selection.
fn asked(request: &[u8]) -> Option<(u8, Vec<u8>)> {
    let mut scanner = Scanner::new();
    scanner.push(request);
    match scanner.next() {
        Some(Ok(Frame::Long { ci, data, .. })) if ci != ci::SELECT => Some((ci, data)),
        _ => None,
    }
}

#[test]
fn an_mbus_meter_gets_an_address_a_time_or_a_reset_by_the_frames_of_the_standard() {
    let address = Action::SetAddress(Address::MbusPrimary(17));
    for (action, expected) in
        [(address, (ci::SEND, vec![0x01, 0x7A, 17])), (Action::ApplicationReset, (ci::RESET, vec![]))]
    {
        for whom in [Address::MbusPrimary(5), SECONDARY] {
            let mut said = Vec::new();
            let (answer, spoken) = converse(&mut Exchange::perform(&target(whom, 2), action.clone()), |request| {
                said.extend(asked(request));
                vec![0xE5]
            });
            assert_eq!((answer, spoken, said), (Answer::Accepted { valve: None }, 2, vec![expected.clone()]), "{whom}");
        }
    }
    let mut said = Vec::new();
    let (answer, _) = converse(&mut Exchange::set_clock(&target(SECONDARY, 2), NOON), |request| {
        said.extend(asked(request));
        vec![0xE5]
    });
    assert_eq!((answer, said.len()), (Answer::Accepted { valve: None }, 1));
    assert!(said.iter().all(|(ci, data)| *ci == ci::SEND && data.starts_with(&[0x04, 0x6D])), "{said:?}");
}

#[test]
fn a_cjt188_meter_gets_an_address_and_a_time() {
    let mut slave = Slave::new(NUMBER, 0x25, Counts::Heat(heat(Status::default())));
    let mut talk = |exchange: &mut Exchange| {
        converse(exchange, |request| {
            let mut scanner = cjt188::frame::Scanner::new();
            scanner.push(request);
            let request = scanner.next().expect("whole").expect("sound");
            slave.answer(&request).map(|answer| answer.encode()).unwrap_or_default()
        })
        .0
    };
    let mut next = NUMBER;
    next[6] ^= 1;
    assert_eq!(
        talk(&mut Exchange::set_clock(&target(Address::Cjt188(NUMBER), 2), NOON)),
        Answer::Accepted { valve: None }
    );
    let action = Action::SetAddress(Address::Cjt188(next));
    let renamed = talk(&mut Exchange::perform(&target(Address::Cjt188(NUMBER), 2), action));
    assert_eq!(renamed, Answer::Accepted { valve: None });
    let read = talk(&mut Exchange::read(&target(Address::Cjt188(next), 0)));
    let Answer::Reading(reading) = read else { unreachable!("{read:?}") };
    assert_eq!(reading.meter_time, Some(NOON));
    assert_eq!(slave.layout, Layout::A);
}

#[test]
fn what_was_not_sent_ends_as_refused_and_what_was_sent_in_vain_as_lost() {
    let action = Action::SetAddress(Address::MbusPrimary(17));
    for whom in [Address::MbusPrimary(5), SECONDARY] {
        let mut exchange = Exchange::perform(&target(whom, 1), action.clone());
        let (answer, spoken) = converse(&mut exchange, |_| vec![]);
        let Answer::Refused(refusal) = answer else { unreachable!("{answer:?}") };
        assert_eq!((refusal.text.as_str(), spoken), ("no-answer: nothing was changed", 2));
        let mut exchange = Exchange::perform(&target(whom, 1), action.clone());
        let answer = converse(&mut exchange, |request| if asked(request).is_some() { vec![] } else { vec![0xE5] });
        assert_eq!(answer, (Answer::Lost(LineFault::Silent), 2));
    }
}

#[test]
fn what_a_dialect_has_no_way_to_do_is_refused_in_words() {
    for (whom, action, words) in [
        (Address::Cjt188(NUMBER), Action::ApplicationReset, "has no reset"),
        (Address::ModbusUnit(1), Action::SetAddress(Address::ModbusUnit(2)), "see its manual"),
        (Address::MbusPrimary(1), Action::ValvePercent(40), "no valve that opens by degrees"),
        (Address::Cjt188(NUMBER), Action::ValvePercent(40), "cannot be asked to valve-percent=40"),
    ] {
        let (answer, spoken) = converse(&mut Exchange::perform(&target(whom, 2), action), |_| vec![]);
        let Answer::Refused(refusal) = answer else { unreachable!("{answer:?}") };
        assert!(refusal.text.contains(words) && spoken == 0, "{refusal:?}");
    }
}

#[test]
fn a_raw_telegram_is_sent_once_and_all_that_comes_back_is_kept() {
    let telegram = vec![0x10, 0x40, 0x05, 0x45, 0x16];
    let raw = |slave: fn(&[u8]) -> Vec<u8>| {
        converse(&mut Exchange::perform(&target(Address::MbusPrimary(5), 3), Action::Raw(telegram.clone())), slave)
    };
    assert_eq!(raw(|_| vec![0xE5]), (Answer::Heard(vec![0xE5]), 1));
    assert_eq!(raw(|_| vec![]), (Answer::Lost(LineFault::Silent), 1));
    let mut exchange = Exchange::perform(&target(Address::MbusPrimary(5), 3), Action::Raw(telegram));
    assert!(matches!(exchange.poll(), Step::Send(_)));
    for _ in 0..100 {
        exchange.handle_bytes(&[0x55; 100]);
    }
    assert!(matches!(exchange.poll(), Step::Done(Answer::Heard(bytes)) if bytes.len() == 2048), "a babbler is left");
}

/// Whether `request` is the one that must not be sent twice.
fn is_the_action(action: &Action, request: &[u8]) -> bool {
    match action {
        Action::Raw(bytes) => request == bytes,
        Action::SetAddress(Address::Cjt188(_)) => request.get(9) == Some(&0x15),
        _ => asked(request).is_some(),
    }
}

fn not_repeatable() -> Vec<(Address, Action)> {
    vec![
        (Address::MbusPrimary(5), Action::SetAddress(Address::MbusPrimary(17))),
        (SECONDARY, Action::ApplicationReset),
        (Address::Cjt188(NUMBER), Action::SetAddress(Address::Cjt188([1; 7]))),
        (Address::MbusPrimary(5), Action::Raw(vec![0x10, 0x40, 0x05, 0x45, 0x16])),
    ]
}

proptest! {
    /// Whatever comes back, and whenever: noise, silence, pieces of frames, acknowledgements.
    #[test]
    fn what_is_not_safe_to_repeat_is_on_the_wire_at_most_once(
        (whom, action) in proptest::sample::select(not_repeatable()),
        repeats in 0..4_u8,
        answers in vec(prop_oneof![Just(vec![0xE5]), Just(vec![]), vec(any::<u8>(), 0..40)], 0..12),
    ) {
        let mut exchange = Exchange::perform(&target(whom, repeats), action.clone());
        let (mut sent, mut answers) = (0, answers.into_iter());
        let mut ended = false;
        for _ in 0..1_000 {
            match exchange.poll() {
                Step::Send(request) => sent += usize::from(is_the_action(&action, &request)),
                Step::Await(time) => {
                    prop_assert!(time > Duration::ZERO);
                    match answers.next() {
                        Some(bytes) if !bytes.is_empty() => exchange.handle_bytes(&bytes),
                        _ => exchange.handle_timeout(),
                    }
                }
                Step::Done(_) => {
                    ended = true;
                    break;
                }
            }
        }
        prop_assert!(ended && sent <= 1, "sent {sent} times");
    }
}

#[test]
fn the_control_field_of_a_setting_is_that_of_sent_data() {
    let mut controls = Vec::new();
    let action = Action::SetAddress(Address::MbusPrimary(17));
    converse(&mut Exchange::perform(&target(Address::MbusPrimary(5), 0), action), |request| {
        controls.push(hex(request));
        vec![0xE5]
    });
    assert_eq!(controls, ["1040054516", "68060668730551017A115516"]);
    assert_eq!(control::SND_UD | control::FCB, 0x73);
}
