//! The timers, tasks and random numbers of the consensus and the lease. They are tokio's, unless the thread has a [`Simulator`]:
//! then the same code runs in virtual time (docs/develop/simulation.md).

use std::cell::Cell;
use std::io;
use std::ops::{Add, AddAssign, Sub, SubAssign};
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;

use futures::future::{BoxFuture, Either, MapErr};
use futures::{FutureExt as _, TryFutureExt as _};
use openraft::AsyncRuntime;
use openraft::impls::TokioRuntime;
use rand::rngs::SmallRng;
use rand::{Rng as _, SeedableRng as _};
use tokio::sync::oneshot;

/// A tick that is later than this delays the next ones. It is tokio's value.
const TICK_TOLERANCE: Duration = Duration::from_millis(5);

/// Stands in for tokio. Each call is about the simulated node whose task is running.
pub trait Simulator {
    /// The node's monotonic clock.
    fn now(&self) -> Instant;
    /// Ends when that clock shows `deadline`.
    fn sleep_until(&self, deadline: Instant) -> BoxFuture<'static, ()>;
    /// Starts a task that ends with the node.
    fn spawn(&self, task: BoxFuture<'static, ()>);
    /// The next number that follows from the seed.
    fn random(&self) -> u64;
}

thread_local! {
    static SIMULATOR: Cell<Option<&'static dyn Simulator>> = const { Cell::new(None) };
}

/// Replaces tokio for the calling thread; `None` brings it back.
pub fn set_simulator(simulator: Option<&'static dyn Simulator>) {
    SIMULATOR.set(simulator);
}

/// A reading of the monotonic clock that timers use.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Instant(pub std::time::Instant);

impl openraft::Instant for Instant {
    fn now() -> Self {
        now()
    }

    fn checked_add(&self, span: Duration) -> Option<Self> {
        self.0.checked_add(span).map(Self)
    }

    fn checked_sub(&self, span: Duration) -> Option<Self> {
        self.0.checked_sub(span).map(Self)
    }
}

impl Add<Duration> for Instant {
    type Output = Self;
    fn add(self, span: Duration) -> Self {
        Self(self.0 + span)
    }
}

impl AddAssign<Duration> for Instant {
    fn add_assign(&mut self, span: Duration) {
        self.0 += span;
    }
}

impl Sub<Duration> for Instant {
    type Output = Self;
    fn sub(self, span: Duration) -> Self {
        Self(self.0 - span)
    }
}

impl SubAssign<Duration> for Instant {
    fn sub_assign(&mut self, span: Duration) {
        self.0 -= span;
    }
}

/// Zero if `earlier` is later.
impl Sub for Instant {
    type Output = Duration;
    fn sub(self, earlier: Self) -> Duration {
        self.0.saturating_duration_since(earlier.0)
    }
}

#[expect(clippy::disallowed_methods, reason = "for timers; the state never calls it")]
fn now() -> Instant {
    SIMULATOR.get().map_or_else(|| Instant(std::time::Instant::now()), Simulator::now)
}

/// See [`sleep`].
pub type Sleep = Either<tokio::time::Sleep, BoxFuture<'static, ()>>;

/// Ends after `span`.
pub fn sleep(span: Duration) -> Sleep {
    match SIMULATOR.get() {
        None => Either::Left(tokio::time::sleep(span)),
        Some(_) => sleep_until(now() + span),
    }
}

fn sleep_until(deadline: Instant) -> Sleep {
    match SIMULATOR.get() {
        None => Either::Left(tokio::time::sleep_until(deadline.0.into())),
        Some(simulator) => Either::Right(simulator.sleep_until(deadline)),
    }
}

/// The time of a [`timeout`] has passed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("deadline has elapsed")]
pub struct Elapsed;

/// See [`timeout`].
pub type Timeout<F> =
    Either<MapErr<tokio::time::Timeout<F>, fn(tokio::time::error::Elapsed) -> Elapsed>, SimulatedTimeout<F>>;

/// Gives `future` up after `limit`.
pub fn timeout<F: Future>(limit: Duration, future: F) -> Timeout<F> {
    match SIMULATOR.get() {
        None => Either::Left(tokio::time::timeout(limit, future).map_err((|_| Elapsed) as fn(_) -> _)),
        Some(simulator) => {
            Either::Right(SimulatedTimeout { future: Box::pin(future), limit: simulator.sleep_until(now() + limit) })
        }
    }
}

/// A [`timeout`] in virtual time.
pub struct SimulatedTimeout<F> {
    future: Pin<Box<F>>,
    limit: BoxFuture<'static, ()>,
}

impl<F: Future> Future for SimulatedTimeout<F> {
    type Output = Result<F::Output, Elapsed>;

