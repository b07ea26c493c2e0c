//! The kinds of simulated lines. Which meters and faults a line can have depends on its kind.

use serde::Deserialize;

/// What carries a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum LineKind {
    /// A transparent serial gateway on TCP.
    #[default]
    Tcp,
    /// A pseudo-terminal.
    Serial,
    /// A unit that calls.
    #[serde(rename = "dialin")]
    DialIn,
    /// A Modbus TCP gateway.
    ModbusTcp,
    /// A serial server that speaks telnet; its meters hear nothing until the master has set its port up.
    Rfc2217,
    /// A transparent serial gateway on UDP.
    Udp,
}
