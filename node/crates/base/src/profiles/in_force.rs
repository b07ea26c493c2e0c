//! The profiles by which a node decodes, as a function of the replicated state.

use std::sync::{Arc, Mutex, PoisonError};

use imbl::OrdMap;
use meter_protocols::profile::Catalogue;
use metering_model::meter::NodeId;
use plant_state::State;
use plant_state::planted::Bug;
use plant_state::profiles::Profile;

/// Stands in place of a file's path for the profiles of the cluster.
const ORIGIN: &str = "cluster";

/// Gives the catalogue of each state, and parses the profiles only when they have changed. Clones share that work.
#[derive(Debug, Clone)]
pub struct ProfilesInForce {
    node: NodeId,
    folder: Catalogue,
    parsed: Arc<Mutex<Parsed>>,
}

#[derive(Debug)]
struct Parsed {
    profiles: OrdMap<String, Profile>,
    catalogue: Catalogue,
}

impl ProfilesInForce {
    /// `folder` counts until the cluster has taken it over.
    pub fn new(node: NodeId, folder: Catalogue) -> Self {
        let parsed = Parsed { profiles: OrdMap::new(), catalogue: Catalogue::builtin() };
        Self { node, folder, parsed: Arc::new(Mutex::new(parsed)) }
    }

    /// Returns the profiles that this node uses in `state`.
    pub fn of(&self, state: &State) -> Catalogue {
        if state.profiles.awaits(self.node) {
            return self.folder.clone();
        }
        let mut parsed = self.parsed.lock().unwrap_or_else(PoisonError::into_inner);
        let is_ignored = Bug::ProfileChangeIgnored.is_planted() && !parsed.profiles.is_empty();
        if !parsed.profiles.ptr_eq(&state.profiles.all) && !is_ignored {
            parsed.catalogue = catalogue_of(state.profiles.texts_on(self.node).map(|(_, text)| text));
            parsed.profiles = state.profiles.all.clone();
        }
        parsed.catalogue.clone()
    }

    /// Returns the name and the text of each profile that the node's folder had at its start.
    pub fn folder_texts(&self) -> Vec<(String, String)> {
        let own = self.folder.summaries().filter(|profile| profile.path.is_some());
        own.map(|profile| (profile.name.to_owned(), profile.text.to_owned())).collect()
    }
}

/// Returns the built-in profiles with these `texts` of the cluster.
///
/// # Panics
/// If a text is no profile. Each was parsed before it was proposed, and no release refuses what an earlier one has stored. Leaving
/// it out would give its meters wrong values.
pub fn catalogue_of<'a>(texts: impl Iterator<Item = &'a str>) -> Catalogue {
    Catalogue::with(texts.map(|text| (ORIGIN, text))).expect("the cluster has only profiles that were checked")
}
