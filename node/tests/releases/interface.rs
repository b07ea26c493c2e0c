//! The API, the command line, the JSON keys and the settings, each as a set of facts that may only grow.

use std::collections::{BTreeMap, BTreeSet};

use prost::Message as _;
use prost_types::{DescriptorProto, EnumDescriptorProto, FileDescriptorSet};
use serde_json::Value;

use super::fixture::{FORMAT_1, Fixture, RELEASES};
use crate::harness::complaint;

#[test]
fn every_call_field_and_enum_value_is_unchanged() {
    for fixture in Fixture::all() {
        let mut then = api(&std::fs::read(fixture.path("descriptors.bin")).expect("descriptors"));
        // Nodes of format 1 never talk to later ones, but their spools hold these records.
        let is_promised = |fact: &str| {
            ["hearth.admin.", ".SpoolRecord.", ".SpooledReading.", ".SpooledMiss."]
                .iter()
                .any(|part| fact.split(' ').next().is_some_and(|name| name.contains(part)))
        };
        then.retain(|fact| fixture.release != FORMAT_1 || is_promised(fact));
        fixture.assert_kept("API", &then, &api(protocol::api::DESCRIPTORS));
    }
}

/// A column is named after its field, and would otherwise stand between the older ones.
#[test]
fn every_field_that_an_answer_has_gained_is_appended_in_csv() {
    let fields = |descriptors: &[u8]| -> BTreeMap<String, BTreeSet<String>> {
        let files = FileDescriptorSet::decode(descriptors).expect("descriptors").file.into_iter();
        let messages = files.filter(|file| file.package() == "hearth.admin.v1").flat_map(|file| file.message_type);
        // The command line prints none of these, or has its own list of their columns.
        let printed = messages.filter(|it| {
            !it.name().ends_with("Request")
                && !["ScanReport", "ListPart", "ExportPart", "ExportRow"].contains(&it.name())
        });
        printed
            .map(|it| (it.name().to_owned(), it.field.iter().map(|field| field.name().to_owned()).collect()))
            .collect()
    };
    // Messages that are younger than the first of these releases have their columns from the second.
    for release in ["efceca59", "f77a23fc"] {
        let released = fields(&std::fs::read(Fixture::of(release).path("descriptors.bin")).expect("descriptors"));
        assert!(released.len() > 100);
        for (message, now) in fields(protocol::api::DESCRIPTORS) {
            let Some(then) = released.get(&message).filter(|fields| !fields.is_empty()) else { continue };
            let appended = client::csv::ADDED_FIELDS
                .into_iter()
                .filter(|(older, added)| then.contains(*older) && now.contains(*added));
            let mut appended: BTreeSet<_> = appended.map(|(_, added)| added.to_owned()).collect();
            appended.retain(|field| release == "efceca59" || !then.contains(field));
            assert_eq!(appended, &now - then, "{message}: append its new fields, and no other, to ADDED_FIELDS");
        }
    }
}

fn api(descriptors: &[u8]) -> BTreeSet<String> {
    let mut facts = BTreeSet::new();
    let files = FileDescriptorSet::decode(descriptors).expect("descriptors").file;
    for file in files.iter().filter(|file| file.package().starts_with("hearth.")) {
        types(file.package(), &file.message_type, &file.enum_type, &mut facts);
        for service in &file.service {
            facts.extend(service.method.iter().map(|call| {
                let signature =
                    (call.client_streaming(), call.input_type(), call.server_streaming(), call.output_type());
                format!("{}.{}/{} {signature:?}", file.package(), service.name(), call.name())
            }));
        }
    }
    facts
}

