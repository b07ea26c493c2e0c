//! What has to be in the database, the archive and the spools, whatever they say of themselves
//! (docs/develop/decisions/database.md#the-inventory).
//!
//! ```text
//!   journal       each change of billing data, numbered; a file on several nodes has its rows
//!   runs          every issued run, for ever
//!   counts        how many rows each kind of data had when it was last compared
//!   undelivered   records that have waited long in a spool
//!   mail          how many messages were sent to residents
//! ```

use imbl::OrdMap;
use message_codes::coded;
use metering_model::meter::NodeId;

use super::level::FeatureLevel;
use super::mail::Mail;
use super::spools::{SpoolLoss, SpoolTally};
use super::{Refused, Reply, State, UnixMillis};

/// The journal keeps a change for so long, and so many of them.
const JOURNAL_MS: u64 = 100 * 86_400_000;
const JOURNAL_ENTRIES: usize = 10_000;

/// What has to be there.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Inventory {
    /// By number. The database has the number of the last one that it has.
    pub journal: OrdMap<u64, JournalEntry>,
    /// The highest number that a change has had.
    pub last_change: u64,
    /// The highest number that a run has had.
    pub last_run: u64,
    /// By number.
    pub runs: OrdMap<u64, IssuedRun>,
    /// By the kind of data.
    pub counts: OrdMap<String, Count>,
    /// Of the members that have any.
    pub undelivered: OrdMap<NodeId, Undelivered>,
    /// The number of the last rollback after which the database was compared.
    pub compared_rollback: u64,
    /// What the last comparison did not find.
    pub missing: Vec<Missing>,
    /// From now on, an archive without this cluster's mark is not the right one.
    pub is_archive_marked: bool,
    /// Files of the archive that are missing or damaged, in words.
    pub archive_faults: Vec<String>,
    /// To residents.
    pub mail: Mail,
}

/// A change of billing data, or a redecode.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct JournalEntry {
    /// When it was made.
    pub at: UnixMillis,
    /// It has written the file.
    pub node: NodeId,
    /// The name of the file; 0: it has none.
    pub file: u64,
    /// As in the audit log.
    pub what: String,
    /// The run that it issues; 0: none.
    pub run: u64,
    /// The database lacks it, and its file is gone.
    pub is_lost: bool,
}

impl JournalEntry {
    /// The text of an entry that changes nothing, and behind which numbers are left out. Durable.
    pub const SKIP: &str = "continue after a restore";

    /// One whose text is all that there is of it.
    pub const fn without_file(at: UnixMillis, what: String) -> Self {
        Self { at, node: NodeId(0), file: 0, what, run: 0, is_lost: false }
    }

    /// Whether a file with its rows was written.
    pub const fn has_file(&self) -> bool {
        self.file != 0
    }

    /// Whether its text is [`Self::SKIP`].
    pub fn is_skip(&self) -> bool {
        self.what == Self::SKIP
    }
}

/// A run that was issued.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct IssuedRun {
    /// Its first day, as YYYY-MM-DD.
    pub from: String,
    /// The day after its last.
    pub to: String,
    /// How many rows it has.
    pub rows: u64,
    /// How many statements it has.
    pub statements: u64,
    /// A person has accepted that it is gone.
    pub is_lost: bool,
}

/// There are at least `rows` with a key of at most `upto`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Count {
    /// The highest key.
    pub upto: u64,
    /// How many.
    pub rows: u64,
}

/// What waits in a spool.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub struct Undelivered {
    /// How many records.
    pub records: u64,
    /// Since when.
    pub since: UnixMillis,
}

/// Something that the database lacks.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Missing {
    /// In words.
    pub what: String,
    /// The issued run that it is; 0: none.
    pub run: u64,
    /// A node may still put it back.
    pub is_awaited: bool,
}

