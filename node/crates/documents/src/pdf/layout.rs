//! Puts a document on pages of A4. The addressee stands in the window of an envelope by DIN 5008, form B.
//!
//! Positions are points from the top left corner.

use api_messages::admin::Issuer;

use super::lines::{Line, Style};
use crate::document::{Bar, Block, Chart, Document, Table};

const MM: f32 = 72.0 / 25.4;
pub(super) const PAGE: [f32; 2] = [210.0 * MM, 297.0 * MM];
const LEFT: f32 = 25.0 * MM;
const WIDTH: f32 = 167.0 * MM;
const TOP: f32 = 16.0 * MM;
const BOTTOM: f32 = 277.0 * MM;
const FOOTER: f32 = 281.0 * MM;
/// Of the addressee. The sender stands above it.
const WINDOW_TOP: f32 = 62.7 * MM;
const WINDOW: [f32; 2] = [80.0 * MM, 27.3 * MM];
const FACTS: [f32; 2] = [113.0 * MM, 50.0 * MM];
/// The least that the names of the facts get. A longer one widens their column.
const FACT_NAME_WIDTH: f32 = 28.0 * MM;
const LOGO: [f32; 2] = [50.0 * MM, 16.0 * MM];
const INDENT: f32 = 5.0 * MM;
const TITLE_TOP: f32 = 96.0 * MM;
const GAP: f32 = 10.0;
const PADDING: f32 = 2.5;

const BLACK: [f32; 3] = [0.0; 3];
const GREY: [f32; 3] = [0.33; 3];
const RED: [f32; 3] = [0.69, 0.0, 0.13];
const BODY: Style = Style { size: 9.0, is_bold: false, colour: BLACK };
const SMALL: Style = Style { size: 7.5, colour: GREY, ..BODY };
const HEADING: Style = Style { size: 11.0, is_bold: true, ..BODY };

#[derive(Debug, Clone, PartialEq)]
pub(super) enum Mark {
    /// At its top left corner.
    Text([f32; 2], Line),
    /// Left, top, width and height, and how light it is.
    Box([f32; 4], f32),
    /// Left, top, width and height of the document's logo.
    Logo([f32; 4]),
}

/// Lines below one another.
#[derive(Debug, Clone, Default)]
struct Cell(Vec<Line>);

/// Its left edge, its width, and whether it is set flush right.
type Slot = (f32, f32, bool);

impl Cell {
    /// Further lines of `text` are in small print.
    fn new(text: &str, style: Style) -> Self {
        let lines = text.lines().enumerate().filter(|(_, line)| !line.is_empty());
        Self(lines.map(|(nth, line)| Line::new(line, if nth == 0 { style } else { SMALL })).collect())
    }

    fn within(self, width: f32) -> Self {
        Self(self.0.into_iter().flat_map(|line| line.broken(width)).collect())
    }

    fn width(&self) -> f32 {
        self.0.iter().map(Line::width).fold(0.0, f32::max)
    }

    fn height(&self) -> f32 {
        self.0.iter().map(Line::height).sum()
    }
}

/// Cells side by side, each broken to its slot.
#[derive(Debug, Clone)]
struct Row(Vec<(Slot, Cell)>);

impl Row {
    fn new(slots: &[Slot], cells: impl IntoIterator<Item = Cell>) -> Self {
        Self(slots.iter().zip(cells).map(|(slot, cell)| (*slot, cell.within(slot.1))).collect())
    }

    fn height(&self) -> f32 {
        self.0.iter().map(|(_, cell)| cell.height()).fold(0.0, f32::max) + 2.0 * PADDING
    }
}

#[derive(Debug)]
struct Layout {
    done: Vec<Vec<Mark>>,
    marks: Vec<Mark>,
    /// Where the next thing begins.
    top: f32,
}

pub(super) fn pages(document: &Document) -> Vec<Vec<Mark>> {
    let mut layout = Layout { done: Vec::new(), marks: Vec::new(), top: TOP };
    layout.head(document);
    document.blocks.iter().for_each(|block| layout.block(block));
    layout.next_page();
    let (count, mut pages) = (layout.done.len(), std::mem::take(&mut layout.done));
    for (number, page) in (1..).zip(&mut pages) {
        layout.put(Cell::new(&document.footer, SMALL), (LEFT, WIDTH - 20.0 * MM, false), FOOTER);
        layout.put(Cell::new(&format!("{number} / {count}"), SMALL), (LEFT, WIDTH, true), FOOTER);
        page.append(&mut layout.marks);
    }
    pages
}

