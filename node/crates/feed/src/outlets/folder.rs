//! Deliveries as files, each of which gets its name when it is complete and synced:
//!
//! ```text
//!   OUTLET_TIME_FROM_CURSOR.csv   readings. FROM is a checksum of the cursor before them, CURSOR the one after them
//!   OUTLET_TIME_gap.json          what is missing, and what to fetch
//!   .OUTLET.zone                  the time zone of all its files
//! ```
//!
//! The names tell a new leader about a file whose cursor did not reach the replicated log, so that it does not write those rows again.

use std::fs::{self, File};
use std::io::{self, Write as _};
use std::path::{Path, PathBuf};

use jiff::Timestamp;
use jiff::tz::{TimeZone, TimeZoneDatabase};
use lists::reading_export::csv;
use tokio::task::spawn_blocking;

use super::delivery::Delivery;
use crate::cursor::Cursor;

pub(super) struct Folder {
    path: PathBuf,
}

impl Folder {
    pub(super) const fn new(path: PathBuf) -> Self {
        Self { path }
    }

    pub(super) async fn deliver(&self, delivery: &Delivery<'_>, zone: &TimeZone) -> Result<(), String> {
        let time = Timestamp::from_millisecond(delivery.at.cast_signed()).unwrap_or_default();
        let prefix = format!("{}_{}", delivery.outlet, time.strftime("%Y%m%dT%H%M%S%3fZ"));
        let mut files =
            Vec::from_iter(delivery.notice().map(|notice| (format!("{prefix}_gap.json"), notice.into_bytes())));
        if !delivery.readings.is_empty() {
            let zone = &self.first_zone(delivery.outlet, zone).await?;
            let mut text = Vec::new();
            let written =
                csv::write_header(&mut text, zone).and_then(|()| csv::write_rows(&mut text, zone, delivery.readings));
            written.map_err(|error| error.to_string())?;
            let start = start_tag(delivery.outlet, delivery.from);
            files.push((format!("{prefix}{start}{}.csv", unmarked(delivery.cursor)), text));
        }
        self.blocking(move |folder| files.iter().try_for_each(|(name, bytes)| write(folder, name, bytes))).await
    }

    /// The zone of the outlet's first file, which was the `plant`'s then. Another zone has other columns.
    async fn first_zone(&self, outlet: &str, plant: &TimeZone) -> Result<TimeZone, String> {
        let name = format!(".{outlet}.zone");
        let plant = plant.clone();
        let read_or_write = move |folder: &Path| {
            match base::encoding::read_file(folder.join(&name)) {
                Ok(text) => {
                    if let Ok(zone) = TimeZoneDatabase::bundled().get(text.trim()) {
                        return Ok(zone);
                    }
                }
                Err(error) if error.kind() == io::ErrorKind::NotFound => {}
                Err(error) => return Err(error),
            }
            // No draft: one that a crash had left under this constant name would be in the way.
            let mut file = File::create(folder.join(&name))?;
            writeln!(file, "{}", plant.iana_name().unwrap_or("UTC"))?;
            file.sync_all().map(|()| plant)
        };
        self.blocking(read_or_write).await
    }

    /// The cursor at the end of each file that begins at `from`.
    pub(super) async fn ends_of_files(&self, outlet: &str, from: &str) -> Result<Vec<String>, String> {
        let start = start_tag(outlet, from);
        let end = move |name: &str| Some(name.strip_suffix(".csv")?.rsplit_once(&start)?.1.to_owned());
        let list = move |folder: &Path| {
            let mut ends = Vec::new();
            for file in fs::read_dir(folder)? {
                ends.extend(end(&file?.file_name().to_string_lossy()));
            }
            Ok(ends)
        };
        self.blocking(list).await
    }

    async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Path) -> io::Result<T> + Send + 'static,
    ) -> Result<T, String> {
        let folder = self.path.clone();
        let done = spawn_blocking(move || work(&folder)).await.unwrap_or_else(|error| Err(error.into()));
        done.map_err(|error| format!("{}: {error}: let hearth's user write there on every node", self.path.display()))
    }
}

/// `cursor` without its marks, for which a file's name has no room.
fn unmarked(cursor: &str) -> String {
    Cursor::parse(cursor).map_or_else(|| cursor.to_owned(), |cursor| Cursor::unmarked(cursor.position).text())
}

fn start_tag(outlet: &str, from: &str) -> String {
    format!("_{:08x}_", crc32c::crc32c(format!("{outlet}/{}", unmarked(from)).as_bytes()))
}

fn write(folder: &Path, name: &str, bytes: &[u8]) -> io::Result<()> {
    let draft = folder.join(format!(".{name}.partial"));
    let mut file = File::create_new(&draft)?;
    let written =
        file.write_all(bytes).and_then(|()| file.sync_all()).and_then(|()| fs::rename(&draft, folder.join(name)));
    if written.is_err() {
        // Otherwise each retry on a full disk would leave one.
        let _ = fs::remove_file(&draft);
    }
    written?;
    File::open(folder)?.sync_all()
}
