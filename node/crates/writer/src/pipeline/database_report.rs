//! How the database is, for the console: its state in the status, and an event when it goes away or comes back.

use api_messages::admin::DatabaseStatus;
use api_messages::admin::database_status::State;
use base::clock::cluster_now;
use message_codes::coded;
use message_codes::{Coded, counted};
use plant_state::planted::Bug;
use reading_store::{DatabaseError, Session, Transport};
use status::leader_status::LeaderStatus;
use tokio::time::Instant;

use super::spool_puller::WaitingRecords;

pub(super) struct DatabaseReport {
    leader_status: LeaderStatus,
    waiting: WaitingRecords,
    status: DatabaseStatus,
    away_since: Option<Instant>,
}

impl DatabaseReport {
    pub(super) fn new(leader_status: LeaderStatus, waiting: WaitingRecords) -> Self {
        let status = DatabaseStatus { state: State::Connecting.into(), ..DatabaseStatus::default() };
        leader_status.set_database(status.clone());
        Self { leader_status, waiting, status, away_since: None }
    }

    /// Notes that a write has begun, so that the console can show since when the database has not answered.
    pub(super) fn write_begins(&mut self) {
        if self.status.writing_since == 0 {
            self.set(DatabaseStatus { writing_since: cluster_now().0, ..self.status.clone() });
        }
    }

    pub(super) fn write_ended(&mut self) {
        if self.status.writing_since != 0 {
            self.set(DatabaseStatus { writing_since: 0, ..self.status.clone() });
        }
    }

    /// Reports that the database is away. It raises one event, however often connecting fails after that.
    pub(super) fn away(&mut self, error: &DatabaseError) {
        let is_held = matches!(error, DatabaseError::Incomplete(_));
        let state = match error {
            error if is_held || error.needs_person() => State::Refused,
            // The server answers, but somebody holds a lock.
            DatabaseError::Retry(_) => State::Stalled,
            _ => State::Unreachable,
        };
        let endpoint = error.fault().endpoint.to_string();
        let text = if is_held { error.fault().to_string() } else { error.to_string() };
        if self.away_since.is_none() {
            self.away_since = Some(Instant::now());
            let records = self.waiting.total();
            let coded = coded!(event::DatabaseAway { error: text, records });
            self.event(coded, format!("database away: {text}; {} waiting", counted(records, "record")));
        } else if self.status.error != text {
            tracing::warn!(error = %text, "database still away");
        }
        let other_cluster = match error {
            DatabaseError::OtherCluster { owner, .. } => owner.clone(),
            _ => String::new(),
        };
        let status = self.status.clone();
        self.set(DatabaseStatus { state: state.into(), endpoint, error: text, other_cluster, is_held, ..status });
    }

    pub(super) fn back(&mut self, session: &Session) {
        let endpoint = session.endpoint();
        let writer = session.insert_method();
        tracing::info!(endpoint, writer = writer.name(), "database takes rows");
        if let Some(since) = self.away_since.take() {
            let (seconds, records) = (since.elapsed().as_secs(), self.waiting.total());
            let coded = coded!(event::DatabaseBack { seconds, records });
            self.event(coded, format!("database back after {seconds} s; {} waiting", counted(records, "record")));
        }
        let (state, endpoint, writer) = (State::Ok.into(), endpoint.to_owned(), writer.name().to_owned());
        let (error, other_cluster, is_held) = Default::default();
        let is_clear_text = session.transport() == Transport::ClearText;
        self.set(DatabaseStatus {
            state,
            endpoint,
            writer,
            error,
            other_cluster,
            is_held,
            is_clear_text,
            ..self.status.clone()
        });
    }

    /// Reports a commit of so many `rows`, and of so many records that went to the table `rejected`.
    pub(super) fn committed(&mut self, rows: u64, rejected: u64) {
        if rejected > 0 {
            let text = format!("{rejected} records were set aside: see table rejected");
            self.event(coded!(event::RecordsSetAside { records: rejected }), text);
        }
        self.set(DatabaseStatus {
            rows_written: self.status.rows_written.saturating_add(rows),
            rows_rejected: self.status.rows_rejected.saturating_add(rejected),
            last_commit_at: cluster_now().0,
            ..self.status.clone()
        });
    }

    /// Returns whether the database has taken rows from this leader.
    pub(super) const fn has_committed(&self) -> bool {
        self.status.last_commit_at != 0
    }

    pub(super) const fn leader_status(&self) -> &LeaderStatus {
        &self.leader_status
    }

    pub(super) fn event(&self, coded: Coded, text: String) {
        self.leader_status.event(coded, text);
    }

    fn set(&mut self, status: DatabaseStatus) {
        if Bug::StatusSilent.is_planted() && (status.state() != State::Ok || status.writing_since != 0) {
            return;
        }
        self.status = status.clone();
        self.leader_status.set_database(status);
    }
}
