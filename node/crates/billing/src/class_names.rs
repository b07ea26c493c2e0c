//! The names of the classes of homes.

use message_codes::coded;
use message_codes::{Message, escaped};

/// The name of the fact, and of the term in a tariff's selector.
pub const CLASS: &str = "class";
/// The class of a home for which none is entered.
pub const DWELLING: &str = "dwelling";
/// The class of a home whose heating is shut off by agreement.
pub const SUSPENDED: &str = "suspended";
const CHARACTERS_MAX: usize = 32;
/// The other words for the classes that most companies have.
#[rustfmt::skip]
const OTHER_WORDS: [(&str, &[&str]); 3] = [
    (DWELLING, &["home", "flat", "residential", "wohnung", "wohnen", "住宅", "居民", "居民住宅"]),
    ("shop", &["laden", "商铺"]),
    (SUSPENDED, &[
        "heating suspended", "heating-suspended", "stillgelegt", "ausgesetzt", "gesperrt", "停暖", "报停", "停热", "停供", "暂停供热",
    ]),
];

/// Returns a class as it is stored: in lower case, and by its English name if it is a usual one.
pub(crate) fn checked_class(text: &str) -> Result<String, Message> {
    let class = text.trim().to_lowercase();
    if class.chars().count() > CHARACTERS_MAX || class.contains(|sign: char| sign.is_control() || ",=*".contains(sign))
    {
        return Err(coded!(error::ClassWrong { text: escaped(text), most: CHARACTERS_MAX }));
    }
    let usual = OTHER_WORDS.iter().find(|(_, words)| words.contains(&class.as_str()));
    Ok(usual.map_or(class, |(name, _)| (*name).to_owned()))
}
