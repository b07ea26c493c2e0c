//! Duties with their groups: as they are now, and as they are in the sums. The tables `summed_duty` and `slot_group`.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use billing::{BUILDING, content_id};
use mysql_async::Row;
use sql::connection::{DatabaseError, Delete, NamedRow, OnDuplicate, Session, Table, as_ms, cell};
use sql::row;

const GROUPS: Table = Table { name: "slot_group", on_duplicate: OnDuplicate::Keep };
const SUMMED: Table = Table { name: "summed_duty", on_duplicate: OnDuplicate::Keep };
const FORMER: Delete = Delete { table: "summed_duty", key: &["meter_id", "due_from"], condition: "" };

#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct SlotGroup {
    line: Option<u64>,
    pub schedule: u64,
    model: String,
    place: [String; BUILDING],
}

/// Moments are Unix ms.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Duty {
    pub meter: u64,
    pub from: u64,
    pub until: Option<u64>,
    pub group: SlotGroup,
}

/// Of some meters.
#[derive(Debug)]
pub struct Duties {
    pub present: BTreeSet<Duty>,
    pub summed: BTreeSet<Duty>,
}

impl SlotGroup {
    pub fn id(&self) -> u64 {
        let (line, schedule) = (self.line.map(|line| line.to_string()).unwrap_or_default(), self.schedule.to_string());
        content_id([&line, &schedule, &self.model].into_iter().chain(&self.place).map(String::as_str))
    }

    pub fn of_region(&self) -> Self {
        let mut group = Self { line: None, ..self.clone() };
        group.place.iter_mut().skip(1).for_each(String::clear);
        group
    }

    fn values(&self) -> NamedRow {
        let Self { line, schedule, model, place: [region, station, community, building] } = self;
        row! { group_id: self.id(), line_id: *line, schedule_id: schedule, model, region, station, community, building }
    }
}

impl Duty {
    /// Its part of `time`, if it has one.
    pub fn within(&self, time: &Range<u64>) -> Option<Range<u64>> {
        Some(self.from.max(time.start)..self.until.unwrap_or(u64::MAX).min(time.end)).filter(|part| !part.is_empty())
    }

    fn of(row: &Row) -> Option<Self> {
        let level = |name| cell::<Option<String>>(row, name).map(Option::unwrap_or_default);
        let place = [level("region")?, level("station")?, level("community")?, level("building")?];
        let group = SlotGroup {
            line: cell(row, "line_id")?,
            schedule: cell(row, "schedule_id")?,
            model: cell(row, "model")?,
            place,
        };
        Some(Self {
            meter: cell(row, "meter_id")?,
            from: cell(row, "due_from_ms")?,
            until: cell(row, "due_until_ms")?,
            group,
        })
    }
}

/// `meters` is a condition that follows a column of meter ids, such as `IN (1,2)`.
pub async fn summed(session: &mut Session, meters: &str) -> Result<BTreeSet<Duty>, DatabaseError> {
    select(session, "line_id FROM summed_duty d STRAIGHT_JOIN slot_group g ON g.group_id = d.group_id", meters).await
}

/// `meters` as for [`summed`].
pub async fn present_duties(session: &mut Session, meters: &str) -> Result<BTreeSet<Duty>, DatabaseError> {
    select(session, "d.line_id FROM duty d LEFT JOIN meter m ON m.meter_id = d.meter_id", meters).await
}

/// Also those of their regions.
pub async fn store_groups(session: &mut Session, groups: Vec<&SlotGroup>) -> Result<(), DatabaseError> {
    let groups = BTreeSet::from_iter(groups.into_iter().flat_map(|group| [group.clone(), group.of_region()]));
    GROUPS.insert(session, groups.iter().map(SlotGroup::values).collect()).await
}

async fn select(session: &mut Session, line_and_tables: &str, meters: &str) -> Result<BTreeSet<Duty>, DatabaseError> {
    let sql = format!(
        "SELECT d.meter_id, {}, {}, schedule_id, model, region, station, community, building, {line_and_tables} \
         WHERE d.meter_id {meters}",
        as_ms("d.due_from"),
        as_ms("d.due_until")
    );
    Ok(session.select(&sql, Vec::new(), Duty::of).await?.into_iter().collect())
}

impl Duties {
    /// `meters` as for [`summed`].
    pub async fn of(session: &mut Session, meters: &str) -> Result<Self, DatabaseError> {
        Ok(Self { present: present_duties(session, meters).await?, summed: summed(session, meters).await? })
    }

    /// The meters whose slots within `time` are other ones now, or belong to another group.
    pub fn changed_within(&self, time: &Range<u64>) -> BTreeSet<u64> {
        self.differing(time, |group| group)
    }

    /// The meters whose slots within `time` are other ones now.
    pub fn rescheduled_within(&self, time: &Range<u64>) -> BTreeSet<u64> {
        self.differing(time, |group| &group.schedule)
    }

    fn differing<T: Ord>(&self, time: &Range<u64>, key: fn(&SlotGroup) -> &T) -> BTreeSet<u64> {
        let [present, summed] = [&self.present, &self.summed].map(|duties| {
            BTreeSet::from_iter(
                duties.iter().filter_map(|it| Some((it.meter, it.from, it.within(time)?.end, key(&it.group)))),
            )
        });
        present.symmetric_difference(&summed).map(|(meter, ..)| *meter).collect()
    }

    /// Makes the present ones the summed ones.
    pub async fn store(&self, session: &mut Session) -> Result<(), DatabaseError> {
        let (mut former, mut rows, mut ids) = (Vec::new(), Vec::new(), BTreeMap::new());
        for duty in self.summed.difference(&self.present) {
            former.push(vec![duty.meter.into(), session.moment(duty.from)?]);
        }
        for Duty { meter, from, until, group } in self.present.difference(&self.summed) {
            let group_id = *ids.entry(group).or_insert_with(|| group.id());
            let due_until = until.map(|until| session.moment(until)).transpose()?;
            rows.push(row! { meter_id: meter, due_from: session.moment(*from)?, due_until, group_id });
        }
        store_groups(session, ids.into_keys().collect()).await?;
        FORMER.delete(session, former).await?;
        SUMMED.insert(session, rows).await
    }
}
