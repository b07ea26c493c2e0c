//! The lists of senders and of gateways, and the counts of messages: each node tells what it has heard, and whoever asks puts that together.

use std::collections::BTreeMap;
use std::ops::Bound;
use std::time::Duration;

use api_messages::admin::{GatewaySignal, HeardSender, LineMessages, ListHeardReply, MeterSpec};
use api_messages::peer::reception_client::ReceptionClient;
use api_messages::peer::{
    GatewaysReply, GatewaysRequest, ListedSender, MessagesRequest, SendersReply, SendersRequest, reception_server,
};
use base::clock::cluster_now;
use cluster::Cluster;
use futures::future::join_all;
use meter_protocols::telegram::words;
use metering_model::meter::{Address, LineId, MeterId, NodeId};
use plant_state::State;
use plant_state::radio::ANY_MANUFACTURER;
use plant_state::registry::Meter;
use tokio::task::spawn_blocking;
use tokio::time::timeout;
use tonic::{Request, Response, Status};

use crate::counts::{self, MessageCounts};
use crate::heard::{HeardTable, Sender};
use crate::reach::Reach;
use crate::{Intake, lock};

const ANSWER_TIMEOUT: Duration = Duration::from_secs(3);
/// The sets of meters of all gateways take about 2 bytes for each meter and gateway that hears it.
const REPLY_BYTES_MAX: usize = 256 << 20;

/// The place of a sender in the list.
type Position = (LineId, Address);

/// Adds what the nodes tell of gateways and meters to what is `known`. A node that does not answer adds nothing.
pub async fn ask_reach(cluster: &Cluster, known: &mut Reach) {
    let (replies, _) = ask_all(cluster, |mut client| async move { client.gateways(GatewaysRequest {}).await }).await;
    known.add(replies);
}

/// What became of the messages of `line` at all nodes.
pub async fn ask_messages(cluster: &Cluster, line: LineId) -> LineMessages {
    let request = MessagesRequest { line: line.0 };
    let (replies, silent_nodes) = ask_all(cluster, |mut client| async move { client.messages(request).await }).await;
    LineMessages { silent_nodes, ..counts::sum(replies) }
}

/// One page of the senders that any node has heard.
pub async fn ask_senders(cluster: &Cluster, request: SendersRequest) -> ListHeardReply {
    // One more shows that there is a next page.
    let (limit, request) = (request.limit as usize, &SendersRequest { limit: request.limit + 1, ..request });
    let (replies, silent_nodes) =
        ask_all(cluster, |mut client| async move { client.senders(request.clone()).await }).await;
    let mut all = BTreeMap::<Position, HeardSender>::new();
    for ListedSender { line, sender } in replies.into_iter().flat_map(|reply| reply.senders) {
        let sender = sender.unwrap_or_default();
        let Some(address) = address(&sender.dialect, &sender.address) else { continue };
        let known = all.entry((LineId(line), address)).or_default();
        *known = merged(std::mem::take(known), sender);
    }
    let last = all.keys().nth(limit.saturating_sub(1)).filter(|_| all.len() > limit);
    let next_page_token =
        last.map(|(line, address)| format!("{line}/{}/{address}", address.dialect())).unwrap_or_default();
    ListHeardReply { senders: all.into_values().take(limit).collect(), next_page_token, silent_nodes }
}

/// The replies, and the nodes that gave none.
async fn ask_all<T, F: Future<Output = Result<Response<T>, Status>>>(
    cluster: &Cluster,
    call: impl Fn(ReceptionClient<cluster::peers::Peer>) -> F,
) -> (Vec<T>, Vec<u64>) {
    let nodes: Vec<NodeId> = cluster.state().state.membership.members.keys().copied().collect();
    let client = |node| {
        cluster.peer(node).ok().map(|peer| ReceptionClient::new(peer).max_decoding_message_size(REPLY_BYTES_MAX))
    };
    let calls: Vec<_> = nodes.iter().map(|node| client(*node).map(&call)).collect();
    let replies = join_all(calls.into_iter().map(answer)).await;
    let silent = nodes.iter().zip(&replies).filter(|(_, reply)| reply.is_none()).map(|(node, _)| node.0).collect();
    (replies.into_iter().flatten().collect(), silent)
}

