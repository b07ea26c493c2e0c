//! Names for new machines.

use api_messages::admin::UnknownServer;
use plant_state::State;
use plant_state::fleet::FleetChange;

/// The names of `count` new machines, and the changes that launch them. `by`: who wants them; empty: the rules.
///
/// Names of nodes and of unknown servers are skipped. Numbers have to follow one another, so a skipped name is launched and
/// forgotten in the same entry.
pub fn launches(state: &State, unknown: &[UnknownServer], count: usize, by: &str) -> (Vec<String>, Vec<FleetChange>) {
    let is_taken = |name: &str| {
        unknown.iter().any(|server| server.machine == name)
            || state.membership.members.values().any(|member| member.name == name)
    };
    let (mut names, mut changes) = (Vec::new(), Vec::new());
    let mut all = (1..).map(|nth| state.fleet.next_launch(&state.membership.cluster_name, nth, by));
    while names.len() < count
        && let Some(launch) = all.next()
        && let FleetChange::Launch { name, by, .. } = launch.clone()
    {
        changes.push(launch);
        if is_taken(&name) {
            changes.extend([FleetChange::Retire { name: name.clone(), by }, FleetChange::Forget(name)]);
        } else {
            names.push(name);
        }
    }
    (names, changes)
}
