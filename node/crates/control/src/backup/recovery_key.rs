//! The passphrase that hearth makes for a cluster's backups, and its copies on the machines of the nodes.
//!
//! The key is random, and part of the replicated state from feature level 9 on. Until a cluster reaches that level, its nodes derive a
//! provisional key from that of the certificate authority, which they all have. That one must not last: unencrypted backups of earlier
//! releases disclose it.

use std::io;
use std::path::{Path, PathBuf};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use base::config::Config;
use cluster::{Applied, Cluster};
use plant_state::access::Secret;
use plant_state::level::FeatureLevel;
use plant_state::recovery_key::RecoveryKeyChange;
use plant_state::{Entry, State};
use security::tls::credentials::write_secret;
use sha2::{Digest as _, Sha256};

const PREFIX: &str = "HEARTH";
/// Crockford's base 32, which has no letters that look like digits.
const DIGITS: &[u8; 32] = b"0123456789ABCDEFGHJKMNPQRSTVWXYZ";
const KEY_DIGITS: usize = 32;
const GROUP_DIGITS: usize = 4;
/// In the data directory. It has every key that the node has used, one a line, the newest first.
const FILE: &str = "recovery-key";
const RETRY_AFTER: Duration = Duration::from_millis(250);

/// What encrypts the backups of a node.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Key {
    pub secret: Secret,
    /// The cluster gets another one when it reaches feature level 9.
    pub is_provisional: bool,
}

/// Returns the configured passphrase, or else the cluster's key. `None`: the key is being made.
pub fn current(config: &Config, state: &State) -> Option<Key> {
    match config.backup.passphrase.get() {
        Some(passphrase) => Some(Key { secret: Secret(passphrase.to_owned()), is_provisional: false }),
        None => of_cluster(config, state),
    }
}

fn of_cluster(config: &Config, state: &State) -> Option<Key> {
    if let Some(stored) = &state.recovery_key {
        return Some(Key { secret: stored.key.clone(), is_provisional: false });
    }
    let is_alone = state.membership.members.len() == 1;
    let reachable_level = if is_alone { state.level.max(config.feature_level()) } else { state.level };
    let authority = state.access.authorities.first().filter(|_| reachable_level < FeatureLevel::V9)?;
    let derived = Sha256::new_with_prefix("hearth recovery key").chain_update(&authority.key.0).finalize();
    Some(Key { secret: Secret(of_bytes(derived.into())), is_provisional: true })
}

/// Takes five bits of each byte.
fn of_bytes(bytes: [u8; KEY_DIGITS]) -> String {
    let digits: Vec<u8> =
        bytes.iter().filter_map(|byte| DIGITS.get(usize::from(*byte) % DIGITS.len())).copied().collect();
    grouped(&digits)
}

fn grouped(digits: &[u8]) -> String {
    let groups: Vec<_> = digits.chunks(GROUP_DIGITS).map(String::from_utf8_lossy).collect();
    format!("{PREFIX}-{}", groups.join("-"))
}

/// Returns the key that a person means by `text`, whatever its case, its spaces, and letters in place of 0 and 1.
pub fn parse(text: &str) -> Option<String> {
    let typed: String = text.chars().filter(|c| c.is_alphanumeric()).collect::<String>().to_uppercase();
    let digits = typed.strip_prefix(PREFIX)?.replace('O', "0").replace(['I', 'L'], "1").into_bytes();
    (digits.len() == KEY_DIGITS && digits.iter().all(|digit| DIGITS.contains(digit))).then(|| grouped(&digits))
}

pub(super) fn is_key(passphrase: &str) -> bool {
    parse(passphrase).is_some_and(|key| key == passphrase)
}

/// Returns the passphrases that `text` may stand for: the keys on its lines, and itself.
pub fn passphrases_in(text: &str) -> Vec<String> {
    let mut all: Vec<String> = text.lines().filter_map(parse).collect();
    all.extend((!is_key(text)).then(|| text.to_owned()));
    all
}

/// The key file in `data_dir`, and the one beside it, which outlasts the directory.
fn files(data_dir: &Path) -> [PathBuf; 2] {
    [data_dir.join(FILE), data_dir.components().as_path().with_added_extension(FILE)]
}

fn keys_in(file: &Path) -> Vec<String> {
    base::encoding::read_file(file).unwrap_or_default().lines().filter_map(parse).collect()
}

/// Returns the keys that a node with this data directory has used, the newest first.
pub fn kept(data_dir: &Path) -> Vec<String> {
    let [mut keys, beside] = files(data_dir).map(|file| keys_in(&file));
    let others: Vec<String> = beside.into_iter().filter(|key| !keys.contains(key)).collect();
    keys.extend(others);
    keys
}

