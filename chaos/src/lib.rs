//! Simulated meters, a judge, the demo, measurements and named faults. All of it uses `hearth` from outside only: as a program, by
//! its API and its tables.
//!
//! ```text
//!   field        lines of simulated meters on real sockets and terminals --> ledger: what they really said
//!   radio        meters that push, and their gateways                    --> record: what was sent and acknowledged
//!   town         buildings, weather and faults for a field, with a past
//!   judge        the ledger against the tables                           --> kept | broken
//!   programs     starts `hearth` nodes and MariaDB servers
//!   webhook      receives what an outlet pushes
//!   pages        the calls of the web console, timed
//!   aim          a time or a rate beside its aim
//!   demo         all of these, to look at and to break
//!   scenario     one fault in a whole site                               --> what has to hold, check by check
//!   suite        random faults under a workload        --> a verdict on every promise, a report
//!
//!   failover     nodes are killed                      --> how long the others take to go on
//!   efficiency   slow lines                            --> how much of their time is used
//!   search       a line nobody told the node about     --> how many probes, how long, all found
//!   drain        full spools                           --> rows a second, beside LOAD DATA
//!   steady       readings at a steady rate             --> time from line to row, processors, memory
//!   city         a million meters, or 50 nodes         --> every slot read, latency, memory, pages, balance
//!   push         telegrams of very many radio meters   --> time to the acknowledgement, none lost, memory
//!   commands     as many commands as clients can send  --> answers a second, beside etcd
//!   scale        very many silent meters               --> import, rest, memory, a killed leader
//!   archive      a day of readings                     --> its bytes in the database and in Parquet files
//!   billing      a month of very many meters           --> time and memory of a billing run, its total
//!   heat         a large town with a past              --> time of the analysis and of pages, faults found
//!   read_rates   a year's ledger of a large plant      --> time of its pages
//! ```

mod aim;
pub mod archive;
pub mod billing;
pub mod city;
pub mod clock;
pub mod commands;
pub mod demo;
pub mod drain;
pub mod efficiency;
pub mod failover;
pub mod field;
pub mod heat;
pub mod judge;
pub mod ledger;
pub mod pages;
mod partitions;
pub mod programs;
pub mod push;
pub mod radio;
pub mod random;
pub mod read_rates;
pub mod scale;
pub mod scenario;
pub mod search;
pub mod steady;
pub mod suite;
pub mod town;
pub mod webhook;

/// The `hearth` program in the directory of this one.
pub fn hearth_beside() -> anyhow::Result<std::path::PathBuf> {
    let this = std::env::current_exe().map_err(|error| anyhow::anyhow!("this program's own file: {error}"))?;
    Ok(this.with_file_name("hearth"))
}
