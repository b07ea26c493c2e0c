//! `hearth tariff`: the prices of billing runs, with their dates.

use std::path::PathBuf;

use api_messages::admin as api;
use clap::Subcommand;
use client::confirm::confirm;
use client::failure::Failure;
use client::json;
use client::output::{List, Out};
use client::session::Session;

use super::billing::args::{self, UNITS};
use super::billing::edits;
use super::billing::explain::statement_text;
use super::billing::text::{signed, sparse_table, with_unit};
use super::completion;

const SET_HELP: &str = "\
A tariff with the same name and first day is replaced as a whole. Prices that are not given are not charged, unless --keep is given. Of
the tariffs that cover a day and select a home, one for its class applies; then the one with the most terms in its selector; then the one
that began last.

Examples:
  hearth tariff set standard --from 2026-01-01 --currency EUR --fixed 8.50 --heat-price 0.12
  hearth tariff set standard --from 2026-11-01 --heat-price 0.13 --keep
  hearth tariff set town --from 2026-07-01 --price Energy=98.5 --keep
  hearth tariff set winter --from 2026-11-15 --to 2027-03-16 --currency CNY --per term --area-price 12 --heat-price 0.16 --cap 24
  hearth tariff set suspended --from 2026-11-15 --to 2027-03-16 --for class=suspended --currency CNY --per term --area-price 4.8
  hearth tariff set shared --from 2026-01-01 --for community=Elm --currency EUR --heat-price 0.12 --allocation area
  hearth tariff set shared --from 2026-01-01 --currency EUR --heat-price 0.15 --preset germany-2023 --rule heating_use_percent=60

For capacity, water, seasons, bands and return temperatures, write a price list: `hearth tariff import`.";

/// What a node accepts.
const PRICE_LIST_BYTES_MAX: u64 = 32 << 10;

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Add a tariff, or replace the one with the same name and first day
    #[command(after_long_help = SET_HELP)]
    Set(Box<Set>),
    /// Set a tariff from a price list, after showing what it would have charged some homes
    Import {
        /// A TOML file; docs/reference/price-lists.md has its keys
        file: PathBuf,
        /// Only show what it would have charged, with every charge
        #[arg(long)]
        dry_run: bool,
        /// Set it without asking
        #[arg(long, short)]
        yes: bool,
        #[command(flatten)]
        example: Box<Example>,
    },
    /// Print a tariff as a price list
    Export {
        /// Name of the tariff
        #[arg(add = completion::tariffs())]
        name: String,
        /// Its first day; the one that begins last if absent. Needed if the name has versions for different homes
        #[arg(long, value_name = "DATE")]
        from: Option<String>,
    },
    /// List tariffs
    List,
    /// Remove a tariff; issued runs keep their charges
    Remove {
        /// Name of the tariff
        #[arg(add = completion::tariffs())]
        name: String,
        /// Its first day
        #[arg(long, value_name = "DATE")]
        from: String,
        /// Remove it without asking
        #[arg(long, short)]
        yes: bool,
    },
}

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("with-rules").multiple(true).args(["preset", "keep"]))]
pub struct Set {
    /// Name of the tariff
    #[arg(add = completion::tariffs())]
    name: String,
    /// First day, such as 2026-01-01
    #[arg(long, value_name = "DATE")]
    from: String,
    /// The day after the last one; open if absent
    #[arg(long, value_name = "DATE")]
    to: Option<String>,
    /// Only homes whose place matches this selector, such as community=Elm
    #[arg(long = "for", value_name = "SELECTOR")]
    selector: Option<String>,
    /// Currency, such as EUR or CNY
    #[arg(long, value_name = "CODE", required_unless_present = "keep")]
    currency: Option<String>,
    /// What --fixed, --area-price and --cap are for; term: from --from to --to
    #[arg(long, default_value = "month", default_value_if("keep", "true", None), value_parser = ["day", "month", "year", "term"])]
    per: Option<String>,
    /// Price per home
    #[arg(long, value_name = "PRICE")]
    fixed: Option<String>,
    /// Price per square metre of floor area
    #[arg(long, value_name = "PRICE")]
    area_price: Option<String>,
    /// Price per --unit of heat
    #[arg(long, value_name = "PRICE")]
    heat_price: Option<String>,
    /// Price per --unit of cooling
    #[arg(long, value_name = "PRICE")]
    cooling_price: Option<String>,
    /// Unit of --heat-price and --cooling-price
    #[arg(long, default_value = "kWh", default_value_if("keep", "true", None), value_parser = UNITS)]
    unit: Option<String>,
    /// The most that a home pays, per square metre
    #[arg(long, value_name = "PRICE")]
    cap: Option<String>,
    /// Share the building's meter among its homes, by their meters or their areas; each pays for its own meters if absent
    #[arg(long, value_parser = ["meters", "area"])]
    allocation: Option<String>,
    /// Charge each building as a whole, and share that and its costs among its homes by these rules: germany-2023, germany or china.
    /// germany-supplier shares nothing
    #[arg(long, conflicts_with_all = ["allocation", "cap", "cooling_price"])]
    preset: Option<String>,
    /// A rule in place of the preset's; an empty value turns it off. docs/guide/cost-sharing.md lists them
    #[arg(long = "rule", value_name = "NAME=VALUE", value_parser = args::named_value, requires = "with-rules")]
    rules: Vec<(String, String)>,
    /// For its statements, such as energy_sources='Gas 60 %, wood 40 %'. docs/guide/germany.md lists the names
    #[arg(long, value_name = "NAME=VALUE", value_parser = args::named_value)]
    information: Vec<(String, String)>,
    /// A new price for a named charge of the price list, such as Energy=98.5
    #[arg(long = "price", value_name = "CHARGE=PRICE", value_parser = args::named_value, requires = "keep")]
    charge_prices: Vec<(String, String)>,
    /// Tax that is added to the charges; for a new rate, set the tariff again from its first day
    #[arg(long, value_name = "PERCENT")]
    tax: Option<String>,
    /// Prices and costs include the tax already
    #[arg(long, requires = "tax")]
    tax_included: bool,
    /// Take all that is not given from the tariff of this name that is in force on --from. If the name has versions for
    /// different homes, --for says which, and * is all homes
    #[arg(long)]
    keep: bool,
}

