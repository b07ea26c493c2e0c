//! Settings of the archive.

use std::path::{Path, PathBuf};
use std::time::Duration;

use serde::{Deserialize, Serialize};

use super::check::WrongSetting;
use super::storage::{Mysql, Password};
use super::{days, without_passwords};

/// The replay window, and the days in which late readings are usual.
const AFTER_MIN: Duration = days(7);

settings! {
    /// Where closed days of readings move, as Parquet files (docs/operate/archive.md).
    pub struct Archive {
        /// A folder that all nodes share, or `s3://BUCKET/PREFIX`. Without it, readings stay in the database.
        url: Option<String> = None,
        /// How long readings stay in the database, in whole days; at least 7.
        after: Duration as "crate::durations" = days(90),
        /// The address of the S3 service; absent: Amazon's.
        endpoint: Option<String> = None,
        /// Address the bucket as `BUCKET.HOST`, as Aliyun OSS, Huawei OBS and Tencent COS require; otherwise as `HOST/BUCKET`.
        virtual_hosted: bool = false,
        /// The region of the bucket.
        region: String = "us-east-1".to_owned(),
        /// The access key for the bucket.
        access_key_id: Option<String> = None,
        /// A file with its secret.
        secret_key_file: Option<PathBuf> = None,
        /// A PEM file with the certificate authorities that may have signed the service's certificate; absent: the public ones.
        authority_file: Option<PathBuf> = None,
        /// Send a SHA-256 checksum with each upload, as a bucket with Object Lock requires.
        object_lock: bool = false,
        /// How often each file is downloaded to compare its checksum; 0s: never. Names and sizes are always compared.
        verify_every: Duration as "crate::durations" = days(30),
        /// Also keep the automatic backups there.
        backups: bool = false,
    }
    unlisted {
        /// How often the leader looks for a day to archive.
        every: Duration as "crate::durations" = Duration::from_secs(600),
        /// The most readings in one file. Whoever needs one of them downloads the file.
        file_readings: usize = 100_000,
    }
    fixed {
        /// From `secret_key_file`.
        secret_key: Password = Password::default(),
    }
}

/// What `archive.url` names.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum ArchivePlace<'a> {
    Folder(&'a Path),
    Bucket { name: &'a str, prefix: &'a str },
}

impl Archive {
    /// `None`: nothing is archived.
    pub fn place(&self) -> Option<ArchivePlace<'_>> {
        let url = self.url.as_deref()?;
        let Some(bucket) = url.strip_prefix("s3://") else { return Some(ArchivePlace::Folder(Path::new(url))) };
        let (name, prefix) = bucket.split_once('/').unwrap_or((bucket, ""));
        Some(ArchivePlace::Bucket { name, prefix: prefix.trim_matches('/') })
    }

    pub(super) fn check(&self, mysql: &Mysql) -> Result<(), WrongSetting> {
        let url = format!("\"{}\"", without_passwords(self.url.as_deref().unwrap_or_default()));
        let is_name =
            |name: &str| !name.is_empty() && name.chars().all(|c| c.is_ascii_alphanumeric() || "-._".contains(c));
        match self.place() {
            None if self.backups => return Err(WrongSetting::new("archive.backups", true, "needs archive.url")),
            None => return Ok(()),
            Some(ArchivePlace::Folder(path)) if path.is_absolute() => {}
            Some(ArchivePlace::Bucket { name, .. }) if is_name(name) => self.check_service(&url)?,
            Some(_) => {
                return Err(WrongSetting::new("archive.url", url, "has to be an absolute path, or s3://BUCKET/PREFIX"));
            }
        }
        if self.after < AFTER_MIN || !self.after.as_secs().is_multiple_of(days(1).as_secs()) {
            return Err(WrongSetting::span("archive.after", self.after, "has to be whole days, and at least 7"));
        }
        let deleting = [("mysql.retention", mysql.retention), ("mysql.raw_retention", mysql.raw_retention)];
        match deleting.into_iter().find(|(_, kept)| !kept.is_zero() && *kept <= self.after) {
            Some((key, kept)) => {
                Err(WrongSetting::span(key, kept, "deletes before archive.after has passed: make it longer, or 0s"))
            }
            None => super::check::at_least_one("archive.file_readings", self.file_readings),
        }
    }

    fn check_service(&self, url: &str) -> Result<(), WrongSetting> {
        if self.access_key_id.is_none() || self.secret_key_file.is_none() {
            return Err(WrongSetting::new(
                "archive.url",
                url,
                "needs archive.access_key_id and archive.secret_key_file",
            ));
        }
        let is_address =
            |text: &&String| url::Url::parse(text).is_ok_and(|url| ["http", "https"].contains(&url.scheme()));
        match self.endpoint.iter().find(|endpoint| !is_address(endpoint)) {
            Some(wrong) => {
                Err(WrongSetting::new("archive.endpoint", wrong, "has to be such as https://s3.example.com"))
            }
            None => Ok(()),
        }
    }

    pub(super) fn read_secret(&mut self) -> Result<(), WrongSetting> {
        if let Some(path) = &self.secret_key_file {
            self.secret_key = Password::read("archive.secret_key_file", path)?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn settings_that_cannot_work_or_would_lose_readings_are_refused() {
        let refused = |settings: &str| {
            let mysql = Mysql { raw_retention: days(100), ..Mysql::default() };
            toml::from_str::<Archive>(settings).expect("TOML").check(&mysql).err().map(|wrong| wrong.to_string())
        };
        let keys = "access_key_id = 'a'\nsecret_key_file = '/s'";
        assert_eq!(
            [refused(""), refused("url = '/a'"), refused(&format!("url = 's3://b/p/'\n{keys}"))],
            [None, None, None]
        );
        for (settings, remedy) in [
            ("backups = true", "needs archive.url"),
            ("url = 'archive'", "absolute path"),
            ("url = 'https://s3.example.com/b'", "s3://BUCKET"),
            ("url = 's3://b'", "archive.access_key_id"),
            (&format!("url = 's3://b'\nendpoint = 's3.example.com:9000'\n{keys}"), "such as https://"),
            ("url = '/a'\nafter = '1day'", "at least 7"),
            ("url = '/a'\nafter = '100days'", "mysql.raw_retention"),
        ] {
            assert!(refused(settings).is_some_and(|text| text.contains(remedy)), "{settings}: {:?}", refused(settings));
        }
    }
}
