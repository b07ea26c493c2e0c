//! A request's JSON, or its query, as the bytes of its message.
//!
//! Fields have the names of the proto files, enums are words in lower case and bytes are hex digits, as in replies. Numbers and booleans
//! may also be text, and a list with one element may be that element: a query has nothing else.

use std::collections::HashMap;
use std::sync::LazyLock;
use std::time::Duration;

use axum::body::Body;
use http_body_util::BodyExt as _;
use prost::Message as _;
use prost_reflect::{DescriptorPool, DynamicMessage, FieldDescriptor, Kind, MapKey, MessageDescriptor, Value as Field};
use protocol::api::json_calls::JsonCall;
use protocol::api::{Caller, DESCRIPTORS, caller_of};
use protocol::coded;
use protocol::codes::{Message, escaped};
use serde_json::{Map, Value};
use tonic::{Code, Status};

/// A file takes twice its size as hex digits. The call's own limit applies after that.
const BYTES_MAX: usize = 2 * api::UPLOAD_BYTES_MAX;
/// For calls that need no token.
const ANONYMOUS_BYTES_MAX: usize = 128 << 10;
const DISCARD_LIMIT: Duration = Duration::from_secs(1);
const CHARACTERS_SHOWN: usize = 40;

static MESSAGES: LazyLock<DescriptorPool> =
    LazyLock::new(|| DescriptorPool::decode(DESCRIPTORS).expect("the build has written these descriptors"));

pub(super) async fn from_body(call: &'static JsonCall, body: &mut Body) -> Result<Vec<u8>, Status> {
    let most = if caller_of(&call.path()) == Some(Caller::Anyone) { ANONYMOUS_BYTES_MAX } else { BYTES_MAX };
    let mut text = Vec::new();
    while let Some(frame) = body.frame().await {
        let frame = frame.map_err(|error| Status::invalid_argument(format!("the request cannot be read: {error}")))?;
        text.extend_from_slice(&frame.into_data().unwrap_or_default());
        if text.len() > most {
            return Err(coded!(error::RequestTooLarge { most }).status(Code::OutOfRange));
        }
    }
    let encoded = tokio::task::spawn_blocking(move || encode(call, parse(call, &text)?));
    encoded.await.map_err(|error| Status::internal(error.to_string()))?
}

/// Some clients drop a response that comes while they still send their request.
pub(super) async fn discard(mut body: Body) {
    let _ = tokio::time::timeout(DISCARD_LIMIT, async { while let Some(Ok(_)) = body.frame().await {} }).await;
}

/// No text at all is an empty message.
fn parse(call: &JsonCall, text: &[u8]) -> Result<Map<String, Value>, Status> {
    let text = text.strip_prefix("\u{FEFF}".as_bytes()).unwrap_or(text).trim_ascii();
    if text.is_empty() {
        return Ok(Map::new());
    }
    let message = call.request.rsplit('.').next().unwrap_or_default();
    serde_json::from_slice(text).map_err(|error| {
        // The library repeats a text that stands in place of the object, which may be a secret.
        let error = if error.is_data() { "it is no object".to_owned() } else { error.to_string() };
        coded!(error::RequestNotJson { error, message }).invalid_argument()
    })
}

/// A name that is given several times is a list.
pub(super) fn query_fields(query: &str) -> Map<String, Value> {
    let mut fields = Map::new();
    for (name, value) in url::form_urlencoded::parse(query.as_bytes()).filter(|(_, value)| !value.is_empty()) {
        match fields.entry(name).or_insert(Value::Null) {
            Value::Array(values) => values.push(value.into()),
            first @ Value::Null => *first = value.into(),
            first => *first = Value::Array(vec![first.take(), value.into()]),
        }
    }
    fields
}

pub(super) fn encode(call: &JsonCall, fields: Map<String, Value>) -> Result<Vec<u8>, Status> {
    let descriptor =
        MESSAGES.get_message_by_name(call.request).ok_or_else(|| Status::internal("the request has no descriptor"))?;
    Ok(message(&descriptor, fields, "").map_err(Message::invalid_argument)?.encode_to_vec())
}

