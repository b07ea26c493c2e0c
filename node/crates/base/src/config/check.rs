//! Whether the settings of a file can stand beside one another.

use std::fmt::Display;
use std::time::Duration;

use plant_state::level::FeatureLevel;

use super::{Config, DialIn};

/// A setting that cannot be used: its key, its value, and what it has to be.
#[derive(Debug, PartialEq, thiserror::Error)]
#[error("{key} = {value}: {remedy}")]
pub struct WrongSetting {
    pub key: String,
    value: String,
    remedy: String,
}

impl WrongSetting {
    pub(super) fn new(key: &str, value: impl Display, remedy: impl Into<String>) -> Self {
        Self { key: key.to_owned(), value: value.to_string(), remedy: remedy.into() }
    }

    pub(super) fn span(key: &'static str, value: Duration, remedy: impl Into<String>) -> Self {
        Self::new(key, format!("{value:?}"), remedy)
    }
}

pub(super) fn at_least_one<T: Display + PartialEq + From<u8>>(key: &'static str, value: T) -> Result<(), WrongSetting> {
    if value == T::from(0) { Err(WrongSetting::new(key, value, "has to be at least 1")) } else { Ok(()) }
}

impl Config {
    /// The first setting that cannot be used.
    pub(super) fn check(&self) -> Result<(), WrongSetting> {
        if self.node.name.trim().is_empty() {
            return Err(WrongSetting::new("node.name", "\"\"", "has to name the node"));
        }
        if self.node.listen.ip().is_unspecified() && self.node.advertise.is_none() {
            let remedy =
                "is every address of this machine: node.advertise has to say by which one other nodes reach it";
            return Err(WrongSetting::new("node.listen", self.node.listen, remedy));
        }
        if self.feature_level() < FeatureLevel::LAST_RELEASE {
            let remedy = format!("has to be at least {}, the level of the last release", FeatureLevel::LAST_RELEASE);
            return Err(WrongSetting::new("node.max_feature_level", self.feature_level(), remedy));
        }
        let has_port = |peer: &str| {
            peer.rsplit_once(':')
                .is_some_and(|(host, port)| !host.is_empty() && !host.contains('/') && port.parse::<u16>().is_ok())
        };
        if let Some(peer) = self.node.peers.iter().find(|peer| !has_port(peer)) {
            return Err(WrongSetting::new("node.peers", format!("\"{peer}\""), "has to be HOST:PORT"));
        }
        if let (None, Some(key_file)) = (&self.node.certificate_file, &self.node.key_file) {
            return Err(WrongSetting::new("node.key_file", key_file.display(), "needs node.certificate_file"));
        }
        self.check_elections()?;
        self.check_lease()?;
        self.mysql.check()?;
        self.spool.check()?;
        self.backup.check()?;
        self.archive.check(&self.mysql)?;
        self.polling.check()?;
        self.backfill.check()?;
        self.sanity.check()?;
        self.dialin.iter().try_for_each(DialIn::check)?;
        if self.access.login_life.is_zero() {
            return Err(WrongSetting::span("access.login_life", self.access.login_life, "has to be longer"));
        }
        self.access.check_origins()?;
        self.access.openid.check()?;
        self.alarms.check()?;
        self.mail.check()?;
        at_least_one("mail.messages_per_minute", self.mail.messages_per_minute)?;
        self.cloud.check()?;
        at_least_one("commands.downlinks_per_minute", self.commands.downlinks_per_minute)?;
        at_least_one("admin.import_rows", self.admin.import_rows)?;
        at_least_one("admin.policies", self.admin.policies)?;
        at_least_one("admin.exports", self.admin.exports)?;
        at_least_one("admin.export_part_rows", self.admin.export_part_rows)
    }

    fn check_elections(&self) -> Result<(), WrongSetting> {
        let raft = &self.raft;
        if raft.election_min < raft.heartbeat * 3 || raft.election_max <= raft.election_min {
            let remedy = "has to be at least three heartbeats, and less than raft.election_max";
            return Err(WrongSetting::span("raft.election_min", raft.election_min, remedy));
        }
        if self.membership.voters.is_multiple_of(2) {
            return Err(WrongSetting::new("membership.voters", self.membership.voters, "has to be odd"));
        }
        Ok(())
    }

    fn check_lease(&self) -> Result<(), WrongSetting> {
        let lease = &self.lease;
        let latest_byte = self.units.unacked_limit + self.polling.speak_margin;
        if !self.dialin.is_empty() && latest_byte + lease.heartbeat * 2 >= lease.length {
            let most = lease.length.saturating_sub(lease.heartbeat * 2 + self.polling.speak_margin);
            let remedy = format!("has to be less than {most:?}: a node's right to use its lines ends soon after");
            return Err(WrongSetting::span("units.unacked_limit", self.units.unacked_limit, remedy));
        }
        let undecided = lease.clock_limit + self.raft.propose_timeout;
        if self.ledger.grace < undecided {
            let remedy = format!("has to be at least lease.clock_limit + raft.propose_timeout = {undecided:?}");
            return Err(WrongSetting::span("ledger.grace", self.ledger.grace, remedy));
        }
        if self.ledger.every * 4 > self.ledger.ahead {
            let remedy = format!("has to be at most {:?}: slots are listed only so far ahead", self.ledger.ahead / 4);
            return Err(WrongSetting::span("ledger.every", self.ledger.every, remedy));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn config() -> Config {
        let mut config = Config::default();
        config.node.name = "n1".to_owned();
        config.node.data_dir = "/tmp".into();
        config
    }

    fn wrong(change: impl FnOnce(&mut Config)) -> String {
        let mut config = config();
        change(&mut config);
        config.check().expect_err("a wrong setting").key
    }

    #[test]
    fn a_setting_that_cannot_be_used_is_named() {
        assert_eq!(config().check(), Ok(()));
        assert_eq!(wrong(|config| config.node.name = " ".to_owned()), "node.name");
        assert_eq!(wrong(|config| config.node.listen = ([0, 0, 0, 0], 7400).into()), "node.listen");
        assert_eq!(wrong(|config| config.membership.voters = 4), "membership.voters");
        assert_eq!(wrong(|config| config.access.login_life = Duration::ZERO), "access.login_life");
        for origin in ["https://portal.example.com/", "portal.example.com", "https://*.example.com"] {
            let mut config = Config::default();
            config.access.allowed_origins = vec![origin.to_owned()];
            assert!(config.access.check_origins().is_err(), "{origin}");
        }
        assert_eq!(wrong(|config| config.backfill.share_percent = 0), "backfill.share_percent");
        assert_eq!(wrong(|config| config.backfill.share_percent = 101), "backfill.share_percent");
        assert_eq!(wrong(|config| config.backfill.ask_every = Duration::ZERO), "backfill.ask_every");
        assert_eq!(wrong(|config| config.polling.attempts_per_slot = 0), "polling.attempts_per_slot");
        assert_eq!(wrong(|config| config.sanity.meter_zone = Some("Mars/Olympus".into())), "sanity.meter_zone");
        assert_eq!(wrong(|config| config.sanity.own_flow_floor_m3h = 5_001), "sanity.own_flow_floor_m3h");
        assert_eq!(wrong(|config| config.mysql.tls_ca = Some("ca.pem".into())), "mysql.tls_ca");
        assert_eq!(wrong(|config| config.ledger.every = Duration::from_secs(86_400)), "ledger.every");
        assert_eq!(wrong(|config| config.mysql.retention = Duration::from_secs(5)), "mysql.retention");
    }
}
