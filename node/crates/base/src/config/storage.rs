//! Settings of where readings are kept: the spool of the node, the database, and the account of due slots in it.

use std::path::{Path, PathBuf};
use std::time::Duration;

use bytesize::ByteSize;
use serde::{Deserialize, Serialize};

use super::check::{WrongSetting, at_least_one};
use super::{Archive, DatabaseMove, days};

settings! {
    /// The node's own store of readings that are not yet in the database.
    pub struct Spool {
        /// The most bytes it may hold. It holds fewer where its disk lacks the space.
        max_bytes: ByteSize = ByteSize::gib(64),
        /// The longest that its oldest record may wait. Bytes and age both count; the one nearer its limit decides.
        max_age: Duration as "crate::durations" = Duration::from_secs(30 * 24 * 3600),
        /// How long records stay after the database has confirmed them, counted from their reading. They are replayed into a
        /// database that has lost them. They count towards `max_bytes`, and give way to new records.
        replay_window: Duration as "crate::durations" = days(2),
        /// What happens near these limits. `slow-down`: meters are read less often. `stop`: everything is read up to the
        /// limit, and nothing after it.
        when_full: WhenFull = WhenFull::SlowDown,
        /// After an outage the backlog is sorted by meter in parts of this size, in memory, because the database takes sorted
        /// rows faster. 0: it is not sorted.
        sorted_bytes: ByteSize = ByteSize::mib(256),
    }
    unlisted {
        /// Once so many acknowledged records are in the spool's file, they move into a segment.
        segment_records: u64 = 20_000,
    }
    fixed {
        /// From this size on, each commit also writes what spares the file a scan after a crash: 128 KB per GB, against 4 s per GB.
        quick_repair_bytes: ByteSize = ByteSize::mib(256),
        /// While the spool accepts readings of fewer slots, each meter is read in one of this many.
        slow_every: u32 = 4,
        /// The share of `max_bytes` that only marks of missed slots may use, percent.
        reserve_percent: u32 = 5,
        /// With less free space on the disk the replay window stops growing.
        disk_reserve: ByteSize = ByteSize::gib(1),
        /// Up to this size the spool grows on such a disk too: deleting so small a window would free no space worth its readings.
        low_disk_min_bytes: ByteSize = ByteSize::mib(16),
        /// The spool leaves so much of its disk to the Raft log, or a quarter of a small disk.
        disk_left_free: ByteSize = ByteSize::mib(256),
        /// Whether the records go to a database on the same disk, so that passing them on frees no space.
        shares_disk_with_database: bool = false,
        /// The most records in one durable commit.
        batch_records: usize = 256,
        /// The most records that wait to be made durable; further ones wait at their line.
        queue: usize = 1_024,
        /// The most records in one pull of the leader.
        pull_records: u32 = 5_000,
        /// The most bytes in one pull of the leader, and in one record.
        pull_bytes: ByteSize = ByteSize::mib(4),
        /// Memory for pages of the file.
        cache_bytes: ByteSize = ByteSize::mib(8),
    }
}

/// What happens while a spool fills up.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum WhenFull {
    /// First reads that people ask for are refused, then meters are read in fewer of their slots, at the limit in none.
    #[default]
    SlowDown,
    /// Everything goes on up to the limit; there lines wait.
    Stop,
}

/// The cluster whose tables a database holds. The node's identity says it, not a setting.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct ClusterName {
    /// Its id. Empty in tests that have no cluster: then the owner of the tables is not checked.
    pub id: String,
    /// Its name for people.
    pub name: String,
}

/// A password, from a file or the environment. Its debug form does not show it.
#[derive(Clone, Default, PartialEq, Eq)]
pub struct Password(Option<String>);

impl Password {
    pub fn get(&self) -> Option<&str> {
        self.0.as_deref()
    }

    /// Reads it from the file that the setting `key` names.
    pub(super) fn read(key: &'static str, path: &Path) -> Result<Self, WrongSetting> {
        let text = crate::encoding::read_file(path);
        let text = text.map_err(|error| WrongSetting::new(key, path.display(), format!("cannot be read: {error}")))?;
        Ok(Self(Some(text.trim_end_matches(['\r', '\n']).to_owned())))
    }
}

