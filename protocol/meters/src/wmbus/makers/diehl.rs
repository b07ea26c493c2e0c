//! Diehl's LFSR cipher, and the two layouts that it hides.
//!
//! ```text
//!   L C M | version type id | A0..A7 | status(3) VIF     | 4B value(4) due value(4) due date(2)      PRIOS
//!   L C M | version type id | 7A | ACC status ? checksum | records                                   configuration bit 12
//! ```
//!
//! Either check has one byte at most, so the plain text must also look like its layout.

use super::writer::{DUE, NOW, Writer, is_date_or_none, vif};
use crate::bytes::{Cursor, checksum};
use crate::mbus::frame::ci;
use crate::mbus::header::Status;
use crate::mbus::record::{Place, Records};
use crate::mbus::vif::{Meaning, Name};
use crate::wmbus::key::Key;
use crate::wmbus::message::Message;
use crate::wmbus::refusal::Refusal;
use crate::wmbus::security::Security;
use crate::wmbus::sender::{Sender, medium};

const MAKERS: [&[u8; 3]; 5] = [b"DME", b"EWT", b"HYD", b"SAP", b"SPL"];

/// The keys that meters leave the factory with.
static LFSR_KEYS: [Key; 2] =
    [Key::lfsr(0x39BC_8A10_E66D_83F8_u64.to_be_bytes()), Key::lfsr(0x5172_8910_E66D_83F8_u64.to_be_bytes())];
static AES_KEYS: [Key; 1] = [Key::aes(0x5172_8910_E66D_83F8_5172_8910_E66D_83F8_u128.to_be_bytes())];

/// The bit in the last header byte that marks scrambled records. The others are the checksum.
const SCRAMBLED: u8 = 0x10;
/// What the plain text of PRIOS begins with.
const PRIOS_CHECK: u8 = 0x4B;
/// No register has more than nine digits.
const PRIOS_LIMIT: u32 = 1_000_000_000;

/// The alarms of a blocked meter, of backflow and of tampering. The others tell of leaks, flooding, the flow's size and the past.
const PRIOS_ERRORS: u32 = 0x8A_2000;
/// What is left of the battery's life.
const PRIOS_HALF_YEARS: u32 = 0x1F00;
const POWER_LOW: Status = Status(0x04);

/// The published keys that are worth trying.
pub(in crate::wmbus) fn published_keys(sender: &Sender, security: Security) -> &'static [Key] {
    match security {
        Security::Lfsr => &LFSR_KEYS,
        Security::Mode5 if sender.is_by(&MAKERS) => &AES_KEYS,
        _ => &[],
    }
}

/// A frame in that cipher.
#[derive(Debug, Clone, Copy)]
pub(in crate::wmbus) struct Scrambled<'a> {
    address: [u8; 8],
    /// From the control information on.
    header: [u8; 5],
    data: &'a [u8],
}

impl<'a> Scrambled<'a> {
    /// `frame`, which has no link CRCs, if it is one.
    pub(in crate::wmbus) fn of(frame: &'a [u8]) -> Option<Self> {
        let mut cursor = Cursor::new(frame.get(2..)?);
        let (address, header) = (cursor.array()?, cursor.array::<5>()?);
        let is_scrambled = match header {
            [ci::SHORT_HEADER, .., last] => last & SCRAMBLED != 0,
            [kind, ..] => matches!(kind, 0xA0..=0xA7),
        };
        (is_scrambled && Sender::of(address).is_by(&MAKERS)).then_some(Self { address, header, data: cursor.rest() })
    }

    pub(in crate::wmbus) fn sender(&self) -> Sender {
        let as_sent = Sender::of(self.address);
        // Sappel's serial number takes the place of version and device type, too.
        if as_sent.is_by(&[b"SAP"]) && self.is_prios() {
            return Sender { version: 0, medium: medium::WATER, ..as_sent };
        }
        let [m0, m1, version, medium, i0, i1, i2, i3] = self.address;
        Sender::of([m0, m1, i0, i1, i2, i3, version, medium])
    }

    const fn is_prios(&self) -> bool {
        !matches!(self.header, [ci::SHORT_HEADER, ..])
    }

    pub(in crate::wmbus) fn open(&self, key: &[u8; 8]) -> Result<Message, Refusal> {
        let plain = self.decrypted(key);
        let [_, access, status, _, last] = self.header;
        if self.is_prios() {
            // Public decoders disagree on what another VIF means.
            let unit = if self.sender().medium == medium::HEAT { vif::KILOWATT_HOURS } else { vif::LITRES };
            if last != unit {
                return Err(Refusal::Layout);
            }
            let [_, s0, s1, s2, _] = self.header;
            let state = u32::from_le_bytes([s0, s1, s2, 0]);
            let message = Message::of_maker(self.sender(), prios(&plain, unit, state).ok_or(Refusal::WrongKey)?)?;
            let status = if state & PRIOS_HALF_YEARS == 0 { POWER_LOW } else { Status(0) };
            return Ok(message.with_header(None, status, None));
        }
        if (checksum(&plain) ^ last) & !SCRAMBLED != 0 || !are_records_of_a_meter(&plain) {
            return Err(Refusal::WrongKey);
        }
        Ok(Message::of_maker(self.sender(), plain)?.with_header(Some(access), Status(status), None))
    }

    fn decrypted(&self, key: &[u8; 8]) -> Vec<u8> {
        let words = [&key[..], &self.address, &self.header].into_iter().flat_map(|bytes| bytes.as_chunks().0);
        let mut state = words.fold(0, |state, word| state ^ u32::from_be_bytes(*word));
        let shift = |state: u32, _| state << 1 | (state >> 1 ^ state >> 2 ^ state >> 11 ^ state >> 31) & 1;
        let decrypt = |byte: &u8| {
            state = (0..8).fold(state, shift);
            byte ^ state as u8
        };
        self.data.iter().map(decrypt).collect()
    }
}

/// The records of PRIOS plain text. Short frames end after the current value.
fn prios(plain: &[u8], unit: u8, state: u32) -> Option<Vec<u8>> {
    let register = |bytes| Some(u32::from_le_bytes(bytes)).filter(|register| *register < PRIOS_LIMIT);
    let mut cursor = Cursor::new(plain.strip_prefix(&[PRIOS_CHECK])?);
    let mut writer = Writer::default().number(NOW, unit, register(cursor.array()?)?).errors(state & PRIOS_ERRORS);
    if let Some(due) = cursor.array() {
        writer = writer.number(DUE, unit, register(due)?);
        if let Some(date) = cursor.array() {
            writer = is_date_or_none(date).then(|| writer.date(DUE, date))?;
        }
    }
    Some(writer.finish())
}

/// Whether all are records that the standard knows, and the current energy or volume is among them.
fn are_records_of_a_meter(plain: &[u8]) -> bool {
    let (mut records, mut has_counter) = (Records::new(plain, false), false);
    let are_known = records.all(|record| {
        record.is_ok_and(|record| {
            has_counter |= record.is(Meaning::Energy, Place::CURRENT) || record.is(Meaning::Volume, Place::CURRENT);
            record.name != Name::Standard("Reserved")
        })
    });
    are_known && has_counter
}