    fn poll(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Self::Output> {
        match self.future.poll_unpin(context) {
            Poll::Ready(output) => Poll::Ready(Ok(output)),
            Poll::Pending => self.limit.poll_unpin(context).map(|()| Err(Elapsed)),
        }
    }
}

/// Ticks at regular intervals, the first time at once. A tick that comes late delays the next ones.
#[derive(Debug)]
pub struct Ticker {
    period: Duration,
    next: Instant,
}

impl Ticker {
    /// One tick each `period`.
    pub fn every(period: Duration) -> Self {
        Self { period, next: now() }
    }

    /// Waits for the next tick. Cancel-safe.
    pub async fn tick(&mut self) {
        sleep_until(self.next).await;
        let now = now();
        self.next = if now > self.next + TICK_TOLERANCE { now } else { self.next } + self.period;
    }
}

/// Starts a task that nobody waits for.
pub fn spawn(task: impl Future<Output = ()> + Send + 'static) {
    match SIMULATOR.get() {
        None => drop(tokio::spawn(task)),
        Some(simulator) => simulator.spawn(task.boxed()),
    }
}

/// Why a task has no result.
#[derive(Debug, thiserror::Error)]
#[error("{reason}")]
pub struct JoinError {
    reason: String,
    is_panic: bool,
}

/// The runtime as the consensus library wants it. Its channels are tokio's, which work without tokio's threads.
#[derive(Debug)]
pub struct Runtime(TokioRuntime);

impl AsyncRuntime for Runtime {
    type JoinError = JoinError;
    type JoinHandle<T: Send + 'static> = BoxFuture<'static, Result<T, JoinError>>;
    type Sleep = Sleep;
    type Instant = Instant;
    type TimeoutError = Elapsed;
    type Timeout<R, T: Future<Output = R> + Send> = Timeout<T>;
    type ThreadLocalRng = SmallRng;
    type Mpsc = <TokioRuntime as AsyncRuntime>::Mpsc;
    type Watch = <TokioRuntime as AsyncRuntime>::Watch;
    type Oneshot = <TokioRuntime as AsyncRuntime>::Oneshot;
    type Mutex<T: Send + 'static> = <TokioRuntime as AsyncRuntime>::Mutex<T>;

    fn spawn<T>(task: T) -> Self::JoinHandle<T::Output>
    where
        T: Future + Send + 'static,
        T::Output: Send + 'static,
    {
        let Some(simulator) = SIMULATOR.get() else {
            let failed =
                |error: tokio::task::JoinError| JoinError { reason: error.to_string(), is_panic: error.is_panic() };
            return tokio::spawn(task).map_err(failed).boxed();
        };
        let (sender, result) = oneshot::channel();
        simulator.spawn(task.map(|output| drop(sender.send(output))).boxed());
        result.map_err(|error| JoinError { reason: error.to_string(), is_panic: false }).boxed()
    }

    fn spawn_blocking<F, T>(work: F) -> impl Future<Output = io::Result<T>> + Send
    where
        F: FnOnce() -> T + Send + 'static,
        T: Send + 'static,
    {
        match SIMULATOR.get() {
            None => Either::Left(tokio::task::spawn_blocking(work).map_err(io::Error::other)),
            Some(_) => Either::Right(std::future::ready(Ok(work()))),
        }
    }

    fn sleep(span: Duration) -> Sleep {
        sleep(span)
    }

    fn sleep_until(deadline: Instant) -> Sleep {
        sleep_until(deadline)
    }

    fn timeout<R, F: Future<Output = R> + Send>(limit: Duration, future: F) -> Timeout<F> {
        timeout(limit, future)
    }

    fn timeout_at<R, F: Future<Output = R> + Send>(deadline: Instant, future: F) -> Timeout<F> {
        timeout(deadline - now(), future)
    }

    fn is_panic(error: &JoinError) -> bool {
        error.is_panic
    }

    fn thread_rng() -> SmallRng {
        SmallRng::seed_from_u64(
            SIMULATOR.get().map_or_else(|| TokioRuntime::thread_rng().next_u64(), Simulator::random),
        )
    }

    fn new(threads: usize) -> Self {
        Self(TokioRuntime::new(threads))
    }

    fn block_on<F: Future<Output = T>, T>(&mut self, future: F) -> T {
        self.0.block_on(future)
    }
}
