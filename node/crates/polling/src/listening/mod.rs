//! The task of a line that listens. It keeps the line's receiver or subscription open, and hands what comes to the intake.
//!
//! It needs no lease: it puts nothing on a bus, and what two owners hear at once is stored once.

mod broker;
mod downlinks;
mod receiver;

use std::sync::Arc;

use downlinks::Downlinks;
use intake::{Delivery, Receipt};
use plant_state::listener::Input;
use plant_state::registry::LineSpec;
use tokio::sync::watch;

use crate::condition::Reporter;
use crate::line_update::LineUpdate;
use crate::{HeldLine, LineContext};

pub(super) struct ListeningTask {
    context: LineContext,
    held: HeldLine,
    spec: Arc<LineSpec>,
    reporter: Reporter,
    /// Whether it counts among the lines that are down. A channel that cannot be opened is counted by its link.
    is_down: bool,
    /// Why the last message could not be used. Only a change is logged: a receiver repeats itself many times a second.
    last_error: &'static str,
}

impl ListeningTask {
    pub(super) fn new(context: LineContext, held: HeldLine, spec: Arc<LineSpec>) -> Self {
        Self { reporter: context.conditions.add(held.line), context, held, spec, is_down: false, last_error: "" }
    }

    /// Until it is told to end. What the broker was not told of by then, it sends to the next owner.
    pub(super) async fn run(mut self, mut updates: watch::Receiver<LineUpdate>) {
        let spec = Arc::clone(&self.spec);
        let Some(listener) = spec.endpoint.listener() else { return };
        let (downlinks, mut link) = Downlinks::new(self.context.clone(), self.held, listener.broker().is_some());
        let commands = downlinks.run(updates.clone());
        let input = async {
            match &listener.input {
                Input::Push => std::future::pending().await,
                Input::Mqtt(broker, topic) => self.subscribe(listener, broker, topic, &mut link).await,
                Input::Serial(model, _) | Input::Tcp(model, ..) => self.receive(*model).await,
            }
        };
        tokio::select! {
            _ = updates.wait_for(|update| update.must_end) => {}
            () = commands => {}
            () = input => {}
        }
    }

    fn up(&mut self) {
        self.reporter.up();
        self.count_as_down(false);
    }

    fn down(&mut self, code: &'static str, why: &str) {
        self.reporter.down(code, why);
        if !self.is_down {
            tracing::warn!(line = %self.spec.name, why, "line is down");
        }
        self.count_as_down(true);
    }

    fn count_as_down(&mut self, is_down: bool) {
        if std::mem::replace(&mut self.is_down, is_down) != is_down {
            self.context.metrics.line_down(is_down);
        }
    }

    /// `None`: nothing of it may be acknowledged.
    async fn deliver(&mut self, delivery: Delivery) -> Option<Receipt> {
        let receipt = self.context.intake.deliver(delivery).await;
        let error = match &receipt {
            Ok(receipt) if receipt.refused == 0 => None,
            Ok(receipt) => receipt.errors.last().map(|error| (error.code, error.error.clone())),
            Err(error) => Some(("not-taken", error.to_string())),
        };
        if let Some((code, error)) = error.filter(|(code, _)| std::mem::replace(&mut self.last_error, code) != *code) {
            tracing::warn!(line = %self.spec.name, code, error, "a pushed message is not stored");
        }
        receipt.ok()
    }
}

impl Drop for ListeningTask {
    fn drop(&mut self) {
        self.count_as_down(false);
    }
}
