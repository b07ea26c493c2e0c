//! The commands of docs/start.md, typed in an empty folder, with a real database and a gateway.

use std::path::Path;
use std::process::{Command, Output};

use crate::field;
use crate::harness::{Node, complaint, eventually, hearth};
use crate::server::Server;

const PAGE: &str = include_str!("../../docs/start.md");
const DATABASE: &str = "mysql://hearth@db.example:3306/hearth";
const GATEWAY: &str = "gateway.example:4001";

/// The lines that begin with `begin` in the section `heading`.
fn lines_of(heading: &str, begin: &str) -> Vec<&'static str> {
    let section = PAGE.split("\n## ").find(|section| section.starts_with(heading)).expect(heading);
    let code = section.lines().filter_map(|line| line.strip_prefix("    "));
    code.filter(|line| line.starts_with(begin)).collect()
}

fn typed(dir: &Path, line: &str) -> Command {
    assert!(!line.contains(".example"), "an address of the page is left in: {line}");
    let mut command = hearth();
    let words = line.split_whitespace().skip(1).take_while(|word| *word != "#");
    command.args(words).current_dir(dir).env(crate::harness::access::VARIABLE, dir.join("contexts.toml"));
    command
}

fn run(dir: &Path, line: &str) -> Output {
    typed(dir, line).output().expect("hearth runs")
}

fn succeeds(dir: &Path, line: &str) -> String {
    let output = run(dir, line);
    assert!(output.status.success(), "{line}: {}", complaint(&output));
    String::from_utf8(output.stdout).expect("text")
}

fn fails(dir: &Path, line: &str) -> String {
    let output = run(dir, line);
    assert_eq!(output.status.code(), Some(1), "{line}: {}", complaint(&output));
    complaint(&output) + &String::from_utf8_lossy(&output.stdout)
}

#[tokio::test(flavor = "multi_thread")]
async fn four_commands_bring_the_first_meter_into_the_database() {
    let (root, scratch) = (tempfile::tempdir().expect("a folder"), tempfile::tempdir().expect("a folder"));
    let Some(server) = Server::start(&scratch.path().join("database")) else { return };
    let dir = root.path();
    let account = lines_of("Create a database account", "").join("\n");
    server.ask("mysql", &format!("DROP DATABASE hearth; {account}")).expect("the page's statements run");
    let url = DATABASE.replace("db.example:3306", &format!("127.0.0.1:{}", server.port));
    let gateway = format!("127.0.0.1:{}", field::serve([1]));
    let sections = ["Start with a database server", "Read a meter from the command line"];
    let commands = sections.map(|heading| lines_of(heading, "hearth ")).concat();
    let commands: Vec<_> =
        commands.iter().map(|line| line.replace(DATABASE, &url).replace(GATEWAY, &gateway)).collect();
    let [init, serve, add_line, scan] = &<[String; 4]>::try_from(commands).expect("four commands");

    let wrong = fails(dir, &init.replace("hearth@", "hearth:wrong@"));
    assert!(
        wrong.contains("Access denied") && wrong.contains("in an argument") && !wrong.contains(":wrong@"),
        "{wrong}"
    );
    assert_eq!(dir.read_dir().expect("it exists").count(), 0, "a refused init leaves nothing behind");

    // Other tests run at the same time: the default port may be taken.
    let mut node = Node::new(scratch.path(), "first", "");
    let password = scratch.path().join("password");
    std::fs::write(&password, "secret\n").expect("a file");
    let init = &format!("{init} --password-file {}", password.display());
    succeeds(dir, &init.replacen("init", &format!("init --listen {}", node.address()), 1));
    node.spawn(&mut typed(dir, serve));
    eventually("the node answers", || async { run(dir, "hearth line list").status.success().then_some(()) }).await;
    succeeds(dir, add_line);
    // Trying the other 247 primary addresses would take a minute.
    let read = succeeds(dir, &scan.replacen("--register", "--register --to 3", 1));
    assert!(read.contains("energy=1234.000 kWh"), "{read}");
    assert_eq!(server.sql("SELECT COUNT(DISTINCT meter_id) FROM reading").as_deref(), Some("1\n"));

    succeeds(dir, add_line);
    let again = run(dir, "hearth scan cellar --register --method secondary");
    assert!(complaint(&again).contains("may be meter cellar-10000001"), "{}", complaint(&again));
    assert!(fails(dir, &add_line.replace(&gateway, "127.0.0.1:1")).contains("exists with other values"));
    succeeds(dir, &format!("hearth line add attic 127.0.0.1:{}", field::serve([7])));
    assert!(fails(dir, "hearth meter add flat-7 attic 999").contains("address"));
    assert!(succeeds(dir, "hearth meter add flat-7 attic 10000007 --read").contains("energy=8638.000 kWh"));
    assert!(fails(dir, "hearth meter add flat-8 attic 8 --read").contains("meter flat-8 was not read"));
    for line in lines_of("Set the time zone", "hearth ") {
        succeeds(dir, line);
    }
    let second = tempfile::tempdir().expect("a folder");
    assert!(fails(second.path(), init).contains("belongs to"), "a second cluster on the same database");
}
