//! Values on their way into statements and out of rows.

use mysql_async::{Row, Value};
use sql::connection::cell;

pub fn message_cell<T: prost::Message + Default>(row: &Row, name: &str) -> Option<T> {
    T::decode(cell::<Vec<u8>>(row, name)?.as_slice()).ok()
}

/// Of a DECIMAL that may be NULL.
pub fn decimal_cell(row: &Row, name: &str) -> Option<Option<billing::Decimal>> {
    cell::<Option<String>>(row, name)?.map(|text| text.parse()).transpose().ok()
}

/// Keys as literals for `IN`.
pub fn key_list<K: AsRef<[u8]>>(keys: impl IntoIterator<Item = K>) -> String {
    let literal = |key: K| format!("x'{}'", data_encoding::HEXLOWER.encode(key.as_ref()));
    let keys: Vec<_> = keys.into_iter().map(literal).collect();
    if keys.is_empty() { "NULL".to_owned() } else { keys.join(",") }
}

/// The places for `IN`, and their values.
pub fn places_for(texts: &[impl AsRef<str>]) -> (String, Vec<Value>) {
    ("?, ".repeat(texts.len()) + "NULL", texts.iter().map(|text| text.as_ref().into()).collect())
}

/// Returns the condition that `text` is a part of one of `columns`, in any case and spelling. It has one place, for the value.
pub fn containing(columns: &str, text: &str) -> (String, Value) {
    let text = text.trim().to_lowercase();
    let searched = format!("LOWER(CONCAT_WS('\\n', {columns}))");
    match base::spelling::pattern(&text) {
        Some(pattern) => (format!("{searched} REGEXP ?"), pattern.into()),
        // Every row has the empty text, and looking for it would take as long as any search.
        None if text.is_empty() => ("? = ''".to_owned(), text.into()),
        // Bytes are searched faster than characters, and in UTF-8 with the same result.
        None => (format!("LOCATE(CAST(? AS BINARY), CAST({searched} AS BINARY)) > 0"), text.into()),
    }
}
