//! What all nodes need to take pushed messages: the meters' keys, the formats of compact frames, the delivery tokens, the brokers'
//! passwords, and the gateways that are expected to deliver.

use std::fmt;

use imbl::{OrdMap, OrdSet};
use message_codes::coded;
use meter_protocols::heard::Content;
use meter_protocols::mbus::header::manufacturer_letters;
use meter_protocols::pushed;
use meter_protocols::wmbus::Key;
use metering_model::meter::{Address, LineId};

use super::registry::Registry;
use super::{Refused, Reply, UnixMillis};

/// Keys of one scope, at most: each is tried on every telegram.
pub const KEYS_PER_SCOPE: usize = 8;
/// Formats, at most. Beyond that the oldest is forgotten, and learned again from its next full frame.
pub const FORMATS_MAX: usize = 1_024;
/// Gateways of all sources, at most. Further ones deliver, but are not watched.
pub const GATEWAYS_MAX: usize = 10_000;
/// Delivery tokens, at most.
pub const TOKENS_MAX: usize = 100_000;
/// In [`KeyScope::Meter`]: whoever has made it.
pub const ANY_MANUFACTURER: u16 = 0xFFFF;

/// The part of the state for meters that push.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Radio {
    /// The keys of each scope, oldest first.
    pub keys: OrdMap<KeyScope, Vec<StoredKey>>,
    /// Scopes whose keys a restore has lost. Their clear text stays refused.
    pub lost_keys: OrdSet<KeyScope>,
    /// The number of the last key; none is used again.
    pub last_key: u32,
    /// DIFs and VIFs of compact frames, numbered as they were learned.
    pub formats: OrdMap<u64, Vec<u8>>,
    /// By their ids.
    pub tokens: OrdMap<u64, DeliveryToken>,
    /// Of lines that subscribe.
    pub passwords: OrdMap<LineId, Password>,
    /// By source and name: since when it is silent, if it is.
    pub gateways: OrdMap<(LineId, String), Option<UnixMillis>>,
}

/// Whom a key is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum KeyScope {
    /// All meters of a source.
    Source(LineId),
    /// All meters of a manufacturer.
    Manufacturer(u16),
    /// One meter, registered or not.
    Meter {
        /// Its serial number, as hex digits.
        id: u32,
        /// May be [`ANY_MANUFACTURER`].
        manufacturer: u16,
    },
}

/// A key, and the number by which stored readings name it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct StoredKey {
    /// From 1.
    pub number: u32,
    /// The key.
    pub key: Key,
}

/// Lets its holder deliver messages on one line.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct DeliveryToken {
    /// The line.
    pub line: LineId,
    /// Who has it.
    pub name: String,
    /// SHA-256 of its secret.
    pub hash: [u8; 32],
    /// When it was made.
    pub created_at: UnixMillis,
}

/// A broker's password. It is never shown.
#[derive(Clone, PartialEq, Eq)]
pub struct Password {
    /// The password.
    pub text: String,
}

/// A change of [`Radio`].
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum RadioChange {
    /// All or none. The reply counts those that are new.
    AddKeys(Vec<(KeyScope, Key)>),
    /// All keys of the scope.
    RemoveKeys(KeyScope),
    /// A node has learned the format with these bytes.
    LearnFormat(Vec<u8>),
    /// Adds the token with this id.
    AddToken(u64, DeliveryToken),
    /// Revokes the token with this id.
    RemoveToken(u64),
    /// Sets or removes the password of a line.
    SetPassword(LineId, Option<Password>),
    /// The leader has found gateways that are new, silent or back.
    SetGateways(Vec<((LineId, String), Option<UnixMillis>)>),
    /// The gateway of this source and name is not expected any more.
    ForgetGateway(LineId, String),
}

