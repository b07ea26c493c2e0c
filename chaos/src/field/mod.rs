//! A field of simulated lines, served until it is told to stop.
//!
//! ```text
//!   config ---> lines (tcp | rfc2217 | udp | pty | dial-in | modbus-tcp) of meters (mbus | cjt188 | modbus | optical: physics, valve, faults)
//!      |             |
//!      |             +--> ledger.jsonl     every byte heard and said
//!      +--> lines.csv, meters.csv          what hearth imports
//! ```
//!
//! When [`Field::open`] returns, every endpoint can be reached; when [`Field::close`] returns, the ledger is whole.

pub mod calendar;
pub mod cjt188;
pub mod config;
pub mod curve;
pub mod dialin;
pub mod faults;
pub mod gauge;
pub mod generate;
pub mod import;
pub mod instrument;
pub mod line;
pub mod line_timing;
pub mod load;
pub mod mbus;
pub mod meter;
pub mod modbus;
pub mod optical;
pub mod physics;
pub mod reply;
pub mod request_scanner;
pub mod responder;
mod stalls;
pub mod supply;
pub mod tcp;
pub mod telnet;
pub mod terminal;
pub mod udp;

use std::collections::BTreeMap;
use std::net::Ipv4Addr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::atomic::Ordering;
use std::time::Duration;

use anyhow::{Context, Result, bail};
use metering_model::meter::Dialect;
use tokio::sync::mpsc;
use tokio_util::sync::CancellationToken;
use tokio_util::task::TaskTracker;

use crate::clock::{Stamp, micros};
use crate::ledger::{Event, FILE_NAME, Ledger, LedgerFile, LineFacts, MeterFacts};
use config::{Config, LineConfig, LineKind};
use line::{Line, Shared};
use line_timing::LineTiming;
use meter::{LineMeters, Meter};
use tcp::ReservedPort;
use terminal::Holders;

/// A running field.
#[derive(Debug)]
pub struct Field {
    dir: PathBuf,
    endpoints: Vec<String>,
    ports: Vec<ReservedPort>,
    lines: BTreeMap<String, Arc<Line>>,
    shared: Shared,
    file: LedgerFile,
}

impl Field {
    /// Opens all lines and writes the import files.
    pub async fn open(config: &Config) -> Result<Self> {
        Self::open_at(config, Ipv4Addr::LOCALHOST).await
    }

    /// The same, with gateways and DTUs at another address of this machine.
    pub async fn open_at(config: &Config, host: Ipv4Addr) -> Result<Self> {
        let dir = prepare(&config.dir)?;
        let config = &Config { dir: dir.clone(), ..config.clone() };
        let (ledger, file) = Ledger::create(&dir.join(FILE_NAME)).await?;
        ledger.write(Event::Start { at: Stamp::now(), seed: config.seed });
        let (stop, tasks) = (CancellationToken::new(), TaskTracker::new());
        let shared = Shared { ledger: Arc::new(ledger), stop, tasks, muted: Arc::default(), host };
        shared.spawn(stalls::watch(Arc::clone(&shared.ledger)));
        let mut field = Self { dir, endpoints: Vec::new(), ports: Vec::new(), lines: BTreeMap::new(), shared, file };
        field.open_lines(config).await?;
        import::write(config, &field.endpoints)?;
        Ok(field)
    }

    /// Where its files are.
    pub fn dir(&self) -> &Path {
        &self.dir
    }

    /// The endpoints of its lines, in the config's order.
    pub fn endpoints(&self) -> &[String] {
        &self.endpoints
    }

    /// Every entry of its ledger from now on, until it is closed.
    pub fn follow(&self) -> mpsc::UnboundedReceiver<Event> {
        self.shared.ledger.follow()
    }

    /// The line of this name, to disturb it.
    pub fn line(&self, name: &str) -> Result<&Line> {
        self.lines.get(name).map(Arc::as_ref).with_context(|| format!("the field has no line {name}"))
    }

    /// No meter answers any more (`true`), or all do again that did before.
    pub fn mute(&self, muted: bool) {
        self.shared.muted.store(muted, Ordering::Relaxed);
    }

    /// Fails when the ledger can no longer be written.
    pub fn check(&self) -> Result<()> {
        if self.file.has_failed() {
            bail!("ledger in {}: cannot be written any more", self.dir.display())
        } else {
            Ok(())
        }
    }

    /// Stops all lines and completes the ledger.
    ///
    /// Keep the ports it returns for as long as nodes may still call them: otherwise the system may give one to another
    /// field, and its meters would answer.
    pub async fn close(self) -> Result<Vec<ReservedPort>> {
        let Self { shared, file, ports, lines, .. } = self;
        shared.stop.cancel();
        shared.tasks.close();
        shared.tasks.wait().await;
        shared.ledger.write(Event::Stop { at: Stamp::now() });
        drop((shared, lines));
        file.close().await?;
        Ok(ports)
    }

