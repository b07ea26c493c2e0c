//! One server of the testbed: a node, its disk and its wall clock.

use std::net::SocketAddr;
use std::path::Path;

use anyhow::{Context, Result};
use tokio::sync::Mutex;

use crate::programs::network::Party;
use crate::programs::{Disk, Node, WallClock};
use crate::suite::history::{Exit, Recorder, now};

const SPOOL: [&str; 2] = ["spool.redb", "spool.replay"];

pub struct Server {
    pub number: u8,
    /// That of its node.
    pub name: String,
    pub address: SocketAddr,
    pub clock: Option<WallClock>,
    /// Held by the fault that has the process or the disk. Another one waits.
    pub machine: Mutex<Machine>,
}

pub struct Machine {
    pub node: Node,
    disk: Option<Disk>,
}

impl Server {
    pub fn new(number: u8, node: Node, disk: Option<Disk>, clock: Option<WallClock>) -> Self {
        Self {
            number,
            name: node.name.clone(),
            address: node.address,
            clock,
            machine: Mutex::new(Machine { node, disk }),
        }
    }

    pub const fn party(&self) -> Party {
        Party::Host(self.number)
    }
}

impl Machine {
    pub fn disk(&self) -> Result<&Disk> {
        self.disk.as_ref().context("this run has no disks of its own")
    }

    /// Records it if the node has ended by itself.
    pub fn has_exited(&mut self, recorder: &Recorder) -> bool {
        let at = self.node.ended_at().unwrap_or_else(now);
        let exit = self.node.ended().map(|text| Exit { at, node: self.node.name.clone(), text });
        exit.map(|exit| recorder.with(|history| history.exits.push(exit))).is_some()
    }

    /// kill -9, unless the node has ended already.
    pub async fn kill(&mut self, recorder: &Recorder) -> Result<()> {
        self.has_exited(recorder);
        if self.node.is_up() {
            self.node.kill().await?;
        }
        Ok(())
    }

    /// Stops the node in good order, unless it has ended already. If that goes wrong, it is recorded.
    pub async fn stop(&mut self, recorder: &Recorder) {
        self.has_exited(recorder);
        if self.node.is_up()
            && let Err(error) = self.node.stop().await
            // A node that has only just been started does not handle the signal yet.
            && !error.to_string().contains("stopped with signal: 15")
        {
            let exit = Exit { at: now(), node: self.node.name.clone(), text: format!("{error:#}") };
            recorder.with(|history| history.exits.push(exit));
        }
    }

    /// Starts the node unless it runs.
    pub fn start(&mut self, recorder: &Recorder) -> Result<()> {
        self.has_exited(recorder);
        if !self.node.is_up() {
            self.node.start()?;
        }
        Ok(())
    }

    /// Empties the data directory. With `keeps_spool`, the spool waits beside it for [`Self::take_spool_back`].
    pub fn wipe(&self, keeps_spool: bool) -> Result<()> {
        let data = self.node.data_dir();
        for name in SPOOL.into_iter().filter(|name| keeps_spool && data.join(name).exists()) {
            move_file(&data.join(name), &data.with_file_name(name))?;
        }
        for entry in std::fs::read_dir(&data).into_iter().flatten().flatten() {
            let path = entry.path();
            let removed = if path.is_dir() { std::fs::remove_dir_all(&path) } else { std::fs::remove_file(&path) };
            removed.with_context(|| path.display().to_string())?;
        }
        Ok(())
    }

    pub fn take_spool_back(&self) -> Result<()> {
        let data = self.node.data_dir();
        for name in SPOOL.into_iter().filter(|name| data.with_file_name(name).exists()) {
            move_file(&data.with_file_name(name), &data.join(name))?;
        }
        Ok(())
    }
}

/// Also a folder. Between file systems, and so that a power loss does not undo it.
fn move_file(from: &Path, to: &Path) -> Result<()> {
    if from.is_dir() {
        std::fs::create_dir_all(to)?;
        for entry in std::fs::read_dir(from)? {
            let name = entry?.file_name();
            move_file(&from.join(&name), &to.join(name))?;
        }
        return Ok(std::fs::remove_dir(from)?);
    }
    let moved = || {
        std::fs::copy(from, to)?;
        std::fs::File::open(to)?.sync_all()?;
        std::fs::remove_file(from)
    };
    moved().with_context(|| format!("moving {} to {}", from.display(), to.display()))
}
