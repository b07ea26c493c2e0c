//! One dialogue on a line: an exchange with a meter, or one turn of a scan.
//!
//! ```text
//!   Exchange, Scan     what is asked, and what an answer means                                    (protocol)
//!   HeartbeatFilter    tells heartbeats from answers; only where a unit called in                 (protocol)
//!   LineDialogue       asks the permit before every write, keeps the times, shows every byte to the trace
//!   Channel            bytes out, bytes in                                                        (transport)
//! ```
//!
//! The deadline limits questions, not answers. An answer to a question that was asked in time is taken even if it comes
//! after the deadline. After the deadline nothing more is asked. If that denies a repeat, the meter did not answer. If
//! it denies only the next question of a meter that answers, that says nothing about the meter.

use std::io;
use std::time::Duration;

use meter_protocols::dialin::{HeartbeatFilter, Pattern};
use meter_protocols::exchange::{Answer, Exchange, LineFault, MeterDialogue, PortMode, Step, Target, Timing};
use meter_protocols::scan::{Scan, Step as ScanStep};
use meter_protocols::wake_up::WakeUp;
use plant_state::UnixMillis;
use plant_state::planted::Bug;
use tokio::time::Instant;

use super::miss_evidence::LastAnswer;
use super::permit::{Denied, Permission};
use super::transport::Channel;
use crate::planted::with_right_checksum;
use crate::stalls::{StalledTime, Stalls};
use crate::trace::LineTrace;

/// Why a dialogue ended that neither its meter nor its scan ended.
#[derive(Debug, thiserror::Error)]
pub(super) enum Interrupted {
    /// The channel failed, which says nothing about the meter.
    #[error("line-down: {0}")]
    LineDown(io::Error),
    /// The line may not speak (any more). `asked`: whether anything was sent before.
    #[error("{why}")]
    Denied { why: Denied, asked: bool },
}

/// Why the driver of a dialogue stops.
enum Stop {
    /// The dialogue's limit passed.
    OutOfTime,
    Interrupted(Interrupted),
}

impl From<io::Error> for Stop {
    fn from(error: io::Error) -> Self {
        Self::Interrupted(Interrupted::LineDown(error))
    }
}

/// What a dialogue has to keep to, and who hears it.
#[derive(Debug)]
pub(super) struct DialogueRules<'a> {
    pub(super) permit: &'a dyn Permission,
    pub(super) timing: Timing,
    /// Nothing is sent that would not be over by then.
    pub(super) deadline: Option<UnixMillis>,
    /// How long the whole dialogue may take.
    pub(super) limit: Duration,
    pub(super) trace: LineTrace<'a>,
    pub(super) stalls: &'a Stalls,
}

/// One dialogue on an open channel.
#[derive(Debug)]
pub(super) struct LineDialogue<'a> {
    channel: &'a mut Channel,
    rules: DialogueRules<'a>,
    out_of_time_at: Instant,
    /// Whether the limit had passed at the last read.
    was_last_read: bool,
    has_asked: bool,
    /// Whether anything came since the last question.
    has_heard: bool,
    /// The longest time for an answer that passed in vain, of any question.
    longest_timeout: Option<Duration>,
    /// When bytes were sent or came last.
    last_bytes_at: Instant,
    /// What the line's DTU may say by itself, such as heartbeats.
    unit_messages: Vec<Pattern>,
    /// When the last bytes came that were more than messages of the DTU.
    answered_at: Option<UnixMillis>,
    /// How long the node had been stalled when it sent the last request.
    stalled_at_request: StalledTime,
    /// The pause that was reported since bytes came last.
    gap: Option<Duration>,
    last_answer: LastAnswer,
    /// When what was sent in a dialect's own mode will have left, unless the line was listened to since.
    sending_until: Option<Instant>,
}

/// What a read brought.
enum Received<'a> {
    /// These bytes, this long after the last ones were sent or came.
    Bytes(&'a [u8], Duration),
    /// A pause longer than there may be inside a frame. Only a serial port shows one.
    Gap,
    /// Nothing in the whole time.
    Nothing,
}

