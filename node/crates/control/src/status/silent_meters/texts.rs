//! A cause of silent meters as people read it, and as a code for programs.

use base::codes::{Coded, REASONS};
use protocol::api::admin::Silence;
use protocol::meter::NodeId;
use raft_store::state::State;

use super::{Cause, SilentGroup};
use crate::status::names::{line_name, meter_name};

struct CauseText {
    /// Which node, gateway, line .. is silent.
    subject: String,
    code: &'static str,
    /// Those that only this code has.
    parameters: Vec<(&'static str, String)>,
    reason: String,
    remedy: String,
}

pub(super) fn message(state: &State, cause: &Cause, group: &SilentGroup) -> Silence {
    let CauseText { subject, code, parameters, reason, remedy } = cause_text(state, cause, group);
    let (meters, lines, since) = (group.meters, group.lines.len() as u64, group.since);
    let common = [
        ("reason", reason.clone()),
        ("meters", meters.to_string()),
        ("lines", lines.to_string()),
        ("since", since.to_string()),
    ];
    let Coded { code, parameters } = Coded::new(code, parameters.into_iter().chain(common));
    let examples = group.examples.iter().map(|meter| meter_name(state, *meter)).collect();
    let why = REASONS.iter().find(|known| known.name == reason).map_or("", |known| known.means).to_owned();
    Silence { code, parameters, meters, lines, since, subject, why, remedy, examples }
}

fn cause_text(state: &State, cause: &Cause, group: &SilentGroup) -> CauseText {
    let reason = group.main_reason().to_owned();
    match cause {
        Cause::Node(node, reason) => node_text(state, *node, reason),
        Cause::NoOwner => {
            let line = group.lines.first().map(|line| line_name(state, *line)).unwrap_or_default();
            let more =
                if group.lines.len() > 1 { format!(" and {} more", group.lines.len() - 1) } else { String::new() };
            let remedy = format!("see why no node holds it: `hearth line show {line}`");
            let (subject, parameters) = (format!("line {line}{more}"), vec![("line", line)]);
            CauseText { subject, code: "lines-without-owner", parameters, reason, remedy }
        }
        Cause::Gateway(host) => {
            let remedy =
                "check that it has power and that its network is up; `hearth line list --down` names its lines";
            let (subject, parameters) = (format!("gateway {host}"), vec![("gateway", host.clone())]);
            CauseText { subject, code: "gateway-silent", parameters, reason, remedy: remedy.to_owned() }
        }
        Cause::Line(line) => {
            let line = line_name(state, *line);
            let remedy = line_remedy(&reason, &line);
            let (subject, parameters) = (format!("line {line}"), vec![("line", line)]);
            CauseText { subject, code: "line-silent", parameters, reason, remedy }
        }
        Cause::Building([station, community, building]) => {
            let place: Vec<_> = [station, community].into_iter().filter(|name| !name.is_empty()).cloned().collect();
            let subject = format!("building {building} {}", place.join(" ")).trim_end().to_owned();
            let parameters =
                vec![("station", station.clone()), ("community", community.clone()), ("building", building.clone())];
            let remedy = "check whether its riser or its branch of the bus has power: other meters of the line answer";
            CauseText { subject, code: "building-silent", parameters, reason, remedy: remedy.to_owned() }
        }
        Cause::Meters(_) => meters_text(state, group, reason),
        Cause::Model(profile) => {
            let subject = match profile.as_str() {
                "" => "meters without a profile".to_owned(),
                profile => format!("meters with the profile {profile}"),
            };
            let remedy = "see what they say: `hearth reading list --flagged -o json`, and `hearth decode`".to_owned();
            let parameters = vec![("profile", profile.clone())];
            CauseText { subject, code: "model-undecodable", parameters, reason, remedy }
        }
        Cause::NotListed(node) => {
            let name = node_name(state, *node);
            let parameters = vec![("node", node.to_string()), ("name", name.clone())];
            let remedy = "ask again; where very many meters are silent, only their number is shown".to_owned();
            let (subject, reason) = (format!("other meters of node {node} ({name})"), "not-listed".to_owned());
            CauseText { subject, code: "meters-not-listed", parameters, reason, remedy }
        }
        Cause::Others => {
            let remedy = "fix what is named first; `hearth line list --down` names all lines".to_owned();
            let (subject, reason) = ("other causes".to_owned(), "not-listed".to_owned());
            CauseText { subject, code: "causes-not-listed", parameters: Vec::new(), reason, remedy }
        }
    }
}

fn node_text(state: &State, node: NodeId, reason: &str) -> CauseText {
    let name = node_name(state, node);
    let remedy = match reason {
        "node-dead" => "start it again: no other node may hold these lines",
        "node-without-lease" => "check its network to the leader, and its clock",
        _ => "check its network to the gateways: other nodes read their meters",
    };
    CauseText {
        subject: format!("node {node} ({name})"),
        code: "node-silent",
        parameters: vec![("node", node.to_string()), ("name", name)],
        reason: reason.to_owned(),
        remedy: remedy.to_owned(),
    }
}

fn meters_text(state: &State, group: &SilentGroup, reason: String) -> CauseText {
    let names: Vec<_> = group.examples.iter().map(|meter| meter_name(state, *meter)).collect();
    let first = names.first().cloned().unwrap_or_default();
    let more = if group.meters > names.len() as u64 { " .." } else { "" };
    let subject = format!("{} {}{more}", if group.meters == 1 { "meter" } else { "meters" }, names.join(", "));
    let remedy = match reason.as_str() {
        "no-answer" => "check its wiring, its battery and its address: others on its line answer".to_owned(),
        "wrong-meter" => "another meter has this address: see `hearth reading list --flagged`".to_owned(),
        "refused" => format!("see what it says: `hearth ledger --from 24h --unread --meter {first}`"),
        "no-main-register" => format!(
            "give its telegram from `hearth reading list {first} -o json` to `hearth decode`, and correct its profile; \
             `hearth reading redecode` then fills the missed slots"
        ),
        "no-data" => {
            "it may limit its read-outs to save its battery: see its manual, and read it less often".to_owned()
        }
        "late-answer" => {
            "raise extra_answer_ms of its line; `hearth line trace` shows how late the answers are".to_owned()
        }
        "wrong-transaction" => {
            "update the server's firmware, or put it into transparent mode and use tcp://".to_owned()
        }
        _ => "check whether two meters have one address, and the wiring: others on its line answer".to_owned(),
    };
    CauseText { subject, code: "meters-silent", parameters: vec![("meter", first)], reason, remedy }
}

fn line_remedy(reason: &str, line: &str) -> String {
    match reason {
        "connection-refused" => "check that the gateway serves this port, and that nobody else is connected to it",
        "no-such-device" => "plug the device in, or correct the line's endpoint",
        "permission-denied" => "let hearth's user open the port: on most systems the group dialout may",
        "device-busy" => "end the other program that has the port open",
        "unreachable" => "check that the gateway has power and that its network is up",
        "unit-not-connected" => "check that the unit has power and a network, and which addresses it calls",
        "line-busy" => "find the other master and take it off the line",
        "no-lease" => "check the node's network to the leader",
        "no-answer" => {
            return format!(
                "check the bus's power and wiring; `hearth line trace {line}` shows what is sent and received"
            );
        }
        "answers-garbled" => {
            return format!(
                "check baud rate and parity: `hearth line show {line}`; a gateway in telnet mode needs rfc2217://"
            );
        }
        "line-down" => "wait: its channel is open again, and its meters are read in their next slots",
        _ => return format!("see what the line says: `hearth line show {line}`"),
    }
    .to_owned()
}

fn node_name(state: &State, node: NodeId) -> String {
    state.membership.members.get(&node).map(|member| member.name.clone()).unwrap_or_default()
}
