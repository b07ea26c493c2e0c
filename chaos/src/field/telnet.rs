//! A line behind a serial server that speaks telnet (RFC 2217), as ser2net does: it offers to echo, prints a banner, and confirms
//! every setting. The meters hear the master only while the port has their speed and even parity. Those behind an
//! optical head have speeds of their own, which show in their answers.

use std::io;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

use meter_protocols::telnet::{
    ANSWER, BINARY, COM_PORT, Decoder, Item, Parity, SET_BAUDRATE, SET_PARITY, SUPPRESS_GO_AHEAD, Verb, escape,
};
use tokio::sync::Mutex;

use super::line::{Input, Line};
use super::responder::Output;
use crate::ledger::Speaker;

const ECHO: u8 = 1;
const OFFERS: [(Verb, u8); 6] = [
    (Verb::Will, SUPPRESS_GO_AHEAD),
    (Verb::Do, SUPPRESS_GO_AHEAD),
    (Verb::Will, ECHO),
    (Verb::Do, BINARY),
    (Verb::Will, BINARY),
    (Verb::Do, COM_PORT),
];
const BANNER: &[u8] = b"\r\nserial server\r\n";

/// Serves one connection to meters that speak at `baud`.
pub async fn serve(line: Arc<Line>, wire: impl Input, mut output: impl Output, baud: u32) {
    let mut greeting = Vec::new();
    OFFERS.into_iter().for_each(|(verb, option)| Item::Negotiation(verb, option).encode(&mut greeting));
    output.send(&[&greeting, BANNER].concat()).await;
    let output = Arc::new(Mutex::new(output));
    let port_baud = Arc::new(AtomicU32::new(0));
    let is_optical = line.meters().dialects().optical;
    let input = TelnetInput {
        wire,
        replies: Arc::clone(&output),
        decoder: Decoder::default(),
        baud,
        port_baud: Arc::clone(&port_baud),
        has_parity: false,
        is_optical,
    };
    line.serve(input, TelnetOutput { wire: output, port_baud }).await;
}

struct TelnetInput<I, O> {
    wire: I,
    replies: Arc<Mutex<O>>,
    decoder: Decoder,
    baud: u32,
    port_baud: Arc<AtomicU32>,
    has_parity: bool,
    is_optical: bool,
}

impl<I, O> TelnetInput<I, O> {
    fn is_heard(&self) -> bool {
        self.is_optical || self.has_parity && self.port_baud.load(Ordering::Relaxed) == self.baud
    }

    fn set(&mut self, subnegotiation: &[u8], replies: &mut Vec<u8>) {
        let [COM_PORT, command @ ..ANSWER, value @ ..] = subnegotiation else { return };
        match *command {
            SET_BAUDRATE => self.port_baud.store(value.try_into().map_or(0, u32::from_be_bytes), Ordering::Relaxed),
            SET_PARITY => self.has_parity = value == [Parity::Even as u8],
            _ => {}
        }
        Item::Subnegotiation([&[COM_PORT, command + ANSWER], value].concat()).encode(replies);
    }
}

impl<I: Input, O: Output> Input for TelnetInput<I, O> {
    async fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        loop {
            let count = self.wire.read(buffer).await?;
            let (mut data, mut replies) = (Vec::new(), Vec::new());
            for byte in buffer.iter().take(count) {
                match self.decoder.push(*byte) {
                    Some(Item::Data(byte)) if self.is_heard() => data.push(byte),
                    Some(Item::Subnegotiation(bytes)) => self.set(&bytes, &mut replies),
                    _ => {}
                }
            }
            if !replies.is_empty() {
                self.replies.lock().await.send(&replies).await;
            }
            if count == 0 || !data.is_empty() {
                return io::Read::read(&mut data.as_slice(), buffer);
            }
        }
    }

    fn speaker(&self) -> Speaker {
        self.wire.speaker()
    }
}

struct TelnetOutput<O> {
    wire: Arc<Mutex<O>>,
    port_baud: Arc<AtomicU32>,
}

impl<O: Output> Output for TelnetOutput<O> {
    fn baud(&self) -> Option<u32> {
        Some(self.port_baud.load(Ordering::Relaxed))
    }

    async fn send(&mut self, bytes: &[u8]) -> bool {
        let mut wire = Vec::new();
        escape(bytes, &mut wire);
        self.wire.lock().await.send(&wire).await
    }
}
