//! The plant's own meter profiles, each with its earlier versions (docs/guide/profiles.md).
//!
//! ```text
//!   feature level 9 --> each member offers its folder once --> the first offer is in force
//!                                                          --> a later one that differs: a conflict, and its node keeps what it had
//!   a person adds or removes a profile --> in force on every node, which ends a conflict
//! ```
//!
//! A profile is only text here. Its proposer has checked it, so applying an entry does not depend on the parser of a release.

use imbl::OrdMap;
use message_codes::coded;
use meter_protocols::profile::MOST_FILES;
use metering_model::meter::NodeId;

use super::level::FeatureLevel;
use super::{Refused, Reply, State, UnixMillis};

/// The most versions of one profile that are kept, beside those that nodes use.
pub const EARLIER_VERSIONS_MAX: usize = 20;
/// The most bytes of such versions, of all profiles together.
pub const EARLIER_BYTES_MAX: usize = 16 << 20;

/// The profiles of the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Profiles {
    /// By name, with the removed ones whose versions are still kept.
    pub all: OrdMap<String, Profile>,
    /// Whether a node has offered its folder.
    pub is_taken_over: bool,
    /// The members at the rise to feature level 9 that have not offered their folders yet.
    pub awaited: Vec<NodeId>,
}

/// The versions of one profile, and which of them is in force. The number `None` stands for having no such profile.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Profile {
    /// The oldest first.
    pub versions: Vec<Version>,
    /// The last number that a version was given.
    pub last_number: u32,
    /// The version of all nodes without an exception.
    pub in_force: Option<u32>,
    /// Whether a person has decided `in_force`. Folders that are offered afterwards do not count.
    pub is_chosen: bool,
    /// The nodes whose folders had another version, or none.
    pub exceptions: Vec<(NodeId, Option<u32>)>,
}

/// One text of a profile.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Version {
    /// From 1.
    pub number: u32,
    /// When it was added.
    pub at: UnixMillis,
    /// The user who added it, or the node from whose folder it came.
    pub by: String,
    /// Its TOML.
    pub text: String,
}

/// A change of the profiles.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ProfileChange {
    /// Hands over the folder of a node. Only a node's first offer counts.
    Offer {
        /// The node.
        node: NodeId,
        /// The name and the text of each profile in its folder.
        texts: Vec<(String, String)>,
    },
    /// Puts a text in force. A text that is kept as a version keeps its number. The reply has the number.
    Add {
        /// The name in the text.
        name: String,
        /// Its TOML.
        text: String,
        /// The user.
        by: String,
    },
    /// Takes a profile out of force, and keeps its versions.
    Remove {
        /// Its name.
        name: String,
        /// Whether a built-in profile has this name, and goes on reading the meters that name it.
        has_builtin: bool,
    },
}

/// Whether two texts differ in their line ends at most.
pub fn is_same_text(one: &str, other: &str) -> bool {
    one.lines().eq(other.lines())
}

impl Profile {
    /// Returns the version with this number, if it is still kept.
    pub fn version(&self, number: u32) -> Option<&Version> {
        self.versions.iter().find(|version| version.number == number)
    }

    /// Returns the version that has this text.
    pub fn version_with(&self, text: &str) -> Option<&Version> {
        self.versions.iter().find(|version| is_same_text(&version.text, text))
    }

    /// Returns the number of the version that `node` uses.
    pub fn number_on(&self, node: NodeId) -> Option<u32> {
        let exception = self.exceptions.iter().find(|(other, _)| *other == node);
        exception.map_or(self.in_force, |(_, number)| *number)
    }

    /// Whether nodes use different versions, until a person chooses one.
    pub const fn is_in_conflict(&self) -> bool {
        !self.exceptions.is_empty()
    }

    /// Whether any node uses a version of it.
    pub const fn exists(&self) -> bool {
        self.in_force.is_some() || self.is_in_conflict()
    }

    fn earlier_versions(&self) -> impl Iterator<Item = &Version> {
        let is_used = |number| self.in_force == number || self.exceptions.iter().any(|(_, used)| *used == number);
        self.versions.iter().filter(move |version| !is_used(Some(version.number)))
    }

    /// Returns the number of the version with `text`, which is added if there is none.
    fn keep(&mut self, at: UnixMillis, by: &str, text: &str) -> u32 {
        if let Some(known) = self.version_with(text) {
            return known.number;
        }
        self.last_number = self.last_number.saturating_add(1);
        self.versions.push(Version { number: self.last_number, at, by: by.to_owned(), text: text.to_owned() });
        self.last_number
    }

    fn choose(&mut self, number: Option<u32>) {
        self.in_force = number;
        self.is_chosen = true;
        self.exceptions.clear();
    }
}

impl Profiles {
    /// Whether `node` still reads meters by its own folder.
    pub fn awaits(&self, node: NodeId) -> bool {
        !self.is_taken_over || self.awaited.contains(&node)
    }

