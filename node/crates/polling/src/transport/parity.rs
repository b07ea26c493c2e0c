//! Sending without a parity bit for a while, as wake-up sequences need it.

use std::io;
use std::time::Duration;

use tokio::time::timeout;
use tokio_serial::{Parity, SerialPort};

use super::{Channel, ChannelKind, late};

/// What a port had before its parity was switched off.
#[derive(Debug, Clone, Copy)]
pub(crate) enum FormerParity {
    Serial(Parity),
    Telnet,
}

impl Channel {
    /// Returns `None` where the gateway or DTU alone sets the parity.
    pub(crate) async fn switch_parity_off(&mut self, limit: Duration) -> io::Result<Option<FormerParity>> {
        match &mut self.kind {
            ChannelKind::Serial(port, _) => {
                let former = port.parity()?;
                port.set_parity(Parity::None)?;
                Ok(Some(FormerParity::Serial(former)))
            }
            ChannelKind::Telnet(stream) => {
                let is_set = timeout(limit, stream.use_parity(false)).await.map_err(|_| not_set(limit))??;
                Ok(is_set.then_some(FormerParity::Telnet))
            }
            ChannelKind::Gateway(_) | ChannelKind::Udp(_) | ChannelKind::Unit(..) => Ok(None),
        }
    }

    pub(crate) async fn restore_parity(&mut self, former: FormerParity, limit: Duration) -> io::Result<()> {
        match (&mut self.kind, former) {
            (ChannelKind::Serial(port, _), FormerParity::Serial(parity)) => Ok(port.set_parity(parity)?),
            (ChannelKind::Telnet(stream), _) => {
                timeout(limit, stream.use_parity(true)).await.map_err(|_| not_set(limit))?.map(drop)
            }
            _ => Ok(()),
        }
    }
}

fn not_set(limit: Duration) -> io::Error {
    late("the parity could not be set", limit)
}
