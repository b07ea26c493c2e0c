//! Follows each device from meter to meter. It belongs to the first meter that had it, until a person records that it has gone to another:
//! by an exchange, or by assigning that meter to the device's place.

use std::collections::BTreeMap;

use jiff::ToSpan as _;
use message_codes::Message;
use message_codes::coded;
use plant_state::UnixMillis;
use reading_store::PlantZone;
use vee::serial::is_same_device;

use super::index::number;
use super::pasts::{DAY_MS, Mounting, Past, Tenure};

/// Why the rows of a meter are held between two times.
#[derive(Debug, Clone)]
pub(in crate::bills) struct Hold {
    span: (u64, u64),
    pub remark: Message,
}

impl Hold {
    /// Whether it concerns a row from the first of these times until the second.
    pub fn meets(&self, (from, to): (u64, u64)) -> bool {
        self.span.0 < to && from < self.span.1
    }
}

/// One device at one meter.
#[derive(Debug, Clone, Copy)]
struct Stay<'a> {
    meter: &'a Past,
    serial: &'a str,
    /// `None` if the meter is only registered with this number.
    tenure: Option<&'a Tenure>,
    /// The tenures of the meter before and after it.
    before: Option<&'a Tenure>,
    after: Option<&'a Tenure>,
}

fn stays(meter: &Past) -> Vec<Stay<'_>> {
    let mut stays = Vec::new();
    for (nth, tenure) in meter.tenures.iter().enumerate() {
        let before = nth.checked_sub(1).and_then(|before| meter.tenures.get(before));
        let after = meter.tenures.get(nth + 1);
        stays.push(Stay { meter, serial: &tenure.serial, tenure: Some(tenure), before, after });
    }
    let is_unread = |serial: &&str| stays.iter().all(|stay| !is_same_device(stay.serial, serial));
    let unread = meter.registered.as_deref().filter(is_unread);
    stays.extend(unread.map(|serial| Stay { meter, serial, tenure: None, before: None, after: None }));
    stays
}

/// A device that has come to a meter, although it belonged to another.
#[derive(Debug, Clone, Copy)]
struct Move<'a> {
    from: Stay<'a>,
    to: Stay<'a>,
    /// The device's time at its new meter.
    tenure: &'a Tenure,
    zone: &'a PlantZone,
}

/// Returns the holds of each of `meters`, for the moves from `since` on.
pub(super) fn holds(meters: &[Past], since: u64, zone: &PlantZone) -> BTreeMap<u64, Vec<Hold>> {
    let mut by_number = BTreeMap::<String, Vec<Stay<'_>>>::new();
    for stay in meters.iter().flat_map(stays) {
        if let Some(number) = number(stay.serial) {
            by_number.entry(number).or_default().push(stay);
        }
    }
    let mut holds = BTreeMap::<u64, Vec<Hold>>::new();
    for moved in by_number.into_values().flat_map(|stays| moves(stays, zone)) {
        if moved.tenure.first >= since {
            holds.entry(moved.to.meter.id).or_default().extend(moved.holds_of_new_meter());
            holds.entry(moved.from.meter.id).or_default().extend(moved.hold_of_former_meter());
        }
    }
    holds
}

/// Returns the moves between `stays`, which have one number.
fn moves<'a>(mut stays: Vec<Stay<'a>>, zone: &'a PlantZone) -> Vec<Move<'a>> {
    stays.sort_by_key(|stay| stay.tenure.map(|tenure| tenure.first));
    let mut owners = Vec::<Stay<'a>>::new();
    let mut moves = Vec::new();
    for to in stays {
        let from_owner = |from: &Stay<'a>| Some(Move { from: *from, to, tenure: to.tenure?, zone });
        let moved = owners.iter().rev().filter_map(from_owner).find(Move::is_of_one_device);
        let moved = moved.filter(|moved| moved.from.meter.id != to.meter.id);
        if moved.is_none_or(|moved| moved.is_recorded() || moved.is_first_device()) {
            owners.push(to);
        }
        moves.extend(moved);
    }
    moves
}

