//! What `hearth line show` says of the messages of a line that listens.

use api_messages::admin as api;
use client::format::utc_time;
use metering_model::meter::clock_error;

/// The rows that follow those of the line.
pub fn text(messages: &api::LineMessages) -> String {
    let not_stored: u64 = messages.discarded.iter().map(|discarded| discarded.count).sum();
    let mut rows = vec![format!("messages  {} stored and {not_stored} not, since the nodes started", messages.stored)];
    if !messages.silent_nodes.is_empty() {
        let nodes: Vec<_> = messages.silent_nodes.iter().map(u64::to_string).collect();
        rows.push(format!("          without those of node {}, which did not answer", nodes.join(", ")));
    }
    let clock = |clock: &api::GatewayClock| {
        format!("clock     gateway {} is {}: set its clock and time zone", clock.gateway, clock_error(clock.ahead_ms))
    };
    rows.extend(messages.wrong_clocks.iter().map(clock));
    rows.extend(messages.discarded.iter().map(reason_text));
    rows.join("\n")
}

fn reason_text(discarded: &api::DiscardedMessages) -> String {
    let api::DiscardedMessages { outcome, code, count, last_at, why, example, sender, gateway } = discarded;
    let reason = if code == outcome { String::new() } else { format!(" as {code}") };
    let from = if sender.is_empty() { String::new() } else { format!(" from {sender}") };
    let example = if example.is_empty() { String::new() } else { format!("\n  example: {example}") };
    format!(
        "\n{count} {outcome}{reason}, the latest at {} UTC{from} through {gateway}\n  {why}{example}",
        utc_time(*last_at)
    )
}
