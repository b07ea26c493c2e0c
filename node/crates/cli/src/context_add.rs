//! `hearth context add`: uses a cluster with a token, as `hearth login` does with a password.

use std::path::PathBuf;

use api_messages::admin as api;
use client::contexts::{Context, Contexts, Login};
use client::failure::Failure;
use client::output::Out;
use client::secret;
use client::session::Session;
use client::verified_node::check_fingerprint;
use plant_state::access::Secret;
use security::tls::connector::{Answering, probe};
use security::tls::{certificate, read_certificates};
use security::token::Token;

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Name of the context
    name: String,
    /// Read the token from this file; `-` is standard input. Without it you are asked for the token
    #[arg(long, value_name = "FILE")]
    token_file: Option<PathBuf>,
    /// Fingerprint of the cluster's certificate authority, from `hearth authority list`; without it you are asked to
    /// confirm
    #[arg(long, value_name = "HEX")]
    fingerprint: Option<String>,
    /// The cluster's CA certificates, instead of the fingerprint: `certificates/authorities.pem` of any node
    #[arg(long, value_name = "FILE", conflicts_with = "fingerprint")]
    authority: Option<PathBuf>,
}

pub async fn run(args: Args, at: &[String], out: Out) -> Result<(), Failure> {
    let first =
        at.first().ok_or_else(|| Failure::Usage("name a node of the cluster with --at HOST:PORT".to_owned()))?;
    let answering = probe(first)
        .await
        .map_err(|error| Failure::Unreachable(format!("{first}: {error}: name a running node with --at HOST:PORT")))?;
    check_fingerprint(fingerprint(&args, &answering)?.as_deref(), first, &answering)?;
    let token = secret::read("the token", "--token-file", args.token_file.as_deref(), "Token: ")?;
    let token = Token::parse(&token).map_err(|error| Failure::Refused(error.to_string()))?;
    let context = Context {
        at: at.to_vec(),
        cluster: answering.name.cluster,
        user: String::new(),
        token: Secret(token.reveal()),
        authority: answering.authority,
    };
    let session = Session::open(&Login::of(context.clone(), at.to_vec())).await?;
    let user = session.access().who_am_i(api::WhoAmIRequest {}).await.map_err(Failure::of_read)?.into_inner().name;
    let name = Contexts::keep_as(&args.name, Context { user: user.clone(), ..context })?;
    out.show(
        || serde_json::json!({ "context": name, "user": user }),
        || format!("you use this cluster as {user} from now on (context {name})"),
    )
}

/// The one that the cluster has to have, if the person named one. Of several authorities in a file that of the cluster is right.
fn fingerprint(args: &Args, answering: &Answering) -> Result<Option<String>, Failure> {
    let Some(file) = &args.authority else { return Ok(args.fingerprint.clone()) };
    let refused = |error: String| Failure::Refused(format!("{}: {error}", file.display()));
    let text = base::encoding::read_file(file).map_err(|error| refused(error.to_string()))?;
    let all = read_certificates("the file", &text).map_err(|error| refused(error.to_string()))?;
    let known: Vec<_> = all.iter().map(certificate::fingerprint).collect();
    let right = known.iter().find(|known| **known == answering.fingerprint).or(known.first());
    Ok(right.map(certificate::hex))
}
