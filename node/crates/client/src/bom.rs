//! `--bom`: the CSV that this command writes, to a file or to stdout, begins with a byte order mark.

use std::io::Write;
use std::sync::atomic::{AtomicBool, Ordering};

use lists::csv_writer::BYTE_ORDER_MARK;

static IS_WANTED: AtomicBool = AtomicBool::new(false);

pub fn set(is_wanted: bool) {
    IS_WANTED.store(is_wanted, Ordering::Relaxed);
}

/// Empty without the option.
pub fn text() -> &'static str {
    if IS_WANTED.load(Ordering::Relaxed) { BYTE_ORDER_MARK } else { "" }
}

/// `out` after the mark.
pub fn begin<W: Write>(mut out: W) -> std::io::Result<W> {
    out.write_all(text().as_bytes()).map(|()| out)
}
