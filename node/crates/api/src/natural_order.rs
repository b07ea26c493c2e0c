//! The order in which people expect names: building 2 comes before building 10.

use std::cmp::Ordering;

/// A name whose numbers are compared by their value.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct NaturalOrder<'a>(pub &'a str);

impl Ord for NaturalOrder<'_> {
    fn cmp(&self, other: &Self) -> Ordering {
        if self == other {
            return Ordering::Equal;
        }
        parts(self.0).cmp(parts(other.0)).then_with(|| self.0.cmp(other.0))
    }
}

impl PartialOrd for NaturalOrder<'_> {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum NamePart<'a> {
    Number(u128),
    Text(&'a [u8]),
}

fn parts(name: &str) -> impl Iterator<Item = NamePart<'_>> {
    let append = |value: u128, digit: &u8| value.saturating_mul(10).saturating_add((digit - b'0').into());
    name.as_bytes().chunk_by(|a, b| a.is_ascii_digit() == b.is_ascii_digit()).map(move |part| match part {
        [b'0'..=b'9', ..] => NamePart::Number(part.iter().fold(0, append)),
        _ => NamePart::Text(part),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_in_names_are_sorted_by_value() {
        let mut names = ["B10", "B2", "A", "12-3", "12-21", "5", "B02", "花园10", "花园9"];
        names.sort_by_key(|name| NaturalOrder(name));
        assert_eq!(names, ["5", "12-3", "12-21", "A", "B02", "B2", "B10", "花园9", "花园10"]);
    }
}
