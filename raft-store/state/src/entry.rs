//! The entries of the replicated log, and the replies to them.

use std::fmt;

use message_codes::Message;
use message_codes::coded;
use metering_model::meter::{CommandId, Epoch, LineId, MeterId, NodeId};
use metering_model::place::Rename;

use super::UnixMillis;
use super::access::AccessChange;
use super::alarm_rules::AlarmRule;
use super::alarms::AlarmChange;
use super::assignment::{Move, Revocation};
use super::batch::NewBatch;
use super::command::{Outcome, Request};
use super::database::DatabaseChange;
use super::expected::Expected;
use super::fleet::FleetChange;
use super::inventory::InventoryChange;
use super::level::FeatureLevel;
use super::membership::NewNode;
use super::outlets::OutletChange;
use super::plant::calendar::Calendar;
use super::plant::{Policy, Selector};
use super::profiles::ProfileChange;
use super::radio::RadioChange;
use super::record::{Act, RecordedAct};
use super::recovery::RecoveryChange;
use super::recovery_key::RecoveryKeyChange;
use super::registry::{LineSpec, LineUpdate, MeterSpec, MeterUpdate, RowFault};
use super::servers::ServerChange;
use super::settings::SettingsChange;
use super::valve_rules::Demands;

/// A change, as proposed. Durable and replicated: see the codec for its bytes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Entry {
    /// The first entry of every cluster: its name and its first node.
    CreateCluster {
        /// When it was proposed.
        at: UnixMillis,
        /// A random id that no other cluster has.
        cluster_id: String,
        /// The cluster's name for people.
        cluster_name: String,
        /// The first node; it gets id 1.
        first: NewNode,
    },
    /// Gives a new node its id. The same `key` gives the same id.
    AddNode {
        /// When it was proposed.
        at: UnixMillis,
        /// The node.
        newcomer: NewNode,
        /// Idempotency key of the join.
        key: String,
    },
    /// A node is reached at another address from now on.
    SetNodeAddress {
        /// The node.
        node: NodeId,
        /// Its address, `host:port`.
        address: String,
    },
    /// A node is to hold no lines (true), or may again (false).
    SetDraining {
        /// The node.
        node: NodeId,
        /// Whether it drains.
        draining: bool,
    },
    /// Forgets a node; it must hold no line.
    RemoveNode {
        /// The node.
        node: NodeId,
    },
    /// Creates or updates lines: all rows or none.
    ImportLines {
        /// When it was proposed.
        at: UnixMillis,
        /// The rows.
        lines: Vec<LineSpec>,
    },
    /// Creates or updates meters: all rows or none. What is due changes at `at`.
    ImportMeters {
        /// When it was proposed.
        at: UnixMillis,
        /// The rows.
        meters: Vec<MeterSpec>,
    },
    /// Forgets a line; it must have no meters, no owner and no open command.
    RemoveLine {
        /// The line's name.
        name: String,
    },
    /// Forgets a meter.
    RemoveMeter {
        /// When it was proposed.
        at: UnixMillis,
        /// The meter's name.
        name: String,
    },
    /// Stops or starts a meter's schedule.
    SetMeterEnabled {
        /// When it was proposed.
        at: UnixMillis,
        /// The meter's name.
        name: String,
        /// Whether it is read.
        enabled: bool,
    },
    /// The plant's zone and seasons.
    SetCalendar {
        /// When it was proposed.
        at: UnixMillis,
        /// From now on.
        calendar: Calendar,
    },
    /// A schedule for all meters of a selector; one of the same name is replaced.
    SetPolicy {
        /// When it was proposed.
        at: UnixMillis,
        /// The schedule and for whom.
        policy: Policy,
    },
    /// Its meters follow the next policy, their line, or the default.
    RemovePolicy {
        /// When it was proposed.
        at: UnixMillis,
        /// The policy's name.
        name: String,
    },
    /// The ledger has the ended duties up to and including this one: the state forgets them.
    ForgetEndedDuties {
        /// The last one.
        upto: u64,
    },
    /// Gives lines without an owner, or of a dead owner, to nodes. Decided in `term`; refused in any other.
    AssignLines {
        /// When it was proposed.
        at: UnixMillis,
        /// The term in which the leader decided this.
        term: u64,
        /// The moves, of one cause.
        moves: Vec<Move>,
        /// Why, for people.
        cause: String,
    },
    /// Asks owners to let go of lines, so that they can be moved without waiting.
    RevokeLines {
        /// When it was proposed.
        at: UnixMillis,
        /// The lines and where they shall go.
        lines: Vec<Revocation>,
        /// Why, for people.
        cause: String,
    },
    /// The owner has finished its exchange and lets go.
    ReleaseLines {
        /// When it was proposed.
        at: UnixMillis,
        /// The owner.
        node: NodeId,
        /// Each line with the epoch that ends.
        lines: Vec<(LineId, Epoch)>,
    },
    /// A node reports which dial-in units were connected to it, and which are not any more. Its first report after a start replaces
    /// all it reported before.
    ReportUnits {
        /// When it was proposed.
        at: UnixMillis,
        /// The node.
        node: NodeId,
        /// A random number that each start of the node has anew.
        life: u64,
        /// The lines whose units are connected, with the number of the connection.
        came: Vec<(LineId, u64)>,
        /// The lines whose units are not any more, with the number of the connection that ended.
        gone: Vec<(LineId, u64)>,
    },
    /// Queues a command.
    SubmitCommand {
        /// When it was proposed.
        at: UnixMillis,
        /// What is asked.
        request: Request,
    },
    /// The owner is about to carry a command out.
    StartCommand {
        /// When it was proposed.
        at: UnixMillis,
        /// The command.
        command: CommandId,
        /// The owner.
        node: NodeId,
        /// Its ownership of the command's line.
        epoch: Epoch,
    },
    /// The owner tells what became of a command.
    FinishCommand {
        /// When it was proposed.
        at: UnixMillis,
        /// The command.
        command: CommandId,
        /// The ownership under which it ran.
        epoch: Epoch,
        /// What became of it.
        outcome: Outcome,
    },
    /// Somebody cancels a command; only while it is queued.
    CancelCommand {
        /// When it was proposed.
        at: UnixMillis,
        /// The command.
        command: CommandId,
    },
    /// Ends every open command whose deadline has passed at `at`.
    ExpireCommands {
        /// When it was proposed.
        at: UnixMillis,
    },
    /// The history table has these ended commands: the state forgets them, but keeps their idempotency keys for a while.
    ForgetCommands {
        /// When it was proposed; keys older than a day are forgotten, too.
        at: UnixMillis,
        /// The commands.
        commands: Vec<CommandId>,
    },
    /// Creates or changes lines: all rows or none. Refused if a line is not any more as its row found it.
    UpdateLines {
        /// When it was proposed.
        at: UnixMillis,
        /// The rows.
        lines: Vec<LineUpdate>,
    },
    /// Creates or changes meters: all rows or none. Refused if a meter is not any more as its row found it.
    UpdateMeters {
        /// When it was proposed.
        at: UnixMillis,
        /// The rows.
        meters: Vec<MeterUpdate>,
    },
    /// Queues the same command for one meter or many: all or none.
    SubmitBatch {
        /// When it was proposed.
        at: UnixMillis,
        /// What is asked of whom.
        batch: NewBatch,
    },
    /// Keeps the commands of a batch from starting (true), or lets them start again (false).
    PauseBatch {
        /// When it was proposed.
        at: UnixMillis,
        /// Its first command.
        batch: CommandId,
        /// Whether it is paused.
        paused: bool,
    },
    /// Ends the commands of a batch that have not started.
    CancelBatch {
        /// When it was proposed.
        at: UnixMillis,
        /// Its first command.
        batch: CommandId,
    },
    /// Changes who may use the cluster.
    ChangeAccess {
        /// When it was proposed.
        at: UnixMillis,
        /// The change.
        change: AccessChange,
    },
    /// Gives a new node its id, if its token is valid. The same `key` gives the same id.
    AdmitNode {
        /// When it was proposed.
        at: UnixMillis,
        /// The node.
        newcomer: NewNode,
        /// Idempotency key of the join.
        key: String,
        /// The number of its token.
        token: u64,
    },
    /// Carries out another entry, which a user wants, and records who that was. Never one of this kind.
    Recorded {
        /// When it was proposed.
        at: UnixMillis,
        /// Who, and what.
        act: Act,
        /// What is carried out.
        entry: Box<Entry>,
    },
    /// Queues the same command for one meter or many, and keeps it from starting until somebody resumes the batch.
    SubmitPausedBatch {
        /// When it was proposed.
        at: UnixMillis,
        /// What is asked of whom.
        batch: NewBatch,
    },
    /// Records acts that had no entry: refusals.
    RecordActs {
        /// The acts.
        acts: Vec<RecordedAct>,
    },
    /// Forgets recorded acts that are in the database.
    ForgetActs {
        /// All up to this number.
        upto: u64,
    },
    /// Changes alarms, silences, or how far channels are: all changes or none.
    ChangeAlarms {
        /// When it was proposed.
        at: UnixMillis,
        /// The term in which the leader decided this; refused in any other. `None`: a user did.
        term: Option<u64>,
        /// The changes.
        changes: Vec<AlarmChange>,
    },
    /// Changes the machines of the cloud, or the rules for them: all changes or none.
    ChangeFleet {
        /// When it was proposed.
        at: UnixMillis,
        /// The term in which the leader decided this; refused in any other. `None`: a user did.
        term: Option<u64>,
        /// The changes.
        changes: Vec<FleetChange>,
    },
    /// Raises the feature level.
    RaiseLevel {
        /// The new level.
        level: FeatureLevel,
        /// The nodes that have reported it; refused if there are others.
        nodes: Vec<NodeId>,
    },
    /// A step of comparing the state with the database.
    ChangeRecovery {
        /// When it was proposed.
        at: UnixMillis,
        /// The term in which the leader decided this; refused in any other.
        term: u64,
        /// The step.
        change: RecoveryChange,
    },
    /// Creates lines with the ids that they have in the database.
    AdoptLines {
        /// When it was proposed.
        at: UnixMillis,
        /// The lines, by rising id.
        lines: Vec<(LineId, LineSpec)>,
    },
    /// Creates meters with the ids that they have in the database.
    AdoptMeters {
        /// When it was proposed.
        at: UnixMillis,
        /// The meters, by rising id.
        meters: Vec<(MeterId, MeterSpec)>,
    },
    /// Changes what is known about the database.
    ChangeDatabase {
        /// When it was proposed.
        at: UnixMillis,
        /// The term in which the leader decided this; refused in any other. `None`: a user did.
        term: Option<u64>,
        /// The change.
        change: DatabaseChange,
    },
    /// Changes what is known about the servers of the fleet.
    ChangeServers {
        /// When it was proposed.
        at: UnixMillis,
        /// The term in which the leader decided this; refused in any other. `None`: a user did.
        term: Option<u64>,
        /// The change.
        change: ServerChange,
    },
    /// Sets what closing a valve needs.
    SetValveRules {
        /// The node whose configuration demands this. `None`: an administrator does.
        node: Option<NodeId>,
        /// In place of what the same source demanded before.
        demands: Demands,
    },
    /// Changes the inventory.
    ChangeInventory {
        /// The term of the leader that found this; `None`: any node may propose it.
        term: Option<u64>,
        /// The change.
        change: InventoryChange,
    },
    /// Changes what is needed to take pushed messages.
    ChangeRadio {
        /// The change.
        change: RadioChange,
    },
    /// Adds, changes or removes an outlet, or moves its cursor.
    ChangeOutlet {
        /// The outlet's name.
        name: String,
        /// The change.
        change: OutletChange,
    },
    /// Adds, replaces or removes an alarm rule.
    SetAlarmRule {
        /// The rule's name.
        name: String,
        /// `None` removes it.
        rule: Option<AlarmRule>,
    },
    /// Ends the queued commands of batches that are paused, and older than a command may become.
    ExpirePaused {
        /// When it was proposed.
        at: UnixMillis,
        /// Batches that were submitted before this moment are too old.
        asked_before: UnixMillis,
    },
    /// Like [`Self::SetCalendar`], with a zone that a person has named.
    ChooseCalendar {
        /// When it was proposed.
        at: UnixMillis,
        /// From now on.
        calendar: Calendar,
    },
    /// Creates or confirms the recovery key.
    ChangeRecoveryKey {
        /// The change.
        change: RecoveryKeyChange,
    },
    /// Carries out `entry` unless the object that it writes has changed since its proposer read it.
    IfUnchanged {
        /// The object as it was read.
        expected: Expected,
        /// The change.
        entry: Box<Self>,
    },
    /// Renames a place. The reply counts its meters.
    RenamePlace {
        /// When.
        at: UnixMillis,
        /// The old and the new path.
        rename: Box<Rename>,
        /// The selectors that are worded anew, each with its new wording.
        selectors: Vec<(Selector, Selector)>,
        /// The journal's entry for the same rename in the database; `None` without a database.
        journal: Option<InventoryChange>,
    },
    /// Adds or removes a meter profile, or takes over the folder of a node.
    ChangeProfiles {
        /// When.
        at: UnixMillis,
        /// The change.
        change: ProfileChange,
    },
    /// Replaces the settings of the cluster.
    ChangeSettings {
        /// The change.
        change: SettingsChange,
    },
}