impl std::fmt::Debug for Password {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(if self.0.is_some() { "***" } else { "none" })
    }
}

/// The environment variable with the password of the database.
const PASSWORD_VARIABLE: &str = "HEARTH_MYSQL_PASSWORD";

/// The password of the database in the environment.
pub fn password_variable() -> Option<String> {
    std::env::var(PASSWORD_VARIABLE).ok()
}

settings! {
    /// The database that readings go to.
    pub struct Mysql {
        /// Use the built-in database in place of `endpoints`: the node runs the machine's MariaDB in its data directory. For a
        /// cluster of one node (docs/operate/database.md).
        builtin: bool = false,
        /// The servers, each `mysql://user:password@host:port/database`; the first that works is used. Without one, readings
        /// stay in the spools.
        endpoints: Vec<String> = Vec::new(),
        /// A file with the password for the servers above that have none in their address. The environment variable
        /// `HEARTH_MYSQL_PASSWORD` may have it, too.
        password_file: Option<PathBuf> = None,
        /// `true`: always encrypt, and check that the server's certificate is for the host in its endpoint. `false`: never encrypt.
        /// Absent: encrypt if the server offers it, without checking its certificate.
        tls: Option<bool> = None,
        /// A PEM file with the certificate authorities that may have signed it; absent: the public ones.
        tls_ca: Option<PathBuf> = None,
        /// `false`: take any certificate that `tls_ca` has signed, like `VERIFY_CA` of MySQL's client. The certificates that MySQL
        /// generates name no host.
        tls_verify_host: bool = true,
        /// A PEM file with the certificate that this node shows to servers which ask for one.
        tls_certificate: Option<PathBuf> = None,
        /// A PEM file with the private key of that certificate.
        tls_key: Option<PathBuf> = None,
        /// How long connecting may take. A second is enough for servers nearby, and shortens a change of servers.
        connect_timeout: Duration as "crate::durations" = Duration::from_secs(5),
        /// How long one statement may take.
        statement_timeout: Duration as "crate::durations" = Duration::from_secs(30),
        /// How long one schema migration may take, and how long a node waits for another node's.
        migrate_timeout: Duration as "crate::durations" = Duration::from_secs(10 * 60),
        /// Connections that write at once.
        connections: usize = 2,
        /// A backlog is written in portions that take about this long. New readings wait for the portion under way.
        gather_time: Duration as "crate::durations" = Duration::from_secs(2),
        /// How much space the database may take on its server, for the warning of a full disk. 0: the free space of the disk, which
        /// hearth knows if the server runs on the leader's machine.
        disk_size: ByteSize = ByteSize(0),
        /// How long readings are kept, rounded up to whole days; 0: for ever. With an archive, none are deleted.
        retention: Duration as "crate::durations" = Duration::ZERO,
        /// How long records of missed slots are kept, in whole days; 0: for ever.
        missed_retention: Duration as "crate::durations" = Duration::ZERO,
        /// How long the audit log is kept, in whole days; 0: for ever.
        audit_retention: Duration as "crate::durations" = Duration::ZERO,
        /// How long a reader of the feed or an outlet may stay away without a gap, in whole days; 0: as long as readings are kept.
        feed_retention: Duration as "crate::durations" = days(35),
        /// How long the raw telegrams of readings are kept, in whole days; 0: as long as their readings. With an archive, none are deleted.
        raw_retention: Duration as "crate::durations" = Duration::ZERO,
        /// How long after its end a day is rolled up for all meters. Readings that come later are added then.
        rollup_grace: Duration as "crate::durations" = Duration::from_secs(15 * 60),
    }
    unlisted {
        /// The most rows that are sorted before they are written, some 400 bytes each. Rows of one meter side by side are
        /// less work for the server.
        gather_rows: usize = 240_000,
        /// Rows that an export reads at once.
        export_page_rows: usize = 5_000,
        /// How often the leader compares the database with the inventory while nothing is missing.
        compare_every: Duration as "crate::durations" = Duration::from_secs(3_600),
        /// A day that got late readings is summed up again when none came for this long.
        rollup_settle: Duration as "crate::durations" = Duration::from_secs(60),
    }
    fixed {
        /// The cluster that the tables have to belong to.
        cluster: ClusterName = ClusterName::default(),
        /// Tells a running node that its built-in database is moved to a server.
        database_move: DatabaseMove = DatabaseMove::default(),
        /// For endpoints without a password of their own.
        password: Password = Password::default(),
        /// The section `[archive]`: where the readings are that have left the tables.
        archive: Archive = Archive::default(),
        /// The most rows in one transaction.
        batch_rows: usize = 5_000,
        /// How long a pull waits for a node's spool to have something.
        pull_wait: Duration = Duration::from_millis(500),
        /// After a pull that emptied a spool. A pull, its transaction and its acknowledgement cost as much as a hundred records.
        pull_pause: Duration = Duration::from_millis(200),
        /// The first pause after a failed write.
        retry_min: Duration = Duration::from_millis(200),
        /// The longest pause after failed writes.
        retry_max: Duration = Duration::from_secs(5),
        /// Daily partitions that exist ahead of time.
        partitions_ahead: u32 = 14,
        /// A table with so many partitions gets further ones by the month: servers allow 8,192.
        daily_partitions_max: usize = 3_660,
        /// The most pulls of one node that wait to be written.
        waiting_pulls: usize = 20,
        /// The most pulls of new readings of one node that wait to be written while it has a backlog.
        waiting_pulls_ahead: usize = 2,
        /// The most pulls of one node that its spool still keeps, written or not.
        pulls_unacknowledged: usize = 256,
        /// A spool with this many records more than were pulled has a backlog; new readings are then pulled beside it.
        backlog_records: u64 = 20_000,
        /// How often new readings are pulled beside a backlog, at least.
        fresh_every: Duration = Duration::from_millis(500),
        /// How often a failed write is repeated on one connection before the connection is given up.
        retries: u32 = 5,
        /// The most days dropped at one look.
        retention_drops: usize = 16,
        /// The most meters summed up in one transaction.
        rollup_meters: usize = 500,
        /// The most meters in one statement of an export.
        export_meters: usize = 1_000,
    }
}

