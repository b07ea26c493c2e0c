//! `hearth doctor`: whether this machine and the database have what a node needs. It may run before the node does, or beside it.
//!
//! ```text
//!   configuration --> machine: clock, ports, open files, disk
//!                 --> database: rights, settings, speed
//!                 --> openid: whether the provider answers
//! ```

mod database;
mod growth;
mod machine;
mod openid;

use std::path::PathBuf;

use base::config::Config;
use base::identity::{Identity, IdentityError};
use client::failure::Failure;
use client::output::Out;
use serde_json::json;

use super::config_file;

/// Check that this machine and the database meet a node's requirements
///
/// Checks the clock, ports, open-file limit, disk, database (privileges, settings and speed) and identity provider.
/// Exits with 1 if anything needs fixing.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// Configuration file of the node
    #[arg(long, value_name = "FILE", default_value = "hearth.toml")]
    config: PathBuf,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Level {
    Ok,
    /// It works, but not as well as it could.
    Warning,
    /// The node cannot work like this.
    Problem,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Finding {
    level: Level,
    subject: &'static str,
    text: String,
    /// Empty if nothing has to be done.
    remedy: String,
}

impl Finding {
    fn ok(subject: &'static str, text: impl Into<String>) -> Self {
        Self { level: Level::Ok, subject, text: text.into(), remedy: String::new() }
    }

    fn warning(subject: &'static str, text: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self { level: Level::Warning, subject, text: text.into(), remedy: remedy.into() }
    }

    fn problem(subject: &'static str, text: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self { level: Level::Problem, subject, text: text.into(), remedy: remedy.into() }
    }
}

impl Level {
    const fn word(self) -> &'static str {
        match self {
            Self::Ok => "ok",
            Self::Warning => "warning",
            Self::Problem => "problem",
        }
    }
}

pub async fn run(args: Args, out: Out) -> Result<(), Failure> {
    let config = Config::load(&args.config).map_err(anyhow::Error::from)?;
    let unusual = config_file::unusual(&args.config, &config);
    let mut findings: Vec<_> = unusual.into_iter().map(|text| Finding::warning("settings", text, "")).collect();
    match Identity::load(&config.node.data_dir) {
        Ok(_) | Err(IdentityError::Absent { .. } | IdentityError::Io { .. }) => {}
        Err(error) => findings.push(Finding::problem("data", error.to_string(), "")),
    }
    findings.extend(machine::examine(&config).await);
    findings.extend(database::examine(&config).await);
    findings.extend(growth::examine_archive(&config).await);
    findings.extend(openid::examine(&config.access.openid).await);
    let json = |finding: &Finding| json!({"level": finding.level.word(), "subject": finding.subject, "text": finding.text, "remedy": finding.remedy});
    out.show(|| json!({"findings": findings.iter().map(json).collect::<Vec<_>>()}), || text(&findings))?;
    let is_sound = findings.iter().all(|finding| finding.level != Level::Problem);
    if is_sound { Ok(()) } else { Err(Failure::Reported) }
}

fn text(findings: &[Finding]) -> String {
    let line = |finding: &Finding| {
        let level = match finding.level {
            Level::Ok => "ok".to_owned(),
            level => level.word().to_uppercase(),
        };
        let remedy =
            if finding.remedy.is_empty() { String::new() } else { format!("\n{:21}-> {}", "", finding.remedy) };
        format!("{level:<8} {:<11} {}{remedy}", finding.subject, finding.text)
    };
    findings.iter().map(line).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn each_finding_has_a_line_and_what_to_do_below_it() {
        let findings =
            [Finding::ok("clock", "it is right"), Finding::problem("disk", "it is full", "make room on the disk")];
        let expected = "ok       clock       it is right\nPROBLEM  disk        it is full\n                     -> make room on the disk";
        assert_eq!(text(&findings), expected);
    }
}
