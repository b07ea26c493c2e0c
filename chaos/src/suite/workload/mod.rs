//! The clients that use the cluster while faults are injected. Each records what it asked, and what it was told.

mod alarms;
mod archive;
mod backlog;
mod billing;
mod commands;
mod configuration;
mod feed;
mod imports;
mod radio;
mod registers;
mod residents;
mod tokens;

use std::time::Duration;

use anyhow::Result;
use futures::future::join_all;
use tokio::time::sleep;
use tokio_util::sync::CancellationToken;

pub use alarms::note_alarms;
pub use archive::{export_at_end, until_all_archived};
pub use backlog::compare_counts;
pub use billing::{bill_first_day, bill_last_day, bill_the_run, issued_runs};
pub use commands::ask_for_outcomes;
pub use feed::compare_feed;
pub use imports::import_between_restores;
pub use radio::read_broker_log;
pub use residents::{names_at_end, repeat_withdrawals};

use super::testbed::Testbed;
use crate::field::Field;
use crate::random::{Random, mix};

const REGISTER_CLIENTS: u64 = 3;
const BILLING_CLIENTS: u64 = 2;

/// One client.
struct Client<'a> {
    bed: &'a Testbed,
    number: u64,
    random: Random,
    stop: &'a CancellationToken,
}

impl Client<'_> {
    /// Waits for about `mean`; false once the workload is over.
    async fn pause(&mut self, mean: Duration) -> bool {
        self.stop.run_until_cancelled(sleep(self.random.duration(2 * mean))).await.is_some()
    }

    fn any_node(&mut self) -> String {
        self.bed.api.any_node(&mut self.random)
    }

    fn is_one_in(&mut self, count: u64) -> bool {
        self.random.number().is_multiple_of(count)
    }
}

/// What the gateways and the followers of the feed need.
#[derive(Debug)]
pub struct Prepared {
    token: String,
    pub past: backlog::Past,
    pub followers: feed::Followers,
}

/// Gives the cluster what the clients need.
pub async fn prepare(bed: &Testbed, field: &Field) -> Result<Prepared> {
    registers::prepare(bed).await?;
    tokens::prepare(bed).await?;
    alarms::prepare(bed).await?;
    billing::prepare(bed, field).await?;
    residents::prepare(bed).await?;
    archive::prepare(bed).await?;
    let token = radio::prepare(bed).await?;
    Ok(Prepared { token, past: backlog::prepare(bed).await?, followers: feed::prepare(bed).await? })
}

/// Runs all clients until `stop`. `length` is about how long that will be.
pub async fn run(bed: &Testbed, length: Duration, prepared: &Prepared, stop: &CancellationToken) {
    let client = |kind: u64, number: u64| Client {
        bed,
        number,
        random: Random::new(mix(bed.seed ^ (kind << 8 | number))),
        stop,
    };
    tokio::join!(
        join_all((0..REGISTER_CLIENTS).map(|number| registers::run(client(1, number), REGISTER_CLIENTS))),
        commands::send_telegrams(client(2, 0)),
        commands::move_valves(client(3, 0)),
        imports::add_meters(client(4, 0), length),
        imports::change_schedules(client(5, 0)),
        tokens::run(client(6, 0)),
        join_all((0..BILLING_CLIENTS).map(|number| billing::run(client(7, number), length))),
        archive::run(client(8, 0), length),
        radio::run(|number| client(9, number), &prepared.token),
        residents::run(client(10, 0), length),
        backlog::run(client(11, 0), prepared.past, &prepared.token, length),
        feed::run(client(12, 0), &prepared.followers),
        configuration::change_settings(client(13, 0)),
        configuration::change_profile(client(14, 0)),
        configuration::deliver_telegrams(client(15, 0), &prepared.token),
    );
}
