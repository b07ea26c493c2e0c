//! The kinds of faults, and what each needs of the machine.

use std::fmt;

use clap::ValueEnum;
use serde::{Deserialize, Serialize};

/// A fault, or an operator's action that has to be as harmless as one.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, ValueEnum)]
#[serde(rename_all = "kebab-case")]
pub enum Fault {
    /// kill -9 of a node
    Kill,
    /// A node is stopped in good order
    Stop,
    /// SIGSTOP of a node
    Freeze,
    /// A server loses its process, its connections and what it has not synced
    PowerLoss,
    /// All servers do, at once
    PowerLossAll,
    /// A node is cut off from the other nodes, the meters and the database
    Isolate,
    /// A node is cut off from the other nodes only
    CutPeers,
    /// Nothing from the other nodes reaches a node
    CutInbound,
    /// Nothing from a node reaches the other nodes
    CutOutbound,
    /// Two nodes are cut off from each other only
    CutPair,
    /// A node is cut off from the meters only
    CutMeters,
    /// A node is cut off from the database only
    CutDatabase,
    /// A node's link carries `amount` kbit/s
    SlowLink,
    /// A node's wall clock is `amount` seconds ahead
    ClockJump,
    /// A node's disk is full
    DiskFull,
    /// A node restarts, and every fsync of a thread fails from the `amount`th on
    FsyncError,
    /// `amount` bits flip in the spool of a killed node
    FlipSpool,
    /// The spool of a killed node is cut to no bytes
    EmptySpool,
    /// `amount` bits flip in the Raft log of a killed node; if it does not start, it is replaced
    FlipLog,
    /// kill -9 of the database server
    DatabaseKill,
    /// SIGSTOP of the database server
    DatabaseFreeze,
    /// The database server is read-only
    DatabaseReadOnly,
    /// The database server is replaced by a replica that lags by the step's length
    DatabaseReplica,
    /// A dump from the beginning of the step is restored
    DatabaseDump,
    /// Dumps are taken while the newest partitions are made anew, again and again
    DumpWhilePartitioning,
    /// An empty folder takes the place of the archive
    ArchiveUnmounted,
    /// Another node joins, and is drained and removed again
    Join,
    /// A node is drained, and resumed
    Drain,
    /// A node is drained and removed, and its server joins as a new node
    Remove,
    /// The leadership is transferred
    TransferLeader,
    /// The certificate authority is replaced
    RotateAuthority,
    /// All nodes are killed, and a backup from the beginning of the step is restored twice, with an import in between
    Restore,
    /// The same, and a dump from that time is restored too, which takes a redecode back
    RestorePlant,
    /// All nodes are killed, and the cluster is recovered from one of them
    Recover,
    /// Every second reply on a line comes `amount` ms late
    LateReplies,
    /// Every second reply on a line is sent twice
    DoubledReplies,
    /// Replies on a line are garbled, or have a wrong checksum
    GarbledReplies,
    /// No meter on a line replies
    SilentLine,
    /// A DTU hangs up and calls another node
    Redial,
    /// kill -9 of the MQTT broker, which forgets its sessions
    BrokerKill,
    /// A node is upgraded from the last release, or rolled back to it
    SwitchVersion,
    /// The nodes that still run the last release are upgraded one by one, and the feature level rises
    FinishUpgrade,
}

/// What a fault strikes.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Group {
    Process,
    Network,
    Clock,
    Disk,
    Database,
    Operator,
    Meters,
    Broker,
}

/// What a fault needs of the machine.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Need {
    Network,
    Disks,
    Faketime,
    Strace,
    Release,
}

