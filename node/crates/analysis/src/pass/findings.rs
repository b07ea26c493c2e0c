//! Lets the rules judge the meters of a community, and opens and closes their findings.

use std::collections::{BTreeMap, BTreeSet};
use std::ops::Range;

use billing::{Days, Household, Place};
use heat::{DaySummary, Finding, Period, WINDOW_DAYS};
use heat_store::{Member, Places, Requests, StoredFinding};
use jiff::ToSpan as _;
use jiff::civil::Date;
use metering_model::meter::MeterId;
use reading_store::heat_requests::Request;
use reading_store::{DatabaseError, MeterPlace};

use super::Analysis;
use crate::labels;

/// A larger community is judged in parts of whole buildings.
const METERS_AT_ONCE: usize = 2_000;

/// The spans in which the heating is suspended, by home.
type Suspensions = BTreeMap<Place, Vec<Range<Date>>>;

/// What the rules are told of a meter.
struct Judged {
    meter: MeterPlace,
    place: Place,
    days: Vec<Option<DaySummary>>,
    open: Vec<Finding>,
}

/// Neighbouring buildings stay together. Meters without a building may be parted anywhere.
fn parts(mut meters: Vec<Member>) -> Vec<Vec<u64>> {
    meters.sort_by_cached_key(|member| (member.place.sort_key(), member.meter));
    let building = |member: &Member| member.place.label("building").map(str::to_owned);
    let mut parts = Vec::<Vec<u64>>::new();
    for building in meters.chunk_by(|one, next| building(one).is_some() && building(one) == building(next)) {
        let ids = building.iter().map(|member| member.meter);
        match parts.last_mut().filter(|part| part.len() < METERS_AT_ONCE) {
            Some(part) => part.extend(ids),
            None => parts.push(ids.collect()),
        }
    }
    parts
}

impl Analysis<'_> {
    pub(super) async fn judge_communities(&mut self, requests: &Requests) -> Result<Vec<Request>, DatabaseError> {
        let to = self.days.requested.to;
        let window = Days { from: to.saturating_sub((WINDOW_DAYS as i64).days()), to };
        let outdoor: BTreeMap<_, _> = self.store.outdoor_days().await?.into_iter().collect();
        let outdoor: Vec<_> = window.each().map(|day| outdoor.get(&day).copied()).collect();
        let suspensions = self.suspensions().await?;
        let ids = Vec::from_iter(requests.subjects.keys().copied());
        for community in self.store.heat_places(Places::WithIds(&ids)).await? {
            for meters in parts(self.store.meters_of_community(&community).await?) {
                self.judge(requests, &meters, window, &outdoor, &suspensions).await?;
            }
        }
        Ok(Vec::new())
    }

    async fn suspensions(&mut self) -> Result<Suspensions, DatabaseError> {
        let spans = |household: Household| household.suspensions().into_iter().map(|days| days.from..days.to).collect();
        let households = billing_store::classified_households(&mut self.store.session).await?;
        Ok(households.into_iter().map(|(place, household)| (place, spans(household))).collect())
    }

    async fn judge(
        &mut self,
        requests: &Requests,
        ids: &[u64],
        window: Days,
        outdoor: &[Option<i32>],
        suspensions: &Suspensions,
    ) -> Result<(), DatabaseError> {
        let open = self.store.holding_findings_of(ids).await?;
        let judged = self.load_judged(ids, window, &open).await?;
        let with_rooms = judged.iter().filter(|it| it.days.iter().flatten().any(|day| day.room.is_some()));
        let households = self.store.households_at(&Vec::from_iter(with_rooms.map(|it| it.place.key()))).await?;
        let last_day = self.last_day();
        let has_account = |it: &Judged| {
            let household = households.get(&it.place).filter(|household| household.has_had_account())?;
            Some(!household.on(last_day)?.account.is_empty())
        };
        let mut ended = self.store.ended_findings_of(ids, window.from).await?;
        ended.retain(|it| it.finding.kind.upsets_past());
        let meters = judged.iter().map(|it| heat::Meter {
            faulty_until: ended.iter().filter(|ended| ended.meter == it.meter.id).map(|ended| ended.last_day).max(),
            is_vacant: has_account(it) == Some(false),
            has_account: has_account(it) == Some(true),
            suspensions: suspensions.get(&it.place).map_or(&[], Vec::as_slice),
            place: it.place.borrowed(),
            days: &it.days,
            calibration_due: labels::calibration_due(&it.meter.labels),
            target_cooling: labels::target_cooling(&it.meter.labels),
            open: &it.open,
        });
        let found = heat::findings(&Period { last: last_day, outdoor }, &meters.collect::<Vec<_>>());
        let mut open: BTreeMap<_, _> = open.iter().map(|it| ((it.meter, it.finding.kind), it.id)).collect();
        let mut holding = Vec::new();
        for (meter, findings) in judged.iter().map(|it| it.meter.id).zip(found) {
            holding.extend(findings.into_iter().map(|finding| {
                let id = open.remove(&(meter, finding.kind)).unwrap_or(0);
                StoredFinding { id, meter, finding, last_day, opened_at: self.now.0, closed_at: None }
            }));
        }
        if self.store.begin_results(requests).await? {
            self.store.close_findings(&BTreeSet::from_iter(open.into_values()), self.now.0).await?;
            self.store.set_open_findings(&holding).await?;
            self.store.commit().await?;
        }
        Ok(())
    }

    /// Without the meters that are removed or switched off: nobody has to visit them.
    async fn load_judged(
        &mut self,
        ids: &[u64],
        window: Days,
        open: &[StoredFinding],
    ) -> Result<Vec<Judged>, DatabaseError> {
        let mut judged = BTreeMap::new();
        for meter in self.store.meters(ids).await? {
            let registry = &self.state.registry;
            // A meter that was imported during this pass is not in its state yet.
            if registry.meter(MeterId(meter.id)).map_or(meter.id > registry.next_meter, |meter| meter.enabled) {
                let place = Place::of(&meter.labels);
                let days = vec![None; WINDOW_DAYS];
                judged.insert(meter.id, Judged { meter, place, days, open: Vec::new() });
            }
        }
        for day in self.store.heat_days(ids, window).await? {
            if let Some(slot) = judged.get_mut(&day.meter).and_then(|it| it.days.get_mut(day.day)) {
                *slot = Some(day.summary);
            }
        }
        for stored in open {
            judged.entry(stored.meter).and_modify(|it| it.open.push(stored.finding.clone()));
        }
        Ok(judged.into_values().collect())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_large_community_is_parted_between_its_buildings() {
        let sizes = |building: fn(u64) -> String| {
            let place =
                |meter| metering_model::place::PlacePath(["", "", "Elm", &building(meter), "", ""].map(str::to_owned));
            let meters = (0..4_500).map(|meter| Member { meter, place: place(meter) }).collect();
            parts(meters).iter().map(Vec::len).collect::<Vec<_>>()
        };
        assert_eq!(sizes(|meter| (meter % 15).to_string()), [2_100, 2_100, 300]);
        assert_eq!(sizes(|_| String::new()), [2_000, 2_000, 500]);
    }
}
