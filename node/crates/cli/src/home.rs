//! `hearth home`: for whoever answers a resident's call.

use api_messages::admin as api;
use clap::Subcommand;
use client::failure::Failure;
use client::format::rounded;
use client::json;
use client::output::{List, Out, fields};
use client::session::Session;
use client::time::Zone;

use crate::billing::text::{minute, sparse_table, with_unit};

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Find homes by a name, a street, a flat, an account, a statement's number or a serial number
    Find {
        /// In any order; case and accents do not matter
        #[arg(value_name = "WORD", required = true)]
        words: Vec<String>,
        /// Maximum number of homes
        #[arg(long, default_value_t = 20, value_parser = clap::value_parser!(u32).range(1..=100))]
        limit: u32,
    },
    /// Show how a home is heated now and why not, with its resident, statements and history
    Show {
        /// Enough of its place to name one home, such as building=12 household=301
        #[arg(value_name = "LABEL=VALUE", required = true)]
        place: Vec<String>,
    },
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    match command {
        Command::Find { words, limit } => {
            let request = api::FindHomesRequest { search: words.join(" "), limit };
            let reply = session.homes().find_homes(request).await.map_err(Failure::of_read)?.into_inner();
            out.list(&List::of("homes", &reply.homes), || found_table(&reply.homes))?;
            if !reply.database_error.is_empty() {
                eprintln!("residents and statements were not searched: {}", reply.database_error);
            }
            if reply.has_more {
                eprintln!("more homes match: add a word, or raise --limit");
            }
            Ok(())
        }
        Command::Show { place } => {
            let request = api::GetHomeRequest { selector: place.join(",") };
            let home = session.homes().get_home(request).await.map_err(Failure::of_read)?.into_inner();
            let zone = Zone::of_plant(session).await?;
            out.item(|| json::message(&home), || home_text(&home, &zone))
        }
    }
}

fn found_table(homes: &[api::FoundHome]) -> String {
    if homes.is_empty() {
        return "no home matches: try fewer words, or a part of a name".to_owned();
    }
    let cells = |home: &api::FoundHome| {
        [&home.name, &home.account, &home.left_on, &home.meter, &home.selector].map(String::clone)
    };
    sparse_table(["NAME", "ACCOUNT", "LEFT", "METER", "PLACE"], &[], &["LEFT", "METER"], homes.iter().map(cells))
}

fn home_text(home: &api::Home, zone: &Zone) -> String {
    let mut verdict = vec![format!("{}: {}", home.path, home.state)];
    verdict.extend(home.verdicts.iter().map(|it| it.text.clone()));
    verdict.extend(home.verdicts.first().map(|it| it.remedy.clone()).filter(|remedy| !remedy.is_empty()));
    let alarms = home.alarms.iter().map(|it| format!("alarm {}, {}: {}", it.number, it.severity, it.what));
    let findings = home.findings.iter().map(|it| format!("finding {}: {}", it.id, it.what));
    let parts = [
        verdict.join("\n"),
        facts(home, zone),
        Vec::from_iter(alarms.chain(findings)).join("\n"),
        statement_table(&home.statements),
        history_table(&home.history, zone),
    ];
    Vec::from_iter(parts.into_iter().filter(|part| !part.is_empty())).join("\n\n")
}

fn facts(home: &api::Home, zone: &Zone) -> String {
    let now = home.now.clone().unwrap_or_default();
    let present = |value: Option<api::PresentValue>, digits: usize, unit: &str| {
        value.map(|it| format!("{} {unit} at {}", rounded(Some(it.value), digits), minute(it.oldest_at, zone)))
    };
    let neighbours = home.room.as_ref().filter(|room| !room.neighbours_celsius.is_empty()).map(|room| {
        format!("{} °C, the median of {}", rounded(room.neighbours_median_celsius, 1), room.neighbours_celsius.len())
    });
    let all = [
        ("resident", home.tenancy.as_ref().map(|it| it.name.clone())),
        ("account", home.tenancy.as_ref().map(|it| it.account.clone())),
        ("power", present(now.power_kw, 2, "kW")),
        ("flow", present(now.flow_m3_per_hour, 3, "m3/h")),
        ("supply", present(now.supply_celsius, 1, "°C")),
        ("return", present(now.return_celsius, 1, "°C")),
        ("room", present(now.room_celsius, 1, "°C")),
        ("neighbours", neighbours),
    ];
    let known = all.into_iter().filter_map(|(name, value)| Some((name, value.filter(|value| !value.is_empty())?)));
    fields(&Vec::from_iter(known))
}

fn statement_table(statements: &[api::StatementOfRun]) -> String {
    if statements.is_empty() {
        return String::new();
    }
    let cells = |it: &api::StatementOfRun| {
        let state = it.run.as_ref()?.state.clone();
        let api::Statement { number, from, to, account, heat_kwh, total, currency, .. } = it.statement.clone()?;
        Some([number, state, from, to, account, heat_kwh, with_unit(&total, &currency)])
    };
    let header = ["STATEMENT", "STATE", "FROM", "TO", "ACCOUNT", "HEAT (kWh)", "TOTAL"];
    sparse_table(header, &["HEAT (kWh)", "TOTAL"], &[], statements.iter().filter_map(cells))
}

fn history_table(history: &[api::HomeEvent], zone: &Zone) -> String {
    if history.is_empty() {
        return String::new();
    }
    let cells = |event: &api::HomeEvent| {
        let when = if event.day.is_empty() { minute(event.at, zone) } else { event.day.clone() };
        [when, event.what.clone(), event.by.clone(), event.reason.clone()]
    };
    sparse_table(["WHEN", "WHAT", "BY", "REASON"], &[], &["BY", "REASON"], history.iter().map(cells))
}
