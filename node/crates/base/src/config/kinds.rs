//! The types of settings, and how a person writes a value of each outside a file.

use std::collections::BTreeMap;
use std::net::{IpAddr, SocketAddr};
use std::path::PathBuf;
use std::time::Duration;

use bytesize::ByteSize;
use toml::Value;

use super::dialin::WrapperName;
use super::{LeastSeverity, MailEncryption, WebhookFormat, WhenFull};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Switch,
    Number,
    Duration,
    Size,
    Text,
    List,
    Table,
    /// A path. The cluster keeps the text of such a file.
    File,
    Choice(&'static [&'static str]),
}

pub(super) trait HasKind {
    const KIND: Kind;
}

macro_rules! kinds {
    ($($($type:ty),+ => $kind:expr;)+) => {$($(impl HasKind for $type { const KIND: Kind = $kind; })+)+};
}

kinds! {
    bool => Kind::Switch;
    u32, u64, usize => Kind::Number;
    Duration => Kind::Duration;
    ByteSize => Kind::Size;
    String, IpAddr, SocketAddr => Kind::Text;
    Vec<String> => Kind::List;
    BTreeMap<String, String> => Kind::Table;
    PathBuf => Kind::File;
    LeastSeverity => Kind::Choice(&["warning", "critical"]);
    MailEncryption => Kind::Choice(&["starttls", "tls", "none"]);
    WebhookFormat => Kind::Choice(&["json", "dingtalk", "wecom", "feishu", "slack", "teams"]);
    WhenFull => Kind::Choice(&["slow-down", "stop"]);
    WrapperName => Kind::Choice(&["none", "7b", "7b-head"]);
}

impl<T: HasKind> HasKind for Option<T> {
    const KIND: Kind = T::KIND;
}

impl Kind {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Switch => "switch",
            Self::Number => "number",
            Self::Duration => "duration",
            Self::Size => "size",
            Self::Text => "text",
            Self::List => "list",
            Self::Table => "table",
            Self::File => "file",
            Self::Choice(_) => "choice",
        }
    }

    pub const fn choices(self) -> &'static [&'static str] {
        if let Self::Choice(choices) = self { choices } else { &[] }
    }

    /// Reads what a person has typed. The error is the remedy.
    pub(super) fn parse(self, text: &str) -> Result<Value, &'static str> {
        let text = text.trim();
        match self {
            Self::Switch => text.parse().map(Value::Boolean).map_err(|_| "write true or false"),
            Self::Number => text.parse().map(Value::Integer).map_err(|_| "write a whole number"),
            Self::List if text.starts_with('[') => text.parse().map_err(|_| "write a, b or [\"a\", \"b\"]"),
            Self::List => Ok(Vec::from_iter(text.split(',').map(str::trim).filter(|item| !item.is_empty())).into()),
            Self::Table => text.parse().map_err(|_| "write a table such as { name = \"value\" }"),
            Self::Duration | Self::Size | Self::Text | Self::File | Self::Choice(_) => Ok(text.into()),
        }
    }
}

/// Writes `value` as [`Kind::parse`] reads it.
pub(super) fn plain(value: &Value) -> String {
    let is_plain = |item: &&str| !item.is_empty() && !item.contains([',', '[']) && item.trim() == *item;
    match value {
        Value::String(text) => text.clone(),
        Value::Array(items) if !items.is_empty() => {
            let texts: Option<Vec<&str>> = items.iter().map(|item| item.as_str().filter(is_plain)).collect();
            texts.map_or_else(|| value.to_string(), |texts| texts.join(", "))
        }
        _ => value.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn a_list_is_read_as_it_was_written(items in prop::collection::vec("[a-z ,\\[\\]\"'{}热]{0,6}", 0..4)) {
            let list = Value::from(items);
            prop_assert_eq!(Kind::List.parse(&plain(&list)), Ok(list));
        }
    }
}
