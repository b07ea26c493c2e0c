//! `hearth mail`: the outbox of statements and monthly information.

use std::collections::HashMap;
use std::path::PathBuf;

use api_messages::admin as api;
use clap::Subcommand;
use client::confirm::confirm;
use client::failure::Failure;
use client::format::count;
use client::output::{List, Out, fields, table};
use client::session::{PAGE_ROWS, Session, all_offsets};
use client::target::{Target, format_of};
use client::{json, progress};
use message_codes::counted;

pub const AFTER_HELP: &str = "\
A mailing is the statements of an issued run, such as 7, or the information of a month, such as 2026-11.

  hearth mail on --information-from 2026-11
  hearth mail preview 7 A-1001
  hearth mail send 7
  hearth mail list 7 --state refused
  hearth mail print 7 letters.pdf

See also: hearth issuer, hearth account, docs/guide/delivery.md.";

const STATES: [&str; 8] = ["unsent", "no-address", "no-figures", "waiting", "sent", "printed", "refused", "unknown"];

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Show whether mail is on, and the newest mailings
    Status,
    /// Let the cluster send what is in the outbox
    On {
        /// Also send each month's information by itself, from this month on, such as 2026-11; as before if absent
        #[arg(long, value_name = "MONTH")]
        information_from: Option<String>,
        /// Send no month's information by itself any more
        #[arg(long, conflicts_with = "information_from")]
        no_information: bool,
    },
    /// Send nothing more; messages wait
    Off,
    /// Calculate the information of a month, or calculate it again; sends nothing
    Calculate {
        /// The month, such as 2026-11
        month: String,
    },
    /// List the messages of a mailing with their states
    List {
        #[command(flatten)]
        which: Which,
        /// Only messages with this text in their account, name or place
        #[arg(value_name = "TEXT", default_value = "", hide_default_value = true)]
        search: String,
        /// Only messages in this state
        #[arg(long, value_parser = STATES)]
        state: Option<String>,
    },
    /// Show the message of an account as it would be sent
    Preview {
        #[command(flatten)]
        which: Which,
        /// The account
        account: String,
    },
    /// Put messages into the outbox; the unsent ones, unless others are chosen
    Send {
        #[command(flatten)]
        chosen: Chosen,
        /// Send them although a restore may have lost that they were sent
        #[arg(long)]
        send_again: bool,
        /// Send them without asking
        #[arg(long, short)]
        yes: bool,
    },
    /// Write messages as a PDF file, and note them as printed; those that have no address, were refused or are unknown, unless others are chosen
    Print {
        #[command(flatten)]
        chosen: Chosen,
        /// File to write, ending with .pdf
        file: PathBuf,
        /// Overwrite the file if it exists
        #[arg(long)]
        force: bool,
    },
}

#[derive(Debug, clap::Args)]
pub struct Which {
    /// The number of a run, or a month such as 2026-11
    mailing: String,
}

#[derive(Debug, clap::Args)]
pub struct Chosen {
    #[command(flatten)]
    which: Which,
    /// Only the messages of this account, even if they were sent
    #[arg(long)]
    account: Option<String>,
    /// Only messages in this state; can be repeated
    #[arg(long = "state", value_name = "STATE", value_parser = STATES)]
    states: Vec<String>,
}

impl From<Chosen> for api::MailingRequest {
    fn from(Chosen { which, account, states }: Chosen) -> Self {
        Self { mailing: which.mailing, account: account.unwrap_or_default(), states, send_again: false }
    }
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    let mut delivery = session.delivery();
    match command {
        Command::Status => {
            let outbox = delivery.get_outbox(api::GetOutboxRequest {}).await.map_err(Failure::of_read)?.into_inner();
            out.show(
                || json::message(&outbox),
                || format!("{}\n\n{}", switch_text(&outbox), mailings_table(&outbox.mailings)),
            )
        }
        Command::On { information_from, no_information } => {
            let information_from = information_from.unwrap_or_default();
            switch(
                api::SwitchMailRequest { is_on: true, information_from, stop_information: no_information },
                session,
                out,
            )
            .await
        }
        Command::Off => switch(api::SwitchMailRequest::default(), session, out).await,
        Command::Calculate { month } => calculate(month, session, out).await,
        Command::List { which: Which { mailing }, search, state } => {
            let request = api::ListMessagesRequest {
                mailing,
                state: state.unwrap_or_default(),
                search,
                offset: 0,
                limit: PAGE_ROWS,
                ..Default::default()
            };
            let messages = all_offsets(None, "messages", async |offset| {
                let request = api::ListMessagesRequest { offset, ..request.clone() };
                let page = session.delivery().list_messages(request).await.map_err(Failure::of_read)?.into_inner();
                Ok((page.messages, page.total))
            });
            let messages = messages.await?;
            out.list(&List::of("messages", &messages), || messages_table(&messages))
        }
        Command::Preview { which: Which { mailing }, account } => {
            let preview =
                delivery.preview_message(api::MailingRequest { mailing, account, ..Default::default() }).await;
            let preview = preview.map_err(Failure::of_read)?.into_inner();
            let api::MessagePreview { email, subject, text, attachment } = preview.clone();
            let head = fields(&[("to", email), ("subject", subject), ("attachment", attachment)]);
            out.show(|| json::message(&preview), || format!("{head}\n\n{}", text.trim_end()))
        }
        Command::Send { chosen, send_again, yes } => {
            send(api::MailingRequest { send_again, ..chosen.into() }, yes, session, out).await
        }
        Command::Print { chosen, file, force } => {
            format_of(&file, &["pdf"])?;
            let target = Target::open(&file, force)?;
            let name = target.name();
            target.download(delivery.print_mailing(api::MailingRequest::from(chosen))).await?;
            eprintln!("the letters are written to {name}");
            Ok(())
        }
    }
}

