//! The table of all quantities. Spools, the database, exports, the feed, alarm rules, Home Assistant and the console take them from
//! here (docs/develop/contributing.md#add-a-quantity).

use std::ops::RangeInclusive;
use std::sync::LazyLock;

use super::measure::{self, Measure};

/// All that is declared about a quantity.
#[derive(Debug, PartialEq, Eq)]
pub struct Declaration {
    /// Its number in spool records. It never changes, and is never used again.
    pub number: u32,
    /// Its name in profiles, in the API and in the column `extra`.
    pub name: &'static str,
    /// Its field of `ExportRow` and its column in Parquet files.
    pub field: &'static str,
    /// Its units.
    pub measure: &'static Measure,
    /// What its value tells.
    pub role: Role,
    /// What a sound device can show, in the fixed unit.
    pub plausible: RangeInclusive<i64>,
    /// Its name for people in English, Chinese and German.
    pub labels: [&'static str; 3],
}

/// What the value of a quantity tells.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Role {
    /// The total of a register that can be billed.
    Register,
    /// The total of such a register at its due date.
    Due,
    /// The state at the moment of the reading. It is charted, and alarm rules can name it.
    Present,
    /// Something for diagnosis.
    Diagnostic,
}

/// `Variant = number, name, field, measure, role, plausible, labels;`
macro_rules! quantities {
    ($($(#[$of_kind:meta])* $kind:ident {$(
        $(#[$of_variant:meta])*
        $variant:ident = $number:literal, $name:literal, $field:ident, $measure:ident, $role:ident, $plausible:expr, $labels:expr;
    )+})+) => {
        $(
            $(#[$of_kind])*
            #[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
            pub enum $kind {
                $($(#[$of_variant])* $variant),+
            }

            impl $kind {
                /// Every one, in the order of their numbers.
                pub const DECLARED: [Self; [$($number),+].len()] = [$(Self::$variant),+];

                /// Its row of the table of quantities.
                pub const fn declaration(self) -> &'static Declaration {
                    match self {
                        $(Self::$variant => const {
                            &Declaration {
                                number: $number,
                                name: $name,
                                field: stringify!($field),
                                measure: &measure::$measure,
                                role: Role::$role,
                                plausible: $plausible,
                                labels: $labels,
                            }
                        }),+
                    }
                }

                /// Its number in spool records.
                pub const fn number(self) -> u32 {
                    self.declaration().number
                }

                /// The one with this number in a spool record.
                pub fn of_number(number: u32) -> Option<Self> {
                    Self::DECLARED.into_iter().find(|quantity| quantity.number() == number)
                }

                /// The name used in profiles, tables and on the command line.
                pub const fn name(self) -> &'static str {
                    self.declaration().name
                }

                /// The fixed unit of the integers that carry it.
                pub const fn unit(self) -> &'static str {
                    self.declaration().measure.fixed
                }

                /// What a sound device can show, in the fixed unit.
                pub const fn plausible(self) -> RangeInclusive<i64> {
                    let range = &self.declaration().plausible;
                    *range.start()..=*range.end()
                }
            }
        )+

        /// Calls the macro `$then` with the number and the field of each quantity, as `1 => energy_joule,`.
        #[macro_export]
        macro_rules! with_quantity_fields {
            ($then:ident) => { $then! { $($($number => $field,)+)+ } };
        }
    };
}

/// 10^10 kWh, or 10^10 m³, is more than a city uses in a lifetime.
const ENERGIES: RangeInclusive<i64> = 0..=36_000_000_000_000_000;
const VOLUMES: RangeInclusive<i64> = 0..=10_000_000_000_000_000;
/// 1 GW is more than the main of a power station carries. It is negative where a meter counts heat and cold.
const POWERS: RangeInclusive<i64> = -1_000_000_000_000..=1_000_000_000_000;
/// 20,000 m³/h fills a main of 1.4 m at 3.6 m/s. Water runs backwards through a leaking check valve, or through a meter that is built
/// in the wrong way round: in a house, not in a city's main.
const FLOWS: RangeInclusive<i64> = -1_000_000_000..=20_000_000_000;
/// Sensors of EN 1434 end at 180 °C, those for superheated water at 200 °C. A broken one shows 327 or 999.
const WATER_TEMPERATURES: RangeInclusive<i64> = -50_000..=250_000;
/// From a vacuum to 100 bar. Heat networks are built for up to 40 bar.
const PRESSURES: RangeInclusive<i64> = -100_000..=10_000_000;
const CENTURY: RangeInclusive<i64> = 0..=3_155_760_000;
const NOT_NEGATIVE: RangeInclusive<i64> = 0..=i64::MAX;

