//! A screen as a picture for documents: an SVG file with the text of a terminal.

use ratatui::Frame;
use ratatui::Terminal;
use ratatui::backend::TestBackend;
use ratatui::buffer::{Buffer, Cell};
use ratatui::style::{Color, Modifier, Style};
use ratatui::text::Line;
use ratatui::widgets::Paragraph;

const COLUMNS: u16 = 132;
const ROWS: u16 = 30;
/// Of a character, in units of the picture.
const WIDTH: f64 = 8.4;
const HEIGHT: f64 = 18.0;
const MARGIN: f64 = 14.0;

/// What `draw` draws, below the command that shows it.
pub(super) fn of_screen(command: &str, draw: impl FnOnce(&mut Frame<'_>)) -> String {
    svg(command, &buffer(COLUMNS, ROWS, draw))
}

/// A text, with its problems in colour.
pub(super) fn of_text(command: &str, text: &str) -> String {
    let lines: Vec<_> = text.lines().map(|line| Line::styled(line.to_owned(), style_of(line))).collect();
    let columns = text.lines().map(|line| line.chars().count()).max().unwrap_or(0);
    let size = |length: usize| u16::try_from(length).unwrap_or(u16::MAX);
    let (columns, rows) = (size(columns), size(lines.len()));
    svg(command, &buffer(columns, rows, |frame| frame.render_widget(Paragraph::new(lines), frame.area())))
}

fn style_of(line: &str) -> Style {
    match line.trim_start() {
        line if line.starts_with("CRITICAL") => Style::new().fg(Color::Red),
        line if line.starts_with("WARNING") => Style::new().fg(Color::Yellow),
        line if line.starts_with("nothing is wrong") => Style::new().fg(Color::Green),
        line if line.starts_with("ID ") || line == "EVENTS" || line == "PROBLEMS" => {
            Style::new().add_modifier(Modifier::BOLD)
        }
        _ => Style::new(),
    }
}

fn buffer(columns: u16, rows: u16, draw: impl FnOnce(&mut Frame<'_>)) -> Buffer {
    let terminal = Terminal::new(TestBackend::new(columns, rows));
    terminal.map_or_else(
        |never| match never {},
        |mut terminal| match terminal.draw(draw) {
            Ok(drawn) => drawn.buffer.clone(),
            Err(never) => match never {},
        },
    )
}

fn svg(command: &str, buffer: &Buffer) -> String {
    let (columns, rows) = (buffer.area.width, buffer.area.height);
    let width = f64::from(columns) * WIDTH + 2.0 * MARGIN;
    let height = f64::from(rows + 2) * HEIGHT + 2.0 * MARGIN;
    let mut svg = format!(
        "<svg xmlns=\"http://www.w3.org/2000/svg\" viewBox=\"0 0 {width:.0} {height:.0}\" font-family=\"ui-monospace, \
         'DejaVu Sans Mono', Menlo, Consolas, monospace\" font-size=\"14\">\n\
         <rect width=\"100%\" height=\"100%\" rx=\"10\" fill=\"#16181d\"/>\n"
    );
    svg.push_str(&run(0, 0, command, "#8b93a3", false));
    for row in 0..rows {
        let mut column = 0;
        while column < columns {
            let (text, cell) = same_style(buffer, column, row);
            let length = u16::try_from(text.chars().count()).unwrap_or(1).max(1);
            if !text.trim().is_empty() {
                svg.push_str(&run(column, row + 2, &text, color(cell.fg), cell.modifier.contains(Modifier::BOLD)));
            }
            column += length;
        }
    }
    svg + "</svg>\n"
}

/// The characters from a place on that look the same.
fn same_style(buffer: &Buffer, column: u16, row: u16) -> (String, Cell) {
    let cells = (column..buffer.area.width).filter_map(|column| buffer.cell((column, row)));
    let first = buffer.cell((column, row)).cloned().unwrap_or_default();
    let text =
        cells.take_while(|cell| (cell.fg, cell.modifier) == (first.fg, first.modifier)).map(Cell::symbol).collect();
    (text, first)
}

/// Its length is fixed, so that columns stand below one another in any font.
fn run(column: u16, row: u16, text: &str, color: &str, is_bold: bool) -> String {
    let (x, y) = (MARGIN + f64::from(column) * WIDTH, MARGIN + (f64::from(row) + 0.8) * HEIGHT);
    let length = f64::from(u16::try_from(text.chars().count()).unwrap_or(u16::MAX)) * WIDTH;
    let weight = if is_bold { " font-weight=\"bold\"" } else { "" };
    let text = text.replace('&', "&amp;").replace('<', "&lt;").replace(' ', "\u{a0}");
    format!("<text x=\"{x:.1}\" y=\"{y:.1}\" fill=\"{color}\"{weight} textLength=\"{length:.1}\">{text}</text>\n")
}

const fn color(color: Color) -> &'static str {
    match color {
        Color::Green => "#7ccf8a",
        Color::Red => "#f2777a",
        Color::Yellow => "#f0c674",
        Color::Cyan => "#66c7d9",
        Color::DarkGray => "#5c6370",
        _ => "#d5d9e0",
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_picture_has_the_text_its_colours_and_no_broken_signs() {
        let svg = of_text("$ hearth status", "a < b & c\n  CRITICAL  it is gone");
        assert!(svg.starts_with("<svg") && svg.ends_with("</svg>\n"), "{svg}");
        assert!(svg.contains("a\u{a0}&lt;\u{a0}b\u{a0}&amp;\u{a0}c"), "{svg}");
        assert!(svg.contains("#f2777a") && svg.contains("gone"), "{svg}");
    }
}
