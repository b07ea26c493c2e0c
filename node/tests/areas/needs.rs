//! What waits for a person follows the role and the area of whoever asks.

use api_messages::admin as api;
use api_messages::admin::needs_client::NeedsClient;

use super::two_communities;
use crate::billing::office::{Office, pick};

/// Returns the needs of `topic` that a new user with these `options` is told.
async fn needs(office: &Office, user: &str, options: &str, topic: &str) -> Vec<api::Need> {
    office.admin.run(&format!("user set {user} {options}"));
    let token = pick(&office.admin.json(&format!("token create --for {user}")), "token");
    let mut client = NeedsClient::new(office.node.console_with(&token));
    client.list(api::ListNeedsRequest { topic: topic.to_owned() }).await.expect(topic).into_inner().needs
}

fn drafts(needs: &[api::Need]) -> Vec<u64> {
    let mut drafts = Vec::from_iter(needs.iter().filter_map(|need| Some(need.run.as_ref()?.id)));
    drafts.sort_unstable();
    drafts
}

#[tokio::test]
async fn a_draft_waits_only_for_those_who_bill_its_area() {
    let Some(office) = two_communities().await else { return };
    office.admin.run("billing draft --month 2025-11 --for community=Elm");
    office.admin.run("billing draft --month 2025-11 --for community=Oak");
    assert_eq!(drafts(&needs(&office, "all", "--role clerk", "billing").await), [1, 2]);
    assert_eq!(drafts(&needs(&office, "oak", "--role clerk --area community=Oak", "").await), [2]);
    assert!(needs(&office, "li", "--role engineer", "billing").await.is_empty());
}

#[tokio::test]
async fn only_those_who_may_set_billing_up_are_told_its_next_step() {
    let Some(office) = Office::open(&["oak-flat,Oak,1,1,".to_owned()]).await else { return };
    let steps = needs(&office, "wang", "--role clerk", "first-bill").await;
    assert_eq!(Vec::from_iter(steps.iter().map(|need| need.code.as_str())), ["flats-missing"]);
    assert!(needs(&office, "li", "--role viewer", "first-bill").await.is_empty());
}