/// The quantities of a home on which a dry run tries the price list, in place of the plant's homes.
#[derive(Debug, clap::Args)]
#[command(next_help_heading = "An example for --dry-run")]
#[group(requires = "dry_run")]
pub struct Example {
    /// Heat with its unit, such as 18.1MWh
    #[arg(long, value_name = "ENERGY")]
    heat: Option<String>,
    /// Cooling with its unit
    #[arg(long, value_name = "ENERGY")]
    cooling: Option<String>,
    /// Floor area
    #[arg(long, value_name = "M2")]
    area: Option<String>,
    /// Capacity
    #[arg(long, value_name = "KW")]
    capacity: Option<String>,
    /// Contracted flow
    #[arg(long, value_name = "M3/H")]
    flow_capacity: Option<String>,
    /// Water through the heat meter
    #[arg(long, value_name = "M3")]
    water: Option<String>,
    /// Hot tap water
    #[arg(long, value_name = "M3")]
    hot_water: Option<String>,
    /// Mean supply temperature
    #[arg(long, value_name = "CELSIUS")]
    supply: Option<String>,
    /// Mean return temperature
    #[arg(long = "return", value_name = "CELSIUS")]
    back: Option<String>,
    /// First day; that of the tariff if absent
    #[arg(long, value_name = "DATE")]
    from: Option<String>,
    /// The day after the last; a year after the first, or the tariff's end, if absent
    #[arg(long, value_name = "DATE")]
    to: Option<String>,
}

