//! Bills the homes' past days while faults are injected, and the days of the run itself afterwards.

use std::collections::BTreeMap;
use std::fmt::Write as _;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use api_messages::admin::billing_client::BillingClient;
use api_messages::admin::meters_client::MetersClient;
use api_messages::admin::reports_client::ReportsClient;
use api_messages::admin::{
    BillRequest, BillRow, ConfirmRunRequest, Doubt, DraftRunRequest, ListRunRowsRequest, ListRunsRequest, Run,
    RunRequest, SetMeterEnabledRequest,
};
use message_codes::{Message, error, remark};
use tonic::metadata::MetadataValue;
use tonic::{Code, Request, Response, Status};

use super::Client;
use crate::clock::Stamp;
use crate::field::Field;
use crate::field::calendar::Civil;
use crate::programs::{Console, WallClock};
use crate::random::Random;
use crate::suite::history::{BillAmount, BillingRun, DAY, Ms, Span, now};
use crate::suite::plant::{self, HOMES, HOMES_LINE};
use crate::suite::radio_plant;
use crate::suite::retry::retry;
use crate::suite::testbed::Testbed;

/// Days that have readings. Once all are billed, every further run has to be refused.
const PAST_DAYS: Ms = 200;
const DAY_EVERY: Ms = 6_000;
const PAUSE: Duration = Duration::from_secs(5);
/// Statuses in a row that name a loss, before it is accepted: about a minute, in which nothing is billed or exported.
const LOSS_PATIENCE: usize = 120;

/// Imports what the homes' registers showed at each past midnight.
pub async fn prepare(bed: &Testbed, field: &Field) -> Result<()> {
    let (line, today) = (field.line(HOMES_LINE)?, now() / DAY * DAY);
    let (mut file, mut midnights) = ("meter,time,energy [MJ]\n".to_owned(), BTreeMap::<_, BTreeMap<_, _>>::new());
    for home in plant::meter_specs(&bed.config).0.into_iter().filter(|meter| meter.line == HOMES_LINE) {
        for midnight in (0..=PAST_DAYS).map(|days| today - days * DAY) {
            let joule = line.energy_at(&home.name, stamp(midnight)).context("a home's meter")?;
            writeln!(file, "{},{} 00:00,{}.{:06}", home.name, date(midnight), joule / 1_000_000, joule % 1_000_000)?;
            midnights.entry(home.name.clone()).or_default().insert(midnight, joule);
        }
    }
    let path = bed.dir.join("past.csv").display().to_string();
    std::fs::write(&path, file).with_context(|| path.clone())?;
    let import = async || bed.api.hearth(&["billing", "import", "readings", &path, "--reason", "the past"]).await;
    retry("the import of past readings", import).await?;
    bed.recorder.with(|history| history.bills.midnights = midnights);
    Ok(())
}

/// This run has to outlast every fault. The faults may leave the clients no time to issue another.
pub async fn bill_first_day(bed: &Testbed) -> Result<()> {
    bill_day(bed, last_midnight(bed)? - PAST_DAYS * DAY).await.context("before the first fault")
}

/// After the last fault, a run has to be issued again. The clients leave the last day for it.
pub async fn bill_last_day(bed: &Testbed) -> Result<()> {
    bill_day(bed, last_midnight(bed)? - DAY).await.context("after the last fault")
}

fn last_midnight(bed: &Testbed) -> Result<Ms> {
    let last = bed.recorder.with(|history| history.bills.midnights.values().flat_map(BTreeMap::keys).max().copied());
    last.context("no past readings were imported")
}

async fn bill_day(bed: &Testbed, midnight: Ms) -> Result<()> {
    let (api, mut random, period) = (&bed.api, Random::new(bed.seed), Span::new(midnight, midnight + DAY));
    let run = retry("a billing run", async || {
        accept_loss(bed, 1).await;
        let node = api.any_node(&mut random);
        // An attempt that got no answer may have issued it.
        if let Some(run) = list_issued(bed, &node).await?.into_iter().find(|run| run.period == period) {
            return Ok(run);
        }
        let request = draft_request(period);
        let run = api.call_patiently(&node, async |console| draft(console, request).await).await?;
        bed.recorder.with(|history| history.bills.drafted.push((run, now())));
        let run = api.call_patiently(&node, async |console| issue(console, run).await).await?;
        Ok(api.call(&node, async |console| with_amounts(console, &run).await).await?)
    });
    let run = run.await?;
    bed.recorder.with(|history| history.bills.note_issued(run));
    Ok(())
}

