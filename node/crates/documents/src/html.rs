//! Documents as one HTML file, each on a page of its own. The file has no scripts and loads nothing.
//!
//! All markup is in literals: every other text is escaped where it is written.

use std::fmt::Write as _;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use quick_xml::escape::escape;

use crate::document::{Bar, Block, Chart, Document, Line, Table};
use crate::language::Language;
use crate::logo::Logo;

const STYLE: &str = include_str!("document.css");
/// The file is its [`begin`], the [`article`] of each document, and this.
pub const END: &str = "</main>\n</body>\n</html>\n";

pub fn begin(title: &str, language: Language) -> String {
    let mut page = Page::default();
    page.markup("<!doctype html>\n<html lang=\"").markup(language.tag()).markup(concat!(
        "\">\n<head>\n<meta charset=\"utf-8\">\n<meta name=\"viewport\" content=\"width=device-width\">\n",
        "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'; img-src data:\">\n",
    ));
    page.element("title", "", title).markup("\n<style>\n").markup(STYLE).markup("</style>\n</head>\n<body>\n<main>\n");
    page.0
}

/// The logos that a file has so far. It has each once, however many documents show it.
#[derive(Debug, Default)]
pub struct Logos(Vec<Vec<u8>>);

pub fn article(document: &Document, logos: &mut Logos) -> String {
    let mut page = Page::default();
    page.markup("<article lang=\"").markup(document.language.tag()).markup("\">\n");
    if let Some(logo) = document.logo() {
        page.logo(logo, logos);
    }
    if let Some(issuer) = &document.issuer {
        let [address, contact] = [&issuer.address, &issuer.contact].map(|lines| lines.replace('\n', " · "));
        page.element("p", "issuer", &format!("{}\n{address}\n{contact}", issuer.name));
    }
    page.markup("<header>").element("h1", "", &document.title);
    if !document.mark.is_empty() {
        page.element("div", "draft", &document.mark);
    }
    page.markup("</header>\n<div class=\"head\">");
    if !document.addressee.is_empty() {
        page.markup("<address>");
        for line in &document.addressee {
            page.element("div", "", line);
        }
        page.markup("</address>");
    }
    page.markup("<dl>");
    for [name, value] in &document.facts {
        page.element("dt", "", name).element("dd", "", value);
    }
    page.markup("</dl></div>\n");
    document.blocks.iter().for_each(|block| page.block(block));
    page.element("footer", "", &document.footer).markup("\n</article>\n");
    page.0
}

pub fn file(document: &Document) -> String {
    begin(&document.title, document.language) + &article(document, &mut Logos::default()) + END
}

#[derive(Debug, Default)]
struct Page(String);

impl Page {
    fn markup(&mut self, markup: &'static str) -> &mut Self {
        self.0.push_str(markup);
        self
    }

    /// Further lines of `text` are in small print.
    fn text(&mut self, text: &str) -> &mut Self {
        let mut lines = text.lines().map(escape);
        self.0.extend(lines.next());
        self.0.extend(lines.filter(|line| !line.is_empty()).map(|line| format!("<small>{line}</small>")));
        self
    }

    fn element(&mut self, tag: &'static str, class: &'static str, text: &str) -> &mut Self {
        self.markup("<").markup(tag);
        if !class.is_empty() {
            self.markup(" class=\"").markup(class).markup("\"");
        }
        self.markup(">").text(text).markup("</").markup(tag).markup(">")
    }

    fn logo(&mut self, logo: Logo<'_>, Logos(known): &mut Logos) {
        let Logo { file, width, height } = logo;
        let view = format!("viewBox=\"0 0 {width} {height}\" preserveAspectRatio=\"xMaxYMin\"");
        let _ = write!(self.0, "<svg class=\"logo\" aria-hidden=\"true\" {view}>");
        if let Some(nth) = known.iter().position(|known| known == file) {
            let _ = write!(self.0, "<use href=\"#logo-{nth}\"/>");
        } else {
            let data = format!("data:{};base64,{}", logo.media_type(), STANDARD.encode(file));
            let _ = write!(
                self.0,
                "<image id=\"logo-{}\" width=\"{width}\" height=\"{height}\" href=\"{data}\"/>",
                known.len()
            );
            known.push(file.to_vec());
        }
        self.markup("</svg>");
    }

    fn block(&mut self, block: &Block) {
        match block {
            Block::Result([name, value]) => {
                self.markup("<p class=\"result\">").element("span", "", name).element("span", "", value).markup("</p>")
            }
            Block::Text(text) => self.element("p", "", text),
            Block::Warning(text) => self.element("p", "warning", text),
            Block::Table(table) => self.table(table),
            Block::Chart(chart) => self.chart(chart),
            Block::Links(title, links) => {
                self.element("h2", "", title).markup("\n<ul>");
                for [text, address] in links {
                    let _ = write!(self.0, "<li><a href=\"{}\">", escape(address));
                    self.text(text).markup("</a></li>");
                }
                self.markup("</ul>")
            }
        }
        .markup("\n");
    }

    fn table(&mut self, Table { title, columns, lines }: &Table) -> &mut Self {
        let class = |is_number| if is_number { "number" } else { "" };
        self.element("h2", "", title).markup("\n<table>\n<thead><tr>");
        for column in columns {
            self.element("th", class(column.is_number), &column.heading);
        }
        self.markup("</tr></thead>\n");
        for line in lines {
            self.markup(match line {
                Line { is_total: true, .. } => "<tr class=\"total\">",
                Line { is_part: true, .. } => "<tr class=\"part\">",
                _ => "<tr>",
            });
            for (column, cell) in columns.iter().zip(&line.cells) {
                self.element("td", class(column.is_number), cell);
            }
            self.markup("</tr>\n");
        }
        self.markup("</table>")
    }

    fn chart(&mut self, Chart { title, bars }: &Chart) -> &mut Self {
        self.element("h2", "", title).markup("\n<table class=\"bars\">\n");
        for Bar { name, value, percent } in bars {
            self.markup("<tr>").element("td", "", name).element("td", "number", value);
            let _ = writeln!(self.0, "<td class=\"bar\"><div style=\"width: {percent}%\"></div></td></tr>");
        }
        self.markup("</table>")
    }
}
