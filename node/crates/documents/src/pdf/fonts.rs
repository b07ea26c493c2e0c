//! The fonts in the program, and the glyphs of a text. Each character has one glyph: these scripts need no shaping.

use std::sync::LazyLock;

use icu_normalizer::ComposingNormalizerBorrowed;
use skrifa::charmap::Charmap;
use skrifa::instance::{LocationRef, Size};
use skrifa::metrics::{GlyphMetrics, Metrics};
use skrifa::{FontRef, MetadataProvider as _};

/// PDF measures glyphs in thousandths of the font's size.
const PDF_UNITS: f32 = 1_000.0;

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Font {
    Regular,
    Bold,
    Chinese,
}

#[derive(Debug, Clone, Copy, PartialEq)]
pub(super) struct Glyph {
    pub font: Font,
    pub id: u16,
    /// In [`PDF_UNITS`].
    pub advance: f32,
    /// What a reader copies.
    pub character: char,
    /// In place of this character, which no font has.
    pub replaces: Option<char>,
}

/// The tables of a font that are read. Its measures are in the font's own units.
pub(super) struct Face {
    pub metrics: Metrics,
    characters: Charmap<'static>,
    glyphs: GlyphMetrics<'static>,
}

impl Face {
    fn of(font: Font) -> Self {
        let file = FontRef::new(font.file()).expect("the fonts are tested");
        Self {
            metrics: file.metrics(Size::unscaled(), LocationRef::default()),
            characters: file.charmap(),
            glyphs: file.glyph_metrics(Size::unscaled(), LocationRef::default()),
        }
    }
}

impl Font {
    pub const fn name(self) -> &'static str {
        match self {
            Self::Regular => "OpenSans",
            Self::Bold => "OpenSans-Semibold",
            Self::Chinese => "DroidSansFallback",
        }
    }

    pub fn file(self) -> &'static [u8] {
        static REGULAR: &[u8] = include_bytes!("../../fonts/OpenSans-Regular.ttf");
        static BOLD: &[u8] = include_bytes!("../../fonts/OpenSans-Semibold.ttf");
        static CHINESE: &[u8] = include_bytes!("../../fonts/DroidSansFallbackFull.ttf");
        match self {
            Self::Regular => REGULAR,
            Self::Bold => BOLD,
            Self::Chinese => CHINESE,
        }
    }

    pub fn face(self) -> &'static Face {
        static FACES: LazyLock<[Face; 3]> = LazyLock::new(|| [Font::Regular, Font::Bold, Font::Chinese].map(Face::of));
        FACES.get(self as usize).expect("each font has a face")
    }

    pub fn in_pdf_units(self, units: f32) -> f32 {
        (units * PDF_UNITS / f32::from(self.face().metrics.units_per_em)).round()
    }

    fn glyph(self, character: char) -> Option<Glyph> {
        let id = self.face().characters.map(character).filter(|id| id.to_u32() != 0)?;
        let advance = self.in_pdf_units(self.face().glyphs.advance_width(id)?);
        Some(Glyph { font: self, id: id.to_u32().try_into().ok()?, advance, character, replaces: None })
    }
}

impl Glyph {
    pub fn width(&self, size: f32) -> f32 {
        self.advance * size / PDF_UNITS
    }
}

pub(super) fn glyphs(text: &str, is_bold: bool) -> Vec<Glyph> {
    static ASCII: LazyLock<[Vec<Option<Glyph>>; 2]> = LazyLock::new(|| {
        [Font::Regular, Font::Bold].map(|font| (' '..='~').map(|character| font.glyph(character)).collect())
    });
    let [regular, bold] = &*ASCII;
    let (font, ascii) = if is_bold { (Font::Bold, bold) } else { (Font::Regular, regular) };
    let glyph = |character: char| {
        let known = (character as usize).checked_sub(' ' as usize).and_then(|nth| *ascii.get(nth)?);
        let found = known.or_else(|| font.glyph(character)).or_else(|| Font::Chinese.glyph(character));
        found.or_else(|| Some(Glyph { replaces: Some(character), ..font.glyph('?')? }))
    };
    ComposingNormalizerBorrowed::new_nfc().normalize(text).chars().filter_map(glyph).collect()
}
