//! The columns by which lists of meters are sorted.

use std::cmp::Ordering;

use metering_model::place::PlaceRef;
use plant_state::registry::{Meter, MeterPlaces, Registry};
use reading_store::{Columns, Order};
use status::silent_meters::ListedMeter;
use tonic::Status;

use super::natural_order::NaturalOrder;
use super::sorting::{self, Compare};

pub enum MeterColumn<T> {
    Plain(Compare<Registry, T>),
    /// Of this meter of a row. Its labels are read once, and not for every comparison.
    Place(fn(&T) -> &Meter),
}

impl<T> Copy for MeterColumn<T> {}

impl<T> Clone for MeterColumn<T> {
    fn clone(&self) -> Self {
        *self
    }
}

pub const METER_COLUMNS: &Columns<MeterColumn<Meter>> = &[
    ("name", MeterColumn::Plain(by_name)),
    ("line", MeterColumn::Plain(by_line)),
    ("place", MeterColumn::Place(|meter| meter)),
];
pub const SILENT_COLUMNS: &Columns<MeterColumn<ListedMeter>> = &[
    ("meter", MeterColumn::Plain(|registry, one, other| by_name(registry, &one.meter, &other.meter))),
    ("place", MeterColumn::Place(|silent| &silent.meter)),
    ("reason", MeterColumn::Plain(|_, one, other| one.why.reason.cmp(&other.why.reason))),
    ("since", MeterColumn::Plain(|_, one, other| one.since.cmp(&other.since))),
];

fn by_name(_: &Registry, one: &Meter, other: &Meter) -> Ordering {
    NaturalOrder(&one.name).cmp(&NaturalOrder(&other.name))
}

fn by_line(registry: &Registry, one: &Meter, other: &Meter) -> Ordering {
    let name = |meter: &Meter| registry.lines.get(&meter.line).map(|line| NaturalOrder(&line.spec.name));
    name(one).cmp(&name(other))
}

fn by_place<T>((): &(), (one, _): &(PlaceRef<'_>, T), (other, _): &(PlaceRef<'_>, T)) -> Ordering {
    let first_unequal = one.0.iter().zip(&other.0).find(|(one, other)| one != other);
    first_unequal.map_or(Ordering::Equal, |(one, other)| NaturalOrder(one).cmp(&NaturalOrder(other)))
}

/// The page, and the token of the next. Ties keep the order of `all`.
pub fn page<'a, T>(
    registry: &'a Registry,
    all: impl IntoIterator<Item = &'a T>,
    (sort, columns): (&str, &Columns<MeterColumn<T>>),
    (token, limit): (&str, usize),
) -> Result<(Vec<&'a T>, String), Status> {
    let Order { by, is_descending } = sorting::order(sort, columns)?;
    let rows = (sorting::rows_before(token)?, limit);
    Ok(match by {
        MeterColumn::Plain(by) => sorting::page(registry, all, Order { by, is_descending }, rows),
        MeterColumn::Place(meter_of) => {
            let mut paths = MeterPlaces::new(registry);
            let placed = all.into_iter().map(|row| (paths.of(meter_of(row)), row));
            let (page, token) = sorting::page(&(), placed, Order { by: by_place::<&T>, is_descending }, rows);
            (page.into_iter().map(|(_, row)| row).collect(), token)
        }
    })
}

#[cfg(test)]
mod tests {
    use metering_model::meter::MeterId;
    use status::testing;

    use super::*;

    #[test]
    fn pages_follow_each_other_in_the_order_of_numbers() {
        let mut registry = testing::cluster_of_three().registry;
        for (meter, building) in [(1, "10"), (2, "9"), (3, "10")] {
            registry.change_meter(MeterId(meter), |meter| meter.labels = [("building", building)].into());
        }
        let names = |sort, token| {
            let all = (1..=3).filter_map(|id| registry.meters.get(&MeterId(id))).map(|meter| -> &Meter { meter });
            let found = page(&registry, all, (sort, METER_COLUMNS), (token, 2));
            found.map(|(page, next)| Vec::from_iter(page.iter().map(|it| &*it.name).chain([&*next])).join(" ")).ok()
        };
        assert_eq!([names("place", ""), names("place", "2")], ["m2 m1 2", "m3 "].map(|it| Some(it.to_owned())));
        assert_eq!(names("-place", "").as_deref(), Some("m1 m3 2"));
        assert_eq!([names("power", ""), names("name", "m1")], [None, None]);
    }
}
