//! `hearth billing explain`: from an amount down to its readings and their raw telegrams.

use std::collections::BTreeSet;

use api_messages::admin as api;
use client::failure::Failure;
use client::format::hex;
use client::json;
use client::output::{Out, table};
use client::session::Session;
use client::time::{Zone, parse_moment};
use documents::Language;
use documents::charges::explanation;
use documents::sharing::steps;

use super::args::{self, COUNTERS, Period, UNITS};
use super::text::{edits_table, or_dash, signed, sparse_table, with_unit};
use crate::{completion, household, report};

pub const AFTER_HELP: &str = "\
With --run, the rows and their readings are shown as they were when the run was calculated. With a period, they are calculated now, as by
`hearth report bill`, and there are no charges. `hearth decode TELEGRAM` shows what a raw telegram says.

Examples:
  hearth billing explain flat-401 --run 7
  hearth billing explain --account A-1001 --run 7
  hearth billing explain flat-401 --month 2026-11 --curve";

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("subject").required(true).args(["meter", "account", "statement"]))]
#[command(group = clap::ArgGroup::new("source").required(true).args(["run", "month", "from"]))]
pub struct Args {
    /// Name of the meter, or #ID; also of one that was removed
    #[arg(add = completion::meters())]
    meter: Option<String>,
    /// Explain what this account is billed
    #[arg(long)]
    account: Option<String>,
    /// Explain the statement with this key, from `hearth billing statements RUN -o wide`; needs --run
    #[arg(long, value_name = "KEY", conflicts_with_all = ["month", "from"])]
    statement: Option<String>,
    /// Number of the run
    #[arg(long, value_parser = args::number(), conflicts_with = "to", add = completion::runs())]
    run: Option<u64>,
    #[command(flatten)]
    period: Period,
    /// The register, without --run; energy if absent
    #[arg(long, value_parser = COUNTERS, conflicts_with = "run")]
    of: Option<String>,
    /// Unit of energy
    #[arg(long, default_value = "kWh", value_parser = UNITS)]
    unit: String,
    /// Also list all readings of the period and around it, as they are judged now
    #[arg(long)]
    curve: bool,
}

pub async fn run(args: Args, session: &Session, out: Out) -> Result<(), Failure> {
    out.refuse_csv("an explanation")?;
    let zone = Zone::of_plant(session).await?;
    let (from, to) = args.period.days();
    let request = api::ExplainAmountRequest {
        run: args.run.unwrap_or(0),
        meter: args.meter.unwrap_or_default(),
        statement: args.statement.or(args.account).unwrap_or_default(),
        from,
        to,
        counter: args.of.unwrap_or_default(),
        unit: args.unit,
    };
    let explanation = match request.run == 0 && !request.statement.is_empty() {
        true => explain_account(request, &zone, session).await?,
        false => explain(request, session).await?,
    };
    out.show(|| json::message(&explanation), || text(&explanation, args.curve || out.is_wide(), &zone))
}

async fn explain(request: api::ExplainAmountRequest, session: &Session) -> Result<api::Explanation, Failure> {
    session.billing().explain_amount(request).await.map(tonic::Response::into_inner).map_err(Failure::of_read)
}

/// Without a run there are no statements: an account is explained by its rows of the meters in its homes.
async fn explain_account(
    request: api::ExplainAmountRequest,
    zone: &Zone,
    session: &Session,
) -> Result<api::Explanation, Failure> {
    let account = request.statement.clone();
    let midnight = |option, day| {
        zone.unix_ms(option, Some(parse_moment(day).map_err(|why| Failure::Usage(format!("{option} {day}: {why}")))?))
    };
    let (from, to) = (midnight("--from", &request.from)?, midnight("--to", &request.to)?);
    let homes = household::list(String::new(), account.clone(), None, session).await?;
    let mut meter_ids = BTreeSet::new();
    for home in homes.iter().filter(|home| home.tenancies.iter().any(|tenancy| tenancy.account == account)) {
        let selector = home.place.iter().map(|(label, value)| format!("{label}={value}")).collect::<Vec<_>>().join(",");
        let bill = api::BillRequest { from, to, selector, counter: request.counter.clone(), ..Default::default() };
        let rows = report::bill::fetch(session, bill).await?.rows;
        meter_ids.extend(rows.iter().filter(|row| row.account == account).map(|row| row.meter_id));
    }
    if meter_ids.is_empty() {
        return Err(Failure::Refused(format!(
            "account {account} has no meter in this period: `hearth household list` shows the accounts and their days"
        )));
    }
    let mut meters = Vec::new();
    for id in meter_ids {
        let request =
            api::ExplainAmountRequest { meter: format!("#{id}"), statement: String::new(), ..request.clone() };
        meters.extend(explain(request, session).await?.meters);
    }
    for meter in &mut meters {
        meter.rows.retain(|row| row.row.as_ref().is_some_and(|row| row.account == account));
    }
    Ok(api::Explanation { meters, ..Default::default() })
}

