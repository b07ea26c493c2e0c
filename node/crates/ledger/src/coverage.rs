//! Why nothing was heard of a meter that pushes: its own silence, that of its gateways, or messages that nobody could read.

use std::collections::BTreeMap;
use std::ops::RangeInclusive;

use meter_protocols::MissReason;
use roaring::RoaringTreemap;

/// The coverage of each source, by the source's id.
pub type GatewayCoverage = BTreeMap<u64, SourceCoverage>;

/// What is known of the gateways of one source. Moments are Unix ms.
#[derive(Debug, Clone, PartialEq, Default)]
pub struct SourceCoverage {
    /// The moment since which deliveries are tracked. Nothing is known of earlier ones.
    pub known_since: u64,
    /// The last delivery of each gateway, and the meters that it has heard.
    pub gateways: Vec<(u64, RoaringTreemap)>,
    /// A span for each gateway whose last messages were unreadable. The slots that began in it have no readable message from that gateway.
    pub unreadable: Vec<RangeInclusive<u64>>,
}

impl SourceCoverage {
    /// Returns why no message of `meter` has been accepted since the moment `since`.
    pub fn reason(&self, meter: u64, since: u64) -> MissReason {
        if self.is_unreadable(meter, since) {
            MissReason::Unreadable
        } else if self.is_silent(meter, since) {
            MissReason::GatewaySilent
        } else {
            MissReason::NotHeard
        }
    }

    /// Returns whether messages that may be of `meter` were refused `since`, and no gateway that has heard it has delivered others.
    fn is_unreadable(&self, meter: u64, since: u64) -> bool {
        let has_delivered = |(last, meters): &(u64, RoaringTreemap)| *last >= since && meters.contains(meter);
        self.unreadable.iter().any(|span| span.contains(&since)) && !self.gateways.iter().any(has_delivered)
    }

    /// Returns whether nothing has arrived `since` from any gateway that has heard `meter`; if none has, from any at all.
    fn is_silent(&self, meter: u64, since: u64) -> bool {
        let [silent, delivering] =
            [true, false].map(|is_silent| self.gateways.iter().filter(move |(last, _)| (*last < since) == is_silent));
        let hears = |(_, meters): &(u64, RoaringTreemap)| meters.contains(meter);
        let has_own = silent.clone().any(hears);
        self.known_since <= since && !delivering.clone().any(|gateway| !has_own || hears(gateway))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn gateways_are_blamed_only_if_all_that_hear_the_meter_are_known_to_be_silent() {
        let gateways = vec![(100, [1, 2].into()), (900, [2, 3].into())];
        let source = SourceCoverage { known_since: 50, gateways, unreadable: Vec::new() };
        assert_eq!([1, 2, 3, 4].map(|meter| source.is_silent(meter, 500)), [true, false, false, false]);
        assert_eq!([1, 2, 3, 4].map(|meter| source.is_silent(meter, 1_000)), [true; 4]);
        assert!(!SourceCoverage { known_since: 600, ..source }.is_silent(1, 500));
    }

    #[test]
    fn unreadable_messages_are_blamed_unless_a_gateway_of_the_meter_delivers() {
        let gateways = vec![(100, [1].into()), (900, [2].into())];
        let unreadable = 101..=700;
        let source = SourceCoverage { known_since: 50, gateways, unreadable: vec![unreadable] };
        assert_eq!([1, 2, 3].map(|meter| source.is_unreadable(meter, 500)), [true, false, true]);
        assert!(!source.is_unreadable(1, 800));
    }
}
