//! The units of registers and the currencies that headings and cells name.

use billing::{Counter, Decimal, Unit};
use message_codes::Message;
use message_codes::coded;

use crate::table::{Fit, key, unit_key, words};

/// Each unit with its other spellings, as [`unit_key`] writes them.
const SPELLINGS: [(&str, &[&str]); 9] = [
    ("kWh", &["kw·h", "kw-h", "kw.h", "kw*h", "千瓦时", "度"]),
    ("MWh", &["mw·h", "mw-h", "mw.h", "mw*h", "兆瓦时"]),
    ("GJ", &["吉焦"]),
    ("MJ", &["兆焦"]),
    ("Wh", &["瓦时"]),
    ("Gcal", &["吉卡", "гкал"]),
    ("Mcal", &["兆卡", "мкал"]),
    ("m3", &["m^3", "cbm", "立方米"]),
    ("L", &["liter", "liters", "litre", "litres", "升"]),
];
/// The same for allocators and valves. In a title or beside energy, these words are no units.
const COUNT_SPELLINGS: [(&str, &[&str]); 3] =
    [("units", &["hca", "einheiten", "ve"]), ("mHCA", &[]), ("h", &["hours", "stunden", "小时"])];
/// The signs that stand for one currency.
const CURRENCIES: [(&str, &[&str]); 3] = [("EUR", &["€", "euro"]), ("CNY", &["元", "rmb"]), ("GBP", &["£"])];
/// The signs that need a code beside them, each with the currencies that it may stand for.
const SHARED_SIGNS: [(&str, &str); 7] = [
    ("$", "USD CAD AUD NZD SGD HKD"),
    ("¥", "CNY JPY"),
    ("kr", "DKK SEK NOK ISK"),
    ("fr", "CHF"),
    ("zł", "PLN"),
    ("kč", "CZK"),
    ("₽", "RUB"),
];
/// A value in one of them is refused, and not read in the unit of the request.
const FOREIGN: [&str; 14] =
    ["j", "kj", "gwh", "kcal", "btu", "kbtu", "mbtu", "mmbtu", "therm", "kw", "mw", "ml", "gal", "t"];
/// The calorie of the international steam tables.
const JOULES_A_CALORIE: Decimal = Decimal::from_parts(41_868, 0, 0, false, 4);

/// A unit in which a file has a register.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FileUnit {
    pub name: &'static str,
    /// It is `factor` times this one.
    base: Unit,
    factor: Decimal,
}

impl FileUnit {
    pub fn written(text: &str, counter: Counter) -> Option<Self> {
        let name = if counter.is_energy() || counter == Counter::Volume { name(text) } else { count_name(text) }?;
        let (base, factor) = match name {
            "Gcal" => ("GJ", JOULES_A_CALORIE),
            "Mcal" => ("MJ", JOULES_A_CALORIE),
            "mHCA" => ("units", Decimal::new(1, 3)),
            name => (name, Decimal::ONE),
        };
        Some(Self { name, base: Unit::named(base, counter).ok()?, factor })
    }

    /// As a request names it; `None` for an empty text.
    pub fn given(text: &str, counter: Counter) -> Result<Option<Self>, Message> {
        let wrong = || coded!(error::BillingValueWrong { field: "unit", text, choices: choices(counter) });
        (!text.is_empty()).then(|| Self::written(text, counter).ok_or_else(wrong)).transpose()
    }

    /// J or mL. `None` if it is negative, or more than any register shows.
    pub fn value(self, amount: Decimal) -> Option<i64> {
        self.base.value(amount.checked_mul(self.factor)?)
    }
}

/// Of a register.
fn name(text: &str) -> Option<&'static str> {
    spelled(&SPELLINGS, text)
}

fn count_name(text: &str) -> Option<&'static str> {
    spelled(&COUNT_SPELLINGS, text)
}

fn spelled(spellings: &[(&'static str, &[&str])], text: &str) -> Option<&'static str> {
    let text = unit_key(text);
    let is_it = |(name, others): &&(&str, &[&str])| name.eq_ignore_ascii_case(&text) || others.contains(&text.as_str());
    spellings.iter().find(is_it).map(|(name, _)| *name)
}

/// The units of registers among the words of a text. `L` and `M3` are mostly a name there.
pub fn mentioned(text: &str) -> impl Iterator<Item = &'static str> {
    let is_meant = |word: &String| word.len() > 1 && word != "度" && (word != "m3" || !text.contains("M3"));
    words(text).into_iter().filter(is_meant).filter_map(|word| name(&word)).collect::<Vec<_>>().into_iter()
}

/// Whether it is meant as the unit of a register.
pub fn fit(text: &str) -> Option<Fit> {
    (name(text).is_some() || FOREIGN.contains(&key(text).as_str())).then_some(Fit::Good)
}

pub fn fit_count(text: &str) -> Option<Fit> {
    count_name(text).map(|_| Fit::Good)
}

/// The code of a sign; any other text in capitals.
pub fn currency(text: &str) -> String {
    let known = CURRENCIES.iter().find(|(_, signs)| signs.contains(&text.trim().to_lowercase().as_str()));
    known.map_or_else(|| text.trim().to_uppercase(), |(code, _)| (*code).to_owned())
}

/// Whether `sign` may stand for the currency with this `code`.
pub fn is_sign_of(sign: &str, code: &str) -> bool {
    SHARED_SIGNS.iter().any(|(known, codes)| *known == unit_key(sign) && codes.split(' ').any(|known| known == code))
}

/// A word such as `net` or `VAT` has three letters too, so other codes need a column of their own.
pub fn fit_currency(text: &str) -> Option<Fit> {
    let code = currency(text);
    CURRENCIES.iter().any(|(known, _)| *known == code).then_some(Fit::Good)
}

pub fn choices(counter: Counter) -> String {
    let names = SPELLINGS.iter().chain(&COUNT_SPELLINGS).map(|(name, _)| *name);
    names.filter(|name| FileUnit::written(name, counter).is_some()).collect::<Vec<_>>().join(", ")
}
