//! The records of an Excel 97-2003 workbook (BIFF8). Section numbers are those of \[MS-XLS\].
//!
//! ```text
//!   record    type: u16 | length: u16 | data          a long one goes on in Continue records
//!   stream    BOF, formats, sheet names, strings, EOF | BOF, cells, merged areas, EOF | ..
//! ```
//!
//! calamine does not tell the number formats of these files, and allocates the whole rectangle around their cells.

use std::collections::HashMap;

use message_codes::Message;
use message_codes::coded;

use super::grid::{Area, Budget, Content, Kind, Sheet, damaged};
use super::number_format::NumberFormat;

const FORMULA: u16 = 0x0006;
const EOF: u16 = 0x000A;
const DATE_1904: u16 = 0x0022;
const FILE_PASS: u16 = 0x002F;
const CONTINUE: u16 = 0x003C;
const BOUND_SHEET: u16 = 0x0085;
const MUL_RK: u16 = 0x00BD;
const RICH_LABEL: u16 = 0x00D6;
const XF: u16 = 0x00E0;
const MERGE_CELLS: u16 = 0x00E5;
const SST: u16 = 0x00FC;
const LABEL_SST: u16 = 0x00FD;
const NUMBER: u16 = 0x0203;
const LABEL: u16 = 0x0204;
const BOOL_ERR: u16 = 0x0205;
const STRING: u16 = 0x0207;
const RK: u16 = 0x027E;
const FORMAT: u16 = 0x041E;
const BOF: u16 = 0x0809;
const BIFF8: u16 = 0x0600;

/// The sheets in the stream `Workbook`.
pub fn read(stream: &[u8], budget: &mut Budget) -> Result<Vec<Sheet>, Message> {
    let mut globals = Globals::read(stream, budget)?;
    let (mut sheets, mut unread) = (Vec::new(), stream.len());
    for (start, sheet) in std::mem::take(&mut globals.sheets) {
        let mut records = Records(stream.get(start..).ok_or_else(cut_off)?);
        sheets.push(globals.read_sheet(&mut records, sheet, budget)?);
        // Sheets do not share their bytes.
        unread = unread.checked_sub(stream.len() - start - records.0.len()).ok_or_else(cut_off)?;
    }
    Ok(sheets)
}

fn cut_off() -> Message {
    damaged("a record is cut off")
}

struct Records<'a>(&'a [u8]);

impl<'a> Records<'a> {
    fn part(&mut self) -> Option<(u16, &'a [u8])> {
        let (&[a, b, c, d], rest) = self.0.split_first_chunk()?;
        let (data, rest) = rest.split_at_checked(u16::from_le_bytes([c, d]).into())?;
        self.0 = rest;
        Some((u16::from_le_bytes([a, b]), data))
    }

    fn next(&mut self) -> Result<(u16, Data<'a>), Message> {
        let (kind, bytes) = self.part().ok_or_else(cut_off)?;
        let mut continued = Vec::new();
        while self.0.starts_with(&CONTINUE.to_le_bytes()) {
            continued.push(self.part().ok_or_else(cut_off)?.1);
        }
        Ok((kind, Data { bytes, continued: continued.into_iter() }))
    }
}

/// What is not yet read of a record.
struct Data<'a> {
    bytes: &'a [u8],
    continued: std::vec::IntoIter<&'a [u8]>,
}

impl Data<'_> {
    fn is_empty(&self) -> bool {
        self.bytes.is_empty() && self.continued.len() == 0
    }

    fn u8(&mut self) -> Result<u8, Message> {
        loop {
            if let Some((first, rest)) = self.bytes.split_first() {
                self.bytes = rest;
                return Ok(*first);
            }
            self.bytes = self.continued.next().ok_or_else(cut_off)?;
        }
    }

    fn array<const N: usize>(&mut self) -> Result<[u8; N], Message> {
        let mut bytes = [0; N];
        for byte in &mut bytes {
            *byte = self.u8()?;
        }
        Ok(bytes)
    }

    fn u16(&mut self) -> Result<u16, Message> {
        self.array().map(u16::from_le_bytes)
    }

    fn u32(&mut self) -> Result<u32, Message> {
        self.array().map(u32::from_le_bytes)
    }

    /// 2.5.293, 2.5.294
    fn string(&mut self) -> Result<String, Message> {
        let count = self.u16()?;
        self.characters(count)
    }

    /// Each Continue record within the characters says anew whether they have one byte or two.
    fn characters(&mut self, count: u16) -> Result<String, Message> {
        let flags = self.u8()?;
        let runs = if flags & 0x08 == 0 { 0 } else { self.u16()? };
        let phonetic = if flags & 0x04 == 0 { 0 } else { self.u32()? };
        let (mut units, mut is_wide) = (Vec::new(), flags & 0x01 != 0);
        for _ in 0..count {
            if self.bytes.is_empty() {
                is_wide = self.u8()? & 0x01 != 0;
            }
            units.push(if is_wide { self.u16()? } else { self.u8()?.into() });
        }
        (0..4 * u64::from(runs) + u64::from(phonetic)).try_for_each(|_| self.u8().map(drop))?;
        Ok(String::from_utf16_lossy(&units))
    }
}

