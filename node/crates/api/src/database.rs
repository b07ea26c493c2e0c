//! Decisions about the database that hearth leaves to a person (docs/operate/recovery.md).

use api_messages::admin as api;
use api_messages::admin::database_server::Database;
use base::clock::cluster_now;
use message_codes::Message;
use message_codes::coded;
use plant_state::database::DatabaseChange;
use plant_state::inventory::InventoryChange;
use plant_state::{Entry, State, UnixMillis};
use reading_store::Retention;
use status::names::utc_text;
use tonic::Status;

use super::Admin;

const KEEPS_LINKS: [(&str, Option<bool>); 3] = [("", None), ("keep", Some(true)), ("revoke", Some(false))];
const REPORTS: [(&str, Report); 3] =
    [("restore", Report::Restore), ("rollback", Report::Rollback), ("spool", Report::Spool)];

/// What stays in the status until a person acknowledges it.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Report {
    Restore,
    Rollback,
    Spool,
}

impl Report {
    fn all_in(state: &State) -> Vec<Self> {
        let is_open = |report: &Self| match report {
            Self::Restore => state.restores.unacknowledged().is_some(),
            Self::Rollback => state.database.unacknowledged_rollback().is_some(),
            Self::Spool => !state.spools.losses.is_empty(),
        };
        REPORTS.into_iter().map(|(_, report)| report).filter(is_open).collect()
    }

    fn names(reports: &[Self]) -> Vec<String> {
        REPORTS.iter().filter(|(_, report)| reports.contains(report)).map(|(name, _)| (*name).to_owned()).collect()
    }

    /// Returns those of the `open` reports that a request means. Unless it names them, that is one at most.
    fn meant(request: &api::AcknowledgeRollbackRequest, open: &[Self]) -> Result<Vec<Self>, Status> {
        let mut named = Vec::new();
        for name in request.reports.iter().filter(|name| !name.is_empty()) {
            let report = ::billing::choice("reports", name, &REPORTS).map_err(Message::invalid_argument)?;
            if !open.contains(&report) {
                return Err(coded!(error::ReportAbsent { report: name }).failed_precondition());
            }
            named.push(report);
        }
        match open {
            _ if !named.is_empty() => Ok(named),
            _ if !request.links.is_empty() => {
                Ok(open.iter().copied().filter(|it| *it != Self::Spool).take(1).collect())
            }
            [] | [_] => Ok(open.to_vec()),
            _ => Err(coded!(error::ReportsAmbiguous { reports: Self::names(open).join(", ") }).failed_precondition()),
        }
    }
}

impl Database for Admin {
    type VerifyStream = crate::client_stream::ClientStream<api::VerifiedPart>;

    calls! {
        verify(api::VerifyDatabaseRequest) -> Self::VerifyStream = start_verifying;
        resume(api::ResumeDatabaseRequest) -> api::ResumeDatabaseReply = resume_database;
        acknowledge_rollback(api::AcknowledgeRollbackRequest) -> api::AcknowledgeRollbackReply = acknowledge_rollback;
        approve_deletion(api::ApproveDeletionRequest) -> api::ApproveDeletionReply = approve_deletion;
        accept_loss(api::AcceptLossRequest) -> api::AcceptLossReply = accept_loss;
        flush(api::FlushDatabaseRequest) -> api::FlushDatabaseReply = flush_database;
    }
}

impl Admin {
    async fn flush_database(&self, _: api::FlushDatabaseRequest) -> Result<api::FlushDatabaseReply, Status> {
        if self.config.mysql.endpoints.is_empty() {
            return Err(coded!(error::NoDatabase).failed_precondition());
        }
        match self.cluster.flush().await.map_err(Message::unavailable)?.first() {
            Some(node) => Err(coded!(error::FlushNodeDown { node }).unavailable()),
            // This node then knows of the checkpoint, too.
            None => self.read().await.map(|_| api::FlushDatabaseReply {}),
        }
    }

    async fn resume_database(&self, _: api::ResumeDatabaseRequest) -> Result<api::ResumeDatabaseReply, Status> {
        self.change_database(DatabaseChange::Resume).await
    }

    async fn acknowledge_rollback(
        &self,
        request: api::AcknowledgeRollbackRequest,
    ) -> Result<api::AcknowledgeRollbackReply, Status> {
        let chosen = ::billing::choice("links", &request.links, &KEEPS_LINKS).map_err(Message::invalid_argument)?;
        let state = self.read().await?.state;
        let mut open = Report::all_in(&state);
        let meant = Report::meant(&request, &open)?;
        open.retain(|report| !meant.contains(report));
        let rollback = state.database.unacknowledged_rollback().filter(|_| meant.contains(&Report::Rollback));
        let is_restored = meant.contains(&Report::Restore);
        let are_suspended = state.restores.links.are_suspended();
        let spool_losses = state.spools.losses.clone().into_iter().collect();
        let has_report = !meant.is_empty();
        if !has_report && !are_suspended {
            return Err(coded!(error::NoRollback).failed_precondition());
        }
        self.require_replayed()?;
        let keeps = match chosen {
            _ if !are_suspended => None,
            None if self.has_no_links().await => Some(false),
            None if !has_report => {
                return Err(coded!(error::LinksUndecided).failed_precondition());
            }
            chosen => chosen,
        };
        if is_restored || keeps.is_some() {
            // A person relies on the erasures and revocations that the database has now. Without links, the leader is soon enough.
            let adopted = self.adopt_changes().await;
            if keeps == Some(true) {
                adopted?;
            }
        }
        let changes = [
            keeps.map(|keeps| InventoryChange::DecideLinks { keeps }),
            is_restored.then_some(InventoryChange::AcknowledgeRestore),
            meant.contains(&Report::Spool).then_some(InventoryChange::AcknowledgeSpoolLosses(spool_losses)),
        ];
        for change in changes.into_iter().flatten() {
            self.propose(Entry::ChangeInventory { term: None, change }).await?;
        }
        if let Some(rollback) = rollback {
            self.change_database::<()>(DatabaseChange::Acknowledge { rollback: rollback.number }).await?;
        }
        let are_links_suspended = are_suspended && keeps.is_none();
        Ok(api::AcknowledgeRollbackReply { are_links_suspended, reports_left: Report::names(&open) })
    }

