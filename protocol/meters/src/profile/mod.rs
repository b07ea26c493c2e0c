//! The profiles there are, and which of them a meter is read by.
//!
//! ```text
//!   built in (profiles/*.toml) --+
//!                                +--> Catalogue --> named: that one
//!   files of the user -----------+              --> unnamed: those that know their model, then the generic one
//! ```
//!
//! A user's profile stands in for the built-in one of its name.

mod builtin;
mod file;
mod ignored;
mod lorawan;
mod summary;

use std::collections::BTreeMap;
use std::fmt;
use std::sync::{Arc, LazyLock};

pub use file::{About, MOST_TEXT, Model, ProfileFault};
pub use lorawan::{GoldenUplink, LorawanEntry};
pub use summary::Summary;

use crate::choice::{Choice, Shelf};
use crate::probe::Sighting;
use crate::wake_up::WakeUp;
use crate::{cjt188, mbus, modbus};
use message_codes::Message;
use message_codes::coded;
use metering_model::meter::{Address, Dialect, Kept};

/// The profile of an M-Bus meter behind an optical head.
pub const MBUS_OPTICAL: &str = "mbus-optical";

/// The most profiles in a folder, and in a cluster.
pub const MOST_FILES: usize = 1024;

static BUILTIN: LazyLock<Catalogue> = LazyLock::new(|| {
    let read = |(name, text): &(&str, &str)| {
        file::read(name, text).map(|(about, model)| {
            let entry = Entry { about, model, path: None, text: (*text).to_owned() };
            (entry.about.name.clone(), entry)
        })
    };
    let entries: Result<BTreeMap<_, _>, _> = builtin::FILES.iter().map(read).collect();
    Catalogue::of(entries.expect("a test reads every built-in profile"), BTreeMap::new(), Vec::new())
});

/// The profiles of a process; clones share them.
#[derive(Clone)]
pub struct Catalogue(Arc<Shelves>);

struct Shelves {
    entries: BTreeMap<String, Entry>,
    /// Only the user's. The built-in ones are read when one is asked for.
    lorawan: BTreeMap<String, LorawanEntry>,
    replaced: Vec<String>,
    mbus: Shelf<mbus::profile::Profile>,
    cjt188: Shelf<cjt188::profile::Profile>,
}

/// A profile, with where it is from.
#[derive(Debug, Clone)]
pub struct Entry {
    /// What it says of itself.
    pub about: About,
    /// What its dialect makes of it.
    pub model: Model,
    /// The file of the user; `None`: built in.
    pub path: Option<String>,
    /// Its text.
    pub text: String,
}

impl Entry {
    /// By what an unnamed meter is known as its model, in words; `None`: by nothing.
    pub fn recognised_by(&self) -> Option<String> {
        self.model.recognised_by()
    }

    /// Whether it stands for every meter of its dialect that no other profile knows.
    pub fn is_generic(&self) -> bool {
        generic(self.about.dialect) == Some(self.about.name.as_str())
    }
}

/// The name of the profile for every meter that no other knows.
const fn generic(dialect: Dialect) -> Option<&'static str> {
    match dialect {
        Dialect::Mbus => Some("mbus-generic"),
        Dialect::Cjt188 => Some("cjt188-generic"),
        Dialect::Modbus | Dialect::Lorawan | Dialect::Kmp | Dialect::En61107 => None,
    }
}

/// Refuses the first of the `keys` that would have no effect in the profile at `path`.
fn refuse_ignored(keys: Vec<String>, path: &str, text: &str) -> Result<(), ProfileFault> {
    keys.into_iter().next().map_or(Ok(()), |key| Err(file::at_key(path, text, key)))
}

impl Catalogue {
    /// The built-in profiles.
    pub fn builtin() -> Self {
        BUILTIN.clone()
    }

