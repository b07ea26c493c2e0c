//! Gives `hearth --version` its commit: that of `HEARTH_COMMIT`, or else of the checkout. A debug build says that it is one.

use std::path::Path;
use std::process::Command;

fn main() {
    println!("cargo::rerun-if-env-changed=HEARTH_COMMIT");
    let commit =
        std::env::var("HEARTH_COMMIT").ok().or_else(checked_out).unwrap_or_else(|| "unknown commit".to_owned());
    let kind = if std::env::var_os("CARGO_CFG_DEBUG_ASSERTIONS").is_some() { ", debug build" } else { "" };
    println!("cargo::rustc-env=HEARTH_VERSION={} ({commit}{kind})", env!("CARGO_PKG_VERSION"));
}

fn checked_out() -> Option<String> {
    // A source archive may be unpacked inside somebody else's repository.
    git(&["ls-files", "--error-unmatch", "Cargo.toml"])?;
    for moving in ["HEAD", "logs/HEAD"] {
        if let Some(path) = git(&["rev-parse", "--git-path", moving]).filter(|path| Path::new(path).exists()) {
            println!("cargo::rerun-if-changed={path}");
        }
    }
    git(&["rev-parse", "--short", "HEAD"])
}

fn git(args: &[&str]) -> Option<String> {
    let output = Command::new("git").args(args).output().ok().filter(|output| output.status.success())?;
    Some(String::from_utf8(output.stdout).ok()?.trim().to_owned())
}
