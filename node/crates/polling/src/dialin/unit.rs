//! One connected unit, and its use by the one line behind it.
//!
//! ```text
//!   connection --bytes--> [ queue, units.pieces ] --> AttachedUnit::read       the line's channel
//!              <--frames-------------------------     AttachedUnit::write
//! ```
//!
//! When the line closes its channel ([`AttachedUnit`] is dropped) the connection is closed too, with what the kernel
//! has not sent yet: nothing may reach the meters after their line has another owner.

use std::io;
use std::net::SocketAddr;
use std::os::fd::{AsFd, OwnedFd};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use base::clock::cluster_now;
use meter_protocols::cjt188::push::PushDetector;
use meter_protocols::dialin::{Pattern, UnitDecoder};
use rustix::net::connect_unspec;
use rustix::net::sockopt::{set_socket_keepalive, set_tcp_keepidle, set_tcp_keepintvl};
use tokio::net::TcpStream;
use tokio::sync::{Notify, mpsc};
use tokio::time::{Instant, timeout};
use tokio_util::sync::CancellationToken;

use super::duplicates::Activity;

/// The pause before and between the TCP keepalive packets of a connection that is probed.
const KEEPALIVE_EVERY: Duration = Duration::from_secs(1);

#[derive(Debug)]
pub(super) struct Unit {
    pub(super) id: String,
    /// The number of this connection since the start of the node.
    pub(super) connection: u64,
    pub(super) peer: SocketAddr,
    pub(super) stream: TcpStream,
    /// How frames to it are wrapped, and which messages are its own.
    decoder: UnitDecoder,
    /// The connection ends, or has ended.
    pub(super) closed: CancellationToken,
    /// Held while a frame is written, so that no echo gets into it.
    writing: tokio::sync::Mutex<()>,
    line: Mutex<Option<mpsc::Sender<Vec<u8>>>>,
    in_exchange: AtomicBool,
    /// The echo of a heartbeat that came while a meter was being asked.
    delayed_echo: Mutex<Option<Vec<u8>>>,
    pub(super) exchange_ended: Notify,
    pushes: Mutex<PushDetector>,
    activity: Mutex<Activity>,
    /// Another connection claims its id, and waits for a sign of life on this one.
    is_probed: AtomicBool,
}

impl Unit {
    pub(super) fn new(id: String, connection: u64, peer: SocketAddr, stream: TcpStream, decoder: UnitDecoder) -> Self {
        Self {
            id,
            connection,
            peer,
            stream,
            decoder,
            closed: CancellationToken::new(),
            writing: tokio::sync::Mutex::default(),
            line: Mutex::default(),
            in_exchange: AtomicBool::new(false),
            delayed_echo: Mutex::default(),
            exchange_ended: Notify::new(),
            pushes: Mutex::default(),
            activity: Mutex::new(Activity::since(Instant::now())),
            is_probed: AtomicBool::new(false),
        }
    }

    fn line(&self) -> MutexGuard<'_, Option<mpsc::Sender<Vec<u8>>>> {
        self.line.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn delayed_echo(&self) -> MutexGuard<'_, Option<Vec<u8>>> {
        self.delayed_echo.lock().unwrap_or_else(PoisonError::into_inner)
    }

    pub(super) fn pushes(&self) -> MutexGuard<'_, PushDetector> {
        self.pushes.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn activity(&self) -> MutexGuard<'_, Activity> {
        self.activity.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Notes that bytes have arrived. That ends a probe, whose packets would cost mobile data.
    pub(super) fn note_reception(&self) {
        self.activity().note_reception(Instant::now());
        if self.is_probed.swap(false, Ordering::SeqCst) {
            let _ = set_socket_keepalive(&self.stream, false);
        }
    }

    /// Has TCP find out whether the connection is half open, in which case it ends within `units.unacked_limit` and a second.
    /// Returns the number of its receptions, unless it is closed or overdue.
    pub(super) fn probe(&self) -> Option<u64> {
        if !self.is_probed.swap(true, Ordering::SeqCst) {
            // An error here means that the connection has ended already.
            let _ = set_tcp_keepidle(&self.stream, KEEPALIVE_EVERY)
                .and(set_tcp_keepintvl(&self.stream, KEEPALIVE_EVERY))
                .and(set_socket_keepalive(&self.stream, true));
        }
        self.activity().unless_overdue(Instant::now()).filter(|_| !self.closed.is_cancelled())
    }

    /// Whether a meter behind the unit is being asked.
    pub(super) fn is_in_exchange(&self) -> bool {
        self.in_exchange.load(Ordering::SeqCst)
    }

    /// Closes the connection at once, with what the kernel has not sent yet.
    pub(super) fn close(&self) {
        self.closed.cancel();
        // An error here means that the connection has ended already.
        let _ = connect_unspec(&self.stream);
    }

    /// Bytes are lost where no line is attached, or where the line does not read them: it will ask its meter again.
    pub(super) fn pass_to_line(&self, bytes: Vec<u8>) {
        if let Some(line) = &*self.line() {
            let _ = line.try_send(bytes);
        }
    }

    pub(super) async fn write(&self, bytes: &[u8]) -> io::Result<()> {
        let _writing = self.writing.lock().await;
        let mut rest = bytes;
        while !rest.is_empty() {
            self.stream.writable().await?;
            match self.stream.try_write(rest) {
                Ok(0) => return Err(io::ErrorKind::WriteZero.into()),
                Ok(count) => rest = rest.get(count..).unwrap_or_default(),
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {}
                Err(error) => return Err(error),
            }
        }
        Ok(())
    }

    /// Writes something that is meant for the unit, not for its meters.
    pub(super) async fn answer(&self, bytes: &[u8], limit: Duration) -> io::Result<()> {
        timeout(limit, self.write(bytes)).await.map_err(|_| io::Error::from(io::ErrorKind::TimedOut))?
    }

    /// Echoes a heartbeat. While a meter is being asked the echo has to wait, and replaces an earlier one.
    pub(super) async fn echo(&self, bytes: Vec<u8>, limit: Duration) -> io::Result<()> {
        if self.is_in_exchange() {
            *self.delayed_echo() = Some(bytes);
            return Ok(());
        }
        self.answer(&bytes, limit).await
    }

    pub(super) fn take_delayed_echo(&self) -> Option<Vec<u8>> {
        if self.is_in_exchange() { None } else { self.delayed_echo().take() }
    }
}

