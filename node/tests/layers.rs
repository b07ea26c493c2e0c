//! Holds the table of crates in `docs/develop/architecture.md` against their manifests.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

/// They are no part of the program.
const FOR_TESTS: [&str; 3] = ["simulation", "store-tests", "test-support"];

/// The crates outside `node/crates`, with their folders.
const OUTER: [(&str, &str); 7] = [
    ("node", "node"),
    ("raft-store", "raft-store"),
    ("plant-state", "raft-store/state"),
    ("api-messages", "protocol/api"),
    ("meter-protocols", "protocol/meters"),
    ("metering-model", "protocol/model"),
    ("message-codes", "protocol/codes"),
];

fn root() -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("..")
}

/// Each crate of the table, with those that it may use.
fn allowed() -> BTreeMap<String, BTreeSet<String>> {
    let page = std::fs::read_to_string(root().join("docs/develop/architecture.md")).expect("the page");
    let table = page.lines().skip_while(|line| !line.starts_with("| Crates |")).skip(2);
    let rows = Vec::from_iter(table.map_while(|line| line.split('|').nth(1)));
    let mut all = BTreeMap::new();
    for row in rows.iter().rev() {
        let below = BTreeSet::from_iter(all.keys().cloned());
        for chain in row.split(',') {
            let mut usable = below.clone();
            for name in chain.rsplit('→').map(|name| name.trim().replace('`', "")) {
                all.insert(name.clone(), usable.clone());
                usable.insert(name);
            }
        }
    }
    all
}

/// The folder of each crate of the program.
fn crates() -> BTreeMap<String, PathBuf> {
    let inner = std::fs::read_dir(root().join("node/crates")).expect("a folder").map(|it| it.expect("a crate").path());
    let named = inner.map(|folder| (folder.file_name().expect("a name").to_string_lossy().into_owned(), folder));
    let named = named.chain(OUTER.map(|(name, folder)| (name.to_owned(), root().join(folder))));
    named.filter(|(name, _)| !FOR_TESTS.contains(&name.as_str())).collect()
}

#[test]
fn each_crate_uses_only_those_that_the_architecture_page_puts_below_it() {
    let allowed = allowed();
    let crates = crates();
    assert_eq!(Vec::from_iter(allowed.keys()), Vec::from_iter(crates.keys()), "the page has to list every crate");
    for (name, folder) in &crates {
        let manifest = std::fs::read_to_string(folder.join("Cargo.toml")).expect("a manifest");
        let manifest: toml::Table = toml::from_str(&manifest).expect("TOML");
        let used = manifest.get("dependencies").and_then(toml::Value::as_table).into_iter().flatten();
        for (other, _) in used.filter(|(other, _)| crates.contains_key(*other)) {
            assert!(allowed[name].contains(other), "{name} uses {other}, which the page does not put below it");
        }
    }
}
