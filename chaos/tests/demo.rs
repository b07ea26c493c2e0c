//! The demo as a person runs it: real processes, a real MariaDB, simulated meters with a ledger of their own.

use std::io::{BufRead, BufReader, Read, Write};
use std::path::Path;
use std::process::{Command, Output, Stdio};
use std::time::{Duration, Instant};

use chaos::programs::CONTEXTS_VARIABLE;
use rustix::process::{Pid, Signal, kill_process};
use rustix::pty::{OpenptFlags, grantpt, openpt, ptsname, unlockpt};
use rustix::termios::{Winsize, tcsetwinsize};

use crate::support::{CHAOS, hearth};

const SMALL: [&str; 8] = ["--nodes", "1", "--lines", "2", "--meters", "4", "--serial", "1"];
/// How long the database is away, seconds; more by `HEARTH_OUTAGE_S`.
const AWAY_S: u64 = 16;
/// For a small demo to start, or to end.
const LIMIT: Duration = Duration::from_secs(120);

/// A demo that keeps its data in `dir`, as a person starts it.
fn demo(hearth: &Path, dir: &Path, args: &[&str]) -> Command {
    let mut command = Command::new(hearth);
    command.arg("demo").arg("--keep").arg(dir).args(args).env("HEARTH_CHAOS", CHAOS).stdin(Stdio::null());
    command.env(CONTEXTS_VARIABLE, dir.with_extension("contexts"));
    command
}

fn printed(output: &Output) -> String {
    format!("{}{}", String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr))
}

/// The command lines of all processes that were started for the demo in `dir`.
fn left_behind(dir: &Path) -> Vec<String> {
    let mark = dir.display().to_string();
    let processes = std::fs::read_dir("/proc").expect("/proc").flatten();
    let lines = processes.filter_map(|process| std::fs::read(process.path().join("cmdline")).ok());
    let lines = lines.map(|line| String::from_utf8_lossy(&line).replace('\0', " "));
    lines.filter(|line| line.contains(&mark)).collect()
}

/// Looks until `is` is so, and fails with `what` where it is not within the limit.
fn eventually(what: &str, limit: Duration, is: impl Fn() -> bool) {
    let began = Instant::now();
    while !is() {
        assert!(began.elapsed() < limit, "{what}: not within {limit:?}");
        std::thread::sleep(Duration::from_millis(20));
    }
}

/// Every number of the summary that is promised to be zero is.
fn assert_as_promised(text: &str) {
    assert!(text.contains("\nas promised"), "{text}");
    for promised in ["missing", "doubled", "wrong value", "overlapping speakers"] {
        let line = text.lines().find(|line| line.trim_start().starts_with(promised)).expect(promised);
        let number = line.trim_start_matches(|c: char| !c.is_ascii_digit()).split_whitespace().next();
        assert_eq!(number, Some("0"), "{line}");
    }
}

/// What the valve of a meter did last, by the field's own ledger.
fn valve(dir: &Path, meter: &str) -> Option<String> {
    let ledger = std::fs::read_to_string(dir.join("field/ledger.jsonl")).expect("a ledger");
    let entries = ledger.lines().filter_map(|line| serde_json::from_str::<serde_json::Value>(line).ok());
    let text = |entry: &serde_json::Value, key: &str| Some(entry.get(key)?.as_str()?.to_owned());
    let of_meter = |entry: &serde_json::Value| {
        text(entry, "event").as_deref() == Some("valve") && text(entry, "meter").as_deref() == Some(meter)
    };
    entries.filter(of_meter).filter_map(|entry| text(&entry, "state")).next_back()
}

#[test]
fn a_cluster_that_grows_loses_nodes_leader_and_database_loses_doubles_and_garbles_no_reading() {
    let Some(hearth) = hearth() else { return };
    let outer = tempfile::tempdir().expect("a directory");
    let dir = outer.path().join("demo");
    let script = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/demo.script");
    let output = demo(&hearth, &dir, &["--script", script, "--history-days", "0"]).output().expect("the demo runs");
    let text = printed(&output);
    println!("{text}");
    assert!(output.status.success(), "{}", output.status);
    for part in
        ["node-4 started", "a follower", "the leader", "the database greets again", "64 radio devices", "no-key"]
    {
        assert!(text.contains(part), "\"{part}\" is told");
    }
    assert_as_promised(&text);
    let pushed = text.lines().find_map(|line| line.trim_start().strip_prefix("acknowledged by radio"));
    assert!(pushed.and_then(|count| count.trim().parse::<u32>().ok()) > Some(64), "{pushed:?}");
    let verified =
        text.lines().find_map(|line| line.split_once("valve-close for ")?.1.split_once(" verified")).expect("a valve");
    assert_eq!(valve(&dir, verified.0).as_deref(), Some("closed"), "the meter itself closed its valve");
    assert_eq!(left_behind(&dir), Vec::<String>::new());
}

