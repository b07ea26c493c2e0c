//! Submits commands, and at the end asks what became of them.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Result, ensure};
use api_messages::admin::commands_client::CommandsClient;
use api_messages::admin::{Command, GetCommandRequest, SubmitBatchRequest, SubmitCommandRequest};
use meter_protocols::mbus::frame::Frame;
use tonic::Code;

use super::Client;
use crate::field::responder::hex;
use crate::random::Random;
use crate::suite::history::{CommandCall, CommandEnd, Ms, Span, now};
use crate::suite::plant;
use crate::suite::retry::retry;
use crate::suite::testbed::Testbed;

/// A deadline that ends within the exchange, some that a failover outlasts, and one that it does not.
const DEADLINES_MS: [u64; 5] = [450, 1_000, 2_500, 4_000, 10_000];
const TELEGRAM_PAUSE: Duration = Duration::from_millis(600);
const VALVE_PAUSE: Duration = Duration::from_millis(1_500);
/// One valve command in so many is followed by a paced batch that is called off.
const BATCH_EVERY: u32 = 6;
/// The second command of such a batch waits for 3 s.
const BATCH_PER_MINUTE: u32 = 20;
const BATCH_DEADLINE_MS: u64 = 10_000;
const RETRY_PAUSE: Duration = Duration::from_millis(100);

/// Reads on demand, and raw telegrams. No two of those have the same bytes, so the ledger shows when each was sent.
pub async fn send_telegrams(mut client: Client<'_>) {
    let meters: Vec<_> = plant::first_meters(&client.bed.config).collect();
    let mut serial = 0_u32;
    while client.pause(TELEGRAM_PAUSE).await {
        let Some(meter) = client.random.pick(&meters) else { return };
        serial += 1;
        let action = match meter.address.parse() {
            // SND_UD with a selection of records, which the simulated meter acknowledges and ignores.
            Ok(address) if meter.dialect == "mbus" => {
                let data = [&[0x08][..], &serial.to_be_bytes()].concat();
                format!("raw={}", hex(&Frame::Long { control: 0x43, address, ci: 0x51, data }.encode()))
            }
            _ => "read-now".to_owned(),
        };
        submit(&mut client, format!("telegram-{serial}"), &meter.name, action).await;
    }
}

/// Closes and opens the valves in turn. Some commands come while an older one waits for its turn.
pub async fn move_valves(mut client: Client<'_>) {
    let meters = plant::first_meters(&client.bed.config).filter(|meter| meter.valve && meter.dialect == "cjt188");
    let mut meters: Vec<_> = meters.collect();
    meters.sort_by_key(|meter| (!meter.fault.jammed_valve, meter.name.rsplit('-').next()));
    let actions = ["valve-close", "valve-open"].into_iter().cycle();
    let orders = actions.flat_map(|action| meters.iter().map(move |meter| (meter, action)));
    for (serial, (meter, action)) in (1..).zip(orders) {
        if !client.pause(VALVE_PAUSE).await {
            return;
        }
        submit(&mut client, format!("valve-{serial}"), &meter.name, action.to_owned()).await;
        if serial % BATCH_EVERY == 1 {
            call_off_paced_batch(&mut client, serial).await;
        }
    }
}

/// Closes two valves of one building at a slow pace, and opens the second one before its turn has come.
async fn call_off_paced_batch(client: &mut Client<'_>, serial: u32) {
    let homes = plant::first_meters(&client.bed.config).filter(|meter| meter.name.starts_with(plant::HOMES_LINE));
    let mut meters = Vec::from_iter(homes.filter(|meter| meter.valve).map(|meter| meter.name.clone()).take(2));
    // A batch takes the meters of a line in the order of their names.
    meters.sort();
    let Some(waiting) = meters.last().cloned() else { return };
    let request = SubmitBatchRequest {
        meters,
        action: "valve-close".to_owned(),
        deadline_ms: BATCH_DEADLINE_MS,
        key: format!("paced-{serial}"),
        per_minute: BATCH_PER_MINUTE,
        ..Default::default()
    };
    submit_batch(client, request).await;
    submit(client, format!("called-off-{serial}"), &waiting, "valve-open".to_owned()).await;
}

