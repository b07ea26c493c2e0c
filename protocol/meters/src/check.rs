//! Golden telegrams replayed: whether a profile makes of them what it says.
//!
//! ```text
//!   Golden --> Exchange by the profile's name     the same requests, the same values, valve and clock
//!          --> Exchange without a name            recognised as this profile, where it says how
//! ```
//!
//! Every difference is told, with what was expected and what came. A profile without any golden telegram is not sound, unless it
//! is a generic one or a controller's.

use std::time::Duration;

pub use crate::difference::Difference;
use crate::difference::differs;
use crate::exchange::{Answer, Exchange, MeterDialogue, Step, Target, Timing};
use crate::golden::Golden;
use crate::profile::{Catalogue, Entry, LorawanEntry, Model, ProfileFault};
use metering_model::meter::{Action, Address, Dialect, PointValue, Reading, ValveState};

/// The most steps of one dialogue.
const MOST_STEPS: usize = 10_000;

/// A user's profile, with the results of its tests.
#[derive(Debug)]
pub struct CheckedProfile {
    /// The built-in profiles and this one.
    pub catalogue: Catalogue,
    /// Its name.
    pub name: String,
    /// The dialect of its meters.
    pub dialect: Dialect,
    /// By what an unnamed meter is known as its model, in words; `None`: by nothing.
    pub recognised_by: Option<String>,
    /// Whether it stands for every meter of its dialect that no other profile knows.
    pub is_generic: bool,
    /// Whether it has golden telegrams, or needs none.
    pub is_covered: bool,
    /// The action of each recorded dialogue, and which values differ.
    pub golden: Vec<(&'static str, Vec<Difference>)>,
}

impl CheckedProfile {
    /// Checks the profile in `text`, which stands in `path`.
    pub fn of(path: &str, text: &str) -> Result<Self, ProfileFault> {
        let catalogue = Catalogue::with([(path, text)])?;
        let own = catalogue.summaries().find(|entry| entry.path.is_some()).expect("the file was just added");
        let (dialect, is_covered, golden) = if let Some(entry) = catalogue.named(own.name) {
            let actions = entry.about.golden.iter().map(|golden| golden.action.name());
            (entry.about.dialect, is_covered(entry), actions.zip(check(&catalogue, entry)).collect())
        } else {
            let uplinks =
                catalogue.lorawan_entries().filter(|entry| entry.path.is_some()).flat_map(LorawanEntry::check);
            (Dialect::Lorawan, own.golden > 0, uplinks.map(|differences| ("uplink", differences)).collect())
        };
        let (name, recognised_by, is_generic) = (own.name.to_owned(), own.recognised_by, own.is_generic);
        Ok(Self { catalogue, name, dialect, recognised_by, is_generic, is_covered, golden })
    }

