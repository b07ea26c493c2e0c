//! Profiles of M-Bus models: how a model is recognised, which record is which quantity, how the valve is moved.
//!
//! ```text
//!   [recognise] manufacturer SEN, versions [11], media [4]   against the header of the answer, or a secondary address
//!   standard = true                   what no column names is read by the rules of EN 13757-3
//!   [[column]]  quantity = "energy"   record = "energy" at storage 0, tariff 0, subunit 0, instantaneous
//!   [[skip]]    record = "volume", subunit = 1            a register that is left out on purpose
//!   [history]   ask, back             what turns its answer to what it kept, and back to what it measures
//! ```

use std::fmt;

use serde::{Deserialize, Deserializer, de};

pub use super::column::Column;
use super::column::{self, meaning};
pub use super::due::DueValues;
use super::error_word::ErrorBits;
use super::frame::MOST_DATA;
use super::header::{self, Header};
use super::payload::Payload;
use super::record::Record;
use super::unread::Skip;
use super::vif::Meaning;
use crate::choice::Choice;
use crate::named::columns;
use metering_model::meter::{Address, Kept, SetDay, ValveState};

/// The profile of one M-Bus model.
#[derive(Debug, Clone, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Profile {
    /// Its name, unique.
    pub name: String,
    /// By what an unnamed meter is known as this model; absent: by nothing.
    #[serde(default, deserialize_with = "recognise")]
    pub recognise: Option<Recognise>,
    /// Whether quantities without a column are read by the rules of the standard.
    #[serde(default)]
    pub standard: bool,
    /// Which record is which quantity.
    #[serde(rename = "column", default, deserialize_with = "listed")]
    pub columns: Option<Vec<Column>>,
    /// The registers that are left out on purpose.
    #[serde(rename = "skip", default)]
    pub skips: Vec<Skip>,
    /// What the bits of its error word mean; absent: what is known of its maker, or else that each is an error.
    pub errors: Option<ErrorBits>,
    /// Which of its stored values may be those of a due date.
    #[serde(default)]
    pub due: DueValues,
    /// Whether the model acknowledges SND_NKE; absent: it is tried.
    pub link_reset: Option<bool>,
    /// The subcode of an application reset that is sent before each read; absent: none is.
    pub application_reset: Option<u8>,
    /// Which end of a day the model means by a date without a time of day; absent: nobody knows.
    pub set_day: Option<SetDay>,
    /// How its answer is turned to what it kept, where an ordinary one does not have it; absent: it cannot be.
    pub history: Option<Turning>,
    /// The valve, where the model may have one.
    pub valve: Option<Valve>,
    /// Whether a radio model sends telegrams in clear text beside its encrypted ones.
    #[serde(default)]
    pub sends_clear_text: bool,
}

impl Profile {
    /// One that reads these `columns`, and all else by the rules of the standard.
    pub(crate) fn standard(name: &str, columns: &[Column]) -> Self {
        Self { name: name.to_owned(), columns: Some(columns.to_vec()), standard: true, ..Self::default() }
    }

    /// Why no meter can be read by it.
    pub fn fault(&self) -> Option<String> {
        let text = "neither [[column]] nor standard = true: write what is to be read";
        (self.columns.is_none() && !self.standard).then(|| text.to_owned())
    }

    /// Whether it says anything that only holds for a certain model.
    pub(crate) fn is_of_model(&self) -> bool {
        let Self { recognise, columns, skips, errors, due, application_reset, set_day, history, valve, .. } = self;
        let of_records = columns.is_some() || !skips.is_empty() || errors.is_some() || *due != DueValues::default();
        let of_dialogues = application_reset.is_some() || history.is_some() || valve.is_some();
        recognise.is_some() || set_day.is_some() || of_records || of_dialogues
    }

