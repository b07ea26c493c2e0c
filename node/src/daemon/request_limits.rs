//! The limits of a request to the API, which apply before its message is decoded (docs/reference/limits.md).
//!
//! ```text
//!   announced length --> bytes as they arrive --> number of values in lists and maps --> the service
//! ```

use std::sync::LazyLock;
use std::time::Duration;

use api_messages::DESCRIPTORS;
use api_messages::json_calls::JsonCall;
use axum::body::{Body, HttpBody as _};
use axum::extract::Request;
use axum::middleware::Next;
use axum::response::Response;
use http_body_util::BodyExt as _;
use message_codes::coded;
use prost::bytes::{Buf as _, Bytes};
use prost::encoding::{DecodeContext, WireType, decode_key, decode_varint, skip_field};
use prost_reflect::{DescriptorPool, FieldDescriptor, Kind, MessageDescriptor};
use tokio::sync::{Semaphore, SemaphorePermit};
use tonic::{Code, Status};

/// A flag for compression, and the message's length.
pub(super) const FRAME_HEAD_BYTES: usize = 5;

/// Their calls have neither files nor long lists.
const SMALL_SERVICES: [&str; 11] =
    ["Access", "Alarms", "Audit", "Backups", "Database", "Delivery", "Fleet", "Heat", "Homes", "Needs", "Outlets"];
const SMALL_BYTES_MAX: usize = 64 << 10;
const PLAIN_BYTES_MAX: usize = 1 << 20;
const WITH_LIST_BYTES_MAX: usize = 16 << 20;
/// An empty row takes two bytes in a request, and hundreds once it is decoded.
const LIST_VALUES_MAX: usize = 200_000;
const MAP_VALUES_MAX: usize = 1_000_000;
/// Of the buffers of all requests that this node holds at once, beyond the first [`SMALL_BYTES_MAX`] of each.
const HELD_MIB_MAX: usize = 128;
/// For the whole body, so that a sender who stalls gives its share back.
const ARRIVAL_LIMIT: Duration = Duration::from_secs(600);

/// One permit for each byte.
static ROOM: Semaphore = Semaphore::const_new(HELD_MIB_MAX << 20);
static MESSAGES: LazyLock<DescriptorPool> =
    LazyLock::new(|| DescriptorPool::decode(DESCRIPTORS).expect("the build has written these descriptors"));

/// The message that `call` takes.
pub(super) fn descriptor(call: &JsonCall) -> MessageDescriptor {
    MESSAGES.get_message_by_name(call.request).expect("the build has taken the name from these descriptors")
}

/// The size of the largest encoded request of `call`.
fn bytes_max(call: &JsonCall) -> usize {
    let request = descriptor(call);
    if call.name.split_once('/').is_some_and(|(service, _)| SMALL_SERVICES.contains(&service)) {
        SMALL_BYTES_MAX
    } else if request.get_field_by_name("file").is_some() {
        api::UPLOAD_BYTES_MAX
    } else if request.fields().any(|field| field.is_list()) {
        WITH_LIST_BYTES_MAX
    } else {
        PLAIN_BYTES_MAX
    }
}

/// Reads a request of `call` that is JSON, in which bytes take two digits each.
pub(super) async fn receive_json(call: &JsonCall, body: &mut Body) -> Result<Received, Status> {
    let has_bytes = descriptor(call).fields().any(|field| field.kind() == Kind::Bytes);
    let most = if has_bytes { 2 * bytes_max(call) } else { bytes_max(call) };
    let announced = usize::try_from(body.size_hint().lower()).unwrap_or(usize::MAX);
    receive(body, Limit { most, head_bytes: 0 }, |_| announced).await
}

/// Hands a gRPC call of the API on only if its request is within the limits.
pub(super) async fn check(request: Request, next: Next) -> Response {
    let call = request.uri().path().strip_prefix("/hearth.admin.v1.").and_then(JsonCall::named);
    let Some(call) = call else { return next.run(request).await };
    let (head, mut body) = request.into_parts();
    match receive_grpc(call, &mut body).await {
        // The room stays taken while the service holds the decoded request.
        Ok(Received { bytes, room: _room }) => next.run(Request::from_parts(head, Body::from(bytes))).await,
        Err(status) => status.into_http(),
    }
}

