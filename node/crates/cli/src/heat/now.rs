//! `hearth heat now`: the present state of a place, and its last 24 hours.

use api_messages::admin as api;
use clap::ValueEnum;
use client::failure::Failure;
use client::format::{count, duration, rounded, utc_time};
use client::json;
use client::output::Out;
use client::session::Session;

use crate::billing::text::{or_dash, sparse_table};
use crate::reading_text;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// A place, such as station=S1,building=12, or another selector; without it the plant
    #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
    selector: String,
    /// What the rows are
    #[arg(long, value_enum, default_value_t = By::Places)]
    by: By,
    /// How many places are listed, the worst first
    #[arg(long, default_value_t = 100, value_parser = clap::value_parser!(u32).range(1..=10_000))]
    limit: u32,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum By {
    /// The places directly within
    Places,
    /// Each quarter of an hour of the last 24 hours, beside the day before
    Time,
}

pub async fn run(Args { selector, by, limit }: Args, session: &Session, out: Out) -> Result<(), Failure> {
    let mut heat = session.heat();
    match by {
        By::Places => {
            let request = api::GetHeatNowRequest { selector, limit, descend: false };
            let reply = heat.get_heat_now(request).await.map_err(Failure::of_read)?.into_inner();
            out.show(|| if out.is_csv() { place_rows(&reply) } else { json::message(&reply) }, || places_text(&reply))
        }
        By::Time => {
            let request = api::GetHeatCurveRequest { selector };
            let reply = heat.get_heat_curve(request).await.map_err(Failure::of_read)?.into_inner();
            out.show(|| if out.is_csv() { point_rows(&reply) } else { json::message(&reply) }, || curve_text(&reply))
        }
    }
}

/// The total, the places and the meters without a place, each with the name of its row.
fn named_places(reply: &api::GetHeatNowReply) -> impl Iterator<Item = (String, &api::PlaceNow)> {
    let total = reply.total.iter().map(|total| ("total".to_owned(), total));
    let places = reply.places.iter().map(|place| (format!("{} {}", place.label, place.name), place));
    total.chain(places).chain(reply.unplaced.iter().map(|unplaced| ("no place".to_owned(), unplaced)))
}

fn values(place: &api::PlaceNow) -> [Option<api::PresentValue>; 6] {
    let api::PlaceNow { power_kw, flow_m3_per_hour, supply_celsius, return_celsius, delta_t_kelvin, .. } = *place;
    [power_kw, flow_m3_per_hour, supply_celsius, return_celsius, delta_t_kelvin, place.room_celsius]
}

/// CSV holds one list. Every row has all columns, and an absent value is an empty cell.
fn place_rows(reply: &api::GetHeatNowReply) -> serde_json::Value {
    let row = |(name, place): (String, &api::PlaceNow)| {
        let [power, flow, supply, return_, delta_t, room] = values(place).map(|it| it.map(|it| it.value));
        serde_json::json!({
            "name": name, "selector": place.selector, "state": place.state,
            "power_kw": power, "flow_m3_per_hour": flow, "supply_celsius": supply, "return_celsius": return_,
            "delta_t_kelvin": delta_t, "room_celsius": room,
            "meters": place.power_kw.map_or(0, |it| it.meters), "oldest_at": place.power_kw.map(|it| it.oldest_at),
            "stale_meters": place.stale_meters, "stale_main_meters": place.stale_main_meters,
            "closed_valves": place.closed_valves, "cold_homes": place.cold_homes,
            "open_alarms": place.open_alarms, "critical_alarms": place.critical_alarms,
        })
    };
    serde_json::json!({ "rows": Vec::from_iter(named_places(reply).map(row)) })
}

fn point_rows(reply: &api::GetHeatCurveReply) -> serde_json::Value {
    serde_json::json!({ "rows": Vec::from_iter(reply.previous_points.iter().chain(&reply.points).map(json::message)) })
}

