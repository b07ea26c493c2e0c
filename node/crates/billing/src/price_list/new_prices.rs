//! Changes single prices in the text of a price list, and leaves the rest as it was typed.

use std::collections::HashMap;

use message_codes::Message;
use message_codes::coded;
use serde::Deserialize;
use toml::{Spanned, Value};

use super::syntax::parse_toml;
use super::{PRICE_DECIMALS, PRICE_MAX};
use crate::input;

/// The most significant digits that a TOML number keeps.
const FLOAT_DIGITS: usize = 15;

#[derive(Debug, Deserialize)]
struct Tables {
    #[serde(default)]
    charge: Vec<Priced>,
}

#[derive(Debug, Deserialize)]
struct Priced {
    name: String,
    price: Option<Spanned<Value>>,
}

/// Returns `list` with `prices` in place of those that the charges of these names have.
pub(crate) fn with_charge_prices(list: &str, prices: &HashMap<String, String>) -> Result<String, Message> {
    let mut list = list.to_owned();
    for (name, price) in prices {
        let charges = parse_toml::<Tables>(&list)?.charge;
        let priced = || charges.iter().filter_map(|charge| Some((charge.name.trim(), charge.price.as_ref()?.span())));
        let Some((_, span)) = priced().find(|(other, _)| *other == name.trim()) else {
            let names = Vec::from_iter(priced().map(|(name, _)| name)).join(", ");
            let charges = if names.is_empty() { "-" } else { &names };
            return Err(coded!(error::ChargeWithoutPrice { charge: name, charges }));
        };
        let price = input::signed_decimal("price", price.trim(), PRICE_MAX, PRICE_DECIMALS)?.to_string();
        list.replace_range(span, &if price.len() > FLOAT_DIGITS { format!("\"{price}\"") } else { price });
    }
    Ok(list)
}
