//! Writes the OpenAPI description of the API over HTTP: `proto/openapi.toml`, with a path for each call and a schema for each message.

use std::error::Error;

use heck::ToSnakeCase as _;
use protox::prost_reflect::{DescriptorPool, FieldDescriptor, Kind, MessageDescriptor, MethodDescriptor};
use serde_json::{Map, Value, json};

use super::json::{methods, only_reads, returns_file};
use super::schemas::{Direction, Schemas, comment};

const TIME: &str = "2026-11-01 in the plant's zone, 2026-11-01T06:00:00Z, 24h (ago), or Unix ms.";

pub fn description(pool: &DescriptorPool) -> Result<Value, Box<dyn Error>> {
    let mut paths = Map::new();
    let mut schemas = Schemas::new(pool)?;
    for method in methods(pool) {
        let path = format!("/api/v1/{}/{}", method.parent_service().name(), method.name());
        paths.insert(path, operations(&method, &caller(pool, &method)?, &mut schemas));
    }
    let mut description: Value = toml::from_str(&std::fs::read_to_string("../proto/openapi.toml")?)?;
    object(&mut description, "/info")?.insert("version".to_owned(), std::env::var("CARGO_PKG_VERSION")?.into());
    object(&mut description, "/paths")?.extend(paths);
    object(&mut description, "/components/schemas")?.extend(schemas.into_components());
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

/// POST, and for a call that only reads also GET.
fn operations(method: &MethodDescriptor, caller: &str, schemas: &mut Schemas) -> Value {
    let service = method.parent_service().name().to_owned();
    let id = format!("{service}_{}", method.name());
    let comment = comment(&method.parent_file(), method.path());
    let mut shared = Map::from_iter([
        ("tags".to_owned(), json!([service])),
        ("summary".to_owned(), format!("{service}: {}", method.name().to_snake_case().replace('_', " ")).into()),
        ("description".to_owned(), format!("{comment} Who may call it: {caller}.").trim().into()),
        ("responses".to_owned(), responses(method, schemas)),
    ]);
    if caller == "anyone" {
        shared.insert("security".to_owned(), json!([{}]));
    }
    let operation = |id: String, key: &str, request: Value| {
        let own = [("operationId".to_owned(), id.into()), (key.to_owned(), request)];
        Value::from_iter(shared.clone().into_iter().chain(own))
    };
    let request = schemas.reference(&method.input(), Direction::Request);
    let body = json!({ "required": true, "content": { "application/json": { "schema": request } } });
    let mut operations = Map::from_iter([("post".to_owned(), operation(id.clone(), "requestBody", body))]);
    if only_reads(method) {
        let mut parameters = parameters(&method.input(), "", schemas);
        if returns_file(method) {
            parameters.push(json!({ "$ref": "#/components/parameters/bom" }));
        }
        let id = format!("{id}_{}", if returns_file(method) { "Download" } else { "Query" });
        operations.insert("get".to_owned(), operation(id, "parameters", parameters.into()));
    }
    operations.into()
}

fn responses(method: &MethodDescriptor, schemas: &mut Schemas) -> Value {
    let bytes = json!({ "type": "string", "format": "binary" });
    let mut description = method.output().name().to_owned();
    let content = if returns_file(method) {
        "A file. The headers Content-Type and Content-Disposition have its type and name.".clone_into(&mut description);
        // Generators know only the first of these.
        json!({ "application/octet-stream": { "schema": bytes }, "*/*": { "schema": bytes } })
    } else if method.is_server_streaming() {
        // `schema` describes the whole body: with a message there, a generated client would parse all lines as one.
        let message = schemas.reference(&method.output(), Direction::Reply);
        let item = json!({ "anyOf": [message, { "$ref": "#/components/schemas/Error" }] });
        json!({ "application/x-ndjson": { "schema": bytes, "x-oai-itemSchema": item } })
    } else {
        json!({ "application/json": { "schema": schemas.reference(&method.output(), Direction::Reply) } })
    };
    json!({
        "200": { "description": description, "content": content },
        "default": { "$ref": "#/components/responses/Error" },
    })
}

/// The fields of `message` in a query. Those of an inner message have its name and a dot as their `prefix`.
fn parameters(message: &MessageDescriptor, prefix: &str, schemas: &mut Schemas) -> Vec<Value> {
    let of_field = |field: FieldDescriptor| {
        let name = format!("{prefix}{}", field.name());
        match field.kind() {
            Kind::Message(inner) if !field.is_map() && !field.is_list() => {
                parameters(&inner, &format!("{name}."), schemas)
            }
            Kind::Message(_) => {
                let content = json!({ "application/json": { "schema": schemas.property(&field, Direction::Request) } });
                vec![json!({ "name": name, "in": "query", "content": content })]
            }
            Kind::Uint64 if ["from", "to", "after"].contains(&field.name()) => {
                let schema = json!({ "type": ["integer", "string"] });
                vec![json!({ "name": name, "in": "query", "schema": schema, "description": TIME })]
            }
            _ => vec![json!({ "name": name, "in": "query", "schema": schemas.property(&field, Direction::Request) })],
        }
    };
    message.fields().flat_map(of_field).collect()
}