impl Move<'_> {
    /// Whether the device has really come from the other meter.
    fn is_of_one_device(&self) -> bool {
        let has_come = match self.from.tenure {
            // One device under two names from the start is a doubt of the run.
            Some(former) => !self.is_namesake(former) && (self.to.before.is_some() || former.last <= self.tenure.first),
            // A registration tells of the present only.
            None => self.to.after.is_none(),
        };
        has_come && is_same_device(self.from.serial, self.to.serial)
    }

    /// Whether the `former` meter went on to report the same number with other values, so that there are two devices.
    fn is_namesake(&self, former: &Tenure) -> bool {
        let Tenure { first, last, values, .. } = self.tenure;
        let meanwhile = former.values.iter().find(|(at, _)| (first + DAY_MS..=*last).contains(at));
        meanwhile.is_some_and(|(at, value)| {
            let earlier = values.iter().rfind(|(read, _)| read + DAY_MS <= *at);
            let later = values.iter().find(|(read, _)| *read >= at + DAY_MS);
            earlier.is_some_and(|(_, least)| value < least) || later.is_some_and(|(_, most)| value > most)
        })
    }

    /// Whether the new meter was never read before, so that a person has added it for this device.
    fn is_first_device(&self) -> bool {
        self.to.before.is_none() && self.to.meter.read_before(self.tenure.first).is_none()
    }

    /// Returns the times between which the device came to the new meter.
    fn arrival(&self) -> (u64, u64) {
        let first = self.tenure.first;
        let before = self.to.before.map(|before| before.last).or_else(|| self.to.meter.read_before(first));
        (before.unwrap_or(first), first)
    }

    /// Returns the time of the former meter's last reading that can be of this device.
    fn departure(&self) -> u64 {
        let until = self.from.after.map_or(u64::MAX, |after| after.first).min(self.tenure.first + 1);
        self.from.meter.read_before(until).unwrap_or(self.tenure.first)
    }

    /// Returns where `meter` was on the day before `at`.
    fn mounting_before<'m>(&self, meter: &'m Past, at: u64) -> Option<&'m Mounting> {
        meter.mounting_on(self.zone.day_of(UnixMillis(at)).saturating_sub(1.day()))
    }

    /// Whether the new meter, with this `mounting`, was put where the device had been.
    fn follows_device(&self, mounting: &Mounting) -> bool {
        let former = self.mounting_before(self.from.meter, self.departure());
        let own = self.mounting_before(self.to.meter, self.arrival().0).filter(|_| !self.is_first_device());
        let is_there = former.is_some_and(|former| former.place == mounting.place && former.place.depth() > 0);
        is_there && own != Some(mounting)
    }

    /// The day after the device's first reading at the new meter. An assignment has whole days, and has to hold from then on at the latest.
    fn next_day(&self) -> jiff::civil::Date {
        self.zone.day_of(UnixMillis(self.tenure.first)).saturating_add(1.day())
    }

    fn is_assigned(&self) -> bool {
        self.to.meter.mounting_on(self.next_day()).is_some_and(|mounting| self.follows_device(mounting))
    }

    fn is_exchange(&self) -> bool {
        self.to.meter.has_installed(self.to.serial, self.arrival())
    }

    fn is_recorded(&self) -> bool {
        self.is_exchange() || self.is_assigned()
    }

    /// Returns the holds of the new meter: for as long as it has the device, except on the days on which it is assigned to the device's
    /// place. A meter that was added for the device is held once.
    fn holds_of_new_meter(&self) -> Vec<Hold> {
        let (left, first) = self.arrival();
        let day = self.zone.day_of(UnixMillis(first));
        let remark = coded!(remark::DeviceFromOtherMeter { serial: self.to.serial, day, other: self.from.meter.name });
        let until = self.to.after.map_or(u64::MAX, |after| after.first);
        let spans = if self.is_exchange() || self.is_first_device() && self.is_assigned() {
            Vec::new()
        } else if self.is_first_device() {
            vec![(first, first + 1)]
        } else if self.is_assigned() {
            let later = self.to.meter.mountings.iter().filter(|(days, _)| days.to > self.next_day());
            let elsewhere = later.filter(|(_, mounting)| !self.follows_device(mounting));
            let spans = elsewhere.map(|(days, _)| [days.from, days.to].map(|day| self.zone.bounds(day).0));
            // The day on which the device leaves again is as uncertain as that on which it came.
            let last = self.to.after.map_or(u64::MAX, |_| self.tenure.last.saturating_sub(DAY_MS));
            spans.map(|[from, to]| (from, to.min(last))).filter(|(from, to)| from < to).collect()
        } else {
            vec![(self.to.meter.read_before(first).unwrap_or(left), until)]
        };
        spans.into_iter().map(|span| Hold { span, remark: remark.clone() }).collect()
    }

    /// Returns the hold of the former meter, from its last reading of the device until it reports another. Without a successor nothing says
    /// what it has counted since, so a record at the new meter is not enough.
    fn hold_of_former_meter(&self) -> Option<Hold> {
        let Stay { meter, tenure, after, .. } = self.from;
        let left = self.departure();
        let is_still_read = tenure.is_some_and(|tenure| tenure.last > self.tenure.first + DAY_MS);
        let until = match after {
            Some(after) => after.first,
            None if meter.in_service => u64::MAX,
            None => left + 1,
        };
        let is_explained =
            meter.has_replaced(self.from.serial, (left, until)) || self.is_recorded() && until != u64::MAX;
        let day = self.zone.day_of(UnixMillis(self.tenure.first));
        let remark = coded!(remark::DeviceAtOtherMeter { serial: self.from.serial, other: self.to.meter.name, day });
        (!is_explained && !is_still_read).then_some(Hold { span: (left, until), remark })
    }
}
