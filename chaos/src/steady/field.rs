//! The field of a steady load: the same meters as ever on lines that take no time, noted in few bytes.
//!
//! ```text
//!   connection --bytes--> scanner --frame--> meters of the line --answer--> connection
//!                                                 +--> notes: which reading, when
//! ```
//!
//! The answers of sampled meters are also announced on standard output. One thread serves all lines of a part: the meters must not take from the processors what is to be measured.
//!
//! A moment is taken before its answer is handed to the system; an answer is noted after it was taken. When standard
//! input closes, the last answer on each connection is noted as in flight.

use std::cell::RefCell;
use std::collections::{BTreeMap, HashMap};
use std::io::Write as _;
use std::net::{Ipv4Addr, SocketAddr};
use std::path::{Path, PathBuf};
use std::process::Stdio;
use std::rc::Rc;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use tokio::io::{AsyncBufReadExt, AsyncReadExt, AsyncWriteExt, BufReader, Lines};
use tokio::net::{TcpListener, TcpStream};
use tokio::process::{Child, ChildStdout, Command};
use tokio::sync::mpsc::UnboundedSender;
use tokio::sync::oneshot;
use tokio::task::{LocalSet, spawn_local};
use tokio::time::{sleep, timeout};

use super::notes::{Given, Note, Writer};
use super::plant::Plant;
use crate::clock::{Stamp, micros};
use crate::field::config::{Config, LineConfig};
use crate::field::meter::{LineMeters, Meter};
use crate::field::reply::Reply;
use crate::field::request_scanner::RequestScanner;
use crate::field::tcp::ReservedPort;
use crate::judge::answers::SETTLED;
use crate::ledger::{AnswerKind, Speaker};

/// What is said when every line can be reached, after one line of text with each endpoint.
pub const READY: &str = "ready";
/// Bytes taken from a connection at once.
const READ_BYTES: usize = 512;

/// Serves a part of the plant until standard input closes; says where, line by line.
pub fn serve(plant: &Plant, part: u32, dir: &Path) -> Result<()> {
    let config = plant.config(dir, part)?;
    let open_files = getrlimit(Resource::Nofile);
    setrlimit(Resource::Nofile, Rlimit { current: open_files.maximum, ..open_files }).context("open files")?;
    let notes = Rc::new(RefCell::new(Notes::new(*plant, Writer::create(dir)?)));
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().context("a runtime")?;
    LocalSet::new().block_on(&runtime, async {
        open(plant, part, config, &notes).await?;
        input_closed().await;
        notes.borrow_mut().end()
    })
}

async fn open(plant: &Plant, part: u32, config: Config, notes: &Rc<RefCell<Notes>>) -> Result<()> {
    // One address has too few ports for all parts.
    let host = Ipv4Addr::new(127, 0, u8::try_from(part).context("so many parts")?, 1);
    let mut told = String::new();
    for (number, line) in plant.lines_of(part).zip(&config.lines) {
        let listener = ReservedPort::take_at(host, 0)?.listen()?;
        told += &format!("tcp://{}\n", listener.local_addr().context("a listener's own address")?);
        let line =
            Line::new(&config, line, plant.meters_of(number).start, Duration::from_millis(plant.answer_ms(number)))?;
        spawn_local(accept(listener, Rc::new(line), Rc::clone(notes)));
    }
    let mut out = std::io::stdout().lock();
    writeln!(out, "{told}{READY}").and_then(|()| out.flush()).context("standard output")
}

/// Waits on a thread of its own: a read of standard input cannot be cancelled.
async fn input_closed() {
    let (closed, wait) = oneshot::channel();
    std::thread::spawn(move || {
        // An input that cannot be read is as good as closed.
        let _ = std::io::copy(&mut std::io::stdin(), &mut std::io::sink());
        let _ = closed.send(());
    });
    let _ = wait.await;
}

/// A line's meters.
struct Line {
    meters: RefCell<LineMeters>,
    numbers: HashMap<String, u32>,
    delay: Duration,
}

impl Line {
    fn new(config: &Config, line: &LineConfig, first: u32, delay: Duration) -> Result<Self> {
        let meters = line.named.iter().map(|meter| Meter::new(config, meter)).collect::<Result<_>>()?;
        let numbers = (first..).zip(&line.named).map(|(number, meter)| (meter.name.clone(), number)).collect();
        Ok(Self { meters: RefCell::new(LineMeters::new(meters, false)), numbers, delay })
    }
}

async fn accept(listener: TcpListener, line: Rc<Line>, notes: Rc<RefCell<Notes>>) {
    // A connection that is gone before it was taken is its speaker's affair.
    loop {
        if let Ok((stream, peer)) = listener.accept().await {
            spawn_local(connection(stream, peer, Rc::clone(&line), Rc::clone(&notes)));
        }
    }
}

async fn connection(mut stream: TcpStream, peer: SocketAddr, line: Rc<Line>, notes: Rc<RefCell<Notes>>) {
    // Without it the kernel gathers small pieces: slower, never wrong.
    let _ = stream.set_nodelay(true);
    let number = notes.borrow_mut().opened();
    let speaker = Speaker::Tcp { peer, connection: number };
    let mut scanner = RequestScanner::new(line.meters.borrow().dialects());
    let mut buffer = [0; READ_BYTES];
    while let Ok(count @ 1..) = stream.read(&mut buffer).await {
        for heard in scanner.push(buffer.get(..count).unwrap_or_default(), Stamp::now(), &speaker) {
            let asked = heard.frame.map(|frame| line.meters.borrow_mut().handle(&frame, heard.at));
            for asked in asked.into_iter().flatten() {
                let (Some(meter), Some(reply)) = (asked.meter, asked.reply) else { continue };
                if !line.delay.is_zero() {
                    sleep(line.delay).await;
                }
                let at = Stamp::now();
                if stream.write_all(&reply.bytes).await.is_ok() {
                    notes.borrow_mut().answered(number, line.numbers.get(&meter).copied(), heard.at, at, &reply);
                }
            }
        }
    }
    notes.borrow_mut().closed(number);
}

