//! Documents as a PDF file (ISO 32000-1) with embedded fonts.
//!
//! The file is handed out while it is written: pages first, and then the fonts with the glyphs that those have used. So a file
//! for a print shop takes 20 bytes of memory for each page.

mod fonts;
mod layout;
mod lines;
#[cfg(test)]
mod tests;

use std::collections::BTreeMap;
use std::io::Write as _;

use flate2::Compression;
use flate2::write::ZlibEncoder;
use fonts::{Font, Glyph};
use layout::{Mark, PAGE};
use lines::Line;
use pdf_writer::types::{CidFontType, FontFlags, SystemInfo, TextRenderingMode, UnicodeCmap};
use pdf_writer::writers::{Catalog, DocumentInfo, Resources};
use pdf_writer::{Chunk, Content, Filter, Name, Rect, Ref, Str, TextStr};
use subsetter::GlyphRemapper;

use crate::document::Document;
use crate::logo::Logo;

const HEADER: &[u8] = b"%PDF-1.7\n%\x80\x80\x80\x80\n";
const CATALOG: Ref = Ref::new(1);
const PAGES: Ref = Ref::new(2);
const RESOURCES: Ref = Ref::new(3);
const INFO: Ref = Ref::new(4);
const IDENTITY: SystemInfo<'_> = SystemInfo { registry: Str(b"Adobe"), ordering: Str(b"Identity"), supplement: 0 };
/// Of the font's size: where the baseline is below the top of a line, and the outline that makes Chinese bold.
const BASELINE: f32 = 1.0;
const EMBOLDENING: f32 = 0.025;

/// The glyphs of a font that a file has, by their numbers in it.
#[derive(Debug)]
struct Subset {
    numbers: GlyphRemapper,
    glyphs: BTreeMap<u16, Glyph>,
}

#[derive(Debug)]
pub struct Pdf {
    /// What was not taken yet, and how many bytes were.
    bytes: Vec<u8>,
    taken: usize,
    /// Of each object.
    offsets: Vec<usize>,
    pages: Vec<Ref>,
    subsets: BTreeMap<Font, Subset>,
    /// The file of each logo that it has, and its object.
    logos: BTreeMap<Vec<u8>, Ref>,
}

fn deflated(bytes: &[u8]) -> Vec<u8> {
    let mut encoder = ZlibEncoder::new(Vec::new(), Compression::fast());
    encoder.write_all(bytes).and_then(|()| encoder.finish()).expect("a Vec takes everything")
}

/// Hundredths of a point are invisible, and short to write.
fn rounded(points: f32) -> f32 {
    (points * 100.0).round() / 100.0
}

fn logo_name(object: Ref) -> String {
    format!("Logo{}", object.get())
}

/// The file of one document, and the first of its characters that the fonts lack.
pub fn file(document: &Document) -> (Vec<u8>, Option<char>) {
    let mut pdf = Pdf::new(&document.title, document.language);
    let lacking = pdf.add(document);
    (pdf.finish(), lacking)
}

impl Pdf {
    pub fn new(title: &str, language: crate::Language) -> Self {
        let offsets = vec![0; INFO.get() as usize];
        let mut pdf = Self {
            bytes: HEADER.to_vec(),
            taken: 0,
            offsets,
            pages: Vec::new(),
            subsets: BTreeMap::new(),
            logos: BTreeMap::new(),
        };
        pdf.write(CATALOG, |chunk, id| {
            chunk.indirect(id).start::<Catalog<'_>>().pages(PAGES).lang(TextStr(language.tag()));
        });
        pdf.write(INFO, |chunk, id| {
            chunk.indirect(id).start::<DocumentInfo<'_>>().title(TextStr(title)).producer(TextStr("hearth"));
        });
        pdf
    }

    /// It begins on the front of a sheet. Returns the first character that the fonts lack.
    pub fn add(&mut self, document: &Document) -> Option<char> {
        if self.pages.len() % 2 == 1 {
            self.page(&[], None);
        }
        let pages = layout::pages(document);
        let logo = document.logo().and_then(|logo| self.logo(logo));
        pages.iter().for_each(|marks| self.page(marks, logo));
        pages.iter().flatten().find_map(|mark| match mark {
            Mark::Text(_, line) => line.glyphs.iter().find_map(|glyph| glyph.replaces),
            Mark::Box(..) | Mark::Logo(_) => None,
        })
    }

