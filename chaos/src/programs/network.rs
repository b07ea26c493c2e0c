//! Hosts with a network of their own between them, whose links can be cut without anybody being told.
//!
//! ```text
//!   unshare: mount and network namespace of this program
//!     bridge 198.18.77.1 clients --link--> namespace h1: 198.18.77.11
//!                     .2 meters  --link--> namespace h2: 198.18.77.12 ..    a link taken off the bridge loses every packet
//!                     .3 database
//! ```
//!
//! Everything is gone when the program ends.
//!
//! Packets never leave the namespace.

use std::collections::BTreeSet;
use std::net::{Ipv4Addr, SocketAddr};

use anyhow::{Context, Result, ensure};
use tokio::process::Command;

use super::node::Host;
use super::process::{find, run_tool};

/// Set in the environment of a program that runs in a namespace of its own.
const INSIDE: &str = "CHAOS_OWN_NETWORK";
/// Addresses set aside for tests of networks (RFC 2544).
const RANGE: &str = "198.18.77.0/24";
/// The route by which a client that was started outside of the namespace reaches nobody.
const UNREACHABLE: [&str; 4] = ["unreachable", RANGE, "metric", "4278198272"];
const FIRST_HOST: u8 = 10;
const PORT: u16 = 7400;
/// The addresses of simulated gateways and DTUs, and of the database.
pub const METERS: Ipv4Addr = Ipv4Addr::new(198, 18, 77, 2);
pub const DATABASE: Ipv4Addr = Ipv4Addr::new(198, 18, 77, 3);
/// A slow link drops packets that would wait for longer.
const QUEUE_TIME: &str = "300ms";

/// Whether this program runs in a network namespace that was made for it.
pub fn is_own() -> bool {
    std::env::var_os(INSIDE).is_some()
}

/// The first thing that is done there. A network that has more than the loopback is somebody's: it is not touched.
fn is_new() -> Result<bool> {
    let devices = std::fs::read_to_string("/proc/self/net/dev").context("/proc/self/net/dev")?;
    let mut names = devices.lines().filter_map(|line| line.split_once(':')).map(|(name, _)| name.trim());
    Ok(names.all(|name| name == "lo"))
}

/// The command that starts this program again in a network and a mount namespace of its own, and those that `more` names.
pub async fn this_program_inside(more: &[&str]) -> Result<Command> {
    // Only root can. It stays: another run may rely on it.
    if rustix::process::geteuid().is_root() {
        ip(&[&["route", "replace"], &UNREACHABLE[..]].concat()).await?;
    }
    let this = std::env::current_exe().context("this program's own path")?;
    let mut inside = Command::new("unshare");
    inside.args(more).args(["--net", "--mount"]).arg(this).env(INSIDE, "yes").kill_on_drop(true);
    Ok(inside)
}

/// One end of a connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Party {
    /// By its number.
    Host(u8),
    Clients,
    Meters,
    Database,
}

impl Party {
    fn address(self) -> Ipv4Addr {
        match self {
            Self::Host(number) => address(number),
            Self::Clients => address(0),
            Self::Meters => METERS,
            Self::Database => DATABASE,
        }
    }

    /// The number of the namespace in which it lives; 0 is this program's own.
    const fn space(self) -> u8 {
        if let Self::Host(number) = self { number } else { 0 }
    }
}

/// Firewall rules that are in force, independently of all others.
#[derive(Debug)]
#[must_use = "the packets are dropped until it is lifted"]
pub struct Block {
    table: String,
    spaces: BTreeSet<u8>,
}

impl Block {
    pub async fn lift(self) -> Result<()> {
        for number in self.spaces {
            nft(number, &format!("delete table ip {}", self.table)).await?;
        }
        Ok(())
    }
}

/// The network.
#[derive(Debug)]
pub struct Network {
    /// One for each node.
    pub hosts: Vec<Host>,
}

