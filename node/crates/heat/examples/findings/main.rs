//! `make bench-findings DATA=FOLDER`: lists what the rules find in real series, and counts the planted faults that they find.
//!
//! After the folder, `misses` names each miss, and a number begins every fault so many hours later. Exit code 1: an aim
//! is missed.
//!
//! `make bench-towns`: `towns` in place of the folder, and seeds after it, score the rules on [generated towns](towns).

mod analysis;
mod data;
mod faults;
mod town;
mod towns;

use std::error::Error;
use std::path::Path;
use std::process::ExitCode;

use hearth_heat::{DaySummary, Finding, Kind, Meter, Period, Sample, WINDOW_DAYS, findings};

use crate::analysis::{Analysis, NEAR_DAYS, date_of, summaries, within};
use crate::data::Site;
use crate::faults::{FAULTS, Fault};

const HOUR: u64 = 3_600_000;
const DAY: u64 = 24 * HOUR;
const KWH: f64 = 3_600_000.0;
/// A fault begins on each meter every so many hours: all weekdays and times of day take their turn.
const EVERY_HOURS: usize = 4 * 24 + 5;
const FOUND_WITHIN: u64 = 3 * DAY;
/// With hourly readings, and with daily ones.
const FOUND_AIMS: [f64; 2] = [0.9, 0.8];

#[derive(Debug, Clone, Copy, Default)]
struct Score {
    planted: usize,
    found: usize,
    /// Of those from November to March.
    planted_in_winter: usize,
    found_in_winter: usize,
    /// Misses that had changed the energy register by at most three steps, and other misses with hardly any heat.
    missed_in_rounding: usize,
    missed_at_rest: usize,
    meter_faults: usize,
    meter_years: f64,
    /// Meters with more findings of a meter fault than years.
    noisy_meters: usize,
}

#[derive(Debug, Clone, Copy)]
struct Plan {
    later_hours: u64,
    lists_misses: bool,
}

fn describe(name: &str, finding: &Finding) -> String {
    let Finding { kind, since, value, expected, cost, .. } = finding;
    let ratio = *value as f64 / *expected as f64;
    let cost = *cost as f64 / KWH;
    format!("  {name:<22} {:<16} since {since}, {ratio:.2} of expected, {cost:.0} kWh a day", kind.name())
}

/// Prints the findings of the true series, and counts the meter faults.
fn list_findings(analysis: &Analysis<'_>, score: &mut Score) {
    let years = (analysis.days.end - analysis.days.start) as f64 / 365.25;
    for (meter, name) in analysis.site.meters.keys().enumerate() {
        let after = |day: u64| analysis.found.get(&day).and_then(|all| all.get(meter)).into_iter().flatten();
        let mut meter_faults = 0;
        for (day, finding) in analysis.days.clone().flat_map(|day| after(day).map(move |finding| (day, finding))) {
            let holds = |day: &u64| after(*day).any(|other| other.kind == finding.kind);
            if !holds(&(day - 1)) {
                let name = format!("{} {name}", analysis.site.name);
                println!("{}, open for {} days", describe(&name, finding), (day..).take_while(holds).count());
                meter_faults += usize::from(finding.kind.is_meter_fault());
            }
        }
        score.meter_faults += meter_faults;
        score.meter_years += years;
        score.noisy_meters += usize::from(meter_faults as f64 > years.round());
    }
}

/// Whether a finding of the fault's kind, which the true series does not have, holds in time.
fn is_found(analysis: &Analysis<'_>, (meter, samples): (usize, &[Sample]), fault: &Fault, begin: u64) -> bool {
    let days = begin / DAY..(begin + FOUND_WITHIN) / DAY;
    let samples = fault.planted(within(samples, days.start - NEAR_DAYS..days.end), begin);
    let changed = summaries(&samples, days.clone());
    let mut open = analysis.found.get(&(days.start - 1)).cloned().unwrap_or_default();
    let has = |all: &Vec<Vec<Finding>>| all.get(meter).into_iter().flatten().any(|one| one.kind == fault.kind);
    days.into_iter().any(|day| {
        open = analysis.findings(day, &open, (meter, &changed));
        has(&open) && !analysis.found.get(&day).is_some_and(has)
    })
}

/// Counts a miss that the readings could hardly show.
fn explain(samples: &[Sample], fault: &Fault, begin: u64, score: &mut Score) {
    let used = |samples: &[Sample]| {
        let mut shown = samples.iter().filter_map(|sample| sample.energy).filter(|energy| *energy > 0);
        shown.next().zip(shown.next_back()).map_or(0.0, |(first, last)| (last - first) as f64)
    };
    let span = |all: &[Sample]| all.first().zip(all.last()).map_or(0, |(first, last)| last.at - first.at) as f64;
    let days = begin / DAY..(begin + FOUND_WITHIN) / DAY;
    let true_ones = within(samples, days.clone());
    let mean_day = used(samples) * DAY as f64 / span(samples);
    let heated = days.filter(|day| used(within(samples, *day..day + 1)) >= mean_day / 10.0).count();
    let change = (used(&fault.planted(true_ones, begin)) - used(true_ones)).abs();
    if fault.kind != Kind::SwappedSensors && change <= 3.0 * KWH {
        score.missed_in_rounding += 1;
    } else if heated < 2 {
        score.missed_at_rest += 1;
    }
}

