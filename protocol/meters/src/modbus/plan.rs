//! Which registers are read together.
//!
//! ```text
//!   wanted   100 101      104 105            200      gap 2:   read 100..105, read 200
//! ```
//!
//! No read is longer than the model or the standard allows, or joins over more unwanted registers than the profile allows.

use super::payload::{Request, Table};
use super::point::Point;
use super::profile::Profile;

/// Table, first address and the one after the last.
type Span = (Table, u32, u32);

/// The reads that fetch all a profile wants, in the order of tables and addresses. The optional ones come last.
pub(super) fn reads(profile: &Profile) -> Vec<Request> {
    let mut reads = requests(wanted(profile), profile);
    reads.extend(optional_reads(profile));
    reads
}

/// The reads that a device may refuse: those of the optional points that no other read fetches.
pub(super) fn optional_reads(profile: &Profile) -> Vec<Request> {
    let required = joined(wanted(profile), profile);
    let is_fetched = |(table, start, end): &Span| {
        required.iter().any(|(read, first, until)| read == table && first <= start && end <= until)
    };
    let optional = profile.points.iter().filter(|point| point.is_optional).map(span_of_point);
    requests(optional.filter(|span| !is_fetched(span)).collect(), profile)
}

fn requests(spans: Vec<Span>, profile: &Profile) -> Vec<Request> {
    let request = |(table, start, end): Span| Request::Read { table, start: start as u16, count: (end - start) as u16 };
    joined(spans, profile).into_iter().map(request).collect()
}

fn span(table: Table, address: u16, width: u16) -> Span {
    (table, u32::from(address), u32::from(address) + u32::from(width))
}

fn span_of_point(point: &Point) -> Span {
    span(point.table, point.address, point.kind.width())
}

fn joined(mut spans: Vec<Span>, profile: &Profile) -> Vec<Span> {
    spans.sort_unstable();
    let mut reads: Vec<Span> = vec![];
    for (table, start, end) in spans {
        let most = u32::from(table.most_at_once().min(profile.most));
        match reads.last_mut() {
            Some((last, first, until))
                if *last == table && start <= *until + u32::from(profile.gap) && end.max(*until) - *first <= most =>
            {
                *until = end.max(*until);
            }
            _ => reads.push((table, start, end)),
        }
    }
    reads
}

/// What every device of the model has.
fn wanted(profile: &Profile) -> Vec<Span> {
    let columns = profile.columns.iter().flat_map(|column| {
        let spans = column.spans().map(|(address, width)| span(column.table, address, width)).collect();
        // Between two reads, one part of a total could carry into another.
        if column.plus.is_empty() { spans } else { joined(spans, profile) }
    });
    let signs = profile.valve.iter().flat_map(|valve| &valve.signs).map(|sign| span(sign.table, sign.address, 1));
    let position = profile.valve.iter().filter_map(|valve| valve.position);
    let position = position.map(|position| span(position.table, position.address, 1));
    let points = profile.points.iter().filter(|point| !point.is_optional).map(span_of_point);
    columns.chain(signs).chain(position).chain(points).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn profile(most: u16, gap: u16, places: &[(u16, &str)]) -> Profile {
        let head = format!("name = 'p'\nmost = {most}\ngap = {gap}\n");
        let what = [("energy", "J"), ("volume", "L"), ("power", "W"), ("flow", "L/h")];
        let column = |((address, kind), (quantity, unit)): (&(u16, &str), (&str, &str))| {
            let place = format!("table = 'holding'\naddress = {address}\ntype = '{kind}'");
            format!("[[column]]\nquantity = '{quantity}'\n{place}\nunit = '{unit}'\n")
        };
        let text: String = std::iter::once(head).chain(places.iter().zip(what).map(column)).collect();
        toml::from_str(&text).expect("parses")
    }

    fn spans(profile: &Profile) -> Vec<(u16, u16)> {
        let span = |request| match request {
            Request::Read { start, count, .. } => (start, count),
            other => unreachable!("{other:?}"),
        };
        reads(profile).into_iter().map(span).collect()
    }

    #[test]
    fn neighbours_are_read_together_and_strangers_apart() {
        let places = [(200, "u16"), (100, "u32"), (104, "u32"), (102, "u16")];
        assert_eq!(spans(&profile(125, 1, &places)), [(100, 6), (200, 1)]);
        assert_eq!(spans(&profile(125, 0, &places)), [(100, 3), (104, 2), (200, 1)]);
    }

    #[test]
    fn no_read_is_longer_than_the_model_or_the_standard_allows() {
        assert_eq!(spans(&profile(3, 9, &[(0, "u32"), (2, "u32"), (4, "u16")])), [(0, 2), (2, 3)]);
        assert_eq!(spans(&profile(9999, 200, &[(0, "u16"), (124, "u16"), (125, "u16")])), [(0, 125), (125, 1)]);
    }

    #[test]
    fn the_parts_of_a_total_are_read_together_where_they_can_be() {
        let split = |most, address| {
            let mut profile = profile(most, 0, &[(2, "u32"), (0, "u32")]);
            let part = toml::from_str(&format!("address = {address}\ntype = 'u32'")).expect("parses");
            profile.columns.first_mut().expect("one").plus.push(part);
            spans(&profile)
        };
        assert_eq!([split(4, 4), split(125, 4)], [vec![(0, 2), (2, 4)], vec![(0, 6)]]);
        assert_eq!(split(125, 500), [(0, 4), (500, 2)]);
    }

    #[test]
    fn the_last_register_there_is_can_be_read() {
        assert_eq!(spans(&profile(125, 0, &[(0xFFFF, "u16")])), [(0xFFFF, 1)]);
    }
}
