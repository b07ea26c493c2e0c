//! The controllers of the town's stations: PLCs on Modbus TCP with a profile of their own, and the alarm rule on their pressure. They
//! have no ledger, so the judge leaves their readings out.

use std::path::Path;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

use anyhow::{Context as _, Result};
use api_messages::admin::alarms_client::AlarmsClient;
use api_messages::admin::{LineSpec, MeterSpec, SetAlarmRuleRequest};
use meter_protocols::modbus::mbap;
use meter_protocols::modbus::payload::Table;
use meter_protocols::modbus::slave::Bank;
use tokio::io::{AsyncReadExt as _, AsyncWriteExt as _};
use tokio::net::{TcpListener, TcpStream};
use tokio_util::sync::CancellationToken;

use super::client::Client;
use super::events::EventLog;
use crate::clock::{MICROS_PER_SECOND, Stamp};
use crate::programs::{Cluster, PROFILES};
use crate::town::{Station, Town};

const PROFILE: &str = "town-plc";
/// The secondary pressure, bar: as usual, and with a leak. The rule's limit lies between them.
const USUAL_BAR: f64 = 3.2;
const LEAKING_BAR: f64 = 1.4;
const LIMIT_BAR: &str = "2";
const CLEARS_AT_BAR: &str = "2.5";
/// The pressures follow the load, in a wave of this period, s.
const WAVE_S: f64 = 900.0;

/// The controllers, in the order of their stations.
#[derive(Debug)]
pub(super) struct Controllers(Vec<Arc<Controller>>);

#[derive(Debug)]
struct Controller {
    station: Station,
    endpoint: String,
    is_leaking: AtomicBool,
}

/// Puts the controllers' profile where the nodes in `dir` find it.
pub(super) fn write_profile(dir: &Path) -> Result<()> {
    let folder = dir.join(PROFILES);
    std::fs::create_dir_all(&folder).with_context(|| folder.display().to_string())?;
    let file = folder.join(format!("{PROFILE}.toml"));
    std::fs::write(&file, include_str!("town-plc.toml")).with_context(|| file.display().to_string())
}

impl Controllers {
    /// Starts a controller in each of the first `most` stations. They answer until `stop`.
    pub(super) async fn start(town: &Town, most: usize, stop: &CancellationToken) -> Result<Self> {
        let mut all = Vec::new();
        for station in town.stations().take(most) {
            let listener = TcpListener::bind("127.0.0.1:0").await.context("a controller's port")?;
            let endpoint = format!("modbus-tcp://{}", listener.local_addr()?);
            let controller = Arc::new(Controller { station, endpoint, is_leaking: AtomicBool::new(false) });
            tokio::spawn(stop.clone().run_until_cancelled_owned(Arc::clone(&controller).serve(listener, stop.clone())));
            all.push(controller);
        }
        Ok(Self(all))
    }

    /// Adds their lines, themselves and the rule to the cluster.
    pub(super) async fn register(
        &self,
        cluster: &Cluster,
        client: &Client,
        interval_s: u32,
        events: &EventLog,
    ) -> Result<()> {
        if self.0.is_empty() {
            return Ok(());
        }
        cluster.import_lines(self.0.iter().map(|controller| controller.line()).collect()).await?;
        cluster.import_meters(self.0.iter().map(|controller| controller.meter(interval_s)).collect()).await?;
        let rule = SetAlarmRuleRequest {
            name: "low-pressure".to_owned(),
            selector: format!("profile={PROFILE}"),
            quantity: "secondary pressure".to_owned(),
            below: LIMIT_BAR.to_owned(),
            clears_at: CLEARS_AT_BAR.to_owned(),
            duration_ms: u64::from(interval_s) * 1_000,
            severity: "critical".to_owned(),
            ..Default::default()
        };
        AlarmsClient::new(client.any_console()?).set_rule(rule).await.context("the rule on low pressure")?;
        events.add_with_command("the stations' controllers have a rule on low pressure", "hearth alarm rule list");
        Ok(())
    }

    /// Whether `meter` is the name of one of them.
    pub(super) fn has(&self, meter: &str) -> bool {
        self.0.iter().any(|controller| controller.name() == meter)
    }

    /// Lets the network of the station with this name leak, or repairs it; without a name, that of the first one.
    pub(super) fn toggle_leak(&self, station: Option<&str>, events: &EventLog) -> Result<()> {
        let found = self.0.iter().find(|it| station.is_none_or(|station| it.station.name == station));
        let controller = found.with_context(|| {
            let names = Vec::from_iter(self.0.iter().map(|it| it.station.name.as_str())).join(", ");
            format!("station \"{}\" has no controller: use one of {names}", station.unwrap_or_default())
        })?;
        let name = &controller.station.name;
        events.add(if controller.is_leaking.fetch_not(Ordering::Relaxed) {
            format!("the leak at station {name} is repaired")
        } else {
            format!("the network of station {name} leaks: its pressure falls to {LEAKING_BAR} bar")
        });
        Ok(())
    }
}

impl Controller {
    fn name(&self) -> String {
        format!("plc-{}", self.station.name.to_lowercase().replace(' ', "-"))
    }

    fn line(&self) -> LineSpec {
        LineSpec {
            name: self.name(),
            endpoint: self.endpoint.clone(),
            labels: self.station.labels.clone(),
            ..Default::default()
        }
    }

    fn meter(&self, interval_s: u32) -> MeterSpec {
        MeterSpec {
            name: self.name(),
            line: self.name(),
            dialect: "modbus".to_owned(),
            address: "1".to_owned(),
            profile: PROFILE.to_owned(),
            interval_s,
            ..Default::default()
        }
    }

    /// The holding registers from 0 on, as `town-plc.toml` lists them.
    fn registers(&self, at: f64) -> [u16; 7] {
        let is_leaking = self.is_leaking.load(Ordering::Relaxed);
        let wave = (at / WAVE_S * std::f64::consts::TAU).sin();
        let supply = self.station.supply.celsius(at);
        let secondary_bar = if is_leaking { LEAKING_BAR } else { USUAL_BAR } + 0.05 * wave;
        let pumps = if is_leaking { 3.0 } else { 1.0 };
        let return_ = 20.0 + 0.45 * (supply - 20.0);
        let outdoor = self.station.outdoor.at(at);
        [
            820.0 + 15.0 * wave,
            430.0 - 8.0 * wave,
            10.0 * outdoor,
            10.0 * supply,
            10.0 * return_,
            100.0 * secondary_bar,
            pumps,
        ]
        .map(|number| (number.round() as i16).cast_unsigned())
    }

    async fn serve(self: Arc<Self>, listener: TcpListener, stop: CancellationToken) {
        while let Ok((stream, _)) = listener.accept().await {
            tokio::spawn(stop.clone().run_until_cancelled_owned(Arc::clone(&self).answer(stream)));
        }
    }

    /// Answers the requests of one connection, until that ends.
    async fn answer(self: Arc<Self>, mut stream: TcpStream) -> std::io::Result<()> {
        let mut scanner = mbap::Scanner::new();
        let mut bytes = Vec::new();
        while stream.read_buf(&mut bytes).await? > 0 {
            scanner.push(&std::mem::take(&mut bytes));
            while let Some(Ok(request)) = scanner.next() {
                let mut bank = Bank::default();
                bank.put(Table::Holding, 0, &self.registers((Stamp::now().wall / MICROS_PER_SECOND) as f64));
                stream.write_all(&mbap::Frame { pdu: bank.answer(&request.pdu), ..request }.encode()).await?;
            }
        }
        Ok(())
    }
}
