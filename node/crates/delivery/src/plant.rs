//! What every part of delivery needs of its node.

use std::sync::Arc;

use anyhow::ensure;
use base::clock::cluster_now;
use base::config::Config;
use billing::Days;
use billing_store::BillingStore;
use cluster::Cluster;
use consumption::bills::Calculator;
use jiff::Timestamp;
use jiff::civil::{Date, DateTime};
use jiff::tz::TimeZone;
use plant_state::State;
use plant_state::plant::Selector;
use reading_store::{DatabaseError, PlantZone, SessionPurpose};

#[derive(Debug, Clone)]
pub struct Plant {
    pub cluster: Cluster,
    pub config: Arc<Config>,
}

impl Plant {
    pub(crate) fn state(&self) -> Arc<State> {
        self.cluster.state().state
    }

    pub(crate) fn zone(&self) -> PlantZone {
        PlantZone::new(&self.state().plant.calendar.zone)
    }

    pub(crate) fn time_zone(&self) -> TimeZone {
        TimeZone::get(self.zone().name()).unwrap_or(TimeZone::UTC)
    }

    pub fn local_time(&self) -> DateTime {
        let now = Timestamp::from_millisecond(cluster_now().0.cast_signed());
        self.time_zone().to_datetime(now.unwrap_or_default())
    }

    pub(crate) fn today(&self) -> Date {
        self.zone().day_of(cluster_now())
    }

    pub(crate) async fn calculator(
        &self,
        store: &mut BillingStore,
        period: Days,
        selector: Selector,
    ) -> Result<Calculator, DatabaseError> {
        Calculator::new(store, self.state(), &self.config.sanity, period, selector).await
    }

    /// `open`, or else a new connection. Fails while the database lacks anything: that may be a new address or a revocation.
    pub(crate) async fn whole_store(&self, open: Option<BillingStore>) -> anyhow::Result<BillingStore> {
        let state = self.state();
        state.require_whole_database().map_err(|refused| anyhow::anyhow!("{}", refused.message()))?;
        let mut store = match open {
            Some(store) => store,
            None => reading_store::connect(&self.config.mysql, SessionPurpose::Write).await?.into(),
        };
        store.require_checkpoint(state.readable_checkpoint()).await?;
        let expected = state.inventory.last_change;
        ensure!(store.last_change(expected).await? >= expected, "the database lacks changes of billing data");
        Ok(store)
    }
}
