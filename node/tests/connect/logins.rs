//! How outlets and alarms log in to their receivers.

use std::path::Path;
use std::process::Command;
use std::sync::{Arc, Mutex};

use axum::body::Bytes;
use axum::http::{HeaderMap, StatusCode};

use super::json;
use crate::alarms::receivers::{Broker, Certificate};
use crate::alarms::refusals::tried;
use crate::database_recovery::plant::Plant;
use crate::harness::{complaint, eventually};
use crate::server::Server;

/// The requests that a webhook has got. It refuses them all.
#[derive(Clone, Default)]
pub(super) struct Requests(Arc<Mutex<Vec<(HeaderMap, Bytes)>>>);

impl Requests {
    /// Returns its URL.
    pub(super) fn listen(&self) -> String {
        let requests = self.clone();
        let keep = move |headers: HeaderMap, body: Bytes| {
            requests.0.lock().expect("no panic").push((headers, body));
            std::future::ready(StatusCode::BAD_GATEWAY)
        };
        format!("http://127.0.0.1:{}/", super::serve(axum::Router::new().fallback(keep)))
    }

    pub(super) async fn first(&self) -> (HeaderMap, Bytes) {
        eventually("a request", async || self.0.lock().expect("no panic").first().cloned()).await
    }
}

/// Waits until the only outlet has an error with `text`; with an empty one, until it has delivered.
async fn until_outlet_says(plant: &Plant, text: &str) {
    let says = async || {
        let progress = json(&plant.run("outlet list -o json").await)["outlets"][0]["progress"].take();
        let error = progress["error"].as_str()?;
        let has_delivered = error.is_empty() && progress["delivered"].as_u64() > Some(0);
        if text.is_empty() { has_delivered } else { error.contains(text) }.then_some(())
    };
    eventually(text, says).await;
}

/// A file with a certificate and its key.
fn with_key(certificate: &Certificate) -> String {
    let parts = [&certificate.file, &certificate.key_file].map(|file| std::fs::read_to_string(file).expect("a file"));
    let both = certificate.file.with_extension("both");
    std::fs::write(&both, parts.concat()).expect("written");
    both.display().to_string()
}

/// A broker with a certificate without alternative names, made as mosquitto-tls(7) says. Its authority is `ca.crt`.
fn broker_by_the_manual(dir: &Path) -> Option<Broker> {
    let key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
    for command in [
        format!("req -new -x509 {key} -subj /CN=ca -keyout ca.key -out ca.crt"),
        format!("req -new {key} -subj /CN=localhost -keyout old.key -out old.csr"),
        "x509 -req -in old.csr -CA ca.crt -CAkey ca.key -CAcreateserial -out old.crt".to_owned(),
    ] {
        let output = Command::new("openssl").args(command.split(' ')).current_dir(dir).output().expect("openssl runs");
        assert!(output.status.success(), "{}", complaint(&output));
    }
    Broker::with_settings(dir, &format!("certfile {0}/old.crt\nkeyfile {0}/old.key\n", dir.display()))
}

