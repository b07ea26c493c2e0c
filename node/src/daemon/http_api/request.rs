//! A request's JSON, or its query, as the bytes of its message.
//!
//! Fields have the names of the proto files, enums are words in lower case and bytes are hex digits, as in replies. Numbers, booleans and
//! objects may also be text, and a list with one element may be that element: a query has nothing else.

use std::borrow::Cow;
use std::fmt::Display;
use std::time::Duration;

use api_messages::json_calls::JsonCall;
use axum::body::Body;
use client::time::Zone;
use http_body_util::BodyExt as _;
use message_codes::coded;
use message_codes::escaped;
use prost::Message as _;
use prost::encoding::{bytes as length_delimited, string};
use prost_reflect::{DynamicMessage, FieldDescriptor, Kind, MessageDescriptor, Value as Field};
use serde_json::value::RawValue;
use serde_json::{Map, Number, Value};
use tokio::time::timeout;
use tonic::Status;

use super::json_parts::for_each;
use super::times::to_unix_ms;
use super::wrong_values::{shortened, wrong};
use crate::daemon::request_limits::{Values, descriptor, receive_json};

const DISCARD_LIMIT: Duration = Duration::from_secs(1);
const LARGE_DISCARD_LIMIT: Duration = Duration::from_secs(60);

pub(super) async fn from_body(call: &'static JsonCall, body: &mut Body) -> Result<Vec<u8>, Status> {
    let received = receive_json(call, body).await?;
    let encoded = tokio::task::spawn_blocking(move || encode_json(call, received.bytes()));
    encoded.await.map_err(|error| Status::internal(error.to_string()))?
}

/// Reads the rest of a request, since some clients drop a response that comes while they still send. One that `is_too_large` may take
/// longer than the response should wait.
pub(super) async fn discard(mut body: Body, is_too_large: bool) {
    let mut rest = Box::pin(async move { while let Some(Ok(_)) = body.frame().await {} });
    if timeout(DISCARD_LIMIT, &mut rest).await.is_err() && is_too_large {
        tokio::spawn(timeout(LARGE_DISCARD_LIMIT, rest));
    }
}

/// A name that is given several times is a list. `span.from` is the field `from` of the object `span`.
pub(super) fn query_fields(query: &str) -> Map<String, Value> {
    let mut fields = Map::new();
    for (name, value) in url::form_urlencoded::parse(query.as_bytes()).filter(|(_, value)| !value.is_empty()) {
        let field = match name.split_once('.') {
            Some((outer, inner)) => match fields.entry(outer).or_insert_with(|| Map::new().into()) {
                Value::Object(object) => object.entry(inner).or_insert(Value::Null),
                text => text,
            },
            None => fields.entry(name).or_insert(Value::Null),
        };
        match field {
            Value::Array(values) => values.push(value.into()),
            first @ Value::Null => *first = value.into(),
            first => *first = Value::Array(vec![first.take(), value.into()]),
        }
    }
    fields
}

/// Times without a zone are in `zone`.
pub(super) fn from_query(call: &JsonCall, mut fields: Map<String, Value>, zone: &Zone) -> Result<Vec<u8>, Status> {
    to_unix_ms(&descriptor(call), &mut fields, zone)?;
    encode_json(call, Value::Object(fields).to_string().as_bytes())
}

/// No text at all is an empty message.
fn encode_json(call: &JsonCall, text: &[u8]) -> Result<Vec<u8>, Status> {
    let text = text.strip_prefix("\u{FEFF}".as_bytes()).unwrap_or(text).trim_ascii();
    if text.is_empty() {
        return Ok(Vec::new());
    }
    let request = descriptor(call);
    let refused =
        |error: &dyn Display| coded!(error::RequestNotJson { error, message: request.name() }).invalid_argument();
    let json: &RawValue = serde_json::from_slice(text).map_err(|error| refused(&error))?;
    if !json.get().starts_with('{') {
        return Err(refused(&"it is no object"));
    }
    Encoder::default().message(&request, json, "")
}

/// Encodes one request, value by value. A `path` names a value in errors.
#[derive(Default)]
struct Encoder {
    values: Values,
}

impl Encoder {
    /// `prefix` begins the paths of its fields.
    fn message(&mut self, message: &MessageDescriptor, object: &RawValue, prefix: &str) -> Result<Vec<u8>, Status> {
        let mut encoded = Vec::new();
        for_each(object, |name, value| {
            let path = format!("{prefix}{}", shortened(name));
            let Some(field) = message.get_field_by_name(name).or_else(|| message.get_field_by_json_name(name)) else {
                let fields = Vec::from_iter(message.fields().map(|field| field.name().to_owned())).join(", ");
                let fields = if fields.is_empty() { "none" } else { &fields };
                let field = escaped(&shortened(&path));
                return Err(coded!(error::RequestFieldUnknown { field, fields }).invalid_argument());
            };
            if value.get() == "null" { Ok(()) } else { self.field(&field, value, &path, &mut encoded) }
        })?;
        Ok(encoded)
    }

