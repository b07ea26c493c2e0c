//! `hearth` with the bug that `HEARTH_PLANTED_BUG` names, for the tests that have to find it. It exists only as a debug build.

use std::process::ExitCode;

use plant_state::planted::Bug;

const VARIABLE: &str = "HEARTH_PLANTED_BUG";

fn main() -> ExitCode {
    match std::env::var(VARIABLE).unwrap_or_default().parse::<Bug>() {
        Ok(bug) => bug.plant_in_this_process(),
        Err(error) => {
            eprintln!("hearth-planted: {VARIABLE}: {error}");
            return ExitCode::FAILURE;
        }
    }
    hearth::run()
}
