//! `hearth household`: the accounts and floor areas of homes, with their dates.

use api_messages::admin as api;
use clap::Subcommand;
use client::failure::Failure;
use client::json;
use client::output::{List, Out, table};
use client::session::{PAGE_ROWS, Session, all_offsets};
use serde_json::{Value, json};

use super::billing::{args, edits};
use super::building;

const SET_HELP: &str = "\
A household is named by its whole place, as its meters have it. Without household=, it is a customer who has a whole building. What is not
given stays as it was. Bills split on the day of --from. For many households, use `hearth billing import households`.

Examples:
  hearth household set community=Elm building=3 household=401 --account A-1001 --name Ada --area 90
  hearth household set community=Elm building=3 household=401 --from 2026-11-16 --account A-1002 --name Ben
  hearth household set community=Elm building=3 household=401 --from 2026-12-01 --name 'Ben Miller' --same-person
  hearth household set community=Elm building=3 household=401 --from 2026-11-15 --class suspended
  hearth household set community=Elm building=3 household=401 --from 2026-11-16 --cancel";

#[derive(Debug, Subcommand)]
pub enum Command {
    /// Set a household's account, name, floor area, class or capacity, from a day on
    #[command(after_long_help = SET_HELP)]
    Set(Set),
    /// Enter the flats of a building from a table, and give their meters their places
    #[command(after_long_help = building::IMPORT_HELP)]
    Import(building::Import),
    /// List the flats of a building with their meters, as the table that `import` reads
    Flats {
        /// The building's whole place, such as community=Elm building=3
        #[arg(value_name = "LABEL=VALUE", required = true)]
        place: Vec<String>,
    },
    /// List households with their accounts and floor areas
    List {
        /// Only households with this text in an account, a name or their place
        #[arg(value_name = "TEXT", default_value = "", hide_default_value = true)]
        search: String,
        /// Only households whose place matches this selector, such as community=Elm,building=12*
        #[arg(long = "for", value_name = "SELECTOR", default_value = "", hide_default_value = true)]
        selector: String,
        /// Maximum number of households; all if absent
        #[arg(long)]
        limit: Option<usize>,
    },
}

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("changes").required(true).multiple(true).args(["account", "name", "area", "class", "capacity", "heated_by", "facts", "cancel"]))]
pub struct Set {
    /// Its whole place, such as community=Elm building=3 household=401
    #[arg(value_name = "LABEL=VALUE", required = true)]
    place: Vec<String>,
    /// The move-in day, such as 2026-11-16; from the beginning if absent
    #[arg(long, value_name = "DATE", default_value = "", hide_default_value = true)]
    from: String,
    /// The account in your billing system; '' for a vacant home
    #[arg(long)]
    account: Option<String>,
    /// The name on its statements
    #[arg(long)]
    name: Option<String>,
    /// Floor area in square metres
    #[arg(long, value_name = "M2")]
    area: Option<String>,
    /// The class that tariffs select by: dwelling, shop, suspended, or a word of yours
    #[arg(long)]
    class: Option<String>,
    /// Contracted capacity in kW
    #[arg(long, value_name = "KW")]
    capacity: Option<String>,
    /// Of a building: district-heat, gas, gas-net, gas-l, lpg, oil, pellets, wood-chips or heat-pump
    #[arg(long, value_name = "SOURCE")]
    heated_by: Option<String>,
    /// Another fact, such as flow_capacity=0.4 or climate_factor=1.12. docs/guide/households.md lists them
    #[arg(long = "fact", value_name = "NAME=VALUE", value_parser = args::named_value)]
    facts: Vec<(String, String)>,
    /// Take back what was set for the day of --from
    #[arg(long, conflicts_with_all = ["account", "name", "area", "class", "capacity", "heated_by", "facts"])]
    cancel: bool,
    /// Accept a building that has neither a meter nor a household yet
    #[arg(long)]
    new_building: bool,
    /// Also remove the advances for days on which their accounts then do not have the home
    #[arg(long)]
    remove_advances: bool,
    /// Confirm that the account's other holder is the same person, who keeps its addresses and links
    #[arg(long)]
    same_person: bool,
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    match command {
        Command::Set(Set {
            place,
            from,
            account,
            name,
            area,
            class,
            capacity,
            heated_by,
            facts,
            cancel,
            new_building,
            remove_advances,
            same_person,
        }) => {
            let with_option = [("class", class), ("capacity", capacity), ("heated_by", heated_by)];
            let with_option = with_option.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?)));
            let request = api::SetHouseholdRequest {
                facts: with_option.chain(facts).collect(),
                place: args::labels(&place)?,
                from,
                account,
                name,
                area,
                cancel,
                new_building,
                remove_advances,
                same_person,
                ..Default::default()
            };
            let household = session.billing().set_household(request).await.map_err(Failure::of_change)?.into_inner();
            out.show(|| json::message(&household), || households_table(std::slice::from_ref(&household)))?;
            super::billing::text::print_replaced(&household.changes);
            print_stray_advances(&household.stray_advances, remove_advances);
            eprintln!("{}", edits::NEXT);
            Ok(())
        }
        Command::Import(import) => building::import(import, session, out).await,
        Command::Flats { place } => building::list(&place, session, out).await,
        Command::List { search, selector, limit } => {
            let households = list(selector, search, limit, session).await?;
            if !out.is_csv() {
                return out.list(&List::of("households", &households), || households_table(&households));
            }
            // CSV has no lists within a row.
            let tenancies: Vec<_> = rows(&households).map(|(household, it)| tenancy_json(household, &it)).collect();
            let blank = tenancy_json(&Default::default(), &Default::default());
            out.list(&List { blank, ..List::of("tenancies", &tenancies) }, String::new)
        }
    }
}

