//! `hearth command rules`: what closing a valve needs.

use api_messages::admin as api;
use clap::ValueEnum;
use client::failure::Failure;
use client::json;
use client::output::{Out, table};
use client::session::Session;

#[derive(Debug, clap::Args)]
pub struct RulesArgs {
    /// Whether closing a valve needs --reason
    #[arg(long, value_enum)]
    reason_to_close: Option<Switch>,
    /// Whether a valve closes only after another user has run `hearth command resume`
    #[arg(long, value_enum)]
    second_person_to_close: Option<Switch>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
enum Switch {
    On,
    Off,
}

pub async fn run(args: &RulesArgs, session: &Session, out: Out) -> Result<(), Failure> {
    let [reason_to_close, second_person_to_close] =
        [args.reason_to_close, args.second_person_to_close].map(|given| given.map(|switch| switch == Switch::On));
    let reply = if reason_to_close.or(second_person_to_close).is_some() {
        let request = api::SetValveRulesRequest { reason_to_close, second_person_to_close };
        session.commands().set_valve_rules(request).await.map_err(Failure::of_change)?
    } else {
        session.commands().get_valve_rules(api::GetValveRulesRequest {}).await.map_err(Failure::of_read)?
    };
    let rules = reply.into_inner();
    let row = |name: &str, is_on: bool, nodes: &[String]| {
        [name.to_owned(), if is_on { "on" } else { "off" }.to_owned(), nodes.join(", ")]
    };
    let rows = [
        row("reason-to-close", rules.reason_to_close, &rules.reason_configured_on),
        row("second-person-to-close", rules.second_person_to_close, &rules.second_person_configured_on),
    ];
    out.show(|| json::message(&rules), || table(["RULE", "STATE", "IN THE CONFIGURATION OF"], &[], rows))
}
