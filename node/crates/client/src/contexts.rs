//! The clusters that this person uses, and the token for each. `hearth init` and `hearth login` write them.
//!
//! ```text
//!   ~/.config/hearth/contexts.toml     only its owner can read it
//!     current = "north"
//!     [context.north]                  where the nodes are, who they are, who I am
//! ```

use std::collections::BTreeMap;
use std::fs::File;
use std::os::unix::fs::DirBuilderExt as _;
use std::path::{Path, PathBuf};

use api_messages::admin as api;
use plant_state::access::Secret;
use rustix::fs::{FlockOperation, flock};
use security::tls::connector::probe;
use security::tls::credentials::write_secret;
use security::token::Token;
use serde::{Deserialize, Serialize};

use super::failure::{Failure, NoSession};

/// Names another file, for scripts and tests.
const FILE_VARIABLE: &str = "HEARTH_CONTEXTS";
/// With these two a script needs no context.
const TOKEN_VARIABLE: &str = "HEARTH_TOKEN";
const AUTHORITY_VARIABLE: &str = "HEARTH_AUTHORITY";
/// The most addresses of a cluster that are kept.
const ADDRESSES_MAX: usize = 20;

/// How to reach one cluster, and as whom.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Context {
    /// Addresses of its nodes, `host:port`.
    pub at: Vec<String>,
    /// Its id; empty in a context from the environment.
    pub cluster: String,
    pub user: String,
    #[serde(with = "secret")]
    pub token: Secret,
    /// The certificates of its authorities, PEM.
    pub authority: String,
}

mod secret {
    use plant_state::access::Secret;
    use serde::{Deserialize as _, Deserializer, Serializer};

    pub fn serialize<S: Serializer>(secret: &Secret, to: S) -> Result<S::Ok, S::Error> {
        to.serialize_str(&secret.0)
    }

    pub fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Secret, D::Error> {
        String::deserialize(from).map(Secret)
    }
}

/// The file.
#[derive(Debug, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Contexts {
    pub current: String,
    /// The one before: it is used again when the present one is removed.
    before: String,
    pub context: BTreeMap<String, Context>,
}

impl Contexts {
    fn path() -> Result<PathBuf, Failure> {
        let variable = |name| std::env::var_os(name).filter(|value| !value.is_empty()).map(PathBuf::from);
        let default = || {
            let folder = variable("XDG_CONFIG_HOME").or_else(|| Some(variable("HOME")?.join(".config")));
            Some(folder?.join("hearth").join("contexts.toml"))
        };
        let none = || Failure::Refused(format!("HOME is not set: name a file with {FILE_VARIABLE}"));
        variable(FILE_VARIABLE).or_else(default).ok_or_else(none)
    }

    pub fn load() -> Result<Self, Failure> {
        let path = Self::path()?;
        let refused = |reason: String| Failure::Refused(format!("{}: {reason}", path.display()));
        match base::encoding::read_file(&path) {
            Ok(text) => toml::from_str(&text)
                .map_err(|error| refused(format!("{}: remove it, and log in again", error.message()))),
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(Self::default()),
            Err(error) => Err(refused(error.to_string())),
        }
    }

    /// Changes the file. Other commands wait meanwhile, so that none of their changes is lost.
    pub fn change<T>(change: impl FnOnce(&mut Self) -> Result<T, Failure>) -> Result<T, Failure> {
        let path = Self::path()?;
        let refused = |error: std::io::Error| Failure::Refused(format!("{}: {error}", path.display()));
        let folder = path.parent().filter(|folder| !folder.as_os_str().is_empty()).unwrap_or_else(|| Path::new("."));
        std::fs::DirBuilder::new().recursive(true).mode(0o700).create(folder).map_err(refused)?;
        let lock = File::create(path.with_extension("lock")).map_err(refused)?;
        flock(&lock, FlockOperation::LockExclusive).map_err(|error| refused(error.into()))?;
        let mut all = Self::load()?;
        let done = change(&mut all)?;
        let text = toml::to_string(&all).expect("texts are valid TOML");
        write_secret(&path, &text).map_err(refused)?;
        Ok(done)
    }

