//! The JSON Lines format: an `ExportRow` in each line.

use std::io::{self, Write};

use api_messages::admin::ExportRow;

const LINES_AT_ONCE: usize = 64;

/// Each write ends with a whole line.
pub fn write_rows(mut out: impl Write, rows: &[ExportRow]) -> io::Result<()> {
    let mut lines = Vec::new();
    for rows in rows.chunks(LINES_AT_ONCE) {
        lines.clear();
        for row in rows {
            serde_json::to_writer(&mut lines, row)?;
            lines.push(b'\n');
        }
        out.write_all(&lines)?;
    }
    Ok(())
}