async fn answer<T>(call: Option<impl Future<Output = Result<Response<T>, Status>>>) -> Option<T> {
    Some(timeout(ANSWER_TIMEOUT, call?).await.ok()?.ok()?.into_inner())
}

fn merged(one: HeardSender, other: HeardSender) -> HeardSender {
    let (mut later, earlier) = if one.last_heard > other.last_heard { (one, other) } else { (other, one) };
    later.gateways.extend(earlier.gateways);
    later.gateways.sort_by(|one, other| (&one.gateway, other.last_heard).cmp(&(&other.gateway, one.last_heard)));
    later.gateways.dedup_by(|one, other| one.gateway == other.gateway);
    later.gateways.sort_by_key(|signal| std::cmp::Reverse(signal.rssi_dbm));
    later
}

fn address(dialect: &str, text: &str) -> Option<Address> {
    Address::from_display(dialect.parse().ok()?, text)
}

/// The position that a page token names.
pub fn position(token: &str) -> Option<Position> {
    let (line, rest) = token.split_once('/')?;
    let (dialect, text) = rest.split_once('/')?;
    Some((LineId(line.parse().ok()?), address(dialect, text)?))
}

impl reception_server::Reception for Intake {
    async fn senders(&self, request: Request<SendersRequest>) -> Result<Response<SendersReply>, Status> {
        let intake = self.clone();
        blocking(move || SendersReply { senders: intake.list_senders(request.get_ref()) }).await
    }

    async fn gateways(&self, _: Request<GatewaysRequest>) -> Result<Response<GatewaysReply>, Status> {
        let sources = lock(&self.sources).clone();
        blocking(move || {
            let mut reply = GatewaysReply::default();
            for (line, source) in sources {
                let mut heard = lock(&source.heard);
                reply.gateways.extend(heard.gateways.reports(line));
                reply.unreadable.extend(heard.unreadable_meters(cluster_now().0));
            }
            reply
        })
        .await
    }

    async fn messages(&self, request: Request<MessagesRequest>) -> Result<Response<LineMessages>, Status> {
        let line = LineId(request.get_ref().line);
        let source_id = self.state().registry.source_of(line).map_or(line, |source| source.id);
        let Some(source) = lock(&self.sources).get(&source_id).cloned() else {
            return Ok(Response::new(LineMessages::default()));
        };
        blocking(move || {
            let mut all = MessageCounts::default();
            let heard = lock(&source.heard);
            for (_, counts) in heard.counts.iter().filter(|(of, _)| line == source_id || **of == line) {
                all.merge(counts.clone());
            }
            all.into_message()
        })
        .await
    }
}

async fn blocking<T: Send + 'static>(work: impl FnOnce() -> T + Send + 'static) -> Result<Response<T>, Status> {
    spawn_blocking(work).await.map(Response::new).map_err(|error| Status::internal(error.to_string()))
}

impl Intake {
    fn list_senders(&self, request: &SendersRequest) -> Vec<ListedSender> {
        let (state, after, mut listed) = (self.state(), position(&request.after), Vec::new());
        for line in
            request.lines.iter().map(|line| LineId(*line)).filter(|line| after.is_none_or(|(it, _)| it <= *line))
        {
            let Some(source) = lock(&self.sources).get(&line).cloned() else { continue };
            let after = after.filter(|(it, _)| *it == line).map(|(_, address)| address);
            let limit = (request.limit as usize).saturating_sub(listed.len());
            listed.extend(senders_of(&lock(&source.heard), &state, line, request, after, limit));
        }
        listed
    }
}

