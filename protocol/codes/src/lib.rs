//! Codes with parameters, by which programs and the console tell messages apart. `README.md` says how to add one.
//!
//! ```text
//!   catalogue/*.toml --> build script --> a type for each code --> coded!(error::NotFound { kind, name }) --> Message
//!                                     --> the console's table, the manual's page
//! ```

#![warn(missing_docs)]

#[cfg(feature = "grpc")]
mod abridged;
#[cfg(feature = "grpc")]
mod status;
mod stored;
mod template;
#[cfg(test)]
mod tests;

use std::collections::HashMap;
use std::fmt;
use std::ops::Deref;

pub use template::render_filtered;
#[cfg(feature = "grpc")]
pub use {
    abridged::abridged,
    status::{TEXT_MAX, VALUE_MAX, with_short_text},
};

include!(concat!(env!("OUT_DIR"), "/codes.rs"));

/// The files that `make codes` writes, by their path in the repository.
pub const GENERATED: [(&str, &str); 3] = [
    ("node/console/src/codes/generated/words.ts", include_str!(concat!(env!("OUT_DIR"), "/words.ts"))),
    ("node/console/src/codes/generated/catalogue.ts", include_str!(concat!(env!("OUT_DIR"), "/catalogue.ts"))),
    ("docs/reference/codes.md", include_str!(concat!(env!("OUT_DIR"), "/codes.md"))),
];

/// `coded!(error::NotFound { kind: "line", name })`: a [`Message`] of the catalogue, or a [`Coded`] where the catalogue does
/// not have the English text. A parameter may be anything that can be displayed.
///
/// ```
/// let message = message_codes::coded!(error::NotFound { kind: "node", name: 7 });
/// assert_eq!((message.code.as_str(), message.text.as_str()), ("not-found", "node 7 does not exist"));
/// ```
#[macro_export]
macro_rules! coded {
    ($subject:ident::$code:ident $({ $($name:ident $(: $value:expr)?),+ $(,)? })?) => {
        $crate::$subject::$code { $($($name: $crate::coded!(@text $name $($value)?)),+)? }.build()
    };
    (@text $name:ident) => { ::std::string::ToString::to_string(&$name) };
    (@text $name:ident $value:expr) => { ::std::string::ToString::to_string(&$value) };
}

/// The values of parameters, by name.
pub type Parameters = HashMap<String, String>;

/// An entry of the catalogue.
#[derive(Debug, PartialEq, Eq)]
pub struct Definition {
    /// In lower case, with hyphens.
    pub code: &'static str,
    /// Their names.
    pub parameters: &'static [&'static str],
    /// What the manual says of a code whose English text the node composes.
    pub means: &'static str,
    /// The English text, then its earlier wordings. Empty where the node composes the text.
    texts: &'static [&'static str],
    /// The general error of which this is a case, with a template for each of its parameters.
    refines: Option<(&'static str, &'static [(&'static str, &'static str)])>,
    /// The short name of a finding, in English, Chinese and German.
    pub name: Option<[&'static str; 3]>,
    /// The first that fits counts. Only codes that a node writes into files have any.
    translations: &'static [Translation],
    /// Of a finding.
    pub advice: Option<Advice>,
    /// What the value and the expected value of a finding's evidence are.
    pub series: Option<[&'static str; 2]>,
}

/// Keywords, each with its English, Chinese and German.
pub type Words = [(&'static str, [&'static str; 3])];

/// The templates of a code in other languages.
#[derive(Debug, PartialEq, Eq)]
pub struct Translation {
    /// It fits if each of these parameters has one of these values.
    when: &'static [(&'static str, &'static [&'static str])],
    /// Chinese.
    pub zh: &'static str,
    /// German.
    pub de: &'static str,
}

/// The remedy of a finding.
#[derive(Debug, PartialEq, Eq)]
pub struct Advice {
    zh: &'static str,
    /// What to check on site, in English.
    pub remedy_en: &'static str,
    /// The same in Chinese.
    pub remedy_zh: &'static str,
    /// The same in German.
    pub remedy_de: &'static str,
}

impl Definition {
    /// The one that fits these parameters.
    pub fn translation(&self, parameters: &Parameters) -> Option<&'static Translation> {
        let holds = |(name, values): &(&str, &[&str])| {
            values.iter().any(|value| render(value, parameters) == parameters.get(*name).map_or("", String::as_str))
        };
        self.translations.iter().find(|translation| translation.when.iter().all(holds))
    }

    fn coded<const N: usize>(&self, values: [String; N]) -> Coded {
        let parameters = self.parameters.iter().map(|name| (*name).to_owned()).zip(values).collect();
        Coded { code: self.code.to_owned(), parameters }
    }

    fn message<const N: usize>(&self, values: [String; N]) -> Message {
        let Coded { code, parameters } = self.coded(values);
        let text = render(self.texts.first().unwrap_or(&""), &parameters);
        Message { code, parameters, text }
    }
}

fn render(text: &str, parameters: &Parameters) -> String {
    template::render(text, |name| parameters.get(name).cloned().unwrap_or_default())
}

/// Returns `text` with a space for each character that ends a line or controls a terminal.
pub fn one_line(text: &str) -> String {
    text.replace(|letter: char| letter.is_control() || matches!(letter, '\u{2028}' | '\u{2029}'), " ")
}

/// `1 line`, `2 lines`, for texts outside the catalogue.
pub fn counted(number: impl Into<u64>, singular: &str) -> String {
    match number.into() {
        1 => format!("1 {singular}"),
        number => format!("{number} {singular}s"),
    }
}

/// For a parameter that stands in quotes and may have characters that cannot be seen.
pub fn escaped(text: &str) -> String {
    let quoted = format!("{text:?}");
    quoted.get(1..quoted.len() - 1).unwrap_or_default().to_owned()
}

/// A code with the values of its parameters.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Coded {
    /// Of the catalogue, or of a later release.
    pub code: String,
    /// Their values.
    pub parameters: Parameters,
}

/// An English text for people, with its code and parameters for programs.
///
/// It does not convert into a `String` by itself, so that no caller drops the code by accident.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Message {
    /// Empty if it has none.
    pub code: String,
    /// Their values.
    pub parameters: Parameters,
    /// It begins with a small letter and has no full stop.
    pub text: String,
}

impl Message {
    /// For text from elsewhere: a library, a peer, stored bytes.
    pub fn uncoded(text: impl Into<String>) -> Self {
        Self { text: text.into(), ..Self::default() }
    }

    /// The same text with the code of the general error that this one refines, if it does.
    pub fn general(self) -> Self {
        let definition = row::ALL.iter().chain(file::ALL).chain(error::ALL).find(|known| known.code == self.code);
        let Some((code, templates)) = definition.and_then(|definition| definition.refines) else { return self };
        let parameters = templates.iter().map(|(name, text)| ((*name).to_owned(), render(text, &self.parameters)));
        Self { code: code.to_owned(), parameters: parameters.collect(), text: self.text }
    }

    /// The value of a parameter.
    pub fn parameter(&self, name: &str) -> Option<&str> {
        self.parameters.get(name).map(String::as_str)
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.pad(&self.text)
    }
}

impl std::error::Error for Message {}

impl Deref for Message {
    type Target = str;

    fn deref(&self) -> &str {
        &self.text
    }
}

impl PartialEq<&str> for Message {
    fn eq(&self, text: &&str) -> bool {
        self.text == *text
    }
}
