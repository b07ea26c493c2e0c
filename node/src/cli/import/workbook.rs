//! The filled cells of a workbook. They are read one by one: the rectangle around them may have billions of cells.

use std::io::Cursor;

use calamine::{Cell, Data, DataRef, Reader as _, Sheets, XlsxError};

/// Row and column, both from 0, and the value.
pub type FilledCell = (u32, u32, Data);

/// Those of the first sheet that has any, by row and column.
pub fn filled_cells(bytes: &[u8]) -> Result<Vec<FilledCell>, calamine::Error> {
    let mut workbook = calamine::open_workbook_auto_from_rs(Cursor::new(bytes))?;
    for name in workbook.sheet_names() {
        let mut cells = match &mut workbook {
            Sheets::Xlsx(workbook) => match workbook.worksheet_cells_reader(&name) {
                Ok(mut reader) => collect(|| reader.next_cell())?,
                Err(XlsxError::NotAWorksheet(_)) => continue,
                Err(error) => return Err(error.into()),
            },
            Sheets::Xlsb(workbook) => {
                let mut reader = workbook.worksheet_cells_reader(&name)?;
                collect(|| reader.next_cell())?
            }
            // The library has read these whole already.
            other => {
                let range = other.worksheet_range(&name)?;
                let (top, left) = range.start().unwrap_or_default();
                let cells = range.used_cells().filter(|(.., value)| is_filled(value));
                cells.map(|(row, column, value)| (top + row as u32, left + column as u32, value.clone())).collect()
            }
        };
        if !cells.is_empty() {
            cells.sort_by_key(|(row, column, _)| (*row, *column));
            return Ok(cells);
        }
    }
    Ok(Vec::new())
}

fn collect<'a, E>(mut next: impl FnMut() -> Result<Option<Cell<DataRef<'a>>>, E>) -> Result<Vec<FilledCell>, E> {
    let mut cells = Vec::new();
    while let Some(cell) = next()? {
        let ((row, column), value) = (cell.get_position(), Data::from(cell.get_value().clone()));
        if is_filled(&value) {
            cells.push((row, column, value));
        }
    }
    Ok(cells)
}

fn is_filled(value: &Data) -> bool {
    match value {
        Data::Empty => false,
        Data::String(text) => !text.trim().is_empty(),
        _ => true,
    }
}
