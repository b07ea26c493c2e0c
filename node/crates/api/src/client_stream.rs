//! A stream of answers to one client, with a bounded queue.
//!
//! ```text
//!   a task --> StreamSender --> [ queue ] --> ClientStream --> the console
//!                                  |
//!                                  +-- stays full for longer than the timeout: the stream ends, RESOURCE_EXHAUSTED
//! ```
//!
//! A client that does not keep up gets what was queued, then the error.

use std::pin::Pin;
use std::sync::{Arc, OnceLock};
use std::task::{Context, Poll};
use std::time::Duration;

use futures::Stream;
use message_codes::coded;
use tokio::sync::{OwnedSemaphorePermit, mpsc};
use tonic::Status;

#[derive(Debug)]
pub struct ClientStream<T> {
    queue: mpsc::Receiver<T>,
    /// The error that ends the stream, if any. It has no place in the queue, which may be full.
    error: Arc<OnceLock<Status>>,
    has_ended: bool,
    _permit: Option<OwnedSemaphorePermit>,
}

#[derive(Debug)]
pub struct StreamSender<T> {
    queue: mpsc::Sender<T>,
    error: Arc<OnceLock<Status>>,
    /// How long the queue may stay full.
    timeout: Duration,
}

/// The client went away or was too slow: there is nobody left to send to.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct ClientGone;

/// `permit` is given back when the client is gone.
pub fn client_stream<T>(
    queue_length: usize,
    timeout: Duration,
    permit: Option<OwnedSemaphorePermit>,
) -> (StreamSender<T>, ClientStream<T>) {
    let (sender, receiver) = mpsc::channel(queue_length);
    let error = Arc::new(OnceLock::new());
    let sender = StreamSender { queue: sender, error: Arc::clone(&error), timeout };
    (sender, ClientStream { queue: receiver, error, has_ended: false, _permit: permit })
}

impl<T> StreamSender<T> {
    pub async fn send(&self, item: T) -> Result<(), ClientGone> {
        match self.queue.send_timeout(item, self.timeout).await {
            Ok(()) => Ok(()),
            Err(mpsc::error::SendTimeoutError::Closed(_)) => Err(ClientGone),
            Err(mpsc::error::SendTimeoutError::Timeout(_)) => {
                self.end_with(
                    coded!(error::ClientTooSlow { time: format!("{:?}", self.timeout) }).resource_exhausted(),
                );
                Err(ClientGone)
            }
        }
    }

    /// The stream ends with this error; a second one is ignored.
    pub fn end_with(&self, error: Status) {
        let _ = self.error.set(error);
    }

    /// Waits until the client is gone.
    pub async fn closed(&self) {
        self.queue.closed().await;
    }
}

impl<T> Stream for ClientStream<T> {
    type Item = Result<T, Status>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        match self.queue.poll_recv(context) {
            Poll::Pending => Poll::Pending,
            Poll::Ready(Some(item)) => Poll::Ready(Some(Ok(item))),
            Poll::Ready(None) if self.has_ended => Poll::Ready(None),
            Poll::Ready(None) => {
                self.has_ended = true;
                Poll::Ready(self.error.get().cloned().map(Err))
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use futures::StreamExt as _;
    use tokio::sync::Semaphore;

    use super::*;

    fn with_queue(length: usize) -> (StreamSender<u32>, ClientStream<u32>, Arc<Semaphore>) {
        let permits = Arc::new(Semaphore::new(1));
        let permit = Arc::clone(&permits).try_acquire_owned().expect("one permit");
        let (sender, stream) = client_stream(length, Duration::from_millis(20), Some(permit));
        (sender, stream, permits)
    }

    #[tokio::test]
    async fn a_client_that_takes_nothing_is_cut_off_after_what_was_queued() {
        let (sender, mut stream, _) = with_queue(1);
        assert_eq!(sender.send(1).await, Ok(()));
        assert_eq!(sender.send(2).await, Err(ClientGone));
        drop(sender);
        assert!(matches!(stream.next().await, Some(Ok(1))));
        let error = stream.next().await.expect("the end").expect_err("an error");
        assert_eq!(error.code(), tonic::Code::ResourceExhausted);
        assert!(stream.next().await.is_none());
    }

    #[tokio::test]
    async fn a_finished_stream_ends_without_an_error() {
        let (sender, mut stream, _) = with_queue(4);
        sender.send(1).await.expect("there is room");
        drop(sender);
        assert!(matches!(stream.next().await, Some(Ok(1))));
        assert!(stream.next().await.is_none());
    }

    #[tokio::test]
    async fn a_client_that_goes_away_gives_its_permit_back_and_is_noticed() {
        let (sender, stream, permits) = with_queue(4);
        assert_eq!(permits.available_permits(), 0);
        drop(stream);
        sender.closed().await;
        assert_eq!(sender.send(1).await, Err(ClientGone));
        assert_eq!(permits.available_permits(), 1);
    }
}