/// `prefix` begins the names of its fields in errors.
fn message(
    descriptor: &MessageDescriptor,
    fields: Map<String, Value>,
    prefix: &str,
) -> Result<DynamicMessage, Message> {
    let mut message = DynamicMessage::new(descriptor.clone());
    for (name, value) in fields {
        let path = format!("{prefix}{name}");
        let Some(field) = descriptor.get_field_by_name(&name).or_else(|| descriptor.get_field_by_json_name(&name))
        else {
            let fields = Vec::from_iter(descriptor.fields().map(|field| field.name().to_owned())).join(", ");
            let fields = if fields.is_empty() { "none" } else { &fields };
            return Err(coded!(error::RequestFieldUnknown { field: escaped(&shortened(&path)), fields }));
        };
        if !value.is_null() {
            message.set_field(&field, field_value(&field, value, &path)?);
        }
    }
    Ok(message)
}

fn field_value(field: &FieldDescriptor, value: Value, path: &str) -> Result<Field, Message> {
    match (field.kind(), value) {
        (Kind::Message(entry), Value::Object(pairs)) if field.is_map() => {
            let kind = entry.map_entry_value_field().kind();
            let pair = |(key, value): (String, Value)| {
                let value = single(&kind, value, &format!("{path}.{key}"))?;
                Ok((MapKey::String(key), value))
            };
            pairs.into_iter().map(pair).collect::<Result<HashMap<_, _>, _>>().map(Field::Map)
        }
        (_, value) if field.is_map() => Err(wrong(path, &value, "an object")),
        (kind, Value::Array(values)) if field.is_list() => {
            let element = |(index, value)| single(&kind, value, &format!("{path}[{index}]"));
            values.into_iter().enumerate().map(element).collect::<Result<_, _>>().map(Field::List)
        }
        (kind, value) if field.is_list() => Ok(Field::List(vec![single(&kind, value, path)?])),
        (kind, value) => single(&kind, value, path),
    }
}

fn single(kind: &Kind, value: Value, path: &str) -> Result<Field, Message> {
    match (kind, value) {
        (Kind::Message(inner), Value::Object(fields)) => {
            message(inner, fields, &format!("{path}.")).map(Field::Message)
        }
        (Kind::String, Value::String(text)) => Ok(Field::String(text)),
        (kind, value) => scalar(kind, &value).ok_or_else(|| wrong(path, &value, &expected(kind))),
    }
}

fn scalar(kind: &Kind, value: &Value) -> Option<Field> {
    let written = match value {
        Value::Number(_) | Value::Bool(_) => value.to_string(),
        _ => String::new(),
    };
    let text = value.as_str().unwrap_or(&written);
    // Some languages write every number with a fraction.
    let whole = text.strip_suffix(".0").unwrap_or(text);
    match kind {
        Kind::Bool => text.parse().ok().map(Field::Bool),
        Kind::Uint32 | Kind::Fixed32 => whole.parse().ok().map(Field::U32),
        Kind::Uint64 | Kind::Fixed64 => whole.parse().ok().map(Field::U64),
        Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => whole.parse().ok().map(Field::I32),
        Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => whole.parse().ok().map(Field::I64),
        Kind::Float => text.parse().ok().filter(|number: &f32| number.is_finite()).map(Field::F32),
        Kind::Double => text.parse().ok().filter(|number: &f64| number.is_finite()).map(Field::F64),
        Kind::Bytes => from_hex(value.as_str()?).map(|bytes| Field::Bytes(bytes.into())),
        Kind::Enum(choices) => {
            choices.values().find(|choice| word(choice.name()) == text).map(|choice| Field::EnumNumber(choice.number()))
        }
        Kind::String | Kind::Message(_) => None,
    }
}

/// `ORDER_BY_NAME` is `by_name`: the names of enums in requests are one word.
fn word(value: &str) -> String {
    value.split_once('_').map_or(value, |(_, rest)| rest).to_lowercase()
}

fn from_hex(text: &str) -> Option<Vec<u8>> {
    let digit = |letter: &u8| char::from(*letter).to_digit(16);
    let byte = |pair: &[u8]| u8::try_from(digit(pair.first()?)? * 16 + digit(pair.get(1)?)?).ok();
    text.as_bytes().chunks(2).map(byte).collect()
}

fn expected(kind: &Kind) -> String {
    match kind {
        Kind::Bool => "true or false".to_owned(),
        Kind::Uint32 | Kind::Fixed32 => format!("a whole number from 0 to {}", u32::MAX),
        Kind::Uint64 | Kind::Fixed64 => "a whole number from 0 on".to_owned(),
        Kind::Float | Kind::Double => "a number".to_owned(),
        Kind::Bytes => "its bytes as hex digits".to_owned(),
        Kind::Enum(choices) => {
            format!("one of {}", Vec::from_iter(choices.values().map(|choice| word(choice.name()))).join(", "))
        }
        Kind::String => "a text in quotes".to_owned(),
        Kind::Message(_) => "an object".to_owned(),
        _ => "a whole number".to_owned(),
    }
}

