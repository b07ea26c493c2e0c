//! The rows of `meter` and `duty` that a question needs of a block. They are joined here: the server would look up each meter's duties.

use std::borrow::Cow;
use std::collections::BTreeMap;

use mysql_async::{Row, Value};
use sql::connection::{DatabaseError, Session, millis};

use crate::count_statement::name_joins;
use crate::query::{Group, SlotFilter, is_by};
use reading_store::count_marks::BLOCK;
use reading_store::meter_sets::{MeterBits, WORD, around};

#[derive(Debug)]
pub struct SelectionRows {
    pub block: u64,
    by: Vec<Group>,
    /// The rows of `meter`: a set of meters, and their names in the groups that depend on the meter.
    meters: Vec<(MeterBits, Row)>,
    /// Whether meters without such a row are selected too.
    has_all_meters: bool,
    /// The rows of `duty`: a set of meters, the beginning, the end, and the names in the groups that depend on the duty. `None` if duties
    /// make no difference.
    duties: Option<Vec<(MeterBits, Row)>>,
    pub has_all_duties: bool,
}

/// Meters in a group, for a time. Moments are Unix ms.
#[derive(Debug)]
pub struct Members<'a> {
    /// The meters, of which some may belong to an adjacent block.
    pub meters: MeterBits,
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

impl SelectionRows {
    /// Reads the rows of `block` that `filter` and `by` need; `None` if no meter is selected. `ids` is a condition for the meters of the
    /// block that may be selected.
    pub async fn read(
        session: &mut Session,
        block: u64,
        ids: &str,
        filter: &SlotFilter,
        by: &[Group],
    ) -> Result<Option<Self>, DatabaseError> {
        let has_all_meters = !filter.names_meters();
        let has_all_duties = !filter.names_lines();
        let mut meters = Vec::new();
        let mut duties = None;
        if !has_all_meters || by.iter().any(is_of_meters) {
            meters = read_meters(session, ids, filter, by).await?;
        }
        if !has_all_meters && meters.is_empty() {
            return Ok(None);
        }
        if !has_all_duties || by.iter().any(is_of_duties) {
            let selected = meters.iter().flat_map(|(meters, _)| meters.ids());
            let ids = if has_all_meters { ids } else { &around(&Vec::from_iter(selected)) };
            duties = Some(read_duties(session, ids, filter, by).await?);
        }
        let all = Self { block, by: by.to_vec(), meters, has_all_meters, duties, has_all_duties };
        Ok(Some(all).filter(|all| all.duties.as_ref().is_none_or(|duties| !duties.is_empty())))
    }

    /// Joins the meters with their duties, and returns the members of each group. Returns `None` if a row is not as expected.
    pub fn members(&self) -> Option<Vec<Members<'_>>> {
        let selected = self.selected();
        let Some(duties) = &self.duties else {
            return selected.values().flatten().map(|&(meters, row)| self.members_of(meters, row, None)).collect();
        };
        let mut all = Vec::new();
        for &(MeterBits { word, bits }, ref duty) in duties {
            for &(meters, row) in selected.get(&word).into_iter().flatten().filter(|(it, _)| it.bits & bits != 0) {
                all.push(self.members_of(MeterBits { word, bits: bits & meters.bits }, row, Some(duty))?);
            }
        }
        Some(all)
    }

    /// Returns the selected meters by their bitmap word, with their row if they have one.
    fn selected(&self) -> BTreeMap<u64, Vec<(MeterBits, Option<&Row>)>> {
        let mut all = BTreeMap::<_, Vec<_>>::new();
        for (meters, row) in &self.meters {
            all.entry(meters.word).or_default().push((*meters, Some(row)));
        }
        let words = self.block * BLOCK / WORD..((self.block + 1) * BLOCK).div_ceil(WORD);
        for word in words.filter(|_| self.has_all_meters) {
            let of_word = all.entry(word).or_default();
            let rest = MeterBits { word, bits: of_word.iter().fold(u64::MAX, |rest, (it, _)| rest & !it.bits) };
            if is_by(&self.by, &["meter"]) {
                of_word.extend(rest.ids().map(|id| (MeterBits::single(id), None)));
            } else if rest.bits != 0 {
                of_word.push((rest, None));
            }
        }
        all
    }

    fn members_of<'a>(&self, meters: MeterBits, row: Option<&'a Row>, duty: Option<&'a Row>) -> Option<Members<'a>> {
        let mut meter_columns = 2..;
        let mut duty_columns = 4..;
        let mut names = Vec::new();
        for group in self.by.iter().filter(|group| is_of_meters(group) || is_of_duties(group)) {
            names.push(match row {
                _ if is_of_duties(group) => text(duty?, duty_columns.next()?)?,
                Some(row) => text(row, meter_columns.next()?)?,
                None if group.name == "meter" => format!("#{}", meters.ids().next()?).into_bytes().into(),
                None => Cow::default(),
            });
        }
        let moment = |column: usize| duty?.get_opt::<u64, _>(column)?.ok();
        Some(Members { meters, names, from: moment(2).unwrap_or(0), until: moment(3) })
    }
}

