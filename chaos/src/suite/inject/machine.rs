//! Faults of one server: its process, its power, its disk and its clock.

use std::time::Duration;

use anyhow::{Context, Result, bail, ensure};
use api_messages::admin::StatusRequest;
use api_messages::admin::cluster_client::ClusterClient;
use futures::future::try_join_all;
use tokio::time::sleep;

use super::{Injection, network, operator};
use crate::programs::{empty_spool, flip_log_bits, flip_spool_bits};
use crate::random::Random;
use crate::suite::fault::Fault;
use crate::suite::retry::retry;
use crate::suite::testbed::{Machine, Server};

/// For SIGSTOP to reach every thread.
const STOPPING: Duration = Duration::from_millis(20);

pub async fn inject(injection: &Injection<'_>) -> Result<()> {
    match injection.step.fault {
        Fault::PowerLoss => power_loss(injection, std::slice::from_ref(injection.server()?)).await,
        Fault::PowerLossAll => power_loss(injection, injection.bed.founders()).await,
        Fault::ClockJump => clock_jump(injection).await,
        Fault::FlipLog => flip_log(injection).await,
        _ => {
            let mut machine = injection.server()?.machine.lock().await;
            injection.begin();
            strike(injection, &mut machine).await?;
            machine.start(&injection.bed.recorder)
        }
    }
}

async fn strike(injection: &Injection<'_>, machine: &mut Machine) -> Result<()> {
    let recorder = &injection.bed.recorder;
    match injection.step.fault {
        Fault::Kill => {
            machine.kill(recorder).await?;
            injection.last().await;
        }
        Fault::Stop => {
            machine.stop(recorder).await;
            injection.last().await;
        }
        Fault::Freeze => {
            machine.node.freeze(true);
            injection.last().await;
            machine.node.freeze(false);
        }
        Fault::DiskFull => {
            machine.disk()?.fill()?;
            injection.last().await;
            machine.disk()?.free()?;
        }
        Fault::FsyncError => {
            machine.kill(recorder).await?;
            let usual = machine.node.enter.clone();
            let strace = format!(
                "strace -f -qq --seccomp-bpf -o /dev/null -e trace=fsync,fdatasync -e inject=fsync,fdatasync:error=EIO:when={}+",
                injection.amount()?
            );
            machine.node.enter.splice(..0, strace.split(' ').map(str::to_owned));
            let started = machine.start(recorder);
            machine.node.enter = usual;
            started?;
            injection.last().await;
            machine.kill(recorder).await?;
            // The node is strace's child: it may hold its files for a moment longer.
            sleep(10 * STOPPING).await;
        }
        Fault::FlipSpool => {
            machine.kill(recorder).await?;
            flip_spool_bits(&machine.node.data_dir(), injection.amount()?.try_into()?, &mut random(injection))?;
            injection.last().await;
        }
        Fault::EmptySpool => {
            machine.kill(recorder).await?;
            empty_spool(&machine.node.data_dir())?;
            injection.last().await;
        }
        other => bail!("{other} is no fault of a machine"),
    }
    Ok(())
}

fn random(injection: &Injection<'_>) -> Random {
    Random::new(injection.bed.seed ^ injection.step.lasts.as_millis() as u64)
}

/// Nobody is told: no connection is closed, and nothing more is sent or written.
async fn power_loss(injection: &Injection<'_>, servers: &[Server]) -> Result<()> {
    let (bed, mut machines) = (injection.bed, Vec::new());
    for server in servers {
        machines.push(server.machine.lock().await);
    }
    injection.begin();
    machines.iter().for_each(|machine| machine.node.freeze(true));
    sleep(STOPPING).await;
    try_join_all(machines.iter().map(async |machine| machine.disk()?.cut_power().await)).await?;
    let directions: Vec<_> = servers.iter().flat_map(|server| network::everything(bed, server)).collect();
    let block = bed.network()?.block(&directions).await?;
    for (server, machine) in servers.iter().zip(&mut machines) {
        machine.kill(&bed.recorder).await?;
        bed.network()?.forget_connections(server.number).await?;
        machine.disk()?.restore_power().await?;
    }
    injection.last().await;
    block.lift().await?;
    machines.iter_mut().try_for_each(|machine| machine.start(&bed.recorder))
}

async fn clock_jump(injection: &Injection<'_>) -> Result<()> {
    let clock = injection.server()?.clock.as_ref().context("this run has no clocks of its own")?;
    let _only = injection.bed.one_wrong_clock.lock().await;
    injection.begin();
    clock.set_ahead(injection.amount()?)?;
    injection.last().await;
    clock.set_ahead(0)
}

async fn flip_log(injection: &Injection<'_>) -> Result<()> {
    let (bed, server) = (injection.bed, injection.server()?);
    let _only = bed.one_operator.lock().await;
    // The others have to be a quorum without it.
    operator::until_all_vote(bed).await?;
    let mut machine = server.machine.lock().await;
    injection.begin();
    machine.kill(&bed.recorder).await?;
    flip_log_bits(&machine.node.data_dir(), injection.amount()?.try_into()?, &mut random(injection))?;
    injection.last().await;
    machine.start(&bed.recorder)?;
    let has_exited = retry("the node starts or exits", async || {
        let request = StatusRequest { local: true, digest: false };
        let status =
            bed.api.call(&server.name, async |console| ClusterClient::new(console).status(request).await).await;
        let has_exited = machine.has_exited(&bed.recorder);
        ensure!(has_exited || status.is_ok(), "it does neither");
        Ok(has_exited)
    });
    if has_exited.await? {
        operator::remove(bed, server).await?;
        operator::join(bed, server, &mut machine, true).await?;
    }
    Ok(())
}