/// What was answered, and what each connection got last.
struct Notes {
    plant: Plant,
    writer: Option<Writer>,
    connections: u64,
    last: BTreeMap<u64, Given>,
    failed: Option<anyhow::Error>,
}

impl Notes {
    const fn new(plant: Plant, writer: Writer) -> Self {
        Self { plant, writer: Some(writer), connections: 0, last: BTreeMap::new(), failed: None }
    }

    fn opened(&mut self) -> u64 {
        self.connections += 1;
        self.connections
    }

    fn answered(&mut self, connection: u64, meter: Option<u32>, asked: Stamp, at: Stamp, reply: &Reply) {
        let (Some(meter), Some(values), AnswerKind::Reading) = (meter, &reply.values, reply.kind) else { return };
        let given = Given::new(meter, asked.wall / 1000, at, values);
        self.last.insert(connection, given);
        self.write(Note::Given(given));
        if self.plant.is_sampled(meter) {
            // Nobody may be listening.
            let _ = writeln!(std::io::stdout(), "{meter} {}", at.wall / 1000);
        }
    }

    fn closed(&mut self, connection: u64) {
        if let Some(Given { meter, volume, .. }) = self.last.remove(&connection) {
            self.write(Note::InFlight { meter, volume });
        }
    }

    fn write(&mut self, note: Note) {
        let written = self.writer.as_mut().map_or(Ok(()), |writer| writer.write(note));
        self.failed = self.failed.take().or(written.err());
    }

    fn end(&mut self) -> Result<()> {
        let end = Stamp::now();
        let fresh =
            std::mem::take(&mut self.last).into_values().filter(|last| end.mono - last.at.mono < micros(SETTLED));
        for Given { meter, volume, .. } in fresh {
            self.write(Note::InFlight { meter, volume });
        }
        let writer = self.writer.take().context("notes that were ended before")?;
        self.failed.take().map_or(Ok(()), Err)?;
        writer.end(end)
    }
}

const START_LIMIT: Duration = Duration::from_secs(60);
const STOP_LIMIT: Duration = Duration::from_secs(30);

/// A sampled meter has answered: its number, and when, Unix ms.
pub type Announcement = (u32, i64);

/// The process.
#[derive(Debug)]
pub struct FieldProcess {
    /// Where its lines are, in the plant's order.
    pub endpoints: Vec<String>,
    /// Has its notes.
    pub dir: PathBuf,
    child: Child,
}

impl FieldProcess {
    /// Starts that of one part, with a directory in `root`.
    pub async fn start(
        plant: &Plant,
        part: u32,
        root: &Path,
        announced: UnboundedSender<Announcement>,
    ) -> Result<Self> {
        let dir = root.join(format!("field-{part}"));
        std::fs::create_dir_all(&dir).with_context(|| format!("field directory {}", dir.display()))?;
        let Plant { rate, interval_s, per_line, mbus, city, seed } = *plant;
        let numbers = [("--rate", rate), ("--interval-s", interval_s), ("--per-line", per_line), ("--part", part)];
        let numbers = numbers.into_iter().chain(city.map(|meters| ("--city", meters)));
        let mut command = Command::new(std::env::current_exe().context("this program's own path")?);
        command.arg("steady-field").arg("--dir").arg(&dir).args(mbus.then_some("--mbus")).arg(format!("--seed={seed}"));
        command.args(numbers.map(|(name, number)| format!("{name}={number}")));
        command.stdin(Stdio::piped()).stdout(Stdio::piped()).kill_on_drop(true);
        let mut child = command.spawn().context("the field's process")?;
        let mut said = BufReader::new(child.stdout.take().context("the field's output")?).lines();
        let endpoints =
            timeout(START_LIMIT, endpoints(&mut said)).await.context("the field is not ready in time")??;
        tokio::spawn(async move {
            while let Ok(Some(line)) = said.next_line().await {
                let numbers = line.split_once(' ').and_then(|(meter, at)| meter.parse().ok().zip(at.parse().ok()));
                // The sampler may have ended.
                let _ = numbers.map(|announcement| announced.send(announcement));
            }
        });
        Ok(Self { endpoints, dir, child })
    }

    /// Its process id.
    pub fn pid(&self) -> Option<u32> {
        self.child.id()
    }

    /// Has it answer nothing more and complete its notes.
    pub async fn stop(&mut self) -> Result<()> {
        drop(self.child.stdin.take());
        let ended = timeout(STOP_LIMIT, self.child.wait()).await.context("the field does not end")?;
        ensure!(ended.context("the field's end")?.success(), "the field failed: see what it said");
        Ok(())
    }
}

async fn endpoints(said: &mut Lines<BufReader<ChildStdout>>) -> Result<Vec<String>> {
    let mut endpoints = Vec::new();
    loop {
        let line = said.next_line().await.context("the field's output")?.context("the field ended")?;
        if line == READY {
            return Ok(endpoints);
        }
        endpoints.push(line);
    }
}
