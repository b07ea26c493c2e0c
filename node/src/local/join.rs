//! `hearth join`: makes the data directory of a new node of a cluster that exists, and its configuration file if it has none.

use std::error::Error as _;
use std::net::{IpAddr, Ipv4Addr, SocketAddr, ToSocketAddrs as _, UdpSocket};
use std::os::unix::fs::PermissionsExt as _;
use std::path::{Path, PathBuf};
use std::time::Duration;

use anyhow::{Context as _, bail};
use api_messages::peer::cluster_client::ClusterClient;
use api_messages::peer::{JoinReply, JoinRequest};
use base::clock::Moment;
use base::config::{CommonSettings, Config, has_keys};
use base::identity::Identity;
use client::random_id;
use cluster::peers::connect_lazily;
use plant_state::level::FeatureLevel;
use security::tls::authority::{self, KeyAndCertificate};
use security::tls::certificate;
use security::tls::connector::trust_fingerprint;
use security::tls::credentials::Credentials;
use security::token::{self, JoinToken};

use super::config_file::{data_dir_beside, machine_name};
use super::ownership::{hand_over, make_private};

const ANSWER_LIMIT: Duration = Duration::from_secs(10);
/// How long a cluster without a leader is asked again.
const ELECTION_LIMIT: Duration = Duration::from_secs(30);
const PAUSE: Duration = Duration::from_millis(500);
/// The configuration file of the system's service, and the only data directory that this may write.
const SERVICE_CONFIG: &str = "/etc/hearth/hearth.toml";
const SERVICE_DATA_DIR: &str = "/var/lib/hearth/node";
const PORT: u16 = 7400;
const TOKEN_VARIABLE: &str = "HEARTH_JOIN_TOKEN";

#[derive(Debug, clap::Args)]
pub struct Join {
    /// Configuration file of the node; by default that of the Debian package if it exists, else hearth.toml
    #[arg(long, value_name = "FILE", default_value = default_config(), hide_default_value = true)]
    config: PathBuf,
    /// Replace all of the file but its section `node` by the way to the cluster's database; implied if the file has nothing else
    #[arg(long)]
    take_settings: bool,
    /// Name of the node, unique in the cluster, instead of the one in the file; by default the host name
    #[arg(long)]
    name: Option<String>,
    /// An additional label, such as `zone=north`; with `votes=no` the node only reads meters
    #[arg(long, value_name = "NAME=VALUE", value_parser = parse_label)]
    label: Vec<(String, String)>,
    /// Addresses of nodes of the cluster; the first that responds is used
    #[arg(long, value_name = "HOST:PORT", value_delimiter = ',', required = true)]
    peer: Vec<String>,
    /// Join token from `hearth token create --for node`. Pass it in the variable to hide it from other users
    #[arg(long, env = TOKEN_VARIABLE, hide_env_values = true)]
    token: String,
}

pub fn join(args: &Join) -> anyhow::Result<()> {
    let takes_settings = args.take_settings || !has_own_settings(&args.config);
    if !takes_settings && (args.name.is_some() || !args.label.is_empty()) {
        bail!(
            "--name and --label write {} anew: add --take-settings, or set them in its section [node]",
            args.config.display()
        );
    }
    let own = if takes_settings { Some(own_settings(args)?) } else { None };
    let mut config = match &own {
        Some(node) => toml::Table::from_iter([("node".to_owned(), node.clone().into())]).try_into::<Config>()?,
        None => Config::load(&args.config)?,
    };
    if config.node.data_dir.as_os_str().is_empty() {
        config.node.data_dir = data_dir_beside(&args.config);
    }
    let data_dir = &config.node.data_dir;
    Identity::refuse_taken(data_dir)?;
    if config.mysql.builtin {
        bail!(
            "{} has mysql.builtin, and all nodes use one database: name the cluster's, or add --take-settings",
            args.config.display()
        );
    }
    let token = JoinToken::parse(&args.token)?;
    if !std::env::var(TOKEN_VARIABLE).is_ok_and(|variable| variable == args.token) {
        client::secret::warn_of_argument("the token", &format!("pass it in {TOKEN_VARIABLE}"));
    }
    let (key, request) = authority::request()?;
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build()?;
    let reply = runtime.block_on(request_join(args, &config, &token, &request, takes_settings))?;
    if let Some(node) = own {
        let settings =
            reply.settings.context("the cluster is of a release that does not give its settings to new nodes")?;
        let settings = CommonSettings { text: settings.text, files: settings.files.into_iter().collect() };
        for file in settings.write(&args.config, &node)? {
            hand_over(&file)?;
        }
    }
    make_private(data_dir)?;
    let own = KeyAndCertificate { key, certificate: reply.certificate };
    Credentials::write(data_dir, &own, "", &reply.authorities)?;
    let identity =
        Identity { cluster_id: reply.cluster_id, cluster_name: reply.cluster_name, node: reply.node, founder: false };
    identity.create(data_dir)?;
    hand_over(data_dir)?;
    println!("node {} of cluster {} ({})", identity.node, identity.cluster_id, identity.cluster_name);
    eprintln!("next: hearth serve --config {}", args.config.display());
    Ok(())
}

fn default_config() -> &'static str {
    if Path::new(SERVICE_CONFIG).exists() { SERVICE_CONFIG } else { "hearth.toml" }
}

/// Whether `file` has a setting outside `[node]`. One that cannot be read counts as such, and is refused when it is loaded.
fn has_own_settings(file: &Path) -> bool {
    let table = base::encoding::read_file(file).ok().and_then(|text| text.parse::<toml::Table>().ok());
    let Some(mut table) = table else { return file.exists() };
    table.remove("node");
    has_keys(&table)
}

