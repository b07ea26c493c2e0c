//! Starts and stops nodes on machines of the cloud, and shows each step until the end.

use std::collections::BTreeMap;
use std::time::{Duration, Instant};

use api_messages::admin as api;
use client::failure::Failure;
use client::output::Out;
use client::session::Session;
use serde_json::json;

const LOOK_EVERY: Duration = Duration::from_secs(1);
/// For how long the cluster may give no answer, as while it elects a leader.
const NO_ANSWER_MAX: Duration = Duration::from_secs(20);

pub(super) async fn launch(session: &Session, count: u32, no_wait: bool, out: Out) -> Result<(), Failure> {
    let request = api::LaunchMachinesRequest { count };
    let machines = session.fleet().launch(request).await.map_err(Failure::of_change)?.into_inner().machines;
    if !no_wait {
        eprintln!("this goes on also without you: `hearth fleet show`");
        follow(session, &machines, |machine| machine.is_some_and(|machine| machine.phase == "running")).await?;
    }
    out.show(|| json!({ "machines": machines }), || machines.join("\n"))
}

pub(super) async fn retire(session: &Session, machine: String, no_wait: bool) -> Result<(), Failure> {
    let request = api::RetireMachineRequest { machine: machine.clone() };
    session.fleet().retire(request).await.map_err(Failure::of_change)?;
    if !no_wait {
        eprintln!("this goes on also without you: `hearth fleet show`");
        follow(session, std::slice::from_ref(&machine), |machine| machine.is_none()).await?;
        eprintln!("{machine} is gone");
    }
    Ok(())
}

/// Shows what changes, until `is_done` for all of them.
async fn follow(
    session: &Session,
    machines: &[String],
    is_done: impl Fn(Option<&api::Machine>) -> bool,
) -> Result<(), Failure> {
    let (mut shown, mut cloud_error) = (BTreeMap::new(), String::new());
    loop {
        let fleet = ask(session).await?;
        let error = fleet.status.map(|status| status.error).unwrap_or_default();
        if !error.is_empty() && error != cloud_error {
            eprintln!("waiting for the cloud: {error}");
        }
        cloud_error = error;
        let find = |name: &String| fleet.machines.iter().find(|machine| machine.name == *name);
        for machine in machines.iter().filter_map(find) {
            let text = progress_text(machine);
            if shown.get(&machine.name) != Some(&text) {
                eprintln!("{}: {text}", machine.name);
                shown.insert(machine.name.clone(), text);
            }
        }
        if machines.iter().all(|name| is_done(find(name))) {
            return Ok(());
        }
        tokio::time::sleep(LOOK_EVERY).await;
    }
}

async fn ask(session: &Session) -> Result<api::FleetReply, Failure> {
    let began = Instant::now();
    loop {
        match session.fleet().get(api::GetFleetRequest {}).await.map_err(Failure::of_read) {
            Err(Failure::Unreachable(_)) if began.elapsed() < NO_ANSWER_MAX => tokio::time::sleep(LOOK_EVERY).await,
            Err(Failure::Unreachable(why)) => {
                let text =
                    format!("the node that was asked answers no more ({why}): `hearth fleet show` asks another one");
                return Err(Failure::Unreachable(text));
            }
            answer => return answer.map(tonic::Response::into_inner),
        }
    }
}

fn progress_text(machine: &api::Machine) -> String {
    let api::Machine { phase, address, fault, fault_detail, node, .. } = machine;
    let what = match phase.as_str() {
        "wanted" => "the cloud is asked for a server".to_owned(),
        "building" => "the cloud builds the server".to_owned(),
        "booting" => format!("it starts, at {address}, and joins"),
        "running" => format!("it runs as node {node}"),
        "draining" => "it gives its lines and readings to others".to_owned(),
        "stopping" => "it stops".to_owned(),
        "deleting" => "the server is deleted".to_owned(),
        other => other.to_owned(),
    };
    if fault.is_empty() { what } else { format!("{what}; {fault}: {fault_detail}") }
}
