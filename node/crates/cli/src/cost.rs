//! `hearth cost`: what a building costs beside its heat.

use api_messages::admin as api;
use clap::Subcommand;
use client::confirm::confirm;
use client::failure::Failure;
use client::json;
use client::output::{List, Out};
use client::session::{PAGE_ROWS, Session, all_offsets};
use jiff::civil::Date;

use super::billing::text::{print_replaced, sparse_table, with_unit};
use super::billing::{args, edits};

const SET_HELP: &str = "\
A run shares the costs of a building whose tariff has a --preset. It takes fuel by heat, and other costs by days. One with the same
building, name and first day is replaced. For many costs, use `hearth billing import costs`.

Examples:
  hearth cost set maintenance community=Elm building=3 --from 2026-01-01 --last-day 2026-12-31 --amount 600 --currency EUR
  hearth cost set 'meter rent' community=Elm building=3 --from 2026-01-01 --last-day 2026-12-31 --amount 84 --currency EUR --part hot-water
  hearth cost set oil community=Elm building=3 --from 2026-03-04 --quantity 4000 --unit l --amount 4400 --currency EUR
  hearth cost set tank community=Elm building=3 --from 2027-01-01 --kind stock --quantity 1500 --unit l --currency EUR";

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Add a cost of a building, or replace the one with the same name and first day
    #[command(after_long_help = SET_HELP)]
    Set {
        #[command(flatten)]
        which: Which,
        /// The day after the last one
        #[arg(long, value_name = "DATE", required_unless_present_any = ["last_day", "quantity"])]
        to: Option<String>,
        /// The last day, as an invoice and a file of costs have it
        #[arg(long, value_name = "DATE", conflicts_with = "to")]
        last_day: Option<Date>,
        /// Negative for a credit. Only the first stock has one
        #[arg(long, allow_negative_numbers = true, required_unless_present = "quantity")]
        amount: Option<String>,
        /// Currency, such as EUR or CNY
        #[arg(long, value_name = "CODE")]
        currency: String,
        /// What it is for; a joint cost is divided between the other two by their heat
        #[arg(long, default_value = "joint", value_parser = ["joint", "heating", "hot-water"])]
        part: String,
        /// What was bought; its name tells if absent. Fuel has to cover each day once, and is divided over time by heat
        #[arg(long, value_parser = ["fuel", "electricity", "maintenance", "metering", "other", "stock"])]
        kind: Option<String>,
        #[command(flatten)]
        details: Box<Details>,
    },
    /// List costs by building
    List {
        /// Only costs with this text in their name or place
        #[arg(value_name = "TEXT", default_value = "", hide_default_value = true)]
        search: String,
        /// Only buildings that match this selector, such as community=Elm
        #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
        selector: String,
    },
    /// Remove a cost; issued runs keep it
    Remove {
        #[command(flatten)]
        which: Which,
        /// Remove it without asking
        #[arg(long, short)]
        yes: bool,
    },
}

#[derive(Debug, clap::Args)]
pub struct Which {
    /// Name of the cost, as statements show it
    name: String,
    /// The building's whole place, such as community=Elm building=3
    #[arg(value_name = "LABEL=VALUE", required = true)]
    place: Vec<String>,
    /// First day, such as 2026-01-01
    #[arg(long, value_name = "DATE")]
    from: String,
}

/// What a cost has beside its amount.
#[derive(Debug, clap::Args)]
pub struct Details {
    /// Share --amount in equal parts among the homes, or among the devices of its --part; by use and area if absent
    #[arg(long, value_parser = ["home", "device"])]
    shared_by: Option<String>,
    /// Of fuel that was bought, or is in stock on the morning of --from
    #[arg(long, requires = "unit")]
    quantity: Option<String>,
    /// Of --quantity: l, kg, t, m3, kWh or MWh
    #[arg(long)]
    unit: Option<String>,
    /// The calorific value, if it is not the usual one
    #[arg(long, value_name = "KWH")]
    kwh_per_unit: Option<String>,
    /// The CO2 of the fuel
    #[arg(long, value_name = "KG", requires = "co2_cost")]
    co2_kg: Option<String>,
    /// The part of --amount that is for that CO2
    #[arg(long, value_name = "AMOUNT", requires = "co2_kg")]
    co2_cost: Option<String>,
    /// The part of --amount that is for labour
    #[arg(long, value_name = "AMOUNT")]
    labour: Option<String>,
    /// The part of --amount that is taxes and levies
    #[arg(long, value_name = "AMOUNT")]
    taxes: Option<String>,
}

