//! Creates a token, uses it at every node, revokes it, and tries it again.

use std::time::Duration;

use anyhow::Result;
use api_messages::admin::access_client::AccessClient;
use api_messages::admin::{CreateTokenRequest, RemoveTokenRequest, SetUserRequest, WhoAmIRequest};
use futures::future::join_all;
use tokio::time::sleep;
use tonic::{Code, Status};

use super::Client;
use crate::random::Random;
use crate::suite::history::{TokenUse, now};
use crate::suite::retry::retry;
use crate::suite::testbed::Testbed;

const USER: &str = "visitor";
const PAUSE: Duration = Duration::from_secs(3);
/// What the guarantee allows.
const GRACE: Duration = Duration::from_secs(1);
/// A token that could not be revoked does not stay.
const VALID_MS: u64 = 120_000;

pub async fn prepare(bed: &Testbed) -> Result<()> {
    let mut random = Random::new(bed.seed);
    let set = async |console| {
        AccessClient::new(console).set_user(SetUserRequest { name: USER.to_owned(), ..Default::default() }).await
    };
    retry("a user", async || Ok(bed.api.call(&bed.api.any_node(&mut random), set).await?)).await.map(drop)
}

pub async fn run(mut client: Client<'_>) {
    while client.pause(PAUSE).await {
        // Without an answer it is not known when the token was revoked, so there is nothing to record.
        let _ = revoke_one(&mut client).await;
    }
}

async fn revoke_one(client: &mut Client<'_>) -> Result<(), Status> {
    let (api, recorder) = (&client.bed.api, &client.bed.recorder);
    let request = CreateTokenRequest { user: USER.to_owned(), name: USER.to_owned(), valid_ms: VALID_MS };
    let created =
        api.call(&client.any_node(), async |console| AccessClient::new(console).create_token(request).await).await?;
    let show = async |node: String| {
        let ask = async |console| AccessClient::new(console).who_am_i(WhoAmIRequest {}).await;
        (now(), api.call_with(&created.token, &node, ask).await.map_err(|status| status.code()), node)
    };
    join_all(api.nodes().into_iter().map(show)).await;
    let request = RemoveTokenRequest { id: created.details.clone().unwrap_or_default().id, ..Default::default() };
    api.call(&client.any_node(), async |console| AccessClient::new(console).remove_token(request).await).await?;
    let revoked = now();
    sleep(GRACE).await;
    for (at, answer, node) in join_all(api.nodes().into_iter().map(show)).await {
        if matches!(answer, Ok(_) | Err(Code::Unauthenticated)) {
            recorder
                .with(|history| history.token_uses.push(TokenUse { revoked, at, node, is_accepted: answer.is_ok() }));
        }
    }
    Ok(())
}
