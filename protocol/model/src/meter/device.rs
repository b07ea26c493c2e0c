//! Tells apart the senders that use one serial number. Some heat meters send under several device types, and a neighbour's water
//! meter may have the number of a registered heat meter.

use super::Address;

const ANY_MAKER: u16 = 0xFFFF;

/// What a device measures.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DeviceKind {
    /// Heat, or heat and cooling.
    Heat,
    /// Only cooling.
    Cooling,
    /// A heat cost allocator.
    Allocator,
    /// Hot or cold water.
    Water,
    /// Anything else that a device type names, such as electricity or a room's temperature.
    Other,
}

/// The device type of an M-Bus address (EN 13757-7).
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct DeviceType(pub u8);

/// An M-Bus address without its version.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Device {
    /// The serial number, as hex digits.
    pub id: u32,
    /// The manufacturer's code.
    pub manufacturer: u16,
    /// The device type.
    pub device_type: DeviceType,
}

/// The device whose readings a meter has.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct KnownDevice {
    /// That of the last reading.
    pub device: Device,
    /// Whether it has been read in more than one slot.
    pub is_established: bool,
}

impl DeviceType {
    /// The wildcard.
    pub const ANY: Self = Self(0xFF);
    /// A heat and cooling meter.
    const COMBINED: Self = Self(0x0D);

    /// `None` for a type that does not say what is measured, such as that of a radio adapter, and for the wildcard.
    pub const fn kind(self) -> Option<DeviceKind> {
        match self.0 {
            0x04 | 0x0C | 0x0D => Some(DeviceKind::Heat),
            0x0A | 0x0B => Some(DeviceKind::Cooling),
            0x08 => Some(DeviceKind::Allocator),
            0x06 | 0x07 | 0x15..=0x17 | 0x28 => Some(DeviceKind::Water),
            0x00 | 0x0E | 0x0F | 0x30.. => None,
            _ => Some(DeviceKind::Other),
        }
    }

    /// Of two telegrams with one serial number in one slot, the one with the higher precedence is stored. 0 is the lowest.
    pub fn precedence(self) -> u8 {
        self.kind().map_or(0, DeviceKind::precedence) + u8::from(self == Self::COMBINED)
    }

    /// Whether a telegram of this type is not the reading of a meter that has sent as `known`. `expected` is what the meter's
    /// labels say that it is.
    pub fn yields_to(self, known: Self, expected: Option<DeviceKind>) -> bool {
        let (Some(kind), Some(known)) = (self.kind(), known.kind()) else { return false };
        if kind == known || expected == Some(kind) {
            return false;
        }
        expected == Some(known) || kind.precedence() <= known.precedence()
    }
}

impl DeviceKind {
    const fn precedence(self) -> u8 {
        match self {
            Self::Heat | Self::Allocator => 2,
            Self::Cooling => 1,
            Self::Water | Self::Other => 0,
        }
    }

    /// For people.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Heat => "a heat meter",
            Self::Cooling => "a cooling meter",
            Self::Allocator => "an allocator",
            Self::Water => "a water meter",
            Self::Other => "a device of another kind",
        }
    }
}

impl Device {
    /// Of a secondary address.
    pub const fn of_address(address: Address) -> Option<Self> {
        let Address::MbusSecondary { id, manufacturer, medium, .. } = address else { return None };
        Some(Self { id, manufacturer, device_type: DeviceType(medium) })
    }

    /// Of a reading's identity, if that is the 16 hex digits of a secondary address.
    pub fn of_identity(identity: &str) -> Option<Self> {
        let digits = Some(identity).filter(|identity| identity.len() == 16)?;
        let [id @ .., maker_high, maker_low, _version, medium] = u64::from_str_radix(digits, 16).ok()?.to_be_bytes();
        let manufacturer = u16::from_be_bytes([maker_high, maker_low]);
        // A DevEUI has 16 hex digits too.
        let has_letters = [10, 5, 0].into_iter().all(|shift| (1..=26).contains(&(manufacturer >> shift & 0x1F)));
        has_letters.then_some(Self { id: u32::from_be_bytes(id), manufacturer, device_type: DeviceType(medium) })
    }

    /// Whether both are one meter that sends under several device types.
    pub fn is_same(self, other: Self) -> bool {
        let is_meter = |device: Self| device.device_type.kind().is_some_and(|kind| kind != DeviceKind::Other);
        self.id == other.id && self.manufacturer == other.manufacturer && is_meter(self) && is_meter(other)
    }

