//! How many files this process may have open, and how many of them lines and dial-in units may use. At the start the
//! soft limit is raised to the hard one:
//!
//! ```text
//!   |-- reserved: consoles, nodes, spool, log, database --|-- dial-in units --|------------- lines -------------|
//! ```

use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};

/// For everything but lines and units; but never more than half of the limit.
const RESERVED: u64 = 256;
/// The channel of a line, and a second descriptor with which the watchdog closes it.
const PER_LINE: u64 = 2;
/// No node has more lines and units than this: a higher limit is as good as none.
const ENOUGH: u64 = 4_000_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct OpenFileLimit {
    /// For the whole process.
    pub files: u64,
    /// For dial-in units.
    pub units: u64,
    /// For lines.
    pub lines: u64,
}

impl OpenFileLimit {
    /// Raises the limit as far as the process may do that itself.
    pub fn raise(has_dialin_units: bool) -> Self {
        let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
        let raised = setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum });
        if let Err(error) = &raised {
            tracing::warn!(?current, ?maximum, %error, "the limit of open files cannot be raised");
        }
        let files = if raised.is_ok() { maximum } else { current };
        Self::of(files.unwrap_or(ENOUGH).min(ENOUGH), has_dialin_units)
    }

    fn of(files: u64, has_dialin_units: bool) -> Self {
        let free = files - RESERVED.min(files / 2);
        let units = if has_dialin_units { free / 3 } else { 0 };
        Self { files, units, lines: free - units }
    }

    /// The descriptors for dial-in units, also if the first port is opened after the start.
    pub fn for_units(&self) -> u64 {
        Self::of(self.files, true).units
    }

    pub const fn lines_at_once(&self) -> u64 {
        self.lines / PER_LINE
    }
}

/// How many lines each of `nodes` has to hold after one of them has failed.
pub const fn lines_to_hold(lines: u64, nodes: u64) -> u64 {
    lines.div_ceil(if nodes > 1 { nodes - 1 } else { 1 })
}

/// What an operator has to do so that `lines` can be open at once, also beside dial-in units.
pub fn remedy(lines: u64, files: u64) -> String {
    let needed = (lines * PER_LINE * 3 / 2 + RESERVED).next_multiple_of(1_024);
    format!(
        "raise the node's limit of open files from {files} to {needed} or more: `LimitNOFILE={needed}` in its systemd unit, \
         or `ulimit -Hn {needed}` before it is started; then restart it"
    )
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_part_is_reserved_and_lines_get_the_rest() {
        let limit = |files, has_dialin_units| {
            let OpenFileLimit { units, lines, .. } = OpenFileLimit::of(files, has_dialin_units);
            (units, lines)
        };
        assert_eq!(limit(1_024, false), (0, 768));
        assert_eq!(limit(1_024, true), (256, 512));
        assert_eq!(limit(128, false), (0, 64));
        assert_eq!(OpenFileLimit::of(1_024, false).lines_at_once(), 384);
    }

    #[test]
    fn nodes_have_room_for_the_lines_of_one_that_failed() {
        assert_eq!([lines_to_hold(300, 1), lines_to_hold(300, 2), lines_to_hold(301, 3)], [300, 300, 151]);
        assert!(remedy(1_000, 1_024).contains("LimitNOFILE=4096"), "{}", remedy(1_000, 1_024));
        assert!(OpenFileLimit::of(4_096, true).lines_at_once() >= 1_000);
    }
}
