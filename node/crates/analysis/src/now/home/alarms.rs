//! Which alarms concern a home.

use billing::Place;
use protocol::meter::LineId;
use raft_store::state::alarms::Trouble;
use raft_store::state::registry::Meter;

use crate::now::alarms::{place_of, whole_place};

/// Whether `trouble` is about the `own` meters of `home` or their lines, or breaks a rule at a place that the home is supplied through.
/// The alarms of findings do not count.
pub fn concerns(trouble: &Trouble, home: &Place, own: &[&Meter]) -> bool {
    if trouble.rule().is_some() {
        let place = place_of(trouble);
        return whole_place(trouble).is_some_and(|whole| whole.depth() == 0)
            || place == *home
            || home.is_within(&place);
    }
    let is_own_line = |line: &LineId| own.iter().any(|meter| meter.line == *line);
    let is_own_meter = |name: &String| own.iter().any(|meter| *meter.name == **name);
    !trouble.is_of_findings()
        && trouble.lines.iter().any(is_own_line)
        && trouble.thing.get("meter").is_none_or(is_own_meter)
}
