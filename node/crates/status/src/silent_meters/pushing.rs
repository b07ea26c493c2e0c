//! Meters that push, and whose last slot was missed. Nobody asks them, so only the leader knows them.

use std::collections::{BTreeMap, BTreeSet};

use api_messages::peer::{ConditionsReply, HeldLine, MissedMeters, SilentMeter};
use metering_model::meter::{LineId, MeterId, NodeId};
use plant_state::State;
use roaring::RoaringTreemap;

use super::{NodeReply, UnservedLine};

/// Returns the `missed` meters in the form of a node's reply, so that they are listed like polled ones; `None` if there are none.
/// Meters that are removed or disabled are left out, and so are the meters of `unserved` lines, which count as silent anyway.
pub fn reply(state: &State, missed: &[MissedMeters], unserved: &[UnservedLine]) -> Option<NodeReply> {
    let unserved: BTreeSet<_> = unserved.iter().map(|unserved| unserved.line).collect();
    let mut by_line = BTreeMap::<LineId, Vec<SilentMeter>>::new();
    for MissedMeters { meters, reason, since } in missed {
        let ids = RoaringTreemap::deserialize_from(meters.as_slice()).unwrap_or_default();
        let meters = ids.iter().filter_map(|id| state.registry.meter(MeterId(id)));
        for meter in meters.filter(|meter| meter.enabled && !unserved.contains(&meter.line)) {
            let silent = SilentMeter { meter: meter.id.0, reason: reason.clone(), since: *since };
            by_line.entry(meter.line).or_default().push(silent);
        }
    }
    let held = |(line, meters): (LineId, _)| HeldLine { line: line.0, meters, ..HeldLine::default() };
    let reply = ConditionsReply { lines: by_line.into_iter().map(held).collect(), ..ConditionsReply::default() };
    (!reply.lines.is_empty()).then_some(NodeReply { node: NodeId(0), reads_nothing: false, reply: Ok(reply) })
}