settings! {
    /// The slot ledger (docs/reference/ledger.md).
    pub struct Ledger {
        /// How long slots of a silent node stay open, because its spool may still hold their readings.
        silent_node_limit: Duration as "crate::durations" = Duration::from_secs(3600),
        /// How long slots are kept, but never longer than their readings; 0: as long as these.
        keep: Duration as "crate::durations" = Duration::ZERO,
    }
    unlisted {
        /// How often the leader closes slots.
        every: Duration as "crate::durations" = Duration::from_secs(5),
        /// A slot is closed this long after its end at the earliest, when everything decided before is known.
        grace: Duration as "crate::durations" = Duration::from_secs(60),
        /// From so many meters on, the leader also counts the slots of open hours in advance.
        count_ahead_meters: usize = 5_000,
        /// How far ahead slots are listed.
        ahead: Duration as "crate::durations" = Duration::from_secs(2 * 86_400),
    }
    fixed {
        /// The most rows in one transaction.
        batch_rows: usize = 5_000,
        /// The most moments of schedules listed or dropped at one look.
        slots_per_look: usize = 50_000,
        /// The most moments closed in one sweep; those that end together stay together.
        moments_per_sweep: u32 = 4,
        /// How long one statement may take, also of a console's question.
        statement_timeout: Duration = Duration::from_secs(25),
    }
}

/// The clocks of two nodes that hold lines differ by at most this much.
const CLOCKS_APART: Duration = Duration::from_secs(60);
/// One transaction has at most this many statements.
const STATEMENTS: u32 = 10;

impl Spool {
    /// What readings may use of `all` bytes; the rest is for marks of missed slots.
    pub fn readings_bytes(&self, all: u64) -> u64 {
        all.saturating_sub(all / 100 * u64::from(self.reserve_percent))
    }

