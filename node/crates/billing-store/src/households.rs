//! The table `household_entry`.

use billing::{CLASS, Classes, DWELLING, Facts, HouseholdEntry, Households, Place, PlaceKey};
use mysql_async::Row;
use sql::connection::{DatabaseError, OnDuplicate, Session, Table, cell, day_value, only, optional_day};
use sql::row;

use crate::cells::key_list;
use crate::store::{Author, BillingStore};
use reading_store::MeterCondition;
use reading_store::heat_requests::Request;

const ENTRIES: Table = Table { name: "household_entry", on_duplicate: OnDuplicate::Keep };
/// Entries that are made into values at once.
const ENTRY_ROWS: usize = 5_000;

/// Of an entry `m`: it is no cancellation, and none has taken it back.
pub(super) const IN_EFFECT: &str = "NOT m.cancels AND m.entry_id NOT IN (SELECT e.entry_id FROM household_entry c \
    STRAIGHT_JOIN household_entry e ON e.place_key = c.place_key AND e.from_day <=> c.from_day AND e.entry_id < c.entry_id WHERE c.cancels = TRUE)";

/// From this column on.
pub fn place(row: &Row) -> Option<Place> {
    let mut place = Place::default();
    for (name, level) in plant_state::registry::PLACES.iter().zip(&mut place.0) {
        *level = cell(row, name)?;
    }
    Some(place)
}

/// The SQL for [`Place::path`].
pub(super) fn path() -> String {
    let levels = plant_state::registry::PLACES.map(|level| format!("NULLIF({level}, '')"));
    format!("CONCAT_WS(' / ', {})", levels.join(", "))
}

fn entry(row: &Row) -> Option<HouseholdEntry> {
    let facts = cell::<Option<Vec<u8>>>(row, "facts").flatten();
    Some(HouseholdEntry {
        facts: facts.map_or(Ok(Facts::new()), |facts| serde_json::from_slice(&facts)).ok()?,
        place: place(row)?,
        from: optional_day(row, "from_day")?,
        account: cell(row, "account")?,
        name: cell(row, "name")?,
        area: crate::cells::decimal_cell(row, "area_m2")?.map(|area| area.normalize()),
        cancels: cell(row, "cancels")?,
    })
}

/// Returns the households that have had another class than dwelling. They have only their entries with a class.
pub async fn classified_households(session: &mut Session) -> Result<Households, DatabaseError> {
    let has_class = |entry: &str| format!("{entry}.facts LIKE '%\"{CLASS}\":%'");
    let sql = format!(
        "SELECT e.* FROM (SELECT DISTINCT place_key FROM household_entry c WHERE {} AND c.facts NOT LIKE '%\"{CLASS}\":\"{DWELLING}\"%') p \
         STRAIGHT_JOIN household_entry e FORCE INDEX (by_place) ON e.place_key = p.place_key WHERE e.cancels OR {} ORDER BY e.entry_id",
        has_class("c"),
        has_class("e")
    );
    Ok(billing::households(session.select(&sql, Vec::new(), entry).await?))
}

/// Returns a number that changes with every entry of a household, and with every rename.
pub async fn households_version(session: &mut Session) -> Result<u64, DatabaseError> {
    let sql = "SELECT COALESCE(MAX(entry_id), 0) + (SELECT COALESCE(MAX(last_change), 0) FROM billing_journal) FROM household_entry";
    Ok(session.select(sql, Vec::new(), only).await?.pop().unwrap_or(0))
}

