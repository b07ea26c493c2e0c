//! The calls about meter profiles: here those that read them.

mod changes;
mod check;
mod effect;

use api_messages::admin as api;
use api_messages::admin::profiles_server::Profiles;
use base::profiles::listed;
pub(super) use changes::act;
pub(super) use check::{check, tried_message};
use message_codes::coded;
use meter_protocols::profile::Catalogue;
use plant_state::State;
use plant_state::expected::Expected;
use plant_state::profiles::{Profile, Version};
use status::names::member_name;
use tonic::Status;

use crate::Admin;
use crate::if_match::etag_of;

impl Profiles for Admin {
    calls! {
        add(api::AddProfileRequest) -> api::ProfileChange = add_profile;
        remove(api::RemoveProfileRequest) -> api::ProfileChange = remove_profile;
        list_versions(api::ListProfileVersionsRequest) -> api::ListProfileVersionsReply = list_profile_versions;
    }
}

impl Admin {
    pub(super) async fn list_profiles(&self, _: api::ListProfilesRequest) -> Result<api::ListProfilesReply, Status> {
        let state = self.read().await?.state;
        let node = self.cluster.node();
        let with_version = |profile: api::MeterProfile| {
            let version = state.profiles.all.get(&profile.name).and_then(|own| own.number_on(node));
            api::MeterProfile { version: version.unwrap_or_default(), ..profile }
        };
        let mut profiles = Vec::from_iter(self.profiles.of(&state).summaries().map(listed).map(with_version));
        profiles.sort_by(|one, other| one.name.cmp(&other.name));
        let own = state.profiles.all.iter().filter(|(_, profile)| !profile.versions.is_empty()).map(own_message);
        Ok(api::ListProfilesReply { profiles, own: own.collect() })
    }

    pub(super) async fn get_profile(&self, request: api::GetProfileRequest) -> Result<api::GetProfileReply, Status> {
        let api::GetProfileRequest { name, version } = request;
        let state = self.read().await?.state;
        let text = if version == 0 {
            let catalogue = self.profiles.of(&state);
            let found = catalogue.summaries().find(|profile| profile.name == name);
            found.ok_or_else(|| coded!(error::ProfileNotFound { profile: name }).not_found())?.text.to_owned()
        } else {
            let missing = || coded!(error::ProfileVersionNotFound { profile: name, version }).not_found();
            own_profile(&state, &name)?.version(version).ok_or_else(missing)?.text.clone()
        };
        Ok(api::GetProfileReply { text, etag: etag_of(&Expected::profile(&state, &name)) })
    }

    async fn list_profile_versions(
        &self,
        request: api::ListProfileVersionsRequest,
    ) -> Result<api::ListProfileVersionsReply, Status> {
        let state = self.read().await?.state;
        let profile = own_profile(&state, &request.profile)?;
        let is_in_conflict = profile.is_in_conflict();
        let version_message = |version: &Version| api::ProfileVersion {
            version: version.number,
            added_at: version.at.0,
            added_by: version.by.clone(),
            is_in_force: !is_in_conflict && profile.in_force == Some(version.number),
            nodes: nodes_in_conflict(&state, profile, Some(version.number)),
        };
        Ok(api::ListProfileVersionsReply {
            versions: profile.versions.iter().rev().map(version_message).collect(),
            is_in_conflict,
            nodes_without: nodes_in_conflict(&state, profile, None),
            doubtful: if is_in_conflict { Some(self.doubtful_meters(&state, &request.profile).await?) } else { None },
        })
    }
}

/// Returns the profile `name` of the cluster, which may have been removed.
fn own_profile<'a>(state: &'a State, name: &str) -> Result<&'a Profile, Status> {
    state.profiles.all.get(name).ok_or_else(|| not_own(name))
}

fn not_own(name: &str) -> Status {
    if has_builtin(name) {
        coded!(error::ProfileIsBuiltIn { profile: name }).failed_precondition()
    } else {
        coded!(error::ProfileNotFound { profile: name }).not_found()
    }
}

fn has_builtin(name: &str) -> bool {
    Catalogue::builtin().dialect_of(name).is_some()
}

fn own_message((name, profile): (&String, &Profile)) -> api::OwnProfile {
    let is_in_conflict = profile.is_in_conflict();
    let version = profile.in_force.filter(|_| !is_in_conflict).unwrap_or_default();
    api::OwnProfile { name: name.clone(), version, is_in_conflict }
}

/// Returns the names of the nodes that use the version `number`, if the profile is in conflict. A removed node is named if it differed.
fn nodes_in_conflict(state: &State, profile: &Profile, number: Option<u32>) -> Vec<String> {
    if !profile.is_in_conflict() {
        return Vec::new();
    }
    let members = state.membership.members.keys().copied().filter(|node| !state.profiles.awaits(*node));
    let nodes = std::collections::BTreeSet::from_iter(members.chain(profile.exceptions.iter().map(|(node, _)| *node)));
    nodes.into_iter().filter(|node| profile.number_on(*node) == number).map(|node| member_name(state, node)).collect()
}
