//! Alarms of real clusters, told to real receivers.

mod chat;
pub mod receivers;
pub mod refusals;
pub mod rules;

use std::collections::BTreeSet;
use std::fs::Permissions;
use std::os::unix::fs::PermissionsExt as _;
use std::path::Path;
use std::sync::Arc;
use std::time::Duration;

use api_messages::admin::access_client::AccessClient;
use api_messages::admin::alarms_client::AlarmsClient;
use api_messages::admin::{AcknowledgeAlarmsRequest, CreateTokenRequest, ListAlarmsRequest, SetUserRequest};
use serde_json::Value;
use tonic::Code;

use crate::field;
use crate::harness::{Node, cluster, complaint, eventually, free_port, run};
use receivers::{Broker, Certificate, Gateway, MailServer, Speech, Webhook};

/// Alarms within seconds, where people wait for minutes.
const FAST: &str = "[alarms]\nopen_after = \"2s\"\nend_after = \"1s\"\nevery = \"200ms\"\nretry_max = \"500ms\"\n\
                    mail_every = \"500ms\"\nfailing_after = \"1s\"\n";

fn json(args: &[&str]) -> Value {
    let output = run(&[args, &["-o", "json"]].concat());
    assert!(output.status.success(), "{args:?}: {}", complaint(&output));
    serde_json::from_slice(&output.stdout).expect("JSON")
}

fn import(kind: &str, dir: &Path, text: &str, at: &str) {
    let file = dir.join(format!("{kind}.csv"));
    std::fs::write(&file, text).expect("written");
    let imported = run(&[kind, "import", file.to_str().expect("text"), "--at", at]);
    assert!(imported.status.success(), "{}", complaint(&imported));
}

/// The open alarm with this code, if there is one.
fn open_alarm(at: &str, code: &str, selector: &str) -> Option<Value> {
    let output = run(&["alarm", "list", "--code", code, "--for", selector, "--at", at, "-o", "json"]);
    let list: Value = serde_json::from_slice(&output.stdout).ok()?;
    list["alarms"].as_array()?.first().cloned()
}

/// A token of a new user with this role.
async fn token(node: &Node, name: &str, role: &str, area: Option<&str>) -> String {
    let mut access = AccessClient::new(node.channel());
    let area = area.map(str::to_owned);
    let user = SetUserRequest { name: name.to_owned(), role: role.to_owned(), area, password: None };
    // The cluster may just be electing its next leader.
    let set = || {
        let (mut access, user) = (access.clone(), user.clone());
        async move { access.set_user(user).await.ok() }
    };
    eventually("a user is set", set).await;
    let request = CreateTokenRequest { user: name.to_owned(), name: "test".to_owned(), valid_ms: 0 };
    access.create_token(request).await.expect("a token").into_inner().token
}

