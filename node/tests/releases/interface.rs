//! The API, the command line, the JSON keys and the settings of the last release, each as a set of facts that may only grow.

use std::collections::BTreeSet;

use prost::Message as _;
use prost_types::{DescriptorProto, EnumDescriptorProto, FileDescriptorSet};
use serde_json::Value;

use super::fixture::Fixture;

#[test]
fn every_call_field_and_enum_value_is_unchanged() {
    let fixture = Fixture::of_last_release();
    let then = api(&std::fs::read(fixture.path("descriptors.bin")).expect("descriptors"));
    fixture.assert_kept("API", &then, &api(api_messages::DESCRIPTORS));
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
    let fixture = Fixture::of_last_release();
    let (mut then, mut now) = (BTreeSet::new(), BTreeSet::new());
    for (command, old) in fixture.files("help") {
        let new = fixture.succeeds(&format!("{} -h", command.trim_start_matches("hearth")));
        then.extend(flags(&old).iter().map(|flag| format!("{command} {flag}")));
        now.extend(flags(&new).iter().map(|flag| format!("{command} {flag}")));
        // A silence has to name its scope, as CHANGELOG.md says. The manual's examples always did.
        let needs_scope = usize::from(command == "hearth alarm silence");
        assert!(required(&new) <= required(&old) + needs_scope, "{command} requires more than in the last release");
    }
    fixture.assert_kept("command line", &then, &now);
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
    let fixture = Fixture::of_last_release();
    fixture.assert_kept("JSON keys", &keys(&fixture.text("answers.json")), &now);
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
    const CHANGED: [&str; 6] = [
        "[ledger] keep =",
        "[mysql] audit_retention =",
        "[mysql] missed_retention =",
        "[mysql] retention =",
        "[mysql] tls =",
        "[node] max_feature_level =",
    ];
    let compared = |template: &str| -> BTreeSet<String> {
        let name_if_changed = |fact: String| match CHANGED.into_iter().find(|name| fact.starts_with(name)) {
            Some(name) => name.to_owned(),
            None => fact,
        };
        settings(template).into_iter().map(name_if_changed).collect()
    };
    let fixture = Fixture::of_last_release();
    fixture.succeeds("config check settings.toml");
    let now = fixture.succeeds("config init - --name a --data-dir /data");
    fixture.assert_kept("settings", &compared(&fixture.text("settings.toml")), &compared(&now));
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