fn senders_of(
    table: &HeardTable,
    state: &State,
    line: LineId,
    request: &SendersRequest,
    after: Option<Address>,
    limit: usize,
) -> Vec<ListedSender> {
    let wanted = state.registry.meter(MeterId(request.meter)).map(|meter| meter.address);
    let search = request.search.trim().to_ascii_uppercase();
    let sources = state.registry.source_ids();
    let registered = |address| {
        let own = state.registry.meter_heard(line, address);
        own.or_else(|| state.registry.meter_of_other_source(&sources, line, address))
    };
    let is_listed = |(address, _): &(&Address, &Sender)| {
        let meter = || registered(**address).map(|meter| meter.id.0);
        // Without the registry first: this may look at every sender.
        (request.meter == 0 || wanted.is_some_and(|wanted| may_be(wanted, **address)) && meter() == Some(request.meter))
            && (search.is_empty() || address.to_string().contains(&search))
            && !(request.only_unregistered && meter().is_some())
    };
    let from = after.map_or(Bound::Unbounded, Bound::Excluded);
    let strangers = table.strangers(from);
    // A removed meter is among the strangers again once it is heard.
    let known = table.registered(from).take(if request.only_unregistered { 0 } else { usize::MAX });
    let found: BTreeMap<_, _> =
        strangers.filter(is_listed).take(limit).chain(known.filter(is_listed).take(limit)).collect();
    let listed = |(address, sender)| {
        let sender = message(table, state, (line, address), sender, registered(address));
        ListedSender { line: line.0, sender: Some(sender) }
    };
    found.into_iter().take(limit).map(|(address, sender)| (*address, sender)).map(listed).collect()
}

fn may_be(registered: Address, sender: Address) -> bool {
    match (registered, sender) {
        (Address::MbusSecondary { id, .. }, Address::MbusSecondary { id: sent, .. }) => id == sent,
        (Address::Cjt188(_), Address::Cjt188(_)) => true,
        _ => registered == sender,
    }
}

/// `meter` may be of another source.
fn message(
    table: &HeardTable,
    state: &State,
    (line, address): Position,
    sender: &Sender,
    meter: Option<&Meter>,
) -> HeardSender {
    let (serial_number, manufacturer, medium) = match address {
        Address::MbusSecondary { id, manufacturer, medium, .. } => (
            format!("{id:08X}"),
            if manufacturer == ANY_MANUFACTURER { String::new() } else { words::manufacturer(manufacturer) },
            if medium == 0xFF { String::new() } else { meter_protocols::telegram::radio_medium(medium) },
        ),
        _ => (address.to_string(), String::new(), String::new()),
    };
    let signal = |signal: &crate::heard::Signal| GatewaySignal {
        gateway: table.gateways.get(signal.gateway).map(|it| it.name.clone()).unwrap_or_default(),
        rssi_dbm: signal.rssi_dbm.map(i32::from),
        snr_db: signal.snr_db.map(i32::from),
        last_heard: signal.last_heard,
    };
    let line_name = |line| state.registry.lines.get(&line).map(|line| line.spec.name.clone()).unwrap_or_default();
    let other_source = meter.filter(|meter| meter.line != line).map(|meter| line_name(meter.line)).unwrap_or_default();
    let meter = meter.map(|meter| meter.name.clone());
    let line = line_name(line);
    let imported_as = address.import_dialect().to_owned();
    let (dialect, address) = (address.dialect().name().to_owned(), address.to_string());
    // An import would take a name that exists for a change of that meter.
    let names = [format!("{manufacturer} {serial_number}").trim().replace(' ', "-"), format!("{line}-{address}")];
    let name = names.into_iter().find(|name| state.registry.meter_named(name).is_none()).unwrap_or_default();
    let suggestion =
        MeterSpec { name, line: line.clone(), dialect: imported_as, address: address.clone(), ..MeterSpec::default() };
    HeardSender {
        line,
        dialect,
        address,
        serial_number,
        manufacturer,
        medium,
        suggestion: meter.is_none().then_some(suggestion),
        meter: meter.unwrap_or_default(),
        other_source,
        outcome: sender.outcome.to_owned(),
        last_heard: sender.last_heard,
        gateways: sender.signals.iter().map(signal).collect(),
    }
}
