//! The columns by which lists of meters are sorted.

use std::cmp::Ordering;

use raft_store::state::registry::{Meter, PLACES, Registry};
use status::silent_meters::ListedMeter;
use tonic::Status;

use super::natural_order::NaturalOrder;
use super::sorting;

type Compare<T> = sorting::Compare<Registry, T>;

pub const METER_COLUMNS: &[(&str, Compare<Meter>)] = &[("name", by_name), ("line", by_line), ("place", by_place)];
pub const SILENT_COLUMNS: &[(&str, Compare<ListedMeter>)] = &[
    ("meter", |registry, one, other| by_name(registry, &one.meter, &other.meter)),
    ("place", |registry, one, other| by_place(registry, &one.meter, &other.meter)),
    ("reason", |_, one, other| one.why.reason.cmp(&other.why.reason)),
    ("since", |_, one, other| one.since.cmp(&other.since)),
];

fn by_name(_: &Registry, one: &Meter, other: &Meter) -> Ordering {
    NaturalOrder(&one.name).cmp(&NaturalOrder(&other.name))
}

fn by_line(registry: &Registry, one: &Meter, other: &Meter) -> Ordering {
    let name = |meter: &Meter| registry.lines.get(&meter.line).map(|line| NaturalOrder(&line.spec.name));
    name(one).cmp(&name(other))
}

fn by_place(registry: &Registry, one: &Meter, other: &Meter) -> Ordering {
    let levels = |meter| PLACES.into_iter().map(move |level| registry.label(meter, level).map(NaturalOrder));
    levels(one).cmp(levels(other))
}

/// The page, and the token of the next. Ties keep the order of `all`.
pub fn page<'a, T>(
    registry: &Registry,
    all: impl IntoIterator<Item = &'a T>,
    (sort, columns): (&str, &[(&'static str, Compare<T>)]),
    (token, limit): (&str, usize),
) -> Result<(Vec<&'a T>, String), Status> {
    Ok(sorting::page(registry, all, sorting::order(sort, columns)?, (sorting::rows_before(token)?, limit)))
}

#[cfg(test)]
mod tests {
    use protocol::meter::MeterId;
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
