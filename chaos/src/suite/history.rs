//! The history of a run: the faults, what the clients asked and were told, what was observed, and the tables at the end.
//! With the simulator's ledger it is all that the checkers see. Times are Unix ms by the machine's clock.

use std::cell::RefCell;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;

use anyhow::{Context, Result};
use serde::{Deserialize, Serialize};

use super::fault::Fault;
use crate::clock::Stamp;
use crate::judge::database::{Row, Tables};
use crate::radio::Record;

pub type Ms = i64;

pub const DAY: Ms = 86_400_000;
/// A fault lasts at most a minute, so no node is held up for longer than this.
pub const LONGEST_PAUSE: Ms = 90_000;
/// From the answer to a command's submission until it has ended and is in the database.
pub const COMMAND_LIFE: Ms = 20_000;
/// Of each day that is archived.
pub const READINGS_A_DAY: u32 = 10;
/// The register that is a user. Its area is `station=vVALUE`, which the audit log shows.
pub const USER_REGISTER: &str = "user";

pub fn now() -> Ms {
    Stamp::now().wall / 1_000
}

/// Both ends belong to it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    pub from: Ms,
    pub to: Ms,
}

impl Span {
    pub const fn new(from: Ms, to: Ms) -> Self {
        Self { from, to }
    }

    pub const fn at(moment: Ms) -> Self {
        Self::new(moment, moment)
    }

    pub fn since(from: Ms) -> Self {
        Self::new(from, now())
    }

    pub const fn meets(self, other: Self) -> bool {
        self.from <= other.to && other.from <= self.to
    }

    pub const fn has(self, moment: Ms) -> bool {
        self.meets(Self::at(moment))
    }

