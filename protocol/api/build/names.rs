//! Writes what the requests of each call name, from `proto/names.toml`.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;

use heck::ToUpperCamelCase as _;
use protox::prost_reflect::{FieldDescriptor, Kind, MessageDescriptor, MethodDescriptor};
use serde::Deserialize;

const FILE: &str = "protocol/proto/names.toml";

/// Lists of fields, by what they name.
type Lists = BTreeMap<String, Vec<String>>;

#[derive(Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Declarations {
    before: Lists,
    within: Lists,
    plain: Lists,
}

enum Rule<'a> {
    Before(&'a str),
    Within(&'a str),
    Plain,
}

struct Generator<'a> {
    declarations: &'a Declarations,
    used: BTreeSet<String>,
    /// Elements of the table of naming fields.
    table: String,
    errors: BTreeSet<String>,
}

impl Declarations {
    fn rule(&self, key: &str) -> Option<Rule<'_>> {
        fn kind<'a>(lists: &'a Lists, key: &str) -> Option<&'a str> {
            lists.iter().find(|(_, keys)| keys.iter().any(|listed| listed == key)).map(|(kind, _)| kind.as_str())
        }
        let before = kind(&self.before, key).map(Rule::Before);
        let within = kind(&self.within, key).map(Rule::Within);
        before.or(within).or(kind(&self.plain, key).map(|_| Rule::Plain))
    }

    /// Rust for `calls`, which a user with an area may make.
    pub fn generate(&self, calls: &[MethodDescriptor]) -> Result<String, String> {
        let mut generator =
            Generator { declarations: self, used: BTreeSet::new(), table: String::new(), errors: BTreeSet::new() };
        let arms: String = calls.iter().map(|call| generator.arm(call)).collect();
        let keys = [&self.before, &self.within, &self.plain].into_iter().flat_map(BTreeMap::values).flatten();
        for key in keys.filter(|key| !generator.used.contains(*key)) {
            generator.errors.insert(format!("{FILE}: no request has {key}: remove it"));
        }
        if !generator.errors.is_empty() {
            return Err(Vec::from_iter(generator.errors).join("; "));
        }
        Ok(format!(
            "const NAMING_FIELDS: &[NamingField] = &[\n{}];\n\
             fn collect(call: &str, message: &[u8], names: &mut Vec<Name>) -> Result<(), prost::DecodeError> {{\n\
             match call {{\n{arms}_ => {{}}\n}}\nOk(())\n}}\n",
            generator.table
        ))
    }
}

impl Generator<'_> {
    fn arm(&mut self, call: &MethodDescriptor) -> String {
        let path = format!("/{}/{}", call.parent_service().full_name(), call.name());
        let statements = self.statements(&path, &call.input(), "");
        if call.is_client_streaming() {
            self.errors.insert(format!("{path} takes a stream, whose names cannot be checked before it runs"));
        }
        if statements.is_empty() {
            return statements;
        }
        let request = call.input().name().to_upper_camel_case();
        format!("{path:?} => {{ let it = <admin::{request} as prost::Message>::decode(message)?; {statements} }}\n")
    }

    /// They add the names of the message `it`, whose fields have paths that begin with `prefix`.
    fn statements(&mut self, call: &str, message: &MessageDescriptor, prefix: &str) -> String {
        let mut code = String::new();
        for field in message.fields() {
            let name = field.name();
            let path = format!("{prefix}{name}");
            match field.kind() {
                Kind::Bool => {}
                Kind::Message(inner) if !field.is_map() => {
                    let inner = self.statements(call, &inner, &format!("{path}."));
                    if !inner.is_empty() {
                        let _ = write!(code, "for it in it.{name}.iter() {{ {inner} }}");
                    }
                }
                _ => code += &self.statement(call, &field, &path),
            }
        }
        code
    }

    fn statement(&mut self, call: &str, field: &FieldDescriptor, path: &str) -> String {
        let name = field.name();
        let qualified = format!("{}.{name}", field.parent_message().name());
        let declarations = self.declarations;
        let found = [qualified.as_str(), name].into_iter().find_map(|key| Some((key, declarations.rule(key)?)));
        let Some((key, rule)) = found else {
            self.errors.insert(format!("{FILE} does not say what {qualified} names: add it"));
            return String::new();
        };
        self.used.insert(key.to_owned());
        let (Rule::Before(kind) | Rule::Within(kind)) = rule else { return String::new() };
        let is_checked_before = matches!(rule, Rule::Before(_));
        let _ = writeln!(
            self.table,
            "NamingField {{ call: {call:?}, path: {path:?}, kind: {kind:?}, is_checked_before: {is_checked_before} }},"
        );
        let variant = kind.to_upper_camel_case();
        if !is_checked_before {
            String::new()
        } else if field.is_list() || field.supports_presence() {
            format!("names.extend(it.{name}.iter().cloned().map(Name::{variant}));")
        } else {
            format!("names.push(Name::{variant}(it.{name}.clone()));")
        }
    }
}
