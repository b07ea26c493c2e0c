//! Bytes explained with what is wrong with them: telegrams, broken ones, and noise between them.
//!
//! ```text
//!   00 7F | 68 .. CS 16 | 68 .. CS 16        noise, a sound telegram, and one with a wrong checksum:
//!                               ^^           this part is marked
//! ```
//!
//! A broken telegram is explained as the sound one that it seems to be.

use super::explain::{self, Part};
use super::{Fault, TELEGRAM_BYTES_MIN, next_telegram, reply};
use crate::cjt188::payload::Rules;
use crate::detect::{self, Frame, FrontFault};
use crate::mbus::compact::Formats;
use crate::modbus::frame::Frame as Modbus;
use message_codes::coded;
use metering_model::meter::Dialect;

/// Stands in for a byte that is missing. Between M-Bus records it means nothing.
const MISSING: u8 = 0x2F;
const STOP: u8 = 0x16;
/// Where the end is missing, the length is found first, then the rest of the bytes, the stop byte and the checksum.
const REPAIRS_MAX: usize = 5;

/// All bytes in parts, and the first fault.
#[derive(Debug, Default)]
pub struct Explained {
    pub parts: Vec<Part>,
    pub fault: Option<Fault>,
}

/// Explains `bytes`. A request is no fault. Noise is one where there is no telegram.
pub fn explained(bytes: &[u8], dialect: Option<Dialect>, rules: Rules<'_>) -> Explained {
    if let Some(parts) = (dialect == Some(Dialect::Modbus)).then(|| explain::tcp_parts(bytes)).flatten() {
        return Explained { parts, fault: None };
    }
    let mut explainer = Explainer::new(dialect, rules);
    // No sound telegram begins between here and there.
    let mut next = 0;
    while let Some(rest) = bytes.get(explainer.at..).filter(|rest| !rest.is_empty()) {
        if let Ok((frame, length)) = detect::front(rest, dialect) {
            explainer.take_sound(rest.get(..length).unwrap_or(rest), &frame);
            continue;
        }
        if next <= explainer.at {
            next = explainer.at + next_telegram(rest, dialect).unwrap_or(rest.len());
        }
        explainer.take_unsound(bytes.get(explainer.at..next).unwrap_or(rest));
    }
    if let Some(begin) = explainer.noise.filter(|_| !explainer.has_telegram) {
        explainer.note(Fault::of_front(FrontFault::NoFrame).behind(begin));
    }
    explainer.done
}

/// Explains bytes from front to back.
struct Explainer<'a> {
    dialect: Option<Dialect>,
    rules: Rules<'a>,
    formats: Formats,
    at: usize,
    has_telegram: bool,
    /// Where the first noise begins.
    noise: Option<usize>,
    done: Explained,
}

impl<'a> Explainer<'a> {
    fn new(dialect: Option<Dialect>, rules: Rules<'a>) -> Self {
        let done = Explained::default();
        Self { dialect, rules, formats: Formats::new(), at: 0, has_telegram: false, noise: None, done }
    }

    fn take_sound(&mut self, telegram: &[u8], frame: &Frame) {
        let begin = self.at;
        self.add(explain::parts(telegram, self.dialect, self.rules, begin));
        self.has_telegram |= telegram.len() >= TELEGRAM_BYTES_MIN;
        let fault = reply(frame, self.rules, &mut self.formats).err().filter(|fault| fault.code != "no-answer");
        if let Some(fault) = fault {
            self.note(fault.behind(begin + detect::preamble(telegram)));
        }
    }

    /// Takes the broken telegram at the front of `bytes`, or the noise before one.
    fn take_unsound(&mut self, bytes: &[u8]) {
        let begin = self.at;
        match detect::front(bytes, self.dialect) {
            Err(fault) if fault != FrontFault::NoFrame => {
                self.add(broken(bytes, self.dialect, fault, self.rules, begin));
                self.has_telegram = true;
                self.note(Fault::of_front(fault).behind(begin + detect::preamble(bytes)));
            }
            _ => {
                self.noise.get_or_insert(begin);
                let noise = bytes.get(..self.noise_length(bytes)).unwrap_or(bytes);
                self.add(vec![Part::new(begin, noise, coded!(telegram::NoTelegram))]);
            }
        }
    }

