//! Entity tags, by which a save is refused if somebody else has changed its object since it was read (docs/guide/api.md).

use std::fmt::Debug;

use metering_model::place::content_id;

/// The metadata in which a call sends the tag that it has read.
pub const IF_MATCH: &str = "hearth-if-match";
/// The tag of an object that does not exist.
pub const ABSENT: &str = "none";

/// Returns the tag of an object with these `values`. They must not hold a `HashMap`, whose order differs from call to call.
///
/// Tags are not stored. Two releases may give one object different tags, and a save across them is then refused.
pub fn of(values: &impl Debug) -> String {
    format!("{:016x}", content_id([format!("{values:?}").as_str()]))
}
