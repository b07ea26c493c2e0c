//! `hearth token`: tokens for programs, and for new nodes.

use api_messages::admin as api;
use clap::Subcommand;
use client::failure::Failure;
use client::format::utc_time;
use client::output::{List, Out};
use client::session::Session;
use client::{json, output};
use message_codes::counted;
use security::token::{JoinToken, Token};

/// `--for` with this word makes a token for new nodes.
const NODE: &str = "node";
/// How long the token of a user is valid without `--expires`.
const DEFAULT_LIFE_MS: u64 = 365 * 24 * 3600 * 1000;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Create a token; it is shown only once
    ///
    /// With `--for node` it prints the complete command to run on the new machine.
    Create {
        /// `node` for a join token, or a user name; by default your own
        #[arg(long = "for", value_name = "node|USER")]
        whom: Option<String>,
        /// Purpose, such as the name of the program
        #[arg(long, default_value = "")]
        name: String,
        /// Lifetime, such as 1h or 90d, or `never`. By default a join token lasts an hour, and a user's token a year; the status warns
        /// 30 days before it ends
        #[arg(long, value_name = "TIME", value_parser = parse_life_ms)]
        expires: Option<u64>,
        /// How many nodes may join with it
        #[arg(long, default_value_t = 1, value_parser = clap::value_parser!(u32).range(1..))]
        uses: u32,
    },
    /// List tokens: yours, or as an admin all
    List,
    /// Revoke a token, on all nodes within a second
    Remove {
        /// As `hearth token list` shows it, or the token itself
        #[arg(required_unless_present = "of")]
        id: Option<String>,
        /// Revoke all tokens and logins of this user
        #[arg(long, value_name = "USER", conflicts_with = "id")]
        of: Option<String>,
    },
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    let mut access = session.access();
    match command {
        Command::Create { whom, name, expires, uses } => {
            if whom.as_deref() == Some(NODE) {
                if expires == Some(0) {
                    return Err(Failure::Usage(
                        "a join token has to expire: write a time such as --expires 1h".to_owned(),
                    ));
                }
                let request = api::CreateJoinTokenRequest { uses, valid_ms: expires.unwrap_or_default() };
                let reply = access.create_join_token(request).await.map_err(Failure::of_change)?.into_inner();
                let details = reply.details.clone().unwrap_or_default();
                let nodes = counted(uses, "node");
                eprintln!("on the new machine, for {nodes}, until {} UTC:", utc_time(details.expires_at));
                return out.show(|| json::message(&reply), || join_command(&reply));
            }
            let valid_ms = expires.unwrap_or(DEFAULT_LIFE_MS);
            let request = api::CreateTokenRequest { user: whom.unwrap_or_default(), name, valid_ms };
            let reply = access.create_token(request).await.map_err(Failure::of_change)?.into_inner();
            eprintln!(
                "the token is not shown again. Programs send it as `authorization: Bearer TOKEN`, people use it with `hearth context add`"
            );
            let ends = reply.details.as_ref().map_or(0, |details| details.expires_at);
            // The time of a user who logs in with an account of the company is shorter than he may have asked for.
            if ends > 0 {
                eprintln!("the token is valid until {} UTC", utc_time(ends));
            }
            out.show(|| json::message(&reply), || reply.token.clone())
        }
        Command::List => {
            let reply = access.list_tokens(api::ListTokensRequest {}).await.map_err(Failure::of_read)?.into_inner();
            out.list(&List::of("tokens", &reply.tokens), || tokens_text(&reply.tokens))
        }
        Command::Remove { id: _, of: Some(user) } => {
            let request = api::RemoveTokenRequest { user: user.clone(), ..Default::default() };
            access.remove_token(request).await.map_err(Failure::of_change)?;
            eprintln!("{user} is logged out everywhere, and no token of {user} is valid any more");
            Ok(())
        }
        Command::Remove { id, of: None } => {
            let id = id.unwrap_or_default();
            let number = Token::parse(&id).or_else(|_| JoinToken::parse(&id).map(|whole| whole.token));
            let id = number.map_or(id, |token| format!("{:016x}", token.id));
            access
                .remove_token(api::RemoveTokenRequest { id: id.clone(), ..Default::default() })
                .await
                .map_err(Failure::of_change)?;
            eprintln!("token {id} is not valid any more");
            Ok(())
        }
    }
}

/// 0 is without end, as in the API.
fn parse_life_ms(text: &str) -> Result<u64, String> {
    if text == "never" { Ok(0) } else { client::time::parse_duration_ms(text) }
}

/// Everybody on a machine sees the arguments of its programs, but not their variables.
fn join_command(reply: &api::CreateJoinTokenReply) -> String {
    let api::CreateJoinTokenReply { token, peers, .. } = reply;
    format!(
        "HEARTH_JOIN_TOKEN={token} hearth join --take-settings --config /etc/hearth/hearth.toml --peer {}",
        peers.join(",")
    )
}

fn tokens_text(tokens: &[api::Token]) -> String {
    let rows = tokens.iter().map(|token| {
        let api::Token { id, user, name, is_login, created_at, expires_at, uses_left } = token.clone();
        let (whom, what) = match (user.is_empty(), is_login) {
            (true, _) if name.is_empty() => ("new nodes".to_owned(), format!("{uses_left} may join")),
            (true, _) => ("new nodes".to_owned(), format!("{uses_left} may join, by {name}")),
            (false, true) if name == plant_state::access::Token::LINK => (user, "login link".to_owned()),
            (false, true) => (user, "login".to_owned()),
            (false, false) => (user, name),
        };
        let until = if expires_at == 0 { "no end".to_owned() } else { utc_time(expires_at) };
        [id, whom, what, utc_time(created_at), until]
    });
    output::table(["token", "of", "for", "since (UTC)", "until (UTC)"], &[], rows)
}
