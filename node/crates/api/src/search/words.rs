//! What somebody types to find a meter, word by word: `garden 12 301`, `花园小区12号楼301`.

use base::spelling::Spellings;

/// More are not looked at.
const WORDS_MAX: usize = 8;
/// A number of up to so many digits is mostly a house or a flat. It has to stand alone: 12 does not find 312. Longer ones are mostly a
/// part of the number on a device.
const SHORT_NUMBER: usize = 3;
const SEPARATORS: [char; 7] = [' ', '\t', '\u{a0}', '\u{3000}', ',', '，', '·'];
/// From here on, Unicode has the scripts that are written without spaces.
const UNSPACED: char = '\u{2e80}';
/// What people say beside a number, and what no label has in it.
const KINDS_OF_PLACE: [&str; 18] = [
    "region",
    "station",
    "community",
    "building",
    "unit",
    "entrance",
    "flat",
    "区域",
    "换热站",
    "小区",
    "号楼",
    "单元",
    "室",
    "liegenschaft",
    "gebäude",
    "aufgang",
    "wohnung",
    "whg.",
];

#[derive(Debug, Clone)]
pub struct Word {
    pub spellings: Spellings,
    pub stands_alone: bool,
}

impl Word {
    pub fn all_of(text: &str) -> Vec<Self> {
        let text = text.to_lowercase();
        let words: Vec<&str> = text.split(SEPARATORS).flat_map(parts).filter(|word| *word != "/").collect();
        let is_kind = |word: &&&str| KINDS_OF_PLACE.contains(*word);
        let has_others = words.iter().any(|word| !is_kind(&word));
        let searched = words.iter().filter(|word| !has_others || !is_kind(word));
        searched.take(WORDS_MAX).map(|word| Self::new(word)).collect()
    }

    fn new(text: &str) -> Self {
        let stands_alone = text.len() <= SHORT_NUMBER && text.bytes().all(|c| c.is_ascii_digit());
        Self { spellings: Spellings::of(text), stands_alone }
    }

    /// Whether it may be in `text`, which is in small letters. Much faster than `is_in`.
    pub fn may_be_in(&self, text: &str) -> bool {
        self.spellings.is_in(text)
    }

    /// A short number is a house, not a part of an IP address.
    pub fn is_in_endpoint(&self, endpoint: &str) -> bool {
        !self.stands_alone && self.may_be_in(endpoint)
    }

    /// Whether it is in `text`, which is in small letters.
    pub fn is_in(&self, text: &str) -> bool {
        if !self.stands_alone {
            return self.may_be_in(text);
        }
        text.match_indices(self.spellings.text()).any(|(begin, found)| {
            let before = text.get(..begin).and_then(|before| before.chars().next_back());
            let after = text.get(begin + found.len()..).and_then(|after| after.chars().next());
            !before.into_iter().chain(after).any(|c| c.is_ascii_alphanumeric())
        })
    }
}

/// `花园小区12号楼301` has no spaces: it is parted where numbers begin and end. Names such as `S07-2` stay whole.
fn parts(word: &str) -> impl Iterator<Item = &str> {
    let mut rest = word;
    std::iter::from_fn(move || {
        let is_spaced = rest.chars().next()? < UNSPACED;
        let end = rest.find(|c: char| (c < UNSPACED) != is_spaced).unwrap_or(rest.len());
        let (part, others) = rest.split_at(end);
        rest = others;
        Some(part)
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn texts(text: &str) -> Vec<String> {
        Word::all_of(text).into_iter().map(|word| word.spellings.text().to_owned()).collect()
    }

    #[test]
    fn places_are_found_as_people_write_them() {
        assert_eq!(texts("Garden, Building 12"), ["garden", "12"]);
        assert_eq!(texts("Building 12 · Entrance 2 · Flat 301"), ["12", "2", "301"]);
        assert_eq!(texts("Müller · Gebäude 3 / Wohnung 7"), ["müller", "3", "7"]);
        assert_eq!(texts("花园12号楼2单元301室"), ["花园", "12", "2", "301"]);
        assert_eq!(
            (texts("S07-2"), texts("building"), texts(" ,")),
            (vec!["s07-2".to_owned()], vec!["building".to_owned()], vec![])
        );
    }

    #[test]
    fn a_short_number_stands_alone_and_a_long_one_may_be_a_part() {
        let is_in = |word: &str, text: &str| Word::new(word).is_in(text);
        assert!(is_in("12", "garden-12-3") && is_in("12", "第12栋") && is_in("12", "312\n12"));
        assert!(!is_in("12", "312") && !is_in("12", "121") && !is_in("12", "a12b"));
        assert!(is_in("5678", "123456789") && is_in("s1", "s12"));
    }
}
