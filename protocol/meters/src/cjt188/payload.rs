//! What an answer to a read says: current data of a heat, water or gas meter, or a past month's total, in its layout.
//!
//! ```text
//!   frame --DI, offset--> 901F, 43 bytes --> Heat, Binary      D12x, 5 bytes --> Total
//!                       901F, 19, 7 or 6 --> Water, Volume   911F D2xx D3xx D4xx --> refused by name
//! ```
//!
//! What is not read is refused with its reason. Data of a length that no identifier has are encrypted (2018 edition, clause 7)
//! or a maker's own: nothing in them says which.

use super::binary::{self, Binary, Slot};
use super::body::{self, Heat, Prices, Shown, Total, Water};
use super::frame::Frame;
use super::identifier::{self, Lead, di};
use super::layout::{Layout, remove_offset};
use super::position::Position;
use super::readout::Readout;
use super::recognise;
use super::status::Status;
use super::unit::UnitCode;
use metering_model::amount::Dimension;
use metering_model::meter::{CivilTime, ValveState};

pub use super::fault::PayloadFault;

/// T of water meters.
const WATER_TYPES: std::ops::RangeInclusive<u8> = 0x10..=0x1F;
/// The lengths of a water meter's short reply.
const SHORT_WATER: [usize; 2] = [6, 7];

/// How a profile says data are to be read.
#[derive(Debug, Clone, Copy, Default)]
pub struct Rules<'a> {
    /// The layout; `None` recognises it.
    pub layout: Option<Layout>,
    /// What layout D holds.
    pub slots: &'a [Slot],
    /// Where the position of the valve stands; `None`: in the status.
    pub position: Option<&'a Position>,
    /// The read whose reply has a maker's own data.
    pub own_data: Option<&'a Readout>,
}

impl Rules<'_> {
    /// Those that name at most a layout.
    pub const fn of_layout(layout: Option<Layout>) -> Self {
        Self { layout, slots: &[], position: None, own_data: None }
    }

    /// Whether the status has the position of the valve.
    pub(crate) fn has_valve_in_status(&self) -> bool {
        self.position.is_none_or(|position| matches!(position, Position::Status))
    }

    /// The state of the valve in a reply with current data, which have this `status`.
    pub(crate) fn valve(&self, frame: &Frame, status: Status) -> Option<ValveState> {
        let body = Plain::of(frame, di::CURRENT, self.layout).map(|plain| plain.rest).unwrap_or_default();
        self.position.unwrap_or(&Position::Status).state(&body, Some(status))
    }
}

/// Current data.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Data {
    /// Of a heat meter.
    Heat(Heat),
    /// Of a water or gas meter.
    Water(Water),
    /// Of a heat meter in layout D.
    Binary(Binary),
    /// Of a water meter that sends only its volume and status.
    Volume(Shown, Status),
}

/// Current data, and what they were read by.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Current {
    /// The data.
    pub data: Data,
    /// The layout recognised, named or guessed.
    pub layout: Layout,
    /// Whether another layout fits as well, and gives other values.
    pub is_guessed: bool,
    /// SER as the meter means it.
    pub ser: u8,
}

/// A past month's total, and what it was read by.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Past {
    /// 1 is the last month.
    pub month: u8,
    /// The total.
    pub total: Total,
    /// The layout.
    pub layout: Layout,
    /// SER as the meter means it.
    pub ser: u8,
}

/// Reads the prices of a meter.
pub fn prices(frame: &Frame, rules: Rules<'_>) -> Result<Prices, PayloadFault> {
    let plain = plain(frame, di::PRICES, rules)?;
    recognise::read(&plain.rest, plain.named(rules)).map(|(prices, _)| prices)
}

/// The data of a frame in plain: E is without its offset.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Plain {
    pub(super) lead: Lead,
    pub(super) rest: Vec<u8>,
    has_offset: bool,
}

impl Plain {
    /// The data of `frame`, which are `code`: with an offset where the layout is E, or where C352 shows it.
    pub(super) fn of(frame: &Frame, code: u16, layout: Option<Layout>) -> Option<Self> {
        let (lead, rest) = Lead::of(frame)?;
        if lead.asks(code) {
            return Some(Self { lead, rest: rest.to_vec(), has_offset: false });
        }
        let may_have_offset = layout == Some(Layout::E) || layout.is_none() && code == di::CURRENT;
        let opened = Frame { data: remove_offset(&frame.data), ..frame.clone() };
        let (lead, rest) = Lead::of(&opened).filter(|(lead, _)| may_have_offset && lead.asks(code))?;
        Some(Self { lead, rest: rest.to_vec(), has_offset: true })
    }

    /// The layout that is named for what is left once the offset is off.
    fn named(&self, rules: Rules<'_>) -> Option<Layout> {
        if self.has_offset {
            Some(Layout::B)
        } else {
            rules.layout.map(|layout| if layout == Layout::E { Layout::B } else { layout })
        }
    }

    fn seen(&self, layout: Layout) -> Layout {
        if self.has_offset { Layout::E } else { layout }
    }
}