fn with_meters(session: &Session, table: &str, rows: Vec<Row>) -> Result<Vec<(MeterBits, Row)>, DatabaseError> {
    Ok(session.read_all(table, &rows, MeterBits::of)?.into_iter().zip(rows).collect())
}

fn text(row: &Row, column: usize) -> Option<Cow<'_, [u8]>> {
    let Value::Bytes(text) = row.as_ref(column)? else { return None };
    Some(text.into())
}

async fn read_meters(
    session: &mut Session,
    ids: &str,
    filter: &SlotFilter,
    by: &[Group],
) -> Result<Vec<(MeterBits, Row)>, DatabaseError> {
    let column = |group: &Group| format!(", m.{}", if group.name == "meter" { "name" } else { group.name });
    let names = String::from_iter(by.iter().filter(|group| is_of_meters(group)).map(column));
    let meters = MeterBits::columns("m");
    let (condition, values) = filter.of_meters();
    let sql = format!(
        "SELECT {meters}{names} FROM meter m WHERE m.meter_id {ids} AND {condition} GROUP BY word{names} ORDER BY NULL"
    );
    let rows = session.query(&sql, values).await?;
    with_meters(session, "meter", rows)
}

/// Reads the duties of the meters `ids`, without those that had ended before the queried span. Duties share a row unless they differ in
/// what matters: a beginning only within that span, and an end only if the next duty may be on a line that is not selected.
async fn read_duties(
    session: &mut Session,
    ids: &str,
    filter: &SlotFilter,
    by: &[Group],
) -> Result<Vec<(MeterBits, Row)>, DatabaseError> {
    let names = String::from_iter(by.iter().filter(|it| is_of_duties(it)).map(|it| format!(", {}", it.sql)));
    let (condition, values) = filter.of_lines();
    let needs_end = filter.names_lines();
    let until = if needs_end { millis("v.due_until") } else { "NULL".to_owned() };
    let keys = [
        ("due_until", needs_end),
        ("line_id", filter.names_lines() || is_by(by, &["line"])),
        ("model", is_by(by, &["model"])),
        ("schedule_id", is_by(by, &["schedule"])),
    ];
    let keys = keys.into_iter().filter_map(|(key, matters)| matters.then_some(key));
    let keys = String::from_iter(keys.map(|key| format!(", {key}")));
    let sql = format!(
        "SELECT STRAIGHT_JOIN word, bits, {}, {until}{names} FROM (SELECT {}, IF(due_from > ?, due_from, NULL) AS begins{keys} \
         FROM duty FORCE INDEX (PRIMARY) WHERE meter_id {ids} \
         AND (due_until IS NULL OR due_until > due_from AND due_until > ?) \
         GROUP BY word, begins{keys}) v{} WHERE {condition}",
        millis("v.begins"),
        MeterBits::columns("duty"),
        name_joins([names.as_str(), &condition], "v")
    );
    let from = vec![session.moment(filter.from)?];
    let values = [from.clone(), from, values].concat();
    let rows = session.query(&sql, values).await?;
    with_meters(session, "duty", rows)
}
