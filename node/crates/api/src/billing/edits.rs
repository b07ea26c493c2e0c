//! Manual readings, corrections, voids and exchanges, and taking any edit back.

use api_messages::{Caller as Needed, admin as api};
use base::clock::cluster_now;
use billing::{Counter, Days, Unit};
use billing_store::{BillingStore, Change};
use consumption::bills::{MeterBill, Registers};
use message_codes::coded;
use message_codes::{Message, remark};
use plant_state::UnixMillis;
use plant_state::access::Role;
use reading_store::MeterPlace;
use reading_store::rollup::counter_days::Register;
use tonic::Status;

use super::exchange_serial;
use super::shared::{everything, failed, page};
use crate::Admin;
use crate::errors::not_found;
use crate::sorting::order;

/// 1971-01-01. An earlier time is one in seconds, or none.
const EARLIEST_MS: u64 = 31_536_000_000;
/// A time that names no reading exactly means the first one within so many ms: people do not type seconds.
const MINUTE_MS: u64 = 60_000;
const DAY_MS: u64 = 86_400_000;
/// The last value of a meter is looked for so far back: some are read once a month.
const LAST_VALUE_WITHIN_MS: u64 = 35 * DAY_MS;

#[derive(Debug, Clone, Copy)]
enum Kind {
    Reading,
    Correction,
    Void,
    Exchange,
}
const KINDS: [(&str, Kind); 4] =
    [("reading", Kind::Reading), ("correction", Kind::Correction), ("void", Kind::Void), ("exchange", Kind::Exchange)];

pub(super) fn shown(value: i64, unit: Unit) -> String {
    format!("{} {}", unit.amount(value), unit.name())
}

impl Admin {
    pub(super) async fn edit(&self, request: api::EditReadingsRequest) -> Result<api::EditReadingsReply, Status> {
        let author = self.author_with_reason()?;
        let counter = Counter::named(&request.counter).map_err(Message::invalid_argument)?;
        let id = self.edited_meter(&request.meter).await?;
        let mut store = self.billing_store().await?;
        let meter = stored_meter(&mut store, id, &request.meter).await?;
        let (change, act) = self.change(&mut store, &meter, counter, &request).await?;
        let replaced = replaced_edit(&mut store, id, counter, &change).await?;
        store.begin().await.map_err(failed)?;
        let edit = store.add_edit(id, Some(counter), &change, &act, &author).await.map_err(failed)?;
        store.request_analysis_of_edit(edit.id, id, &change, &self.zone()).await.map_err(failed)?;
        let mut unrecorded = Vec::new();
        let mut warnings = match change {
            Change::Reading { at, .. } | Change::Correction { at, .. } => {
                self.warnings(&mut store, id, counter, at, |registers| registers.history.fits(at)).await?
            }
            Change::Exchange { at, .. } => {
                let unfit = self.warnings(&mut store, id, counter, at, |registers| registers.exchange_fits(at)).await?;
                unrecorded = self.unrecorded_registers(&mut store, id, counter, at).await?;
                let readings = store.readings(counter, &[id], exchange_serial::span(at)).await.map_err(failed)?;
                let of_serial = exchange_serial::doubt(&request.serial, at, &readings).map(billing::remark);
                [unfit, Vec::from_iter(of_serial)].concat()
            }
            _ => Vec::new(),
        };
        warnings.extend(replaced.map(billing::remark));
        if request.only_if_plausible {
            let span = (request.at.saturating_sub(LAST_VALUE_WITHIN_MS), request.at);
            let last = store.readings(counter, &[id], span).await.map_err(failed)?.pop();
            if warnings.is_empty() && last.as_ref().is_some_and(|last| goes_back(&change, last)) {
                let day = self.zone().day_of(UnixMillis(request.at));
                warnings.push(billing::remark(coded!(remark::ManualReadingUnfit { day })));
            }
            if !warnings.is_empty() {
                store.session.roll_back().await.map_err(failed)?;
                let unit = Unit::named(&request.unit, counter).map_err(Message::invalid_argument)?;
                warnings.extend(last.map(|last| self.last_value_remark(&last, unit)));
                return Ok(api::EditReadingsReply { edit: None, warnings });
            }
        }
        warnings.extend(unrecorded);
        self.record_and_commit(&mut store, act).await?;
        Ok(api::EditReadingsReply { edit: Some(edit), warnings })
    }

