//! Decodes the bytes of one connection: first which unit it is, then what the unit's meters say.
//!
//! ```text
//!   plain     register pattern --> Registered --> everything is Data, as it came
//!   packets   7B 01 ---------> Registered --> 7B 09 is Data; every 7B 01 is answered, 7B 02 is a Goodbye
//!   neither a registration nor the beginning of one --> NotAUnit
//! ```
//!
//! A heartbeat is never removed from the data: FE is a heartbeat, the preamble of CJ/T 188 and a byte of any meter, and
//! the stream does not say which. A piece that is nothing but heartbeats is reported beside the data, so that it can be
//! echoed while no meter is being asked.
//!
//! The first pattern that fits decides, and is waited for while it still may fit. How long, is for the caller to say:
//! there is no clock here. After a Goodbye or NotAUnit nothing more is decoded.

use std::sync::Arc;

use super::packet::{ID, Layout, Packet, Scanner, kind};
use super::pattern::{Fit, Pattern};
use crate::scanner::FrameFault;

/// How the units of one port speak.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct UnitFormat {
    /// What a plain unit may register with; each names the id.
    pub register: Vec<Pattern>,
    /// What a unit says to show that it lives.
    pub heartbeats: Vec<Heartbeat>,
    /// What a unit puts before its frames.
    pub prefix: Option<Pattern>,
    /// What a unit puts around everything.
    pub wrapper: Wrapper,
}

/// What a unit says to show that it lives.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Heartbeat {
    /// Its bytes.
    pub pattern: Pattern,
    /// Whether the unit wants to hear it back.
    pub echo: bool,
}

/// What a unit puts around everything.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Wrapper {
    /// Nothing.
    Plain,
    /// Packets in 7B.
    Packets(Layout),
}

/// What a connection said.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum UnitEvent {
    /// The unit's id; once.
    Registered(String),
    /// Bytes of its meters, or anything else.
    Data(Vec<u8>),
    /// To be written to the unit, now.
    Answer(Vec<u8>),
    /// To be written to the unit once no meter is being asked: a heartbeat it wants to hear back.
    Echo(Vec<u8>),
    /// The unit hangs up.
    Goodbye,
    /// Whoever connected does not speak like a unit of this port.
    NotAUnit,
}

/// The decoder of one connection.
#[derive(Debug, Clone)]
pub struct UnitDecoder {
    format: Arc<UnitFormat>,
    stage: Stage,
    /// The bytes the unit registered with.
    registration: Vec<u8>,
}

#[derive(Debug, Clone)]
enum Stage {
    /// Has not registered; the bytes so far.
    Unregistered(Vec<u8>),
    Plain,
    Packets {
        scanner: Scanner,
        id: Option<[u8; ID]>,
        noise: usize,
    },
    Over,
}

/// Who says more bytes than this that are no packet, before registering, is no unit.
const MAX_NOISE: usize = 256;
/// The most bytes decoded in one go.
const CHUNK: usize = 1024;

impl UnitDecoder {
    /// For a connection that has said nothing yet.
    pub fn new(format: Arc<UnitFormat>) -> Self {
        let stage = match format.wrapper {
            Wrapper::Plain => Stage::Unregistered(Vec::new()),
            Wrapper::Packets(layout) => Stage::Packets { scanner: Scanner::new(layout), id: None, noise: 0 },
        };
        Self { format, stage, registration: Vec::new() }
    }

    /// What the next bytes say, in order.
    pub fn decode(&mut self, bytes: &[u8]) -> Vec<UnitEvent> {
        match &mut self.stage {
            Stage::Unregistered(so_far) => {
                so_far.extend_from_slice(bytes);
                self.decode_registration()
            }
            Stage::Plain => self.decode_plain(bytes),
            Stage::Packets { .. } => bytes.chunks(CHUNK).flat_map(|chunk| self.decode_packets(chunk)).collect(),
            Stage::Over => Vec::new(),
        }
    }

