//! What a person has to look at beside a draft's rows: its doubts, and the issued runs that are out of date.

use api_messages::admin as api;
use billing::Days;
use consumption::bills::IssuedRuns;
use message_codes::Message;
use message_codes::coded;
use tonic::Status;

use super::shared::{everything, failed};
use crate::Admin;

/// Of the reason that a run keeps with a doubt. The audit log has all of it.
const REASON_CHARACTERS: usize = 120;

impl Admin {
    pub(super) async fn confirm(&self, request: api::ConfirmRunRequest) -> Result<api::Run, Status> {
        let author = self.author_with_reason()?;
        let mut store = self.billing_store().await?;
        let mut run = self.locked_run(&mut store, request.run).await?;
        run.check_open().and_then(|()| run.check_complete()).map_err(Message::failed_precondition)?;
        if request.doubts.is_empty() {
            return Err(coded!(error::BillingFieldMissing { field: "doubts" }).invalid_argument());
        }
        let mut causes = Vec::new();
        for key in &request.doubts {
            let doubt = run.totals.doubts.iter_mut().find(|doubt| doubt.key == key.trim());
            let doubt =
                doubt.ok_or_else(|| coded!(error::DoubtMissing { run: request.run, doubt: key }).not_found())?;
            doubt.confirmed_by.clone_from(&author.name);
            doubt.reason = author.reason.chars().take(REASON_CHARACTERS).collect();
            causes.extend(doubt.what.iter().map(|what| what.text.clone()));
        }
        run.version += 1;
        store.update_run(&run).await.map_err(failed)?;
        self.record_and_commit(&mut store, coded!(act::DoubtsConfirmed { run: run.id, doubts: causes.join("; ") }))
            .await?;
        Ok(run.into())
    }

    pub(super) async fn outdated_runs(
        &self,
        request: api::ListOutdatedRunsRequest,
    ) -> Result<api::ListRunsReply, Status> {
        let mut store = self.billing_store().await?;
        let issued_runs = IssuedRuns::new(store.runs().await.map_err(failed)?, 0);
        let calculator = self.calculator(&mut store, Days::month(self.today()), everything()).await?;
        let mut runs = Vec::new();
        for run in
            issued_runs.in_force().filter(|run| [0, run.id].contains(&request.run) && self.covers(&run.selector()))
        {
            let outdated = issued_runs.outdated(&mut store, &calculator, run).await.map_err(failed)?;
            runs.extend(outdated.map(|outdated| api::Run { outdated: Some(outdated), ..run.clone().into() }));
        }
        Ok(api::ListRunsReply { runs })
    }
}
