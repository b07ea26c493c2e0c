//! A folder in which a test types `hearth up` and other commands.

use std::fs::File;
use std::os::unix::process::CommandExt as _;
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Output, Stdio};

use rustix::process::{Pid, Signal, kill_process_group};
use tempfile::TempDir;

use crate::access::PASSWORD;
use crate::harness::{access, complaint, eventually, free_port, hearth};
use crate::{field, skip};

pub const ZONE: &str = "Asia/Shanghai";

pub struct Folder {
    pub path: PathBuf,
    pub address: String,
    /// Has the folder, the user's contexts and what `hearth up` writes.
    scratch: TempDir,
    process: Option<Child>,
}

impl Folder {
    /// `None`: MariaDB is not installed, and the test is skipped.
    pub fn empty() -> Option<Self> {
        skip::require("mariadb", builtin_database::check_installed().is_ok())?;
        let scratch = tempfile::tempdir().expect("a scratch directory");
        let path = scratch.path().join("plant");
        std::fs::create_dir(&path).expect("a folder");
        Some(Self { path, address: format!("127.0.0.1:{}", free_port()), scratch, process: None })
    }

    pub fn move_to(&mut self, name: impl AsRef<Path>) {
        let path = self.scratch.path().join(name);
        std::fs::create_dir_all(&path).and_then(|()| std::fs::rename(&self.path, &path)).expect("it is moved");
        self.path = path;
    }

    pub fn database(&self, name: &str) -> PathBuf {
        self.path.join("hearth-data/database").join(name)
    }

    /// `hearth` with the words of `line`.
    pub fn command(&self, line: &str) -> Command {
        let mut command = hearth();
        command.args(line.split_whitespace()).current_dir(&self.path).env("TZ", ZONE);
        command.env(access::VARIABLE, self.scratch.path().join("contexts.toml"));
        command
    }

    pub fn run(&self, line: &str) -> Output {
        self.command(line).output().expect("hearth runs")
    }

    pub fn succeeds(&self, line: &str) -> String {
        let output = self.run(line);
        let said = String::from_utf8_lossy(&output.stdout).into_owned();
        assert!(output.status.success(), "{line}: {said}{}", complaint(&output));
        said
    }

    pub fn fails(&self, line: &str) -> String {
        let output = self.run(line);
        assert_eq!(output.status.code(), Some(1), "{line}: {}", complaint(&output));
        complaint(&output)
    }

    /// Starts a node in a process group of its own, as a shell does.
    pub fn spawn(&mut self, command: &mut Command) {
        let file = |name| File::create(self.scratch.path().join(name)).expect("a file");
        command
            .arg("--stop-with-stdin")
            .stdin(Stdio::piped())
            .stdout(file("link"))
            .stderr(file("log"))
            .process_group(0);
        self.process = Some(command.spawn().expect("hearth starts"));
    }

    pub fn spawn_up(&mut self) {
        self.spawn(&mut self.command(&format!("up --listen {}", self.address)));
    }

    /// Starts `hearth up`, and returns its link.
    pub async fn up(&mut self) -> String {
        self.spawn_up();
        self.link().await
    }

    pub async fn link(&mut self) -> String {
        let file = self.scratch.path().join("link");
        eventually("the link is printed", || {
            let ended = self.process.as_mut().expect("it was started").try_wait().expect("it can be asked");
            assert_eq!(ended, None, "hearth up has ended");
            let link = std::fs::read_to_string(&file).ok().filter(|text| text.ends_with('\n'));
            async { link }
        })
        .await
    }

    pub fn log(&self) -> String {
        String::from_utf8_lossy(&std::fs::read(self.scratch.path().join("log")).unwrap_or_default()).into_owned()
    }

    /// Ctrl-C, which a terminal sends to the whole process group.
    pub fn interrupt(&mut self) {
        let mut child = self.process.take().expect("it runs");
        kill_process_group(Pid::from_child(&child), Signal::INT).expect("it runs");
        let _open = child.stdin.take();
        assert_eq!(child.wait().expect("it ends").code(), Some(0));
    }

    /// kill -9, of hearth alone.
    pub fn kill(&mut self) {
        if let Some(mut child) = self.process.take() {
            child.kill().and_then(|()| child.wait()).expect("it can be killed");
        }
    }

    /// The processes `mariadbd` that work in this folder.
    pub fn servers(&self) -> Vec<Pid> {
        let is_ours = |process: &PathBuf| {
            std::fs::read_to_string(process.join("comm")).is_ok_and(|name| name == "mariadbd\n")
                && process.join("cwd").read_link().is_ok_and(|dir| dir.starts_with(&self.path))
        };
        let processes = std::fs::read_dir("/proc").expect("it is mounted").flatten().map(|entry| entry.path());
        processes
            .filter(is_ours)
            .filter_map(|process| Pid::from_raw(process.file_name()?.to_str()?.parse().ok()?))
            .collect()
    }

    /// Registers the simulated meter `name` on a line of its own, and waits until a reading of it is in the database.
    pub async fn add_meter(&self, name: &str) {
        self.succeeds(&format!("line add {name}-line 127.0.0.1:{}", field::serve([1])));
        self.succeeds(&format!("meter add {name} {name}-line 1"));
        self.read_meter(name);
        eventually("the reading is stored", || async { self.has_reading(name).then_some(()) }).await;
    }

    pub fn read_meter(&self, name: &str) {
        self.succeeds(&format!("command submit {name} read-now --wait"));
    }

    /// How many the database has; 0 while it does not say.
    pub fn readings(&self, meter: &str) -> usize {
        String::from_utf8_lossy(&self.run(&format!("reading list {meter} -o csv")).stdout).lines().skip(1).count()
    }

    pub fn has_reading(&self, meter: &str) -> bool {
        self.readings(meter) > 0
    }

    /// Whether the console takes `link`, with [`PASSWORD`] as the new password.
    pub async fn logs_in(&self, link: &str) -> bool {
        let code = link.trim_end().strip_prefix(&format!("https://{}/#", self.address)).expect(link);
        self.session(&serde_json::json!({ "link": code, "password": PASSWORD })).await == 200
    }

    /// The HTTP status with which the console answers this login.
    pub async fn session(&self, login: &serde_json::Value) -> u16 {
        let (data_dir, json) = (self.path.join("hearth-data"), "Content-Type: application/json\r\n");
        let answer = access::request(&data_dir, &self.address, ("POST", "/session"), json, &login.to_string()).await;
        let answer = answer.expect("the node answers");
        answer.split(' ').nth(1).and_then(|status| status.parse().ok()).expect(&answer)
    }
}

impl Drop for Folder {
    fn drop(&mut self) {
        self.kill();
        if std::thread::panicking() {
            eprintln!("--- hearth up\n{}", self.log());
        }
    }
}
