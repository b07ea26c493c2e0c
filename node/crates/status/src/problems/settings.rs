//! Settings in which the nodes' files differed, that a node could not apply, or that stand in a file to no effect.

use api_messages::admin::{Node, Problem, StatusReply};
use message_codes::coded;

use super::{node_text, warning};
use crate::ClusterView;

pub fn find(view: &ClusterView<'_>, reply: &StatusReply) -> Vec<Problem> {
    let of_nodes = reply.nodes.iter().flat_map(|node| [not_applied(node), ignored(node)]).flatten();
    conflict(view).into_iter().chain(of_nodes).collect()
}

fn conflict(view: &ClusterView<'_>) -> Option<Problem> {
    let conflicts = &view.applied.state.settings_in_force()?.conflicts;
    let keys = Vec::from_iter(conflicts.keys().map(String::as_str)).join(", ");
    (!keys.is_empty()).then(|| {
        warning(
            coded!(problem::SettingsConflict { keys }),
            format!("the nodes' files differed in {keys}: the cluster has kept what deletes least and tells most"),
            "see them with `hearth config list`; set each, or keep them all with `hearth config confirm`",
        )
    })
}

fn not_applied(node: &Node) -> Option<Problem> {
    let error = &node.report.as_ref()?.settings_error;
    (!error.is_empty()).then(|| {
        warning(
            coded!(problem::SettingNotApplied { node: node.id, name: node.name, error }),
            format!("{} cannot apply a setting: {error}", node_text(node)),
            "remove the cause on that node, which keeps trying, or change the setting",
        )
    })
}

fn ignored(node: &Node) -> Option<Problem> {
    let key = &node.report.as_ref()?.ignored_setting;
    (!key.is_empty()).then(|| {
        let command = if key.starts_with("dialin") {
            "hearth config apply FILE".to_owned()
        } else {
            format!("hearth config set {key}=VALUE")
        };
        warning(
            coded!(problem::SettingInFileIgnored { node: node.id, name: node.name, key }),
            format!("{}: {key} in its file has no effect, and differs from the cluster's setting", node_text(node)),
            format!("change the cluster's with `{command}`, or remove it from the file"),
        )
    })
}