    /// The columns for a meter that sent `header` and `records`: its own, and the standard's for other quantities.
    pub(crate) fn columns_for(&self, header: Option<Header>, records: &[&Record<'_>]) -> Vec<Column> {
        let own = self.columns.as_deref().unwrap_or_default();
        let names_pressure = own.iter().any(|own| own.record == Meaning::Pressure);
        let is_free = |column: &Column| {
            let is_taken = own.iter().any(|own| own.quantity == column.quantity);
            self.standard && !is_taken && !(names_pressure && column.record == Meaning::Pressure)
        };
        own.iter().map(|own| own.of_maker(header)).chain(column::standard(header, records).filter(is_free)).collect()
    }

    /// Whether it knows the meter with this header as its model.
    pub fn knows(&self, header: &Header) -> bool {
        let Header { manufacturer, version, medium, .. } = *header;
        self.recognise.as_ref().is_some_and(|recognise| recognise.fits(manufacturer, version, medium))
    }

    /// The same by what a secondary address tells.
    pub fn knows_address(&self, address: &Address) -> bool {
        let (Address::MbusSecondary { manufacturer, version, medium, .. }
        | Address::MbusEnhanced { manufacturer, version, medium, .. }) = *address
        else {
            return false;
        };
        self.recognise.as_ref().is_some_and(|recognise| recognise.fits(manufacturer, version, medium))
    }
}

impl Choice<Profile> {
    /// The profile for the meter that sent `telegrams`.
    pub(crate) fn for_telegrams(&self, telegrams: &[Payload<'_>]) -> &Profile {
        let header = telegrams.iter().find_map(|telegram| telegram.header);
        self.pick(|profile| header.is_some_and(|header| profile.knows(&header)))
    }
}

/// What the header of a model says; what is absent may be anything.
#[derive(Debug, Clone, PartialEq, Eq, Default, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Recognise {
    /// The manufacturer's three letters, as a number.
    #[serde(default, deserialize_with = "manufacturer")]
    pub manufacturer: Option<u16>,
    /// The versions; empty: any.
    #[serde(default)]
    pub versions: Vec<u8>,
    /// The media; empty: any.
    #[serde(default)]
    pub media: Vec<u8>,
}

impl Recognise {
    /// Whether a header may be of this model.
    pub fn fits(&self, manufacturer: u16, version: u8, medium: u8) -> bool {
        let allows = |list: &[u8], code| list.is_empty() || list.contains(&code);
        self.manufacturer.is_none_or(|wanted| wanted == manufacturer)
            && allows(&self.versions, version)
            && allows(&self.media, medium)
    }

    /// How much it asks of a header: what asks for more is tried first.
    pub fn strictness(&self) -> usize {
        let asks = [self.manufacturer.is_some(), !self.versions.is_empty(), !self.media.is_empty()];
        asks.into_iter().filter(|asks| *asks).count()
    }
}

impl fmt::Display for Recognise {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let codes = |thing: &str, codes: &[u8]| {
            let words: Vec<_> = codes.iter().map(ToString::to_string).collect();
            (!codes.is_empty()).then(|| format!("{thing} {}", words.join(" or ")))
        };
        let parts = [
            self.manufacturer.map(super::header::manufacturer_letters),
            codes("version", &self.versions),
            codes("medium", &self.media),
        ];
        f.write_str(&parts.into_iter().flatten().collect::<Vec<_>>().join(", "))
    }
}

/// How the valve of an M-Bus model is moved and read.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Valve {
    /// The data of the SND_UD (CI 51) that opens it.
    #[serde(deserialize_with = "command")]
    pub open: Vec<u8>,
    /// The data of the SND_UD (CI 51) that closes it.
    #[serde(deserialize_with = "command")]
    pub close: Vec<u8>,
    /// The record that tells its state.
    #[serde(deserialize_with = "meaning")]
    pub record: Meaning,
    /// The record's number when open.
    pub says_open: i64,
    /// The record's number when closed.
    pub says_closed: i64,
    /// The record's number when faulty.
    pub says_fault: i64,
}

impl Valve {
    /// What the record's number says; any other number (moving) says nothing.
    pub const fn state(&self, says: i64) -> Option<ValveState> {
        match says {
            _ if says == self.says_open => Some(ValveState::Open),
            _ if says == self.says_closed => Some(ValveState::Closed),
            _ if says == self.says_fault => Some(ValveState::Fault),
            _ => None,
        }
    }
}

/// How the answer of a model is turned to what it kept: which of its logs, or which storage numbers, it says next.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Turning {
    /// What it keeps.
    pub keeps: Kept,
    /// Control information and data of the SND_UD before it is asked for its history: 50h and a subcode, 51h and a
    /// selection of records, or a maker's own.
    #[serde(deserialize_with = "command")]
    pub ask: Vec<u8>,
    /// The same before each ordinary read: nobody knows whether an earlier dialogue came to its end.
    #[serde(deserialize_with = "command")]
    pub back: Vec<u8>,
}

fn listed<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Vec<Column>>, D::Error> {
    columns(from).map(Some)
}

