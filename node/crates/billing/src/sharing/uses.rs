//! What each stay used of heating or of hot water: what its devices counted, or the building's mean for those that failed.

use std::collections::{BTreeMap, BTreeSet};

use jiff::civil::Date;
use message_codes::Message;
use message_codes::coded;
use metering_model::labels::RATING_FACTOR;
use rust_decimal::Decimal;
use vee::Status;

use super::stays::{Stay, homes};
use crate::days::{Days, day_of};
use crate::devices::{Device, rating_factor};
use crate::reconciliation::names;
use crate::row::Row;
use crate::rules::{HEATING_DEVICES, Rules};
use crate::slice::{Slice, Terms};
use crate::tariffs::Tariff;
use crate::units::{Counter, Unit, rounded};

/// The multiple of the others' median use per m2 that a home may have, unless a person has looked at it.
const SPREAD_MAX: i64 = 6;
const OTHERS_MIN: usize = 2;
/// The decimals of the figures in a remark, from which a resident recalculates a weight.
const REMARK_DECIMALS: u32 = 6;

/// The devices that measure one part of the costs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Meters(pub Counter);

impl Meters {
    pub const HOT_WATER: Self = Self(Counter::Volume);

    /// The kind that the rules name, or else the only one that the homes have.
    pub fn of_heating(stays: &[Stay<'_>], rules: &Rules) -> Result<Self, Message> {
        let is_there = |(_, counter): &(&str, Counter)| stays.iter().any(|it| Self(*counter).rows(it).next().is_some());
        let kinds: Vec<_> = HEATING_DEVICES.into_iter().filter(is_there).collect();
        if rules.heating_by.is_none() && kinds.len() > 1 {
            let kinds = Vec::from_iter(kinds.iter().map(|(name, _)| *name)).join(", ");
            return Err(coded!(remark::DevicesMixed { kinds }));
        }
        Ok(Self(rules.heating_by.or(kinds.first().map(|(_, counter)| *counter)).unwrap_or_default()))
    }

    /// Returns the unit of a weight.
    pub const fn unit(self) -> &'static str {
        if matches!(self.0, Counter::OpenTime) { "m2h" } else { Unit::KWH.showing(self.0).name() }
    }

    /// Returns their rows in `stay`, without those of devices that were out of service all the time.
    fn rows<'a>(self, stay: &Stay<'a>) -> impl Iterator<Item = &'a Row> {
        let is_water = |row: &Row| Device::of(&row.labels) == Some(Device::HotWater);
        let rows = stay.rows.iter().copied().filter(|row| row.used.is_some() || row.status != Status::Measured);
        rows.filter(move |row| row.counter == self.0 && is_water(row) == (self == Self::HOT_WATER))
    }

    fn weight(self, stay: &Stay<'_>, row: &Row) -> Result<Decimal, Message> {
        let amount = Unit::KWH.showing(self.0).amount(row.used.unwrap_or(0));
        let text = || row.labels.get(RATING_FACTOR).cloned().unwrap_or_default();
        Ok(match self.0 {
            Counter::AllocatorUnits => {
                let wrong = || coded!(remark::RatingFactorWrong { meter: row.meter, text: text() });
                amount * rating_factor(&row.labels).ok_or_else(wrong)?
            }
            Counter::OpenTime => amount * stay.area,
            _ => amount,
        })
    }
}

