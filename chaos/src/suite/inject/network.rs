//! Partitions and slow links. Clients reach a partitioned node all the time: that is how a stale answer would show.

use anyhow::{Result, bail};

use super::Injection;
use crate::programs::network::Party;
use crate::suite::fault::Fault;
use crate::suite::testbed::{Server, Testbed};

pub async fn inject(injection: &Injection<'_>) -> Result<()> {
    let (bed, server) = (injection.bed, injection.server()?);
    let (network, node) = (bed.network()?, server.party());
    let directions = match injection.step.fault {
        Fault::Isolate => both_ways(node, peers(bed, server).chain([Party::Meters, Party::Database])),
        Fault::CutPeers => both_ways(node, peers(bed, server)),
        Fault::CutInbound => peers(bed, server).map(|peer| (peer, node)).collect(),
        Fault::CutOutbound => peers(bed, server).map(|peer| (node, peer)).collect(),
        Fault::CutPair => {
            both_ways(node, bed.founders().iter().cycle().skip(server.number.into()).take(1).map(Server::party))
        }
        Fault::CutMeters => both_ways(node, [Party::Meters]),
        Fault::CutDatabase => both_ways(node, [Party::Database]),
        Fault::SlowLink => {
            let _only = bed.one_slow_link.lock().await;
            injection.begin();
            network.throttle(server.number, Some(injection.amount()?)).await?;
            injection.last().await;
            return network.throttle(server.number, None).await;
        }
        other => bail!("{other} is no fault of the network"),
    };
    let block = network.block(&directions).await?;
    injection.last().await;
    block.lift().await
}

/// All directions from and to a server.
pub fn everything(bed: &Testbed, server: &Server) -> Vec<(Party, Party)> {
    both_ways(server.party(), peers(bed, server).chain([Party::Clients, Party::Meters, Party::Database]))
}

fn peers(bed: &Testbed, server: &Server) -> impl Iterator<Item = Party> {
    bed.servers.iter().filter(|other| other.number != server.number).map(Server::party)
}

fn both_ways(one: Party, others: impl IntoIterator<Item = Party>) -> Vec<(Party, Party)> {
    others.into_iter().flat_map(|other| [(one, other), (other, one)]).collect()
}
