//! `make bench-estimation DATA=FOLDER`: cuts gaps into real meters' histories, and compares the estimates with what was measured.
//!
//! A gap begins at every midnight from November to March. A closed gap is judged at its middle, an open one at its end. The error is
//! the mean of the absolute errors, each in per cent of the gap's true consumption. Exit code 1: an aim is missed.

use std::collections::BTreeMap;
use std::error::Error;
use std::path::Path;
use std::process::ExitCode;

use hearth_vee::{DegreeDays, Estimator, History, Limits, Method, Reading, Remark, Status, consumption};
use jiff::civil::DateTime;
use jiff::tz::Offset;

const FILE: &str = "gpl/nis_substations_hourly.csv";
const DAY: u64 = 86_400_000;
const KWH: i64 = 3_600_000;
const LIMITS: Limits =
    Limits { floor_per_hour: 50 * KWH, max_per_hour: 20_000 * KWH, coarsest_step: 1_000 * KWH, units: &[1, 3_600] };
/// Days of a gap, and the greatest errors of estimates from neighbours: closed, open.
const AIMS: [(u64, f64, f64); 3] = [(1, 1.2, 3.5), (7, 0.8, 2.5), (30, 0.7, 2.5)];
/// The history on either side of a gap that the estimator sees.
const AROUND: u64 = 10 * DAY;

struct Data {
    stations: Vec<Vec<Reading>>,
    weather: DegreeDays,
    winter_days: Vec<u64>,
}

fn load(file: &Path) -> Result<Data, Box<dyn Error>> {
    let (mut stations, mut days) = (BTreeMap::<String, Vec<Reading>>::new(), BTreeMap::<u64, (Vec<f64>, i8)>::new());
    for row in csv::Reader::from_path(file).map_err(|error| format!("{}: {error}", file.display()))?.records() {
        let row = row?;
        let cell = |column| row.get(column).unwrap_or_default();
        let time: DateTime = cell(1).parse()?;
        let at = u64::try_from(Offset::UTC.to_timestamp(time)?.as_millisecond())?;
        if let Ok(mwh) = cell(2).parse::<f64>() {
            let value = (mwh * 1_000.0).round() as i64 * KWH;
            stations.entry(cell(0).to_owned()).or_default().push(Reading { at, value, ..Reading::default() });
        }
        days.entry(at - at % DAY).or_insert((Vec::new(), time.month())).0.extend(cell(6).parse::<f64>());
    }
    let mean = |degrees: &[f64]| degrees.iter().sum::<f64>() / degrees.len() as f64;
    Ok(Data {
        stations: stations.into_values().collect(),
        weather: DegreeDays::new(days.iter().map(|(day, (degrees, _))| (*day, day + DAY, mean(degrees)))),
        winter_days: days.iter().filter(|(_, (_, month))| !(4..11).contains(month)).map(|(day, _)| *day).collect(),
    })
}

/// What `history` measured in `span`, if it has readings at both ends.
fn measured(history: &History, span: (u64, u64)) -> Option<i64> {
    let [part] = &consumption(history, span, true, Estimator::default())[..] else { return None };
    let is_whole = part.begin?.at == span.0 && part.end?.at == span.1 && part.status() == Status::Measured;
    part.used.filter(|_| is_whole)
}

/// The error in per cent, if the truth is known and `method` can be used.
fn error(
    readings: &[Reading],
    whole: &History,
    gap: (u64, u64),
    is_open: bool,
    estimator: Estimator<'_>,
    method: Method,
) -> Option<f64> {
    let judged = (gap.0, if is_open { gap.1 } else { gap.0.midpoint(gap.1) });
    let (truth, in_gap) = (measured(whole, judged)?, measured(whole, gap).filter(|used| *used > 0)?);
    if is_open {
        measured(whole, (gap.0 - AROUND, gap.0))?;
    }
    let is_seen = |at| (gap.0 - AROUND..=gap.0).contains(&at) || !is_open && (gap.1..=gap.1 + AROUND).contains(&at);
    let history = History::validate(readings.iter().filter(|reading| is_seen(reading.at)).cloned().collect(), LIMITS);
    let part = consumption(&history, judged, true, estimator).pop()?;
    let used = part.remarks.iter().find_map(|remark| match remark {
        Remark::Interpolated { method, .. } | Remark::Silent { method: Some(method), .. } => Some(*method),
        _ => None,
    });
    (used == Some(method)).then_some((part.used? - truth).abs() as f64 * 100.0 / in_gap as f64)
}

fn errors(data: &Data, histories: &[History], days: u64, is_open: bool, method: Method) -> Vec<f64> {
    let mut errors = Vec::new();
    for (readings, whole) in data.stations.iter().zip(histories) {
        let is_neighbour = |other: &&History| method == Method::Neighbours && !std::ptr::eq(*other, whole);
        let neighbours: Vec<&History> = histories.iter().filter(is_neighbour).collect();
        let estimator =
            Estimator { neighbours: &neighbours, weather: (method == Method::DegreeDays).then_some(&data.weather) };
        let is_winter = |begin: &&u64| data.winter_days.binary_search(&(**begin + (days - 1) * DAY)).is_ok();
        let gaps = data.winter_days.iter().filter(is_winter).map(|begin| (*begin, begin + days * DAY));
        errors.extend(gaps.filter_map(|gap| error(readings, whole, gap, is_open, estimator, method)));
    }
    errors
}

fn main() -> Result<ExitCode, Box<dyn Error>> {
    let folder = std::env::args().nth(1).ok_or(format!("name the folder that has {FILE}"))?;
    let data = load(&Path::new(&folder).join(FILE))?;
    let histories: Vec<_> = data.stations.iter().map(|readings| History::validate(readings.clone(), LIMITS)).collect();
    let mut is_reached = true;
    println!("GAP     DAYS  METHOD       GAPS  ERROR %");
    for (kind, is_open) in [("closed", false), ("open", true)] {
        for (days, closed_aim, open_aim) in AIMS {
            for method in [Method::Linear, Method::DegreeDays, Method::Neighbours] {
                let errors = errors(&data, &histories, days, is_open, method);
                let mean = errors.iter().sum::<f64>() / errors.len() as f64;
                let is_good = method != Method::Neighbours || mean <= if is_open { open_aim } else { closed_aim };
                let (name, verdict) = (format!("{method:?}"), if is_good { "" } else { "  misses the aim" });
                println!("{kind:<7} {days:>4}  {name:<11} {:>5}  {mean:>7.2}{verdict}", errors.len());
                is_reached &= is_good;
            }
        }
    }
    Ok(if is_reached { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}
