//! Parses and dates the messages of a delivery, and compares the clocks of their gateways. It does not look at meters.

use std::borrow::Cow;
use std::collections::HashMap;

use meter_protocols::heard::{self, Content, Heard, Paths, Refusal, Sender, Time};
use metering_model::meter::Address;

use crate::Messages;
use crate::discards::Discard;
use crate::gateways::Gateways;
use crate::lag::Stated;
use crate::timing::{Calendar, TimeSource};

/// A message as it came.
#[derive(Debug)]
pub(crate) struct Incoming<'a> {
    /// The place of its text in the delivery.
    pub(crate) part: usize,
    /// Empty for a frame of a stick.
    pub(crate) text: &'a str,
    pub(crate) heard: Cow<'a, Result<Heard, Refusal>>,
}

/// A message that can be read and dated.
#[derive(Debug, Clone, Copy)]
pub(crate) struct Dated<'a> {
    /// Its place in the delivery, and that of its text.
    pub(crate) index: usize,
    pub(crate) part: usize,
    pub(crate) text: &'a str,
    pub(crate) heard: &'a Heard,
    /// The name of its first gateway.
    pub(crate) gateway: &'a str,
    /// When it was heard, Unix ms.
    pub(crate) at: u64,
    /// Where its time can be compared with that of other gateways.
    pub(crate) dated_by: Option<DatedBy>,
    /// Whether `at` is not the time that its gateway has stated, since that gateway's clock is behind.
    pub(crate) is_corrected: bool,
    /// Whether the clock that has dated it seems to be off by hours.
    pub(crate) is_doubted: bool,
}

#[derive(Debug, Clone, Copy)]
pub(crate) struct DatedBy {
    pub(crate) gateway: u16,
    /// Otherwise the message is dated by its arrival.
    pub(crate) has_clock: bool,
}

pub(crate) fn incoming<'a>(messages: &'a Messages, paths: Option<&'a Paths>) -> Vec<Incoming<'a>> {
    match messages {
        Messages::Parsed(messages) => {
            let numbered = messages.iter().enumerate();
            numbered.map(|(part, it)| Incoming { part, text: &it.text, heard: Cow::Borrowed(&it.heard) }).collect()
        }
        Messages::Texts(texts) => {
            let of_text = |(part, text): (usize, &'a String)| {
                let empty = text.trim().is_empty().then_some(("", Err(Refusal::Empty)));
                heard::parse_each(text, paths).chain(empty).map(move |(text, heard)| Incoming {
                    part,
                    text,
                    heard: Cow::Owned(heard),
                })
            };
            texts.iter().enumerate().flat_map(of_text).collect()
        }
    }
}

pub(crate) const fn address(sender: Sender) -> Address {
    match sender {
        Sender::Meter(address) => address,
        Sender::Device(eui) => Address::DevEui(eui.to_be_bytes()),
    }
}

impl<'a> Incoming<'a> {
    /// The name of its first gateway; that of the delivery is `unnamed`.
    pub(crate) fn gateway(&'a self, unnamed: &'a str) -> &'a str {
        let first = self.heard.as_ref().as_ref().ok().and_then(|heard| heard.receptions.first());
        first.and_then(|reception| reception.gateway.as_deref()).unwrap_or(unnamed)
    }

    /// The name of whoever has dated it: its first gateway, or of an uplink the network server, which makes the delivery.
    pub(crate) fn clock(&'a self, deliverer: &'a str) -> &'a str {
        let is_uplink =
            self.heard.as_ref().as_ref().is_ok_and(|heard| matches!(heard.content, Content::Lorawan { .. }));
        if is_uplink { deliverer } else { self.gateway(deliverer) }
    }

    /// Who sent it, as far as that can be told.
    pub(crate) fn sender(&self, paths: Option<&Paths>) -> Option<Address> {
        let known = self.heard.as_ref().as_ref().ok().map(|heard| heard.sender);
        known.or_else(|| heard::sender_of(self.text, paths)).map(address)
    }

    pub(crate) fn date(
        &'a self,
        index: usize,
        gateway: &'a str,
        calendar: &Calendar,
        gateways: &mut Gateways,
    ) -> Result<Dated<'a>, Discard> {
        let heard = self.heard.as_ref().as_ref().map_err(Discard::from)?;
        let stated = calendar.stated(heard);
        let dated_by = match heard.content {
            Content::Lorawan { .. } => {
                compare_with_server(heard, gateways, calendar.arrived_at);
                None
            }
            _ => gateways.number(gateway).and_then(|number| compare_with_arrival(number, stated, calendar, gateways)),
        };
        let at = calendar.moment(heard, stated)?;
        Ok(Dated {
            index,
            part: self.part,
            text: self.text,
            heard,
            gateway,
            at,
            dated_by,
            is_corrected: false,
            is_doubted: false,
        })
    }
}

/// Compares the times of a delivery with its arrival, and returns the names of the clocks that are in doubt.
pub(crate) fn doubted_clocks<'a>(
    incoming: &'a [Incoming<'a>],
    deliverer: &'a str,
    calendar: &Calendar,
    gateways: &mut Gateways,
) -> Vec<&'a str> {
    let mut by_clock = HashMap::<&str, Stated>::new();
    for message in incoming {
        if let Some(moment) = message.heard.as_ref().as_ref().ok().and_then(|heard| calendar.comparable(heard)) {
            by_clock.entry(message.clock(deliverer)).or_insert(Stated::at(moment)).add(moment);
        }
    }
    let zone_ms = calendar.zone_ahead_ms();
    by_clock.retain(|name, stated| {
        gateways.named(name).is_some_and(|gateway| gateway.lag.delivered(*stated, calendar.arrived_at, zone_ms))
    });
    by_clock.into_keys().collect()
}

/// An uplink is dated by its network server, which also passes on the clocks of its gateways.
fn compare_with_server(heard: &Heard, gateways: &mut Gateways, now: u64) {
    let Time::Utc(true_time) = heard.heard_at else { return };
    for reception in &heard.receptions {
        if let (Some(name), Time::Utc(stated)) = (&reception.gateway, reception.heard_at)
            && let Some(gateway) = gateways.named(name)
        {
            gateway.clock.compare(stated, true_time, now);
        }
    }
}

fn compare_with_arrival(
    gateway: u16,
    stated: Option<u64>,
    calendar: &Calendar,
    gateways: &mut Gateways,
) -> Option<DatedBy> {
    let Some(stated) = stated else {
        // Nobody knows how long any other message without a time has waited.
        return (calendar.time_source == TimeSource::Live).then_some(DatedBy { gateway, has_clock: false });
    };
    gateways.get_mut(gateway)?.clock.compare_with_arrival(stated, calendar.arrived_at);
    Some(DatedBy { gateway, has_clock: stated <= calendar.arrived_at })
}