impl Current {
    /// Reads the answer to a read of current data in the layout it is seen to have.
    pub fn read(frame: &Frame) -> Result<Self, PayloadFault> {
        Self::read_as(frame, Rules::default())
    }

    /// Reads the answer to a read of current data as a profile says.
    pub fn read_as(frame: &Frame, rules: Rules<'_>) -> Result<Self, PayloadFault> {
        let plain = plain(frame, di::CURRENT, rules)?;
        let named = plain.named(rules);
        let is_water = plain.rest.len() == body::length::<Water>();
        let (data, layout, is_guessed) = match named {
            Some(Layout::D) => (Data::Binary(binary::read(&plain.rest, rules.slots)?), Layout::D, false),
            _ if WATER_TYPES.contains(&frame.meter_type) && SHORT_WATER.contains(&plain.rest.len()) => {
                short_water(&plain.rest, named)?
            }
            _ if is_water => {
                let (water, layout): (Water, _) = recognise::read(&plain.rest, named)?;
                (Data::Water(water), layout, named.is_none() && recognise::lacks_evidence::<Water>(&plain.rest))
            }
            _ => {
                let (heat, layout) = recognise::read(&plain.rest, named)?;
                (Data::Heat(heat), layout, false)
            }
        };
        Ok(Self { data, layout: plain.seen(layout), is_guessed, ser: plain.lead.ser })
    }

    /// The heat meter's data, where it is one in a decimal layout.
    pub const fn heat(&self) -> Option<&Heat> {
        match &self.data {
            Data::Heat(heat) => Some(heat),
            Data::Water(_) | Data::Binary(_) | Data::Volume(..) => None,
        }
    }
}

impl Data {
    /// The meter's clock; `None` where it shows no date.
    pub const fn clock(&self) -> Option<CivilTime> {
        match self {
            Self::Heat(heat) => heat.clock,
            Self::Water(water) => water.clock,
            Self::Binary(binary) => binary.clock,
            Self::Volume(..) => None,
        }
    }

    /// Status.
    pub const fn status(&self) -> Status {
        match self {
            Self::Heat(heat) => heat.status,
            Self::Water(water) => water.status,
            Self::Binary(binary) => binary.status,
            Self::Volume(_, status) => *status,
        }
    }
}

impl Past {
    /// Reads the answer to a read of a past month, whichever it is.
    pub fn read_as(frame: &Frame, rules: Rules<'_>) -> Result<Self, PayloadFault> {
        let (lead, _) = Lead::of(frame).ok_or(PayloadFault::NoLead)?;
        let wire = if rules.layout == Some(Layout::E) { opened(lead.di) } else { lead.di };
        let (code, _) = identifier::resolve(wire);
        let month = identifier::month(code).ok_or_else(|| other(wire))?;
        if rules.layout == Some(Layout::D) {
            return Err(PayloadFault::Unread(code));
        }
        let plain = plain(frame, code, rules)?;
        let (total, layout) = recognise::read(&plain.rest, plain.named(rules))?;
        Ok(Self { month, total, layout: plain.seen(layout), ser: plain.lead.ser })
    }
}

/// Four bytes of digits, perhaps a unit, and the status. Without a unit the volume is in m3. Also returns whether the layout is guessed.
fn short_water(bytes: &[u8], named: Option<Layout>) -> Result<(Data, Layout, bool), PayloadFault> {
    let (value, status) = bytes.split_last_chunk().ok_or(PayloadFault::Length(bytes.len()))?;
    let cubic_metre = [UnitCode::M3.code()];
    let value = match (value.len(), named) {
        (4, Some(Layout::B)) => [&cubic_metre, value].concat(),
        (4, _) => [value, &cubic_metre].concat(),
        _ => value.to_vec(),
    };
    let is_guessed = named.is_none() && recognise::lacks_evidence::<Total>(&value);
    let (Total(volume), layout) = recognise::read(&value, if is_guessed { Some(Layout::A) } else { named })?;
    let is_volume = volume.unit.dimension() == Dimension::Volume;
    let data = Data::Volume(volume, Status(*status));
    is_volume.then_some((data, layout, is_guessed)).ok_or(PayloadFault::Length(bytes.len()))
}

fn opened(wire: [u8; 2]) -> [u8; 2] {
    remove_offset(&wire).try_into().unwrap_or(wire)
}

fn plain(frame: &Frame, code: u16, rules: Rules<'_>) -> Result<Plain, PayloadFault> {
    let (lead, _) = Lead::of(frame).ok_or(PayloadFault::NoLead)?;
    Plain::of(frame, code, rules.layout).ok_or_else(|| other(lead.di))
}

/// Why data under another identifier are not read.
fn other(wire: [u8; 2]) -> PayloadFault {
    match identifier::resolve(wire) {
        (code @ (di::HEAT_AND_COLD | 0xD200..=0xD4FF), Some(_)) => PayloadFault::Unread(code),
        (code, _) => PayloadFault::OtherData(code),
    }
}
