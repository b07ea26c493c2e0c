//! `hearth issuer`: who statements are from.

use std::collections::HashMap;
use std::path::PathBuf;

use api_messages::admin as api;
use clap::Subcommand;
use client::confirm::confirm;
use client::failure::Failure;
use client::json;
use client::output::{List, Out, table};
use client::session::Session;

use super::billing::args::{LANGUAGES, named_value};

const SET_HELP: &str = "\
Give --address, --contact, --note and --credit-note once for each line. An issued run keeps the issuer that it was issued with.

Example:
  hearth issuer set 'Elm Heat' --address '1 Mill Lane' --address 'Elmton EL1 2AB' --contact 'Tel. 0123 4567' --due-days 30 --logo elm.png";

/// What a node accepts.
const LOGO_BYTES_MAX: u64 = 48 << 10;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Add an issuer, or replace the one with the same name
    #[command(after_long_help = SET_HELP)]
    Set(Box<Set>),
    /// List issuers
    List,
    /// Remove an issuer; issued runs keep it
    Remove {
        /// Its name
        name: String,
        /// Remove it without asking
        #[arg(long, short)]
        yes: bool,
    },
}

#[derive(Debug, clap::Args)]
pub struct Set {
    /// Its name, as statements show it
    name: String,
    /// A line of its postal address
    #[arg(long, value_name = "LINE", required = true)]
    address: Vec<String>,
    /// A line with its telephone, e-mail address or tax number
    #[arg(long, value_name = "LINE")]
    contact: Vec<String>,
    /// A paragraph below an amount to pay, such as how and when to pay
    #[arg(long, value_name = "TEXT")]
    note: Vec<String>,
    /// A paragraph in place of --note where the account gets money back
    #[arg(long, value_name = "TEXT")]
    credit_note: Vec<String>,
    /// A paragraph in place of --note in the letters of one language, such as de='Bitte zahlen Sie'
    #[arg(long, value_name = "LANGUAGE=TEXT", value_parser = named_value)]
    note_in: Vec<(String, String)>,
    /// A paragraph in place of --credit-note in the letters of one language
    #[arg(long, value_name = "LANGUAGE=TEXT", value_parser = named_value)]
    credit_note_in: Vec<(String, String)>,
    /// An amount is due so many days after its run is issued; no due date if absent
    #[arg(long, value_name = "DAYS")]
    due_days: Option<u32>,
    /// A PNG or JPEG file of at most 48 KiB for the head of its letters
    #[arg(long, value_name = "FILE")]
    logo: Option<PathBuf>,
    /// Language of accounts that have none; en if absent
    #[arg(long, value_parser = LANGUAGES)]
    language: Option<String>,
    /// Only homes whose place matches this selector, such as community=Elm
    #[arg(long = "for", value_name = "SELECTOR")]
    selector: Option<String>,
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    match command {
        Command::Set(set) => {
            let Set {
                name,
                address,
                contact,
                note,
                credit_note,
                note_in,
                credit_note_in,
                due_days,
                logo,
                language,
                selector,
            } = *set;
            let read = |file: PathBuf| {
                let logo = base::bounded::read_file(&file, LOGO_BYTES_MAX);
                logo.map_err(|error| Failure::Usage(format!("{}: {error}", file.display())))
            };
            let request = api::Issuer {
                name,
                selector: selector.unwrap_or_default(),
                address: address.join("\n"),
                contact: contact.join("\n"),
                note: note.join("\n"),
                language: language.unwrap_or_default(),
                credit_note: credit_note.join("\n"),
                notes: by_language(note_in),
                credit_notes: by_language(credit_note_in),
                due_days: due_days.unwrap_or_default(),
                logo: logo.map(read).transpose()?.unwrap_or_default(),
                etag: String::new(),
            };
            let issuer = session.delivery().set_issuer(request).await;
            let issuer = issuer.map_err(Failure::of_change)?.into_inner();
            out.show(|| json::message(&issuer), || issuers_table(std::slice::from_ref(&issuer)))
        }
        Command::List => {
            let reply = session.delivery().list_issuers(api::ListIssuersRequest {}).await;
            let issuers = reply.map_err(Failure::of_read)?.into_inner().issuers;
            out.list(&List::of("issuers", &issuers), || issuers_table(&issuers))
        }
        Command::Remove { name, yes } => {
            confirm(&format!("issuer {name}"), "be removed; issued runs keep it", yes)?;
            let issuer = session.delivery().remove_issuer(api::RemoveIssuerRequest { name }).await;
            let issuer = issuer.map_err(Failure::of_change)?.into_inner();
            out.show(|| json::message(&issuer), || format!("issuer {} is removed", issuer.name))
        }
    }
}

/// Joins the paragraphs of each language.
fn by_language(paragraphs: Vec<(String, String)>) -> HashMap<String, String> {
    let mut notes = HashMap::<String, String>::new();
    for (language, paragraph) in paragraphs {
        notes.entry(language).or_default().extend([paragraph.as_str(), "\n"]);
    }
    notes
}

fn issuers_table(issuers: &[api::Issuer]) -> String {
    let cells = |api::Issuer { name, selector, address, contact, language, .. }: &api::Issuer| {
        [name, selector, address, contact, language].map(|text| text.replace('\n', ", "))
    };
    table(["NAME", "FOR", "ADDRESS", "CONTACT", "LANGUAGE"], &[], issuers.iter().map(cells))
}
