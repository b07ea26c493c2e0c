//! Writes the OpenAPI description of the API over HTTP: `proto/openapi.toml`, with a path for each call and a schema for each message.

use std::error::Error;

use heck::ToUpperCamelCase as _;
use protox::prost_reflect::{
    DescriptorPool, FieldDescriptor, FileDescriptor, Kind, MessageDescriptor, MethodDescriptor,
};
use serde_json::{Map, Value, json};

use super::json::{INLINE, LEFT_OUT, NEVER_NULL, methods, returns_file};

type Schemas = Map<String, Value>;

pub fn description(pool: &DescriptorPool) -> Result<Value, Box<dyn Error>> {
    let mut paths = Map::new();
    let mut schemas = Schemas::new();
    for method in methods(pool) {
        let path = format!("/api/v1/{}/{}", method.parent_service().name(), method.name());
        paths.insert(path, operations(&method, &caller(pool, &method)?, &mut schemas));
    }
    let mut description: Value = toml::from_str(&std::fs::read_to_string("proto/openapi.toml")?)?;
    object(&mut description, "/info")?.insert("version".to_owned(), std::env::var("CARGO_PKG_VERSION")?.into());
    object(&mut description, "/paths")?.extend(paths);
    object(&mut description, "/components/schemas")?.extend(schemas);
    Ok(description)
}

fn object<'a>(description: &'a mut Value, pointer: &str) -> Result<&'a mut Map<String, Value>, String> {
    let found = description.pointer_mut(pointer).and_then(Value::as_object_mut);
    found.ok_or_else(|| format!("protocol/proto/openapi.toml has no table {pointer}"))
}

/// The least role, in lower case.
fn caller(pool: &DescriptorPool, method: &MethodDescriptor) -> Result<String, &'static str> {
    let option = pool.get_extension_by_name("hearth.rules.caller").ok_or("rules.proto has no option `caller`")?;
    let number = method.options().get_extension(&option).as_enum_number().unwrap_or_default();
    let value = pool.get_enum_by_name("hearth.rules.Caller").and_then(|callers| callers.get_value(number));
    Ok(value.ok_or("rules.proto has no enum `Caller`")?.name().to_lowercase())
}

fn operations(method: &MethodDescriptor, caller: &str, schemas: &mut Schemas) -> Value {
    let service = method.parent_service().name().to_owned();
    let bytes = json!({ "type": "string", "format": "binary" });
    let content = if returns_file(method) {
        json!({ "application/octet-stream": { "schema": bytes } })
    } else if method.is_server_streaming() {
        // `schema` describes the whole body: with a message there, a generated client would parse all lines as one.
        json!({ "application/x-ndjson": { "schema": bytes, "x-oai-itemSchema": reference(&method.output(), schemas) } })
    } else {
        json!({ "application/json": { "schema": reference(&method.output(), schemas) } })
    };
    let responses = json!({
        "200": { "description": method.output().name(), "content": content },
        "default": { "$ref": "#/components/responses/Error" },
    });
    let comment = comment(&method.parent_file(), method.path());
    let mut operations = Map::new();
    let post = json!({
        "operationId": format!("{service}_{}", method.name()),
        "tags": [service],
        "description": format!("{comment} Who may call it: {caller}.").trim(),
        "requestBody": {
            "required": true,
            "content": { "application/json": { "schema": reference(&method.input(), schemas) } },
        },
        "responses": responses,
    });
    operations.insert("post".to_owned(), post);
    if returns_file(method) && caller == "viewer" {
        let parameters: Vec<_> = method.input().fields().filter_map(|field| parameter(&field, schemas)).collect();
        let get = json!({
            "operationId": format!("{service}_{}_Download", method.name()),
            "tags": [service],
            "description": comment,
            "parameters": parameters,
            "responses": responses,
        });
        operations.insert("get".to_owned(), get);
    }
    operations.into()
}