quantities! {
    /// What a meter or a controller measures. A column of a profile can name each.
    Quantity {
        /// Heat energy.
        Energy = 1, "energy", energy_joule, ENERGY, Register, ENERGIES,
            ["Energy", "热量", "Energie"];
        /// Cooling energy.
        CoolingEnergy = 2, "cooling_energy", cooling_energy_joule, ENERGY, Register, ENERGIES,
            ["Cooling energy", "冷量", "Kälteenergie"];
        /// Volume.
        Volume = 3, "volume", volume_millilitre, VOLUME, Register, VOLUMES,
            ["Volume", "累计流量", "Volumen"];
        /// Thermal power.
        Power = 4, "power", power_milliwatt, POWER, Present, POWERS,
            ["Power", "功率", "Leistung"];
        /// Volume flow.
        Flow = 5, "flow", flow_millilitre_per_hour, FLOW, Present, FLOWS,
            ["Flow", "流量", "Durchfluss"];
        /// Flow (supply) temperature.
        SupplyTemp = 6, "supply_temp", supply_milli_celsius, CELSIUS, Present, WATER_TEMPERATURES,
            ["Supply temperature", "供水温度", "Vorlauftemperatur"];
        /// Return temperature.
        ReturnTemp = 7, "return_temp", return_milli_celsius, CELSIUS, Present, WATER_TEMPERATURES,
            ["Return temperature", "回水温度", "Rücklauftemperatur"];
        /// Temperature difference.
        TempDifference = 8, "temp_difference", difference_millikelvin, KELVIN, Present, -250_000..=250_000,
            ["Temperature difference", "温差", "Spreizung"];
        /// Time in operation.
        OperatingTime = 9, "operating_time", operating_seconds, SECONDS, Diagnostic, CENTURY,
            ["Operating time", "运行时间", "Betriebszeit"];
        /// Time powered.
        OnTime = 10, "on_time", on_seconds, SECONDS, Diagnostic, CENTURY,
            ["On time", "工作时间", "Einschaltzeit"];
        /// The meter's own error flags, bits as sent.
        ErrorFlags = 11, "error_flags", error_flags, PLAIN, Diagnostic, i64::MIN..=i64::MAX,
            ["Error flags", "故障标志", "Fehlerbits"];
        /// Pressure in the supply pipe.
        SupplyPressure = 24, "supply_pressure", supply_pressure_pascal, PRESSURE, Present, PRESSURES,
            ["Supply pressure", "供水压力", "Vorlaufdruck"];
        /// Pressure in the return pipe.
        ReturnPressure = 25, "return_pressure", return_pressure_pascal, PRESSURE, Present, PRESSURES,
            ["Return pressure", "回水压力", "Rücklaufdruck"];
        /// Outdoor temperature.
        OutdoorTemp = 26, "outdoor_temp", outdoor_milli_celsius, CELSIUS, Present, -60_000..=60_000,
            ["Outdoor temperature", "室外温度", "Außentemperatur"];
    }

    /// A quantity of allocators, room sensors, valves, due dates or mean temperatures. The decoders find these by themselves.
    ExtraQuantity {
        /// An allocator's units since its due date.
        AllocatorUnits = 12, "allocator_units", allocator_milli_units, UNITS, Register, NOT_NEGATIVE,
            ["Allocator units", "分配计读数", "Verbrauchseinheiten"];
        /// Room temperature.
        RoomTemp = 13, "room_temp", room_milli_celsius, CELSIUS, Present, -60_000..=125_000,
            ["Room temperature", "室温", "Raumtemperatur"];
        /// Radiator temperature.
        RadiatorTemp = 14, "radiator_temp", radiator_milli_celsius, CELSIUS, Present, -60_000..=150_000,
            ["Radiator temperature", "散热器温度", "Heizkörpertemperatur"];
        /// Relative humidity.
        Humidity = 15, "humidity", humidity_milli_percent, HUMIDITY, Present, 0..=100_000,
            ["Humidity", "湿度", "Luftfeuchte"];
        /// Heat energy at the due date.
        DueEnergy = 16, "due_energy", due_energy_joule, ENERGY, Due, ENERGIES,
            ["Energy at due date", "结算日热量", "Stichtagsenergie"];
        /// Cooling energy at the due date.
        DueCoolingEnergy = 17, "due_cooling_energy", due_cooling_energy_joule, ENERGY, Due, ENERGIES,
            ["Cooling at due date", "结算日冷量", "Stichtagskälte"];
        /// Volume at the due date.
        DueVolume = 18, "due_volume", due_volume_millilitre, VOLUME, Due, VOLUMES,
            ["Volume at due date", "结算日累计流量", "Stichtagsvolumen"];
        /// An allocator's units at the due date.
        DueAllocatorUnits = 19, "due_allocator_units", due_allocator_milli_units, UNITS, Due, NOT_NEGATIVE,
            ["Units at due date", "结算日分配计读数", "Stichtagseinheiten"];
        /// The room temperature that a valve is set to.
        TargetTemp = 20, "target_temp", target_milli_celsius, CELSIUS, Present, 0..=100_000,
            ["Target temperature", "设定温度", "Solltemperatur"];
        /// How far a valve is open.
        ValvePercent = 21, "valve_percent", valve_percent, PERCENT, Present, 0..=100,
            ["Valve opening", "阀门开度", "Ventilöffnung"];
        /// A register that sums volume times supply temperature.
        SupplyTempVolume = 22, "supply_temp_volume", supply_litre_celsius, VOLUME_CELSIUS, Diagnostic, NOT_NEGATIVE,
            ["Volume times supply temperature", "供水温度体积积", "Volumen mal Vorlauftemperatur"];
        /// A register that sums volume times return temperature.
        ReturnTempVolume = 23, "return_temp_volume", return_litre_celsius, VOLUME_CELSIUS, Diagnostic, NOT_NEGATIVE,
            ["Volume times return temperature", "回水温度体积积", "Volumen mal Rücklauftemperatur"];
    }
}

