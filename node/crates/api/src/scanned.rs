//! The meters that a scan has found so far, as its reports list them: each once, with its name or a free one.

use api_messages::admin as api;
use discovery::found::{FoundMeter, RegisteredMeters, has_tried, import_rows, merge};
use imports::meter_message;
use metering_model::meter::LineId;
use plant_state::State;

/// The list is made of so many: 250 meters, each found in two ways. Only noise brings many more.
const SIGHTINGS_MAX: usize = 1_000;

#[derive(Debug)]
pub(super) struct Sightings<'a> {
    line: LineId,
    request: &'a api::ScanLineRequest,
    seen: Vec<api::FoundMeter>,
}

impl<'a> Sightings<'a> {
    pub(super) const fn new(line: LineId, request: &'a api::ScanLineRequest) -> Self {
        Self { line, request, seen: Vec::new() }
    }

    /// Adds the list to a report that has news, or is the last.
    pub(super) fn complete(&mut self, report: &mut api::ScanReport, state: &State) {
        let before = self.seen.len();
        self.seen.extend(report.found.iter().take(SIGHTINGS_MAX.saturating_sub(before)).cloned());
        if self.seen.len() > before || report.over {
            report.meters = self.meters(state, report.complete);
        }
    }

    fn meters(&self, state: &State, is_complete: bool) -> Vec<api::ScannedMeter> {
        let line = &self.request.name;
        let of_line: Vec<_> = state.registry.meters_of(self.line).map(|meter| meter_message(state, meter)).collect();
        let registered = RegisteredMeters::new(&of_line, line);
        let found = merge(&self.seen, &registered);
        let new = import_rows(&found, line, |name| state.registry.meter_named(name).is_some());
        let message = |meter: &FoundMeter| {
            let may_be = registered.possibly(meter, |primary| has_tried(self.request, is_complete, primary));
            let may_be = may_be.filter(|_| meter.registered.is_none());
            let is_it = |row: &&api::MeterSpec| {
                row.dialect == meter.dialect && Some(row.address.as_str()) == meter.import_address()
            };
            let free_name = new.iter().find(is_it).filter(|_| may_be.is_none()).map(|row| row.name.clone());
            let (serial, manufacturer, ..) = meter.identity().unwrap_or_default();
            api::ScannedMeter {
                dialect: meter.dialect.clone(),
                address: meter.import_address().unwrap_or(meter.address()).to_owned(),
                secondary: meter.secondary.clone().unwrap_or_default(),
                profile: meter.profile.clone(),
                fault: meter.fault.clone(),
                serial,
                manufacturer,
                free_name: free_name.unwrap_or_default(),
                registered: meter.registered.clone().unwrap_or_default(),
                may_be: may_be.unwrap_or_default().to_owned(),
            }
        };
        found.iter().map(message).collect()
    }
}
