//! The chart of a statement: its heat beside that of earlier periods and of an average home.

use api_messages::admin::{Run, StatementInformation};
use billing::{Days, Decimal};

use crate::document::{Block, Chart};
use crate::language::Language;
use crate::printed::{Earlier, Printed};

const THIS_PERIOD: [&str; 3] = ["This period", "本期", "Dieser Zeitraum"];
const YEAR_BEFORE: [&str; 3] = ["Same period last year", "去年同期", "Vorjahreszeitraum"];
/// A period that is longer, and no year, follows one of another season.
const SAME_SEASON_DAYS_MAX: i32 = 100;

type Bar = (String, Option<Decimal>, bool);

fn number(text: &str) -> Option<Decimal> {
    text.parse().ok()
}

fn bar(name: [&str; 3], earlier: Option<&Earlier>, language: Language) -> Bar {
    let days = earlier.map(|it| language.days(&it.from, &it.to)).unwrap_or_default();
    (format!("{}\n{days}", language.pick(name)), earlier.map(|it| it.heat_kwh), false)
}

pub(crate) fn blocks(run: &Run, printed: &Printed, language: Language) -> Vec<Block> {
    let statement = &printed.statement;
    let none = StatementInformation::default();
    let information = statement.information.as_ref().unwrap_or(&none);
    let parts = number(&information.heating_kwh).zip(number(&information.hot_water_kwh));
    let heat_kwh = parts
        .map(|(heating, hot_water)| heating + hot_water)
        .or_else(|| number(&statement.heat_kwh))
        .unwrap_or_default();
    // Allocators and valves tell no kWh without a main meter.
    let is_unmetered = heat_kwh.is_zero() && statement.sharing.as_ref().is_some_and(|it| it.heat_kwh.is_empty());
    if statement.days == 0 || is_unmetered {
        return Vec::new();
    }
    let hot_water_kwh = parts.map(|(_, hot_water)| hot_water);
    let own = Earlier { from: statement.from.clone(), to: statement.to.clone(), heat_kwh, hot_water_kwh };
    let is_short = Days::parse(&run.from, &run.to).is_ok_and(|days| days.count() <= SAME_SEASON_DAYS_MAX);
    let bars = [
        Some(bar(THIS_PERIOD, Some(&own), language)),
        is_short.then(|| bar(["Period before", "上期", "Zeitraum davor"], printed.period_before.as_ref(), language)),
        Some(bar(YEAR_BEFORE, printed.year_before.as_ref(), language)),
        Some(average(printed, information, language)),
    ];
    let title = language.pick(["Heat in comparison", "用热量对比", "Ihr Verbrauch im Vergleich"]);
    let chart = Block::Chart(Chart::of_heat(language, title, bars.into_iter().flatten().collect()));
    [chart]
        .into_iter()
        .chain(corrected(&own, printed.year_before.as_ref(), information, language).into_iter().flatten())
        .collect()
}

fn average(printed: &Printed, information: &StatementInformation, language: Language) -> Bar {
    let name = match information.average_by.as_str() {
        "benchmark" => [
            "Average user\nbenchmark, for your floor area and days",
            "平均用户\n基准值，按本户面积和天数折算",
            "Durchschnittsnutzer\nVergleichswert, für Ihre Fläche und Tage",
        ],
        "building" => [
            "Average user\nof your building, for your floor area and days",
            "平均用户\n本楼平均，按本户面积和天数折算",
            "Durchschnittsnutzer\nIhres Gebäudes, für Ihre Fläche und Tage",
        ],
        _ => [
            "Average home\nin as many days",
            "户均用热量\n相同天数",
            "Durchschnittliche Wohnung\nin ebenso vielen Tagen",
        ],
    };
    (language.pick(name).to_owned(), number(&information.average_kwh).or(printed.average_kwh), false)
}

/// Only heating is corrected. A year without a figure of its own for hot water is taken to have this year's share of it.
fn corrected(
    own: &Earlier,
    before: Option<&Earlier>,
    information: &StatementInformation,
    language: Language,
) -> Option<[Block; 2]> {
    let factor = number(&information.weather_factor)?;
    let share = own.hot_water_kwh?.checked_div(own.heat_kwh).unwrap_or_default();
    let correct = |it: &Earlier, factor: Decimal| {
        let hot_water = it.hot_water_kwh.unwrap_or(it.heat_kwh * share);
        Earlier { heat_kwh: (it.heat_kwh - hot_water) * factor + hot_water, ..it.clone() }
    };
    let before =
        before.zip(number(&information.earlier_weather_factor)).map(|(before, factor)| correct(before, factor));
    let bars =
        vec![bar(THIS_PERIOD, Some(&correct(own, factor)), language), bar(YEAR_BEFORE, before.as_ref(), language)];
    let title = language.pick(["Corrected for the weather", "气候修正后的用热量", "Witterungsbereinigter Verbrauch"]);
    let method = if information.weather_by == "degree-days" {
        [
            "Heating is corrected by degree days (20/15) to the mean weather of both periods: #.",
            "供暖用热量按度日数（20/15）修正到两个周期的平均气候：#。",
            "Die Heizung ist nach Gradtagen (20/15) auf die mittlere Witterung beider Zeiträume umgerechnet: #.",
        ]
    } else {
        [
            "Heating is multiplied by the climate factor of each period: #.",
            "供暖用热量已乘以各周期的气候系数：#。",
            "Die Heizung ist mit dem Klimafaktor des jeweiligen Zeitraums multipliziert: #.",
        ]
    };
    let factors =
        [&information.weather_factor, &information.earlier_weather_factor].map(|factor| language.number(factor));
    let factors = Vec::from_iter(factors.into_iter().filter(|factor| !factor.is_empty())).join("; ");
    let hot_water = ["Hot water, #, is not corrected.", "热水（#）不作修正。", "Warmwasser, #, ist nicht bereinigt."];
    let hot_water = language.fill(hot_water, &language.kwh(own.hot_water_kwh, false));
    Some([
        Block::Chart(Chart::of_heat(language, title, bars)),
        Block::Text(format!("{} {hot_water}", language.fill(method, &factors))),
    ])
}
