//! Readings as a Parquet file. They are in the order of their key, so most numbers differ little from the one before, and a telegram
//! little from the last of its meter.

use std::ops::RangeInclusive;
use std::sync::Arc;

use bytes::Bytes;
use parquet::basic::{Compression, Encoding, ZstdLevel};
use parquet::data_type::{ByteArray, ByteArrayType, DataType, Int64Type};
use parquet::errors::{ParquetError, Result};
use parquet::file::metadata::RowGroupMetaData;
use parquet::file::properties::{EnabledStatistics, WriterProperties};
use parquet::file::reader::{FileReader as _, RowGroupReader, SerializedFileReader};
use parquet::file::statistics::Statistics;
use parquet::file::writer::{SerializedColumnWriter, SerializedFileWriter};
use parquet::schema::parser::parse_message_type;

use crate::reading::{COLUMNS, Column, Field, Kind, Reading};

const ZSTD_LEVEL: i32 = 9;
/// Numbers that rise steadily. The others take few values, and get a dictionary.
const RISING: [&str; 9] = [
    "meter_id",
    "slot",
    "read_at",
    "energy_joule",
    "cooling_energy_joule",
    "volume_millilitre",
    "operating_seconds",
    "on_seconds",
    "meter_time",
];

/// Writes a file in memory, one row group at a time.
pub struct FileWriter(SerializedFileWriter<Vec<u8>>);

impl FileWriter {
    pub fn new() -> Result<Self> {
        let fields: String = COLUMNS.iter().map(definition).collect();
        let schema = parse_message_type(&format!("message reading {{ {fields} }}"))?;
        let mut properties = WriterProperties::builder()
            .set_compression(Compression::ZSTD(ZstdLevel::try_new(ZSTD_LEVEL)?))
            .set_statistics_enabled(EnabledStatistics::Chunk)
            .set_column_dictionary_enabled("raw".into(), false);
        for name in RISING {
            properties = properties
                .set_column_dictionary_enabled(name.into(), false)
                .set_column_encoding(name.into(), Encoding::DELTA_BINARY_PACKED);
        }
        SerializedFileWriter::new(Vec::new(), Arc::new(schema), Arc::new(properties.build())).map(Self)
    }

    /// Adds a row group: the least that a reader decodes.
    pub fn add(&mut self, readings: &[Reading]) -> Result<()> {
        let mut group = self.0.next_row_group()?;
        for (index, column) in COLUMNS.iter().enumerate() {
            let mut writer = group.next_column()?.ok_or_else(|| lacks(column))?;
            let fields = readings.iter().filter_map(|reading| reading.0.get(index));
            if is_bytes(column) {
                let bytes = |field: &Field| if let Field::Bytes(it) = field { Some(it.clone().into()) } else { None };
                write_column::<ByteArrayType>(&mut writer, fields.map(bytes))?;
            } else {
                let number = |field: &Field| if let Field::Number(it) = field { Some(*it) } else { None };
                write_column::<Int64Type>(&mut writer, fields.map(number))?;
            }
            writer.close()?;
        }
        group.close().map(drop)
    }

    pub fn finish(self) -> Result<Bytes> {
        self.0.into_inner().map(Bytes::from)
    }
}

fn definition(Column { name, kind }: &Column) -> String {
    let (physical, logical) = match kind {
        Kind::Number => ("INT64", ""),
        Kind::Moment => ("INT64", "(TIMESTAMP(MILLIS,true))"),
        Kind::CivilTime => ("INT64", "(TIMESTAMP(MILLIS,false))"),
        Kind::Text => ("BYTE_ARRAY", "(STRING)"),
        Kind::Bytes => ("BYTE_ARRAY", ""),
    };
    format!("OPTIONAL {physical} {name} {logical};")
}

const fn is_bytes(column: &Column) -> bool {
    matches!(column.kind, Kind::Text | Kind::Bytes)
}

fn lacks(column: &Column) -> ParquetError {
    ParquetError::General(format!("the file has no column {} of the right type", column.name))
}

fn write_column<T: DataType>(
    writer: &mut SerializedColumnWriter<'_>,
    fields: impl Iterator<Item = Option<T::T>>,
) -> Result<()> {
    let (mut values, mut levels) = (Vec::new(), Vec::new());
    for field in fields {
        levels.push(i16::from(field.is_some()));
        values.extend(field);
    }
    writer.typed::<T>().write_batch(&values, Some(&levels), None).map(drop)
}