/// Refuses devices for hot water that no rule shares: it would be paid as heating.
pub(super) fn refuse_hot_water(slices: &[Slice<'_>], tariff: &Tariff) -> Result<(), Message> {
    let rows = slices.iter().flat_map(|slice| &slice.rows).copied();
    let meters = names(rows.filter(|row| Device::of(&row.labels) == Some(Device::HotWater)));
    if meters.is_empty() { Ok(()) } else { Err(coded!(remark::HotWaterUnshared { meters, tariff: tariff.name() })) }
}

/// Returns those of `stays` that have an area for hot water. The others must not have used any.
pub(super) fn supplied_with_hot_water(stays: Vec<Stay<'_>>) -> Result<Vec<Stay<'_>>, Message> {
    let (others, supplied): (Vec<_>, Vec<_>) = stays.into_iter().partition(|stay| stay.area.is_zero());
    for stay in &others {
        let meters = names(Meters::HOT_WATER.rows(stay).filter(|row| row.used.is_some_and(|used| used > 0)));
        if !meters.is_empty() {
            return Err(coded!(remark::HotWaterWithoutArea { home: stay.place.path(), meters }));
        }
    }
    if supplied.is_empty() && !others.is_empty() { Err(coded!(remark::NothingToShareBy)) } else { Ok(supplied) }
}

/// The use of one stay.
#[derive(Debug, Clone, Default)]
pub(super) struct Use {
    pub weight: Decimal,
    /// The shares of its devices, from 0 to 1, that were estimated, and that have no amount.
    pub estimated: Decimal,
    failed: Decimal,
    /// What devices counted for it and for other stays together, and its part of that.
    divided: Option<[Decimal; 2]>,
    /// Why the weight is not what its devices counted in its days.
    pub remarks: Vec<Message>,
}

#[derive(Debug)]
pub(super) struct Uses {
    pub meters: Meters,
    /// The use of each stay; none if the part does not go by use at all.
    pub of_stays: Vec<Use>,
    /// Whether all that failed has an estimate.
    pub is_complete: bool,
}

/// Calculates the uses of one part in one building.
#[derive(Debug, Clone, Copy)]
struct UseCalculator<'a> {
    period: Days,
    meters: Meters,
    rules: &'a Rules,
}

impl Uses {
    pub fn of(terms: Terms<'_>, stays: &[Stay<'_>], meters: Meters, rules: &Rules) -> Result<Self, Message> {
        let percent = if meters == Meters::HOT_WATER {
            rules.hot_water.map(|it| it.use_percent)
        } else {
            rules.heating_use_percent
        };
        if percent.is_some_and(|percent| percent.is_zero()) && stays.iter().any(|it| meters.rows(it).next().is_none()) {
            return Ok(Self { meters, of_stays: Vec::new(), is_complete: false });
        }
        let calculator = UseCalculator { period: terms.period, meters, rules };
        let mut by_home =
            homes(stays).map(|home| Ok((home, calculator.home(home)?))).collect::<Result<Vec<_>, Message>>()?;
        let measured = by_home.iter().filter(|(_, uses)| uses.iter().all(|it| it.estimated.is_zero()));
        let measured: Vec<_> = measured
            .map(|(home, uses)| {
                (*home, uses.iter().map(|it| it.weight).sum(), home.iter().map(|it| calculator.size(it)).sum())
            })
            .collect();
        if !terms.is_information {
            calculator.check_spread(&measured)?;
        }
        let [weights, sizes] = measured.iter().fold([Decimal::ZERO; 2], |[all, sizes], it| [all + it.1, sizes + it.2]);
        let mut is_complete = true;
        for (stay, used) in by_home.iter_mut().flat_map(|(home, uses)| home.iter().zip(uses)) {
            if let Some([all, own]) = used.divided {
                let [quantity, factor] = [all, own.checked_div(all).unwrap_or_default()].map(remarked_figure);
                used.remarks.push(coded!(remark::ChangeUnread { quantity, factor }));
            }
            if !used.failed.is_zero() {
                let mean = (weights * calculator.size(stay) * used.failed).checked_div(sizes);
                (used.weight, is_complete) = (used.weight + mean.unwrap_or_default(), is_complete && mean.is_some());
                let per_m2 = (weights * duration(meters, rules, stay.days)).checked_div(sizes);
                let [quantity, factor] = [per_m2.unwrap_or_default(), stay.area * used.failed].map(remarked_figure);
                used.remarks.push(coded!(remark::ByBuildingMean { quantity, factor }));
            }
        }
        Ok(Self { meters, of_stays: by_home.into_iter().flat_map(|(_, uses)| uses).collect(), is_complete })
    }

    /// Returns the use of the whole building, if it is known.
    pub fn measured_sum(&self) -> Option<Decimal> {
        self.is_complete.then(|| self.of_stays.iter().map(|it| it.weight).sum())
    }
}

/// How much of a part these days stand for.
pub(super) fn duration(meters: Meters, rules: &Rules, days: Days) -> Decimal {
    if meters == Meters::HOT_WATER { days.count().into() } else { rules.season(days) }
}

fn remarked_figure(figure: Decimal) -> Decimal {
    rounded(figure, REMARK_DECIMALS).normalize()
}

