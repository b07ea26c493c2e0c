//! Sources: the lines that listen and have meters, and which meter a message is from.

use message_codes::Message;
use message_codes::coded;
use metering_model::meter::{Address, Device, DeviceKind, DeviceType, KnownDevice, LineId};

use super::Refused;
use super::listener::Listener;
use super::registry::{Line, LineSpec, Meter, Registry};

pub use metering_model::labels::{HOT_WATER, MEASURES, RATING_FACTOR};

impl LineSpec {
    /// Whether it listens, and can have meters.
    pub fn is_source(&self) -> bool {
        self.endpoint.listener().is_some_and(|listener| listener.source.is_none())
    }

    fn delivers_to(&self) -> Option<&str> {
        self.endpoint.listener()?.source.as_deref()
    }
}

impl Registry {
    /// How `line` listens, if it does.
    pub fn listener(&self, line: LineId) -> Option<&Listener> {
        self.lines.get(&line)?.spec.endpoint.listener()
    }

    /// All sources, by id.
    pub fn sources(&self) -> impl Iterator<Item = &Line> {
        self.lines.values().filter(|line| line.spec.is_source())
    }

    /// The source that gets what is delivered on `line`, which may be that line.
    pub fn source_of(&self, line: LineId) -> Option<&Line> {
        let line = self.lines.get(&line)?;
        line.spec.delivers_to().map_or(Some(line), |name| self.line_named(name)).filter(|line| line.spec.is_source())
    }

    /// The meter of `source` that has sent as `sender`. Its address, or the sender's, may have wildcards; the closest fit counts.
    pub fn meter_heard(&self, source: LineId, sender: Address) -> Option<&Meter> {
        self.meter_at(source, sender).or_else(|| match sender {
            Address::MbusSecondary { id, .. } => {
                let first = Address::MbusSecondary { id, manufacturer: 0, version: 0, medium: 0 };
                let has_id =
                    |meter: &&Meter| matches!(meter.address, Address::MbusSecondary { id: its, .. } if its == id);
                let same_id = self.index.starting_at(source, first).map(AsRef::as_ref).take_while(has_id);
                let fitting: Vec<_> = same_id.filter(|meter| fits(meter.address, sender)).collect();
                // Wildcards sort last. A sender that has some must not be guessed among several meters.
                fitting.first().copied().filter(|_| fitting.len() == 1 || !sender.has_wildcards())
            }
            // Some models send their digits in the other order.
            Address::Cjt188(mut digits) => {
                digits.reverse();
                self.meter_at(source, Address::Cjt188(digits))
            }
            _ => None,
        })
    }

    /// The meter that has sent as `sender`, on any of `sources` but `own`.
    pub fn meter_of_other_source(&self, sources: &[LineId], own: LineId, sender: Address) -> Option<&Meter> {
        sources.iter().filter(|source| **source != own).find_map(|source| self.meter_heard(*source, sender))
    }

    /// The ids of all sources.
    pub fn source_ids(&self) -> Vec<LineId> {
        self.sources().map(|source| source.id).collect()
    }

    /// Why a telegram of `sent` is no reading of `meter`: it is from another kind of device with the same serial number. `None` if it
    /// is a reading.
    pub fn other_kind(&self, meter: &Meter, sent: Device, known: KnownDevice) -> Option<String> {
        let has_any_type = || Device::of_address(meter.address).is_some_and(|own| own.device_type == DeviceType::ANY);
        if sent == known.device || !has_any_type() || !known.keeps_out(sent, self.labelled_kind(meter)) {
            return None;
        }
        Some(format!(
            "it is from {} (device type {:02X}), and the meter with this serial number is {}: to read the other device, \
             register the 16 digits of its address",
            sent.device_type.kind()?.name(),
            sent.device_type.0,
            known.device.device_type.kind()?.name(),
        ))
    }

    /// Outside a home, `measures=hot-water` names the heat meter of a water heater.
    fn labelled_kind(&self, meter: &Meter) -> Option<DeviceKind> {
        if self.label(meter, MEASURES) == Some(HOT_WATER) {
            return self.label(meter, "household").map(|_| DeviceKind::Water);
        }
        self.label(meter, RATING_FACTOR).map(|_| DeviceKind::Allocator)
    }

    /// Why an import of `rows` cannot give a line `spec`: what delivers to a source would be left without it.
    pub(super) fn source_fault(&self, spec: &LineSpec, rows: &[LineSpec]) -> Option<Message> {
        let after = |name: &str| rows.iter().find(|row| row.name == name).or_else(|| self.line_spec(name));
        if let Some(source) = spec.delivers_to().filter(|name| !after(name).is_some_and(LineSpec::is_source)) {
            return Some(coded!(row::SourceMissing { source }));
        }
        self.line_spec(&spec.name).filter(|before| before.is_source() && !spec.is_source())?;
        let stays = |line: &&LineSpec| after(&line.name).is_some_and(|it| it.delivers_to() == Some(&spec.name));
        let other = self.delivering_to(&spec.name).find(stays)?;
        Some(coded!(row::SourceInUse { source: spec.name, line: other.name }))
    }

    pub(super) fn refuse_while_delivered_to(&self, source: &str) -> Result<(), Refused> {
        let other =
            self.line_spec(source).filter(|spec| spec.is_source()).and_then(|_| self.delivering_to(source).next());
        other
            .map_or(Ok(()), |other| Err(Refused::Conflict(coded!(error::SourceStillUsed { source, line: other.name }))))
    }

    fn delivering_to<'a>(&'a self, source: &'a str) -> impl Iterator<Item = &'a LineSpec> {
        self.lines.values().map(|line| &line.spec).filter(move |spec| spec.delivers_to() == Some(source))
    }
}

fn fits(one: Address, other: Address) -> bool {
    let parts = |address| match address {
        Address::MbusSecondary { manufacturer, version, medium, .. } => {
            [(manufacturer, 0xFFFF), (version.into(), 0xFF), (medium.into(), 0xFF)]
        }
        _ => [(0, 1); 3],
    };
    parts(one).into_iter().zip(parts(other)).all(|((one, any), (other, _))| one == other || one == any || other == any)
}
