//! Imports meters, and changes their schedules.

use std::time::Duration;

use anyhow::Result;
use api_messages::admin::meters_client::MetersClient;
use api_messages::admin::{GetMeterRequest, ImportMetersRequest, MeterSpec};
use tonic::Status;

use super::Client;
use crate::random::Random;
use crate::suite::history::{Import, Span, now};
use crate::suite::plant::{self, HOMES_LINE, INTERVAL_MAX_S, INTERVAL_S};
use crate::suite::retry::retry;
use crate::suite::testbed::Testbed;

const ADD_PAUSE: Duration = Duration::from_secs(2);
const CHANGE_PAUSE: Duration = Duration::from_secs(5);
const RETRY_PAUSE: Duration = Duration::from_millis(200);

/// Adds the rest of the plant's meters in the first half of the run. Between them it adds disabled ones, which only take an id.
pub async fn add_meters(mut client: Client<'_>, length: Duration) {
    let (_, mut later) = plant::meter_specs(&client.bed.config);
    let every = (length.as_secs() / ADD_PAUSE.as_secs() / (2 * later.len() as u64)).max(1);
    for serial in 1_u64.. {
        if !client.pause(ADD_PAUSE).await {
            return;
        }
        let meter = later.pop_if(|_| serial.is_multiple_of(every)).unwrap_or_else(|| disabled(serial));
        import(&mut client, meter).await;
    }
}

/// Takes an id that the next restore of the same backup must not give again.
pub async fn import_between_restores(bed: &Testbed) -> Result<()> {
    let began = now();
    let meter = disabled(began.cast_unsigned());
    let mut random = Random::new(bed.seed);
    let id = retry("an import", async || Ok(import_once(bed, &bed.api.any_node(&mut random), &meter).await?)).await?;
    let import = Import { meter: meter.name, span: Span::since(began), id: Some(id), ..Import::default() };
    bed.recorder.with(|history| history.imports.push(import));
    Ok(())
}

fn disabled(serial: u64) -> MeterSpec {
    MeterSpec {
        name: format!("disabled-{serial}"),
        line: HOMES_LINE.to_owned(),
        dialect: "cjt188".to_owned(),
        address: format!("9{serial:013}"),
        disabled: true,
        ..MeterSpec::default()
    }
}

pub async fn change_schedules(mut client: Client<'_>) {
    let (meters, _) = plant::meter_specs(&client.bed.config);
    let intervals = Vec::from_iter(INTERVAL_S..=INTERVAL_MAX_S);
    while client.pause(CHANGE_PAUSE).await {
        let meter = client.random.pick(&meters).cloned().unwrap_or_default();
        let interval_s = client.random.pick(&intervals).copied().unwrap_or(INTERVAL_S);
        import(&mut client, MeterSpec { interval_s, ..meter }).await;
    }
}

async fn import(client: &mut Client<'_>, meter: MeterSpec) {
    let began = now();
    let mut was_retried = false;
    let id = loop {
        match import_once(client.bed, &client.any_node(), &meter).await {
            Ok(id) => break Some(id),
            Err(_) if client.pause(RETRY_PAUSE).await => was_retried = true,
            Err(_) => break None,
        }
    };
    let import = Import { meter: meter.name, span: Span::since(began), interval_s: meter.interval_s, was_retried, id };
    client.bed.recorder.with(|history| history.imports.push(import));
}

/// Returns the meter's id.
async fn import_once(bed: &Testbed, node: &str, meter: &MeterSpec) -> Result<u64, Status> {
    let request = ImportMetersRequest { meters: vec![meter.clone()], ..Default::default() };
    let imported = bed.api.call(node, async |console| {
        MetersClient::new(console.clone()).import(request).await?;
        MetersClient::new(console).get(GetMeterRequest { name: meter.name.clone() }).await
    });
    Ok(imported.await?.id)
}
