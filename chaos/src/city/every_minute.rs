//! A policy that makes all meters due every minute, so that a few minutes have the slots of an hour.

use anyhow::{Context as _, Result};
use api_messages::admin::{RemovePolicyRequest, SchedulePolicy, SetPolicyRequest};
use tonic::{Code, Status};

use crate::programs::Node;
use crate::random::secret;

const NAME: &str = "every-minute";
const RETRIES: u32 = 3;

pub async fn begin(node: &Node) -> Result<()> {
    let (name, selector, schedule) = (NAME.to_owned(), "name=*".to_owned(), "every 1m".to_owned());
    let policy = Some(SchedulePolicy { name, selector, schedule, ..SchedulePolicy::default() });
    let request = SetPolicyRequest { policy, dry_run: false, key: secret()? };
    retried(async || node.plant().set_policy(request.clone()).await).await.context("setting a policy")
}

pub async fn end(node: &Node) -> Result<()> {
    let request = RemovePolicyRequest { name: NAME.to_owned(), dry_run: false, key: secret()? };
    match retried(async || node.plant().remove_policy(request.clone()).await).await {
        Err(status) if status.code() != Code::NotFound => Err(status).context("removing a policy"),
        _ => Ok(()),
    }
}

/// This load fills two cores, so a call may time out. Both calls are idempotent.
async fn retried<T>(call: impl AsyncFn() -> Result<T, Status>) -> Result<(), Status> {
    for _ in 0..RETRIES {
        match call().await {
            Err(status) if matches!(status.code(), Code::Unknown | Code::DeadlineExceeded | Code::Unavailable) => {
                eprintln!("chaos: a change of policy is retried: {}", status.message());
            }
            answer => return answer.map(drop),
        }
    }
    call().await.map(drop)
}