impl UseCalculator<'_> {
    fn size(&self, stay: &Stay<'_>) -> Decimal {
        stay.area * duration(self.meters, self.rules, stay.days)
    }

    fn is_long(&self, from: Date, to: Date) -> bool {
        Days { from, to }.count() > self.rules.reading_days
    }

    /// Whether the value of `day` lies between two readings that are both too far from it.
    fn lacks_reading(&self, row: &Row, day: Date) -> bool {
        row.interpolated_spans().any(|gap| self.is_long(gap.from, day) && self.is_long(day, gap.to))
    }

    fn ends_early(&self, row: &Row) -> bool {
        row.is_last_read() && row.end.is_some() && self.is_long(day_of(row.end_at), row.days.to)
    }

    fn begins_late(&self, row: &Row) -> bool {
        row.first_read_on().is_some_and(|day| self.is_long(row.days.from, day))
    }

    fn is_estimated(&self, row: &Row) -> bool {
        let is_silent = row.last_read_on().is_some_and(|day| self.is_long(day, row.days.to));
        let counted = row.end.zip(row.begin).map(|(end, begin)| end - begin);
        row.used.is_none()
            || is_silent && !self.ends_early(row)
            || row.unmeasured_spans().any(|gap| self.is_long(gap.from, gap.to))
            || [self.period.from, self.period.to].into_iter().any(|day| self.lacks_reading(row, day))
            || row.is_settled() && row.used != counted
    }

    /// Checks that a device that counted only a part of the time has to have taken over from another, or handed over to one.
    fn check_whole_time(&self, home: &[Stay<'_>]) -> Result<(), Message> {
        let rows: Vec<&Row> = home.iter().flat_map(|stay| self.meters.rows(stay)).collect();
        let hands_over = |old: &Row, new: &Row| {
            let (end, begin) = (day_of(old.end_at), day_of(new.begin_at));
            old.is_last_read() && new.is_first_read() && !self.is_long(end.min(begin), end.max(begin))
        };
        let is_partial = |row: &&&Row| {
            self.begins_late(row) && !rows.iter().any(|old| hands_over(old, row))
                || self.ends_early(row) && !rows.iter().any(|new| hands_over(row, new))
        };
        let mut unsettled = rows.iter().filter(|row| row.used.is_some() && !row.is_settled());
        unsettled.find(is_partial).map_or(Ok(()), |row| {
            Err(coded!(remark::DevicePartial { meter: row.meter, from: day_of(row.begin_at), to: day_of(row.end_at) }))
        })
    }

    /// Returns the use of each stay of a home.
    fn home(&self, home: &[Stay<'_>]) -> Result<Vec<Use>, Message> {
        self.check_whole_time(home)?;
        let (mut uses, mut by_device) = (Vec::new(), BTreeMap::<u64, Vec<(usize, Decimal)>>::new());
        for (nth, stay) in home.iter().enumerate() {
            let devices = |is_counted: &dyn Fn(&Row) -> bool| {
                BTreeSet::from_iter(self.meters.rows(stay).filter(|row| is_counted(row)).map(|row| row.meter_id)).len()
            };
            let share = |count: usize| Decimal::from(count).checked_div(devices(&|_| true).into());
            let Some((estimated, failed)) =
                share(devices(&|row| self.is_estimated(row))).zip(share(devices(&|row| row.used.is_none())))
            else {
                let (home, from, to) = (stay.place.path(), stay.days.from, stay.days.to);
                return Err(if self.meters == Meters::HOT_WATER {
                    coded!(remark::HomeWaterMeterMissing { home, from, to })
                } else {
                    coded!(remark::HomeDeviceMissing { home, from, to })
                });
            };
            uses.push(Use { estimated, failed, ..Use::default() });
            for row in self.meters.rows(stay) {
                let (weight, weights) = (self.meters.weight(stay, row)?, by_device.entry(row.meter_id).or_default());
                let before = weights.pop_if(|(last, _)| *last == nth).map_or(Decimal::ZERO, |(_, weight)| weight);
                weights.push((nth, before + weight));
            }
        }
        by_device.into_iter().for_each(|(meter, weights)| self.add_device(home, meter, &weights, &mut uses));
        Ok(uses)
    }

    /// Adds the `weights` of one device to the `uses` of a home's stays. Stays without a reading between them divide what the device
    /// counted in all of them.
    fn add_device(&self, home: &[Stay<'_>], meter: u64, weights: &[(usize, Decimal)], uses: &mut [Use]) {
        let is_unread = |_: &(usize, Decimal), (next, _): &(usize, Decimal)| {
            let unread = |stay: &Stay<'_>| {
                self.meters
                    .rows(stay)
                    .any(|row| row.meter_id == meter && !row.is_settled() && self.lacks_reading(row, stay.days.from))
            };
            home.get(*next).is_some_and(unread)
        };
        let duration =
            |nth: usize| home.get(nth).map_or(Decimal::ZERO, |it| duration(self.meters, self.rules, it.days));
        for joined in weights.chunk_by(is_unread) {
            let sum: Decimal = joined.iter().map(|(_, weight)| weight).sum();
            let whole: Decimal = joined.iter().map(|(nth, _)| duration(*nth)).sum();
            for (nth, own) in joined {
                let Some(used) = uses.get_mut(*nth) else { continue };
                if joined.len() == 1 {
                    used.weight += own;
                    continue;
                }
                let ([all, before], part) = (used.divided.unwrap_or_default(), sum * duration(*nth) / whole);
                (used.weight, used.divided) = (used.weight + part, Some([all + sum, before + part]));
            }
        }
    }

    /// Refuses a home that used far more than the others. `measured` are homes with their weights and sizes.
    fn check_spread(&self, measured: &[(&[Stay<'_>], Decimal, Decimal)]) -> Result<(), Message> {
        let rate = |(_, weight, size): &(_, Decimal, Decimal)| weight.checked_div(*size).unwrap_or_default();
        let mut rates: Vec<Decimal> = measured.iter().map(rate).filter(|rate| *rate > Decimal::ZERO).collect();
        rates.sort_unstable();
        // A home that is far above the median is in the upper half, so this is the median of the others.
        let median = rates.get(rates.len().saturating_sub(1) / 2).filter(|_| rates.len() > OTHERS_MIN);
        for found @ (home, ..) in measured {
            let rows = || home.iter().flat_map(|stay| self.meters.rows(stay));
            let times = median.map_or(Decimal::ZERO, |median| rate(found) / median);
            if times > SPREAD_MAX.into() && !rows().any(Row::is_settled) {
                return Err(coded!(remark::UseFarAbove { meters: names(rows()), times: times.round() }));
            }
        }
        Ok(())
    }
}
