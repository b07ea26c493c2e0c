//! The record: who changed what, and who was refused. An act of a user is carried out and recorded by one entry, so that neither
//! can be without the other. The leader copies the record to the database, and then it leaves the state.

use imbl::OrdMap;
use message_codes::Message;
use message_codes::coded;

use super::{Entry, Refused, Reply, UnixMillis};

/// Acts that may wait for the database. Beyond that nobody can change anything until it is back.
pub const WAITING_MAX: usize = 200_000;

/// Who does something, and what.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Act {
    /// The user; of a node its name.
    pub by: String,
    /// The address it came from; empty: not known.
    pub from: String,
    /// What is done, and what was there before, in words.
    pub what: Message,
    /// Why, if the user said so.
    pub reason: String,
}

/// An act with its result.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RecordedAct {
    /// When.
    pub at: UnixMillis,
    /// Who, and what.
    pub act: Act,
    /// Whether it was carried out.
    pub is_done: bool,
    /// Why it was not; else what came of it.
    pub result: Message,
    /// How often it was tried, for refusals that are counted together.
    pub times: u32,
}

impl RecordedAct {
    /// An act that was carried out.
    pub const fn done(at: UnixMillis, act: Act, result: Message) -> Self {
        Self { at, act, is_done: true, result, times: 1 }
    }

    /// Those that can have a code.
    pub const fn texts(&self) -> [&Message; 2] {
        [&self.act.what, &self.result]
    }

    /// Returns what was done, and its result.
    pub const fn texts_mut(&mut self) -> [&mut Message; 2] {
        [&mut self.act.what, &mut self.result]
    }
}

impl Entry {
    /// The texts that it brings into the audit log.
    pub fn audit_texts(&self) -> Vec<&Message> {
        match self {
            Self::Recorded { act, .. } => vec![&act.what],
            Self::RecordActs { acts } => acts.iter().flat_map(RecordedAct::texts).collect(),
            _ => Vec::new(),
        }
    }

    /// Returns the texts of [`Self::audit_texts`], to change them.
    pub fn audit_texts_mut(&mut self) -> Vec<&mut Message> {
        match self {
            Self::Recorded { act, .. } => vec![&mut act.what],
            Self::RecordActs { acts } => acts.iter_mut().flat_map(RecordedAct::texts_mut).collect(),
            _ => Vec::new(),
        }
    }

    /// Whether one of its texts for the audit log has a code.
    pub fn has_codes(&self) -> bool {
        self.audit_texts().iter().any(|text| !text.code.is_empty())
    }
}

pub(super) fn drop_code(text: &mut Message) {
    *text = Message::uncoded(std::mem::take(&mut text.text));
}

/// Its text and each of its parameters cut after `most` characters.
pub fn shortened(mut message: Message, most: usize) -> Message {
    for text in message.parameters.values_mut().chain([&mut message.text]) {
        if let Some((end, _)) = text.char_indices().nth(most) {
            text.replace_range(end.., " ..");
        }
    }
    message
}

/// Acts that are not in the database yet.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub struct Record {
    /// By number.
    pub acts: OrdMap<u64, RecordedAct>,
    /// The next number to give; numbers are never used again.
    pub next: u64,
}

impl Record {
    pub(super) fn refuse_full(&self) -> Result<(), Refused> {
        if self.acts.len() < WAITING_MAX {
            return Ok(());
        }
        let text = coded!(error::AuditLogFull { most: WAITING_MAX });
        Err(Refused::Conflict(text))
    }

    /// Strangers cause refusals: while the database is away, they must not take the place of changes.
    pub(super) fn has_room_for_refusals(&self) -> bool {
        self.acts.len() < WAITING_MAX / 2
    }

    pub(super) fn add(&mut self, act: RecordedAct) {
        self.next += 1;
        self.acts.insert(self.next, act);
    }

    /// Gives the acts from number `first` on the next numbers, in their order.
    pub(super) fn renumber_from(&mut self, first: u64) {
        for number in self.acts.range(first..).map(|(number, _)| *number).collect::<Vec<_>>() {
            if let Some(act) = self.acts.remove(&number) {
                self.add(act);
            }
        }
    }

    pub(super) fn forget(&mut self, upto: u64) -> u32 {
        let gone: Vec<u64> = self.acts.range(..=upto).map(|(number, _)| *number).collect();
        for number in &gone {
            self.acts.remove(number);
        }
        u32::try_from(gone.len()).unwrap_or(u32::MAX)
    }
}

/// What came of an entry, in words.
pub(super) fn result(reply: &Reply) -> (bool, Message) {
    match reply {
        Reply::Refused(refused) => (false, refused.message()),
        Reply::Rows(faults) => {
            let first = faults.first().map(|fault| fault.message.text.clone()).unwrap_or_default();
            (false, coded!(result::RowsWrong { rows: faults.len(), error: first }))
        }
        Reply::Done => (true, Message::default()),
        Reply::NodeAdded(node) => (true, coded!(result::NodeAdded { node })),
        Reply::Imported { created, updated, unchanged } => {
            (true, coded!(result::RowsImported { created, updated, unchanged }))
        }
        Reply::Queued(command) => (true, coded!(result::CommandQueued { command })),
        Reply::Applied(count) => (true, Message::uncoded(count.to_string())),
    }
}