    /// Up to the next telegram with a wrong checksum.
    fn noise_length(&self, bytes: &[u8]) -> usize {
        let is_broken = |at: &usize| {
            let found = detect::front(bytes.get(*at..).unwrap_or_default(), self.dialect);
            matches!(found, Err(FrontFault::BadChecksum { .. }))
        };
        (1..bytes.len()).find(is_broken).unwrap_or(bytes.len())
    }

    fn add(&mut self, parts: Vec<Part>) {
        self.at += parts.iter().map(|part| part.bytes.len()).sum::<usize>();
        self.done.parts.extend(parts);
    }

    /// Marks the part in which a fault shows; the last one, where bytes are missing at the end.
    fn note(&mut self, fault: Fault) {
        if let Some(part) = self.done.parts.iter_mut().rfind(|part| part.offset <= fault.offset) {
            part.is_wrong = true;
        }
        self.done.fault.get_or_insert(fault);
    }
}

/// The parts of the broken telegram at the front of `bytes`.
fn broken(bytes: &[u8], dialect: Option<Dialect>, fault: FrontFault, rules: Rules<'_>, offset: usize) -> Vec<Part> {
    let has_fault = |dialect: &Dialect| detect::front(bytes, Some(*dialect)) == Err(fault);
    let dialect = dialect.or_else(|| [Dialect::Mbus, Dialect::Cjt188, Dialect::Modbus].into_iter().find(has_fault));
    let Some(whole) = dialect.and_then(|dialect| repaired(bytes, dialect)) else {
        return explain::parts(bytes, dialect, rules, offset);
    };
    let parts = explain::parts(&whole, dialect, rules, offset).into_iter();
    parts.map_while(|part| as_received(&part, bytes.get(part.offset - offset..)?)).collect()
}

/// The part with the bytes that came; `None` if none did.
fn as_received(part: &Part, rest: &[u8]) -> Option<Part> {
    match rest.get(..part.bytes.len()) {
        Some(bytes) => Some(Part::new(part.offset, bytes, part.what.clone())),
        None => (!rest.is_empty()).then(|| Part::new(part.offset, rest, coded!(telegram::CutOff))),
    }
}

/// The sound telegram that the broken one at the front of `bytes` seems to be; `None` if nobody can tell.
fn repaired(bytes: &[u8], dialect: Dialect) -> Option<Vec<u8>> {
    // A KMP frame has no length, and its CRC may take more bytes when it is right.
    if dialect == Dialect::Kmp {
        return None;
    }
    let preamble = detect::preamble(bytes);
    let mut whole = bytes.to_vec();
    for _ in 0..REPAIRS_MAX {
        match detect::front(&whole, Some(dialect)) {
            Ok((_, length)) => {
                whole.truncate(length);
                return Some(whole);
            }
            Err(fault) => repair(&mut whole, preamble, fault)?,
        }
    }
    None
}

/// Repairs one fault; `None` if nobody can tell how.
fn repair(whole: &mut Vec<u8>, preamble: usize, fault: FrontFault) -> Option<()> {
    match fault {
        FrontFault::Truncated { length, needed } if length < needed => whole.resize(preamble + needed, MISSING),
        FrontFault::NoStop { offset, .. } => *whole.get_mut(preamble + offset)? = STOP,
        FrontFault::BadChecksum { offset, computed, .. } => *whole.get_mut(preamble + offset)? = computed,
        FrontFault::BadCrc { .. } => {
            let [unit, pdu @ .., _, _] = whole.get(preamble..)? else { return None };
            let sound = Modbus { unit: *unit, pdu: pdu.to_vec() }.encode();
            whole.splice(preamble.., sound);
        }
        FrontFault::Truncated { .. } | FrontFault::NoFrame => return None,
    }
    Some(())
}

