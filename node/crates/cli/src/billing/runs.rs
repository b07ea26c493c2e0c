//! The life of a billing run: `hearth billing draft|correct|list|show|confirm|issue|discard`.

use std::collections::HashMap;

use api_messages::admin as api;
use client::confirm::confirm;
use client::failure::Failure;
use client::format::count;
use client::output::{List, Out};
use client::session::Session;
use client::time::Zone;
use client::{json, progress};
use message_codes::counted;

use super::args::{self, Period};
use super::text::{minute, signed, sparse_table, with_unit};
use crate::completion;

/// How many of the newest runs in force the table of runs checks for being out of date. Each is partly calculated again for that.
const CHECKED_RUNS: usize = 24;

pub const DRAFT_HELP: &str = "\
The period begins at midnight of --from and ends at midnight of --to, in the plant's time zone. A draft can be calculated again until it
is issued; its settlements stay.

Examples:
  hearth billing draft --month 2026-11
  hearth billing draft --from 2026-11-15 --to 2027-03-16 --for community=Elm
  hearth billing draft 7";

#[derive(Debug, clap::Args)]
#[command(group = clap::ArgGroup::new("what").required(true).args(["run", "month", "from"]))]
pub struct Draft {
    /// Number of a draft to calculate again
    #[arg(value_parser = args::number(), conflicts_with_all = ["selector", "to"], add = completion::runs())]
    run: Option<u64>,
    #[command(flatten)]
    period: Period,
    /// Only meters that match this selector, such as station=S1,building=12*
    #[arg(long = "for", value_name = "SELECTOR")]
    selector: Option<String>,
}

#[derive(Debug, clap::Args)]
pub struct Confirm {
    #[command(flatten)]
    run: args::Run,
    /// Keys of its doubts, as `hearth billing show` prints them
    #[arg(value_name = "KEY", required_unless_present = "all")]
    doubts: Vec<String>,
    /// All that are open
    #[arg(long, conflicts_with = "doubts")]
    all: bool,
}

#[derive(Debug, clap::Args)]
pub struct Issue {
    #[command(flatten)]
    run: args::Run,
    /// Issue it only if it still has the version that was reviewed, as `hearth billing show` printed it
    #[arg(long, value_name = "VERSION", value_parser = args::number())]
    if_version: Option<u64>,
    /// Issue it although an issued run that is lost has some of its days
    #[arg(long)]
    bill_again: bool,
    /// Issue it without asking
    #[arg(long, short)]
    yes: bool,
}

#[derive(Debug, clap::Args)]
pub struct Discard {
    #[command(flatten)]
    run: args::Run,
    /// Discard it without asking
    #[arg(long, short)]
    yes: bool,
}

pub async fn draft(args: Draft, session: &Session, out: Out) -> Result<(), Failure> {
    let ((from, to), selector) = (args.period.days(), args.selector.unwrap_or_default());
    let request = api::DraftRunRequest { from, to, selector, run: args.run.unwrap_or(0), corrects: 0 };
    show(&calculate(request, session).await?, session, out).await
}

pub async fn correct(run: u64, session: &Session, out: Out) -> Result<(), Failure> {
    show(&calculate(api::DraftRunRequest { corrects: run, ..Default::default() }, session).await?, session, out).await
}

async fn calculate(request: api::DraftRunRequest, session: &Session) -> Result<api::Run, Failure> {
    let mut id = request.run;
    let mut steps = session.billing().draft_run(request).await.map_err(Failure::of_change)?.into_inner();
    let bar = progress::bar(0, "{bar:30} {percent:>3} %  {human_pos} of {human_len} {msg}, {eta} left");
    let failure = loop {
        match steps.message().await {
            Ok(Some(api::DraftProgress { run: Some(run), .. })) => return Ok(run),
            Ok(Some(step)) => {
                id = step.id;
                if bar.message() != step.phase {
                    bar.reset();
                    bar.set_length(step.total);
                    bar.set_message(step.phase);
                }
                bar.set_position(step.done);
            }
            Ok(None) => break Failure::Unknown("the node stopped before the end of the run".to_owned()),
            Err(status) => break Failure::of_change(status),
        }
    };
    drop(bar);
    match id {
        0 => eprintln!("hearth: the run is not complete: `hearth billing list` shows whether it was begun"),
        id => eprintln!("hearth: run {id} is not complete: `hearth billing draft {id}` calculates it again"),
    }
    Err(failure)
}

