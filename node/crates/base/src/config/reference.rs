//! `docs/reference/settings.md`, made from the settings, their explanations and their defaults.

use std::fmt::Write as _;
use std::path::Path;

use super::Kind;
use super::sections::{self, Declared, SECTIONS, Section};

const DOCUMENT: &str = concat!(env!("CARGO_MANIFEST_DIR"), "/../../../docs/reference/settings.md");

const HEAD: &str = "# Settings

A setting of the **cluster** is changed with [`hearth config`](../operate/settings.md) or in the console, without a restart. A setting of the
**node** describes its machine, and stands in the TOML file that `--config` names; only `node.name` is required there. A key that is unknown, has
the wrong unit or contradicts another is refused with an error that names it. Durations are written as `30s`, `15m` or `2h 30m`, sizes as `256 MiB`.

This page is [generated](../develop/contributing.md#generated-files) from the code.
";

/// `docs/FOLDER/NAME.md` as a link that works in `docs/reference`.
fn linked(text: &str) -> String {
    let mut parts = text.split("docs/");
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |text, part| {
        let (path, rest) = part.split_once(".md").expect("docs/FOLDER/NAME.md");
        format!("{text}[{path}.md](../{path}.md){rest}")
    })
}

fn document() -> String {
    let defaults = sections::defaults();
    let mut text = HEAD.to_owned();
    for section in SECTIONS.iter().filter(|section| !section.settings.is_empty()) {
        let Section { header, about, .. } = section;
        let columns = "| Key | Of | Type | Default | Description |
|---|---|---|---|---|";
        write!(
            text,
            "
## `{header}`

{}

{columns}
",
            linked(about.trim())
        )
        .expect("memory");
        for setting @ Declared { name, about, kind } in section.settings {
            let default = sections::default_value(&defaults, header, name).filter(|_| !setting.is_required());
            let default = default.map(|value| format!("`{value}`")).unwrap_or_default();
            let owner = if section.is_of_cluster(name) { "cluster" } else { "node" };
            let kind = if *kind == Kind::File && owner == "node" { "path" } else { kind.name() };
            writeln!(text, "| `{name}` | {owner} | {kind} | {default} | {} |", about.trim()).expect("memory");
        }
    }
    text
}

#[test]
fn the_document_lists_every_setting_for_operators_with_its_default() {
    let document = document();
    if std::env::var_os("UPDATE_DOCS").is_some() {
        std::fs::write(DOCUMENT, &document).expect("docs/reference/settings.md can be written");
    }
    let written = std::fs::read_to_string(DOCUMENT).expect("docs/reference/settings.md");
    assert!(written == document, "docs/reference/settings.md is old: run this test with UPDATE_DOCS=1");
}

/// The keys that a page names as `section.key`, in backquotes.
fn named_keys(page: &str) -> impl Iterator<Item = (&str, &str)> {
    let quoted = page.split('`').skip(1).step_by(2);
    quoted.filter_map(|text| text.split([' ', '=']).next()?.rsplit_once('.'))
}

#[test]
fn the_other_documents_name_only_settings_for_operators() {
    let docs = Path::new(DOCUMENT).ancestors().nth(2).expect("docs");
    let pages = |folder| std::fs::read_dir(docs.join(folder)).expect("a folder of the manual");
    for page in [".", "guide", "operate", "reference", "develop"].into_iter().flat_map(pages) {
        let page = page.expect("a page").path();
        let text = if page.is_file() { std::fs::read_to_string(&page).expect("a page") } else { continue };
        for (section, key) in named_keys(&text) {
            let Some(known) = SECTIONS.iter().find(|known| known.name() == section) else { continue };
            assert!(known.settings.iter().any(|setting| setting.name == key), "{}: `{section}.{key}`", page.display());
        }
    }
}
