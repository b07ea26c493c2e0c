//! The rows of `meter` and `duty` that a question needs of a block. They are joined here: the server would look up each meter's duties.

use std::borrow::Cow;

use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, Session, millis};

use crate::ledger::count_statement::name_joins;
use crate::ledger::narrowing::around;
use crate::ledger::query::{Group, SlotFilter};
use crate::rollup::block::BLOCK;

#[derive(Debug)]
pub struct SelectionRows {
    block: u64,
    by: Vec<Group>,
    /// The id, and the names in the groups of meters.
    meters: Vec<Row>,
    /// Whether meters without such a row are selected too.
    has_all_meters: bool,
    /// The meter, the beginning, the end, and the names in the groups of duties. `None`: they make no difference.
    duties: Option<Vec<Row>>,
    pub has_all_duties: bool,
}

/// A meter in a group, for a time. Moments are Unix ms.
#[derive(Debug)]
pub struct Member<'a> {
    /// From 0 within the block.
    pub meter: usize,
    pub names: Vec<Cow<'a, [u8]>>,
    pub from: u64,
    pub until: Option<u64>,
}

fn is_of_meters(group: &Group) -> bool {
    matches!(group.name, "region" | "station" | "community" | "building" | "meter")
}

fn is_of_duties(group: &Group) -> bool {
    matches!(group.name, "line" | "model" | "schedule")
}

fn columns(by: &[Group], is_wanted: fn(&Group) -> bool) -> String {
    by.iter().filter(|group| is_wanted(group)).map(|group| format!(", {}", group.sql)).collect()
}

impl SelectionRows {
    /// `ids` is a condition for those of the `block` that may be selected. `None`: none is.
    pub async fn read(
        session: &mut Session,
        (block, ids): (u64, &str),
        filter: &SlotFilter,
        by: &[Group],
    ) -> Result<Option<Self>, DatabaseError> {
        let (has_all_meters, has_all_duties) = (!filter.names_meters(), !filter.names_lines());
        let (mut meters, mut duties) = (Vec::new(), None);
        if !has_all_meters || by.iter().any(is_of_meters) {
            let (names, (condition, values)) = (columns(by, is_of_meters).replace("v.", "m."), filter.of_meters());
            let sql = format!("SELECT m.meter_id{names} FROM meter m WHERE m.meter_id {ids} AND {condition}");
            meters = session.query(&sql, values).await?;
        }
        if !has_all_meters && meters.is_empty() {
            return Ok(None);
        }
        if !has_all_duties || by.iter().any(is_of_duties) {
            let ids = if has_all_meters { ids } else { &around(&session.read_all("meter", &meters, id)?) };
            duties = Some(read_duties(session, ids, filter, by).await?);
        }
        let all = Self { block, by: by.to_vec(), meters, has_all_meters, duties, has_all_duties };
        Ok(Some(all).filter(|all| all.duties.as_ref().is_none_or(|duties| !duties.is_empty())))
    }

    /// `None`: a row is not as expected.
    pub fn members(&self) -> Option<Vec<Member<'_>>> {
        let (mut meters, meter_of) = (vec![None; BLOCK as usize], |row| Some((id(row)? % BLOCK) as usize));
        for row in &self.meters {
            *meters.get_mut(meter_of(row)?)? = Some(row);
        }
        let duties: Vec<_> = match &self.duties {
            Some(duties) => duties.iter().map(|duty| Some((meter_of(duty)?, Some(duty)))).collect::<Option<_>>()?,
            None => (0..meters.len()).map(|meter| (meter, None)).collect(),
        };
        let joined = duties.into_iter().map(|(meter, duty)| (meter, meters.get(meter).copied().flatten(), duty));
        let selected = joined.filter(|(_, row, _)| self.has_all_meters || row.is_some());
        selected.map(|(meter, row, duty)| self.member(meter, row, duty)).collect()
    }

    fn member<'a>(&self, meter: usize, row: Option<&'a Row>, duty: Option<&'a Row>) -> Option<Member<'a>> {
        let (mut meter_columns, mut duty_columns, mut names) = (1.., 3.., Vec::new());
        for group in self.by.iter().filter(|group| is_of_meters(group) || is_of_duties(group)) {
            names.push(match row {
                _ if is_of_duties(group) => text(duty?, duty_columns.next()?)?,
                Some(row) => text(row, meter_columns.next()?)?,
                None if group.name == "meter" => format!("#{}", self.block * BLOCK + meter as u64).into_bytes().into(),
                None => Cow::default(),
            });
        }
        let moment = |column: usize| duty?.get_opt::<u64, _>(column)?.ok();
        Some(Member { meter, names, from: moment(1).unwrap_or(0), until: moment(2) })
    }
}

fn id(row: &Row) -> Option<u64> {
    row.get_opt(0)?.ok()
}

fn text(row: &Row, column: usize) -> Option<Cow<'_, [u8]>> {
    let Value::Bytes(text) = row.as_ref(column)? else { return None };
    Some(text.into())
}

/// Leaves out those that had ended before the time in question. An end matters only if the next duty may be left out.
async fn read_duties(
    session: &mut Session,
    ids: &str,
    filter: &SlotFilter,
    by: &[Group],
) -> Result<Vec<Row>, DatabaseError> {
    let (names, (condition, mut values)) = (columns(by, is_of_duties), filter.of_lines());
    let until = if filter.names_lines() { millis("v.due_until") } else { "NULL".to_owned() };
    let sql = format!(
        "SELECT STRAIGHT_JOIN v.meter_id, {}, {until}{names} FROM duty v FORCE INDEX (PRIMARY){} \
         WHERE v.meter_id {ids} AND {condition} AND (v.due_until IS NULL OR v.due_until > v.due_from AND v.due_until > ?)",
        millis("v.due_from"),
        name_joins([names.as_str(), &condition], "v")
    );
    values.push(session.moment(filter.from)?);
    session.query(&sql, values).await
}