    /// Keeps `context` under the name that the person chose, and uses it from now on.
    pub fn keep_as(name: &str, context: Context) -> Result<String, Failure> {
        Self::change(|all| {
            all.context.insert(name.to_owned(), context);
            all.choose(name);
            Ok(name.to_owned())
        })
    }

    /// Keeps `context` and uses it from now on. It replaces one of the same cluster, or with the same addresses. Returns its name.
    pub fn keep(name: &str, context: Context) -> Result<String, Failure> {
        Self::change(|all| {
            let is_replaced = |old: &Context| old.cluster == context.cluster || old.at.first() == context.at.first();
            let replaced = all.context.iter().find(|(_, old)| is_replaced(old)).map(|(name, _)| name.clone());
            let is_free = |name: &String| !all.context.contains_key(name);
            let mut numbered = std::iter::once(name.to_owned()).chain((2..).map(|number| format!("{name}-{number}")));
            let name = replaced.or_else(|| numbered.find(is_free)).unwrap_or_default();
            all.context.insert(name.clone(), context);
            all.choose(&name);
            Ok(name)
        })
    }

    /// A context of this cluster: the one in use, if that is one.
    pub fn of_cluster(&self, cluster: &str) -> Option<(&String, &Context)> {
        self.context
            .get_key_value(&self.current)
            .into_iter()
            .chain(&self.context)
            .find(|(_, known)| known.cluster == cluster)
    }

    /// Whether a context has this cluster with this authority.
    pub fn knows(cluster: &str, authority: &str) -> bool {
        let known = |all: Self| {
            all.context.values().any(|known| known.cluster == cluster && known.authority.contains(authority.trim_end()))
        };
        Self::load().is_ok_and(known)
    }

    /// Forgets the context in use, or the one called `name`.
    pub fn forget(name: Option<&str>) -> Result<String, Failure> {
        Self::change(|all| {
            let name = all.find(name)?.0.clone();
            all.remove(&name);
            Ok(name)
        })
    }

    pub fn choose(&mut self, name: &str) {
        if self.current != name {
            self.before = std::mem::replace(&mut self.current, name.to_owned());
        }
    }

    fn remove(&mut self, name: &str) {
        self.context.remove(name);
        if self.current == name {
            let next = Some(&self.before).filter(|before| self.context.contains_key(*before));
            self.current = next.or(self.context.keys().next()).cloned().unwrap_or_default();
        }
    }

    /// The context called `name`, or the one in use.
    pub fn find(&self, name: Option<&str>) -> Result<(&String, &Context), Failure> {
        let wanted = name.unwrap_or(&self.current);
        let known = || self.context.keys().cloned().collect::<Vec<_>>().join(", ");
        self.context.get_key_value(wanted).ok_or_else(|| match (name, self.context.is_empty()) {
            (Some(name), false) => Failure::Usage(format!("context {name} does not exist: use one of {}", known())),
            (None, false) => Failure::Usage(format!("choose a cluster with `hearth context use NAME`: {}", known())),
            (_, true) => Failure::Refused(
                "nobody is logged in: use `hearth login USER --at HOST:PORT`; on the machine of a node, as root, \
                 `hearth login --node /etc/hearth/hearth.toml`"
                    .to_owned(),
            ),
        })
    }
}

/// `None` if it is empty.
fn variable(name: &str) -> Option<String> {
    std::env::var(name).ok().filter(|value| !value.is_empty())
}

/// Where a command connects to, and as whom.
#[derive(Debug, Clone)]
pub struct Login {
    pub at: Vec<String>,
    /// Recorded with every change.
    pub reason: String,
    /// Of several, that of the cluster which answers.
    contexts: Vec<Context>,
    /// The context whose addresses are brought up to date.
    learns: Option<String>,
}

