//! Real series as true histories: a house in Aalborg, and five substations in Niš. Their credits are in docs/develop/benchmarks.md.

use std::collections::BTreeMap;
use std::path::Path;

use jiff::civil::Date;

use super::{MONTH, Plant, Truth, at};
use crate::Premises;

/// The rows of a file by meter, each as the numbers of its cells, and with its day from the file's first on.
type Rows = BTreeMap<String, Vec<(usize, Vec<Option<f64>>)>>;

fn read(file: &Path, meter: Option<usize>, time: usize) -> Rows {
    let (mut rows, mut first) = (Rows::new(), None);
    for row in csv::Reader::from_path(file).expect("the file of real series").records() {
        let row = row.expect("a row");
        let date: Date = row.get(time).and_then(|time| time.get(..10)?.parse().ok()).expect("a day");
        let day = (date - *first.get_or_insert(date)).get_days() as usize;
        let name = meter.and_then(|column| row.get(column)).unwrap_or_default();
        rows.entry(name.to_owned()).or_default().push((day, row.iter().map(|cell| cell.parse().ok()).collect()));
    }
    rows
}

/// The first value of each day that is no false zero. Days without one lie on the line between the others.
fn register(rows: &[(usize, Vec<Option<f64>>)], value: impl Fn(&[Option<f64>]) -> Option<f64>) -> Vec<f64> {
    let mut days: Vec<f64> = Vec::new();
    for (day, value) in rows.iter().filter_map(|(day, cells)| Some((*day, value(cells).filter(|value| *value > 0.0)?)))
    {
        let (last, missing) = (days.last().copied().unwrap_or(value), (day + 1).saturating_sub(days.len()));
        days.extend((1..=missing).map(|step| last + (value - last).max(0.0) * step as f64 / missing as f64));
    }
    days
}

fn cell(cells: &[Option<f64>], column: usize) -> Option<f64> {
    *cells.get(column)?
}

fn plant(meters: Vec<Truth>, rows: &Rows, outdoor: usize) -> Plant {
    let mut days = BTreeMap::<usize, Vec<f64>>::new();
    for (day, cells) in rows.values().flatten() {
        cell(cells, outdoor).into_iter().for_each(|degrees| days.entry(*day).or_default().push(degrees));
    }
    let temperatures = days.iter().map(|(day, all)| (at(*day), all.iter().sum::<f64>() / all.len() as f64)).collect();
    let length = meters.iter().map(|meter| meter.register.len()).min().expect("a meter");
    Plant { meters, temperatures, months: (MONTH..length - 2 * MONTH).step_by(MONTH).collect() }
}

fn truth(register: Vec<f64>, premises: Premises) -> Truth {
    Truth { register, by_water: Vec::new(), premises, moves: Vec::new(), by_hand: None, resolution: 1.0 }
}

/// It has no neighbours, and no temperatures in its third year.
pub(super) fn house(folder: &Path) -> Plant {
    let rows = read(&folder.join("aalborg_house_hourly.csv"), None, 0);
    let house = rows.values().next().expect("the house");
    let by_water = register(house, |cells| Some((cell(cells, 3)? - cell(cells, 4)?) * 1.15));
    let by_water = by_water.iter().zip(by_water.iter().skip(1)).map(|(one, next)| next - one).collect();
    let house = Truth { by_water, ..truth(register(house, |cells| cell(cells, 1)), Premises::Home(None)) };
    plant(vec![house], &rows, 5)
}

/// They have no volume and no floor area.
pub(super) fn substations(folder: &Path) -> Plant {
    let rows = read(&folder.join("gpl/nis_substations_hourly.csv"), Some(0), 1);
    let station =
        |rows: &Vec<_>| truth(register(rows, |cells| Some(cell(cells, 2)? * 1_000.0)), Premises::Building(None));
    plant(rows.values().map(station).collect(), &rows, 6)
}
