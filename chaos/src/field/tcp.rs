//! A line behind a transparent serial gateway: bytes in, bytes out. Any number of masters may connect, as many gateways allow;
//! an answer goes to the connection that asked.

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpListener, TcpSocket, TcpStream};
use tokio::time::{sleep, timeout};

use super::line::{Input, Line};
use super::responder::{Output, SEND_LIMIT};
use super::telnet;
use crate::clock::Stamp;
use crate::ledger::{Event, Speaker};

/// The pause after a connection that could not be accepted.
const ACCEPT_AGAIN: Duration = Duration::from_millis(50);

/// Connections that may wait to be accepted.
const BACKLOG: u32 = 1024;

/// A port that the system gives to no other program while this exists, whether somebody listens on it or not.
#[derive(Debug)]
pub struct ReservedPort(TcpSocket);

impl ReservedPort {
    /// Takes the port of a line; 0 takes a free one.
    pub fn take(port: u16) -> Result<Self> {
        Self::take_at(Ipv4Addr::LOCALHOST, port)
    }

    /// The same, of another address.
    pub fn take_at(host: Ipv4Addr, port: u16) -> Result<Self> {
        Ok(Self(bound(SocketAddr::from((host, port))).with_context(|| format!("tcp port {port} on {host}"))?))
    }

    /// Listens on it.
    pub fn listen(&self) -> Result<TcpListener> {
        let address = self.0.local_addr().context("a reserved port's own address")?;
        let listener = bound(address).and_then(|socket| socket.listen(BACKLOG));
        listener.with_context(|| format!("tcp address {address}"))
    }
}

/// Two sockets may be bound to one address where both allow it and the first does not listen.
fn bound(address: SocketAddr) -> io::Result<TcpSocket> {
    let socket = TcpSocket::new_v4()?;
    socket.set_reuseaddr(true)?;
    socket.bind(address)?;
    Ok(socket)
}

/// Serves a line on its port until the field stops; with `telnet_baud`, by RFC 2217 to meters of that speed.
pub async fn serve(line: Arc<Line>, listener: TcpListener, telnet_baud: Option<u32>) {
    loop {
        // Accepting fails for a connection that is gone already, or for want of descriptors: a later one may do.
        match listener.accept().await {
            Ok((stream, peer)) => line.shared().spawn(connection(Arc::clone(&line), stream, peer, telnet_baud)),
            Err(_) => sleep(ACCEPT_AGAIN).await,
        }
    }
}

async fn connection(line: Arc<Line>, stream: TcpStream, peer: SocketAddr, telnet_baud: Option<u32>) {
    let speaker = Speaker::Tcp { peer, connection: line.shared().ledger.number() };
    // Without it the kernel gathers small pieces: slower, never wrong.
    let _ = stream.set_nodelay(true);
    let (bytes, output) = stream.into_split();
    let input = TcpInput { bytes, speaker, line: Arc::clone(&line) };
    input.note_open();
    match telnet_baud {
        Some(baud) => telnet::serve(line, input, output, baud).await,
        None => line.serve(input, output).await,
    }
}

struct TcpInput {
    bytes: OwnedReadHalf,
    speaker: Speaker,
    line: Arc<Line>,
}

impl TcpInput {
    fn note_open(&self) {
        let (at, line, speaker) = (Stamp::now(), self.line.name().to_owned(), self.speaker.clone());
        self.line.shared().ledger.write(Event::Open { at, line, speaker });
    }

    fn note_close(&self) {
        let (at, line, speaker) = (Stamp::now(), self.line.name().to_owned(), self.speaker.clone());
        self.line.shared().ledger.write(Event::Close { at, line, speaker });
    }
}

impl Input for TcpInput {
    async fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let heard = self.bytes.read(buffer).await;
        if !matches!(heard, Ok(1..)) {
            self.note_close();
        }
        heard
    }

    fn speaker(&self) -> Speaker {
        self.speaker.clone()
    }
}

impl Output for OwnedWriteHalf {
    async fn send(&mut self, bytes: &[u8]) -> bool {
        matches!(timeout(SEND_LIMIT, self.write_all(bytes)).await, Ok(Ok(())))
    }
}