/// How long one exchange may take, whatever the meter does.
pub(super) const EXCHANGE_LIMIT: Duration = Duration::from_secs(60);
/// How often a dialogue that hears nothing more is polled until it ends, at most: twice for each repeat at each stage.
const MAX_POLLS: usize = 4_096;
/// How much of a wake-up sequence is written at once, and how long before the last piece has left.
const WAKE_UP_PIECE: Duration = Duration::from_millis(200);
const WAKE_UP_LEAD: Duration = Duration::from_millis(50);
/// How long an adapter may hold the last character after its time.
const ADAPTER_DELAY: Duration = Duration::from_millis(40);

impl<'a> LineDialogue<'a> {
    pub(super) fn new(channel: &'a mut Channel, rules: DialogueRules<'a>) -> Self {
        let now = Instant::now();
        Self {
            unit_messages: channel.unit_messages(),
            answered_at: None,
            stalled_at_request: rules.stalls.stalled_time(),
            channel,
            out_of_time_at: now + rules.limit,
            rules,
            was_last_read: false,
            has_asked: false,
            has_heard: false,
            longest_timeout: None,
            last_bytes_at: now,
            gap: None,
            last_answer: LastAnswer::default(),
            sending_until: None,
        }
    }

    /// Wakes the meter if its profile says so, and carries the exchange through. Returns the bytes that were heard last, too.
    pub(super) async fn ask(
        &mut self,
        target: &Target,
        exchange: &mut Exchange,
    ) -> Result<(Answer, Vec<u8>), Interrupted> {
        if let Some(wake_up) = target.catalogue.wake_up(&target.address, target.profile.as_deref()) {
            self.wake_up(wake_up).await?;
        }
        let answer = self.exchange(exchange).await?;
        Ok((answer, self.take_last_answer()))
    }

    /// Carries an exchange with a meter through to its end.
    pub(super) async fn exchange(&mut self, exchange: &mut Exchange) -> Result<Answer, Interrupted> {
        exchange.set_speed(self.channel.speed());
        if self.unit_messages.is_empty() {
            return self.drive(exchange).await.or_else(|stop| self.stopped(stop, exchange.clone()));
        }
        let mut filter = HeartbeatFilter::new(exchange.clone(), self.unit_messages.clone());
        let answer = self.drive(&mut filter).await.or_else(|stop| self.stopped(stop, filter.clone()));
        *exchange = filter.into_exchange();
        answer
    }

    /// Sends a wake-up sequence, and pauses after it. It goes out in pieces, because the lease has to cover each write.
    pub(super) async fn wake_up(&mut self, wake_up: WakeUp) -> Result<(), Interrupted> {
        let limit = self.rules.permit.margin();
        self.use_mode(None).await.map_err(Interrupted::LineDown)?;
        let former = match wake_up.parity {
            true => None,
            false => self.channel.switch_parity_off(limit).await.map_err(Interrupted::LineDown)?,
        };
        let character = match former {
            Some(_) => self.channel.bare_character,
            None => Duration::from_secs(11) / self.rules.timing.baud.max(1),
        };
        let sent = self.send_run(wake_up, character).await;
        // Nothing is owed to the sequence.
        self.has_asked = false;
        // An adapter may still hold the last characters, so the parity changes after the pause.
        tokio::time::sleep(wake_up.pause).await;
        if let Some(former) = former {
            self.channel.restore_parity(former, limit).await.map_err(Interrupted::LineDown)?;
        }
        match sent {
            Err(Stop::Interrupted(Interrupted::Denied { why, .. })) => Err(Interrupted::Denied { why, asked: false }),
            Err(Stop::Interrupted(interrupted)) => Err(interrupted),
            Ok(()) | Err(Stop::OutOfTime) => Ok(()),
        }
    }

