//! The settings of a node: those of its machine from its TOML file, and those of the cluster from the replicated state.
//!
//! ```text
//!   declaration: type, default, text --> sections --> the file of `hearth config init`, docs/reference/settings.md, the console's form
//!   file --> keys of the machine ------------------------------+--> Config --> check
//!        `-> keys of the cluster --once--> replicated values --+
//! ```

/// A section of the file. Three kinds of fields:
/// - settings for operators, which `docs/reference/settings.md` lists;
/// - `unlisted` settings, which the file may have, too: tests shorten waits with them, and any release may change them;
/// - `fixed` limits, which only the code and its unit tests can change.
///
/// `as "module"` names how a value is written in the file.
macro_rules! settings {
    (
        $(#[doc = $about:literal])+ pub struct $name:ident {
            $($(#[doc = $doc:literal])+ $field:ident : $type:ty $(as $with:literal)? = $default:expr),* $(,)?
        }
        $(unlisted { $($(#[$unlisted_meta:meta])+ $unlisted:ident : $unlisted_type:ty $(as $unlisted_with:literal)? = $unlisted_default:expr),* $(,)? })?
        $(fixed { $($(#[$fixed_meta:meta])+ $fixed:ident : $fixed_type:ty = $fixed_default:expr),* $(,)? })?
    ) => {
        $(#[doc = $about])+
        #[derive(Debug, Clone, Serialize, Deserialize)]
        #[serde(deny_unknown_fields, default)]
        pub struct $name {
            $($(#[doc = $doc])+ $(#[serde(with = $with)])? pub $field: $type,)*
            $($($(#[$unlisted_meta])+ $(#[serde(with = $unlisted_with)])? pub $unlisted: $unlisted_type,)*)?
            $($($(#[$fixed_meta])+ #[serde(skip)] pub $fixed: $fixed_type,)*)?
        }

        impl Default for $name {
            fn default() -> Self {
                Self {
                    $($field: $default,)*
                    $($($unlisted: $unlisted_default,)*)?
                    $($($fixed: $fixed_default,)*)?
                }
            }
        }

        impl $name {
            pub(super) const ABOUT: &str = concat!($($about),+);
            /// The settings for operators.
            pub(super) const LISTED: &[$crate::config::Declared] = &[$($crate::config::Declared {
                name: stringify!($field),
                about: concat!($($doc),+),
                kind: <$type as $crate::config::kinds::HasKind>::KIND,
            }),*];
        }
    };
}

mod alarms;
mod archive;
mod backup;
pub mod builtin;
mod cache;
mod certificates;
mod change;
mod check;
mod cloud;
mod clouds_file;
mod cluster;
mod common;
mod console;
mod database_move;
mod database_url;
mod dialin;
mod endpoints;
mod in_force;
mod kinds;
mod lines;
mod loading;
mod mail;
mod openid;
#[cfg(test)]
mod reference;
mod sections;
mod storage;
mod takeover;
mod template;
mod values;

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::PathBuf;
use std::time::Duration;

pub use alarms::{Alarms, Email, LeastSeverity, Mqtt, Webhook, WebhookFormat};
pub use archive::{Archive, ArchivePlace};
pub use backup::Backup;
pub use certificates::certificate_key;
pub use change::{Change, Changed, KeyChange, changes_between};
pub use check::WrongSetting;
pub use cloud::Cloud;
pub use clouds_file::CloudOptions;
pub use cluster::{Assigner, Lease, Membership, Raft};
pub use common::CommonSettings;
pub use console::{Access, Admin, Commands, Survey, Trace};
pub use database_move::{DatabaseMove, MoveLock, Obstacle, Pause};
pub use database_url::database_url;
pub use dialin::DialIn;
pub use in_force::SettingsInForce;
pub use kinds::Kind;
pub use lines::{Backfill, Polling, Sanity, Units};
pub use mail::{Mail, MailEncryption, MailServer, mail_address, name_and_address};
pub use openid::{OpenId, is_protected};
use plant_state::level::FeatureLevel;
pub use sections::{ChangedSetting, Declared, changed_settings};
use serde::{Deserialize, Serialize};
pub use storage::{ClusterName, Ledger, Mysql, Spool, WhenFull, password_variable};
pub use takeover::{Merged, Offer};
pub use template::template;
pub use values::{ClusterValues, Key, ListedSection, has_keys};

/// The data directory, beside a configuration file that names none.
pub const DATA_DIR: &str = "hearth-data";

/// All settings of a node, by their sections.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(deny_unknown_fields, default)]
pub struct Config {
    /// The file that they were read from.
    #[serde(skip)]
    pub file: PathBuf,
    #[serde(skip)]
    pub sources: loading::Sources,
    pub node: Node,
    pub mysql: Mysql,
    pub spool: Spool,
    pub backup: Backup,
    pub archive: Archive,
    pub polling: Polling,
    pub backfill: Backfill,
    pub sanity: Sanity,
    /// One for each port on which units call in.
    pub dialin: Vec<DialIn>,
    pub units: Units,
    pub commands: Commands,
    pub survey: Survey,
    pub trace: Trace,
    pub admin: Admin,
    pub access: Access,
    pub alarms: Alarms,
    pub mail: Mail,
    pub ledger: Ledger,
    pub raft: Raft,
    pub lease: Lease,
    pub membership: Membership,
    pub assigner: Assigner,
    pub cloud: Cloud,
}

settings! {
    /// The node's identity and addresses.
    pub struct Node {
        /// The node's name, unique in the cluster. Required.
        name: String = String::new(),
        /// The data directory; by default `hearth-data` beside this file.
        data_dir: PathBuf = PathBuf::new(),
        /// The address and port on which the node serves other nodes, the web console and the API.
        listen: SocketAddr = SocketAddr::from(([127, 0, 0, 1], 7400)),
        /// A further address and port, which serves the resident's page and nothing else.
        residents_listen: Option<SocketAddr> = None,
        /// A further address and port, which takes the deliveries of gateways and nothing else. It also accepts TLS 1.2.
        deliveries_listen: Option<SocketAddr> = None,
        /// A PEM file with a certificate and its chain, such as one of Let's Encrypt, for browsers, gateways and HTTP clients that ask for one of its names. It is read again when it changes.
        certificate_file: Option<PathBuf> = None,
        /// The PEM file with the key of that certificate; absent: the key is in `certificate_file`.
        key_file: Option<PathBuf> = None,
        /// The `host:port` by which others reach this node, where it differs from `listen`.
        advertise: Option<String> = None,
        /// More names by which browsers reach this node, for example that of a load balancer. Its certificate has them.
        names: Vec<String> = Vec::new(),
        /// Names and values that lines can require of the node that holds them, for example `{ site = "north" }`. Nodes with the same `zone`
        /// may fail together: those that vote are spread over zones. With `votes = "no"` a node only reads meters.
        labels: BTreeMap<String, String> = BTreeMap::new(),
        /// A folder of meter profiles that the cluster takes over once, when it is created or upgraded from 0.5.0. Afterwards use `hearth profile add`.
        profiles: Option<PathBuf> = None,
        /// Keeps the cluster from rising above this feature level, so that an upgrade can still be rolled back.
        max_feature_level: Option<u32> = None,
        /// The `host:port` of the other nodes. Needed only when a majority of the nodes gets new addresses at the same time.
        peers: Vec<String> = Vec::new(),
    }
    fixed {
        /// From `hearth serve --accept-lost-entries`.
        accepts_lost_entries: bool = false,
    }
}

const fn days(days: u64) -> Duration {
    Duration::from_secs(days * 24 * 3600)
}

/// Why a configuration file cannot be used.
#[derive(Debug, thiserror::Error)]
pub enum ConfigError {
    #[error("configuration {path}: {source}")]
    Unreadable { path: PathBuf, source: std::io::Error },
    /// The text of `error` names line, key and value, but no password.
    #[error("configuration {path}: {error}")]
    Malformed { path: PathBuf, error: String },
    #[error("configuration {path}: {wrong}")]
    Wrong { path: PathBuf, wrong: WrongSetting },
}

impl Config {
    /// The names and addresses in this node's certificate by which people reach it.
    pub fn hosts(&self) -> Vec<String> {
        let advertised = self.advertise();
        let advertised = advertised.rsplit_once(':').map_or(advertised.as_str(), |(host, _)| host);
        let mut hosts: Vec<String> = ["localhost", "127.0.0.1", advertised.trim_matches(['[', ']'])]
            .into_iter()
            .chain(self.node.names.iter().map(String::as_str))
            .map(str::to_owned)
            .collect();
        hosts.sort_unstable();
        hosts.dedup();
        hosts
    }

    /// The highest feature level that this node accepts.
    pub fn feature_level(&self) -> FeatureLevel {
        self.node.max_feature_level.map_or(FeatureLevel::NEWEST, FeatureLevel).min(FeatureLevel::NEWEST)
    }

    /// Where programs on this machine reach the node, `host:port`.
    pub fn local_address(&self) -> String {
        let listen = self.node.listen;
        if listen.ip().is_unspecified() { format!("127.0.0.1:{}", listen.port()) } else { listen.to_string() }
    }

    /// Where others reach this node, `host:port`.
    pub fn advertise(&self) -> String {
        self.node.advertise.clone().unwrap_or_else(|| self.node.listen.to_string())
    }
}

/// The text with `***` in place of the passwords of all addresses such as `mysql://user:password@host`.
pub fn without_passwords(text: &str) -> String {
    let mut parts = text.split("://");
    let mut shown = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let end = part.find(|c: char| c == '"' || c.is_whitespace()).unwrap_or(part.len());
        let login = part.get(..end).and_then(|address| address.rfind('@')).and_then(|at| part.split_at_checked(at));
        shown.push_str("://");
        match login.and_then(|(login, rest)| Some((login.split_once(':')?.0, rest))) {
            Some((user, rest)) => shown.push_str(&format!("{user}:***{rest}")),
            None => shown.push_str(part),
        }
    }
    shown
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn passwords_are_hidden_and_everything_else_stays() {
        let hidden = |text: &str| without_passwords(text);
        assert_eq!(
            hidden("a = [\"mysql://me:s3/c@ret@db:3306/x\", \"tcp://gw:1\"]"),
            "a = [\"mysql://me:***@db:3306/x\", \"tcp://gw:1\"]"
        );
        assert_eq!(hidden("['mysql://me:it's@db/x']"), "['mysql://me:***@db/x']");
        assert_eq!(hidden("mysql://me@db/x and me:b@c"), "mysql://me@db/x and me:b@c");
        assert_eq!(hidden(""), "");
    }

    fn loaded(text: &str) -> Result<Config, ConfigError> {
        let dir = tempfile::tempdir().expect("a scratch directory");
        let path = dir.path().join("hearth.toml");
        std::fs::write(dir.path().join("password"), "s3cret\n").expect("a file");
        std::fs::write(&path, text.replace("DIR", &dir.path().display().to_string())).expect("a file");
        Config::load(&path)
    }

    const NODE: &str = "[node]\nname = \"a\"\ndata_dir = \"/tmp\"\n";

    #[test]
    fn a_file_that_cannot_be_read_as_settings_is_shown_without_its_password() {
        let wrong = format!("{NODE}[mysql]\nendpoints = \"mysql://me:s3cret@db/x\"\n");
        let error = loaded(&wrong).expect_err("endpoints are a list");
        let text = format!("{error} {error:?}");
        assert!(text.contains("me:***@db/x") && !text.contains("s3cret"), "{text}");
        let unknown =
            loaded(&format!("{NODE}[mysql]\npassword = \"s3cret\"\n")).expect_err("no such setting").to_string();
        assert!(unknown.contains("password_file") && !unknown.contains("s3cret"), "{unknown}");
    }

    #[test]
    fn a_file_and_its_password_are_read_as_windows_editors_save_them() {
        let dir = tempfile::tempdir().expect("a scratch directory");
        let (path, password) = (dir.path().join("hearth.toml"), dir.path().join("password"));
        let text = format!(
            "# 一号换热站\r\n{NODE}labels = {{ site = \"北区\" }}\r\n[mysql]\r\n\
             endpoints = [\"mysql://me:se#c@t@db/x\"]\r\npassword_file = {password:?}\r\n"
        );
        let encodings: [fn(&str) -> Vec<u8>; 3] = [
            |text| format!("\u{feff}{text}").encode_utf16().flat_map(u16::to_le_bytes).collect(),
            |text| format!("\u{feff}{text}").into_bytes(),
            |text| encoding_rs::GBK.encode(text).0.into_owned(),
        ];
        for encode in encodings {
            std::fs::write(&path, encode(&text)).expect("a file");
            std::fs::write(&password, encode("s3cret\r\n")).expect("a file");
            let config = Config::load(&path).expect("valid");
            assert_eq!(config.node.labels.get("site").map(String::as_str), Some("北区"));
            assert_eq!(config.mysql.endpoints, ["mysql://me:se%23c%40t@db/x"]);
            assert_eq!(config.mysql.password.get(), Some("s3cret"));
        }
    }

    #[test]
    fn a_character_that_only_looks_right_is_named() {
        for (line, named) in
            [("name =\u{a0}\"a\"", "U+00A0"), ("name = “a”", "a straight quote"), ("name ＝ \"a\"", "U+FF1D")]
        {
            let error = loaded(&format!("[node]\n{line}\n")).expect_err("no TOML").to_string();
            assert!(error.contains(named), "{error}");
        }
    }

    #[test]
    fn the_secret_of_the_openid_provider_comes_from_a_file() {
        let openid = "[access.openid]\nclient_secret_file = \"DIR/password\"\n";
        let config = loaded(&format!("{NODE}{openid}")).expect("valid");
        assert_eq!(config.access.openid.client_secret.get(), Some("s3cret"));
        assert!(!format!("{config:?}").contains("s3cret"));
    }

    #[test]
    fn the_password_of_the_database_comes_from_a_file() {
        let config = loaded(&format!("{NODE}[mysql]\npassword_file = \"DIR/password\"\n")).expect("valid");
        assert_eq!(config.mysql.password.get(), Some("s3cret"));
        assert!(!format!("{config:?}").contains("s3cret"));
        let missing = loaded(&format!("{NODE}[mysql]\npassword_file = \"DIR/none\"\n")).expect_err("no such file");
        assert!(missing.to_string().contains("mysql.password_file"), "{missing}");
    }
}