async fn receive_grpc(call: &JsonCall, body: &mut Body) -> Result<Received, Status> {
    let announced = |frame: &[u8]| frame.get(1..FRAME_HEAD_BYTES).map_or(0, |mut length| length.get_u32() as usize);
    let limit = Limit { most: bytes_max(call), head_bytes: FRAME_HEAD_BYTES };
    let received = receive(body, limit, announced).await?;
    if received.bytes.len() <= LIST_VALUES_MAX {
        return Ok(received);
    }
    let request = descriptor(call);
    let counted = tokio::task::spawn_blocking(move || {
        Values::default().add_encoded(&request, received.bytes.get(FRAME_HEAD_BYTES..).unwrap_or_default())?;
        Ok(received)
    });
    counted.await.map_err(|error| Status::internal(error.to_string()))?
}

/// A body, with its share of what this node may hold.
#[derive(Default)]
pub(super) struct Received {
    bytes: Vec<u8>,
    room: Option<SemaphorePermit<'static>>,
}

impl Received {
    pub(super) fn bytes(&self) -> &[u8] {
        &self.bytes
    }

    /// Appends `data` to a body that has announced `expected` bytes and may have `most`.
    ///
    /// A large body gets one buffer of its announced size. If it grew step by step, the steps of concurrent requests would fragment
    /// the heap, and could take all the room without completing any request.
    fn extend(&mut self, data: &[u8], expected: usize, most: usize) -> Result<(), Status> {
        let needed = self.bytes.len() + data.len();
        if needed > self.bytes.capacity() {
            let is_large_and_announced = SMALL_BYTES_MAX < needed && needed <= expected;
            self.grow_to(if is_large_and_announced { expected } else { needed.next_power_of_two().min(most) })?;
        }
        self.bytes.extend_from_slice(data);
        Ok(())
    }

    /// Takes room for a buffer of `capacity` bytes, and allocates it.
    ///
    /// Refuses rather than waits: a request that waited would block those on its connection that are to make room.
    fn grow_to(&mut self, capacity: usize) -> Result<(), Status> {
        let beyond_small = capacity.saturating_sub(self.bytes.capacity().max(SMALL_BYTES_MAX));
        let more = u32::try_from(beyond_small).ok().and_then(|bytes| ROOM.try_acquire_many(bytes).ok());
        let more =
            more.ok_or_else(|| coded!(error::LargeRequestsTooMany { mib: HELD_MIB_MAX }).resource_exhausted())?;
        match &mut self.room {
            Some(room) => room.merge(more),
            None => self.room = Some(more),
        }
        self.bytes.reserve_exact(capacity - self.bytes.len());
        Ok(())
    }
}

/// The size of the largest body of a call.
#[derive(Clone, Copy)]
struct Limit {
    /// The bytes of its message.
    most: usize,
    /// The bytes before its message.
    head_bytes: usize,
}

/// Reads `body`, unless it is above `limit`. `announced` gives the size of its message from its first bytes, or 0 if that is unknown.
async fn receive(body: &mut Body, limit: Limit, announced: impl Fn(&[u8]) -> usize) -> Result<Received, Status> {
    let body_bytes_max = limit.head_bytes + limit.most;
    let whole = async {
        let mut received = Received::default();
        let mut arrived = Bytes::new();
        loop {
            let expected = announced(&received.bytes).saturating_add(limit.head_bytes);
            if expected.max(received.bytes.len() + arrived.len()) > body_bytes_max {
                return Err(coded!(error::RequestTooLarge { most: limit.most }).status(Code::OutOfRange));
            }
            if arrived.is_empty() {
                let Some(frame) = body.frame().await else { return Ok(received) };
                let frame =
                    frame.map_err(|error| Status::invalid_argument(format!("the request cannot be read: {error}")))?;
                arrived = frame.into_data().unwrap_or_default();
            } else {
                // In parts, so that the announced size is known before the buffer is large.
                let part = arrived.split_to(arrived.len().min(SMALL_BYTES_MAX));
                received.extend(&part, expected, body_bytes_max)?;
            }
        }
    };
    let late = |_| coded!(error::CallTimedOut { time: format!("{ARRIVAL_LIMIT:?}") }).status(Code::DeadlineExceeded);
    tokio::time::timeout(ARRIVAL_LIMIT, whole).await.map_err(late)?
}

/// Counts the values of one request.
#[derive(Default)]
pub(super) struct Values {
    in_lists: usize,
    in_maps: usize,
}