    /// Returns the name and the text of each profile that `node` uses.
    pub fn texts_on(&self, node: NodeId) -> impl Iterator<Item = (&str, &str)> {
        self.all.iter().filter_map(move |(name, profile)| {
            let version = profile.version(profile.number_on(node)?)?;
            Some((name.as_str(), version.text.as_str()))
        })
    }

    /// Returns the profiles of which nodes use different versions.
    pub fn conflicts(&self) -> impl Iterator<Item = (&String, &Profile)> {
        self.all.iter().filter(|(_, profile)| profile.is_in_conflict())
    }

    /// Refuses a new profile that would be one too many.
    pub fn check_room(&self, name: &str) -> Result<(), Refused> {
        let others = self.all.iter().filter(|(other, profile)| *other != name && profile.exists());
        if others.count() >= MOST_FILES {
            return Err(Refused::Conflict(coded!(error::ProfilesTooMany { most: MOST_FILES })));
        }
        Ok(())
    }

    fn take_over(&mut self, at: UnixMillis, node: NodeId, by: &str, texts: &[(String, String)]) {
        for (name, _) in texts {
            self.all.entry(name.clone()).or_default();
        }
        let undecided = self.all.iter().filter(|(_, profile)| !profile.is_chosen);
        for (name, mut profile) in Vec::from_iter(undecided.map(|(name, profile)| (name.clone(), profile.clone()))) {
            let text = texts.iter().find(|(offered, _)| *offered == name);
            let number = text.map(|(_, text)| profile.keep(at, by, text));
            if !self.is_taken_over {
                profile.in_force = number;
            } else if number != profile.in_force {
                profile.exceptions.push((node, number));
            }
            self.all.insert(name, profile);
        }
        self.is_taken_over = true;
        self.awaited.retain(|awaited| *awaited != node);
    }

    /// Forgets the oldest of the earlier versions, until their limits hold.
    fn forget_surplus(&mut self) {
        while let Some((name, number)) = self.surplus_version() {
            let profile = self.all.entry(name).or_default();
            profile.versions.retain(|version| version.number != number);
        }
    }

    fn surplus_version(&self) -> Option<(String, u32)> {
        let mut earlier = Vec::new();
        for (name, profile) in &self.all {
            let of_profile = Vec::from_iter(profile.earlier_versions().map(|version| (name, version)));
            if let Some((_, oldest)) = of_profile.first().filter(|_| of_profile.len() > EARLIER_VERSIONS_MAX) {
                return Some((name.clone(), oldest.number));
            }
            earlier.extend(of_profile);
        }
        let bytes: usize = earlier.iter().map(|(_, version)| version.text.len()).sum();
        let (name, oldest) = earlier.into_iter().min_by_key(|(_, version)| version.at)?;
        (bytes > EARLIER_BYTES_MAX).then(|| (name.clone(), oldest.number))
    }

    /// Checks that every version in use is kept.
    pub(super) fn check(&self) -> Result<(), String> {
        for (name, profile) in &self.all {
            let mut used = profile.exceptions.iter().filter_map(|(_, number)| *number).chain(profile.in_force);
            if let Some(number) = used.find(|number| profile.version(*number).is_none()) {
                return Err(format!("version {number} of profile {name} is in use, and is not kept"));
            }
        }
        Ok(())
    }
}

impl State {
    /// Whether `node` has to offer its folder now.
    pub fn wants_profiles_of(&self, node: NodeId) -> bool {
        self.level >= FeatureLevel::V9 && self.membership.members.contains_key(&node) && self.profiles.awaits(node)
    }

    /// Refuses to remove a profile that does not exist, or that a meter names and would then lack.
    pub fn check_profile_removal(&self, name: &str, has_builtin: bool) -> Result<(), Refused> {
        if !self.profiles.all.get(name).is_some_and(Profile::exists) {
            return Err(Refused::missing("profile", name));
        }
        let mut naming = self.registry.all_meters().filter(|meter| meter.profile.as_deref() == Some(name));
        match naming.next().filter(|_| !has_builtin) {
            None => Ok(()),
            Some(first) => {
                let meters = naming.count() + 1;
                Err(Refused::Conflict(coded!(error::ProfileNamedByMeters { profile: name, meters, meter: first.name })))
            }
        }
    }

    pub(super) fn change_profiles(&mut self, at: UnixMillis, change: &ProfileChange) -> Result<Reply, Refused> {
        let reply = match change {
            ProfileChange::Offer { node, texts } => {
                if let Some(member) = self.membership.members.get(node).filter(|_| self.profiles.awaits(*node)) {
                    self.profiles.take_over(at, *node, &format!("folder of {}", member.name), texts);
                }
                Reply::Done
            }
            ProfileChange::Add { name, text, by } => {
                self.profiles.check_room(name)?;
                let profile = self.profiles.all.entry(name.clone()).or_default();
                let number = profile.keep(at, by, text);
                profile.choose(Some(number));
                Reply::Applied(number)
            }
            ProfileChange::Remove { name, has_builtin } => {
                self.check_profile_removal(name, *has_builtin)?;
                self.profiles.all.entry(name.clone()).or_default().choose(None);
                Reply::Done
            }
        };
        self.profiles.forget_surplus();
        Ok(reply)
    }
}
