//! A wireless M-Bus receiver on a serial port or a TCP connection.

use std::convert::Infallible;
use std::io;
use std::sync::Arc;
use std::time::Duration;

use futures::FutureExt as _;
use intake::{Delivery, Messages, ParsedMessage, TimeSource};
use meter_protocols::heard::Refusal;
use meter_protocols::receiver::{Event, Model, QuotedEvent, Receiver};
use plant_state::registry::LineSpec;
use tokio::time::{Instant, sleep_until};

use super::ListeningTask;
use crate::transport::{Channel, Link};

/// For a receiver to confirm its set-up, and to take a command.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(3);
/// A receiver that has said nothing for so long is set up again: it may have lost power, or its connection.
const QUIET_MAX: Duration = Duration::from_secs(60);
/// Nothing is ever written to a stream of text, so only a new connection shows that the old one is dead.
const TEXT_QUIET_MAX: Duration = Duration::from_secs(600);
const BYTES_AT_ONCE: usize = 256 << 10;

impl ListeningTask {
    /// Never ends.
    pub(super) async fn receive(&mut self, model: Model) {
        let Some(endpoint) = self.spec.endpoint.of_receiver() else { return };
        let (spec, context) = (Arc::new(LineSpec { endpoint, ..LineSpec::clone(&self.spec) }), self.context.clone());
        let mut link = Link::new(spec, context.config, context.metrics, context.open_channels, context.units);
        loop {
            match link.open().await {
                Ok(channel) => {
                    let opened_at = Instant::now();
                    let Err(error) = self.read_receiver(model, channel).await;
                    if opened_at.elapsed() > QUIET_MAX {
                        link.worked();
                    }
                    link.failed(&error);
                }
                Err(down) => {
                    self.count_as_down(false);
                    self.reporter.down(down.code, &down.why);
                    sleep_until(down.until).await;
                }
            }
        }
    }

    async fn read_receiver(&mut self, model: Model, channel: &mut Channel) -> io::Result<Infallible> {
        let paths = self.spec.endpoint.listener().map(|listener| listener.paths.clone());
        let mut receiver = Receiver::with_paths(model, paths.unwrap_or_default());
        let quiet_max = if model == Model::Text { TEXT_QUIET_MAX } else { QUIET_MAX };
        loop {
            channel.write(&receiver.start(), ANSWER_TIMEOUT).await?;
            let confirm_by = Instant::now() + ANSWER_TIMEOUT;
            while !receiver.is_ready() && Instant::now() < confirm_by {
                self.read_once(&mut receiver, channel, confirm_by.saturating_duration_since(Instant::now())).await?;
            }
            if !receiver.is_ready() {
                match receiver.shortcoming() {
                    Some(refusal) => self.down(refusal.code(), &refusal.to_string()),
                    None => self.down("receiver-silent", &unconfirmed(model)),
                }
                continue;
            }
            self.up();
            self.reporter.set_shortcoming(receiver.shortcoming());
            while self.read_once(&mut receiver, channel, quiet_max).await? {
                self.reporter.set_shortcoming(receiver.shortcoming());
            }
            if model == Model::Text {
                return Err(io::Error::new(io::ErrorKind::TimedOut, format!("nothing came for {quiet_max:?}")));
            }
        }
    }

    /// Returns whether anything came within `wait`.
    async fn read_once(&mut self, receiver: &mut Receiver, channel: &mut Channel, wait: Duration) -> io::Result<bool> {
        let mut bytes = channel.read(wait).await?.to_vec();
        // What has piled up shares one sync of the spool. A channel that has closed is noticed at the next read.
        while !bytes.is_empty()
            && bytes.len() < BYTES_AT_ONCE
            && let Some(Ok(more @ [_, ..])) = channel.read(wait).now_or_never()
        {
            bytes.extend_from_slice(more);
        }
        let mut messages = Vec::new();
        for QuotedEvent { event, line: text } in receiver.receive_quoted(&bytes) {
            match event {
                Event::Send(command) => channel.write(&command, ANSWER_TIMEOUT).await?,
                Event::Heard(heard) => messages.push(ParsedMessage { text, heard: Ok(heard) }),
                // It is the line's condition, and no message.
                Event::Refused(Refusal::Setup(_)) => {}
                Event::Refused(refusal) => messages.push(ParsedMessage { text, heard: Err(refusal) }),
            }
        }
        if !messages.is_empty() {
            let (line, gateway) = (self.held.line, self.spec.name.clone());
            self.deliver(Delivery {
                line,
                messages: Messages::Parsed(messages),
                gateway,
                time_source: TimeSource::Live,
            })
            .await;
        }
        Ok(!bytes.is_empty())
    }
}

fn unconfirmed(model: Model) -> String {
    format!("no {} confirms its set-up: check the model, the port and the baud rate", model.name())
}
