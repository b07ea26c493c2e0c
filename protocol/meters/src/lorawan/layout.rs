//! One kind of uplink: by what it is known, and how its bytes are read.

use serde::Deserialize;

use super::items::{self, Item};
use super::records::{self, Records};
use super::uplink::{Context, Uplink};
use super::{PORTS, Refusal, axioma, elvaco, elvaco_json, gwf, oms};
use crate::decoded::Values;
use crate::found::Found;
use crate::golden::Telegram;
use crate::mbus::error_word::ErrorBits;
use crate::mbus::header::{Header, Status};
use crate::mbus::profile::{Column, DueValues, Profile};
use crate::mbus::unread::Skip;
use crate::offsets::condition::{self, Condition, State};
use crate::offsets::field::{self, Field};
use metering_model::meter::{Quantity, SetDay};

/// One kind of uplink of a model.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Layout {
    /// Empty: any port of an application.
    #[serde(default)]
    ports: Vec<u8>,
    /// Of the whole payload; empty: any.
    #[serde(default)]
    lengths: Vec<u8>,
    /// All of them must hold.
    #[serde(default)]
    when: Vec<Condition>,
    body: Body,
    /// Bytes before the body.
    #[serde(default)]
    start: u8,
    /// What the device reports of itself outside its `error_flags`.
    #[serde(default)]
    status: Vec<State>,
    /// The DIF and VIF of each value, where the payload has only the values.
    #[serde(default)]
    headers: Vec<Telegram>,
    /// The M-Bus device type that records are read as, unless they name one.
    medium: Option<u8>,
    /// The storage number that has the newest values of a meter that sends no current ones.
    latest: Option<u64>,
    /// The records that are not read by the rules of the standard.
    #[serde(default, deserialize_with = "crate::named::columns")]
    columns: Vec<Column>,
    /// This key and the next three are those of an M-Bus profile.
    #[serde(default)]
    skips: Vec<Skip>,
    errors: Option<ErrorBits>,
    due: Option<DueValues>,
    set_day: Option<SetDay>,
    #[serde(default)]
    fields: Vec<Field>,
    #[serde(default)]
    items: Vec<Item>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Body {
    Fields,
    Items,
    Records,
    Oms,
    /// A message that is known to have no reading.
    Event,
    AxiomaHeat,
    AxiomaWater,
    Elvaco,
    ElvacoJson,
    Gwf,
}

impl Body {
    const fn has_records(self) -> bool {
        matches!(self, Self::Records | Self::Oms | Self::Elvaco | Self::Gwf)
    }
}

/// The first layout that fits. A refusal tells of those that came closest.
pub(super) fn choose<'l>(layouts: &'l [Layout], port: u8, payload: &[u8]) -> Result<&'l Layout, Refusal> {
    let allows = |list: &[u8], number| list.is_empty() || list.iter().any(|one| usize::from(*one) == number);
    let of_port = layouts.iter().filter(|layout| PORTS.contains(&port) && allows(&layout.ports, port.into()));
    if of_port.clone().next().is_none() {
        return Err(Refusal::Port(port, layouts.iter().flat_map(|layout| &layout.ports).copied().collect()));
    }
    let mut unmet = None;
    for layout in of_port.clone().filter(|layout| allows(&layout.lengths, payload.len())) {
        match layout.when.iter().find(|condition| !condition.holds(payload)) {
            None => return Ok(layout),
            Some(condition) => unmet = unmet.max(Some(usize::from(condition.at))),
        }
    }
    Err(match unmet {
        Some(at) => payload.get(at).map_or(Refusal::Truncated(at), |byte| Refusal::Kind(at, *byte)),
        None => Refusal::Length(payload.len(), of_port.flat_map(|layout| &layout.lengths).copied().collect()),
    })
}

impl Layout {
    /// Why it cannot be used.
    pub(super) fn fault(&self) -> Option<String> {
        if let Some(port) = self.ports.iter().find(|port| !PORTS.contains(port)) {
            return Some(format!("port {port} carries no values: write {} to {}", PORTS.start(), PORTS.end()));
        }
        if let Some(key) = self.key_without_meaning() {
            return Some(format!("{key} has no meaning for this body: remove it, or change body"));
        }
        let shortest = self.lengths.iter().min().copied();
        let of_body = || match (self.body, shortest) {
            (Body::Fields, Some(shortest)) if !self.fields.is_empty() => field::fault(&self.fields, shortest),
            (Body::Fields, _) => Some("body = \"fields\" needs fields and lengths: write both".to_owned()),
            (Body::Items, _) => items::fault(&self.items),
            _ => records::headers_fault(&self.headers, shortest.unwrap_or(0).saturating_sub(self.start).into()),
        };
        let of_status = || condition::fault(&self.status, shortest, self.body.has_records());
        self.when.iter().find_map(Condition::fault).or_else(of_body).or_else(of_status)
    }

