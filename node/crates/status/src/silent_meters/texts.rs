//! A cause of silent meters as people read it, and as a code for programs.

use api_messages::admin::Silence;
use message_codes::coded;
use message_codes::{Coded, Message, reason};
use meter_protocols::exchange::LineFault::{NoMainRegister, WrongMeter};
use meter_protocols::miss_reason::MissReason::{self, Line, Refused};
use metering_model::meter::NodeId;
use plant_state::State;

use super::{Cause, SilentGroup, advice};
use crate::names::{line_name, meter_name};

struct CauseText {
    /// Which node, gateway, line .. is silent.
    subject: String,
    coded: Coded,
    remedy: String,
}

/// `coded` with the code and the parameters of `advice`, from which a client words that in its language.
fn with_advice(mut coded: Coded, advice: Option<Message>) -> Coded {
    if let Some(Message { code, parameters, .. }) = advice {
        coded.parameters.extend(parameters.into_iter().chain([("advice".to_owned(), code)]));
    }
    coded
}

pub(super) fn message(state: &State, cause: &Cause, group: &SilentGroup<'_>) -> Silence {
    let CauseText { subject, coded: Coded { code, parameters }, remedy } = cause_text(state, cause, group);
    let (meters, lines, since) = group.extent();
    let examples = group.examples.iter().map(|meter| meter_name(state, *meter)).collect();
    let reason = reason::ALL.iter().find(|known| parameters.get("reason").is_some_and(|reason| reason == known.code));
    let why = reason.map_or("", |known| known.means).to_owned();
    Silence { code, parameters, meters, lines, since, subject, why, remedy, examples }
}

impl SilentGroup<'_> {
    /// The parameters `meters`, `lines` and `since`, which every cause has.
    fn extent(&self) -> (u64, u64, u64) {
        (self.meters, self.lines.len() as u64, self.since)
    }
}

fn cause_text(state: &State, cause: &Cause, group: &SilentGroup<'_>) -> CauseText {
    let (reason, (meters, lines, since)) = (group.main_reason(), group.extent());
    match cause {
        Cause::Node(node, reason) => node_text(state, group, *node, reason),
        Cause::NoOwner => {
            let line = group.lines.first().map(|line| line_name(state, *line)).unwrap_or_default();
            let more =
                if group.lines.len() > 1 { format!(" and {} more", group.lines.len() - 1) } else { String::new() };
            let remedy = format!("see why no node holds it: `hearth line show {line}`");
            let coded = coded!(cause::LinesWithoutOwner { line, reason, meters, lines, since });
            CauseText { subject: format!("line {line}{more}"), coded, remedy }
        }
        Cause::Gateway(host) => {
            let remedy =
                "check that it has power and that its network is up; `hearth line list --down` names its lines";
            let coded = coded!(cause::GatewaySilent { gateway: host, reason, meters, lines, since });
            CauseText { subject: format!("gateway {host}"), coded, remedy: remedy.to_owned() }
        }
        Cause::Line(line) => {
            let advice = advice::of_line(state, *line, reason, &group.listed);
            let advice = advice.or_else(|| advice::of_channel(state, *line, reason, group.why));
            let line = line_name(state, *line);
            let remedy = match &advice {
                Some(advice) if advice::is_without_answers(reason) => {
                    format!("{advice}; `hearth line trace {line}` shows what is sent and received")
                }
                Some(advice) => advice.text.clone(),
                None => line_remedy(reason, group.why, &line),
            };
            let coded = with_advice(coded!(cause::LineSilent { line, reason, meters, lines, since }), advice);
            CauseText { subject: format!("line {line}"), coded, remedy }
        }
        Cause::Building([region, station, community, building]) => {
            let place: Vec<_> =
                [region, station, community].into_iter().filter(|name| !name.is_empty()).cloned().collect();
            let subject = format!("building {building} {}", place.join(" ")).trim_end().to_owned();
            let coded =
                coded!(cause::BuildingSilent { region, station, community, building, reason, meters, lines, since });
            let remedy = "check whether its riser or its branch of the bus has power: other meters of the line answer";
            CauseText { subject, coded, remedy: remedy.to_owned() }
        }
        Cause::Meters(_) => meters_text(state, group, reason),
        Cause::Model(profile) => {
            let subject = match profile.as_str() {
                "" => "meters without a profile".to_owned(),
                profile => format!("meters with the profile {profile}"),
            };
            let remedy = "see what they say: `hearth reading list --flagged -o json`, and `hearth decode`".to_owned();
            let coded = coded!(cause::ModelUndecodable { profile, reason, meters, lines, since });
            CauseText { subject, coded, remedy }
        }
        Cause::NotListed(node) => {
            let name = node_name(state, *node);
            let reason = reason::NotListed::CODE;
            let coded = coded!(cause::MetersNotListed { node, name, reason, meters, lines, since });
            let remedy = "ask again; where very many meters are silent, only their number is shown".to_owned();
            CauseText { subject: format!("other meters of node {node} ({name})"), coded, remedy }
        }
        Cause::Others => {
            let remedy = "fix what is named first; `hearth line list --down` names all lines".to_owned();
            let coded = coded!(cause::CausesNotListed { reason: reason::NotListed::CODE, meters, lines, since });
            CauseText { subject: "other causes".to_owned(), coded, remedy }
        }
    }
}

