//! The review of a run: `hearth billing rows|statements|balance|settle`.

use api_messages::admin as api;
use client::failure::Failure;
use client::output::{List, Out};
use client::session::{PAGE_ROWS, Session, all_offsets};

use super::args::{self, COUNTERS, UNITS};
use super::runs;
use super::text::{balances_table, rows_table, statements_table};
use crate::completion;

pub const SETTLE_HELP: &str = "\
A settlement is an edit: it needs --reason, `hearth billing edits` lists it, and `hearth billing withdraw` takes it back. Of a meter with
several rows, the held one is meant; otherwise choose one with --of and --part, as `hearth billing rows` shows them.

Examples:
  hearth billing settle 7 flat-401 --accept --reason 'the jump is a fault of the display'
  hearth billing settle 7 flat-401 --amount 2950 --reason 'agreed with the tenant'
  hearth billing settle 7 allocator-17 --failed --reason 'the battery was empty'
  hearth billing settle 7 flat-401 --recalculate";

#[derive(Debug, clap::Args)]
pub struct Rows {
    #[command(flatten)]
    run: args::Run,
    /// Only rows with this text in their meter's name, account or place
    #[arg(value_name = "TEXT", default_value = "", hide_default_value = true)]
    search: String,
    /// Only rows with this status; changed: those that differ from the corrected run
    #[arg(long, value_parser = ["measured", "manual", "estimated", "held", "changed"])]
    status: Option<String>,
    /// Unit of energy
    #[arg(long, default_value = "kWh", value_parser = UNITS)]
    unit: String,
    /// Maximum number of rows; all if absent
    #[arg(long)]
    limit: Option<usize>,
}

#[derive(Debug, clap::Args)]
pub struct Statements {
    #[command(flatten)]
    run: args::Run,
    /// Only statements with this text in their account, name or place
    #[arg(value_name = "TEXT", default_value = "", hide_default_value = true)]
    search: String,
    /// Only those with a problem, or those that differ from the corrected run
    #[arg(long, value_parser = ["problems", "changed"])]
    only: Option<String>,
    /// Maximum number of statements; all if absent
    #[arg(long)]
    limit: Option<usize>,
}

#[derive(Debug, clap::Args)]
pub struct Balance {
    #[command(flatten)]
    run: args::Run,
    /// Only buildings with this text in their place
    #[arg(value_name = "TEXT", default_value = "", hide_default_value = true)]
    search: String,
    /// Maximum number of buildings; all if absent
    #[arg(long)]
    limit: Option<usize>,
}

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("action").required(true).args(["accept", "amount", "failed", "recalculate"]))]
pub struct Settle {
    #[command(flatten)]
    run: args::Run,
    /// Name of the meter, or #ID
    #[arg(add = completion::meters())]
    meter: String,
    /// Bill the amount that the row has
    #[arg(long)]
    accept: bool,
    /// Bill this consumption
    #[arg(long)]
    amount: Option<String>,
    /// Where costs are shared: the device has failed, so take the building's mean for it
    #[arg(long)]
    failed: bool,
    /// Only take the meter's new readings and edits into the draft
    #[arg(long)]
    recalculate: bool,
    /// Unit of --amount: Wh, kWh, MWh, MJ, GJ, Gcal, L or m3; kWh or m3 if absent
    #[arg(long, conflicts_with_all = ["accept", "failed", "recalculate"])]
    unit: Option<String>,
    /// The row's register
    #[arg(long, value_parser = COUNTERS)]
    of: Option<String>,
    /// The row's part
    #[arg(long, value_name = "NUMBER")]
    part: Option<u32>,
}

pub async fn rows(args: Rows, session: &Session, out: Out) -> Result<(), Failure> {
    let Rows { run: args::Run { run }, search, status, unit, limit } = args;
    let status = status.unwrap_or_default();
    let request =
        api::ListRunRowsRequest { run, status, search, offset: 0, limit: PAGE_ROWS, unit, ..Default::default() };
    let rows = all_offsets(limit, "rows", async |offset| {
        let request = api::ListRunRowsRequest { offset, ..request.clone() };
        let page = session.billing().list_run_rows(request).await.map_err(Failure::of_read)?.into_inner();
        Ok((page.rows, page.total))
    });
    let rows = rows.await?;
    let blank = api::RunRow { row: Some(api::BillRow::default()), ..Default::default() };
    out.list(&List { blank, ..List::of("rows", &rows) }, || rows_table(&rows))?;
    if rows.iter().filter_map(|row| row.row.as_ref()).any(is_held) {
        eprintln!("next: see why a row is held: hearth billing explain METER --run {run}");
        eprintln!("next: decide it: hearth billing settle {run} METER --accept --reason TEXT, or with --amount");
    }
    Ok(())
}

