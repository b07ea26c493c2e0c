//! Rows, statements, balances and runs as messages, which the API sends and the tables keep.
//!
//! `read` gives `None` for a message with any value that cannot be read.

use api_messages::admin as api;
use message_codes::Message;
use rust_decimal::Decimal;
use vee::Status;

use crate::days::Days;
use crate::devices::rating_factor;
use crate::issued_days::IssuedDays;
use crate::item::Item;
use crate::place::Place;
use crate::row::{Row, RunRow};
use crate::run::Run;
use crate::statement::{Balance, Charge, Correction, Money, Share, Statement, Tax};
use crate::tariffs::{TaxRate, money};
use crate::temperatures::Temperatures;
use crate::units::{Counter, Unit};

/// The most meters that a balance names.
const NAMED: usize = 20;

pub fn remark(Message { code, parameters, text }: Message) -> api::BillRemark {
    api::BillRemark { code, text, parameters }
}

fn remarks(messages: &[Message]) -> Vec<api::BillRemark> {
    messages.iter().cloned().map(remark).collect()
}

fn read_remarks(remarks: Vec<api::BillRemark>) -> Vec<Message> {
    remarks.into_iter().map(|api::BillRemark { code, text, parameters }| Message { code, parameters, text }).collect()
}

fn text(number: Option<Decimal>) -> String {
    number.map(|number| number.to_string()).unwrap_or_default()
}

/// The opposite of [`text`].
fn optional(text: &str) -> Option<Option<Decimal>> {
    if text.is_empty() { Some(None) } else { text.parse().ok().map(Some) }
}

fn counter(name: &str) -> Option<Counter> {
    Counter::ALL.into_iter().find(|counter| counter.name() == name)
}

impl Row {
    /// Returns the row as a message. Energy is shown in the unit `energy`.
    pub fn message(&self, energy: Unit) -> api::BillRow {
        let (unit, expected) = (energy.showing(self.counter), self.expected.as_ref());
        let factor = (self.counter == Counter::AllocatorUnits).then(|| rating_factor(&self.labels)).flatten();
        api::BillRow {
            rating_factor: text(factor),
            rated_units: text(factor.zip(self.used).map(|(factor, used)| (unit.amount(used) * factor).normalize())),
            meter_id: self.meter_id,
            meter: self.meter.clone(),
            line: self.line.clone(),
            labels: self.labels.clone().into_iter().collect(),
            removed: self.removed,
            takes_share: self.takes_share,
            temperatures: self.temperatures.map(Temperatures::message),
            part: self.part,
            identity: self.identity.clone(),
            begin: self.begin,
            begin_at: self.begin_at,
            end: self.end,
            end_at: self.end_at,
            used: self.used,
            remarks: remarks(&self.remarks),
            status: self.status.name().to_owned(),
            from: self.days.from.to_string(),
            to: self.days.to.to_string(),
            account: self.account.clone(),
            path: self.place().path(),
            group: String::new(),
            counter: self.counter.name().to_owned(),
            unit: unit.name().to_owned(),
            begin_in_unit: unit.text(self.begin),
            end_in_unit: unit.text(self.end),
            used_in_unit: unit.text(self.used),
            expected_low: expected.map(|(low, ..)| *low),
            expected_high: expected.map(|(_, high, _)| *high),
            expected_by: expected.map(|(.., by)| by.clone()).unwrap_or_default(),
            register_unit: self.register_unit.map_or("", Unit::name).to_owned(),
        }
    }

    fn read(it: api::BillRow) -> Option<Self> {
        let api::BillRow { meter_id, meter, line, account, removed, part, identity, used, .. } = it;
        let api::BillRow { begin, begin_at, end, end_at, register_unit: unit, .. } = it;
        Some(Self {
            meter_id,
            meter,
            line,
            labels: it.labels.into_iter().collect(),
            account,
            removed,
            takes_share: it.takes_share,
            temperatures: it.temperatures.as_ref().and_then(Temperatures::read),
            counter: counter(&it.counter)?,
            days: Days::parse(&it.from, &it.to).ok()?,
            part,
            identity,
            begin,
            begin_at,
            end,
            end_at,
            used,
            status: Status::named(&it.status)?,
            remarks: read_remarks(it.remarks),
            expected: it.expected_low.zip(it.expected_high).map(|(low, high)| (low, high, it.expected_by)),
            register_unit: (!unit.is_empty()).then(|| Unit::named(&unit, Counter::Energy)).transpose().ok()?,
        })
    }
}

impl RunRow {
    pub fn message(&self, energy: Unit) -> api::RunRow {
        let (unit, mut readings) = (energy.showing(self.row.counter), self.readings.clone());
        readings.iter_mut().for_each(|reading| reading.value_in_unit = unit.text(Some(reading.value)));
        api::RunRow {
            row: Some(self.row.message(energy)),
            readings,
            changed: self.changed,
            previous_used: self.previous_used,
            previous_used_in_unit: unit.text(self.previous_used),
        }
    }