#[test]
fn the_past_of_the_town_gives_findings_although_the_database_stops_while_it_is_loaded() {
    let Some(hearth) = hearth() else { return };
    let outer = tempfile::tempdir().expect("a directory");
    let (dir, script) = (outer.path().join("demo"), outer.path().join("script"));
    std::fs::write(&script, "await readings 1\nstop database\nstart database\nawait findings 2\n").expect("a script");
    // The first building has a stuck meter, and the sixth an open bypass.
    let town =
        ["--nodes", "1", "--lines", "8", "--meters", "48", "--serial", "0", "--dialin", "0", "--radio-buildings", "1"];
    let output = demo(&hearth, &dir, &town).arg("--script").arg(script).output().expect("the demo runs");
    let text = printed(&output);
    assert!(output.status.success(), "{text}");
    assert_as_promised(&text);
}

#[test]
fn a_failing_step_ends_the_demo_with_its_name_and_code_1_and_leaves_nothing() {
    let Some(hearth) = hearth() else { return };
    let outer = tempfile::tempdir().expect("a directory");
    let (dir, script) = (outer.path().join("demo"), outer.path().join("script"));
    std::fs::write(&script, "await readings 1\nkill node 7\n").expect("a script");
    let mut args = SMALL.to_vec();
    args.extend(["--script", script.to_str().expect("a plain path")]);
    let output = demo(&hearth, &dir, &args).output().expect("the demo runs");
    let text = printed(&output);
    assert_eq!(output.status.code(), Some(1), "{text}");
    assert!(text.contains("script line 2: kill node 7: there is no node-7: the cluster has node-1"), "{text}");
    assert_eq!(left_behind(&dir), Vec::<String>::new());
}

#[test]
fn the_demo_explains_itself_refuses_other_flags_and_names_the_program_it_needs() {
    let Some(hearth) = hearth() else { return };
    let run = |flag: &str, chaos: &Path| {
        Command::new(&hearth).args(["demo", flag]).env("HEARTH_CHAOS", chaos).output().expect("hearth runs")
    };
    let help = run("--help", Path::new(CHAOS));
    assert!(help.status.success(), "{}", printed(&help));
    for part in ["Usage: hearth demo [OPTIONS]", "--exit-after <DURATION>", "await polling", "Exit code 0"] {
        assert!(printed(&help).contains(part), "{part} in {}", printed(&help));
    }
    assert_eq!(run("--no-such-flag", Path::new(CHAOS)).status.code(), Some(2));
    let missing = run("--nodes=1", Path::new("/nowhere/chaos"));
    assert_eq!(missing.status.code(), Some(1));
    assert!(printed(&missing).contains("/nowhere/chaos does not start"), "{}", printed(&missing));
}

#[test]
fn a_hearth_that_is_installed_alone_finds_the_demo_on_the_path_or_says_how_to_install_it() {
    let Some(hearth) = hearth() else { return };
    let dir = tempfile::tempdir_in(env!("CARGO_TARGET_TMPDIR")).unwrap();
    let (alone, elsewhere) = (dir.path().join("hearth"), dir.path().join("elsewhere"));
    std::fs::hard_link(hearth, &alone).unwrap();
    std::fs::create_dir(&elsewhere).unwrap();
    let run = || Command::new(&alone).args(["demo", "--help"]).env_clear().env("PATH", &elsewhere).output().unwrap();
    let missing = run();
    assert!(!missing.status.success() && printed(&missing).contains("cargo install"), "{}", printed(&missing));
    std::os::unix::fs::symlink(CHAOS, elsewhere.join("hearth-field")).unwrap();
    assert!(printed(&run()).contains("Usage: hearth demo"), "{}", printed(&run()));
}

/// Starts a small demo and reads what it says until a line contains `word`.
fn started(hearth: &Path, dir: &Path, word: &str) -> (std::process::Child, BufReader<std::process::ChildStdout>) {
    let mut child = demo(hearth, dir, &SMALL).stdout(Stdio::piped()).spawn().expect("the demo starts");
    let mut said = BufReader::new(child.stdout.take().expect("a pipe"));
    let mut heard = String::new();
    while !heard.contains(word) {
        assert_ne!(said.read_line(&mut heard).expect("a line"), 0, "ended before \"{word}\": {heard}");
    }
    (child, said)
}