    /// `false` if the database does not tell.
    async fn has_no_links(&self) -> bool {
        let Ok(mut store) = self.billing_store().await else { return self.config.mysql.endpoints.is_empty() };
        store.has_links().await.is_ok_and(|has_links| !has_links)
    }

    async fn approve_deletion(
        &self,
        request: api::ApproveDeletionRequest,
    ) -> Result<api::ApproveDeletionReply, Status> {
        let (deletions, settings) = (request.deletions, Retention::ALL.map(Retention::setting));

        if !(1..=settings.len()).contains(&deletions.len()) {
            return Err(coded!(error::DeletionCountWrong { count: deletions.len() }).invalid_argument());
        }
        let approval = |api::Deletion { setting, before, .. }| {
            if !settings.contains(&setting.as_str()) {
                return Err(
                    coded!(error::DeletionSettingWrong { setting, settings: settings.join(", ") }).invalid_argument()
                );
            }
            if before > cluster_now().0 {
                return Err(coded!(error::DeletionInFuture { before }).invalid_argument());
            }
            Ok((setting, UnixMillis(before)))
        };
        let approvals = deletions.into_iter().map(approval).collect::<Result<_, _>>()?;
        self.change_database(DatabaseChange::ApproveDeletions(approvals)).await
    }

    async fn accept_loss(&self, request: api::AcceptLossRequest) -> Result<api::AcceptLossReply, Status> {
        let inventory = &self.read().await?.state.inventory;
        if let Some(awaited) = inventory.missing.iter().find(|missing| missing.is_awaited) {
            return Err(coded!(error::LossAwaited { what: awaited.what }).failed_precondition());
        }
        if inventory.missing.is_empty() {
            return Err(coded!(error::NothingMissing).failed_precondition());
        }
        if request.what != inventory.missing_text() {
            return Err(coded!(error::DataMissing { what: inventory.missing_text() }).aborted());
        }
        let change = InventoryChange::AcceptLoss(inventory.missing.clone());
        self.propose(Entry::ChangeInventory { term: None, change }).await.map(|_| api::AcceptLossReply {})
    }

    /// For what must not be made of a database that still lacks something.
    pub(super) fn require_whole_database(&self) -> Result<(), Status> {
        self.require_replayed()?;
        self.cluster.state().state.require_whole_database().map_err(|refused| refused.message().failed_precondition())
    }

    fn require_replayed(&self) -> Result<(), Status> {
        let state = self.cluster.state().state;
        let awaited = state.database.rollback.as_ref().and_then(|rollback| rollback.awaited(&state.membership).next());
        awaited.map_or(Ok(()), |node| Err(coded!(error::SpoolNotReplayed { node }).failed_precondition()))
    }

    async fn change_database<T: Default>(&self, change: DatabaseChange) -> Result<T, Status> {
        if self.config.mysql.endpoints.is_empty() {
            return Err(coded!(error::NoDatabase).failed_precondition());
        }
        let entry = Entry::ChangeDatabase { at: cluster_now(), term: None, change };
        self.propose(entry).await.map(|_| T::default())
    }
}

/// For the audit log; `None` for what the leader does.
#[deny(clippy::wildcard_enum_match_arm, reason = "a new change must not be left out by default")]
pub(super) fn act(change: &DatabaseChange) -> Option<Message> {
    match change {
        DatabaseChange::Resume => Some(coded!(act::DatabaseResumed)),
        DatabaseChange::Acknowledge { .. } => Some(coded!(act::RollbackAcknowledged)),
        DatabaseChange::ApproveDeletions(approvals) => {
            let each: Vec<_> =
                approvals.iter().map(|(setting, before)| format!("{setting} before {}", utc_text(before.0))).collect();
            Some(coded!(act::DeletionApproved { deletions: each.join(", ") }))
        }
        DatabaseChange::Checkpoint(_)
        | DatabaseChange::RolledBack { .. }
        | DatabaseChange::Rewound { .. }
        | DatabaseChange::Replayed { .. }
        | DatabaseChange::SlotsLost(_) => None,
    }
}

#[cfg(test)]
mod tests {
    use super::Report::{Restore, Rollback, Spool};
    use super::*;

    fn meant(names: &[&str], links: &str, open: &[Report]) -> Result<Vec<Report>, String> {
        let reports = names.iter().map(ToString::to_string).collect();
        let request = api::AcknowledgeRollbackRequest { links: links.to_owned(), reports };
        Report::meant(&request, open).map_err(|status| Message::from(&status).code)
    }

    #[test]
    fn no_report_is_cleared_along_with_another() {
        let all = [Restore, Rollback, Spool];
        assert_eq!(meant(&[], "", &[Spool]), Ok(vec![Spool]));
        assert_eq!(meant(&[], "", &all), Err("reports-ambiguous".to_owned()));
        assert_eq!(meant(&[], "keep", &all), Ok(vec![Restore]));
        assert_eq!(meant(&[], "keep", &[Spool]), Ok(Vec::new()));
        assert_eq!(meant(&["spool", "rollback"], "", &all), Ok(vec![Spool, Rollback]));
        assert_eq!(meant(&["restore"], "", &[Spool]), Err("report-absent".to_owned()));
    }
}
