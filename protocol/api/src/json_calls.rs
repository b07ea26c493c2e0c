//! The calls of the public API for clients that speak JSON, and their OpenAPI description.

use prost::{DecodeError, Message};
use serde::Serialize;
use serde_json::Value;

use super::admin;

pub const OPENAPI: &str = include_str!(concat!(env!("OUT_DIR"), "/openapi.json"));

pub static JSON_CALLS: &[JsonCall] = &include!(concat!(env!("OUT_DIR"), "/json_calls.rs"));

#[derive(Debug)]
pub struct JsonCall {
    /// `Service/Method`
    pub name: &'static str,
    /// The full name of its request's message.
    pub request: &'static str,
    pub reply: Reply,
    /// It changes nothing, and so answers GET.
    pub only_reads: bool,
}

/// What a call returns, with the function that converts one encoded message of it.
#[derive(Debug, Clone, Copy)]
pub enum Reply {
    Message(fn(&[u8]) -> Result<Value, DecodeError>),
    Stream(fn(&[u8]) -> Result<Value, DecodeError>),
    File(fn(&[u8]) -> Result<Vec<u8>, DecodeError>),
}

impl JsonCall {
    pub fn named(name: &str) -> Option<&'static Self> {
        JSON_CALLS.iter().find(|call| call.name == name)
    }

    /// Its path in gRPC.
    pub fn path(&self) -> String {
        format!("/hearth.admin.v1.{}", self.name)
    }
}

/// A message as `-o json` prints it.
pub fn to_json(message: &impl Serialize) -> Value {
    serde_json::to_value(message).expect("the keys of messages are texts")
}

fn json<M: Message + Default + Serialize>(bytes: &[u8]) -> Result<Value, DecodeError> {
    Ok(to_json(&M::decode(bytes)?))
}