fn plant(analysis: &Analysis<'_>, fault: &Fault, score: &mut Score, Plan { later_hours, lists_misses }: Plan) {
    let Analysis { site, days, .. } = analysis;
    let first_hour = (days.start + WINDOW_DAYS as u64) * 24 + later_hours;
    let mut planted = 0;
    let mut missed = Vec::new();
    for (meter, (name, samples)) in site.meters.iter().enumerate() {
        let begins = (first_hour + meter as u64 * 19..(days.end - 3) * 24).step_by(EVERY_HOURS).map(|hour| hour * HOUR);
        for begin in begins.filter(|begin| fault.can_begin(site, samples, begin / DAY)) {
            planted += 1;
            let is_found = is_found(analysis, (meter, samples), fault, begin);
            if !(4..11).contains(&date_of(begin / DAY).month()) {
                score.planted_in_winter += 1;
                score.found_in_winter += usize::from(is_found);
            }
            if !is_found {
                explain(samples, fault, begin, score);
                missed.push(format!("{name} {} {}h", date_of(begin / DAY), begin % DAY / HOUR));
            }
        }
    }
    if planted > 0 {
        let found = planted - missed.len();
        let misses = if lists_misses { missed.join(", ") } else { String::new() };
        println!("  {:<8} {:<32} {found:>4} of {planted:>4}  {misses}", site.name, fault.name);
        (score.planted, score.found) = (score.planted + planted, score.found + found);
    }
}

fn score(analyses: &[Analysis<'_>], plan: Plan) -> Score {
    let mut score = Score::default();
    for analysis in analyses {
        println!("  {}: validation altered {} days", analysis.site.name, analysis.altered_days());
        list_findings(analysis, &mut score);
        FAULTS.iter().for_each(|fault| plant(analysis, fault, &mut score, plan));
    }
    score
}

fn read_at_midnight(site: &Site) -> Site {
    let mut site = site.clone();
    site.meters.values_mut().for_each(|samples| samples.retain(|sample| sample.at % DAY == 0));
    site
}

/// A window is too short for a finding, so it is taken for two days alike.
fn list_windows(folder: &Path) -> Result<(), Box<dyn Error>> {
    let windows = data::predist(folder)?;
    println!("PreDist, {} windows of six hours", windows.len());
    for (name, samples) in &windows {
        let Some((first, last)) = samples.first().zip(samples.last()) else { continue };
        let days = [Some(DaySummary::of((first.at, last.at), None, None, samples)); 2];
        let period = Period { last: date_of(last.at / DAY), outdoor: &[] };
        for finding in findings(&period, &[Meter { days: &days, ..Meter::default() }]).concat() {
            println!("{}", describe(name, &finding));
        }
    }
    Ok(())
}

fn main() -> Result<ExitCode, Box<dyn Error>> {
    let folder = std::env::args().nth(1).ok_or("name the folder that has the data (docs/develop/benchmarks.md)")?;
    let words = || std::env::args().skip(2);
    if folder == "towns" {
        let seeds = words().map(|word| word.parse()).collect::<Result<Vec<_>, _>>()?;
        let is_reached = towns::score(&seeds);
        return Ok(if is_reached { ExitCode::SUCCESS } else { ExitCode::FAILURE });
    }
    let later_hours = words().find_map(|word| word.parse().ok()).unwrap_or(0);
    let folder = Path::new(&folder);
    let plan = Plan { later_hours, lists_misses: words().any(|word| word == "misses") };
    let hourly = [data::aalborg(folder)?, data::nis(folder)?];
    let daily = hourly.each_ref().map(read_at_midnight);
    let mut is_reached = true;
    for ((sites, readings), aim) in [(&hourly, "hourly"), (&daily, "daily")].into_iter().zip(FOUND_AIMS) {
        println!("{readings} readings");
        let score = score(&sites.each_ref().map(Analysis::of), plan);
        let Score { planted, found, meter_faults, meter_years, noisy_meters, .. } = score;
        let share = found as f64 / planted as f64;
        println!("  found {found} of {planted}: {:.1} %", share * 100.0);
        println!("  from November to March {} of {}", score.found_in_winter, score.planted_in_winter);
        println!("  missed: {} within rounding, {} at rest", score.missed_in_rounding, score.missed_at_rest);
        println!("  {meter_faults} meter faults in {meter_years:.1} meter years of true readings");
        println!("  {noisy_meters} meters with more than one a year\n");
        is_reached &= share >= aim && (readings == "daily" || noisy_meters == 0);
    }
    list_windows(folder)?;
    Ok(if is_reached { ExitCode::SUCCESS } else { ExitCode::FAILURE })
}
