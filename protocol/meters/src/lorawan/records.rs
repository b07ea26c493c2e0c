//! Payloads of M-Bus records, read by the rules of EN 13757-3 as those of any other meter.

use super::refusal::Refusal;
use super::uplink::Uplink;
use crate::bytes::Cursor;
use crate::decoded::Values;
use crate::golden::Telegram;
use crate::mbus::frame::ci;
use crate::mbus::header::{Header, Status};
use crate::mbus::payload::Payload;
use crate::mbus::profile::Profile;
use crate::mbus::record::{Part, parts};
use crate::mbus::values;
use crate::mbus::vif::Meaning;
use metering_model::meter::Quality;

/// The records that an uplink has or stands for.
#[derive(Debug, Clone)]
pub(super) struct Records {
    /// The meter's whole address, if the uplink has it.
    pub(super) meter: Option<Header>,
    pub(super) status: Status,
    pub(super) data: Vec<u8>,
}

/// The bytes of one record. A maker's data behind the records have only a `dif` and a `value`.
#[derive(Debug, Clone, Copy)]
pub(super) struct Record<'a> {
    pub(super) dif: &'a [u8],
    pub(super) vif: &'a [u8],
    pub(super) value: &'a [u8],
}

impl Records {
    /// Those in `data`, which no header precedes. An enhanced identification among them may name the meter.
    pub(super) fn bare(data: Vec<u8>) -> Result<Self, Refusal> {
        let address = split(&data)?.into_iter().find(|record| record.dif == [0x07] && record.vif == [0x79]);
        // A long header is an address, an access number, a status and a signature.
        let meter = address.and_then(|address| Header::decode(&mut Cursor::new(&[address.value, &[0; 4]].concat())));
        Ok(Self { meter, status: Status(0), data })
    }

    /// Reads them as those of the `assumed` device, unless they name theirs. The storage number `latest` has the values of
    /// the last hour or day, which are the reading even if their date is invalid.
    pub(super) fn read(
        self,
        profile: &Profile,
        assumed: Option<Header>,
        latest: Option<u64>,
    ) -> Result<Uplink, Refusal> {
        let header = self.meter.or(assumed);
        let payload = Payload { header, status: self.status, ..Payload::parse(ci::NO_HEADER, &self.data)? };
        let mut values = values::of(std::slice::from_ref(&payload), profile);
        if let Some(storage) = latest.filter(|_| values.decoded.reading.lacks_main_register) {
            values = undated(&payload, storage, profile).unwrap_or(values);
        }
        let id = self.meter.map(|meter| format!("{:08X}", meter.id));
        let id = id.or_else(|| Some(format!("{:08}", payload.fabrication()?)));
        values.decoded.reading.identity = id.unwrap_or_default();
        Ok(Uplink { values, meter: self.meter, records: self.data })
    }
}

/// The values of `storage` in place of current ones, of which there must be none. Their time is in doubt.
fn undated(payload: &Payload<'_>, storage: u64, profile: &Profile) -> Option<Values> {
    let mut current = payload.records.iter().filter(|record| record.place.storage == 0);
    if current.any(|record| matches!(record.meaning, Meaning::Energy | Meaning::Volume)) {
        return None;
    }
    let mut moved = payload.clone();
    moved.records.retain(|record| !matches!(record.meaning, Meaning::Date | Meaning::DateTime));
    for record in moved.records.iter_mut().filter(|record| record.place.storage == storage) {
        record.place.storage = 0;
    }
    let mut values = values::of(&[moved], profile);
    let reading = &mut values.decoded.reading;
    reading.quality = reading.quality.with(Quality::CLOCK_OFF);
    (!reading.lacks_main_register).then_some(values)
}

/// All records of `data`, without fillers.
pub(super) fn split(data: &[u8]) -> Result<Vec<Record<'_>>, Refusal> {
    let mut cursor = Cursor::new(data);
    let mut records = Vec::new();
    for part in parts(data) {
        let lengths = match part {
            Part::Record { dif, vif, value } => [dif, vif, value],
            Part::Makers(length) => [1, 0, length],
            Part::Filler => [1, 0, 0],
        };
        let [dif, vif, value] = lengths.map(|length| cursor.take(length).unwrap_or_default());
        if part != Part::Filler {
            records.push(Record { dif, vif, value });
        }
    }
    if !cursor.is_empty() {
        Payload::parse(ci::NO_HEADER, data)?;
    }
    Ok(records)
}

/// The records of `values` that are sent without their `headers`.
pub(super) fn with_headers(headers: &[Telegram], values: &[u8]) -> Option<Vec<u8>> {
    let mut cursor = Cursor::new(values);
    let records = headers.iter().map(|header| Some([&header.0, cursor.take(value_length(&header.0)?)?].concat()));
    records.collect::<Option<Vec<_>>>().map(|records| records.concat())
}

/// Why `headers` cannot be given to `length` bytes of values.
pub(super) fn headers_fault(headers: &[Telegram], length: usize) -> Option<String> {
    let is_whole = |header: &Telegram| {
        let record = with_headers(std::slice::from_ref(header), &[0; 8]).unwrap_or_default();
        matches!(parts(&record).as_slice(), [Part::Record { dif, vif, .. }] if dif + vif == header.0.len())
    };
    if let Some(header) = headers.iter().find(|header| !is_whole(header)) {
        return Some(format!("header {:02X?} is none: write the DIF and VIF of a number, such as \"04 06\"", header.0));
    }
    let needed: usize = headers.iter().filter_map(|header| value_length(&header.0)).sum();
    (needed > length).then(|| format!("headers: they need {needed} bytes, but {length} follow start: write lengths"))
}

/// The bytes of the number that a record's `header` announces.
fn value_length(header: &[u8]) -> Option<usize> {
    match header.first()? & 0x0F {
        coding @ (1..=4 | 6) => Some(coding.into()),
        coding @ (9..=12 | 14) => Some((coding - 8).into()),
        5 => Some(4),
        7 => Some(8),
        _ => None,
    }
}
