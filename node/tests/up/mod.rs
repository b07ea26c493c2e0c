//! `hearth up` and its built-in database, with the machine's MariaDB.

mod folder;
mod link;
mod restore;

use std::ffi::OsStr;
use std::net::TcpListener;
use std::os::unix::ffi::OsStrExt as _;
use std::path::Path;
use std::process::Command;

use folder::{Folder, ZONE};
use rustix::process::{Signal, kill_process};

use crate::harness::{complaint, eventually, free_port};

fn read(path: &Path) -> String {
    String::from_utf8_lossy(&std::fs::read(path).expect("it exists")).into_owned()
}

#[tokio::test(flavor = "multi_thread")]
async fn an_empty_folder_becomes_a_plant_that_is_all_there_at_the_next_start_even_if_it_was_moved() {
    let Some(mut folder) = Folder::empty() else { return };
    // Too long for the path of a socket, not UTF-8, and with what a shell or a URL would garble.
    folder.move_to(Path::new(OsStr::from_bytes(b"a b'\"$x*\\n?#&%41\xC8\xC8")).join("x".repeat(120)));
    let options = "[mariadbd]\nno-such-option\n";
    std::fs::write(folder.path.join(".my.cnf"), options).expect("a file");
    let mut up = folder.command(&format!("up --listen {}", folder.address));
    folder.spawn(up.env("HOME", &folder.path).env("HEARTH_MYSQL_PASSWORD", "of another server"));
    let link = folder.link().await;
    assert!(folder.logs_in(&link).await);
    assert!(folder.succeeds("calendar show").contains(ZONE));
    folder.add_meter("flat").await;
    assert!(folder.succeeds("status").contains("built-in"));
    folder.interrupt();
    assert_eq!(folder.servers(), []);
    assert!(read(&folder.database("mariadb.log")).contains("Shutdown complete"));
    assert!(!folder.log().contains("cannot be reached"), "the database outlasts the node");

    folder.move_to(Path::new("热 力+站&").join("y".repeat(120)));
    // Without a node, and from elsewhere, so that the socket is found by its long path.
    let doctor = folder.command("doctor --config").arg(folder.path.join("hearth.toml")).current_dir("/").output();
    let doctor = String::from_utf8(doctor.expect("hearth runs").stdout).expect("text");
    assert!(doctor.contains("(built-in), ") && !doctor.contains("PROBLEM"), "{doctor}");
    assert_eq!(folder.servers(), []);
    folder.spawn(folder.command("up").env("TZ", "Europe/Berlin"));
    assert_eq!(folder.link().await, format!("https://{}/\n", folder.address), "admin has a password");
    assert!(folder.has_reading("flat") && folder.succeeds("calendar show").contains(ZONE));
}

