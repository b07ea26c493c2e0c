//! Mean temperatures of a heat meter's water, weighted by volume. Those of adjacent periods add up.

use api_messages::admin as api;
use rust_decimal::Decimal;

use crate::price_list::TemperatureRule;
use crate::tariffs::Tariff;
use crate::units::{Unit, rounded};

/// The share of the volume that a mean needs behind it, per cent.
pub const COVERAGE_MIN_PERCENT: i64 = 80;
/// The temperatures of two readings stand for the water between them if they are at most so far apart, ms.
const SAMPLE_GAP_MAX: u64 = 2 * 3_600_000 + 600_000;
const CELSIUS_MAX: i64 = 200;
const SUM_DECIMALS: u32 = 6;

/// The sources of temperatures, from the best to the worst.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Default)]
pub enum TemperatureBasis {
    /// They sum volume times temperature, in L·°C.
    #[default]
    Registers,
    /// Means since the sample before, in m°C.
    Imported,
    /// Temperatures of the sample's moment, in m°C.
    Readings,
}

/// A column of imported temperatures. Its name is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TemperatureSeries {
    pub name: &'static str,
    pub basis: TemperatureBasis,
    pub is_supply: bool,
}

impl TemperatureSeries {
    pub const ALL: [Self; 4] = [
        Self { name: "mean_supply", basis: TemperatureBasis::Imported, is_supply: true },
        Self { name: "mean_return", basis: TemperatureBasis::Imported, is_supply: false },
        Self { name: "supply_volume", basis: TemperatureBasis::Registers, is_supply: true },
        Self { name: "return_volume", basis: TemperatureBasis::Registers, is_supply: false },
    ];
}

/// What a meter showed at one moment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct WaterSample {
    /// The moment, Unix ms.
    pub at: u64,
    /// The volume register, mL.
    pub volume: i64,
    /// The supply and the return, as the basis of its series says.
    pub supply: Option<i64>,
    pub back: Option<i64>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct WeightedSum {
    /// The m3 that have a temperature, and their sum times °C.
    pub m3: Decimal,
    pub sum: Decimal,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Temperatures {
    pub supply: WeightedSum,
    /// The return.
    pub back: WeightedSum,
    pub basis: TemperatureBasis,
}

impl TemperatureBasis {
    pub const ALL: [Self; 3] = [Self::Registers, Self::Imported, Self::Readings];

    const fn name(self) -> &'static str {
        match self {
            Self::Registers => "registers",
            Self::Imported => "imported",
            Self::Readings => "readings",
        }
    }

    /// Returns the m3·°C of the `m3` between two values that are `gap` ms apart.
    fn sum(self, before: Option<i64>, now: Option<i64>, m3: Decimal, gap: u64) -> Option<Decimal> {
        let thousandths = |value: Option<i64>| value.map(|value| Decimal::new(value, 3));
        let now = thousandths(now)?;
        match self {
            Self::Registers => Some(now - thousandths(before)?).filter(|rise| *rise >= Decimal::ZERO),
            Self::Imported => Some(now * m3),
            Self::Readings => (gap <= SAMPLE_GAP_MAX).then_some((thousandths(before)? + now) / Decimal::TWO * m3),
        }
    }
}

impl WeightedSum {
    pub fn mean(self) -> Option<Decimal> {
        self.sum.checked_div(self.m3)
    }

    fn plus(self, other: Self) -> Self {
        Self { m3: self.m3 + other.m3, sum: self.sum + other.sum }
    }

