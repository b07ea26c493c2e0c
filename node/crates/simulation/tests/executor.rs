//! Runs the tasks of all nodes on one thread, in virtual time and in an order that follows from the seed.
//!
//! Time stands still while any task is ready, and then jumps to the next timer. Ready tasks are kept sorted, so it does not matter
//! in which order tokio's channels wake them.

use std::cell::RefCell;
use std::collections::BTreeMap;
use std::ops::Range;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, Wake, Waker};
use std::time::Duration;

use base::clock::{self, Moment, SimulatedClocks, SteeredClock};
use futures::FutureExt as _;
use futures::future::BoxFuture;
use metering_model::meter::NodeId;
use plant_state::UnixMillis;
use raft_store::runtime::{self, Instant, Simulator};
use rand::rngs::SmallRng;
use rand::{Rng as _, SeedableRng as _};

/// Runs what belongs to no node. Its clock shows the true time.
pub const OUTSIDE: NodeId = NodeId(0);
/// The rate of an exact clock, parts per million.
pub const EXACT: u64 = 1_000_000;

const NANOS_PER_MS: u64 = 1_000_000;
/// A machine that has just booted does not report its wall clock.
const UPTIME: Duration = Duration::from_secs(1_000);
const WALL_CLOCK: UnixMillis = UnixMillis(1_800_000_000_000);
/// More polls than this at one instant are a busy loop.
const POLLS_PER_INSTANT: u32 = 100_000;

struct Executor {
    /// True time since the start, ns.
    now: u64,
    /// What [`Instant`]s count from.
    origin: Instant,
    machines: Vec<Machine>,
    current: NodeId,
    tasks: BTreeMap<u64, Task>,
    /// Sorted.
    ready: Vec<(NodeId, u64)>,
    last_id: u64,
    random: SmallRng,
    hash: u64,
    is_stopped: bool,
}

struct Machine {
    rate: u64,
    pauses: u32,
    cluster_clock: Option<SteeredClock>,
    /// By true time and id.
    timers: BTreeMap<(u64, u64), Waker>,
}

struct Task {
    node: NodeId,
    waker: Waker,
    /// Absent while it is polled.
    future: Option<BoxFuture<'static, ()>>,
}

thread_local! {
    static EXECUTOR: RefCell<Option<Executor>> = const { RefCell::new(None) };
}

/// `act` must not wake or drop a future.
fn with<T>(act: impl FnOnce(&mut Executor) -> T) -> T {
    EXECUTOR.with_borrow_mut(|executor| act(executor.as_mut().expect("a simulation is running")))
}

/// The executor of this thread, until it is dropped.
pub struct Running;

impl Running {
    pub fn start(seed: u64) -> Self {
        EXECUTOR.set(Some(Executor {
            now: 0,
            origin: Instant(std::time::Instant::now() + UPTIME),
            machines: Vec::new(),
            current: OUTSIDE,
            tasks: BTreeMap::new(),
            ready: Vec::new(),
            last_id: 0,
            random: SmallRng::seed_from_u64(seed),
            hash: 0,
            is_stopped: false,
        }));
        add_machine(EXACT);
        runtime::set_simulator(Some(&Virtual));
        Self
    }

    /// Runs the tasks until one of them calls [`stop`].
    pub fn run(&self) {
        let mut polls = 0;
        while !with(|executor| executor.is_stopped) {
            if let Some((node, id)) = with(Executor::next_ready) {
                poll(node, id);
                polls += 1;
                assert!(polls < POLLS_PER_INSTANT, "node {node} is in a busy loop");
            } else {
                with(Executor::next_timer).wake();
                polls = 0;
            }
        }
    }

    /// Of which task ran when, and of every random number.
    pub fn trace_hash(&self) -> u64 {
        with(|executor| executor.hash)
    }
}

impl Drop for Running {
    fn drop(&mut self) {
        (0..with(|executor| executor.machines.len() as u64)).map(NodeId).for_each(kill);
        runtime::set_simulator(None);
        EXECUTOR.take();
    }
}

impl Executor {
    fn machine(&mut self, node: NodeId) -> &mut Machine {
        &mut self.machines[node.0 as usize]
    }

    fn local_time(&mut self) -> Duration {
        let rate = self.machine(self.current).rate;
        Duration::from_nanos(self.now * rate / EXACT)
    }

    fn mix(&mut self, value: u64) {
        self.hash = (self.hash.rotate_left(5) ^ value).wrapping_mul(0x0100_0000_01b3);
    }

    fn random(&mut self) -> u64 {
        let number = self.random.next_u64();
        self.mix(number);
        number
    }

    fn new_id(&mut self) -> u64 {
        self.last_id += 1;
        self.last_id
    }

    fn next_ready(&mut self) -> Option<(NodeId, u64)> {
        let count = self.ready.len();
        let may_run = |(node, _): (NodeId, u64)| self.machines[node.0 as usize].pauses == 0;
        let mut places = (0..count).filter(|place| may_run(self.ready[*place]));
        let choices = places.clone().count();
        let choice = if choices > 1 { self.random.next_u64() as usize % choices } else { 0 };
        let place = places.nth(choice)?;
        let (node, id) = self.ready.remove(place);
        self.mix(self.now);
        self.mix(id);
        Some((node, id))
    }

    /// Moves the time on to the next timer, and takes it.
    fn next_timer(&mut self) -> Waker {
        let first = self.machines.iter_mut().filter_map(|machine| machine.timers.first_entry());
        let ((at, _), waker) =
            first.min_by_key(|timer| *timer.key()).expect("some task waits for a timer").remove_entry();
        self.now = self.now.max(at);
        waker
    }

