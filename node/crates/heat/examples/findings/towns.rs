//! Scores the rules on generated towns.
//!
//! A planted fault is found if a finding opens within a week where it was planted: on that home, or on that building. Any other
//! finding that opens is false, unless its home or its whole building has a fault by then; those days of a meter are left out of
//! the rate too. The first four weeks are not counted: their findings are of what was always so.

use std::collections::BTreeMap;

use hearth_heat::{Finding, Kind, Sample, WINDOW_DAYS};

use crate::analysis::Analysis;
use crate::data::Site;
use crate::town::{Device, Fault, FaultKind, Reading, Readout, Town, town};
use crate::{DAY, KWH};

const FOUND_WITHIN: u64 = 7 * DAY;
const FOUND_AIM: f64 = 0.7;
/// For 1,000 heat meters and a month.
const FALSE_AIM: f64 = 5.0;

#[derive(Debug, Default)]
struct Score {
    /// Planted; found; found with the kind that describes it.
    faults: BTreeMap<FaultKind, [usize; 3]>,
    false_ones: BTreeMap<Kind, usize>,
    standing: usize,
    /// Of 1,000 meters without a fault.
    months: f64,
}

/// A finding on the day after which it first held.
struct Opened<'a> {
    day: u64,
    device: &'a Device,
    finding: &'a Finding,
}

const fn describing(fault: FaultKind) -> Kind {
    match fault {
        FaultKind::MeterStops => Kind::StuckMeter,
        FaultKind::SensorsSwapped => Kind::SwappedSensors,
        FaultKind::SensorDrifts => Kind::SensorDrift,
        FaultKind::WrongFactor => Kind::EnergyMismatch,
        FaultKind::BypassOpens => Kind::PoorCooling,
        FaultKind::ValveLeaks => Kind::ValveLeak,
        FaultKind::UnmeteredDraw => Kind::Imbalance,
        FaultKind::HomeStarved => Kind::ColdHome,
        FaultKind::BuildingUnderheated => Kind::ColdBuilding,
        FaultKind::BuildingOverheated => Kind::OverheatedBuilding,
        FaultKind::BuildingUnbalanced => Kind::UnevenBuilding,
    }
}

const fn first_day(fault: &Fault) -> u64 {
    fault.begins * 1_000 / DAY
}

/// Water that is too cool, too hot or badly shared is so in each home.
fn reaches(fault: &Fault, (building, household): (&str, &str)) -> bool {
    fault.building == building && (fault.household == household || describing(fault.kind).is_of_building())
}

impl Opened<'_> {
    fn place(&self) -> (&str, &str) {
        (&self.device.building, if self.finding.kind.is_of_building() { "" } else { &self.device.household })
    }

    fn finds(&self, fault: &Fault) -> bool {
        self.place() == (&fault.building, &fault.household)
            && self.day >= first_day(fault)
            && (self.day + 1) * DAY <= fault.begins * 1_000 + FOUND_WITHIN
    }

    fn follows_from(&self, fault: &Fault) -> bool {
        self.day >= first_day(fault) && reaches(fault, self.place())
    }
}

fn site(town: &Town) -> Site {
    let scaled = |value: Option<f64>, unit: f64| value.map(|value| (value * unit).round() as i64);
    let sample = |it: &Reading| Sample {
        at: it.at * 1_000,
        energy: scaled(it.energy_kwh, KWH),
        volume: scaled(it.volume_m3, 1e6),
        flow: scaled(it.flow_m3_per_hour, 1e6),
        supply: scaled(it.supply_celsius, 1e3),
        return_: scaled(it.return_celsius, 1e3),
        is_closed: it.is_closed,
    };
    let outdoor = (town.first_day..).zip(&town.outdoor).map(|(day, mean)| (day, (mean * 1e3) as i32)).collect();
    let mut site = Site { outdoor, ..Site::default() };
    for (number, Device { community, building, household, is_room_sensor, readings }) in town.devices.iter().enumerate()
    {
        let name = format!("{number:05}");
        site.places.insert(
            name.clone(),
            metering_model::place::PlacePath(["", "", community, building, "", household]).owned(),
        );
        if *is_room_sensor {
            let temperatures = readings.iter().filter_map(|it| Some((it.at * 1_000, scaled(it.room_celsius, 1e3)?)));
            site.rooms.insert(name.clone(), temperatures.collect());
        }
        site.meters.insert(name, readings.iter().filter(|_| !is_room_sensor).map(sample).collect());
    }
    site
}

fn opened<'a>(town: &'a Town, analysis: &'a Analysis<'_>) -> Vec<Opened<'a>> {
    let mut opened = Vec::new();
    for (day, all) in &analysis.found {
        for (number, (device, findings)) in town.devices.iter().zip(all).enumerate() {
            let before = || analysis.found.get(&(day - 1)).and_then(|all| all.get(number)).into_iter().flatten();
            let new = findings.iter().filter(|finding| before().all(|other| other.kind != finding.kind));
            opened.extend(new.map(|finding| Opened { day: *day, device, finding }));
        }
    }
    opened
}

impl Score {
    fn add(&mut self, town: &Town) {
        let site = site(town);
        let analysis = Analysis::of(&site);
        let (opened, counted_from) = (opened(town, &analysis), analysis.days.start + WINDOW_DAYS as u64);
        for fault in &town.faults {
            let mut found = opened.iter().filter(|it| it.finds(fault)).peekable();
            let results = [true, found.peek().is_some(), found.any(|it| it.finding.kind == describing(fault.kind))];
            let counts = self.faults.entry(fault.kind).or_default();
            counts.iter_mut().zip(results).for_each(|(count, counts)| *count += usize::from(counts));
        }
        for it in opened.iter().filter(|it| !town.faults.iter().any(|fault| it.follows_from(fault))) {
            *if it.day < counted_from {
                &mut self.standing
            } else {
                self.false_ones.entry(it.finding.kind).or_default()
            } += 1;
        }
        for meter in town.devices.iter().filter(|device| !device.is_room_sensor) {
            let faults = town.faults.iter().filter(|fault| reaches(fault, (&meter.building, &meter.household)));
            let healthy_to = faults.map(first_day).fold(analysis.days.end, u64::min);
            self.months += healthy_to.saturating_sub(counted_from) as f64 / 1_000.0 / 30.0;
        }
    }

    /// Returns whether the aims are reached.
    fn print(&self) -> bool {
        let mut all = [0; 3];
        for (kind, counts @ [planted, found, described]) in &self.faults {
            println!("  {:<20} {found:>4} of {planted:>4}, {described:>4} with its kind", format!("{kind:?}"));
            all.iter_mut().zip(counts).for_each(|(sum, count)| *sum += count);
        }
        let [planted, found, described] = all.map(|count| count as f64);
        println!(
            "  found {:.1} % of {planted}, {:.1} % with its kind",
            100.0 * found / planted,
            100.0 * described / planted
        );
        let rate = self.false_ones.values().sum::<usize>() as f64 / self.months;
        println!("  {rate:.1} false findings per 1,000 meters and month: {:?}", self.false_ones);
        println!("  {} findings in the first four weeks\n", self.standing);
        found / planted >= FOUND_AIM && rate <= FALSE_AIM
    }
}

/// Returns whether the aims are reached.
pub fn score(seeds: &[u64]) -> bool {
    let of_readout = |readout: Readout| {
        let mut score = Score::default();
        seeds.iter().for_each(|seed| score.add(&town(*seed, readout)));
        println!("{readout:?} readings");
        score.print()
    };
    [Readout::Hourly, Readout::Daily].map(of_readout) == [true; 2]
}
