//! `hearth backup`: create, verify and restore backups of the replicated state.

use std::path::{Path, PathBuf};

use anyhow::Context as _;
use base::clock::wall_now;
use base::config::Config;
use base::identity::Identity;
use cli::client::Session;
use cli::failure::Failure;
use cli::format::utc_time;
use cli::output::Out;
use cli::secret;
use control::backup::file::{self, Backup};
use control::backup::restore;
use protocol::api::admin::CreateBackupRequest;
use protocol::api::admin::backups_client::BackupsClient;
use protocol::coded;
use security::tls::authority::{self, Subject};
use security::tls::certificate::NodeName;
use security::tls::credentials::Credentials;

use super::config_file;
use super::saved_state::{self, Approval};
use super::setup::{hand_over, make_private};

#[derive(Debug, clap::Subcommand)]
pub enum Command {
    /// Write a backup of the running cluster: lines, meters, schedules, users and the certificate authority
    ///
    /// The file has mode 0600, because it contains keys. Readings are in the database, which needs a backup of its own.
    Create(Create),
    /// Check a backup and show what is in it; needs no cluster
    Verify(BackupFile),
    /// Restore a cluster from a backup, with this machine as its first node
    Restore(Restore),
}

#[derive(Debug, clap::Args)]
pub struct BackupFile {
    /// The backup file
    file: PathBuf,
    /// File with the passphrase that encrypts the backup; - is standard input
    #[arg(long, value_name = "FILE")]
    passphrase_file: Option<PathBuf>,
}

#[derive(Debug, clap::Args)]
pub struct Create {
    #[command(flatten)]
    target: BackupFile,
}

#[derive(Debug, clap::Args)]
pub struct Restore {
    #[command(flatten)]
    source: BackupFile,
    /// Configuration file of the node; its data directory must not belong to a node yet
    #[arg(long, value_name = "FILE")]
    config: PathBuf,
    #[command(flatten)]
    approval: Approval,
}

impl BackupFile {
    fn name(&self) -> String {
        self.file.display().to_string()
    }

    /// `configured` is the passphrase in a node's settings.
    fn open(&self, configured: Option<&str>) -> Result<Backup, Failure> {
        let mut bytes = file::read(&self.file).with_context(|| self.name())?;
        if file::is_encrypted(&bytes) {
            let passphrase = match (&self.passphrase_file, configured) {
                (None, Some(configured)) => configured.to_owned(),
                (path, _) => passphrase(path.as_deref())?,
            };
            bytes = file::decrypt(&bytes, &passphrase).with_context(|| self.name())?;
        }
        Ok(Backup::decode(&bytes).with_context(|| self.name())?)
    }
}

fn passphrase(path: Option<&Path>) -> Result<String, Failure> {
    let passphrase = secret::read("the passphrase of the backup", "--passphrase-file", path, "passphrase: ")?;
    if passphrase.is_empty() {
        return Err(Failure::Usage("the passphrase is empty: write one into the file of --passphrase-file".to_owned()));
    }
    Ok(passphrase)
}

pub async fn create(Create { target }: Create, session: &Session, out: Out) -> Result<(), Failure> {
    if target.file.exists() {
        return Err(Failure::Refused(format!("{} exists, and is not overwritten: choose another name", target.name())));
    }
    let passphrase = target.passphrase_file.as_deref().map(|path| passphrase(Some(path))).transpose()?;
    let parts = BackupsClient::new(session.console()).create(CreateBackupRequest {}).await;
    let parts = parts.map_err(|status| match status.code() {
        tonic::Code::Unimplemented => {
            Failure::Refused("this node's release has no backups: name an upgraded node with --at".to_owned())
        }
        _ => Failure::of_read(status),
    });
    let (mut parts, mut bytes) = (parts?.into_inner(), Vec::new());
    while let Some(part) = parts.message().await.map_err(Failure::of_read)? {
        bytes.extend(part.data);
    }
    let backup = Backup::decode(&bytes).context("the node's answer")?;
    file::write(&target.file, passphrase.as_deref(), |out| out.write_all(&bytes))
        .with_context(|| format!("{} cannot be written", target.name()))?;
    eprintln!(
        "{} is written, {}",
        target.name(),
        if passphrase.is_some() { "encrypted" } else { "not encrypted: it contains keys" }
    );
    saved_state::show(&backup, out)
}

pub fn verify(source: &BackupFile, out: Out) -> Result<(), Failure> {
    let backup = source.open(None)?;
    eprintln!("{} is intact", source.name());
    saved_state::show(&backup, out)
}

pub async fn restore(args: &Restore, reason: &str, out: Out) -> Result<(), Failure> {
    let config = config_file::load(&args.config)?;
    restore::refuse_existing_store(&config).context("a restore needs an empty data directory")?;
    Identity::refuse_taken(&config.node.data_dir).map_err(anyhow::Error::from)?;
    let backup = args.source.open(config.backup.passphrase.get())?;
    if args.approval.ask(&backup, &config, None, out).await? {
        let node = create_node(&config, &backup, reason)?;
        saved_state::say_next(node, &config);
    }
    Ok(())
}

fn create_node(config: &Config, backup: &Backup, reason: &str) -> anyhow::Result<u64> {
    let (data_dir, state) = (&config.node.data_dir, &backup.state);
    let signing =
        state.access.signing_authority().context("the backup has no certificate authority: use a later one")?;
    make_private(data_dir)?;
    let act = saved_state::act(
        config,
        coded!(act::BackupRestored { time: format!("{} UTC", utc_time(backup.created_at.0)) }).text,
        reason,
    );
    let name =
        NodeName { cluster: state.membership.cluster_id.clone(), node: restore::install(config, backup, None, act)? };
    let subject =
        Subject { name: &name, hosts: &config.hosts(), now: wall_now(), life: config.access.certificate_life };
    Credentials::write(data_dir, &authority::issue(signing, &subject)?, &signing.certificate, &state.access.trusted())?;
    let (cluster_name, node) = (state.membership.cluster_name.clone(), name.node.0);
    Identity { cluster_id: name.cluster, cluster_name, node, founder: false }.create(data_dir)?;
    hand_over(data_dir)?;
    Ok(node)
}
