//! `hearth command submit`: to one meter, or to all that a selector or a list names.

use std::path::PathBuf;

use api_messages::admin as api;
use client::confirm::confirm;
use client::contexts::Login;
use client::failure::Failure;
use client::format::{count, duration};
use client::output::Out;
use client::random_id;
use client::session::Session;
use client::time::parse_duration_ms;
use message_codes::counted;
use metering_model::meter::{Action, Dialect};
use tonic::{Response, Status};

use super::{batch, show, wait_for};
use crate::completion;
use crate::import::read_meter_names;

#[derive(Debug, clap::Args)]
pub struct SubmitArgs {
    /// Name of the meter; not with --for or --meters-from
    #[arg(conflicts_with_all = ["selector", "meters_from"], add = completion::meters())]
    meter: Option<String>,
    /// What to do: read-now, valve-open, valve-close and others, see below
    action: String,
    /// All meters that match this selector, such as station=S1,building=12*; name=* matches all
    #[arg(long = "for", value_name = "SELECTOR")]
    selector: Option<String>,
    /// All meters in the column `name` or `meter` of this CSV or XLSX file; - for stdin
    #[arg(long, value_name = "FILE", conflicts_with = "selector")]
    meters_from: Option<PathBuf>,
    /// Maximum number of commands started per minute
    #[arg(long, value_name = "N", conflicts_with = "meter", value_parser = clap::value_parser!(u32).range(1..=60_000))]
    per_minute: Option<u32>,
    /// Expire the command unless it starts within this time, such as 15m
    #[arg(long, value_parser = parse_duration_ms)]
    deadline: Option<u64>,
    /// Idempotency key: a retry with the same key does not queue the command again
    #[arg(long)]
    key: Option<String>,
    /// Wait until it has ended, and show every change; the exit code says whether it succeeded
    #[arg(long)]
    wait: bool,
    /// Move valves and change meters without asking
    #[arg(long, short)]
    yes: bool,
}

pub async fn run(args: SubmitArgs, session: &Session, login: &Login, out: Out) -> Result<(), Failure> {
    let key = args.key.clone().map_or_else(random_id, Ok)?;
    let (selector, meters) = match (&args.meter, &args.selector, &args.meters_from) {
        (Some(meter), ..) => return to_one(meter.clone(), &args, key, session, login, out).await,
        (None, Some(selector), _) => (selector.clone(), Vec::new()),
        (None, None, Some(file)) => (String::new(), read_meter_names(file)?),
        (None, None, None) => {
            let text = "no meter is named: write hearth command submit METER ACTION, or name several with --for or --meters-from";
            return Err(Failure::Usage(text.to_owned()));
        }
    };
    to_many(selector, meters, &args, key, session, login, out).await
}

/// Whether it moves or changes something. What is no action at all is refused by the cluster.
fn changes_meter(action: &str) -> bool {
    let parsed = [Dialect::Mbus, Dialect::Cjt188].into_iter().find_map(|dialect| Action::parse(dialect, action).ok());
    !matches!(parsed, Some(Action::ReadNow | Action::SetClock))
}

/// So that nobody is asked about what cannot be done.
fn check_action(dialect: &str, action: &str) -> Result<(), Failure> {
    let Ok(dialect) = dialect.parse::<Dialect>() else { return Ok(()) };
    Action::parse(dialect, action).map(drop).map_err(|error| Failure::Usage(error.to_string()))
}

