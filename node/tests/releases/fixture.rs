//! The files that a release left, unpacked into a scratch directory.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::process::{Command, Output};

use tempfile::TempDir;

use crate::harness::{access, complaint, hearth};

/// The only release whose data needs `hearth convert`.
pub const FORMAT_1: &str = "4dc8e1c";
/// All later ones.
pub const RELEASES: &[&str] = &["d6fe9fb", "efceca59", "7681cb03", "f77a23fc", "592e1062"];

pub struct Fixture {
    pub release: &'static str,
    dir: TempDir,
}

impl Fixture {
    pub fn of(release: &'static str) -> Self {
        let dir = tempfile::tempdir().expect("a scratch directory");
        let archive = format!("{}/tests/releases/fixtures/{release}.tar.gz", env!("CARGO_MANIFEST_DIR"));
        assert!(Command::new("tar").args(["-xzf", &archive]).current_dir(&dir).status().expect("tar runs").success());
        Self { release, dir }
    }

    pub fn of_last_release() -> Self {
        Self::of(RELEASES.last().expect("a release"))
    }

    pub fn path(&self, name: impl AsRef<Path>) -> PathBuf {
        self.dir.path().join(name)
    }

    pub fn text(&self, name: &str) -> String {
        std::fs::read_to_string(self.path(name)).expect(name)
    }

    /// Name and text of each file in `folder`.
    pub fn files(&self, folder: &str) -> Vec<(String, String)> {
        let files = self.path(folder).read_dir().expect(folder);
        let names = files.map(|file| file.expect("a file").file_name().into_string().expect("UTF-8"));
        names.map(|name| (name.clone(), self.text(&format!("{folder}/{name}")))).collect()
    }

    /// Today's program among these files; `args` are separated by spaces.
    pub fn hearth(&self, args: &str) -> Command {
        let mut command = hearth();
        command.args(args.split_whitespace()).current_dir(&self.dir).env(access::VARIABLE, self.path("contexts.toml"));
        command
    }

    pub fn run(&self, args: &str) -> Output {
        self.hearth(args).output().expect("hearth runs")
    }

    pub fn succeeds(&self, args: &str) -> String {
        let output = self.run(args);
        assert!(output.status.success(), "hearth {args}: {}", complaint(&output));
        String::from_utf8(output.stdout).expect("UTF-8")
    }

    pub fn fails(&self, args: &str, saying: &str) {
        let output = self.run(args);
        let said = complaint(&output) + &String::from_utf8_lossy(&output.stdout);
        assert!(output.status.code() == Some(1) && said.contains(saying), "hearth {args}: {said}");
    }

    /// Every fact of the release is still one: additions and wider text columns pass, removals and other changes fail.
    pub fn assert_kept(&self, what: &str, then: &BTreeSet<String>, now: &BTreeSet<String>) {
        assert!(!then.is_empty(), "the fixture of {} has no {what}", self.release);
        let width = |fact: &str| {
            let (column, width) = fact.strip_suffix(')')?.rsplit_once("\tvarchar(")?;
            Some((column.to_owned(), width.parse::<u32>().ok()?))
        };
        let is_widened = |old: &str| {
            let mut pairs = now.iter().filter_map(|new| width(old).zip(width(new)));
            pairs.any(|(old, new)| old.0 == new.0 && old.1 < new.1)
        };
        let lost: Vec<_> = then.difference(now).filter(|old| !is_widened(old)).collect();
        assert!(lost.is_empty(), "{what}: removed or changed since {}: {lost:#?}", self.release);
    }
}