/// Wide columns give way first; what is left over goes to the first one.
fn column_widths(mut widths: Vec<f32>) -> Vec<f32> {
    let room = WIDTH - GAP * (widths.len() as f32 - 1.0);
    let mut rising = widths.clone();
    rising.sort_by(f32::total_cmp);
    let (mut left, mut most) = (room, room);
    for (nth, width) in rising.iter().enumerate() {
        most = left / (rising.len() - nth) as f32;
        if *width > most {
            break;
        }
        left -= width;
    }
    widths.iter_mut().for_each(|width| *width = width.min(most));
    let spare = room - widths.iter().sum::<f32>();
    widths.first_mut().into_iter().for_each(|first| *first += spare);
    widths
}

impl Layout {
    fn next_page(&mut self) {
        self.done.push(std::mem::take(&mut self.marks));
        self.top = TOP;
    }

    /// Begins a page unless this one has so much left. Returns whether it did.
    fn need(&mut self, height: f32) -> bool {
        let is_full = self.top + height > BOTTOM && self.top > TOP;
        if is_full {
            self.next_page();
        }
        is_full
    }

    /// Returns where it ends.
    fn put(&mut self, cell: Cell, (left, width, is_right): Slot, mut top: f32) -> f32 {
        for line in cell.within(width).0 {
            let at = [if is_right { left + width - line.width() } else { left }, top];
            top += line.height();
            self.marks.push(Mark::Text(at, line));
        }
        top
    }

    fn rule(&mut self, thickness: f32, lightness: f32) {
        self.marks.push(Mark::Box([LEFT, self.top - thickness / 2.0, WIDTH, thickness], lightness));
    }

    fn row(&mut self, row: Row) {
        let top = self.top + PADDING;
        self.top += row.height();
        for (slot, cell) in row.0 {
            self.put(cell, slot, top);
        }
    }

    fn head(&mut self, document: &Document) {
        let [facts_left, mut facts_top] = FACTS;
        let right = |left: f32| (left, LEFT + WIDTH - left, false);
        let mut contact_top = TOP;
        if let Some([width, height]) = document.logo().map(|logo| logo.size_within(LOGO)) {
            self.marks.push(Mark::Logo([facts_left, TOP, width, height]));
            contact_top += height + PADDING;
        }
        if let Some(issuer) = &document.issuer {
            self.sender(issuer);
            let contact = Cell::new(&format!("\n{}", issuer.contact), SMALL);
            facts_top = facts_top.max(self.put(contact, right(facts_left), contact_top) + GAP);
        }
        let addressee = |size: u8| {
            let lines = document.addressee.iter().map(|line| Line::new(line, Style { size: size.into(), ..BODY }));
            Cell(lines.collect()).within(WINDOW[0])
        };
        let fitting = (7..=10).rev().map(addressee).find(|cell| cell.height() <= WINDOW[1]);
        let below = self.put(fitting.unwrap_or_else(|| addressee(6)), (LEFT, WINDOW[0], false), WINDOW_TOP);
        let names =
            Vec::from_iter(document.facts.iter().map(|[name, _]| Cell::new(name, Style { colour: GREY, ..BODY })));
        let names_width = names.iter().map(|name| name.width() + GAP / 2.0).fold(FACT_NAME_WIDTH, f32::max);
        for (name, [_, value]) in names.into_iter().zip(&document.facts) {
            self.put(name, right(facts_left), facts_top);
            facts_top = self.put(Cell::new(value, BODY), right(facts_left + names_width), facts_top) + PADDING;
        }
        let top = TITLE_TOP.max(below.max(facts_top) + GAP);
        self.top = self.put(Cell::new(&document.title, Style { size: 16.0, ..HEADING }), right(LEFT), top);
        self.paragraph(&document.mark, Style { colour: RED, ..HEADING });
    }

    /// Puts the issuer's name and address at the top, and once more above the addressee if there is room.
    fn sender(&mut self, issuer: &Issuer) {
        let slot = (LEFT, WINDOW[0], false);
        let tiny = Style { size: 6.0, ..SMALL };
        let text = format!("{}\n{}", issuer.name, issuer.address);
        let line = Cell::new(&text.replace('\n', " · "), tiny).within(WINDOW[0]);
        let head = Cell::new(&text, HEADING).within(WINDOW[0]);
        let line_top = WINDOW_TOP - line.height() - PADDING;
        if TOP + head.height() > WINDOW_TOP {
            self.put(line, slot, TOP);
        } else if self.put(head, slot, TOP) <= line_top && line.0.len() <= 3 {
            self.put(line, slot, line_top);
        }
    }

