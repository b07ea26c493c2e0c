//! Faults of answers: which answer has one, and what it makes of the bytes.
//!
//! ```text
//!   damaged     68 .. CS^55 16             garbled     every third byte changed, and the last
//!   truncated   68 ..                      collision   both at once, the later one a byte late: 0 wins over 1
//! ```
//!
//! A faulty answer is never a sound frame by chance: its checksum or its last byte is always among what is changed.

use metering_model::meter::Dialect;

use super::config::Fault;
use super::reply::{AnswerFault, Reply};
use crate::ledger::AnswerKind;
use crate::random::mix;

/// Changes a byte into another.
const CHANGE: u8 = 0x55;
/// Of so many bytes of a garbled answer one is changed.
const GARBLED_EVERY: usize = 3;
/// A colliding answer begins at most so many bytes later.
const MOST_DELAYED: usize = 3;
/// Bytes of nobody that stand together, at most.
const MOST_NOISE: u64 = 6;
/// The acknowledgement of M-Bus: among noise it would be an answer.
const ACK: u8 = 0xE5;

/// Whether a fault of `every` so many answers shows in the `count`th.
pub const fn is_due(every: u64, count: u64) -> bool {
    every > 0 && count.is_multiple_of(every)
}

/// Which fault shows in the `count`th answer with values.
pub fn fault_of(fault: &Fault, count: u64) -> Option<AnswerFault> {
    let faults = [
        (fault.damaged_every, AnswerFault::Damaged),
        (fault.garbled_every, AnswerFault::Garbled),
        (fault.truncated_every, AnswerFault::Truncated),
        (fault.heartbeat_inside_every, AnswerFault::HeartbeatInside),
    ];
    faults.into_iter().find(|(every, _)| is_due(*every, count)).map(|(_, fault)| fault)
}

/// Makes the bytes of an answer what the fault leaves of them.
pub fn apply(fault: AnswerFault, reply: &mut Reply) {
    reply.fault = Some(fault);
    let length = reply.bytes.len();
    match fault {
        // The checksum is the last byte but one, in every dialect.
        AnswerFault::Damaged => reply.bytes.iter_mut().rev().nth(1).into_iter().for_each(|byte| *byte ^= CHANGE),
        AnswerFault::Garbled => {
            let places = reply.bytes.iter_mut().enumerate();
            let wrong = places.filter(|(place, _)| place % GARBLED_EVERY == 0 || place + 1 == length);
            wrong.for_each(|(_, byte)| *byte ^= CHANGE);
        }
        AnswerFault::Truncated => reply.bytes.truncate(length - length / 3),
        AnswerFault::HeartbeatInside | AnswerFault::Collision => {}
    }
}

/// What is on the line when all these answer at once; the same bytes from all are no collision.
pub fn collide(replies: &mut [Reply]) -> Vec<u8> {
    let Some((first, others)) = replies.split_first() else { return Vec::new() };
    if others.iter().all(|other| other.bytes == first.bytes) {
        return first.bytes.clone();
    }
    let mut line = first.bytes.clone();
    for (place, other) in others.iter().enumerate() {
        let late = 1 + place % MOST_DELAYED;
        line.resize(line.len().max(late + other.bytes.len()), 0xFF);
        line.iter_mut().skip(late).zip(&other.bytes).for_each(|(byte, other)| *byte &= other);
    }
    for reply in
        replies.iter_mut().filter(|reply| reply.dialect != Dialect::Mbus || reply.kind != AnswerKind::Acknowledge)
    {
        reply.fault = Some(AnswerFault::Collision);
    }
    line
}

/// Bytes of nobody, made from `seed`.
pub fn noise(seed: u64) -> Vec<u8> {
    let count = 1 + mix(seed) % MOST_NOISE;
    let bytes = (0..count).map(|place| mix(seed.wrapping_add(place)).to_le_bytes()[0]);
    bytes.map(|byte| if byte == ACK { !byte } else { byte }).collect()
}

#[cfg(test)]
mod tests {
    use meter_protocols::{cjt188, mbus};
    use proptest::prelude::*;

    use super::*;

    fn mbus_frames(bytes: &[u8]) -> Vec<mbus::frame::Frame> {
        let mut scanner = mbus::frame::Scanner::new();
        scanner.push(bytes);
        scanner.close_gap();
        std::iter::from_fn(|| scanner.next()).filter_map(Result::ok).collect()
    }

    fn cjt188_frames(bytes: &[u8]) -> Vec<cjt188::frame::Frame> {
        let mut scanner = cjt188::frame::Scanner::new();
        scanner.push(bytes);
        scanner.close_gap();
        std::iter::from_fn(|| scanner.next()).filter_map(Result::ok).collect()
    }

    proptest! {
        #[test]
        fn a_faulty_answer_is_no_longer_the_frame_it_was(data in prop::collection::vec(any::<u8>(), 20..90)) {
            let mbus = mbus::frame::Frame::Long { control: 8, address: 1, ci: 0x72, data: data.clone() };
            let cjt188 = cjt188::frame::Frame { meter_type: 0x20, address: [1; 7], control: 0x81, data };
            for fault in [AnswerFault::Damaged, AnswerFault::Garbled, AnswerFault::Truncated] {
                let faulty = |bytes| {
                    let mut reply = Reply::acknowledge(Dialect::Mbus, bytes);
                    apply(fault, &mut reply);
                    reply.bytes
                };
                prop_assert!(!mbus_frames(&faulty(mbus.encode())).contains(&mbus));
                prop_assert!(!cjt188_frames(&faulty(cjt188.encode())).contains(&cjt188));
            }
        }

        #[test]
        fn noise_is_short_and_no_acknowledgement(seed: u64) {
            let noise = noise(seed);
            prop_assert!((1..=6).contains(&noise.len()) && !noise.contains(&ACK));
        }
    }

    #[test]
    fn acknowledgements_of_many_meters_at_once_are_one() {
        let mut replies = vec![Reply::acknowledge(Dialect::Mbus, vec![ACK]); 3];
        assert_eq!(collide(&mut replies), [ACK]);
        assert!(replies.iter().all(|reply| reply.fault.is_none()));
    }

    #[test]
    fn two_answers_at_once_are_neither_of_them() {
        let frame =
            |address| mbus::frame::Frame::Long { control: 8, address, ci: 0x72, data: vec![address; 40] }.encode();
        let mut replies: Vec<_> = [1, 2].map(|address| Reply::acknowledge(Dialect::Cjt188, frame(address))).into();
        let line = collide(&mut replies);
        assert!(mbus_frames(&line).is_empty(), "{line:02X?}");
        assert!(replies.iter().all(|reply| reply.fault == Some(AnswerFault::Collision)));
    }
}