fn print_stray_advances(advances: &[api::Advance], are_removed: bool) {
    let what = if are_removed { "removed" } else { "hearth: warning: outside its tenancy" };
    for api::Advance { account, day, amount, currency, .. } in advances {
        eprintln!("{what}: the advance of {amount} {currency} of account {account} for {day}");
    }
    if !are_removed && !advances.is_empty() {
        eprintln!("no run can deduct these advances: to remove them, repeat this command with --remove-advances");
    }
}

pub(super) async fn list(
    selector: String,
    search: String,
    most: Option<usize>,
    session: &Session,
) -> Result<Vec<api::Household>, Failure> {
    let request = api::ListHouseholdsRequest { selector, search, offset: 0, limit: PAGE_ROWS, ..Default::default() };
    let households = all_offsets(most, "households", async |offset| {
        let request = api::ListHouseholdsRequest { offset, ..request.clone() };
        let page = session.billing().list_households(request).await.map_err(Failure::of_read)?.into_inner();
        Ok((page.households, page.total))
    });
    households.await
}

/// Each tenancy with its household; an empty one for a household that has none.
fn rows(households: &[api::Household]) -> impl Iterator<Item = (&api::Household, api::Tenancy)> {
    households.iter().flat_map(|household| {
        let none = household.tenancies.is_empty().then(api::Tenancy::default);
        household.tenancies.iter().cloned().chain(none).map(move |tenancy| (household, tenancy))
    })
}

fn tenancy_json(household: &api::Household, tenancy: &api::Tenancy) -> Value {
    let (api::Household { place, path, .. }, api::Tenancy { from, to, account, name, area }) = (household, tenancy);
    json!({ "place": place, "path": path, "from": from, "to": to, "account": account, "name": name, "area": area })
}

fn households_table(households: &[api::Household]) -> String {
    let cells = |(household, tenancy): (&api::Household, api::Tenancy)| {
        [household.path.clone(), tenancy.from, tenancy.to, tenancy.account, tenancy.name, tenancy.area]
    };
    let tenancies =
        table(["PLACE", "FROM", "TO", "ACCOUNT", "NAME", "AREA (m2)"], &["AREA (m2)"], rows(households).map(cells));
    let facts =
        households.iter().flat_map(|household| household.facts.iter().cloned().map(move |fact| (household, fact)));
    let facts =
        Vec::from_iter(facts.map(|(household, fact)| [household.path.clone(), fact.from, fact.name, fact.value]));
    if facts.is_empty() {
        tenancies
    } else {
        format!("{tenancies}\n\n{}", table(["PLACE", "FROM", "FACT", "VALUE"], &[], facts))
    }
}
