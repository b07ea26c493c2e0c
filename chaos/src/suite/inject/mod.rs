//! Injects the fault of one step, lets it last, and takes it back.

mod broker;
mod database;
mod machine;
mod meters;
mod network;
mod operator;
mod restore;
mod spool_losses;

use std::cell::{Cell, RefCell};

use anyhow::{Context, Result};
pub use spool_losses::acknowledge_spool_losses;
use tokio::time::sleep;

use super::fault::{Fault, Group};
use super::history::{Injected, Ms, Span, now};
use super::schedule::Step;
use super::testbed::{Server, Testbed};
use crate::field::Field;

/// A step that is being played.
struct Injection<'a> {
    bed: &'a Testbed,
    step: &'a Step,
    server: Option<&'a Server>,
    began: Cell<Ms>,
    copied_at: Cell<Option<Ms>>,
    reversions: RefCell<Vec<Ms>>,
}

/// Plays a step and records it, also if it cannot be carried to its end.
pub async fn play(bed: &Testbed, field: &Field, episode: usize, step: &Step) {
    sleep(step.after).await;
    let server = step.node.and_then(|role| bed.server(role).ok());
    let injection = Injection {
        bed,
        step,
        server,
        began: Cell::new(now()),
        copied_at: Cell::default(),
        reversions: RefCell::default(),
    };
    let done = match step.fault.group() {
        Group::Process | Group::Disk | Group::Clock => machine::inject(&injection).await,
        Group::Network => network::inject(&injection).await,
        Group::Database => database::inject(&injection).await,
        Group::Operator if matches!(step.fault, Fault::Restore | Fault::RestorePlant | Fault::Recover) => {
            restore::inject(&injection).await
        }
        Group::Operator => operator::inject(&injection).await,
        Group::Meters => meters::inject(&injection, field).await,
        Group::Broker => broker::inject(&injection).await,
    };
    let joiner = bed.servers.last().filter(|_| step.fault == Fault::Join);
    let injected = Injected {
        episode,
        fault: step.fault,
        target: server.or(joiner).map(|server| server.name.clone()).or_else(|| step.line.clone()).unwrap_or_default(),
        amount: step.amount,
        span: Span::since(injection.began.get()),
        copied_at: injection.copied_at.get(),
        reversions: injection.reversions.take(),
        error: done.err().map(|error| format!("{error:#}")),
    };
    bed.recorder.with(|history| history.faults.push(injected));
}

impl Injection<'_> {
    /// The step has what it had to wait for, and strikes now.
    fn begin(&self) {
        self.began.set(now());
    }

    /// The step begins the backup, dump or replica to which it will go back.
    fn begin_copy(&self) {
        self.copied_at.set(Some(now()));
    }

    /// All nodes have been killed, and their state goes back.
    fn revert(&self) {
        self.reversions.borrow_mut().push(now());
    }

    async fn last(&self) {
        sleep(self.step.lasts).await;
    }

    fn server(&self) -> Result<&Server> {
        self.server.context("the step names no node")
    }

    fn amount(&self) -> Result<i64> {
        self.step.amount.context("the step has no amount")
    }
}