    /// Keeps the line busy with characters that take this long, and returns when the last has left.
    async fn send_run(&mut self, WakeUp { byte, duration, .. }: WakeUp, character: Duration) -> Result<(), Stop> {
        let count = |span: Duration| span.as_nanos().div_ceil(character.as_nanos().max(1)) as usize;
        let mut busy_until = Instant::now();
        for piece in vec![byte; count(duration)].chunks(count(WAKE_UP_PIECE)) {
            self.send(piece).await?;
            busy_until = busy_until.max(Instant::now()) + character * piece.len() as u32;
            tokio::time::sleep_until(busy_until - WAKE_UP_LEAD).await;
        }
        tokio::time::sleep_until(busy_until).await;
        Ok(())
    }

    /// What was heard last: kept as evidence where it was no answer.
    pub(super) fn take_last_answer(&mut self) -> Vec<u8> {
        std::mem::take(&mut self.last_answer).into_bytes()
    }

    /// Returns when the meter was heard last. A dialogue can end a whole timeout later, as when a heartbeat has broken the frame.
    ///
    /// A node that is stalled after its request finds the response only when it resumes, so that stall is deducted.
    pub(super) const fn answered_at(&self) -> Option<UnixMillis> {
        self.answered_at
    }

    /// The longest time that it has waited for an answer in vain.
    pub(super) const fn longest_timeout(&self) -> Option<Duration> {
        self.longest_timeout
    }

    fn timed_out(&mut self, wait: Duration) {
        self.longest_timeout = self.longest_timeout.max(Some(wait));
    }

    #[cfg(test)]
    pub(super) async fn carry_through(&mut self, mut dialogue: impl MeterDialogue) -> Result<Answer, Interrupted> {
        self.drive(&mut dialogue).await.or_else(|stop| self.stopped(stop, dialogue))
    }

    /// How a stopped dialogue ends. It takes a copy: the requests that this makes up are not sent, and must not be pending.
    fn stopped(&self, stop: Stop, mut dialogue: impl MeterDialogue) -> Result<Answer, Interrupted> {
        match stop {
            Stop::OutOfTime => Ok(match end_unheard(&mut dialogue, true) {
                Some(incomplete @ Answer::Reading(_)) => incomplete,
                _ => Answer::Lost(if self.has_heard { LineFault::Garbled } else { LineFault::Silent }),
            }),
            Stop::Interrupted(Interrupted::Denied { why, asked: true }) => {
                let is_silent = why == Denied::TooLate && self.longest_timeout.is_some();
                // Without a lease the slot is still open, and the line's next owner reads all telegrams.
                let is_best = |answer: &Answer| match answer {
                    Answer::Reading(reading) => why == Denied::TooLate && !reading.lacks_main_register,
                    _ => true,
                };
                end_unheard(&mut dialogue, is_silent).filter(is_best).ok_or(Interrupted::Denied { why, asked: true })
            }
            Stop::Interrupted(interrupted) => Err(interrupted),
        }
    }

    async fn drive(&mut self, dialogue: &mut impl MeterDialogue) -> Result<Answer, Stop> {
        loop {
            let step = dialogue.poll();
            let mode = dialogue.port_mode();
            if !matches!(step, Step::Done(_)) {
                self.use_mode(mode).await?;
            }
            match step {
                Step::Done(answer) => return Ok(answer),
                Step::Send(bytes) => match mode {
                    Some(mode) => self.send_paced(&bytes, mode).await?,
                    None => self.send(&bytes).await?,
                },
                Step::Await(wait) => match self.receive(wait).await? {
                    Received::Bytes(bytes, waited) if Bug::ChecksumIgnored.is_planted() => {
                        let bytes = bytes.to_vec();
                        dialogue.handle_wait(waited);
                        dialogue.handle_bytes(&with_right_checksum(self.last_answer.before_last(bytes.len()), &bytes));
                    }
                    Received::Bytes(bytes, waited) => {
                        dialogue.handle_wait(waited);
                        dialogue.handle_bytes(bytes);
                    }
                    Received::Gap => dialogue.handle_gap(),
                    Received::Nothing => {
                        if dialogue.is_listening() {
                            self.timed_out(wait);
                        }
                        dialogue.handle_timeout();
                    }
                },
            }
        }
    }

