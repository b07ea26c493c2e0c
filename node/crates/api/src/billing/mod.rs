//! The service Billing. Its data are in the database, not in the replicated state.
//!
//! ```text
//!   a change:   begin --> write --> file in the journal --> entry in the inventory and the audit log --> commit
//! ```
//!
//! So no change takes effect without its entry. An error on the way drops the connection, and with it the transaction.

mod commit;
mod drafting;
mod edits;
mod explain;
mod export;
mod households;
mod import;
mod runs;
mod shared;
mod tariffs;

use protocol::api::admin as api;
use protocol::api::admin::billing_server::Billing;
pub(super) use shared::{CONNECTIONS_MAX, Store, page};
use tonic::{Request, Response, Status};

use super::Admin;
use super::client_stream::ClientStream;

type Answer<T> = Result<Response<T>, Status>;

impl Billing for Admin {
    type DraftRunStream = ClientStream<api::DraftProgress>;
    type ExportRunStream = ClientStream<api::ListPart>;

    /// A large file takes longer than other calls may.
    async fn import_file(&self, request: Request<api::ImportFileRequest>) -> Answer<api::ImportFileReply> {
        self.import_billing_file(request.into_inner()).await.map(Response::new)
    }

    async fn edit_readings(&self, request: Request<api::EditReadingsRequest>) -> Answer<api::EditReadingsReply> {
        self.with_timeout(self.edit(request.into_inner())).await
    }

    async fn withdraw_edit(&self, request: Request<api::WithdrawEditRequest>) -> Answer<api::Edit> {
        self.with_timeout(self.withdraw(request.into_inner())).await
    }

    async fn list_edits(&self, request: Request<api::ListEditsRequest>) -> Answer<api::ListEditsReply> {
        self.with_timeout(self.edits(request.into_inner())).await
    }

    async fn assign_meter(&self, request: Request<api::AssignMeterRequest>) -> Answer<api::Edit> {
        self.with_timeout(self.assign(request.into_inner())).await
    }

    async fn set_household(&self, request: Request<api::SetHouseholdRequest>) -> Answer<api::Household> {
        self.with_timeout(self.change_household(request.into_inner())).await
    }

    async fn list_households(&self, request: Request<api::ListHouseholdsRequest>) -> Answer<api::ListHouseholdsReply> {
        self.with_timeout(self.households(request.into_inner())).await
    }

    async fn set_tariff(&self, request: Request<api::Tariff>) -> Answer<api::Tariff> {
        self.with_timeout(self.add_tariff(request.into_inner())).await
    }

    async fn remove_tariff(&self, request: Request<api::RemoveTariffRequest>) -> Answer<api::Tariff> {
        self.with_timeout(self.drop_tariff(request.into_inner())).await
    }

    async fn list_tariffs(&self, _: Request<api::ListTariffsRequest>) -> Answer<api::ListTariffsReply> {
        self.with_timeout(self.tariffs()).await
    }

    async fn draft_run(&self, request: Request<api::DraftRunRequest>) -> Answer<Self::DraftRunStream> {
        self.with_timeout(self.start_draft(request.into_inner())).await
    }

    async fn list_runs(&self, _: Request<api::ListRunsRequest>) -> Answer<api::ListRunsReply> {
        self.with_timeout(self.runs()).await
    }

    async fn get_run(&self, request: Request<api::RunRequest>) -> Answer<api::Run> {
        self.with_timeout(self.one_run(request.into_inner())).await
    }

    async fn list_run_rows(&self, request: Request<api::ListRunRowsRequest>) -> Answer<api::ListRunRowsReply> {
        self.with_timeout(self.run_rows(request.into_inner())).await
    }

    async fn list_statements(&self, request: Request<api::ListStatementsRequest>) -> Answer<api::ListStatementsReply> {
        self.with_timeout(self.statements(request.into_inner())).await
    }

    async fn list_balances(&self, request: Request<api::ListBalancesRequest>) -> Answer<api::ListBalancesReply> {
        self.with_timeout(self.balances(request.into_inner())).await
    }

    async fn settle_row(&self, request: Request<api::SettleRowRequest>) -> Answer<api::Run> {
        self.with_timeout(self.settle(request.into_inner())).await
    }

    async fn issue_run(&self, request: Request<api::RunRequest>) -> Answer<api::Run> {
        self.with_timeout(self.issue(request.into_inner())).await
    }

    async fn discard_run(&self, request: Request<api::RunRequest>) -> Answer<api::Run> {
        self.with_timeout(self.discard(request.into_inner())).await
    }

    async fn explain_amount(&self, request: Request<api::ExplainAmountRequest>) -> Answer<api::Explanation> {
        self.with_timeout(self.explanation(request.into_inner())).await
    }

    async fn export_run(&self, request: Request<api::ExportRunRequest>) -> Answer<Self::ExportRunStream> {
        self.with_timeout(self.start_run_export(request.into_inner())).await
    }
}