/// Drafts and issues periods that often share a day with the last one, or with that of the other client.
/// `length` is about that of the run.
pub async fn run(mut client: Client<'_>, length: Duration) {
    let first =
        client.bed.recorder.with(|history| history.bills.midnights.values().flat_map(BTreeMap::keys).min().copied());
    let Some(first) = first else { return };
    let (began, day_every) = (now(), DAY_EVERY.max(length.as_millis() as Ms / PAST_DAYS));
    while client.pause(PAUSE).await {
        accept_loss(client.bed, LOSS_PATIENCE).await;
        // The days go by with the run, so that neither a lost answer nor a lost database keeps the clients on days that are billed.
        let day = (now() - began) / day_every - Ms::from(client.is_one_in(2));
        let from = first + DAY * day.clamp(0, PAST_DAYS - 3);
        let to = from + DAY * (1 + Ms::from(client.is_one_in(2)));
        // A refusal is no violation; what was issued without an answer is found at the end.
        let _ = bill(&mut client, Span::new(from, to)).await;
    }
}

async fn bill(client: &mut Client<'_>, period: Span) -> Result<(), Status> {
    let (api, request) = (&client.bed.api, draft_request(period));
    let run = api.call(&client.any_node(), async |console| draft(console, request).await).await?;
    client.bed.recorder.with(|history| history.bills.drafted.push((run, now())));
    let request = RunRequest { run, ..Default::default() };
    let run = api.call(&client.any_node(), async |console| issue(console, run).await).await?;
    let run = api.call(&client.any_node(), async |console| with_amounts(console, &run).await).await?;
    client.bed.recorder.with(|history| history.bills.note_issued(run));
    // Neither may change an issued run.
    let again = DraftRunRequest { run: request.run, ..Default::default() };
    let _ = api.call(&client.any_node(), async |console| draft(console, again).await).await;
    api.call(&client.any_node(), async |console| BillingClient::new(console).discard_run(request).await).await.map(drop)
}

fn draft_request(period: Span) -> DraftRunRequest {
    DraftRunRequest { from: date(period.from), to: date(period.to), selector: HOMES.to_owned(), ..Default::default() }
}

async fn draft(console: Console, request: DraftRunRequest) -> Result<Response<u64>, Status> {
    let mut progress = BillingClient::new(console).draft_run(request).await?.into_inner();
    while let Some(step) = progress.message().await? {
        if let Some(run) = step.run {
            return Ok(Response::new(run.id));
        }
    }
    Err(Status::aborted("the draft ended without a run"))
}

/// After a restore, the clerk confirms that nobody was billed twice. The checker sees whether that is so in the database.
async fn issue(console: Console, run: u64) -> Result<Response<Run>, Status> {
    let mut billing = BillingClient::new(console);
    let mut request = RunRequest { run, ..Default::default() };
    let mut is_confirmed = false;
    loop {
        let answer = billing.issue_run(request).await;
        let code = answer.as_ref().err().map(|refusal| Message::from(refusal).code).unwrap_or_default();
        if code == error::LaterRunsMayExist::CODE && !request.bill_again {
            request.bill_again = true;
        } else if code == error::RunDoubted::CODE && !is_confirmed {
            confirm_gaps(&mut billing, run).await?;
            is_confirmed = true;
        } else {
            return answer;
        }
    }
}

/// The clients leave days out. Any other doubt is a mistake of hearth, and keeps the run from being issued.
async fn confirm_gaps(billing: &mut BillingClient<Console>, run: u64) -> Result<(), Status> {
    let totals = billing.get_run(RunRequest { run, ..Default::default() }).await?.into_inner().totals;
    let is_gap = |doubt: &Doubt| doubt.what.as_ref().is_some_and(|what| what.code == remark::DaysUnbilled::CODE);
    let doubts = totals.unwrap_or_default().doubts.into_iter().filter(is_gap).map(|doubt| doubt.key).collect();
    let mut request = Request::new(ConfirmRunRequest { run, doubts });
    request.metadata_mut().insert_bin("hearth-reason-bin", MetadataValue::from_bytes(b"those days are not billed"));
    billing.confirm_run(request).await.map(drop)
}

async fn with_amounts(console: Console, run: &Run) -> Result<Response<BillingRun>, Status> {
    let request = ListRunRowsRequest { run: run.id, ..Default::default() };
    let rows = BillingClient::new(console).list_run_rows(request).await?.into_inner().rows;
    let amounts = rows.into_iter().filter_map(|row| row.row).map(amount).collect();
    let period = Span::new(midnight(&run.from), midnight(&run.to));
    Ok(Response::new(BillingRun { id: run.id, issued_at: run.issued_at as Ms, period, amounts }))
}

fn amount(row: BillRow) -> BillAmount {
    let days = Span::new(midnight(&row.from), midnight(&row.to));
    BillAmount { meter: row.meter, counter: row.counter, days, used: row.used, status: row.status }
}