fn command<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<u8>, D::Error> {
    let data = Vec::<u8>::deserialize(from)?;
    match data.len() {
        1..=MOST_DATA => Ok(data),
        length => Err(de::Error::custom(format_args!("a command of {length} bytes: write 1 to {MOST_DATA}"))),
    }
}

fn recognise<'de, D: Deserializer<'de>>(from: D) -> Result<Option<Recognise>, D::Error> {
    let recognise = Recognise::deserialize(from)?;
    match recognise.strictness() {
        0 => Err(de::Error::custom("recognise: every meter fits: write manufacturer, versions or media, or remove it")),
        _ => Ok(Some(recognise)),
    }
}

fn manufacturer<'de, D: Deserializer<'de>>(from: D) -> Result<Option<u16>, D::Error> {
    let text = String::deserialize(from)?;
    match text.as_bytes() {
        [a, b, c] if [a, b, c].into_iter().all(u8::is_ascii_uppercase) => Ok(Some(header::manufacturer([*a, *b, *c]))),
        _ => Err(de::Error::custom(format_args!("manufacturer \"{text}\" is none: write three capital letters"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(text: &str) -> Result<Profile, String> {
        toml::from_str(text).map_err(|error| error.message().to_owned())
    }

    fn recognise(rest: &str) -> Recognise {
        let text = format!("name = 'p'\ncolumn = []\nrecognise = {{ manufacturer = 'SEN'{rest} }}");
        parse(&text).ok().and_then(|profile| profile.recognise).expect("parses")
    }

    #[test]
    fn what_is_not_said_of_a_model_may_be_anything_and_what_says_more_is_stricter() {
        let (any, one) = (recognise(""), recognise(", versions = [11], media = [4, 12]"));
        let sen = header::manufacturer(*b"SEN");
        assert!(any.fits(sen, 99, 7) && !any.fits(sen + 1, 99, 7));
        assert!(one.fits(sen, 11, 12) && !one.fits(sen, 10, 12) && !one.fits(sen, 11, 7));
        assert!(one.strictness() > any.strictness());
        assert_eq!(one.to_string(), "SEN, version 11, medium 4 or 12");
        let heat = Recognise { media: vec![4], ..Recognise::default() };
        assert!(heat.fits(1, 2, 4) && !heat.fits(1, 2, 7));
        assert_eq!((heat.to_string().as_str(), heat.strictness()), ("medium 4", 1));
    }

    #[test]
    fn what_fits_every_meter_recognises_none() {
        let refused = parse("name = 'p'\ncolumn = []\nrecognise = {}").map(|_| ()).expect_err("refused");
        assert!(refused.contains("every meter fits"), "{refused}");
    }

    #[test]
    fn a_secondary_address_tells_the_model_and_a_primary_one_does_not() {
        let text = "name = 'p'\ncolumn = []\nrecognise = { manufacturer = 'SEN' }";
        let profile = parse(text).expect("parses");
        let address = Address::MbusSecondary { id: 1, manufacturer: 0x4CAE, version: 1, medium: 4 };
        assert!(profile.knows_address(&address) && !profile.knows_address(&Address::MbusPrimary(1)));
    }

    #[test]
    fn a_column_holds_what_its_record_measures_and_each_quantity_once() {
        let column = |quantity: &str, record: &str| format!("{{ quantity = '{quantity}', record = '{record}' }}");
        let with = |columns: &[String]| parse(&format!("name = 'p'\ncolumn = [{}]", columns.join(", ")));
        let refused = |columns: &[String]| with(columns).map(|_| ()).expect_err("refused");
        let energy = column("energy", "energy");
        assert!(with(&[energy.clone(), column("cooling_energy", "energy")]).is_ok());
        assert!(refused(&[energy.clone(), energy.clone()]).contains("column 2 (energy)"));
        assert!(refused(&[energy, column("volume", "flow")]).contains("record \"flow\" is no volume"));
        assert!(refused(&[column("on_time", "date")]).contains("record \"date\" is no on_time"));
    }

    #[test]
    fn letters_of_a_manufacturer_are_three_capitals() {
        for wrong in ["sen", "SE", "SENS", "S3N"] {
            let text = format!("name = 'p'\ncolumn = []\nrecognise = {{ manufacturer = '{wrong}' }}");
            assert!(parse(&text).map(|_| ()).expect_err("refused").contains("three capital letters"), "{wrong}");
        }
    }
}