async fn to_one(
    meter: String,
    args: &SubmitArgs,
    key: String,
    session: &Session,
    login: &Login,
    out: Out,
) -> Result<(), Failure> {
    if changes_meter(&args.action) {
        let found = session.meters().get(api::GetMeterRequest { name: meter.clone() }).await;
        // For a meter outside the user's area, this tells the audit log what was asked for. The submission reports any error.
        let meters = vec![meter.clone()];
        let dry_run =
            api::SubmitBatchRequest { meters, action: args.action.clone(), dry_run: true, ..Default::default() };
        let plan = session.commands().submit_batch(dry_run).await.map(Response::into_inner).unwrap_or_default();
        let spec = found.map_err(Failure::of_read)?.into_inner().spec.unwrap_or_default();
        check_action(&spec.dialect, &args.action)?;
        valve_rows(&plan).iter().for_each(|row| eprintln!("{}", row_text(row)));
        let subject = format!("meter {meter} ({} {} on line {})", spec.dialect, spec.address, spec.line);
        confirm(&subject, &format!("be sent {}", args.action), args.yes)?;
    }
    let request = api::SubmitCommandRequest {
        meter,
        action: args.action.clone(),
        deadline_ms: args.deadline.unwrap_or(0),
        key: key.clone(),
        asked_by: String::new(),
    };
    let reply = session.commands().submit(request).await.map_err(|status| lost_answer(status, &key))?;
    let command = reply.into_inner();
    report_replaced(command.replaced);
    if args.wait { wait_for(session.clone(), command.id, login, out).await } else { show(&command, out) }
}

fn report_replaced(count: u32) {
    if count > 0 {
        eprintln!("replaced {} that had not started", counted(count, "older valve command"));
    }
}

fn lost_answer(status: Status, key: &str) -> Failure {
    match Failure::of_change(status) {
        Failure::Unknown(text) => {
            Failure::Unknown(format!("{text}; to send it again without doing it twice, add --key {key}"))
        }
        certain => certain,
    }
}

async fn to_many(
    selector: String,
    meters: Vec<String>,
    args: &SubmitArgs,
    key: String,
    session: &Session,
    login: &Login,
    out: Out,
) -> Result<(), Failure> {
    let request = api::SubmitBatchRequest {
        selector,
        action: args.action.clone(),
        deadline_ms: args.deadline.unwrap_or(0),
        key: key.clone(),
        per_minute: args.per_minute.unwrap_or(0),
        asked_by: String::new(),
        dry_run: true,
        plan: String::new(),
        meters,
    };
    let plan = session.commands().submit_batch(request.clone()).await.map_err(Failure::of_read)?.into_inner();
    eprintln!("{}", plan_text(&plan));
    let subject = format!("{} on {}", counted(plan.meters, "meter"), counted(plan.lines, "line"));
    confirm(&subject, &format!("be sent {}", args.action), args.yes || !changes_meter(&args.action))?;
    let request = api::SubmitBatchRequest { dry_run: false, plan: plan.plan, ..request };
    let reply = session.commands().submit_batch(request).await.map_err(|status| lost_answer(status, &key))?;
    let submitted = reply.into_inner().batch.unwrap_or_default();
    report_replaced(submitted.replaced);
    if args.wait {
        return batch::wait_for(session.clone(), submitted.id, login, out).await;
    }
    batch::show(&submitted, out)
}

/// Where the meters are, and which of the selected ones are left out.
fn plan_text(plan: &api::SubmitBatchReply) -> String {
    let some = |values: &[String], all: u32| {
        let more = all.saturating_sub(u32::try_from(values.len()).unwrap_or(u32::MAX));
        let more = if more > 0 { format!(" and {} more", count(more.into())) } else { String::new() };
        values.join(", ") + &more
    };
    let places = plan.places.iter().map(|place| (place.label.clone(), some(&place.values, place.count)));
    let meters = ("meters".to_owned(), some(&plan.examples, plan.meters));
    let until = ("starts".to_owned(), format!("within {}, or not at all", duration(plan.deadline_ms)));
    let rows = places.chain([meters, until]).chain(valve_rows(plan)).map(|row| row_text(&row));
    let unsuited = plan.unsuited.iter().map(|unsuited| {
        let (meters, why, example) = (counted(unsuited.meters, "meter"), &unsuited.why, &unsuited.example);
        format!("  left out   {meters}, such as {example}: {why}")
    });
    rows.chain(unsuited).collect::<Vec<_>>().join("\n")
}

fn row_text((name, value): &(String, String)) -> String {
    format!("  {name:<10} {value}")
}

