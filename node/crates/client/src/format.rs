//! Numbers, times and values as people read them: readings are cut to the digits shown, never rounded up. JSON has exact values.

use api_messages::admin::Value;
use metering_model::meter::Declaration;

/// `1234567` as `1,234,567`.
pub fn count(number: u64) -> String {
    lists::language::Language::English.count(number)
}

/// Empty for 0, which stands for no time.
pub fn utc_time(unix_ms: u64) -> String {
    let stamp = i64::try_from(unix_ms).ok().and_then(|ms| jiff::Timestamp::from_millisecond(ms).ok());
    match stamp {
        Some(stamp) if unix_ms > 0 => stamp.strftime("%Y-%m-%d %H:%M:%S").to_string(),
        _ => String::new(),
    }
}

/// In the two largest units, such as 1 h 05 min.
pub fn duration(ms: u64) -> String {
    let seconds = ms / 1000;
    match seconds {
        0..10 => format!("{seconds}.{} s", ms % 1000 / 100),
        10..60 => format!("{seconds} s"),
        60..3600 => format!("{} min {:02} s", seconds / 60, seconds % 60),
        3600..86_400 => format!("{} h {:02} min", seconds / 3600, seconds / 60 % 60),
        _ => format!("{} d {:02} h", seconds / 86_400, seconds / 3600 % 24),
    }
}

/// `a=b c=d`, sorted.
pub fn labels_text(labels: &std::collections::HashMap<String, String>) -> String {
    let mut words: Vec<_> = labels.iter().map(|(key, value)| format!("{key}={value}")).collect();
    words.sort();
    words.join(" ")
}

/// `energy=2.000 kWh`: in the unit that people use, not the one that is stored.
pub fn value_text(value: &Value) -> String {
    let measure = Declaration::all().map(|quantity| quantity.measure).find(|measure| measure.fixed == value.unit);
    let (size, digits, unit) = match (value.unit.as_str(), measure) {
        ("s", _) => (3_600, 0, "h"),
        ("mHCA", Some(measure)) => (measure.shown.size, measure.decimals, "units"),
        (_, Some(measure)) => (measure.shown.size, measure.decimals, measure.shown.symbol),
        (unit, None) => (1, 0, unit),
    };
    let shown = decimal(value.value.into(), size.into(), digits);
    format!("{}={shown}{}{unit}", value.quantity, if unit.is_empty() { "" } else { " " })
}

/// `number / denominator` with `digits` digits after the point, cut towards zero.
fn decimal(number: i128, denominator: i128, digits: u32) -> String {
    let scale = 10_i128.pow(digits);
    let scaled = number.abs() * scale / denominator;
    let sign = if number < 0 && scaled > 0 { "-" } else { "" };
    let (whole, rest) = (scaled / scale, scaled % scale);
    match digits {
        0 => format!("{sign}{whole}"),
        _ => format!("{sign}{whole}.{rest:0width$}", width = digits as usize),
    }
}

/// A mean or a ratio, which is rounded to the nearest. Empty for `None`.
pub fn rounded(number: Option<f64>, digits: usize) -> String {
    number.map(|number| format!("{number:.digits$}")).unwrap_or_default()
}

/// A figure of the analysis, with the digits that a home's day needs in its unit.
pub fn amount(number: f64, unit: &str) -> String {
    rounded(Some(number), if matches!(unit, "MWh" | "GJ" | "m3") { 3 } else { 1 })
}

pub fn hex(bytes: &[u8]) -> String {
    data_encoding::HEXLOWER.encode(bytes)
}

/// `alive` of `NODE_HEALTH_ALIVE` and its prefix.
pub fn enum_word(proto_name: &str, prefix: &str) -> String {
    proto_name.strip_prefix(prefix).unwrap_or(proto_name).to_ascii_lowercase()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(unit: &str, number: i64) -> String {
        value_text(&Value { quantity: "q".to_owned(), value: number, unit: unit.to_owned() })
    }

    #[test]
    fn thousands_are_separated_by_commas() {
        assert_eq!([count(0), count(999), count(1000), count(1_234_567)], ["0", "999", "1,000", "1,234,567"]);
    }

    #[test]
    fn values_are_shown_in_common_units_and_never_rounded_up() {
        assert_eq!(shown("J", 3_600_000), "q=1.000 kWh");
        assert_eq!(shown("J", 3_599_999), "q=0.999 kWh");
        assert_eq!(shown("mL", 1_234_567), "q=1.234 m³");
        assert_eq!(shown("m°C", -1_250), "q=-1.25 °C");
        assert_eq!(shown("m°C", -1), "q=0.00 °C");
        assert_eq!(shown("s", 7_200), "q=2 h");
        assert_eq!(shown("", 5), "q=5");
        assert_eq!(shown("J", i64::MIN), "q=-2562047788015.215 kWh");
    }

    #[test]
    fn times_are_in_utc_and_zero_is_no_time() {
        assert_eq!(utc_time(1_767_225_600_000), "2026-01-01 00:00:00");
        assert_eq!(utc_time(0), "");
    }

    #[test]
    fn durations_are_shown_in_two_units() {
        assert_eq!([duration(400), duration(59_999), duration(61_000)], ["0.4 s", "59 s", "1 min 01 s"]);
        assert_eq!([duration(3_660_000), duration(90_000_000)], ["1 h 01 min", "1 d 01 h"]);
    }
}