#[tokio::test]
async fn outlets_and_alarms_log_in_to_a_broker_with_a_certificate_and_a_user_alone_or_say_what_is_wrong() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let [own, client, stranger] = ["broker", "client", "stranger"].map(|name| Certificate::new(dir.path(), name));
    let rules = dir.path().join("acl");
    std::fs::write(&rules, "user device-token\ntopic #\n").expect("written");
    let [authority, key, trusted, rules] = [&own.file, &own.key_file, &client.file, &rules].map(|file| file.display());
    let settings =
        format!("certfile {authority}\nkeyfile {key}\ncafile {trusted}\nrequire_certificate true\nacl_file {rules}\n");
    let Some(broker) = Broker::with_settings(dir.path(), &settings) else { return };
    let Some(server) = Server::start(&dir.path().join("database")) else { return };
    let alarms = format!(
        "[alarms]\nretry_max = '300ms'\n[alarms.mqtt]\nbroker = 'mqtts://localhost:{}'\nuser = 'device-token'\n\
         authority_file = '{authority}'\ncertificate_file = '{}'\n",
        broker.port,
        with_key(&client)
    );
    let plant = Plant::start(dir.path(), 1, &[&server], &alarms).await;
    assert_eq!(tried(&plant.nodes[0]), (String::new(), "MQTT 5".to_owned()));

    let url = format!("mqtts://device-token@localhost:{}/heat", broker.port);
    plant.run(&format!("outlet add iot {url} --start oldest")).await;
    until_outlet_says(&plant, "correct the outlet's authority file").await;
    let Some(old) = broker_by_the_manual(dir.path()) else { return };
    let of_old = format!("--url mqtts://localhost:{} --authority-file {}/ca.crt", old.port, dir.path().display());
    for (options, expected) in [
        (of_old, "again, with localhost as subjectAltName"),
        (format!("--url {url} --authority-file {authority}"), "demands a client certificate: add ?certificate="),
        (format!("--url {url}?certificate={}", with_key(&stranger)), "refuses the client certificate"),
        (format!("--url {url}?certificate={}", with_key(&client)), ""),
    ] {
        plant.run(&format!("outlet set iot {options}")).await;
        until_outlet_says(&plant, expected).await;
    }
}

#[tokio::test]
async fn a_header_or_a_password_reaches_only_the_receiver_that_it_was_given_for() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let passwords = dir.path().join("passwords");
    std::fs::write(&passwords, "hearth:s3cret\n").expect("written");
    let is_hashed = Command::new("mosquitto_passwd").arg("-U").arg(&passwords).status().is_ok();
    let Some(()) = crate::skip::require("mosquitto", is_hashed) else { return };
    let Some(broker) = Broker::with_settings(dir.path(), &format!("password_file {}\n", passwords.display())) else {
        return;
    };
    let Some(server) = Server::start(&dir.path().join("database")) else { return };
    let plant = Plant::start(dir.path(), 1, &[&server], "[alarms]\nretry_max = '300ms'\n").await;
    let file = dir.path().join("secret");

    std::fs::write(&file, "Authorization: Bearer s3cret\n").expect("written");
    let [first, second] = [Requests::default(), Requests::default()];
    plant.run(&format!("outlet add it {} --start oldest --header-file {}", first.listen(), file.display())).await;
    assert_eq!(first.first().await.0["authorization"], "Bearer s3cret");
    let shown = plant.run("outlet list -o json").await + &plant.run("audit -o json").await;
    assert!(shown.contains("authorization") && !shown.contains("s3cret"), "{shown}");
    let moved = plant.answer(&format!("outlet set it --url {}", second.listen())).await;
    assert!(complaint(&moved).contains("has no headers now"), "{moved:?}");
    assert!(!second.first().await.0.contains_key("authorization"));

    let third = Requests::default();
    std::fs::write(&file, third.listen().replace("//", "//me:s3cret@") + "\n").expect("written");
    let mut set = crate::harness::hearth();
    set.args(["outlet", "set", "it", "--url", "-", "--at", &plant.nodes[0].address()]);
    let moved = set.stdin(std::fs::File::open(&file).expect("it exists")).output().expect("hearth runs");
    assert!(moved.status.success() && !complaint(&moved).contains("in an argument"), "{moved:?}");
    assert_eq!(third.first().await.0["authorization"], "Basic bWU6czNjcmV0");

    std::fs::write(&file, "s3cret\n").expect("written");
    let url = |host: &str| format!("mqtt://hearth@{host}:{}/heat", broker.port);
    plant.run(&format!("outlet set it --url {} --secret-file {}", url("127.0.0.1"), file.display())).await;
    until_outlet_says(&plant, "").await;
    let moved = plant.answer(&format!("outlet set it --url {}", url("localhost"))).await;
    assert!(complaint(&moved).contains("has no password now"), "{moved:?}");
    until_outlet_says(&plant, "refuses the login").await;
}