/// `None` for a field that a query cannot hold.
fn parameter(field: &FieldDescriptor, schemas: &mut Schemas) -> Option<Value> {
    let is_plain = !matches!(field.kind(), Kind::Message(_));
    is_plain.then(|| json!({ "name": field.name(), "in": "query", "schema": property(field, schemas) }))
}

/// Adds the schema of `message` to `schemas`, and those of the messages in it.
fn reference(message: &MessageDescriptor, schemas: &mut Schemas) -> Value {
    let name = message.full_name().trim_start_matches(message.package_name()).to_upper_camel_case();
    if !schemas.contains_key(&name) {
        // A message may contain itself.
        schemas.insert(name.clone(), Value::Null);
        let description = comment(&message.parent_file(), message.path());
        let schema =
            json!({ "type": "object", "description": description, "properties": properties(message, schemas) });
        schemas.insert(name.clone(), schema);
    }
    json!({ "$ref": format!("#/components/schemas/{name}") })
}

fn properties(message: &MessageDescriptor, schemas: &mut Schemas) -> Map<String, Value> {
    let mut all = Map::new();
    for field in message.fields().filter(|field| !is_among(field, &LEFT_OUT)) {
        match field.kind() {
            Kind::Message(inner) if is_among(&field, &INLINE) => all.extend(properties(&inner, schemas)),
            _ => drop(all.insert(field.name().to_owned(), property(&field, schemas))),
        }
    }
    all
}

fn is_among(field: &FieldDescriptor, names: &[&str]) -> bool {
    names.contains(&format!("{}.{}", field.parent_message().name(), field.name()).as_str())
}

fn property(field: &FieldDescriptor, schemas: &mut Schemas) -> Value {
    let mut schema = match field.kind() {
        Kind::Message(entry) if field.is_map() => {
            json!({ "type": "object", "additionalProperties": value(&entry.map_entry_value_field().kind(), schemas) })
        }
        kind if field.is_list() => json!({ "type": "array", "items": value(&kind, schemas) }),
        // Keys beside a reference are ignored. With a `type` beside `allOf`, a generator overlooks `nullable`.
        Kind::Message(inner) => json!({ "allOf": [reference(&inner, schemas)] }),
        kind => value(&kind, schemas),
    };
    if let Some(keys) = schema.as_object_mut() {
        if field.supports_presence() && !is_among(field, &NEVER_NULL) {
            keys.insert("nullable".to_owned(), true.into());
        }
        let comment = comment(&field.parent_file(), field.path());
        if !comment.is_empty() {
            keys.insert("description".to_owned(), comment.into());
        }
    }
    schema
}

fn value(kind: &Kind, schemas: &mut Schemas) -> Value {
    match kind {
        Kind::Message(message) => reference(message, schemas),
        // No list of values: a generated client would refuse those of a later release.
        Kind::Enum(choices) => {
            let prefix = format!("{}_", heck::AsShoutySnakeCase(choices.name()));
            let word = |name: &str| name.strip_prefix(&prefix).unwrap_or(name).to_lowercase();
            let words: Vec<_> = choices.values().map(|value| word(value.name())).collect();
            json!({ "type": "string", "x-extensible-enum": words })
        }
        Kind::String => json!({ "type": "string" }),
        Kind::Bytes => json!({ "type": "string", "format": "hex" }),
        Kind::Bool => json!({ "type": "boolean" }),
        Kind::Double | Kind::Float => json!({ "type": "number", "format": "double" }),
        _ => json!({ "type": "integer", "format": "int64" }),
    }
}

/// The comment above the item with this `path`, in one line.
fn comment(file: &FileDescriptor, path: &[i32]) -> String {
    let locations = file.file_descriptor_proto().source_code_info.iter().flat_map(|info| &info.location);
    let found =
        locations.filter(|location| location.path == path).find_map(|location| location.leading_comments.as_ref());
    found.map(|text| Vec::from_iter(text.split_whitespace()).join(" ")).unwrap_or_default()
}
