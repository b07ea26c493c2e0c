//! `hearth node`: list, drain, resume and remove nodes, and hand leadership over.

use api_messages::admin as api;
use api_messages::filled::Filled as _;
use clap::Subcommand;
use client::confirm::confirm;
use client::failure::Failure;
use client::format::{enum_word, labels_text, utc_time};
use client::output;
use client::output::{List, Out};
use client::session::Session;
use message_codes::counted;

use super::{completion, machines, status};

#[derive(Debug, Subcommand)]
pub enum Command {
    /// List the nodes; with -o wide their addresses, versions, labels, and certificate expiry
    List,
    /// Move a node's lines and leadership to other nodes; it stays in the cluster
    Drain {
        /// Id or name of the node
        #[arg(add = completion::nodes())]
        node: String,
    },
    /// Let a drained node hold lines again
    Resume {
        /// Id or name of the node
        #[arg(add = completion::nodes())]
        node: String,
    },
    /// Remove a dead or drained node from the cluster, for good
    Remove {
        /// Id or name of the node
        #[arg(add = completion::nodes())]
        node: String,
        /// Also if its spool has, or may have, readings that are not in the database: they are lost, and the audit log has how many are known
        #[arg(long)]
        accept_loss: bool,
        /// Remove it without asking
        #[arg(long, short)]
        yes: bool,
    },
    /// Launch nodes on new cloud servers, and show their progress
    Launch {
        /// Number of nodes
        #[arg(long, default_value_t = 1)]
        count: u32,
        /// Do not wait until they run
        #[arg(long)]
        no_wait: bool,
    },
    /// Drain a cloud node's lines and spool, then delete its server
    Retire {
        /// Name of the node
        node: String,
        /// Do not wait until the machine is gone
        #[arg(long)]
        no_wait: bool,
        /// Retire it without asking
        #[arg(long, short)]
        yes: bool,
    },
    /// Transfer leadership to a node; by default to the best voter
    TransferLeader {
        /// Id or name of the node
        #[arg(add = completion::nodes())]
        node: Option<String>,
    },
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    let status = session.status(false).await?;
    let mut cluster = session.cluster();
    let key = String::new();
    match command {
        Command::List => {
            let blank = api::Node::filled();
            out.list(&List { blank, ..List::of("nodes", &status.nodes) }, || {
                nodes_text(&status, out) + &settings_errors(&status)
            })
        }
        Command::Drain { node } => {
            let node = find(&status, &node)?;
            cluster.drain(api::DrainRequest { node: node.id, key }).await.map_err(Failure::of_change)?;
            eprintln!(
                "{} is being drained: {} will move to other nodes, see `hearth status`",
                node_name(node),
                counted(node.lines_held, "line")
            );
            Ok(())
        }
        Command::Resume { node } => {
            let node = find(&status, &node)?;
            cluster.resume(api::ResumeRequest { node: node.id, key }).await.map_err(Failure::of_change)?;
            eprintln!("{} may hold lines again", node_name(node));
            Ok(())
        }
        Command::Remove { node, accept_loss, yes } => {
            let node = find(&status, &node)?;
            confirm(&node_in_words(node), REMOVAL, yes)?;
            cluster.remove(api::RemoveRequest { node: node.id, key, accept_loss }).await.map_err(Failure::of_change)?;
            eprintln!("{} is removed", node_name(node));
            Ok(())
        }
        Command::Launch { count, no_wait } => machines::launch(session, count, no_wait, out).await,
        Command::Retire { node, no_wait, yes } => {
            let name = find(&status, &node).map_or(node, |node| node.name.clone());
            let fleet = session.fleet().get(api::GetFleetRequest {}).await.map_err(Failure::of_read)?.into_inner();
            // Of any other node the cluster says what to do instead.
            if fleet.machines.iter().any(|machine| machine.name == name) {
                confirm(&format!("node {name}"), RETIREMENT, yes)?;
            }
            machines::retire(session, name, no_wait).await
        }
        Command::TransferLeader { node } => {
            let to = node.map(|node| find(&status, &node).map(|node| node.id)).transpose()?.unwrap_or(0);
            if to > 0 && to == status.leader {
                return out.show(|| serde_json::json!({ "leader": to }), || format!("node {to} leads already"));
            }
            let reply = cluster.transfer_leader(api::TransferLeaderRequest { to }).await.map_err(Failure::of_change)?;
            let leader = reply.into_inner().leader;
            out.show(|| serde_json::json!({ "leader": leader }), || format!("node {leader} leads"))
        }
    }
}

