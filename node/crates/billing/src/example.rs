//! The statement of an imaginary home with given quantities, to try a tariff on a published example.

use std::collections::HashMap;

use api_messages::admin as api;
use jiff::ToSpan as _;
use message_codes::Message;
use message_codes::coded;
use metering_model::labels::{HOT_WATER, MEASURES};
use rust_decimal::Decimal;
use vee::Status;

use crate::allocation::allocate_in;
use crate::charges::statements;
use crate::days::Days;
use crate::facts::{CAPACITY, FLOW_CAPACITY, HOT_WATER_AREA};
use crate::households::{HouseholdEntry, households};
use crate::input;
use crate::item::Item;
use crate::place::{Labels, Place};
use crate::price_list::TemperatureRule;
use crate::price_list::{Basis, ListedCharge, Measure};
use crate::row::Row;
use crate::rules::Rules;
use crate::slice::Terms;
use crate::statement::Statement;
use crate::tariff_choice::Tariffs;
use crate::tariffs::Tariff;
use crate::temperatures::{TemperatureBasis, Temperatures, WeightedSum};
use crate::units::{Counter, Unit};

/// The name of its home, and of its account.
const NAME: &str = "example";
const CELSIUS_MAX: u64 = 200;
const CELSIUS_DECIMALS: u32 = 4;
const DAYS_MAX: i32 = 732;

/// What the home has used in the whole period: J, mL and °C.
#[derive(Debug, Clone, Copy)]
struct Used {
    heat: Option<i64>,
    cooling: Option<i64>,
    water: Option<i64>,
    hot_water: Option<i64>,
    supply: Option<Decimal>,
    back: Option<Decimal>,
}

/// Parses a number with its unit, such as `18.1 MWh`. Only a volume may lack the unit, and is then in m3.
fn register(field: &str, text: &str, counter: Counter) -> Result<Option<i64>, Message> {
    if text.trim().is_empty() {
        return Ok(None);
    }
    let (number, unit) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
    if unit.is_empty() && counter.is_energy() {
        return Err(coded!(error::ExampleUnitMissing { field, text }));
    }
    Unit::named(&unit.trim().replace('³', "3"), counter)?.parse(field, number.trim()).map(Some)
}

impl Used {
    fn parse(given: &api::TariffExample) -> Result<Self, Message> {
        let celsius = |field: &str, text: &str| {
            (!text.is_empty()).then(|| input::decimal(field, text, CELSIUS_MAX, CELSIUS_DECIMALS)).transpose()
        };
        Ok(Self {
            heat: register("heat", &given.heat, Counter::Energy)?,
            cooling: register("cooling", &given.cooling, Counter::CoolingEnergy)?,
            water: register("water", &given.water, Counter::Volume)?,
            hot_water: register("hot water", &given.hot_water, Counter::Volume)?,
            supply: celsius("supply", &given.supply_celsius)?,
            back: celsius("return", &given.return_celsius)?,
        })
    }

    /// Returns the option that `charge` needs, and that is not given. Cooling and hot water are not in every example.
    fn lack(self, charge: &ListedCharge) -> Option<&'static str> {
        let rule = charge.temperature_rule();
        let needs_water = charge.basis == Basis::Water || rule.is_some_and(|rule| rule.measure != Measure::Return);
        let needs = [
            ("--heat", (charge.item() == Item::Heat || rule.is_some()) && self.heat.is_none()),
            ("--water", needs_water && self.water.is_none()),
            ("--supply", rule.is_some_and(TemperatureRule::needs_supply) && self.supply.is_none()),
            ("--return", rule.is_some_and(TemperatureRule::needs_return) && self.back.is_none()),
        ];
        needs.into_iter().find(|(_, is_lacking)| *is_lacking).map(|(option, _)| option)
    }

    /// Returns the mean temperatures of so many `millilitres`.
    fn temperatures(self, millilitres: i64) -> Temperatures {
        let m3 = Unit::M3.amount(millilitres);
        let sum = |mean: Option<Decimal>| mean.map(|mean| WeightedSum { m3, sum: m3 * mean }).unwrap_or_default();
        Temperatures { supply: sum(self.supply), back: sum(self.back), basis: TemperatureBasis::Imported }
    }

    /// Returns the rows of the home at `place` for `parts`. Heat and its water are divided among them by degree days, the rest by days.
    fn rows(self, place: &Place, parts: &[Days]) -> Vec<Row> {
        let by_season = Vec::from_iter(parts.iter().map(|days| Rules::usual().season(*days)));
        let by_days = Vec::from_iter(parts.iter().map(|days| Decimal::from(days.count())));
        let of_home = Labels::from_iter(place.labels());
        let mut of_tap = of_home.clone();
        of_tap.insert(MEASURES.to_owned(), HOT_WATER.to_owned());
        // A mean return has to be of some water, and no amount depends on how much.
        let water = self.water.or(self.back.and(Unit::M3.value(Decimal::ONE_THOUSAND)));
        let registers = [
            (Counter::Energy, self.heat.or(Some(0)), &by_season, &of_home),
            (Counter::CoolingEnergy, self.cooling, &by_days, &of_home),
            (Counter::Volume, water, &by_season, &of_home),
            (Counter::Volume, self.hot_water, &by_days, &of_tap),
        ];
        let mut rows = Vec::new();
        for (counter, whole, weights, labels) in registers {
            let shares = whole.and_then(|whole| allocate_in(0, whole.into(), weights)).unwrap_or_default();
            for (days, share) in parts.iter().zip(shares) {
                let mut row = measured_row(labels, counter, *days, share.try_into().unwrap_or_default());
                let is_heating_water = counter == Counter::Volume && !row.is_hot_water();
                row.temperatures = row.used.filter(|_| is_heating_water).map(|used| self.temperatures(used));
                rows.push(row);
            }
        }
        rows
    }
}

