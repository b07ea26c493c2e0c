//! `hearth audit`: who changed what, and who was refused.

use api_messages::admin as api;
use api_messages::admin::audit_client::AuditClient;
use client::failure::Failure;
use client::format::utc_time;
use client::output;
use client::output::{List, Out};
use client::session::Session;
use client::time::parse_utc_ms;

/// Show the audit log of changes and refused requests, oldest first
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Only entries of this user
    #[arg(long, default_value = "", hide_default_value = true)]
    user: String,
    /// Only entries that contain this text, such as the name of a meter
    #[arg(long, value_name = "TEXT", default_value = "", hide_default_value = true)]
    contains: String,
    /// Only refused requests
    #[arg(long)]
    refused: bool,
    /// Only since this time: 2026-01-31, 2026-01-31T06:00:00Z, or 2h ago
    #[arg(long, value_parser = parse_utc_ms)]
    from: Option<u64>,
    /// Only before this time
    #[arg(long, value_parser = parse_utc_ms)]
    to: Option<u64>,
    /// Maximum number of rows
    #[arg(long, default_value_t = 100)]
    limit: u32,
}

pub async fn run(args: Args, session: &Session, out: Out) -> Result<(), Failure> {
    let Args { user, contains, refused, from, to, limit } = args;
    let (from, to) = (from.unwrap_or(0), to.unwrap_or(0));
    let request = api::ListActsRequest { user, contains, refused_only: refused, from, to, limit, ..Default::default() };
    let reply = AuditClient::new(session.api_channel()).list(request).await.map_err(Failure::of_read)?.into_inner();
    if !reply.history_error.is_empty() {
        eprintln!("hearth: older rows are missing: {}", reply.history_error);
    }
    let mut acts = reply.acts;
    acts.reverse();
    out.list(&List::of("acts", &acts), || text(&acts))
}

fn text(acts: &[api::Act]) -> String {
    let rows = acts.iter().map(|act| {
        let api::Act { at, user, address, what, reason, done, result, times, .. } = act.clone();
        let user = if user.is_empty() { "?".to_owned() } else { user };
        let result = match (done, times) {
            (true, _) => result,
            (false, 0 | 1) => format!("REFUSED: {result}"),
            (false, times) => format!("REFUSED {times} times: {result}"),
        };
        [utc_time(at), user, address, what, reason, result]
    });
    output::table(["time (UTC)", "user", "from", "what", "reason", "result"], &[], rows)
}
