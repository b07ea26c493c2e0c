//! A port on which dial-in units connect, and each connection from its first byte to its last.
//!
//! ```text
//!   connected --within register_limit--> registered --> carries bytes of the line, until
//!       |                                    |             idle_limit passes without a byte, the unit hangs up or
//!       |                                    |             connects again, or the line closes its channel
//!       |                                    +-- its id has a live connection: closed
//!       +-- sends something else: closed     +-- has no line within register_limit: remembered, closed
//! ```
//!
//! A node that may not hold lines (without a lease, draining, about to stop) takes no units, so that they call another
//! node. It ends the connections that it has; a meter that is being asked may still answer.

use std::io;
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Duration;

use base::config::DialIn;
use cluster::Cluster;
use ipnet::IpNet;
use meter_protocols::dialin::{UnitDecoder, UnitEvent, UnitFormat};
use rustix::net::sockopt::set_tcp_user_timeout;
use tokio::net::{TcpListener, TcpStream};
use tokio::sync::{Semaphore, watch};
use tokio::task::JoinSet;
use tokio::time::{Instant, timeout};
use tokio_util::sync::CancellationToken;

use super::duplicates::has_live_connection;
use super::unit::Unit;
use super::{ConnectedUnits, LinesByUnit};

/// How long an exchange under way may take to finish before the node closes the unit's connection.
const LEAVE_LIMIT: Duration = Duration::from_secs(5);
/// Pause after the system could not accept a connection.
const ACCEPT_PAUSE: Duration = Duration::from_millis(100);
/// How long sending a few bytes to the unit itself may take: an acknowledgement, or an echo of its heartbeat.
const ANSWER_LIMIT: Duration = Duration::from_secs(1);
/// Bytes taken from a connection at once, at most.
const READ_BYTES: usize = 1024;

/// A bound port.
#[derive(Debug)]
pub struct DialInPort {
    listener: TcpListener,
    shared: Arc<PortContext>,
    places: Arc<Semaphore>,
    /// The networks that units may connect from. Empty: any.
    allowed: Vec<IpNet>,
    /// Its other nodes may have the first connection of a unit.
    cluster: Option<Cluster>,
}

/// What the connections of one port share.
#[derive(Debug)]
struct PortContext {
    settings: DialIn,
    format: Arc<UnitFormat>,
    units: ConnectedUnits,
}

impl DialInPort {
    pub async fn bind(settings: DialIn, units: ConnectedUnits) -> io::Result<Self> {
        let format = settings.unit_format().map_err(io::Error::other)?;
        let allowed = settings.allowed_networks().map_err(io::Error::other)?;
        let listener = TcpListener::bind(settings.listen).await?;
        let places = Arc::new(Semaphore::new(settings.units_max.min(Semaphore::MAX_PERMITS)));
        Ok(Self { listener, shared: Arc::new(PortContext { settings, format, units }), places, allowed, cluster: None })
    }

    /// Lets the port ask the other nodes of `cluster` for a unit's live connection.
    #[must_use]
    pub fn in_cluster(self, cluster: Cluster) -> Self {
        Self { cluster: Some(cluster), ..self }
    }

    #[cfg(test)]
    pub(crate) fn address(&self) -> SocketAddr {
        self.listener.local_addr().expect("it is bound")
    }

    /// Accepts connections until `stop`, then ends them.
    pub async fn run(self, stop: CancellationToken) {
        let mut connections = JoinSet::new();
        loop {
            tokio::select! {
                () = stop.cancelled() => break,
                accepted = self.listener.accept() => match accepted {
                    Ok((stream, peer)) => self.accept(stream, peer, &mut connections, &stop),
                    Err(error) => {
                        tracing::warn!(port = %self.shared.settings.listen, %error, "units cannot connect now");
                        tokio::time::sleep(ACCEPT_PAUSE).await;
                    }
                },
                Some(ended) = connections.join_next() => if let Err(error) = ended {
                    tracing::error!(%error, "the connection of a unit ended with a panic");
                },
            }
        }
        while connections.join_next().await.is_some() {}
    }

