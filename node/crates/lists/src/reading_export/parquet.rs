//! The Parquet format: the stored integers, with the unit in the column's name. An absent value is null.

use std::borrow::Cow;
use std::io::Write;
use std::sync::Arc;

use api_messages::admin::ExportRow;
use jiff::tz::TimeZone;
use metering_model::meter::Declaration;
use parquet::basic::Compression;
use parquet::data_type::{ByteArray, ByteArrayType, Int32Type, Int64Type};
use parquet::errors::Result;
use parquet::file::metadata::KeyValue;
use parquet::file::properties::WriterProperties;
use parquet::file::writer::SerializedFileWriter;
use parquet::schema::parser::parse_message_type;

use super::columns::{QUANTITY_GROUPS, points_text, quality_words, quantities};
use crate::local_time::local_ms;

/// Rows of a row group: so many are kept in memory.
pub const GROUP_ROWS: usize = 50_000;

/// The schema, in the order of [`fields`]. Released columns keep their places, so a new quantity comes last.
fn schema() -> String {
    let column = |quantity: &Declaration| format!("OPTIONAL INT64 {};", quantity.field);
    let [in_columns, of_rooms, sums, later] =
        QUANTITY_GROUPS.map(|numbers| String::from_iter(quantities(numbers).map(column)));
    format!(
        "message reading {{
          REQUIRED BYTE_ARRAY meter (UTF8);
          REQUIRED BYTE_ARRAY line (UTF8);
          REQUIRED INT64 slot (TIMESTAMP(MILLIS,true));
          OPTIONAL INT64 slot_local (TIMESTAMP(MILLIS,false));
          REQUIRED BYTE_ARRAY kind (UTF8);
          REQUIRED INT64 read_at (TIMESTAMP(MILLIS,true));
          OPTIONAL INT64 read_at_local (TIMESTAMP(MILLIS,false));
          {in_columns}
          OPTIONAL BYTE_ARRAY meter_time (UTF8);
          OPTIONAL BYTE_ARRAY valve (UTF8);
          OPTIONAL INT32 quality (INTEGER(32,false));
          OPTIONAL BYTE_ARRAY quality_words (UTF8);
          OPTIONAL BYTE_ARRAY missed (UTF8);
          OPTIONAL BYTE_ARRAY region (UTF8);
          OPTIONAL BYTE_ARRAY station (UTF8);
          OPTIONAL BYTE_ARRAY community (UTF8);
          OPTIONAL BYTE_ARRAY building (UTF8);
          OPTIONAL BYTE_ARRAY unit (UTF8);
          OPTIONAL BYTE_ARRAY household (UTF8);
          OPTIONAL BYTE_ARRAY labels (UTF8);
          {of_rooms}
          OPTIONAL BYTE_ARRAY due_date (UTF8);
          OPTIONAL BYTE_ARRAY identity (UTF8);
          REQUIRED INT64 meter_id;
          {sums}
          OPTIONAL BYTE_ARRAY points (UTF8);
          {later}
        }}"
    )
}

pub struct ParquetWriter<W: Write> {
    file: SerializedFileWriter<W>,
    zone: TimeZone,
    columns: Vec<Column>,
    /// In the current row group.
    rows: usize,
}

/// The values of one column, and for each row whether it has one: 1 or 0, as Parquet wants it.
#[derive(Debug)]
enum Column {
    Text(Vec<ByteArray>, Vec<i16>),
    Long(Vec<i64>, Vec<i16>),
    Bits(Vec<i32>, Vec<i16>),
}

/// The value of one row in one column.
enum Field<'r> {
    Text(Cow<'r, str>),
    Long(Option<i64>),
    Bits(Option<u32>),
    Nothing,
}

impl ParquetWriter<Vec<u8>> {
    /// Removes the bytes that were written so far, so that they can be sent.
    pub fn take(&mut self) -> Vec<u8> {
        std::mem::take(self.file.inner_mut())
    }
}

impl<W: Write + Send> ParquetWriter<W> {
    pub fn new(file: W, zone: &TimeZone) -> Result<Self> {
        let schema = Arc::new(parse_message_type(&schema())?);
        let created_by = format!("hearth {}", env!("CARGO_PKG_VERSION"));
        let metadata = vec![KeyValue::new("hearth.zone".to_owned(), zone.iana_name().unwrap_or("UTC").to_owned())];
        let properties = WriterProperties::builder().set_compression(Compression::SNAPPY).set_created_by(created_by);
        let properties = properties.set_key_value_metadata(Some(metadata));
        let file = SerializedFileWriter::new(file, schema, Arc::new(properties.build()))?;
        let columns = fields(&ExportRow::default(), zone)?.iter().map(Field::column).collect();
        Ok(Self { file, zone: zone.clone(), columns, rows: 0 })
    }

