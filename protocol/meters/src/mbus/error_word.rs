//! A meter's own error word: where it stands, and what its bits mean.
//!
//! The standard leaves the bits to the maker, so each is taken for an error unless more is known. An error lets bills estimate a
//! standstill; a leak, a past event or a flow that is merely small or large must not.
//!
//! What is known of makers is no part of their profiles: another profile would flag their meters `unit-changed`.

use serde::Deserialize;

use super::header::{Header, manufacturer};
use super::record::{Function, Place, Record};
use super::value::Value;
use super::vif::{Extension, MAKERS_OWN, Meaning, Name};
use metering_model::meter::{Quality, Quantity, Reading};

/// The bits of an error word that are no error of the meter. Every other bit is one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct ErrorBits {
    /// Those that tell of a low battery.
    pub low_battery: u64,
    /// Those that leave the counting as it is, such as a leak or a past event.
    pub information: u64,
}

impl ErrorBits {
    /// The flags of a reading whose error word is `word`.
    pub const fn quality(self, word: u64) -> Quality {
        let has_error = word & !(self.low_battery | self.information) != 0;
        let error = if has_error { Quality::METER_ERROR } else { Quality(0) };
        if word & self.low_battery == 0 { error } else { error.with(Quality::LOW_BATTERY) }
    }
}

/// The error word of some models.
struct Known {
    makers: &'static [&'static [u8; 3]],
    /// Empty: any.
    versions: &'static [u8],
    /// Empty: any.
    media: &'static [u8],
    /// The VIFE behind the maker's own VIF; `None` for the standard's record.
    vife: Option<u8>,
    bits: ErrorBits,
}

const THERMAL: &[u8] = &[0x04, 0x0A, 0x0B, 0x0C, 0x0D];
const WATER: &[u8] = &[0x06, 0x07, 0x15, 0x16];
const ANY: &[u8] = &[];

const fn known(makers: &'static [&'static [u8; 3]], versions: &'static [u8], media: &'static [u8]) -> Known {
    Known { makers, versions, media, vife: None, bits: ErrorBits { low_battery: 0, information: 0 } }
}

/// From Kamstrup's technical descriptions, and from the drivers of wmbusmeters.
const KNOWN: [Known; 17] = [
    // MULTICAL 303, 403, 603, 803: a past loss of power, external alarms, high flow, leaks and bursts.
    known(&[b"KAM"], ANY, THERMAL).under(0x22).low_battery(0x2).information(0xF80C_F805),
    // MULTICAL 302: a past loss of power.
    known(&[b"KAM"], ANY, THERMAL).under(0x21).information(0x1),
    // MULTICAL 402, 602: the same, leaks and bursts.
    known(&[b"KAM"], ANY, THERMAL).information(0x341),
    // MULTICAL 21 and flowIQ: all but a dry meter, reverse flow and tampering.
    known(&[b"KAM", b"KAW"], ANY, WATER).under(0x20).information(!0x3),
    known(&[b"KAM", b"KAW"], ANY, WATER).under(0x23).low_battery(0x20).information(!0x33),
    // Qalcosonic and PolluStat: a small temperature difference.
    known(&[b"AXI", b"SEN"], ANY, THERMAL).information(0x400_0000),
    // SensoStar: a reset.
    known(&[b"EFE"], ANY, THERMAL).low_battery(0x80).information(0x40),
    // Engelmann's radio module: a reset, a leak.
    known(&[b"EFE"], &[0x00], WATER).information(0x22),
    // WaterStar M: a leak or no use, high flow.
    known(&[b"EFE"], &[0x03, 0x70], WATER).low_battery(0x10).information(0x140),
    known(&[b"DWZ"], ANY, WATER).low_battery(0x10).information(0x140),
    // ELF 2: low and high flow, too many read-outs.
    known(&[b"APA"], &[0x42], THERMAL).low_battery(0x2080).information(0x8021),
    // Ultrimis: no flow, hot water, bursts, leaks, and what has happened this month and last.
    known(&[b"APA"], &[0x01, 0x20], &[0x16]).low_battery(0x2).information(0xFF_FFB8),
    // Minomess: bursts, leaks, a meter of the wrong size, past events.
    known(&[b"ZRI"], &[0x00, 0x01], WATER).low_battery(0x4).information(0xB7E0),
    // Aventies and Euris: a reset.
    known(&[b"AAA", b"INE", b"RAM"], &[0x25, 0x55], ANY).low_battery(0x4).information(0x20),
    // Kaden: a past loss of power.
    known(&[b"VIP"], &[0x1E], ANY).information(0x1),
    // aquastream: bursts, leaks, no flow, high flow.
    known(&[b"IMT"], &[0x01], WATER).low_battery(0x100).information(0x48C),
    // GWF: leaks and bursts.
    known(&[b"GWF"], &[0x01, 0x3C], ANY).low_battery(0x20).information(0xA),
];

