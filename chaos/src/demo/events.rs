//! What the demo tells people while it runs: plain lines on standard output, or the newest of them on the screen.

use std::collections::VecDeque;
use std::io::Write as _;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

/// Events kept for the screen.
const KEEP: usize = 200;

/// One thing that happened.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Event {
    /// Since the demo began.
    pub(super) after: Duration,
    pub(super) text: String,
}

impl Event {
    /// As a plain line.
    pub(super) fn line(&self) -> String {
        format!("{:>7.1} s  {}", self.after.as_secs_f64(), self.text)
    }
}

/// The events so far; clones share them.
#[derive(Debug, Clone)]
pub(super) struct EventLog {
    began: Instant,
    is_printed: Arc<AtomicBool>,
    newest_first: Arc<Mutex<VecDeque<Event>>>,
    /// What a visitor needs in order to begin, such as the link to the console.
    essentials: Arc<Mutex<Vec<String>>>,
}

impl EventLog {
    /// Counts from now, and prints each event.
    pub(super) fn new() -> Self {
        Self {
            began: Instant::now(),
            is_printed: Arc::new(AtomicBool::new(true)),
            newest_first: Arc::default(),
            essentials: Arc::default(),
        }
    }

    /// Since the demo began.
    pub(super) fn elapsed(&self) -> Duration {
        self.began.elapsed()
    }

    /// Whether events are printed as they come; the screen shows them otherwise.
    pub(super) fn set_printed(&self, is_printed: bool) {
        self.is_printed.store(is_printed, Ordering::Relaxed);
    }

    pub(super) fn add(&self, text: impl Into<String>) {
        let event = Event { after: self.elapsed(), text: text.into() };
        if self.is_printed.load(Ordering::Relaxed) {
            print_line(&event.line());
        }
        let mut events = self.newest_first.lock().unwrap_or_else(PoisonError::into_inner);
        events.push_front(event);
        events.truncate(KEEP);
    }

    /// The demo did something that a person could have done by hand with `command`.
    pub(super) fn add_with_command(&self, text: &str, command: &str) {
        self.add(format!("{text}   $ {command}"));
    }

    /// Keeps `text` for [`Self::print_essentials`].
    pub(super) fn keep_essential(&self, text: String) {
        self.essentials.lock().unwrap_or_else(PoisonError::into_inner).push(text);
    }

    /// Prints the essentials once more, together, so that nobody has to pick them out of the log.
    pub(super) fn print_essentials(&self) {
        if self.is_printed.load(Ordering::Relaxed) {
            let essentials = self.essentials.lock().unwrap_or_else(PoisonError::into_inner).join("\n    ");
            print_line(&format!("\nThe town is ready.\n    {essentials}\n"));
        }
    }

    /// The newest events first.
    pub(super) fn newest(&self, count: usize) -> Vec<Event> {
        let events = self.newest_first.lock().unwrap_or_else(PoisonError::into_inner);
        events.iter().take(count).cloned().collect()
    }
}

/// One line on standard output.
pub(super) fn print_line(line: &str) {
    // Nobody reading is no error: the demo still has to end what it started.
    let _ = writeln!(std::io::stdout(), "{line}");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_newest_event_comes_first_and_old_ones_are_forgotten() {
        let events = EventLog::new();
        events.set_printed(false);
        (0..KEEP + 5).for_each(|number| events.add(format!("event {number}")));
        let kept = events.newest(usize::MAX);
        assert_eq!(kept.len(), KEEP);
        assert_eq!(kept.first().map(|event| event.text.clone()), Some(format!("event {}", KEEP + 4)));
        events.add_with_command("node-2 killed", "kill -9 4711");
        assert_eq!(events.newest(1).first().map(|event| event.text.as_str()), Some("node-2 killed   $ kill -9 4711"));
    }
}
