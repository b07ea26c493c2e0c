//! Finds the meters of a profile, and what a text of it makes of their newest stored telegrams.
//!
//! A meter is the profile's if it names it, or if it names none and a version of the profile detects it. Only a telegram tells the latter.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;
use std::time::{Duration, Instant};

use api_messages::admin as api;
use api_messages::peer::SpoolRecord;
use api_messages::peer::spool_record::Content;
use base::profiles::catalogue_of;
use message_codes::coded;
use meter_protocols::profile::Catalogue;
use metering_model::meter::Dialect;
use plant_state::State;
use plant_state::registry::Meter;
use reading_store::{DatabaseError, StoredRecord, TelegramStore};
use tonic::Status;
use writer::redecode::{decode_alone, detected_profile, telegram};

use super::own_profile;
use crate::readings::committed_reading;
use crate::{Admin, run_blocking};

/// Meters whose telegrams are fetched by one query.
const METERS_AT_ONCE: usize = 2_000;
/// After this time no further meters are examined, so that the call answers before its timeout.
const TIME_MAX: Duration = Duration::from_secs(20);
const NAMES_MAX: usize = 1_000;
const EXAMPLES_MAX: usize = 10;

/// What is asked about one profile.
struct Question {
    state: Arc<State>,
    name: String,
    /// One catalogue for each way in which the profile detects meters.
    detectors: Vec<Catalogue>,
    /// The catalogue whose readings are compared with the stored ones.
    after: Option<Catalogue>,
}

/// The meters of a profile, and what was found in their telegrams.
#[derive(Default)]
struct Answer {
    meters: Vec<Arc<Meter>>,
    effect: api::ProfileEffect,
}

impl Admin {
    /// Returns what would change if the profile `name` had `text`, or were removed.
    pub(super) async fn profile_effect(
        &self,
        state: &Arc<State>,
        name: &str,
        text: Option<&str>,
    ) -> Result<api::ProfileEffect, Status> {
        let mut catalogues = self.catalogues_of_versions(state, name);
        let after = self.catalogue_with(state, name, text);
        catalogues.push(after.clone());
        let question = Question { after: Some(after), ..Question::new(state, name, catalogues) };
        Ok(self.examine(question, all_meters(state)).await?.effect)
    }

    /// Returns the meters of a profile in conflict.
    pub(super) async fn doubtful_meters(&self, state: &Arc<State>, name: &str) -> Result<api::ProfileEffect, Status> {
        let question = Question::new(state, name, self.catalogues_of_versions(state, name));
        Ok(self.examine(question, all_meters(state)).await?.effect)
    }

    /// Refuses to remove the profile `name` if it detects a meter, or may.
    pub(super) async fn refuse_detected(&self, state: &Arc<State>, name: &str) -> Result<(), Status> {
        let question = Question::new(state, name, vec![self.profiles.of(state)]);
        let effect = self.examine(question, all_meters(state)).await?.effect;
        if let Some(meter) = effect.meter_names.first() {
            let in_use = coded!(error::ProfileDetectedForMeters { profile: name, meters: effect.meters, meter });
            return Err(in_use.failed_precondition());
        }
        require_all_examined(name, &effect)
    }

    /// Returns those of `meters` that are of the cluster's profile `name`.
    pub(crate) async fn meters_of_profile(
        &self,
        state: &Arc<State>,
        name: &str,
        meters: Vec<Arc<Meter>>,
    ) -> Result<Vec<Arc<Meter>>, Status> {
        own_profile(state, name)?;
        let question = Question::new(state, name, self.catalogues_of_versions(state, name));
        let answer = self.examine(question, meters).await?;
        require_all_examined(name, &answer.effect)?;
        Ok(answer.meters)
    }

    /// Returns a catalogue for each version of the profile `name`, and one without it, where a built-in profile may have its name.
    fn catalogues_of_versions(&self, state: &State, name: &str) -> Vec<Catalogue> {
        let versions = state.profiles.all.get(name).into_iter().flat_map(|profile| &profile.versions);
        let texts = versions.map(|version| Some(version.text.as_str())).chain([None]);
        texts.map(|text| self.catalogue_with(state, name, text)).collect()
    }

    /// Returns this node's catalogue with `text` in place of its profile `name`.
    fn catalogue_with(&self, state: &State, name: &str, text: Option<&str>) -> Catalogue {
        let others = state.profiles.texts_on(self.cluster.node()).filter(|(other, _)| *other != name);
        catalogue_of(others.map(|(_, text)| text).chain(text))
    }

