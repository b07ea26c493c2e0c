//! A line behind a transparent serial gateway on UDP. An answer goes to the address that asked, in as many datagrams as it has
//! pieces. In the ledger, the datagrams of one address are a connection.

use std::collections::HashMap;
use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use anyhow::{Context, Result};
use tokio::net::UdpSocket;
use tokio::sync::mpsc;
use tokio::time::timeout;

use super::line::{Input, Line};
use super::responder::Output;
use crate::clock::Stamp;
use crate::ledger::{Event, Speaker};

/// A master that is silent for so long is forgotten.
const IDLE_LIMIT: Duration = Duration::from_secs(60);
/// Datagrams of one master that may wait; more are lost.
const QUEUED: usize = 16;
/// The rest of a longer datagram is lost.
const DATAGRAM_MAX: usize = 512;

/// Takes the port of a line; 0 takes a free one.
pub async fn bind(host: Ipv4Addr, port: u16) -> Result<UdpSocket> {
    UdpSocket::bind((host, port)).await.with_context(|| format!("udp port {port} on {host}"))
}

/// Serves a line on its port until the field stops.
pub async fn serve(line: Arc<Line>, socket: UdpSocket) {
    let (socket, mut buffer) = (Arc::new(socket), [0; DATAGRAM_MAX]);
    let mut masters: HashMap<SocketAddr, mpsc::Sender<Vec<u8>>> = HashMap::new();
    loop {
        let Ok((count @ 1.., peer)) = socket.recv_from(&mut buffer).await else { continue };
        masters.retain(|_, queue| !queue.is_closed());
        let queue = masters.entry(peer).or_insert_with(|| {
            let (queue, datagrams) = mpsc::channel(QUEUED);
            line.shared().spawn(master(Arc::clone(&line), datagrams, UdpOutput { socket: Arc::clone(&socket), peer }));
            queue
        });
        let _ = queue.try_send(buffer.iter().take(count).copied().collect());
    }
}

async fn master(line: Arc<Line>, datagrams: mpsc::Receiver<Vec<u8>>, output: UdpOutput) {
    let (ledger, name) = (&line.shared().ledger, line.name());
    let speaker = Speaker::Tcp { peer: output.peer, connection: ledger.number() };
    ledger.write(Event::Open { at: Stamp::now(), line: name.to_owned(), speaker: speaker.clone() });
    Arc::clone(&line).serve(UdpInput { datagrams, speaker: speaker.clone() }, output).await;
    ledger.write(Event::Close { at: Stamp::now(), line: name.to_owned(), speaker });
}

struct UdpInput {
    datagrams: mpsc::Receiver<Vec<u8>>,
    speaker: Speaker,
}

impl Input for UdpInput {
    async fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let datagram = timeout(IDLE_LIMIT, self.datagrams.recv()).await.unwrap_or_default().unwrap_or_default();
        io::Read::read(&mut datagram.as_slice(), buffer)
    }

    fn speaker(&self) -> Speaker {
        self.speaker.clone()
    }
}

struct UdpOutput {
    socket: Arc<UdpSocket>,
    peer: SocketAddr,
}

impl Output for UdpOutput {
    async fn send(&mut self, bytes: &[u8]) -> bool {
        self.socket.send_to(bytes, self.peer).await.is_ok()
    }
}
