//! A connection to a serial server that speaks telnet (RFC 2217).

use std::io;
use std::time::Duration;

use meter_protocols::exchange::PortMode;
use meter_protocols::telnet::{Client, PortSettings, Progress};
use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::TcpStream;
use tokio::time::{Instant, timeout, timeout_at};

use super::{BUFFER, closed, read_now};

/// Bytes of a server's last words that an error shows.
const WORDS_MAX: usize = 80;

#[derive(Debug)]
pub(super) struct TelnetStream {
    stream: TcpStream,
    client: Client,
    /// The serial line's bytes of the last read.
    data: Vec<u8>,
}

impl TelnetStream {
    pub(super) fn new(stream: TcpStream, mode: PortMode) -> Self {
        Self { stream, client: Client::new(settings(mode)), data: Vec::new() }
    }

    pub(super) fn takes_settings(&self) -> bool {
        self.client.takes_settings()
    }

    pub(super) async fn set_mode(&mut self, mode: PortMode) -> io::Result<()> {
        self.client.set_port(settings(mode), mode.data_bits);
        self.write(&[]).await
    }

    /// Sets up the server's port. A server that speaks telnet and confirms nothing within `limit` is used as it is.
    pub(super) async fn negotiate(&mut self, limit: Duration) -> io::Result<()> {
        let mut words = Vec::new();
        if let Ok(Err(error)) = timeout(limit, self.await_confirmation(&mut words)).await {
            let words = String::from_utf8_lossy(&words).replace(char::is_control, " ");
            return Err(match words.trim() {
                "" => error,
                words => io::Error::new(error.kind(), format!("{error}, after it said {words:?}")),
            });
        }
        match self.client.progress() {
            Progress::Ready | Progress::Unconfirmed => Ok(()),
            Progress::Unanswered => {
                Err(io::Error::other("it does not speak telnet: switch on RFC 2217 at the gateway, or use tcp://"))
            }
            Progress::Refused(setting) => Err(io::Error::other(format!(
                "its port has {setting}: correct the line, or let the gateway take settings by RFC 2217"
            ))),
        }
    }

    /// `words` gets what is no telnet: a banner, or why the server hangs up.
    async fn await_confirmation(&mut self, words: &mut Vec<u8>) -> io::Result<()> {
        let mut buffer = [0; BUFFER];
        loop {
            self.write(&[]).await?;
            if matches!(self.client.progress(), Progress::Ready | Progress::Refused(_)) {
                return Ok(());
            }
            let count = self.read_some(&mut buffer).await?;
            words.extend(self.decode(&buffer, count));
            words.truncate(WORDS_MAX);
        }
    }

    /// Replies to the server's commands go along.
    pub(super) async fn write(&mut self, bytes: &[u8]) -> io::Result<()> {
        self.stream.write_all(&self.client.send(bytes)).await
    }

    /// Sets the port to the line's parity, or to none. Returns whether the server takes settings.
    pub(super) async fn use_parity(&mut self, is_used: bool) -> io::Result<bool> {
        let takes_settings = self.client.use_parity(is_used);
        self.write(&[]).await.map(|()| takes_settings)
    }

    /// What comes from the serial line within `wait`. Commands of the server do not end the wait.
    pub(super) async fn read(&mut self, wait: Duration, buffer: &mut [u8]) -> io::Result<&[u8]> {
        let until = Instant::now() + wait;
        loop {
            let is_over = Instant::now() >= until;
            let count = match timeout_at(until, self.read_some(buffer)).await {
                Ok(count) => count?,
                Err(_) => read_now(&self.stream, buffer)?,
            };
            if !self.decode(buffer, count).is_empty() || count == 0 || is_over {
                return Ok(&self.data);
            }
        }
    }

    /// The serial line's bytes in what lies in the kernel; `None`: nothing lies there.
    pub(super) fn read_now(&mut self, buffer: &mut [u8]) -> io::Result<Option<&[u8]>> {
        let count = read_now(&self.stream, buffer)?;
        Ok((count > 0).then(|| self.decode(buffer, count)))
    }

    async fn read_some(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        match self.stream.read(buffer).await? {
            0 => Err(closed()),
            count => Ok(count),
        }
    }

    fn decode(&mut self, buffer: &[u8], count: usize) -> &[u8] {
        self.data = self.client.receive(buffer.get(..count).unwrap_or_default());
        &self.data
    }
}

const fn settings(PortMode { baud, parity, stop_bits, .. }: PortMode) -> PortSettings {
    PortSettings { baud, parity, stop_bits }
}
