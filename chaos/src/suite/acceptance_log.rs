//! Reads what a node has offered to its spool, and what that has accepted. The node writes the file outside its faulty disk.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result, anyhow};
use api_messages::peer::spool_record::Content;
use api_messages::peer::{SpoolRecord, SpooledReading};
use meter_protocols::telegram::hex::digits;
use metering_model::meter::Quantity;
use prost::Message as _;

use super::history::{Origin, SpoolEntry};
use crate::field::responder::hex;
use crate::judge::database::{Details, Row};
use crate::ledger::Values;

const VARIABLE: &str = "HEARTH_ACCEPTANCE_LOG";

/// The command that runs a node so that it writes its log into `dir`.
pub fn enter(dir: &Path, node_number: u8) -> [String; 2] {
    ["env".to_owned(), format!("{VARIABLE}={}", path(dir, node_number).display())]
}

fn path(dir: &Path, node_number: u8) -> PathBuf {
    dir.join(format!("node-{node_number}/acceptance.log"))
}

/// Reads the log of one node. `names` are those of the meters, by id.
pub fn read(dir: &Path, node_number: u8, names: &BTreeMap<u64, String>) -> Result<Vec<SpoolEntry>> {
    let path = path(dir, node_number);
    if !path.exists() {
        return Ok(Vec::new());
    }
    let read = || parse(&std::fs::read_to_string(&path)?, &format!("node-{node_number}"), names);
    read().with_context(|| path.display().to_string())
}

fn parse(text: &str, node: &str, names: &BTreeMap<u64, String>) -> Result<Vec<SpoolEntry>> {
    let mut records = BTreeMap::<&str, bool>::new();
    let lines = text.lines().filter_map(|line| line.split_once(' '));
    for (record, stage) in lines.filter(|(_, stage)| matches!(*stage, "offered" | "accepted")) {
        *records.entry(record).or_default() |= stage == "accepted";
    }
    let entry = |(record, is_accepted): (&str, bool)| {
        let bytes = digits(record).map_err(|fault| anyhow!("{record}: {fault:?}"))?;
        let record = SpoolRecord::decode(bytes.as_slice())?;
        let (origin, reading) = match &record.content {
            Some(Content::Reading(reading)) if record.heard_at > 0 => (Origin::Pushed, reading),
            Some(Content::Reading(reading)) => (Origin::Polled, reading),
            _ => (Origin::Missed, &SpooledReading::default()),
        };
        let meter = names.get(&record.meter).cloned().unwrap_or_else(|| format!("#{}", record.meter));
        let row = row(&record, reading, meter)?;
        Ok(SpoolEntry { node: node.to_owned(), at: record.at.cast_signed(), is_accepted, origin, row })
    };
    records.into_iter().map(entry).collect()
}

/// The row that a record has to become, but for the column `extra`.
fn row(record: &SpoolRecord, reading: &SpooledReading, meter: String) -> Result<Row> {
    let value = |quantity: Quantity| {
        reading.values.iter().find(|value| value.quantity == quantity.number()).map(|value| value.value)
    };
    Ok(Row {
        meter,
        slot_ms: record.slot.cast_signed(),
        kind: record.kind.try_into()?,
        read_at_ms: record.read_at().cast_signed(),
        node: record.node.cast_signed(),
        epoch: record.epoch.cast_signed(),
        values: Values {
            energy_joule: value(Quantity::Energy),
            cooling_energy_joule: value(Quantity::CoolingEnergy),
            volume_millilitre: value(Quantity::Volume),
            power_milliwatt: value(Quantity::Power),
            flow_millilitre_per_hour: value(Quantity::Flow),
            supply_milli_celsius: value(Quantity::SupplyTemp),
            return_milli_celsius: value(Quantity::ReturnTemp),
            difference_millikelvin: value(Quantity::TempDifference),
            operating_seconds: value(Quantity::OperatingTime),
            on_seconds: value(Quantity::OnTime),
            valve: None,
        },
        valve: Some(reading.valve.try_into()?).filter(|valve| *valve > 0),
        details: Details {
            meter_id: record.meter,
            line_id: record.line,
            command_id: record.command,
            attempts: record.attempts,
            quality: reading.quality,
            error_flags: value(Quantity::ErrorFlags),
            meter_time: reading.meter_time.clone(),
            identity: reading.identity.clone(),
            raw: hex(&reading.raw),
        },
        extra: BTreeMap::new(),
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_record_is_accepted_only_by_a_whole_line_that_says_so() {
        let record = |meter| hex(&SpoolRecord { meter, ..SpoolRecord::default() }.encode_to_vec());
        let [first, second, third] = [1, 2, 3].map(record);
        let text = format!("\n{first} offered\n{second} offered\n{first} accepted\n{second} acce\n08\n{third} offered");
        let entries = parse(&text, "node-1", &[(1, "m".to_owned())].into()).expect("entries");
        let found = Vec::from_iter(entries.iter().map(|entry| (entry.row.meter.as_str(), entry.is_accepted)));
        assert_eq!(found, [("m", true), ("#2", false), ("#3", false)]);
    }
}
