//! Opens gateways and serial ports so that nothing is sent later than it was written. After a line changed hands the
//! kernel must not speak for the former owner.

use std::io;
use std::net::{IpAddr, SocketAddr};
use std::os::fd::AsFd;

use base::config;
use plant_state::registry::{LineSpec, Parity, StopBits};
use rustix::fs::{Mode, OFlags};
use rustix::net::sockopt::set_tcp_user_timeout;
use rustix::termios::{Action, QueueSelector, tcflow, tcflush};
use tokio::net::{TcpSocket, TcpStream, lookup_host};
use tokio_serial::{DataBits, FlowControl, SerialPortBuilderExt, SerialStream};

use crate::millis;
use crate::watchdog::CutHandle;

/// Connects to a transparent serial server or gateway, from the configured address.
pub(super) async fn gateway(host: &str, port: u16, settings: &config::Polling) -> io::Result<(TcpStream, CutHandle)> {
    let mut last = no_address(host);
    for address in lookup_host((host, port)).await? {
        match connect(address, settings.source).await {
            Ok(stream) => return prepare(stream, settings),
            Err(error) => last = error,
        }
    }
    Err(last)
}

pub(super) fn no_address(host: &str) -> io::Error {
    io::Error::new(io::ErrorKind::NotFound, format!("{host} has no usable address"))
}

async fn connect(address: SocketAddr, source: Option<IpAddr>) -> io::Result<TcpStream> {
    let socket = if address.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
    if let Some(source) = source {
        socket.bind(SocketAddr::new(source, 0))?;
    }
    socket.connect(address).await
}

/// What the gateway does not acknowledge within `polling.unacked_limit`, and what is unsent when the channel closes, is
/// thrown away.
fn prepare(stream: TcpStream, settings: &config::Polling) -> io::Result<(TcpStream, CutHandle)> {
    stream.set_nodelay(true)?;
    stream.set_zero_linger()?;
    set_tcp_user_timeout(&stream, u32::try_from(millis(settings.unacked_limit)).unwrap_or(u32::MAX))?;
    let cut_handle = CutHandle::Socket(stream.as_fd().try_clone_to_owned()?);
    Ok((stream, cut_handle))
}

/// Opens a serial port for this process alone, with eight data bits. What an earlier channel left in
/// the port's queues is thrown away.
pub(super) fn serial_port(path: &str, spec: &LineSpec) -> io::Result<(SerialStream, CutHandle)> {
    // First the second descriptor: once the port is exclusive it cannot be opened again.
    let second =
        rustix::fs::open(path, OFlags::RDWR | OFlags::NOCTTY | OFlags::NONBLOCK | OFlags::CLOEXEC, Mode::empty())?;
    let mut port = tokio_serial::new(path, spec.baud)
        .data_bits(DataBits::Eight)
        .stop_bits(match spec.stop_bits {
            StopBits::One => tokio_serial::StopBits::One,
            StopBits::Two => tokio_serial::StopBits::Two,
        })
        .flow_control(FlowControl::None)
        .parity(match spec.parity {
            Parity::None => tokio_serial::Parity::None,
            Parity::Even => tokio_serial::Parity::Even,
            Parity::Odd => tokio_serial::Parity::Odd,
        })
        .open_native_async()?;
    port.set_exclusive(true)?;
    tcflush(&second, QueueSelector::IOFlush)?;
    tcflow(&second, Action::OOn)?;
    Ok((port, CutHandle::Serial(second)))
}

/// The serial adapters of this machine. `ttyS` is left out: those exist whether or not there is a port.
pub(super) fn serial_adapters() -> Vec<String> {
    let is_adapter = |name: &String| ["ttyUSB", "ttyACM", "ttyAMA"].iter().any(|kind| name.starts_with(kind));
    let names =
        std::fs::read_dir("/dev").into_iter().flatten().flatten().flat_map(|entry| entry.file_name().into_string());
    let mut paths: Vec<_> = names.filter(is_adapter).map(|name| format!("/dev/{name}")).collect();
    paths.sort();
    paths
}
