//! Which meters a question is about: conditions on the tables `meter` (`m`) and `line` (`l`). They also find meters that were
//! removed.

use mysql_async::Value;
use plant_state::plant::Selector;
use plant_state::registry::PLACES;
use sql::connection::{DatabaseError, Session, only};

/// A field of a meter or its line, or a label of them.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Field {
    Column { table: char, name: &'static str },
    Label(String),
}

/// The value that a field has to have; one that ends with `*` says how the value begins.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct MeterCondition {
    field: Field,
    wanted: String,
}

impl MeterCondition {
    /// `field` is a name of a selector, such as `name`, `line`, `station`, or any label.
    pub fn new(field: &str, wanted: &str) -> Self {
        let column = |table, name| Field::Column { table, name };
        let field = match field {
            "name" => column('m', "name"),
            "line" => column('l', "name"),
            "profile" => column('m', "profile"),
            "dialect" => column('m', "dialect"),
            label => match PLACES.into_iter().find(|place| *place == label) {
                Some(place) => column('m', place),
                None => Field::Label(label.to_owned()),
            },
        };
        Self { field, wanted: wanted.to_owned() }
    }

    pub fn of_meter(id: u64) -> Self {
        Self { field: Field::Column { table: 'm', name: "meter_id" }, wanted: id.to_string() }
    }

    pub fn of_line(id: u64) -> Self {
        Self { field: Field::Column { table: 'l', name: "line_id" }, wanted: id.to_string() }
    }

    pub fn all_of(selector: &Selector) -> Vec<Self> {
        selector.terms().map(|(field, wanted)| Self::new(field, wanted)).collect()
    }

    /// With a place for each of [`Self::values`].
    pub fn sql(&self) -> String {
        let column = match &self.field {
            Field::Column { table, name } => format!("{table}.{name}"),
            Field::Label(_) => "JSON_UNQUOTE(JSON_EXTRACT(m.labels, ?))".to_owned(),
        };
        let comparison = match self.wanted.as_str() {
            // Whoever has it at all: a column is empty where nothing was said.
            "*" => "<> ''",
            wanted if wanted.ends_with('*') => "LIKE ? ESCAPE '|'",
            _ => "= ?",
        };
        format!("({column} {comparison})")
    }

    pub fn values(&self) -> Vec<Value> {
        let path = match &self.field {
            Field::Column { .. } => None,
            Field::Label(name) => Some(format!("$.\"{}\"", name.replace('\\', "\\\\").replace('"', "\\\""))),
        };
        let wanted = match self.wanted.strip_suffix('*') {
            Some("") => None,
            Some(start) => Some(format!("{}%", start.replace('|', "||").replace('%', "|%").replace('_', "|_"))),
            None => Some(self.wanted.clone()),
        };
        path.into_iter().chain(wanted).map(Value::from).collect()
    }

    /// MariaDB keeps JSON as text. Searching it for the start of the value, which needs no escaping, saves parsing most rows.
    fn prefilter(&self) -> String {
        let start = String::from_iter(self.wanted.chars().take_while(|it| it.is_alphanumeric()));
        match self.field {
            Field::Label(_) if !start.is_empty() => format!(" /*M! AND CAST(m.labels AS BINARY) LIKE '%\"{start}%' */"),
            _ => String::new(),
        }
    }

    /// That all of them hold, with the values for its places.
    pub fn together(conditions: &[Self]) -> (String, Vec<Value>) {
        let sql: String = conditions.iter().map(|it| format!("{} AND {}", it.prefilter(), it.sql())).collect();
        (format!("TRUE{sql}"), conditions.iter().flat_map(Self::values).collect())
    }

    pub fn is_about(&self, column: &str) -> bool {
        matches!(self.field, Field::Column { table: 'm', name } if name == column)
    }

    pub fn is_about_lines(&self) -> bool {
        matches!(self.field, Field::Column { table: 'l', .. })
    }
}

/// The meters for which all conditions hold, also removed ones.
pub async fn meters_selected(session: &mut Session, conditions: &[MeterCondition]) -> Result<Vec<u64>, DatabaseError> {
    let sql = conditions.iter().map(MeterCondition::sql).collect::<Vec<_>>().join(" AND ");
    let values: Vec<_> = conditions.iter().flat_map(MeterCondition::values).collect();
    let sql = format!("SELECT m.meter_id FROM meter m LEFT JOIN line l ON l.line_id = m.line_id WHERE {sql}");
    session.select(&sql, values, only).await
}

/// Those of `meters` for which all conditions hold.
pub async fn selected_among(
    session: &mut Session,
    meters: &[u64],
    conditions: &[MeterCondition],
) -> Result<Vec<u64>, DatabaseError> {
    let (sql, values) = MeterCondition::together(conditions);
    let meters = crate::meter_sets::list(meters);
    let sql = format!(
        "SELECT m.meter_id FROM meter m LEFT JOIN line l ON l.line_id = m.line_id WHERE m.meter_id IN ({meters}) AND {sql}"
    );
    session.select(&sql, values, only).await
}

/// Whether there is a meter or line for which the condition holds, or was one.
pub async fn is_known(session: &mut Session, condition: &MeterCondition) -> Result<bool, DatabaseError> {
    let table = if condition.is_about_lines() { "line l" } else { "meter m" };
    let sql = format!("SELECT 1 FROM {table} WHERE {} LIMIT 1", condition.sql());
    Ok(!session.query(&sql, condition.values()).await?.is_empty())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_star_asks_for_the_beginning_and_nothing_else_is_a_pattern() {
        let condition = MeterCondition::new("building", "1%_|2*");
        assert_eq!(condition.sql(), "(m.building LIKE ? ESCAPE '|')");
        assert_eq!(condition.values(), [Value::from("1|%|_||2%")]);
        assert_eq!(MeterCondition::new("line", "50%").values(), [Value::from("50%")]);
        let any = MeterCondition::new("household", "*");
        assert_eq!((any.sql().as_str(), any.values()), ("(m.household <> '')", vec![]));
    }

    #[test]
    fn a_label_without_a_column_is_looked_up_by_its_quoted_name() {
        let condition = MeterCondition::new("floor \"x\"", "3");
        assert_eq!(condition.sql(), "(JSON_UNQUOTE(JSON_EXTRACT(m.labels, ?)) = ?)");
        assert_eq!(condition.values(), [Value::from("$.\"floor \\\"x\\\"\""), Value::from("3")]);
    }
}