    /// Lets the thread see the clocks of `node`, and keeps the cluster time of the node before. Returns that node.
    fn switch_to(&mut self, node: NodeId) -> NodeId {
        let before = std::mem::replace(&mut self.current, node);
        if let Some(clocks) = clock::simulate(None) {
            self.machine(before).cluster_clock = clocks.cluster;
        }
        if node != OUTSIDE {
            // No two machines have booted at the same moment.
            let moment = Moment::default() + UPTIME * node.0 as u32 + self.local_time();
            let (wall, cluster) = (WALL_CLOCK.plus(self.now / NANOS_PER_MS), self.machine(node).cluster_clock);
            clock::simulate(Some(SimulatedClocks { moment, wall, cluster }));
        }
        before
    }
}

fn poll(node: NodeId, id: u64) {
    let taken = with(|executor| executor.tasks.get_mut(&id).map(|task| (task.future.take(), task.waker.clone())));
    let Some((Some(mut future), waker)) = taken else { return };
    on(node, move || match future.poll_unpin(&mut Context::from_waker(&waker)) {
        Poll::Ready(()) => drop(with(|executor| executor.tasks.remove(&id))),
        Poll::Pending => {
            with(|executor| executor.tasks.get_mut(&id).expect("no node kills itself").future = Some(future));
        }
    });
}

/// Does `work` with the clocks of `node`, also while that is paused.
pub fn on<T>(node: NodeId, work: impl FnOnce() -> T) -> T {
    let before = with(|executor| executor.switch_to(node));
    let result = work();
    with(|executor| executor.switch_to(before));
    result
}

/// Adds a machine whose clocks run at `rate`, and returns its node.
pub fn add_machine(rate: u64) -> NodeId {
    with(|executor| {
        executor.machines.push(Machine { rate, pauses: 0, cluster_clock: None, timers: BTreeMap::new() });
        NodeId(executor.machines.len() as u64 - 1)
    })
}

pub fn spawn_on(node: NodeId, task: impl Future<Output = ()> + Send + 'static) {
    spawn_boxed(node, task.boxed());
}

fn spawn_boxed(node: NodeId, future: BoxFuture<'static, ()>) {
    let id = with(Executor::new_id);
    let waker = Waker::from(Arc::new(TaskWaker(node, id)));
    waker.wake_by_ref();
    with(|executor| executor.tasks.insert(id, Task { node, waker, future: Some(future) }));
}

/// Drops every task of `node`, and what the process knew of the cluster time.
pub fn kill(node: NodeId) {
    let next = |executor: &mut Executor| {
        let id = *executor.tasks.iter().find(|(_, task)| task.node == node)?.0;
        executor.tasks.remove(&id)
    };
    on(node, || std::iter::from_fn(|| with(next)).for_each(drop));
    with(|executor| executor.machine(node).cluster_clock = None);
}

/// No task of `node` runs until [`resume`]. Its clocks go on.
pub fn pause(node: NodeId) {
    with(|executor| executor.machine(node).pauses += 1);
}

pub fn resume(node: NodeId) {
    with(|executor| executor.machine(node).pauses -= 1);
}

pub fn stop() {
    with(|executor| executor.is_stopped = true);
}

/// The true time since the start.
pub fn true_time() -> Duration {
    Duration::from_nanos(with(|executor| executor.now))
}

pub fn random(range: Range<u64>) -> u64 {
    range.start + with(Executor::random) % (range.end - range.start)
}

pub fn random_ms(range: Range<u64>) -> Duration {
    Duration::from_millis(random(range))
}

pub fn pick<T: Clone>(choices: &[T]) -> T {
    choices[random(0..choices.len() as u64) as usize].clone()
}

pub fn chance(percent: u64) -> bool {
    random(0..100) < percent
}

struct TaskWaker(NodeId, u64);

impl Wake for TaskWaker {
    fn wake(self: Arc<Self>) {
        let task = (self.0, self.1);
        // A channel may outlive the run.
        EXECUTOR.with_borrow_mut(|executor| {
            if let Some(Executor { ready, .. }) = executor
                && let Err(place) = ready.binary_search(&task)
            {
                ready.insert(place, task);
            }
        });
    }
}

struct Timer {
    node: NodeId,
    key: (u64, u64),
}

impl Future for Timer {
    type Output = ();

    fn poll(self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<()> {
        if with(|executor| executor.now >= self.key.0) {
            return Poll::Ready(());
        }
        let waker = context.waker().clone();
        drop(with(|executor| executor.machine(self.node).timers.insert(self.key, waker)));
        Poll::Pending
    }
}

impl Drop for Timer {
    fn drop(&mut self) {
        drop(EXECUTOR.with_borrow_mut(|executor| executor.as_mut()?.machine(self.node).timers.remove(&self.key)));
    }
}

struct Virtual;

impl Simulator for Virtual {
    fn now(&self) -> Instant {
        with(|executor| executor.origin + executor.local_time())
    }

    fn sleep_until(&self, deadline: Instant) -> BoxFuture<'static, ()> {
        with(|executor| {
            let node = executor.current;
            // Like tokio's, a timer fires at the next full millisecond.
            let local = ((deadline - executor.origin).as_millis() + 1) * u128::from(NANOS_PER_MS);
            let at = (local * u128::from(EXACT)).div_ceil(executor.machine(node).rate.into());
            Timer { node, key: (u64::try_from(at).unwrap_or(u64::MAX), executor.new_id()) }.boxed()
        })
    }

    fn spawn(&self, task: BoxFuture<'static, ()>) {
        spawn_boxed(with(|executor| executor.current), task);
    }

    fn random(&self) -> u64 {
        with(Executor::random)
    }
}
