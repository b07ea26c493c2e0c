//! Finds meters by whatever people know of them: name, address, number on the device, line, street, house, flat.
//!
//! ```text
//!   "garden 12 301" --> words --> texts of all meters --> those that the caller may see --> a page
//!                                 (made at the first search, kept up to date by what changed)
//! ```

mod texts;
mod words;

use std::collections::{BTreeMap, HashSet};
use std::fmt::Write as _;
use std::sync::{Arc, Mutex, PoisonError};
use std::time::{Duration, Instant};

use imbl::OrdMap;
use imbl::ordmap::DiffItem;
use metering_model::meter::{LineId, MeterId};
use plant_state::registry::{Line, Meter, Meters, Registry};
use texts::{SoughtWord, Texts};
pub use words::Word;

/// Meters that have the words and are looked at closely for one page. If that does not fill the page, the next one goes on.
const LOOKED_AT_MAX: usize = 100_000;
/// The texts take about 90 bytes for each meter. They are forgotten if nobody has searched for so long.
const TEXTS_LIFE: Duration = Duration::from_secs(600);
const USUAL_TEXT_BYTES: usize = 128;

/// Clones share the texts.
#[derive(Debug, Clone, Default)]
pub struct MeterSearch {
    known: Arc<Mutex<Option<Known>>>,
}

#[derive(Debug)]
struct Known {
    index: Arc<Index>,
    used_at: Instant,
}

/// The texts of one registry.
#[derive(Debug, Clone, Default)]
struct Index {
    lines: OrdMap<LineId, Line>,
    meters: Meters,
    line_texts: BTreeMap<LineId, String>,
    meter_texts: Texts,
}

/// What is searched for.
#[derive(Debug)]
pub struct Search<'a> {
    pub text: &'a str,
    /// Only on this line.
    pub line: Option<LineId>,
    /// Of the page before.
    pub after: Option<MeterId>,
    pub limit: usize,
}

#[derive(Debug, Default, PartialEq, Eq)]
pub struct Found {
    pub meters: Vec<MeterId>,
    /// `after` of the next page; `None`: there is none.
    pub next: Option<MeterId>,
}

impl MeterSearch {
    /// Those meters of `visible` that the search is about and that are `wanted`. The one that is called exactly like the text comes
    /// first. `all` is the whole registry, of which `visible` is a part: everybody shares its texts.
    pub fn find(
        &self,
        all: &Registry,
        visible: &Registry,
        search: &Search<'_>,
        wanted: impl Fn(&Meter) -> bool,
    ) -> Found {
        let words = Word::all_of(search.text);
        if words.is_empty() {
            return Found::default();
        }
        let index = self.index(all);
        let is_wanted = |meter: &&Meter| search.line.is_none_or(|line| meter.line == line) && wanted(meter);
        let named = visible.meter_named(search.text.trim()).filter(is_wanted).map(|meter| meter.id);
        let mut found = Found { meters: named.filter(|_| search.after.is_none()).into_iter().collect(), next: None };
        let within = index.lines_within(visible, search.line);
        let sought = index.sought(&words);
        let after = search.after.unwrap_or(MeterId(0));
        let mut last = after;
        for (looked_at, id) in index.meter_texts.find(after, &sought, within.as_ref()).enumerate() {
            let meter = visible.meter(id).filter(|meter| named != Some(id) && is_wanted(meter));
            let is_found = meter.is_some_and(|meter| has_all(visible, meter, &words));
            if looked_at == LOOKED_AT_MAX || is_found && found.meters.len() >= search.limit {
                found.next = Some(last);
                break;
            }
            found.meters.extend(is_found.then_some(id));
            last = id;
        }
        found
    }

    /// The texts of `registry`. Only what has changed since the last search is written anew.
    fn index(&self, registry: &Registry) -> Arc<Index> {
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        let Known { index, used_at } =
            known.get_or_insert_with(|| Known { index: Arc::default(), used_at: Instant::now() });
        *used_at = Instant::now();
        if !index.is_of(registry) {
            Arc::make_mut(index).update(registry);
        }
        Arc::clone(index)
    }

