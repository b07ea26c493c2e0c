//! What really happened in a year, and what each account owes for it. It uses nothing of the product: days are numbers from
//! 1 January 2025, and money is whole numbers.

use std::collections::BTreeMap;

use proptest::prelude::RngExt as _;
use proptest::test_runner::{RngAlgorithm, TestRng};

pub const HOMES: usize = 4;
pub const FIRST_READ: i64 = -70;
pub const END: i64 = 300;
/// The fixed charge is 365 a year.
const FIXED_CENTS_A_DAY: i64 = 100;
/// A suspended home pays 146 a year, and nothing else.
const SUSPENDED_CENTS_A_DAY: i64 = 40;
/// What a shop pays more for a kWh of heat, and what everybody pays for a kWh of cooling.
pub const SHOP_CENTS: i64 = 3;
pub const COOLING_CENTS: i64 = 8;
/// What the cooling register of a new device shows at first.
pub const NEW_COOLING_KWH: i64 = 150;

/// Years from this seed on have a price list: a capacity, water, a further price in winter, a bonus or surcharge for cooling, and bands
/// whose price changes within their year.
const PRICE_LIST_SEED: u64 = 100;
pub const NAMED_CHARGES: &str = "
[[charge]]
name = 'capacity'
basis = 'capacity'
per = 'year'
price = 36.5
[[charge]]
name = 'water'
basis = 'water'
price = 1
[[charge]]
name = 'winter'
basis = 'heat'
unit = 'kWh'
price = 0.02
months = [1, 2]
[[charge]]
name = 'cooling'
basis = 'temperature-difference'
per = 'year'
unit = 'kWh'
constant = 0.86
reference = 30
bonus = { price = 0.001 }
surcharge = { price = 0.002 }
[[charge]]
name = 'network'
basis = 'heat'
unit = 'kWh'
per = 'year'
bands = [{ up_to = 100000, price = 0.0NETWORK }, { price = 0 }]
";
pub const CAPACITY_KW: i64 = 6;
const WINTER_DAYS: i64 = 59;

pub fn random(seed: u64) -> TestRng {
    TestRng::from_seed(RngAlgorithm::ChaCha, &[seed.to_le_bytes(); 4].concat())
}