#[tokio::test(flavor = "multi_thread")]
async fn a_silent_line_is_told_with_its_end_though_the_receiver_was_away_and_the_leader_died() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let port = free_port();
    let settings = format!("{FAST}[alarms.webhook]\nurl = \"http://127.0.0.1:{port}/alarms\"\n");
    let mut nodes = cluster(dir.path(), 3, &settings).await;
    let (at, gateway) = (nodes[0].address(), Gateway::before(field::serve([1, 2, 3])));
    import("line", dir.path(), &format!("name,endpoint,baud,repeats\nL1,tcp://{},38400,0\n", gateway.address()), &at);
    import(
        "meter",
        dir.path(),
        "name,line,dialect,address,interval_s\nM1,L1,mbus,1,1\nM2,L1,mbus,2,1\nM3,L1,mbus,3,1\n",
        &at,
    );
    eventually("the meters are read", || async {
        let status = nodes[0].status(false).await?;
        (status.reading?.counts?.read == 3).then_some(())
    })
    .await;

    gateway.cut();
    let alarm = eventually("the line is an alarm", || async { open_alarm(&at, "line-silent", "line=L1") }).await;
    let number = alarm["number"].as_u64().expect("a number");

    // Nobody has heard of it yet. The next leader knows that.
    let leader = nodes[0].ready().await.leader;
    let leader = usize::try_from(leader).expect("few nodes") - 1;
    nodes[leader].kill();
    let others: Vec<&Node> = nodes.iter().enumerate().filter(|(n, _)| *n != leader).map(|(_, node)| node).collect();
    let webhook = Webhook::listen(port);
    let told =
        |kind: &'static str| webhook.events().into_iter().find(|e| e["alarm"]["number"] == number && e["kind"] == kind);
    let opened = eventually("it is told", || async { told("opened") }).await;
    assert_eq!(opened["alarm"]["code"], "line-silent");
    assert!(opened["text"].as_str().is_some_and(|text| text.contains("line L1")), "{opened:#}");

    let (viewer, operator) =
        (token(others[0], "vi", "viewer", None).await, token(others[0], "op", "operator", None).await);
    let acknowledge = async |token: &str| {
        let request = AcknowledgeAlarmsRequest { numbers: vec![number], note: "Li\ndrives\x1bthere\n".to_owned() };
        AlarmsClient::new(others[1].console_with(token)).acknowledge(request).await
    };
    assert_eq!(acknowledge(&viewer).await.expect_err("a viewer changes nothing").code(), Code::PermissionDenied);
    let reply = acknowledge(&operator).await.expect("an operator may").into_inner();
    assert_eq!((reply.alarms[0].acknowledged_by.as_str(), reply.alarms[0].state.as_str()), ("op", "open"));
    let heard = eventually("the others hear who looks after it", || async { told("acknowledged") }).await;
    assert_eq!(heard["alarm"]["note"], "Li drives there");

    gateway.mend();
    let ended = eventually("its end is told", || async { told("ended") }).await;
    assert_eq!((&ended["alarm"]["part_of"], &ended["alarm"]["acknowledged_by"]), (&"".into(), &"op".into()));
    // Repetitions have the same id: whoever drops them was told each thing once.
    for kind in ["opened", "acknowledged", "ended"] {
        let events = webhook.events();
        let events = events.iter().filter(|event| event["alarm"]["code"] == "line-silent" && event["kind"] == kind);
        let ids: BTreeSet<_> = events.map(|event| event["id"].to_string()).collect();
        assert_eq!(ids.len(), 1, "{kind}: {ids:?}");
    }
    let acts = json(&["audit", "--contains", "acknowledge alarm", "--at", &others[0].address()]);
    assert_eq!((&acts["acts"][0]["user"], &acts["acts"][0]["done"]), (&"op".into(), &true.into()), "{acts:#}");
}