    pub fn rows(&mut self, rows: &[ExportRow]) -> Result<()> {
        for row in rows {
            for (column, field) in self.columns.iter_mut().zip(fields(row, &self.zone)?) {
                column.push(&field);
            }
            self.rows += 1;
            if self.rows >= GROUP_ROWS {
                self.write_group()?;
            }
        }
        Ok(())
    }

    fn write_group(&mut self) -> Result<()> {
        let mut group = self.file.next_row_group()?;
        for column in &mut self.columns {
            let Some(mut writer) = group.next_column()? else { break };
            // For a required column the levels are ignored.
            match column {
                Column::Text(values, levels) => {
                    writer.typed::<ByteArrayType>().write_batch(values, Some(levels), None)?
                }
                Column::Long(values, levels) => writer.typed::<Int64Type>().write_batch(values, Some(levels), None)?,
                Column::Bits(values, levels) => writer.typed::<Int32Type>().write_batch(values, Some(levels), None)?,
            };
            writer.close()?;
            column.clear();
        }
        group.close()?;
        self.rows = 0;
        Ok(())
    }

    pub fn finish(mut self) -> Result<W> {
        if self.rows > 0 {
            self.write_group()?;
        }
        self.file.into_inner()
    }
}

/// In the order of [`schema`].
fn fields<'r>(row: &'r ExportRow, zone: &TimeZone) -> Result<Vec<Field<'r>>> {
    let text = |text: &'r str| Field::Text(Cow::Borrowed(text));
    let optional = |words: &'r str| if words.is_empty() { Field::Nothing } else { text(words) };
    let value = |quantity: &Declaration| Field::Long(row.value(quantity.number));
    let [in_columns, of_rooms, sums, later] = QUANTITY_GROUPS.map(|numbers| quantities(numbers).map(value));
    let mut fields = Vec::with_capacity(64);
    fields.extend([
        text(&row.meter),
        text(&row.line),
        Field::Long(Some(i64::try_from(row.slot)?)),
        Field::Long(local_ms(zone, row.slot)),
        text(&row.kind),
        Field::Long(Some(i64::try_from(row.read_at)?)),
        Field::Long(local_ms(zone, row.read_at)),
    ]);
    fields.extend(in_columns);
    fields.extend([
        optional(&row.meter_time),
        optional(&row.valve),
        Field::Bits(row.quality),
        quality_words(row.quality).map_or(Field::Nothing, |words| Field::Text(words.into())),
        optional(&row.missed),
        optional(&row.region),
        optional(&row.station),
        optional(&row.community),
        optional(&row.building),
        optional(&row.unit),
        optional(&row.household),
        optional(&row.labels),
    ]);
    fields.extend(of_rooms);
    fields.extend([optional(&row.due_date), optional(&row.identity), Field::Long(Some(i64::try_from(row.meter_id)?))]);
    fields.extend(sums);
    fields.push(points_text(&row.points).map_or(Field::Nothing, |points| Field::Text(points.into())));
    fields.extend(later);
    Ok(fields)
}

impl Field<'_> {
    fn column(&self) -> Column {
        match self {
            Self::Text(_) | Self::Nothing => Column::Text(Vec::new(), Vec::new()),
            Self::Long(_) => Column::Long(Vec::new(), Vec::new()),
            Self::Bits(_) => Column::Bits(Vec::new(), Vec::new()),
        }
    }
}

impl Column {
    fn push(&mut self, field: &Field<'_>) {
        match (&mut *self, field) {
            (Self::Text(values, levels), Field::Text(text)) => {
                // Rows of one meter follow each other: they share its name in memory.
                let same = values.last().filter(|last| last.data() == text.as_bytes()).cloned();
                values.push(same.unwrap_or_else(|| ByteArray::from(&**text)));
                levels.push(1);
            }
            (Self::Long(values, levels), Field::Long(Some(value))) => {
                values.push(*value);
                levels.push(1);
            }
            (Self::Bits(values, levels), Field::Bits(Some(bits))) => {
                values.push(bits.cast_signed());
                levels.push(1);
            }
            (Self::Text(_, levels) | Self::Long(_, levels) | Self::Bits(_, levels), _) => levels.push(0),
        }
    }

    fn clear(&mut self) {
        match self {
            Self::Text(values, levels) => (values.clear(), levels.clear()),
            Self::Long(values, levels) => (values.clear(), levels.clear()),
            Self::Bits(values, levels) => (values.clear(), levels.clear()),
        };
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_file_that_is_taken_in_parts_is_the_same_as_a_whole_one() {
        let rows = Vec::from_iter((0..=GROUP_ROWS as u64).map(|slot| ExportRow { slot, ..ExportRow::default() }));
        let [whole, mut parted] = [(); 2].map(|()| {
            let mut parquet = ParquetWriter::new(Vec::new(), &TimeZone::UTC).expect("begun");
            parquet.rows(&rows).expect("written");
            parquet
        });
        let (first, rest) = (parted.take(), parted.finish().expect("ended"));
        assert!(first.len() > rest.len());
        assert!([first, rest].concat() == whole.finish().expect("ended"));
    }
}
