//! The commands and audit records that the cluster still holds for its database when that is copied.

use std::time::Duration;

use anyhow::{Context as _, Result};
use futures::future::join_all;
use protocol::api::admin::audit_client::AuditClient;
use protocol::api::admin::commands_client::CommandsClient;
use protocol::api::admin::{GetCommandRequest, ListActsRequest};
use tokio::time::timeout;

use crate::suite::history::{COMMAND_LIFE, Unwritten, now};
use crate::suite::testbed::Testbed;

/// The longest time for which the questions delay the copy.
const LIMIT: Duration = Duration::from_secs(5);

/// Returns none if the cluster or the database does not answer: a record that is then lost counts as excused.
pub(super) async fn unwritten(bed: &Testbed) -> Unwritten {
    let ask_any_node = async {
        for node in bed.founder_names() {
            if let Ok(found) = ask(bed, node).await {
                return Some(found);
            }
        }
        None
    };
    timeout(LIMIT, ask_any_node).await.ok().flatten().unwrap_or_default()
}

async fn ask(bed: &Testbed, node: &str) -> Result<Unwritten> {
    let stored_keys: Vec<String> = bed.database.query_at_once("SELECT idempotency_key FROM command").await?;
    let stored_acts: Vec<u64> = bed.database.query_at_once("SELECT act_id FROM audit").await?;

    let list = async |console| AuditClient::new(console).list(ListActsRequest::default()).await;
    let acts = bed.api.call(node, list).await.context("the audit log")?.acts;
    let acts = acts.into_iter().filter(|act| !stored_acts.contains(&act.number)).map(|act| act.what).collect();

    let ids: Vec<u64> = bed.recorder.with(|history| {
        // No command outlasts a restore.
        let since = history.reversions().fold(now() - COMMAND_LIFE, Ord::max);
        let calls = history.commands.iter().filter(|call| call.span.to > since && !stored_keys.contains(&call.key));
        calls.filter_map(|call| call.ids.last().copied()).collect()
    });
    let get =
        |id| bed.api.call(node, async move |console| CommandsClient::new(console).get(GetCommandRequest { id }).await);
    let commands = join_all(ids.into_iter().map(get)).await.into_iter().flatten().map(|command| command.key).collect();
    Ok(Unwritten { commands, acts })
}