    /// Adds up the samples of `span`, in Unix ms. Water between two samples is divided by time.
    fn of(
        samples: &[WaterSample],
        basis: TemperatureBasis,
        span: (u64, u64),
        value: fn(&WaterSample) -> Option<i64>,
    ) -> Self {
        let mut all = Self::default();
        for (before, now) in samples.iter().zip(samples.iter().skip(1)) {
            let gap = now.at.saturating_sub(before.at);
            let within = now.at.min(span.1).saturating_sub(before.at.max(span.0));
            let m3 = Decimal::from(now.volume - before.volume) / Unit::M3.exact(Decimal::ONE);
            let Some(sum) = basis.sum(value(before), value(now), m3, gap).filter(|_| within > 0) else { continue };
            let share = Decimal::from(within) / Decimal::from(gap);
            all = all.plus(Self { m3: m3 * share, sum: sum * share });
        }
        let is_plausible = all.mean().is_some_and(|mean| mean > Decimal::ZERO && mean <= CELSIUS_MAX.into());
        let shown = |number: Decimal| rounded(number, SUM_DECIMALS).normalize();
        if is_plausible { Self { m3: shown(all.m3), sum: shown(all.sum) } } else { Self::default() }
    }
}

impl Temperatures {
    /// Calculates the means of `span`. `samples` are of one device, in the order of time, and their volume never falls.
    pub fn of(samples: &[WaterSample], basis: TemperatureBasis, span: (u64, u64)) -> Self {
        Self {
            supply: WeightedSum::of(samples, basis, span, |sample| sample.supply),
            back: WeightedSum::of(samples, basis, span, |sample| sample.back),
            basis,
        }
    }

    #[must_use]
    pub(crate) fn plus(self, other: Self) -> Self {
        Self {
            supply: self.supply.plus(other.supply),
            back: self.back.plus(other.back),
            basis: self.basis.max(other.basis),
        }
    }

    #[must_use]
    pub(crate) fn negated(self) -> Self {
        let negated = |it: WeightedSum| WeightedSum { m3: -it.m3, sum: -it.sum };
        Self { supply: negated(self.supply), back: negated(self.back), ..self }
    }

    pub(crate) fn message(self) -> api::MeanTemperatures {
        api::MeanTemperatures {
            supply_m3: self.supply.m3.normalize().to_string(),
            supply_sum: self.supply.sum.normalize().to_string(),
            return_m3: self.back.m3.normalize().to_string(),
            return_sum: self.back.sum.normalize().to_string(),
            basis: self.basis.name().to_owned(),
        }
    }

    pub(crate) fn read(it: &api::MeanTemperatures) -> Option<Self> {
        Some(Self {
            supply: WeightedSum { m3: it.supply_m3.parse().ok()?, sum: it.supply_sum.parse().ok()? },
            back: WeightedSum { m3: it.return_m3.parse().ok()?, sum: it.return_sum.parse().ok()? },
            basis: TemperatureBasis::ALL.into_iter().find(|basis| basis.name() == it.basis)?,
        })
    }
}

/// Which means a tariff charges by.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct NeededMeans {
    pub(crate) supply: bool,
    pub(crate) back: bool,
}

impl NeededMeans {
    /// The share of `millilitres` that has all of them, in whole per cent.
    pub fn coverage(self, temperatures: Temperatures, millilitres: i64) -> i64 {
        let needed = [self.supply.then_some(temperatures.supply.m3), self.back.then_some(temperatures.back.m3)];
        let m3 = needed.into_iter().flatten().min().unwrap_or_default();
        let percent = (m3 * Decimal::ONE_HUNDRED).checked_div(Unit::M3.amount(millilitres));
        percent.and_then(|percent| percent.floor().try_into().ok()).unwrap_or(100)
    }
}

impl Tariff {
    /// Returns the means that its charges need on `day`; `None` if they need none.
    pub fn needed_means(&self, day: jiff::civil::Date) -> Option<NeededMeans> {
        let rules = || self.charges.iter().filter(|it| it.applies_on(day)).filter_map(|it| it.temperature_rule());
        let needed = NeededMeans {
            supply: rules().any(TemperatureRule::needs_supply),
            back: rules().any(TemperatureRule::needs_return),
        };
        (needed.supply || needed.back).then_some(needed)
    }
}
