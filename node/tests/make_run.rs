//! Where `make run` keeps its plant.

use std::path::Path;
use std::process::Command;

/// Returns the last command that `make run` would execute in `checkout`, for a user with the home `/home/li`.
fn last_command(checkout: &Path) -> String {
    let mut make = Command::new("make");
    make.current_dir(checkout)
        .env_clear()
        .env("HOME", "/home/li")
        .envs(std::env::var_os("PATH").map(|it| ("PATH", it)));
    let output =
        make.args(["--dry-run", "--file", concat!(env!("CARGO_MANIFEST_DIR"), "/../Makefile"), "run"]).output();
    let commands = String::from_utf8(output.expect("make runs").stdout).expect("text");
    commands.lines().last().expect("a command").to_owned()
}

#[test]
fn a_new_plant_lies_outside_the_checkout_and_an_existing_one_goes_on_being_used() {
    let checkout = tempfile::tempdir().expect("a scratch directory");
    let new = last_command(checkout.path());
    assert!(new.contains("cd \"/home/li/.local/share/hearth/plant\""), "{new}");
    std::fs::create_dir(checkout.path().join("plant")).expect("a folder");
    let existing = last_command(checkout.path());
    assert!(existing.contains("cd \"plant\""), "{existing}");
}
