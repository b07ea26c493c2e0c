//! From an amount down to its rows, their readings and the telegrams.

use std::collections::BTreeSet;

use api_messages::admin as api;
use billing::{Counter, Days, Run, RunRow, Statement, Unit, Version};
use billing_store::BillingStore;
use consumption::bills::{Calculator, MeterBill, year_changes};
use message_codes::Message;
use message_codes::coded;
use tonic::Status;

use super::shared::{everything, failed};
use crate::Admin;

/// So long before and after the period the curve goes on, ms.
const MARGIN_MS: u64 = 7 * 86_400_000;
/// Of a longer curve, only readings that are special and evenly spaced others are sent.
const CURVE_READINGS: usize = 2_000;
const EDITS_MAX: u32 = 200;

impl Admin {
    pub(super) async fn explanation(&self, request: api::ExplainAmountRequest) -> Result<api::Explanation, Status> {
        let unit = Unit::named(&request.unit, Counter::Energy).map_err(Message::invalid_argument)?;
        if request.meter.is_empty() && (request.run == 0 || request.statement.is_empty()) {
            return Err(coded!(error::BillingFieldMissing { field: "meter" }).invalid_argument());
        }
        if request.run == 0 { self.explain_now(&request, unit).await } else { self.explain_run(&request, unit).await }
    }

    async fn explain_now(&self, request: &api::ExplainAmountRequest, unit: Unit) -> Result<api::Explanation, Status> {
        let period = Days::parse(&request.from, &request.to).map_err(Message::invalid_argument)?;
        let counter = Counter::named(&request.counter).map_err(Message::invalid_argument)?;
        self.check_over(period)?;
        self.require_whole_database()?;
        let id = self.edited_meter(&request.meter).await?;
        let mut store = self.billing_store().await?;
        let calculator = self.calculator(&mut store, period, self.area().cloned().unwrap_or_else(everything)).await?;
        let meters = calculator.meters(&mut store, &[id]).await.map_err(failed)?;
        let bills = calculator.bills(&mut store, &Vec::from_iter(&meters), counter, &[]).await.map_err(failed)?;
        let rows = Calculator::with_evidence(&mut store, &bills, counter).await.map_err(failed)?;
        let meters = explained(&mut store, &calculator, (&bills, counter), &rows, unit).await?;
        Ok(api::Explanation { meters, ..Default::default() })
    }

    async fn explain_run(&self, request: &api::ExplainAmountRequest, unit: Unit) -> Result<api::Explanation, Status> {
        let name = if request.meter.is_empty() { &request.statement } else { &request.meter };
        let missing = || coded!(error::RunSubjectMissing { run: request.run, name }).not_found();
        let named = match self.meters_ever_named(&self.state(), &request.meter).await {
            Err(error) if error.code() == tonic::Code::NotFound => BTreeSet::new(),
            named => named?,
        };
        let mut store = self.billing_store().await?;
        let run = self.complete_run(&mut store, request.run).await?;
        let mut statements = if request.meter.is_empty() {
            store.statements_named(run.id, name).await.map_err(failed)?
        } else {
            Vec::new()
        };
        let ids = Vec::from_iter(
            statements
                .iter()
                .flat_map(|statement| statement.meter_ids.iter().copied())
                .chain(named)
                .collect::<BTreeSet<_>>(),
        );
        let mut rows = store.rows_of_meters(run.id, &ids).await.map_err(failed)?;
        if request.meter.is_empty() {
            rows.retain(|row| statements.iter().any(|statement| statement.rests_on(&row.row)));
        } else {
            let buildings: Vec<_> = rows.iter().map(|row| row.row.place().building_key()).collect();
            statements = store.statements_of_buildings(run.id, &buildings).await.map_err(failed)?;
            statements.retain(|statement| statement.meter_ids.iter().any(|meter| ids.contains(meter)));
        }
        if rows.is_empty() && statements.is_empty() {
            return Err(missing());
        }
        // The run's selector may not select the meter any more.
        let calculator = self.calculator(&mut store, run.period, everything()).await?;
        let (all, mut meters) = (calculator.meters(&mut store, &ids).await.map_err(failed)?, Vec::new());
        for counter in Counter::ALL {
            let billed: Vec<_> =
                all.iter().filter(|meter| rows_of(&rows, meter.place.id, counter).next().is_some()).collect();
            if billed.is_empty() {
                continue;
            }
            let bills = calculator.bills(&mut store, &billed, counter, &[]).await.map_err(failed)?;
            meters.extend(explained(&mut store, &calculator, (&bills, counter), &rows, unit).await?);
        }
        let year_changes = year_changes(&mut store, &run, &statements).await.map_err(failed)?.into_values().collect();
        let asked_amounts = asked_amounts(&mut store, &run, &statements).await?;
        let statements = statements.iter().map(Statement::message).collect();
        Ok(api::Explanation { statements, meters, year_changes, asked_amounts })
    }
}