#[test]
fn a_demo_that_is_killed_takes_its_processes_with_it() {
    let Some(hearth) = hearth() else { return };
    let outer = tempfile::tempdir().expect("a directory");
    let dir = outer.path().join("demo");
    let (mut child, _said) = started(&hearth, &dir, "registered");
    assert!(left_behind(&dir).len() >= 3, "the demo itself, database and node: {:?}", left_behind(&dir));
    child.kill().expect("killed");
    child.wait().expect("gone");
    eventually("no process is left", LIMIT, || left_behind(&dir).is_empty());
}

#[test]
fn a_demo_that_is_asked_to_end_judges_what_it_has_and_leaves_nothing() {
    let Some(hearth) = hearth() else { return };
    let outer = tempfile::tempdir().expect("a directory");
    let dir = outer.path().join("demo");
    let (mut child, mut said) = started(&hearth, &dir, "first reading stored");
    let pid = Pid::from_raw(i32::try_from(child.id()).expect("an id")).expect("an id");
    kill_process(pid, Signal::TERM).expect("asked");
    let mut rest = String::new();
    said.read_to_string(&mut rest).expect("its last words");
    assert!(child.wait().expect("gone").success(), "{rest}");
    assert!(rest.contains("nothing is left running") && rest.contains("as promised"), "{rest}");
    assert_eq!(left_behind(&dir), Vec::<String>::new());
}

#[test]
fn on_a_terminal_there_is_a_screen_that_quits_on_q() {
    let Some(hearth) = hearth() else { return };
    let master = openpt(OpenptFlags::RDWR | OpenptFlags::NOCTTY).expect("a terminal");
    grantpt(&master).and_then(|()| unlockpt(&master)).expect("a terminal");
    tcsetwinsize(&master, Winsize { ws_row: 30, ws_col: 120, ws_xpixel: 0, ws_ypixel: 0 }).expect("a size");
    let name = ptsname(&master, Vec::new()).expect("a name").into_string().expect("a plain name");
    let slave = || Stdio::from(std::fs::File::options().read(true).write(true).open(&name).expect("the terminal"));
    let mut command = Command::new(&hearth);
    command.arg("demo").args(SMALL).env("HEARTH_CHAOS", CHAOS).env("TERM", "xterm");
    let home = tempfile::tempdir().expect("a directory");
    command.env(CONTEXTS_VARIABLE, home.path().join("contexts.toml"));
    let mut child = command.stdin(slave()).stdout(slave()).stderr(slave()).spawn().expect("the demo starts");
    drop(command);

    let mut terminal = std::fs::File::from(master);
    let mut shown = String::new();
    let mut bytes = [0; 4096];
    let mut has_quit = false;
    // The terminal's end is an error once nobody holds its other side.
    while let Ok(count) = terminal.read(&mut bytes) {
        shown.push_str(&String::from_utf8_lossy(bytes.get(..count).unwrap_or_default()));
        if !has_quit && shown.contains("polls/s") && shown.contains("quit") {
            terminal.write_all(b"q").expect("a key");
            has_quit = true;
        }
    }
    assert!(has_quit, "{shown}");
    let status = child.wait().expect("gone");
    assert!(shown.contains("nothing is left running") && shown.contains("is gone"), "{status}: {shown}");
}

#[test]
#[ignore = "takes long, and runs alone: make test-long"]
fn a_database_away_for_many_slots_and_a_leader_killed_meanwhile_lose_and_double_nothing() {
    let Some(hearth) = hearth() else { return };
    let outer = tempfile::tempdir().expect("a directory");
    let (dir, script) = (outer.path().join("demo"), outer.path().join("script"));
    let away = std::env::var("HEARTH_OUTAGE_S").ok().and_then(|text| text.parse().ok()).unwrap_or(AWAY_S);
    let half = away.div_ceil(2);
    let steps = format!(
        "await nodes 3 voters\nawait polling\nawait readings 100\nstop database\npause {half}s\nkill leader\n\
         pause {half}s\nstart database\nawait readings 100\nrestart all\nawait polling\nawait settled\n"
    );
    std::fs::write(&script, steps).expect("a script");
    let script = script.to_str().expect("a plain path");
    let numbers = ["--lines", "12", "--meters", "96", "--serial", "2", "--dialin", "0", "--interval-s", "2"];
    let output = demo(&hearth, &dir, &numbers)
        .args(["--script", script, "--history-days", "0"])
        .output()
        .expect("the demo runs");
    let text = printed(&output);
    println!("{text}");
    assert!(output.status.success(), "{}", output.status);
    assert!(text.contains("the database greets again"), "{text}");
    assert_as_promised(&text);
    assert_eq!(left_behind(&dir), Vec::<String>::new());
}
