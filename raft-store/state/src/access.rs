//! Who may use the cluster: the authorities that sign the nodes' certificates, the users, and the tokens of users and of
//! new nodes. Of a token only its hash is here.

use std::collections::BTreeSet;
use std::fmt;

use imbl::OrdMap;
use message_codes::coded;

use super::identity::{Identities, Identity};
use super::plant::Selector;
use super::{Refused, Reply, UnixMillis};

/// Tokens that one user may have. A further login ends the user's oldest login.
const TOKENS_MAX: usize = 200;
/// How long a token that has expired is still listed, ms.
const LISTED_AFTER_EXPIRY: u64 = 24 * 3600 * 1000;
/// So begins `JoinToken::made_by` for a machine of the cloud. No user's name has a space.
const FOR_MACHINE: &str = "machine ";
/// The most authorities: the present one, and those that are being replaced.
const AUTHORITIES_MAX: usize = 4;

/// What a user may do. From the viewer on, each role may also do what those before it may, but an operator not all that a clerk may.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Role {
    /// Reads the nodes' metrics, and sees no tenant.
    Metrics,
    /// Reads the meters' readings, and sees no tenant.
    Readings,
    /// Reads everything and changes nothing.
    Viewer,
    /// Keeps households and tariffs, and issues and sends bills. Sends nothing to meters.
    Clerk,
    /// Sends commands to meters, and listens to lines.
    Operator,
    /// Changes lines, meters and schedules.
    Engineer,
    /// Changes the cluster, and who may use it.
    Admin,
}

impl Role {
    /// All of them, from the least to the most.
    pub const ALL: [Self; 7] =
        [Self::Metrics, Self::Readings, Self::Viewer, Self::Clerk, Self::Operator, Self::Engineer, Self::Admin];

    /// Its name.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Metrics => "metrics",
            Self::Readings => "readings",
            Self::Viewer => "viewer",
            Self::Clerk => "clerk",
            Self::Operator => "operator",
            Self::Engineer => "engineer",
            Self::Admin => "admin",
        }
    }
}

/// Text that no message, log or debug output shows.
#[derive(Clone, PartialEq, Eq, Default)]
pub struct Secret(pub String);

impl fmt::Debug for Secret {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.0.is_empty() { "none" } else { "***" })
    }
}

/// A certificate authority of the cluster: all nodes trust the certificates that it signed.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Authority {
    /// Its certificate, PEM.
    pub certificate: String,
    /// Its private key, PEM.
    pub key: Secret,
}

/// A person or a program that uses the cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct User {
    /// What it may do.
    pub role: Role,
    /// The lines and meters that it may see and use; none: all.
    pub area: Option<Selector>,
    /// The hash of its password, in the PHC format; empty: it has none.
    pub password: Secret,
    /// When it was added.
    pub created_at: UnixMillis,
}

/// Lets whoever has it act as its user.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Token {
    /// The SHA-256 of its secret.
    pub hash: [u8; 32],
    /// The user.
    pub user: String,
    /// What it is for.
    pub name: String,
    /// Whether it was made by a login with a password.
    pub is_login: bool,
    /// When it was made.
    pub created_at: UnixMillis,
    /// When it stops being valid; none: never.
    pub expires_at: Option<UnixMillis>,
}

impl Token {
    /// The name of a login that has not happened yet: the code of a link. Its hash is made in another way, so no request can show it.
    pub const LINK: &str = "link";

    /// Whether it is the code of a login link.
    pub fn is_link(&self) -> bool {
        self.is_login && self.name == Self::LINK
    }
}

/// Lets new nodes join the cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JoinToken {
    /// The SHA-256 of its secret.
    pub hash: [u8; 32],
    /// The user who made it; empty: somebody on the machine of a node; `machine NAME`: the leader, for this machine of the cloud.
    pub made_by: String,
    /// How many nodes may still join with it.
    pub uses_left: u32,
    /// When it was made.
    pub created_at: UnixMillis,
    /// When it stops being valid.
    pub expires_at: UnixMillis,
}