    #[must_use]
    pub const fn widened(self, before: Ms, after: Ms) -> Self {
        Self::new(self.from.saturating_sub(before), self.to.saturating_add(after))
    }
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct History {
    /// From the first fault's episode until the meters fell silent.
    pub span: Span,
    /// The names of the nodes, by their IP addresses.
    pub nodes: BTreeMap<String, String>,
    #[serde(default)]
    pub has_mixed_versions: bool,
    /// With mixed versions: when the feature level was seen to have risen.
    pub upgraded_at: Option<Ms>,
    pub episodes: Vec<PlayedEpisode>,
    pub faults: Vec<Injected>,
    /// Faults of the schedule that this machine cannot inject, with what they need.
    pub not_injected: BTreeMap<Fault, String>,
    /// The machine did not let the suite itself run.
    pub stalls: Vec<Span>,
    /// Processes of nodes that ended by themselves.
    pub exits: Vec<Exit>,
    /// What the suite waited for in vain at the end.
    pub unfinished: Vec<String>,

    pub statuses: Vec<ClusterStatus>,
    pub states: Vec<NodeState>,
    pub registers: Vec<RegisterCall>,
    pub commands: Vec<CommandCall>,
    pub imports: Vec<Import>,
    pub token_uses: Vec<TokenUse>,
    pub bills: Bills,
    #[serde(default)]
    pub residents: Residents,
    #[serde(default)]
    pub archive: Archive,
    #[serde(default)]
    pub radio: Record,
    /// Receipts that count a telegram as neither stored nor skipped, and when it was posted.
    #[serde(default)]
    pub not_taken: Vec<(Ms, String)>,
    /// When a node whose spool was not carried over was removed with `--accept-loss`, and which.
    #[serde(default)]
    pub accepted_losses: Vec<(Ms, String)>,
    /// The records that the status has reported as lost after each episode that damaged a spool.
    #[serde(default)]
    pub spool_losses: BTreeMap<usize, u64>,

    /// What the nodes have offered to their spools.
    pub spooled: Vec<SpoolEntry>,
    pub tables: Tables,
    /// The slots that ended by then are closed.
    pub horizon: Ms,
    /// When each missed slot of a radio meter was closed, by meter and slot.
    #[serde(default)]
    pub closed: BTreeMap<String, BTreeMap<Ms, Ms>>,
    /// The table `meter`: id and name.
    pub meter_rows: Vec<(u64, String)>,
    /// The table `command`: id and idempotency key.
    pub command_rows: Vec<(u64, String)>,
    /// The table `audit`: what was done.
    pub audit_rows: Vec<String>,
    /// What `hearth database verify` has found after the last fault.
    #[serde(default)]
    pub derived: Vec<ComparedTables>,
    #[serde(default)]
    pub feed: Feed,
    /// The alarms of rules that are open at the end; `None` if they could not be listed.
    #[serde(default)]
    pub rule_alarms: Option<Vec<RuleAlarm>>,
    #[serde(default)]
    pub profiles: Profiles,
}

/// The meter whose profile changes. Each version multiplies its energy by another scale.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Profiles {
    /// By scale, from the call that added it to the answer. One without an answer may take effect at any later time.
    pub changes: BTreeMap<u32, Span>,
    /// By when they were heard.
    pub telegrams: BTreeMap<Ms, ScaledTelegram>,
    /// The meter's rows at the end.
    pub rows: Vec<Row>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ScaledTelegram {
    pub node: String,
    pub watt_hours: u32,
    /// The scale that was in force by a linearizable read on that node, just before; `None` if the node could not tell.
    pub scale: Option<u32>,
    /// From that read to the receipt. Without a receipt it has no end.
    pub span: Span,
}

/// A record that a node has offered to its spool.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct SpoolEntry {
    pub node: String,
    /// When it was made, by cluster time.
    pub at: Ms,
    /// Whether the spool had synced it. Otherwise the node ended first, and it may be stored or not.
    pub is_accepted: bool,
    pub origin: Origin,
    /// The row that it has to become. That of a missed slot has no values.
    pub row: Row,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub enum Origin {
    Polled,
    Pushed,
    Missed,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct RuleAlarm {
    pub rule: String,
    /// Such as `meter mbus-tcp-m001` or `building 1`.
    pub subject: String,
    pub since: Ms,
    pub opened_at: Ms,
    /// Whether the webhook has accepted the event that it opened.
    pub is_notified: bool,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Feed {
    /// The table `reading` at the end.
    pub stored: Vec<FeedRow>,
    /// By who has received it.
    pub received: BTreeMap<String, Received>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Received {
    /// In the order of their arrival.
    pub rows: Vec<FeedRow>,
    pub gaps: Vec<FeedGap>,
    /// An outlet's cursor is in the replicated state, and goes back with that.
    pub is_outlet: bool,
    /// Why it has not caught up after the last fault.
    pub error_at_end: Option<String>,
}

/// The notice of a restore.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct FeedGap {
    pub at: Ms,
    /// So many rows had arrived before it.
    pub rows_before: usize,
    /// The first slot whose readings are to be replaced by an export.
    pub from: u64,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct FeedRow {
    pub meter_id: u64,
    pub slot: u64,
    pub kind: String,
    pub read_at: u64,
    pub energy_joule: Option<i64>,
    pub quality: Option<u32>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ComparedTables {
    pub tables: Vec<String>,
    pub entries: usize,
    pub wrong: usize,
    /// Entries that differ from their source, and wait for the leader to rebuild them.
    #[serde(default)]
    pub outdated: usize,
}

/// Days are counted from 1970.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Archive {
    /// When each was first seen in the list of files.
    pub days: BTreeMap<Ms, Ms>,
    /// Those that succeeded.
    pub exports: Vec<ArchiveExport>,
    /// Why none succeeded after the last fault.
    pub error_at_end: Option<String>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct ArchiveExport {
    pub span: Span,
    /// By day.
    pub rows: BTreeMap<Ms, u32>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct PlayedEpisode {
    /// Until its last fault had ended.
    pub span: Span,
    /// When every meter had been read and stored again; `None` if that did not happen within the limit.
    pub healed: Option<Ms>,
    /// What was still wrong then.
    pub remaining: String,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Injected {
    /// Its place in `episodes`.
    pub episode: usize,
    pub fault: Fault,
    /// The node or the line; empty if it strikes neither.
    pub target: String,
    pub amount: Option<i64>,
    pub span: Span,
    /// When its backup, dump or replica was begun. That has all that was answered before.
    pub copied_at: Option<Ms>,
    /// When the nodes were killed for each restore or recovery.
    pub reversions: Vec<Ms>,
    /// Why it could not be carried to its end.
    pub error: Option<String>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct Exit {
    pub at: Ms,
    pub node: String,
    /// Its exit status, and the end of its log.
    pub text: String,
}

/// An answer to `Cluster.Status`.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct ClusterStatus {
    /// When it was asked for.
    pub at: Ms,
    /// Empty if there is none.
    pub leader: String,
    #[serde(default)]
    pub feature_level: u32,
    pub members: Vec<Member>,
    /// The codes of problems and of the causes of silence, each with the node or line that it names.
    pub problems: Vec<(String, String)>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Member {
    pub name: String,
    pub is_alive: bool,
    pub is_voter: bool,
    pub lines: u32,
    /// Records in its spool, and the time of the oldest.
    pub spooled: u64,
    pub oldest_spooled: Ms,
    /// The version of its program, and the highest feature level that this accepts. Empty and 0 until it has reported.
    #[serde(default)]
    pub version: String,
    #[serde(default)]
    pub feature_level: u32,
}

/// What a node says of itself.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct NodeState {
    pub at: Ms,
    pub node: String,
    pub term: u64,
    pub is_leader: bool,
    pub applied: u64,
    pub digest: String,
}

/// A read or a write of one value in the replicated state. No value is written twice.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct RegisterCall {
    pub register: String,
    pub node: String,
    pub is_write: bool,
    /// 0 before the first write.
    pub value: u32,
    pub called: Ms,
    /// `None`: the write failed, so it may take effect at any time, or never. Reads that failed are not recorded.
    pub returned: Option<Ms>,
}

/// A command, submitted with one idempotency key until it was answered, and sometimes once more.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct CommandCall {
    pub key: String,
    pub meter: String,
    pub action: String,
    /// From the first submission to the last answer.
    pub span: Span,
    /// Of each answer.
    pub ids: Vec<u64>,
    /// The number of other commands that were submitted with it, under the same key.
    #[serde(default)]
    pub others_in_batch: usize,
    /// Whether the last answer was `NOT_FOUND`, as it is for a key whose command a rollback has lost.
    #[serde(default)]
    pub is_not_found: bool,
    /// What the cluster says of it at the end; `None` if it knows no command of this id and key.
    pub end: Option<CommandEnd>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct CommandEnd {
    pub state: String,
    pub detail: String,
    pub deadline: Ms,
    /// When it changed last.
    pub at: Ms,
    /// When it was started, and under which epoch.
    pub starts: Vec<(Ms, u64)>,
}

/// A meter was imported, or imported again with another schedule.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Import {
    pub meter: String,
    /// From the first attempt to the answer.
    pub span: Span,
    pub interval_s: u32,
    /// An attempt got no answer, and so may take effect later.
    pub was_retried: bool,
    /// As the cluster told it afterwards.
    pub id: Option<u64>,
}

/// A token, or the link to a resident's page, was shown to a node after its revocation had been answered.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct TokenUse {
    pub revoked: Ms,
    pub at: Ms,
    pub node: String,
    pub is_accepted: bool,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Residents {
    pub link_uses: Vec<TokenUse>,
    /// When a revocation of each account's links was last answered.
    pub revocations: BTreeMap<String, Ms>,
    /// When the erasure of each account was first answered.
    pub erasures: BTreeMap<String, Ms>,
    /// The accounts that have a name at the end.
    pub named_at_end: Option<BTreeSet<String>>,
}

#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Bills {
    /// What the register of each home really showed at past midnights, J. Hearth has imported these.
    pub midnights: BTreeMap<String, BTreeMap<Ms, i64>>,
    /// The number of each new draft, and when that was told.
    #[serde(default)]
    pub drafted: Vec<(u64, Ms)>,
    /// Each run as it was first seen issued, and all issued runs at the end.
    pub issued: Vec<BillingRun>,
    /// When that was, by the run's number.
    pub seen_at: BTreeMap<u64, Ms>,
    pub issued_at_end: Option<Vec<BillingRun>>,
    /// The bill of the run's own days, taken the morning after.
    pub of_the_run: Vec<BillAmount>,
}

impl Bills {
    /// Notes a run that has just been seen issued.
    pub fn note_issued(&mut self, run: BillingRun) {
        self.seen_at.insert(run.id, now());
        self.issued.push(run);
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BillingRun {
    pub id: u64,
    pub issued_at: Ms,
    /// From midnight to midnight.
    pub period: Span,
    pub amounts: Vec<BillAmount>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct BillAmount {
    pub meter: String,
    /// `energy` or `volume`.
    pub counter: String,
    /// From midnight to midnight. A run leaves out the days that an earlier one has billed.
    pub days: Span,
    /// J or mL.
    pub used: Option<i64>,
    pub status: String,
}

impl History {
    pub fn load(path: &Path) -> Result<Self> {
        let read = || anyhow::Ok(serde_json::from_slice(&std::fs::read(path)?)?);
        read().with_context(|| format!("history {}", path.display()))
    }

    pub fn save(&self, path: &Path) -> Result<()> {
        std::fs::write(path, serde_json::to_vec(self)?).with_context(|| format!("history {}", path.display()))
    }

    /// The faults that were active at some time of `span`, or whose episode had not healed by then.
    pub fn influences(&self, span: Span) -> impl Iterator<Item = &Injected> {
        self.faults.iter().filter(move |fault| {
            let healed = self.episodes.get(fault.episode).and_then(|episode| episode.healed);
            span.meets(Span::new(fault.span.from, healed.unwrap_or(Ms::MAX)))
        })
    }

    /// Returns the time from which the cluster had the feature level of this build.
    pub fn at_newest_level_since(&self) -> Ms {
        if self.has_mixed_versions { self.upgraded_at.unwrap_or(Ms::MAX) } else { Ms::MIN }
    }

    /// The readings that a spool has synced.
    pub fn accepted_readings(&self) -> impl Iterator<Item = &SpoolEntry> {
        self.spooled.iter().filter(|entry| entry.is_accepted && entry.origin != Origin::Missed)
    }

    /// The database had all older records when this episode began: the one before has healed.
    pub fn unconfirmed_since(&self, episode: usize) -> Ms {
        episode.checked_sub(1).and_then(|before| self.episodes.get(before)).map_or(0, |before| before.span.to)
    }

    /// The moments at which the replicated state was taken back.
    pub fn reversions(&self) -> impl Iterator<Item = Ms> {
        self.faults.iter().flat_map(|fault| fault.reversions.iter().copied())
    }
}

/// Collects the history. Everything that writes to it runs on one thread.
#[derive(Debug, Default)]
pub struct Recorder(RefCell<History>);

impl Recorder {
    pub fn with<T>(&self, change: impl FnOnce(&mut History) -> T) -> T {
        change(&mut self.0.borrow_mut())
    }

    pub fn finish(&self) -> History {
        self.0.take()
    }
}
