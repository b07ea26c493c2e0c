//! Compares the derived tables with their sources, and has the leader rebuild what is wrong.

use std::sync::Arc;

use api_messages::admin as api;
use billing::Days;
use billing_store::BillingStore;
use control::derived::{Derived, DerivedTables};
use jiff::ToSpan as _;
use message_codes::Message;
use message_codes::coded;
use reading_store::PlantZone;
use reading_store::derived::{Scope, blocks, first_day};
use tonic::Status;

use super::Admin;
use super::client_stream::{ClientStream, StreamSender};
use super::errors::database_error;

/// Results that wait for the client.
const QUEUE: usize = 64;

impl Admin {
    pub(super) async fn start_verifying(
        &self,
        request: api::VerifyDatabaseRequest,
    ) -> Result<ClientStream<api::VerifiedPart>, Status> {
        let permit = self.export_permit()?;
        let asked_from = billing::optional_day("from", &request.from).map_err(Message::invalid_argument)?;
        let state = self.read().await?.state;
        if self.config.mysql.endpoints.is_empty() {
            return Err(coded!(error::NoDatabase).failed_precondition());
        }
        self.require_whole_database()?;
        let mut store = BillingStore::open(&self.reader).await.map_err(database_error)?;
        let first = first_day(&mut store.session).await.map_err(database_error)?.unwrap_or_else(|| self.today());
        let from = asked_from.map_or(first.min(self.today()), |from| from.max(first.min(self.today())));
        let days = Days::new(from, self.today().saturating_add(1.day())).map_err(Message::invalid_argument)?;
        if request.rebuild {
            self.record(coded!(act::DatabaseRebuilt { from }), None).await?;
        }
        let tables = DerivedTables { store: store.into(), state, sanity: self.config.sanity.clone() };
        let task = move |sender| async move {
            let _permit = permit;
            verify(sender, tables, days, request.rebuild).await
        };
        Ok(self.stream(None, QUEUE, self.config.admin.export_patience, task))
    }
}

async fn verify(
    sender: Arc<StreamSender<api::VerifiedPart>>,
    mut tables: DerivedTables,
    days: Days,
    rebuilds: bool,
) -> Result<(), Status> {
    let zone = &PlantZone::new(&tables.state.plant.calendar.zone);
    let blocks = blocks(&mut tables.store.session).await.map_err(database_error)?;
    let months = days.cut(days.each().filter(|day| day.day() == 1));
    let mut parts_left = (months.len() * blocks.len() * Derived::ALL.len()) as u64;
    for days in months.into_iter().rev() {
        for derived in Derived::ALL {
            for &block in &blocks {
                let scope = Scope { days, block, zone };
                let found = tables.verify(derived, scope).await.map_err(database_error)?;
                if rebuilds && !found.wrong.is_empty() {
                    tables.outdate(derived, scope, &found.wrong).await.map_err(database_error)?;
                }
                parts_left -= 1;
                let part = api::VerifiedPart {
                    tables: derived.tables().iter().map(|table| (*table).to_owned()).collect(),
                    entries: found.entries,
                    outdated: found.outdated,
                    wrong: found.wrong.len() as u64,
                    first_wrong_day: found.wrong.first().map(|(day, _)| day.to_string()).unwrap_or_default(),
                    parts_left,
                };
                if sender.send(part).await.is_err() {
                    return Ok(());
                }
            }
        }
    }
    Ok(())
}
