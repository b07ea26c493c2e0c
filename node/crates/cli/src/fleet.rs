//! `hearth fleet` and `hearth cloud`: how many nodes there are on machines of the cloud, and why.

use api_messages::admin as api;
use clap::Subcommand;
use client::failure::Failure;
use client::format::{duration, utc_time};
use client::output::{List, Out};
use client::session::Session;
use client::{json, output};
use message_codes::counted;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Show the cloud servers, the load and the current autoscaling decision
    Show,
    /// Turn autoscaling on, or change its rules
    ///
    /// Nodes are added while the load is above the target, or when one is dead. A surplus node is drained and then
    /// retired.
    Set {
        /// Minimum number of nodes
        #[arg(long)]
        min: u32,
        /// Maximum number of nodes
        #[arg(long)]
        max: u32,
        /// Target load as a share of capacity, such as 70%
        #[arg(long, default_value = "70%", value_parser = percent)]
        target_load: u32,
        /// Capacity of a node, in concurrently busy lines
        #[arg(long, default_value_t = 1_000)]
        lines_at_once: u32,
    },
    /// Turn autoscaling off
    Unset,
}

#[derive(Debug, Subcommand)]
pub enum CloudCommand {
    /// Check the credentials, image, flavor, network and quotas for new servers
    Check,
}

fn percent(text: &str) -> Result<u32, String> {
    text.trim_end_matches('%').trim().parse().map_err(|_| "write it as 70%".to_owned())
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    let mut fleet = session.fleet();
    let reply = match command {
        Command::Show => fleet.get(api::GetFleetRequest {}).await.map_err(Failure::of_read)?,
        Command::Set { min, max, target_load, lines_at_once } => {
            let rules = Some(api::FleetRules { min, max, target_percent: target_load, lines_at_once });
            fleet.set_rules(api::SetFleetRulesRequest { rules }).await.map_err(Failure::of_change)?
        }
        Command::Unset => {
            fleet.set_rules(api::SetFleetRulesRequest { rules: None }).await.map_err(Failure::of_change)?
        }
    };
    let reply = reply.into_inner();
    out.show(|| json::message(&reply), || fleet_text(&reply, out.is_wide()))
}

pub async fn run_cloud(command: CloudCommand, session: &Session, out: Out) -> Result<(), Failure> {
    let CloudCommand::Check = command;
    let reply = session.fleet().check_cloud(api::CheckCloudRequest {}).await.map_err(Failure::of_read)?.into_inner();
    out.list(&List::of("findings", &reply.findings), || findings_text(&reply.findings))?;
    if reply.findings.iter().all(|finding| finding.error.is_empty()) { Ok(()) } else { Err(Failure::Reported) }
}

fn findings_text(findings: &[api::CloudFinding]) -> String {
    let rows = findings.iter().map(|finding| {
        let (mark, text) = if finding.error.is_empty() { ("ok", &finding.found) } else { ("WRONG", &finding.error) };
        [finding.thing.clone(), mark.to_owned(), text.clone()]
    });
    output::table(["THING", "", "FOUND"], &[], rows)
}

fn fleet_text(reply: &api::FleetReply, is_wide: bool) -> String {
    let mut lines = vec![summary(reply)];
    if let Some(error) = reply.status.as_ref().map(|status| &status.error).filter(|error| !error.is_empty()) {
        lines.push(format!("the cloud cannot be asked, and nothing is changed meanwhile: {error}"));
    }
    for api::UnknownServer { server, machine } in reply.status.iter().flat_map(|status| &status.unknown_servers) {
        lines.push(format!("server {server} ({machine}) belongs to no machine, and is kept: see `hearth status`"));
    }
    if !reply.machines.is_empty() {
        lines.push(String::new());
        lines.push(machines_text(&reply.machines, is_wide));
    }
    lines.join("\n")
}

/// How many nodes there are, how busy they are, and what follows from it.
fn summary(reply: &api::FleetReply) -> String {
    let Some(status) = &reply.status else {
        return match reply.has_cloud {
            true => "the leader has not looked at the cloud yet: ask again in some seconds".to_owned(),
            false => {
                "no cloud is configured: set [cloud] with `hearth config set` (docs/operate/openstack.md)".to_owned()
            }
        };
    };
    let busy = status.lines_busy_permille as f64 / 1_000.0;
    let nodes = format!("{}, on {busy:.1} lines at the same time", counted(status.nodes, "node"));
    let Some(rules) = &reply.rules else {
        return format!("{nodes}; machines come and go only when somebody wants it (`hearth fleet set`)");
    };
    let api::FleetRules { min, max, target_percent, lines_at_once } = rules;
    let load = format!(
        "{} % of their capacity of {lines_at_once} each, the target is {target_percent} %",
        status.load_percent
    );
    let what = match status.action.as_str() {
        "grow" => "one more is wanted",
        "shrink" => "one less is wanted",
        _ => "that stays so",
    };
    if status.why.is_empty() {
        return format!("{nodes}: {load}\n{min} to {max} nodes are allowed; the leader has not looked yet");
    }
    let lasts = duration(status.why_for_ms);
    format!("{nodes}: {load}\n{min} to {max} nodes are allowed; {what}: {}, for {lasts}", why_text(&status.why))
}

fn why_text(why: &str) -> &str {
    match why {
        "below-min" => "there are fewer than the least number",
        "above-max" => "there are more than the greatest number",
        "busy" => "the load is above the target",
        "busy-at-max" => "the load is above the target, but there may be no more",
        "idle" => "one less would be enough",
        "idle-at-min" => "one less would be enough, but none can go",
        "fits" => "the load fits",
        "changing" => "a machine is coming or going",
        "unsettled" => "some lines have no node, so the load is not known",
        other => other,
    }
}

fn machines_text(machines: &[api::Machine], is_wide: bool) -> String {
    let row = |machine: &api::Machine| {
        let node = if machine.node == 0 { String::new() } else { machine.node.to_string() };
        let by = if machine.wanted_by.is_empty() { "the rules" } else { &machine.wanted_by };
        let fault = match machine.fault.as_str() {
            "" => String::new(),
            code => format!("{code}, since {}: {}", utc_time(machine.fault_since), machine.fault_detail),
        };
        let row =
            [machine.name.clone(), machine.phase.clone(), node, utc_time(machine.wanted_at), by.to_owned(), fault];
        (row, [machine.address.clone(), machine.server.clone()])
    };
    let rows = machines.iter().map(row);
    if is_wide {
        let columns = ["MACHINE", "PHASE", "NODE", "WANTED (UTC)", "BY", "FAULT", "ADDRESS", "SERVER"];
        let wide = rows.map(|([a, b, c, d, e, f], [g, h])| [a, b, c, d, e, f, g, h]);
        return output::table(columns, &["NODE"], wide);
    }
    output::table(["MACHINE", "PHASE", "NODE", "WANTED (UTC)", "BY", "FAULT"], &["NODE"], rows.map(|(row, _)| row))
}
