//! The real series, as the readings that a meter would have sent. Times are taken as UTC.

use std::collections::BTreeMap;
use std::error::Error;
use std::path::Path;

use hearth_heat::Sample;
use jiff::civil::DateTime;
use jiff::tz::Offset;

use crate::{DAY, KWH};

const CUBIC_METRE: f64 = 1_000_000.0;
const KELVIN: f64 = 1_000.0;

/// Meters that share the weather.
#[derive(Debug, Clone, Default)]
pub struct Site {
    pub name: &'static str,
    pub meters: BTreeMap<String, Vec<Sample>>,
    /// Of those of `meters` that have one.
    pub places: BTreeMap<String, metering_model::place::Place>,
    /// Of those that are room sensors: times, each with its m°C.
    pub rooms: BTreeMap<String, Vec<(u64, i64)>>,
    /// By the number of the day since 1970, m°C.
    pub outdoor: BTreeMap<u64, i32>,
    /// Heat is drawn all year, for hot water.
    pub has_hot_water: bool,
    pub target_cooling: Option<i32>,
}

struct Row(csv::StringRecord);

impl Row {
    fn text(&self, column: usize) -> &str {
        self.0.get(column).unwrap_or_default()
    }

    fn number(&self, column: usize) -> Option<f64> {
        self.text(column).parse().ok()
    }

    fn scaled(&self, column: usize, unit: f64) -> Option<i64> {
        self.number(column).map(|number| (number * unit).round() as i64)
    }
}

fn rows(file: &Path) -> Result<Vec<Row>, Box<dyn Error>> {
    let mut reader = csv::Reader::from_path(file).map_err(|error| format!("{}: {error}", file.display()))?;
    Ok(reader.records().map(|record| record.map(Row)).collect::<Result<_, _>>()?)
}

fn time(text: &str) -> Result<u64, Box<dyn Error>> {
    Ok(u64::try_from(Offset::UTC.to_timestamp(text.parse::<DateTime>()?)?.as_millisecond())?)
}

fn daily_means(rows: &[Row], time_column: usize, column: usize) -> Result<BTreeMap<u64, i32>, Box<dyn Error>> {
    let mut days = BTreeMap::<u64, Vec<f64>>::new();
    for row in rows {
        days.entry(time(row.text(time_column))? / DAY).or_default().extend(row.number(column));
    }
    let mean = |degrees: &[f64]| (degrees.iter().sum::<f64>() / degrees.len() as f64 * KELVIN) as i32;
    Ok(days.iter().filter(|(_, degrees)| degrees.len() >= 12).map(|(day, degrees)| (*day, mean(degrees))).collect())
}

/// The meter sums volume times temperature. The mean of the hour before a reading stands in for its temperature.
pub fn aalborg(folder: &Path) -> Result<Site, Box<dyn Error>> {
    let rows = rows(&folder.join("aalborg_house_hourly.csv"))?;
    let mut samples = Vec::new();
    for (before, row) in rows.iter().zip(rows.iter().skip(1)) {
        let rise = |column| Some(row.number(column)? - before.number(column)?);
        let temperature = |column| Some((rise(column)? / rise(2).filter(|volume| *volume > 0.0)? * KELVIN) as i64);
        // The authors interpolated between whole kWh and tens of litres, which is what the meter shows.
        let shown = |column, steps: f64, step: f64| Some((row.number(column)? * steps + 1e-6) as i64 * step as i64);
        samples.push(Sample {
            at: time(row.text(0))?,
            energy: shown(1, 1.0, KWH),
            volume: shown(2, 100.0, CUBIC_METRE / 100.0),
            supply: temperature(3),
            return_: temperature(4),
            ..Sample::default()
        });
    }
    Ok(Site {
        name: "Aalborg",
        meters: BTreeMap::from([("house".to_owned(), samples)]),
        outdoor: daily_means(&rows, 0, 5)?,
        has_hot_water: true,
        // The usual demand of Danish utilities.
        target_cooling: Some(30_000),
        ..Site::default()
    })
}

pub fn nis(folder: &Path) -> Result<Site, Box<dyn Error>> {
    let rows = rows(&folder.join("gpl/nis_substations_hourly.csv"))?;
    let mut meters = BTreeMap::<String, Vec<Sample>>::new();
    for row in &rows {
        let energy = row.scaled(2, 1_000.0).map(|kwh| kwh * KWH as i64);
        let (at, supply, return_) = (time(row.text(1))?, row.scaled(4, KELVIN), row.scaled(5, KELVIN));
        meters.entry(row.text(0).to_owned()).or_default().push(Sample {
            at,
            energy,
            supply,
            return_,
            ..Sample::default()
        });
    }
    Ok(Site { name: "Niš", meters, outdoor: daily_means(&rows, 1, 6)?, ..Site::default() })
}

/// Windows of six hours, by the name of their substation and their number.
pub fn predist(folder: &Path) -> Result<BTreeMap<String, Vec<Sample>>, Box<dyn Error>> {
    let mut windows = BTreeMap::<String, Vec<Sample>>::new();
    for row in rows(&folder.join("predist_windows.csv"))? {
        let name = format!("{}/{} window {}", row.text(0), row.text(1), row.text(10));
        windows.entry(name).or_default().push(Sample {
            at: time(row.text(2))?,
            energy: row.scaled(3, KWH),
            volume: row.scaled(4, CUBIC_METRE),
            flow: row.scaled(6, 1_000.0),
            supply: row.scaled(7, KELVIN),
            return_: row.scaled(8, KELVIN),
            is_closed: false,
        });
    }
    Ok(windows)
}
