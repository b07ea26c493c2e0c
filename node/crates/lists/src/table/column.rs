//! A column that a table may have, and the unit or zone that its heading may name.

/// The first column of a table names its records, and every file has it or another key.
#[derive(Debug, Clone, Copy)]
pub struct Column {
    pub name: &'static str,
    /// Other headings that mean it.
    pub headings: &'static [&'static str],
    /// Headings that mean it only where no other does.
    pub fallbacks: &'static [&'static str],
    /// A new record needs it.
    pub is_needed: bool,
    /// A file may have it in place of the first column.
    pub is_key: bool,
    /// Knows the words that may follow its heading, as in `energy_kwh`.
    pub qualifiers: Option<Qualifiers>,
    /// A part of a file may lack it, and then has empty cells.
    pub is_sparse: bool,
    /// The column that a heading such as `Unit` means when it stands to the right of this one.
    pub unit_column: Option<&'static str>,
}

pub type Qualifiers = fn(&str) -> Option<Fit>;

/// Of two headings for one column, the one with the best qualifier is read.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Fit {
    Best,
    Good,
}

impl Column {
    pub const fn new(
        name: &'static str,
        headings: &'static [&'static str],
        fallbacks: &'static [&'static str],
    ) -> Self {
        Self {
            name,
            headings,
            fallbacks,
            is_needed: false,
            is_key: false,
            qualifiers: None,
            is_sparse: false,
            unit_column: None,
        }
    }

    pub const fn needed(self) -> Self {
        Self { is_needed: true, ..self }
    }

    pub const fn key(self) -> Self {
        Self { is_key: true, ..self }
    }

    pub const fn qualified(self, qualifiers: Qualifiers) -> Self {
        Self { qualifiers: Some(qualifiers), ..self }
    }

    pub const fn sparse(self) -> Self {
        Self { is_sparse: true, ..self }
    }

    pub const fn with_unit_in(self, column: &'static str) -> Self {
        Self { unit_column: Some(column), ..self }
    }
}

pub(super) const OPENING: [char; 4] = ['(', '（', '[', '【'];
pub(super) const CLOSING: [char; 4] = [')', '）', ']', '】'];

/// The longest known word with which a heading ends; else what it has in brackets.
pub fn qualifier(heading: &str, qualifiers: impl Fn(&str) -> Option<Fit>) -> Option<&str> {
    let known = splits(heading).map(|(_, end)| end).find(|end| qualifiers(end).is_some());
    let bracketed = || heading.split(OPENING).skip(1).filter_map(|part| part.split(CLOSING).next()).map(str::trim);
    known.or_else(|| bracketed().find(|part| qualifiers(part).is_some())).or_else(|| bracketed().last())
}

/// Each way to part a heading into a word and what follows it: `energy in kWh`, `energy [kWh]`, `热量GJ`. Brackets stay whole, so
/// that `[10 kWh]` is not taken for kWh.
pub(super) fn splits(heading: &str) -> impl Iterator<Item = (&str, &str)> {
    let pairs = heading.chars().zip(heading.char_indices().skip(1));
    let is_boundary = |before: char, c: char| {
        before.is_alphanumeric() && !c.is_alphanumeric()
            || before.is_lowercase() && c.is_uppercase()
            || before.is_alphabetic() && !before.is_ascii() && !before.is_lowercase() && c.is_ascii()
            || OPENING.contains(&c)
    };
    let places =
        pairs.filter(move |(before, (_, c))| is_boundary(*before, *c)).map(|(_, (at, _))| heading.split_at(at));
    let is_closed = |word: &str| word.matches(OPENING).count() == word.matches(CLOSING).count();
    places.filter(move |(word, _)| is_closed(word) && !word.ends_with(char::is_numeric)).map(|(word, end)| {
        let is_around =
            |c: char| c.is_whitespace() || "_/,-".contains(c) || OPENING.contains(&c) || CLOSING.contains(&c);
        let end = end.trim_matches(is_around);
        (word, end.strip_prefix("in ").unwrap_or(end))
    })
}
