//! `hearth outlet`: pushes the feed of readings to other systems.

use std::path::PathBuf;

use api_messages::admin as api;
use clap::Subcommand;
use client::failure::Failure;
use client::format::{count, utc_time};
use client::output::{List, Out};
use client::session::Session;
use client::{json, output, secret};

pub const AFTER_HELP: &str = "\
Examples:
  hearth outlet add erp https://erp.example.com/hearth
  hearth outlet add portal file:///srv/readings --for region=north --every 1h
  hearth outlet add home mqtt://hearth@broker.example.com/hearth --secret-file password --home-assistant

The leader sends every reading at least once, and goes on only when the receiver has acknowledged. A folder has to exist on every node.";

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Add a webhook, an MQTT broker or a folder; a webhook's generated secret is shown only once
    Add {
        /// Letters, digits, - and _
        name: String,
        /// https://HOST/PATH, mqtts://USER@HOST:PORT/TOPIC[?certificate=/PATH] or file:///PATH; `-` reads a URL with a secret in it from
        /// standard input
        url: String,
        /// Where it begins in the feed
        #[arg(long, default_value = "now", value_parser = ["now", "oldest"])]
        start: String,
        #[command(flatten)]
        options: Options,
    },
    /// Change an outlet; it keeps its position and what is not given, but no password or header that was for another receiver
    Set {
        name: String,
        /// Another URL; `-` reads it from standard input
        #[arg(long)]
        url: Option<String>,
        #[command(flatten)]
        options: Options,
    },
    /// List outlets, with their backlog and their last error
    List,
    /// Remove an outlet, and forget its position
    Remove { name: String },
}

#[derive(Debug, clap::Args)]
pub struct Options {
    /// Only meters that match this selector, such as station=S1,building=12*; '' for all
    #[arg(long = "for", value_name = "SELECTOR")]
    selector: Option<String>,
    /// Read the key of a webhook's signature, or the broker's password, from this file; `-` is standard input
    #[arg(long, value_name = "FILE")]
    secret_file: Option<PathBuf>,
    /// Read headers for a webhook from this file, one in each line, such as `Authorization: Bearer TOKEN`; `-` is standard input
    #[arg(long, value_name = "FILE")]
    header_file: Option<PathBuf>,
    /// PEM file with the CAs of the receiver's certificate, on the answering node or in the setting certificates.PATH; by default the public ones
    #[arg(long, value_name = "PATH")]
    authority_file: Option<String>,
    /// Time between deliveries, such as 15m; by default 1m for a folder, else 0s
    #[arg(long, value_name = "TIME", value_parser = parse_seconds)]
    every: Option<u32>,
    /// Announce the meters to Home Assistant; needs a broker, and at most 1,000 meters
    #[arg(long, value_name = "BOOL", num_args = 0..=1, require_equals = true, default_missing_value = "true")]
    home_assistant: Option<bool>,
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    let mut outlets = session.outlets();
    match command {
        Command::Add { name, url, start, options } => {
            let request =
                api::AddOutletRequest { name: name.clone(), settings: Some(options.with_url(Some(url))?), start };
            let reply = outlets.add(request).await.map_err(Failure::of_change)?.into_inner();
            eprintln!("outlet {name} was added: `hearth outlet list` shows how far it is");
            if reply.secret.is_empty() && !out.is_for_programs() {
                return Ok(());
            }
            if !reply.secret.is_empty() {
                eprintln!(
                    "the receiver checks the header hearth-signature or webhook-signature with this secret, which is not shown again:"
                );
            }
            out.show(|| json::message(&reply), || reply.secret.clone())
        }
        Command::Set { name, url, options } => {
            let before = outlets.list(api::ListOutletsRequest {}).await.map_err(Failure::of_read)?.into_inner().outlets;
            let before = before.into_iter().find(|outlet| outlet.name == name).unwrap_or_default();
            let request = api::ChangeOutletRequest { name, settings: Some(options.with_url(url)?) };
            let outlet = outlets.change(request).await.map_err(Failure::of_change)?.into_inner();
            if before.has_secret && !outlet.has_secret && outlet.kind == "mqtt" {
                eprintln!(
                    "outlet {} has no password now: if its broker needs one, give it with --secret-file",
                    outlet.name
                );
            }
            if !before.header_names.is_empty() && outlet.header_names.is_empty() && outlet.kind == "webhook" {
                eprintln!(
                    "outlet {} has no headers now: if its receiver needs any, give them with --header-file",
                    outlet.name
                );
            }
            out.show(|| json::message(&outlet), || format!("outlet {} was changed", outlet.name))
        }
        Command::List => {
            let reply = outlets.list(api::ListOutletsRequest {}).await.map_err(Failure::of_read)?.into_inner();
            let blank = api::Outlet { progress: Some(api::OutletProgress::default()), ..Default::default() };
            out.list(&List { blank, ..List::of("outlets", &reply.outlets) }, || outlets_text(&reply.outlets))
        }
        Command::Remove { name } => {
            outlets.remove(api::RemoveOutletRequest { name: name.clone() }).await.map_err(Failure::of_change)?;
            eprintln!("outlet {name} was removed");
            Ok(())
        }
    }
}

fn read_url(argument: String) -> Result<String, Failure> {
    if argument == "-" {
        return secret::read("the URL", "-", Some(argument.as_ref()), "");
    }
    if base::config::without_passwords(&argument) != argument {
        secret::warn_of_argument("the password", "write - for the URL, and give it on standard input");
    }
    Ok(argument)
}

impl Options {
    fn with_url(self, url: Option<String>) -> Result<api::OutletSettings, Failure> {
        let read = |file: PathBuf| secret::read("the secret", "--secret-file", Some(&file), "");
        let read_headers = |file: PathBuf| secret::read("the headers", "--header-file", Some(&file), "");
        Ok(api::OutletSettings {
            headers: self.header_file.map(read_headers).transpose()?,
            url: url.map(read_url).transpose()?,
            selector: self.selector,
            secret: self.secret_file.map(read).transpose()?,
            authority_file: self.authority_file,
            interval_s: self.every,
            home_assistant: self.home_assistant,
        })
    }
}

fn parse_seconds(text: &str) -> Result<u32, String> {
    let seconds = client::time::duration(text).and_then(|span| u32::try_from(span.as_secs()).ok());
    seconds.ok_or_else(|| "write a duration such as 0s, 15m or 1d".to_owned())
}

fn outlets_text(outlets: &[api::Outlet]) -> String {
    let rows = outlets.iter().map(|outlet| {
        let progress = outlet.progress.clone().unwrap_or_default();
        let time = |at: u64| if at == 0 { String::new() } else { utc_time(at) };
        let state = match &outlet.progress {
            None => "starting",
            Some(progress) if progress.error.is_empty() => "ok",
            Some(progress) => &progress.error,
        };
        [
            outlet.name.clone(),
            outlet.receiver.clone(),
            outlet.selector.clone(),
            time(progress.delivered_at),
            count(progress.backlog),
            time(progress.waiting_since),
            state.to_owned(),
        ]
    });
    output::table(
        ["outlet", "receiver", "for", "delivered (UTC)", "backlog", "since (UTC)", "state"],
        &["backlog"],
        rows,
    )
}
