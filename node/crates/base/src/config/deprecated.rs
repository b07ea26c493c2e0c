//! Settings of release 0.1.0 that are fixed limits now. A file that has them is accepted, with a warning for each.

use std::time::Duration;

use serde::Deserialize as _;
use serde::de::{DeserializeOwned, Error as _};
use toml::de::{DeTable, DeValue, Deserializer, Error, ValueDeserializer};

use super::Config;

type Apply = fn(&mut Config, ValueDeserializer<'_>) -> Result<(), Error>;

/// Section, key, and the limit that it still sets.
const EFFECTIVE: &[(&str, &str, Apply)] = &[
    ("admin", "export_part_bytes", |config, value| number(&mut config.admin.export_part_bytes, value)),
    ("admin", "overloaded_shown", |config, value| number(&mut config.admin.overloaded_shown, value)),
    ("admin", "page_rows", |config, value| number(&mut config.admin.page_rows, value)),
    ("admin", "page_rows_max", |config, value| number(&mut config.admin.page_rows_max, value)),
    ("backfill", "freezes_per_ask", |config, value| number(&mut config.backfill.freezes_per_ask, value)),
    ("backfill", "meters_per_ask", |config, value| number(&mut config.backfill.meters_per_ask, value)),
    ("backfill", "statement_timeout", |config, value| span(&mut config.backfill.statement_timeout, value)),
    ("commands", "attempt_pause", |config, value| span(&mut config.commands.attempt_pause, value)),
    ("commands", "attempts", |config, value| number(&mut config.commands.attempts, value)),
    ("commands", "keep_ended", |config, value| span(&mut config.commands.keep_ended, value)),
    ("commands", "open_max", |config, value| number(&mut config.commands.open_max, value)),
    ("commands", "read_back_every", |config, value| span(&mut config.commands.read_back_every, value)),
    ("ledger", "ahead", |config, value| span(&mut config.ledger.ahead, value)),
    ("ledger", "batch_rows", |config, value| number(&mut config.ledger.batch_rows, value)),
    ("ledger", "moments_per_sweep", |config, value| number(&mut config.ledger.moments_per_sweep, value)),
    ("ledger", "slots_per_look", |config, value| number(&mut config.ledger.slots_per_look, value)),
    ("ledger", "statement_timeout", |config, value| span(&mut config.ledger.statement_timeout, value)),
    ("membership", "caught_up_entries", |config, value| number(&mut config.membership.caught_up_entries, value)),
    ("mysql", "batch_rows", |config, value| number(&mut config.mysql.batch_rows, value)),
    ("mysql", "export_meters", |config, value| number(&mut config.mysql.export_meters, value)),
    ("mysql", "fresh_every", |config, value| span(&mut config.mysql.fresh_every, value)),
    ("mysql", "fresh_pulls", |config, value| number(&mut config.mysql.waiting_pulls_ahead, value)),
    ("mysql", "lane_records", |config, value| number(&mut config.mysql.backlog_records, value)),
    ("mysql", "partitions_ahead", |config, value| number(&mut config.mysql.partitions_ahead, value)),
    ("mysql", "pull_wait", |config, value| span(&mut config.mysql.pull_wait, value)),
    ("mysql", "pulls_ahead", |config, value| number(&mut config.mysql.waiting_pulls, value)),
    ("mysql", "pulls_unacknowledged", |config, value| number(&mut config.mysql.pulls_unacknowledged, value)),
    ("mysql", "retention_drops", |config, value| number(&mut config.mysql.retention_drops, value)),
    ("mysql", "retries", |config, value| number(&mut config.mysql.retries, value)),
    ("mysql", "retry_max", |config, value| span(&mut config.mysql.retry_max, value)),
    ("mysql", "retry_min", |config, value| span(&mut config.mysql.retry_min, value)),
    ("mysql", "rollup_meters", |config, value| number(&mut config.mysql.rollup_meters, value)),
    ("mysql", "rollup_settle", |config, value| span(&mut config.mysql.rollup_settle, value)),
    ("polling", "gap_allowance", |config, value| span(&mut config.polling.gap_allowance, value)),
    ("polling", "release_retry", |config, value| span(&mut config.polling.release_retry, value)),
    ("polling", "stop_limit", |config, value| span(&mut config.polling.stop_limit, value)),
    ("raft", "connect_timeout", |config, value| span(&mut config.raft.connect_timeout, value)),
    ("spool", "batch_records", |config, value| number(&mut config.spool.batch_records, value)),
    ("spool", "cache_bytes", |config, value| number(&mut config.spool.cache_bytes, value)),
    ("spool", "pull_records", |config, value| number(&mut config.spool.pull_records, value)),
    ("spool", "queue", |config, value| number(&mut config.spool.queue, value)),
    ("spool", "slow_every", |config, value| number(&mut config.spool.slow_every, value)),
    ("survey", "probes", |config, value| number(&mut config.survey.probes, value)),
    ("survey", "queue", |config, value| number(&mut config.survey.queue, value)),
    ("trace", "queue", |config, value| number(&mut config.trace.queue, value)),
    ("units", "pieces", |config, value| number(&mut config.units.pieces, value)),
];

/// Keys by section. These are constants now, or safe only together with constants, as the times of the lease are.
#[rustfmt::skip]
const IGNORED: &[(&str, &[&str])] = &[
    ("admin", &[
        "call_timeout", "events", "export_queue", "message_bytes", "status_per_second", "watch_patience",
        "watch_queue", "watch_records", "watchers",
    ]),
    ("assigner", &[
        "every", "moves_per_entry", "moves_under_way",
    ]),
    ("commands", &[
        "every",
    ]),
    ("lease", &[
        "dead_after", "heartbeat", "heartbeat_timeout", "length", "quorum_every", "quorum_fresh", "watchdog_every",
    ]),
    ("ledger", &[
        "check_every", "check_span", "groups_max", "lag_warning", "sweeps_per_look",
    ]),
    ("membership", &[
        "every",
    ]),
    ("mysql", &[
        "hand_over", "history_queue", "keeper_chunks", "keeper_every", "keeper_lock_wait", "latest_every",
        "partitions_every", "pull_timeout",
    ]),
    ("polling", &[
        "closed_slots", "commands_per_line", "exchange_limit", "lease_look", "look_every", "proposals",
        "proposals_queue", "reconnect_min", "releases_per_entry", "retry_pause_max", "speak_margin", "start_pace",
        "unacked_limit",
    ]),
    ("raft", &[
        "append_entries", "keep_entries", "message_bytes", "snapshot_timeout",
    ]),
    ("spool", &[
        "pressure_percent", "pull_bytes", "pull_wait_max", "relief_percent", "reserve_percent", "slow_percent",
    ]),
    ("trace", &[
        "follow_limit", "follow_pause",
    ]),
    ("units", &[
        "accept_pause", "answer_limit", "gather", "leave_limit", "retry", "units_per_entry", "unknown_kept",
        "unknown_shown",
    ]),
];

/// The settings in `text`, not yet checked.
pub(super) fn parse(text: &str) -> Result<Config, Error> {
    deserialize(text).map_err(|mut error| {
        error.set_input(Some(text));
        error
    })
}

fn deserialize(text: &str) -> Result<Config, Error> {
    // Unlike a `toml::Table`, this tree keeps the line numbers for errors.
    let mut file = DeTable::parse(text)?;
    let mut take = |section: &str, key: &str| match file.get_mut().get_mut(section)?.get_mut() {
        DeValue::Table(settings) => settings.remove(key),
        _ => None,
    };
    let ignored = IGNORED.iter().flat_map(|(section, keys)| keys.iter().map(move |key| (section, key)));
    let deprecated = ignored
        .filter(|(section, key)| take(section, key).is_some())
        .map(|(section, key)| format!("{section}.{key} is deprecated and has no effect: remove it"))
        .collect();
    let effective: Vec<_> =
        EFFECTIVE.iter().filter_map(|(section, key, apply)| Some((section, key, apply, take(section, key)?))).collect();
    let mut config = Config { deprecated, ..Config::deserialize(Deserializer::from(file))? };
    for (section, key, apply, value) in effective {
        let written = text.get(value.span()).unwrap_or_default();
        apply(&mut config, value.into())
            .map_err(|error| Error::custom(format!("{section}.{key} = {written}: {}", error.message())))?;
        config.deprecated.push(format!(
            "{section}.{key} is deprecated: it applies unless it is 0; remove it if the default will do"
        ));
    }
    Ok(config)
}

fn number<T: DeserializeOwned + Default + PartialEq>(limit: &mut T, value: ValueDeserializer<'_>) -> Result<(), Error> {
    T::deserialize(value).map(|value| set(limit, value))
}

fn span(limit: &mut Duration, value: ValueDeserializer<'_>) -> Result<(), Error> {
    humantime_serde::deserialize(value).map(|value| set(limit, value))
}

/// The code relies on fixed limits not being zero.
fn set<T: Default + PartialEq>(limit: &mut T, value: T) {
    if value != T::default() {
        *limit = value;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_deprecated_setting_keeps_its_effect_where_that_is_safe() {
        let text = "[mysql]\npulls_ahead = 7\nbatch_rows = 0\nretry_max = \"9s\"\n[lease]\nlength = \"1h\"\n";
        let (config, default) = (parse(text).expect("accepted"), Config::default());
        assert_eq!((config.mysql.waiting_pulls, config.mysql.retry_max), (7, Duration::from_secs(9)));
        assert_eq!((config.mysql.batch_rows, config.lease.length), (default.mysql.batch_rows, default.lease.length));
        assert_eq!(config.deprecated.len(), 4);
        assert!(config.deprecated.contains(&"lease.length is deprecated and has no effect: remove it".to_owned()));
    }

    #[test]
    fn mistakes_beside_deprecated_settings_are_still_named() {
        let unknown = parse("[mysql]\nhand_over = 1\nhand_ovre = 1\n").expect_err("misspelt").to_string();
        assert!(unknown.contains("line 3") && unknown.contains("hand_ovre"), "{unknown}");
        let wrong = parse("[mysql]\nretry_max = 9\n").expect_err("no unit").to_string();
        assert!(wrong.contains("mysql.retry_max = 9"), "{wrong}");
    }
}