/// Passes each row group whose range of meters is `wanted` to `take`, until that returns false.
pub fn read_file(
    file: Bytes,
    wanted: impl Fn(RangeInclusive<u64>) -> bool,
    mut take: impl FnMut(Vec<Reading>) -> bool,
) -> Result<()> {
    let reader = SerializedFileReader::new(file)?;
    for (number, group) in reader.metadata().row_groups().iter().enumerate() {
        if meters_of(group).is_none_or(&wanted) && !take(read_group(&*reader.get_row_group(number)?)?) {
            break;
        }
    }
    Ok(())
}

fn meters_of(group: &RowGroupMetaData) -> Option<RangeInclusive<u64>> {
    let Statistics::Int64(meters) = group.columns().first()?.statistics()? else { return None };
    Some(meters.min_opt()?.cast_unsigned()..=meters.max_opt()?.cast_unsigned())
}

fn read_group(group: &dyn RowGroupReader) -> Result<Vec<Reading>> {
    let mut readings = vec![Reading::default(); usize::try_from(group.metadata().num_rows())?];
    // A file of an earlier release may lack the last columns.
    for (index, column) in COLUMNS.iter().enumerate().take(group.num_columns()) {
        let fields = if is_bytes(column) {
            read_column::<ByteArrayType>(group, (index, column), |bytes: ByteArray| Field::Bytes(bytes.data().to_vec()))
        } else {
            read_column::<Int64Type>(group, (index, column), Field::Number)
        };
        let places = readings.iter_mut().filter_map(|reading| reading.0.get_mut(index));
        places.zip(fields?).for_each(|(place, field)| *place = field);
    }
    Ok(readings)
}

fn read_column<T: DataType>(
    group: &dyn RowGroupReader,
    (index, column): (usize, &Column),
    field: impl Fn(T::T) -> Field,
) -> Result<Vec<Field>> {
    let mut reader = T::get_column_reader(group.get_column_reader(index)?).ok_or_else(|| lacks(column))?;
    let (mut levels, mut values) = (Vec::new(), Vec::new());
    reader.read_records(usize::try_from(group.metadata().num_rows())?, Some(&mut levels), None, &mut values)?;
    let mut values = values.into_iter().map(field);
    Ok(levels
        .into_iter()
        .map(|level| if level == 0 { Field::Null } else { values.next().unwrap_or_default() })
        .collect())
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn any_reading() -> impl Strategy<Value = Reading> {
        let field = |column: &Column| match column.kind {
            Kind::Text => "\\PC{0,9}".prop_map(|text| Field::Bytes(text.into_bytes())).boxed(),
            Kind::Bytes => any::<Vec<u8>>().prop_map(Field::Bytes).boxed(),
            _ => prop_oneof![any::<i64>(), Just(i64::MIN), Just(i64::MAX)].prop_map(Field::Number).boxed(),
        };
        COLUMNS.map(|column| prop_oneof![Just(Field::Null), field(&column)]).prop_map(Reading)
    }

    fn file_of(groups: &[Vec<Reading>]) -> Bytes {
        let mut writer = FileWriter::new().expect("a schema");
        groups.iter().for_each(|group| writer.add(group).expect("written"));
        writer.finish().expect("closed")
    }

    fn groups_of(file: Bytes, wanted: impl Fn(RangeInclusive<u64>) -> bool) -> Vec<Vec<Reading>> {
        let mut groups = Vec::new();
        let take = |group| {
            groups.push(group);
            true
        };
        read_file(file, wanted, take).expect("read");
        groups
    }

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(16))]

        #[test]
        fn any_readings_come_back_as_they_were(groups in prop::collection::vec(prop::collection::vec(any_reading(), 1..9), 1..3)) {
            prop_assert_eq!(groups_of(file_of(&groups), |_| true), groups);
        }
    }

    #[test]
    fn row_groups_of_other_meters_are_not_decoded() {
        let reading =
            |meter| Reading(std::array::from_fn(|index| if index == 0 { Field::Number(meter) } else { Field::Null }));
        let groups = [[1, 4], [4, 6], [7, 9]].map(|meters| meters.map(reading).to_vec());
        assert_eq!(groups_of(file_of(&groups), |meters| meters.contains(&4)), groups.split_at(2).0);
    }
}