impl Radio {
    /// The keys to try on a telegram of the meter with this id and manufacturer: its own first, and the newest first.
    pub fn keys_of(&self, source: LineId, id: u32, manufacturer: u16) -> impl Iterator<Item = &StoredKey> {
        // A meter that is registered by its serial number alone may have the key of any manufacturer.
        let is_any = manufacturer == ANY_MANUFACTURER;
        let (first, last) = if is_any { (0, ANY_MANUFACTURER) } else { (manufacturer, manufacturer) };
        let meter = move |manufacturer| KeyScope::Meter { id, manufacturer };
        let own = self.keys.range(meter(0)..=meter(ANY_MANUFACTURER));
        let own = own.filter(move |(scope, _)| {
            (meter(first)..=meter(last)).contains(*scope) || **scope == meter(ANY_MANUFACTURER)
        });
        let of_maker = self.keys.range(KeyScope::Manufacturer(first)..=KeyScope::Manufacturer(last));
        let scopes = own.chain(of_maker).map(|(_, keys)| keys).chain(self.keys.get(&KeyScope::Source(source)));
        scopes.flat_map(|keys| keys.iter().rev())
    }

    /// The keys to try on a message of `source`.
    pub fn keys_for(&self, source: LineId, content: &Content) -> Vec<StoredKey> {
        let owners = pushed::key_owners(content).into_iter();
        owners.flat_map(|owner| self.keys_of(source, owner.id, owner.manufacturer)).copied().collect()
    }

    /// Whether the meter with this id and manufacturer has a key, or had one that is lost.
    pub fn protects(&self, source: LineId, id: u32, manufacturer: u16) -> bool {
        let scopes = [
            KeyScope::Meter { id, manufacturer },
            KeyScope::Meter { id, manufacturer: ANY_MANUFACTURER },
            KeyScope::Manufacturer(manufacturer),
            KeyScope::Source(source),
        ];
        self.keys_of(source, id, manufacturer).next().is_some() || scopes.iter().any(|it| self.lost_keys.contains(it))
    }

    /// Forgets the keys of `scope`, but not that it had some.
    pub fn lose_keys(&mut self, scope: KeyScope) {
        self.keys.remove(&scope);
        self.lost_keys.insert(scope);
    }

    /// Carries out `change`, or changes nothing.
    pub fn change(&mut self, change: &RadioChange, registry: &Registry) -> Result<Reply, Refused> {
        let listener = |line: LineId| registry.listener(line).ok_or_else(|| Refused::missing("line", line));
        match change {
            RadioChange::AddKeys(keys) => return self.add_keys(keys, registry),
            RadioChange::RemoveKeys(scope) if self.lost_keys.remove(scope).is_some() => return Ok(Reply::Applied(0)),
            RadioChange::RemoveKeys(scope) => {
                let removed = self.keys.remove(scope).ok_or_else(|| Refused::missing("key", scope.text(registry)))?;
                return Ok(Reply::Applied(removed.len() as u32));
            }
            RadioChange::LearnFormat(format) => self.learn(format),
            RadioChange::AddToken(id, token) => {
                listener(token.line)?;
                if self.tokens.len() >= TOKENS_MAX {
                    return Err(Refused::Conflict(coded!(error::DeliveryTokensTooMany { most: TOKENS_MAX })));
                }
                self.tokens.insert(*id, token.clone());
            }
            RadioChange::RemoveToken(id) => {
                self.tokens.remove(id).ok_or_else(|| Refused::missing("token", format!("{id:016x}")))?;
            }
            RadioChange::SetPassword(line, password) => {
                listener(*line)?;
                self.passwords = self.passwords.alter(|_| password.clone(), *line);
            }
            RadioChange::SetGateways(gateways) => {
                for (gateway, silent_since) in gateways.iter().filter(|((line, _), _)| listener(*line).is_ok()) {
                    if self.gateways.len() < GATEWAYS_MAX || self.gateways.contains_key(gateway) {
                        self.gateways.insert(gateway.clone(), *silent_since);
                    }
                }
            }
            RadioChange::ForgetGateway(line, name) => {
                self.gateways.remove(&(*line, name.clone())).ok_or_else(|| Refused::missing("gateway", name))?;
            }
        }
        Ok(Reply::Done)
    }