/// Returns the rows of a plan about valves: who loses heat, in which season, and which commands give way.
fn valve_rows(plan: &api::SubmitBatchReply) -> Vec<(String, String)> {
    let season = |loss: api::HeatLoss| if loss.is_heating_season { "it is" } else { "it is not" };
    let replaced = || format!("{} not yet started", counted(plan.replaces, "older valve command"));
    let rows = [
        ("leaves", plan.heat_loss.map(loss_text)),
        ("season", plan.heat_loss.map(|loss| format!("{} the heating season", season(loss)))),
        ("replaces", (plan.replaces > 0).then(replaced)),
        ("needs", plan.lacks_reason.then(|| "a reason: add --reason".to_owned())),
    ];
    rows.into_iter().filter_map(|(name, value)| Some((name.to_owned(), value?))).collect()
}

/// `48 homes in 3 buildings without heat`
fn loss_text(loss: api::HeatLoss) -> String {
    let effect = if loss.is_partial { "with less heat" } else { "without heat" };
    let homes = counted(loss.homes, "home");
    let within =
        if loss.buildings > 0 { format!(" in {}", counted(loss.buildings, "building")) } else { String::new() };
    let unknown = format!("the homes behind {}", counted(loss.valves_without_homes, "valve"));
    match (loss.homes, loss.valves_without_homes) {
        (_, 0) => format!("{homes}{within} {effect}"),
        (0, _) => format!("{unknown} {effect}; no label `household` says how many"),
        _ => format!("{homes}{within} {effect}, and {unknown} that no label `household` names"),
    }
}

#[cfg(test)]
mod tests {
    use client::fake_node;
    use client::fake_node::FakeNode;
    use client::output::Format;

    use super::*;

    #[test]
    fn what_moves_a_valve_or_changes_a_meter_is_asked_about() {
        for action in ["valve-close", "valve-percent=5", "set-address=00112233445566", "raw=E5", "application-reset"] {
            assert!(changes_meter(action), "{action}");
        }
        assert!(!changes_meter("read-now") && !changes_meter("set-clock"));
    }

    #[test]
    fn a_plan_names_places_meters_and_those_that_are_left_out() {
        let place = |label: &str, values: &[&str], count| api::BatchPlace {
            label: label.to_owned(),
            count,
            values: values.iter().map(|value| (*value).to_owned()).collect(),
        };
        let plan = api::SubmitBatchReply {
            meters: 48,
            lines: 6,
            examples: vec!["m1".to_owned(), "m2".to_owned()],
            places: vec![place("station", &["S1"], 1), place("building", &["1", "2"], 12)],
            unsuited: vec![api::UnsuitedMeters { why: "no valve".to_owned(), meters: 1, example: "m9".to_owned() }],
            deadline_ms: 900_000,
            ..Default::default()
        };
        let wanted = "  station    S1\n  building   1, 2 and 10 more\n  meters     m1, m2 and 46 more\n  starts     \
                      within 15 min 00 s, or not at all\n  left out   1 meter, such as m9: no valve";
        assert_eq!(plan_text(&plan), wanted);
    }

    #[tokio::test]
    async fn if_the_answer_is_lost_the_key_for_sending_it_again_is_shown() {
        let at = FakeNode { submit_error: Some(Status::unknown("no answer within 10s")), ..FakeNode::default() }
            .serve()
            .await;
        let session = Session::open(&fake_node::login([at.clone()])).await.expect("it answers");
        let args = SubmitArgs {
            meter: Some("m1".to_owned()),
            action: "read-now".to_owned(),
            selector: None,
            meters_from: None,
            per_minute: None,
            deadline: None,
            key: Some("k-1".to_owned()),
            wait: false,
            yes: false,
        };
        let failure = run(args, &session, &fake_node::login([at]), Out::new(Format::Json))
            .await
            .expect_err("the answer was lost");
        assert_eq!(failure.exit_code(), 4);
        assert!(failure.to_string().contains("--key k-1"), "{failure}");
    }
}