fn node_name(node: &api::Node) -> String {
    format!("node {} ({})", node.id, node.name)
}

/// Behind "would".
const RETIREMENT: &str = "give away its lines and readings, leave the cluster, and be deleted with its machine";
/// The same.
const REMOVAL: &str = "be removed: to come back it has to join again, and gets another id";

fn node_in_words(node: &api::Node) -> String {
    let readings = match node.report.as_ref().map_or(0, |report| report.spool_records) {
        0 => String::new(),
        left => format!(" and {} not yet in the database", counted(left, "reading")),
    };
    format!(
        "{} at {}, {}, with {}{readings},",
        node_name(node),
        node.address,
        enum_word(node.health().as_str_name(), "NODE_HEALTH_"),
        counted(node.lines_held, "line")
    )
}

/// By id or name; `#3` is the id 3, as for lines and meters.
pub(super) fn find<'a>(status: &'a api::StatusReply, wanted: &str) -> Result<&'a api::Node, Failure> {
    let by_id =
        wanted.trim_start_matches('#').parse().ok().and_then(|id: u64| status.nodes.iter().find(|node| node.id == id));
    by_id.or_else(|| status.nodes.iter().find(|node| node.name == wanted)).ok_or_else(|| {
        let known: Vec<_> = status.nodes.iter().map(node_name).collect();
        Failure::Refused(format!("node {wanted} does not exist: there are {}", known.join(", ")))
    })
}

/// Returns a line for each node that could not apply a setting of the cluster.
fn settings_errors(status: &api::StatusReply) -> String {
    let errors = status.nodes.iter().filter_map(|node| Some((&node.name, &node.report.as_ref()?.settings_error)));
    errors
        .filter(|(_, error)| !error.is_empty())
        .map(|(name, error)| format!("\n{name} cannot apply a setting: {error}"))
        .collect()
}

fn nodes_text(status: &api::StatusReply, out: Out) -> String {
    if !out.is_wide() {
        return status::nodes_table(&status.nodes, status.at);
    }
    let row = |node: &api::Node| {
        let report = node.report.clone().unwrap_or_default();
        let certificate = Some(report.certificate_ends_at).filter(|end| *end > 0).map(utc_time).unwrap_or_default();
        let (name, address, labels) = (node.name.clone(), node.address.clone(), labels_text(&node.labels));
        [node.id.to_string(), name, address, report.version, certificate, labels]
    };
    output::table(
        ["ID", "NAME", "ADDRESS", "VERSION", "CERTIFICATE UNTIL (UTC)", "LABELS"],
        &["ID"],
        status.nodes.iter().map(row),
    )
}

#[cfg(test)]
mod tests {
    use client::testing;

    use super::*;

    #[test]
    fn a_node_is_found_by_id_or_name_and_an_unknown_one_is_refused_with_the_known_ones() {
        let status = testing::status();
        assert_eq!(find(&status, "2").expect("by id").name, "b");
        assert_eq!(find(&status, "#2").expect("by id").name, "b");
        assert_eq!(find(&status, "c").expect("by name").id, 3);
        let failure = find(&status, "x").expect_err("none");
        assert!(failure.to_string().contains("node 1 (a), node 2 (b), node 3 (c)"), "{failure}");
    }

    #[test]
    fn a_node_is_shown_with_its_lines_before_it_is_removed() {
        let status = testing::status();
        let text = node_in_words(find(&status, "3").expect("by id"));
        assert!(text.starts_with("node 3 (c) at c:7400, dead, with 31 lines,"), "{text}");
    }
}