impl JoinToken {
    /// Lets in the node of one machine of the cloud, for as long as this machine is wanted.
    pub fn for_machine(name: &str, hash: [u8; 32], created_at: UnixMillis, expires_at: UnixMillis) -> Self {
        Self { hash, made_by: format!("{FOR_MACHINE}{name}"), uses_left: 1, created_at, expires_at }
    }

    /// The machine of the cloud that it was made for.
    pub fn machine(&self) -> Option<&str> {
        self.made_by.strip_prefix(FOR_MACHINE)
    }
}

/// A change of who may use the cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum AccessChange {
    /// The first authority and the first administrator of a new cluster.
    Create {
        /// The authority.
        authority: Authority,
        /// The number of the administrator's first token.
        id: u64,
        /// This token; it names the administrator.
        token: Token,
    },
    /// Trusts one more authority. It signs all new certificates from now on.
    AddAuthority(Authority),
    /// Stops trusting the authorities with these certificates.
    RemoveAuthorities(Vec<String>),
    /// Adds a user or changes one.
    SetUser {
        /// The name.
        name: String,
        /// What it may do.
        role: Role,
        /// The lines and meters that it may see and use; none: all.
        area: Option<Selector>,
        /// The hash of its new password; none: it stays as it is.
        password: Option<Secret>,
    },
    /// Removes a user with all tokens, also those for new nodes that the user made.
    RemoveUser(String),
    /// Adds a token.
    AddToken {
        /// Its number, chosen at random.
        id: u64,
        /// The token.
        token: Token,
    },
    /// Makes a token invalid.
    RemoveToken(u64),
    /// Lets nodes join.
    AddJoinToken {
        /// Its number, chosen at random.
        id: u64,
        /// The token.
        token: JoinToken,
    },
    /// Gives a user another password.
    SetPassword {
        /// The user.
        name: String,
        /// The hash of the password.
        password: Secret,
    },
    /// Adds or changes the user of a person at an OpenID provider. A user of this name who has no identity yet gets this one, and
    /// loses all tokens: nobody knows who has them.
    SetOpenIdUser {
        /// The name, as [`Identities::user_for`] gives it.
        name: String,
        /// The person.
        identity: Identity,
        /// What it may do.
        role: Role,
        /// The lines and meters that it may see and use; none: all.
        area: Option<Selector>,
    },
}

/// Who may use the cluster.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Access {
    /// Those that are trusted. The last one signs.
    pub authorities: Vec<Authority>,
    /// The users by name.
    pub users: OrdMap<String, User>,
    /// Their tokens by number.
    pub tokens: OrdMap<u64, Token>,
    /// The tokens of new nodes by number.
    pub join_tokens: OrdMap<u64, JoinToken>,
    /// Whom the users from an OpenID provider belong to.
    pub identities: Identities,
}

impl Access {
    /// The authority that signs new certificates; none before the cluster is created.
    pub fn signing_authority(&self) -> Option<&Authority> {
        self.authorities.last()
    }

    /// The certificates of all authorities, PEM.
    pub fn trusted(&self) -> String {
        self.authorities.iter().map(|authority| authority.certificate.as_str()).collect()
    }

    /// The token with this number and its user, if it is valid `at` this moment.
    pub fn valid_token(&self, id: u64, at: UnixMillis) -> Option<(&Token, &User)> {
        let token = self.tokens.get(&id).filter(|token| token.expires_at.is_none_or(|end| at < end))?;
        Some((token, self.users.get(&token.user)?))
    }

