//! How fast the database grows, and whether the archive can be used.

use archive::{Store, StoreError};
use base::config::{self, Config};
use bytesize::ByteSize;
use mysql::Growth;

use super::Finding;

const DAY_S: u64 = 86_400;

pub(super) fn judge(Growth { bytes, daily }: Growth, settings: &config::Mysql) -> Finding {
    let size = |bytes: u64| ByteSize::b(bytes).display().si().to_string();
    let Some((daily, rows)) = daily else {
        return Finding::ok("growth", format!("the database has {}, and no whole day of readings yet", size(bytes)));
    };
    let outlook = match settings.readings_stay().as_secs() / DAY_S {
        0 => format!("{} a year, and are kept for ever", size(daily * 365)),
        days => format!("{} in the {days} days that they stay in it", size(daily * days)),
    };
    let (bytes, each, daily) = (size(bytes), daily / rows.max(1), size(daily));
    Finding::ok(
        "growth",
        format!("the database has {bytes}; readings add {daily} a day ({each} bytes each): {outlook}"),
    )
}

pub(super) async fn examine_archive(config: &Config) -> Option<Finding> {
    let url = config.archive.url.as_ref()?;
    Some(match try_archive(&config.archive).await {
        Ok(()) => Finding::ok("archive", format!("{url} can be written, read and listed")),
        Err(error) => {
            let remedy = "check [archive] in the settings: see docs/operate/archive.md";
            Finding::problem("archive", error.to_string().trim_start_matches("archive "), remedy)
        }
    })
}

async fn try_archive(settings: &config::Archive) -> Result<(), StoreError> {
    let (store, path) = (Store::open(settings)?, format!("doctor-{}", std::process::id()));
    store.put(&path, "hearth".into()).await?;
    let tried = store.get(&path).await.and(store.names("backups").await);
    store.delete(&path).await.and(tried.map(drop))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn growth_is_told_for_as_long_as_readings_stay() {
        let growth = Growth { bytes: 90_000_000_000, daily: Some((3_000_000_000, 9_600_000)) };
        let mut settings = config::Mysql::default();
        let expected = "the database has 90.0 GB; readings add 3.0 GB a day (312 bytes each): 3.3 TB in the 1096 days that they stay in it";
        assert_eq!(judge(growth, &settings).text, expected);
        settings.archive.url = Some("/archive".to_owned());
        assert!(judge(growth, &settings).text.contains("270.0 GB in the 90 days"));
    }
}