/// A change of the inventory.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum InventoryChange {
    /// A change of billing data takes effect. If its transaction then fails, it is put back from its file.
    Journal {
        /// One above the last that the database has.
        number: u64,
        /// The change.
        entry: JournalEntry,
        /// What it issues.
        run: Option<IssuedRun>,
    },
    /// Gives a new run its number, as [`Reply::Applied`].
    NumberRun {
        /// The highest in the database.
        above: u64,
    },
    /// The database lacks this change, and its file is gone.
    Lost {
        /// Of the change.
        number: u64,
    },
    /// The leader has compared the database.
    Compared {
        /// The last rollback before that; 0: none.
        rollback: u64,
        /// What it lacks.
        missing: Vec<Missing>,
        /// Issued runs that it has, and that were not known to be there.
        runs: Vec<(u64, IssuedRun)>,
        /// Of the kinds of data that are whole.
        counts: Vec<(String, Count)>,
    },
    /// The leader has compared the archive.
    ArchiveCompared {
        /// It has this cluster's mark.
        is_marked: bool,
        /// As in [`Inventory`].
        faults: Vec<String>,
    },
    /// What waits in a node's spool now.
    Undelivered {
        /// The node.
        node: NodeId,
        /// `None`: nothing.
        records: Option<Undelivered>,
    },
    /// A person accepts that these are gone. Refused unless they are exactly what is missing.
    AcceptLoss(Vec<Missing>),
    /// An administrator turns mail to residents on or off.
    SwitchMail {
        /// As in [`Mail`].
        is_on: bool,
        /// As in [`Mail`].
        information_from: String,
    },
    /// A mail server has taken a message.
    MailSent {
        /// Its mailing.
        mailing: String,
        /// The count of that in the database.
        sent: u64,
    },
    /// A change is lost that may have ended any link to a resident's page.
    SuspendLinks {
        /// When that was found.
        at: UnixMillis,
    },
    /// An administrator decides on the suspended links.
    DecideLinks {
        /// They work again. Otherwise they are revoked.
        keeps: bool,
    },
    /// An administrator has taken note of the last restore.
    AcknowledgeRestore,
    /// A node reports its spool, and what it has lost so far.
    TallySpool {
        /// The node.
        node: NodeId,
        /// Its report.
        tally: SpoolTally,
    },
    /// An administrator has taken note of these losses.
    AcknowledgeSpoolLosses(Vec<(NodeId, SpoolLoss)>),
    /// Takes in changes that only the database knew, as after a restore of the cluster.
    Adopt {
        /// The number of the first entry.
        first: u64,
        /// With consecutive numbers.
        entries: Vec<JournalEntry>,
        /// The next change is numbered above this.
        last_change: u64,
    },
}

impl Inventory {
    /// The next change that a database with change `last` has to get.
    pub fn next_change(&self, last: u64) -> Option<(u64, &JournalEntry)> {
        self.journal.range(last + 1..).find(|(_, entry)| !entry.is_lost).map(|(number, entry)| (*number, entry))
    }

    /// Whether the journal has every change that follows change `last`.
    pub fn reaches_back_to(&self, last: u64) -> bool {
        let mut reached = last;
        let mut may_skip = self.journal.get(&last).is_some_and(JournalEntry::is_skip);
        for (number, entry) in self.journal.range(last + 1..) {
            if entry.is_lost || *number != reached + 1 && !may_skip {
                return false;
            }
            reached = *number;
            may_skip = entry.is_skip();
        }
        may_skip || reached >= self.last_change
    }

    /// What is missing, in one line.
    pub fn missing_text(&self) -> String {
        self.missing.iter().map(|missing| missing.what.as_str()).collect::<Vec<_>>().join("; ")
    }

    fn add(&mut self, number: u64, entry: &JournalEntry, run: Option<&IssuedRun>) -> Result<(), Refused> {
        if number <= self.last_change {
            return Err(Refused::Conflict(coded!(error::BillingDataBehind)));
        }
        if let Some(run) = run {
            if self.runs.contains_key(&entry.run) {
                return Err(Refused::Conflict(coded!(error::RunNumberUsed { run: entry.run })));
            }
            self.runs.insert(entry.run, run.clone());
        }
        (self.last_change, self.last_run) = (number, self.last_run.max(entry.run));
        self.journal.insert(number, entry.clone());
        while let Some((first, oldest)) = self.journal.get_min()
            && (self.journal.len() > JOURNAL_ENTRIES || oldest.at.plus(JOURNAL_MS) < entry.at)
        {
            let first = *first;
            self.journal.remove(&first);
        }
        Ok(())
    }

