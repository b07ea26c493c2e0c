//! Receivers that refuse: mail servers and brokers.

use super::*;

/// The error and the answer of the only channel.
pub fn tried(node: &Node) -> (String, String) {
    let output = run(&["alarm", "test", "--at", &node.address(), "-o", "json"]);
    let test: Value = serde_json::from_slice(&output.stdout).expect("JSON");
    let [error, answer] = ["error", "answer"].map(|key| test["channels"][0][key].as_str().expect("text").to_owned());
    assert_eq!(output.status.success(), error.is_empty(), "{test:#}");
    (error, answer)
}

pub fn silence_a_line(dir: &Path, node: &Node) {
    import("line", dir, &format!("name,endpoint\nL1,tcp://127.0.0.1:{}\n", free_port()), &node.address());
    import("meter", dir, "name,line,dialect,address,interval_s\nM1,L1,mbus,1,1\n", &node.address());
}

pub async fn problem(node: &Node, code: &str) -> String {
    let found = || async { node.status(false).await?.problems.into_iter().find(|problem| problem.code == code) };
    eventually(code, found).await.what
}

#[tokio::test(flavor = "multi_thread")]
async fn a_mail_reaches_every_recipient_once_who_exists_and_the_other_is_named() {
    let (dir, mail) = (tempfile::tempdir().expect("a scratch directory"), MailServer::start(&Speech::Plain));
    let settings = format!(
        "{FAST}[alarms.email]\nserver = \"127.0.0.1:{}\"\nencryption = \"none\"\nfrom = \"hearth@example.com\"\n\
         to = [\"gone@example.com\", \"grey@example.com\", \"duty@example.com\"]\n",
        mail.port
    );
    let nodes = cluster(dir.path(), 1, &settings).await;
    let (error, _) = tried(&nodes[0]);
    assert!(
        error.contains("gone@example.com (550 5.1.1 user unknown)") && error.contains("the others have got"),
        "{error}"
    );
    assert_eq!(mail.messages().len(), 1);
    silence_a_line(dir.path(), &nodes[0]);
    let what = problem(&nodes[0], "alarm-recipients-refused").await;
    assert!(what.contains("gone@example.com") && !what.contains("grey@"), "{what}");
    // The id is CLUSTER-FIRST-LAST. The alarm may become critical meanwhile, which is another event.
    let has_first_event =
        |message: &str| message.split_once("Message-ID: <").and_then(|(_, id)| id.split('-').nth(1)) == Some("1");
    for name in ["grey", "duty"] {
        let is_his = |message: &&String| message.contains(&format!("RCPT TO:<{name}@")) && has_first_event(message);
        assert_eq!(mail.messages().iter().filter(is_his).count(), 1, "{name}: {:#?}", mail.messages());
    }
}

/// Anybody may use `open`, the client `known` may use `by-id`, and below `events` only the events are allowed.
fn strict_broker(dir: &Path) -> Option<Broker> {
    let rules = dir.join("acl");
    std::fs::write(&rules, "topic open/#\ntopic events/event\npattern by-id/%c/#\n").expect("written");
    Broker::with_settings(dir, &format!("acl_file {}\nallow_zero_length_clientid false\n", rules.display()))
}

async fn node_of_broker(dir: &Path, port: u16, topic: &str, more: &str) -> Node {
    let dir = dir.join(format!("{port}-{topic}"));
    std::fs::create_dir_all(&dir).expect("made");
    let settings = format!("{FAST}[alarms.mqtt]\nbroker = \"mqtt://127.0.0.1:{port}\"\ntopic = \"{topic}\"\n{more}");
    cluster(&dir, 1, &settings).await.remove(0)
}

#[tokio::test(flavor = "multi_thread")]
async fn a_message_that_the_broker_denies_is_not_delivered() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(broker) = strict_broker(dir.path()) else { return };
    let (error, _) = tried(&node_of_broker(dir.path(), broker.port, "closed", "").await);
    assert!(error.contains("denies closed/event"), "{error}");
    let known = node_of_broker(dir.path(), broker.port, "by-id/known", "client_id = \"known\"\n").await;
    assert_eq!(tried(&known), (String::new(), "MQTT 5".to_owned()));
    let partly = node_of_broker(dir.path(), broker.port, "events", "").await;
    silence_a_line(dir.path(), &partly);
    assert!(problem(&partly, "alarm-recipients-refused").await.contains("events/alarm/+"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_broker_without_version_5_gets_alarms_and_the_test_reads_its_message_back() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(broker) = strict_broker(dir.path()) else { return };
    let port = broker.without_version_5();
    let (error, answer) = tried(&node_of_broker(dir.path(), port, "closed", "").await);
    assert!(error.is_empty() && answer.contains("NOT read back"), "{error}{answer}");
    let node = node_of_broker(dir.path(), port, "open", "").await;
    assert_eq!(tried(&node), (String::new(), "MQTT 3.1.1, read back".to_owned()));
    silence_a_line(dir.path(), &node);
    assert_eq!(broker.retained("open/alarm/+").await["state"], "open");
}