    fn accept(&self, stream: TcpStream, peer: SocketAddr, connections: &mut JoinSet<()>, stop: &CancellationToken) {
        // Closing must not wait for bytes that were not sent yet.
        let _ = stream.set_zero_linger();
        let units = &self.shared.units;
        let address = peer.ip().to_canonical();
        if !self.allowed.is_empty() && !self.allowed.iter().any(|network| network.contains(&address)) {
            return refused(&self.shared, peer, "its address is not in dialin.allow_from");
        }
        let most = self.shared.settings.per_address_max;
        let place = Arc::clone(&self.places).try_acquire_owned().ok();
        let is_open = *units.is_open().borrow();
        let place = place.filter(|_| is_open).zip(units.count_connection(peer.ip(), most));
        let Some(place) = place else {
            tracing::debug!(%peer, is_open, "connection of a unit refused");
            return units.metrics.unit_refused();
        };
        let (shared, stop) = (Arc::clone(&self.shared), stop.clone());
        let cluster = self.cluster.clone();
        connections.spawn(async move {
            serve(&shared, cluster.as_ref(), stream, peer, stop).await;
            drop(place);
        });
    }
}

async fn serve(
    port: &PortContext,
    cluster: Option<&Cluster>,
    stream: TcpStream,
    peer: SocketAddr,
    stop: CancellationToken,
) {
    let mut is_open = port.units.is_open();
    let admitted = tokio::select! {
        () = stop.cancelled() => return,
        () = node_closed(&mut is_open) => return,
        admitted = admit(port, cluster, &stream, peer) => admitted,
    };
    let Registration { id, decoder, events } = match admitted {
        Ok(registration) => registration,
        Err(error) => return refused(port, peer, &error.to_string()),
    };
    let unit = port.units.add(&id, peer, stream, decoder.clone());
    let ended = UnitConnection { port, unit: &unit, decoder }.run(events, is_open, stop).await;
    let why = ended.err().map_or_else(|| "closed by this node".to_owned(), |error| error.to_string());
    tracing::debug!(unit = %unit.id, %peer, %why, "unit disconnected");
    port.units.remove(&unit);
}

/// What a unit has said first.
struct Registration {
    id: String,
    decoder: UnitDecoder,
    /// What it sent after its id.
    events: Vec<UnitEvent>,
}

/// Waits until the unit has registered, and until its id is known to have no live connection.
async fn admit(
    port: &PortContext,
    cluster: Option<&Cluster>,
    stream: &TcpStream,
    peer: SocketAddr,
) -> io::Result<Registration> {
    let limit = port.settings.register_limit;
    let too_late = |_| io::Error::new(io::ErrorKind::TimedOut, format!("not registered within {limit:?}"));
    let registration = timeout(limit, register(port, stream)).await.map_err(too_late)??;
    if has_live_connection(&port.units, cluster, &registration.id).await {
        port.units.count_double(&registration.id, peer);
        return Err(io::Error::other(format!("unit {} has a live connection", registration.id)));
    }
    Ok(registration)
}

/// Ends when this node takes no units any more.
async fn node_closed(is_open: &mut watch::Receiver<bool>) {
    // Waiting cannot fail: the port holds the channel's sender.
    let _ = is_open.wait_for(|is_open| !is_open).await;
}

fn refused(port: &PortContext, peer: SocketAddr, why: &str) {
    tracing::debug!(%peer, why, "connection on a dial-in port closed");
    port.units.metrics.unit_refused();
}

/// Waits until the unit has said its id.
async fn register(port: &PortContext, stream: &TcpStream) -> io::Result<Registration> {
    stream.set_nodelay(true)?;
    stream.set_zero_linger()?;
    let unacked = u32::try_from(port.units.settings.unacked_limit.as_millis()).unwrap_or(u32::MAX);
    set_tcp_user_timeout(stream, unacked)?;
    let mut decoder = UnitDecoder::new(Arc::clone(&port.format));
    loop {
        let mut events = decoder.decode(&read(stream).await?).into_iter();
        match events.next() {
            None => {}
            Some(UnitEvent::Registered(id)) => return Ok(Registration { id, decoder, events: events.collect() }),
            Some(_) => return Err(io::Error::new(io::ErrorKind::InvalidData, "not a registration of this port")),
        }
    }
}

