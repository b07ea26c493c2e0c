//! The demo on a terminal: keys in, operations out, the screen between them.
//!
//! ```text
//!   key thread --> Screen --operations, one after the other--> Demo
//!                     |  \------ valves, beside them ---------> cluster
//!                     +--------- draws ten times a second
//! ```

use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

use anyhow::{Context as _, Result};
use metering_model::meter::Action;
use ratatui::DefaultTerminal;
use ratatui::crossterm::event::{self, Event as Input, KeyCode, KeyEventKind, KeyModifiers};
use tokio::sync::mpsc;
use tokio::time::{MissedTickBehavior, interval};

use super::client::NodeProcesses;
use super::events::EventLog;
use super::operations::{ANY, Demo, Operation};
use super::screen::{Content, draw};
use super::signals::StopSignals;
use super::supply::Change;
use super::valves::Valves;
use super::view::View;

/// From drawing to drawing.
const FRAME: Duration = Duration::from_millis(100);
/// Operations waiting for their turn; a key more is lost.
const OPERATIONS: usize = 8;
/// Keys not yet looked at.
const KEYS: usize = 32;
/// Events handed to the screen.
const EVENTS: usize = 100;
/// From check to check that no process ended by itself.
const CHECK_EVERY: Duration = Duration::from_millis(500);

/// What a key stands for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Key {
    Up,
    Down,
    Kill,
    KillLeader,
    Restart,
    Add,
    Database,
    Supply,
    Leak,
    Valve,
    Quit,
}

const fn key(code: KeyCode, modifiers: KeyModifiers) -> Option<Key> {
    match code {
        KeyCode::Char('c') if modifiers.contains(KeyModifiers::CONTROL) => Some(Key::Quit),
        KeyCode::Up => Some(Key::Up),
        KeyCode::Down => Some(Key::Down),
        KeyCode::Char('k') => Some(Key::Kill),
        KeyCode::Char('l') => Some(Key::KillLeader),
        KeyCode::Char('r') => Some(Key::Restart),
        KeyCode::Char('a') => Some(Key::Add),
        KeyCode::Char('d') => Some(Key::Database),
        KeyCode::Char('s') => Some(Key::Supply),
        KeyCode::Char('p') => Some(Key::Leak),
        KeyCode::Char('v') => Some(Key::Valve),
        KeyCode::Char('q') => Some(Key::Quit),
        _ => None,
    }
}

/// Reads keys on a thread of its own, for reading them blocks; ends with the flag or with the receiver.
fn read_keys(keys: &mpsc::Sender<Key>, stop: &AtomicBool) {
    while !stop.load(Ordering::Relaxed) && !keys.is_closed() {
        if !event::poll(FRAME).unwrap_or(false) {
            continue;
        }
        let Ok(input) = event::read() else { return };
        if let Input::Key(pressed) = input
            && pressed.kind == KeyEventKind::Press
            && let Some(key) = key(pressed.code, pressed.modifiers)
        {
            // A key pressed faster than the screen follows is dropped.
            let _ = keys.try_send(key);
        }
    }
}

/// Performs what is asked for, one after the other, until nobody can ask for more.
async fn perform_all(mut demo: Demo, mut operations: mpsc::Receiver<Option<Operation>>, events: EventLog) -> Demo {
    let mut check = interval(CHECK_EVERY);
    loop {
        tokio::select! {
            operation = operations.recv() => match operation {
                None => return demo,
                Some(operation) => {
                    // None is the key that stops the database where it runs, and starts it where it does not.
                    let other = if demo.has_database() { Operation::StopDatabase } else { Operation::StartDatabase };
                    if let Err(error) = demo.perform(operation.unwrap_or(other)).await {
                        events.add(format!("not done: {error:#}"));
                    }
                }
            },
            // What ended is an event already.
            _ = check.tick() => { let _ = demo.check(); }
        }
    }
}

struct Screen {
    events: EventLog,
    processes: NodeProcesses,
    view: View,
    valves: Valves,
    operations: mpsc::Sender<Option<Operation>>,
    selected: usize,
    moved_valves: usize,
    password: String,
}

