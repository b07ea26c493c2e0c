//! What `hearth` is told of the field's lines and meters: as messages, and as the files `lines.csv` and `meters.csv`.
//!
//! ```text
//!   name,endpoint,baud,parity,extra_answer_ms,repeats
//!   line-001,serial:///dev/pts/3,9600,even,300,2
//!   line-002,tcp://127.0.0.1:40123,9600,even,300,2
//!   line-003,dialin://12345678,9600,even,300,2
//!   line-004,modbus-tcp://127.0.0.1:40124,9600,even,300,2
//!   name,line,dialect,address,profile,interval_s,offset_s
//!   line-001-m001,line-001,mbus,1,,10,0
//!   line-001-m002,line-001,mbus,123456780D130104,,10,0
//!   line-004-m001,line-004,modbus,1,modbus-onicon-system-10,10,0
//! ```

use std::fmt::Write;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use api_messages::admin::{LineSpec, MeterSpec};

use super::config::Config;

const LINES_HEAD: &str = "name,endpoint,baud,parity,extra_answer_ms,repeats\n";
const METERS_HEAD: &str = "name,line,dialect,address,profile,interval_s,offset_s\n";

/// All lines; `endpoints` belong to the config's lines in order.
pub fn lines(config: &Config, endpoints: &[String]) -> Vec<LineSpec> {
    let lines = config.lines.iter().zip(endpoints);
    let spec = lines.map(|(line, endpoint)| LineSpec {
        name: line.name.clone(),
        endpoint: device(endpoint),
        baud: line.told_baud(),
        parity: "even".to_owned(),
        extra_answer_ms: u32::try_from(config.extra_answer_ms).unwrap_or(u32::MAX),
        repeats: Some(u32::from(config.repeats)),
        ..LineSpec::default()
    });
    spec.collect()
}

/// A node takes serial ports only under /dev; the field's terminals are links to such.
fn device(endpoint: &str) -> String {
    let port = endpoint.strip_prefix("serial://").and_then(|link| std::fs::canonicalize(link).ok());
    port.map_or_else(|| endpoint.to_owned(), |port| format!("serial://{}", port.display()))
}

/// All meters, line by line.
pub fn meters(config: &Config) -> Vec<MeterSpec> {
    let meters = config.lines.iter().flat_map(|line| line.named.iter().map(move |meter| (line, meter)));
    let spec = meters.map(|(line, meter)| MeterSpec {
        name: meter.name.clone(),
        line: line.name.clone(),
        dialect: meter.dialect.clone(),
        address: meter.address.clone(),
        profile: meter.profile.clone(),
        interval_s: config.interval_s,
        offset_s: config.offset_s,
        ..MeterSpec::default()
    });
    spec.collect()
}

/// Writes both files. Each appears whole or not at all.
pub fn write(config: &Config, endpoints: &[String]) -> Result<()> {
    let (mut text, lines) = (LINES_HEAD.to_owned(), lines(config, endpoints));
    for LineSpec { name, endpoint, baud, parity, extra_answer_ms, repeats, .. } in &lines {
        check(name)?;
        writeln!(text, "{name},{endpoint},{baud},{parity},{extra_answer_ms},{}", repeats.unwrap_or_default())?;
    }
    write_whole(&config.dir.join("lines.csv"), &text)?;
    let (mut text, meters) = (METERS_HEAD.to_owned(), meters(config));
    for MeterSpec { name, line, dialect, address, profile, interval_s, offset_s, .. } in &meters {
        check(name)?;
        writeln!(text, "{name},{line},{dialect},{address},{profile},{interval_s},{offset_s}")?;
    }
    write_whole(&config.dir.join("meters.csv"), &text)
}

fn check(name: &str) -> Result<()> {
    let is_plain = !name.is_empty() && !name.contains([',', '"', '\n', '\r']);
    ensure!(is_plain, "name {name:?} does not fit a table: expected no comma, quote or line break");
    Ok(())
}

fn write_whole(path: &Path, text: &str) -> Result<()> {
    let beside = path.with_extension("csv.new");
    std::fs::write(&beside, text).with_context(|| format!("import file {}", beside.display()))?;
    std::fs::rename(&beside, path).with_context(|| format!("import file {}", path.display()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_link_to_a_serial_port_is_registered_as_the_port_it_leads_to() {
        let dir = tempfile::tempdir().expect("a directory");
        let link = dir.path().join("tty0");
        std::os::unix::fs::symlink("/dev/null", &link).expect("a link");
        assert_eq!(device(&format!("serial://{}", link.display())), "serial:///dev/null");
        assert_eq!(device("tcp://127.0.0.1:4001"), "tcp://127.0.0.1:4001");
    }
}