    fn paragraph(&mut self, text: &str, style: Style) {
        self.top += 2.0 * PADDING;
        for line in Cell::new(text, style).within(WIDTH).0 {
            self.need(line.height());
            self.top = self.put(Cell(vec![line]), (LEFT, WIDTH, false), self.top);
        }
    }

    /// On the page that has room for `following` too.
    fn heading(&mut self, title: &str, following: f32) {
        self.top += GAP;
        self.need(2.0 * HEADING.size + following);
        self.paragraph(title, HEADING);
    }

    fn block(&mut self, block: &Block) {
        match block {
            Block::Result(texts) => {
                let (left, half) = (LEFT + GAP / 2.0, (WIDTH - GAP) / 2.0);
                let cells = texts.iter().map(|text| Cell::new(text, Style { size: 12.0, ..HEADING }));
                let row = Row::new(&[(left, half, false), (left + half, half, true)], cells);
                self.marks.push(Mark::Box([LEFT, self.top, WIDTH, row.height()], 0.92));
                self.row(row);
            }
            Block::Text(text) => self.paragraph(text, BODY),
            Block::Warning(text) => self.paragraph(text, Style { colour: RED, ..BODY }),
            Block::Table(table) => self.table(table),
            Block::Chart(chart) => self.chart(chart),
            Block::Links(..) => {}
        }
    }

    /// A short one stays together, and a long one has its headings on each page.
    fn table(&mut self, Table { title, columns, lines }: &Table) {
        let headings = Vec::from_iter(columns.iter().map(|column| Cell::new(&column.heading, SMALL)));
        let cells = |line: &crate::document::Line| {
            Vec::from_iter(line.cells.iter().map(|text| Cell::new(text, Style { is_bold: line.is_total, ..BODY })))
        };
        let cells = Vec::from_iter(lines.iter().map(cells));
        let widest =
            |nth| cells.iter().chain([&headings]).filter_map(|row| row.get(nth)).map(Cell::width).fold(0.0, f32::max);
        let (mut slots, mut left) = (Vec::new(), LEFT);
        for (column, width) in columns.iter().zip(column_widths((0..columns.len()).map(widest).collect())) {
            slots.push((left, width, column.is_number));
            left += width + GAP;
        }
        let mut indented = slots.clone();
        indented
            .first_mut()
            .into_iter()
            .for_each(|(left, width, _)| (*left, *width) = (*left + INDENT, *width - INDENT));
        let headings = Row::new(&slots, headings);
        let rows = cells.into_iter().zip(lines);
        let rows = Vec::from_iter(rows.map(|(row, line)| Row::new(if line.is_part { &indented } else { &slots }, row)));
        let all: f32 = rows.iter().map(Row::height).sum();
        let kept = if all < (BOTTOM - TOP) / 3.0 { all } else { rows.iter().take(2).map(Row::height).sum() };
        self.heading(title, headings.height() + kept);
        for (nth, (row, line)) in rows.into_iter().zip(lines).enumerate() {
            if self.need(row.height()) || nth == 0 {
                self.row(headings.clone());
            }
            if line.is_total {
                self.rule(0.9, 0.0);
            } else {
                self.rule(0.4, 0.75);
            }
            self.row(row);
        }
        self.rule(0.4, 0.75);
    }

    fn chart(&mut self, Chart { title, bars }: &Chart) {
        let slots = [(LEFT, 0.36 * WIDTH, false), (LEFT + 0.36 * WIDTH, 0.19 * WIDTH, true)];
        let row = |Bar { name, value, .. }: &Bar| Row::new(&slots, [name, value].map(|text| Cell::new(text, BODY)));
        let rows = Vec::from_iter(bars.iter().map(row));
        self.heading(title, rows.iter().map(Row::height).sum());
        for (nth, (row, bar)) in rows.into_iter().zip(bars).enumerate() {
            let size =
                [LEFT + 0.58 * WIDTH, self.top + PADDING + 1.0, 0.42 * WIDTH * f32::from(bar.percent) / 100.0, 10.0];
            self.marks.extend((bar.percent > 0).then_some(Mark::Box(size, if nth == 0 { 0.2 } else { 0.67 })));
            self.row(row);
        }
    }
}