pub async fn get(run: u64, session: &Session) -> Result<api::Run, Failure> {
    let reply = session.billing().get_run(api::RunRequest { run, ..Default::default() }).await;
    reply.map(tonic::Response::into_inner).map_err(Failure::of_read)
}

pub async fn list(session: &Session, out: Out) -> Result<(), Failure> {
    let mut runs =
        session.billing().list_runs(api::ListRunsRequest {}).await.map_err(Failure::of_read)?.into_inner().runs;
    let in_force = runs.iter().filter(|run| run.state == "issued" && run.corrected_by == 0);
    let in_force = Vec::from_iter(in_force.map(|run| run.id));
    if out.is_for_programs() || out.is_wide() || in_force.len() <= CHECKED_RUNS {
        mark_outdated(&mut runs, &[0], session).await;
    } else {
        let (newest, older) = in_force.split_at(CHECKED_RUNS);
        mark_outdated(&mut runs, newest, session).await;
        let older = counted(older.len() as u64, "older run");
        eprintln!("hearth: {older} may be out of date without a mark: `hearth billing list -o wide` checks all");
    }
    out.list(&List::of("runs", &runs), || runs_table(&runs))
}

pub async fn show_stored(id: u64, session: &Session, out: Out) -> Result<(), Failure> {
    let mut run = get(id, session).await?;
    mark_outdated(std::slice::from_mut(&mut run), &[id], session).await;
    show(&run, session, out).await
}

/// Marks those of the `checked` runs that are out of date; 0 stands for all. The runs are worth showing without the marks.
async fn mark_outdated(runs: &mut [api::Run], checked: &[u64], session: &Session) {
    if runs.iter().all(|run| run.state != "issued") {
        return;
    }
    for id in checked {
        let outdated = match session.billing().list_outdated_runs(api::ListOutdatedRunsRequest { run: *id }).await {
            Ok(reply) => reply.into_inner().runs,
            Err(status) => {
                return eprintln!("hearth: warning: it is not known which runs are out of date: {}", status.message());
            }
        };
        for found in outdated {
            runs.iter_mut().filter(|run| run.id == found.id).for_each(|run| run.outdated.clone_from(&found.outdated));
        }
    }
}

pub async fn confirm_doubts(args: Confirm, session: &Session, out: Out) -> Result<(), Failure> {
    let run = get(args.run.run, session).await?;
    let open = run.totals.iter().flat_map(open_doubts).map(|doubt| doubt.key.clone());
    let doubts = if args.all { open.collect() } else { args.doubts };
    if doubts.is_empty() {
        return show(&run, session, out).await;
    }
    let confirmed = session.billing().confirm_run(api::ConfirmRunRequest { run: run.id, doubts }).await;
    show(&confirmed.map_err(Failure::of_change)?.into_inner(), session, out).await
}

pub async fn issue(args: Issue, session: &Session, out: Out) -> Result<(), Failure> {
    let run = get(args.run.run, session).await?;
    let mut request = api::RunRequest { run: run.id, version: run.version, bill_again: args.bill_again };
    // The node refuses a version with something left to review, and says why: there is nothing to ask.
    if run.totals.as_ref().is_none_or(is_reviewed) {
        confirm(&run_in_words(&run), "be issued, after which it cannot change", args.yes)?;
        request.version = args.if_version.unwrap_or(run.version);
    }
    show(&session.billing().issue_run(request).await.map_err(Failure::of_change)?.into_inner(), session, out).await
}

pub async fn discard(args: Discard, session: &Session, out: Out) -> Result<(), Failure> {
    let run = get(args.run.run, session).await?;
    confirm(&run_in_words(&run), "be discarded", args.yes)?;
    let request = api::RunRequest { run: run.id, ..Default::default() };
    show(&session.billing().discard_run(request).await.map_err(Failure::of_change)?.into_inner(), session, out).await
}

/// The run on stdout, and what to do with it on stderr.
pub async fn show(run: &api::Run, session: &Session, out: Out) -> Result<(), Failure> {
    let zone = Zone::of_plant(session).await?;
    out.show(|| json::message(run), || run_text(run, &zone))?;
    for step in next_steps(run) {
        eprintln!("next: {step}");
    }
    Ok(())
}

fn open_doubts(totals: &api::RunTotals) -> impl Iterator<Item = &api::Doubt> {
    totals.doubts.iter().filter(|doubt| doubt.confirmed_by.is_empty())
}

fn is_reviewed(totals: &api::RunTotals) -> bool {
    totals.held == 0 && totals.problems == 0 && open_doubts(totals).next().is_none()
}

