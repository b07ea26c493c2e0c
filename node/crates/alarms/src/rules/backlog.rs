//! Lists the alarms that were over by the time their readings arrived, such as after an outage. Nobody is notified of them.

use heat::limits::{Episode, Scope};
use plant_state::UnixMillis;
use plant_state::alarms::{AlarmChange, Alarms, Trouble};
use reading_store::{CLOCK_TOLERANCE_MS, DatabaseError, Reader, Session};

use super::past::Past;
use super::plant::Plant;
use super::watch::{Watch, WatchedRule};
use super::{HOUR_MS, QUIET_AWAITED_MS, QUIET_MS, wording};

/// A run may have begun before the backlog. It is looked for so much earlier than the duration demands.
const RUN_UP_MS: u64 = 3 * HOUR_MS;
/// Alarms of one rule from one backlog, at most, so that they do not displace all other ended ones.
const LISTED_MAX: usize = 100;

/// Judges each rule's backlog that has paused, or has been arriving for long.
pub(super) async fn past_alarms(
    reader: &Reader,
    watch: &mut Watch,
    alarms: &Alarms,
    now: u64,
) -> Result<Vec<AlarmChange>, DatabaseError> {
    let plant = &watch.plant;
    let mut changes = Vec::new();
    for rule in &mut watch.rules {
        let Some(backlog) = &rule.backlog else { continue };
        if now < backlog.last_seen_at + QUIET_MS && now < backlog.first_seen_at + QUIET_AWAITED_MS {
            continue;
        }
        let slots = backlog.oldest_slot.saturating_sub(rule.limit.duration_ms + RUN_UP_MS)..now + CLOCK_TOLERANCE_MS;
        let read = async |session: &mut Session| Past::read(session, plant, &rule.limit, &backlog.meters, slots).await;
        let past = reader.in_session(read).await?;
        let episodes = past.episodes(plant, &rule.limit, rule.standing.selected().clone());
        changes.extend(unlisted(plant, rule, alarms, episodes));
        rule.backlog = None;
    }
    Ok(changes)
}

/// Lists those of the `episodes` that are over and that no alarm tells of, the largest places first.
fn unlisted(plant: &Plant, rule: &WatchedRule, alarms: &Alarms, mut episodes: Vec<Episode>) -> Vec<AlarmChange> {
    let own = alarms.alarms.values().filter(|it| it.trouble.is_broken_rule() && it.trouble.rule() == Some(&rule.name));
    let known = Vec::from_iter(own.filter_map(|alarm| Some((plant.scope_of(&alarm.trouble)?, alarm))));
    let is_known = |scope: &Scope, since: u64, ended_at: u64| {
        known.iter().any(|(known, alarm)| {
            let overlaps = alarm.trouble.since.0 < ended_at && alarm.end.as_ref().is_none_or(|end| since < end.at.0);
            overlaps && (scope == known || scope.is_below(known))
        })
    };
    episodes.sort_by_key(|episode| episode.cause.scope.depth);
    let listing = |Episode { cause, ended_at, part_of }| {
        let ended_at = ended_at.filter(|at| part_of.is_none() && !is_known(&cause.scope, cause.since, *at))?;
        let remedy = "nothing now: it was over when its readings arrived, so nobody was notified".to_owned();
        let trouble = Trouble { remedy, ..wording::trouble(plant, &rule.name, &rule.rule, &rule.limit, &cause) };
        Some(AlarmChange::AddEnded { trouble, opened_at: UnixMillis(cause.opened_at), ended_at: UnixMillis(ended_at) })
    };
    episodes.into_iter().filter_map(listing).take(LISTED_MAX).collect()
}