    async fn open_lines(&mut self, config: &Config) -> Result<()> {
        let holders = Arc::new(Holders::new(self.shared.clone())?);
        for (index, line) in config.lines.iter().enumerate() {
            let endpoint = match line.kind {
                LineKind::Tcp => self.open_tcp(config, line, "tcp")?,
                LineKind::ModbusTcp => self.open_tcp(config, line, "modbus-tcp")?,
                LineKind::Rfc2217 => self.open_tcp(config, line, "rfc2217")?,
                LineKind::Udp => self.open_udp(config, line).await?,
                LineKind::Serial => self.open_terminal(config, line, index, &holders)?,
                LineKind::DialIn => self.open_dialin(config, line)?,
            };
            self.endpoints.push(endpoint);
        }
        if config.lines.iter().any(|line| line.kind == LineKind::Serial) {
            self.shared.spawn(async move { holders.run().await });
        }
        Ok(())
    }

    fn open_tcp(&mut self, config: &Config, line: &LineConfig, scheme: &str) -> Result<String> {
        let port = ReservedPort::take_at(self.shared.host, line.port).with_context(|| format!("line {}", line.name))?;
        let listener = port.listen().with_context(|| format!("line {}", line.name))?;
        self.ports.push(port);
        let endpoint = format!("{scheme}://{}", listener.local_addr().context("listener's own address")?);
        let telnet_baud = (line.kind == LineKind::Rfc2217).then(|| line.told_baud());
        let line = self.build(config, line, &endpoint)?;
        self.shared.spawn(tcp::serve(line, listener, telnet_baud));
        Ok(endpoint)
    }

    async fn open_udp(&mut self, config: &Config, line: &LineConfig) -> Result<String> {
        let socket = udp::bind(self.shared.host, line.port).await.with_context(|| format!("line {}", line.name))?;
        let endpoint = format!("udp://{}", socket.local_addr().context("socket's own address")?);
        let line = self.build(config, line, &endpoint)?;
        self.shared.spawn(udp::serve(line, socket));
        Ok(endpoint)
    }

    fn open_terminal(
        &mut self,
        config: &Config,
        line: &LineConfig,
        index: usize,
        holders: &Arc<Holders>,
    ) -> Result<String> {
        let link = self.dir.join(format!("tty{index}"));
        let endpoint = format!("serial://{}", link.display());
        let terminal = terminal::open(&line.name, &link, holders)?;
        let line = self.build(config, line, &endpoint)?;
        self.shared.spawn(terminal::serve(line, terminal));
        Ok(endpoint)
    }

    fn open_dialin(&mut self, config: &Config, line: &LineConfig) -> Result<String> {
        let unit = line.unit.clone().with_context(|| format!("line {}: no unit", line.name))?;
        let endpoint = format!("dialin://{}", unit.id);
        let line = self.build(config, line, &endpoint)?;
        self.shared.spawn(dialin::serve(line, unit));
        Ok(endpoint)
    }

    /// Builds a line's meters and tells the ledger of both.
    fn build(&mut self, config: &Config, line: &LineConfig, endpoint: &str) -> Result<Arc<Line>> {
        let extra = Duration::from_millis(config.extra_answer_ms);
        let told = LineTiming::new(line.told_baud(), extra);
        let timing = line.timing(extra);
        let facts = line_facts(line, endpoint, extra, told);
        self.shared.ledger.write(Event::Line(facts.clone()));
        let mut meters = Vec::with_capacity(line.named.len());
        for meter in &line.named {
            meters.push(Meter::new(config, meter)?);
            self.shared.ledger.write(Event::Meter(meter_facts(config, line, meter)));
        }
        let meters = LineMeters::new(meters, line.kind == LineKind::ModbusTcp);
        let built = Line::new(facts, timing, line.echo, meters, self.shared.clone());
        self.lines.insert(line.name.clone(), Arc::clone(&built));
        Ok(built)
    }
}

fn prepare(dir: &Path) -> Result<PathBuf> {
    std::fs::create_dir_all(dir).with_context(|| format!("field directory {}", dir.display()))?;
    dir.canonicalize().with_context(|| format!("field directory {}", dir.display()))
}

fn line_facts(line: &LineConfig, endpoint: &str, extra: Duration, told: LineTiming) -> LineFacts {
    let longest = told.answer_time(Dialect::Mbus).max(told.answer_time(Dialect::Cjt188));
    LineFacts {
        line: line.name.clone(),
        endpoint: endpoint.to_owned(),
        baud: line.told_baud(),
        extra_answer_us: micros(extra),
        answer_timeout_us: micros(longest + told.characters(meter_protocols::mbus::frame::LONGEST)),
    }
}

fn meter_facts(config: &Config, line: &LineConfig, meter: &config::MeterConfig) -> MeterFacts {
    MeterFacts {
        meter: meter.name.clone(),
        line: line.name.clone(),
        dialect: meter.dialect.clone(),
        address: meter.address.clone(),
        interval_s: config.interval_s,
        offset_s: config.offset_s,
        valve: meter.valve,
        faulty: meter.fault != config::Fault::default(),
    }
}
