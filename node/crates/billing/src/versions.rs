//! A statement through the corrections of its run. What a letter asks for follows from the versions that have reached its account.

use crate::charges::note_difference;
use crate::statement::Statement;

/// The statement of one account and home in one run.
#[derive(Debug, Clone)]
pub struct Version {
    pub run: u64,
    /// Unix ms
    pub issued_at: u64,
    pub statement: Statement,
    /// Its letter was sent or printed.
    pub has_reached: bool,
}

/// The versions of one statement, the oldest first.
#[derive(Debug, Clone, Default)]
pub struct Versions(pub Vec<Version>);

impl Version {
    fn is_changed(&self) -> bool {
        self.statement.correction.is_none_or(|correction| correction.changed)
    }

    pub fn number(&self) -> String {
        self.statement.number_in(self.run)
    }
}

impl Versions {
    fn before(&self, run: u64) -> impl DoubleEndedIterator<Item = &Version> {
        self.0.iter().filter(move |version| version.run < run)
    }

    /// Returns the version that the letter of `run` replaces: the last one that has reached the account.
    pub fn replaced_in(&self, run: u64) -> Option<&Version> {
        // Nothing is known of the letters to an owner.
        self.before(run).rfind(|version| version.has_reached || version.statement.account.is_empty())
    }

    /// Whether there is a version between the one that the letter of `run` replaces and its own, which is not known to have reached the
    /// account and asks for other money.
    pub fn skips_any(&self, run: u64) -> bool {
        let replaced = self.replaced_in(run).map(|version| version.run);
        self.before(run).any(|version| Some(version.run) > replaced && version.is_changed())
    }

    /// Returns `statement`, which is of `run`, as its letter has it: with the differences to what the account has got, if anything.
    pub fn as_letter(&self, run: u64, mut statement: Statement) -> Statement {
        match self.replaced_in(run) {
            Some(replaced) => note_difference(&mut statement, Some(&replaced.statement)),
            None => statement.correction = None,
        }
        statement
    }

    /// Returns the first run after `run` that has changed the statement.
    pub fn changed_after(&self, run: u64) -> Option<u64> {
        self.0.iter().find(|version| version.run > run && version.is_changed()).map(|version| version.run)
    }

    /// Returns those that the resident's page shows, the newest first: the one that holds, and the earlier ones that she has got. Of
    /// equal versions, the first that has reached her holds.
    pub fn shown(&self) -> Vec<&Version> {
        let mut shown = Vec::new();
        for equal in self.0.chunk_by(|_, next| !next.is_changed()).rev() {
            let reached = equal.iter().find(|version| version.has_reached);
            let is_newest = shown.is_empty();
            shown.extend(reached.or(equal.first().filter(|_| is_newest)));
        }
        shown
    }
}
