//! A line behind a unit that calls: it connects to one address after another, and says who it is.
//!
//! ```text
//!   call --> registration --> bytes both ways, heartbeats between --> hung up --> pause --> the next address
//!
//!   digits    12345678 13800138000                        then raw bytes, FE as heartbeat
//!   sim       AA 01 13800138000 0D                        then raw bytes, FE as heartbeat
//!   wrapped   7B type length(2) id(11) data.. 7B          length counts all bytes, both 7B too
//!               up: 01 registers and is the heartbeat, 09 data        down: 81 registered, 89 data
//!   headed    the same, but of 09 and 89 the data stand behind the last 7B
//!   prefix    id answer.. id answer..                     the id alone registers and is the heartbeat
//! ```

use std::io;
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::time::Duration;

use tokio::io::{AsyncReadExt, AsyncWriteExt};
use tokio::net::tcp::{OwnedReadHalf, OwnedWriteHalf};
use tokio::net::{TcpSocket, TcpStream};
use tokio::sync::Mutex;
use tokio::time::{interval_at, sleep, timeout};

use super::config::{Registration, UnitConfig};
use super::line::{Input, Line};
use super::responder::{HEARTBEAT, Output, SEND_LIMIT};
use crate::clock::Stamp;
use crate::ledger::{Event, Speaker};

/// A call that is not taken within this time has failed.
const CALL_LIMIT: Duration = Duration::from_secs(5);
/// Bytes taken from the connection at once.
const READ_BYTES: usize = 512;

/// Serves a line by calling until the field stops.
pub async fn serve(line: Arc<Line>, unit: UnitConfig) {
    for address in unit.connect.iter().cycle() {
        if let Ok(Ok(stream)) = timeout(CALL_LIMIT, dial(line.shared().host, *address)).await {
            let call = connection(Arc::clone(&line), &unit, stream, *address);
            match unit.drop_every_s {
                0 => call.await,
                seconds => drop(timeout(Duration::from_secs(seconds.into()), call).await),
            }
        }
        sleep(Duration::from_millis(unit.reconnect_ms)).await;
    }
}

async fn dial(host: Ipv4Addr, address: SocketAddr) -> io::Result<TcpStream> {
    // From the loopback address nobody else could be called: the system chooses.
    if host.is_loopback() {
        return TcpStream::connect(address).await;
    }
    let socket = TcpSocket::new_v4()?;
    socket.bind((host, 0).into())?;
    socket.connect(address).await
}

async fn connection(line: Arc<Line>, unit: &UnitConfig, stream: TcpStream, peer: SocketAddr) {
    // Without it the kernel gathers small pieces: slower, never wrong.
    let _ = stream.set_nodelay(true);
    let (bytes, out) = stream.into_split();
    let framing = UnitFraming::new(unit);
    let speaker = Speaker::Tcp { peer, connection: line.shared().ledger.number() };
    let call = Call { line: Arc::clone(&line), speaker: speaker.clone() };
    call.note_open();
    let output = CallOutput { out: Arc::new(Mutex::new(out)), framing: framing.clone(), begins_answer: false };
    line.responder().note_sent("registration", &framing.registration());
    if !output.write(&framing.registration()).await {
        return;
    }
    let input = CallInput { bytes, held: Vec::new(), ready: Vec::new(), framing, call };
    tokio::select! {
        () = Arc::clone(&line).serve(input, output.clone()) => {}
        () = send_heartbeats(&line, unit, output.clone()) => {}
        () = push_readings(&line, unit, output) => {}
        () = line.until_hang_up() => {}
    }
}

/// Sends the meters' current data unasked, until they are not taken.
async fn push_readings(line: &Line, unit: &UnitConfig, output: CallOutput) {
    if unit.push_every_s == 0 {
        return std::future::pending().await;
    }
    loop {
        let replies = line.meters().unasked(Stamp::now());
        for reply in replies {
            line.responder().note_sent("push", &reply.bytes);
            if !output.write(&output.framing.wrap(&reply.bytes, true)).await {
                return;
            }
        }
        sleep(Duration::from_secs(unit.push_every_s.into())).await;
    }
}

/// Heartbeats until one is not taken.
async fn send_heartbeats(line: &Line, unit: &UnitConfig, output: CallOutput) {
    if unit.heartbeat_s == 0 {
        return std::future::pending().await;
    }
    let every = Duration::from_secs(unit.heartbeat_s.into());
    let mut ticks = interval_at(tokio::time::Instant::now() + every, every);
    loop {
        ticks.tick().await;
        let heartbeat = output.framing.heartbeat();
        line.responder().note_sent("heartbeat", &heartbeat);
        if !output.write(&heartbeat).await {
            return;
        }
    }
}