    /// Whether both have one serial number, and measure different things.
    pub fn is_other_kind_than(self, other: Self) -> bool {
        let kinds = self.device_type.kind().zip(other.device_type.kind());
        self.id == other.id && kinds.is_some_and(|(kind, other)| kind != other)
    }

    /// Whether both name their manufacturer, and those differ.
    pub const fn has_other_maker_than(self, other: Self) -> bool {
        self.manufacturer != other.manufacturer && self.manufacturer != ANY_MAKER && other.manufacturer != ANY_MAKER
    }

    /// Whether its telegram takes a slot from one of `other`, whichever is earlier.
    pub fn precedes(self, other: Self) -> bool {
        self.id == other.id && self.device_type.precedence() > other.device_type.precedence()
    }
}

impl KnownDevice {
    /// What is known once a reading of `device` has followed those of `before`, in their last slot or in another.
    pub fn after(before: Option<Self>, device: Device, is_other_slot: bool) -> Self {
        let is_same = |before: &Self| {
            before.device.id == device.id
                && before.device.manufacturer == device.manufacturer
                && before.device.device_type.kind() == device.device_type.kind()
        };
        let is_established = before.filter(is_same).is_some_and(|before| before.is_established || is_other_slot);
        Self { device, is_established }
    }

    /// Whether a telegram of `sent` is not the meter's reading. `expected` is what the meter's labels say that it is.
    pub fn keeps_out(self, sent: Device, expected: Option<DeviceKind>) -> bool {
        let is_stranger = self.is_established && sent.has_other_maker_than(self.device);
        let expected = expected.or_else(|| self.device.device_type.kind().filter(|_| is_stranger));
        sent.id == self.device.id && sent.device_type.yields_to(self.device.device_type, expected)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HEAT: DeviceType = DeviceType(0x04);
    const WATER: DeviceType = DeviceType(0x07);
    const ALLOCATOR: DeviceType = DeviceType(0x08);
    const ADAPTER: DeviceType = DeviceType(0x37);

    #[test]
    fn water_yields_to_heat_unless_the_labels_expect_water() {
        assert!(WATER.yields_to(HEAT, None) && !HEAT.yields_to(WATER, None));
        let expected = Some(DeviceKind::Water);
        assert!(!WATER.yields_to(HEAT, expected) && HEAT.yields_to(WATER, expected));
    }

    #[test]
    fn a_water_meter_that_was_read_in_two_slots_keeps_out_the_heat_meter_of_another_maker() {
        let water = Device { id: 7, manufacturer: 0x2C2D, device_type: WATER };
        let own_heat = Device { device_type: HEAT, ..water };
        let foreign_heat = Device { manufacturer: 0x6A49, ..own_heat };
        let once = KnownDevice::after(None, water, true);
        assert!(!once.keeps_out(foreign_heat, None));
        assert!(!KnownDevice::after(Some(once), water, false).keeps_out(foreign_heat, None));
        let twice = KnownDevice::after(Some(once), water, true);
        assert!(twice.keeps_out(foreign_heat, None));
        assert!(!twice.keeps_out(own_heat, None));
        assert!(!twice.keeps_out(Device { device_type: ALLOCATOR, ..foreign_heat }, Some(DeviceKind::Allocator)));
        assert!(!KnownDevice::after(Some(twice), own_heat, true).is_established);
    }

    #[test]
    fn of_a_heat_meter_and_an_allocator_the_known_one_stays() {
        assert!(HEAT.yields_to(ALLOCATOR, None) && ALLOCATOR.yields_to(HEAT, None));
    }

    #[test]
    fn a_type_of_the_same_kind_or_of_no_kind_does_not_yield() {
        assert!(!HEAT.yields_to(DeviceType::COMBINED, None));
        assert!(!ADAPTER.yields_to(HEAT, None) && !HEAT.yields_to(ADAPTER, None));
    }

    #[test]
    fn an_identity_names_the_device_of_its_address() {
        let address = Address::MbusSecondary { id: 0x9000_0004, manufacturer: 0x6A49, version: 0x88, medium: 0x0D };
        assert_eq!(Device::of_identity(&address.to_string()), Device::of_address(address));
        assert_eq!(Device::of_identity("90000004"), None);
        assert_eq!(Device::of_identity("00070900004D1204"), None);
    }
}