/// The quantities with the numbers 1 to this have a column in the table `reading`. All others are in its column `extra`.
const COLUMNS: usize = 11;

impl Quantity {
    /// All that have a column in the table `reading`, in its order. [`Self::DECLARED`] has the others too.
    pub const ALL: [Self; COLUMNS] = *Self::DECLARED.first_chunk().expect("they are declared first");

    /// Whether it comes from a sensor that most devices lack, and that no register depends on. Its invalid or impossible value is left
    /// out without a flag, because flags hold bills.
    pub const fn is_accessory(self) -> bool {
        !self.declaration().has_column()
    }
}

impl ExtraQuantity {
    /// Every one, in the order of their numbers.
    pub const ALL: [Self; Self::DECLARED.len()] = Self::DECLARED;

    /// Each with its number in a spool record.
    pub fn numbered() -> impl Iterator<Item = (Self, u32)> {
        Self::ALL.into_iter().map(|quantity| (quantity, quantity.number()))
    }
}

static BY_NUMBER: LazyLock<Vec<&Declaration>> = LazyLock::new(|| {
    let mut all = Vec::from(Quantity::DECLARED.map(Quantity::declaration));
    all.extend(ExtraQuantity::DECLARED.map(ExtraQuantity::declaration));
    all.sort_by_key(|declaration| declaration.number);
    all
});

impl Declaration {
    /// Those of all quantities, in the order of their numbers.
    pub fn all() -> impl Iterator<Item = &'static Self> + Clone {
        BY_NUMBER.iter().copied()
    }

    /// That of the quantity with this number; `None` for one of a later release.
    pub fn of_number(number: u32) -> Option<&'static Self> {
        Self::all().find(|declaration| declaration.number == number)
    }

    /// That of the quantity with this name.
    pub fn named(name: &str) -> Option<&'static Self> {
        Self::all().find(|declaration| declaration.name == name)
    }

    /// Whether the table `reading` has a column for it.
    pub const fn has_column(&self) -> bool {
        self.number as usize <= COLUMNS
    }

    /// Its name in the headings of exports and in Home Assistant. One was released there under another name.
    pub const fn export_name(&self) -> &'static str {
        if self.number == ExtraQuantity::ValvePercent.number() { "valve_position" } else { self.name }
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn stored_numbers_never_change() {
        let stored = "1 energy, 2 cooling_energy, 3 volume, 4 power, 5 flow, 6 supply_temp, 7 return_temp, 8 temp_difference, \
            9 operating_time, 10 on_time, 11 error_flags, 12 allocator_units, 13 room_temp, 14 radiator_temp, 15 humidity, \
            16 due_energy, 17 due_cooling_energy, 18 due_volume, 19 due_allocator_units, 20 target_temp, 21 valve_percent, \
            22 supply_temp_volume, 23 return_temp_volume, 24 supply_pressure, 25 return_pressure, 26 outdoor_temp";
        let declared = Vec::from_iter(Declaration::all().map(|it| format!("{} {}", it.number, it.name))).join(", ");
        assert!(declared.starts_with(stored), "{declared}");
    }

    #[test]
    fn no_number_name_or_field_is_declared_twice() {
        let count = Declaration::all().count();
        assert!(Declaration::all().map(|it| it.number as usize).eq(1..=count));
        assert_eq!(BTreeSet::from_iter(Declaration::all().map(|it| it.name)).len(), count);
        assert_eq!(BTreeSet::from_iter(Declaration::all().map(|it| it.field)).len(), count);
        assert!(Quantity::ALL.iter().map(|it| it.number()).eq(1..=11));
    }
}