    pub(super) fn change(&mut self, at: UnixMillis, change: &AccessChange) -> Result<Reply, Refused> {
        match change {
            AccessChange::Create { .. } if !self.authorities.is_empty() => {
                return Err(Refused::Conflict(coded!(error::FirstAdminExists)));
            }
            AccessChange::Create { authority, id, token } => {
                self.authorities.push(authority.clone());
                let admin = User { role: Role::Admin, area: None, password: Secret::default(), created_at: at };
                self.users.insert(token.user.clone(), admin);
                self.tokens.insert(*id, token.clone());
            }
            AccessChange::AddAuthority(authority) => self.add_authority(authority)?,
            AccessChange::RemoveAuthorities(certificates) => self.remove_authorities(certificates)?,
            AccessChange::SetUser { name, .. } if self.identities.of_user(name).is_some() => {
                return Err(Refused::Conflict(coded!(error::UserOfProvider { user: name })));
            }
            AccessChange::SetOpenIdUser { name, identity, role, area } => {
                self.set_openid_user(at, name, identity, *role, area.as_ref())?;
            }
            AccessChange::SetUser { name, role, area, password } => {
                self.set_user(at, name, *role, area.as_ref(), password.as_ref())?;
            }
            AccessChange::RemoveUser(name) => self.remove_user(name)?,
            AccessChange::SetPassword { name, password } => {
                let user = self.users.get(name).cloned().ok_or_else(|| Refused::missing("user", name))?;
                self.set_user(at, name, user.role, user.area.as_ref(), Some(password))?;
            }
            AccessChange::AddToken { id, token } => self.add_token(at, *id, token)?,
            AccessChange::RemoveToken(id) => {
                let removed = self.tokens.remove(id).is_some() || self.join_tokens.remove(id).is_some();
                removed.then_some(()).ok_or_else(|| Refused::missing("token", format!("{id:016x}")))?;
            }
            AccessChange::AddJoinToken { id, token } => {
                keep(&mut self.join_tokens, |token| at < token.expires_at.plus(LISTED_AFTER_EXPIRY));
                if self.join_tokens.len() >= TOKENS_MAX {
                    let text = coded!(error::JoinTokensTooMany { most: TOKENS_MAX });
                    return Err(Refused::Conflict(text));
                }
                self.join_tokens.insert(*id, token.clone());
            }
        }
        Ok(Reply::Done)
    }

    fn add_authority(&mut self, authority: &Authority) -> Result<(), Refused> {
        if self.authorities.iter().any(|known| known.certificate == authority.certificate) {
            return Err(Refused::Conflict(coded!(error::AuthorityTrusted)));
        }
        if self.authorities.len() >= AUTHORITIES_MAX {
            let text = coded!(error::AuthoritiesTooMany { most: AUTHORITIES_MAX });
            return Err(Refused::Conflict(text));
        }
        self.authorities.push(authority.clone());
        Ok(())
    }

    fn remove_authorities(&mut self, certificates: &[String]) -> Result<(), Refused> {
        let is_removed = |authority: &Authority| certificates.contains(&authority.certificate);
        if self.signing_authority().is_some_and(is_removed) {
            return Err(Refused::Conflict(coded!(error::AuthorityInUse)));
        }
        self.authorities.retain(|authority| !is_removed(authority));
        Ok(())
    }

    fn set_user(
        &mut self,
        at: UnixMillis,
        name: &str,
        role: Role,
        area: Option<&Selector>,
        password: Option<&Secret>,
    ) -> Result<(), Refused> {
        if role == Role::Admin && area.is_some() {
            let text = coded!(error::AdminWithArea { user: name });
            return Err(Refused::Conflict(text));
        }
        if role != Role::Admin {
            self.refuse_last_admin(name)?;
        }
        let before = self.users.get(name);
        let user = User {
            role,
            area: area.cloned(),
            password: password.cloned().or_else(|| before.map(|user| user.password.clone())).unwrap_or_default(),
            created_at: before.map_or(at, |user| user.created_at),
        };
        if before.is_some_and(|before| before.password != user.password) {
            keep(&mut self.tokens, |token| token.user != name || !token.is_login);
        }
        self.users.insert(name.to_owned(), user);
        Ok(())
    }

    fn set_openid_user(
        &mut self,
        at: UnixMillis,
        name: &str,
        identity: &Identity,
        role: Role,
        area: Option<&Selector>,
    ) -> Result<(), Refused> {
        if self.identities.user_for(identity, name) != name {
            return Err(Refused::Stale(format!("what the login knows of user {name}")));
        }
        self.set_user(at, name, role, area, Some(&Secret::default()))?;
        if self.identities.users.insert(identity.clone(), name.to_owned()).is_none() {
            self.remove_tokens_of(name);
        }
        Ok(())
    }