impl Values {
    /// Counts one value of `field`, and fails if that is one too many.
    pub(super) fn add(&mut self, field: &FieldDescriptor) -> Result<(), Status> {
        self.in_lists += usize::from(field.is_list());
        self.in_maps += usize::from(field.is_map());
        if self.in_lists > LIST_VALUES_MAX || self.in_maps > MAP_VALUES_MAX {
            let why = coded!(error::RequestValuesTooMany { lists: LIST_VALUES_MAX, maps: MAP_VALUES_MAX });
            return Err(why.status(Code::OutOfRange));
        }
        Ok(())
    }

    /// Counts those of an encoded `message`. It stops at bytes that are none, as the service's decoder will.
    fn add_encoded(&mut self, message: &MessageDescriptor, mut bytes: &[u8]) -> Result<(), Status> {
        while let Some((number, value)) = next_field(&mut bytes) {
            let Some(field) = message.get_field(number) else { continue };
            self.add(&field)?;
            if let Kind::Message(inner) = field.kind() {
                self.add_encoded(&inner, value)?;
            }
        }
        Ok(())
    }
}

/// Takes a field off `bytes`. Returns its number, and its value if that has a length.
fn next_field<'a>(bytes: &mut &'a [u8]) -> Option<(u32, &'a [u8])> {
    let (number, wire_type) = decode_key(bytes).ok()?;
    if wire_type != WireType::LengthDelimited {
        return skip_field(wire_type, number, bytes, DecodeContext::default()).ok().map(|()| (number, &[][..]));
    }
    let length = usize::try_from(decode_varint(bytes).ok()?).ok()?;
    Some((number, bytes.split_off(..length)?))
}

#[cfg(test)]
mod tests {
    use std::convert::Infallible;

    use futures::future::join_all;
    use futures::{StreamExt as _, stream};
    use proptest::prelude::*;

    use super::*;

    const MIB: usize = 1 << 20;

    /// A body that lets other requests go on after each part.
    fn in_parts(bytes: &Bytes, part_bytes: usize) -> Body {
        let parts = Vec::from_iter(bytes.chunks(part_bytes).map(|part| bytes.slice_ref(part)));
        Body::from_stream(stream::iter(parts).then(async |part| {
            tokio::task::yield_now().await;
            Ok::<_, Infallible>(part)
        }))
    }

    #[tokio::test]
    async fn as_many_concurrent_requests_arrive_whole_as_there_is_room_for() {
        let call = JsonCall::named("Meters/Import").expect("a call");
        let length = 15 * MIB as u32;
        let frame = Bytes::from([&[0][..], &length.to_be_bytes(), &vec![0; 15 * MIB]].concat());
        let requests = (0..40).map(async |_| receive_grpc(call, &mut in_parts(&frame, 300_000)).await);
        let answers = join_all(requests).await;
        let buffers = Vec::from_iter(answers.iter().flatten().map(|received| received.bytes.capacity()));
        assert_eq!(buffers, [frame.len(); 8]);
        let mut refusals = answers.iter().filter_map(|answer| answer.as_ref().err());
        assert!(refusals.all(|status| status.code() == Code::ResourceExhausted));
    }

    proptest! {
        #[test]
        fn a_body_takes_room_for_its_whole_buffer_whatever_it_announces(
            length in 0..400_000_usize,
            announced in prop_oneof![Just(None), Just(Some(0)), (0..400_000_usize).prop_map(Some)],
            part_bytes in 1_000..200_000_usize,
        ) {
            let limit = Limit { most: 300_000, head_bytes: 0 };
            let announced = announced.unwrap_or(length);
            let bytes = Bytes::from_iter((0..=250).cycle().take(length));
            let mut body = in_parts(&bytes, part_bytes);
            let runtime = tokio::runtime::Builder::new_current_thread().enable_time().build().expect("a runtime");
            let answer = runtime.block_on(receive(&mut body, limit, |_| announced));
            prop_assert_eq!(answer.is_ok(), length.max(announced) <= limit.most);
            if let Ok(Received { bytes: received, room }) = answer {
                let room = room.map_or(0, |room| room.num_permits());
                prop_assert!(received == bytes);
                prop_assert_eq!(room, received.capacity().saturating_sub(SMALL_BYTES_MAX));
                prop_assert!(received.capacity() <= limit.most);
                prop_assert!(length > SMALL_BYTES_MAX || room == 0);
            }
        }
    }
}