    /// The built-in profiles and those of a user, given by path and text.
    pub fn with<'a>(files: impl IntoIterator<Item = (&'a str, &'a str)>) -> Result<Self, ProfileFault> {
        let mut entries = BUILTIN.0.entries.clone();
        let (mut of_lorawan, mut replaced, mut paths) = (BTreeMap::new(), Vec::new(), BTreeMap::new());
        for (path, text) in files {
            let (name, replaces) = if lorawan::is_one(text) {
                let entry = LorawanEntry { path: Some(path.to_owned()), ..lorawan::read(path, text)? };
                let name = entry.profile.name().to_owned();
                if BUILTIN.named(&name).is_some() {
                    let text = format!("\"{name}\" is a built-in profile of wired meters: rename this one");
                    return Err(ProfileFault::new(path, None, text));
                }
                refuse_ignored(entry.profile.ignored_keys(), path, text)?;
                of_lorawan.insert(name.clone(), entry);
                (name.clone(), BUILTIN.lorawan(&name).is_some())
            } else {
                let (about, model) = file::read(path, text)?;
                refuse_ignored(ignored::keys(&about, &model), path, text)?;
                let name = about.name.clone();
                let entry = Entry { about, model, path: Some(path.to_owned()), text: text.to_owned() };
                (name.clone(), entries.insert(name, entry).is_some())
            };
            if let Some(other) = paths.insert(name.clone(), path) {
                let text = format!("\"{name}\" stands in {other} as well: rename one of the two");
                return Err(ProfileFault::new(path, None, text));
            }
            replaced.extend(replaces.then_some(name));
        }
        if let Some((path, text)) = entries.values().find_map(changed_dialect) {
            return Err(ProfileFault::new(path, None, text));
        }
        Ok(Self::of(entries, of_lorawan, replaced))
    }

    fn of(entries: BTreeMap<String, Entry>, lorawan: BTreeMap<String, LorawanEntry>, replaced: Vec<String>) -> Self {
        let mbus = shelf(&entries, Dialect::Mbus, |model| match model {
            Model::Mbus(profile) => {
                Some((Arc::clone(profile), profile.recognise.as_ref().map(mbus::profile::Recognise::strictness)))
            }
            _ => None,
        });
        let cjt188 = shelf(&entries, Dialect::Cjt188, |model| match model {
            Model::Cjt188(profile) => {
                Some((Arc::clone(profile), profile.recognise.as_ref().map(cjt188::profile::Recognise::strictness)))
            }
            _ => None,
        });
        Self(Arc::new(Shelves { entries, lorawan, replaced, mbus, cjt188 }))
    }

    /// Whether `other` is a clone of this catalogue.
    pub fn ptr_eq(&self, other: &Self) -> bool {
        Arc::ptr_eq(&self.0, &other.0)
    }

    /// All profiles of wired meters, by name.
    pub fn entries(&self) -> impl Iterator<Item = &Entry> {
        self.0.entries.values()
    }

    /// The profile of this name.
    pub fn named(&self, name: &str) -> Option<&Entry> {
        self.0.entries.get(name)
    }

    /// Whether the profile of this name has named points. A profile that is detected is not known before its meter answers.
    pub fn has_points(&self, name: Option<&str>) -> bool {
        name.and_then(|name| self.named(name)).is_some_and(|entry| !entry.model.points().is_empty())
    }

    /// All LoRaWAN profiles: the built-in ones whose name no profile of the user has, then the user's.
    pub fn lorawan_entries(&self) -> impl Iterator<Item = &LorawanEntry> {
        let is_free = |name| !self.0.lorawan.contains_key(name) && self.named(name).is_none();
        lorawan::BUILTIN.iter().filter(move |entry| is_free(entry.profile.name())).chain(self.0.lorawan.values())
    }

    /// The LoRaWAN profile of this name.
    pub fn lorawan(&self, name: &str) -> Option<&crate::lorawan::Profile> {
        self.lorawan_entries().map(|entry| &entry.profile).find(|profile| profile.name() == name)
    }

    /// The dialect of the profile of this name.
    pub fn dialect_of(&self, name: &str) -> Option<Dialect> {
        self.named(name).map(|entry| entry.about.dialect).or_else(|| self.lorawan(name).map(|_| Dialect::Lorawan))
    }

    /// The names of the built-in profiles that a user's stand in for.
    pub fn replaced(&self) -> &[String] {
        &self.0.replaced
    }

    /// Why a meter of `dialect` cannot be read by the profile `name`, with those it could be read by.
    pub fn unknown(&self, name: &str, dialect: Dialect) -> Message {
        let names: Vec<_> = self.entries().map(|entry| &entry.about).filter(|about| about.dialect == dialect).collect();
        let mut names: Vec<_> = names.into_iter().map(|about| about.name.as_str()).collect();
        if dialect == Dialect::Lorawan {
            names.extend(self.lorawan_entries().map(|entry| entry.profile.name()));
        }
        let profiles = names.join(", ");
        match self.dialect_of(name) {
            _ if dialect.is_optical() => coded!(row::ProfileNotUsed { dialect }),
            None if name.is_empty() => coded!(row::ProfileMissing { dialect, profiles }),
            Some(other) if other != dialect => {
                coded!(row::ProfileOfOtherDialect { profile: name, other, dialect, profiles })
            }
            _ => coded!(row::ProfileUnknown { profile: name, profiles }),
        }
    }

    /// What an M-Bus meter is read by; `None` for a name nobody knows. A profile that only says how a meter is woken, or that it
    /// sends clear text, leaves a known model to its own profile.
    pub fn mbus(&self, name: Option<&str>) -> Option<Choice<mbus::profile::Profile>> {
        let Some(name) = name else { return Some(Choice::Fitting(self.0.mbus.clone())) };
        let Entry { about, model, .. } = self.named(name)?;
        match model {
            Model::Mbus(profile) if (about.wake_up.is_some() || profile.sends_clear_text) && !profile.is_of_model() => {
                Some(Choice::Fitting(Shelf { generic: Arc::clone(profile), ..self.0.mbus.clone() }))
            }
            Model::Mbus(profile) => Some(Choice::Named(Arc::clone(profile))),
            Model::Cjt188(_) | Model::Modbus(_) => None,
        }
    }

    /// What a CJ/T 188 meter is read by; `None` for a name nobody knows.
    pub fn cjt188(&self, name: Option<&str>) -> Option<Choice<cjt188::profile::Profile>> {
        let Some(name) = name else { return Some(Choice::Fitting(self.0.cjt188.clone())) };
        match &self.named(name)?.model {
            Model::Cjt188(profile) => Some(Choice::Named(Arc::clone(profile))),
            Model::Mbus(_) | Model::Modbus(_) => None,
        }
    }

    /// The name of the profile that knows the model of whoever was seen, and the address that it is to be registered by with
    /// it; `None` where no profile but a generic one would read it, or nobody can be told apart.
    pub fn suggested(&self, seen: &Sighting) -> Option<(&str, Address)> {
        match (seen.fault, seen.identity, seen.address) {
            (Some(_), ..) => None,
            (_, None, Address::Cjt188(address)) => {
                let knows = |profile: &cjt188::profile::Profile| profile.knows_seen(address, seen.meter_type);
                let known = self.0.cjt188.models.iter().find(|profile| knows(profile))?;
                Some((&known.name, Address::Cjt188(known.turned(address))))
            }
            (_, identity, address) => {
                let said = identity.unwrap_or(address);
                let known = self.0.mbus.models.iter().find(|profile| profile.knows_address(&said))?;
                Some((&known.name, address))
            }
        }
    }

    /// What the meter at `address`, read by the profile of this name, can be asked of its past; `None`: nothing, or nobody
    /// can tell before it answers.
    pub fn keeps(&self, address: &Address, name: Option<&str>) -> Option<Kept> {
        match address.dialect() {
            Dialect::Mbus => {
                let profiles = self.mbus(name)?;
                profiles.pick(|profile| profile.knows_address(address)).history.as_ref().map(|turning| turning.keeps)
            }
            Dialect::Cjt188 => {
                let Address::Cjt188(digits) = *address else { return None };
                let profiles = self.cjt188(name)?;
                profiles.pick(|profile| profile.knows(digits, None)).months.map(|_| Kept::Months)
            }
            Dialect::Modbus | Dialect::Lorawan | Dialect::Kmp | Dialect::En61107 => None,
        }
    }

    /// The wake-up sequence of the meter at `address` with the profile of this name.
    pub fn wake_up(&self, address: &Address, name: Option<&str>) -> Option<WakeUp> {
        let entry = match (name, address) {
            (Some(name), _) => self.named(name),
            (None, Address::ModbusUnit(_) | Address::DevEui(_) | Address::Kmp(_) | Address::En61107(_)) => None,
            (None, Address::Cjt188(digits)) => {
                self.named(&self.cjt188(None)?.pick(|profile| profile.knows(*digits, None)).name)
            }
            (None, _) => self.named(&self.mbus(None)?.pick(|profile| profile.knows_address(address)).name),
        };
        entry?.about.wake_up
    }

    /// The Modbus profile of this name.
    pub fn modbus(&self, name: &str) -> Option<Arc<modbus::profile::Profile>> {
        match &self.named(name)?.model {
            Model::Modbus(profile) => Some(Arc::clone(profile)),
            Model::Mbus(_) | Model::Cjt188(_) => None,
        }
    }
}

