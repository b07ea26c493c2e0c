//! What a test does without a program that it needs: it fails, unless `HEARTH_TEST_SKIP` names the program or is `all`.
//!
//! The script `.ci/skip` applies the rule to whole stages, and counts.

use std::io::Write as _;

/// `Some` if the program is there. `thing` is its name in `.ci/need` and in `HEARTH_TEST_SKIP`.
#[must_use]
#[track_caller]
pub fn require(thing: &str, is_there: bool) -> Option<()> {
    if is_there {
        return Some(());
    }
    let allowed = std::env::var("HEARTH_TEST_SKIP").unwrap_or_default();
    assert!(
        allowed.split([',', ' ']).any(|name| name == thing || name == "all"),
        "{thing} is missing: run `make needs-{thing}`, or skip its tests with HEARTH_TEST_SKIP={thing}"
    );
    record("skipped", &format!("{thing} is missing"));
    None
}

/// For a test that has no meaning on the chosen database server.
pub fn not_applicable(reason: &str) {
    record("not applicable", reason);
}

fn record(kind: &str, reason: &str) {
    let thread = std::thread::current();
    let test = thread.name().unwrap_or("a test");
    // Not by `eprintln!`, which the test runner hides when a test passes.
    std::io::stderr().write_all(format!("{kind}: {test}: {reason}\n").as_bytes()).expect("stderr is open");
    if let Some(log) = std::env::var_os("HEARTH_TEST_SKIP_LOG") {
        let mut log = std::fs::File::options().append(true).create(true).open(log).expect("the log of skips opens");
        log.write_all(format!("{kind}\t{reason}\t{test}\n").as_bytes()).expect("the log of skips can be written");
    }
}
