//! Which lines and meters a selector names.

use metering_model::labels::Selector;
use metering_model::meter::MeterId;

use crate::registry::{Line, Meter, MeterSpec, Registry};

impl Line {
    /// By its labels, and by its name as `name` or `line`.
    pub fn is_selected_by(&self, selector: &Selector) -> bool {
        selector.selects_by(|name| match name {
            "name" | "line" => Some(self.spec.name.as_str()),
            label => self.spec.labels.get(label).map(String::as_str),
        })
    }
}

impl Registry {
    /// Whether `selector` names this meter.
    pub fn is_selected(&self, meter: &Meter, selector: &Selector) -> bool {
        selector.selects_by(|name| match name {
            "name" => Some(meter.name.as_str()),
            "line" => self.lines.get(&meter.line).map(|line| line.spec.name.as_str()),
            "profile" => meter.profile.as_deref(),
            "dialect" => Some(meter.address.dialect().name()),
            label => self.label(meter, label),
        })
    }

    /// Whether `selector` would name this meter, if it existed. Its line has to be here.
    pub fn would_select(&self, selector: &Selector, spec: &MeterSpec) -> bool {
        let line = self.line_named(&spec.line);
        line.is_some_and(|line| self.is_selected(&spec.clone().into_meter(MeterId(0), line.id), selector))
    }

    /// Only the lines and meters that `selector` names, and the lines of these meters.
    #[must_use]
    pub fn part(&self, selector: &Selector) -> Self {
        let mut part = Self { next_line: self.next_line, next_meter: self.next_meter, ..Self::default() };
        for meter in self.meters.values().filter(|meter| self.is_selected(meter, selector)) {
            part.put_meter(meter.clone());
        }
        let has_meter = |line: &Line| part.meters_of(line.id).next().is_some();
        let lines: Vec<Line> =
            self.lines.values().filter(|line| line.is_selected_by(selector) || has_meter(line)).cloned().collect();
        for line in lines {
            part.line_names.insert(line.spec.name.clone(), line.id);
            part.channels.insert(&line.spec.endpoint, line.id);
            part.lines.insert(line.id, line);
        }
        part
    }
}
