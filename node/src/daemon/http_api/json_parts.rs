//! Goes through a JSON object or array without building a tree of it, which would take a hundred times its size.

use std::fmt;

use serde::Deserializer as _;
use serde::de::{Error as _, MapAccess, SeqAccess, Visitor};
use serde_json::value::RawValue;
use tonic::Status;

/// Calls `take` with the key and the text of each member of an object, or with an empty key for each element of an array.
pub(super) fn for_each(json: &RawValue, take: impl FnMut(&str, &RawValue) -> Result<(), Status>) -> Result<(), Status> {
    let mut parts = Parts { take, refusal: None };
    let read = serde_json::Deserializer::from_str(json.get()).deserialize_any(&mut parts);
    read.map_err(|error| parts.refusal.unwrap_or_else(|| Status::invalid_argument(error.to_string())))
}

struct Parts<F> {
    take: F,
    /// The error of `take`, which the library's own cannot carry.
    refusal: Option<Status>,
}

impl<'de, F: FnMut(&str, &RawValue) -> Result<(), Status>> Visitor<'de> for &mut Parts<F> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an object or an array")
    }

    fn visit_map<A: MapAccess<'de>>(self, mut members: A) -> Result<(), A::Error> {
        while let Some((key, value)) = members.next_entry::<String, &RawValue>()? {
            self.refusal = (self.take)(&key, value).err();
            if self.refusal.is_some() {
                return Err(A::Error::custom("refused"));
            }
        }
        Ok(())
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut elements: A) -> Result<(), A::Error> {
        while let Some(value) = elements.next_element::<&RawValue>()? {
            self.refusal = (self.take)("", value).err();
            if self.refusal.is_some() {
                return Err(A::Error::custom("refused"));
            }
        }
        Ok(())
    }
}
