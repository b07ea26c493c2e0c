//! Watching the whole city live: how long "now" takes, and what alarm rules and an open page cost the leader and the node that answers.
//!
//! ```text
//!   whole slots without rules and pages | a station fails | as many with the rules, and Today's "now" and its curve open on a follower
//! ```

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use api_messages::admin as api;
use api_messages::admin::heat_client::HeatClient;
use serde::Serialize;
use tokio::time::{Instant, interval};

use super::rules::{self, StationAlarm};
use crate::pages::Times;
use crate::programs::Node;
use crate::steady::rig::Rig;
use crate::steady::usage::{self, Taken, Watched};
use crate::webhook::AlarmReceiver;

/// As the console asks: for the values so often, and for the curve every third time.
const EVERY: Duration = Duration::from_secs(10);
const CURVE_EVERY: usize = 3;
const NEW: &str = "now, worked out";
const SHARED: &str = "now, shared";
const CURVE: &str = "now, its curve";
const GROWTH_MAX: f64 = 1.1;

#[derive(Debug, Serialize)]
pub(super) struct Now {
    pub(super) station: StationAlarm,
    times: Times,
    without: Cost,
    with: Cost,
}

/// What two nodes took in the same time.
#[derive(Debug, Serialize)]
struct Cost {
    leader: Taken,
    follower: Taken,
}

/// `None` for no slots.
pub(super) async fn measure(rig: &mut Rig, receiver: &AlarmReceiver, slots: u32) -> Result<Option<Now>> {
    if slots == 0 {
        return Ok(None);
    }
    let name = rig.leader().await?;
    let leader = rig.cluster.up().find(|node| node.name == name).context("the leader does not run")?;
    let follower = super::follower(rig).await?;
    let watch = |node: &Node| anyhow::Ok(Watched { name: node.name.clone(), pid: node.pid().context("no process")? });
    let watched = [watch(leader)?, watch(follower)?];
    let span = Duration::from_secs(u64::from(slots * rig.plant.interval_s));
    let taken = async || {
        let usage = usage::watch(&watched, Instant::now() + span).await?;
        let [leader, follower] = usage.processes.try_into().ok().context("two nodes were watched")?;
        anyhow::Ok(Cost { leader, follower })
    };
    let without = taken().await?;
    let mut station = rules::fail_station(rig, receiver).await?;
    let follower = super::follower(rig).await?;
    let mut times = Times::default();
    let with = tokio::select! {
        with = taken() => with?,
        failed = keep_open(follower, rig.plant.meters(), &mut times) => return failed.map(|()| None),
    };
    station.alarms = rules::count_alarms(receiver);
    Ok(Some(Now { station, times, without, with }))
}

/// Ends only with an error.
async fn keep_open(node: &Node, meters: u32, times: &mut Times) -> Result<()> {
    let mut heat = HeatClient::new(node.console());
    let mut note = |call: &str, began: Instant| {
        times.0.entry(call.to_owned()).or_default().push(Some(began.elapsed().as_millis() as u64));
    };
    let mut last_at = 0;
    let mut tick = interval(EVERY);
    for turn in (0..CURVE_EVERY).cycle() {
        tick.tick().await;
        let began = Instant::now();
        let request = api::GetHeatNowRequest { limit: 12, descend: true, ..Default::default() };
        let reply = heat.get_heat_now(request).await.context("now")?.into_inner();
        note(if reply.at == last_at { SHARED } else { NEW }, began);
        last_at = reply.at;
        let counted = reply.total.and_then(|total| total.power_kw).map_or(0, |power| power.meters);
        ensure!(counted == meters, "\"now\" has the power of {counted} of {meters} meters");
        if turn == 0 {
            let began = Instant::now();
            heat.get_heat_curve(api::GetHeatCurveRequest::default()).await.context("the curve")?;
            note(CURVE, began);
        }
    }
    Ok(())
}

impl Now {
    /// Each with whether it was reached.
    pub fn aims(&self, meters: u32) -> [(String, Option<bool>); 4] {
        let most_ms = if meters <= 100_000 { 1_000 } else { 3_000 };
        let is_small = |of: fn(&Taken) -> f64| Some(of(&self.with.leader) <= GROWTH_MAX * of(&self.without.leader));
        [
            self.station.aim(),
            (format!("\"now\" within {most_ms} ms"), self.times.longest(NEW).map(|ms| ms <= most_ms)),
            ("rules and \"now\" add at most a tenth to the leader's CPU time".into(), is_small(|it| it.cpu_s)),
            (
                "rules and \"now\" add at most a tenth to the leader's memory".into(),
                is_small(|it| it.last_bytes as f64),
            ),
        ]
    }

    /// For people.
    pub fn table(&self) -> Vec<String> {
        let cost = |it: &Taken| format!("{:.1} s of CPU, {} MB", it.cpu_s, it.last_bytes / 1_000_000);
        let row = |node: &str, without: &Taken, with: &Taken| {
            format!("{node:<12} without rules and \"now\" {}   with them {}", cost(without), cost(with))
        };
        let leader = row("leader", &self.without.leader, &self.with.leader);
        let follower = row("follower", &self.without.follower, &self.with.follower);
        [vec![self.station.row(), leader, follower], self.times.table()].concat()
    }
}
