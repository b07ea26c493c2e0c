//! Adds and removes the cluster's profiles.

use api_messages::admin as api;
use base::clock::cluster_now;
use message_codes::{Message, coded};
use meter_protocols::check::CheckedProfile;
use meter_protocols::profile::{Catalogue, ProfileFault};
use metering_model::meter::Dialect;
use plant_state::expected::Expected;
use plant_state::profiles::{Profile, ProfileChange};
use plant_state::{Entry, State};
use tonic::Status;

use super::check::text_of;
use super::{has_builtin, not_own};
use crate::if_match::etag_of;
use crate::{Admin, run_blocking};

impl Admin {
    pub(super) async fn add_profile(&self, request: api::AddProfileRequest) -> Result<api::ProfileChange, Status> {
        let text = text_of(&request.file).map_err(Message::invalid_argument)?;
        let checked = check(text.clone()).await?;
        let name = &checked.name;
        let state = self.read().await?.state;
        let change = ProfileChange::Add { name: name.clone(), text: text.clone(), by: self.caller.name() };
        let entry = self.admit_profile_change(&state, name, change)?;
        let present = state.profiles.all.get(name).cloned().unwrap_or_default();
        // A version that came from a node's folder may never have had a test.
        if !checked.is_correct() && present.version_with(&text).is_none() {
            return Err(coded!(error::ProfileFailsCheck { profile: name }).invalid_argument());
        }
        refuse_other_dialect(&state, name, checked.dialect)?;
        state.profiles.check_room(name).map_err(|refused| refused.message().failed_precondition())?;
        let mut reply = reply(&state, name, checked.dialect, Some(number_of(&present, &text)));
        if request.dry_run {
            reply.effect = Some(self.profile_effect(&state, name, Some(&text)).await?);
        } else if !reply.is_unchanged {
            self.propose_if_unchanged(Expected::profile(&state, name), entry).await?;
        }
        Ok(reply)
    }

    pub(super) async fn remove_profile(
        &self,
        request: api::RemoveProfileRequest,
    ) -> Result<api::ProfileChange, Status> {
        let name = &request.profile;
        let state = self.read().await?.state;
        let builtin = Catalogue::builtin().dialect_of(name);
        let change = ProfileChange::Remove { name: name.clone(), has_builtin: builtin.is_some() };
        let entry = self.admit_profile_change(&state, name, change)?;
        let profile = state.profiles.all.get(name).filter(|profile| profile.exists()).ok_or_else(|| not_own(name))?;
        state
            .check_profile_removal(name, builtin.is_some())
            .map_err(|refused| refused.message().failed_precondition())?;
        match builtin {
            Some(dialect) => refuse_other_dialect(&state, name, dialect)?,
            // Having no such profile is one side of a conflict, and may be the right one.
            None if profile.is_in_conflict() => {}
            None => self.refuse_detected(&state, name).await?,
        }
        let dialect = builtin.or(self.profiles.of(&state).dialect_of(name));
        let mut reply = reply(&state, name, dialect, None);
        if request.dry_run {
            reply.effect = Some(self.profile_effect(&state, name, None).await?);
        } else {
            self.propose_if_unchanged(Expected::profile(&state, name), entry).await?;
        }
        Ok(reply)
    }

    /// Returns the entry for `change`, unless the caller's area, the feature level or the caller's tag forbids it.
    fn admit_profile_change(&self, state: &State, name: &str, change: ProfileChange) -> Result<Entry, Status> {
        self.check_whole_plant(&act(state, &change).unwrap_or_default())?;
        let entry = Entry::ChangeProfiles { at: cluster_now(), change };
        state
            .level
            .require(entry.level(), "a profile in the cluster")
            .map_err(|refused| refused.message().failed_precondition())?;
        self.check_read(&Expected::profile(state, name))?;
        Ok(entry)
    }
}

async fn check(text: String) -> Result<CheckedProfile, Status> {
    run_blocking(move || CheckedProfile::of("", &text).map_err(invalid)).await
}

fn invalid(ProfileFault { line, text, .. }: ProfileFault) -> Status {
    let fault = line.map_or_else(|| text.clone(), |line| format!("line {line}: {text}"));
    coded!(error::ProfileInvalid { fault }).invalid_argument()
}

/// Refuses to make the profile `name` one of `dialect` while a meter of another dialect names it.
fn refuse_other_dialect(state: &State, name: &str, dialect: Dialect) -> Result<(), Status> {
    let mut naming = state.registry.all_meters().filter(|meter| meter.profile.as_deref() == Some(name));
    let Some(meter) = naming.find(|meter| meter.address.dialect() != dialect) else { return Ok(()) };
    let other = meter.address.dialect();
    Err(coded!(error::ProfileChangesDialect { profile: name, dialect, meter: meter.name, other }).failed_precondition())
}

/// Returns the number that `text` has as a version of `profile`, or will get.
fn number_of(profile: &Profile, text: &str) -> u32 {
    profile.version_with(text).map_or(profile.last_number.saturating_add(1), |version| version.number)
}

fn reply(state: &State, name: &str, dialect: impl Into<Option<Dialect>>, version: Option<u32>) -> api::ProfileChange {
    let present = state.profiles.all.get(name);
    let is_in_conflict = present.is_some_and(Profile::is_in_conflict);
    let before = present.and_then(|profile| profile.in_force).filter(|_| !is_in_conflict);
    api::ProfileChange {
        name: name.to_owned(),
        dialect: dialect.into().map_or("", Dialect::name).to_owned(),
        version: version.unwrap_or_default(),
        version_before: before.unwrap_or_default(),
        is_unchanged: version == before && !is_in_conflict,
        has_builtin: has_builtin(name),
        etag: etag_of(&Expected::profile(state, name)),
        effect: None,
    }
}

/// Returns what the audit log says of a person's change; `None` for a node's offer.
pub(crate) fn act(state: &State, change: &ProfileChange) -> Option<Message> {
    match change {
        ProfileChange::Offer { .. } => None,
        ProfileChange::Add { name, text, .. } => {
            let version = state.profiles.all.get(name).map_or(1, |profile| number_of(profile, text));
            Some(coded!(act::ProfileAdded { name, version }))
        }
        ProfileChange::Remove { name, .. } => Some(coded!(act::ProfileRemoved { name })),
    }
}
