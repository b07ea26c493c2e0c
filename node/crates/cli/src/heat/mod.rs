//! `hearth heat`: the present state and the figures of places, the plant's unit, and how far the analysis has come.

mod now;
mod text;

use std::time::Duration;

use api_messages::admin as api;
use clap::{Subcommand, ValueEnum};
use client::failure::Failure;
use client::output::Out;
use client::session::{Session, all_offsets};
use client::{json, progress};

use self::text::{analysis_text, heat_text};
use super::billing::args;
use super::completion;

pub const AFTER_HELP: &str = "\
Days are those of the plant's time zone, and each is analysed once it is over. A main meter counts instead of the meters below it.
A table lists the first 1,000 places; CSV, JSON and YAML have all.

Examples:
  hearth heat now --watch                                    # the plant and the places in it, the worst first
  hearth heat now --for station=S1 --by time                 # its last 24 hours against the day before
  hearth heat show                                           # the plant, for the last 30 days
  hearth heat show --for station=S1 --month 2026-11
  hearth heat show --for station=S1,building=12 --by homes
  hearth heat show --meter flat-402 --days 7 --by days
  hearth heat unit GJ";

/// What one call answers.
const TABLE_PLACES_MAX: usize = 1_000;
const WAIT_INTERVAL: Duration = Duration::from_millis(500);

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Show the present power, flow and temperatures of a place, with its closed valves, cold homes and open alarms
    Now(now::Args),
    /// Show energy, power, volume, temperatures and ΔT of a place or a meter
    Show(Show),
    /// Show or set the unit in which the plant shows energy
    Unit {
        /// The new unit, for all users
        #[arg(value_parser = args::UNITS, ignore_case = true)]
        unit: Option<String>,
    },
    /// Show or choose the device whose outdoor temperature is the plant's weather on the days that no import has
    Weather {
        /// A device whose profile reads outdoor_temp
        meter: Option<String>,
        /// Use imported weather only
        #[arg(long, conflicts_with = "meter")]
        none: bool,
    },
    /// Show which days are analysed, and what waits
    Analysis,
    /// Analyse days again, or older ones; late readings, imports and edits do not need it
    Analyse {
        /// Only these meters, such as station=S1; without it all
        #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
        selector: String,
        /// First day, such as 2026-11-01; the first analysed one if absent
        #[arg(long, value_name = "DATE", default_value = "", hide_default_value = true)]
        from: String,
        /// Wait until figures and findings are up to date
        #[arg(long)]
        wait: bool,
    },
}

