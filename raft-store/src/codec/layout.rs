//! The types that have durable bytes, and their layouts: types of the codec whose fields never change.
//!
//! ```text
//!   layout_struct!(Move = assignment::Move { line: u64, from: u64, to: u64 });
//!                  layout  type of the state   fields of the layout, in the order of their bytes
//! ```
//!
//! A field or variant that is added to a type of the state does not compile until its layout has it, too.

use std::collections::BTreeMap;

use bincode::de::Decoder;
use bincode::de::read::Reader as _;
use bincode::enc::Encoder;
use bincode::error::{DecodeError, EncodeError};
use bincode::{Decode, Encode};
use message_codes::Message;
use metering_model::meter::{CommandId, Epoch, LineId, MeterId, NodeId};

use super::CodecError;
use plant_state::UnixMillis;
use plant_state::registry::MeterLabels;

/// A type that has a layout.
pub(super) trait HasLayout: Sized {
    type Layout;
    fn to_layout(&self) -> Self::Layout;
    fn from_layout(layout: Self::Layout) -> Result<Self, CodecError>;
}

/// A list in a payload. Its bytes are those of bincode's own list: a count, then the elements. An element takes at least one
/// byte, so a count beyond the bytes that are left is refused before anything is allocated for it.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct List<T>(pub(super) Vec<T>);

impl<T: Encode> Encode for List<T> {
    fn encode<E: Encoder>(&self, encoder: &mut E) -> Result<(), EncodeError> {
        (self.0.len() as u64).encode(encoder)?;
        self.0.iter().try_for_each(|item| item.encode(encoder))
    }
}

impl<Context, T: Decode<Context>> Decode<Context> for List<T> {
    fn decode<D: Decoder<Context = Context>>(decoder: &mut D) -> Result<Self, DecodeError> {
        let count = u64::decode(decoder)?;
        let count = usize::try_from(count).map_err(|_| DecodeError::OutsideUsizeRange(count))?;
        if count > 0 && decoder.reader().peek_read(count).is_none() {
            return Err(DecodeError::UnexpectedEnd { additional: count });
        }
        // Grown as elements arrive, not by the count: a count is a claim, an element is evidence.
        let mut items = Vec::new();
        for _ in 0..count {
            items.push(T::decode(decoder)?);
        }
        Ok(Self(items))
    }
}

impl<'de, Context, T: Decode<Context>> bincode::BorrowDecode<'de, Context> for List<T> {
    fn borrow_decode<D: bincode::de::BorrowDecoder<'de, Context = Context>>(
        decoder: &mut D,
    ) -> Result<Self, DecodeError> {
        Self::decode(decoder)
    }
}

macro_rules! same {
    ($($type:ty),+) => {$(
        impl HasLayout for $type {
            type Layout = Self;
            fn to_layout(&self) -> Self { self.clone() }
            fn from_layout(layout: Self) -> Result<Self, CodecError> { Ok(layout) }
        }
    )+};
}
same!(u8, u16, u32, u64, i64, bool, String, [u8; 7], [u8; 8], [u8; 32]);

macro_rules! number {
    ($($type:ident),+) => {$(
        impl HasLayout for $type {
            type Layout = u64;
            fn to_layout(&self) -> u64 { self.0 }
            fn from_layout(layout: u64) -> Result<Self, CodecError> { Ok(Self(layout)) }
        }
    )+};
}
number!(NodeId, LineId, MeterId, CommandId, Epoch, UnixMillis);

/// Only the text has bytes.
impl HasLayout for Message {
    type Layout = String;

    fn to_layout(&self) -> String {
        self.text.clone()
    }

    fn from_layout(text: String) -> Result<Self, CodecError> {
        Ok(Self::uncoded(text))
    }
}

impl<T: HasLayout> HasLayout for Vec<T> {
    type Layout = List<T::Layout>;

    fn to_layout(&self) -> Self::Layout {
        List(self.iter().map(HasLayout::to_layout).collect())
    }

    fn from_layout(layout: Self::Layout) -> Result<Self, CodecError> {
        layout.0.into_iter().map(T::from_layout).collect()
    }
}

impl<T: HasLayout> HasLayout for Option<T> {
    type Layout = Option<T::Layout>;

    fn to_layout(&self) -> Self::Layout {
        self.as_ref().map(HasLayout::to_layout)
    }

    fn from_layout(layout: Self::Layout) -> Result<Self, CodecError> {
        layout.map(T::from_layout).transpose()
    }
}