    pub fn read(api::RunRow { row, readings, changed, previous_used, .. }: api::RunRow) -> Option<Self> {
        Some(Self { row: Row::read(row?)?, readings, changed, previous_used })
    }
}

impl Statement {
    pub fn message(&self) -> api::Statement {
        let corrected = |number: fn(Correction) -> Option<Decimal>| text(self.correction.and_then(number));
        api::Statement {
            key: self.issued_key(),
            place: self.shown_place().labels(),
            path: self.shown_place().path(),
            present_place: if self.issued_place.is_some() { self.place.labels() } else { Default::default() },
            account: self.account.clone(),
            name: self.name.clone(),
            from: self.period.from.to_string(),
            to: self.period.to.to_string(),
            days: self.days,
            area: text(self.area),
            heat_kwh: self.heat_kwh.to_string(),
            cooling_kwh: self.cooling_kwh.to_string(),
            status: self.status.name().to_owned(),
            charges: self.charges.iter().map(Charge::message).collect(),
            currency: self.amount.as_ref().map(|money| money.currency.clone()).unwrap_or_default(),
            amount: text(self.amount.as_ref().map(|money| money.amount)),
            problems: remarks(&self.problems),
            meter_ids: self.meter_ids.iter().copied().collect(),
            changed: self.correction.is_some_and(|it| it.changed),
            previous_heat_kwh: corrected(|it| Some(it.previous_heat_kwh)),
            previous_amount: corrected(|it| it.previous_amount),
            heat_difference_kwh: corrected(|it| Some(it.heat_difference_kwh)),
            difference: corrected(|it| it.difference),
            shares: self.shares.iter().map(Share::message).collect(),
            sharing: self.sharing.clone(),
            number: self.number.clone(),
            taxes: self.taxes.iter().map(Tax::message).collect(),
            total: text(self.total()),
            advances: text(self.advances),
            balance: text(self.balance()),
            previous_balance: corrected(|it| it.previous_balance),
            balance_difference: text(self.balance_difference()),
            doubts: remarks(&self.doubts),
            late_advances: text(self.late_advances),
            first_billed_meters: self.first_billed_meters.clone(),
            information: self.information.as_deref().cloned(),
            left_out: self.left_out.iter().map(|issued| issued.message()).collect(),
        }
    }

    fn balance_difference(&self) -> Option<Decimal> {
        Some(money(self.balance()? - self.correction?.previous_balance?, &self.amount.as_ref()?.currency))
    }

    pub fn read(it: api::Statement) -> Option<Self> {
        let correction = match optional(&it.previous_heat_kwh)? {
            None => None,
            Some(previous_heat_kwh) => Some(Correction {
                changed: it.changed,
                previous_heat_kwh,
                heat_difference_kwh: it.heat_difference_kwh.parse().ok()?,
                previous_amount: optional(&it.previous_amount)?,
                difference: optional(&it.difference)?,
                previous_balance: optional(&it.previous_balance)?.or(optional(&it.previous_amount)?),
            }),
        };
        let amount = if it.currency.is_empty() { None } else { Some(it.amount.parse().ok()?) };
        let is_renamed = !it.present_place.is_empty();
        let place = Place::of(if is_renamed { &it.present_place } else { &it.place });
        Some(Self {
            key: if is_renamed { place.statement_key(&it.account) } else { it.key },
            place,
            issued_place: is_renamed.then(|| Place::of(&it.place)),
            account: it.account,
            name: it.name,
            period: Days::parse(&it.from, &it.to).ok()?,
            days: it.days,
            area: optional(&it.area)?,
            heat_kwh: it.heat_kwh.parse().ok()?,
            cooling_kwh: it.cooling_kwh.parse().ok()?,
            status: Status::named(&it.status)?,
            charges: it.charges.into_iter().map(Charge::read).collect::<Option<_>>()?,
            amount: amount.map(|amount| Money { amount, currency: it.currency }),
            problems: read_remarks(it.problems),
            meter_ids: it.meter_ids.into_iter().collect(),
            shares: it.shares.into_iter().map(Share::read).collect::<Option<_>>()?,
            sharing: it.sharing,
            correction,
            number: it.number,
            taxes: it.taxes.iter().map(Tax::read).collect::<Option<_>>()?,
            advances: optional(&it.advances)?,
            late_advances: optional(&it.late_advances)?,
            doubts: read_remarks(it.doubts),
            first_billed_meters: it.first_billed_meters,
            information: it.information.map(Box::new),
            left_out: it.left_out.iter().map(IssuedDays::read).collect::<Option<_>>()?,
        })
    }
}