    /// The bytes that carry `frame` to the unit's meters.
    pub fn wrap(&self, frame: &[u8]) -> Vec<u8> {
        match (&self.stage, self.format.wrapper) {
            (Stage::Packets { id: Some(id), .. }, Wrapper::Packets(layout)) => {
                Packet::to(*id, kind::DOWN, frame.to_vec()).encode(layout)
            }
            _ => frame.to_vec(),
        }
    }

    /// What the unit itself may say between and inside the answers of its meters: heartbeats, prefix and registration.
    pub fn own_messages(&self) -> Vec<Pattern> {
        let UnitFormat { heartbeats, prefix, .. } = &*self.format;
        let registration = Some(Pattern::literal(&self.registration)).filter(|message| !message.is_empty());
        heartbeats.iter().map(|heartbeat| heartbeat.pattern.clone()).chain(prefix.clone()).chain(registration).collect()
    }

    fn decode_registration(&mut self) -> Vec<UnitEvent> {
        let Stage::Unregistered(so_far) = &mut self.stage else { return Vec::new() };
        while !so_far.is_empty() {
            match first_fit(&self.format.register, so_far) {
                Some((pattern, Fit::Whole)) => {
                    let id = pattern.id(so_far).unwrap_or_default();
                    let data = so_far.split_off(pattern.len());
                    self.registration = std::mem::take(so_far);
                    self.stage = Stage::Plain;
                    return std::iter::once(UnitEvent::Registered(id)).chain(self.decode_plain(&data)).collect();
                }
                Some(_) => return Vec::new(),
                None => match first_fit(self.format.heartbeats.iter().map(|heartbeat| &heartbeat.pattern), so_far) {
                    // Some units send heartbeats before they register.
                    Some((pattern, Fit::Whole)) => drop(so_far.drain(..pattern.len())),
                    Some(_) => return Vec::new(),
                    None => {
                        self.stage = Stage::Over;
                        return vec![UnitEvent::NotAUnit];
                    }
                },
            }
        }
        Vec::new()
    }

    fn decode_plain(&self, bytes: &[u8]) -> Vec<UnitEvent> {
        if bytes.is_empty() {
            return Vec::new();
        }
        let echo = self.echo(bytes).filter(|echo| !echo.is_empty()).map(UnitEvent::Echo);
        std::iter::once(UnitEvent::Data(bytes.to_vec())).chain(echo).collect()
    }

    /// What the unit wants to hear back, if `bytes` are nothing but heartbeats.
    fn echo(&self, bytes: &[u8]) -> Option<Vec<u8>> {
        let (mut rest, mut echo) = (bytes, Vec::new());
        while !rest.is_empty() {
            let said = self.format.heartbeats.iter().find(|heartbeat| heartbeat.pattern.fit(rest) == Fit::Whole)?;
            let (heartbeat, after) = rest.split_at_checked(said.pattern.len())?;
            if said.echo {
                echo.extend_from_slice(heartbeat);
            }
            rest = after;
        }
        Some(echo)
    }

