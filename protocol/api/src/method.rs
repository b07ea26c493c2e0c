//! One gRPC method: its path, and its messages as bytes. tonic carries only bytes, and so is compiled once for all methods.

use prost::Message;
use prost::bytes::{Buf as _, BufMut as _, Bytes};
use tonic::Status;
use tonic::codec::{Codec, DecodeBuf, Decoder, EncodeBuf, Encoder};

/// A method with requests `Q` and replies `R`.
pub struct Method<Q, R> {
    pub(super) path: &'static str,
    pub(super) request: Form<Q>,
    pub(super) reply: Form<R>,
}

/// The wire form of `M`. Behind pointers in a `static`, prost's code for it is compiled in this crate alone.
pub(super) struct Form<M> {
    pub(super) encode: fn(M) -> Bytes,
    pub(super) decode: fn(Bytes) -> Result<M, Status>,
}

impl<Q: Message + Default, R: Message + Default> Method<Q, R> {
    pub(super) const fn new(path: &'static str) -> Self {
        Self { path, request: Form { encode, decode }, reply: Form { encode, decode } }
    }
}

fn encode<M: Message>(message: M) -> Bytes {
    message.encode_to_vec().into()
}

fn decode<M: Message + Default>(bytes: Bytes) -> Result<M, Status> {
    M::decode(bytes).map_err(undecodable)
}

/// INTERNAL is the code that gRPC gives to a message that does not parse.
fn undecodable(error: prost::DecodeError) -> Status {
    Status::internal(error.to_string())
}

/// Sends bytes, and receives what its function makes of bytes.
pub(super) struct Receives<M>(pub(super) fn(Bytes) -> Result<M, Status>);

pub(super) struct Sends;

impl<M: Send + 'static> Codec for Receives<M> {
    type Encode = Bytes;
    type Decode = M;
    type Encoder = Sends;
    type Decoder = Self;

    fn encoder(&mut self) -> Sends {
        Sends
    }

    fn decoder(&mut self) -> Self {
        Self(self.0)
    }
}

impl Encoder for Sends {
    type Item = Bytes;
    type Error = Status;

    fn encode(&mut self, message: Bytes, buffer: &mut EncodeBuf<'_>) -> Result<(), Status> {
        buffer.put_slice(&message);
        Ok(())
    }
}

impl<M> Decoder for Receives<M> {
    type Item = M;
    type Error = Status;

    fn decode(&mut self, buffer: &mut DecodeBuf<'_>) -> Result<Option<M>, Status> {
        (self.0)(buffer.copy_to_bytes(buffer.remaining())).map(Some)
    }
}
