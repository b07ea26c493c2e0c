//! The answers of one connection that wait for their client to read on.
//!
//! ```text
//!   answer --> pieces --> connection --> client
//!                 ^          |
//!                 +----------+  asks for the next piece when the client has taken the one before
//! ```

use std::collections::BTreeMap;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, ready};
use std::time::Duration;

use axum::body::{Body, Bytes, HttpBody};
use axum::response::Response;
use hyper::body::{Frame, SizeHint};
use tokio::time::Instant;

/// The most of an answer that a connection keeps until its client takes it, bytes. An HTTP/2 frame is as large.
const PIECE: usize = 16 << 10;

/// Clones share what waits.
#[derive(Debug, Clone, Default)]
pub struct UnreadAnswers {
    waiting: Arc<Mutex<Waiting>>,
}

#[derive(Debug, Default)]
struct Waiting {
    /// Since when each answer waits for its client. Those that the node still works on are not here.
    since: BTreeMap<u64, Instant>,
    next: u64,
}

impl UnreadAnswers {
    /// Hands `answer` to the connection piece by piece.
    pub fn watch(&self, answer: Response) -> Response {
        let mut waiting = self.waiting.lock().unwrap_or_else(PoisonError::into_inner);
        let number = waiting.next;
        waiting.next += 1;
        waiting.since.insert(number, Instant::now());
        drop(waiting);
        let unread = self.clone();
        answer.map(|body| Body::new(Answer { body, rest: Bytes::new(), number, unread }))
    }

    /// How long the answer that waits longest has waited.
    pub fn longest_wait(&self) -> Duration {
        let waiting = self.waiting.lock().unwrap_or_else(PoisonError::into_inner);
        waiting.since.values().min().map_or(Duration::ZERO, Instant::elapsed)
    }

    fn set(&self, number: u64, since: Option<Instant>) {
        let mut waiting = self.waiting.lock().unwrap_or_else(PoisonError::into_inner);
        match since {
            Some(since) => waiting.since.insert(number, since),
            None => waiting.since.remove(&number),
        };
    }
}

struct Answer {
    body: Body,
    /// What was taken from `body` and is not handed over yet.
    rest: Bytes,
    number: u64,
    unread: UnreadAnswers,
}

impl HttpBody for Answer {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        self.unread.set(self.number, None);
        if self.rest.is_empty() {
            match ready!(Pin::new(&mut self.body).poll_frame(context)).map(|frame| frame.map(Frame::into_data)) {
                Some(Ok(Ok(data))) => self.rest = data,
                Some(Ok(Err(other))) => return Poll::Ready(Some(Ok(other))),
                Some(Err(error)) => return Poll::Ready(Some(Err(error))),
                None => return Poll::Ready(None),
            }
        }
        let length = self.rest.len().min(PIECE);
        let piece = self.rest.split_to(length);
        self.unread.set(self.number, Some(Instant::now()));
        Poll::Ready(Some(Ok(Frame::data(piece))))
    }

    fn is_end_stream(&self) -> bool {
        self.rest.is_empty() && self.body.is_end_stream()
    }

    fn size_hint(&self) -> SizeHint {
        let (rest, mut hint) = (self.rest.len() as u64, self.body.size_hint());
        if let Some(upper) = hint.upper() {
            hint.set_upper(upper + rest);
        }
        hint.set_lower(hint.lower() + rest);
        hint
    }
}

impl Drop for Answer {
    fn drop(&mut self) {
        self.unread.set(self.number, None);
    }
}

#[cfg(test)]
mod tests {
    use http_body_util::{BodyExt as _, StreamBody};

    use super::*;

    #[tokio::test]
    async fn an_answer_waits_from_one_piece_to_the_next_and_is_whole_in_the_end() {
        let unread = UnreadAnswers::default();
        let text: Vec<u8> = (0..=255).cycle().take(2 * PIECE + 5).collect();
        let mut answer = unread.watch(Response::new(Body::from(text.clone()))).into_body();
        let mut taken = Vec::new();
        for length in [PIECE, PIECE, 5] {
            assert!(unread.longest_wait() > Duration::ZERO);
            let piece = answer.frame().await.expect("more").expect("sound").into_data().expect("data");
            assert_eq!(piece.len(), length);
            taken.extend(piece);
        }
        assert!(answer.frame().await.is_none() && taken == text);
        assert_eq!(unread.longest_wait(), Duration::ZERO);
    }

    #[tokio::test]
    async fn an_answer_that_the_node_still_works_on_does_not_wait_for_its_client() {
        let unread = UnreadAnswers::default();
        let never = Body::new(StreamBody::new(futures::stream::pending::<Result<Frame<Bytes>, axum::Error>>()));
        let mut answer = unread.watch(Response::new(never)).into_body();
        assert!(futures::poll!(answer.frame()).is_pending());
        assert_eq!(unread.longest_wait(), Duration::ZERO);
    }
}
