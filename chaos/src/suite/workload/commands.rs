//! Submits commands, and at the end asks what became of them.

use std::collections::BTreeMap;
use std::time::Duration;

use anyhow::{Result, ensure};
use protocol::api::admin::commands_client::CommandsClient;
use protocol::api::admin::{Command, GetCommandRequest, SubmitCommandRequest};
use protocol::mbus::frame::Frame;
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

/// Closes and opens the valves in turn.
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
    }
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
    let call = CommandCall { key, meter, action, span: Span::since(began), ids, is_not_found, end: None };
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
                    found.insert(command.key.clone(), end_of(command));
                }
                Err(status) => open.extend((status.code() != Code::NotFound).then_some(id)),
            }
        }
        ensure!(open.is_empty(), "commands {open:?} are open");
        Ok(())
    })
    .await;
    bed.recorder.with(|history| history.commands.iter_mut().for_each(|call| call.end = found.remove(&call.key)));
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