#[tokio::test(flavor = "multi_thread")]
async fn the_database_is_restarted_when_it_is_killed_and_ends_when_hearth_is_killed() {
    let Some(mut folder) = Folder::empty() else { return };
    folder.up().await;
    folder.add_meter("before").await;
    let [first] = folder.servers().try_into().expect("one server runs");
    kill_process(first, Signal::KILL).expect("it runs");
    folder.add_meter("after").await;
    let [second] = folder.servers().try_into().expect("one server runs");
    assert!(first != second && folder.log().contains("is restarted"));

    // It shuts down in order, even if it was stopped.
    kill_process(second, Signal::STOP).expect("it runs");
    folder.kill();
    eventually("mariadbd ends", || async { folder.servers().is_empty().then_some(()) }).await;
    assert!(read(&folder.database("mariadb.log")).contains("Shutdown complete"));
    folder.up().await;
    assert!(folder.has_reading("before") && folder.has_reading("after"));

    folder.kill();
    folder.spawn(&mut folder.command("serve"));
    eventually("serve runs the database, too", || async { folder.has_reading("after").then_some(()) }).await;
    assert!(folder.logs_in(&folder.succeeds("up")).await);
    assert_eq!(folder.servers().len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_second_start_in_the_same_folder_starts_nothing_and_prints_a_link_that_works() {
    let Some(mut folder) = Folder::empty() else { return };
    folder.spawn_up();
    eventually("the first has begun", || async { folder.path.join("hearth.toml").exists().then_some(()) }).await;
    folder.succeeds("up");
    folder.link().await;
    assert!(folder.logs_in(&folder.succeeds("up")).await);
    let servers = folder.servers();
    assert!(folder.fails("serve").contains("run by another hearth"));
    assert!(folder.fails(&format!("up --listen 127.0.0.1:{}", free_port())).contains("stop it before"));
    assert_eq!((folder.servers(), servers.len()), (servers, 1));

    folder.succeeds("logout");
    folder.succeeds("up");
    assert!(folder.succeeds("user me").contains("admin"));
}

#[tokio::test(flavor = "multi_thread")]
async fn a_first_start_that_is_killed_again_and_again_is_completed_by_the_next() {
    let Some(mut folder) = Folder::empty() else { return };
    for step in
        ["hearth.toml", "hearth-data/database/data.new/mysql", "hearth-data/database/data/ibtmp1", "hearth-data/raft"]
    {
        folder.spawn_up();
        eventually(step, || async { folder.path.join(step).exists().then_some(()) }).await;
        folder.kill();
    }
    let link = folder.up().await;
    assert!(folder.logs_in(&link).await && folder.succeeds("calendar show").contains(ZONE));
    folder.add_meter("flat").await;
    assert_eq!(folder.servers().len(), 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn files_of_a_newer_mariadb_are_refused_and_those_of_an_older_one_are_upgraded() {
    let Some(mut folder) = Folder::empty() else { return };
    folder.up().await;
    folder.interrupt();
    let names = ["data/mysql_upgrade_info", "data/mariadb_upgrade_info"];
    let info = names.into_iter().map(|name| folder.database(name)).find(|path| path.exists()).expect("one of them");
    let installed = read(&info);
    std::fs::write(&info, "99.1.0-MariaDB").expect("a file");
    assert!(folder.fails("up").contains("install MariaDB 99.1 or later"));
    std::fs::write(&info, "10.6.4-MariaDB").expect("a file");
    folder.up().await;
    assert!(read(&info).starts_with(installed.trim_end_matches(['\0', '\n'])));
}

#[tokio::test(flavor = "multi_thread")]
async fn meters_are_read_while_the_database_cannot_start_and_stored_once_it_can() {
    let Some(mut folder) = Folder::empty() else { return };
    folder.up().await;
    folder.add_meter("flat").await;
    let stored = folder.readings("flat");
    folder.interrupt();
    let options = read(&folder.database("my.cnf"));
    std::fs::write(folder.database("my.cnf"), format!("{options}misspelt = 1\n")).expect("a file");
    folder.up().await;
    assert!(folder.log().contains("unknown variable 'misspelt=1'"));
    folder.read_meter("flat");
    std::fs::write(folder.database("my.cnf"), options).expect("a file");
    eventually("the reading is stored", || async { (folder.readings("flat") > stored).then_some(()) }).await;
}

#[test]
fn without_mariadb_or_a_free_port_the_error_has_the_remedy_and_nothing_is_written() {
    let Some(folder) = Folder::empty() else { return };
    let taken = TcpListener::bind(&folder.address).expect("it is free");
    let error = folder.fails(&format!("up --listen {}", folder.address));
    assert!(error.contains(&folder.address) && error.contains("hearth up --listen"), "{error}");
    drop(taken);

    let hidden = "for dir in $(echo $PATH /usr/sbin | tr : ' '); do \
                    [ ! -f $dir/mariadbd ] || mount --bind /dev/null $dir/mariadbd || exit; done; exec \"$0\" up";
    let mut up = Command::new("unshare");
    up.args(["--map-root-user", "--mount", "--net", "sh", "-c", hidden, env!("CARGO_BIN_EXE_hearth")]);
    let error = complaint(&up.current_dir(&folder.path).output().expect("unshare runs"));
    assert!(error.contains("mariadbd is not on this machine. Install it:\n\n    "), "{error}");
    assert_eq!(folder.path.read_dir().expect("it exists").count(), 0);
}

#[tokio::test(flavor = "multi_thread")]
async fn a_plant_can_listen_on_every_address_and_later_on_one() {
    let Some(mut folder) = Folder::empty() else { return };
    let port = free_port();
    folder.spawn(&mut folder.command(&format!("up --listen 0.0.0.0:{port}")));
    assert!(folder.link().await.starts_with(&format!("https://127.0.0.1:{port}/#hearth-link_")));
    folder.interrupt();
    assert!(folder.up().await.starts_with(&format!("https://{}/#hearth-link_", folder.address)));
    let config = std::fs::read_to_string(folder.path.join("hearth.toml")).expect("it is written");
    assert!(config.contains(&format!("advertise = \"{}\"", folder.address)), "{config}");
}

#[tokio::test(flavor = "multi_thread")]
async fn a_folder_made_by_init_runs_as_it_is_and_can_change_its_port() {
    let Some(mut folder) = Folder::empty() else { return };
    folder.succeeds(&format!("init --listen 127.0.0.1:{}", free_port()));
    let link = folder.up().await;
    assert!(folder.logs_in(&link).await);
    assert!(folder.log().contains("set mysql.builtin = true") && !folder.database("").exists());
    assert!(folder.succeeds("calendar show").contains("UTC"));
    folder.interrupt();

    std::fs::remove_file(folder.path.join("hearth-data/identity.toml")).expect("it exists");
    assert!(folder.fails("up").contains("has a node's data"));
}