    /// Gives a scan one turn, which is one probe and the read of the meter that answered it. Returns whether the scan goes on.
    pub(super) async fn scan_turn(&mut self, scan: &mut Scan) -> Result<bool, Interrupted> {
        match self.drive_scan(scan).await {
            Ok(goes_on) => Ok(goes_on),
            Err(Stop::OutOfTime) => Ok(true),
            Err(Stop::Interrupted(interrupted)) => Err(interrupted),
        }
    }

    async fn drive_scan(&mut self, scan: &mut Scan) -> Result<bool, Stop> {
        let unit_messages = self.unit_messages.clone();
        let mut is_first = true;
        self.use_mode(None).await?;
        loop {
            match scan.poll() {
                ScanStep::Rest => return Ok(true),
                ScanStep::Done => return Ok(false),
                ScanStep::Send(bytes) => {
                    self.send(&bytes).await?;
                    is_first = true;
                }
                ScanStep::Await(wait) => match self.receive(wait).await? {
                    Received::Bytes(bytes, waited) => {
                        if let Some(answer) = answer_to_probe(&unit_messages, bytes, &mut is_first) {
                            scan.handle_bytes(answer, waited);
                        }
                    }
                    // Several meters may answer at once: they are heard until the probe's time is over.
                    Received::Gap => {}
                    Received::Nothing => {
                        self.timed_out(wait);
                        scan.handle_timeout();
                    }
                },
            }
        }
    }

    /// Sets the port, once what is being sent has left. `None` is the mode of the line.
    async fn use_mode(&mut self, mode: Option<PortMode>) -> io::Result<()> {
        if self.channel.has_mode(mode) {
            return Ok(());
        }
        if let Some(until) = self.sending_until {
            tokio::time::sleep_until(until + ADAPTER_DELAY).await;
        }
        self.channel.set_mode(mode, self.rules.permit.margin()).await
    }

    /// Sends in a dialect's own mode. Of several writes in a row, each waits until the one before has almost left.
    async fn send_paced(&mut self, bytes: &[u8], mode: PortMode) -> Result<(), Stop> {
        if let Some(until) = self.sending_until {
            tokio::time::sleep_until(until - WAKE_UP_LEAD).await;
        }
        let duration = mode.characters(bytes.len());
        self.send_for(bytes, duration).await?;
        let now = Instant::now();
        self.sending_until = Some(self.sending_until.map_or(now, |until| until.max(now)) + duration);
        Ok(())
    }

    async fn send(&mut self, bytes: &[u8]) -> Result<(), Stop> {
        self.send_for(bytes, self.rules.timing.characters(bytes.len())).await
    }

    /// Writes `bytes`, which take `duration`, if the line may speak. What lies in the channel answers nothing that is asked
    /// now, and is thrown away.
    async fn send_for(&mut self, bytes: &[u8], duration: Duration) -> Result<(), Stop> {
        let left = self.time_left();
        if left.is_zero() {
            return Err(Stop::OutOfTime);
        }
        let DialogueRules { permit, deadline, trace, stalls, .. } = &self.rules;
        let denied = |why| Stop::Interrupted(Interrupted::Denied { why, asked: self.has_asked });
        permit.check(duration, *deadline).map_err(denied)?;
        self.channel.drain(|stale| trace.received(stale))?;
        self.stalled_at_request = stalls.stalled_time();
        // Draining takes its time where a line babbles.
        permit.check(duration, *deadline).map_err(denied)?;
        self.channel.write(bytes, left.min(permit.margin())).await?;
        trace.sent(bytes);
        self.last_answer.question_asked();
        (self.has_asked, self.has_heard) = (true, false);
        (self.last_bytes_at, self.gap) = (Instant::now(), None);
        Ok(())
    }