/// Returns what the letters of those `statements` of a correction ask for whose accounts have not got the corrected ones.
async fn asked_amounts(
    store: &mut BillingStore,
    run: &Run,
    statements: &[Statement],
) -> Result<Vec<api::AskedAmount>, Status> {
    if run.corrects == 0 {
        return Ok(Vec::new());
    }
    let runs = store.runs().await.map_err(failed)?;
    let keys = Vec::from_iter(statements.iter().map(|statement| &statement.key));
    let versions = store.versions(run, &runs, &keys).await.map_err(failed)?;
    let asked = |statement: &Statement| {
        let versions = versions.get(&statement.key).filter(|versions| versions.skips_any(run.id))?;
        let letter = versions.as_letter(run.id, statement.clone()).message();
        let replaces = versions.replaced_in(run.id).map(Version::number).unwrap_or_default();
        let amount = if replaces.is_empty() { letter.balance } else { letter.balance_difference };
        (!amount.is_empty()).then_some(api::AskedAmount { statement: letter.key, amount, replaces })
    };
    Ok(statements.iter().filter_map(asked).collect())
}

fn rows_of(rows: &[RunRow], meter: u64, counter: Counter) -> impl Iterator<Item = &RunRow> {
    rows.iter().filter(move |row| row.row.meter_id == meter && row.row.counter == counter)
}

/// `rows` are shown as they are given, the curves as `bills` have them.
async fn explained(
    store: &mut BillingStore,
    calculator: &Calculator,
    (bills, counter): (&[MeterBill], Counter),
    rows: &[RunRow],
    energy: Unit,
) -> Result<Vec<api::MeterExplanation>, Status> {
    let ((from, to), unit, mut all) = (calculator.span(calculator.period), energy.showing(counter), Vec::new());
    for bill in bills {
        let rows: Vec<_> = rows_of(rows, bill.meter, counter).map(|row| row.message(energy)).collect();
        let times = || rows.iter().flat_map(|row| &row.readings).map(|reading| reading.at);
        let span = (times().fold(from, u64::min).saturating_sub(MARGIN_MS), times().fold(to, u64::max) + MARGIN_MS);
        let mut edits = store
            .edits(Some(&[bill.meter]), None, (None, reading_store::Page { offset: 0, limit: EDITS_MAX }))
            .await
            .map_err(failed)?;
        edits.retain(|edit| edit.counter.is_empty() || edit.counter == counter.name());
        all.push(api::MeterExplanation {
            meter_id: bill.meter,
            meter: bill.name.clone(),
            counter: counter.name().to_owned(),
            unit: unit.name().to_owned(),
            curve: thinned(bill.registers.judged(span, unit).collect()),
            rows,
            edits,
        });
    }
    Ok(all)
}

fn thinned(curve: Vec<api::BillReading>) -> Vec<api::BillReading> {
    let (every, mut special) = (curve.len().div_ceil(CURVE_READINGS), 0..CURVE_READINGS);
    let mut is_special = |reading: &api::BillReading| {
        (reading.verdict != "used" || reading.source == "manual") && special.next().is_some()
    };
    curve
        .into_iter()
        .enumerate()
        .filter(|(nth, reading)| nth % every == 0 || is_special(reading))
        .map(|(_, reading)| reading)
        .collect()
}