fn text(explanation: &api::Explanation, with_curve: bool, zone: &Zone) -> String {
    let statements = explanation.statements.iter().map(|statement| {
        let change = explanation.year_changes.iter().find(|change| change.statement == statement.key);
        let asked = explanation.asked_amounts.iter().find(|asked| asked.statement == statement.key);
        statement_text(statement)
            + &asked.map(|asked| asked_text(asked, &statement.currency)).unwrap_or_default()
            + &change.map(|change| year_change_text(change, &statement.currency)).unwrap_or_default()
    });
    let meters = explanation.meters.iter().map(|meter| meter_text(meter, with_curve, zone));
    statements.chain(meters).collect::<Vec<_>>().join("\n\n")
}

fn asked_text(api::AskedAmount { amount, replaces, .. }: &api::AskedAmount, currency: &str) -> String {
    let basis =
        if replaces.is_empty() { "the whole balance".to_owned() } else { format!("the difference to {replaces}") };
    format!(
        "\n\nthe corrected statement has not reached the account, so its letter states {basis}: {amount} {currency}"
    )
}

fn year_change_text(change: &api::YearChange, currency: &str) -> String {
    let api::YearChange { from, to, earlier_total, .. } = change;
    let [difference, by_use, by_price, rest] =
        [&change.difference, &change.by_use, &change.by_price, &change.rest].map(|amount| signed(amount));
    format!(
        "\n  a year earlier, {from} to {to}: {earlier_total} {currency}\n  \
         change {difference} {currency}: by use {by_use}, by price {by_price}, rest {rest}"
    )
}

fn indented(text: &str) -> String {
    text.lines().map(|line| format!("  {line}").trim_end().to_owned()).collect::<Vec<_>>().join("\n")
}

/// `a, b`, without the empty ones.
fn listed(parts: &[&str]) -> String {
    parts.iter().copied().filter(|part| !part.is_empty()).collect::<Vec<_>>().join(", ")
}

fn named(name: &str, value: &str) -> String {
    if value.is_empty() { String::new() } else { format!("{name} {value}") }
}

pub(crate) fn statement_text(statement: &api::Statement) -> String {
    let api::Statement { key, path, account, name, from, to, days, status, currency, .. } = statement;
    let who = listed(&[path, &named("account", account), name, &with_unit(&statement.area, "m2")]);
    let cooling = if statement.cooling_kwh == "0" { "" } else { &statement.cooling_kwh };
    let used = listed(&[&with_unit(&statement.heat_kwh, "kWh of heat"), &with_unit(cooling, "kWh of cooling"), status]);
    let mut lines = vec![format!("{from} to {to} ({days} d): {used}")];
    lines.extend(statement.shares.iter().map(share_text));
    lines.extend(statement.sharing.iter().map(sharing_text));
    if !statement.charges.is_empty() {
        lines.push(charges_table(&statement.charges));
    }
    let remarks =
        statement.charges.iter().flat_map(|charge| charge.remarks.iter().map(|remark| (&charge.item, remark)));
    lines.extend(remarks.map(|(item, remark)| format!("{item}: {}", remark.text)));
    let explained = statement
        .charges
        .iter()
        .flat_map(|charge| explanation(charge, Language::English).into_iter().map(move |line| (charge, line)));
    lines.extend(explained.map(|(charge, line)| format!("{}: {line}", charge.name)));
    if let Some(information) = &statement.information {
        lines.push(named("of that, CO2", &with_unit(&information.co2_cost, currency)));
        lines.push(named("of that, labour", &with_unit(&information.labour, currency)));
    }
    lines.push(named("amount", &with_unit(&statement.amount, currency)));
    for api::Tax { percent, net, tax, is_included, .. } in &statement.taxes {
        lines.push(format!("{}tax {net} x {percent} % = {tax}", if *is_included { "included " } else { "" }));
    }
    if statement.balance != statement.amount {
        let sums = [("total", &statement.total), ("advances", &statement.advances), ("balance", &statement.balance)];
        lines.extend(sums.map(|(name, amount)| named(name, &with_unit(amount, currency))));
    }
    if statement.changed {
        let both = |kwh: &str, amount: &str| listed(&[&with_unit(kwh, "kWh"), &with_unit(amount, currency)]);
        lines.push(named("before", &both(&statement.previous_heat_kwh, &statement.previous_amount)));
        lines.push(named("difference", &both(&signed(&statement.heat_difference_kwh), &signed(&statement.difference))));
    }
    if statement.balance_difference != statement.difference {
        lines.push(named("difference of the balance", &with_unit(&signed(&statement.balance_difference), currency)));
    }
    lines.extend(statement.problems.iter().map(|problem| format!("problem: {}", problem.text)));
    lines.retain(|line| !line.is_empty());
    format!("Statement {key}: {who}\n{}", indented(&lines.join("\n")))
}

fn share_text(share: &api::Share) -> String {
    let api::Share { counter, from, to, by, building_kwh, weight, all_weights, share_kwh } = share;
    format!(
        "share of the building's {counter} by {by}, {from} to {to}: \
         {building_kwh} kWh x {weight} / {all_weights} = {share_kwh} kWh"
    )
}

