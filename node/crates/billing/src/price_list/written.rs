//! The `[[charge]]` tables of a price list as they are typed, and what makes them wrong.

use std::collections::BTreeMap;

use message_codes::Message;
use message_codes::coded;
use rust_decimal::Decimal;
use serde::Deserialize;

use super::syntax::{Scalar, parse_toml};
use super::temperature_rule::{Measure, Reference, Side, TemperatureRule};
use super::{Band, Basis, ListedCharge, PRICE_DECIMALS, PRICE_MAX, PeakRule};
use crate::cycle::{Cycle, Per};
use crate::input;
use crate::units::{Counter, Unit};

const CHARGES_MAX: usize = 40;
const BANDS_MAX: usize = 50;
const FACTOR_MAX: u64 = 1_000;
const CONSTANT_MAX: u64 = 10_000;
const DEGREES_MAX: u64 = 200;
const PEAK_DAYS_MAX: u64 = 31;
const PEAK_MONTHS_MAX: u64 = 36;

#[derive(Debug, Clone, Copy)]
enum BasisKind {
    Time,
    Area,
    Capacity,
    Heat,
    Cooling,
    Water,
    HotWater,
    ReturnTemperature,
    TemperatureDifference,
}

/// The bases, each with the keys that it takes beside `name`, `basis` and `months`.
#[rustfmt::skip]
const BASES: [(&str, BasisKind, &[&str]); 9] = [
    ("time", BasisKind::Time, &["price", "factor", "per", "first_month", "twelfths"]),
    ("area", BasisKind::Area, &["price", "bands", "zones", "factor", "per", "first_month", "twelfths"]),
    ("capacity", BasisKind::Capacity, &["price", "bands", "zones", "factor", "per", "first_month", "twelfths", "unit", "peak"]),
    ("heat", BasisKind::Heat, &["price", "bands", "zones", "factor", "per", "first_month", "unit"]),
    ("cooling", BasisKind::Cooling, &["price", "bands", "zones", "factor", "per", "first_month", "unit"]),
    ("water", BasisKind::Water, &["price", "bands", "zones", "factor", "per", "first_month", "unit"]),
    ("hot-water", BasisKind::HotWater, &["price", "bands", "zones", "factor", "per", "first_month", "unit"]),
    ("return-temperature", BasisKind::ReturnTemperature, &["per", "first_month", "unit", "reference", "reference_by_supply", "reference_by_month", "interpolate",
        "counted_from", "bonus", "surcharge", "exempt_return", "percent_of"]),
    ("temperature-difference", BasisKind::TemperatureDifference, &["per", "first_month", "unit", "reference", "reference_by_supply", "reference_by_month", "interpolate",
        "counted_from", "bonus", "surcharge", "exempt_return", "percent_of", "constant"]),
];

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Tables<T> {
    #[serde(default = "Vec::new")]
    charge: Vec<T>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct Written {
    name: String,
    basis: String,
    #[serde(default)]
    months: Vec<Scalar>,
    price: Option<Scalar>,
    #[serde(default)]
    bands: Vec<WrittenBand>,
    #[serde(default)]
    zones: Vec<WrittenBand>,
    factor: Option<Scalar>,
    unit: Option<String>,
    per: Option<String>,
    first_month: Option<Scalar>,
    #[serde(default)]
    twelfths: bool,
    peak: Option<WrittenPeak>,
    constant: Option<Scalar>,
    reference: Option<Scalar>,
    reference_by_supply: Option<BTreeMap<String, Scalar>>,
    reference_by_month: Option<BTreeMap<String, Scalar>>,
    #[serde(default)]
    interpolate: bool,
    counted_from: Option<String>,
    bonus: Option<WrittenSide>,
    surcharge: Option<WrittenSide>,
    exempt_return: Option<Scalar>,
    #[serde(default)]
    percent_of: Vec<String>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct WrittenBand {
    up_to: Option<Scalar>,
    amount: Option<Scalar>,
    price: Option<Scalar>,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct WrittenPeak {
    days: Scalar,
    months: Scalar,
    renewed: String,
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
struct WrittenSide {
    percent: Option<Scalar>,
    price: Option<Scalar>,
    neutral: Option<Scalar>,
    limit: Option<Scalar>,
}

/// Parses the `[[charge]]` tables of a price list. `cycle` is that of the tariff.
pub(crate) fn named_charges(text: &str, cycle: Cycle) -> Result<Vec<ListedCharge>, Message> {
    if text.is_empty() {
        return Ok(Vec::new());
    }
    let written = parse_toml::<Tables<Written>>(text)?.charge;
    let tables = parse_toml::<Tables<toml::Table>>(text)?.charge;
    if written.len() > CHARGES_MAX {
        return Err(coded!(error::PriceListTooLong { what: "[[charge]]", most: CHARGES_MAX }));
    }
    let mut charges: Vec<ListedCharge> = Vec::new();
    for (written, table) in written.iter().zip(&tables) {
        let name = input::text("name", &written.name)?;
        let wrong = |error: Message| coded!(error::ChargeWrong { charge: name, error: error.text });
        let charge = written.check(table, cycle).map_err(wrong)?;
        if name.is_empty() || charges.iter().any(|other| other.name == name) {
            return Err(coded!(error::ChargeNameRepeated { name }));
        }
        charges.push(ListedCharge { name, ..charge });
    }
    Ok(charges)
}

fn number(field: &str, value: Option<&Scalar>, most: u64) -> Result<Option<Decimal>, Message> {
    value.map(|value| input::decimal(field, &value.0, most, PRICE_DECIMALS)).transpose()
}

fn degrees(field: &str, text: &str) -> Result<Decimal, Message> {
    input::decimal(field, text, DEGREES_MAX, PRICE_DECIMALS)
}

/// Parses a whole number from 1 to `most`.
fn count<T: TryFrom<u64>>(field: &str, value: &Scalar, most: u64) -> Result<T, Message> {
    let count =
        value.0.parse().ok().filter(|count| (1..=most).contains(count)).and_then(|count| T::try_from(count).ok());
    count.ok_or_else(|| coded!(error::BillingValueWrong { field, text: value.0, choices: format!("1 … {most}") }))
}

fn missing(field: &str) -> Message {
    coded!(error::BillingFieldMissing { field })
}

impl Written {
    fn check(&self, table: &toml::Table, of_tariff: Cycle) -> Result<ListedCharge, Message> {
        let known = BASES.map(|basis| (basis.0, basis));
        let given = Some(self.basis.as_str()).filter(|basis| !basis.is_empty()).ok_or_else(|| missing("basis"))?;
        let (basis, kind, keys) = input::choice("basis", given, &known)?;
        let is_foreign = |key: &&String| !keys.iter().chain(&["name", "basis", "months"]).any(|own| own == key);
        if let Some(key) = table.keys().find(is_foreign) {
            return Err(coded!(error::ChargeKeyForeign { key, basis, keys: keys.join(", ") }));
        }
        let cycle = self.cycle(of_tariff)?;
        let basis = self.basis(kind, cycle)?;
        let bands = if matches!(basis, Basis::Temperature(_)) { Vec::new() } else { self.bands()? };
        let months = self.months.iter().map(|month| count("months", month, 12)).collect::<Result<_, _>>()?;
        let charge = ListedCharge { name: String::new(), basis, bands, cycle, months };
        if charge.is_by_term() && cycle.per == Per::Day {
            return Err(coded!(error::BillingValueWrong {
                field: "per",
                text: cycle.per.name(),
                choices: Per::OF_TERMS
            }));
        }
        // A yearly price that is taken for a monthly one is twelve times too high.
        let needs_per = charge.metered_unit().is_none() || charge.is_by_term();
        if needs_per && self.per.is_none() { Err(missing("per")) } else { Ok(charge) }
    }

    fn cycle(&self, of_tariff: Cycle) -> Result<Cycle, Message> {
        let per = input::choice("per", self.per.as_deref().unwrap_or_default(), &Per::NAMED)?;
        if per == Per::Term && of_tariff.term.to == jiff::civil::Date::MAX {
            return Err(coded!(error::TariffTermOpen));
        }
        let first_month = self.first_month.as_ref().map_or(Ok(1), |month| count("first_month", month, 12))?;
        Ok(Cycle { per, first_month, in_twelfths: self.twelfths, ..of_tariff })
    }

    fn energy_unit(&self) -> Result<Unit, Message> {
        Unit::named(
            self.unit.as_deref().filter(|unit| !unit.is_empty()).ok_or_else(|| missing("unit"))?,
            Counter::Energy,
        )
    }

    fn basis(&self, kind: BasisKind, cycle: Cycle) -> Result<Basis, Message> {
        let unit = self.unit.as_deref().unwrap_or_default().replace('³', "3");
        Ok(match kind {
            BasisKind::Time => Basis::Time,
            BasisKind::Area => Basis::Area,
            BasisKind::Heat => Basis::Heat(self.energy_unit()?),
            BasisKind::Cooling => Basis::Cooling(self.energy_unit()?),
            BasisKind::Water => input::choice("unit", &unit, &[("m3", ())]).map(|()| Basis::Water)?,
            BasisKind::HotWater => input::choice("unit", &unit, &[("m3", ())]).map(|()| Basis::HotWater)?,
            BasisKind::Capacity
                if self.peak.is_none() && input::choice("unit", &unit, &[("kW", false), ("m3/h", true)])? =>
            {
                Basis::FlowCapacity
            }
            BasisKind::Capacity => {
                input::choice("unit", &unit, &[("kW", ())])?;
                Basis::Capacity(self.peak.as_ref().map(|peak| peak.check(cycle)).transpose()?)
            }
            BasisKind::ReturnTemperature => Basis::Temperature(self.temperature_rule(Measure::Return, cycle)?.into()),
            BasisKind::TemperatureDifference => {
                let constant =
                    number("constant", self.constant.as_ref(), CONSTANT_MAX)?.ok_or_else(|| missing("constant"))?;
                let unit = self.energy_unit()?;
                check_constant(constant, unit)?;
                Basis::Temperature(self.temperature_rule(Measure::Cooling(constant), cycle)?.into())
            }
        })
    }

    fn bands(&self) -> Result<Vec<Band>, Message> {
        let factor = number("factor", self.factor.as_ref(), FACTOR_MAX)?.unwrap_or(Decimal::ONE);
        let money = |field: &str, value: Option<&Scalar>| {
            let amount = value.map(|value| input::signed_decimal(field, &value.0, PRICE_MAX, PRICE_DECIMALS));
            Ok::<_, Message>((amount.transpose()?.unwrap_or_default() * factor).normalize())
        };
        let given = [self.price.is_some(), !self.bands.is_empty(), !self.zones.is_empty()];
        if given.into_iter().filter(|is_given| *is_given).count() != 1 {
            return Err(coded!(error::ChargeNeedsOne { keys: "price, bands, zones" }));
        }
        if self.bands.len() + self.zones.len() > BANDS_MAX {
            return Err(coded!(error::PriceListTooLong { what: "bands", most: BANDS_MAX }));
        }
        let mut bands = Vec::<Band>::new();
        for written in self.bands.iter().chain(&self.zones) {
            let zone_below = bands.last().filter(|_| !self.zones.is_empty()).copied().unwrap_or_default();
            let from = zone_below.up_to.unwrap_or_default();
            let of_zones_below = zone_below.offset() + from * zone_below.price;
            bands.push(Band {
                up_to: number("up_to", written.up_to.as_ref(), PRICE_MAX)?,
                from,
                amount: (of_zones_below + money("amount", written.amount.as_ref())?).normalize(),
                price: money("price", written.price.as_ref())?,
            });
        }
        let Some((last, others)) = bands.split_last() else {
            return Ok(vec![Band { price: money("price", self.price.as_ref())?, ..Band::default() }]);
        };
        let rises =
            others.iter().all(|band| band.up_to.is_some()) && others.is_sorted_by(|one, next| one.up_to < next.up_to);
        if rises && last.up_to.is_none() { Ok(bands) } else { Err(coded!(error::BandsWrong)) }
    }

    fn temperature_rule(&self, measure: Measure, cycle: Cycle) -> Result<TemperatureRule, Message> {
        let bonus = self.bonus.as_ref().map(WrittenSide::check).transpose()?;
        let surcharge = self.surcharge.as_ref().map(WrittenSide::check).transpose()?;
        let sides = || bonus.iter().chain(&surcharge);
        if sides().next().is_none() {
            return Err(missing("bonus or surcharge"));
        }
        if self.counted_from.is_none() && sides().any(|side| !side.neutral.is_zero()) {
            return Err(missing("counted_from"));
        }
        let counted_from = self.counted_from.as_deref().unwrap_or_default();
        let is_by_percent = self.unit.is_none() && sides().all(|side| side.is_percent);
        Ok(TemperatureRule {
            measure,
            unit: if is_by_percent { Unit::KWH } else { self.energy_unit()? },
            reference: self.reference(cycle)?,
            counts_from_edge: input::choice("counted_from", counted_from, &[("edge", true), ("reference", false)])?,
            bonus,
            surcharge,
            exempt_return: number("exempt_return", self.exempt_return.as_ref(), DEGREES_MAX)?,
            percent_of: self.percent_of.clone(),
        })
    }

    fn reference(&self, cycle: Cycle) -> Result<Reference, Message> {
        match (&self.reference, &self.reference_by_supply, &self.reference_by_month) {
            (Some(constant), None, None) => Ok(Reference::Constant(degrees("reference", &constant.0)?)),
            (None, Some(table), None) if !table.is_empty() => {
                let field = "reference_by_supply";
                let entry =
                    |(supply, value): (&String, &Scalar)| Ok((degrees(field, supply)?, degrees(field, &value.0)?));
                let table = table.iter().map(entry).collect::<Result<_, Message>>()?;
                Ok(Reference::BySupply { table, interpolates: self.interpolate })
            }
            (None, None, Some(months)) => {
                let field = "reference_by_month";
                input::choice("per", cycle.per.name(), &[(Per::Month.name(), ())])?;
                let entry =
                    |(month, value): (&String, &Scalar)| Ok((crate::mailing::month(month)?, degrees(field, &value.0)?));
                months.iter().map(entry).collect::<Result<_, Message>>().map(Reference::ByMonth)
            }
            _ => Err(coded!(error::ChargeNeedsOne { keys: "reference, reference_by_supply, reference_by_month" })),
        }
    }
}

/// Checks that the constant of a cooling fits its unit. Water takes about 4.18 MJ for each m3 and K. A constant that is a tenth off belongs
/// to another unit.
fn check_constant(constant: Decimal, unit: Unit) -> Result<(), Message> {
    let usual = unit.exact(Decimal::ONE) / Decimal::from(4_186_800);
    if (constant - usual).abs() * Decimal::TEN < usual {
        return Ok(());
    }
    let usual = usual.round_sf(3).unwrap_or(usual).normalize();
    Err(coded!(error::CoolingConstantWrong { constant, unit: unit.name(), usual }))
}

impl WrittenPeak {
    fn check(&self, cycle: Cycle) -> Result<PeakRule, Message> {
        let per = input::choice("renewed", &self.renewed, &[("month", Per::Month), ("year", Per::Year)])?;
        Ok(PeakRule {
            days: count("days", &self.days, PEAK_DAYS_MAX)?,
            months: count("months", &self.months, PEAK_MONTHS_MAX)?,
            renewal: Cycle { per, ..cycle },
        })
    }
}

impl WrittenSide {
    fn check(&self) -> Result<Side, Message> {
        let percent = number("percent", self.percent.as_ref(), 100)?;
        let rate = percent.xor(number("price", self.price.as_ref(), PRICE_MAX)?);
        Ok(Side {
            rate: rate.ok_or_else(|| coded!(error::ChargeNeedsOne { keys: "percent, price" }))?,
            is_percent: percent.is_some(),
            neutral: number("neutral", self.neutral.as_ref(), DEGREES_MAX)?.unwrap_or_default(),
            limit: number("limit", self.limit.as_ref(), PRICE_MAX)?,
        })
    }
}
