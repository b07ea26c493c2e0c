//! The labels of a meter in one allocation. Every node holds those of all meters, and a map would take ten times the memory.

use std::fmt::{self, Write as _};

use super::membership::Labels;

/// Room in which labels are packed, before they get an allocation of their own length.
const USUAL_BYTES: usize = 256;

/// In the order of their names, each name once.
#[derive(Clone, PartialEq, Eq, Hash, Default)]
pub struct MeterLabels {
    /// Names and values in turns, each after its length in bytes: `4:unit1:2`.
    packed: Box<str>,
}

impl MeterLabels {
    /// Of labels in the order of their names, each name once.
    pub fn of_sorted<'a>(labels: impl Iterator<Item = (&'a String, &'a String)>) -> Self {
        let mut packed = String::with_capacity(USUAL_BYTES);
        for text in labels.flat_map(|(name, value)| [name, value]) {
            // Writing into a String cannot fail.
            let _ = write!(packed, "{}:{text}", text.len());
        }
        Self { packed: packed.as_str().into() }
    }

    /// Each name with its value.
    pub fn iter(&self) -> impl Iterator<Item = (&str, &str)> {
        let mut rest = &*self.packed;
        std::iter::from_fn(move || Some((take(&mut rest)?, take(&mut rest)?)))
    }

    /// The value of the label `name`.
    pub fn get(&self, name: &str) -> Option<&str> {
        self.iter().find(|(own, _)| *own == name).map(|(_, value)| value)
    }
}

fn take<'a>(rest: &mut &'a str) -> Option<&'a str> {
    let colon = rest.bytes().position(|byte| byte == b':')?;
    let (length, behind) = rest.split_at_checked(colon)?;
    let (text, behind) = behind.get(1..)?.split_at_checked(length.parse().ok()?)?;
    *rest = behind;
    Some(text)
}

impl From<&Labels> for MeterLabels {
    fn from(labels: &Labels) -> Self {
        Self::of_sorted(labels.iter())
    }
}

impl<const N: usize> From<[(&str, &str); N]> for MeterLabels {
    fn from(labels: [(&str, &str); N]) -> Self {
        Self::from(&Labels::from(labels.map(|(name, value)| (name.to_owned(), value.to_owned()))))
    }
}

impl From<&MeterLabels> for Labels {
    fn from(labels: &MeterLabels) -> Self {
        labels.iter().map(|(name, value)| (name.to_owned(), value.to_owned())).collect()
    }
}

impl fmt::Debug for MeterLabels {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_map().entries(self.iter()).finish()
    }
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    proptest! {
        #[test]
        fn any_labels_come_back_as_they_were(labels in proptest::collection::btree_map("[1:a楼]{0,12}", "[1:\\x00楼]{0,12}", 0..6)) {
            let packed = MeterLabels::from(&labels);
            prop_assert!(labels.iter().all(|(name, value)| packed.get(name) == Some(value)));
            prop_assert_eq!(packed.get("b"), None);
            prop_assert_eq!(Labels::from(&packed), labels);
        }
    }
}