    /// Reads what comes within `wait`. What came before a time was over is found even if the runtime wakes late.
    async fn receive(&mut self, wait: Duration) -> Result<Received<'_>, Stop> {
        if self.was_last_read {
            return Err(Stop::OutOfTime);
        }
        self.sending_until = None;
        let left = self.time_left();
        // When the limit has passed, what lies in the channel is still taken.
        self.was_last_read = left.is_zero();
        let wait = wait.min(left).saturating_sub(self.gap.unwrap_or_default());
        // Once bytes came, a pause may end the frame long before the time for the answer is over.
        let is_inside_frame = self.has_heard && self.gap.is_none();
        let gap = self.channel.longest_gap(&self.rules.timing).filter(|gap| is_inside_frame && *gap < wait);
        let bytes = self.channel.read(gap.unwrap_or(wait)).await?;
        if bytes.is_empty() {
            self.gap = gap;
            return Ok(if gap.is_some() { Received::Gap } else { Received::Nothing });
        }
        self.rules.trace.received(bytes);
        self.last_answer.add(bytes);
        if !Pattern::skip_leading(&self.unit_messages, bytes).is_empty() {
            self.answered_at = Some(self.rules.stalls.now_without_stalls_since(self.stalled_at_request));
        }
        let waited = self.last_bytes_at.elapsed();
        (self.has_heard, self.last_bytes_at, self.gap) = (true, Instant::now(), None);
        Ok(Received::Bytes(bytes, waited))
    }

    fn time_left(&self) -> Duration {
        self.out_of_time_at.saturating_duration_since(Instant::now())
    }
}

impl Drop for LineDialogue<'_> {
    fn drop(&mut self) {
        self.channel.rest();
    }
}

/// What a dialogue ends with if nothing more is heard. Of several faults it reports the one that says most. `None` if it
/// heard nothing at all, unless `is_silent`: then the meter counts as silent.
fn end_unheard(dialogue: &mut impl MeterDialogue, is_silent: bool) -> Option<Answer> {
    for _ in 0..MAX_POLLS {
        match dialogue.poll() {
            Step::Done(Answer::Lost(LineFault::Silent)) if !is_silent => return None,
            Step::Done(answer) => return Some(answer),
            Step::Send(_) | Step::Await(_) => dialogue.handle_timeout(),
        }
    }
    None
}

/// What a scan gets of the bytes that came. A unit's messages before an answer, or alone, are no answer. Messages inside
/// an answer are not looked for: the scan takes it for noise, and says that somebody is there who cannot be read.
fn answer_to_probe<'a>(unit_messages: &[Pattern], bytes: &'a [u8], is_first: &mut bool) -> Option<&'a [u8]> {
    let answer = Pattern::skip_leading(unit_messages, bytes);
    if answer.is_empty() {
        return None;
    }
    Some(if std::mem::take(is_first) { answer } else { bytes })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn messages_of_a_unit_before_an_answer_or_alone_are_no_answer_to_a_probe() {
        let messages = ["FE", "'1234'"].map(|message| Pattern::parse(message).expect("a pattern"));
        let answer = |bytes, mut is_first| answer_to_probe(&messages, bytes, &mut is_first);
        assert_eq!(answer(b"\xFE", true), None);
        assert_eq!(answer(b"1234\xFE", true), None);
        assert_eq!(answer(b"\xE5", true), Some(&b"\xE5"[..]));
        assert_eq!(answer(b"1234\xFE\xE5", true), Some(&b"\xE5"[..]));
        assert_eq!(answer(b"\xFE\x16", false), Some(&b"\xFE\x16"[..]), "what belongs to an answer is left as it is");
    }

    #[test]
    fn a_message_of_a_unit_that_comes_alone_before_an_answer_does_not_begin_it() {
        let messages = ["FE", "'1234'"].map(|message| Pattern::parse(message).expect("a pattern"));
        let mut is_first = true;
        assert_eq!(answer_to_probe(&messages, b"\xFE", &mut is_first), None);
        assert_eq!(answer_to_probe(&messages, b"1234\xFE\xE5", &mut is_first), Some(&b"\xE5"[..]));
        assert_eq!(answer_to_probe(&messages, b"\xFE\x16", &mut is_first), Some(&b"\xFE\x16"[..]));
    }
}