    fn add_keys(&mut self, keys: &[(KeyScope, Key)], registry: &Registry) -> Result<Reply, Refused> {
        let (mut all, mut number) = (self.keys.clone(), self.last_key);
        for (scope, key) in keys {
            if let KeyScope::Source(line) = scope {
                registry.listener(*line).ok_or_else(|| Refused::missing("line", line))?;
            }
            let own = all.entry(*scope).or_default();
            if own.iter().any(|stored| stored.key == *key) {
                continue;
            }
            if own.len() >= KEYS_PER_SCOPE {
                let scope = scope.text(registry);
                return Err(Refused::Conflict(coded!(error::KeysOfScopeTooMany { scope, most: KEYS_PER_SCOPE })));
            }
            number = number.saturating_add(1);
            // Most meters have one key.
            own.reserve_exact(1);
            own.push(StoredKey { number, key: *key });
        }
        self.keys = all;
        self.lost_keys = self.lost_keys.iter().copied().filter(|lost| !self.has_keys_for(*lost, registry)).collect();
        Ok(Reply::Applied(number - std::mem::replace(&mut self.last_key, number)))
    }

    /// A meter also has those of its manufacturer and its source.
    fn has_keys_for(&self, scope: KeyScope, registry: &Registry) -> bool {
        let KeyScope::Meter { id, manufacturer } = scope else { return self.keys.contains_key(&scope) };
        let has_own = self
            .keys
            .range(KeyScope::Meter { id, manufacturer: 0 }..=scope)
            .next_back()
            .is_some_and(|(found, _)| *found == scope || manufacturer == ANY_MANUFACTURER);
        let wider = [KeyScope::Meter { id, manufacturer: ANY_MANUFACTURER }, KeyScope::Manufacturer(manufacturer)];
        let sender = Address::MbusSecondary { id, manufacturer, version: 0xFF, medium: 0xFF };
        let mut sources = self.keys.keys().map_while(|scope| match scope {
            KeyScope::Source(line) => Some(*line),
            KeyScope::Manufacturer(_) | KeyScope::Meter { .. } => None,
        });
        has_own
            || wider.iter().any(|scope| self.keys.contains_key(scope))
            || sources.any(|source| registry.meter_heard(source, sender).is_some())
    }

    fn learn(&mut self, format: &[u8]) {
        if self.formats.values().any(|known| known == format) {
            return;
        }
        let number = self.formats.get_max().map_or(0, |(last, _)| last + 1);
        self.formats.insert(number, format.to_vec());
        if let Some(oldest) = number.checked_sub(FORMATS_MAX as u64) {
            self.formats.remove(&oldest);
        }
    }

    /// After `line` was changed or removed. A password does not go to another broker, or whoever can change a line could read it.
    pub(super) fn follow_line(&mut self, line: LineId, before: &Registry, after: &Registry) {
        let (Some(was), is) = (before.listener(line), after.listener(line)) else { return };
        if is.is_none_or(|is| (is.broker(), &is.authority) != (was.broker(), &was.authority)) {
            self.passwords.remove(&line);
        }
        if is.is_none() {
            self.keys.remove(&KeyScope::Source(line));
            self.lost_keys.remove(&KeyScope::Source(line));
            self.tokens = self.tokens.clone().into_iter().filter(|(_, token)| token.line != line).collect();
        }
        if is.is_none_or(|is| is.source.is_some()) {
            self.gateways = self.gateways.clone().into_iter().filter(|((source, _), _)| *source != line).collect();
        }
    }

    pub(super) fn check(&self, registry: &Registry) -> Result<(), String> {
        let of_tokens = self.tokens.values().map(|token| token.line);
        let mut lines =
            of_tokens.chain(self.passwords.keys().copied()).chain(self.gateways.keys().map(|(line, _)| *line));
        lines
            .find(|line| registry.listener(*line).is_none())
            .map_or(Ok(()), |line| Err(format!("line {line} does not listen")))
    }
}

impl KeyScope {
    /// For people.
    pub fn text(self, registry: &Registry) -> String {
        match self {
            Self::Source(line) => format!("line {}", registry.lines.get(&line).map_or("", |line| &line.spec.name)),
            Self::Manufacturer(code) => format!("manufacturer {}", manufacturer_letters(code)),
            Self::Meter { id, manufacturer: ANY_MANUFACTURER } => format!("meter {id:08X}"),
            Self::Meter { id, manufacturer } => format!("meter {id:08X} of {}", manufacturer_letters(manufacturer)),
        }
    }
}

impl fmt::Debug for Password {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("Password(..)")
    }
}
