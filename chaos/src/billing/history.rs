//! Issues the runs that a plant has before the timed one.

use anyhow::{Context as _, Result};
use api_messages::admin::{ConfirmRunRequest, RunRequest};

use super::{draft, with_reason};
use crate::programs::Node;

/// Drafts a run for each of `periods` in turn, confirms its doubts, and issues it.
pub(super) async fn issue(node: &Node, periods: impl IntoIterator<Item = (String, String)>) -> Result<()> {
    let mut billing = node.billing();
    for period in periods {
        let (row, run) = draft(node, period, 0).await?;
        let open = row.totals.doubts.into_iter().filter(|doubt| doubt.confirmed_by.is_empty());
        let doubts = Vec::from_iter(open.map(|doubt| doubt.key));
        if !doubts.is_empty() {
            billing.confirm_run(with_reason(ConfirmRunRequest { run, doubts })).await.context("the doubts")?;
        }
        let request = with_reason(RunRequest { run, ..Default::default() });
        billing.issue_run(request).await.with_context(|| format!("issuing run {run}"))?;
        eprintln!("  run {run} is issued; its draft took {:.1} s, and {} MB more", row.seconds, row.rise_mb);
    }
    Ok(())
}
