//! The connection on which the leader carries the ledger on.
//!
//! ```text
//!   write_duties   which meter was due by which schedule, from when until when
//!   write_slots    the slots of each schedule, ahead of time
//!   sweep          slots that are over, and neither read nor missed, are missed from now on; the horizon moves past them
//! ```
//!
//! Each of these transactions first locks the only row of `ledger_horizon`. It has the entry of the log up to which duties
//! are written, and the horizon: slots that were over by then are accounted for. Where two leaders carry the ledger on at
//! once, only the one goes on that knows this entry. Writing the same again changes nothing.

mod sweep;

use base::config;
use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, NamedRow, OnDuplicate, Session, SessionPurpose, Table, as_ms, cell, millis};
use sql::row;
pub use sweep::SweepLimits;

use super::duty_pages::{DutyPage, DutyPages, ROWS_PER_QUERY};
use crate::duty_row::DutyRow;
use crate::past_duties;
use crate::quarter_counts;
use reading_store::{CLOCK_TOLERANCE_MS, Clocks};

#[derive(Debug, thiserror::Error)]
pub enum LedgerError {
    #[error(transparent)]
    Database(#[from] DatabaseError),
    /// Another leader has advanced the ledger. The caller has to read the ledger's state again.
    #[error("the ledger was told up to entry {there} of the log, and not up to {here}: another leader carries it on")]
    Overtaken {
        /// The log index that the tables have.
        there: u64,
        /// The log index that this leader expected.
        here: u64,
    },
}

/// The progress of the ledger, as `ledger_horizon` stores it. Moments are Unix ms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct LedgerState {
    /// The entry of the log up to which duties are written.
    pub applied: u64,
    /// The ledger's beginning: slots that begin before it are not in the ledger.
    pub begins: u64,
    /// The horizon: slots that were over by then are accounted for.
    pub horizon: u64,
}

/// A row of `schedule`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScheduleRow {
    /// The schedule's id, which is the same for the same expression and calendar.
    pub id: u64,
    pub expression: String,
    /// The time zone and seasons that the schedule follows; empty if it needs none.
    pub calendar: String,
}

/// A row of `schedule_slot`. Moments are Unix ms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct SlotRow {
    pub begin: u64,
    pub end: u64,
    /// The deadline: a reading after this moment is late.
    pub on_time_until: u64,
    /// The priority: 1 low, 2 normal, 3 high.
    pub priority: u8,
    /// The freeze that the slot reads, if any: 1 that of a day, 2 that of a month.
    pub freeze: Option<u8>,
}

/// The extent to which the slots of a schedule are in the table. Moments are Unix ms.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct GeneratedSlots {
    pub schedule: u64,
    /// The end of the generated slots: those that begin before it are in the table, from the first one that was needed.
    pub to: u64,
    /// The end of the schedule's last duty, from which no slots are needed; `None` while some meter is due by the schedule.
    pub needed_until: Option<u64>,
}

const SCHEDULES: Table = Table { name: "schedule", on_duplicate: OnDuplicate::Keep };
const DUTIES: Table = Table {
    name: "duty",
    // Nobody else knows the model of a meter that was removed.
    on_duplicate: OnDuplicate::Assign(
        "due_until = {new:due_until}, schedule_id = {new:schedule_id}, line_id = {new:line_id}, \
         model = IF({new:model} = '', duty.model, {new:model})",
    ),
};
const SLOTS: Table = Table { name: "schedule_slot", on_duplicate: OnDuplicate::Keep };
const MODEL_CHARS: usize = 128;

/// The connection on which the leader carries the ledger on.
#[derive(Debug)]
pub struct Ledger {
    session: Session,
    settings: config::Ledger,
    cluster: String,
    unfinished: Option<sweep::Sweep>,
}

impl Ledger {
    /// Connects, and begins a new ledger at `now` where there is none, or that of another cluster.
    pub async fn open(
        config: &config::Mysql,
        settings: &config::Ledger,
        cluster: &str,
        now: u64,
    ) -> Result<(Self, LedgerState), LedgerError> {
        let config = config::Mysql { statement_timeout: settings.statement_timeout, ..config.clone() };
        let mut session = sql::connection::connect(&config, SessionPurpose::Write).await?;
        let now = session.moment(now)?;
        let begin = "INSERT INTO ledger_horizon (id, cluster, applied, begins, horizon) VALUES (1, ?, 0, ?, ?) \
                     ON DUPLICATE KEY UPDATE id = ledger_horizon.id";
        session.execute_with(begin, vec![cluster.into(), now.clone(), now.clone()]).await?;
        let begin_anew = "UPDATE ledger_horizon SET cluster = ?, applied = 0, begins = ?, horizon = ? \
                          WHERE id = 1 AND cluster <> ?";
        session.execute_with(begin_anew, vec![cluster.into(), now.clone(), now, cluster.into()]).await?;
        let mut ledger = Self { session, settings: settings.clone(), cluster: cluster.to_owned(), unfinished: None };
        let state = ledger.state("").await?.ok_or_else(|| ledger.unexpected("ledger_horizon"))?;
        Ok((ledger, state))
    }

