//! Gathers the readings and the commands that tell where a meter's valve stands.

use analysis::now::home::{Order, valve_message};
use api_messages::admin as api;
use heat::now::Reading;
use metering_model::meter::{Dialect, Quality};
use tonic::Status;

use crate::Admin;
use crate::billing::failed;
use crate::names::find_meter;

/// The most verified commands that are searched for one to the valve.
const COMMANDS_MAX: u32 = 100;
/// How far before a meter's last reading one that tells the position is looked for, ms.
const LOOKED_BACK: u64 = 7 * 86_400_000;

impl Admin {
    pub(crate) async fn valve_of_meter(&self, request: api::GetMeterRequest) -> Result<api::Valve, Status> {
        let state = self.read().await?.state;
        let meter = find_meter(&state, &request.name)?;
        let dialect = meter.address.dialect();
        let verified =
            api::ListCommandsRequest { meter: meter.name.clone(), state: "verified".to_owned(), ..Default::default() };
        let commands = self.list_commands(&verified, COMMANDS_MAX).await?.commands;
        let as_order = |command| Order { meter: meter.id.0, command, reason: String::new() };
        let orders = Vec::from_iter(commands.into_iter().map(as_order));
        match self.readings_of_valve(meter.id.0, dialect).await {
            Ok(readings) => Ok(valve_message(meter.id.0, dialect, &readings, &orders)),
            // A recent command tells the position without the database.
            Err(error) => {
                let valve = valve_message(meter.id.0, dialect, &[], &orders);
                if valve.state.is_empty() { Err(error) } else { Ok(valve) }
            }
        }
    }

    /// Returns the last reading of `meter`, and those before it if they may tell more about its valve.
    async fn readings_of_valve(&self, meter: u64, dialect: Dialect) -> Result<Vec<Reading>, Status> {
        let mut store = self.heat_store().await?;
        let newest = store.newest_readings(&[meter]).await.map_err(failed)?;
        let Some((_, last)) = newest.into_iter().find(|(id, _)| *id == meter) else { return Ok(Vec::new()) };
        let has_other_messages = dialect != Dialect::Cjt188 && !last.is_of_heat_meter();
        let may_omit_valve = has_other_messages || last.quality.has(Quality::BACKFILLED);
        if last.valve_state().is_some() || !may_omit_valve {
            return Ok(vec![last]);
        }
        let mut recent = store.readings_since(&[meter], last.slot.saturating_sub(LOOKED_BACK)).await.map_err(failed)?;
        Ok(recent.remove(&meter).unwrap_or_default())
    }
}