impl BillingStore {
    pub async fn add_household_entries(
        &mut self,
        entries: &[HouseholdEntry],
        author: &Author,
    ) -> Result<(), DatabaseError> {
        // The first floor area that is known also holds for the time before.
        let with_area = entries.iter().filter(|entry| entry.area.is_some() || entry.cancels);
        let of_areas = with_area.map(|entry| Request::sums(&entry.place, None));
        // Findings depend on whether the heating is suspended.
        let with_class = entries.iter().filter(|entry| entry.facts.contains_key(CLASS) || entry.cancels);
        let of_classes = with_class.map(|entry| Request::findings(&entry.place));
        self.request_analysis(of_areas.chain(of_classes).collect()).await?;
        for entries in entries.chunks(ENTRY_ROWS) {
            let now = self.keep_new(ENTRIES.name, "entered_at").await?;
            let row = |entry: &HouseholdEntry| {
                let HouseholdEntry { place, from, account, name, area, facts, cancels } = entry;
                let [region, station, community, building, unit, household] = &place.0;
                row! {
                    place_key: place.key(), building_key: place.building_key(), sort_key: place.sort_key(),
                    region, station, community, building, unit, household,
                    from_day: from.map(day_value), account, name, area_m2: area.map(|area| area.to_string()), cancels,
                    author: &author.name, reason: &author.reason, entered_at: &now,
                    facts: serde_json::to_string(facts).ok().filter(|_| !facts.is_empty()),
                }
            };
            ENTRIES.insert(&mut self.session, entries.iter().map(row).collect()).await?;
        }
        Ok(())
    }

    pub async fn households_at(&mut self, places: &[PlaceKey]) -> Result<Households, DatabaseError> {
        self.households("by_place", "place_key", places).await
    }

    pub async fn households_in(&mut self, buildings: &[PlaceKey]) -> Result<Households, DatabaseError> {
        self.households("by_building", "building_key", buildings).await
    }

    async fn households(&mut self, index: &str, column: &str, keys: &[PlaceKey]) -> Result<Households, DatabaseError> {
        self.household_entries(index, column, keys).await.map(billing::households)
    }

    /// Returns the entries that have one of `keys` in the indexed `column`, in the order in which they were made.
    pub(super) async fn household_entries(
        &mut self,
        index: &str,
        column: &str,
        keys: &[PlaceKey],
    ) -> Result<Vec<HouseholdEntry>, DatabaseError> {
        // The table has no `facts` before its migration.
        let sql = format!(
            "SELECT * FROM household_entry FORCE INDEX ({index}) WHERE {column} IN ({}) ORDER BY entry_id",
            key_list(keys)
        );
        self.select_if_there(&sql, Vec::new(), entry).await
    }

    pub async fn classes(&mut self) -> Result<Classes, DatabaseError> {
        Ok(Classes::of(&classified_households(&mut self.session).await?))
    }

    /// The newest issued run that has a statement for an account at `place`.
    pub async fn run_that_billed(&mut self, place: &Place) -> Result<Option<u64>, DatabaseError> {
        let sql = "SELECT STRAIGHT_JOIN r.run_id FROM billing_run r JOIN billing_statement s FORCE INDEX (by_building) \
                   ON s.run_id = r.run_id AND s.building_key = ? WHERE r.state = 'issued' AND s.place = ? AND s.account <> '' \
                   ORDER BY r.run_id DESC LIMIT 1";
        Ok(self.select(sql, vec![place.building_key().into(), place.path().into()], only).await?.pop())
    }

    /// The buildings with an entry that has not been taken back.
    pub async fn entered_buildings(&mut self) -> Result<Vec<PlaceKey>, DatabaseError> {
        let sql = format!("SELECT DISTINCT building_key FROM household_entry m WHERE {IN_EFFECT}");
        self.select(&sql, Vec::new(), only).await
    }

    /// The buildings with a household for which all conditions hold, each with bytes that sort it.
    pub async fn household_buildings(
        &mut self,
        conditions: &[MeterCondition],
    ) -> Result<Vec<(Vec<u8>, PlaceKey)>, DatabaseError> {
        let (condition, values) = MeterCondition::together(conditions);
        let sql = format!(
            "SELECT MIN(sort_key) AS first_key, building_key FROM household_entry m WHERE {condition} GROUP BY building_key"
        );
        self.select(&sql, values, |row| Some((cell(row, "first_key")?, cell(row, "building_key")?))).await
    }
}
