//! The town's weather: that of a winter, scaled by the season.
//!
//! The season scales the heat that homes take, and the distance of the outdoor temperature from [`WARMEST_CELSIUS`]. Some heat
//! is left in July, for hot water.

use crate::field::curve::{Curve, Wave};
use crate::random::Random;

pub(super) const DAY: f64 = 86_400.0;
const YEAR: f64 = 365.2425 * DAY;
const WINTER_CELSIUS: f64 = 4.0;
const WARMEST_CELSIUS: f64 = 23.0;
/// Cold and mild spells: K and days.
const SPELLS: [(f64, f64); 3] = [(3.5, 47.0), (2.8, 11.3), (1.8, 4.7)];
/// Warmest at 15:00.
const DAY_AND_NIGHT: Wave = Wave { amplitude: 2.5, period_s: DAY, rises_at: 9.0 * 3600.0 };
/// From 1.2 in the middle of January to 0.25 in the middle of July.
const SEASON_MEAN: f64 = 0.725;
const SEASON_SWING: Wave = Wave { amplitude: 0.475, period_s: YEAR, rises_at: 290.0 * DAY };
/// The stations' heating curve: the supply at [`WINTER_CELSIUS`], and its change with each K outdoors.
const SUPPLY_CELSIUS: f64 = 70.0;
const SUPPLY_SLOPE: f64 = -0.7;

#[derive(Debug, Clone, Copy, PartialEq, Eq, clap::ValueEnum)]
pub enum Climate {
    /// Cold in January, and warm in July
    Seasons,
    /// Winter all year, so that the town is alike on every date
    Winter,
}

#[derive(Debug, Clone)]
pub(super) struct Weather {
    /// The outdoor temperature of a winter, from -7 to 15 °C.
    pub(super) winter: Curve,
    /// The factor on a winter's heat.
    pub(super) season: Curve,
}

impl Weather {
    pub(super) fn new(climate: Climate, random: &mut Random) -> Self {
        let spell =
            |(amplitude, days)| Wave { amplitude, period_s: days * DAY, rises_at: random.within(0.0..days * DAY) };
        let waves = SPELLS.into_iter().map(spell).chain([DAY_AND_NIGHT]).collect();
        let season = match climate {
            Climate::Seasons => Curve { mean: SEASON_MEAN, waves: vec![SEASON_SWING] },
            Climate::Winter => Curve::constant(1.0),
        };
        Self { winter: Curve { mean: WINTER_CELSIUS, waves }, season }
    }

    /// The outdoor temperature, °C.
    pub(super) fn outdoor(&self) -> Curve {
        let cold = self.winter.follower(WARMEST_CELSIUS - WINTER_CELSIUS, -1.0).times(&self.season);
        cold.follower(WARMEST_CELSIUS - cold.mean, -1.0)
    }

    /// The temperature that the stations supply: at least 58 °C.
    pub(super) fn supply(&self) -> Curve {
        let outdoor = self.outdoor();
        outdoor.follower(SUPPLY_CELSIUS + SUPPLY_SLOPE * (outdoor.mean - WINTER_CELSIUS), SUPPLY_SLOPE)
    }
}
