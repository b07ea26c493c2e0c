//! `hearth backup`: create, verify and restore backups of the replicated state and of a built-in database.

use std::fs::File;
use std::io::{self, BufRead as _, BufReader, Cursor, Read, Write};
use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use base::clock::wall_now;
use base::config::Config;
use base::identity::Identity;
use client::failure::Failure;
use client::format::utc_time;
use client::output::Out;
use client::secret;
use client::session::Session;
use control::backup::file::{self, Backup, BackupError};
use control::backup::restore;
use protocol::api::admin::backups_client::BackupsClient;
use protocol::api::admin::{BackupPart, CreateBackupRequest};
use protocol::coded;
use reading_store::dump::Contents;
use security::tls::authority::{self, Subject};
use security::tls::certificate::NodeName;
use security::tls::credentials::Credentials;
use tokio::runtime::Handle;
use tonic::Streaming;

use super::ownership::{hand_over, make_private};
use super::saved_state::{self, Approval};
use super::{builtin_restore, config_file, first_config, lost_history, serve, up};

#[derive(Debug, clap::Subcommand)]
pub enum Command {
    /// Write a backup of the running cluster: lines, meters, schedules, users and the certificate authority
    ///
    /// The file has mode 0600, because it contains keys. It has the built-in database, too; a database server needs a backup of its
    /// own.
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
    /// Configuration file of the node; its data directory must not belong to a node yet. For a backup with a built-in database it is
    /// written if it does not exist
    #[arg(long, value_name = "FILE", default_value = "hearth.toml")]
    config: PathBuf,
    /// Restore only the built-in database of a stopped node, which then replays the readings since the backup from its spool
    #[arg(long)]
    database_only: bool,
    #[command(flatten)]
    approval: Approval,
}

impl BackupFile {
    fn name(&self) -> String {
        self.file.display().to_string()
    }

    /// Reads all of it. `configured` is the passphrase in a node's settings.
    fn verify(&self, configured: Option<&str>) -> Result<Verified, Failure> {
        let mut input = BufReader::new(File::open(&self.file).with_context(|| self.name())?);
        let passphrase = match (file::is_encrypted(input.fill_buf().with_context(|| self.name())?), configured) {
            (false, _) => None,
            (true, Some(configured)) if self.passphrase_file.is_none() => Some(configured.to_owned()),
            (true, _) => Some(passphrase(self.passphrase_file.as_deref())?),
        };
        let (backup, database) =
            plain(input, passphrase.as_deref()).and_then(file::verify).with_context(|| self.name())?;
        Ok(Verified { backup, database, passphrase })
    }

    async fn load_database(&self, verified: &Verified, config: &Config) -> anyhow::Result<()> {
        let input = BufReader::new(File::open(&self.file).with_context(|| self.name())?);
        let (_, dump) =
            plain(input, verified.passphrase.as_deref()).and_then(file::read).with_context(|| self.name())?;
        builtin_restore::load(config, dump.with_context(|| format!("{} has changed meanwhile", self.name()))?).await
    }
}

struct Verified {
    backup: Backup,
    database: Option<Contents>,
    /// With which it is encrypted.
    passphrase: Option<String>,
}

fn plain(input: BufReader<File>, passphrase: Option<&str>) -> Result<Box<dyn Read>, BackupError> {
    Ok(match passphrase {
        Some(passphrase) => Box::new(file::decrypting(input, passphrase)?),
        None => Box::new(input),
    })
}

/// The node's answer, which goes to `copy` as it is read. It blocks its thread.
struct Download<'a> {
    parts: Streaming<BackupPart>,
    part: Cursor<Vec<u8>>,
    copy: &'a mut dyn Write,
    /// Why it ended early. To its reader the backup only looks incomplete.
    failure: Option<io::Error>,
}

impl Download<'_> {
    fn receive(&mut self) -> io::Result<()> {
        let part = Handle::current().block_on(self.parts.message());
        let part = part.map_err(|status| io::Error::other(Failure::of_read(status)))?;
        self.part = Cursor::new(part.unwrap_or_default().data);
        self.copy.write_all(self.part.get_ref())
    }
}

impl Read for Download<'_> {
    fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        if self.part.fill_buf()?.is_empty() && self.failure.is_none() {
            self.failure = self.receive().err();
        }
        self.part.read(buffer)
    }
}

/// The file gets its name only if it is a sound backup.
fn download(
    parts: Streaming<BackupPart>,
    target: &BackupFile,
    passphrase: Option<&str>,
) -> Result<(Backup, Option<Contents>), Failure> {
    let written = file::write(&target.file, passphrase, |copy| {
        let mut download = Download { parts, part: Cursor::default(), copy, failure: None };
        let verified = file::verify(&mut download).map_err(io::Error::other);
        download.failure.map_or(verified, Err)
    });
    written.map_err(|error| {
        let unwritten = |error| anyhow::Error::from(error).context(format!("{} cannot be written", target.name()));
        error.downcast().unwrap_or_else(|error| unwritten(error).into())
    })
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
    let parts = BackupsClient::new(session.api_channel())
        .create(CreateBackupRequest { is_encrypted: passphrase.is_some() })
        .await;
    let parts = parts.map_err(|status| match status.code() {
        tonic::Code::Unimplemented => {
            Failure::Refused("this node's release has no backups: name an upgraded node with --at".to_owned())
        }
        _ => Failure::of_read(status),
    });
    let (parts, name) = (parts?.into_inner(), target.name());
    let how = if passphrase.is_some() { "encrypted" } else { "not encrypted: it contains keys" };
    let lacks_secrets = passphrase.is_none();
    let written = tokio::task::spawn_blocking(move || download(parts, &target, passphrase.as_deref())).await;
    let (backup, database) = written.context("the backup was interrupted")??;
    eprintln!("{name} is written, {how}");
    let has_secrets = backup.state.registry.sources().next().is_some() || !backup.state.outlets.all.is_empty();
    if lacks_secrets && has_secrets {
        eprintln!(
            "it lacks the meters' keys, the brokers' passwords and the outlets' secrets: only a backup with --passphrase-file has them"
        );
    }
    saved_state::show(&backup, database.as_ref(), out)
}

