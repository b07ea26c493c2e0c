//! Sends what the meters of a line answer, with echo, noise and heartbeats, byte by byte at the line's speed.
//!
//! ```text
//!   request --its bytes' time--> turnaround, delay --> noise | first half | heartbeat | second half | noise
//!                                                           +--> ledger: answer with the moment of its last byte
//! ```
//!
//! An answer takes the time its bytes would need on the wire. Answers given at once collide.

use std::future::Future;
use std::sync::Arc;
use std::time::Duration;

use tokio::sync::mpsc;
use tokio::time::sleep;

use super::faults;
use super::line_timing::LineTiming;
use super::reply::{AnswerFault, Opening, Reply};
use super::request_scanner::Received;
use crate::clock::Stamp;
use crate::ledger::{Answer, Event, Ledger};

/// A master that does not take bytes for so long loses them, as on a wire.
pub const SEND_LIMIT: Duration = Duration::from_millis(200);
/// What gateways and units send to be known alive.
pub const HEARTBEAT: u8 = 0xFE;

/// From an opening to its answer, as measured on a UH50.
const SPEED_CHANGE: Duration = Duration::from_millis(700);

/// Where bytes go to.
pub trait Output: Send {
    /// The pause within an answer from which on a master may take the frame for ended.
    const GAP: Option<Duration> = None;

    /// The speed of the master's port, bit/s, where the master sets it.
    fn baud(&self) -> Option<u32> {
        None
    }
    /// What is sent next begins an answer.
    fn begin_answer(&mut self) {}
    /// Sends bytes; false where nobody took them.
    fn send(&mut self, bytes: &[u8]) -> impl Future<Output = bool> + Send;
    /// Sends a heartbeat, whatever that is here; gives its bytes.
    fn send_heartbeat(&mut self) -> impl Future<Output = Vec<u8>> + Send {
        async {
            self.send(&[HEARTBEAT]).await;
            vec![HEARTBEAT]
        }
    }
}

/// Sends what the meters of one line answer.
#[derive(Debug)]
pub struct Responder {
    line: String,
    timing: LineTiming,
    ledger: Arc<Ledger>,
}

/// What waits to be sent.
pub enum Transmission {
    /// Received bytes, as they come back.
    Echo {
        bytes: Vec<u8>,
        /// When the first was received.
        begins: Stamp,
    },
    Answers(Answers),
}

/// What one or several meters answer at once.
pub struct Answers {
    answers: Vec<Answer>,
    bytes: Vec<u8>,
    begins: Stamp,
    latest: Stamp,
    noise: Option<[Vec<u8>; 2]>,
    heartbeat_inside: bool,
    baud: Option<u32>,
    opening: Option<Opening>,
}

impl Responder {
    /// For the line of this name.
    pub fn new(line: &str, timing: LineTiming, ledger: &Arc<Ledger>) -> Self {
        Self { line: line.to_owned(), timing, ledger: Arc::clone(ledger) }
    }

    /// What these meters answer at once, after `delay`, to what was received.
    pub fn answers(
        &self,
        received: &Received,
        delay: Duration,
        together: Vec<(String, Reply)>,
        request: u64,
    ) -> Transmission {
        let asked = received.first.after(self.timing.characters(received.bytes.len())).max(received.at);
        let (meters, mut replies): (Vec<_>, Vec<_>) = together.into_iter().unzip();
        let bytes = faults::collide(&mut replies);
        let allowed = replies.iter().map(|reply| self.timing.whole_answer_time(reply.dialect, reply.bytes.len())).max();
        let seed = self.ledger.number();
        let is_noisy = replies.iter().any(|reply| reply.noise);
        Transmission::Answers(Answers {
            begins: asked.after(self.timing.turnaround()).after(delay),
            latest: asked.after(allowed.unwrap_or_default()),
            noise: is_noisy.then(|| [seed << 1, seed << 1 | 1].map(faults::noise)),
            heartbeat_inside: replies.iter().any(|reply| reply.fault == Some(AnswerFault::HeartbeatInside)),
            baud: replies.iter().find_map(|reply| reply.baud),
            opening: replies.iter().find_map(|reply| reply.opening),
            answers: meters
                .into_iter()
                .zip(replies)
                .map(|(meter, reply)| self.answer(meter, reply, request, asked, &bytes))
                .collect(),
            bytes,
        })
    }

