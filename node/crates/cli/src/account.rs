//! `hearth account`: where accounts are reached, what they have paid in advance, and their links.

use api_messages::admin as api;
use clap::Subcommand;
use client::confirm::confirm;
use client::failure::Failure;
use client::format::utc_time;
use client::json;
use client::output::{List, Out, table};
use client::session::{PAGE_ROWS, Session, all_offsets};

use super::billing::text::with_unit;
use super::billing::{args, edits};

const SET_HELP: &str = "\
What is not given stays as it was, and '' removes a value. For many accounts, use `hearth billing import accounts`.

Example:
  hearth account set A-1001 --email ada@example.com --address '3 Elm Road' --address 'Elmton EL1 4CD' --language de";
const ADVANCE_HELP: &str = "\
The run that has this day deducts the advance. One for the same home and day is replaced. For many, use `hearth billing import advances`.

Example:
  hearth account advance A-1001 --day 2026-12-01 --amount 1800 --currency EUR";

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Set an account's postal address, e-mail address or language
    #[command(after_long_help = SET_HELP, group = clap::ArgGroup::new("changes").required(true).multiple(true).args(["email", "address", "language", "same_person"]))]
    Set {
        #[command(flatten)]
        which: Which,
        /// Its e-mail address; another one revokes its links
        #[arg(long)]
        email: Option<String>,
        /// A line of its postal address, without the name
        #[arg(long, value_name = "LINE")]
        address: Option<Vec<String>>,
        /// Language of its letters: en, zh or de; '' for the issuer's
        #[arg(long)]
        language: Option<String>,
        /// Confirm that its several holders are one person
        #[arg(long)]
        same_person: bool,
    },
    /// List accounts with their addresses
    List {
        /// Only accounts with this text in their number, name, place or e-mail address
        #[arg(value_name = "TEXT", default_value = "", hide_default_value = true)]
        search: String,
        /// Only accounts with several holders, which get no mail
        #[arg(long, conflicts_with = "search")]
        several_holders: bool,
    },
    /// Set what an account has paid in advance
    #[command(after_long_help = ADVANCE_HELP)]
    Advance {
        #[command(flatten)]
        which: Which,
        /// If it has several homes: labels that tell them apart, such as household=401
        #[arg(value_name = "LABEL=VALUE")]
        place: Vec<String>,
        /// The day that it is for, such as 2026-12-01
        #[arg(long, value_name = "DATE")]
        day: String,
        /// With tax; 0 removes it
        #[arg(long, allow_negative_numbers = true)]
        amount: String,
        /// Currency, such as EUR or CNY
        #[arg(long, value_name = "CODE")]
        currency: String,
        /// Set it for so many months, on the same day of each
        #[arg(long, value_name = "NUMBER", value_parser = clap::value_parser!(u32).range(1..))]
        months: Option<u32>,
    },
    /// List advances by account
    Advances {
        /// Only advances with this text in their account or place
        #[arg(value_name = "TEXT", default_value = "", hide_default_value = true)]
        search: String,
    },
    /// Create a link to an account's page
    Link(Which),
    /// Revoke all links to an account's page
    Revoke(Which),
    /// Erase a former tenant's names and addresses; the amounts stay
    Erase {
        #[command(flatten)]
        which: Which,
        /// Erase them without asking
        #[arg(long, short)]
        yes: bool,
    },
}

#[derive(Debug, clap::Args)]
pub struct Which {
    /// The account, as its household has it
    account: String,
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    let mut delivery = session.delivery();
    match command {
        Command::Set { which: Which { account }, email, address, language, same_person } => {
            let request = api::SetAccountRequest {
                account,
                address: address.map(|lines| lines.join("\n")),
                email,
                language,
                same_person,
            };
            let account = delivery.set_account(request).await.map_err(Failure::of_change)?.into_inner();
            out.show(|| json::message(&account), || accounts_table(std::slice::from_ref(&account)))
        }
        Command::List { search, several_holders } => {
            let accounts = all_offsets(None, "accounts", async |offset| {
                let request = api::ListAccountsRequest {
                    search: search.clone(),
                    several_holders,
                    offset,
                    limit: PAGE_ROWS,
                    ..Default::default()
                };
                let page = session.delivery().list_accounts(request).await.map_err(Failure::of_read)?.into_inner();
                Ok((page.accounts, page.total))
            });
            let accounts = accounts.await?;
            out.list(&List::of("accounts", &accounts), || accounts_table(&accounts))
        }
        Command::Advance { which: Which { account }, place, day, amount, currency, months } => {
            let months = months.unwrap_or_default();
            let advance = api::Advance {
                etag: String::new(),
                account,
                place: args::labels(&place)?,
                path: String::new(),
                day,
                currency,
                amount,
                months,
                changes: Vec::new(),
            };
            let advance = session.billing().set_advance(advance).await.map_err(Failure::of_change)?.into_inner();
            out.show(|| json::message(&advance), || advances_table(std::slice::from_ref(&advance)))?;
            super::billing::text::print_replaced(&advance.changes);
            eprintln!("{}", edits::NEXT);
            Ok(())
        }
        Command::Advances { search } => {
            let advances = all_offsets(None, "advances", async |offset| {
                let request =
                    api::ListAdvancesRequest { search: search.clone(), offset, limit: PAGE_ROWS, ..Default::default() };
                let page = session.billing().list_advances(request).await.map_err(Failure::of_read)?.into_inner();
                Ok((page.advances, page.total))
            });
            let advances = advances.await?;
            out.list(&List::of("advances", &advances), || advances_table(&advances))
        }
        Command::Link(Which { account }) => {
            let link =
                delivery.create_link(api::AccountRequest { account }).await.map_err(Failure::of_change)?.into_inner();
            out.show(|| json::message(&link), || link.url.clone())?;
            eprintln!("the link is valid until {}, and is not shown again", utc_time(link.expires_at));
            Ok(())
        }
        Command::Revoke(Which { account }) => {
            let account =
                delivery.revoke_links(api::AccountRequest { account }).await.map_err(Failure::of_change)?.into_inner();
            out.show(|| json::message(&account), || format!("the links of account {} are revoked", account.account))
        }
        Command::Erase { which: Which { account }, yes } => {
            confirm(
                &format!("the names and addresses of account {account}"),
                "be erased for good, also in issued runs",
                yes,
            )?;
            let account =
                delivery.erase_account(api::AccountRequest { account }).await.map_err(Failure::of_change)?.into_inner();
            out.show(
                || json::message(&account),
                || format!("the names and addresses of account {} are erased", account.account),
            )
        }
    }
}

fn accounts_table(accounts: &[api::Account]) -> String {
    let cells = |it: &api::Account| {
        let api::Account { account, name, homes, has_left, address, email, language, is_erased, holders, .. } =
            it.clone();
        let name = if holders.is_empty() { name } else { format!("several holders: {}", holders.join("; ")) };
        let (name, left) =
            (if is_erased { "(erased)".to_owned() } else { name }, if has_left { " (has left)" } else { "" });
        [account, name, homes.join(", ") + left, email, address.replace('\n', ", "), language]
    };
    table(["ACCOUNT", "NAME", "HOME", "E-MAIL", "ADDRESS", "LANGUAGE"], &[], accounts.iter().map(cells))
}

fn advances_table(advances: &[api::Advance]) -> String {
    let cells =
        |it: &api::Advance| [it.account.clone(), it.path.clone(), it.day.clone(), with_unit(&it.amount, &it.currency)];
    table(["ACCOUNT", "HOME", "DAY", "AMOUNT"], &["AMOUNT"], advances.iter().map(cells))
}