impl From<Example> for api::TariffExample {
    fn from(example: Example) -> Self {
        Self {
            from: example.from.unwrap_or_default(),
            to: example.to.unwrap_or_default(),
            area: example.area.unwrap_or_default(),
            capacity: example.capacity.unwrap_or_default(),
            flow_capacity: example.flow_capacity.unwrap_or_default(),
            heat: example.heat.unwrap_or_default(),
            cooling: example.cooling.unwrap_or_default(),
            water: example.water.unwrap_or_default(),
            hot_water: example.hot_water.unwrap_or_default(),
            supply_celsius: example.supply.unwrap_or_default(),
            return_celsius: example.back.unwrap_or_default(),
        }
    }
}

impl From<Set> for api::Tariff {
    fn from(set: Set) -> Self {
        Self {
            etag: String::new(),
            name: set.name,
            from: set.from,
            to: set.to.unwrap_or_default(),
            selector: set.selector.unwrap_or_default(),
            currency: set.currency.unwrap_or_default(),
            per: set.per.unwrap_or_default(),
            fixed: set.fixed.unwrap_or_default(),
            area_price: set.area_price.unwrap_or_default(),
            heat_price: set.heat_price.unwrap_or_default(),
            cooling_price: set.cooling_price.unwrap_or_default(),
            unit: set.unit.unwrap_or_default(),
            cap: set.cap.unwrap_or_default(),
            allocation: set.allocation.unwrap_or_default(),
            homes: None,
            changes: Vec::new(),
            charge_prices: set.charge_prices.into_iter().collect(),
            preset: set.preset.unwrap_or_default(),
            rules: set.rules.into_iter().collect(),
            tax_percent: set.tax.unwrap_or_default(),
            is_tax_included: set.tax_included,
            price_list: String::new(),
            information: set.information.into_iter().collect(),
        }
    }
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    match command {
        Command::Set(set) => {
            let keeps = set.keep;
            let request = api::Tariff::from(*set);
            let mut billing = session.billing();
            let tariff = if keeps { billing.change_tariff(request).await } else { billing.set_tariff(request).await };
            let tariff = tariff.map_err(Failure::of_change)?.into_inner();
            out.show(|| json::message(&tariff), || tariffs_table(std::slice::from_ref(&tariff)))?;
            print_changes(&tariff.changes);
            if tariff.homes == Some(0) && !tariff.selector.is_empty() {
                eprintln!(
                    "hearth: warning: {} selects no home: compare it with `hearth household list`",
                    tariff.selector
                );
            }
        }
        Command::Import { file, dry_run, yes, example } => {
            let file = base::bounded::read_file(&file, PRICE_LIST_BYTES_MAX)
                .map_err(|error| Failure::Usage(format!("{}: {error}", file.display())))?;
            let example = Some(api::TariffExample::from(*example)).filter(|it| *it != api::TariffExample::default());
            let trial = session.billing().try_tariff(api::TryTariffRequest { file, tariff: None, example }).await;
            let trial = trial.map_err(Failure::of_read)?.into_inner();
            out.show(|| json::message(&trial), || trial_text(&trial, dry_run))?;
            let tariff = trial.tariff.unwrap_or_default();
            print_changes(&tariff.changes);
            if dry_run {
                return Ok(());
            }
            confirm(&format!("tariff {} from {}", tariff.name, tariff.from), "be set", yes)?;
            session.billing().set_tariff(tariff).await.map_err(Failure::of_change)?;
        }
        Command::Export { name, from } => {
            let request = api::ExportTariffRequest { name, from: from.unwrap_or_default() };
            let file = session.billing().export_tariff(request).await.map_err(Failure::of_read)?.into_inner();
            return out.show(|| json::message(&file), || file.text.trim_end().to_owned());
        }
        Command::List => {
            let reply = session.billing().list_tariffs(api::ListTariffsRequest {}).await;
            let tariffs = reply.map_err(Failure::of_read)?.into_inner().tariffs;
            return out.list(&List::of("tariffs", &tariffs), || tariffs_table(&tariffs));
        }
        Command::Remove { name, from, yes } => {
            confirm(&format!("tariff {name} from {from}"), "be removed; issued runs keep their charges", yes)?;
            let tariff = session.billing().remove_tariff(api::RemoveTariffRequest { name, from }).await;
            let tariff = tariff.map_err(Failure::of_change)?.into_inner();
            out.show(|| json::message(&tariff), || format!("tariff {} from {} is removed", tariff.name, tariff.from))?;
        }
    }
    eprintln!("{}", edits::NEXT);
    Ok(())
}