    fn decode_packets(&mut self, bytes: &[u8]) -> Vec<UnitEvent> {
        let mut events = Vec::new();
        let Stage::Packets { scanner, id, noise } = &mut self.stage else { return events };
        let Wrapper::Packets(layout) = self.format.wrapper else { return events };
        scanner.push(bytes);
        let mut is_over = false;
        while let Some(item) = scanner.next().filter(|_| !is_over) {
            let packet = match item {
                Ok(packet) => packet,
                Err(FrameFault::Garbage(count)) if id.is_none() => {
                    *noise = noise.saturating_add(count);
                    continue;
                }
                Err(_) => continue,
            };
            let is_same = id.is_some_and(|id| id == packet.id);
            match packet.kind {
                kind::REGISTER if is_same || id.is_none() && packet.id_text().is_some() => {
                    if id.replace(packet.id).is_none() {
                        events.push(UnitEvent::Registered(packet.id_text().unwrap_or_default()));
                    }
                    events.push(UnitEvent::Answer(Packet::to(packet.id, kind::REGISTERED, vec![]).encode(layout)));
                }
                kind::GOODBYE if is_same => {
                    events.push(UnitEvent::Answer(Packet::to(packet.id, kind::GONE, vec![]).encode(layout)));
                    events.push(UnitEvent::Goodbye);
                    is_over = true;
                }
                kind::DATA if is_same => events.push(UnitEvent::Data(packet.data)),
                // Another unit on the same connection, or one without an id.
                kind::REGISTER => {
                    events.push(UnitEvent::NotAUnit);
                    is_over = true;
                }
                _ => {}
            }
        }
        if *noise > MAX_NOISE && !is_over {
            events.push(UnitEvent::NotAUnit);
            is_over = true;
        }
        if is_over {
            self.stage = Stage::Over;
        }
        events
    }
}

