//! What a person has to redo after a restore (docs/operate/recovery.md).

use api_messages::admin::Problem;
use api_messages::peer::SharedId;
use message_codes::coded;
use message_codes::counted;
use metering_model::meter::MeterId;
use plant_state::State;
use plant_state::restores::Restores;

use super::{critical, warning};
use crate::ClusterView;
use crate::names::utc_text;

/// Meters with a shared id that the problem names.
const SHARED_IDS_NAMED: usize = 10;

pub(super) fn find(view: &ClusterView<'_>) -> impl Iterator<Item = Problem> {
    let state = &view.applied.state;
    let of_restore = restored(&state.restores).or_else(|| links_suspended(&state.restores));
    let keys_lost = keys_lost(state).filter(|_| !view.has_area);
    [of_restore, keys_lost, ids_shared(view)].into_iter().flatten()
}

fn ids_shared(view: &ClusterView<'_>) -> Option<Problem> {
    let registry = &view.applied.state.registry;
    let named = |SharedId { meter, other }: &SharedId| {
        Some(format!("{} (id {meter}, also {other})", registry.meter(MeterId(*meter))?.name))
    };
    let all: Vec<String> = view.leader_view?.shared_ids.iter().filter_map(named).collect();
    let examples = all.chunks(SHARED_IDS_NAMED).next()?.join(", ");
    let meters = all.len() as u64;
    Some(critical(
        coded!(problem::MeterIdShared { meters, examples }),
        format!(
            "a restore by an earlier release gave {} the id of another device, whose readings are now mixed in: {examples}",
            counted(meters, "meter")
        ),
        "remove each meter and add it again, which gives it a new id. Then void the other device's readings, and check bills and \
         receivers of the feed (docs/operate/upgrade.md#two-devices-with-one-id)",
    ))
}

fn restored(restores: &Restores) -> Option<Problem> {
    let restore = restores.unacknowledged()?;
    let state = match restore.saved_at.0 {
        0 => "an earlier state".to_owned(),
        saved => format!("its state of {}", utc_text(saved)),
    };
    Some(warning(
        coded!(problem::ClusterRestored { at: restore.at.0, saved: restore.saved_at.0 }),
        format!(
            "the cluster was restored to {state} at {}: later changes may be lost, and older residents' links are suspended",
            utc_text(restore.at.0)
        ),
        "redo what was done since: erasures; revocations of links, users, tokens and passwords; new radio keys; billing data; settings, \
         whose retentions delete nothing meanwhile. Find out which runs were issued and mailed. Then run `hearth database acknowledge` with --keep-links or --revoke-links",
    ))
}

fn links_suspended(restores: &Restores) -> Option<Problem> {
    let what = "residents' links from before a restore are suspended, because some may have been revoked since";
    let remedy = "redo the revocations and move-outs that were lost, and run `hearth database acknowledge --keep-links`; \
                  or end all of them with --revoke-links";
    restores.links.are_suspended().then(|| warning(coded!(problem::LinksSuspended), what, remedy))
}

fn keys_lost(state: &State) -> Option<Problem> {
    let example = state.radio.lost_keys.get_min()?.text(&state.registry);
    let scopes = state.radio.lost_keys.len() as u64;
    Some(warning(
        coded!(problem::RadioKeysLost { scopes, example }),
        format!(
            "a restore has lost {}, such as that of {example}: their telegrams are not read, and clear text is refused",
            counted(scopes, "radio key")
        ),
        "import the keys again; `hearth radio key list` shows them with 0 keys, and `hearth radio key remove` accepts clear text",
    ))
}
