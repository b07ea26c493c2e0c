//! Addresses that nobody else listens on.

use std::net::{Ipv4Addr, SocketAddr};

use anyhow::{Context as _, Result};
use test_support::ports::free_port_of;

/// A port of `host` that stays free for this program.
pub fn free_address(host: Ipv4Addr) -> Result<SocketAddr> {
    Ok((host, free_port_of(host).with_context(|| format!("a port of {host}"))?).into())
}