    /// Whether it is covered, and no test differs.
    pub fn is_correct(&self) -> bool {
        self.is_covered && self.golden.iter().all(|(_, differences)| differences.is_empty())
    }
}

/// What differs in each golden dialogue of `entry`, which stands in `catalogue`, in their order.
pub fn check(catalogue: &Catalogue, entry: &Entry) -> Vec<Vec<Difference>> {
    entry.about.golden.iter().map(|golden| differences(catalogue, entry, golden)).collect()
}

/// Whether `entry` has golden telegrams, or needs none. That of a controller needs none: nothing is billed or moved by it.
pub fn is_covered(entry: &Entry) -> bool {
    let is_of_controller = matches!(&entry.model, Model::Modbus(profile)
        if profile.valve.is_none() && profile.columns.iter().all(|column| column.quantity.is_accessory()));
    entry.is_generic() || is_of_controller || !entry.about.golden.is_empty()
}

fn differences(catalogue: &Catalogue, entry: &Entry, golden: &Golden) -> Vec<Difference> {
    let about = &entry.about;
    let address = match Address::parse(about.dialect, &golden.address) {
        Ok(address) => address,
        Err(error) => {
            return vec![Difference::new(
                "address",
                error.general().parameter("expected").unwrap_or_default(),
                golden.address.as_str(),
            )];
        }
    };
    let timing = Timing { baud: 2400, extra: Duration::ZERO, repeats: 0 };
    let target = Target { address, timing, profile: Some(about.name.clone()), catalogue: catalogue.clone() };
    let (answer, mut differences) = replay(&target, golden);
    differences.extend(judge(&answer, golden));
    if golden.action == Action::ReadNow && entry.recognised_by().is_some() {
        let (answer, _) = replay(&Target { profile: None, ..target }, golden);
        let known_as = match answer {
            Answer::Reading(reading) => reading.profile,
            other => words(&other),
        };
        differences.extend(differs("recognised as", &about.name, &known_as));
    }
    differences
}

/// Carries the dialogue through with the replies of the telegrams.
fn replay(target: &Target, golden: &Golden) -> (Answer, Vec<Difference>) {
    let mut exchange = Exchange::perform(target, golden.action.clone()).without_duplicates();
    let (mut telegrams, mut differences, mut pending) = ((1..).zip(&golden.telegrams), Vec::new(), None);
    for _ in 0..MOST_STEPS {
        match exchange.poll() {
            Step::Send(request) => match telegrams.next() {
                Some((nth, [wanted, reply])) => {
                    differences.extend(differs(&format!("request {nth}"), &hex(&wanted.0), &hex(&request)));
                    pending = Some(reply);
                }
                None => differences.push(Difference::new("request", "no more", hex(&request))),
            },
            Step::Await(_) => match pending.take() {
                Some(reply) => exchange.handle_bytes(&reply.0),
                None => exchange.handle_timeout(),
            },
            Step::Done(answer) => {
                let unasked = telegrams.map(|(nth, [wanted, _])| {
                    Difference::new(format!("request {nth}"), hex(&wanted.0), "nothing more was asked")
                });
                differences.extend(unasked);
                return (answer, differences);
            }
        }
    }
    (Answer::Lost(crate::exchange::LineFault::Garbled), differences)
}

fn judge(answer: &Answer, golden: &Golden) -> Vec<Difference> {
    match (answer, &golden.action) {
        (Answer::Reading(reading), Action::ReadNow) => judge_reading(reading, golden),
        (Answer::Accepted { valve }, action) if *action != Action::ReadNow => judge_valve(*valve, golden),
        (other, Action::ReadNow) => vec![Difference::new("answer", "a reading", words(other))],
        (other, _) => vec![Difference::new("answer", "accepted", words(other))],
    }
}

fn judge_reading(reading: &Reading, golden: &Golden) -> Vec<Difference> {
    let number = |value: Option<i64>| value.map_or_else(|| "nothing".to_owned(), |value| value.to_string());
    let mut differences = Vec::new();
    for quantity in metering_model::meter::Quantity::DECLARED {
        let expected = golden.values.get(&crate::golden::Column(quantity)).copied();
        // A released file cannot have listed a quantity that came later.
        if expected.is_some() || quantity.declaration().has_column() {
            differences.extend(differs(quantity.name(), &number(expected), &number(reading.value(quantity))));
        }
    }
    for (name, expected) in &golden.points {
        let point = reading.points.iter().find(|point| point.name == *name);
        differences.extend(differs(
            name,
            expected,
            &point.map_or_else(|| "no such point".to_owned(), PointValue::text),
        ));
    }
    differences.extend(judge_valve(reading.valve, golden));
    if let Some(expected) = &golden.meter_time {
        let got = reading.meter_time.map_or_else(|| "nothing".to_owned(), |time| time.to_string());
        differences.extend(differs("meter_time", &expected.replace(' ', "T"), &got));
    }
    differences
}

fn judge_valve(got: Option<ValveState>, golden: &Golden) -> Vec<Difference> {
    let name = |valve: Option<ValveState>| valve.map_or("nothing", ValveState::name);
    differs("valve", name(golden.valve), name(got)).into_iter().collect()
}

fn words(answer: &Answer) -> String {
    match answer {
        Answer::Reading(_) => "a reading".to_owned(),
        Answer::Accepted { .. } => "accepted".to_owned(),
        Answer::Heard(bytes) => format!("{} bytes", bytes.len()),
        Answer::Refused(refusal) => format!("refused: {}", refusal.text),
        Answer::Lost(fault) => format!("lost: {}", fault.name()),
    }
}

fn hex(bytes: &[u8]) -> String {
    data_encoding::HEXUPPER.encode(bytes)
}
