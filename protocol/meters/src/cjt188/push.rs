//! Readings that a DTU sends by itself: replies with current data that no running exchange waits for.

use std::collections::VecDeque;

use super::attribution::CONSTANT_SERS;
use super::control;
use super::frame::{Frame, Scanner};
use super::identifier::di;
use super::payload::Plain;
use crate::pending::REPLY_LIFETIME_MS;

/// The most requests remembered of one connection.
const MOST_ASKED: usize = 256;

/// Current data that came outside their exchange.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PushedFrame {
    /// The frame.
    pub frame: Frame,
    /// When an unanswered request with its address and SER was sent: the frame may be the late reply to that.
    pub asked_at_ms: Option<u64>,
}

#[derive(Debug, Clone)]
struct Asked {
    address: [u8; 7],
    ser: u8,
    at_ms: u64,
}

/// Watches both directions of one connection.
#[derive(Debug, Clone, Default)]
pub struct PushDetector {
    scanner: Scanner,
    asked: VecDeque<Asked>,
    /// The meter of the running exchange.
    asking: Option<[u8; 7]>,
}

impl PushDetector {
    /// A request of any dialect was written.
    pub fn sent(&mut self, request: &[u8], now_ms: u64) {
        let frame = Scanner::new().frames_in(request).pop();
        self.asking = frame.as_ref().map(|frame| frame.address);
        self.asked.retain(|asked| now_ms.saturating_sub(asked.at_ms) <= REPLY_LIFETIME_MS);
        if let Some((address, ser)) = frame.and_then(|frame| Some((frame.address, current_ser(&frame)?))) {
            if self.asked.len() >= MOST_ASKED {
                self.asked.pop_front();
            }
            self.asked.push_back(Asked { address, ser, at_ms: now_ms });
        }
    }

    /// No reply is waited for any more.
    pub const fn exchange_ended(&mut self) {
        self.asking = None;
    }

    /// The pushed frames that end in `bytes`, which are at most a few kilobytes.
    pub fn received(&mut self, bytes: &[u8], now_ms: u64) -> Vec<PushedFrame> {
        self.scanner.push(bytes);
        let frames: Vec<_> = std::iter::from_fn(|| self.scanner.next()).flatten().collect();
        frames.into_iter().filter_map(|frame| self.pushed(frame, now_ms)).collect()
    }

    fn pushed(&mut self, frame: Frame, now_ms: u64) -> Option<PushedFrame> {
        let ser = current_ser(&frame).filter(|_| frame.control == control::FROM_METER | control::READ)?;
        let is_live = |asked: &Asked| now_ms.saturating_sub(asked.at_ms) <= REPLY_LIFETIME_MS;
        let request =
            self.asked.iter().position(|asked| (asked.address, asked.ser) == (frame.address, ser) && is_live(asked));
        let asked_at_ms = request.and_then(|at| self.asked.remove(at)).map(|asked| asked.at_ms);
        let may_answer = asked_at_ms.is_some() || CONSTANT_SERS.contains(&ser);
        let is_awaited =
            may_answer && self.asking.is_some_and(|asking| asking == frame.address || asking == super::frame::ANYONE);
        (!is_awaited).then_some(PushedFrame { frame, asked_at_ms })
    }
}

/// SER of a frame about current data.
fn current_ser(frame: &Frame) -> Option<u8> {
    Plain::of(frame, di::CURRENT, None).map(|plain| plain.lead.ser)
}

#[cfg(test)]
mod tests {
    use super::*;

    const METER: [u8; 7] = [0, 0, 0, 0x12, 0x34, 0x56, 0x78];

    fn frame(control: u8, ser: u8) -> Frame {
        Frame { meter_type: 0x20, address: METER, control, data: vec![0x1F, 0x90, ser, 0, 0, 0, 0, 0, 0] }
    }

    fn heard(detector: &mut PushDetector, frame: &Frame) -> Vec<Option<u64>> {
        let pushed = frame.encode().into_iter().flat_map(|byte| detector.received(&[byte], 900));
        pushed.map(|pushed| pushed.asked_at_ms).collect()
    }

    #[test]
    fn only_current_data_that_no_exchange_waits_for_are_pushed() {
        let mut detector = PushDetector::default();
        assert_eq!(heard(&mut detector, &frame(0x81, 1)), [None]);
        assert_eq!(heard(&mut detector, &frame(0x01, 1)), [], "the echo of a request");
        detector.sent(&frame(0x01, 0x21).encode(), 500);
        assert_eq!(heard(&mut detector, &frame(0x81, 0x77)), [None], "it falls into an exchange");
        assert_eq!(heard(&mut detector, &frame(0x81, 0x21)), [], "the reply");
    }

    #[test]
    fn a_late_reply_tells_when_it_was_asked_for() {
        let mut detector = PushDetector::default();
        detector.sent(&frame(0x01, 1).encode(), 500);
        detector.exchange_ended();
        assert_eq!(heard(&mut detector, &frame(0x81, 1)), [Some(500)]);
        assert_eq!(heard(&mut detector, &frame(0x81, 1)), [None]);
    }
}