/// Returns the name of the holder of `account`.
pub fn holder(account: &str) -> String {
    format!("Holder-{account}")
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Class {
    Dwelling,
    Shop,
    Suspended,
}

#[derive(Debug)]
pub struct Home {
    /// kWh of each day from `FIRST_READ` on.
    daily: Vec<i64>,
    /// The days on which a new account moves in.
    pub moves: Vec<i64>,
    /// The day on which a new device begins with zero.
    pub exchange: Option<i64>,
    /// The days on which its class changes, each with the new one.
    pub classes: Vec<(i64, Class)>,
}

#[derive(Debug, Clone, Copy)]
pub struct Price {
    pub from: i64,
    pub cents_per_kwh: i64,
    pub tax_percent: i64,
}

#[derive(Debug, Clone, Copy)]
pub struct Advance {
    pub home: usize,
    pub day: i64,
    pub euros: i64,
}

#[derive(Debug)]
pub struct Truth {
    pub homes: Vec<Home>,
    pub prices: Vec<Price>,
    pub advances: Vec<Advance>,
    pub has_price_list: bool,
}

#[derive(Debug, Default)]
pub struct Due {
    /// With tax, in hundredths of a cent.
    pub total: i64,
    /// Cents.
    pub advances: i64,
}

impl Home {
    fn class(&self, day: i64) -> Class {
        self.classes.iter().rfind(|(from, _)| *from <= day).map_or(Class::Dwelling, |(_, class)| *class)
    }

    fn used(&self, from: i64, to: i64) -> i64 {
        (from..to)
            .filter(|day| self.class(*day) != Class::Suspended)
            .map(|day| self.daily[(day - FIRST_READ) as usize])
            .sum()
    }

    fn cooled(&self, from: i64, to: i64) -> i64 {
        (from..to).map(|day| self.used(day, day + 1) / 4).sum()
    }

    pub fn cooling_register(&self, day: i64) -> i64 {
        match self.exchange.filter(|exchange| *exchange < day) {
            Some(exchange) => NEW_COOLING_KWH + self.cooled(exchange, day),
            None => 2_000 + self.cooled(FIRST_READ, day),
        }
    }

    /// The water is cooled well in the first half of the year, and poorly in the second.
    fn litres(&self, from: i64, to: i64) -> i64 {
        (from..to).map(|day| self.used(day, day + 1) * if day < 150 { 20 } else { 40 }).sum()
    }

    pub fn volume(&self, day: i64) -> i64 {
        match self.exchange.filter(|exchange| *exchange < day) {
            Some(exchange) => self.litres(exchange, day),
            None => 200_000 + self.litres(FIRST_READ, day),
        }
    }

    /// In hundredths of a cent.
    fn cooling_charge(&self, from: i64, to: i64) -> i64 {
        let kwh = self.used(from, to) as f64;
        let lacking = 30.0 - kwh * 860.0 / self.litres(from, to).max(1) as f64;
        (kwh * lacking * if lacking > 0.0 { 20.0 } else { 10.0 }).round() as i64
    }

    /// What the device showed that was there on the day before `day`.
    pub fn register(&self, day: i64) -> i64 {
        match self.exchange.filter(|exchange| *exchange < day) {
            Some(exchange) => self.used(exchange, day),
            None => 9_000 + self.used(FIRST_READ, day),
        }
    }
}

impl Price {
    /// Returns the price of a kWh in the first band.
    pub const fn network_cents(self) -> i64 {
        self.cents_per_kwh / 4
    }
}

impl Truth {
    pub fn of(seed: u64) -> Self {
        let mut random = random(seed);
        let mut home = |_| {
            let usual = random.random_range(25..40);
            let mut moves: Vec<i64> =
                (0..random.random_range(0..3)).map(|_| random.random_range(20..END - 20)).collect();
            moves.sort_unstable();
            moves.dedup();
            let changed = random.random_range(20..END - 80);
            let classes = match random.random_range(0..3) {
                0 => vec![(changed, Class::Shop)],
                1 => vec![(changed, Class::Suspended), (changed + random.random_range(15..70), Class::Dwelling)],
                _ => Vec::new(),
            };
            Home {
                classes,
                daily: (FIRST_READ..END + 20).map(|_| usual + random.random_range(-8..=8)).collect(),
                exchange: random.random_bool(0.5).then(|| random.random_range(20..END - 20)),
                moves,
            }
        };
        let homes = (0..HOMES).map(&mut home).collect();
        let mut price = |from| Price {
            from,
            cents_per_kwh: random.random_range(12..19),
            tax_percent: if random.random_bool(0.3) { 7 } else { 19 },
        };
        let prices = [0, 70 + (seed % 40) as i64, 181].map(&mut price).to_vec();
        let days = (0..HOMES).flat_map(|home| (0..5).map(move |nth| (home, 60 * nth)));
        let mut advance = |(home, day): (usize, i64)| Advance {
            home,
            day: day + random.random_range(0..60),
            euros: random.random_range(50..200),
        };
        Self { homes, prices, advances: days.map(&mut advance).collect(), has_price_list: seed >= PRICE_LIST_SEED }
    }

    /// Returns the year of `seed` with one rate of tax: a clerk is asked about each new rate.
    pub fn with_steady_tax(seed: u64) -> Self {
        let mut truth = Self::of(seed);
        truth.prices.iter_mut().for_each(|price| price.tax_percent = 19);
        truth
    }

    pub fn account(&self, home: usize, day: i64) -> String {
        format!("A{home}-{}", self.homes[home].moves.iter().filter(|moved| **moved <= day).count())
    }

    /// Returns what a day costs before tax, without the bonus or surcharge.
    fn daily_cents(&self, home: &Home, day: i64, price: &Price) -> i64 {
        let heat_price = match home.class(day) {
            Class::Suspended => return SUSPENDED_CENTS_A_DAY,
            Class::Shop => price.cents_per_kwh + SHOP_CENTS,
            Class::Dwelling => price.cents_per_kwh,
        };
        let kwh = home.used(day, day + 1);
        let plain = FIXED_CENTS_A_DAY + kwh * heat_price + home.cooled(day, day + 1) * COOLING_CENTS;
        let winter = if day < WINTER_DAYS { 2 * kwh } else { 0 };
        let listed = 10 * CAPACITY_KW + home.litres(day, day + 1) / 10 + winter + kwh * price.network_cents();
        plain + if self.has_price_list { listed } else { 0 }
    }

    pub fn accounts(&self) -> BTreeMap<String, Due> {
        let mut accounts = BTreeMap::<String, Due>::new();
        for (number, home) in self.homes.iter().enumerate() {
            for day in 0..END {
                let price = self.prices.iter().rfind(|price| price.from <= day).expect("a price");
                let due = accounts.entry(self.account(number, day)).or_default();
                due.total += self.daily_cents(home, day, price) * (100 + price.tax_percent);
                if self.has_price_list {
                    // Each price's days are taxed on what they add to the account's year.
                    let moved_in = home.moves.iter().copied().rfind(|moved| *moved <= day).unwrap_or(0);
                    if day + 1 == END
                        || home.moves.contains(&(day + 1))
                        || self.prices.iter().any(|it| it.from == day + 1)
                    {
                        let added = home.cooling_charge(moved_in, day + 1)
                            - home.cooling_charge(moved_in, price.from.max(moved_in));
                        due.total += added * (100 + price.tax_percent) / 100;
                    }
                }
            }
        }
        for advance in &self.advances {
            accounts.entry(self.account(advance.home, advance.day)).or_default().advances += 100 * advance.euros;
        }
        accounts
    }
}