    /// Returns a remark with the `last` value that the meter sent, to compare an entered one with.
    fn last_value_remark(&self, last: &Register, unit: Unit) -> api::BillRemark {
        let value = shown(last.value, unit);
        billing::remark(coded!(remark::LastRegisterValue { value, time: self.local_time(last.at) }))
    }

    /// Returns a remark for each further register of energy whose values an exchange of `recorded` at this time still lacks.
    async fn unrecorded_registers(
        &self,
        store: &mut BillingStore,
        meter: u64,
        recorded: Counter,
        at: u64,
    ) -> Result<Vec<api::BillRemark>, Status> {
        let day = self.zone().day_of(UnixMillis(at));
        let days = Days { from: day, to: day.tomorrow().unwrap_or(day) };
        let mut remarks = Vec::new();
        for counter in billing::CHARGED.into_iter().filter(|counter| *counter != recorded) {
            let rows = self.bill(store, meter, counter, days).await?.into_iter().flat_map(|bill| bill.rows);
            let mut all = rows.flat_map(|(row, _)| row.remarks);
            remarks.extend(all.find(|it| it.code == remark::ExchangeIncomplete::CODE).map(billing::remark));
        }
        Ok(remarks)
    }

    /// Why the value of this time may be a typing error: it does not continue the others, or what was used up to it is out of range.
    async fn warnings(
        &self,
        store: &mut BillingStore,
        meter: u64,
        counter: Counter,
        at: u64,
        fits: impl FnOnce(&Registers) -> bool,
    ) -> Result<Vec<api::BillRemark>, Status> {
        let registers = self.registers(store, meter, counter, (at, at)).await?;
        let day = |at| self.zone().day_of(UnixMillis(at));
        if !fits(&registers) {
            return Ok(vec![billing::remark(coded!(remark::ManualReadingUnfit { day: day(at) }))]);
        }
        let before = registers.history.readings_from(0).take_while(|reading| reading.at < at).last();
        let Some(days) = before.and_then(|before| Days::new(day(before.at), day(at)).ok()) else {
            return Ok(Vec::new());
        };
        let rows = self.bill(store, meter, counter, days).await?.into_iter().flat_map(|bill| bill.rows);
        let is_of_range =
            |remark: &api::BillRemark| remark.code.ends_with("outside-range") || remark.code.starts_with("expected-by");
        Ok(rows.flat_map(|(row, _)| row.remarks).map(billing::remark).filter(is_of_range).collect())
    }

