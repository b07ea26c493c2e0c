//! The settings are the cluster's: a change holds on every node without a restart, and the nodes' files are taken over once.

use std::net::{TcpListener, TcpStream};

use api_messages::admin::ChangeSettingsRequest;
use api_messages::admin::settings_client::SettingsClient;
use test_support::wmbus::Record;

use crate::alarms::receivers::{Broker, Certificate, MailServer, Speech, Webhook};
use crate::billing::office::{Clerk, Office, daily, pick};
use crate::harness::{Node, cluster, cluster_of, complaint, eventually, free_port, run, start_before_upgrade, voting};
use crate::radio::network::{heard, heat_meter, now};
use crate::server::Server;

const FAST_ALARMS: &str = "[alarms]\nopen_after = '1s'\nevery = '200ms'\nmail_every = '500ms'\n";

async fn until_open(port: u16, is_open: bool) {
    let is_so = async || (TcpStream::connect(("127.0.0.1", port)).is_ok() == is_open).then_some(());
    eventually(&format!("port {port} is open: {is_open}"), is_so).await;
}

async fn lead(admin: &Clerk, node: &Node) {
    let transfer = format!("node transfer-leader {}", node.name);
    eventually(&transfer, async || admin.command(&transfer).output().expect("it runs").status.success().then_some(()))
        .await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_node_that_joins_with_an_address_and_a_token_tells_alarms_where_the_running_cluster_was_told_to() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut nodes = cluster(dir.path(), 3, FAST_ALARMS).await;
    let admin = Clerk::admin(dir.path(), &nodes[1]);
    let mail = MailServer::start(&Speech::Plain);
    let server = format!("alarms.email.server=127.0.0.1:{} alarms.email.encryption=none", mail.port);
    let addresses = "alarms.email.from=hearth@example.com alarms.email.to=duty@example.com";
    admin.run(&format!("config set {server} {addresses} alarms.email.hello_name=heat.example.com"));
    for node in &nodes {
        Clerk::admin(dir.path(), node).says("config test alarms.email", &["works"]);
    }
    assert!(nodes.iter_mut().all(|node| node.ended().is_none()));

    let mut fourth = Node::new(dir.path(), "n4", "");
    let own = format!("[node]\nname = 'n4'\ndata_dir = {:?}\nlisten = '{}'\n", fourth.data_dir, fourth.address());
    std::fs::write(&fourth.config, own).expect("written");
    let joined = fourth.join(&nodes[0]);
    assert!(joined.status.success(), "{}", complaint(&joined));
    fourth.start();
    fourth.ready().await;
    admin.run("node drain n3");
    nodes[2].stop();
    eventually("n3 is removed", async || {
        admin.command("node remove n3 --yes").output().ok()?.status.success().then_some(())
    })
    .await;
    eventually("the new node votes", || voting(&fourth, 3)).await;
    lead(&admin, &fourth).await;
    nodes[0].kill();
    let is_told = async || mail.messages().into_iter().find(|message| message.contains("(n1)"));
    assert!(eventually("the dead node is told", is_told).await.contains("duty@example.com"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_port_of_dtus_opens_and_closes_and_a_node_says_that_it_is_taken() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let node = cluster(dir.path(), 1, "").await.remove(0);
    let admin = Clerk::admin(dir.path(), &node);
    let port = free_port();
    let holder = TcpListener::bind(("127.0.0.1", port)).expect("a free port");
    admin.run(&format!("config set dialin.1.listen=127.0.0.1:{port} 'dialin.1.register={{id:8d}}'"));
    assert!(node.problem("setting-not-applied").await.contains(&port.to_string()));
    admin.says("node list", &["n1 cannot apply a setting", &port.to_string()]);
    drop(holder);
    node.until_without("setting-not-applied").await;
    until_open(port, true).await;
    admin.run("config unset dialin.1");
    until_open(port, false).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_change_a_wrong_user_and_a_colleagues_change_are_refused_and_no_secret_is_read_back() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut node = cluster(dir.path(), 1, "").await.remove(0);
    let admin = Clerk::admin(dir.path(), &node);
    admin.is_refused("config set backup.keep=9 mysql.retention=long", "nothing was changed");
    admin.is_refused("config set backup.keep=9 alarms.email.server=127.0.0.1:1", "nothing was changed");
    admin.is_refused("config set node.name=other", "describes one machine");
    assert_eq!(admin.run("config get backup.keep").trim(), "7");
    admin.user(&node, "olga", "--role engineer").is_refused("config set backup.keep=9", "admin");

    let etag = pick(&admin.json("config set backup.keep=8 --dry-run"), "etag");
    admin.run("config set backup.keep=9");
    let values = [("backup.keep".to_owned(), "8".to_owned())].into();
    let mut request =
        tonic::Request::new(ChangeSettingsRequest { values, confirms_deletion: true, ..Default::default() });
    request.metadata_mut().insert("hearth-if-match", etag.parse().expect("a tag"));
    let refused = SettingsClient::new(node.channel()).change(request).await.expect_err("a colleague was first");
    assert_eq!(message_codes::Message::from(&refused).code, "changed-meanwhile");

    let webhook = Webhook::listen(free_port());
    admin.write("token", "s3cret\n");
    let url = format!("alarms.webhook.url=http://127.0.0.1:{}/s3cret", webhook.port);
    let mut seen = admin.run(&format!("config set {url} alarms.webhook.token_file=token"));
    std::fs::remove_file(admin.path("token")).expect("removed");
    admin.write("plant.toml", &admin.run("config export"));
    admin.says("config apply plant.toml", &["no setting changes"]);
    admin.write("plant.toml", &admin.read("plant.toml").replace("keep = 9", "keep = 10"));
    admin.says("config apply plant.toml --dry-run", &["backup.keep", "10"]);
    assert_eq!(admin.run("config get backup.keep").trim(), "9");

    node.kill();
    node.start();
    node.ready().await;
    admin.says("config test alarms.webhook", &["works"]);
    assert!(!webhook.events().is_empty());
    for line in ["config list --all -o json", "config export", "config get alarms.webhook.url", "status -o json"] {
        seen += &admin.run(line);
    }
    seen += &std::fs::read_to_string(node.log()).expect("its log");
    assert!(!seen.contains("s3cret"), "{seen}");
    admin.says("config set alarms.webhook.url=http://127.0.0.1:1/other", &["token_file", "forgotten"]);
    admin.is_refused("config test alarms.webhook", "[alarms.webhook]");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shorter_retention_says_what_it_deletes_and_asks() {
    let Some(office) = Office::open(&["m,Elm,1,1,".to_owned()]).await else { return };
    office.store(&[("m", daily(0..=9, |day| day))]);
    let admin = &office.admin;
    admin.says("config set mysql.retention=30days --dry-run", &["10 rows from before"]);
    admin.is_refused("config set mysql.retention=30days", "--yes");
    let values = [("mysql.retention".to_owned(), "30days".to_owned())].into();
    let request = ChangeSettingsRequest { values, ..Default::default() };
    let refused = SettingsClient::new(office.node.channel()).change(request).await.expect_err("not confirmed");
    assert_eq!(message_codes::Message::from(&refused).code, "settings-deletion-unconfirmed");

    admin.write("token", "s3cret");
    admin.run(
        "config set mysql.retention=100y alarms.webhook.url=http://127.0.0.1:1/s3cret alarms.webhook.token_file=token",
    );
    office.node.flush().await;
    let audit = admin.run("audit");
    assert!(audit.contains("mysql.retention = 100y") && !audit.contains("s3cret"), "{audit}");
    assert_eq!(office.sql("SELECT COUNT(*) FROM reading"), "10");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_shorter_retention_in_the_file_of_a_node_that_comes_to_lead_deletes_nothing_and_is_named() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("database")) else { return };
    let usual = format!("[mysql]\nendpoints = ['{}']\n", server.url());
    let nodes = cluster_of(dir.path(), &[usual.clone(), usual.clone(), usual + "audit_retention = '30days'\n"]).await;
    let admin = Clerk::admin(dir.path(), &nodes[0]);
    let ignored = nodes[0].problem("setting-in-file-ignored").await;
    assert!(ignored.contains("(n3)") && ignored.contains("hearth config set mysql.audit_retention="), "{ignored}");
    nodes[0].flush().await;
    let sql = |statement: &str| server.sql(statement).expect("it succeeds").trim().to_owned();
    sql("UPDATE audit SET at = at - INTERVAL 40 DAY");
    let old = "SELECT COUNT(*) FROM audit WHERE at < UTC_TIMESTAMP() - INTERVAL 30 DAY";
    let before = sql(old);

    lead(&admin, &nodes[2]).await;
    // Maintenance takes up a request for a rollup after it has applied retention.
    sql("INSERT INTO rollup_due VALUES (2, '2020-01-01', 1, 1, '2020-01-01')");
    admin.run("config set backup.keep=8");
    eventually("maintenance", async || {
        (sql("SELECT COUNT(*) FROM rollup_due WHERE day = '2020-01-01'") == "0").then_some(())
    })
    .await;
    assert!(before != "0" && sql(old) == before, "{before}");
    assert!(nodes[0].ready().await.problems.iter().all(|problem| problem.code != "deletion-held"));
    nodes[2].edit_file("audit_retention = '30days'\n", "");
    nodes[0].until_without("setting-in-file-ignored").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn files_that_differ_at_an_upgrade_give_what_deletes_least_and_tells_most_until_a_person_decides() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let webhook = Webhook::listen(free_port());
    let port = free_port();
    let files = [
        ("n1", "[mysql]\nretention = '400days'\n".to_owned()),
        (
            "n2",
            format!("[mysql]\nretention = '800days'\n[alarms.webhook]\nurl = 'http://127.0.0.1:{}/'\n", webhook.port),
        ),
        (
            "n3",
            format!(
                "[mysql]\nretention = '500days'\n[[dialin]]\nlisten = '127.0.0.1:{port}'\nregister = ['{{id:8d}}']\n"
            ),
        ),
    ];
    let mut nodes = files.map(|(name, settings)| Node::new(dir.path(), name, &settings));
    start_before_upgrade(&mut nodes).await;
    let admin = Clerk::admin(dir.path(), &nodes[2]);
    admin.is_refused("config set backup.keep=9", "finish the upgrade");
    until_open(port, true).await;

    nodes[0].finish_upgrade();
    let conflict = nodes[1].problem("settings-conflict").await;
    assert!(conflict.contains("mysql.retention") && conflict.contains("alarms.webhook.url"), "{conflict}");
    assert_eq!(admin.run("config get mysql.retention").trim(), "800days");
    assert_eq!(admin.run("config get dialin.1.nodes").trim(), "n3");
    admin.says("config list", &["conflict in mysql.retention"]);
    let tested = run(&["alarm", "test", "--at", &nodes[2].address()]);
    assert!(tested.status.success() && !webhook.events().is_empty(), "{}", complaint(&tested));
    until_open(port, true).await;

    admin.says("config set mysql.retention=10y", &["no longer in conflict: mysql.retention"]);
    admin.run("config confirm");
    nodes[1].until_without("settings-conflict").await;
}

/// Waits for a run of the maintenance, which takes up a request for a rollup after it has applied the retentions.
async fn until_maintained(office: &Office) {
    office.sql("INSERT INTO rollup_due VALUES (2, '2020-01-01', 1, 1, '2020-01-01')");
    office.until("SELECT COUNT(*) = 0 FROM rollup_due WHERE day = '2020-01-01'").await;
}

#[tokio::test(flavor = "multi_thread")]
async fn a_former_retention_deletes_nothing_on_a_leader_that_cannot_apply_the_new_one_or_after_a_restore() {
    const OLD_ROWS: &str = "FROM audit WHERE at < UTC_TIMESTAMP() - INTERVAL 400 DAY";
    let retention = "audit_retention = '400days'\n";
    let Some(mut office) = Office::open_with(&["m,Elm,1,1,".to_owned()], retention).await else { return };
    office.admin.run("backup create short.backup");
    office.admin.run("config unset mysql.audit_retention");
    office.node.flush().await;
    office.node.stop();
    // Three days too old, which needs no approval.
    office.sql("UPDATE audit SET at = at - INTERVAL 403 DAY");
    let before = office.sql(&format!("SELECT COUNT(*) {OLD_ROWS}"));
    assert_ne!(before, "0");

    let folder = office.node.data_dir.join("settings");
    std::fs::remove_dir_all(&folder).expect("removed");
    std::fs::write(&folder, "no folder").expect("written");
    office.node.start();
    assert!(office.problem("setting-not-applied").await.contains("cannot be written"));
    until_maintained(&office).await;
    assert_eq!(office.sql(&format!("SELECT COUNT(*) {OLD_ROWS}")), before);

    office.restore_backup("short").await;
    assert_eq!(office.admin.run("config get mysql.audit_retention").trim(), "400days");
    until_maintained(&office).await;
    assert_eq!(office.sql(&format!("SELECT COUNT(*) {OLD_ROWS}")), before);
    office.admin.run("database acknowledge restore --keep-links");
    office.until(&format!("SELECT COUNT(*) = 0 {OLD_ROWS}")).await;
}

#[tokio::test(flavor = "multi_thread")]
async fn the_certificates_of_a_line_and_an_outlet_reach_a_node_that_never_had_their_files() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(database) = Server::start(&dir.path().join("database")) else { return };
    let [server, client] = ["server", "client"].map(|name| Certificate::new(dir.path(), name));
    let [server_file, server_key, client_file] =
        [&server.file, &server.key_file, &client.file].map(|file| file.display());
    let demands =
        format!("certfile {server_file}\nkeyfile {server_key}\ncafile {client_file}\nrequire_certificate true\n");
    let Some(broker) = Broker::with_settings(dir.path(), &demands) else { return };
    let settings = format!("[mysql]\nendpoints = ['{}']\n[polling]\nreconnect_max = '300ms'\n", database.url());
    let first = cluster(dir.path(), 1, &settings).await.remove(0);
    let admin = Clerk::admin(dir.path(), &first);
    let read = |file| std::fs::read_to_string(file).expect("it is there");

    // One file lies at its path on the node, and the other is given by a command.
    admin.write("ca.pem", &read(&server.file));
    admin.write("both.pem", &(read(&client.file) + &read(&client.key_file)));
    let authority = admin.path("ca.pem").display().to_string();
    let url = format!("mqtts://localhost:{}/heat", broker.port);
    let add_outlet = format!("outlet add iot {url}?certificate=/client.pem --authority-file {authority}");
    admin.is_refused(&add_outlet, "hearth config set certificates./client.pem=FILE");
    admin.is_refused("config set certificates./client.pem=client.key", "certificates./client.pem: ");
    admin.run("config set certificates./client.pem=both.pem");
    admin.run(&add_outlet);
    eventually("the file is handed over", async || admin.run("config list").contains(&authority).then_some(())).await;
    for name in ["ca.pem", "both.pem"] {
        std::fs::remove_file(admin.path(name)).expect("removed");
    }
    assert!(!(admin.run("config list -o json") + &admin.run("config export")).contains("BEGIN"));

    let mut second = Node::new(dir.path(), "n2", &settings);
    let joined = second.join(&first);
    assert!(joined.status.success(), "{}", complaint(&joined));
    second.start();
    second.ready().await;
    admin.run("node drain n1");
    admin.run(&format!("line add lora {url}?authority={authority}&certificate=/client.pem 'schedule=every 1h'"));
    let is_up = |text: &String| text.contains("up since") && text.contains("owner     2,");
    eventually("the new node subscribes", async || Some(admin.run("line show lora")).filter(is_up)).await;

    admin.run("meter add M lora 1 dialect=wmbus");
    let token = pick(&admin.json("radio token create lora roof"), "token");
    let telegram = heard(&heat_meter(1).clear(&[Record::kwh(7)]), now() - 1_000, "roof");
    let receipt = first.request("POST", "/push", &format!("Authorization: Bearer {token}\r\n"), &telegram).await;
    assert!(receipt.contains("\"stored\":1"), "{receipt}");
    let has_delivered = async || (admin.json("outlet list")["outlets"][0]["progress"]["delivered"] == 1).then_some(());
    eventually("the outlet delivers", has_delivered).await;
}
