//! Gives residents links and revokes them a little later, erases former tenants, and keeps trying the revoked links.

use std::collections::{BTreeSet, VecDeque};
use std::fmt::Write as _;
use std::future::poll_fn;
use std::time::Duration;

use anyhow::{Context as _, Result};
use api_messages::admin::delivery_client::DeliveryClient;
use api_messages::admin::{AccountRequest, ListAccountsRequest};
use futures::future::join_all;
use tonic::body::Body;
use tonic::codegen::Service as _;
use tonic::codegen::http::{Request, StatusCode};
use tonic::{Response, Status};

use super::Client;
use crate::programs::Console;
use crate::random::Random;
use crate::suite::history::{Ms, Residents, TokenUse, now};
use crate::suite::plant::RESIDENTS_BUILDING;
use crate::suite::retry::retry;
use crate::suite::testbed::Testbed;

/// Each has a former tenant `F-n` and a present one `R-n`.
const HOMES: u32 = 300;
const PAUSE: Duration = Duration::from_secs(1);
/// Links that work at one time. So one that a backup has is revoked after it.
const LINKS: usize = 3;
/// The newest revoked links are tried in each round, and one older.
const TRIED: usize = 4;

struct Link {
    account: String,
    /// `/resident/TOKEN`
    path: String,
}

struct RevokedLink {
    path: String,
    at: Ms,
}

pub async fn prepare(bed: &Testbed) -> Result<()> {
    let mut file = "building,household,from,account,name\n".to_owned();
    for home in 1..=HOMES {
        writeln!(file, "{RESIDENTS_BUILDING},{home},2010-01-01,F-{home},Former tenant {home}")?;
        writeln!(file, "{RESIDENTS_BUILDING},{home},2020-01-01,R-{home},Tenant {home}")?;
    }
    let path = bed.dir.join("households.csv").display().to_string();
    std::fs::write(&path, file).with_context(|| path.clone())?;
    retry("the import of households", async || bed.api.hearth(&["billing", "import", "households", &path]).await)
        .await
        .map(drop)
}

/// `length` is about that of the run.
pub async fn run(mut client: Client<'_>, length: Duration) {
    let mut working = VecDeque::<Link>::new();
    let mut revoked = Vec::new();
    for home in (1..=HOMES).cycle() {
        if !client.pause(PAUSE.max(length / HOMES)).await {
            break;
        }
        // Without an answer nothing is known, and nothing is recorded.
        working.extend(create(&mut client, format!("R-{home}")).await.ok());
        if working.len() > LINKS
            && let Some(link) = working.pop_front()
            && revoke(client.bed, &client.any_node(), &link.account).await.is_ok()
        {
            revoked.push(RevokedLink { path: link.path, at: now() });
        }
        let _ = erase(client.bed, &client.any_node(), &format!("F-{home}")).await;
        let older = client.random.pick(&revoked);
        try_links(&mut client, revoked.iter().rev().take(TRIED).chain(older)).await;
    }
    for links in revoked.chunks(TRIED) {
        try_links(&mut client, links.iter()).await;
    }
}

async fn create(client: &mut Client<'_>, account: String) -> Result<Link, Status> {
    let request = AccountRequest { account: account.clone() };
    let node = client.any_node();
    let link =
        client.bed.api.call(&node, async |console| DeliveryClient::new(console).create_link(request).await).await?;
    let token = link.url.rsplit('/').next().unwrap_or_default();
    Ok(Link { account, path: format!("/resident/{token}") })
}

async fn revoke(bed: &Testbed, node: &str, account: &str) -> Result<(), Status> {
    let request = AccountRequest { account: account.to_owned() };
    bed.api.call(node, async |console| DeliveryClient::new(console).revoke_links(request).await).await?;
    bed.recorder.with(|history| history.residents.revocations.insert(account.to_owned(), now()));
    Ok(())
}

async fn erase(bed: &Testbed, node: &str, account: &str) -> Result<(), Status> {
    let request = AccountRequest { account: account.to_owned() };
    bed.api.call(node, async |console| DeliveryClient::new(console).erase_account(request).await).await?;
    bed.recorder.with(|history| {
        history.residents.erasures.entry(account.to_owned()).or_insert_with(now);
    });
    Ok(())
}

/// Repeats the revocations and erasures that were answered from `since` on, as a person does after the restore of a whole plant.
pub async fn repeat_withdrawals(bed: &Testbed, since: Ms) -> Result<()> {
    let Residents { revocations, erasures, .. } = bed.recorder.with(|history| history.residents.clone());
    let mut random = Random::new(bed.seed);
    for (account, _) in revocations.iter().filter(|(_, at)| **at >= since) {
        retry("a revocation", async || Ok(revoke(bed, &bed.api.any_node(&mut random), account).await?)).await?;
    }
    for (account, _) in erasures.iter().filter(|(_, at)| **at >= since) {
        retry("an erasure", async || Ok(erase(bed, &bed.api.any_node(&mut random), account).await?)).await?;
    }
    Ok(())
}

async fn try_links(client: &mut Client<'_>, links: impl Iterator<Item = &RevokedLink>) {
    let bed = client.bed;
    let node = &client.any_node();
    let try_one = async |link: &RevokedLink| {
        let at = now();
        let answer = bed.api.call(node, async |console| get(console, &link.path).await).await;
        if let Ok(status @ (StatusCode::OK | StatusCode::NOT_FOUND)) = answer {
            let used = TokenUse { revoked: link.at, at, node: node.clone(), is_accepted: status == StatusCode::OK };
            bed.recorder.with(|history| history.residents.link_uses.push(used));
        }
    };
    join_all(links.map(try_one)).await;
}

async fn get(mut console: Console, path: &str) -> Result<Response<StatusCode>, Status> {
    let request = Request::get(path).body(Body::empty()).map_err(|error| Status::from_error(error.into()))?;
    let answer = async {
        poll_fn(|context| console.poll_ready(context)).await?;
        console.call(request).await
    };
    answer.await.map(|answer| Response::new(answer.status())).map_err(|error| Status::from_error(error.into()))
}

pub async fn names_at_end(bed: &Testbed) -> Result<()> {
    let mut random = Random::new(bed.seed);
    let list = async |console| {
        DeliveryClient::new(console).list_accounts(ListAccountsRequest { limit: 2 * HOMES, ..Default::default() }).await
    };
    let accounts =
        retry("the list of accounts", async || Ok(bed.api.call(&bed.api.any_node(&mut random), list).await?));
    let accounts = accounts.await?.accounts.into_iter();
    let named: BTreeSet<String> = accounts.filter(|it| !it.name.is_empty()).map(|it| it.account).collect();
    bed.recorder.with(|history| history.residents.named_at_end = Some(named));
    Ok(())
}
