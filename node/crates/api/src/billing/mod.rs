//! The service Billing. Its data are in the database, not in the replicated state.
//!
//! ```text
//!   a change:   begin --> write --> file in the journal --> entry in the inventory and the audit log --> commit
//! ```
//!
//! So no change takes effect without its entry. An error on the way drops the connection, and with it the transaction.

mod accounts;
mod buildings;
mod commit;
mod costs;
mod delivery;
mod drafting;
mod edits;
mod exchange_serial;
mod explain;
mod export;
mod holders;
mod households;
mod import;
mod issuers;
mod mailings;
mod named;
mod printing;
mod rename;
mod replacements;
mod review;
mod runs;
mod shared;
mod tariff_names;
mod tariffs;

use api_messages::admin as api;
use api_messages::admin::billing_server::Billing;
pub(super) use rename::rename_act;
pub(super) use shared::{CONNECTIONS_MAX, Store, failed, page};
use tonic::{Request, Response, Status};

use super::Admin;
use super::client_stream::ClientStream;

impl Billing for Admin {
    type DraftRunStream = ClientStream<api::DraftProgress>;
    type ExportRunStream = ClientStream<api::ListPart>;

    calls! {
        edit_readings(api::EditReadingsRequest) -> api::EditReadingsReply = edit;
        withdraw_edit(api::WithdrawEditRequest) -> api::Edit = withdraw;
        list_edits(api::ListEditsRequest) -> api::ListEditsReply = edits;
        assign_meter(api::AssignMeterRequest) -> api::Edit = assign;
        set_household(api::SetHouseholdRequest) -> api::Household = change_household;
        list_households(api::ListHouseholdsRequest) -> api::ListHouseholdsReply = households;
        get_building(api::GetBuildingRequest) -> api::GetBuildingReply = building;
        read_flats(api::ReadFlatsRequest) -> api::ReadFlatsReply = flats_of_file;
        set_building(api::SetBuildingRequest) -> api::SetBuildingReply = change_building;
        set_tariff(api::Tariff) -> api::Tariff = add_tariff;
        change_tariff(api::Tariff) -> api::Tariff = add_tariff_with_rest;
        try_tariff(api::TryTariffRequest) -> api::TariffTrial = trial_of_tariff;
        export_tariff(api::ExportTariffRequest) -> api::PriceListFile = price_list;
        remove_tariff(api::RemoveTariffRequest) -> api::Tariff = drop_tariff;
        list_tariffs(api::ListTariffsRequest) -> api::ListTariffsReply = tariffs;
        set_cost(api::Cost) -> api::Cost = add_cost;
        remove_cost(api::RemoveCostRequest) -> api::Cost = drop_cost;
        list_costs(api::ListCostsRequest) -> api::ListCostsReply = costs;
        set_advance(api::Advance) -> api::Advance = add_advance;
        list_advances(api::ListAdvancesRequest) -> api::ListAdvancesReply = advances;
        draft_run(api::DraftRunRequest) -> Self::DraftRunStream = start_draft;
        list_runs(api::ListRunsRequest) -> api::ListRunsReply = runs;
        list_outdated_runs(api::ListOutdatedRunsRequest) -> api::ListRunsReply = outdated_runs;
        confirm_run(api::ConfirmRunRequest) -> api::Run = confirm;
        get_run(api::RunRequest) -> api::Run = one_run;
        check_run(api::RunRequest) -> api::CheckRunReply = refusal_of_run;
        list_run_rows(api::ListRunRowsRequest) -> api::ListRunRowsReply = run_rows;
        list_statements(api::ListStatementsRequest) -> api::ListStatementsReply = statements;
        list_balances(api::ListBalancesRequest) -> api::ListBalancesReply = balances;
        settle_row(api::SettleRowRequest) -> api::Run = settle;
        issue_run(api::RunRequest) -> api::Run = issue;
        discard_run(api::RunRequest) -> api::Run = discard;
        explain_amount(api::ExplainAmountRequest) -> api::Explanation = explanation;
        export_run(api::ExportRunRequest) -> Self::ExportRunStream = start_run_export;
    }

    /// A station with years of statements takes longer than other calls may. A caller who goes away must not end it before its commit.
    async fn rename_place(
        &self,
        request: Request<api::RenamePlaceRequest>,
    ) -> Result<Response<api::RenamePlaceReply>, Status> {
        let admin = self.clone();
        let renaming = tokio::spawn(async move { admin.rename(request.into_inner()).await });
        renaming.await.map_err(|_| crate::errors::node_stopping())?.map(Response::new)
    }

    /// A large file takes longer than other calls may.
    async fn import_file(
        &self,
        request: Request<api::ImportFileRequest>,
    ) -> Result<Response<api::ImportFileReply>, Status> {
        self.import_billing_file(request.into_inner()).await.map(Response::new)
    }
}
