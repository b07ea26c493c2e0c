//! Gateways that deliver nothing, meters that stay unread, and keys that no backup has.

use protocol::api::admin::Problem;
use protocol::api::peer::UnreadMeters;
use protocol::coded;
use protocol::codes::counted;
use protocol::meter::{LineId, MeterId};
use raft_store::state::registry::Line;

use super::{critical, warning};
use crate::ClusterView;
use crate::names::{meter_name, utc_text};

/// More silent gateways of one source than this have a common cause, and are one problem.
const LISTED_MAX: usize = 10;

pub fn find(view: &ClusterView<'_>) -> Vec<Problem> {
    let state = &view.applied.state;
    let mut problems = Vec::new();
    if state.radio.gateways.values().any(Option::is_some) {
        problems.extend(state.registry.sources().flat_map(|source| silent_gateways(view, source)));
    }
    let unread = view.leader_view.filter(|_| !view.has_area).into_iter().flat_map(|leader| &leader.unread);
    problems.extend(unread.filter_map(|unread| unread_meters(view, unread)));
    let backup = &view.config.backup;
    if state.radio.has_secrets() && backup.keep > 0 && backup.passphrase.get().is_none() && !view.has_area {
        problems.push(warning(
            coded!(problem::BackupLacksKeys),
            "automatic backups are not encrypted, and so leave out the meters' keys and the brokers' passwords",
            "set backup.passphrase_file on every node",
        ));
    }
    problems
}

fn unread_meters(view: &ClusterView<'_>, unread: &UnreadMeters) -> Option<Problem> {
    let (state, meters) = (&view.applied.state, unread.meters);
    let (line, meter) =
        (&state.registry.lines.get(&LineId(unread.line))?.spec.name, meter_name(state, MeterId(unread.example)));
    Some(warning(
        coded!(problem::RadioMetersUnread { line, meters, meter }),
        format!("line {line} has {} without a reading for a day, such as {meter}", counted(meters, "meter")),
        "`hearth ledger --from 24h --unread` has the reasons, and `hearth radio heard` their signals and keys",
    ))
}

fn silent_gateways(view: &ClusterView<'_>, source: &Line) -> Vec<Problem> {
    let (line, gateways) = (&source.spec.name, &view.applied.state.radio.gateways);
    let own = gateways.range((source.id, String::new())..).take_while(|((of, _), _)| *of == source.id);
    let silent: Vec<_> = own.filter_map(|((_, name), since)| Some((name, (*since)?.0))).collect();
    if silent.len() > LISTED_MAX {
        let (gateways, since) = (silent.len(), silent.iter().map(|(_, since)| *since).max().unwrap_or_default());
        return vec![critical(
            coded!(problem::RadioGatewaysSilent { line, gateways, since }),
            format!("{gateways} gateways of line {line} have delivered nothing since {}", utc_text(since)),
            "check the network server, broker or network that they share; `hearth radio gateways` lists them",
        )];
    }
    let problem = |(gateway, since): (&String, u64)| {
        warning(
            coded!(problem::RadioGatewaySilent { line, gateway, since }),
            format!("gateway {gateway} of line {line} has delivered nothing since {}", utc_text(since)),
            "check its power, network and token; if it was taken down, run `hearth radio forget LINE GATEWAY`",
        )
    };
    silent.into_iter().map(problem).collect()
}
