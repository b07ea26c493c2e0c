//! What a meter heats.

#[derive(Debug, Clone, Copy, PartialEq)]
pub enum Premises {
    /// With its floor area in m2.
    Home(Option<f64>),
    Building(Option<f64>),
    /// With the most that any meter may have, kW.
    Network(f64),
}