#[tokio::test(flavor = "multi_thread")]
async fn mail_and_mqtt_tell_alarms_and_a_silence_keeps_one_back_until_it_ends() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (mail, webhook) = (MailServer::start(&Speech::Plain), Webhook::listen(free_port()));
    let Some(broker) = Broker::start(dir.path(), None) else { return };
    let settings = format!(
        "{FAST}[alarms.email]\nserver = \"127.0.0.1:{}\"\nencryption = \"none\"\nfrom = \"hearth@example.com\"\n\
         to = [\"duty@example.com\"]\n[alarms.mqtt]\nbroker = \"mqtt://127.0.0.1:{}\"\ntopic = \"plant\"\n\
         [alarms.webhook]\nurl = \"http://127.0.0.1:{}/\"\n",
        mail.port, broker.port, webhook.port
    );
    let nodes = cluster(dir.path(), 1, &settings).await;
    let at = nodes[0].address();
    let test = json(&["alarm", "test", "--at", &at]);
    let errors: Vec<_> =
        test["channels"].as_array().expect("a list").iter().map(|test| test["error"].clone()).collect();
    assert_eq!(errors, ["", "", ""]);

    let closed = free_port();
    let lines = format!("name,endpoint,station\nL1,tcp://127.0.0.1:{closed},S1\nL2,tcp://127.0.0.2:{closed},S2\n");
    let silence = ["alarm", "silence", "--for", "station=S2", "--time", "1h", "--reason", "new pipes", "--at", &at];
    import("line", dir.path(), &lines, &at);
    for (scope, remedy) in [(&[][..], "--all"), (&["--all"], "needs a reason")] {
        let refused = run(&[&["alarm", "silence", "--time", "1h", "--at", &at], scope].concat());
        assert!(!refused.status.success() && complaint(&refused).contains(remedy), "{}", complaint(&refused));
    }
    let silence = json(&silence);
    assert_eq!((&silence["selector"], &silence["reason"]), (&"station=S2".into(), &"new pipes".into()));
    import("meter", dir.path(), "name,line,dialect,address,interval_s\nM1,L1,mbus,1,1\nM2,L2,mbus,1,1\n", &at);
    let silenced = eventually("both are alarms", || async {
        open_alarm(&at, "line-silent", "station=S1").and(open_alarm(&at, "line-silent", "station=S2"))
    })
    .await;
    assert!(silenced["silenced_until"].as_u64() > Some(0), "{silenced:#}");
    let text =
        eventually("a mail comes", || async { mail.messages().into_iter().find(|m| m.contains("line L1")) }).await;
    assert!(text.contains("duty@example.com") && text.contains("what to do"), "{text}");

    for (sort, offset, station) in [("place", 0, "S1"), ("place", 1, "S2"), ("-place", 0, "S2")] {
        let (code, sort) = ("line-silent".to_owned(), sort.to_owned());
        let request =
            ListAlarmsRequest { code, sort, offset, limit: 1, state: "open".to_owned(), ..Default::default() };
        let page = AlarmsClient::new(nodes[0].channel()).list(request).await.expect("a page").into_inner();
        assert_eq!((page.alarms[0].place["station"].as_str(), page.next_before > 0), (station, offset == 0));
    }

    let (area, all) = (token(&nodes[0], "s1", "operator", Some("station=S1")).await, silenced["number"].as_u64());
    let request = AcknowledgeAlarmsRequest { numbers: vec![all.expect("a number")], note: String::new() };
    let refused = AlarmsClient::new(nodes[0].console_with(&area)).acknowledge(request).await;
    assert_eq!(refused.expect_err("it is not in the area").code(), Code::NotFound);

    let events = |line: &str| {
        let all = webhook.events().into_iter();
        all.filter(|event| event["alarm"]["parameters"]["line"] == line).collect::<Vec<_>>()
    };
    eventually("L1 is told", || async { events("L1").pop() }).await;
    let before = std::time::SystemTime::now().duration_since(std::time::UNIX_EPOCH).expect("after 1970");
    let ended = run(&["alarm", "unsilence", &silence["number"].to_string(), "--at", &at]);
    assert!(ended.status.success(), "{}", complaint(&ended));
    let told = eventually("L2 is told after its silence", || async { events("L2").pop() }).await;
    // The cluster's time may be a little behind.
    let told_at = Duration::from_millis(told["at"].as_u64().expect("a time"));
    assert!(told_at + Duration::from_millis(500) > before, "{told:#}");
    let retained = format!("plant/alarm/{}", told["alarm"]["number"]);
    let message = broker.retained(&retained).await;
    assert_eq!(message["parameters"]["line"], "L2", "{message:#}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_receiver_that_refuses_is_a_problem_of_the_status_and_holds_up_no_other() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let (mail, closed) = (MailServer::start(&Speech::Plain), free_port());
    let settings = format!(
        "{FAST}[alarms.email]\nserver = \"127.0.0.1:{}\"\nencryption = \"none\"\nfrom = \"hearth@example.com\"\n\
         to = [\"duty@example.com\"]\n[alarms.webhook]\nurl = \"http://127.0.0.1:{closed}/s3cret\"\n",
        mail.port
    );
    let nodes = cluster(dir.path(), 1, &settings).await;
    let at = nodes[0].address();
    let test = run(&["alarm", "test", "--at", &at]);
    let text = String::from_utf8_lossy(&test.stdout).into_owned();
    assert!(test.status.code() == Some(1) && text.contains("accepted") && text.contains("FAILED"), "{text}");
    import("line", dir.path(), &format!("name,endpoint\nL1,tcp://127.0.0.1:{closed}\n"), &at);
    import("meter", dir.path(), "name,line,dialect,address,interval_s\nM1,L1,mbus,1,1\n", &at);
    eventually("the mail comes all the same", || async { mail.messages().into_iter().find(|m| m.contains("line L1")) })
        .await;
    let problem = eventually("the status says it", || async {
        let status = nodes[0].status(false).await?;
        status.problems.into_iter().find(|problem| problem.code == "alarms-not-sent")
    })
    .await;
    assert!(problem.what.contains(&format!("http://127.0.0.1:{closed}")), "{}", problem.what);
    eventually("and it is an alarm, told by the others", || async {
        mail.messages().into_iter().find(|message| message.contains("alarms do not reach"))
    })
    .await;
    let log = std::fs::read_to_string(nodes[0].log()).expect("a log");
    assert!(!problem.what.contains("s3cret") && !log.contains("s3cret"));
}