/// Submits a batch until there is an answer, and records a call for each of its meters.
async fn submit_batch(client: &mut Client<'_>, request: SubmitBatchRequest) {
    let began = now();
    let first = loop {
        let node = client.any_node();
        let call = async |console| CommandsClient::new(console).submit_batch(request.clone()).await;
        match client.bed.api.call(&node, call).await {
            Ok(reply) => break reply.batch.map(|batch| batch.id),
            Err(_) if client.pause(RETRY_PAUSE).await => {}
            Err(_) => break None,
        }
    };
    let calls = (0..).zip(&request.meters).map(|(place, meter)| CommandCall {
        key: request.key.clone(),
        meter: meter.clone(),
        action: request.action.clone(),
        span: Span::since(began),
        ids: Vec::from_iter(first.map(|first| first + place)),
        others_in_batch: request.meters.len() - 1,
        ..CommandCall::default()
    });
    client.bed.recorder.with(|history| history.commands.extend(calls));
}

/// Submits until there is an answer. One command in three is submitted again, as if that answer had been lost.
async fn submit(client: &mut Client<'_>, key: String, meter: &str, action: String) {
    let deadline_ms = client.random.pick(&DEADLINES_MS).copied().unwrap_or_default();
    let request = SubmitCommandRequest { meter: meter.to_owned(), action, deadline_ms, key, ..Default::default() };
    let (began, answers, mut ids) = (now(), 1 + usize::from(client.is_one_in(3)), Vec::new());
    let mut is_not_found = false;
    while ids.len() < answers && !is_not_found {
        let node = client.any_node();
        match client
            .bed
            .api
            .call(&node, async |console| CommandsClient::new(console).submit(request.clone()).await)
            .await
        {
            Ok(command) => ids.push(command.id),
            Err(status) if status.code() == Code::NotFound => is_not_found = true,
            Err(_) if client.pause(RETRY_PAUSE).await => {}
            Err(_) => break,
        }
    }
    let SubmitCommandRequest { meter, action, key, .. } = request;
    let call = CommandCall { key, meter, action, span: Span::since(began), ids, is_not_found, ..Default::default() };
    client.bed.recorder.with(|history| history.commands.push(call));
}

/// Waits until every command has ended, and records how.
pub async fn ask_for_outcomes(bed: &Testbed) -> Result<()> {
    let mut random = Random::new(bed.seed);
    let ids: Vec<_> =
        bed.recorder.with(|history| history.commands.iter().filter_map(|call| call.ids.last().copied()).collect());
    let (mut found, mut open) = (BTreeMap::new(), ids);
    let waited = retry("the end of every command", async || {
        for id in std::mem::take(&mut open) {
            let get = async |console| CommandsClient::new(console).get(GetCommandRequest { id }).await;
            match bed.api.call(&bed.api.any_node(&mut random), get).await {
                Ok(command) => {
                    open.extend(matches!(command.state.as_str(), "queued" | "running").then_some(id));
                    found.insert((command.key.clone(), command.meter.clone()), end_of(command));
                }
                Err(status) => open.extend((status.code() != Code::NotFound).then_some(id)),
            }
        }
        ensure!(open.is_empty(), "commands {open:?} are open");
        Ok(())
    })
    .await;
    let note_end = |call: &mut CommandCall| call.end = found.remove(&(call.key.clone(), call.meter.clone()));
    bed.recorder.with(|history| history.commands.iter_mut().for_each(note_end));
    waited
}

fn end_of(command: Command) -> CommandEnd {
    let starts = command.history.iter().filter(|change| change.state == "running");
    CommandEnd {
        deadline: command.deadline as Ms,
        at: command.history.last().map_or(command.requested_at, |change| change.at) as Ms,
        starts: starts.map(|start| (start.at as Ms, start.epoch)).collect(),
        state: command.state,
        detail: command.detail,
    }
}