    /// A key that suits its body, and still has no effect.
    pub(super) fn ignored_key(&self) -> Option<String> {
        let has_error_word =
            self.body.has_records() || self.all_fields().any(|field| field.is_of(Quantity::ErrorFlags));
        if self.errors.is_some() && !has_error_word {
            return Some("errors has no meaning without a field of error_flags: write one, or remove it".to_owned());
        }
        let longest = *self.lengths.iter().max()?;
        let unmet = self.when.iter().find_map(|condition| condition.fault_within(longest))?;
        Some(format!("when: {unmet}"))
    }

    fn all_fields(&self) -> impl Iterator<Item = &Field> {
        self.fields.iter().chain(self.items.iter().flat_map(|item| &item.fields))
    }

    fn key_without_meaning(&self) -> Option<&'static str> {
        let has_records = self.body.has_records();
        let has_fields = matches!(self.body, Body::Fields | Body::Items);
        let keys = [
            ("fields", !self.fields.is_empty(), self.body == Body::Fields),
            ("items", !self.items.is_empty(), self.body == Body::Items),
            ("headers", !self.headers.is_empty(), self.body == Body::Records),
            ("medium", self.medium.is_some(), has_records),
            ("latest", self.latest.is_some(), has_records),
            ("columns", !self.columns.is_empty(), has_records),
            ("skips", !self.skips.is_empty(), has_records),
            ("due", self.due.is_some(), has_records),
            ("set_day", self.set_day.is_some(), has_records),
            ("errors", self.errors.is_some(), has_records || has_fields),
            ("status", !self.status.is_empty(), self.body != Body::Event),
            ("start", self.start != 0, self.body != Body::Fields),
        ];
        keys.into_iter().find(|(_, is_given, is_used)| *is_given && !is_used).map(|(key, ..)| key)
    }

    /// Reads a payload that it was chosen for.
    pub(super) fn read(&self, profile: &str, context: &Context<'_>, payload: &[u8]) -> Result<Uplink, Refusal> {
        let mut uplink = self.read_body(profile, context, payload)?;
        let reading = &mut uplink.values.decoded.reading;
        reading.quality = reading.quality.with(condition::quality(&self.status, None, payload));
        if !self.status.is_empty() {
            for record in records::split(&uplink.records)? {
                reading.quality =
                    reading.quality.with(condition::quality(&self.status, Some(record.vif), record.value));
            }
        }
        Ok(uplink)
    }

    fn read_body(&self, profile: &str, context: &Context<'_>, payload: &[u8]) -> Result<Uplink, Refusal> {
        let start = usize::from(self.start);
        let body = payload.get(start..).filter(|body| !body.is_empty()).ok_or(Refusal::Truncated(start))?;
        let of_records = |records| self.read_records(profile, context, records);
        match self.body {
            Body::Fields | Body::Items => self.read_fields(profile, body).map(Uplink::from),
            Body::Records if self.headers.is_empty() => of_records(Records::bare(body.to_vec())?),
            Body::Records => {
                let data = records::with_headers(&self.headers, body).ok_or(Refusal::Truncated(start))?;
                of_records(Records::bare(data)?)
            }
            Body::Oms => of_records(oms::records(body, context.keys)?),
            Body::Event => Err(Refusal::NoReading),
            Body::AxiomaHeat => axioma::heat::read(profile, body).map(Uplink::from),
            Body::AxiomaWater => axioma::water::read(profile, body).map(Uplink::from),
            Body::Elvaco => of_records(Records::bare(elvaco::records(body)?)?),
            Body::ElvacoJson => elvaco_json::read(profile, body).map(Uplink::from),
            Body::Gwf => {
                let (records, doubts) = gwf::records(body)?;
                let mut uplink = of_records(records)?;
                uplink.values.decoded.reading.quality = uplink.values.decoded.reading.quality.with(doubts);
                Ok(uplink)
            }
        }
    }

    fn read_fields(&self, profile: &str, body: &[u8]) -> Result<Values, Refusal> {
        let mut found = Found::default();
        self.fields.iter().for_each(|field| field.read(body, &mut found));
        if self.body == Body::Items {
            items::read(&self.items, body, self.start.into(), &mut found)?;
        }
        let values = found.finish(profile, |quantity| self.all_fields().any(|field| field.is_of(quantity)));
        Ok(condition::with_error_word(values, self.errors))
    }

    fn read_records(&self, profile: &str, context: &Context<'_>, records: Records) -> Result<Uplink, Refusal> {
        let name = profile.to_owned();
        let rules = match (&context.models, records.meter) {
            (Some(models), Some(meter)) if !self.has_own_rules() => {
                Profile { name, ..Profile::clone(models.pick(|model| model.knows(&meter))) }
            }
            _ => Profile {
                skips: self.skips.clone(),
                errors: self.errors,
                due: self.due.unwrap_or_default(),
                set_day: self.set_day,
                ..Profile::standard(profile, &self.columns)
            },
        };
        let assume = |medium| Header { id: 0, manufacturer: 0, version: 0, medium, access: 0, status: Status(0) };
        records.read(&rules, self.medium.map(assume), self.latest)
    }

    const fn has_own_rules(&self) -> bool {
        let names_records = !self.columns.is_empty() || !self.skips.is_empty();
        names_records || self.errors.is_some() || self.due.is_some() || self.set_day.is_some()
    }
}