    /// The next bytes of the file.
    pub fn take(&mut self) -> Vec<u8> {
        self.taken += self.bytes.len();
        std::mem::take(&mut self.bytes)
    }

    /// The rest of the file.
    pub fn finish(mut self) -> Vec<u8> {
        if self.pages.is_empty() {
            self.page(&[], None);
        }
        let subsets = std::mem::take(&mut self.subsets);
        let fonts = Vec::from_iter(
            subsets.iter().map(|(font, subset)| (Name(font.name().as_bytes()), self.font(*font, subset))),
        );
        let logos = Vec::from_iter(self.logos.values().map(|logo| (logo_name(*logo), *logo)));
        self.write(RESOURCES, |chunk, id| {
            let mut resources = chunk.indirect(id).start::<Resources<'_>>();
            resources.fonts().pairs(fonts);
            resources.x_objects().pairs(logos.iter().map(|(name, logo)| (Name(name.as_bytes()), *logo)));
        });
        let pages = std::mem::take(&mut self.pages);
        self.write(PAGES, |chunk, id| {
            chunk.pages(id).count(pages.len() as i32).kids(pages);
        });
        // The library writes this table only for a file that it holds whole.
        let (start, size) = (self.taken + self.bytes.len(), self.offsets.len() + 1);
        let entries: String = self.offsets.iter().map(|offset| format!("{offset:010} 00000 n \n")).collect();
        let trailer = format!("<< /Size {size} /Root {} 0 R /Info {} 0 R >>", CATALOG.get(), INFO.get());
        let end =
            format!("xref\n0 {size}\n0000000000 65535 f \n{entries}trailer\n{trailer}\nstartxref\n{start}\n%%EOF\n");
        self.bytes.extend(end.bytes());
        self.bytes
    }

    fn write(&mut self, id: Ref, object: impl FnOnce(&mut Chunk, Ref)) {
        let mut chunk = Chunk::new();
        object(&mut chunk, id);
        *self.offsets.get_mut(id.get() as usize - 1).expect("it has a number") = self.taken + self.bytes.len();
        self.bytes.extend(chunk.as_bytes());
    }

    fn object(&mut self, object: impl FnOnce(&mut Chunk, Ref)) -> Ref {
        self.offsets.push(0);
        let id = Ref::new(self.offsets.len() as i32);
        self.write(id, object);
        id
    }

    /// Returns the object of a logo, which is written when it is first used.
    fn logo(&mut self, logo: Logo<'_>) -> Option<Ref> {
        if let Some(known) = self.logos.get(logo.file) {
            return Some(*known);
        }
        let pixels = deflated(&logo.pixels()?);
        let object = self.object(|chunk, id| {
            let mut image = chunk.image_xobject(id, &pixels);
            image.width(logo.width as i32).height(logo.height as i32).bits_per_component(8).filter(Filter::FlateDecode);
            image.color_space().device_rgb();
        });
        self.logos.insert(logo.file.to_vec(), object);
        Some(object)
    }

    fn page(&mut self, marks: &[Mark], logo: Option<Ref>) {
        let mut content = Content::new();
        for mark in marks {
            match mark {
                Mark::Text(at, line) => self.text(&mut content, *at, line),
                Mark::Box([left, top, width, height], lightness) => {
                    let [left, bottom, width, height] = [*left, PAGE[1] - top - height, *width, *height].map(rounded);
                    content.set_fill_gray(*lightness).rect(left, bottom, width, height).fill_nonzero();
                }
                Mark::Logo([left, top, width, height]) => {
                    let Some(name) = logo.map(logo_name) else { continue };
                    let place = [*width, 0.0, 0.0, *height, *left, PAGE[1] - top - height].map(rounded);
                    content.save_state().transform(place).x_object(Name(name.as_bytes())).restore_state();
                }
            }
        }
        let contents = self.object(|chunk, id| {
            chunk.stream(id, &deflated(&content.finish())).filter(Filter::FlateDecode);
        });
        let page = self.object(|chunk, id| {
            let size = Rect::new(0.0, 0.0, rounded(PAGE[0]), rounded(PAGE[1]));
            chunk.page(id).parent(PAGES).media_box(size).contents(contents).pair(Name(b"Resources"), RESOURCES);
        });
        self.pages.push(page);
    }

