//! One archived reading. Its columns have the names and units of the table `reading`, and `meter` is the meter's name.

/// How a column is stored.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    Number,
    /// Unix ms.
    Moment,
    /// The same of a clock without a zone.
    CivilTime,
    Text,
    Bytes,
}

#[derive(Debug, Clone, Copy)]
pub struct Column {
    pub name: &'static str,
    pub kind: Kind,
}

/// What a column of any kind can hold.
#[derive(Debug, Clone, PartialEq, Eq, Hash, Default)]
pub enum Field {
    #[default]
    Null,
    Number(i64),
    Bytes(Vec<u8>),
}

const fn column(name: &'static str, kind: Kind) -> Column {
    Column { name, kind }
}

/// Durable: columns are only added, at the end. The key comes first.
pub const COLUMNS: [Column; 28] = [
    column("meter_id", Kind::Number),
    column("slot", Kind::Moment),
    column("kind", Kind::Number),
    column("meter", Kind::Text),
    column("read_at", Kind::Moment),
    column("node_id", Kind::Number),
    column("line_id", Kind::Number),
    column("epoch", Kind::Number),
    column("energy_joule", Kind::Number),
    column("cooling_energy_joule", Kind::Number),
    column("volume_millilitre", Kind::Number),
    column("power_milliwatt", Kind::Number),
    column("flow_millilitre_per_hour", Kind::Number),
    column("supply_milli_celsius", Kind::Number),
    column("return_milli_celsius", Kind::Number),
    column("difference_millikelvin", Kind::Number),
    column("operating_seconds", Kind::Number),
    column("on_seconds", Kind::Number),
    column("error_flags", Kind::Number),
    column("meter_time", Kind::CivilTime),
    column("valve", Kind::Number),
    column("quality", Kind::Number),
    column("attempts", Kind::Number),
    column("command_id", Kind::Number),
    column("identity", Kind::Text),
    column("raw", Kind::Bytes),
    column("extra", Kind::Text),
    column("shape", Kind::Number),
];

/// A field for each of [`COLUMNS`].
#[derive(Debug, Clone, PartialEq, Eq, Hash, Default)]
pub struct Reading(pub [Field; COLUMNS.len()]);

impl Reading {
    /// Meter, slot and kind.
    pub fn key(&self) -> (u64, u64, u8) {
        let number = |field: &Field| if let Field::Number(number) = field { number.cast_unsigned() } else { 0 };
        let [meter, slot, kind, ..] = &self.0;
        (number(meter), number(slot), number(kind) as u8)
    }

    fn field(&self, name: &str) -> &Field {
        let found = COLUMNS.iter().zip(&self.0).find(|(column, _)| column.name == name);
        debug_assert!(found.is_some(), "there is no column {name}");
        found.map_or(&Field::Null, |(_, field)| field)
    }

    pub fn number(&self, name: &str) -> Option<i64> {
        if let Field::Number(number) = self.field(name) { Some(*number) } else { None }
    }

    /// Of a column that is never negative; 0 for NULL.
    pub fn unsigned(&self, name: &str) -> u64 {
        self.number(name).unwrap_or(0).cast_unsigned()
    }

    /// Empty for NULL.
    pub fn bytes(&self, name: &str) -> &[u8] {
        if let Field::Bytes(bytes) = self.field(name) { bytes } else { &[] }
    }

    pub fn text(&self, name: &str) -> String {
        String::from_utf8_lossy(self.bytes(name)).into_owned()
    }
}
