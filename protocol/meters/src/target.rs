//! The quantity that a field of a profile or a decoder gives a value to: a [`Quantity`] or an [`ExtraQuantity`].

use metering_model::amount::{Amount, Dimension, Fixed};
use metering_model::meter::{Declaration, ExtraQuantity, Quantity, Role};

/// The quantity of a field.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Target {
    /// A quantity that a reading keeps among its measurements.
    Meter(Quantity),
    /// A quantity that a reading keeps among its extras, such as an allocator's units or a room's temperature.
    Extra(ExtraQuantity),
}

impl Target {
    /// The quantities that a field can have.
    pub(crate) fn all() -> Vec<Self> {
        let is_sent = |extra: &ExtraQuantity| matches!(extra.declaration().role, Role::Register | Role::Present);
        let extras = ExtraQuantity::DECLARED.into_iter().filter(is_sent).map(Self::Extra);
        Quantity::DECLARED.into_iter().map(Self::Meter).chain(extras).collect()
    }

    pub(crate) const fn declaration(self) -> &'static Declaration {
        match self {
            Self::Meter(quantity) => quantity.declaration(),
            Self::Extra(quantity) => quantity.declaration(),
        }
    }

    pub(crate) const fn name(self) -> &'static str {
        self.declaration().name
    }

    /// Converts `amount` to the fixed unit of this quantity. If the quantity has no dimension, `amount` is in the unit that is shown.
    pub(crate) fn fixed(self, amount: Amount) -> Option<Fixed> {
        let measure = self.declaration().measure;
        let places = if measure.dimension == Dimension::Plain { measure.shown.size.ilog10() } else { 0 };
        amount.scaled(places.cast_signed(), amount.unit()).fixed()
    }

    pub(crate) const fn is_accessory(self) -> bool {
        matches!(self, Self::Meter(quantity) if quantity.is_accessory())
    }

    /// Whether a decoder keeps `value`. A quantity with a column in the table `reading` keeps even an implausible value, which is
    /// flagged when the reading is validated. Any other quantity keeps only plausible values.
    pub(crate) fn keeps(self, value: i64) -> bool {
        self.declaration().has_column() || self.declaration().plausible.contains(&value)
    }
}