#[derive(Debug, clap::Args)]
pub struct Show {
    /// A place, such as station=S1,building=12, or another selector; without it the plant
    #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
    selector: String,
    /// One meter, by its name or #ID
    #[arg(long, conflicts_with = "selector", add = completion::meters())]
    meter: Option<String>,
    #[command(flatten)]
    period: args::Period,
    /// So many days up to the last analysed one; 30 if no period is given
    #[arg(long, conflicts_with_all = ["month", "from", "to"], value_parser = clap::value_parser!(u32).range(1..))]
    days: Option<u32>,
    /// What the rows are; days for a meter, and else places, if absent
    #[arg(long, value_enum)]
    by: Option<By>,
    /// Unit of energy; the plant's if absent
    #[arg(long, value_parser = args::UNITS, ignore_case = true)]
    unit: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum By {
    /// The places directly within
    Places,
    /// All homes of a building or a unit
    Homes,
    /// The days of the period
    Days,
}

fn weather_text(settings: &api::HeatSettings) -> String {
    let Some(meter) = &settings.weather_meter else { return "the weather comes from imports only".to_owned() };
    let last = match settings.weather_celsius {
        Some(mean) => format!("its last day is {}, with a mean of {mean:.1} °C", settings.weather_day),
        None => {
            "it has given no day yet: a day needs a reading in each of its quarters, and is analysed once it is over"
                .to_owned()
        }
    };
    format!("the weather comes from {meter} where no import has the day; {last}")
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    let mut heat = session.heat();
    match command {
        Command::Now(args) => now::run(args, session, out).await,
        Command::Show(args) => show(args, session, out).await,
        Command::Unit { unit } => {
            let settings = match unit {
                Some(unit) => heat
                    .set_heat_settings(api::HeatSettings { unit, ..Default::default() })
                    .await
                    .map_err(Failure::of_change),
                None => heat.get_heat_settings(api::GetHeatSettingsRequest {}).await.map_err(Failure::of_read),
            };
            let settings = settings?.into_inner();
            out.show(|| json::message(&settings), || settings.unit.clone())
        }
        Command::Weather { meter, none } => {
            let settings = match meter.or_else(|| none.then(String::new)) {
                None => heat.get_heat_settings(api::GetHeatSettingsRequest {}).await.map_err(Failure::of_read),
                weather_meter => {
                    let change = api::HeatSettings { weather_meter, ..Default::default() };
                    heat.set_heat_settings(change).await.map_err(Failure::of_change)
                }
            };
            let settings = settings?.into_inner();
            out.show(|| json::message(&settings), || weather_text(&settings))
        }
        Command::Analysis => {
            let analysis = analysis(session).await?;
            out.show(|| json::message(&analysis), || analysis_text(&analysis))
        }
        Command::Analyse { selector, from, wait } => {
            let request = api::AnalyseRequest { selector, from };
            let begun = heat.analyse(request).await.map_err(Failure::of_change)?.into_inner();
            let analysis = if wait { finished(begun, session).await? } else { begun };
            out.show(|| json::message(&analysis), || analysis_text(&analysis))
        }
    }
}

async fn analysis(session: &Session) -> Result<api::Analysis, Failure> {
    Ok(session.heat().get_analysis(api::GetAnalysisRequest {}).await.map_err(Failure::of_read)?.into_inner())
}

async fn finished(mut last: api::Analysis, session: &Session) -> Result<api::Analysis, Failure> {
    let bar = progress::bar(0, "{spinner} {pos} steps wait, {elapsed}");
    while last.waiting > 0 {
        bar.set_position(last.waiting);
        tokio::time::sleep(WAIT_INTERVAL).await;
        last = analysis(session).await?;
    }
    Ok(last)
}

/// Says on stderr that an answer is incomplete.
pub(super) fn warn_if_behind(analysis: Option<&api::Analysis>) {
    if let Some(analysis) = analysis.filter(|analysis| analysis.waiting > 0 || analysis.last_day.is_empty()) {
        eprintln!("hearth: {}", analysis_text(analysis));
    }
}

async fn show(args: Show, session: &Session, out: Out) -> Result<(), Failure> {
    let by = args.by.unwrap_or(if args.meter.is_some() { By::Days } else { By::Places });
    let (from, to) = args.period.days();
    let (meter, days, unit) = (args.meter.unwrap_or_default(), args.days.unwrap_or(0), args.unit.unwrap_or_default());
    let request = api::GetHeatRequest { selector: args.selector, meter, from, to, days, unit, ..Default::default() };
    // JSON and YAML have all lists; a table and CSV have one.
    let reply = if by == By::Places || out.is_for_programs() && !out.is_csv() {
        with_places(request, (!out.is_for_programs()).then_some(TABLE_PLACES_MAX), session).await?
    } else {
        get_heat(request, session).await?
    };
    if by == By::Homes && reply.homes.is_empty() {
        let text =
            "--by homes needs a building or a unit that has homes: name one, such as --for station=S1,building=12";
        return Err(Failure::Usage(text.to_owned()));
    }
    warn_if_behind(reply.analysis.as_ref());
    let json = || if out.is_csv() { csv_rows(&reply, by) } else { json::message(&reply) };
    out.show(json, || heat_text(&reply, by))
}

async fn get_heat(request: api::GetHeatRequest, session: &Session) -> Result<api::GetHeatReply, Failure> {
    Ok(session.heat().get_heat(request).await.map_err(Failure::of_read)?.into_inner())
}

async fn with_places(
    request: api::GetHeatRequest,
    most: Option<usize>,
    session: &Session,
) -> Result<api::GetHeatReply, Failure> {
    let mut reply = api::GetHeatReply::default();
    let places = all_offsets(most, "places", async |offset| {
        reply = get_heat(api::GetHeatRequest { offset, ..request.clone() }, session).await?;
        Ok((std::mem::take(&mut reply.places), reply.places_total.into()))
    });
    Ok(api::GetHeatReply { places: places.await?, ..reply })
}

/// CSV holds one list. Every row has all columns, also where a figure is absent.
fn csv_rows(reply: &api::GetHeatReply, by: By) -> serde_json::Value {
    let place = |place: &api::HeatOfPlace| {
        let (figures, previous) =
            (place.figures.or(Some(Default::default())), place.previous.or(Some(Default::default())));
        json::message(&api::HeatOfPlace { figures, previous, ..place.clone() })
    };
    let day = |day: &api::HeatDay| {
        json::message(&api::HeatDay { figures: day.figures.or(Some(Default::default())), ..day.clone() })
    };
    let rows: Vec<_> = match by {
        By::Places if reply.places.is_empty() => reply.total.iter().map(place).collect(),
        By::Places => reply.places.iter().map(place).collect(),
        By::Homes => reply.homes.iter().map(place).collect(),
        By::Days => reply.days.iter().map(day).collect(),
    };
    serde_json::json!({ "unit": reply.unit, "from": reply.from, "to": reply.to, "rows": rows })
}