    /// With its text for the audit log.
    async fn change(
        &self,
        store: &mut BillingStore,
        meter: &MeterPlace,
        counter: Counter,
        request: &api::EditReadingsRequest,
    ) -> Result<(Change, Message), Status> {
        let kind = billing::choice("kind", &request.kind, &KINDS).map_err(Message::invalid_argument)?;
        let unit = Unit::named(&request.unit, counter).map_err(Message::invalid_argument)?;
        let value = |field, text| unit.parse(field, text).map_err(Message::invalid_argument);
        let at = request.at;
        let until = if request.until == 0 { request.at } else { request.until };
        if let Some(wrong) = [at, until].into_iter().find(|at| !(EARLIEST_MS..=cluster_now().0).contains(at)) {
            return Err(coded!(error::EditTimeWrong { time: self.local_time(wrong) }).invalid_argument());
        }
        let name = &meter.name;
        let time = self.local_time(at);
        let register = counter.name();
        Ok(match kind {
            Kind::Reading => {
                let value = value("value", &request.value)?;
                (
                    Change::Reading { at, value },
                    coded!(act::ReadingEntered { meter: name, counter: register, value: shown(value, unit), time }),
                )
            }
            Kind::Correction => {
                let value = value("value", &request.value)?;
                let (at, before) = self.first_reading(store, meter, counter, (at, at + MINUTE_MS - 1), true).await?;
                let before = shown(before, unit);
                let new = shown(value, unit);
                (
                    Change::Correction { at, value },
                    coded!(act::ReadingCorrected { meter: name, counter: register, value: new, before, time }),
                )
            }
            Kind::Void => {
                let searched = (at, if at == until { at + MINUTE_MS - 1 } else { until });
                let (first, _) = self.first_reading(store, meter, counter, searched, false).await?;
                let (from, to) = if at == until { (first, first) } else { (at, until) };
                (
                    Change::Void { from, to },
                    coded!(act::VoidReadings { meter: name, counter: register, from: time, to: self.local_time(to) }),
                )
            }
            Kind::Exchange => {
                let last = value("value", &request.value)?;
                let first = value("first value", &request.first_value)?;
                let serial = billing::text("serial number", &request.serial).map_err(Message::invalid_argument)?;
                let serial = if serial.is_empty() { "-" } else { &serial };
                let [old, new] = [last, first].map(|value| shown(value, unit));
                (
                    Change::Exchange { at, last, first },
                    coded!(act::ExchangeEntered {
                        meter: name,
                        counter: register,
                        last: old,
                        first: new,
                        time,
                        serial
                    }),
                )
            }
        })
    }

    fn local_time(&self, at: u64) -> String {
        let time = base::timetable::Zone::or_utc(self.zone().name()).civil(at);
        time.map_or_else(|| at.to_string(), |time| time.strftime("%F %T").to_string())
    }

    /// The validated readings around these times.
    async fn registers(
        &self,
        store: &mut BillingStore,
        meter: u64,
        counter: Counter,
        (from, to): (u64, u64),
    ) -> Result<Registers, Status> {
        let [from, last] = [from, to.max(from)].map(|at| self.zone().day_of(UnixMillis(at)));
        let bill = self.bill(store, meter, counter, Days { from, to: last.tomorrow().unwrap_or(last) }).await?;
        Ok(bill.map(|bill| bill.registers).unwrap_or_default())
    }

    async fn bill(
        &self,
        store: &mut BillingStore,
        meter: u64,
        counter: Counter,
        days: Days,
    ) -> Result<Option<MeterBill>, Status> {
        let calculator = self.calculator(store, days, everything()).await?;
        let meters = calculator.meters(store, &[meter]).await.map_err(failed)?;
        Ok(calculator.bills(store, &Vec::from_iter(&meters), counter, &[]).await.map_err(failed)?.pop())
    }

    /// The time and value of the first reading in `span`, both ends included.
    async fn first_reading(
        &self,
        store: &mut BillingStore,
        meter: &MeterPlace,
        counter: Counter,
        span: (u64, u64),
        also_manual: bool,
    ) -> Result<(u64, i64), Status> {
        let registers = self.registers(store, meter.id, counter, span).await?;
        let known = registers
            .judged(span, Unit::KWH)
            .find(|reading| also_manual || reading.source != "manual")
            .map(|reading| (reading.at, reading.value));
        let until = known.map_or(span.1 + 1, |(at, _)| at);
        let earlier = store.readings(counter, &[meter.id], (span.0, until)).await.map_err(failed)?;
        let missing =
            || coded!(error::EditWithoutReading { meter: meter.name, time: self.local_time(span.0) }).not_found();
        earlier.first().map(|reading| (reading.at, reading.value)).or(known).ok_or_else(missing)
    }

