//! Finds a text however its accents and punctuation are written: `Muller`, `Mueller` and `Müller` find each other, as do `O'Brien`,
//! `O’Brien` and `OBrien`.

use std::sync::LazyLock;

use icu_normalizer::DecomposingNormalizerBorrowed;
use regex::Regex;

/// A longer text is found only as it is written.
const CHARS_MAX: usize = 100;
/// Accents that follow their letter, as characters of their own.
const MARKS: std::ops::RangeInclusive<char> = '\u{300}'..='\u{36f}';
/// Apostrophes, quotation marks, what keyboards give in their place, and characters without width. A text is found with any or none.
const SKIPPED: &str = "'’‘‚‛ʼʻʽʾʿʹ`´′＇\"“”„‟«»‹›″＂\u{ad}\u{200b}\u{200c}\u{200d}\u{2060}\u{feff}";
/// Hyphens, dashes, spaces and the dots between the parts of a name. Each finds the others.
const JOINERS: &str = "- ‐‑‒–—―−－\u{a0}\u{2009}\u{202f}\u{3000}·•‧・";
/// The blocks of Unicode that have Latin letters with accents.
const LATIN: [std::ops::RangeInclusive<char>; 2] = ['\u{df}'..='\u{24f}', '\u{1e00}'..='\u{1eff}'];
/// Letters that Unicode does not take apart, as people type them without the key.
const OTHER_LETTERS: [(char, &str); 10] = [
    ('ß', "ss"),
    ('æ', "ae"),
    ('œ', "oe"),
    ('ø', "o"),
    ('ł', "l"),
    ('đ', "d"),
    ('ð', "d"),
    ('þ', "th"),
    ('ħ', "h"),
    ('ı', "i"),
];

/// The small letters with an accent, each after the first letter of its plain form.
static ACCENTED: LazyLock<Vec<(char, char)>> = LazyLock::new(|| {
    let letters = LATIN.into_iter().flatten().filter(|letter| letter.is_lowercase());
    letters.filter_map(|letter| Some((plain(letter).chars().next().filter(char::is_ascii)?, letter))).collect()
});

/// A text that is searched for, in all its spellings.
#[derive(Debug, Clone)]
pub struct Spellings {
    text: String,
    /// `None`: it has only one.
    regex: Option<Regex>,
}

impl Spellings {
    pub fn of(text: &str) -> Self {
        let regex = pattern(text).and_then(|pattern| Regex::new(&pattern).ok());
        Self { text: text.to_lowercase(), regex }
    }

    /// Returns the text in small letters.
    pub fn text(&self) -> &str {
        &self.text
    }

    /// Whether one of them is a part of `text`, which is in small letters.
    pub fn is_in(&self, text: &str) -> bool {
        self.regex.as_ref().map_or_else(|| text.contains(&self.text), |regex| regex.is_match(text))
    }

    /// Whether one of them is a whole word of `text`, which is in small letters.
    pub fn is_word_of(&self, text: &str) -> bool {
        let is_whole = |word: &str| match &self.regex {
            Some(regex) => regex.find(word).is_some_and(|found| found.len() == word.len()),
            None => word == self.text,
        };
        text.split(|it| it == ',' || JOINERS.contains(it)).map(|word| word.trim_matches(is_skipped)).any(is_whole)
    }
}

/// Returns a regular expression for the spellings of `text` in small letters, or `None` if it has only one. MySQL, MariaDB and the crate
/// `regex` read it alike.
pub fn pattern(text: &str) -> Option<String> {
    let text = text.to_lowercase();
    let plain_letters = Vec::from_iter(text.chars().map(plain).filter(|plain| !plain.is_empty()));
    let has_others = text.contains(|it: char| it.is_lowercase() || is_skipped(it) || JOINERS.contains(it));
    if !has_others || plain_letters.concat().chars().count() > CHARS_MAX {
        return None;
    }
    if plain_letters.is_empty() {
        return Some(format!("[{SKIPPED}]"));
    }
    let marks = marks();
    let mut pattern = String::new();
    let mut letters =
        plain_letters.iter().filter_map(|plain| Some((plain.chars().next()?, plain.chars().nth(1)))).peekable();
    while let Some((letter, own_second)) = letters.next() {
        // A letter such as æ is a pair by itself, and forms none with its neighbours.
        let joins = |(next, its_second): &(char, Option<char>)| its_second.is_none() && is_pair(letter, *next);
        let second = own_second.or_else(|| letters.next_if(joins).map(|(next, _)| next));
        let is_last = letters.peek().is_none();
        pattern += &match (letter, second) {
            // At the end of a text the second letter is not left out: Joe is not John.
            (_, Some(second)) if is_last || !"aou".contains(letter) => {
                format!("(?:{}{}|[{}]{marks})", forms(letter), forms(second), accented(letter))
            }
            (_, Some(second)) => format!("{}(?:{})?", forms(letter), forms(second)),
            ('a', None) if !is_last => format!("{}[ae]?", forms(letter)),
            ('o' | 'u', None) if !is_last => format!("{}e?", forms(letter)),
            ('a'..='z', None) => forms(letter),
            _ if JOINERS.contains(letter) => format!(r"[\{JOINERS}]{marks}"),
            _ if r"\.+*?()|[]{}^$".contains(letter) => format!(r"\{letter}{marks}"),
            _ => format!("{letter}{marks}"),
        };
    }
    Some(pattern)
}

