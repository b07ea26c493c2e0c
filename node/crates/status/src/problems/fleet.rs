//! Machines of the cloud that do not come or go as they should.

use api_messages::admin::{Problem, UnknownServer};
use message_codes::coded;
use message_codes::fault;
use plant_state::fleet::{Machine, MachineFault};

use super::warning;
use crate::ClusterView;

pub fn find(view: &ClusterView<'_>) -> Vec<Problem> {
    let machines = &view.applied.state.fleet.machines;
    let stuck = |(name, machine): (&String, &Machine)| {
        let MachineFault { code, detail, .. } = machine.fault.as_ref()?;
        let coded = coded!(problem::MachineStuck { machine: name, fault: code, detail });
        let what = format!("machine {name} of the cloud cannot go on ({code}): {detail}");
        Some(warning(coded, what, remedy(code)))
    };
    let status = view.leader_view.and_then(|leader_view| leader_view.fleet.as_ref());
    let away = status.filter(|status| !status.error.is_empty()).map(|status| {
        let remedy = "nodes go on reading meters, and no machine comes or goes meanwhile: `hearth cloud check` says what is wrong";
        warning(coded!(problem::CloudAway { error: status.error }), format!("the cloud cannot be asked: {}", status.error), remedy)
    });
    let unknown = status.iter().flat_map(|status| &status.unknown_servers).map(unknown_server);
    away.into_iter().chain(machines.iter().filter_map(stuck)).chain(unknown).collect()
}

fn unknown_server(UnknownServer { server, machine }: &UnknownServer) -> Problem {
    let what = format!(
        "server {server} ({machine}) of the cloud belongs to no machine of this cluster, and may have readings"
    );
    let remedy = format!(
        "hearth does not delete it: save /var/lib/hearth from it if you need its spool, then run `openstack server delete {server}`"
    );
    warning(coded!(problem::ServerUnknown { machine, server }), what, remedy)
}

/// What to do about a machine's fault.
fn remedy(code: &str) -> &'static str {
    match code {
        fault::CloudQuota::CODE => {
            "ask the cloud's administrators for a larger quota, or retire the machine: it is tried again"
        }
        fault::CloudNoRoom::CODE => {
            "no physical machine has room for the flavor: choose a smaller one in cloud.flavor; it is tried again"
        }
        fault::CloudNotJoined::CODE => {
            "look at what the server wrote while it started (`openstack console log show`): mostly it cannot reach port 7400 of the \
             nodes, or has no hearth; another server is tried"
        }
        fault::CloudReadingsLeft::CODE => {
            "see to it that the database and the node run, and it goes on by itself; `hearth node remove --accept-loss` gives \
             up the node with its readings"
        }
        fault::CloudNodeDead::CODE => {
            "hearth restarts the server from time to time; if that does not help, `hearth node remove` gives up the node with the \
             readings on its disk"
        }
        fault::CloudServerMissing::CODE => {
            "ask the cloud's administrators about the server (`hearth fleet show -o wide` has its id); if it is gone for good, \
             `hearth node remove` gives up the node"
        }
        fault::CloudServerUntagged::CODE => {
            "hearth leaves the server alone until it has the tag hearth-CLUSTER_ID again: `hearth status -o json` has the id"
        }
        fault::CloudServerKept::CODE => {
            "`hearth node retire` ends the machine and leaves the server to you; if you delete the server, the machine gets a new one"
        }
        fault::CloudSlow::CODE => {
            "ask the cloud's administrators about the server: `hearth fleet show -o wide` has its id"
        }
        fault::CloudSettings::CODE => "`hearth cloud check` says which setting to correct",
        fault::CloudLogin::CODE => {
            "make a new application credential, and run `hearth config set cloud.clouds_file=FILE`"
        }
        _ => "it is tried again; `hearth node retire` gives it up",
    }
}