#[cfg(test)]
#[allow(clippy::indexing_slicing, reason = "a test fails by panicking")]
mod tests {
    use proptest::prelude::*;

    use super::*;
    use crate::mbus::frame::Frame as Mbus;

    /// Itron BM plus m, a cold water meter; recorded by the authors of libmbus.
    const WATER: &str = "683C3C680808727803491177040E160A0000000C7878034911041331D40000426C0000441300000000046D0B0BCD13\
                         0227000009FD0E0209FD0F060F00017513D316";
    /// A heat meter's answer as its maker published it, without its preamble.
    const HEAT: &str = "6820FFFFF130156920812E1F9001000000000560400500050000000017000000003583190000\
                        2C1419001519002800000315170503042000084D16";

    fn bytes(hex: &str) -> Vec<u8> {
        let digits: Vec<u8> = hex.chars().filter_map(|c| c.to_digit(16)).map(|digit| digit as u8).collect();
        digits.chunks(2).map(|pair| pair.iter().fold(0, |byte, digit| byte << 4 | digit)).collect()
    }

    fn of(bytes: &[u8]) -> Explained {
        explained(bytes, None, Rules::default())
    }

    fn wrong(explained: &Explained) -> Vec<(usize, &str)> {
        let wrong = explained.parts.iter().filter(|part| part.is_wrong);
        wrong.map(|part| (part.offset, part.what.text.as_str())).collect()
    }

    fn code(explained: &Explained) -> &str {
        explained.fault.as_ref().map_or("", |fault| fault.code)
    }

    #[test]
    fn a_telegram_with_a_wrong_checksum_is_explained_whole_and_the_checksum_is_marked() {
        for hex in [WATER, HEAT] {
            let sound = of(&bytes(hex));
            assert_eq!((code(&sound), wrong(&sound)), ("", vec![]));
            let mut damaged = bytes(hex);
            let checksum = damaged.len() - 2;
            damaged[checksum] ^= 1;
            let broken = of(&damaged);
            assert_eq!((code(&broken), wrong(&broken)), ("bad-checksum", vec![(checksum, "checksum")]));
            let meanings = |explained: &Explained| explained.parts.iter().map(|p| p.what.clone()).collect::<Vec<_>>();
            assert_eq!(meanings(&broken), meanings(&sound));
        }
    }

    #[test]
    fn half_a_telegram_is_explained_as_far_as_it_goes() {
        let whole = bytes(WATER);
        // Within the volume: 04 13 31 D4 | 00 00.
        let half = of(&whole[..29]);
        assert_eq!((code(&half), wrong(&half)), ("truncated", vec![(27, "cut off")]));
        let sound = of(&whole);
        assert_eq!(half.parts[..half.parts.len() - 1], sound.parts[..half.parts.len() - 1]);
        // Behind the volume's DIF and VIF.
        let half = of(&whole[..27]);
        assert_eq!(
            (code(&half), wrong(&half).len(), half.parts.last().map(|part| part.is_wrong)),
            ("truncated", 1, Some(true))
        );
    }

    #[test]
    fn noise_is_a_fault_only_where_there_is_no_telegram() {
        let noise = of(&[0x00, 0x7F, 0x55]);
        assert_eq!((code(&noise), wrong(&noise)), ("no-frame", vec![(0, "belongs to no telegram")]));
        let registered = of(&[b"CRL:".as_slice(), &bytes(WATER), b"\r\n"].concat());
        assert_eq!((code(&registered), wrong(&registered).len()), ("", 0));
        let mut damaged = [&[0x00, 0x7F][..], &bytes(WATER)].concat();
        damaged[64 + 2] ^= 1;
        let damaged = of(&damaged);
        assert_eq!((code(&damaged), wrong(&damaged)), ("bad-checksum", vec![(66, "checksum")]));
    }

