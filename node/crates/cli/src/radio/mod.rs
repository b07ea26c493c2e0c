//! `hearth radio`: meters that push.

mod heard;
mod keys;

use std::path::PathBuf;

use api_messages::admin as api;
use clap::Subcommand;
use client::failure::Failure;
use client::format::utc_time;
use client::output::{List, Out};
use client::session::Session;
use client::{json, output, secret};
use metering_model::meter::clock_error;

pub const AFTER_HELP: &str = "\
Examples:
  hearth line add town push://                     a source; or mqtt://HOST:1883/TOPIC, or a stick: im871a:///dev/ttyUSB0
  hearth radio token create town roof-gateway      the gateway posts to https://NODE/push with it
  hearth radio key import keys.xlsx
  hearth radio heard --unregistered
  hearth radio register 12345678";

#[derive(Debug, Subcommand)]
pub enum Command {
    /// List the senders that are heard, their signal at each gateway, and whether their key fits
    Heard(heard::Args),
    /// Register a sender that is heard as a meter
    Register(heard::Register),
    /// List the gateways, and when they last delivered
    Gateways {
        /// Only those of this source
        #[arg(long, default_value = "")]
        line: String,
    },
    /// Stop expecting a gateway that was taken down
    Forget { line: String, gateway: String },
    /// Add, import, count and remove the meters' keys; they cannot be read back
    #[command(subcommand)]
    Key(keys::Command),
    /// Create, list and revoke the tokens with which gateways and network servers deliver
    #[command(subcommand)]
    Token(TokenCommand),
    /// Set the password with which a line logs in to its MQTT broker
    Password {
        line: String,
        /// File with the password; - is standard input. By default it is asked for
        #[arg(long, value_name = "FILE")]
        password_file: Option<PathBuf>,
    },
}

#[derive(Debug, Subcommand)]
pub enum TokenCommand {
    /// Create a delivery token; it is shown only once
    Create {
        line: String,
        /// Who gets it; the gateway of messages that name none
        name: String,
    },
    /// List delivery tokens
    List {
        /// Only those of this line
        #[arg(long, default_value = "")]
        line: String,
    },
    /// Revoke a delivery token
    Remove {
        /// As `hearth radio token list` shows it, or the token itself
        id: String,
    },
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    match command {
        Command::Heard(args) => heard::list(args, session, out).await,
        Command::Register(args) => heard::register(args, session, out).await,
        Command::Key(command) => keys::run(command, session, out).await,
        Command::Token(command) => token(command, session, out).await,
        Command::Gateways { line } => {
            let reply = session.radio().list_gateways(api::ListGatewaysRequest { line }).await;
            let gateways = reply.map_err(Failure::of_read)?.into_inner().gateways;
            out.list(&List::of("gateways", &gateways), || gateways_text(&gateways))
        }
        Command::Forget { line, gateway } => {
            let request = api::ForgetGatewayRequest { line, name: gateway.clone() };
            session.radio().forget_gateway(request).await.map_err(Failure::of_change)?;
            eprintln!("gateway {gateway} is forgotten until it delivers again");
            Ok(())
        }
        Command::Password { line, password_file } => {
            let password =
                secret::read("the broker's password", "--password-file", password_file.as_deref(), "password: ")?;
            let request = api::SetBrokerPasswordRequest { line: line.clone(), password };
            session.radio().set_broker_password(request).await.map_err(Failure::of_change)?;
            eprintln!("the password is set: `hearth line show {line}` tells whether the broker takes it");
            Ok(())
        }
    }
}

async fn token(command: TokenCommand, session: &Session, out: Out) -> Result<(), Failure> {
    let mut radio = session.radio();
    match command {
        TokenCommand::Create { line, name } => {
            let reply = radio.create_delivery_token(api::CreateDeliveryTokenRequest { line, name }).await;
            let reply = reply.map_err(Failure::of_change)?.into_inner();
            eprintln!(
                "the token is not shown again. Post to https://NODE/push with `Authorization: Bearer TOKEN`, or with ?token=TOKEN"
            );
            out.show(|| json::message(&reply), || reply.token.clone())
        }
        TokenCommand::List { line } => {
            let reply = radio.list_delivery_tokens(api::ListDeliveryTokensRequest { line }).await;
            let tokens = reply.map_err(Failure::of_read)?.into_inner().tokens;
            let row =
                |it: &api::DeliveryToken| [it.id.clone(), it.line.clone(), it.name.clone(), utc_time(it.created_at)];
            out.list(&List::of("tokens", &tokens), || {
                output::table(["TOKEN", "LINE", "FOR", "SINCE (UTC)"], &[], tokens.iter().map(row))
            })
        }
        TokenCommand::Remove { id } => {
            radio.revoke_delivery_token(api::RevokeDeliveryTokenRequest { id }).await.map_err(Failure::of_change)?;
            eprintln!("the token is not valid any more");
            Ok(())
        }
    }
}

fn gateways_text(gateways: &[api::RadioGateway]) -> String {
    let rows = gateways.iter().map(|gateway| {
        let state = match gateway.silent_since {
            0 if gateway.is_occasional => "delivers now and then".to_owned(),
            0 => "delivers".to_owned(),
            since => format!("silent since {}", utc_time(since)),
        };
        let state = match gateway.clock_ahead_ms {
            0 => state,
            ahead_ms => format!("{state}; its clock is {}", clock_error(ahead_ms)),
        };
        let last = if gateway.last_delivery > 0 { utc_time(gateway.last_delivery) } else { String::new() };
        [gateway.line.clone(), gateway.name.clone(), state, gateway.meters.to_string(), last]
    });
    output::table(["LINE", "GATEWAY", "STATE", "METERS", "LAST DELIVERY (UTC)"], &["METERS"], rows)
}
