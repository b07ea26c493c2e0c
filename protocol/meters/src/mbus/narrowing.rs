//! The selections into which a search splits one that several meters answer.
//!
//! ```text
//!   identification, digit by digit --> medium --> fabrication number, digit by digit --> version --> manufacturer
//! ```
//!
//! Only digits have wildcards of their own: of the other fields every value is tried, and of the manufacturers the usual ones
//! and those that were found on the line.

use super::header::{self, Header};
use super::selection::Selection;

/// Digits of an identification, and of a fabrication number.
const DIGITS: u8 = 8;
/// A mask of eight any-digits.
const ANY: u32 = 0xFFFF_FFFF;
/// A medium and a version that no meter has: who answers to it does not look at the field. Those below it are tried after it.
const NOBODY: u8 = 0xFE;
/// The same of a manufacturer: it has no letters.
const NO_MANUFACTURER: u16 = 0x7FFE;
/// Media from this one on are reserved.
const RESERVED_MEDIA: u8 = 0x40;
/// Makers of heat and water meters, and of pulse adapters.
const MANUFACTURERS: [&[u8; 3]; 40] = [
    b"ABB", b"ACW", b"AMT", b"APA", b"AXI", b"BMT", b"DFS", b"DME", b"DWZ", b"EDC", b"EFE", b"ELS", b"ELV", b"EMH",
    b"GWF", b"HYD", b"IST", b"ITR", b"ITW", b"KAM", b"LSE", b"LSZ", b"LUG", b"MAD", b"NZR", b"PAD", b"QDS", b"RAM",
    b"REL", b"SEN", b"SIE", b"SLB", b"SON", b"SPX", b"SVM", b"TCH", b"WZG", b"ZEN", b"ZRI", b"ZRM",
];

/// Whom a probe may select.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Mask {
    pub(super) selection: Selection,
    pub(super) fabrication: Option<u32>,
}

/// What tells meters apart, in the order in which it is tried.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Field {
    Id,
    Medium,
    Fabrication,
    Version,
    Manufacturer,
}

/// One mask, and how far the values of one of its fields, or of its first free digit, have been tried.
#[derive(Debug, Clone)]
pub(super) struct Level {
    pub(super) mask: Mask,
    pub(super) field: Field,
    pub(super) tried: u8,
    /// Meters that were heard behind its values, at least.
    pub(super) heard: u32,
    /// Whether it has gone a value back.
    pub(super) went_back: bool,
}

impl Level {
    const fn new(mask: Mask, field: Field) -> Self {
        Self { mask, field, tried: 0, heard: 0, went_back: false }
    }

    /// Over the next digit of the number that `mask` is being narrowed by, if one is free.
    pub(super) fn of_digit(mask: Mask) -> Option<Self> {
        let (field, number) =
            mask.fabrication.map_or((Field::Id, mask.selection.id), |number| (Field::Fabrication, number));
        free_place(number).map(|_| Self::new(mask, field))
    }

    /// Over the first field behind `field` that `selection` leaves open.
    pub(super) fn behind(field: Field, selection: Selection) -> Option<Self> {
        let open = [
            (Field::Medium, selection.medium == 0xFF),
            (Field::Fabrication, true),
            (Field::Version, selection.version == 0xFF),
            (Field::Manufacturer, selection.manufacturer == 0xFFFF),
        ];
        let (next, _) = open.into_iter().find(|(next, is_open)| *next > field && *is_open)?;
        Some(Self::new(Mask { selection, fabrication: (next == Field::Fabrication).then_some(ANY) }, next))
    }

    /// Whether it is over the first digit of a fabrication number.
    pub(super) fn begins_fabrication(&self) -> bool {
        self.mask.fabrication == Some(ANY)
    }

    /// Whether the last value tried is the one that no meter has.
    pub(super) const fn asked_nobody(&self) -> bool {
        self.tried == 1 && !matches!(self.field, Field::Id | Field::Fabrication)
    }

    /// The mask with the next value. Unusual ones are tried where the usual ones do not explain what was heard.
    pub(super) fn next(&mut self, tries_hex: bool, found: &[(Header, Option<u32>)]) -> Option<Mask> {
        let (nth, mut mask) = (self.tried, self.mask);
        let digit = (nth < 10 || (nth < 0xF && (nth > 10 || self.heard == 0 || tries_hex))).then_some(nth);
        let byte = nth.checked_sub(1).map_or(Some(NOBODY), |byte| (byte < NOBODY).then_some(byte));
        match self.field {
            Field::Id => mask.selection.id = with_digit(mask.selection.id, digit?),
            Field::Fabrication => mask.fabrication = Some(with_digit(mask.fabrication?, digit?)),
            Field::Medium => mask.selection.medium = byte.filter(|_| nth <= RESERVED_MEDIA || self.heard < 2)?,
            Field::Version => mask.selection.version = byte?,
            Field::Manufacturer => mask.selection.manufacturer = *manufacturers(found).get(usize::from(nth))?,
        }
        self.tried = nth.checked_add(1)?;
        Some(mask)
    }
}

fn manufacturers(found: &[(Header, Option<u32>)]) -> Vec<u16> {
    let mut codes = vec![NO_MANUFACTURER];
    let usual = MANUFACTURERS.iter().map(|letters| header::manufacturer(**letters));
    for code in usual.chain(found.iter().map(|(header, _)| header.manufacturer)) {
        if !codes.contains(&code) && code != 0xFFFF {
            codes.push(code);
        }
    }
    codes
}

/// The highest place that holds an any-digit.
fn free_place(mask: u32) -> Option<u8> {
    (0..DIGITS).rev().find(|place| mask >> (4 * place) & 0xF == 0xF)
}

/// `mask` with its first free digit fixed.
fn with_digit(mask: u32, digit: u8) -> u32 {
    free_place(mask).map_or(mask, |place| mask & !(0xF << (4 * place)) | u32::from(digit) << (4 * place))
}