/// `[node]` of the configuration file, completed with what fits a machine that has only this node.
fn own_settings(args: &Join) -> anyhow::Result<toml::Table> {
    let mut node = match base::encoding::read_file(&args.config) {
        Ok(text) => {
            let whole: toml::Table = text.parse().with_context(|| args.config.display().to_string())?;
            whole.get("node").and_then(toml::Value::as_table).cloned().unwrap_or_default()
        }
        Err(error) if error.kind() == std::io::ErrorKind::NotFound => toml::Table::new(),
        Err(error) => return Err(error).with_context(|| args.config.display().to_string()),
    };
    // The cluster would count a node whose file cannot be written.
    let writable = std::fs::OpenOptions::new().append(true).create(true).open(&args.config);
    let private = writable.and_then(|file| file.set_permissions(std::fs::Permissions::from_mode(0o600)));
    private.with_context(|| format!("{} cannot be written for its owner alone", args.config.display()))?;
    if let Some(name) = &args.name {
        node.insert("name".to_owned(), name.clone().into());
    }
    if !args.label.is_empty() {
        let labels = node.entry("labels").or_insert_with(|| toml::Table::new().into());
        let labels = labels.as_table_mut().context("node.labels has to be a table such as { site = \"north\" }")?;
        labels.extend(args.label.iter().map(|(name, value)| (name.clone(), value.clone().into())));
    }
    let mut set = |key: &str, value: &dyn Fn() -> anyhow::Result<String>| -> anyhow::Result<()> {
        if !node.contains_key(key) {
            node.insert(key.to_owned(), value()?.into());
        }
        Ok(())
    };
    set("name", &|| Ok(machine_name()))?;
    if std::path::absolute(&args.config).is_ok_and(|file| file.as_os_str() == SERVICE_CONFIG) {
        set("data_dir", &|| Ok(SERVICE_DATA_DIR.to_owned()))?;
    }
    set("listen", &|| Ok(SocketAddr::from((Ipv4Addr::UNSPECIFIED, PORT)).to_string()))?;
    let listen: SocketAddr =
        node.get("listen").and_then(toml::Value::as_str).unwrap_or_default().parse().context("node.listen")?;
    if listen.ip().is_unspecified() && !node.contains_key("advertise") {
        let address = SocketAddr::new(address_towards(&args.peer)?, listen.port());
        node.insert("advertise".to_owned(), address.to_string().into());
    }
    Ok(node)
}

fn parse_label(text: &str) -> Result<(String, String), String> {
    let (name, value) = text.split_once('=').ok_or("write NAME=VALUE")?;
    if name.is_empty() || value.is_empty() {
        Err("write NAME=VALUE".to_owned())
    } else {
        Ok((name.to_owned(), value.to_owned()))
    }
}

/// The address of this machine by which it reaches the first of the peers that has one. Nothing is sent.
fn address_towards(peers: &[String]) -> anyhow::Result<IpAddr> {
    let ours = |peer: &String| -> std::io::Result<IpAddr> {
        let to = peer.to_socket_addrs()?.next().ok_or(std::io::ErrorKind::NotFound)?;
        let any: IpAddr =
            if to.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { std::net::Ipv6Addr::UNSPECIFIED.into() };
        let socket = UdpSocket::bind((any, 0))?;
        socket.connect(to)?;
        Ok(socket.local_addr()?.ip())
    };
    let found = peers.iter().find_map(|peer| ours(peer).ok());
    found.with_context(|| format!("this machine has no way to {}: name a running node with --peer", peers.join(", ")))
}

/// The first node that answers decides. While the cluster elects a leader, it is asked again: with the same request, which it counts once.
async fn request_join(
    args: &Join,
    config: &Config,
    token: &JoinToken,
    certificate: &str,
    wants_settings: bool,
) -> anyhow::Result<JoinReply> {
    let cluster_id = token::cluster_id(token.cluster);
    let request = JoinRequest {
        cluster_id: cluster_id.clone(),
        name: config.node.name.clone(),
        address: config.advertise(),
        labels: config.node.labels.clone().into_iter().collect(),
        key: random_id()?,
        token: args.token.clone(),
        certificate_request: certificate.to_owned(),
        wants_settings,
        feature_level: FeatureLevel::NEWEST.0,
    };
    let mut peers = Vec::new();
    for peer in &args.peer {
        let trust = trust_fingerprint(token.authority)?;
        let name = certificate::cluster_name(&cluster_id);
        let Some(channel) = connect_lazily(peer, config.raft.connect_timeout, trust, name) else {
            bail!("--peer {peer} is not an address: write HOST:PORT");
        };
        peers.push((peer, ClusterClient::new(channel)));
    }
    let began = Moment::now();
    loop {
        let (mut complaints, mut is_electing) = (Vec::new(), false);
        for (peer, client) in &mut peers {
            let complaint = match tokio::time::timeout(ANSWER_LIMIT, client.join(request.clone())).await {
                Ok(Ok(reply)) => return Ok(reply.into_inner()),
                Ok(Err(status)) if status.code() == tonic::Code::Unavailable => {
                    // A node said it, and not the connection to it.
                    is_electing |= status.source().is_none();
                    client::session::innermost(&status)
                }
                Ok(Err(status)) => bail!("the cluster at {peer} refuses: {}", status.message()),
                Err(_) => {
                    is_electing = true;
                    format!("no answer within {ANSWER_LIMIT:?}")
                }
            };
            complaints.push(format!("{peer}: {complaint}"));
        }
        if !is_electing || Moment::now().since(began) > ELECTION_LIMIT {
            bail!(
                "no node of the cluster lets this one in ({}): name a running node with --peer",
                complaints.join("; ")
            );
        }
        tokio::time::sleep(PAUSE).await;
    }
}