    fn remove_user(&mut self, name: &str) -> Result<(), Refused> {
        self.refuse_last_admin(name)?;
        self.users.remove(name).ok_or_else(|| Refused::missing("user", name))?;
        self.identities.forget(name);
        self.remove_tokens_of(name);
        Ok(())
    }

    fn remove_tokens_of(&mut self, name: &str) {
        keep(&mut self.tokens, |token| token.user != name);
        keep(&mut self.join_tokens, |token| token.made_by != name);
    }

    fn refuse_last_admin(&self, name: &str) -> Result<(), Refused> {
        let mut admins = self.users.iter().filter(|(_, user)| user.role == Role::Admin).map(|(name, _)| name);
        if admins.next().is_some_and(|admin| admin == name) && admins.next().is_none() {
            let text = coded!(error::OnlyAdmin { user: name });
            return Err(Refused::Conflict(text));
        }
        Ok(())
    }

    fn add_token(&mut self, at: UnixMillis, id: u64, token: &Token) -> Result<(), Refused> {
        if !self.users.contains_key(&token.user) {
            return Err(Refused::missing("user", &token.user));
        }
        keep(&mut self.tokens, |token| token.expires_at.is_none_or(|end| at < end.plus(LISTED_AFTER_EXPIRY)));
        let of_user = || self.tokens.iter().filter(|(_, known)| known.user == token.user);
        if of_user().count() >= TOKENS_MAX {
            let logins = of_user().filter(|(_, token)| token.is_login);
            let oldest = logins.min_by_key(|(id, token)| (token.created_at, **id)).map(|(id, _)| *id);
            let text = || coded!(error::TokensTooMany { user: token.user, most: TOKENS_MAX });
            self.tokens.remove(&oldest.ok_or_else(|| Refused::Conflict(text()))?);
        }
        self.tokens.insert(id, token.clone());
        Ok(())
    }

    /// Counts one use of a token for new nodes.
    pub(super) fn use_join_token(&mut self, at: UnixMillis, id: u64) -> Result<(), Refused> {
        let token = self.join_tokens.get_mut(&id).ok_or_else(|| Refused::missing("token", format!("{id:016x}")))?;
        let is_admin = |user: &User| user.role == Role::Admin;
        let by_user = !token.made_by.is_empty() && token.machine().is_none();
        if by_user && !self.users.get(&token.made_by).is_some_and(is_admin) {
            let text = coded!(error::JoinTokenOfNoAdmin { user: token.made_by });
            return Err(Refused::Conflict(text));
        }
        if at >= token.expires_at {
            return Err(Refused::Conflict(coded!(error::JoinTokenExpired)));
        }
        if token.uses_left == 0 {
            return Err(Refused::Conflict(coded!(error::JoinTokenUsed)));
        }
        token.uses_left -= 1;
        Ok(())
    }

    pub(super) fn check(&self) -> Result<(), String> {
        if let Some((id, token)) = self.tokens.iter().find(|(_, token)| !self.users.contains_key(&token.user)) {
            return Err(format!("token {id:016x} belongs to user {}, who does not exist", token.user));
        }
        let mut seen = BTreeSet::new();
        let mut names = self.identities.users.values();
        if let Some(name) = names.find(|name| !self.users.contains_key(*name) || !seen.insert(*name)) {
            return Err(format!("user {name} does not exist, or has two OpenID identities"));
        }
        let has_admin = self.users.values().any(|user| user.role == Role::Admin);
        if self.authorities.is_empty() == has_admin {
            return Err("a cluster has both an authority and an administrator, or neither".to_owned());
        }
        Ok(())
    }
}

fn keep<T: Clone>(tokens: &mut OrdMap<u64, T>, is_kept: impl Fn(&T) -> bool) {
    if tokens.values().any(|token| !is_kept(token)) {
        *tokens = tokens.iter().filter(|(_, token)| is_kept(token)).map(|(id, token)| (*id, token.clone())).collect();
    }
}
