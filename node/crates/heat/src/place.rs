//! A place is a path: a name for each level from the top, and an empty one for a level that it lacks.

/// The levels down to a building, and all of them.
pub(crate) const BUILDING: usize = 4;
pub(crate) const HOME: usize = 6;

/// `path` without the empty levels at its end.
pub(crate) fn trimmed(path: &[String]) -> &[String] {
    path.split_at(path.iter().rposition(|name| !name.is_empty()).map_or(0, |last| last + 1)).0
}

/// The places above `path`, the nearest first. The last one is the plant, whose path is empty.
pub(crate) fn above(path: &[String]) -> impl Iterator<Item = &[String]> {
    std::iter::successors(Some(trimmed(path)), |path| Some(trimmed(path.split_last()?.1))).skip(1)
}
