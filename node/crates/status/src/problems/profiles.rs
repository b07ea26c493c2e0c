//! Meter profiles that differ between nodes, and profile files without effect.

use api_messages::admin::{Node, Problem, StatusReply};
use message_codes::coded;
use plant_state::State;
use plant_state::profiles::Profile;

use super::{critical, node_text, warning};
use crate::ClusterView;
use crate::names::member_name;

pub fn find(view: &ClusterView<'_>, reply: &StatusReply) -> Vec<Problem> {
    let state = &view.applied.state;
    let conflicts = state.profiles.conflicts().map(|(name, profile)| conflict(state, name, profile));
    conflicts.chain(reply.nodes.iter().filter_map(ignored_file)).collect()
}

fn conflict(state: &State, name: &str, profile: &Profile) -> Problem {
    let nodes = Vec::from_iter(profile.exceptions.iter().map(|(node, _)| member_name(state, *node))).join(", ");
    critical(
        coded!(problem::ProfileConflict { profile: name, nodes }),
        format!("profile {name} differs between {nodes} and the other nodes: readings of its meters may be wrong"),
        format!(
            "`hearth profile versions {name}` lists its versions and meters; choose one with `hearth profile restore {name} VERSION`"
        ),
    )
}

fn ignored_file(node: &Node) -> Option<Problem> {
    let file = &node.report.as_ref()?.ignored_profile_file;
    (!file.is_empty()).then(|| {
        warning(
            coded!(problem::ProfileFileIgnored { node: node.id, name: node.name, file }),
            format!("{}: the file {file} has no effect, and differs from the cluster's profiles", node_text(node)),
            format!("run `hearth profile add {file}` there, or delete the file"),
        )
    })
}