    /// Goes through `meters`. Those that the database or the time does not allow for are counted as unexamined.
    async fn examine(&self, question: Question, mut meters: Vec<Arc<Meter>>) -> Result<Answer, Status> {
        let began = Instant::now();
        let dialects = question.detected_dialects();
        let is_undetermined = |meter: &Meter| meter.profile.is_none() && dialects.contains(&meter.address.dialect());
        meters.retain(|meter| question.is_named_by(meter) || is_undetermined(meter));
        let question = Arc::new(question);
        let mut answer = Answer::default();
        let mut store = None;
        for part in meters.chunks(METERS_AT_ONCE) {
            if answer.effect.unexamined_reason.is_empty() && began.elapsed() > TIME_MAX {
                answer.effect.unexamined_reason = format!("the call has only {TIME_MAX:?} for them");
            }
            let mut rows = BTreeMap::new();
            if answer.effect.unexamined_reason.is_empty() {
                match self.newest_rows(&mut store, &question.state, part).await {
                    Ok(found) => rows = found,
                    Err(error) => answer.effect.unexamined_reason = error.to_string(),
                }
            }
            if !answer.effect.unexamined_reason.is_empty() {
                answer.effect.unexamined += part.len() as u64;
            }
            let question = Arc::clone(&question);
            let part = part.to_vec();
            answer = run_blocking(move || Ok(question.examine(part, &rows, answer))).await?;
        }
        Ok(answer)
    }

    /// Connects at the first call. A plant without a database has no stored telegrams.
    async fn newest_rows(
        &self,
        store: &mut Option<TelegramStore>,
        state: &State,
        meters: &[Arc<Meter>],
    ) -> Result<BTreeMap<u64, StoredRecord>, DatabaseError> {
        if self.config.mysql.endpoints.is_empty() {
            return Ok(BTreeMap::new());
        }
        let store = match store {
            Some(store) => store,
            None => {
                let checkpoint = state.database.checkpoint.number;
                store.insert(TelegramStore::connect(&self.config.mysql, checkpoint, &state.plant.calendar.zone).await?)
            }
        };
        store.newest(&Vec::from_iter(meters.iter().map(|meter| meter.id.0))).await
    }
}

fn all_meters(state: &State) -> Vec<Arc<Meter>> {
    state.registry.meters.values().cloned().collect()
}

fn require_all_examined(name: &str, effect: &api::ProfileEffect) -> Result<(), Status> {
    let api::ProfileEffect { unexamined: meters @ 1.., unexamined_reason: reason, .. } = effect else { return Ok(()) };
    Err(coded!(error::ProfileUseUnknown { profile: name, meters, reason }).failed_precondition())
}

/// Returns by what the profile `name` of `catalogue` detects meters, with its dialect; `None` if it detects none.
fn detection(catalogue: &Catalogue, name: &str) -> Option<(&'static str, String)> {
    let entry = catalogue.named(name)?;
    let words = entry.recognised_by().or_else(|| entry.is_generic().then(String::new))?;
    Some((entry.about.dialect.name(), words))
}

impl Question {
    fn new(state: &Arc<State>, name: &str, mut catalogues: Vec<Catalogue>) -> Self {
        let mut seen = BTreeSet::new();
        catalogues.retain(|catalogue| detection(catalogue, name).is_some_and(|detection| seen.insert(detection)));
        Self { state: Arc::clone(state), name: name.to_owned(), detectors: catalogues, after: None }
    }

    fn detected_dialects(&self) -> Vec<Dialect> {
        self.detectors.iter().filter_map(|catalogue| catalogue.dialect_of(&self.name)).collect()
    }

    fn is_named_by(&self, meter: &Meter) -> bool {
        meter.profile.as_deref() == Some(&self.name)
    }

    fn detects(&self, meter: &Meter, row: &StoredRecord) -> bool {
        let reader = |catalogue| detected_profile(row, meter, catalogue, &self.state.radio);
        self.detectors.iter().filter_map(reader).any(|profile| profile == self.name)
    }

    /// Adds those of `meters` that are the profile's to `answer`.
    fn examine(&self, meters: Vec<Arc<Meter>>, rows: &BTreeMap<u64, StoredRecord>, mut answer: Answer) -> Answer {
        for meter in meters {
            let row = rows.get(&meter.id.0).filter(|row| !telegram(&row.record).is_empty());
            if !self.is_named_by(&meter) && !row.is_some_and(|row| self.detects(&meter, row)) {
                continue;
            }
            answer.effect.meters += 1;
            if answer.effect.meter_names.len() < NAMES_MAX {
                answer.effect.meter_names.push(meter.name.clone());
            }
            if let (Some(row), Some(after)) = (row, &self.after) {
                self.compare(&meter, row, after, &mut answer.effect);
            }
            answer.meters.push(meter);
        }
        answer
    }

    fn compare(&self, meter: &Meter, row: &StoredRecord, after: &Catalogue, effect: &mut api::ProfileEffect) {
        let shown =
            |record: &SpoolRecord| Some(api::Reading { raw: Vec::new(), ..committed_reading(&self.state, record) });
        let example =
            || api::ProfileExample { meter: meter.name.clone(), before: shown(&row.record), ..Default::default() };
        match decode_alone(row, meter, after, &self.state.radio) {
            Ok(None) => {}
            Ok(Some(changed)) => {
                effect.changed += 1;
                if effect.examples.len() < EXAMPLES_MAX {
                    effect.examples.push(api::ProfileExample { after: shown(&changed), ..example() });
                }
            }
            Err(error) if matches!(row.record.content, Some(Content::Reading(_))) => {
                effect.undecodable += 1;
                effect.examples.insert(0, api::ProfileExample { error, ..example() });
                effect.examples.truncate(EXAMPLES_MAX);
            }
            // The slot was missed before, too.
            Err(_) => {}
        }
    }
}