fn place_cells(name: String, place: &api::PlaceNow, now: u64) -> [String; 14] {
    let number = |value: Option<api::PresentValue>, digits| rounded(value.map(|it| it.value), digits);
    let unless_zero = |number: u32| if number == 0 { String::new() } else { count(number.into()) };
    let oldest = values(place).into_iter().flatten().map(|it| it.oldest_at).min();
    [
        name,
        place.state.clone(),
        or_dash(&number(place.power_kw, 1)),
        or_dash(&number(place.flow_m3_per_hour, 2)),
        or_dash(&number(place.supply_celsius, 1)),
        or_dash(&number(place.return_celsius, 1)),
        or_dash(&number(place.delta_t_kelvin, 1)),
        count(place.power_kw.map_or(0, |it| it.meters.into())),
        oldest.map(|at| duration(now.saturating_sub(at) / 1_000 * 1_000)).unwrap_or_default(),
        unless_zero(place.stale_meters),
        unless_zero(place.closed_valves),
        number(place.room_celsius, 1),
        unless_zero(place.cold_homes),
        unless_zero(place.open_alarms),
    ]
}

fn places_text(reply: &api::GetHeatNowReply) -> String {
    let header = [
        "PLACE",
        "STATE",
        "POWER (kW)",
        "FLOW (m3/h)",
        "SUPPLY (°C)",
        "RETURN (°C)",
        "ΔT (K)",
        "METERS",
        "OLDEST",
        "STALE",
        "CLOSED",
        "ROOMS (°C)",
        "COLD",
        "ALARMS",
    ];
    let [_, _, numbers @ ..] = &header;
    let rows = named_places(reply).map(|(name, place)| place_cells(name, place, reply.at));
    let mut lines = vec![sparse_table(header, numbers, &["STALE", "CLOSED", "ROOMS (°C)", "COLD", "ALARMS"], rows)];
    if reply.places.len() < reply.places_total as usize {
        let total = count(reply.places_total.into());
        lines.push(format!("these are the worst {} of {total} places: raise --limit for more", reply.places.len()));
    }
    match reply.total.as_ref().map_or(0, |total| total.stale_main_meters) {
        0 => {}
        1 => lines.push("a main meter is stale: the meters below it count instead".to_owned()),
        many => {
            lines.push(format!("{} main meters are stale: the meters below them count instead", count(many.into())));
        }
    }
    lines.extend(reply.controllers.iter().map(controller_text));
    lines
        .extend(reply.alarms.iter().map(|alarm| format!("alarm {}, {}: {}", alarm.number, alarm.severity, alarm.what)));
    lines.join("\n")
}

fn controller_text(controller: &api::ControllerNow) -> String {
    let Some(reading) = &controller.reading else { return format!("{}: never read", controller.meter) };
    let stale = if controller.is_stale { ", which is stale" } else { "" };
    format!("{} at {}{stale}: {}", controller.meter, utc_time(reading.read_at), reading_text::content(reading))
}

fn curve_text(reply: &api::GetHeatCurveReply) -> String {
    let header = [
        "TIME (UTC)",
        "POWER (kW)",
        "DAY BEFORE (kW)",
        "FLOW (m3/h)",
        "SUPPLY (°C)",
        "DAY BEFORE (°C)",
        "RETURN (°C)",
        "ΔT (K)",
        "ESTIMATED",
    ];
    let cells = |(point, before): (&api::HeatPoint, &api::HeatPoint)| {
        let number = |value, digits| or_dash(&rounded(value, digits));
        [
            utc_time(point.at),
            number(point.power_kw, 1),
            number(before.power_kw, 1),
            number(point.flow_m3_per_hour, 2),
            number(point.supply_celsius, 1),
            number(before.supply_celsius, 1),
            number(point.return_celsius, 1),
            number(point.delta_t_kelvin, 1),
            if point.estimated_share > 0.0 { super::text::percent(point.estimated_share) } else { String::new() },
        ]
    };
    let [_, numbers @ ..] = &header;
    let table =
        sparse_table(header, numbers, &["ESTIMATED"], reply.points.iter().zip(&reply.previous_points).map(cells));
    if reply.sampled_meters < reply.meters {
        let [sampled, all] = [reply.sampled_meters, reply.meters].map(|meters| count(meters.into()));
        return format!("{table}\nestimated from a sample of {sampled} of {all} meters");
    }
    table
}
