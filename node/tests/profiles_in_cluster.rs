//! Profiles live in the cluster: every node decodes by the same ones, and the nodes' folders are taken over once.

use std::path::Path;

use test_support::wmbus::Record;

use crate::billing::office::{Clerk, pick};
use crate::connect::followers::{JOULES_PER_KWH, export};
use crate::harness::{Node, cluster, complaint, eventually, start_before_upgrade};
use crate::radio::network::{HOUR, heard, heat_meter, now};
use crate::server::Server;

/// What the meter's register shows, before a profile scales it.
const KWH: u32 = 1_000;

/// The profile `own`, which detects heat meters of the test's maker and multiplies their energy by `scale`.
fn profile(scale: i64) -> String {
    format!(
        r#"name = "own"
dialect = "mbus"
source = "invented"
recognise = {{ manufacturer = "XYZ" }}
column = [{{ quantity = "energy", record = "energy", scale = "{scale}" }}]

[[golden]]
action = "read-now"
telegrams = [["1040014116", "E5"], ["107B017C16", "68151568080172010000003A630104000000000406010000002916"]]
values = {{ energy = {} }}
"#,
        scale * JOULES_PER_KWH
    )
}

/// One radio meter, whose gateway can deliver to any node.
struct Town {
    admin: Clerk,
    token: String,
    hour: u64,
}

impl Town {
    async fn new(dir: &Path, node: &Node) -> Self {
        let admin = Clerk::admin(dir, node);
        until_done(&admin, "line add town push:// 'schedule=every 1h'").await;
        let token = pick(&admin.json("radio token create town roof"), "token");
        until_done(&admin, "meter add M town 1 dialect=wmbus").await;
        Self { admin, token, hour: now() / HOUR * HOUR }
    }

    /// Delivers a telegram to `node`, and returns by what its energy was multiplied.
    async fn scale_on(&self, node: &Node, hours_ago: u64) -> i64 {
        let slot = self.hour - hours_ago * HOUR;
        let message = heard(&heat_meter(1).clear(&[Record::kwh(KWH)]), slot, "roof");
        let bearer = format!("Authorization: Bearer {}\r\n", self.token);
        let is_taken =
            async || node.request("POST", "/push", &bearer, &message).await.contains("\"stored\":1").then_some(());
        eventually("the telegram is taken", is_taken).await;
        node.flush_running_nodes().await;
        self.scales(node).await.pop().expect("a reading")
    }

    /// By what each stored energy was multiplied, the oldest first.
    async fn scales(&self, node: &Node) -> Vec<i64> {
        export(node, 0).await.into_values().map(|joules| joules / JOULES_PER_KWH / i64::from(KWH)).collect()
    }
}

async fn until_done(clerk: &Clerk, line: &str) {
    eventually(line, async || clerk.command(line).output().expect("it runs").status.success().then_some(())).await;
}

