//! The units that headings and cells name.

use billing::{Counter, Unit};
use protocol::coded;
use protocol::codes::Message;

use crate::table::{Fit, key, shortened};

/// Each unit with its other spellings, as [`key`] writes them.
const SPELLINGS: [(&str, &[&str]); 7] = [
    ("kWh", &["千瓦时", "度"]),
    ("MWh", &["兆瓦时"]),
    ("GJ", &["吉焦"]),
    ("MJ", &["兆焦"]),
    ("Wh", &["瓦时"]),
    ("m3", &["m³", "㎥", "cbm", "立方米"]),
    ("L", &["liter", "litre", "升"]),
];
/// A heading with one of them is refused, and not read in the unit of the request.
const FOREIGN: [&str; 13] = ["j", "kj", "gwh", "kcal", "mcal", "gcal", "btu", "mmbtu", "kw", "mw", "ml", "gal", "t"];
const SQUARE_METRES: [&str; 7] = ["m2", "m²", "㎡", "qm", "sqm", "平方米", "平米"];
const CELSIUS: [&str; 6] = ["c", "degc", "celsius", "℃", "摄氏度", "度"];
const OTHER_TEMPERATURES: [&str; 6] = ["f", "degf", "fahrenheit", "℉", "k", "kelvin"];

fn name(text: &str) -> Option<&'static str> {
    let text = key(text);
    let is_it = |(name, others): &&(&str, &[&str])| name.eq_ignore_ascii_case(&text) || others.contains(&text.as_str());
    SPELLINGS.iter().find(is_it).map(|(name, _)| *name)
}

/// Whether it is meant as the unit of a register.
pub fn fit(text: &str) -> Option<Fit> {
    (name(text).is_some() || FOREIGN.contains(&key(text).as_str())).then_some(Fit::Good)
}

pub fn of_register(text: &str, counter: Counter) -> Option<Unit> {
    Unit::named(name(text)?, counter).ok()
}

pub fn choices(counter: Counter) -> String {
    let names = SPELLINGS.iter().map(|(name, _)| *name);
    names.filter(|name| Unit::named(name, counter).is_ok()).collect::<Vec<_>>().join(", ")
}

pub fn is_square_metres(text: &str) -> bool {
    SQUARE_METRES.contains(&key(text).as_str())
}

pub fn is_celsius(text: &str) -> bool {
    CELSIUS.contains(&key(text).as_str()) || text == "°"
}

pub fn is_temperature(text: &str) -> bool {
    is_celsius(text) || OTHER_TEMPERATURES.contains(&key(text).as_str())
}

/// `text` is the heading or the cell that has the unit.
pub fn unknown(text: &str, column: &str, units: &str) -> Message {
    coded!(file::UnitUnknown { text: shortened(text), column, units })
}
