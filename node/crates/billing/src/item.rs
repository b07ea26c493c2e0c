//! What a line of a statement is for.

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Item {
    Fixed,
    Area,
    Heat,
    Cooling,
    Cap,
    HeatingUse,
    HeatingArea,
    HotWaterUse,
    HotWaterArea,
    HeatDifference,
    CoolingDifference,
    Water,
    WaterDifference,
    Capacity,
    Temperature,
    BonusDifference,
    HotWater,
    HotWaterDifference,
    PerHome,
    PerDevice,
}