pub fn verify(source: &BackupFile, out: Out) -> Result<(), Failure> {
    let Verified { backup, database, .. } = source.verify(None)?;
    eprintln!("{} is intact", source.name());
    saved_state::show(&backup, database.as_ref(), out)
}

pub async fn restore(args: &Restore, reason: &str, out: Out) -> Result<(), Failure> {
    if args.database_only {
        return restore_database(args, out).await;
    }
    let present = args.config.exists().then(|| config_file::load(&args.config)).transpose()?;
    let verified = args.source.verify(present.as_ref().and_then(|config| config.backup.passphrase.get()))?;
    let Verified { backup, database, .. } = &verified;
    let (config, new_settings) = match present {
        Some(config) => (config, None),
        None if database.is_some() => settings_for(backup, &args.config).map(|(config, text)| (config, Some(text)))?,
        None => {
            let (file, remedy) = (args.config.display(), "write one that names the cluster's database server");
            return Err(Failure::Refused(format!("{file} does not exist, and this backup has no database: {remedy}")));
        }
    };
    restore::refuse_existing_store(&config).context(
        "a restore needs an empty data directory; --database-only restores just the built-in database of a node",
    )?;
    Identity::refuse_taken(&config.node.data_dir).map_err(anyhow::Error::from)?;
    args.approval.check_clock(backup.created_at)?;
    match (database.is_some(), config.mysql.builtin) {
        (true, false) => {
            eprintln!("warning: the database in the backup is not restored, because mysql.builtin is not set");
        }
        (false, true) => eprintln!("warning: mysql.builtin is set, and this backup has no database"),
        _ => {}
    }
    if !args.approval.ask(backup, database.as_ref(), &config, None, out).await? {
        return Ok(());
    }
    if database.is_some() && config.mysql.builtin {
        args.source.load_database(&verified, &config).await?;
    }
    if let Some(text) = new_settings {
        first_config::replace(&args.config, &text)?;
    }
    let mut backup = verified.backup;
    let redo = lost_history::assume(&config, &mut backup.state, backup.created_at).await;
    let node = create_node(&config, &backup, reason)?;
    redo.print();
    saved_state::say_next(node, &config);
    Ok(())
}

/// Those of `hearth up`, as they would be read from `file`, and their text. They keep the former address if only this machine reached
/// it, and it is free: logins and bookmarks name it.
fn settings_for(backup: &Backup, file: &Path) -> anyhow::Result<(Config, String)> {
    let former = backup.state.membership.members.values().find_map(|node| node.address.parse::<SocketAddr>().ok());
    let text =
        up::first_settings(former.filter(|address| address.ip().is_loopback() && TcpListener::bind(address).is_ok()))?;
    let (_, config) = first_config::draft(file, &text)?;
    Ok((Config { file: file.to_owned(), ..config }, text))
}

async fn restore_database(args: &Restore, out: Out) -> Result<(), Failure> {
    let config = config_file::load(&args.config)?;
    let refused = |text: String| Err(Failure::Refused(text));
    if !config.mysql.builtin {
        let file = args.config.display();
        return refused(format!("{file} has no built-in database: for a server, see docs/operate/recovery.md"));
    }
    let identity = Identity::load(&config.node.data_dir).map_err(anyhow::Error::from)?;
    let verified = args.source.verify(config.backup.passphrase.get())?;
    let (name, cluster) = (args.source.name(), &verified.backup.state.membership.cluster_id);
    if verified.database.is_none() {
        return refused(format!("{name} has no database: use a backup of the time when the database was built in"));
    }
    if *cluster != identity.cluster_id {
        return refused(format!(
            "{name} is of cluster {cluster}, and this is {}: use another backup",
            identity.cluster_id
        ));
    }
    let data_dir = config.node.data_dir.display();
    let Some(_lock) = serve::lock_identity(&config.node.data_dir).with_context(|| data_dir.to_string())? else {
        return refused(format!("the node of {data_dir} is running: stop it first"));
    };
    saved_state::show(&verified.backup, verified.database.as_ref(), out)?;
    let effect = "be set aside for the one in the backup; the node then puts back newer readings and billing data";
    if args.approval.confirm("the built-in database", effect)? {
        args.source.load_database(&verified, &config).await?;
        eprintln!("next: start the node. `hearth status` says when it has replayed its spool");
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
        coded!(act::BackupRestored { time: format!("{} UTC", utc_time(backup.created_at.0)) }),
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
