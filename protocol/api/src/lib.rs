//! The generated gRPC modules, and how their messages are written as JSON. What each message means is said in `protocol/proto`.
#![allow(missing_docs, unreachable_pub, clippy::all, clippy::pedantic)]

pub mod client;
mod conversions;
pub mod etag;
pub mod filled;
pub mod json_calls;
mod method;
pub mod names;
mod server;

mod generated {
    include!(concat!(env!("OUT_DIR"), "/hearth.rs"));
}

/// Console <-> cluster.
pub use generated::hearth::admin::v1 as admin;
/// Node <-> node.
pub use generated::hearth::peer::v1 as peer;
pub use generated::hearth::rules::Caller;

/// Each call, `/package.Service/Method`, and who may make it; in the order of the paths.
const CALLERS: &[(&str, i32, &[&str])] = &include!(concat!(env!("OUT_DIR"), "/callers.rs"));

/// All calls, and who may make them.
pub fn callers() -> impl Iterator<Item = (&'static str, Caller)> {
    CALLERS.iter().map(|(path, caller, _)| (*path, Caller::try_from(*caller).unwrap_or_default()))
}

/// Who may make the call with this path; `None`: there is no such call.
pub fn caller_of(path: &str) -> Option<Caller> {
    Caller::try_from(rule_of(path)?.1).ok()
}

/// The roles that may make the call with this path, though they rank below its [`Caller`].
pub fn further_roles(path: &str) -> &'static [&'static str] {
    rule_of(path).map_or(&[], |rule| rule.2)
}

fn rule_of(path: &str) -> Option<&'static (&'static str, i32, &'static [&'static str])> {
    CALLERS.get(CALLERS.binary_search_by_key(&path, |(path, ..)| path).ok()?)
}

impl peer::SpoolRecord {
    /// When its values were read, or its message was heard: a gateway may pass that on much later. Unix ms.
    pub const fn read_at(&self) -> u64 {
        if self.heard_at > 0 { self.heard_at } else { self.at }
    }
}

/// The encoded descriptor set of both, for reflection.
pub const DESCRIPTORS: &[u8] = include_bytes!(concat!(env!("OUT_DIR"), "/descriptors.bin"));

/// For fields whose own JSON would not do; `build/json.rs` says which.
mod json {
    use serde::{Serialize, Serializer};

    pub fn hex<S: Serializer>(bytes: &[u8], serializer: S) -> Result<S::Ok, S::Error> {
        serializer.serialize_str(&data_encoding::HEXLOWER.encode(bytes))
    }

    /// The name of an enum's value in lower case. A value of a later release is written like none.
    pub fn enum_name<E, S>(number: &i32, serializer: S) -> Result<S::Ok, S::Error>
    where
        E: TryFrom<i32> + Default + Serialize,
        S: Serializer,
    {
        E::try_from(*number).unwrap_or_default().serialize(serializer)
    }

    pub fn or_empty<M, S>(message: &Option<M>, serializer: S) -> Result<S::Ok, S::Error>
    where
        M: Clone + Default + Serialize,
        S: Serializer,
    {
        message.clone().unwrap_or_default().serialize(serializer)
    }
}