fn next_steps(run: &api::Run) -> Vec<String> {
    let (id, totals) = (run.id, run.totals.clone().unwrap_or_default());
    let (is_draft, is_issued) = (run.state == "draft", run.state == "issued");
    let steps = [
        (run.state == "drafting", format!("wait for it; if it was interrupted: hearth billing draft {id}")),
        (is_draft && totals.held > 0, format!("review the held rows: hearth billing rows {id} --status held")),
        (
            is_draft && totals.problems > 0,
            format!("resolve the problems: hearth billing statements {id} --only problems"),
        ),
        (
            is_draft && open_doubts(&totals).next().is_some(),
            format!("mend each doubt and draft it again, or: hearth billing confirm {id} KEY --reason TEXT"),
        ),
        (
            run.outdated.as_ref().is_some_and(|it| it.needs_correction),
            format!("put it right: hearth billing correct {id}"),
        ),
        (is_draft && totals.changed > 0, format!("see the differences: hearth billing statements {id} --only changed")),
        (is_draft && is_reviewed(&totals) && totals.rows > 0, format!("make it final: hearth billing issue {id}")),
        (is_draft && totals.rows == 0, format!("check period and selector; to drop it: hearth billing discard {id}")),
        (is_issued && run.corrected_by == 0, format!("write it to a file: hearth billing export {id} run-{id}.xlsx")),
        (is_issued && run.corrected_by == 0, format!("send its statements: hearth mail send {id}")),
    ];
    steps.into_iter().filter_map(|(applies, step)| applies.then_some(step)).collect()
}

/// `12.50 CNY, 3.00 EUR`
fn money(by_currency: &HashMap<String, String>, number: fn(&str) -> String) -> String {
    let mut amounts: Vec<_> = by_currency.iter().collect();
    amounts.sort();
    amounts.into_iter().map(|(currency, amount)| with_unit(&number(amount), currency)).collect::<Vec<_>>().join(", ")
}

fn joined(parts: &[String]) -> String {
    parts.iter().filter(|part| !part.is_empty()).cloned().collect::<Vec<_>>().join(", ")
}

fn state(run: &api::Run) -> String {
    let other = |relation: &str, id: u64| if id == 0 { String::new() } else { format!("{relation} run {id}") };
    joined(&[
        run.state.clone(),
        other("corrects", run.corrects),
        other("corrected by", run.corrected_by),
        run.outdated.as_ref().map(outdated_text).unwrap_or_default(),
    ])
}

fn outdated_text(outdated: &api::Outdated) -> String {
    let stake = |amounts, how: &str| with_unit(&money(amounts, str::to_owned), how);
    let least = if outdated.is_partial { "at least " } else { "" };
    let statements = format!("{least}{}", counted(outdated.statements, "statement"));
    format!(
        "out of date ({})",
        joined(&[statements, stake(&outdated.too_little, "too little"), stake(&outdated.too_much, "too much")])
    )
}

fn doubt_text(doubt: &api::Doubt) -> String {
    let what = doubt.what.as_ref().map_or("", |what| &what.text);
    let confirmed = if doubt.confirmed_by.is_empty() {
        String::new()
    } else {
        format!("confirmed by {}: {}", doubt.confirmed_by, doubt.reason)
    };
    format!("{}  {what} ({})", doubt.key, joined(&[counted(doubt.statements, "statement"), confirmed]))
}

fn run_in_words(run: &api::Run) -> String {
    let totals = run.totals.clone().unwrap_or_default();
    let (period, statements) = (format!("{} to {}", run.from, run.to), counted(totals.statements, "statement"));
    format!("run {} ({})", run.id, joined(&[period, statements, money(&totals.amounts, str::to_owned)]))
}

fn balance_text(balance: &api::Balance) -> String {
    let api::Balance { metered_kwh, billed_kwh, losses_kwh, vacant_kwh, not_billed_kwh, .. } = balance;
    let of = if balance.counter == "energy" { "heat" } else { "cooling" };
    format!(
        "{metered_kwh} kWh of {of} = {billed_kwh} billed + {losses_kwh} losses + {vacant_kwh} vacant + {not_billed_kwh} not billed"
    )
}

