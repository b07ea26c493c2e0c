//! The JSON schemas of the API's messages, for the OpenAPI description.
//!
//! A reply has every field, and a request may leave any out. So a message that occurs in both has two schemas: `Tariff` for requests, and
//! `TariffOutput` for replies.

use std::collections::{BTreeMap, BTreeSet};
use std::error::Error;

use heck::ToUpperCamelCase as _;
use protox::prost_reflect::{
    DescriptorPool, FieldDescriptor, FileDescriptor, Kind, MessageDescriptor, MethodDescriptor,
};
use serde_json::{Map, Value, json};

use super::json::{INLINE, LEFT_OUT, NEVER_NULL, OMITTED_IF_ABSENT, PACKAGE, methods};

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Direction {
    Request,
    Reply,
}

pub struct Schemas {
    components: Map<String, Value>,
    /// The full names of the messages that occur in requests.
    in_requests: BTreeSet<String>,
    /// `proto/choices.toml`
    choices: BTreeMap<String, Vec<String>>,
}

impl Schemas {
    pub fn new(pool: &DescriptorPool) -> Result<Self, Box<dyn Error>> {
        let choices: BTreeMap<String, _> = toml::from_str(&std::fs::read_to_string("../proto/choices.toml")?)?;
        let is_text_field = |name: &str| {
            let field = name.split_once('.').and_then(|(message, field)| {
                pool.get_message_by_name(&format!("{PACKAGE}.{message}"))?.get_field_by_name(field)
            });
            field.is_some_and(|field| field.kind() == Kind::String)
        };
        if let Some(name) = choices.keys().find(|name| !is_text_field(name)) {
            return Err(format!("protocol/proto/choices.toml: {name} is no text field").into());
        }
        let mut in_requests = BTreeSet::new();
        let mut waiting = Vec::from_iter(methods(pool).iter().map(MethodDescriptor::input));
        while let Some(message) = waiting.pop() {
            if in_requests.insert(message.full_name().to_owned()) {
                waiting.extend(message.fields().filter_map(|field| field.kind().as_message().cloned()));
            }
        }
        Ok(Self { components: Map::new(), in_requests, choices })
    }

    /// The schemas that were referred to, by name.
    pub fn into_components(self) -> Map<String, Value> {
        self.components
    }

    /// Refers to the schema of `message`, and adds it with those of the messages in it.
    pub fn reference(&mut self, message: &MessageDescriptor, direction: Direction) -> Value {
        let mut name = message.full_name().trim_start_matches(message.package_name()).to_upper_camel_case();
        if direction == Direction::Reply && self.in_requests.contains(message.full_name()) {
            name.push_str("Output");
        }
        if !self.components.contains_key(&name) {
            // A message may contain itself.
            self.components.insert(name.clone(), Value::Null);
            let schema = self.object(message, direction);
            self.components.insert(name.clone(), schema);
        }
        json!({ "$ref": format!("#/components/schemas/{name}") })
    }

    fn object(&mut self, message: &MessageDescriptor, direction: Direction) -> Value {
        let fields = written_fields(message);
        let properties =
            Map::from_iter(fields.iter().map(|field| (field.name().to_owned(), self.property(field, direction))));
        let description = comment(&message.parent_file(), message.path());
        if direction == Direction::Request {
            return json!({ "type": "object", "description": description, "properties": properties });
        }
        let always_written = fields.iter().filter(|field| !is_among(field, &OMITTED_IF_ABSENT));
        let required = BTreeSet::from_iter(always_written.map(FieldDescriptor::name));
        json!({ "type": "object", "description": description, "required": required, "properties": properties })
    }

    /// The schema of a field, with its comment.
    pub fn property(&mut self, field: &FieldDescriptor, direction: Direction) -> Value {
        let mut schema = match field.kind() {
            Kind::Message(entry) if field.is_map() => {
                json!({ "type": "object", "additionalProperties": self.value(&entry.map_entry_value_field(), direction) })
            }
            _ if field.is_list() => json!({ "type": "array", "items": self.value(field, direction) }),
            _ => self.value(field, direction),
        };
        if field.supports_presence() && !is_among(field, &NEVER_NULL) && !is_among(field, &OMITTED_IF_ABSENT) {
            schema = or_null(schema);
        }
        let comment = comment(&field.parent_file(), field.path());
        if let Some(keys) = schema.as_object_mut().filter(|_| !comment.is_empty()) {
            keys.insert("description".to_owned(), comment.into());
        }
        schema
    }

    /// The schema of one value of a field, which may be a list.
    fn value(&mut self, field: &FieldDescriptor, direction: Direction) -> Value {
        match field.kind() {
            Kind::Message(message) => self.reference(&message, direction),
            Kind::Enum(choices) => {
                let prefix = format!("{}_", heck::AsShoutySnakeCase(choices.name()));
                let word = |name: &str| name.strip_prefix(&prefix).unwrap_or(name).to_lowercase();
                json!({ "type": "string", "enum": Vec::from_iter(choices.values().map(|value| word(value.name()))) })
            }
            Kind::String => match self.choices.get(&short_name(field)) {
                Some(words) => json!({ "type": "string", "enum": words }),
                None => json!({ "type": "string" }),
            },
            Kind::Bytes => json!({ "type": "string", "format": "hex" }),
            Kind::Bool => json!({ "type": "boolean" }),
            Kind::Double | Kind::Float => json!({ "type": "number", "format": "double" }),
            _ => json!({ "type": "integer", "format": "int64" }),
        }
    }
}

/// The fields that the JSON of `message` has. Of two with one name the later counts.
fn written_fields(message: &MessageDescriptor) -> Vec<FieldDescriptor> {
    let written = |field: FieldDescriptor| match field.kind() {
        Kind::Message(inner) if is_among(&field, &INLINE) => written_fields(&inner),
        _ if is_among(&field, &LEFT_OUT) => Vec::new(),
        _ => vec![field],
    };
    message.fields().flat_map(written).collect()
}

fn or_null(mut schema: Value) -> Value {
    let is_plain = schema.get("enum").is_none();
    match schema.get_mut("type").filter(|_| is_plain) {
        Some(kind) => {
            *kind = json!([kind.take(), "null"]);
            schema
        }
        None => json!({ "oneOf": [schema, { "type": "null" }] }),
    }
}

/// `Message.field`
fn short_name(field: &FieldDescriptor) -> String {
    format!("{}.{}", field.parent_message().name(), field.name())
}

fn is_among(field: &FieldDescriptor, names: &[&str]) -> bool {
    names.contains(&short_name(field).as_str())
}

/// The comment above the item with this `path`, in one line.
pub fn comment(file: &FileDescriptor, path: &[i32]) -> String {
    let locations = file.file_descriptor_proto().source_code_info.iter().flat_map(|info| &info.location);
    let found =
        locations.filter(|location| location.path == path).find_map(|location| location.leading_comments.as_ref());
    found.map(|text| Vec::from_iter(text.split_whitespace()).join(" ")).unwrap_or_default()
}