fn sharing_text(sharing: &api::CostSharing) -> String {
    let charges = sharing.charges.iter().map(|charge| {
        let api::Charge { item, tariff, from, to, quantity, unit, price, periods, per, amount, .. } = charge;
        let factors = [with_unit(quantity, unit), price.clone(), with_unit(periods, per)];
        let factors: Vec<_> = factors.into_iter().filter(|factor| !factor.is_empty()).collect();
        [format!("{item}, tariff {tariff}, {from} to {to}"), factors.join(" × "), amount.clone()]
    });
    let costs = sharing.costs.iter().map(|api::Cost { name, part, from, to, amount, .. }| {
        [format!("{name}, {part}, {from} to {to}"), String::new(), amount.clone()]
    });
    let total = ["All homes".to_owned(), String::new(), sharing.total.clone()];
    let steps = steps(sharing, Language::English).into_iter().map(|step| step.map(|text| text.replace('\n', ": ")));
    table(["BUILDING", "CALCULATION", "AMOUNT"], &["AMOUNT"], charges.chain(costs).chain([total]).chain(steps))
}

fn charges_table(charges: &[api::Charge]) -> String {
    let cells = |charge: &api::Charge| {
        let api::Charge { item, tariff, from, to, quantity, unit, price, periods, per, amount, .. } = charge.clone();
        let [quantity, all] = [&quantity, &charge.all_quantity].map(|number| with_unit(number, &unit));
        let item = if charge.name.is_empty() { item } else { format!("{item}: {}", charge.name) };
        let price = if charge.band_amount.is_empty() { price } else { format!("{price}, plus {}", charge.band_amount) };
        [item, tariff, from, to, quantity, all, price, with_unit(&periods, &per), amount]
    };
    let numbers @ [quantity, all, price, periods, amount] = ["QUANTITY", "OF", "PRICE", "PERIODS", "AMOUNT"];
    let header = ["CHARGE", "TARIFF", "FROM", "TO", quantity, all, price, periods, amount];
    sparse_table(header, &numbers, &[all], charges.iter().map(cells))
}

fn meter_text(meter: &api::MeterExplanation, with_curve: bool, zone: &Zone) -> String {
    let mut sections: Vec<_> = meter.rows.iter().map(|row| row_text(row, zone)).collect();
    if !meter.edits.is_empty() {
        sections.push(format!("Edits\n{}", indented(&edits_table(&meter.edits, zone))));
    }
    if with_curve {
        let curve = readings_table(&meter.curve, &meter.unit, zone);
        sections.push(format!("All readings, as they are judged now\n{}", indented(&curve)));
    }
    format!("Meter {} (#{}), {}\n{}", meter.meter, meter.meter_id, meter.counter, indented(&sections.join("\n\n")))
}

fn row_text(run_row: &api::RunRow, zone: &Zone) -> String {
    let row = run_row.row.clone().unwrap_or_default();
    let api::BillRow { part, from, to, path, account, unit, status, .. } = &row;
    let [begin, end, used] = [&row.begin_in_unit, &row.end_in_unit, &row.used_in_unit].map(|value| or_dash(value));
    let mut lines = vec![format!("used {used} {unit}, {status}; the register went from {begin} to {end}")];
    if !row.rated_units.is_empty() {
        lines.push(format!("rated with the factor {}: {} {unit}", row.rating_factor, row.rated_units));
    }
    if run_row.changed {
        lines.push(format!("before {} {unit}", or_dash(&run_row.previous_used_in_unit)));
    }
    lines.extend(row.remarks.iter().map(|remark| format!("remark: {}", remark.text)));
    if !run_row.readings.is_empty() {
        lines.push(readings_table(&run_row.readings, unit, zone));
    }
    let with_telegram = run_row.readings.iter().filter(|reading| !reading.raw.is_empty());
    lines.extend(with_telegram.map(|read| format!("telegram of {}: {}", zone.local_text(read.at), hex(&read.raw))));
    let whose = listed(&[&format!("{from} to {to}"), path, &named("account", account)]);
    format!("Part {part}: {whose}\n{}", indented(&lines.join("\n")))
}

fn readings_table(readings: &[api::BillReading], unit: &str, zone: &Zone) -> String {
    let (time, value) = (format!("TIME ({})", zone.name()), format!("VALUE ({unit})"));
    let cells = |reading: &api::BillReading| {
        let api::BillReading { at, value_in_unit, identity, source, edit, verdict, flags, .. } = reading.clone();
        let source = if edit == 0 { source } else { format!("{source}, edit {edit}") };
        [zone.local_text(at), value_in_unit, identity, source, verdict, flags.join("+")]
    };
    let header = [time.as_str(), value.as_str(), "IDENTITY", "SOURCE", "VERDICT", "FLAGS"];
    sparse_table(header, &[value.as_str()], &["IDENTITY", "FLAGS"], readings.iter().map(cells))
}