    pub(super) async fn withdraw(
        &self,
        api::WithdrawEditRequest { id }: api::WithdrawEditRequest,
    ) -> Result<api::Edit, Status> {
        let author = self.author_with_reason()?;
        let area = self.area_meters().await?;
        let mut store = self.billing_store().await?;
        let missing = || not_found("edit", &id.to_string());
        let billing_store::StoredEdit { change, message: edit } =
            store.edit(id).await.map_err(failed)?.ok_or_else(missing)?;
        if let Some(area) = area {
            let meters = if change == Change::Import {
                store.imported_meters(id).await.map_err(failed)?
            } else {
                vec![edit.meter_id]
            };
            if meters.iter().any(|meter| area.binary_search(meter).is_err()) {
                return Err(missing());
            }
        }
        if matches!(change, Change::Import | Change::Assignment { .. })
            && self.caller.check_or(Needed::Engineer, &[Role::Clerk.name()]).is_err()
        {
            return Err(coded!(error::EditNeedsEngineer { edit: id }).permission_denied());
        }
        if edit.withdrawn_at != 0 {
            return Err(coded!(error::EditWithdrawnAlready { edit: id, user: edit.withdrawn_by }).failed_precondition());
        }
        store.begin().await.map_err(failed)?;
        store.withdraw(id, &author).await.map_err(failed)?;
        store.request_analysis_of_edit(id, edit.meter_id, &change, &self.zone()).await.map_err(failed)?;
        let withdrawn = store.edit(id).await.map_err(failed)?.ok_or_else(missing)?;
        self.record_and_commit(
            &mut store,
            coded!(act::EditWithdrawn { edit: id, what: edit.what.unwrap_or_default().text }),
        )
        .await?;
        Ok(withdrawn.message)
    }

    pub(super) async fn edits(&self, request: api::ListEditsRequest) -> Result<api::ListEditsReply, Status> {
        let meters = if request.meter.is_empty() {
            self.area_meters().await?
        } else {
            Some(vec![self.edited_meter(&request.meter).await?])
        };
        let order =
            (!request.sort.is_empty()).then(|| order(&request.sort, billing_store::EDIT_COLUMNS)).transpose()?;
        let before = Some(request.before).filter(|id| *id != 0);
        let page = page(request.offset, request.limit);
        let edits =
            self.billing_store().await?.edits(meters.as_deref(), before, (order, page)).await.map_err(failed)?;
        Ok(api::ListEditsReply { edits })
    }
}

/// Whether `change` enters less than the `last` value that the same device sent within a day before. Validation takes about one reading
/// a day, and so cannot tell that of a meter on its first day.
fn goes_back(change: &Change, last: &Register) -> bool {
    let is_of_new_device =
        |old: i64, new: i64| last.value >= new && last.value.abs_diff(new) < last.value.abs_diff(old);
    let (at, value) = match *change {
        Change::Reading { at, value } => (at, value),
        Change::Exchange { at, last: old, first } if !is_of_new_device(old, first) => (at, old),
        _ => return false,
    };
    // A display may show fewer decimals than the meter sends.
    at.abs_diff(last.at) <= DAY_MS && value < last.value - last.value / 100
}

/// Returns a remark if `change` takes the place of another value that was entered for the same time.
async fn replaced_edit(
    store: &mut BillingStore,
    meter: u64,
    counter: Counter,
    change: &Change,
) -> Result<Option<Message>, Status> {
    let entered = |change: &Change| match *change {
        Change::Reading { at, value } | Change::Correction { at, value } => Some((at, value)),
        _ => None,
    };
    let Some((at, value)) = entered(change) else { return Ok(None) };
    let edits = store.edits_in_effect(&[meter]).await.map_err(failed)?;
    let of_register = edits.iter().filter(|edit| edit.message.counter == counter.name());
    let mut values = of_register.filter_map(|edit| Some((edit.message.id, entered(&edit.change)?)));
    let replaced = values.rfind(|(_, (time, _))| *time == at).filter(|(_, (_, before))| *before != value);
    let unit = Unit::KWH.showing(counter);
    Ok(replaced.map(|(edit, (_, before))| coded!(remark::ReadingReplaced { before: shown(before, unit), edit })))
}

/// As the database has it. The leader copies a new meter there within moments.
pub(super) async fn stored_meter(store: &mut BillingStore, id: u64, name: &str) -> Result<MeterPlace, Status> {
    store.meters(&[id]).await.map_err(failed)?.pop().ok_or_else(|| not_found("meter", name))
}