    pub const fn session(&mut self) -> &mut Session {
        &mut self.session
    }

    /// Takes a ledger that a wrong clock has carried into the future back to the present. Returns whether it did.
    pub async fn return_from_future(&mut self, state: LedgerState, clocks: Clocks) -> Result<bool, DatabaseError> {
        if state.horizon <= clocks.cluster + CLOCK_TOLERANCE_MS || clocks.future(&mut self.session).await?.is_none() {
            return Ok(false);
        }
        let now = vec![self.session.moment(clocks.cluster)?; 2];
        quarter_counts::forget_after(&mut self.session, clocks.cluster).await?;
        // The horizon last: until it has moved, an interrupted repair is made again.
        let slots = "UPDATE schedule SET made_from = LEAST(made_from, ?), made_to = LEAST(made_to, ?)";
        self.session.execute_with(slots, now.clone()).await?;
        let horizon = "UPDATE ledger_horizon SET begins = LEAST(begins, ?), horizon = LEAST(horizon, ?) WHERE id = 1";
        self.session.execute_with(horizon, now).await.map(|()| true)
    }

    /// Returns the next page of stored open duties, of the meters after `after_meter`. The page is empty after the last meter.
    pub async fn open_duties(&mut self, after_meter: u64) -> Result<Vec<DutyRow>, LedgerError> {
        let sql = format!(
            "SELECT meter_id, {}, schedule_id, line_id, model FROM duty FORCE INDEX (PRIMARY) \
             WHERE due_until IS NULL AND meter_id > ? ORDER BY meter_id LIMIT {}",
            as_ms("due_from"),
            self.settings.batch_rows
        );
        let rows = self.session.query(&sql, vec![after_meter]).await?;
        let duty = |row: &Row| {
            let meter = cell(row, "meter_id")?;
            let from = cell(row, "due_from_ms")?;
            let schedule = cell(row, "schedule_id")?;
            Some(DutyRow {
                meter,
                from,
                until: None,
                schedule,
                line: cell(row, "line_id")?,
                model: cell(row, "model")?,
            })
        };
        rows.iter().map(duty).collect::<Option<_>>().ok_or_else(|| self.unexpected("duty").into())
    }

    /// Writes `duties`, which are all that changed between the entries `known` and `applied` of the log, and their
    /// `schedules`.
    pub async fn write_duties(
        &mut self,
        known: u64,
        applied: u64,
        schedules: &[ScheduleRow],
        duties: &[DutyRow],
    ) -> Result<(), LedgerError> {
        if applied < known {
            return Err(LedgerError::Overtaken { there: known, here: applied });
        }
        let mut schedules: Vec<_> = schedules.iter().map(ScheduleRow::values).collect();
        let mut known = known;
        for part in duties.chunks(self.settings.batch_rows) {
            self.session.begin().await?;
            let written = self.write_some_duties(known, applied, std::mem::take(&mut schedules), part).await;
            self.session.end_transaction(written).await?;
            known = applied;
        }
        Ok(())
    }

    async fn write_some_duties(
        &mut self,
        known: u64,
        applied: u64,
        schedules: Vec<NamedRow>,
        duties: &[DutyRow],
    ) -> Result<(), LedgerError> {
        self.lock(known).await?;
        SCHEDULES.insert(&mut self.session, schedules).await?;
        let rows = duties.iter().map(|duty| self.duty_values(duty)).collect::<Result<_, _>>()?;
        past_duties::outdate_counts(&mut self.session, duties).await?;
        DUTIES.insert(&mut self.session, rows).await?;
        let sql = "UPDATE ledger_horizon SET applied = ? WHERE id = 1";
        Ok(self.session.execute_with(sql, vec![applied.into()]).await?)
    }

    /// Returns how far slots are generated, for every schedule by which some meter is or was due.
    pub async fn generated_slots(&mut self) -> Result<Vec<GeneratedSlots>, LedgerError> {
        let sql = format!(
            "SELECT s.schedule_id, COALESCE({}, {}) AS made_ms FROM ledger_horizon h JOIN schedule s WHERE h.id = 1 ORDER BY s.schedule_id",
            millis("s.made_to"),
            millis("h.horizon")
        );
        let mut generated = Vec::new();
        for row in self.session.query(&sql, ()).await? {
            let (schedule, to) =
                cell(&row, "schedule_id").zip(cell(&row, "made_ms")).ok_or_else(|| self.unexpected("schedule"))?;
            generated.extend(self.generated_slots_of(schedule, to).await?);
        }
        Ok(generated)
    }