impl Fault {
    pub fn all() -> &'static [Self] {
        Self::value_variants()
    }

    pub const fn group(self) -> Group {
        use Fault::*;
        match self {
            Kill | Stop | Freeze | PowerLoss | PowerLossAll => Group::Process,
            Isolate | CutPeers | CutInbound | CutOutbound | CutPair | CutMeters | CutDatabase | SlowLink => {
                Group::Network
            }
            ClockJump => Group::Clock,
            DiskFull | FsyncError | FlipSpool | EmptySpool | FlipLog => Group::Disk,
            DatabaseKill
            | DatabaseFreeze
            | DatabaseReadOnly
            | DatabaseReplica
            | DatabaseDump
            | DumpWhilePartitioning
            | ArchiveUnmounted => Group::Database,
            Join | Drain | Remove | TransferLeader | RotateAuthority | Restore | RestorePlant | Recover
            | SwitchVersion | FinishUpgrade => Group::Operator,
            LateReplies | DoubledReplies | GarbledReplies | SilentLine | Redial => Group::Meters,
            BrokerKill => Group::Broker,
        }
    }

    pub const fn need(self) -> Option<Need> {
        match self {
            Self::PowerLoss | Self::PowerLossAll | Self::DiskFull => Some(Need::Disks),
            Self::ClockJump => Some(Need::Faketime),
            Self::FsyncError => Some(Need::Strace),
            Self::SwitchVersion | Self::FinishUpgrade => Some(Need::Release),
            _ if matches!(self.group(), Group::Network) => Some(Need::Network),
            _ => None,
        }
    }

    /// Whether its step names a node.
    pub const fn has_node(self) -> bool {
        let is_of_all = matches!(
            self,
            Self::PowerLossAll | Self::Join | Self::TransferLeader | Self::RotateAuthority | Self::FinishUpgrade
        );
        !is_of_all && !matches!(self.group(), Group::Database | Group::Meters | Group::Broker)
    }

    /// The values of `amount` that schedules are drawn from; none if it takes no amount.
    pub const fn amounts(self) -> &'static [i64] {
        match self {
            Self::SlowLink => &[64, 128, 256, 512],
            Self::ClockJump => &[-3_600, -60, -10, 10, 60, 3_600, 86_400],
            Self::FsyncError => &[1, 3, 8, 15, 30],
            Self::FlipSpool => &[1, 4, 16],
            Self::FlipLog => &[1, 2],
            Self::LateReplies => &[450, 700, 1_500, 2_500],
            _ => &[],
        }
    }

    /// Whether it takes the replicated state back in time.
    pub const fn reverts_state(self) -> bool {
        matches!(self, Self::Restore | Self::RestorePlant | Self::Recover)
    }

    /// Whether a founder can cease to be a member. If no other member runs the last release, the feature level then rises.
    pub const fn removes_founder(self) -> bool {
        self.reverts_state() || matches!(self, Self::Remove | Self::FlipLog)
    }

    /// Whether it takes the database back in time.
    pub const fn reverts_database(self) -> bool {
        matches!(self, Self::DatabaseReplica | Self::DatabaseDump | Self::RestorePlant)
    }

    /// Whether it damages a node's spool.
    pub const fn damages_spool(self) -> bool {
        matches!(self, Self::FlipSpool | Self::EmptySpool)
    }

    /// Whether bytes between a node and the meters can be lost or held up.
    pub const fn impairs_gateways(self) -> bool {
        matches!(self, Self::Isolate | Self::CutMeters | Self::SlowLink | Self::PowerLoss | Self::PowerLossAll)
    }

    /// Whether a node can lose its lease or its lines by it.
    pub const fn shakes_cluster(self) -> bool {
        !matches!(self, Self::CutDatabase) && !matches!(self.group(), Group::Database | Group::Meters | Group::Broker)
    }
}

impl fmt::Display for Fault {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.to_possible_value().map_or(Ok(()), |value| f.write_str(value.get_name()))
    }
}

impl fmt::Display for Need {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Network => "root, and the programs ip, tc, ss and nft",
            Self::Disks => "root, network namespaces, loop devices and mkfs.ext4",
            Self::Faketime => "libfaketime",
            Self::Strace => "strace",
            Self::Release => "--released",
        })
    }
}