impl<A: HasLayout, B: HasLayout> HasLayout for (A, B) {
    type Layout = (A::Layout, B::Layout);

    fn to_layout(&self) -> Self::Layout {
        (self.0.to_layout(), self.1.to_layout())
    }

    fn from_layout((a, b): Self::Layout) -> Result<Self, CodecError> {
        Ok((A::from_layout(a)?, B::from_layout(b)?))
    }
}

/// Labels: in the order of their names, each name once.
impl HasLayout for BTreeMap<String, String> {
    type Layout = List<(String, String)>;

    fn to_layout(&self) -> Self::Layout {
        List(self.iter().map(|(name, value)| (name.clone(), value.clone())).collect())
    }

    fn from_layout(layout: Self::Layout) -> Result<Self, CodecError> {
        unique("label", layout.0, |name: &String| name.clone())
    }
}

impl HasLayout for MeterLabels {
    type Layout = List<(String, String)>;

    fn to_layout(&self) -> Self::Layout {
        List(self.iter().map(|(name, value)| (name.to_owned(), value.to_owned())).collect())
    }

    fn from_layout(layout: Self::Layout) -> Result<Self, CodecError> {
        let labels: Vec<_> = unique("label", layout.0, |name: &String| name.clone())?;
        Ok(Self::of_sorted(labels.iter().map(|(name, value)| (name, value))))
    }
}

/// A map of pairs that must be in strictly rising order: one state has one sequence of bytes.
pub(super) fn unique<K: Ord, V, M: FromIterator<(K, V)>>(
    thing: &'static str,
    pairs: Vec<(K, V)>,
    name: impl Fn(&K) -> String,
) -> Result<M, CodecError> {
    match pairs.iter().zip(pairs.iter().skip(1)).find(|((a, _), (b, _))| a >= b) {
        Some((_, (key, _))) => Err(CodecError::impossible(thing, format!("{} out of order", name(key)))),
        None => Ok(pairs.into_iter().collect()),
    }
}

macro_rules! layout_struct {
    ($name:ident = $of:ty { $($field:ident: $type:ty),+ $(,)? }) => {
        #[derive(Debug, Clone, PartialEq, bincode::Encode, bincode::Decode)]
        pub(super) struct $name { $(pub(super) $field: $type),+ }

        impl $crate::codec::layout::HasLayout for $of {
            type Layout = $name;

            fn to_layout(&self) -> $name {
                let Self { $($field),+ } = self;
                $name { $($field: $crate::codec::layout::HasLayout::to_layout($field)),+ }
            }

            fn from_layout(layout: $name) -> Result<Self, $crate::codec::CodecError> {
                let $name { $($field),+ } = layout;
                Ok(Self { $($field: $crate::codec::layout::HasLayout::from_layout($field)?),+ })
            }
        }
    };
}
pub(super) use layout_struct;

// The derives stand at the call: names within variants would not be seen by a derive that stands here. A part of a
// tuple variant has a name on the frozen side, for the same reason; names have no bytes.
macro_rules! layout_enum {
    ($(#[$derive:meta])+ $name:ident = $of:ty {
        $($variant:ident $(($($part:ident: $part_type:ty),+))? $({ $($field:ident: $type:ty),+ $(,)? })?),+ $(,)?
    }) => {
        $(#[$derive])+
        pub(super) enum $name { $($variant $({ $($part: $part_type),+ })? $({ $($field: $type),+ })?),+ }

        impl $crate::codec::layout::HasLayout for $of {
            type Layout = $name;

            fn to_layout(&self) -> $name {
                match self {
                    $(Self::$variant $(($($part),+))? $({ $($field),+ })? => $name::$variant
                        $({ $($part: $crate::codec::layout::HasLayout::to_layout($part)),+ })?
                        $({ $($field: $crate::codec::layout::HasLayout::to_layout($field)),+ })?,)+
                }
            }

            fn from_layout(layout: $name) -> Result<Self, $crate::codec::CodecError> {
                Ok(match layout {
                    $($name::$variant $({ $($part),+ })? $({ $($field),+ })? => Self::$variant
                        $(($($crate::codec::layout::HasLayout::from_layout($part)?),+))?
                        $({ $($field: $crate::codec::layout::HasLayout::from_layout($field)?),+ })?,)+
                })
            }
        }
    };
}
pub(super) use layout_enum;