    fn text(&mut self, content: &mut Content, [left, top]: [f32; 2], Line { style, glyphs }: &Line) {
        let [red, green, blue] = style.colour;
        content
            .set_fill_rgb(red, green, blue)
            .begin_text()
            .next_line(rounded(left), rounded(PAGE[1] - top - BASELINE * style.size));
        for run in glyphs.chunk_by(|one, next| one.font == next.font) {
            let Some(font) = run.first().map(|glyph| glyph.font) else { continue };
            let subset = self.subsets.entry(font);
            let subset = subset.or_insert_with(|| Subset { numbers: GlyphRemapper::new(), glyphs: BTreeMap::new() });
            let number = |glyph: &Glyph| {
                let number = subset.numbers.remap(glyph.id);
                subset.glyphs.entry(number).or_insert(*glyph);
                number.to_be_bytes()
            };
            let is_outlined = style.is_bold && font == Font::Chinese;
            if is_outlined {
                content.set_stroke_rgb(red, green, blue).set_line_width(rounded(EMBOLDENING * style.size));
                content.set_text_rendering_mode(TextRenderingMode::FillStroke);
            }
            content
                .set_font(Name(font.name().as_bytes()), style.size)
                .show(Str(&Vec::from_iter(run.iter().flat_map(number))));
            if is_outlined {
                content.set_text_rendering_mode(TextRenderingMode::Fill);
            }
        }
        content.end_text();
    }

    fn font(&mut self, font: Font, Subset { numbers, glyphs }: &Subset) -> Ref {
        let file = subsetter::subset(font.file(), 0, numbers).expect("the fonts are tested");
        // Different subsets need different names, or a print shop that merges files mixes them up.
        let hash = file.iter().fold(0_u32, |hash, byte| hash.wrapping_mul(31).wrapping_add((*byte).into()));
        let tag: String = (0..6).map(|place| char::from(b'A' + (hash / 26_u32.pow(place) % 26) as u8)).collect();
        let name = format!("{tag}+{}", font.name());
        let name = Name(name.as_bytes());
        let metrics = &font.face().metrics;
        let file = self.object(|chunk, id| {
            chunk.stream(id, &deflated(&file)).filter(Filter::FlateDecode).pair(Name(b"Length1"), file.len() as i32);
        });
        let descriptor = self.object(|chunk, id| {
            let (bounds, mut descriptor) = (metrics.bounds.unwrap_or_default(), chunk.font_descriptor(id));
            let [left, bottom, right, top, ascent, descent] =
                [bounds.x_min, bounds.y_min, bounds.x_max, bounds.y_max, metrics.ascent, metrics.descent]
                    .map(|it| font.in_pdf_units(it));
            descriptor.name(name).flags(FontFlags::SYMBOLIC).bbox(Rect::new(left, bottom, right, top)).font_file2(file);
            descriptor.italic_angle(0.0).ascent(ascent).descent(descent).stem_v(80.0);
            descriptor.cap_height(metrics.cap_height.map_or(ascent, |height| font.in_pdf_units(height)));
        });
        let descendant = self.object(|chunk, id| {
            let mut cid_font = chunk.cid_font(id);
            cid_font.subtype(CidFontType::Type2).base_font(name).system_info(IDENTITY).font_descriptor(descriptor);
            cid_font
                .cid_to_gid_map_predefined(Name(b"Identity"))
                .widths()
                .consecutive(1, glyphs.values().map(|it| it.advance));
        });
        let characters = self.object(|chunk, id| {
            let mut map = UnicodeCmap::new(Name(b"Custom"), IDENTITY);
            glyphs.iter().for_each(|(number, glyph)| map.pair(*number, glyph.character));
            chunk.cmap(id, &deflated(&map.finish())).filter(Filter::FlateDecode);
        });
        self.object(|chunk, id| {
            let mut whole = chunk.type0_font(id);
            whole
                .base_font(name)
                .encoding_predefined(Name(b"Identity-H"))
                .descendant_font(descendant)
                .to_unicode(characters);
        })
    }
}