pub(super) fn wrong(field: &str, value: &Value, expected: &str) -> Message {
    coded!(error::RequestFieldWrong {
        field: escaped(&shortened(field)),
        value: shortened(&value.to_string()),
        expected
    })
}

fn shortened(text: &str) -> String {
    match text.char_indices().nth(CHARACTERS_SHOWN).and_then(|(end, _)| text.get(..end)) {
        Some(beginning) => format!("{beginning}.."),
        None => text.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;
    use protocol::api::admin;
    use protocol::api::json_calls::{JSON_CALLS, to_json};
    use serde_json::json;

    use super::*;

    fn encoded(call: &str, json: &Value) -> Result<Vec<u8>, Status> {
        let call = JsonCall::named(call).expect("valid");
        encode(call, parse(call, json.to_string().as_bytes())?)
    }

    #[test]
    fn a_wrong_field_is_named_with_its_value_and_what_to_write() {
        for (json, text) in [
            (
                json!({ "meters": [{ "interval_s": -1 }] }),
                "field meters[0].interval_s is -1: write a whole number from 0 to 4294967295",
            ),
            (
                json!({ "meters": [{ "labels": { "unit": 3 } }] }),
                "field meters[0].labels.unit is 3: write a text in quotes",
            ),
            (
                json!({ "meters": [{ "nmae": "a" }] }),
                "the request has no field \"meters[0].nmae\": its fields are name, line,",
            ),
            (
                json!("s3cret"),
                "the request is not JSON: it is no object: send an object with the fields of ImportMetersRequest",
            ),
        ] {
            let refused = encoded("Meters/Import", &json).expect_err("refused");
            assert!(refused.message().starts_with(text), "{}", refused.message());
        }
    }

    #[test]
    fn a_query_gives_numbers_booleans_and_lists() {
        let bytes = encode(
            JsonCall::named("Readings/Export").expect("valid"),
            query_fields("meters=a&meters=b+c&from=7&missed=true&line="),
        )
        .expect("valid");
        let meters = vec!["a".to_owned(), "b c".to_owned()];
        let expected = admin::ExportReadingsRequest { meters, from: 7, missed: true, ..Default::default() };
        assert_eq!(admin::ExportReadingsRequest::decode(&*bytes).expect("valid"), expected);
    }

    #[test]
    fn enums_and_bytes_are_written_as_in_replies() {
        let bytes = encoded("Readings/Explain", &json!({ "telegram": "68fF" })).expect("valid");
        assert_eq!(admin::ExplainRequest::decode(&*bytes).expect("valid").telegram, [0x68, 0xFF]);
        assert!(encoded("Readings/Explain", &json!({ "telegram": "68f" })).is_err());
        let refused = encoded("Lines/List", &json!({ "order": "colour" })).expect_err("refused");
        let last = refused.message().rsplit(", ").next().expect("valid");
        let bytes = encoded("Lines/List", &json!({ "order": last })).expect("valid");
        assert_eq!(to_json(&admin::ListLinesRequest::decode(&*bytes).expect("valid").order()), last);
    }

    fn any_json() -> impl Strategy<Value = Value> {
        let leaf = prop_oneof![
            Just(Value::Null),
            any::<bool>().prop_map(Value::from),
            any::<i64>().prop_map(Value::from),
            any::<f64>().prop_map(Value::from),
            ".{0,4}".prop_map(Value::from)
        ];
        leaf.prop_recursive(2, 8, 3, |inner| {
            prop_oneof![
                prop::collection::vec(inner.clone(), 0..3).prop_map(Value::from),
                ("name|labels|x", inner).prop_map(|(key, value)| json!({ key: value }))
            ]
        })
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, cases: 64, ..ProptestConfig::default() })]

        #[test]
        fn any_value_in_any_field_is_encoded_or_refused_as_invalid(value in any_json()) {
            for call in JSON_CALLS {
                let descriptor = MESSAGES.get_message_by_name(call.request).expect("valid");
                for field in descriptor.fields() {
                    match encode(call, Map::from_iter([(field.name().to_owned(), value.clone())])) {
                        Ok(bytes) => prop_assert!(DynamicMessage::decode(descriptor.clone(), &*bytes).is_ok()),
                        Err(status) => prop_assert_eq!(status.code(), Code::InvalidArgument),
                    }
                }
            }
        }
    }
}