fn types(scope: &str, messages: &[DescriptorProto], enums: &[EnumDescriptorProto], facts: &mut BTreeSet<String>) {
    for each in enums {
        facts.extend(
            each.value.iter().map(|value| format!("{scope}.{}.{} = {}", each.name(), value.name(), value.number())),
        );
    }
    for message in messages {
        let scope = format!("{scope}.{}", message.name());
        facts.extend(message.field.iter().map(|field| {
            let oneof = field.oneof_index.map(|index| message.oneof_decl[index as usize].name());
            let kind = (field.label(), field.r#type(), field.type_name(), oneof);
            format!("{scope}.{} = {} {kind:?}", field.name(), field.number())
        }));
        types(&scope, &message.nested_type, &message.enum_type, facts);
    }
}

#[test]
fn every_verb_and_flag_is_still_accepted() {
    for fixture in Fixture::all() {
        let (mut then, mut now) = (BTreeSet::new(), BTreeSet::new());
        for (command, old) in fixture.files("help") {
            let verb = command.trim_start_matches("hearth");
            let new = fixture.succeeds(&format!("{verb} -h"));
            let (old_flags, mut new_flags) = (flags(&old), flags(&new));
            // The help does not list deprecated flags and aliases.
            let is_accepted = |flag: &&String| {
                !flag.contains(':')
                    && !complaint(&fixture.run(&format!("{verb} {flag} -h"))).contains("unexpected argument")
            };
            let hidden: Vec<_> = old_flags.difference(&new_flags).filter(is_accepted).cloned().collect();
            new_flags.extend(hidden);
            then.extend(old_flags.iter().map(|flag| format!("{command} {flag}")));
            now.extend(new_flags.iter().map(|flag| format!("{command} {flag}")));
            let needs_token = usize::from(fixture.release == FORMAT_1 && command == "hearth join");
            // A silence has to name its scope, as CHANGELOG.md says. The manual's examples always did.
            let needs_scope = usize::from(command == "hearth alarm silence");
            assert!(
                required(&new) <= required(&old) + needs_token + needs_scope,
                "{command} requires more than in {}",
                fixture.release
            );
        }
        // docs/operate/upgrade.md names the first two. The third was empty, and the demo never used the global options.
        then.retain(|fact| {
            fixture.release != FORMAT_1
                || ![
                    "--at default",
                    "--interval default",
                    "--cluster-id default",
                    "demo --at env",
                    "demo --output default",
                    "demo --output possible",
                ]
                .iter()
                .any(|gone| fact.contains(gone))
        });
        fixture.assert_kept("command line", &then, &now);
    }
}

/// Each flag as it can be typed, and its default, environment variable and possible values; the same of arguments, by position.
fn flags(help: &str) -> BTreeSet<String> {
    let (mut facts, mut name, mut arguments) = (BTreeSet::new(), String::new(), 0);
    for line in help.lines() {
        let head = line.trim_start().split("  ").next().unwrap_or_default();
        if line.starts_with("  -") || line.starts_with("      --") {
            let value = if head.contains('<') { " 1" } else { "" };
            for flag in head.split([' ', ',']).filter(|word| word.starts_with('-')) {
                facts.insert(format!("{flag}{value}"));
                flag.clone_into(&mut name);
            }
        } else if line.starts_with("  <") || line.starts_with("  [") {
            arguments += 1;
            name = format!("argument: {arguments}");
            facts.insert(name.clone());
        }
        for kind in ["default", "env", "possible values"] {
            let listed = line.split_once(&format!("[{kind}: ")).and_then(|(_, rest)| rest.split([']', '=']).next());
            facts.extend(
                listed.into_iter().flat_map(|all| all.split(", ")).map(|value| format!("{name} {kind}: {value}")),
            );
        }
    }
    facts
}

fn required(help: &str) -> usize {
    let usage = help.lines().find(|line| line.starts_with("Usage:")).expect("a usage line");
    // A group of alternatives, such as <--name <NAME>|--area <M2>>, is one requirement.
    let is_alternative = |word: &&str| word.contains(">|");
    usage.split(' ').filter(|word| word.starts_with('<') && !is_alternative(word)).count()
}

/// A test of `cli/json.rs` holds the golden file to what the program prints.
#[test]
fn every_json_key_keeps_its_place_and_type() {
    let keys = |text: &str| {
        let mut facts = BTreeSet::new();
        json_keys("", &serde_json::from_str(text).expect("JSON"), &mut facts);
        facts
    };
    let now = keys(include_str!("../../crates/client/src/golden/answers.json"));
    for fixture in Fixture::all() {
        fixture.assert_kept("JSON keys", &keys(&fixture.text("answers.json")), &now);
    }
}

fn json_keys(path: &str, value: &Value, facts: &mut BTreeSet<String>) {
    facts.insert(path.to_owned());
    let kind = match value {
        Value::Null => return,
        Value::Object(fields) => {
            return fields.iter().for_each(|(key, value)| json_keys(&format!("{path}.{key}"), value, facts));
        }
        Value::Array(items) => return items.iter().for_each(|item| json_keys(&format!("{path}[]"), item, facts)),
        Value::Bool(_) => "boolean",
        Value::Number(_) => "number",
        Value::String(_) => "string",
    };
    facts.insert(format!("{path}: {kind}"));
}

#[test]
fn every_setting_keeps_its_name_and_default() {
    /// Defaults that were changed on purpose, as CHANGELOG.md says. The settings keep their names.
    const CHANGED: [&str; 5] = [
        "[ledger] keep =",
        "[mysql] audit_retention =",
        "[mysql] missed_retention =",
        "[mysql] retention =",
        "[mysql] tls =",
    ];
    let compared = |template: &str| -> BTreeSet<String> {
        let name_if_changed = |fact: String| match CHANGED.into_iter().find(|name| fact.starts_with(name)) {
            Some(name) => name.to_owned(),
            None => fact,
        };
        settings(template).into_iter().map(name_if_changed).collect()
    };
    for fixture in RELEASES.iter().copied().map(Fixture::of) {
        fixture.succeeds("config check settings.toml");
        let now = fixture.succeeds("config init - --name a --data-dir /data");
        fixture.assert_kept("settings", &compared(&fixture.text("settings.toml")), &compared(&now));
    }
}

/// The lines `#key = default` of a file from `hearth config init`, each with its section.
fn settings(template: &str) -> BTreeSet<String> {
    let (mut facts, mut section) = (BTreeSet::new(), "");
    for line in template.lines().map(|line| line.trim_start_matches('#')).filter(|line| !line.starts_with(' ')) {
        if line.starts_with('[') {
            section = line;
        } else if !line.is_empty() {
            facts.insert(format!("{section} {line}"));
        }
    }
    facts
}

#[test]
fn every_setting_of_format_1_is_accepted_and_the_removed_ones_with_a_warning() {
    let fixture = Fixture::of(FORMAT_1);
    std::fs::write(fixture.path("all.toml"), include_str!("fixtures/4dc8e1c-settings.toml")).expect("written");
    let output = fixture.run("init --config all.toml");
    assert!(output.status.success(), "{}", complaint(&output));
    assert_eq!(complaint(&output).matches("is deprecated").count(), 113);
}