fn trial_text(trial: &api::TariffTrial, with_charges: bool) -> String {
    if trial.homes.is_empty() {
        return "It selects no home with a meter, so there is nothing to try it on.".to_owned();
    }
    let cells = |home: &api::TrialHome| {
        let statement = home.statement.clone().unwrap_or_default();
        let [paid, total] = [&home.paid, &statement.total].map(|amount| with_unit(amount, &statement.currency));
        let problem = statement.problems.first().map(|problem| problem.text.clone()).unwrap_or_default();
        [
            statement.path,
            statement.account,
            statement.heat_kwh,
            paid,
            total,
            signed(&home.difference),
            statement.status,
            problem,
        ]
    };
    let header = ["PLACE", "ACCOUNT", "HEAT (kWh)", "PAID", "WOULD PAY", "DIFFERENCE", "STATUS", "PROBLEM"];
    let numbers = ["HEAT (kWh)", "PAID", "WOULD PAY", "DIFFERENCE"];
    let table = sparse_table(header, &numbers, &["PAID", "DIFFERENCE", "PROBLEM"], trial.homes.iter().map(cells));
    let statements =
        trial.homes.iter().filter(|_| with_charges).filter_map(|home| home.statement.as_ref()).map(statement_text);
    Vec::from_iter([format!("From {} to {}:\n{table}", trial.from, trial.to)].into_iter().chain(statements))
        .join("\n\n")
}

fn print_changes(changes: &[api::TariffChange]) {
    for api::TariffChange { field, before, now } in changes {
        let [before, now] = [before, now].map(|value| if value.is_empty() { "none" } else { value });
        eprintln!("changed: {field} was {before}, and is {now}");
    }
    if changes.iter().any(|change| change.now.is_empty()) {
        eprintln!(
            "hearth: warning: values of the tariff before are gone: to keep them, remove this one and set it with --keep"
        );
    }
}

fn tariffs_table(tariffs: &[api::Tariff]) -> String {
    let cells = |tariff: &api::Tariff| {
        let api::Tariff { name, from, to, selector, currency, per, unit, allocation, .. } = tariff.clone();
        let price = |price: &str, per: &str| with_unit(price, &format!("{currency}/{per}"));
        let [area, cap] = [&tariff.area_price, &tariff.cap].map(|value| price(value, &format!("m2/{per}")));
        let [heat, cooling] = [&tariff.heat_price, &tariff.cooling_price].map(|value| price(value, &unit));
        let homes = tariff.homes.map(client::format::count).unwrap_or_default();
        let percents = [("heating", "heating_use_percent"), ("hot water", "hot_water_use_percent")].into_iter();
        let percents = percents.filter_map(|(part, rule)| {
            let percent =
                tariff.rules.get(rule).filter(|percent| percent.starts_with(|sign: char| sign.is_ascii_digit()))?;
            Some(format!(", {part} {percent} % by use"))
        });
        let allocation = [allocation, tariff.preset.clone()].into_iter().chain(percents).collect();
        let tax = with_unit(&tariff.tax_percent, if tariff.is_tax_included { "% included" } else { "%" });
        let list = if tariff.price_list.is_empty() { String::new() } else { "yes".to_owned() };
        [name, from, to, selector, homes, price(&tariff.fixed, &per), area, heat, cooling, cap, allocation, tax, list]
    };
    let header = [
        "NAME",
        "FROM",
        "TO",
        "FOR",
        "HOMES",
        "FIXED",
        "AREA",
        "HEAT",
        "COOLING",
        "CAP",
        "ALLOCATION",
        "TAX",
        "PRICE LIST",
    ];
    sparse_table(
        header,
        &["HOMES"],
        &["FOR", "HOMES", "FIXED", "AREA", "COOLING", "CAP", "ALLOCATION", "TAX", "PRICE LIST"],
        tariffs.iter().map(cells),
    )
}
