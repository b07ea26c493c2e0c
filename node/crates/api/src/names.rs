//! Lines and meters by what people call them: a name, or `#7` for the one with the id 7.

use metering_model::meter::{LineId, MeterId};
use plant_state::State;
use plant_state::registry::{Line, Meter};
use tonic::Status;

use super::errors::not_found;

pub fn find_meter<'a>(state: &'a State, name: &str) -> Result<&'a Meter, Status> {
    let by_id = || state.registry.meter(MeterId(id_of(name)?));
    state.registry.meter_named(name).or_else(by_id).ok_or_else(|| not_found("meter", name))
}

pub fn find_line<'a>(state: &'a State, name: &str) -> Result<&'a Line, Status> {
    let by_id = || state.registry.lines.get(&LineId(id_of(name)?));
    state.registry.line_named(name).or_else(by_id).ok_or_else(|| not_found("line", name))
}

/// The number of `#7`.
pub fn id_of(name: &str) -> Option<u64> {
    name.strip_prefix('#')?.parse().ok()
}

#[cfg(test)]
mod tests {
    use status::testing;

    use super::*;

    #[test]
    fn lines_and_meters_are_found_by_name_or_id() {
        let state = testing::cluster_of_three();
        assert_eq!(find_meter(&state, "m2").expect("by name").id, find_meter(&state, "#2").expect("by id").id);
        assert_eq!(find_line(&state, "l2").expect("by name").id, find_line(&state, "#2").expect("by id").id);
        for unknown in ["m9", "#9", "2", "#", ""] {
            assert_eq!(
                find_meter(&state, unknown).expect_err("none").message(),
                format!("meter {unknown} does not exist")
            );
        }
    }
}