    #[test]
    fn a_broken_telegram_does_not_hide_the_next_one() {
        let two = of(&[&bytes(WATER)[..40], &bytes(HEAT)].concat());
        assert_eq!((code(&two), wrong(&two).len()), ("truncated", 1));
        assert!(two.parts.iter().any(|part| part.what.starts_with("energy")), "{two:?}");
    }

    #[test]
    fn a_request_is_sound_and_data_that_cannot_be_read_are_marked_where_they_begin() {
        assert_eq!(code(&of(&[0x10, 0x5B, 0x05, 0x60, 0x16])), "");
        let refusal = of(&Mbus::Long { control: 8, address: 1, ci: 0x70, data: vec![8] }.encode());
        assert_eq!((code(&refusal), wrong(&refusal).len()), ("refused", 1));
        // DIF and VIF of four bytes, of which one is there.
        let short = of(&Mbus::Long { control: 8, address: 1, ci: 0x78, data: vec![0x04, 0x13, 0x31] }.encode());
        assert_eq!((code(&short), wrong(&short)), ("undecodable", vec![(7, "data, not read")]));
    }

    #[test]
    fn the_numbers_of_a_maker_s_binary_layout_are_named_where_a_profile_tells_it() {
        use crate::cjt188::layout::Layout;
        let energy = |layout| {
            let explained = explained(&bytes(HEAT), None, Rules::of_layout(layout));
            explained.parts.into_iter().find(|part| part.offset == 19).map(|part| part.what)
        };
        assert_eq!(energy(None).as_deref(), Some("energy, BCD low byte first"));
        assert_eq!(energy(Some(Layout::D)).as_deref(), Some("energy, coded as the profile says"));
    }

    #[test]
    fn replies_of_modbus_tcp_have_no_crc_to_be_wrong() {
        let reply =
            |transaction, pdu: &[u8]| crate::modbus::mbap::Frame { transaction, unit: 1, pdu: pdu.to_vec() }.encode();
        let replies = [reply(7, &[3, 4, 0, 1, 0, 2]), reply(8, &[0x83, 2])].concat();
        let explained = explained(&replies, Some(Dialect::Modbus), Rules::default());
        let lengths = Vec::from_iter(explained.parts.iter().map(|part| part.bytes.len()));
        assert!(explained.fault.is_none() && lengths == [6, 1, 1, 1, 2, 2, 6, 1, 1, 1], "{explained:?}");
    }

    #[test]
    fn a_wrong_crc_of_a_modbus_reply_is_marked() {
        // The standard's example of a reply (V1.1b3 clause 6.3).
        let mut reply = Modbus { unit: 17, pdu: vec![3, 6, 2, 0x2B, 0, 0, 0, 0x64] }.encode();
        reply[9] ^= 1;
        let explained = explained(&reply, Some(Dialect::Modbus), Rules::default());
        assert_eq!((code(&explained), wrong(&explained)), ("bad-checksum", vec![(9, "CRC-16, low byte first")]));
    }

    proptest! {
        #[test]
        fn every_byte_stands_in_exactly_one_part(
            noise in proptest::collection::vec(any::<u8>(), 0..40),
            hex in prop_oneof![Just(WATER), Just(HEAT)],
            cut in 0_usize..80,
            damaged in any::<proptest::sample::Index>(),
            by in any::<u8>(),
            dialect in prop_oneof![Just(None), Just(Some(Dialect::Mbus)), Just(Some(Dialect::Cjt188)), Just(Some(Dialect::Modbus))],
        ) {
            let telegram = bytes(hex);
            let mut all = [&noise, &telegram[..cut.min(telegram.len())], &telegram, &noise].concat();
            let place = damaged.index(all.len());
            all[place] ^= by;
            let explained = explained(&all, dialect, Rules::default());
            let again: Vec<u8> = explained.parts.iter().flat_map(|part| part.bytes.clone()).collect();
            prop_assert_eq!(again, all);
            prop_assert_eq!(explained.fault.is_some(), explained.parts.iter().any(|part| part.is_wrong));
        }
    }
}