fn node_text(state: &State, group: &SilentGroup<'_>, node: NodeId, reason: &str) -> CauseText {
    let (name, (meters, lines, since)) = (node_name(state, node), group.extent());
    let remedy = match reason {
        "node-dead" => "start it again: no other node may hold these lines",
        "node-without-lease" => "check its network to the leader, and its clock",
        _ => "check its network to the gateways: other nodes read their meters",
    };
    CauseText {
        subject: format!("node {node} ({name})"),
        coded: coded!(cause::NodeSilent { node, name, reason, meters, lines, since }),
        remedy: remedy.to_owned(),
    }
}

fn meters_text(state: &State, group: &SilentGroup<'_>, reason: &str) -> CauseText {
    let names: Vec<_> = group.examples.iter().map(|meter| meter_name(state, *meter)).collect();
    let first = names.first().cloned().unwrap_or_default();
    let more = if group.meters > names.len() as u64 { " .." } else { "" };
    let subject = format!("{} {}{more}", if group.meters == 1 { "meter" } else { "meters" }, names.join(", "));
    let advice = group.examples.first().and_then(|meter| advice::of_meter(state, *meter, reason));
    let step = match MissReason::reported(reason) {
        Some(Line(WrongMeter)) => Some("`hearth reading list --flagged` shows which meter answers".to_owned()),
        Some(Line(NoMainRegister)) => Some(format!(
            "`hearth reading list {first} -o json` has its telegram, and `hearth reading redecode` then fills the missed slots"
        )),
        Some(Refused) => Some(format!("see what it says: `hearth ledger --from 24h --unread --meter {first}`")),
        _ => advice.is_none().then(|| format!("see why: `hearth ledger --from 24h --unread --meter {first}`")),
    };
    let is_one = group.meters == 1;
    let advised =
        advice.as_ref().map(|advice| if is_one { advice.text.clone() } else { format!("for {first}, {advice}") });
    let remedy = Vec::from_iter(advised.into_iter().chain(step)).join("; ");
    let (meters, lines, since) = group.extent();
    let coded = coded!(cause::MetersSilent { meter: first, reason, meters, lines, since });
    CauseText { subject, coded: with_advice(coded, advice.filter(|_| is_one)), remedy }
}

fn line_remedy(reason: &str, why: &str, line: &str) -> String {
    match reason {
        "connection-refused" => "check that the gateway serves this port, and that nobody else is connected to it",
        "no-such-device" => "plug the device in, or correct the line's endpoint",
        "permission-denied" => "let hearth's user open the port: on most systems the group dialout may",
        "device-busy" => "end the other program that has the port open",
        "unreachable" => "check that the gateway has power and that its network is up",
        "unit-not-connected" => "check that the unit has power and a network, and which addresses it calls",
        "line-busy" => "find the other master and take it off the line",
        "no-lease" => "check the node's network to the leader",
        "receiver-silent" => "check the model in the line's endpoint, its port and its baud rate",
        "receiver-setup" | "broker-refuses" if !why.is_empty() => why,
        "line-down" => "wait: its channel is open again, and its meters are read in their next slots",
        _ => return format!("see what the line says: `hearth line show {line}`"),
    }
    .to_owned()
}

fn node_name(state: &State, node: NodeId) -> String {
    state.membership.members.get(&node).map(|member| member.name.clone()).unwrap_or_default()
}