impl Login {
    /// By the context called `name`, else the token in the environment, else the context in use. `at` names other addresses, also of
    /// another cluster.
    pub fn find(name: Option<&str>, at: &[String]) -> Result<Self, Failure> {
        if let Some(token) = variable(TOKEN_VARIABLE).filter(|_| name.is_none()) {
            return Self::of_environment(&token, at);
        }
        let all = Contexts::load()?;
        let (found, context) = all.find(name)?;
        if at.is_empty() {
            return Ok(Self { learns: Some(found.clone()), ..Self::of(context.clone(), context.at.clone()) });
        }
        let has_address = |context: &&Context| context.at.iter().any(|known| at.contains(known));
        let certain = if name.is_some() { Some(context) } else { all.context.values().find(has_address) };
        let contexts = certain.map_or_else(|| all.context.values().cloned().collect(), |certain| vec![certain.clone()]);
        Ok(Self { at: at.to_vec(), reason: String::new(), contexts, learns: None })
    }

    fn of_environment(token: &str, at: &[String]) -> Result<Self, Failure> {
        let token = Token::parse(token.trim()).map_err(|error| Failure::Usage(format!("{TOKEN_VARIABLE}: {error}")))?;
        let Some(authority) = variable(AUTHORITY_VARIABLE).filter(|_| !at.is_empty()) else {
            return Err(Failure::Usage(format!(
                "{TOKEN_VARIABLE} is set: also set HEARTH_AT to HOST:PORT and {AUTHORITY_VARIABLE} to the cluster's authorities.pem, or name a --context"
            )));
        };
        let authority = if authority.contains("-----BEGIN") {
            authority
        } else {
            let text = base::encoding::read_file(Path::new(&authority));
            text.map_err(|error| Failure::Usage(format!("{AUTHORITY_VARIABLE}: {authority}: {error}")))?
        };
        let token = Secret(token.reveal());
        let context = Context { at: at.to_vec(), cluster: String::new(), user: String::new(), token, authority };
        Ok(Self::of(context, at.to_vec()))
    }

    pub fn of(context: Context, at: Vec<String>) -> Self {
        Self { at, reason: String::new(), contexts: vec![context], learns: None }
    }

    /// The token that is shown.
    pub fn token(&self) -> &str {
        self.contexts.first().map_or("", |context| &context.token.0)
    }

    /// The context for the node at `at`.
    pub async fn context(&self, at: &str) -> Result<Context, NoSession> {
        let only = if let [only] = self.contexts.as_slice() { Some(only) } else { None };
        if let Some(only) = only.filter(|only| !only.cluster.is_empty()) {
            return Ok(only.clone());
        }
        let answering = probe(at).await.map_err(|error| NoSession::Unreachable(error.to_string()))?;
        let cluster = answering.name.cluster;
        if let Some(only) = only {
            // The context's authority has to have signed that name.
            return Ok(Context { cluster, ..only.clone() });
        }
        let known = self.contexts.iter().find(|context| context.cluster == cluster).cloned();
        known.ok_or_else(|| {
            NoSession::Refused(format!("you are not logged in to cluster {cluster}: use `hearth login USER --at {at}`"))
        })
    }

    /// Keeps the addresses of all nodes, so that the next command finds the cluster also if the first ones are gone, and the
    /// authorities that it has now: one that was replaced is not trusted any more.
    pub fn learn(&self, cluster: &str, status: &api::StatusReply) {
        // The address that the person typed stays the first.
        let first = self.at.first();
        let others = status.nodes.iter().map(|node| &node.address).filter(|at| !at.is_empty() && Some(*at) != first);
        let at: Vec<String> = first.into_iter().chain(others).take(ADDRESSES_MAX).cloned().collect();
        let has_moved = self.learns.is_some() && at.len() > 1 && at != self.at;
        let authority = &status.authorities;
        let is_same = |context: &Context| context.cluster == cluster;
        let is_old = |context: &Context| is_same(context) && !authority.is_empty() && context.authority != *authority;
        if !has_moved && !self.contexts.iter().any(is_old) {
            return;
        }
        // Only a help for later: a command does not fail because of it.
        let _ = Contexts::change(|all| {
            if let Some(context) = self.learns.as_ref().and_then(|name| all.context.get_mut(name)).filter(|_| has_moved)
            {
                context.at = at;
            }
            for context in all.context.values_mut().filter(|context| is_old(context)) {
                context.authority.clone_from(authority);
            }
            Ok(())
        });
    }
}