/// One call in the ledger: closed when it is dropped, in whatever way it ends.
struct Call {
    line: Arc<Line>,
    speaker: Speaker,
}

impl Call {
    fn note_open(&self) {
        let (at, line, speaker) = (Stamp::now(), self.line.name().to_owned(), self.speaker.clone());
        self.line.shared().ledger.write(Event::Open { at, line, speaker });
    }
}

impl Drop for Call {
    fn drop(&mut self) {
        let (at, line, speaker) = (Stamp::now(), self.line.name().to_owned(), self.speaker.clone());
        // A field that stops closes its connections by itself: these are not closed by their speakers.
        if !self.line.shared().stop.is_cancelled() {
            self.line.shared().ledger.write(Event::Close { at, line, speaker });
        }
    }
}

struct CallInput {
    bytes: OwnedReadHalf,
    held: Vec<u8>,
    ready: Vec<u8>,
    framing: UnitFraming,
    call: Call,
}

impl Input for CallInput {
    async fn read(&mut self, buffer: &mut [u8]) -> io::Result<usize> {
        let mut room = [0; READ_BYTES];
        while self.ready.is_empty() {
            let count = self.bytes.read(&mut room).await?;
            if count == 0 {
                return Ok(0);
            }
            self.held.extend(room.get(..count).unwrap_or_default());
            self.ready = self.framing.unwrap(&mut self.held);
        }
        let count = self.ready.len().min(buffer.len());
        buffer.iter_mut().zip(self.ready.drain(..count)).for_each(|(place, byte)| *place = byte);
        Ok(count)
    }

    fn speaker(&self) -> Speaker {
        self.call.speaker.clone()
    }
}

#[derive(Clone)]
struct CallOutput {
    out: Arc<Mutex<OwnedWriteHalf>>,
    framing: UnitFraming,
    begins_answer: bool,
}

impl CallOutput {
    async fn write(&self, bytes: &[u8]) -> bool {
        let mut out = self.out.lock().await;
        matches!(timeout(SEND_LIMIT, out.write_all(bytes)).await, Ok(Ok(())))
    }
}

impl Output for CallOutput {
    fn begin_answer(&mut self) {
        self.begins_answer = true;
    }

    async fn send(&mut self, bytes: &[u8]) -> bool {
        let begins = std::mem::take(&mut self.begins_answer);
        self.write(&self.framing.wrap(bytes, begins)).await
    }

    async fn send_heartbeat(&mut self) -> Vec<u8> {
        let heartbeat = self.framing.heartbeat();
        self.write(&heartbeat).await;
        heartbeat
    }
}

/// Begins and ends a packet.
const MARK: u8 = 0x7B;
const REGISTER: u8 = 0x01;
const DATA_UP: u8 = 0x09;
const DATA_DOWN: u8 = 0x89;
/// Bytes of a packet around its data: mark, type, length, id, mark.
const AROUND: usize = 16;
/// Bytes of a packet before its data, or before the last mark.
const HEAD: usize = AROUND - 1;
/// The most bytes of a packet: what a unit takes at once.
const LONGEST: usize = 1040;
/// The unit's own address and port, which a registration carries; nobody needs them.
const OWN_ADDRESS: [u8; 6] = [0; 6];

/// How one unit frames what it sends and receives.
#[derive(Debug, Clone)]
pub struct UnitFraming {
    registration: Registration,
    id: String,
    phone: String,
}

impl UnitFraming {
    /// Of a configured unit.
    pub fn new(unit: &UnitConfig) -> Self {
        Self { registration: unit.registration, id: unit.id.clone(), phone: unit.phone.clone() }
    }

    /// What is said first on a connection.
    pub fn registration(&self) -> Vec<u8> {
        match self.registration {
            Registration::Digits => [self.id.as_bytes(), self.phone.as_bytes()].concat(),
            Registration::Sim => [&[0xAA, 0x01], self.id.as_bytes(), &[0x0D]].concat(),
            Registration::Wrapped | Registration::Headed => self.packet(REGISTER, &OWN_ADDRESS),
            Registration::Prefix => self.id.clone().into_bytes(),
        }
    }

