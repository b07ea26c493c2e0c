//! The cases that the rules raise in a town, each with what was planted there.

use std::cell::RefCell;

use hearth_heat::WINDOW_DAYS;
use hearth_heat::classifier::{Case, Classifier, Inputs, Suspicion};

use crate::analysis::date_of;
use crate::town::{FaultKind, Town};

/// A fault has to be found by so many days after that on which it began.
const DAYS_MAX: i32 = 6;

#[derive(Debug)]
pub struct Example {
    /// With the seed of its town.
    pub home: (u64, String),
    pub suspicion: Suspicion,
    pub truth: Option<Suspicion>,
    pub names: [Vec<&'static str>; 2],
    pub values: Inputs,
}

/// Confirms each fault at the last moment, so the examples do not depend on the present weights.
#[derive(Debug)]
pub struct Recorder<'a> {
    seed: u64,
    town: &'a Town,
    pub examples: RefCell<Vec<Example>>,
}

impl<'a> Recorder<'a> {
    pub fn new(seed: u64, town: &'a Town) -> Self {
        Self { seed, town, examples: RefCell::default() }
    }
}

impl Classifier for Recorder<'_> {
    fn is_fault(&self, case: &Case<'_>) -> bool {
        let [.., building, _, household] = case.place else { return false };
        let days_since = |day| (case.day - date_of(day)).get_days();
        let fault = self.town.faults.iter().find(|it| (&it.building, &it.household) == (building, household));
        let (kind, age) =
            fault.map(|it| (it.kind, days_since(it.begins / 86_400))).filter(|(_, age)| *age >= 0).unzip();
        let truth = kind.map(|kind| match kind {
            FaultKind::HomeStarved => Suspicion::Blockage,
            FaultKind::BypassOpens => Suspicion::Bypass,
            _ => Suspicion::Miscount,
        });
        if days_since(self.town.first_day) >= WINDOW_DAYS as i32 && age.is_none_or(|age| (1..=DAYS_MAX).contains(&age))
        {
            self.examples.borrow_mut().push(Example {
                home: (self.seed, format!("{building}/{household}")),
                suspicion: case.suspicion,
                truth,
                names: case.description.names(),
                values: case.description.values(),
            });
        }
        truth == Some(case.suspicion) && age >= Some(DAYS_MAX)
    }
}
