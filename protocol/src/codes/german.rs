//! The values of parameters as German texts have them. What has another form stays as it is.

/// `2026-12-21` is `21.12.2026`.
pub fn day(value: &str) -> String {
    match value.split('-').collect::<Vec<_>>()[..] {
        [year, month, day] if value.len() == "2026-12-21".len() => format!("{day}.{month}.{year}"),
        _ => value.to_owned(),
    }
}

/// `1234.5` is `1234,5`.
pub fn decimal(value: &str) -> String {
    value.replace('.', ",")
}
