//! Requests of any call, made from the API's descriptors.

use std::collections::HashMap;
use std::time::Duration;

use bytes::{Buf as _, BufMut as _};
use prost::Message as _;
use prost::encoding::{bytes as byte_field, uint64};
use prost_types::field_descriptor_proto::Type;
use prost_types::{DescriptorProto, FileDescriptorSet};
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};
use tonic::codegen::http::uri::PathAndQuery;
use tonic::metadata::MetadataValue;
use tonic::{Request, Status};

use crate::harness::access::Console;

/// A stream that watches sends what there is, and then nothing for as long as nothing happens.
const QUIET: Duration = Duration::from_secs(1);

pub struct Api {
    /// By full name.
    messages: HashMap<String, DescriptorProto>,
    /// The names of requests, by call.
    inputs: HashMap<String, String>,
}

impl Api {
    pub fn new() -> Self {
        let mut api = Self { messages: HashMap::new(), inputs: HashMap::new() };
        for file in FileDescriptorSet::decode(api_messages::DESCRIPTORS).expect("descriptors").file {
            let package = file.package();
            api.messages.extend(file.message_type.iter().map(|it| (format!(".{package}.{}", it.name()), it.clone())));
            for service in &file.service {
                let call = |method: &str| format!("/{package}.{}/{method}", service.name());
                api.inputs.extend(service.method.iter().map(|it| (call(it.name()), it.input_type().to_owned())));
            }
        }
        api
    }

    /// The paths of all calls.
    pub fn calls(&self) -> impl Iterator<Item = &str> {
        self.inputs.keys().map(String::as_str)
    }

    /// `value` gives the value of a field by its path and whether it is a text. That of a map is `name=value,name=value`.
    pub fn request(&self, call: &str, value: &dyn Fn(&str, bool) -> Option<String>) -> Vec<u8> {
        self.message(&self.messages[&self.inputs[call]], "", value)
    }

    fn message(
        &self,
        message: &DescriptorProto,
        prefix: &str,
        value: &dyn Fn(&str, bool) -> Option<String>,
    ) -> Vec<u8> {
        let mut bytes = Vec::new();
        for field in &message.field {
            let path = format!("{prefix}{}", field.name());
            let tag = field.number().cast_unsigned();
            let is_text = matches!(field.r#type(), Type::String | Type::Bytes | Type::Message);
            if let Some(inner) = self.messages.get(field.type_name()) {
                let inner = self.message(inner, &format!("{path}."), value);
                if !inner.is_empty() {
                    byte_field::encode(tag, &inner, &mut bytes);
                }
                continue;
            }
            match value(&path, is_text) {
                Some(pairs) if field.r#type() == Type::Message => {
                    pairs.split(',').for_each(|pair| byte_field::encode(tag, &map_entry(pair), &mut bytes));
                }
                Some(text) if is_text => byte_field::encode(tag, &text.into_bytes(), &mut bytes),
                Some(number) => uint64::encode(tag, &number.parse().expect(&path), &mut bytes),
                None => {}
            }
        }
        bytes
    }
}

fn map_entry(pair: &str) -> Vec<u8> {
    let mut entry = Vec::new();
    for (tag, text) in (1..).zip(pair.split('=')) {
        byte_field::encode(tag, &text.as_bytes().to_vec(), &mut entry);
    }
    entry
}

/// Messages as their bytes.
struct Raw;

impl Codec for Raw {
    type Encode = Vec<u8>;
    type Decode = Vec<u8>;
    type Encoder = Self;
    type Decoder = Self;

    fn encoder(&mut self) -> Self {
        Self
    }

    fn decoder(&mut self) -> Self {
        Self
    }
}

impl Encoder for Raw {
    type Item = Vec<u8>;
    type Error = Status;

    fn encode(&mut self, item: Vec<u8>, out: &mut EncodeBuf<'_>) -> Result<(), Status> {
        out.put_slice(&item);
        Ok(())
    }
}

impl Decoder for Raw {
    type Item = Vec<u8>;
    type Error = Status;

    fn decode(&mut self, bytes: &mut DecodeBuf<'_>) -> Result<Option<Vec<u8>>, Status> {
        Ok(Some(bytes.copy_to_bytes(bytes.remaining()).to_vec()))
    }
}

/// All messages of the answer, as text.
pub async fn send(console: Console, call: &'static str, request: Vec<u8>) -> Result<String, Status> {
    let mut grpc = tonic::client::Grpc::new(console);
    grpc.ready().await.expect("a connection");
    let mut request = Request::new(request);
    request.metadata_mut().insert_bin("hearth-reason-bin", MetadataValue::from_bytes(b"a test"));
    let mut messages = grpc.server_streaming(request, PathAndQuery::from_static(call), Raw).await?.into_inner();
    let patience = if call.ends_with("/Watch") || call.ends_with("/Trace") { QUIET } else { crate::harness::PATIENCE };
    let mut answer = String::new();
    while let Some(message) = tokio::time::timeout(patience, messages.message()).await.unwrap_or(Ok(None))? {
        answer += &String::from_utf8_lossy(&message);
    }
    Ok(answer)
}