/// What became of an entry.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Reply {
    /// Carried out; nothing more to say.
    Done,
    /// A node was added, and got this id.
    NodeAdded(NodeId),
    /// An import was carried out.
    Imported {
        /// Rows that made something new.
        created: u32,
        /// Rows that changed something.
        updated: u32,
        /// Rows that found things as they said.
        unchanged: u32,
    },
    /// An import was refused as a whole, and why; nothing was applied.
    Rows(Vec<RowFault>),
    /// A command was queued (or had been, by the same key).
    Queued(CommandId),
    /// How many of the parts of the entry were carried out; the others were out of date.
    Applied(u32),
    /// Not carried out, and why: a fragment naming the thing and its value.
    Refused(Refused),
}

/// Why an entry was not carried out.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Refused {
    /// Something named does not exist.
    Missing {
        /// The noun.
        thing: String,
        /// Its name.
        value: String,
    },
    /// Something is in the way.
    Conflict(Message),
    /// Decided under an ownership or term that has ended.
    Stale(String),
}

impl Refused {
    /// `thing` called `value` does not exist.
    pub fn missing(thing: &str, value: impl fmt::Display) -> Self {
        Self::Missing { thing: thing.to_owned(), value: value.to_string() }
    }

    /// With its code.
    pub fn message(&self) -> Message {
        match self {
            Self::Missing { thing, value } => coded!(error::NotFound { kind: thing, name: value }),
            Self::Conflict(message) => message.clone(),
            Self::Stale(what) => coded!(error::OutOfDate { what }),
        }
    }
}

impl fmt::Display for Refused {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.message().fmt(f)
    }
}

impl std::error::Error for Refused {}

impl Reply {
    /// The messages whose codes its bytes do not keep.
    pub fn messages_mut(&mut self) -> Vec<&mut Message> {
        match self {
            Self::Rows(faults) => faults.iter_mut().map(|fault| &mut fault.message).collect(),
            Self::Refused(Refused::Conflict(message)) => vec![message],
            Self::Refused(Refused::Missing { .. } | Refused::Stale(_))
            | Self::Done
            | Self::NodeAdded(_)
            | Self::Imported { .. }
            | Self::Queued(_)
            | Self::Applied(_) => Vec::new(),
        }
    }
}

impl From<Result<Reply, Refused>> for Reply {
    fn from(result: Result<Reply, Refused>) -> Self {
        result.unwrap_or_else(Reply::Refused)
    }
}