/// Returns what this machine has to open `backup` with: the passphrases of the node of `config`, and those of a data directory that the
/// file lies in.
pub fn on_this_machine(config: Option<&Config>, backup: &Path) -> Vec<String> {
    let backup = backup.canonicalize().unwrap_or_default();
    let data_dirs = config.map(|config| config.node.data_dir.as_path()).into_iter().chain(backup.ancestors().skip(1));
    let configured = config.and_then(|config| config.backup.passphrase.get()).map(str::to_owned);
    configured.into_iter().chain(data_dirs.flat_map(kept)).collect()
}

/// Adds the cluster's key to the files of this machine.
pub fn keep(config: &Config, state: &State) -> io::Result<()> {
    static WRITING: Mutex<()> = Mutex::new(());
    let Some(key) = of_cluster(config, state) else { return Ok(()) };
    let _turn = WRITING.lock().unwrap_or_else(PoisonError::into_inner);
    let [inside, beside] = files(&config.node.data_dir);
    // In a container, the data directory may be all that the node can write.
    if let Err(error) = put_first(&beside, &key.secret.0) {
        tracing::debug!(%error, file = %beside.display(), "the recovery key is kept only in the data directory");
    }
    put_first(&inside, &key.secret.0)
}

fn put_first(file: &Path, key: &str) -> io::Result<()> {
    let mut keys = keys_in(file);
    if keys.first().is_some_and(|first| first == key) {
        return Ok(());
    }
    keys.retain(|other| other != key);
    keys.insert(0, key.to_owned());
    write_secret(file, &(keys.join("\n") + "\n"))
}

/// Makes the cluster's key as soon as the state can hold it, and keeps it on this machine. Runs until the consensus ends.
pub async fn run(cluster: Cluster, config: Arc<Config>) {
    let mut applied = cluster.applied();
    let mut last_kept = None;
    loop {
        let has_work =
            |applied: &Applied| lacks_key(&applied.state) || of_cluster(&config, &applied.state) != last_kept;
        if applied.wait_for(has_work).await.is_err() {
            return;
        }
        let state = match state_with_key(&cluster).await {
            Ok(state) => state,
            Err(error) => {
                tracing::debug!(%error, "the recovery key is not known yet: retrying");
                tokio::time::sleep(RETRY_AFTER).await;
                continue;
            }
        };
        if let Err(error) = keep(&config, &state) {
            tracing::warn!(%error, "the recovery key is not kept on this machine: a restore will ask for it");
        }
        last_kept = of_cluster(&config, &state);
    }
}

fn lacks_key(state: &State) -> bool {
    state.level >= FeatureLevel::V9 && state.recovery_key.is_none()
}

/// Returns the newest state, with a key if it can hold one. A node that replays its log passes through older states.
async fn state_with_key(cluster: &Cluster) -> anyhow::Result<Arc<State>> {
    if lacks_key(&cluster.read().await?.state) {
        let mut bytes = [0; KEY_DIGITS];
        getrandom::fill(&mut bytes).map_err(|error| anyhow::anyhow!("the system gives no random numbers: {error}"))?;
        let change = RecoveryKeyChange::Create(Secret(of_bytes(bytes)));
        cluster.propose(Entry::ChangeRecoveryKey { change }).await?;
    }
    Ok(cluster.read().await?.state)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    #[test]
    fn a_machine_keeps_its_former_keys_and_one_copy_outlasts_the_data_directory() {
        let dir = tempfile::tempdir().expect("a folder");
        let data_dir = dir.path().join("node.1/");
        std::fs::create_dir(&data_dir).expect("a folder");
        let [first, second] = [1, 2].map(|byte| of_bytes([byte; KEY_DIGITS]));
        for key in [&first, &second, &second] {
            files(&data_dir).iter().for_each(|file| put_first(file, key).expect("written"));
        }
        std::fs::remove_dir_all(&data_dir).expect("removed");
        assert_eq!(kept(&data_dir), [second, first]);
        assert!(dir.path().join("node.1.recovery-key").exists());
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]
        #[test]
        fn a_key_is_recognised_as_a_person_copies_it_and_not_with_a_digit_missing(bytes: [u8; KEY_DIGITS], noise: String) {
            let key = of_bytes(bytes);
            let copied = format!(" {}\r\n", key.replace('-', " ").replace('0', "O").replace('1', "l").to_lowercase());
            prop_assert!(is_key(&key) && !is_key(&copied));
            prop_assert_eq!(parse(&copied), Some(key.clone()));
            prop_assert_eq!(parse(key.split_at(key.len() - 1).0), None);
            prop_assert_eq!(passphrases_in(&noise), [noise]);
        }
    }
}
