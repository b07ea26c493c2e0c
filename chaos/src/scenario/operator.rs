//! What an operator does in the scenarios of backup and recovery: types commands, copies folders, and waits.

use std::path::Path;
use std::process::Stdio;
use std::time::Instant;

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use tokio::process::Command;
use tokio::time::{sleep, timeout};

use super::site::{LOOK_EVERY, PATIENCE};
use super::{Checks, Setup, Site};
use crate::field::import;
use crate::programs::{CONTEXTS_VARIABLE, Host, Node};

/// An exit code of `hearth`.
const NO_LEADER: i32 = 3;

/// Runs `hearth` in the scenario's folder, against the nodes that are up. `line` is split at spaces; `~` is a space within a word.
pub async fn hearth(setup: &Setup, site: &Site, line: &str) -> Result<String> {
    let mut command = Command::new(&setup.hearth);
    command
        .args(line.split(' ').map(|word| word.replace('~', " ")))
        .current_dir(&setup.dir)
        .stdin(Stdio::null())
        .kill_on_drop(true);
    command.args(site.cluster.up().map(|node| format!("--at={}", node.address)));
    command.env(CONTEXTS_VARIABLE, site.cluster.contexts());
    let wait = Wait::until("the cluster has a leader");
    let output = loop {
        let output =
            timeout(PATIENCE, command.output()).await.with_context(|| format!("hearth {line} does not end"))??;
        // A busy machine causes elections. Nothing was changed or shown, so an operator tries again.
        if output.status.code() != Some(NO_LEADER) || !output.stdout.is_empty() {
            break output;
        }
        wait.pause().await?;
    };
    let (out, err) = (String::from_utf8_lossy(&output.stdout), String::from_utf8_lossy(&output.stderr));
    ensure!(output.status.success(), "{}: {}{}", output.status, out, err.trim());
    Ok(out.into_owned())
}

/// The array `name` of an answer in JSON.
pub async fn list(setup: &Setup, site: &Site, line: &str, name: &str) -> Result<Vec<Value>> {
    let answer: Value = serde_json::from_str(&hearth(setup, site, &format!("{line} -o json")).await?)?;
    answer.get(name).and_then(Value::as_array).cloned().with_context(|| format!("no {name} in {answer}"))
}

/// Checks that something failed, and said `words`.
pub fn refused<T>(checks: &mut Checks, claim: &str, result: Result<T>, words: &str) {
    let said = result.map_or_else(|error| format!("{error:#}"), |_| "it was done".to_owned());
    checks.add(claim, said.contains(words), said.lines().rfind(|line| line.contains(words)).unwrap_or(&said).trim());
}

/// Paces a loop that waits for something.
pub struct Wait(&'static str, Instant);

impl Wait {
    pub fn until(what: &'static str) -> Self {
        Self(what, Instant::now())
    }

    pub async fn pause(&self) -> Result<()> {
        ensure!(self.1.elapsed() < PATIENCE, "not within {PATIENCE:?}: {}", self.0);
        sleep(LOOK_EVERY).await;
        Ok(())
    }
}

/// Waits until the tables answer `sql` with a number other than 0.
pub async fn until_true(site: &Site, sql: &'static str) -> Result<()> {
    let wait = Wait::until(sql);
    while site.number(sql).await?.unwrap_or(0) == 0 {
        wait.pause().await?;
    }
    Ok(())
}

/// Waits until `meters` meters have a reading from after this call.
pub async fn until_read(site: &Site, meters: i64) -> Result<()> {
    let now = site.number("SELECT CAST(UTC_TIMESTAMP() + 0 AS SIGNED)").await?.context("the database's time")?;
    let sql = format!("SELECT COUNT(DISTINCT meter_id) FROM reading WHERE slot > TIMESTAMP({now})");
    let wait = Wait::until("all meters are read");
    while site.number(&sql).await?.unwrap_or(0) < meters {
        wait.pause().await?;
    }
    Ok(())
}

/// Imports the field's line number `index`, and its meters.
pub async fn import_line(site: &Site, index: usize) -> Result<()> {
    let line = import::lines(&site.config, site.field.endpoints()).into_iter().nth(index).context("no such line")?;
    let meters = import::meters(&site.config).into_iter().filter(|meter| meter.line == line.name).collect();
    site.cluster.import_lines(vec![line]).await?;
    site.cluster.import_meters(meters).await
}

/// Replaces the folder `to` with a copy of `from`.
pub async fn copy(from: &Path, to: &Path) -> Result<()> {
    if to.exists() {
        std::fs::remove_dir_all(to)?;
    }
    ensure!(
        Command::new("cp").arg("-a").args([from, to]).status().await?.success(),
        "{} is not copied",
        from.display()
    );
    Ok(())
}

/// Changes a node's configuration file.
pub fn edit_config(node: &Node, from: &str, to: &str) -> Result<()> {
    let path = node.data_dir().with_file_name("config.toml");
    Ok(std::fs::write(&path, std::fs::read_to_string(&path)?.replace(from, to))?)
}

/// Node `number` of the site, with its files in `root`, at another address.
pub fn node_at(setup: &Setup, site: &Site, root: &Path, number: u8, host: Host) -> Result<Node> {
    Node::new(&setup.hearth, root, number, host, &format!("\n[mysql]\nendpoints = [\"{}\"]\n", site.database_url))
}

/// Moves the data directory of a stopped node away, and returns where it is.
pub fn move_away(node: &Node) -> Result<std::path::PathBuf> {
    let former = node.data_dir().with_extension("former");
    std::fs::rename(node.data_dir(), &former)?;
    Ok(former)
}

/// Gives a node that has not started yet the spool in `former`.
pub fn take_spool(node: &Node, former: &Path) -> Result<()> {
    Ok(std::fs::rename(former.join("spool.redb"), node.data_dir().join("spool.redb"))?)
}

/// Lets the former members `node-2` and `node-3` join as new nodes, with their spools.
pub async fn rejoin_others(setup: &Setup, site: &mut Site) -> Result<()> {
    let peer = site.cluster.node("node-1")?.address.to_string();
    for name in ["node-2", "node-3"] {
        let created: Value = serde_json::from_str(&hearth(setup, site, "token create --for node -o json").await?)?;
        let token = created.get("token").and_then(Value::as_str).context("no token")?;
        let node = site.cluster.node(name)?;
        let former = move_away(node)?;
        node.join(&peer, token).await?;
        take_spool(node, &former)?;
        node.start()?;
    }
    site.cluster.until_all_vote(PATIENCE).await
}