/// A user's profile that has the name of a generic one and another dialect: nothing would be left for other meters.
fn changed_dialect(entry: &Entry) -> Option<(&str, String)> {
    let About { name, dialect, .. } = &entry.about;
    let of = [Dialect::Mbus, Dialect::Cjt188].into_iter().find(|of| generic(*of) == Some(name.as_str()))?;
    let path = entry.path.as_deref().filter(|_| of != *dialect)?;
    Some((
        path,
        format!("\"{name}\" is the profile of every other {of} meter and cannot be one of {dialect}: rename it"),
    ))
}

/// The profiles that know their model: those that ask for more first, a user's before a built-in one, then by name.
fn shelf<P>(
    entries: &BTreeMap<String, Entry>,
    dialect: Dialect,
    of: impl Fn(&Model) -> Option<(Arc<P>, Option<usize>)>,
) -> Shelf<P> {
    let of_dialect =
        entries.values().filter_map(|entry| of(&entry.model).map(|(profile, strict)| (entry, profile, strict)));
    let mut models: Vec<_> =
        of_dialect.filter_map(|(entry, profile, strict)| Some((strict?, entry.path.is_some(), profile))).collect();
    models.sort_by_key(|(strictness, is_users, _)| std::cmp::Reverse((*strictness, *is_users)));
    let generic = generic(dialect).and_then(|name| of(&entries.get(name)?.model));
    let (generic, _) =
        generic.expect("a built-in profile has this name, and one that stands in for it has its dialect");
    Shelf { models: models.into_iter().map(|(_, _, profile)| profile).collect(), generic }
}

impl fmt::Debug for Catalogue {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Catalogue of {}", self.0.entries.len())
    }
}

#[cfg(test)]
mod tests;