    /// What is said to be known alive.
    pub fn heartbeat(&self) -> Vec<u8> {
        match self.registration {
            Registration::Digits | Registration::Sim => vec![HEARTBEAT],
            Registration::Wrapped | Registration::Headed | Registration::Prefix => self.registration(),
        }
    }

    /// Bytes of the line as they go out; whether they begin an answer.
    pub fn wrap(&self, bytes: &[u8], begins: bool) -> Vec<u8> {
        match self.registration {
            Registration::Digits | Registration::Sim => bytes.to_vec(),
            Registration::Wrapped | Registration::Headed => self.packet(DATA_UP, bytes),
            Registration::Prefix if begins => [self.id.as_bytes(), bytes].concat(),
            Registration::Prefix => bytes.to_vec(),
        }
    }

    /// Takes what came off `held`, and gives what of it is for the line.
    pub fn unwrap(&self, held: &mut Vec<u8>) -> Vec<u8> {
        if !matches!(self.registration, Registration::Wrapped | Registration::Headed) {
            return std::mem::take(held);
        }
        let mut data = Vec::new();
        while let Some(length) = self.packet_length(held) {
            let packet: Vec<u8> = held.drain(..length).collect();
            if let Some([MARK, DATA_DOWN, _, _, id @ ..]) = packet.get(..HEAD)
                && id == self.id.as_bytes()
            {
                let from = if self.is_headed(DATA_DOWN) { AROUND } else { HEAD };
                data.extend(packet.get(from..from + length - AROUND).unwrap_or_default());
            }
        }
        data
    }

    fn packet(&self, kind: u8, data: &[u8]) -> Vec<u8> {
        let length = (AROUND + data.len()) as u16;
        let head = [&[MARK, kind], &length.to_be_bytes()[..], self.id.as_bytes()].concat();
        if self.is_headed(kind) { [&head, &[MARK][..], data].concat() } else { [&head, data, &[MARK]].concat() }
    }

    fn is_headed(&self, kind: u8) -> bool {
        self.registration == Registration::Headed && matches!(kind, DATA_UP | DATA_DOWN)
    }

    /// How many bytes the packet (or the noise) at the front has; `None` where it is not whole yet.
    fn packet_length(&self, held: &[u8]) -> Option<usize> {
        let [mark, rest @ ..] = held else { return None };
        if *mark != MARK {
            return Some(1);
        }
        let [kind, high, low, ..] = rest else { return None };
        let length = usize::from(u16::from_be_bytes([*high, *low]));
        if !(AROUND..=LONGEST).contains(&length) {
            return Some(1);
        }
        let packet = held.get(..length)?;
        let mark = if self.is_headed(*kind) { packet.get(HEAD) } else { packet.last() };
        Some(if mark == Some(&MARK) { length } else { 1 })
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn framing(registration: Registration, id: &str) -> UnitFraming {
        UnitFraming { registration, id: id.to_owned(), phone: "13800138000".to_owned() }
    }

    #[test]
    fn registrations_have_the_bytes_units_send() {
        assert_eq!(framing(Registration::Digits, "12345678").registration(), b"1234567813800138000");
        assert_eq!(framing(Registration::Sim, "13800138000").registration(), b"\xAA\x0113800138000\x0D");
        let registers = framing(Registration::Wrapped, "13800138000").registration();
        assert_eq!(registers.len(), 22);
        assert!(registers.starts_with(&[0x7B, 0x01, 0x00, 0x16]));
        let headed = framing(Registration::Headed, "13800138000").wrap(&[0xE5], false);
        assert_eq!(headed, b"\x7B\x09\x00\x1113800138000\x7B\xE5");
        assert_eq!(framing(Registration::Prefix, "unit-7").wrap(&[0xE5], true), b"unit-7\xE5");
    }

    proptest! {
        #[test]
        fn packets_give_their_data_however_the_stream_is_cut(
            parts in prop::collection::vec(prop::collection::vec(any::<u8>(), 0..40), 1..5),
            cut in 1_usize..20,
            is_headed: bool,
        ) {
            let registration = if is_headed { Registration::Headed } else { Registration::Wrapped };
            let unit = framing(registration, "13800138000");
            let stream: Vec<u8> = parts.iter().flat_map(|part| unit.packet(DATA_DOWN, part)).collect();
            let (mut held, mut got) = (Vec::new(), Vec::new());
            for piece in stream.chunks(cut) {
                held.extend(piece);
                got.extend(unit.unwrap(&mut held));
            }
            prop_assert_eq!(got, parts.concat());
            prop_assert!(held.is_empty());
        }
    }
}