    fn adopt(&mut self, first: u64, entries: &[JournalEntry], last_change: u64) -> Result<(), Refused> {
        for (entry, place) in entries.iter().zip(0..) {
            self.add(first.saturating_add(place), entry, None)?;
        }
        self.last_change = self.last_change.max(last_change);
        Ok(())
    }

    fn accept_loss(&mut self) {
        for missing in std::mem::take(&mut self.missing) {
            self.runs.get_mut(&missing.run).into_iter().for_each(|run| run.is_lost = true);
        }
        self.journal = self.journal.clone().into_iter().filter(|(_, entry)| !entry.is_lost).collect();
        self.counts.clear();
    }
}

impl InventoryChange {
    /// The level from which this change may be written.
    pub(super) const fn level(&self) -> FeatureLevel {
        match self {
            Self::TallySpool { .. } | Self::AcknowledgeSpoolLosses(_) => FeatureLevel::V8,
            Self::Adopt { .. } => FeatureLevel::V8,
            Self::SuspendLinks { .. } | Self::DecideLinks { .. } | Self::AcknowledgeRestore => FeatureLevel::V7,
            _ => FeatureLevel::V6,
        }
    }
}

impl State {
    /// Whether the database has gone back, and has not been compared since.
    pub fn awaits_comparison(&self) -> bool {
        let is_new = |rollback: &super::database::Rollback| rollback.number > self.inventory.compared_rollback;
        self.level >= FeatureLevel::V6 && self.database.rollback.as_ref().is_some_and(is_new)
    }

    /// Refuses what must not be made of, or added to, data that may lack something.
    pub fn require_whole_database(&self) -> Result<(), Refused> {
        if !self.inventory.missing.is_empty() {
            Err(Refused::Conflict(coded!(error::DataMissing { what: self.inventory.missing_text() })))
        } else if self.awaits_comparison() {
            Err(Refused::Conflict(coded!(error::BillingDataBehind)))
        } else {
            Ok(())
        }
    }