    pub(super) fn check(&self) -> Result<(), WrongSetting> {
        if self.max_age.is_zero() {
            return Err(WrongSetting::new("spool.max_age", "0s", "has to be longer than an outage of the database"));
        }
        at_least_one("spool.max_bytes", self.max_bytes.as_u64())
    }
}

impl Mysql {
    /// How long readings stay in the tables; 0: for ever.
    pub const fn readings_stay(&self) -> Duration {
        if self.archive.url.is_some() { self.archive.after } else { self.retention }
    }

    /// `retention`, or `raw_retention`, where it applies; else 0, for ever. Days that wait for the archive must not be deleted.
    pub const fn unless_archived(&self, retention: Duration) -> Duration {
        if self.archive.url.is_some() { Duration::ZERO } else { retention }
    }

    pub(super) const fn retentions(&mut self) -> [&mut Duration; 5] {
        let Self { retention, missed_retention, raw_retention, audit_retention, feed_retention, .. } = self;
        [retention, missed_retention, raw_retention, audit_retention, feed_retention]
    }

    /// Rounds each retention of a day or more up to whole days: a year or a month has none.
    pub(super) fn round_retentions(&mut self) {
        for kept in self.retentions() {
            if *kept >= days(1) {
                *kept = days(kept.as_secs().div_ceil(days(1).as_secs()));
            }
        }
    }

    /// Takes the password from the environment, or else from its file.
    pub(super) fn read_password(&mut self) -> Result<(), WrongSetting> {
        if let Some(password) = password_variable() {
            self.password = Password(Some(password));
        } else if let Some(path) = &self.password_file {
            self.password = Password::read("mysql.password_file", path)?;
        }
        Ok(())
    }

    pub(super) fn check(&self) -> Result<(), WrongSetting> {
        let kept = [
            ("mysql.retention", self.retention),
            ("mysql.missed_retention", self.missed_retention),
            ("mysql.raw_retention", self.raw_retention),
            ("mysql.audit_retention", self.audit_retention),
            ("mysql.feed_retention", self.feed_retention),
        ];
        if let Some((key, span)) = kept.into_iter().find(|(_, span)| span.as_secs() % days(1).as_secs() != 0) {
            return Err(WrongSetting::span(key, span, "has to be at least a day, or 0s for ever"));
        }
        if let Some((key, path)) = self.unused_tls_file() {
            let remedy = "needs mysql.tls = true, and certificate and key need each other";
            return Err(WrongSetting::new(key, path, remedy));
        }
        if !self.tls_verify_host && self.tls_ca.is_none() {
            let remedy = "needs mysql.tls_ca: anybody can get a certificate from a public authority";
            return Err(WrongSetting::new("mysql.tls_verify_host", "false", remedy));
        }
        at_least_one("mysql.connections", self.connections)?;
        at_least_one("mysql.gather_rows", self.gather_rows)?;
        at_least_one("mysql.export_page_rows", self.export_page_rows)?;
        let longest = self.statement_timeout * STATEMENTS + CLOCKS_APART;
        if self.rollup_grace < longest {
            let remedy = format!("has to be at least ten times mysql.statement_timeout and a minute = {longest:?}");
            return Err(WrongSetting::span("mysql.rollup_grace", self.rollup_grace, remedy));
        }
        Ok(())
    }

    /// The first file that is named and would not be used.
    fn unused_tls_file(&self) -> Option<(&'static str, String)> {
        let is_required = self.tls == Some(true);
        let files = [
            ("mysql.tls_ca", &self.tls_ca, is_required),
            ("mysql.tls_certificate", &self.tls_certificate, is_required && self.tls_key.is_some()),
            ("mysql.tls_key", &self.tls_key, is_required && self.tls_certificate.is_some()),
        ];
        let mut unused = files.into_iter().filter(|(_, _, used)| !used);
        unused.find_map(|(key, path, _)| Some((key, path.as_ref()?.display().to_string())))
    }
}