    /// Finds until when the slots of `schedule` are needed; `None` if it has no duties. Each change of policy adds a duty for every meter,
    /// so the duties are read in pages.
    async fn generated_slots_of(&mut self, schedule: u64, to: u64) -> Result<Option<GeneratedSlots>, LedgerError> {
        let mut pages = DutyPages::new(Some(schedule), 0..=u64::MAX, ROWS_PER_QUERY);
        let mut needed_until = None;
        while let Some(DutyPage { table, condition }) = pages.next(&mut self.session).await? {
            let last_end = as_ms("MAX(d.due_until)");
            let sql = format!(
                "SELECT COUNT(*) - COUNT(d.due_until) AS open_duties, {last_end} FROM {table} WHERE {condition}"
            );
            let rows = self.session.query(&sql, ()).await?;
            let found = rows
                .first()
                .and_then(|row| cell::<u64>(row, "open_duties").zip(cell::<Option<u64>>(row, "due_until_ms")));
            let (open, until) = found.ok_or_else(|| self.unexpected("duty"))?;
            if open > 0 {
                return Ok(Some(GeneratedSlots { schedule, to, needed_until: None }));
            }
            needed_until = needed_until.max(until);
        }
        Ok(needed_until.is_some().then_some(GeneratedSlots { schedule, to, needed_until }))
    }

    /// Writes `slots`, which are all slots of a schedule that begin from `from` on and before `to`. A slot that is
    /// there stays.
    pub async fn write_slots(
        &mut self,
        known: u64,
        schedule: u64,
        (from, to): (u64, u64),
        slots: &[SlotRow],
    ) -> Result<(), LedgerError> {
        let rows = slots.iter().map(|slot| self.slot_values(schedule, slot)).collect::<Result<Vec<_>, _>>()?;
        let from = self.session.moment(from)?;
        let to = self.session.moment(to)?;
        self.session.begin().await?;
        let written = async {
            self.lock(known).await?;
            SLOTS.insert(&mut self.session, rows).await?;
            let sql = "UPDATE schedule SET made_from = COALESCE(made_from, ?), made_to = ? WHERE schedule_id = ?";
            Ok(self.session.execute_with(sql, vec![from, to, schedule.into()]).await?)
        };
        let written: Result<(), LedgerError> = written.await;
        self.session.end_transaction(written).await
    }

    /// Locks the ledger until the transaction ends, if its duties are those of entry `known` of the log.
    async fn lock(&mut self, known: u64) -> Result<LedgerState, LedgerError> {
        match self.state(" FOR UPDATE").await? {
            Some(state) if state.applied == known => Ok(state),
            state => Err(LedgerError::Overtaken { there: state.map_or(0, |state| state.applied), here: known }),
        }
    }

    async fn state(&mut self, lock: &str) -> Result<Option<LedgerState>, LedgerError> {
        let sql = format!(
            "SELECT applied, {}, {} FROM ledger_horizon WHERE id = 1 AND cluster = ?{lock}",
            as_ms("begins"),
            as_ms("horizon")
        );
        let rows = self.session.query(&sql, vec![self.cluster.as_str()]).await?;
        let state = |row: &Row| {
            Some(LedgerState {
                applied: cell(row, "applied")?,
                begins: cell(row, "begins_ms")?,
                horizon: cell(row, "horizon_ms")?,
            })
        };
        Ok(rows.first().and_then(state))
    }

    fn duty_values(&self, duty: &DutyRow) -> Result<NamedRow, DatabaseError> {
        let until = duty.until.map_or(Ok(Value::NULL), |until| self.session.moment(until))?;
        let model: String = duty.model.chars().take(MODEL_CHARS).collect();
        let due_from = self.session.moment(duty.from)?;
        Ok(
            row! { meter_id: duty.meter, due_from, due_until: until, schedule_id: duty.schedule, line_id: duty.line, model },
        )
    }

    fn slot_values(&self, schedule: u64, slot: &SlotRow) -> Result<NamedRow, DatabaseError> {
        let moment = |millis| self.session.moment(millis);
        Ok(row! {
            schedule_id: schedule, slot: moment(slot.begin)?, ends: moment(slot.end)?,
            on_time_until: moment(slot.on_time_until)?, priority: slot.priority, freeze_of: slot.freeze,
        })
    }

    fn unexpected(&self, table: &str) -> DatabaseError {
        self.session.unexpected("table", table)
    }
}

impl ScheduleRow {
    fn values(&self) -> NamedRow {
        row! { schedule_id: self.id, expression: &self.expression, calendar: &self.calendar }
    }
}
