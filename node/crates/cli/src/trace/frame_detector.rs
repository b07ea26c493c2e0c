//! Frames out of what is heard on a line on which several dialects may live.
//!
//! ```text
//!   sent: a whole frame                --> its format is what is expected back
//!   received: half a frame, noise ..   --> searched for the expected format; once the line is quiet, for the others, too
//! ```
//!
//! Every byte is shown once, in order, as part of a frame or as noise.

use meter_protocols::detect::{Format, Frame, find};
use meter_protocols::modbus::frame::Direction;

use crate::decode::brief;

/// The most bytes held while a frame is not complete.
const MOST_HELD: usize = 4096;
const FORMATS: [Format; 6] =
    [Format::Mbus, Format::Cjt188, Format::Kmp, Format::En61107, Format::ModbusRtu, Format::ModbusTcp];

/// A frame, or noise.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Segment {
    /// When its first byte came, Unix ms.
    pub(super) at: u64,
    pub(super) bytes: Vec<u8>,
    /// Of a frame.
    pub(super) format: Option<Format>,
    /// What it says, in words.
    pub(super) text: String,
}

/// What was received and is not shown yet.
#[derive(Debug, Default)]
pub(super) struct FrameDetector {
    held: Vec<u8>,
    at: u64,
    expected: Option<Format>,
    /// What was sent last, until it was received back.
    echo: Vec<u8>,
}

impl FrameDetector {
    /// A whole frame was sent.
    pub(super) fn sent(&mut self, bytes: &[u8], at: u64) -> Segment {
        let found = FORMATS.into_iter().find_map(|format| {
            let (_, frame) = find(bytes, format, Direction::Requests, true)?;
            Some((format, in_words(&frame)))
        });
        self.expected = found.as_ref().map(|(format, _)| *format);
        self.echo = bytes.to_vec();
        let unframed = if bytes.iter().all(|byte| *byte == 0) { "wake-up" } else { "no frame" };
        let text = found.map_or_else(|| unframed.to_owned(), |(_, text)| text);
        Segment { at, bytes: bytes.to_vec(), format: self.expected, text }
    }

    /// Bytes came.
    pub(super) fn received(&mut self, bytes: &[u8], at: u64) -> Vec<Segment> {
        if self.held.is_empty() {
            self.at = at;
        }
        self.held.extend_from_slice(bytes);
        let segments = self.take(self.held.len() > MOST_HELD);
        if !segments.is_empty() {
            self.at = at;
        }
        segments
    }

    /// The line is quiet: nothing more completes what is held.
    pub(super) fn quiet(&mut self) -> Vec<Segment> {
        self.take(true)
    }

    pub(super) fn is_holding(&self) -> bool {
        !self.held.is_empty()
    }

    fn take(&mut self, is_closed: bool) -> Vec<Segment> {
        let mut segments = Vec::new();
        while !self.held.is_empty() {
            if let Some(echo) = self.take_echo() {
                segments.push(echo);
                continue;
            }
            match self.next(is_closed) {
                Some((range, format, text)) => {
                    self.take_noise(range.start, &mut segments);
                    let bytes = self.held.drain(..range.len()).collect();
                    segments.push(Segment { at: self.at, bytes, format: Some(format), text });
                }
                None if is_closed => self.take_noise(self.held.len(), &mut segments),
                None => break,
            }
        }
        segments
    }

    /// A level converter may send back what it was told. A Modbus slave sends a write back, too, and that is its answer.
    fn take_echo(&mut self) -> Option<Segment> {
        let is_write = self.expected == Some(Format::ModbusRtu) && matches!(self.echo.get(1), Some(5 | 6));
        if self.echo.is_empty() || is_write || !self.held.starts_with(&self.echo) {
            return None;
        }
        let bytes: Vec<u8> = self.held.drain(..self.echo.len()).collect();
        self.echo.clear();
        Some(Segment { at: self.at, bytes, format: self.expected, text: "echo".to_owned() })
    }

    fn next(&self, is_closed: bool) -> Option<(std::ops::Range<usize>, Format, String)> {
        // Frames of Modbus TCP have no checksum: they are believed only where they were asked for.
        let others = FORMATS.into_iter().filter(|format| *format != Format::ModbusTcp);
        let others = others.filter(|format| is_closed && Some(*format) != self.expected);
        self.expected.into_iter().chain(others).find_map(|format| {
            let (range, frame) = find(&self.held, format, Direction::Replies, is_closed)?;
            // Where M-Bus was not asked, a lone E5 is noise like any other.
            let is_believed = range.len() > 1 || format == self.expected.unwrap_or(Format::Mbus);
            is_believed.then(|| (range, format, in_words(&frame)))
        })
    }

    fn take_noise(&mut self, count: usize, segments: &mut Vec<Segment>) {
        let bytes: Vec<u8> = self.held.drain(..count.min(self.held.len())).collect();
        if !bytes.is_empty() {
            let text = format!("noise, {} bytes", bytes.len());
            segments.push(Segment { at: self.at, bytes, format: None, text });
        }
    }
}

fn in_words(frame: &Frame) -> String {
    match frame {
        Frame::Mbus(frame) => brief::mbus(frame),
        Frame::Cjt188(frame) => brief::cjt188(frame),
        Frame::Modbus(frame, direction) => brief::modbus(frame, *direction == Direction::Requests),
        Frame::Kmp(frame) => brief::kmp(frame),
        Frame::En61107(message) => brief::en61107(message),
    }
}