#[tokio::test(flavor = "multi_thread")]
async fn alarms_go_encrypted_and_only_to_receivers_whose_authority_is_named() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let [known, other] = ["known", "other"].map(|name| Arc::new(Certificate::new(dir.path(), name)));
    let password = dir.path().join("password");
    std::fs::write(&password, "s3cret\n").expect("written");
    std::fs::set_permissions(&password, Permissions::from_mode(0o600)).expect("its owner's only");
    for (encryption, speech) in [("tls", Speech::Tls as fn(_) -> _), ("starttls", Speech::Starttls)] {
        for (certificate, is_known) in [(&known, true), (&other, false)] {
            let case = dir.path().join(format!("{encryption}-{is_known}"));
            std::fs::create_dir(&case).expect("made");
            let mail = MailServer::start(&speech(Arc::clone(certificate)));
            let Some(broker) = Broker::start(&case, Some(certificate)) else { return };
            let authority = known.file.display();
            let settings = format!(
                "{FAST}[alarms.email]\nserver = \"localhost:{}\"\nencryption = \"{encryption}\"\nauthority_file = \"{authority}\"\n\
                 user = \"duty\"\npassword_file = \"{}\"\nfrom = \"hearth@example.com\"\nto = [\"duty@example.com\"]\n\
                 [alarms.mqtt]\nbroker = \"mqtts://localhost:{}\"\nauthority_file = \"{authority}\"\n",
                mail.port,
                password.display(),
                broker.port
            );
            let nodes = cluster(&case, 1, &settings).await;
            let test = run(&["alarm", "test", "--at", &nodes[0].address(), "-o", "json"]);
            let test: Value = serde_json::from_slice(&test.stdout).expect("JSON");
            let errors = test["channels"].as_array().expect("a list").iter().map(|test| test["error"].as_str());
            let errors: Vec<_> = errors.map(|error| error.expect("text").to_owned()).collect();
            if is_known {
                assert_eq!(errors, ["", ""], "{encryption}");
                assert_eq!(mail.messages().len(), 1);
            } else {
                let says = |error: &String| error.contains("certificate") && error.contains("authority_file");
                assert!(errors.iter().all(says), "{encryption}: {errors:?}");
                assert!(mail.messages().is_empty());
            }
        }
    }
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_without_a_leader_sends_the_alarm_itself_and_its_end() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let webhook = Webhook::listen(free_port());
    let settings = format!("{FAST}[alarms.webhook]\nurl = \"http://127.0.0.1:{}/alarms\"\n", webhook.port);
    let mut nodes = cluster(dir.path(), 3, &settings).await;
    nodes[1].kill();
    nodes[2].kill();
    let told = async |kind: &str| {
        webhook.events().into_iter().find(|event| event["alarm"]["code"] == "no-leader" && event["kind"] == kind)
    };
    let opened = eventually("the survivor sends an alarm", || told("opened")).await;
    assert!(opened["text"].to_string().contains("no meter is being read"), "{opened}");
    assert!(opened["alarm"]["remedy"].to_string().contains(&nodes[1].address()), "{opened}");
    nodes[1].start();
    assert_ne!(eventually("its end is sent", || told("ended")).await["id"], opened["id"]);
}
