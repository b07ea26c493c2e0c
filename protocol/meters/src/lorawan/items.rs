//! Payloads of tagged items. An item has no length byte: the profile knows the length of each tag.

use serde::Deserialize;

use super::Refusal;
use crate::found::Found;
use crate::offsets::condition::{self, State};
use crate::offsets::field::{self, Field};

/// The most items of a layout.
const MOST_ITEMS: usize = 256;

/// One kind of item. Without fields it is stepped over.
#[derive(Debug, Clone, Deserialize)]
#[serde(deny_unknown_fields)]
pub(super) struct Item {
    tag: Vec<u8>,
    /// Bytes behind the tag.
    length: u8,
    #[serde(default)]
    pub(super) fields: Vec<Field>,
    #[serde(default)]
    status: Vec<State>,
}

/// Why no payload can be read by `items`.
pub(super) fn fault(items: &[Item]) -> Option<String> {
    if !(1..=MOST_ITEMS).contains(&items.len()) {
        return Some(format!("{} items: write 1 to {MOST_ITEMS}", items.len()));
    }
    items.iter().find_map(|item| {
        let text = if item.tag.is_empty() || items.iter().filter(|other| other.tag.starts_with(&item.tag)).count() > 1 {
            "it is empty, or another tag begins with it: give each item its own".to_owned()
        } else {
            field::fault(&item.fields, item.length)
                .or_else(|| condition::fault(&item.status, Some(item.length), false))?
        };
        Some(format!("tag {:02X?}: {text}", item.tag))
    })
}

/// Reads all items of `body`, which has `start` bytes before it.
pub(super) fn read(items: &[Item], body: &[u8], start: usize, found: &mut Found) -> Result<(), Refusal> {
    let mut rest = body;
    let mut earlier: Vec<(&Item, &[u8])> = Vec::new();
    while let Some(first) = rest.first() {
        let at = start + body.len() - rest.len();
        let known = items.iter().find_map(|item| Some((item, rest.strip_prefix(item.tag.as_slice())?)));
        let (item, tail) = known.ok_or(Refusal::Item(at, *first))?;
        let (value, tail) = tail.split_at_checked(item.length.into()).ok_or(Refusal::Truncated(at))?;
        item.fields.iter().for_each(|field| field.read(value, found));
        match earlier.iter().find(|(other, _)| other.tag == item.tag) {
            Some((_, first)) => item.fields.iter().for_each(|field| field.compare(first, value, found)),
            None => earlier.push((item, value)),
        }
        found.doubt(condition::quality(&item.status, None, value));
        rest = tail;
    }
    Ok(())
}
