//! Lines and meters that only the database knows enter the state with the ids that they have there.
//!
//! Rows come in the order of their ids. A row is left out if its id was given already, or if its name, endpoint or address is taken.

use std::slice;

use metering_model::meter::{LineId, MeterId};

use crate::registry::{LineSpec, MeterSchedule, MeterSpec};
use crate::{Reply, State, UnixMillis};

impl State {
    pub(crate) fn adopt_lines(&mut self, at: UnixMillis, lines: &[(LineId, LineSpec)]) -> Reply {
        let mut adopted = 0;
        for (id, spec) in lines {
            if id.0 <= self.registry.next_line {
                continue;
            }
            self.registry.next_line = id.0 - 1;
            if self.registry.line_named(&spec.name).is_none() {
                self.import_lines(at, slice::from_ref(spec));
            }
            self.registry.next_line = id.0;
            if let Some(ownership) = self.assignment.lines.get_mut(id) {
                ownership.was_released = false;
                adopted += 1;
            }
        }
        Reply::Applied(adopted)
    }

    pub(crate) fn adopt_meters(&mut self, at: UnixMillis, meters: &[(MeterId, MeterSpec)]) -> Reply {
        let before = self.clone();
        let mut adopted = Vec::new();
        for (id, spec) in meters {
            if id.0 <= self.registry.next_meter {
                continue;
            }
            self.registry.next_meter = id.0 - 1;
            let is_new = self.registry.meter_named(&spec.name).is_none();
            if is_new && self.registry.import_meters(slice::from_ref(spec)).is_ok() {
                self.inherit_schedule(*id);
                adopted.push(*id);
            }
            self.registry.next_meter = id.0;
        }
        let count = u32::try_from(adopted.len()).unwrap_or(u32::MAX);
        self.update_duties(at, &before, adopted);
        Reply::Applied(count)
    }

    /// The database has only the schedule in effect. A meter that would inherit this one gets none of its own.
    fn inherit_schedule(&mut self, id: MeterId) {
        let Some(meter) = self.registry.meter(id) else { return };
        let mut inheriting = meter.clone();
        inheriting.schedule = MeterSchedule::Inherited;
        if self.plant.schedule_of(&self.registry, meter).0 == self.plant.schedule_of(&self.registry, &inheriting).0 {
            self.registry.put_meter(inheriting.into());
        }
    }
}
