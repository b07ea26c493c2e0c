//! What the steps from rows to statements work on.

use std::collections::{BTreeMap, BTreeSet};

use api_messages::admin as api;
use jiff::civil::Date;
use message_codes::Message;
use rust_decimal::Decimal;
use vee::Status;

use crate::advance_entry::Advance;
use crate::capacity::DailyPower;
use crate::costs::Cost;
use crate::days::Days;
use crate::households::Household;
use crate::item::Item;
use crate::later_prices::IssuedPrices;
use crate::left_out::LeftOut;
use crate::place::Place;
use crate::prices::Portion;
use crate::row::Row;
use crate::statement::{Balance, Charge, Issued, Share, Statement};
use crate::tariff_choice::Tariffs;
use crate::tariffs::Tariff;
use crate::units::{Counter, Unit};

/// The registers that are charged.
pub const CHARGED: [Counter; 2] = [Counter::Energy, Counter::CoolingEnergy];

/// What the buildings of a run have in common.
#[derive(Debug, Clone, Copy)]
pub struct Terms<'a> {
    pub period: Days,
    pub tariffs: &'a Tariffs,
    /// Whether the run has every meter and home of its buildings.
    pub has_whole_buildings: bool,
    /// The building's statements in the issued runs that [share a term](Tariffs::share_a_term) with this one.
    pub issued: &'a [Statement],
    /// The prices of those of them that begin after this run begins.
    pub later_prices: &'a [IssuedPrices],
    /// The sums of the balances below a place that is above the buildings.
    pub below: &'a [Balance],
    /// The building's cost items.
    pub costs: &'a [Cost],
    /// The advances of the building's accounts.
    pub advances: &'a [Advance],
    /// The daily power of the places whose capacity is calculated.
    pub power: &'a [(Place, DailyPower)],
    /// The mean outdoor temperature of each day that has one, m°C.
    pub outdoor: &'a [(Date, i32)],
    /// Only heat is shared, for a month's information. What guards money holds nothing: single months vary too much.
    pub is_information: bool,
    /// For a month's information: the building's statements of its last issued year. With them, a building without a main meter has
    /// its heat calculated.
    pub last_year: Option<&'a [Issued]>,
    pub left_out: &'a LeftOut,
}

impl<'a> Terms<'a> {
    /// Returns the terms without anything of a building.
    pub const fn new(period: Days, tariffs: &'a Tariffs, has_whole_buildings: bool) -> Self {
        Self {
            period,
            tariffs,
            has_whole_buildings,
            issued: &[],
            later_prices: &[],
            below: &[],
            costs: &[],
            advances: &[],
            power: &[],
            outdoor: &[],
            is_information: false,
            last_year: None,
            left_out: LeftOut::NONE,
        }
    }
}

/// A part of the period in which a place has one account, one area and one tariff.
#[derive(Debug, Clone)]
pub(crate) struct Slice<'a> {
    pub place: &'a Place,
    pub days: Days,
    pub account: &'a str,
    pub name: &'a str,
    pub area: Option<Decimal>,
    pub tariff: Option<&'a Tariff>,
    pub household: Option<&'a Household>,
    /// Somebody has said who has it on these days, or that it is vacant.
    pub is_entered: bool,
    /// The rows of its own meters.
    pub rows: Vec<&'a Row>,
    /// What it is billed for, by register; only those that it has.
    pub joules: BTreeMap<Counter, Decimal>,
    /// The mL of its hot-water meters, where its tariff has a price for them.
    pub hot_water: Option<Decimal>,
    /// The part of its heat which is for hot water, where the building's costs are shared.
    pub hot_water_kwh: Option<Decimal>,
    /// Its share of the fuel, in place of that heat, where a boiler has no main meter.
    pub fuel_kwh: Option<Decimal>,
    pub status: Status,
    pub meters: BTreeSet<u64>,
    pub shares: Vec<Share>,
    /// Its share of the building's costs, and how those were divided.
    pub charges: Vec<Charge>,
    pub sharing: Option<api::CostSharing>,
    pub problems: Vec<Message>,
    /// It gives or takes a share of a building's meter.
    pub is_shared: bool,
    /// It stands as a main meter, and the data say that it is none.
    pub is_doubted: bool,
    /// It has no account, and a customer above it pays for its heat.
    pub is_covered: bool,
}

impl<'a> Slice<'a> {
    /// Whether it gets a statement. A building is charged as a whole only if it has an account. A vacant home is charged while it has a
    /// meter or a share.
    pub fn is_charged(&self) -> bool {
        if self.is_covered {
            false
        } else if self.place.is_home() {
            !self.account.is_empty() || !self.meters.is_empty() || !self.charges.is_empty() || !self.problems.is_empty()
        } else {
            !self.account.is_empty() && !self.is_shared
        }
    }

    /// Whether its heating is shut off by agreement.
    pub fn is_suspended(&self) -> bool {
        self.household.is_some_and(|household| household.is_suspended(self.days.from))
    }

    /// Returns what a tariff prices of it.
    pub const fn portion(&self) -> Portion<'_> {
        Portion { days: self.days, area: self.area, counted: &self.joules, hot_water: self.hot_water }
    }

    /// What it is billed for, to the Wh.
    pub fn kwh(&self, counter: Counter) -> Decimal {
        Unit::KWH.amount(self.joules.get(&counter).copied().unwrap_or_default())
    }

    pub fn rows_of(&self, counter: Counter) -> impl Iterator<Item = &'a Row> {
        self.rows.iter().copied().filter(move |row| row.counter == counter)
    }

    /// Whether its tariff has a price for this register. Without any tariff, somebody else prices the statements.
    pub fn is_priced(&self, counter: Counter) -> bool {
        let item = if counter == Counter::Energy { Item::Heat } else { Item::Cooling };
        self.tariff.is_none_or(|tariff| tariff.has(item))
    }

    /// Whether it is a customer with a main meter, whose statement has the heat of `inner`.
    pub fn includes(&self, inner: &Self, counter: Counter) -> bool {
        let has_meter =
            !self.account.is_empty() && !self.is_shared && !self.is_doubted && self.joules.contains_key(&counter);
        has_meter && inner.place.is_within(self.place) && self.days.meets(inner.days)
    }
}
