//! Calculates what every account used in a month, some buildings at a time. The rows are those of a run, and are not kept.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use billing::{Households, Issued, Mailing, MonthlyUse, PlaceKey, Row, Run, Tallies, Terms};
use billing_store::{BillingStore, MailingRow};
use message_codes::coded;
use reading_store::DatabaseError;

use super::{Calculator, PAGE_METERS};
use crate::error::RunError;

impl Calculator {
    /// Calculates and stores the uses of its period, which is a month, for all meters. It commits; `report` gets how many of how many
    /// meters are done.
    pub async fn store_month<F: Future<Output = ()>>(
        &self,
        store: &mut BillingStore,
        mut report: impl FnMut(usize, usize) -> F,
    ) -> Result<(), RunError> {
        let mailing = Mailing::Month(self.period.from);
        let row = store.lock_mailing(mailing).await?;
        let version = row.version + 1;
        store.update_mailing(mailing, MailingRow { version, ..row }).await?;
        store.commit().await?;
        let (buildings, mut tallies) = (self.meters_by_building(store).await?, Tallies::default());
        let runs = store.runs().await?;
        let (total, mut done) = (buildings.values().map(BTreeSet::len).sum(), 0);
        let mut buildings = buildings.into_iter().peekable();
        while buildings.peek().is_some() {
            let (mut keys, mut meters) = (Vec::new(), BTreeSet::new());
            while let Some((key, own)) = buildings.next_if(|_| meters.len() < PAGE_METERS) {
                done += own.len();
                keys.push(key);
                meters.extend(own);
            }
            let uses = self.monthly_uses(store, &keys, &Vec::from_iter(meters), Some(&runs)).await?;
            uses.iter().for_each(|used| tallies.add(used));
            go_on(store, mailing, version).await?;
            store.add_monthly_uses(&uses, version).await?;
            store.commit().await?;
            report(done, total).await;
        }
        let row = go_on(store, mailing, version).await?;
        store.finish_month(self.period.from, version, &tallies.averages()).await?;
        store.update_mailing(mailing, MailingRow { is_calculated: true, ..row }).await?;
        Ok(store.commit().await?)
    }

    /// Returns the meters of each building. A meter that has moved is in several.
    async fn meters_by_building(
        &self,
        store: &mut BillingStore,
    ) -> Result<BTreeMap<PlaceKey, BTreeSet<u64>>, DatabaseError> {
        let mut buildings = BTreeMap::<PlaceKey, BTreeSet<u64>>::new();
        for page in self.meter_ids(store).await?.chunks(PAGE_METERS) {
            for meter in self.meters(store, page).await? {
                for (_, place) in meter.places().filter(|(_, place)| place.has_building() || place.is_home()) {
                    buildings.entry(place.building_key()).or_default().insert(meter.place.id);
                }
            }
        }
        Ok(buildings)
    }

    /// Calculates the uses of `buildings` from their `meters`. With all `runs`, those without a main meter have their heat calculated.
    pub(super) async fn monthly_uses(
        &self,
        store: &mut BillingStore,
        buildings: &[PlaceKey],
        meters: &[u64],
        runs: Option<&[Run]>,
    ) -> Result<Vec<MonthlyUse>, DatabaseError> {
        let mut by_building: BTreeMap<PlaceKey, (Vec<Row>, Households)> =
            buildings.iter().map(|key| (*key, Default::default())).collect();
        for page in meters.chunks(PAGE_METERS) {
            let bills = self.bills_where(store, page, |meter, counter| self.is_billed(meter, counter)).await?;
            let bills = bills.into_iter().flat_map(|(_, bills)| bills);
            for (row, _) in bills.flat_map(|bill| bill.rows) {
                if let Some((rows, _)) = by_building.get_mut(&row.place().building_key()) {
                    rows.push(row);
                }
            }
        }
        for (place, household) in store.households_in(buildings).await? {
            by_building.entry(place.building_key()).or_default().1.insert(place, household);
        }
        let lacks_main =
            |rows: &[Row]| rows.iter().any(|row| row.takes_share) && billing::main_rows(rows).next().is_none();
        let unmetered = by_building.iter().filter(|(_, (rows, _))| lacks_main(rows)).map(|(key, _)| *key);
        let last_years = last_years(store, runs.unwrap_or_default(), &Vec::from_iter(unmetered)).await?;
        let mut uses = Vec::new();
        for (key, (rows, households)) in &by_building {
            let last_year = runs.map(|_| last_years.get(key).map_or(&[][..], Vec::as_slice));
            let terms = Terms { last_year, ..Terms::new(self.period, &self.tariffs, true) };
            uses.extend(billing::monthly_uses(terms, rows, households));
        }
        Ok(uses)
    }
}

/// Loads the statements of the last issued year of each of `buildings`.
async fn last_years(
    store: &mut BillingStore,
    runs: &[Run],
    buildings: &[PlaceKey],
) -> Result<BTreeMap<PlaceKey, Vec<Issued>>, DatabaseError> {
    let mut runs = Vec::from_iter(runs.iter().filter(|run| run.is_in_force() && !buildings.is_empty()));
    runs.sort_by_key(|run| Reverse(run.period.to));
    let mut all = BTreeMap::<PlaceKey, Vec<Issued>>::new();
    for run in runs {
        let is_of_last_year = |building: &PlaceKey| {
            let newest = all.get(building).and_then(|issued| issued.first());
            newest.is_none_or(|newest| newest.period.a_year_earlier().to < run.period.to)
        };
        let wanted = Vec::from_iter(buildings.iter().copied().filter(is_of_last_year));
        if wanted.is_empty() {
            break;
        }
        for statement in store.statements_of_buildings(run.id, &wanted).await? {
            let building = statement.place.building_key();
            all.entry(building).or_default().push(Issued { run: run.id, period: run.period, statement });
        }
    }
    Ok(all)
}

/// Begins a transaction, unless somebody else has begun to calculate the month.
async fn go_on(store: &mut BillingStore, month: Mailing, version: u64) -> Result<MailingRow, RunError> {
    let row = store.lock_mailing(month).await?;
    if row.version == version { Ok(row) } else { Err(RunError::Refused(coded!(error::MonthChanged { month }))) }
}