impl Charge {
    pub(crate) fn message(&self) -> api::Charge {
        let (pool, all_quantity) = self.pool.unzip();
        let (periods, per) = self.periods.clone().unzip();
        api::Charge {
            item: self.item.name().to_owned(),
            tariff: self.tariff.clone(),
            from: self.days.from.to_string(),
            to: self.days.to.to_string(),
            quantity: self.quantity.to_string(),
            unit: self.unit.clone(),
            price: self.price.to_string(),
            periods: text(periods),
            per: per.unwrap_or_default(),
            amount: self.amount.to_string(),
            pool: text(pool),
            all_quantity: text(all_quantity),
            name: self.name.clone(),
            band_amount: text(self.band_amount),
            zone_from: text(self.zone_from),
            fraction: self.fraction.clone(),
            is_by_degree_days: self.is_by_degree_days,
            peak_days: self.peak_days.clone(),
            term: self.term.as_deref().cloned(),
            remarks: remarks(&self.remarks),
        }
    }

    pub(crate) fn read(it: api::Charge) -> Option<Self> {
        Some(Self {
            item: Item::ALL.into_iter().find(|item| item.name() == it.item)?,
            tariff: it.tariff,
            days: Days::parse(&it.from, &it.to).ok()?,
            quantity: it.quantity.parse().ok()?,
            unit: it.unit,
            price: it.price.parse().ok()?,
            periods: optional(&it.periods)?.map(|periods| (periods, it.per)),
            amount: it.amount.parse().ok()?,
            pool: optional(&it.pool)?.zip(optional(&it.all_quantity)?),
            name: it.name,
            band_amount: optional(&it.band_amount)?,
            zone_from: optional(&it.zone_from)?,
            fraction: it.fraction,
            is_by_degree_days: it.is_by_degree_days,
            peak_days: it.peak_days,
            term: it.term.map(Box::new),
            remarks: read_remarks(it.remarks),
        })
    }
}

impl Tax {
    fn message(&self) -> api::Tax {
        let [percent, net, tax] = [self.rate.percent, self.net, self.tax].map(|number| number.to_string());
        let (from, to) = (self.days.from.to_string(), self.days.to.to_string());
        api::Tax { percent, net, tax, is_included: self.rate.is_included, from, to }
    }

    fn read(it: &api::Tax) -> Option<Self> {
        Some(Self {
            rate: TaxRate { percent: it.percent.parse().ok()?, is_included: it.is_included },
            days: Days::parse(&it.from, &it.to).ok()?,
            net: it.net.parse().ok()?,
            tax: it.tax.parse().ok()?,
        })
    }
}

impl Share {
    fn message(&self) -> api::Share {
        let [building_kwh, weight, all_weights, share_kwh] =
            [self.building_kwh, self.weight, self.all_weights, self.share_kwh].map(|it| it.normalize().to_string());
        let (counter, from, to) =
            (self.counter.name().to_owned(), self.days.from.to_string(), self.days.to.to_string());
        api::Share { counter, from, to, by: self.by.clone(), building_kwh, weight, all_weights, share_kwh }
    }

    fn read(it: api::Share) -> Option<Self> {
        Some(Self {
            counter: counter(&it.counter)?,
            days: Days::parse(&it.from, &it.to).ok()?,
            by: it.by,
            building_kwh: it.building_kwh.parse().ok()?,
            weight: it.weight.parse().ok()?,
            all_weights: it.all_weights.parse().ok()?,
            share_kwh: it.share_kwh.parse().ok()?,
        })
    }
}

impl Balance {
    pub fn message(&self) -> api::Balance {
        let text = |kwh: Decimal| kwh.normalize().to_string();
        api::Balance {
            place: self.place.labels(),
            path: self.place.path(),
            counter: self.counter.name().to_owned(),
            metered_kwh: text(self.metered),
            billed_kwh: text(self.billed),
            losses_kwh: text(self.losses()),
            vacant_kwh: text(self.vacant),
            not_billed_kwh: text(self.not_billed),
            not_billed_meters: self.unbilled_meters.iter().take(NAMED).cloned().collect(),
            repeated_kwh: text(self.repeated),
        }
    }

    pub fn read(it: api::Balance) -> Option<Self> {
        Some(Self {
            place: Place::of(&it.place),
            counter: counter(&it.counter)?,
            metered: it.metered_kwh.parse().ok()?,
            billed: it.billed_kwh.parse().ok()?,
            vacant: it.vacant_kwh.parse().ok()?,
            not_billed: it.not_billed_kwh.parse().ok()?,
            repeated: it.repeated_kwh.parse().ok()?,
            unbilled_meters: it.not_billed_meters.into_iter().collect(),
        })
    }
}

impl From<Run> for api::Run {
    fn from(run: Run) -> Self {
        let Run { id, selector, version, corrects, corrected_by, drafted_by, drafted_at, issued_by, issued_at, .. } =
            run;
        Self {
            id,
            from: run.period.from.to_string(),
            to: run.period.to.to_string(),
            selector,
            state: run.state.name().to_owned(),
            version,
            corrects,
            corrected_by,
            drafted_by,
            drafted_at,
            issued_by,
            issued_at,
            totals: Some(run.totals),
            outdated: None,
        }
    }
}