impl Network {
    /// Makes as many hosts, all linked.
    pub async fn make(count: u8) -> Result<Self> {
        ensure!(
            is_own() && is_new()?,
            "the network of this machine is not changed: unset {INSIDE} and use `chaos run` or `chaos scenario run`"
        );
        run_tool("mount", &["-t", "tmpfs", "tmpfs", "/run"]).await?;
        ip(&["link", "set", "lo", "up"]).await?;
        ip(&["link", "add", "bridge", "type", "bridge"]).await?;
        for own in [address(0), METERS, DATABASE] {
            ip(&["address", "add", &format!("{own}/24"), "dev", "bridge"]).await?;
        }
        ip(&["link", "set", "bridge", "address", &hardware(0), "up"]).await?;
        for number in 1..=count {
            let (space, link) = (space(number), link(number));
            ip(&["netns", "add", &space]).await?;
            ip(&["link", "add", &link, "type", "veth", "peer", "name", "net", "netns", &space]).await?;
            ip(&["link", "set", &link, "master", "bridge", "up"]).await?;
            ip(&["-n", &space, "link", "set", "lo", "up"]).await?;
            ip(&["-n", &space, "address", "add", &format!("{}/24", address(number)), "dev", "net"]).await?;
            ip(&["-n", &space, "link", "set", "net", "address", &hardware(number), "up"]).await?;
        }
        for number in 1..=count {
            let hosts = (1..=count).filter(|other| *other != number).map(Party::Host);
            for other in hosts.chain([Party::Clients, Party::Meters, Party::Database]) {
                // Who has which address is known for good: asking for it would take its own time after a cut.
                let (to, at) = (other.address().to_string(), hardware(other.space()));
                let known = ["neighbour", "replace", &to, "lladdr", &at, "dev", "net", "nud", "permanent"];
                ip(&[&["-n", &space(number)], &known[..]].concat()).await?;
            }
            let (to, at) = (address(number).to_string(), hardware(number));
            ip(&["neighbour", "replace", &to, "lladdr", &at, "dev", "bridge", "nud", "permanent"]).await?;
        }
        Ok(Self { hosts: (1..=count).map(host).collect() })
    }

    /// From now on nothing reaches or leaves host number `number`.
    pub async fn cut(&self, number: u8) -> Result<()> {
        ip(&["link", "set", &link(number), "nomaster"]).await
    }

    /// It is linked again.
    pub async fn mend(&self, number: u8) -> Result<()> {
        ip(&["link", "set", &link(number), "master", "bridge"]).await
    }

    /// Drops the packets from the first to the second party of each pair. They are dropped where they arrive: a sender would
    /// get an error from its own firewall.
    pub async fn block(&self, directions: &[(Party, Party)]) -> Result<Block> {
        let table = format!("block_{}", crate::random::secret()?);
        let spaces: BTreeSet<u8> = directions.iter().map(|(_, to)| to.space()).collect();
        for number in &spaces {
            let arriving = directions.iter().filter(|(_, to)| to.space() == *number);
            let rule =
                |(from, to): &(Party, Party)| format!("ip saddr {} ip daddr {} drop; ", from.address(), to.address());
            let rules: String = arriving.map(rule).collect();
            nft(
                *number,
                &format!("table ip {table} {{ chain arriving {{ type filter hook input priority 0; {rules}}}; }}"),
            )
            .await?;
        }
        Ok(Block { table, spaces })
    }

    /// Limits both directions of a host's link to so many kbit/s, or with `None` lifts the limit.
    pub async fn throttle(&self, number: u8, kbit: Option<i64>) -> Result<()> {
        for (number, device) in [(0, link(number).as_str()), (number, "net")] {
            let words = match kbit {
                Some(kbit) => format!("qdisc add dev {device} root tbf rate {kbit}kbit burst 2k latency {QUEUE_TIME}"),
                None => format!("qdisc del dev {device} root"),
            };
            run_in(number, "tc", &Vec::from_iter(words.split(' '))).await?;
        }
        Ok(())
    }

    /// Makes a host forget its connections, with the bytes that wait in them.
    pub async fn forget_connections(&self, number: u8) -> Result<()> {
        run_in(number, "ss", &["--kill", "--tcp", "state", "connected"]).await
    }
}

fn host(number: u8) -> Host {
    Host { address: SocketAddr::from((address(number), PORT)), enter: vec!["nsenter".to_owned(), entering(number)] }
}

/// The option of `nsenter`. `ip netns exec`, `tc -n` and `ss -N` also copy the mounts, and a disk that is remounted while they run
/// stays as its loss of power has left it.
fn entering(number: u8) -> String {
    format!("--net=/run/netns/{}", space(number))
}

/// 0 is this program's own.
fn address(number: u8) -> Ipv4Addr {
    Ipv4Addr::new(198, 18, 77, if number == 0 { 1 } else { FIRST_HOST + number })
}

fn hardware(number: u8) -> String {
    format!("02:00:00:00:00:{number:02x}")
}

fn space(number: u8) -> String {
    format!("h{number}")
}

fn link(number: u8) -> String {
    format!("link{number}")
}

async fn ip(args: &[&str]) -> Result<()> {
    run_tool("ip", args).await
}

async fn nft(number: u8, commands: &str) -> Result<()> {
    run_in(number, "nft", &[commands]).await
}

async fn run_in(number: u8, tool: &str, args: &[&str]) -> Result<()> {
    if number == 0 {
        return run_tool(tool, args).await;
    }
    let path = find(tool).with_context(|| format!("{tool} is not on this machine"))?;
    run_tool("nsenter", &[&[entering(number).as_str(), &path.to_string_lossy()], args].concat()).await
}
