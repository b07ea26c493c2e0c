//! A private MQTT broker. It keeps its sessions in memory only, and logs every packet.

use std::net::{Ipv4Addr, SocketAddr};
use std::path::Path;

use anyhow::{Context as _, Result};

use super::{Process, Program, find, free_address};

/// It ends when this is dropped.
#[derive(Debug)]
pub struct Mosquitto {
    pub address: SocketAddr,
    program: Program,
    process: Option<Process>,
}

impl Mosquitto {
    /// With its files in `dir`. It does not run yet.
    pub fn new(dir: &Path, host: Ipv4Addr) -> Result<Self> {
        let path = find("mosquitto").context("mosquitto is not on this machine: run `make needs-mosquitto`")?;
        let (address, config) = (free_address(host)?, dir.join("mosquitto.conf"));
        // If it changed its user, the kernel would no longer end it with this program.
        let text = format!(
            "user root\nlistener {} {host}\nallow_anonymous true\npersistence false\nmax_queued_messages 0\nlog_type all\n",
            address.port()
        );
        std::fs::write(&config, text).with_context(|| config.display().to_string())?;
        let (args, log) = (vec!["-c".into(), config.into()], dir.join("mosquitto.log"));
        let program = Program { name: "mosquitto".to_owned(), path, args, env: Vec::new(), log };
        Ok(Self { address, program, process: None })
    }

    pub fn start(&mut self) -> Result<()> {
        self.process = Some(self.program.start()?);
        Ok(())
    }

    /// kill -9
    pub async fn kill(&mut self) -> Result<()> {
        self.process.take().context("mosquitto does not run")?.kill().await
    }

    /// Of all its processes.
    pub fn log(&self) -> Result<String> {
        std::fs::read_to_string(&self.program.log).with_context(|| self.program.log.display().to_string())
    }
}