    /// Appends all values of `field` to `out`.
    fn field(&mut self, field: &FieldDescriptor, json: &RawValue, path: &str, out: &mut Vec<u8>) -> Result<(), Status> {
        let quoted = field.kind().as_message().and_then(|_| text(json));
        let json = quoted.as_deref().and_then(|text| serde_json::from_str(text).ok()).unwrap_or(json);
        match field.kind() {
            Kind::Message(entry) if field.is_map() && json.get().starts_with('{') => for_each(json, |key, value| {
                self.values.add(field)?;
                let mut pair = Vec::new();
                string::encode(entry.map_entry_key_field().number(), &key.to_owned(), &mut pair);
                self.value(&entry.map_entry_value_field(), value, &format!("{path}.{}", shortened(key)), &mut pair)?;
                length_delimited::encode(field.number(), &pair, out);
                Ok(())
            }),
            _ if field.is_map() => Err(wrong(path, json, "an object").invalid_argument()),
            _ if field.is_list() && json.get().starts_with('[') => {
                let mut indexes = 0_u32..;
                for_each(json, |_, value| {
                    self.value(field, value, &format!("{path}[{}]", indexes.next().unwrap_or_default()), out)
                })
            }
            _ => self.value(field, json, path, out),
        }
    }

    /// Appends one value of `field` to `out`. Those of a list may follow one another in this way.
    fn value(&mut self, field: &FieldDescriptor, json: &RawValue, path: &str, out: &mut Vec<u8>) -> Result<(), Status> {
        self.values.add(field)?;
        match field.kind() {
            Kind::Message(inner) if json.get().starts_with('{') => {
                length_delimited::encode(field.number(), &self.message(&inner, json, &format!("{path}."))?, out);
            }
            kind => {
                let value =
                    scalar(&kind, json).ok_or_else(|| wrong(path, json, &expected(&kind)).invalid_argument())?;
                let mut alone = DynamicMessage::new(field.parent_message().clone());
                alone.set_field(field, if field.is_list() { Field::List(vec![value]) } else { value });
                alone.encode_raw(out);
            }
        }
        Ok(())
    }
}

/// The content of a JSON string.
fn text(json: &RawValue) -> Option<Cow<'_, str>> {
    let quoted = Some(json.get()).filter(|json| json.starts_with('"'))?;
    serde_json::from_str(quoted).map(Cow::Borrowed).or_else(|_| serde_json::from_str(quoted).map(Cow::Owned)).ok()
}

fn scalar(kind: &Kind, json: &RawValue) -> Option<Field> {
    match kind {
        Kind::String => text(json).map(|text| Field::String(text.into_owned())),
        Kind::Bytes => from_hex(&text(json)?).map(|bytes| Field::Bytes(bytes.into())),
        _ => {
            let number = || json.get().parse::<Number>().ok().map(|number| number.to_string().into());
            from_word(kind, &text(json).or_else(number).unwrap_or(Cow::Borrowed(json.get())))
        }
    }
}

/// A number, a boolean, or the value of an enum.
fn from_word(kind: &Kind, text: &str) -> Option<Field> {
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
        Kind::Enum(choices) => {
            choices.values().find(|choice| word(choice.name()) == text).map(|choice| Field::EnumNumber(choice.number()))
        }
        Kind::String | Kind::Bytes | Kind::Message(_) => None,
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

#[cfg(test)]
mod tests {
    use api_messages::admin;
    use api_messages::json_calls::{JSON_CALLS, to_json};
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;
    use serde_json::json;
    use tonic::Code;

    use super::*;

    fn of_query(call: &str, query: &str) -> Vec<u8> {
        let zone = Zone::named("Asia/Shanghai").expect("valid");
        from_query(JsonCall::named(call).expect("valid"), query_fields(query), &zone).expect("valid")
    }

    fn encoded(call: &str, json: &Value) -> Result<Vec<u8>, Status> {
        encode_json(JsonCall::named(call).expect("valid"), json.to_string().as_bytes())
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
        let bytes = of_query("Readings/Export", "meters=a&meters=b+c&missed=true&line=");
        let meters = vec!["a".to_owned(), "b c".to_owned()];
        let expected = admin::ExportReadingsRequest { meters, missed: true, ..Default::default() };
        assert_eq!(admin::ExportReadingsRequest::decode(&*bytes).expect("valid"), expected);
    }

    #[test]
    fn a_query_gives_inner_fields_by_a_dot_or_as_json() {
        let summary = of_query("Ledger/Summary", "span.from=19700102&by=day");
        assert_eq!(
            admin::LedgerSummaryRequest::decode(&*summary).expect("valid").span.expect("valid").from,
            16 * 3_600_000
        );
        for query in ["place.building=7", r#"place={"building":"7"}"#] {
            let request = admin::GetBuildingRequest::decode(&*of_query("Billing/GetBuilding", query)).expect("valid");
            assert_eq!(request.place.get("building").expect("a building"), "7");
        }
        let compared = of_query("Heat/Compare", r#"subjects=[{"meter":"a"},{"meter":"b"}]"#);
        assert_eq!(admin::CompareRequest::decode(&*compared).expect("valid").subjects.len(), 2);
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
                let descriptor = descriptor(call);
                for field in descriptor.fields() {
                    match encoded(call.name, &json!({ field.name(): value })) {
                        Ok(bytes) => prop_assert!(DynamicMessage::decode(descriptor.clone(), &*bytes).is_ok()),
                        Err(status) => prop_assert_eq!(status.code(), Code::InvalidArgument),
                    }
                }
            }
        }
    }
}
