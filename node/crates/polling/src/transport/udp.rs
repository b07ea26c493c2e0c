//! A serial server that takes a request as one datagram, and sends what the meters say to the address that it came from.

use std::io;
use std::net::{IpAddr, Ipv4Addr, Ipv6Addr, SocketAddr};
use std::os::fd::AsFd;
use std::time::Duration;

use rustix::io::Errno;
use tokio::net::{UdpSocket, lookup_host};
use tokio::time::{Instant, timeout_at};

use crate::watchdog::CutHandle;

/// The rest of a longer datagram is lost. Gateways stay within one Ethernet frame.
const DATAGRAM_MAX: usize = 2_048;

/// Connected: the kernel drops datagrams of anybody else, and reports a port on which nobody listens.
#[derive(Debug)]
pub(super) struct UdpGateway {
    socket: UdpSocket,
    buffer: Vec<u8>,
}

impl UdpGateway {
    /// Nothing shows which address of a host works. IPv4 comes first, as few gateways have more.
    pub(super) async fn open(host: &str, port: u16, source: Option<IpAddr>) -> io::Result<(Self, CutHandle)> {
        let fits = |address: &SocketAddr| source.is_none_or(|source| source.is_ipv4() == address.is_ipv4());
        let address = lookup_host((host, port)).await?.filter(fits).min_by_key(SocketAddr::is_ipv6);
        let address = address.ok_or_else(|| super::open::no_address(host))?;
        let any = if address.is_ipv4() { Ipv4Addr::UNSPECIFIED.into() } else { Ipv6Addr::UNSPECIFIED.into() };
        let socket = UdpSocket::bind((source.unwrap_or(any), 0)).await?;
        socket.connect(address).await?;
        let cut_handle = CutHandle::Socket(socket.as_fd().try_clone_to_owned()?);
        Ok((Self { socket, buffer: vec![0; DATAGRAM_MAX] }, cut_handle))
    }

    /// Fails if the gateway's host refuses the port within `wait`. An empty datagram puts no byte on the line.
    pub(super) async fn probe(&mut self, wait: Duration) -> io::Result<()> {
        self.write(&[]).await?;
        self.read(wait).await.map(drop)
    }

    pub(super) async fn write(&self, bytes: &[u8]) -> io::Result<()> {
        self.socket.send(bytes).await.map(drop)
    }

    /// The first datagram within `wait` that is not empty.
    pub(super) async fn read(&mut self, wait: Duration) -> io::Result<&[u8]> {
        let until = Instant::now() + wait;
        loop {
            let is_over = Instant::now() >= until;
            match timeout_at(until, self.socket.recv(&mut self.buffer)).await {
                Ok(Ok(0)) if !is_over => {}
                Ok(count) => return Ok(self.buffer.get(..count?).unwrap_or_default()),
                Err(_) => return Ok(self.read_now()?.unwrap_or_default()),
            }
        }
    }

    /// A datagram that lies in the kernel, even if the runtime was not told of it.
    pub(super) fn read_now(&mut self) -> io::Result<Option<&[u8]>> {
        match rustix::io::read(&self.socket, self.buffer.as_mut_slice()) {
            Err(Errno::WOULDBLOCK) => Ok(None),
            count => Ok(self.buffer.get(..count?)),
        }
    }
}
