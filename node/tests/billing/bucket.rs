//! The archive in a bucket that has Object Lock and cold storage.

use std::collections::BTreeMap;
use std::sync::{Arc, Mutex};

use axum::body::Bytes;
use axum::http::{HeaderMap, Method, StatusCode, Uri};
use axum::response::{IntoResponse as _, Response};

use super::archive::{ARCHIVE, with_old_days};
use super::office::daily;
use crate::harness::eventually;

#[derive(Default)]
struct Object {
    bytes: Vec<u8>,
    version: u32,
    is_cold: bool,
    downloads: u32,
}

/// What Amazon's API reference says of the calls that hearth makes, for the bucket `heating`.
#[derive(Default)]
struct Bucket {
    objects: BTreeMap<String, Object>,
    listings: u32,
}

fn refusal(status: StatusCode, code: &str) -> Response {
    (status, format!("<Error><Code>{code}</Code></Error>")).into_response()
}

impl Bucket {
    fn answer(&mut self, method: &Method, uri: &Uri, headers: &HeaderMap, body: &Bytes) -> Response {
        let Some(key) = uri.path().strip_prefix("/heating") else {
            return refusal(StatusCode::NOT_FOUND, "NoSuchBucket");
        };
        let key = key.trim_start_matches('/').replace("%3D", "=");
        let tag = format!("\"{}\"", self.objects.get(&key).map_or(0, |object| object.version));
        let is_unchanged = headers.get("if-none-match").is_some_and(|known| *known == tag);
        let described = [("etag", tag.as_str()), ("last-modified", "Tue, 05 Jan 2027 06:00:00 GMT")];
        match (method.as_str(), self.objects.get_mut(&key)) {
            ("GET", _) if key.is_empty() => self.list(),
            ("PUT", _) if !headers.contains_key("x-amz-checksum-sha256") => {
                refusal(StatusCode::BAD_REQUEST, "InvalidRequest")
            }
            ("PUT", _) => {
                self.objects.insert(key, Object { bytes: body.to_vec(), ..Object::default() });
                described.into_response()
            }
            (_, None) => refusal(StatusCode::NOT_FOUND, "NoSuchKey"),
            ("GET", Some(object)) if object.is_cold => refusal(StatusCode::FORBIDDEN, "InvalidObjectState"),
            ("GET", _) if is_unchanged => StatusCode::NOT_MODIFIED.into_response(),
            ("GET", Some(object)) => {
                object.downloads += 1;
                (described, object.bytes.clone()).into_response()
            }
            (_, Some(_)) => {
                self.objects.remove(&key);
                StatusCode::NO_CONTENT.into_response()
            }
        }
    }

    fn list(&mut self) -> Response {
        self.listings += 1;
        let files = self.objects.iter().filter(|(key, _)| key.starts_with("readings/"));
        let contents = String::from_iter(files.map(|(key, Object { bytes, version, .. })| {
            let size = bytes.len();
            format!(
                "<Contents><Key>{key}</Key><Size>{size}</Size><ETag>{version}</ETag>\
                 <LastModified>2027-01-05T06:00:00Z</LastModified></Contents>"
            )
        }));
        format!("<ListBucketResult>{contents}</ListBucketResult>").into_response()
    }
}

#[tokio::test]
async fn days_move_past_a_file_in_cold_storage_and_a_damaged_one_is_not_downloaded_again() {
    let bucket = Arc::<Mutex<Bucket>>::default();
    let served = Arc::clone(&bucket);
    let answer = move |method: Method, uri: Uri, headers: HeaderMap, body: Bytes| {
        std::future::ready(served.lock().expect("no panic").answer(&method, &uri, &headers, &body))
    };
    let port = crate::connect::serve(axum::Router::new().fallback(answer));
    let secret = concat!(env!("CARGO_MANIFEST_DIR"), "/tests/billing/passphrase.txt");
    let settings = format!(
        "{ARCHIVE}url = 's3://heating'\nendpoint = 'http://127.0.0.1:{port}'\naccess_key_id = 'hearth'\n\
         secret_key_file = '{secret}'\nobject_lock = true\n"
    );
    let Some(office) = with_old_days(&settings).await else { return };
    office.store(&[("good", daily(1..=2, |day| 3_000 + day))]);
    office.roll_up().await;
    office.until("SELECT SUM(readings) = 2 AND MIN(is_verified) FROM archive_file").await;
    let [cold, damaged] = ["MIN", "MAX"].map(|end| office.sql(&format!("SELECT {end}(path) FROM archive_file")));
    let change = |path: &str, change: fn(&mut Object)| {
        change(bucket.lock().expect("no panic").objects.get_mut(path).expect("an object"));
    };
    let flip_a_bit: fn(&mut Object) = |object| {
        object.bytes[40] ^= 1;
        object.version += 1;
    };
    change(&cold, |object| object.is_cold = true);
    change(&damaged, flip_a_bit);
    for fault in [format!("{cold} cannot be read (it is in cold storage)"), format!("{damaged} is damaged")] {
        eventually(&fault, async || office.problem("archive-damaged").await.contains(&fault).then_some(())).await;
    }

    let export = || {
        office.admin.is_refused(
            "reading export readings.csv --from 2025-11-02T00:00Z --to 2025-11-03T00:00Z --force",
            "is damaged",
        );
    };
    export();
    // A look that had listed the file before it changed reads it once more.
    let listings = || bucket.lock().expect("no panic").listings;
    let at_fault = listings();
    eventually("further looks", async || (listings() > at_fault + 2).then_some(())).await;
    change(&damaged, |object| object.downloads = 0);
    office.store(&[("good", daily(20..=20, |day| 3_000 + day))]);
    office.until("SELECT SUM(readings) = 3 AND MIN(is_verified) FROM archive_file").await;
    export();
    change(&damaged, |object| assert_eq!(object.downloads, 0));
    let said = office.on_its_machine("archive verify").expect_err("two faults");
    assert!(said.contains("1 sound, 0 listed again, 1 missing or damaged, 1 unreadable"), "{said}");
    change(&damaged, flip_a_bit);
    let said = office.on_its_machine("archive verify --accept-loss --yes").expect_err("it is not given up");
    assert!(said.contains("make these files readable"), "{said}");
    office.admin.run("reading export readings.csv --from 2025-11-02T00:00Z --to 2025-11-03T00:00Z --force");
    change(&cold, |object| object.is_cold = false);
    office.until_gone("archive-damaged").await;

    office.admin.says("config test archive", &["works"]);
    office.admin.is_refused("config set archive.url=s3://haeting", "archive.secret_key_file: give that again");
    office.admin.run(&format!("config set archive.url=s3://haeting archive.secret_key_file={secret}"));
    office.admin.is_refused("config test archive", "there is no such bucket");
    assert!(office.on_its_machine("doctor").is_err_and(|text| text.contains("there is no such bucket")));
}
