//! What an operator does once the cluster has healed from a damaged spool: note the loss, and acknowledge it.

use anyhow::{Context as _, Result, ensure};
use api_messages::admin::cluster_client::ClusterClient;
use api_messages::admin::{StatusReply, StatusRequest};

use crate::suite::retry::retry;
use crate::suite::testbed::Testbed;

/// Records what the status reports as lost in this episode, and clears it.
pub async fn acknowledge_spool_losses(bed: &Testbed, episode: usize) -> Result<()> {
    let reported = retry("the status has the loss that the nodes have found", async || {
        let status = status(bed).await?;
        let reports = status.nodes.iter().filter_map(|node| node.report.as_ref());
        let began = bed.recorder.with(|history| history.episodes.get(episode).map(|episode| episode.span.from));
        let restarted = reports.filter(|report| Some(report.started_at.cast_signed()) >= began);
        let found: u64 = restarted.map(|report| report.spool_damaged).sum();
        let reported = lost_records(&status);
        ensure!(reported >= found, "it has {reported} of {found} records");
        Ok(reported)
    });
    let reported = reported.await?;
    bed.recorder.with(|history| history.spool_losses.insert(episode, reported));
    if reported == 0 {
        return Ok(());
    }
    retry("the loss is acknowledged", async || {
        let answer = bed.api.hearth(&["database", "acknowledge", "spool"]).await;
        // An attempt that got no answer may have done it.
        ensure!(lost_records(&status(bed).await?) == 0, "{answer:?}");
        Ok(())
    })
    .await
}

async fn status(bed: &Testbed) -> Result<StatusReply> {
    let node = bed.api.nodes().pop().context("a cluster without nodes")?;
    let status =
        bed.api.call(&node, async |console| ClusterClient::new(console).status(StatusRequest::default()).await);
    Ok(status.await?)
}

fn lost_records(status: &StatusReply) -> u64 {
    let losses =
        status.problems.iter().filter(|problem| matches!(problem.code.as_str(), "spool-damaged" | "spool-lost"));
    losses.filter_map(|problem| problem.parameters.get("records")?.parse::<u64>().ok()).sum()
}