/// Gives `node` a folder of profiles, with `own` at this scale.
fn give_folder(node: &Node, scale: Option<i64>) {
    let folder = node.config.with_file_name("profiles");
    std::fs::create_dir(&folder).expect("a folder");
    if let Some(scale) = scale {
        std::fs::write(folder.join("own.toml"), profile(scale)).expect("written");
    }
    node.edit_file("[node]\n", &format!("[node]\nprofiles = {folder:?}\n"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_profile_is_in_force_on_every_node_and_on_one_that_joins_empty_and_nothing_restarts() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("database")) else { return };
    let settings = format!("[mysql]\nendpoints = ['{}']\n", server.url());
    let nodes = cluster(dir.path(), 3, &settings).await;
    let town = Town::new(dir.path(), &nodes[0]).await;
    let admin = &town.admin;
    assert_eq!(town.scale_on(&nodes[1], 9).await, 1);

    admin.write("own.toml", &profile(10));
    admin.says("profile add own.toml --dry-run", &["1 meter with this profile", "1 with other values", "M at "]);
    admin.is_refused("profile add own.toml", "add --yes");
    admin.is_refused("profile versions own", "is not known");
    admin.says("profile add own.toml --yes", &["version 1 is in force", "redecode --of-profile own"]);
    admin.says("profile add own.toml", &["is unchanged"]);
    let mut fourth = Node::new(dir.path(), "n4", &settings);
    let joined = fourth.join(&nodes[2]);
    assert!(joined.status.success(), "{}", complaint(&joined));
    fourth.start();
    assert_eq!(town.scale_on(&fourth, 8).await, 10);
    for (node, hours_ago) in nodes.iter().zip([7, 6, 5]) {
        Clerk::admin(dir.path(), node).says("profile list", &["cluster, version 1"]);
        assert_eq!(town.scale_on(node, hours_ago).await, 10, "{}", node.name);
    }
    admin.says("reading redecode --of-profile own --yes", &["stored: "]);
    assert_eq!(town.scales(&nodes[0]).await, [10; 5]);

    admin.write("own.toml", &profile(2));
    Clerk::admin(dir.path(), &fourth).says("profile add own.toml --yes", &["in place of version 1"]);
    assert_eq!(town.scale_on(&fourth, 4).await, 2);
    admin.says("profile restore own 1 --yes", &["version 1 is in force"]);
    assert_eq!(town.scale_on(&nodes[0], 3).await, 10);
    assert_eq!(admin.list("profile versions own", "versions", "version is_in_force"), ["2|false", "1|true"]);
    assert_eq!(admin.run("profile show own 2"), profile(2));
    admin.says("audit", &["put version 2 of profile own in force"]);

    admin.is_refused("profile remove own --yes", "is detected for 1 meter, such as M");
    admin.run("meter set M profile=own --yes");
    admin.is_refused("profile remove own --yes", "is in use by 1 meter, such as M");
    admin.run("meter set M profile=mbus-generic --yes");
    admin.says("profile remove own --yes", &["its versions are kept"]);
    admin.is_refused("meter set M profile=own --yes", "\"own\"");
    admin.says("profile restore own 2", &["version 2 is in force"]);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_wrong_file_a_wrong_user_and_a_colleagues_change_are_refused() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let node = cluster(dir.path(), 1, "").await.remove(0);
    let admin = Town::new(dir.path(), &node).await.admin;
    admin.write("own.toml", &profile(1));
    admin.write("misspelt.toml", &profile(1).replace("source", "sauce"));
    admin.write("failing.toml", &profile(1).replace("scale = \"1\"", "scale = \"10\""));
    admin.is_refused("profile add misspelt.toml", "misspelt.toml, line 3");
    admin.is_refused("profile add failing.toml", "hearth profile check");
    admin.is_refused("profile remove mbus-generic --yes", "is built in");
    admin.user(&node, "olga", "--role operator").is_refused("profile add own.toml", "engineer");
    let northern = admin.user(&node, "nils", "--role engineer --area region=North");
    northern.is_refused("profile add own.toml --dry-run", "region=North");

    let etag = pick(&admin.json("profile add own.toml --dry-run"), "etag");
    admin.run("profile add own.toml");
    let mut request =
        tonic::Request::new(api_messages::admin::AddProfileRequest { file: profile(2).into(), dry_run: false });
    request.metadata_mut().insert("hearth-if-match", etag.parse().expect("a tag"));
    let refused = api_messages::admin::profiles_client::ProfilesClient::new(node.channel()).add(request).await;
    assert_eq!(refused.expect_err("a colleague was first").code(), tonic::Code::AlreadyExists);
    admin.is_refused("profile restore own 2", "has no version 2");

    admin.run("meter set M profile=own --yes");
    let modbus = admin.run("profile show modbus-tuf-2000m").replace("\"modbus-tuf-2000m\"", "\"own\"");
    admin.write("modbus.toml", &modbus);
    admin.is_refused("profile add modbus.toml --yes", "give the new profile another name");
}

#[tokio::test(flavor = "multi_thread")]
async fn folders_that_differ_at_an_upgrade_are_a_conflict_that_names_the_meters_until_a_person_chooses() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let Some(server) = Server::start(&dir.path().join("database")) else { return };
    let settings = format!("[mysql]\nendpoints = ['{}']\n", server.url());
    let mut nodes = ["n1", "n2", "n3"].map(|name| Node::new(dir.path(), name, &settings));
    for (node, scale) in nodes.iter().zip([Some(10), Some(2), None]) {
        give_folder(node, scale);
    }
    start_before_upgrade(&mut nodes).await;
    let town = Town::new(dir.path(), &nodes[1]).await;
    let admin = &town.admin;
    admin.write("own.toml", &profile(10));
    admin.is_refused("profile add own.toml --yes", "feature level");
    assert_eq!(town.scale_on(&nodes[1], 9).await, 2);

    nodes[0].finish_upgrade();
    assert!(nodes[1].problem("profile-conflict").await.contains("hearth profile versions own"));
    let all_have_offered = async || {
        let text = admin.run("profile versions own");
        (text.contains("folder of n1") && text.contains("folder of n2") && text.contains("without this profile: n3"))
            .then_some(text)
    };
    assert!(eventually("all have offered", all_have_offered).await.contains("may be wrong for 1 meter: M"));
    for ((node, scale), hours_ago) in nodes.iter().zip([10, 2, 1]).zip([8, 7, 6]) {
        assert_eq!(town.scale_on(node, hours_ago).await, scale, "{} keeps what it had", node.name);
    }
    let fourth = Node::new(dir.path(), "n4", &settings);
    assert!(complaint(&fourth.join(&nodes[1])).contains("different versions of profile own"));

    admin.run("profile add own.toml --yes");
    nodes[1].until_without("profile-conflict").await;
    assert_eq!(town.scale_on(&nodes[1], 5).await, 10);
    admin.run("reading redecode --of-profile own --yes");
    assert_eq!(town.scales(&nodes[1]).await, [10; 5]);
    let ignored = nodes[1].problem("profile-file-ignored").await;
    assert!(ignored.contains("(n2)") && ignored.contains("hearth profile add"), "{ignored}");
    std::fs::remove_dir_all(nodes[1].config.with_file_name("profiles")).expect("removed");
    nodes[1].until_without("profile-file-ignored").await;
    nodes[1].kill();
    nodes[1].start();
    nodes[1].ready().await;
    assert_eq!(town.scale_on(&nodes[1], 4).await, 10);
}

#[tokio::test(flavor = "multi_thread")]
async fn the_first_nodes_folder_reaches_a_node_that_joins_at_once_and_a_backup_brings_it_back_without_files() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut first = Node::new(dir.path(), "n1", "");
    give_folder(&first, Some(10));
    first.init();
    first.start();
    first.ready().await;
    let mut second = Node::new(dir.path(), "n2", "");
    let joined = second.join(&first);
    assert!(joined.status.success(), "{}", complaint(&joined));
    second.start();
    second.ready().await;
    assert_eq!(Clerk::admin(dir.path(), &second).run("profile show own"), profile(10));

    let admin = Clerk::admin(dir.path(), &first);
    until_done(&admin, "backup create plant.backup").await;
    second.kill();
    first.kill();
    std::fs::remove_dir_all(first.config.with_file_name("profiles")).expect("removed");
    first.restore(&admin.path("plant.backup"));
    first.start();
    first.ready().await;
    assert_eq!(admin.run("profile show own"), profile(10));
}
