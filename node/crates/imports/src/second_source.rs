//! Finds a device that an import would register on a second source. That is no fault: two makers may use one serial number.

use std::collections::BTreeMap;

use message_codes::Message;
use message_codes::coded;
use metering_model::meter::Address;
use plant_state::registry::{MeterSpec, Registry};

use super::plan::Change;

/// A warning for each row that gives a source the address of a meter of another one, in `registry` or in an earlier row.
pub(super) fn registered_twice(
    changes: &[Change<MeterSpec>],
    registry: &Registry,
) -> impl Iterator<Item = (u32, Message)> {
    let sources = registry.source_ids();
    let mut earlier = BTreeMap::<Address, &MeterSpec>::new();
    changes.iter().filter_map(move |Change { row, before, after }| {
        let line = registry.line_named(&after.line).filter(|line| line.spec.is_source())?;
        if before.as_ref().is_some_and(|before| before.line == after.line && before.address == after.address) {
            return None;
        }
        let first = *earlier.entry(after.address).or_insert(after);
        let registered = registry.meter_of_other_source(&sources, line.id, after.address);
        let (other, source) = match registered.filter(|meter| meter.name != after.name) {
            Some(meter) => (&meter.name, &registry.lines.get(&meter.line)?.spec.name),
            None if first.line != after.line => (&first.name, &first.line),
            None => return None,
        };
        Some((*row, coded!(row::DeviceOnOtherSource { meter: after.name, line: after.line, other, source })))
    })
}