/// If the last so many statuses name one. What is given up is missing from the list of issued runs, and so is judged.
pub(super) async fn accept_loss(bed: &Testbed, statuses: usize) {
    let is_lasting = bed.recorder.with(|history| {
        let newest = history.statuses.iter().rev().take(statuses);
        newest.filter(|status| status.problems.iter().any(|(code, _)| code == "data-missing")).count() == statuses
    });
    if is_lasting {
        let _ = bed.api.hearth(&["database", "accept-loss", "--yes"]).await;
    }
}

/// Records all issued runs.
pub async fn issued_runs(bed: &Testbed) -> Result<()> {
    let mut random = Random::new(bed.seed);
    let runs = retry("the list of billing runs", async || {
        accept_loss(bed, 1).await;
        Ok(list_issued(bed, &bed.api.any_node(&mut random)).await?)
    });
    let runs = runs.await?;
    bed.recorder.with(|history| history.bills.issued_at_end = Some(runs));
    Ok(())
}

async fn list_issued(bed: &Testbed, node: &str) -> Result<Vec<BillingRun>, Status> {
    let (api, mut runs) = (&bed.api, Vec::new());
    let listed =
        api.call(node, async |console| BillingClient::new(console).list_runs(ListRunsRequest {}).await).await?;
    for run in listed.runs.iter().filter(|run| run.state == "issued") {
        runs.push(api.call(node, async |console| with_amounts(console, run).await).await?);
    }
    Ok(runs)
}

/// Only days that are over can be billed. So the meters are taken out of service, and all nodes start again a day later.
pub async fn bill_the_run(bed: &Testbed) -> Result<()> {
    let mut random = Random::new(bed.seed);
    let polled = bed.config.lines.iter().flat_map(|line| &line.named).map(|meter| meter.name.clone());
    for name in polled.chain(radio_plant::source(bed.seed).meters.into_iter().map(|meter| meter.name)) {
        retry("taking a meter out of service", async || {
            let request = SetMeterEnabledRequest { name: name.clone(), ..Default::default() };
            let disable = async |console| MetersClient::new(console).set_enabled(request).await;
            match bed.api.call(&bed.api.any_node(&mut random), disable).await {
                Err(status) if status.code() != Code::NotFound => Err(status.into()),
                _ => Ok(()),
            }
        })
        .await?;
    }
    retry("the meters are out of service in the database", async || {
        let enabled: Vec<u64> = bed.database.query("SELECT meter_id FROM duty WHERE due_until IS NULL").await?;
        ensure!(enabled.is_empty(), "meters {enabled:?} are due");
        Ok(())
    })
    .await?;
    let tomorrow = WallClock::new(bed.dir.join("volatile/tomorrow"))?;
    tomorrow.set_ahead(DAY / 1_000)?;
    let mut machines = Vec::new();
    for server in bed.founders() {
        let mut machine = server.machine.lock().await;
        machine.kill(&bed.recorder).await?;
        machine.node.enter.extend(tomorrow.enter());
        machines.push(machine);
    }
    machines.iter_mut().try_for_each(|machine| machine.start(&bed.recorder))?;
    let (from, to) = (last_midnight(bed)? as u64, (now() / DAY * DAY + DAY) as u64);
    for counter in ["energy", "volume"] {
        let request = BillRequest { from, to, counter: counter.to_owned(), ..Default::default() };
        let ask = async || {
            Ok(bed
                .api
                .call_patiently(&bed.api.any_node(&mut random), async |console| report(console, request.clone()).await)
                .await?)
        };
        let amounts = retry("the bill of the run", ask).await?;
        bed.recorder.with(|history| history.bills.of_the_run.extend(amounts));
    }
    Ok(())
}

async fn report(console: Console, request: BillRequest) -> Result<Response<Vec<BillAmount>>, Status> {
    let (mut parts, mut amounts) = (ReportsClient::new(console).bill(request).await?.into_inner(), Vec::new());
    while let Some(part) = parts.message().await? {
        amounts.extend(part.rows.into_iter().map(amount));
        if part.is_last {
            return Ok(Response::new(amounts));
        }
    }
    Err(Status::aborted("the bill has no last part"))
}

const fn stamp(moment: Ms) -> Stamp {
    Stamp { mono: 0, wall: moment * 1_000 }
}

fn date(moment: Ms) -> String {
    let Civil { year, month, day, .. } = Civil::of(stamp(moment));
    format!("{year:04}-{month:02}-{day:02}")
}

/// 0 for what is no date.
fn midnight(date: &str) -> Ms {
    let mut parts = date.split('-').map_while(|part| part.parse::<u16>().ok());
    let (Some(year), Some(month), Some(day)) = (parts.next(), parts.next(), parts.next()) else { return 0 };
    Civil { year: year.into(), month: month as u8, day: day as u8, hour: 0, minute: 0, second: 0 }.unix_s() * 1_000
}