    /// Frees the texts once nobody has searched for a while.
    pub async fn forget_later(self) {
        tokio::time::sleep(TEXTS_LIFE).await;
        let mut known = self.known.lock().unwrap_or_else(PoisonError::into_inner);
        known.take_if(|known| known.used_at.elapsed() >= TEXTS_LIFE);
    }
}

impl Index {
    fn is_of(&self, registry: &Registry) -> bool {
        self.lines.ptr_eq(&registry.lines) && self.meters.ptr_eq(&registry.meters)
    }

    fn update(&mut self, registry: &Registry) {
        for line in self.lines.diff(&registry.lines) {
            match line {
                DiffItem::Add(id, line) | DiffItem::Update { new: (id, line), .. } => {
                    self.line_texts.insert(*id, line_text(line));
                }
                DiffItem::Remove(id, _) => drop(self.line_texts.remove(id)),
            }
        }
        let changed = self.meters.diff(&registry.meters).map(|meter| meter.id);
        self.meter_texts.update(changed, |ids| {
            registry
                .meters
                .range(ids)
                .map(|(id, meter)| (id, meter.line, own_text(meter, meter.labels.iter().map(|(_, value)| value))))
        });
        self.lines = registry.lines.clone();
        self.meters = registry.meters.clone();
    }

    /// Where the caller sees only a part, or asks for one line, other lines are passed over at once.
    fn lines_within(&self, visible: &Registry, line: Option<LineId>) -> Option<HashSet<LineId>> {
        let sees_all = visible.lines.len() == self.lines.len();
        let only = |line| HashSet::from([line]);
        line.map(only).or_else(|| (!sees_all).then(|| visible.lines.keys().copied().collect()))
    }

    fn sought(&self, words: &[Word]) -> Vec<SoughtWord> {
        let lines =
            |word: &Word| self.line_texts.iter().filter(|(_, text)| word.is_in(text)).map(|(id, _)| *id).collect();
        words.iter().map(|word| SoughtWord { lines: lines(word), word: word.clone() }).collect()
    }
}

/// Says of a line whether it has all words of `text`.
pub fn line_filter(text: &str) -> impl Fn(&Line) -> bool + use<> {
    let words = Word::all_of(text);
    move |line| {
        words.is_empty() || {
            let (text, endpoint) = (line_text(line), line.spec.endpoint.to_string().to_lowercase());
            words.iter().all(|word| word.is_in(&text) || word.is_in_endpoint(&endpoint))
        }
    }
}

fn line_text(line: &Line) -> String {
    let labels = line.spec.labels.values().map(|value| format!("\n{value}"));
    std::iter::once(line.spec.name.clone()).chain(labels).collect::<String>().to_lowercase()
}

/// Each value on a line of its own, so that no word is found across two of them.
fn own_text<'a>(meter: &Meter, labels: impl Iterator<Item = &'a str>) -> String {
    let mut text = String::with_capacity(USUAL_TEXT_BYTES);
    // Writing into a String cannot fail.
    let _ = writeln!(text, "{}\n{}\n{}", meter.name, meter.address, meter.identity.as_deref().unwrap_or_default());
    for value in labels {
        text.push_str(value);
        text.push('\n');
    }
    text.make_ascii_lowercase();
    if text.is_ascii() { text } else { text.to_lowercase() }
}

/// Exactly: a label of the meter replaces that of its line.
fn has_all(registry: &Registry, meter: &Meter, words: &[Word]) -> bool {
    let labels: BTreeMap<_, _> = registry.labels(meter).collect();
    let line = registry.lines.get(&meter.line).map(|line| line.spec.name.as_str());
    let text = own_text(meter, labels.into_values().chain(line));
    words.iter().all(|word| word.is_in(&text))
}

#[cfg(test)]
mod tests;
