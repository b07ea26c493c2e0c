//! Setting a port as the dialect of an optical head wants it, and back as its line says.

use std::io;
use std::time::Duration;

use meter_protocols::exchange::PortMode;
use meter_protocols::optical::Speed;
use meter_protocols::telnet;
use plant_state::registry::{LineSpec, Parity};
use tokio::time::timeout;
use tokio_serial::{DataBits, SerialPort, SerialStream, StopBits};

use super::{Channel, ChannelKind, late};

/// The mode that a line's port is opened with.
pub(super) const fn of_line(spec: &LineSpec) -> PortMode {
    let parity = match spec.parity {
        Parity::None => telnet::Parity::None,
        Parity::Even => telnet::Parity::Even,
        Parity::Odd => telnet::Parity::Odd,
    };
    PortMode { baud: spec.baud, data_bits: 8, parity, stop_bits: spec.stop_bits as u8 }
}

impl Channel {
    /// Who sets the speed for an optical head.
    pub(crate) fn speed(&self) -> Speed {
        match &self.kind {
            ChannelKind::Serial(..) => Speed::of_line(self.line_mode.baud),
            ChannelKind::Telnet(stream) if stream.takes_settings() => Speed::of_line(self.line_mode.baud),
            ChannelKind::Telnet(_) | ChannelKind::Gateway(_) | ChannelKind::Udp(_) | ChannelKind::Unit(..) => {
                Speed::Fixed
            }
        }
    }

    /// Whether `mode` was asked for last. `None` is that of the line.
    pub(crate) fn has_mode(&self, mode: Option<PortMode>) -> bool {
        self.mode == mode
    }

    /// Does nothing where the gateway or DTU alone sets the port.
    pub(crate) async fn set_mode(&mut self, mode: Option<PortMode>, limit: Duration) -> io::Result<()> {
        let wanted = mode.unwrap_or(self.line_mode);
        match &mut self.kind {
            ChannelKind::Serial(port, _) => set_serial_port(port, wanted)?,
            ChannelKind::Telnet(stream) => {
                timeout(limit, stream.set_mode(wanted))
                    .await
                    .map_err(|_| late("the port could not be set", limit))??;
            }
            ChannelKind::Gateway(_) | ChannelKind::Udp(_) | ChannelKind::Unit(..) => {}
        }
        self.mode = mode;
        Ok(())
    }
}

fn set_serial_port(port: &mut SerialStream, mode: PortMode) -> io::Result<()> {
    port.set_baud_rate(mode.baud)?;
    port.set_stop_bits(if mode.stop_bits == 2 { StopBits::Two } else { StopBits::One })?;
    port.set_data_bits(if mode.data_bits == 7 { DataBits::Seven } else { DataBits::Eight })?;
    Ok(port.set_parity(match mode.parity {
        telnet::Parity::None => tokio_serial::Parity::None,
        telnet::Parity::Even => tokio_serial::Parity::Even,
        telnet::Parity::Odd => tokio_serial::Parity::Odd,
    })?)
}
