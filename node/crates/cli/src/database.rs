//! The subcommands of `hearth database` that ask the running cluster (docs/operate/recovery.md).

use api_messages::admin as api;
use api_messages::admin::database_client::DatabaseClient;
use api_messages::admin::database_status::State;
use client::confirm::confirm;
use client::failure::Failure;
use client::format::utc_time;
use client::json;
use client::output::Out;
use client::session::Session;

#[derive(Debug, clap::Subcommand)]
pub enum Decision {
    /// Accept an empty or partly restored database, and replay the spools into it
    ///
    /// A whole dump of mysqldump does not need this: writing resumes when its last table is loaded. Do not run it while a restore
    /// is under way.
    Resume {
        /// Resume without asking
        #[arg(long, short)]
        yes: bool,
    },
    /// Clear a database rollback, a restore or a spool's loss from the status
    Acknowledge {
        /// The reports that you have dealt with; needed if the status has several
        #[arg(value_name = "REPORT", value_parser = ["rollback", "restore", "spool"])]
        reports: Vec<String>,
        /// Let the residents' links that the restore has suspended work again; first repeat the revocations that it has lost
        #[arg(long, conflicts_with = "revoke_links")]
        keep_links: bool,
        /// Revoke those links
        #[arg(long)]
        revoke_links: bool,
    },
    /// Give up the issued runs and other data that the status reports as missing, so that billing and exports go on
    AcceptLoss {
        /// Give them up without asking
        #[arg(long, short)]
        yes: bool,
    },
    /// Approve the large retention deletion that the status reports
    ApproveDeletion {
        /// Approve without asking
        #[arg(long, short)]
        yes: bool,
    },
}

pub async fn run(decision: Decision, session: &Session, out: Out) -> Result<(), Failure> {
    let mut client = DatabaseClient::new(session.api_channel());
    let api::StatusReply { database, problems, .. } = session.status(false).await?;
    let database = database.unwrap_or_default();
    let (reply, text) = match decision {
        Decision::Resume { yes } => {
            if database.state() != State::Ok && !database.is_held && !database.error.is_empty() {
                return Err(Failure::Refused(format!("{}; repair that first", database.error)));
            }
            let subject = format!("database {}", database.endpoint);
            confirm(&subject, "be accepted as it is, and get all records of the replay window", yes)?;
            let reply = client.resume(api::ResumeDatabaseRequest {}).await.map_err(Failure::of_change)?;
            (json::message(reply.get_ref()), "writing resumes within seconds: `hearth status` shows the replay")
        }
        Decision::Acknowledge { reports, keep_links, revoke_links } => {
            let links = if keep_links {
                "keep"
            } else if revoke_links {
                "revoke"
            } else {
                ""
            };
            let request = api::AcknowledgeRollbackRequest { links: links.to_owned(), reports };
            let reply = client.acknowledge_rollback(request).await.map_err(Failure::of_change)?.into_inner();
            if reply.are_links_suspended {
                eprintln!(
                    "hearth: warning: residents' links stay suspended until you add --keep-links or --revoke-links"
                );
            }
            if !reply.reports_left.is_empty() {
                eprintln!("hearth: these reports stay in the status: {}", reply.reports_left.join(", "));
            }
            (json::message(&reply), "the report is acknowledged")
        }
        Decision::AcceptLoss { yes } => {
            let missing = problems.into_iter().find(|problem| problem.code == "data-missing");
            let what = missing.and_then(|mut problem| problem.parameters.remove("what")).unwrap_or_default();
            if !what.is_empty() {
                confirm(&what, "be given up", yes)?;
            }
            let reply = client.accept_loss(api::AcceptLossRequest { what }).await.map_err(Failure::of_change)?;
            (json::message(reply.get_ref()), "the loss is accepted")
        }
        Decision::ApproveDeletion { yes } => {
            let deletions = database.retention.unwrap_or_default().held;
            if deletions.is_empty() {
                return Err(Failure::Refused("no deletion waits for approval".to_owned()));
            }
            for api::Deletion { setting, from, before } in &deletions {
                eprintln!("{setting}: from {} to {} UTC", utc_time(*from), utc_time(*before));
            }
            confirm("this data", "be deleted for good", yes)?;
            let reply =
                client.approve_deletion(api::ApproveDeletionRequest { deletions }).await.map_err(Failure::of_change)?;
            (json::message(reply.get_ref()), "the deletion is approved")
        }
    };
    out.show(|| reply, || text.to_owned())
}