/// Whether the two letters may stand for one.
const fn is_pair(first: char, second: char) -> bool {
    matches!((first, second), ('a' | 'o' | 'u', 'e') | ('a', 'a') | ('s', 's') | ('t', 'h'))
}

fn is_skipped(character: char) -> bool {
    SKIPPED.contains(character)
}

/// Returns a small letter without its accent, and nothing for a mark.
fn plain(letter: char) -> String {
    if MARKS.contains(&letter) || is_skipped(letter) {
        return String::new();
    }
    if !LATIN.iter().any(|block| block.contains(&letter)) {
        return letter.into();
    }
    let base = DecomposingNormalizerBorrowed::new_nfd().normalize_iter([letter].into_iter()).next().unwrap_or(letter);
    match OTHER_LETTERS.iter().find(|(other, _)| *other == base) {
        Some((_, letters)) => (*letters).to_owned(),
        None if base.is_ascii() => base.into(),
        None => letter.into(),
    }
}

fn accented(letter: char) -> String {
    ACCENTED.iter().filter(|(plain, _)| *plain == letter).map(|(_, accented)| accented).collect()
}

/// Returns the expression for a letter with any accent or none.
fn forms(letter: char) -> String {
    format!("[{letter}{}]{}", accented(letter), marks())
}

/// Returns the expression for what may follow a character without changing the text.
fn marks() -> String {
    format!("[{}-{}{SKIPPED}]*", MARKS.start(), MARKS.end())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn finds(typed: &str, stored: &str) -> bool {
        Spellings::of(typed).is_in(&stored.to_lowercase())
    }

    #[test]
    fn the_spellings_of_a_name_find_each_other() {
        let names: [&[&str]; 21] = [
            &["Müller", "Muller", "MUELLER", "Mu\u{308}ller"],
            &["Horváth", "Horvath"],
            &["Petrović", "Petrovic"],
            &["Hauptstraße", "Hauptstrasse", "HAUPTSTRASSE"],
            &["Weiß", "Weiss"],
            &["Søren", "Soren", "Soeren", "Sören"],
            &["Kjær", "Kjaer", "Kjär"],
            &["Ågård", "Aagaard", "Agard"],
            &["Łukasz", "Lukasz"],
            &["Yılmaz", "Yilmaz"],
            &["İpek", "Ipek"],
            &["Nguyễn", "Nguyen"],
            &["Zoë", "Zoe"],
            &["Þór", "Thor"],
            &["O’Brien", "O'Brien", "OBrien", "O`Brien", "O´Brien", "OʼBrien", "O‘Brien"],
            &["Saʿid", "Sa'id", "Said"],
            &["Лук’яненко", "Лук'яненко", "Лукяненко"],
            &["Haus „Elbe“", "Haus \"Elbe\"", "Haus Elbe", "Haus\u{a0}«Elbe»"],
            &["Meyer-Berg", "Meyer–Berg", "Meyer‑Berg", "Meyer Berg"],
            &["12-301", "12–301"],
            &["买买提·艾力", "买买提・艾力", "买买提•艾力"],
        ];
        for (typed, stored) in
            names.iter().flat_map(|all| all.iter().flat_map(|one| all.iter().map(move |it| (one, it))))
        {
            assert!(finds(typed, stored), "{typed} does not find {stored}");
        }
    }

    #[test]
    fn a_letter_that_stands_for_two_is_found_beside_any_other() {
        let letters = "aeosthuæœßþ";
        for one in letters.chars() {
            for two in letters.chars() {
                for text in letters.chars().map(|three| String::from_iter([one, two, three])) {
                    assert!(finds(&text, &text), "{text}");
                }
            }
        }
    }

    #[test]
    fn other_names_are_not_found() {
        for (typed, stored) in [("Joe", "John"), ("Muller", "Miller"), ("a.c", "abc"), ("Hesse", "Hese"), ("й", "и")]
        {
            assert!(!finds(typed, stored), "{typed} finds {stored}");
        }
        assert_eq!(["12301", "花园"].map(pattern), [None, None]);
        assert!(Spellings::of("berg").is_word_of("ada berg") && !Spellings::of("berg").is_word_of("ada bergmann"));
        assert!(Spellings::of("obrien").is_word_of("ada o’brien") && !finds("'", "obrien"));
    }

    proptest! {
        #[test]
        fn every_part_of_a_text_finds_it(before in "[a-eosuß ]{0,3}", part in r"[aeostuhüßæİ花 .\\\[(*^#&~'’–-]{1,8}|[ -~]{1,120}", after in "[aeos]{0,3}") {
            prop_assert!(pattern(&part).is_none_or(|pattern| Regex::new(&pattern).is_ok()));
            let text = format!("{before}{part}{after}");
            prop_assert!(finds(&part, &text));
        }
    }
}
