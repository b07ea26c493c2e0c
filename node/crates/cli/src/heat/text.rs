//! Heat figures as a table for people.

use api_messages::admin as api;
use client::format::{amount, count, rounded};

use super::By;
use crate::billing::text::sparse_table;

/// One line of the table.
#[derive(Default)]
struct Row {
    name: String,
    figures: Option<api::HeatFigures>,
    change: Option<f64>,
    outdoor: Option<f64>,
    findings: u32,
}

impl Row {
    fn of_place(place: &api::HeatOfPlace, name: String) -> Self {
        Self { name, figures: place.figures, change: place.change, outdoor: None, findings: place.open_findings }
    }

    fn cells(self, unit: &str) -> [String; 15] {
        let figures = self.figures.unwrap_or_default();
        let share = figures.estimated_share.max(figures.estimated_volume_share);
        let of_homes = |class: fn(api::RoomFigures) -> u64| {
            figures.rooms.map(|rooms| percent(class(rooms) as f64 / rooms.home_days as f64)).unwrap_or_default()
        };
        [
            self.name,
            figures.energy.map_or_else(|| "-".to_owned(), |energy| amount(energy, unit)),
            self.change.map(|change| format!("{:+.0} %", change * 100.0)).unwrap_or_default(),
            rounded(figures.power_kw, 1),
            rounded(figures.volume_m3, 2),
            rounded(figures.supply_celsius, 1),
            rounded(figures.return_celsius, 1),
            rounded(figures.cooling_kelvin, 1),
            rounded(figures.kwh_per_m2, 2),
            figures.energy.map(|_| percent(share)).unwrap_or_default(),
            rounded(self.outdoor, 1),
            rounded(figures.rooms.map(|rooms| rooms.mean_celsius), 1),
            of_homes(|rooms| rooms.cold),
            of_homes(|rooms| rooms.hot),
            if self.findings == 0 { String::new() } else { self.findings.to_string() },
        ]
    }
}

/// A small share is not shown as none.
pub(super) fn percent(share: f64) -> String {
    if share > 0.0 && share < 0.01 { "<1 %".to_owned() } else { format!("{:.0} %", share * 100.0) }
}

pub(super) fn heat_text(reply: &api::GetHeatReply, by: By) -> String {
    let total = reply.total.clone().unwrap_or_default();
    let before = format!("before, from {}", reply.previous_from);
    let mut rows = vec![
        Row { outdoor: reply.outdoor_celsius, ..Row::of_place(&total, "total".to_owned()) },
        Row { name: before, figures: total.previous, outdoor: reply.previous_outdoor_celsius, ..Row::default() },
    ];
    rows.extend(reply.below.map(|below| Row { name: "sum within".to_owned(), figures: Some(below), ..Row::default() }));
    let place = |place: &api::HeatOfPlace| Row::of_place(place, format!("{} {}", place.label, place.name));
    let home = |home: &api::HeatOfPlace| {
        let names = ["unit", "household"].into_iter().filter_map(|label| home.place.get(label).map(String::as_str));
        Row::of_place(home, format!("{} ({})", names.collect::<Vec<_>>().join(" / "), home.meters.join(", ")))
    };
    let day = |day: &api::HeatDay| Row {
        name: day.day.clone(),
        figures: day.figures,
        outdoor: day.outdoor_celsius,
        ..Row::default()
    };
    match by {
        By::Places => rows.extend(reply.places.iter().map(place)),
        By::Homes => rows.extend(reply.homes.iter().map(home)),
        By::Days => rows.extend(reply.days.iter().map(day)),
    }
    let (period, energy) = (format!("{} to {}", reply.from, reply.to), format!("ENERGY ({})", reply.unit));
    let header = [
        &period,
        &energy,
        "CHANGE",
        "POWER (kW)",
        "VOLUME (m3)",
        "SUPPLY (°C)",
        "RETURN (°C)",
        "ΔT (K)",
        "kWh/m2",
        "ESTIMATED",
        "OUTDOOR (°C)",
        "ROOMS (°C)",
        "COLD",
        "HOT",
        "FINDINGS",
    ];
    let ([_, numbers @ ..], [_, _, optional @ ..]) = (&header, &header);
    sparse_table(header, numbers, optional, rows.into_iter().map(|row| row.cells(&reply.unit)))
}

pub(super) fn analysis_text(analysis: &api::Analysis) -> String {
    let api::Analysis { first_day, last_day, waiting } = analysis;
    let done = match last_day.as_str() {
        "" => "no day is analysed yet".to_owned(),
        _ => format!("the days from {first_day} through {last_day} are analysed"),
    };
    match waiting {
        0 => done,
        _ => format!("{done}; {} steps wait, so figures and findings may still change", count(*waiting)),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_table_has_the_known_figures_and_shows_even_a_small_estimated_share() {
        let figures = api::HeatFigures { energy: Some(1.2345), estimated_share: 0.002, ..Default::default() };
        let total = api::HeatOfPlace { figures: Some(figures), change: Some(0.1), ..Default::default() };
        let places = vec![api::HeatOfPlace { label: "building".into(), name: "12".into(), ..Default::default() }];
        let reply = api::GetHeatReply { unit: "MWh".into(), total: Some(total), places, ..Default::default() };
        let text = heat_text(&reply, By::Places);
        let lines: Vec<String> =
            text.lines().map(|line| line.split_whitespace().collect::<Vec<_>>().join(" ")).collect();
        assert_eq!(
            lines,
            ["to ENERGY (MWh) CHANGE ESTIMATED", "total 1.234 +10 % <1 %", "before, from -", "building 12 -"]
        );
    }
}
