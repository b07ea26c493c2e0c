//! The senders and the gateways that the nodes hear, and what becomes of their messages.

use std::collections::BTreeSet;

use api_messages::admin as api;
use api_messages::peer::SendersRequest;
use base::clock::cluster_now;
use intake::listing::{ask_messages, ask_reach, ask_senders, position};
use intake::reach::{GatewayKey, GatewayReach, Reach};
use message_codes::coded;
use message_codes::discard;
use metering_model::meter::LineId;
use plant_state::State;
use plant_state::radio::RadioChange;
use plant_state::registry::Line;
use status::names::line_name;
use tonic::Status;

use super::find_source;
use crate::area::sees_whole_line;
use crate::names::find_meter;
use crate::natural_order::NaturalOrder;
use crate::{Admin, page, sorting};

/// Each node hears a sender differently, so all of them have to be collected before they are sorted.
const SORTED_MAX: u32 = 20_000;
const COLUMNS: &reading_store::Columns<sorting::Compare<(), api::HeardSender>> = &[
    ("sender", |(), one, other| one.serial_number.cmp(&other.serial_number)),
    ("kind", |(), one, other| (&one.medium, &one.manufacturer).cmp(&(&other.medium, &other.manufacturer))),
    ("signal", |(), one, other| strongest(one).cmp(&strongest(other))),
    ("heard", |(), one, other| one.last_heard.cmp(&other.last_heard)),
    ("meter", |(), one, other| NaturalOrder(&one.meter).cmp(&NaturalOrder(&other.meter))),
];

fn strongest(sender: &api::HeardSender) -> Option<i32> {
    sender.gateways.first()?.rssi_dbm
}

impl Admin {
    pub(super) async fn heard_senders(&self, request: api::ListHeardRequest) -> Result<api::ListHeardReply, Status> {
        let api::ListHeardRequest { line, meter, only_unregistered, search, limit, page_token, sort } = request;
        if sort.is_empty() && !page_token.is_empty() && position(&page_token).is_none() {
            return Err(coded!(error::PageTokenWrong { token: page_token }).invalid_argument());
        }
        let (state, limit) = (self.read().await?.state, page::rows(limit, &self.config.admin)?);
        let (lines, meter) = match meter.as_str() {
            "" => (self.whole_sources(&state, &line)?, 0),
            name => find_meter(&state, name).map(|meter| (vec![meter.line], meter.id.0))?,
        };
        let lines = lines.into_iter().map(|line| line.0).collect();
        let asked = SendersRequest { lines, meter, only_unregistered, search, limit: SORTED_MAX, after: String::new() };
        if sort.is_empty() {
            return Ok(self.visible_senders(&state, SendersRequest { limit, after: page_token, ..asked }).await);
        }
        let (order, before) = (sorting::order(&sort, COLUMNS)?, sorting::rows_before(&page_token)?);
        let all = self.visible_senders(&state, asked).await;
        if !all.next_page_token.is_empty() {
            return Err(coded!(error::TooManyToSort { most: SORTED_MAX }).invalid_argument());
        }
        let (page, next_page_token) = sorting::page(&(), &all.senders, order, (before, limit as usize));
        let senders = page.into_iter().cloned().collect();
        Ok(api::ListHeardReply { senders, next_page_token, silent_nodes: all.silent_nodes })
    }

    /// Without the senders that are meters of other sources, outside the caller's area.
    async fn visible_senders(&self, visible: &State, request: SendersRequest) -> api::ListHeardReply {
        let mut reply = ask_senders(&self.cluster, request).await;
        reply.senders.retain(|it| it.other_source.is_empty() || visible.registry.meter_named(&it.meter).is_some());
        reply
    }

    pub(super) async fn radio_gateways(
        &self,
        request: api::ListGatewaysRequest,
    ) -> Result<api::ListGatewaysReply, Status> {
        let state = self.read().await?.state;
        let sources = self.whole_sources(&state, &request.line)?;
        let mut known = Reach::default();
        ask_reach(&self.cluster, &mut known).await;
        let now = cluster_now().0;
        let expected = &state.radio.gateways;
        let occasional =
            known.gateways.iter().filter(|(key, reach)| reach.is_irregular && reach.delivers(&state, key.0, now));
        let keys: BTreeSet<_> = expected.keys().chain(occasional.map(|(key, _)| key)).collect();
        let unheard = GatewayReach::default();
        let gateway = |key: &GatewayKey| {
            let reach = known.gateways.get(key).unwrap_or(&unheard);
            api::RadioGateway {
                line: line_name(&state, key.0),
                name: key.1.clone(),
                last_delivery: reach.last_delivery,
                meters: reach.meters.len(),
                silent_since: expected.get(key).copied().flatten().map_or(0, |since| since.0),
                clock_ahead_ms: reach.clock_ahead_ms(now),
                is_occasional: !expected.contains_key(key),
            }
        };
        let asked = keys.into_iter().filter(|(line, _)| sources.contains(line));
        Ok(api::ListGatewaysReply { gateways: asked.map(gateway).collect() })
    }

    /// `None` for a line that does not listen, and for a caller who does not see every meter of its source.
    pub(crate) async fn line_messages(&self, visible: &State, line: &Line) -> Option<api::LineMessages> {
        let source = *self.whole_sources(visible, &line.spec.name).ok()?.first()?;
        let mut known = Reach::default();
        let (mut messages, ()) =
            tokio::join!(ask_messages(&self.cluster, line.id), ask_reach(&self.cluster, &mut known));
        // The meter that such a reason names may be outside the caller's area.
        for discarded in
            messages.discarded.iter_mut().filter(|it| self.area().is_some() && it.code == discard::OtherSource::CODE)
        {
            "its sender is a meter of another source: ask an administrator".clone_into(&mut discarded.why);
        }
        let now = cluster_now().0;
        let clocks = known
            .of_source(source)
            .map(|(name, reach)| api::GatewayClock { gateway: name.clone(), ahead_ms: reach.clock_ahead_ms(now) });
        Some(api::LineMessages { wrong_clocks: clocks.filter(|clock| clock.ahead_ms != 0).collect(), ..messages })
    }

    pub(super) async fn forget_radio_gateway(
        &self,
        request: api::ForgetGatewayRequest,
    ) -> Result<api::ForgetGatewayReply, Status> {
        let source = find_source(&self.read().await?.state, &request.line)?.id;
        self.change_radio(RadioChange::ForgetGateway(source, request.name)).await?;
        Ok(api::ForgetGatewayReply {})
    }

    /// The source of the line `name`, or all; only those of which the caller sees every meter.
    fn whole_sources(&self, visible: &State, name: &str) -> Result<Vec<LineId>, Status> {
        let named = (!name.is_empty()).then(|| find_source(visible, name)).transpose()?.map(|source| source.id);
        let all = self.cluster.state().state;
        let is_whole = |line: &LineId| self.area().is_none() || sees_whole_line(visible, &all, *line);
        let sources =
            visible.registry.sources().map(|source| source.id).filter(|id| named.is_none_or(|named| named == *id));
        Ok(sources.filter(is_whole).collect())
    }
}
