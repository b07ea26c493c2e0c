//! The JSON Lines format: an `ExportRow` in each line.

use std::io::{self, Write};

use protocol::api::admin::ExportRow;

pub fn write_rows(mut out: impl Write, rows: &[ExportRow]) -> io::Result<()> {
    let mut lines = Vec::new();
    for row in rows {
        serde_json::to_writer(&mut lines, row)?;
        lines.push(b'\n');
    }
    out.write_all(&lines)
}