#[derive(Default)]
struct Globals {
    /// Each with the offset of its records.
    sheets: Vec<(usize, Sheet)>,
    strings: Vec<String>,
    formats: HashMap<u16, NumberFormat>,
    /// The number of the format of each cell style.
    styles: Vec<u16>,
    is_1904: bool,
}

impl Globals {
    fn read(stream: &[u8], budget: &mut Budget) -> Result<Self, Message> {
        let (mut globals, mut records) = (Self::default(), Records(stream));
        loop {
            let (kind, mut data) = records.next()?;
            match kind {
                BOF if data.u16()? != BIFF8 => return Err(coded!(file::FileTooOld)),
                FILE_PASS => return Err(coded!(file::FileEncrypted)),
                DATE_1904 => globals.is_1904 = data.u16()? == 1,
                FORMAT => drop(globals.formats.insert(data.u16()?, NumberFormat::parse(&data.string()?))),
                XF => globals.styles.push((data.u32()? >> 16) as u16),
                BOUND_SHEET => {
                    let (start, [state, sheet_type, count]) = (data.u32()?, data.array()?);
                    let name = data.characters(count.into())?;
                    if sheet_type == 0 {
                        globals.sheets.push((start as usize, budget.sheet(&name, state & 0x03 != 0)?));
                    }
                }
                SST => {
                    let (_used, unique) = (data.u32()?, data.u32()?);
                    while !data.is_empty() && globals.strings.len() < unique as usize {
                        globals.strings.push(data.string()?);
                    }
                }
                EOF => return Ok(globals),
                _ => {}
            }
        }
    }

    fn read_sheet(&self, records: &mut Records<'_>, mut sheet: Sheet, budget: &mut Budget) -> Result<Sheet, Message> {
        let (mut merged, mut depth, mut last_cell) = (Vec::new(), 0_u32, (0, 0));
        loop {
            let (kind, mut data) = records.next()?;
            match kind {
                BOF => depth += 1,
                EOF if depth <= 1 => return sheet.finish(budget, &merged),
                EOF => depth -= 1,
                // A chart within the sheet has cell records of its own.
                _ if depth > 1 => {}
                MERGE_CELLS => {
                    for _ in 0..data.u16()? {
                        let mut span = || Ok::<_, Message>((u32::from(data.u16()?), u32::from(data.u16()?)));
                        merged.push(Area { rows: span()?, columns: span()? });
                    }
                }
                MUL_RK => {
                    let (row, mut column) = (data.u16()?.into(), data.u16()?.into());
                    // The last two bytes are the last column.
                    while data.bytes.len() > 2 {
                        sheet.add(budget, row, column, &self.content(RK, &mut data)?)?;
                        column += 1;
                    }
                }
                // The result of the formula before it.
                STRING => sheet.add(budget, last_cell.0, last_cell.1, &Content::of(Kind::Text, data.string()?))?,
                LABEL_SST | LABEL | RICH_LABEL | NUMBER | RK | BOOL_ERR | FORMULA => {
                    last_cell = (data.u16()?.into(), data.u16()?.into());
                    sheet.add(budget, last_cell.0, last_cell.1, &self.content(kind, &mut data)?)?;
                }
                _ => {}
            }
        }
    }

    /// `data` begins with the style of the cell.
    fn content(&self, kind: u16, data: &mut Data<'_>) -> Result<Content<'_>, Message> {
        let format = self.styles.get(usize::from(data.u16()?)).copied().unwrap_or_default();
        let number = |value| match self.formats.get(&format) {
            Some(format) => format.content(value, self.is_1904),
            None => NumberFormat::built_in(format.into()).content(value, self.is_1904),
        };
        Ok(match kind {
            LABEL_SST => Content::of(Kind::Text, self.strings.get(data.u32()? as usize).ok_or_else(cut_off)?),
            NUMBER => number(f64::from_le_bytes(data.array()?)),
            RK => number(rk_number(data.u32()?)),
            BOOL_ERR => bool_or_error(data.u8()?, data.u8()? != 0),
            // 2.5.133
            FORMULA => match data.array()? {
                [kind @ (1 | 2), _, value, _, _, _, 0xFF, 0xFF] => bool_or_error(value, kind == 2),
                [.., 0xFF, 0xFF] => Content::of(Kind::Text, ""),
                bytes => number(f64::from_le_bytes(bytes)),
            },
            _ => Content::of(Kind::Text, data.string()?),
        })
    }
}

/// 2.5.217
fn rk_number(bits: u32) -> f64 {
    let is_integer = bits & 0x02 != 0;
    let number =
        if is_integer { f64::from(bits.cast_signed() >> 2) } else { f64::from_bits(u64::from(bits & !0x03) << 32) };
    if bits & 0x01 == 0 { number } else { number / 100.0 }
}

/// 2.5.10
fn bool_or_error(value: u8, is_error: bool) -> Content<'static> {
    let error = match value {
        _ if !is_error => return Content::of(Kind::Text, (value != 0).to_string()),
        0x00 => "#NULL!",
        0x07 => "#DIV/0!",
        0x0F => "#VALUE!",
        0x17 => "#REF!",
        0x1D => "#NAME?",
        0x24 => "#NUM!",
        _ => "#N/A",
    };
    Content::of(Kind::Error, error)
}