/// Shows the demo until a person quits; gives it back to be closed.
pub(super) async fn show(demo: Demo, events: &EventLog, signals: &mut StopSignals) -> Result<Demo> {
    let (operations, receiver) = mpsc::channel(OPERATIONS);
    let (processes, view, valves) = (demo.processes.clone(), demo.view.clone(), demo.valves.clone());
    let (events_shown, password) = (events.clone(), demo.password.clone());
    let mut screen =
        Screen { events: events_shown, processes, view, valves, operations, selected: 0, moved_valves: 0, password };
    let worker = tokio::task::spawn_local(perform_all(demo, receiver, events.clone()));
    let mut terminal = ratatui::try_init().context("the terminal")?;
    let stop = Arc::new(AtomicBool::new(false));
    let (sender, keys) = mpsc::channel(KEYS);
    let reader = {
        let stop = stop.clone();
        std::thread::spawn(move || read_keys(&sender, &stop))
    };
    events.set_printed(false);
    let shown = screen.show(&mut terminal, keys, signals).await;
    stop.store(true, Ordering::Relaxed);
    // The reader looks at the flag ten times a second; the terminal is given back only when nobody reads it.
    let _ = reader.join();
    ratatui::restore();
    events.set_printed(true);
    drop(screen);
    let demo = worker.await.context("the demo's own work")?;
    shown.map(|()| demo)
}

impl Screen {
    async fn show(
        &mut self,
        terminal: &mut DefaultTerminal,
        mut keys: mpsc::Receiver<Key>,
        signals: &mut StopSignals,
    ) -> Result<()> {
        let mut frame = interval(FRAME);
        frame.set_missed_tick_behavior(MissedTickBehavior::Skip);
        loop {
            tokio::select! {
                _ = frame.tick() => self.draw(terminal)?,
                () = signals.received() => return Ok(()),
                key = keys.recv() => match key {
                    None | Some(Key::Quit) => return Ok(()),
                    Some(key) => self.press(key),
                },
            }
        }
    }

    fn draw(&mut self, terminal: &mut DefaultTerminal) -> Result<()> {
        let (processes, events) = (self.processes.all(), self.events.newest(EVENTS));
        let view = self.view.borrow().clone();
        let (selected, elapsed) = (self.selected, self.events.elapsed());
        let (view, password) = (view.as_deref(), self.password.as_str());
        let content = Content { view, processes: &processes, events: &events, selected, elapsed, password };
        terminal.draw(|frame| draw(frame, &content)).context("the terminal")?;
        Ok(())
    }

    fn press(&mut self, key: Key) {
        let last = self.processes.all().len().saturating_sub(1);
        match key {
            Key::Up => self.selected = self.selected.saturating_sub(1),
            Key::Down => self.selected = (self.selected + 1).min(last),
            Key::Kill => {
                if let Some(process) = self.processes.all().get(self.selected) {
                    self.ask_for(Some(Operation::KillNode(process.name.clone())));
                }
            }
            Key::KillLeader => self.ask_for(Some(Operation::KillLeader)),
            Key::Restart => self.ask_for(Some(Operation::RestartAll)),
            Key::Add => self.ask_for(Some(Operation::AddNode)),
            Key::Database => self.ask_for(None),
            Key::Supply => self.ask_for(Some(Operation::Supply { station: ANY.to_owned(), change: Change::Toggle })),
            Key::Leak => self.ask_for(Some(Operation::Leak { station: ANY.to_owned() })),
            Key::Valve => self.move_next_valve(),
            Key::Quit => {}
        }
    }

    fn ask_for(&self, operation: Option<Operation>) {
        if self.operations.try_send(operation).is_err() {
            self.events.add(format!("not done: {OPERATIONS} keys are waiting for their turn already"));
        }
    }

    /// Closes the next valve of the field; when all are closed, opens them one by one.
    fn move_next_valve(&mut self) {
        let names = self.valves.meters();
        let Some(meter) = names.get(self.moved_valves % names.len().max(1)).cloned() else {
            self.events.add("not done: no simulated meter has a valve");
            return;
        };
        let is_open = (self.moved_valves / names.len().max(1)).is_multiple_of(2);
        let action = if is_open { Action::ValveClose } else { Action::ValveOpen };
        self.moved_valves += 1;
        let (valves, events) = (self.valves.clone(), self.events.clone());
        tokio::task::spawn_local(async move {
            if let Err(error) = valves.operate(&meter, action).await {
                events.add(format!("not done: {error:#}"));
            }
        });
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_key_of_the_screen_stands_for_something_and_control_c_quits() {
        for letter in "klradsvq".chars() {
            assert!(key(KeyCode::Char(letter), KeyModifiers::NONE).is_some(), "{letter}");
        }
        assert_eq!(key(KeyCode::Char('c'), KeyModifiers::CONTROL), Some(Key::Quit));
        assert_eq!(key(KeyCode::Char('c'), KeyModifiers::NONE), None);
    }
}
