//! A unit or multiplier that the meter's menu sets, and that stands in a register of its own as a code.

use std::collections::BTreeMap;

use serde::{Deserialize, Deserializer, de};

use super::register::{Named, Scale};

/// A register of the column's table, and what each of its codes means.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields, bound = "T: Deserialize<'de>")]
pub struct CodeRegister<T> {
    /// Its address on the wire.
    pub address: u16,
    /// The meanings by code. With any other code the column has no value.
    #[serde(deserialize_with = "codes")]
    pub codes: BTreeMap<u16, T>,
}

/// A unit with a factor before it, for those that are not metric: `3.785411784 L`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ScaledUnit(pub Scale, pub Named);

impl<'de> Deserialize<'de> for ScaledUnit {
    fn deserialize<D: Deserializer<'de>>(from: D) -> Result<Self, D::Error> {
        use de::IntoDeserializer as _;
        let text = String::deserialize(from)?;
        let (factor, unit) = text.split_once(' ').unwrap_or(("1", &text));
        Ok(Self(Scale::deserialize(factor.into_deserializer())?, Named::deserialize(unit.into_deserializer())?))
    }
}

fn codes<'de, D: Deserializer<'de>, T: Deserialize<'de>>(from: D) -> Result<BTreeMap<u16, T>, D::Error> {
    let numbered = |(code, meaning): (String, T)| match code.parse() {
        Ok(code) => Ok((code, meaning)),
        Err(_) => Err(de::Error::custom(format_args!("code \"{code}\" is no register value: write 0 to 65535"))),
    };
    let codes = BTreeMap::<String, T>::deserialize(from)?;
    if codes.is_empty() {
        return Err(de::Error::custom("codes is empty: write what each code means"));
    }
    codes.into_iter().map(numbered).collect()
}
