//! The kinds of wireless M-Bus receiver.

/// What a receiver speaks on its serial port or TCP connection.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum Model {
    /// IMST iM871A.
    Im871a,
    /// IMST iU891A.
    Iu891a,
    /// Amber (Würth) AMB8465.
    Amber,
    /// A CUL stick with culfw.
    Cul,
    /// Lines of text, such as the output of rtl_wmbus or rtl_433.
    Text,
}

impl Model {
    /// Every model.
    pub const ALL: [Self; 5] = [Self::Im871a, Self::Iu891a, Self::Amber, Self::Cul, Self::Text];

    /// The scheme of its endpoints.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Im871a => "im871a",
            Self::Iu891a => "iu891a",
            Self::Amber => "amber",
            Self::Cul => "cul",
            Self::Text => "text",
        }
    }

    /// The speed of its serial port as delivered, bit/s. All have 8 data bits, no parity and one stop bit.
    pub const fn baud(self) -> u32 {
        match self {
            Self::Im871a => 57_600,
            Self::Iu891a | Self::Text => 115_200,
            Self::Amber => 9_600,
            Self::Cul => 38_400,
        }
    }
}