impl Known {
    const fn under(self, vife: u8) -> Self {
        Self { vife: Some(vife), ..self }
    }

    const fn low_battery(mut self, bits: u64) -> Self {
        self.bits.low_battery = bits;
        self
    }

    const fn information(mut self, bits: u64) -> Self {
        self.bits.information = bits;
        self
    }

    fn fits(&self, header: Header) -> bool {
        let allows = |list: &[u8], code| list.is_empty() || list.contains(&code);
        is_by(header, self.makers) && allows(self.versions, header.version) && allows(self.media, header.medium)
    }
}

fn is_by(header: Header, makers: &[&[u8; 3]]) -> bool {
    makers.iter().any(|letters| manufacturer(**letters) == header.manufacturer)
}

/// Flags `reading` as the error words among its `records` say. A profile's `own` bits go before what is known of the maker. It
/// returns the first word that is not zero.
pub(super) fn flag(
    reading: &mut Reading,
    header: Option<Header>,
    records: &[&Record<'_>],
    own: Option<ErrorBits>,
) -> Option<i64> {
    let of_model = || KNOWN.iter().filter(|known| header.is_some_and(|header| known.fits(header)));
    let standard_bits = of_model().find(|known| known.vife.is_none()).map(|known| known.bits).unwrap_or_default();
    // A second word may have an error that the stored one lacks.
    let stored = reading.value(Quantity::ErrorFlags);
    let standard = stored.filter(|stored| *stored != 0).or_else(|| word(records, is_error_flags));
    let standard = standard.map(|word| (word, standard_bits));
    let of_maker = of_model().filter_map(|known| {
        let vife = known.vife?;
        Some((word(records, |record| is_makers(record, vife))?, known.bits))
    });
    let mut first = None;
    for (value, bits) in standard.into_iter().chain(of_maker).filter(|(word, _)| *word != 0) {
        reading.quality = reading.quality.with(own.unwrap_or(bits).quality(value.cast_unsigned()));
        first = first.or(Some(value));
    }
    if header.is_some_and(|header| is_by(header, &[b"QDS", b"LSE"])) && records.iter().any(|it| is_error_date(it)) {
        reading.quality = reading.quality.with(Quality::METER_ERROR);
    }
    first
}

/// The bits of all numbers among the device's own current records that `are_meant`. Some makers send it as a value "during error state".
fn word(records: &[&Record<'_>], are_meant: impl Fn(&Record<'_>) -> bool) -> Option<i64> {
    let is_current = |place: Place| place == Place::CURRENT || place == DURING_ERROR;
    let meant = records.iter().filter(|record| is_current(record.place) && are_meant(record));
    let words = meant.filter_map(|record| match record.value {
        Value::Number(amount) => amount.fixed().map(|fixed| fixed.value),
        _ => None,
    });
    words.reduce(|one, other| one | other)
}

const DURING_ERROR: Place = Place { function: Function::DuringError, ..Place::CURRENT };

fn is_error_flags(record: &Record<'_>) -> bool {
    record.meaning == Meaning::ErrorFlags && record.extension == Extension::NONE
}

fn is_makers(record: &Record<'_>, vife: u8) -> bool {
    record.name == Name::Standard(MAKERS_OWN) && record.extension == Extension::NONE.with(vife)
}

/// Qundis and Siemens tell an error by the day on which it began.
fn is_error_date(record: &Record<'_>) -> bool {
    let is_day = matches!(record.value, Value::Time(date) if date.year.is_some() && date.month.and(date.day).is_some());
    is_day && record.is(Meaning::Date, DURING_ERROR)
}