pub async fn statements(args: Statements, session: &Session, out: Out) -> Result<(), Failure> {
    let Statements { run: args::Run { run }, search, only, limit } = args;
    let only = only.unwrap_or_default();
    let request = api::ListStatementsRequest { run, only, search, offset: 0, limit: PAGE_ROWS, ..Default::default() };
    let statements = all_offsets(limit, "statements", async |offset| {
        let request = api::ListStatementsRequest { offset, ..request.clone() };
        let page = session.billing().list_statements(request).await.map_err(Failure::of_read)?.into_inner();
        Ok((page.statements, page.total))
    });
    let statements = statements.await?;
    out.list(&List::of("statements", &statements), || statements_table(&statements, out.is_wide()))?;
    if statements.iter().any(|statement| !statement.problems.is_empty()) {
        eprintln!("next: resolve the problems, and calculate it again: hearth billing draft {run}");
    }
    Ok(())
}

pub async fn balance(args: Balance, session: &Session, out: Out) -> Result<(), Failure> {
    let Balance { run: args::Run { run }, search, limit } = args;
    let balances = all_offsets(limit, "balances", async |offset| {
        let request =
            api::ListBalancesRequest { run, search: search.clone(), offset, limit: PAGE_ROWS, ..Default::default() };
        let page = session.billing().list_balances(request).await.map_err(Failure::of_read)?.into_inner();
        Ok((page.balances, page.total))
    });
    let balances = balances.await?;
    out.list(&List::of("balances", &balances), || balances_table(&balances))
}

pub async fn settle(args: Settle, session: &Session, out: Out) -> Result<(), Failure> {
    let run = args.run.run;
    let request = api::ExplainAmountRequest { run, meter: args.meter.clone(), ..Default::default() };
    let explanation = session.billing().explain_amount(request).await.map_err(Failure::of_read)?.into_inner();
    // The explanation may also have the other meters of the same statement.
    let is_named =
        |meter: &api::MeterExplanation| meter.meter == args.meter || format!("#{}", meter.meter_id) == args.meter;
    let rows: Vec<_> = explanation.meters.into_iter().filter(is_named).flat_map(|meter| meter.rows).collect();
    let api::BillRow { meter_id, counter, part, .. } = choose(&rows, &args)?.clone();
    let action = match (&args.amount, args.accept) {
        (Some(_), _) => "amount",
        (None, true) => "accept",
        (None, false) if args.failed => "failed",
        (None, false) => "recalculate",
    };
    let (action, amount, unit) = (action.to_owned(), args.amount.unwrap_or_default(), args.unit.unwrap_or_default());
    let request = api::SettleRowRequest { run, meter_id, counter, part, action, amount, unit, ..Default::default() };
    let run = session.billing().settle_row(request).await.map_err(Failure::of_change)?.into_inner();
    runs::show(&run, session, out).await
}

fn is_held(row: &api::BillRow) -> bool {
    row.status == "held"
}

/// The one row that the options mean.
fn choose<'a>(rows: &'a [api::RunRow], args: &Settle) -> Result<&'a api::BillRow, Failure> {
    let fits = |row: &&api::BillRow| {
        args.of.as_ref().is_none_or(|of| *of == row.counter) && args.part.is_none_or(|part| part == row.part)
    };
    let fitting: Vec<_> = rows.iter().filter_map(|row| row.row.as_ref()).filter(fits).collect();
    let held: Vec<_> = fitting.iter().copied().filter(|row| is_held(row)).collect();
    let what = match (fitting.as_slice(), held.as_slice()) {
        ([row], _) | (_, [row]) => return Ok(row),
        ([row, ..], _) if args.recalculate => return Ok(row),
        ([], _) => "no such row",
        _ => "several rows",
    };
    let (meter, run, table) = (&args.meter, args.run.run, rows_table(rows));
    Err(Failure::Usage(format!("meter {meter} has {what} in run {run}: choose one with --of and --part\n{table}")))
}

#[cfg(test)]
mod tests {
    use clap::{Args as _, FromArgMatches as _};

    use super::*;

    fn chosen(statuses: &[&str], options: &str) -> Result<u32, String> {
        let words = ["settle", "7", "m"].into_iter().chain(options.split(' '));
        let matches = Settle::augment_args(clap::Command::new("settle")).get_matches_from(words);
        let row = |(part, status): (u32, &&str)| {
            let row = api::BillRow { part, status: (*status).to_owned(), ..Default::default() };
            api::RunRow { row: Some(row), ..Default::default() }
        };
        let rows: Vec<_> = (1..).zip(statuses).map(row).collect();
        let args = Settle::from_arg_matches(&matches).expect("valid");
        choose(&rows, &args).map(|row| row.part).map_err(|failure| failure.to_string())
    }

    #[test]
    fn of_several_rows_only_a_single_held_one_is_settled_without_naming_it() {
        assert_eq!(chosen(&["measured"], "--amount 5"), Ok(1));
        assert_eq!(chosen(&["measured", "held"], "--accept"), Ok(2));
        assert_eq!(chosen(&["measured", "held"], "--amount 5 --part 1"), Ok(1));
        assert_eq!(chosen(&["held", "held"], "--recalculate"), Ok(1));
        assert!(chosen(&["held", "held"], "--accept").is_err_and(|text| text.contains("several rows")));
        assert!(chosen(&["held"], "--accept --part 2").is_err_and(|text| text.contains("no such row")));
    }
}
