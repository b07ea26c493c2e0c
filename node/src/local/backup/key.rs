//! `hearth backup key`, and how the other commands come by the key of a file.

use std::cell::OnceCell;
use std::fs::File;
use std::io::{self, Write as _};
use std::os::unix::fs::OpenOptionsExt as _;
use std::path::{Path, PathBuf};

use anyhow::Context as _;
use api_messages::admin::backups_client::BackupsClient;
use api_messages::admin::{ConfirmRecoveryKeyRequest, RevealRecoveryKeyRequest};
use base::config::Config;
use client::failure::Failure;
use client::output::Out;
use client::session::Session;
use client::{Global, secret, with_session};
use control::backup::encryption;
use control::backup::file::BackupError;
use control::backup::recovery_key;
use serde_json::json;

#[derive(Debug, clap::Subcommand)]
pub enum Command {
    /// Write the recovery key to a new file, to be kept away from the nodes and the backups
    Save {
        /// The file; - is standard output
        file: PathBuf,
    },
    /// Confirm that a copy of the recovery key is kept elsewhere; asks for the key, as that copy has it
    Confirm(KeyFile),
}

#[derive(Debug, clap::Args)]
pub struct KeyFile {
    /// File with the recovery key, or with a passphrase of your own; - is standard input
    #[arg(long, visible_alias = "key-file", value_name = "FILE")]
    passphrase_file: Option<PathBuf>,
    /// A person is asked once, and standard input can be read once.
    #[arg(skip)]
    text: OnceCell<String>,
    /// The key of the cluster that the user is logged in to.
    #[arg(skip)]
    borrowed: OnceCell<String>,
}

impl KeyFile {
    /// Returns the text of the file, or asks for it.
    fn read(&self) -> Result<&str, Failure> {
        if let Some(text) = self.text.get() {
            return Ok(text);
        }
        let file = self.passphrase_file.as_deref();
        let text =
            secret::read("the recovery key", "--key-file or --passphrase-file", file, "recovery key or passphrase: ")?;
        if text.trim().is_empty() {
            return Err(Failure::Usage("the passphrase is empty: give the recovery key or a passphrase".to_owned()));
        }
        Ok(self.text.get_or_init(|| text))
    }

    /// Returns the passphrase for a new file, if the option names one.
    pub fn for_writing(&self) -> Result<Option<String>, Failure> {
        let text = self.passphrase_file.as_ref().map(|_| self.read()).transpose()?;
        Ok(text.and_then(|text| recovery_key::passphrases_in(text).into_iter().next()))
    }

    /// Returns the passphrases to try before the option's file is read, or a person is asked.
    fn at_hand(&self, path: &Path, config: Option<&Config>) -> Vec<String> {
        if self.passphrase_file.is_some() {
            return Vec::new();
        }
        recovery_key::on_this_machine(config, path).into_iter().chain(self.borrowed.get().cloned()).collect()
    }

    pub(super) fn borrow_if_needed(&self, path: &Path, config: Option<&Config>, global: &Global) {
        let is_locked = || matches!(encryption::open(path, &self.at_hand(path, config)), Err(BackupError::Passphrase));
        if self.passphrase_file.is_none() && is_locked() {
            // Without a cluster, or the right to its key, a person is asked.
            let _ = with_session(global, async |session| fetch(session).await.map(|key| drop(self.borrowed.set(key))));
        }
    }

    /// Finds the passphrase of `path`.
    pub fn unlock(&self, path: &Path, config: Option<&Config>) -> Result<Unlocked, Failure> {
        let opened = match encryption::open(path, &self.at_hand(path, config)) {
            Err(BackupError::Passphrase) => encryption::open(path, &recovery_key::passphrases_in(self.read()?)),
            opened => opened,
        };
        let passphrase = opened.with_context(|| path.display().to_string())?.passphrase;
        Ok(Unlocked { path: path.to_owned(), passphrase })
    }
}

/// A file whose passphrase is known, or that has none.
pub struct Unlocked {
    pub path: PathBuf,
    passphrase: Option<String>,
}

impl Unlocked {
    /// Returns its plain bytes, from the first.
    pub fn open(&self) -> anyhow::Result<Box<dyn io::Read + Send>> {
        let opened = encryption::open(&self.path, self.passphrase.as_slice());
        Ok(opened.with_context(|| self.path.display().to_string())?.plain)
    }
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    match command {
        Command::Save { file } if file == Path::new("-") => {
            let key = fetch(session).await?;
            out.show(|| json!({ "recovery_key": key }), || key.clone())
        }
        Command::Save { file } => {
            let key = fetch(session).await?;
            save(&file, &key).with_context(|| format!("{} cannot be created", file.display()))?;
            eprintln!("keep it away from the nodes and the backups, and then run `hearth backup key confirm`");
            out.show(|| json!({ "file": file }), || format!("the recovery key is written to {}", file.display()))
        }
        Command::Confirm(copy) => {
            let request = ConfirmRecoveryKeyRequest { recovery_key: copy.read()?.to_owned() };
            BackupsClient::new(session.api_channel()).confirm_recovery_key(request).await.map_err(failure)?;
            out.show(|| json!({}), || "the copy is right, and the status no longer asks for one".to_owned())
        }
    }
}

/// Never replaces a file: it may have the only copy of another key.
fn save(path: &Path, key: &str) -> io::Result<()> {
    let mut file = File::options().write(true).create_new(true).mode(0o600).open(path)?;
    writeln!(file, "{key}")?;
    file.sync_all()
}

/// Asks the cluster for its recovery key.
pub async fn fetch(session: &Session) -> Result<String, Failure> {
    let reply = BackupsClient::new(session.api_channel()).reveal_recovery_key(RevealRecoveryKeyRequest {}).await;
    let reply = reply.map_err(failure)?.into_inner();
    if reply.is_provisional {
        eprintln!("the recovery key changes when the upgrade is complete: keep this one for the files that have it");
    }
    Ok(reply.recovery_key)
}

pub(super) fn failure(status: tonic::Status) -> Failure {
    match status.code() {
        tonic::Code::Unimplemented => {
            Failure::Refused("this node runs an earlier release: name an upgraded node with --at".to_owned())
        }
        _ => Failure::of_read(status),
    }
}