    pub(super) fn change_inventory(&mut self, change: &InventoryChange) -> Result<Reply, Refused> {
        if matches!(change, InventoryChange::Journal { .. }) {
            self.require_whole_database()?;
        }
        let inventory = &mut self.inventory;
        match change {
            InventoryChange::Journal { number, entry, run } => {
                inventory.add(*number, entry, run.as_ref())?;
                self.restores.update(|restore| restore.has_issued |= run.is_some());
            }
            InventoryChange::Adopt { first, entries, last_change } => inventory.adopt(*first, entries, *last_change)?,
            InventoryChange::NumberRun { above } => {
                let next = u32::try_from(inventory.last_run.max(*above).saturating_add(1));
                let next = next.map_err(|_| Refused::Conflict(coded!(error::RunNumberUsed { run: above })))?;
                inventory.last_run = next.into();
                return Ok(Reply::Applied(next));
            }
            InventoryChange::Lost { number } => {
                inventory.journal.get_mut(number).into_iter().for_each(|entry| entry.is_lost = true);
            }
            InventoryChange::Compared { rollback, missing, runs, counts } => {
                inventory.compared_rollback = inventory.compared_rollback.max(*rollback);
                inventory.missing.clone_from(missing);
                inventory.last_run = runs.iter().fold(inventory.last_run, |last, (run, _)| last.max(*run));
                inventory.runs.extend(runs.iter().cloned());
                inventory.counts.extend(counts.iter().cloned());
            }
            InventoryChange::ArchiveCompared { is_marked, faults } => {
                inventory.is_archive_marked |= is_marked;
                inventory.archive_faults.clone_from(faults);
            }
            InventoryChange::Undelivered { node, records } => {
                match records.filter(|_| self.membership.members.contains_key(node)) {
                    Some(records) => inventory.undelivered.insert(*node, records),
                    None => inventory.undelivered.remove(node),
                };
            }
            InventoryChange::SwitchMail { is_on, information_from } => inventory.mail.switch(*is_on, information_from),
            InventoryChange::MailSent { mailing, sent } => {
                inventory.mail.count(mailing, *sent);
                self.restores.update(|restore| restore.has_mailed = true);
            }
            InventoryChange::SuspendLinks { at } => self.restores.links.suspend(*at),
            InventoryChange::DecideLinks { keeps } => self.restores.links.decide(*keeps),
            InventoryChange::AcknowledgeRestore => self.restores.update(|restore| restore.is_acknowledged = true),
            InventoryChange::TallySpool { node, tally } => self.tally_spool(*node, *tally),
            InventoryChange::AcknowledgeSpoolLosses(seen) => self.spools.acknowledge(seen),
            InventoryChange::AcceptLoss(missing) if *missing == inventory.missing => inventory.accept_loss(),
            InventoryChange::AcceptLoss(_) => return Err(Refused::Stale("the list of what is missing".to_owned())),
        }
        Ok(Reply::Done)
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    fn issue(number: u64, run: u64) -> InventoryChange {
        let at = UnixMillis(number * JOURNAL_MS / 4);
        let entry = JournalEntry { at, node: NodeId(1), file: 0, what: String::new(), run, is_lost: false };
        InventoryChange::Journal { number, entry, run: Some(IssuedRun::default()) }
    }

    #[test]
    fn nothing_is_added_while_something_is_missing_and_only_what_a_person_saw_is_given_up() {
        let mut state = State::default();
        let mut change = |change: InventoryChange| state.change_inventory(&change).is_ok();
        let missing = vec![Missing { what: "run 1".to_owned(), run: 1, is_awaited: false }];
        assert!(change(issue(1, 1)) && change(InventoryChange::Lost { number: 1 }));
        assert!(change(InventoryChange::Compared {
            rollback: 1,
            missing: missing.clone(),
            runs: vec![],
            counts: vec![]
        }));
        assert!(!change(issue(2, 2)) && !change(InventoryChange::AcceptLoss(Vec::new())));
        assert!(change(InventoryChange::AcceptLoss(missing)));
        assert!(!change(issue(2, 1)) && change(issue(2, 2)));
        assert_eq!(Vec::from_iter(state.inventory.runs.values().map(|run| run.is_lost)), [true, false]);
        assert_eq!(Vec::from_iter(state.inventory.journal.keys().copied()), [2]);
    }

    #[test]
    fn the_journal_reaches_across_skipped_numbers_but_not_to_a_dump_of_another_history() {
        let mut state = State::default();
        let entry = |what: &str| JournalEntry::without_file(UnixMillis(1), what.to_owned());
        let adopt = InventoryChange::Adopt {
            first: 5,
            entries: vec![entry("unknown"), entry(JournalEntry::SKIP)],
            last_change: 100,
        };
        assert!(state.change_inventory(&adopt).is_ok() && state.change_inventory(&adopt).is_err());
        let reached = |state: &State| [3, 4, 5, 6, 7, 100].map(|last| state.inventory.reaches_back_to(last));
        assert_eq!(reached(&state), [false, true, true, true, false, true]);
        assert!(
            state.change_inventory(&InventoryChange::Journal { number: 101, entry: entry("next"), run: None }).is_ok()
        );
        assert_eq!(reached(&state), [false, true, true, true, false, true]);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn no_number_is_given_twice_however_far_the_database_goes_back(steps in prop::collection::vec((0_u64..3, 0_u64..9), 1..20)) {
            let (mut state, mut numbers) = (State::default(), Vec::new());
            for (behind, above) in steps {
                let Reply::Applied(run) = state.change_inventory(&InventoryChange::NumberRun { above })? else { panic!("a number") };
                prop_assert!(u64::from(run) > above && numbers.iter().all(|earlier| *earlier < run));
                numbers.push(run);
                let last = state.inventory.last_change;
                let found = last.saturating_sub(behind);
                prop_assert_eq!(state.change_inventory(&issue(found + 1, run.into())).is_ok(), found == last);
                prop_assert!(state.inventory.journal.len() <= 5);
                prop_assert_eq!(state.inventory.runs.len() as u64, state.inventory.last_change);
            }
        }
    }
}