/// How often other tasks get a turn, at most, so that the one that reads the connection passes on what has come.
const YIELDS: usize = 16;

/// The unit as the channel of its line.
#[derive(Debug)]
pub(crate) struct AttachedUnit {
    unit: Arc<Unit>,
    received: mpsc::Receiver<Vec<u8>>,
}

impl AttachedUnit {
    /// `None`: the connection is closed, or was attached before. It cannot be attached a second time.
    pub(super) fn new(unit: &Arc<Unit>, queue_size: usize) -> Option<Self> {
        let mut line = unit.line();
        if line.is_some() || unit.closed.is_cancelled() {
            return None;
        }
        let (sender, received) = mpsc::channel(queue_size);
        *line = Some(sender);
        Some(Self { unit: Arc::clone(unit), received })
    }

    /// A second descriptor of the connection, for the watchdog.
    pub(crate) fn descriptor(&self) -> io::Result<OwnedFd> {
        self.unit.stream.as_fd().try_clone_to_owned()
    }

    /// The unit's own messages, which may stand between the bytes of its meters.
    pub(crate) fn own_messages(&self) -> Vec<Pattern> {
        self.unit.decoder.own_messages()
    }

    /// Writes `frame` to the meters behind the unit. An exchange begins, until [`AttachedUnit::end_exchange`].
    pub(crate) async fn write(&self, frame: &[u8]) -> io::Result<()> {
        self.unit.in_exchange.store(true, Ordering::SeqCst);
        if self.is_closed() {
            return Err(hung_up());
        }
        self.unit.pushes().sent(frame, cluster_now().0);
        self.unit.write(&self.unit.decoder.wrap(frame)).await
    }

    pub(crate) fn is_closed(&self) -> bool {
        self.unit.closed.is_cancelled()
    }

    pub(crate) fn end_exchange(&self) {
        self.unit.in_exchange.store(false, Ordering::SeqCst);
        self.unit.pushes().exchange_ended();
        self.unit.exchange_ended.notify_one();
    }

    pub(crate) async fn read(&mut self) -> io::Result<Vec<u8>> {
        tokio::select! {
            biased;
            bytes = self.received.recv() => bytes.ok_or_else(hung_up),
            () = self.unit.closed.cancelled() => Err(hung_up()),
        }
    }

    /// After a wait that has ended without bytes: what has come all the same. On a busy machine the task that reads the
    /// connection may not have had its turn. Empty if nothing came.
    pub(crate) async fn read_late(&mut self) -> io::Result<Vec<u8>> {
        for _ in 0..YIELDS {
            let has_unread_bytes = rustix::io::ioctl_fionread(&self.unit.stream)? > 0;
            tokio::task::yield_now().await;
            match self.received.try_recv() {
                Ok(bytes) => return Ok(bytes),
                Err(_) if has_unread_bytes => {}
                Err(_) => break,
            }
        }
        Ok(Vec::new())
    }

    /// Throws away what has come so far, after showing it to `discarded`.
    pub(crate) fn discard_received(&mut self, discarded: impl Fn(&[u8])) -> io::Result<()> {
        while let Ok(bytes) = self.received.try_recv() {
            discarded(&bytes);
        }
        if self.is_closed() { Err(hung_up()) } else { Ok(()) }
    }
}

impl Drop for AttachedUnit {
    fn drop(&mut self) {
        self.end_exchange();
        self.unit.closed.cancel();
    }
}

fn hung_up() -> io::Error {
    io::Error::new(io::ErrorKind::UnexpectedEof, "the unit hung up")
}