fn measured_row(labels: &Labels, counter: Counter, days: Days, used: i64) -> Row {
    Row {
        meter_id: 0,
        meter: NAME.to_owned(),
        line: String::new(),
        labels: labels.clone(),
        account: NAME.to_owned(),
        removed: false,
        counter,
        days,
        part: 1,
        identity: String::new(),
        begin: None,
        begin_at: 0,
        end: None,
        end_at: 0,
        used: Some(used),
        status: Status::Measured,
        remarks: Vec::new(),
        expected: None,
        register_unit: None,
        takes_share: false,
        temperatures: None,
    }
}

/// Returns the days of the example: those that are given, or else the tariff's first year, or less if it ends before.
fn period(tariff: &Tariff, given: &api::TariffExample) -> Result<Days, Message> {
    let from = input::optional_day("from", &given.from)?.unwrap_or(tariff.days.from);
    let to = input::optional_day("to", &given.to)?.unwrap_or(from.saturating_add(1.year()).min(tariff.days.to));
    let period = Days::new(from, to)?;
    let is_possible = tariff.days.shared_with(period) == Some(period) && period.count() <= DAYS_MAX;
    if is_possible { Ok(period) } else { Err(coded!(error::ExampleOutsideTariff { from, to, most: DAYS_MAX })) }
}

fn entry(given: &api::TariffExample, used: Used) -> Result<HouseholdEntry, Message> {
    let hot_water_area = if used.hot_water.is_some() { "" } else { "0" };
    let facts =
        [(CAPACITY, given.capacity.as_str()), (FLOW_CAPACITY, &given.flow_capacity), (HOT_WATER_AREA, hot_water_area)];
    HouseholdEntry::parse(&api::SetHouseholdRequest {
        place: HashMap::from([("household".to_owned(), NAME.to_owned())]),
        account: Some(NAME.to_owned()),
        area: Some(given.area.clone()).filter(|area| !area.is_empty()),
        facts: facts.into_iter().map(|(name, value)| (name.to_owned(), value.to_owned())).collect(),
        ..Default::default()
    })
}

/// Returns what `tariff` charges one customer with the `given` quantities. If the tariff shares a building, they are the building's.
pub fn example_statement(tariff: &Tariff, given: &api::TariffExample) -> Result<Statement, Message> {
    let used = Used::parse(given)?;
    let entry = entry(given, used)?;
    for charge in &tariff.charges {
        let of_home = match charge.basis {
            Basis::Area => given.area.is_empty().then_some("--area"),
            Basis::Capacity(_) => given.capacity.is_empty().then_some("--capacity"),
            Basis::FlowCapacity => given.flow_capacity.is_empty().then_some("--flow-capacity"),
            _ => used.lack(charge),
        };
        if let Some(option) = of_home {
            let charge = if charge.name.is_empty() { charge.item().name() } else { &charge.name };
            return Err(coded!(error::ExampleIncomplete { charge, option }));
        }
    }
    let period = period(tariff, given)?;
    let for_anyone = api::Tariff {
        selector: String::new(),
        allocation: String::new(),
        preset: String::new(),
        rules: HashMap::new(),
        ..tariff.message.clone()
    };
    let tariffs = Tariffs::new(vec![Tariff::parse(&for_anyone)?]);
    let place = entry.place.clone();
    let mut rows = used.rows(&place, &tariffs.slices(period, &place, None));
    rows.retain(|row| !row.is_hot_water() || tariff.charges_hot_water());
    let (mut all, _) = statements(Terms::new(period, &tariffs, true), &rows, &households(vec![entry]));
    all.pop().ok_or_else(|| coded!(remark::NoTariff { from: period.from, to: period.to }))
}
