//! Ports that stay free for this process, also while the server that uses one is stopped.
//!
//! Many test programs run at once. Each reserves blocks of ports by binding a name in the abstract socket namespace, which the
//! kernel releases when the process ends.

use std::io;
use std::net::{Ipv4Addr, TcpListener};
use std::ops::Range;
use std::os::linux::net::SocketAddrExt as _;
use std::os::unix::net::{SocketAddr, UnixDatagram};
use std::sync::{Mutex, PoisonError};

/// Below the ports of outgoing connections: a client that keeps calling a stopped server could be given that server's port.
const PORTS: Range<u16> = 20_000..32_000;
const BLOCK: u16 = 25;

struct Reserved {
    blocks: Vec<UnixDatagram>,
    unused: Range<u16>,
}

/// A port of `host` that nobody listens on, and that no running process has been given by this function.
pub fn free_port_of(host: Ipv4Addr) -> io::Result<u16> {
    static RESERVED: Mutex<Reserved> = Mutex::new(Reserved { blocks: Vec::new(), unused: 0..0 });
    let mut reserved = RESERVED.lock().unwrap_or_else(PoisonError::into_inner);
    loop {
        for port in &mut reserved.unused {
            match TcpListener::bind((host, port)) {
                Err(error) if error.kind() == io::ErrorKind::AddrInUse => {}
                bound => return bound.map(|_| port),
            }
        }
        let (block, first) = reserve_block()?;
        reserved.blocks.push(block);
        reserved.unused = first..first + BLOCK;
    }
}

/// Such a port of 127.0.0.1, for a test.
pub fn free_port() -> u16 {
    free_port_of(Ipv4Addr::LOCALHOST).expect("the loopback has a free port")
}

fn reserve_block() -> io::Result<(UnixDatagram, u16)> {
    let blocks = PORTS.step_by(BLOCK.into());
    // Not from the first one: the servers of a process that has just ended may still be closing its ports.
    let start = std::process::id() as usize % blocks.len();
    for first in blocks.clone().cycle().skip(start).take(blocks.len()) {
        match UnixDatagram::bind_addr(&SocketAddr::from_abstract_name(format!("hearth-test-ports-{first}"))?) {
            Err(error) if error.kind() == io::ErrorKind::AddrInUse => {}
            bound => return Ok((bound?, first)),
        }
    }
    Err(io::Error::other(format!("all ports from {} to {} are reserved by tests", PORTS.start, PORTS.end)))
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn no_port_is_given_twice_or_from_a_block_that_another_has_reserved() {
        let (_theirs, first) = reserve_block().expect("a block");
        let given: BTreeSet<_> = (0..3 * BLOCK).map(|_| free_port()).collect();
        assert_eq!(given.len(), usize::from(3 * BLOCK));
        assert_eq!(given.range(first..first + BLOCK).count(), 0);
    }
}