impl From<Details> for api::Cost {
    fn from(details: Details) -> Self {
        Self {
            shared_by: details.shared_by.unwrap_or_default(),
            quantity: details.quantity.unwrap_or_default(),
            unit: details.unit.unwrap_or_default(),
            kwh_per_unit: details.kwh_per_unit.unwrap_or_default(),
            co2_kg: details.co2_kg.unwrap_or_default(),
            co2_cost: details.co2_cost.unwrap_or_default(),
            labour: details.labour.unwrap_or_default(),
            taxes: details.taxes.unwrap_or_default(),
            ..Self::default()
        }
    }
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    match command {
        Command::Set { which: Which { name, place, from }, to, last_day, amount, currency, part, kind, details } => {
            let to = to.or_else(|| Some(last_day?.tomorrow().ok()?.to_string())).unwrap_or_default();
            let (place, path) = (args::labels(&place)?, String::new());
            let kind = kind.unwrap_or_default();
            let amount = amount.unwrap_or_default();
            let cost = session
                .billing()
                .set_cost(api::Cost { place, path, name, from, to, part, currency, amount, kind, ..(*details).into() })
                .await;
            let cost = cost.map_err(Failure::of_change)?.into_inner();
            out.show(|| json::message(&cost), || costs_table(std::slice::from_ref(&cost)))?;
            print_replaced(&cost.changes);
            if !cost.changes.is_empty() {
                eprintln!("to have both costs, set the former one again, and give this one another name");
            }
        }
        Command::List { search, selector } => {
            let request = api::ListCostsRequest { selector, search, offset: 0, limit: PAGE_ROWS, ..Default::default() };
            let costs = all_offsets(None, "costs", async |offset| {
                let request = api::ListCostsRequest { offset, ..request.clone() };
                let page = session.billing().list_costs(request).await.map_err(Failure::of_read)?.into_inner();
                Ok((page.costs, page.total))
            });
            let costs = costs.await?;
            return out.list(&List::of("costs", &costs), || costs_table(&costs));
        }
        Command::Remove { which: Which { name, place, from }, yes } => {
            let place = args::labels(&place)?;
            confirm(&format!("cost {name} from {from}"), "be removed; issued runs keep it", yes)?;
            let cost = session.billing().remove_cost(api::RemoveCostRequest { place, name, from }).await;
            let cost = cost.map_err(Failure::of_change)?.into_inner();
            out.show(|| json::message(&cost), || format!("cost {} of {} is removed", cost.name, cost.path))?;
        }
    }
    eprintln!("{}", edits::NEXT);
    Ok(())
}

fn costs_table(costs: &[api::Cost]) -> String {
    let cells = |cost: &api::Cost| {
        let api::Cost { path, name, from, to, part, currency, amount, kind, .. } = cost.clone();
        let last = to.parse::<Date>().and_then(Date::yesterday).map_or(to, |last| last.to_string());
        let [quantity, co2] = [with_unit(&cost.quantity, &cost.unit), with_unit(&cost.co2_kg, "kg")];
        [path, name, from, last, part, kind, with_unit(&amount, &currency), quantity, co2, cost.shared_by.clone()]
    };
    let header =
        ["BUILDING", "NAME", "FIRST DAY", "LAST DAY", "PART", "KIND", "AMOUNT", "QUANTITY", "CO2", "SHARED BY"];
    sparse_table(header, &["AMOUNT", "QUANTITY", "CO2"], &["QUANTITY", "CO2", "SHARED BY"], costs.iter().map(cells))
}