fn run_text(run: &api::Run, zone: &Zone) -> String {
    let totals = run.totals.clone().unwrap_or_default();
    let by = |user: &str, at: u64| {
        if at == 0 { String::new() } else { format!("{} by {user}", minute(at, zone)) }
    };
    let [rows, measured, manual, estimated, held, statements, problems, changed] = [
        totals.rows,
        totals.measured,
        totals.manual,
        totals.estimated,
        totals.held,
        totals.statements,
        totals.problems,
        totals.changed,
    ]
    .map(count);
    let changed = if run.corrects == 0 { String::new() } else { format!(", {changed} changed") };
    let difference = [with_unit(&signed(&totals.heat_difference_kwh), "kWh"), money(&totals.differences, signed)];
    let of_statements = |number: u64, what: &str| {
        if number == 0 { String::new() } else { format!("{} {what}", counted(number, "statement")) }
    };
    let left_out = |api::IssuedDays { run, from, to, path }: &api::IssuedDays| {
        format!("{from} to {to} where run {run} has billed these days, first at {path}")
    };
    let lines = [
        ("run", format!("{} (version {})", run.id, run.version)),
        ("state", state(run)),
        ("period", format!("{} to {}", run.from, run.to)),
        ("for", run.selector.clone()),
        ("left out", Vec::from_iter(totals.left_out.iter().map(left_out)).join("\n           ")),
        ("drafted", by(&run.drafted_by, run.drafted_at)),
        ("issued", by(&run.issued_by, run.issued_at)),
        ("rows", format!("{rows}: {measured} measured, {manual} manual, {estimated} estimated, {held} held")),
        ("statements", format!("{statements}: {problems} with a problem{changed}")),
        ("heat", with_unit(&totals.heat_kwh, "kWh")),
        ("cooling", if totals.cooling_kwh == "0" { String::new() } else { with_unit(&totals.cooling_kwh, "kWh") }),
        ("metered", totals.balances.iter().map(balance_text).collect::<Vec<_>>().join("\n           ")),
        ("amount", money(&totals.amounts, str::to_owned)),
        ("difference", joined(&difference)),
        (
            "to pay",
            if totals.balance_differences == totals.differences {
                String::new()
            } else {
                money(&totals.balance_differences, signed)
            },
        ),
        ("carried", of_statements(totals.carried, "with a difference or an advance of another run")),
        ("first bill", of_statements(totals.first_bills, "with a meter's first amount, which nothing else confirms")),
        (
            "doubts",
            totals
                .doubts
                .iter()
                .filter(|it| it.statements > 0)
                .map(doubt_text)
                .collect::<Vec<_>>()
                .join("\n           "),
        ),
    ];
    let lines = lines.iter().filter(|(_, text)| !text.is_empty()).map(|(name, text)| format!("{name:<11}{text}"));
    lines.collect::<Vec<_>>().join("\n")
}

fn runs_table(runs: &[api::Run]) -> String {
    let header = ["RUN", "FROM", "TO", "FOR", "STATE", "ROWS", "HELD", "PROBLEMS", "HEAT (kWh)", "AMOUNT"];
    let cells = |run: &api::Run| {
        let api::Run { id, from, to, selector, totals, .. } = run.clone();
        let totals = totals.unwrap_or_default();
        let [rows, held, problems] = [totals.rows, totals.held, totals.problems].map(count);
        let amount = money(&totals.amounts, str::to_owned);
        [id.to_string(), from, to, selector, state(run), rows, held, problems, totals.heat_kwh, amount]
    };
    let right = ["RUN", "ROWS", "HELD", "PROBLEMS", "HEAT (kWh)", "AMOUNT"];
    sparse_table(header, &right, &["FOR", "AMOUNT"], runs.iter().map(cells))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn issuing_is_suggested_only_for_a_draft_with_nothing_left_to_review() {
        let steps = |state: &str, held, problems| {
            let totals = api::RunTotals { rows: 5, held, problems, ..Default::default() };
            let run = api::Run { id: 7, state: state.to_owned(), totals: Some(totals), ..Default::default() };
            let commands = next_steps(&run).into_iter().map(|step| step.split("hearth ").skip(1).collect());
            commands.collect::<Vec<String>>()
        };
        assert_eq!(steps("draft", 1, 1), ["billing rows 7 --status held", "billing statements 7 --only problems"]);
        assert_eq!(steps("draft", 0, 0), ["billing issue 7"]);
        assert_eq!(steps("drafting", 0, 0), ["billing draft 7"]);
        assert_eq!(steps("issued", 0, 0), ["billing export 7 run-7.xlsx", "mail send 7"]);
        assert!(steps("discarded", 0, 0).is_empty());
    }
}
