//! The meters that a scan found, as a table, as JSON and as an import file.

use std::path::Path;

use api_messages::admin::MeterSpec;
use client::{bom, output};
use discovery::found::FoundMeter;
use lists::csv_writer::CsvWriter;
use serde_json::{Value, json};

/// Columns of the import file. It says no schedule, so that the meters follow the plant's policies.
const IMPORT_COLUMNS: [&str; 6] = ["name", "line", "dialect", "address", "profile", "disabled"];

pub(crate) fn table(meters: &[FoundMeter]) -> String {
    let row = |meter: &FoundMeter| {
        let (id, maker, version, _) = meter.identity().unwrap_or_default();
        let version = if id.is_empty() { String::new() } else { version.to_string() };
        let profile = match (meter.profile.as_str(), meter.dialect.as_str()) {
            ("", "modbus") => "has to be named",
            ("", _) => "by its answers",
            (profile, _) => profile,
        };
        let (medium, remark) = (meter.medium(), meter.remark());
        [meter.dialect.clone(), meter.address().to_owned(), id, maker, version, medium, profile.to_owned(), remark]
    };
    let header = ["DIALECT", "ADDRESS", "ID", "MAKER", "VERSION", "MEDIUM", "PROFILE", "REMARK"];
    output::table(header, &["VERSION"], meters.iter().map(row))
}

pub(super) fn json(line: &str, meters: &[FoundMeter], probes: u32, is_complete: bool) -> Value {
    let meters: Vec<Value> = meters.iter().map(meter_json).collect();
    json!({ "line": line, "probes": probes, "complete": is_complete, "meters": meters })
}

pub(crate) fn meter_json(meter: &FoundMeter) -> Value {
    let identity = meter.identity().map(|(id, manufacturer, version, medium)| {
        json!({ "id": id, "manufacturer": manufacturer, "version": version, "medium": medium })
    });
    let text = |text: &str| (!text.is_empty()).then(|| text.to_owned());
    json!({
        "dialect": meter.dialect,
        "address": meter.address(),
        "primary": meter.primary,
        "secondary": meter.secondary,
        "identity": identity,
        "medium": text(&meter.medium()),
        "methods": meter.methods,
        "profile": text(&meter.profile),
        "fault": text(&meter.fault),
        "known": meter.registered,
    })
}

pub(super) fn write_import_file(path: &Path, rows: &[MeterSpec]) -> csv::Result<()> {
    let mut writer = CsvWriter::with_line_feeds(bom::begin(std::fs::File::create(path)?)?);
    writer.row(IMPORT_COLUMNS)?;
    for MeterSpec { name, line, dialect, address, profile, disabled, .. } in rows {
        writer.row([name, line, dialect, address, profile, &disabled.to_string()])?;
    }
    writer.finish()?;
    Ok(())
}