async fn switch(request: api::SwitchMailRequest, session: &Session, out: Out) -> Result<(), Failure> {
    let outbox = session.delivery().switch_mail(request).await;
    let outbox = outbox.map_err(Failure::of_change)?.into_inner();
    out.show(|| json::message(&outbox), || switch_text(&outbox))
}

async fn calculate(mailing: String, session: &Session, out: Out) -> Result<(), Failure> {
    let bar = progress::bar(0, "{spinner} {msg}: {human_pos} of {human_len} meters, {elapsed}");
    let steps = session
        .delivery()
        .calculate_month(api::MailingRequest { mailing: mailing.clone(), ..Default::default() })
        .await;
    let mut steps = steps.map_err(Failure::of_change)?.into_inner();
    while let Some(step) = steps.message().await.map_err(Failure::of_change)? {
        bar.set_message(step.phase);
        bar.set_length(step.total);
        bar.set_position(step.done);
    }
    drop(bar);
    let counts = counts(&mailing, session).await?;
    out.show(|| json::message(&counts), || format!("{mailing} is calculated: {}", counts_text(&counts)))?;
    eprintln!("next: hearth mail list {mailing}, or hearth mail send {mailing}");
    Ok(())
}

async fn counts(mailing: &str, session: &Session) -> Result<HashMap<String, u64>, Failure> {
    let request = api::ListMessagesRequest { mailing: mailing.to_owned(), limit: 1, ..Default::default() };
    Ok(session.delivery().list_messages(request).await.map_err(Failure::of_read)?.into_inner().counts)
}

async fn send(request: api::MailingRequest, yes: bool, session: &Session, out: Out) -> Result<(), Failure> {
    let api::MailingRequest { mailing, account, states, .. } = request.clone();
    let counts = counts(&mailing, session).await?;
    let states = if states.is_empty() { vec!["unsent".to_owned()] } else { states };
    let subject = match account.as_str() {
        "" => counted(states.iter().filter_map(|state| counts.get(state)).sum::<u64>(), "message"),
        account => format!("the messages of account {account}"),
    };
    confirm(&format!("{subject} of mailing {mailing}"), "be sent", yes)?;
    let reply = session.delivery().send_mailing(request).await.map_err(Failure::of_change)?.into_inner();
    out.show(|| json::message(&reply), || format!("{} put into the outbox", counted(reply.queued, "message")))?;
    if !reply.is_on {
        eprintln!("hearth: warning: mail is off, so they wait until an administrator runs `hearth mail on`");
    }
    eprintln!(
        "next: hearth mail list {mailing}; and for those without an address, hearth mail print {mailing} letters.pdf"
    );
    Ok(())
}

fn switch_text(outbox: &api::Outbox) -> String {
    match (outbox.is_on, outbox.information_from.as_str()) {
        (false, _) => "mail is off".to_owned(),
        (true, "") => format!("mail is on, through {}; no monthly information is sent by itself", outbox.server),
        (true, month) => format!("mail is on, through {}; monthly information is sent from {month} on", outbox.server),
    }
}

fn counts_text(counts: &HashMap<String, u64>) -> String {
    let counts =
        Vec::from_iter(STATES.into_iter().filter_map(|state| Some(format!("{} {state}", count(*counts.get(state)?)))));
    if counts.is_empty() { "no messages".to_owned() } else { counts.join(", ") }
}

fn mailings_table(mailings: &[api::MailingSummary]) -> String {
    let cells = |it: &api::MailingSummary| {
        [it.mailing.clone(), it.from.clone(), it.to.clone(), counts_text(&it.counts), it.obstacle.clone()]
    };
    table(["MAILING", "FROM", "TO", "IN THE OUTBOX", "WAITS FOR"], &[], mailings.iter().map(cells))
}

fn messages_table(messages: &[api::MailMessage]) -> String {
    let cells =
        |it: &api::MailMessage| [&it.path, &it.account, &it.name, &it.email, &it.state, &it.answer].map(String::clone);
    table(["PLACE", "ACCOUNT", "NAME", "E-MAIL", "STATE", "ANSWER"], &[], messages.iter().map(cells))
}
