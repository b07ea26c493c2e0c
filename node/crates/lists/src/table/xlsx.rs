//! The sheets of XLSX and XLSB workbooks. Cells are read one by one: the rectangle around them may have billions.

use std::io::Cursor;

use calamine::{DataRef, Reader as _, SheetType, SheetVisible, Xlsb, Xlsx, XlsxError};
use message_codes::Message;

use super::grid::{Area, Budget, Content, Kind, Sheet, damaged};
use super::number_format::NumberFormat;

pub fn read_xlsx(bytes: &[u8], budget: &mut Budget) -> Result<Vec<Sheet>, Message> {
    let mut workbook = Xlsx::new(Cursor::new(bytes)).map_err(damaged)?;
    let sheets = worksheets(workbook.sheets_metadata(), budget)?;
    sheets.into_iter().map(|sheet| fill(&mut workbook, sheet, budget)).collect()
}

/// Without number formats and merged areas: the library does not tell them.
pub fn read_xlsb(bytes: &[u8], budget: &mut Budget) -> Result<Vec<Sheet>, Message> {
    let mut workbook = Xlsb::new(Cursor::new(bytes)).map_err(damaged)?;
    let sheets = worksheets(workbook.sheets_metadata(), budget)?;
    let fill = |mut sheet: Sheet| {
        let mut cells = workbook.worksheet_cells_reader(&sheet.name).map_err(damaged)?;
        while !sheet.is_cut
            && let Some(cell) = cells.next_cell().map_err(damaged)?
        {
            let (row, column) = cell.get_position();
            sheet.add(budget, row, column, &content(cell.get_value(), &NumberFormat::default(), false))?;
        }
        sheet.finish(budget, &[])
    };
    sheets.into_iter().map(fill).collect()
}

fn worksheets(all: &[calamine::Sheet], budget: &mut Budget) -> Result<Vec<Sheet>, Message> {
    let worksheets = all.iter().filter(|sheet| sheet.typ == SheetType::WorkSheet);
    worksheets.map(|sheet| budget.sheet(&sheet.name, sheet.visible != SheetVisible::Visible)).collect()
}

fn fill(workbook: &mut Xlsx<Cursor<&[u8]>>, mut sheet: Sheet, budget: &mut Budget) -> Result<Sheet, Message> {
    let (is_1904, general) = (workbook.has_1904_epoch(), NumberFormat::default());
    let mut cells = match workbook.worksheet_cells_reader(&sheet.name) {
        Err(XlsxError::NotAWorksheet(_)) => return Ok(sheet),
        other => other.map_err(damaged)?,
    };
    let code =
        |style: &calamine::Style| style.number_format.as_ref().map(|format| NumberFormat::parse(&format.format_code));
    let formats: Vec<_> = cells.styles().iter().map(|style| code(style).unwrap_or_default()).collect();
    let mut has_blanks = false;
    while !sheet.is_cut
        && let Some((cell, style)) = cells.next_cell_with_style_id().map_err(damaged)?
    {
        let (row, column) = cell.get_position();
        has_blanks |= *cell.get_value() == DataRef::Empty;
        sheet.add(budget, row, column, &content(cell.get_value(), formats.get(style).unwrap_or(&general), is_1904))?;
    }
    drop(cells);
    if sheet.is_cut {
        return sheet.finish(budget, &[]);
    }
    if has_blanks {
        add_uncalculated(workbook, &mut sheet, budget)?;
    }
    let merged = workbook.merge_cells_by_sheet_name(&sheet.name).map_err(damaged)?;
    let area =
        |area: &calamine::Dimensions| Area { rows: (area.start.0, area.end.0), columns: (area.start.1, area.end.1) };
    sheet.finish(budget, &merged.iter().map(area).collect::<Vec<_>>())
}

/// Programs other than spreadsheets write formulas without their results, which look like empty cells.
fn add_uncalculated(workbook: &mut Xlsx<Cursor<&[u8]>>, sheet: &mut Sheet, budget: &mut Budget) -> Result<(), Message> {
    let mut cells = workbook.worksheet_cells_reader(&sheet.name).map_err(damaged)?;
    while let Some(cell) = cells.next_cell_with_formula_metadata().map_err(damaged)? {
        if cell.value == DataRef::Empty && cell.formula.is_some() {
            sheet.add(budget, cell.pos.0, cell.pos.1, &Content::of(Kind::Uncalculated, ""))?;
        }
    }
    Ok(())
}

fn content<'a>(value: &'a DataRef<'_>, format: &NumberFormat, is_1904: bool) -> Content<'a> {
    match value {
        DataRef::Empty => Content::of(Kind::Text, ""),
        DataRef::String(text) => Content::of(Kind::Text, text),
        DataRef::SharedString(text) => Content::of(Kind::Text, *text),
        DataRef::Bool(flag) => Content::of(Kind::Text, flag.to_string()),
        DataRef::Int(number) => format.content(*number as f64, is_1904),
        DataRef::Float(number) => format.content(*number, is_1904),
        DataRef::DateTime(date) => NumberFormat::built_in(14).content(date.as_f64(), is_1904),
        DataRef::DateTimeIso(text) | DataRef::DurationIso(text) => Content::of(Kind::Date, text),
        DataRef::Error(error) => Content::of(Kind::Error, error.to_string()),
    }
}