/// The first pattern that `bytes` begin with, or still may.
fn first_fit<'a>(patterns: impl IntoIterator<Item = &'a Pattern>, bytes: &[u8]) -> Option<(&'a Pattern, Fit)> {
    patterns.into_iter().map(|pattern| (pattern, pattern.fit(bytes))).find(|(_, fit)| *fit != Fit::No)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn pattern(text: &str) -> Pattern {
        Pattern::parse(text).expect("a pattern")
    }

    /// As units are seen to register: eight digits and a phone number, or AA 01 with a phone number; FE each minute.
    fn plain() -> Arc<UnitFormat> {
        Arc::new(UnitFormat {
            register: vec![pattern("{id:8d}{phone:11d}"), pattern("AA 01 {id:11a} 0D")],
            heartbeats: vec![
                Heartbeat { pattern: pattern("FE"), echo: false },
                Heartbeat { pattern: pattern("'ping'"), echo: true },
            ],
            prefix: None,
            wrapper: Wrapper::Plain,
        })
    }

    fn packets() -> Arc<UnitFormat> {
        let wrapper = Wrapper::Packets(Layout::Closed);
        Arc::new(UnitFormat { register: vec![], heartbeats: vec![], prefix: None, wrapper })
    }

    /// What `bytes` say, cut into pieces of `piece` bytes; data joined.
    fn said(format: Arc<UnitFormat>, bytes: &[u8], piece: usize) -> (Vec<UnitEvent>, Vec<u8>) {
        let mut decoder = UnitDecoder::new(format);
        let (mut events, mut data) = (Vec::new(), Vec::new());
        for event in bytes.chunks(piece).flat_map(|piece| decoder.decode(piece)) {
            match event {
                UnitEvent::Data(bytes) => data.extend(bytes),
                other => events.push(other),
            }
        }
        (events, data)
    }

    #[test]
    fn a_registration_is_found_however_it_is_cut_and_what_follows_is_data() {
        for piece in 1..40 {
            let (events, data) = said(plain(), b"1234567813800138000\xFE\x68\x1F", piece);
            assert_eq!(events, [UnitEvent::Registered("12345678".to_owned())]);
            assert_eq!(data, b"\xFE\x68\x1F");
            let (events, data) = said(plain(), b"\xFE\xFE\xAA\x0113800138000\x0D\xE5", piece);
            assert_eq!(events, [UnitEvent::Registered("13800138000".to_owned())]);
            assert_eq!(data, b"\xE5");
        }
    }

    #[test]
    fn what_cannot_become_a_registration_is_no_unit_at_once() {
        for wrong in [&b"GET / HTTP/1.1"[..], b"1234567x", b"\xAA\x02", b"\x00"] {
            assert_eq!(said(plain(), wrong, 1), (vec![UnitEvent::NotAUnit], vec![]));
        }
    }

    #[test]
    fn a_piece_of_nothing_but_heartbeats_is_echoed_and_still_data() {
        let mut decoder = UnitDecoder::new(plain());
        decoder.decode(b"1234567813800138000");
        let echoed = [UnitEvent::Data(b"pingping".to_vec()), UnitEvent::Echo(b"pingping".to_vec())];
        assert_eq!(decoder.decode(b"pingping"), echoed);
        assert_eq!(decoder.decode(b"pin"), [UnitEvent::Data(b"pin".to_vec())]);
        assert_eq!(decoder.decode(b"\xFE"), [UnitEvent::Data(b"\xFE".to_vec())]);
        let mixed = [UnitEvent::Data(b"\xFEping\xFE".to_vec()), UnitEvent::Echo(b"ping".to_vec())];
        assert_eq!(decoder.decode(b"\xFEping\xFE"), mixed);
        assert_eq!(decoder.decode(b"ping\x68"), [UnitEvent::Data(b"ping\x68".to_vec())]);
    }

    #[test]
    fn packets_register_carry_data_both_ways_and_say_goodbye() {
        let id = *b"13800138000";
        let packet = |kind, data: &[u8]| Packet::to(id, kind, data.to_vec()).encode(Layout::Closed);
        let mut decoder = UnitDecoder::new(packets());
        let registered = packet(kind::REGISTERED, &[]);
        let events = decoder.decode(&packet(kind::REGISTER, &[10, 0, 0, 7, 0x13, 0x88]));
        assert_eq!(events, [UnitEvent::Registered("13800138000".to_owned()), UnitEvent::Answer(registered.clone())]);
        assert_eq!(
            decoder.decode(&packet(kind::REGISTER, &[10, 0, 0, 7, 0x13, 0x88])),
            [UnitEvent::Answer(registered)]
        );
        assert_eq!(decoder.decode(&packet(kind::DATA, &[0xE5])), [UnitEvent::Data(vec![0xE5])]);
        assert_eq!(decoder.wrap(&[0x10, 0x40]), packet(kind::DOWN, &[0x10, 0x40]));
        let events = decoder.decode(&packet(kind::GOODBYE, &[]));
        assert_eq!(events, [UnitEvent::Answer(packet(kind::GONE, &[])), UnitEvent::Goodbye]);
        assert_eq!(decoder.decode(&packet(kind::DATA, &[1])), []);
    }

    #[test]
    fn a_second_unit_on_one_connection_is_refused() {
        let register = |id: &[u8; 11]| Packet::to(*id, kind::REGISTER, vec![0; 6]).encode(Layout::Closed);
        let mut decoder = UnitDecoder::new(packets());
        decoder.decode(&register(b"13800138000"));
        assert_eq!(decoder.decode(&register(b"13800138001")), [UnitEvent::NotAUnit]);
    }

    #[test]
    fn what_a_plain_unit_registered_with_is_one_of_its_messages() {
        let mut decoder = UnitDecoder::new(plain());
        decoder.decode(b"1234567813800138000");
        assert!(decoder.own_messages().contains(&Pattern::literal(b"1234567813800138000")));
    }

    proptest! {
        #[test]
        fn data_is_never_changed_whatever_it_holds(
            data in proptest::collection::vec(prop_oneof![Just(0xFE_u8), Just(b'p'), any::<u8>()], 0..300),
            piece in 1_usize..50,
        ) {
            let bytes = [&b"1234567813800138000"[..], &data].concat();
            prop_assert_eq!(said(plain(), &bytes, piece).1, data);
        }

        #[test]
        fn any_bytes_are_decoded_within_bounds(
            bytes in proptest::collection::vec(prop_oneof![Just(0x7B_u8), Just(1), Just(0), any::<u8>()], 0..3000),
            piece in 1_usize..600,
        ) {
            for format in [plain(), packets()] {
                let (events, data) = said(format, &bytes, piece);
                let refusals = events.iter().filter(|event| **event == UnitEvent::NotAUnit).count();
                prop_assert!(refusals <= 1 && data.len() <= bytes.len());
            }
        }
    }
}
