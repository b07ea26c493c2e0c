//! Breaks text into lines: after a space, between Chinese characters, and anywhere in a word that is too long.

use super::fonts::{Font, Glyph, glyphs};

/// No line begins with one of the first, or ends with one of the second.
const CLOSING: &str = "，。、；：！？）》」』”,.;:!?)";
const OPENING: &str = "（《「『“(";
/// Of the font's size.
const LEADING: f32 = 1.32;
/// Sums of widths differ by their order, pt.
const SLACK: f32 = 0.01;

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Style {
    /// pt
    pub size: f32,
    pub is_bold: bool,
    /// Red, green and blue.
    pub colour: [f32; 3],
}

/// Glyphs that are written side by side.
#[derive(Debug, Clone, PartialEq)]
pub(super) struct Line {
    pub style: Style,
    pub glyphs: Vec<Glyph>,
}

impl Line {
    pub fn new(text: &str, style: Style) -> Self {
        Self { style, glyphs: glyphs(text, style.is_bold) }
    }

    pub fn width(&self) -> f32 {
        self.glyphs.iter().map(|glyph| glyph.width(self.style.size)).sum()
    }

    pub fn height(&self) -> f32 {
        self.style.size * LEADING
    }

    pub fn broken(self, width: f32) -> Vec<Self> {
        if self.width() <= width + SLACK {
            return vec![self];
        }
        let (mut lines, mut rest) = (Vec::new(), self.glyphs.as_slice());
        while !rest.is_empty() {
            let mut used = 0.0;
            let fits = |glyph: &&Glyph| {
                used += glyph.width(self.style.size);
                used <= width + SLACK || glyph.character == ' '
            };
            let fitting = rest.iter().take_while(fits).count().max(1);
            let may_break =
                |at: &usize| rest.get(at - 1).zip(rest.get(*at)).is_none_or(|(one, next)| is_break(one, next));
            let (line, others) = rest.split_at((1..=fitting).rfind(may_break).unwrap_or(fitting));
            let spaces = line.iter().rev().take_while(|glyph| glyph.character == ' ').count();
            lines.push(Self { style: self.style, glyphs: line.iter().take(line.len() - spaces).copied().collect() });
            rest = others;
        }
        lines
    }
}

fn is_break(one: &Glyph, next: &Glyph) -> bool {
    let is_between_chinese = [one, next].iter().any(|glyph| glyph.font == Font::Chinese)
        && !OPENING.contains(one.character)
        && !CLOSING.contains(next.character);
    let is_after_hyphen = one.character == '-' && next.character.is_alphabetic();
    next.character != ' ' && (one.character == ' ' || is_between_chinese || is_after_hyphen)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn broken(text: &str, width: f32) -> Vec<String> {
        let lines = Line::new(text, Style { size: 10.0, is_bold: false, colour: [0.0; 3] }).broken(width);
        assert!(lines.iter().all(|line| line.width() <= width + SLACK), "{text}");
        lines.iter().map(|line| line.glyphs.iter().map(|glyph| glyph.character).collect()).collect()
    }

    #[test]
    fn lines_fit_and_lose_nothing() {
        assert_eq!(broken("one two three", 42.0), ["one two", "three"]);
        assert_eq!(broken("热费账单，应缴", 41.0), ["热费账", "单，应缴"]);
        assert_eq!(broken(&"W".repeat(128), 50.0).concat(), "W".repeat(128));
        assert_eq!(broken("Mu\u{308}ller עב", 200.0), ["Müller ??"]);
    }
}
