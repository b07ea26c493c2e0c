//! Present values that add up over meters.

use std::ops::Add;

/// One quantity of some meters.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Value {
    /// Of the meters' values, each times its weight.
    sum: f64,
    weight: f64,
    /// Zero: nothing is known.
    pub meters: u32,
    /// The times of their readings.
    pub oldest: u64,
    pub newest: u64,
}

/// Power and flow are totals. Temperatures are means, weighted by flow.
#[derive(Debug, Clone, Copy, PartialEq, Default)]
pub struct Values {
    pub power: Value,
    pub flow: Value,
    pub supply: Value,
    pub return_: Value,
    pub difference: Value,
}

impl Value {
    /// Of one meter. Without a weight, nothing is known.
    pub(super) fn of(value: Option<f64>, weight: f64, at: u64) -> Self {
        let known = |value| Self { sum: value * weight, weight, meters: 1, oldest: at, newest: at };
        value.filter(|_| weight > 0.0).map(known).unwrap_or_default()
    }

    pub const fn is_known(&self) -> bool {
        self.meters > 0
    }

    pub fn total(&self) -> Option<f64> {
        self.is_known().then_some(self.sum)
    }

    pub fn mean(&self) -> Option<f64> {
        self.is_known().then(|| self.sum / self.weight)
    }

    fn or(self, other: Self) -> Self {
        if self.is_known() { self } else { other }
    }
}

impl Values {
    /// Each quantity from these meters if they have it, and else from `other`.
    pub(super) fn or(self, other: Self) -> Self {
        self.join(other, Value::or)
    }

    /// As if each meter were so many.
    pub(super) fn times(self, factor: f64) -> Self {
        self.join(self, |value, _| Value { sum: value.sum * factor, weight: value.weight * factor, ..value })
    }

    fn join(self, other: Self, join: impl Fn(Value, Value) -> Value) -> Self {
        Self {
            power: join(self.power, other.power),
            flow: join(self.flow, other.flow),
            supply: join(self.supply, other.supply),
            return_: join(self.return_, other.return_),
            difference: join(self.difference, other.difference),
        }
    }
}

impl Add for Value {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        if !self.is_known() || !other.is_known() {
            return self.or(other);
        }
        Self {
            sum: self.sum + other.sum,
            weight: self.weight + other.weight,
            meters: self.meters + other.meters,
            oldest: self.oldest.min(other.oldest),
            newest: self.newest.max(other.newest),
        }
    }
}

impl Add for Values {
    type Output = Self;

    fn add(self, other: Self) -> Self {
        self.join(other, Add::add)
    }
}
