//! What the generator hands out.

/// Times are UTC, and so are the town's days.
#[derive(Debug, Clone, PartialEq)]
pub struct Town {
    /// Days since 1970-01-01.
    pub first_day: u64,
    /// The mean outdoor temperature of each day, °C.
    pub outdoor: Vec<f64>,
    pub devices: Vec<Device>,
    pub faults: Vec<Fault>,
}

#[derive(Debug, Clone, PartialEq)]
pub struct Device {
    pub community: String,
    /// Unique in the town.
    pub building: String,
    /// Empty for a building's main meter.
    pub household: String,
    pub is_room_sensor: bool,
    /// In the order of time.
    pub readings: Vec<Reading>,
}

/// What a device displays, rounded as it rounds.
#[derive(Debug, Clone, PartialEq)]
pub struct Reading {
    /// Unix seconds.
    pub at: u64,
    pub energy_kwh: Option<f64>,
    pub volume_m3: Option<f64>,
    pub flow_m3_per_hour: Option<f64>,
    pub supply_celsius: Option<f64>,
    pub return_celsius: Option<f64>,
    pub room_celsius: Option<f64>,
    /// The home has a remote shut-off valve, and the meter reports it as closed.
    pub is_closed: bool,
}

#[derive(Debug, Clone, PartialEq)]
pub struct Fault {
    pub kind: FaultKind,
    pub building: String,
    /// Empty for a fault of the main meter, or of the whole building.
    pub household: String,
    /// Unix seconds. It lasts until the town's last day.
    pub begins: u64,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum FaultKind {
    /// The flow sensor blocks, or the calculator stops counting energy.
    MeterStops,
    /// The two temperature sensors are exchanged.
    SensorsSwapped,
    /// A temperature sensor drifts by several K within days, and the calculator believes it.
    SensorDrifts,
    /// The calculator counts too much or too little for its own volume and temperatures.
    WrongFactor,
    /// Supply water passes to the return without being cooled.
    BypassOpens,
    /// Water passes a shut-off valve that is closed.
    ValveLeaks,
    /// Heat leaves a building's pipes behind the main meter and before the homes' meters.
    UnmeteredDraw,
    /// A lived-in home with a room sensor gets cold: its valve or strainer blocks.
    HomeStarved,
    /// A whole building with room sensors gets cold: too little or too cool water reaches it.
    BuildingUnderheated,
    /// A whole building with room sensors gets too warm: its control fails.
    BuildingOverheated,
    /// The water of a building with room sensors is shared out unevenly: some homes get too warm and others cold.
    BuildingUnbalanced,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Readout {
    Hourly,
    Daily,
}