    fn answer(&self, meter: String, reply: Reply, request: u64, at: Stamp, bytes: &[u8]) -> Answer {
        Answer {
            at,
            first_copy_at: None,
            id: self.ledger.number(),
            request,
            line: self.line.clone(),
            meter,
            kind: reply.kind,
            hex: hex(bytes),
            values: reply.values,
            meter_time: reply.meter_time,
            repeat: reply.repeat,
            late: false,
            damaged: reply.fault.is_some_and(AnswerFault::is_damage),
            disturbed: reply.fault.is_some_and(|fault| !fault.is_damage()),
            fault: reply.fault.map(|fault| fault.name().to_owned()),
            undelivered: false,
        }
    }

    /// Sends what is queued until the queue ends.
    pub async fn run(&self, mut output: impl Output, mut queue: mpsc::Receiver<Transmission>) {
        while let Some(transmission) = queue.recv().await {
            match transmission {
                Transmission::Echo { bytes, begins } => {
                    sleep_until(begins.after(self.timing.characters(bytes.len()))).await;
                    self.note_sent("echo", &bytes);
                    output.send(&bytes).await;
                }
                Transmission::Answers(answers) => self.send_answers(&mut output, answers).await,
            }
        }
    }

    async fn send_answers<O: Output>(&self, output: &mut O, answers: Answers) {
        let Answers { mut answers, bytes, mut begins, latest, noise, heartbeat_inside, baud, opening } = answers;
        let [before, after] = noise.unwrap_or_default();
        sleep_until(begins).await;
        if let Some(Opening { bytes, baud }) = opening {
            self.note_sent("opening", bytes);
            output.send(&as_received(bytes, Some(baud), output.baud())).await;
            begins = Stamp::now().after(SPEED_CHANGE);
            sleep_until(begins).await;
        }
        let bytes = as_received(&bytes, baud, output.baud());
        output.begin_answer();
        self.send_noise(output, &before).await;
        let (mut sent, mut at, mut undelivered) = (before.len(), begins, false);
        let (first_piece, mut has_gap) = (sent + self.timing.piece(), false);
        let (front, rest) = bytes.split_at(bytes.len() / 2);
        let mut first_copy_at = None;
        for (half, part) in [front, rest].into_iter().enumerate() {
            if heartbeat_inside && half == 1 {
                let beat = output.send_heartbeat().await;
                self.note_sent("heartbeat", &beat);
            }
            for piece in part.chunks(self.timing.piece()) {
                sent += piece.len();
                sleep_until(begins.after(self.timing.characters(sent))).await;
                // Taken before the write: whoever gets the bytes cannot act before this moment.
                let before = std::mem::replace(&mut at, Stamp::now());
                undelivered |= !output.send(piece).await;
                // A busy machine holds the simulator up.
                has_gap |= sent > first_piece
                    && O::GAP.is_some_and(|gap| Stamp::now() > before.after(gap + self.timing.characters(3)));
            }
            if half == 0 && front == rest {
                first_copy_at = Some(at);
            }
        }
        for answer in &mut answers {
            (answer.at, answer.undelivered, answer.late) = (at, undelivered, at > latest);
            answer.first_copy_at = first_copy_at;
            answer.disturbed |= has_gap;
        }
        answers.into_iter().for_each(|answer| self.ledger.write(Event::Answer(Box::new(answer))));
        self.send_noise(output, &after).await;
    }

    async fn send_noise(&self, output: &mut impl Output, bytes: &[u8]) {
        if !bytes.is_empty() {
            self.note_sent("noise", bytes);
            output.send(bytes).await;
        }
    }

    /// Tells the ledger of bytes that are no meter's.
    pub fn note_sent(&self, kind: &str, bytes: &[u8]) {
        let (at, line, kind, hex) = (Stamp::now(), self.line.clone(), kind.to_owned(), hex(bytes));
        self.ledger.write(Event::Said { at, line, kind, hex });
    }
}

/// What a port with the speed `received_at` makes of bytes that are sent at `sent_at`.
fn as_received(bytes: &[u8], sent_at: Option<u32>, received_at: Option<u32>) -> Vec<u8> {
    const MISREAD: u8 = 0xF8;
    let differs = sent_at.zip(received_at).is_some_and(|(sent_at, received_at)| sent_at != received_at);
    if differs { vec![MISREAD; bytes.len()] } else { bytes.to_vec() }
}

async fn sleep_until(moment: Stamp) {
    let left = moment.mono.saturating_sub(Stamp::now().mono);
    if let Ok(left @ 1..) = u64::try_from(left) {
        sleep(Duration::from_micros(left)).await;
    }
}

/// Bytes as the ledger has them.
pub fn hex(bytes: &[u8]) -> String {
    data_encoding::HEXUPPER.encode(bytes)
}
