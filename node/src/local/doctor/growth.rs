//! How fast the database grows, and whether the archive can be used.

use archive::{Store, StoreError};
use base::config::{self, Config};
use base::disk::{CRITICAL_DAYS, WARNING_DAYS, days_until_full};
use base::identity::Identity;
use bytesize::ByteSize;
use message_codes::counted;
use reading_store::{ArchiveComparison, Growth, SessionPurpose};
use status::{DATABASE_REMEDY, UNKNOWN_REMEDY};

use super::Finding;

const DAY_S: u64 = 86_400;

pub(super) fn judge(growth: Growth, settings: &config::Mysql) -> Finding {
    let size = |bytes: u64| ByteSize::b(bytes).display().si().to_string();
    let bytes = size(growth.bytes);
    let Some((daily, rows)) = growth.daily else {
        return Finding::ok("growth", format!("the database has {bytes}, and no whole day of readings yet"));
    };
    let outlook = match settings.readings_stay().as_secs() / DAY_S {
        0 => format!("{} a year, and are kept for ever", size(daily * 365)),
        days => format!("{} in the {days} days that they stay in it", size(daily * days)),
    };
    let each = daily / rows.max(1);
    let text = format!("the database has {bytes}; readings add {} a day ({each} bytes each): {outlook}", size(daily));
    let threatening = growth.threatening_daily_bytes(settings);
    match growth.free_bytes.map(|free| days_until_full(free, threatening)) {
        None if threatening > 0 => {
            Finding::warning("growth", format!("{text}; its free space is not known"), UNKNOWN_REMEDY)
        }
        None | Some(None) => Finding::ok("growth", text),
        Some(Some(days)) => {
            let text = format!("{text}; its disk is full in {}", counted(days, "day"));
            match days {
                ..=CRITICAL_DAYS => Finding::problem("growth", text, DATABASE_REMEDY),
                _ if days <= WARNING_DAYS => Finding::warning("growth", text, DATABASE_REMEDY),
                _ => Finding::ok("growth", text),
            }
        }
    }
}

pub(super) async fn examine_archive(config: &Config) -> Option<Finding> {
    let url = config.archive.url.as_ref()?;
    let remedy = "check [archive] in the settings: see docs/operate/archive.md";
    let mut settings = config.mysql.clone();
    settings.cluster = Identity::load(&config.node.data_dir).map(|own| own.cluster()).unwrap_or_default();
    let (tried, compared) = (try_archive(&settings).await, compare(&settings).await);
    Some(match (tried, compared.as_ref().and_then(|compared| compared.faults.first())) {
        (_, Some(fault)) => {
            let remedy = "mount the archive, or restore its files; `hearth archive verify` names all";
            Finding::problem("archive", format!("{url}: {fault}"), remedy)
        }
        (Ok(()), None) if compared.as_ref().is_some_and(|compared| !compared.unlisted.is_empty()) => Finding::problem(
            "archive",
            format!("{url} has files that the database does not list"),
            "run `hearth archive verify`",
        ),
        (Ok(()), None) => Finding::ok("archive", format!("{url} can be written, read and listed")),
        (Err(StoreError::Unmarked { .. }), None) => Finding::warning(
            "archive",
            format!("{url} has no mark of this cluster, so nothing is written to it"),
            "see that it is mounted; the leader marks a new archive when it starts",
        ),
        (Err(error), None) => Finding::problem("archive", error.to_string().trim_start_matches("archive "), remedy),
    })
}

/// `None` where the database cannot tell, which other findings say.
async fn compare(settings: &config::Mysql) -> Option<ArchiveComparison> {
    let mut session = reading_store::connect(settings, SessionPurpose::Read).await.ok()?;
    reading_store::compare_archive(&mut session, &mut reading_store::KnownFaults::default(), |_| false).await.ok()
}

async fn try_archive(settings: &config::Mysql) -> Result<(), StoreError> {
    let (store, path) =
        (Store::open(&settings.archive, &settings.cluster.id)?, format!("doctor-{}", std::process::id()));
    store.put(&path, "hearth".into()).await?;
    let tried = store.get(&path).await.and(store.names("backups").await);
    store.delete(&path).await.and(tried.map(drop))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn growth_is_told_for_as_long_as_readings_stay() {
        let daily = Some((3_000_000_000, 9_600_000));
        let growth = Growth { bytes: 90_000_000_000, daily, days_held: 30, free_bytes: Some(600_000_000_000) };
        let mut settings = config::Mysql::default();
        let expected = "the database has 90.0 GB; readings add 3.0 GB a day (312 bytes each): 1.1 TB a year, and are kept for ever; \
                        its disk is full in 200 days";
        assert_eq!(judge(growth, &settings).text, expected);
        assert!(judge(Growth { free_bytes: Some(90_000_000_000), ..growth }, &settings).remedy.contains("archive.url"));
        assert!(judge(Growth { free_bytes: None, ..growth }, &settings).remedy.contains("mysql.disk_size"));
        settings.archive.url = Some("/archive".to_owned());
        assert!(judge(growth, &settings).text.ends_with("270.0 GB in the 90 days that they stay in it"));
    }
}