async fn read(stream: &TcpStream) -> io::Result<Vec<u8>> {
    let mut bytes = vec![0; READ_BYTES];
    loop {
        stream.readable().await?;
        match stream.try_read(&mut bytes) {
            Ok(0) => return Err(io::Error::new(io::ErrorKind::UnexpectedEof, "closed by the other side")),
            Ok(count) => {
                bytes.truncate(count);
                return Ok(bytes);
            }
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => {}
            Err(error) => return Err(error),
        }
    }
}

/// The connection of a registered unit.
struct UnitConnection<'a> {
    port: &'a PortContext,
    unit: &'a Unit,
    decoder: UnitDecoder,
}

impl UnitConnection<'_> {
    async fn run(
        mut self,
        first: Vec<UnitEvent>,
        mut is_open: watch::Receiver<bool>,
        stop: CancellationToken,
    ) -> io::Result<()> {
        self.handle(first).await?;
        let mut lines = self.port.units.lines();
        let mut no_line_until = self.line_deadline(&lines.borrow_and_update(), None);
        let mut idle_until = Instant::now() + self.port.settings.idle_limit;
        loop {
            let without_line = no_line_until.unwrap_or(idle_until);
            tokio::select! {
                () = stop.cancelled() => return Ok(()),
                () = self.unit.closed.cancelled() => return Ok(()),
                () = node_closed(&mut is_open) => return self.finish_exchange().await,
                changed = lines.changed() => {
                    changed.map_err(io::Error::other)?;
                    no_line_until = self.line_deadline(&lines.borrow_and_update(), no_line_until);
                }
                bytes = read(&self.unit.stream) => {
                    let events = self.decoder.decode(&bytes?);
                    self.handle(events).await?;
                    self.unit.note_reception();
                    idle_until = Instant::now() + self.port.settings.idle_limit;
                }
                () = self.unit.exchange_ended.notified() => self.handle(Vec::new()).await?,
                () = tokio::time::sleep_until(idle_until.min(without_line)) => {
                    let limit = self.port.settings.idle_limit;
                    let why = match no_line_until {
                        Some(_) => "it has no line".to_owned(),
                        None => format!("it sent nothing for {limit:?}"),
                    };
                    return Err(io::Error::new(io::ErrorKind::TimedOut, why));
                }
            }
        }
    }

    /// Until when the unit may stay connected without a line; `None`: it has one.
    fn line_deadline(&self, lines: &LinesByUnit, known: Option<Instant>) -> Option<Instant> {
        if lines.contains_key(&self.unit.id) {
            return None;
        }
        known.or_else(|| {
            self.port.units.add_unknown(&self.unit.id, self.unit.peer);
            tracing::warn!(unit = %self.unit.id, peer = %self.unit.peer, "a unit without a line has connected");
            Some(Instant::now() + self.port.settings.register_limit)
        })
    }

    async fn handle(&self, events: Vec<UnitEvent>) -> io::Result<()> {
        let limit = ANSWER_LIMIT;
        for event in events {
            match event {
                UnitEvent::Data(bytes) => {
                    self.port.units.look_for_pushes(self.unit, &bytes);
                    self.unit.pass_to_line(bytes);
                }
                UnitEvent::Answer(bytes) => self.unit.answer(&bytes, limit).await?,
                UnitEvent::Echo(bytes) => self.unit.echo(bytes, limit).await?,
                UnitEvent::Registered(_) => {}
                UnitEvent::Goodbye => return Err(io::Error::new(io::ErrorKind::UnexpectedEof, "it signed off")),
                UnitEvent::NotAUnit => {
                    return Err(io::Error::new(io::ErrorKind::InvalidData, "it sent what no unit of this port sends"));
                }
            }
        }
        if let Some(echo) = self.unit.take_delayed_echo() {
            self.unit.answer(&echo, limit).await?;
        }
        Ok(())
    }

    /// Goes on while a meter is being asked, for a limited time.
    async fn finish_exchange(mut self) -> io::Result<()> {
        let until = Instant::now() + LEAVE_LIMIT;
        while self.unit.is_in_exchange() {
            tokio::select! {
                () = self.unit.closed.cancelled() => return Ok(()),
                () = tokio::time::sleep_until(until) => return Ok(()),
                bytes = read(&self.unit.stream) => {
                    let events = self.decoder.decode(&bytes?);
                    self.handle(events).await?;
                }
                () = self.unit.exchange_ended.notified() => {}
            }
        }
        Ok(())
    }
}
