//! The names of automatic backups, `hearth-CLUSTER-nodeN-20261225T031500Z.backup`, and which of them are deleted.
//!
//! Time is divided into periods of `backup.every`. The last backup of each period stays for `backup.keep` periods, so that a busy day
//! does not displace the days before it. Only periods with a backup count: nothing is deleted for its age alone.

use std::collections::BTreeSet;
use std::fmt;

use base::config;
use jiff::Timestamp;
use jiff::civil::DateTime;
use jiff::tz::Offset;

const TIME: &str = "%Y%m%dT%H%M%SZ.backup";

/// The name of an automatic backup. Names sort by their time.
#[derive(Debug, Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Name {
    /// Unix ms, in whole seconds.
    pub at: u64,
    pub cluster: String,
    pub node: u64,
}

impl Name {
    pub fn parse(text: &str) -> Option<Self> {
        let (cluster, rest) = text.strip_prefix("hearth-")?.rsplit_once("-node")?;
        let (node, time) = rest.split_once('-')?;
        let time = Offset::UTC.to_timestamp(DateTime::strptime(TIME, time).ok()?).ok()?;
        let at = u64::try_from(time.as_millisecond()).ok()?;
        Some(Self { at, cluster: cluster.to_owned(), node: node.parse().ok()? }).filter(|name| name.to_string() == text)
    }

    /// What the names of all backups of a node begin with.
    pub(super) fn prefix(cluster: &str, node: u64) -> String {
        format!("hearth-{cluster}-node{node}-")
    }
}

impl fmt::Display for Name {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let time = Timestamp::from_millisecond(self.at.cast_signed()).unwrap_or_default();
        write!(f, "{}{}", Self::prefix(&self.cluster, self.node), time.strftime(TIME))
    }
}

/// Returns the backups of `cluster` among `files`, the newest first. One from after `now` was written under a wrong clock, and is left
/// out: it neither counts nor is deleted.
pub(super) fn listed(files: impl IntoIterator<Item = String>, cluster: &str, now: u64) -> Vec<Name> {
    let names = files.into_iter().filter_map(|file| Name::parse(&file));
    let mut names: Vec<Name> = names.filter(|name| name.cluster == cluster && name.at <= now).collect();
    names.sort_by(|one, other| other.cmp(one));
    names
}

/// Returns those of `names`, which begin with the newest, that are no longer kept. The one before the newest stays in any period, since
/// it has the plant as it was before the last large change.
pub(super) fn surplus<'n>(names: &'n [Name], settings: &config::Backup) -> Vec<&'n Name> {
    let mut periods = BTreeSet::new();
    let mut kept = BTreeSet::new();
    let mut surplus = Vec::new();
    for (place, name) in names.iter().enumerate() {
        let period = u128::from(name.at) / settings.every.as_millis().max(1);
        periods.insert(period);
        let is_last_of_period = kept.insert((period, name.node));
        if periods.len() > settings.keep || !(is_last_of_period || place == 1) {
            surplus.push(name);
        }
    }
    surplus
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    const HOUR: u64 = 3_600_000;

    fn name(hour: u64, node: u64) -> Name {
        Name { at: hour * HOUR, cluster: "c-1".to_owned(), node }
    }

    /// The hours of the backups that are left with `keep = 3`, after one was written at each of `hours`.
    fn left_after(hours: &[u64]) -> Vec<u64> {
        let settings = config::Backup { keep: 3, ..config::Backup::default() };
        let mut files = BTreeSet::new();
        for hour in hours {
            files.insert(name(*hour, 1));
            let names = listed(files.iter().map(Name::to_string), "c-1", hour * HOUR);
            files.retain(|file| !surplus(&names, &settings).contains(&file));
        }
        files.iter().map(|name| name.at / HOUR).collect()
    }

    #[test]
    fn the_backups_of_a_busy_day_do_not_displace_the_days_before_it() {
        assert_eq!(left_after(&[1, 25, 49, 73]), [25, 49, 73]);
        assert_eq!(left_after(&[1, 25, 49, 50, 51, 52, 53]), [1, 25, 52, 53]);
        assert_eq!(left_after(&[1, 25, 49, 50, 51, 75]), [25, 51, 75]);
    }

    #[test]
    fn a_wrong_clock_displaces_one_backup_and_a_long_pause_no_more() {
        assert_eq!(left_after(&[100, 124, 148, 90_000, 172]), [124, 148, 172, 90_000]);
        assert_eq!(left_after(&[100, 124, 148, 1]), [1, 100, 124, 148]);
    }

    #[test]
    fn a_restored_node_leaves_the_days_backup_of_its_predecessor_and_all_foreign_files() {
        let own = [name(5, 9), name(4, 9), name(3, 9), name(2, 1)];
        let other = Name { cluster: "c-2".to_owned(), ..name(1, 1) }.to_string();
        let foreign = [other, "hearth-c-1-node1-before-upgrade.backup".to_owned(), format!("{}.copy", name(1, 1))];
        let names = listed(own.iter().map(Name::to_string).chain(foreign), "c-1", u64::MAX);
        assert_eq!(names, own);
        assert_eq!(surplus(&names, &config::Backup::default()), [&name(3, 9)]);
    }

    proptest! {
        #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]
        #[test]
        fn the_last_backup_of_each_kept_day_stays_and_at_most_one_more(hours in prop::collection::btree_set(0..200_u64, 1..40)) {
            let hours = Vec::from_iter(hours);
            let left = left_after(&hours);
            let last_of_days = hours.chunk_by(|one, next| one / 24 == next / 24).filter_map(<[u64]>::last);
            prop_assert!(left.len() <= 4 && last_of_days.rev().take(3).all(|hour| left.contains(hour)), "{left:?}");
        }
    }
}
