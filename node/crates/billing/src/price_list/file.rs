//! A tariff as one TOML file. Its `[[charge]]` tables stay as they were typed, with their comments.

use std::collections::{BTreeMap, HashMap};
use std::fmt::Write as _;

use api_messages::admin as api;
use message_codes::Message;
use message_codes::coded;
use serde::Deserialize;
use toml::Value;

use super::syntax::{Scalar, parse_toml};
use super::written::named_charges;
use crate::cycle::Per;
use crate::tariffs::Tariff;

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
struct Head {
    name: Scalar,
    from: Scalar,
    to: Scalar,
    #[serde(rename = "for")]
    selector: String,
    currency: String,
    tax: Scalar,
    tax_included: bool,
    per: String,
    unit: String,
    fixed: Scalar,
    area_price: Scalar,
    heat_price: Scalar,
    cooling_price: Scalar,
    cap: Scalar,
    allocation: String,
    preset: String,
    rules: HashMap<String, Scalar>,
    information: HashMap<String, Scalar>,
    charge: Vec<toml::Table>,
}

/// Returns `text` with an empty line in place of each line that is not of a `[[charge]]` table, so that errors name the lines of the file.
fn charge_tables(text: &str) -> String {
    let mut is_of_charge = false;
    let mut tables = String::new();
    for line in text.lines() {
        if let Some(header) = line.trim_start().strip_prefix('[') {
            is_of_charge = header.trim_start_matches(['[', ' ']).starts_with("charge");
        }
        tables.extend([if is_of_charge { line } else { "" }, "\n"]);
    }
    tables
}

pub fn read_price_list(text: &str) -> Result<Tariff, Message> {
    let head: Head = parse_toml(text)?;
    let tables = charge_tables(text);
    let texts = |values: HashMap<String, Scalar>| values.into_iter().map(|(name, value)| (name, value.0)).collect();
    let plain = api::Tariff {
        name: head.name.0,
        from: head.from.0,
        to: head.to.0,
        selector: head.selector,
        currency: head.currency,
        tax_percent: head.tax.0,
        is_tax_included: head.tax_included,
        per: head.per,
        unit: head.unit,
        fixed: head.fixed.0,
        area_price: head.area_price.0,
        heat_price: head.heat_price.0,
        cooling_price: head.cooling_price.0,
        cap: head.cap.0,
        allocation: head.allocation,
        preset: head.preset,
        rules: texts(head.rules),
        information: texts(head.information),
        ..api::Tariff::default()
    };
    if named_charges(&tables, Tariff::parse(&plain)?.cycle)?.len() != head.charge.len() {
        return Err(coded!(error::PriceListWrong { line: 1, error: "begin each charge with a line [[charge]]" }));
    }
    Tariff::parse(&api::Tariff { price_list: tables, ..plain })
}

/// Writes a value as TOML. A number or a day that reads back as the same text has no quotes.
fn literal(text: &str) -> String {
    let is_bare = |value: Value| !value.is_str() && Scalar::deserialize(value).is_ok_and(|read| read.0 == text);
    let is_day = crate::input::day("", text).is_ok();
    if is_day || text.parse().is_ok_and(is_bare) { text.to_owned() } else { Value::from(text).to_string() }
}

pub fn write_price_list(tariff: &api::Tariff) -> String {
    let has_prices_by_time = [&tariff.fixed, &tariff.area_price, &tariff.cap].iter().any(|price| !price.is_empty());
    let has_prices_by_unit =
        [&tariff.heat_price, &tariff.cooling_price, &tariff.allocation].iter().any(|it| !it.is_empty());
    let keys = [
        ("name", tariff.name.as_str()),
        ("from", &tariff.from),
        ("to", &tariff.to),
        ("for", &tariff.selector),
        ("currency", &tariff.currency),
        ("tax", &tariff.tax_percent),
        ("per", if has_prices_by_time || tariff.per != Per::Month.name() { &tariff.per } else { "" }),
        ("unit", if has_prices_by_unit { &tariff.unit } else { "" }),
        ("fixed", &tariff.fixed),
        ("area_price", &tariff.area_price),
        ("heat_price", &tariff.heat_price),
        ("cooling_price", &tariff.cooling_price),
        ("cap", &tariff.cap),
        ("allocation", &tariff.allocation),
        ("preset", &tariff.preset),
    ];
    let mut text = String::new();
    for (key, value) in keys.into_iter().filter(|(_, value)| !value.is_empty()) {
        let _ = writeln!(text, "{key} = {}", literal(value));
    }
    text.extend(tariff.is_tax_included.then_some("tax_included = true\n"));
    for (table, values) in [("rules", &tariff.rules), ("information", &tariff.information)] {
        text.extend((!values.is_empty()).then(|| format!("\n[{table}]\n")));
        for (key, value) in BTreeMap::from_iter(values) {
            let _ = writeln!(text, "{key} = {}", literal(value));
        }
    }
    text.extend((!tariff.price_list.is_empty()).then(|| format!("\n{}\n", tariff.price_list)));
    text
}
