//! The languages of letters, and how each writes numbers and days.

use std::collections::HashMap;

use billing::Decimal;
use jiff::civil::Date;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
pub enum Language {
    #[default]
    English,
    Chinese,
    German,
}

const GERMAN_MONTHS: [&str; 12] = [
    "Januar",
    "Februar",
    "März",
    "April",
    "Mai",
    "Juni",
    "Juli",
    "August",
    "September",
    "Oktober",
    "November",
    "Dezember",
];

/// A keyword with its English, Chinese and German.
pub(crate) type Words = [(&'static str, [&'static str; 3])];

impl Language {
    pub const ALL: [(&str, Self); 3] = [("en", Self::English), ("zh", Self::Chinese), ("de", Self::German)];

    /// The first of `codes` that is one.
    pub fn first_of<'a>(codes: impl IntoIterator<Item = &'a str>) -> Self {
        let named = |code| Self::ALL.into_iter().find(|(known, _)| *known == code);
        codes.into_iter().find_map(named).map(|(_, language)| language).unwrap_or_default()
    }

    /// As in BCP 47.
    pub(crate) const fn tag(self) -> &'static str {
        self.pick(["en", "zh-CN", "de"])
    }

    pub(crate) const fn pick(self, [english, chinese, german]: [&str; 3]) -> &str {
        match self {
            Self::English => english,
            Self::Chinese => chinese,
            Self::German => german,
        }
    }

    /// With `value` in place of `#`.
    pub(crate) fn fill(self, texts: [&str; 3], value: &dyn std::fmt::Display) -> String {
        self.pick(texts).replacen('#', &value.to_string(), 1)
    }

    pub(crate) fn find(self, words: &Words, keyword: &str) -> Option<&'static str> {
        words.iter().find(|(known, _)| *known == keyword).map(|(_, texts)| self.pick(*texts))
    }

    /// An unknown keyword stays as it is.
    pub(crate) fn word<'a>(self, words: &Words, keyword: &'a str) -> &'a str {
        self.find(words, keyword).unwrap_or(keyword)
    }

    /// `-1234.5` is `-1,234.5` or `-1.234,5`. What is no number stays as it is.
    pub(crate) fn number(self, number: &str) -> String {
        let [group, point] = if self == Self::German { [".", ","] } else { [",", "."] };
        let (whole, fraction) = number.split_once('.').map_or((number, None), |(whole, rest)| (whole, Some(rest)));
        let digits = whole.bytes().rev().take_while(u8::is_ascii_digit).count();
        let mut shown = whole.to_owned();
        (3..digits).step_by(3).for_each(|behind| shown.insert_str(whole.len() - behind, group));
        shown.extend(fraction.into_iter().flat_map(|fraction| [point, fraction]));
        shown
    }

    pub(crate) fn unit(self, unit: &str) -> &str {
        match unit {
            "units" => self.pick([unit, "单位", "Einh."]),
            "homes" => self.pick(["homes", "户", "Nutzeinh."]),
            "devices" => self.pick(["devices", "台", "Ger."]),
            "m2h" => "m²·h",
            "m2" => "m²",
            "m3" => "m³",
            "m3/h" => "m³/h",
            "CNY" if self == Self::Chinese => "元",
            _ => unit,
        }
    }

    /// Empty without a number.
    pub(crate) fn quantity(self, number: &str, unit: &str) -> String {
        let unit = match self.unit(unit) {
            "homes" if number == "1" => "home",
            "devices" if number == "1" => "device",
            other => other,
        };
        if number.is_empty() { String::new() } else { format!("{} {unit}", self.number(number)) }
    }

    /// An amount or a price that was entered as `6.5` is written `6.50`.
    pub(crate) fn money(self, amount: &str, currency: &str) -> String {
        let has_one_decimal = amount.split_once('.').is_some_and(|(_, decimals)| decimals.len() == 1);
        self.quantity(&format!("{amount}{}", if has_one_decimal { "0" } else { "" }), currency)
    }

    /// Returns a price with two decimals at least and `decimals` at most, and with `≈` if that has changed it.
    pub(crate) fn approximate_price(self, price: &str, decimals: u32, unit: &str) -> String {
        let Ok(exact) = price.parse::<Decimal>() else { return self.money(price, unit) };
        let rounded = exact.round_dp(decimals).normalize();
        format!("{}{}", if rounded == exact { "" } else { "≈ " }, self.money(&rounded.to_string(), unit))
    }

    /// With at most so many decimals, and `≈` if that has changed it.
    pub(crate) fn approximately(self, number: &str, decimals: u32) -> String {
        match number.parse::<Decimal>().ok().filter(|exact| exact.normalize().scale() > decimals) {
            Some(exact) => format!("≈ {}", self.number(&exact.round_dp(decimals).normalize().to_string())),
            None => self.number(number),
        }
    }

    /// Chinese names the building, the unit and the flat. Other languages, and labels that name them already, have the `path`.
    pub(crate) fn home(self, labels: &HashMap<String, String>, path: &str) -> String {
        let place = billing::Place::of(labels);
        if self != Self::Chinese || !place.has_building() {
            return path.to_owned();
        }
        let level = |(name, value): (&str, &str)| match name {
            "region" | "station" => String::new(),
            _ if !value.ends_with(|last: char| last.is_ascii_alphanumeric()) => value.to_owned(),
            "building" => format!("{value}号楼"),
            "unit" => format!("{value}单元"),
            "household" => format!("{value}室"),
            _ => format!("{value} "),
        };
        place.levels().map(level).collect()
    }

    /// In whole kWh.
    pub(crate) fn kwh(self, kwh: Option<Decimal>, is_estimated: bool) -> String {
        let Some(kwh) = kwh else { return self.pick(["not known", "无数据", "nicht bekannt"]).to_owned() };
        let mark = if is_estimated { self.pick(["\nestimated", "\n估算", "\ngeschätzt"]) } else { "" };
        self.quantity(&kwh.round().to_string(), "kWh") + mark
    }

    pub(crate) fn day(self, day: Date) -> String {
        day.strftime(self.pick(["%-d %b %Y", "%Y年%-m月%-d日", "%d.%m.%Y"])).to_string()
    }

    pub(crate) fn month(self, day: Date) -> String {
        let german = GERMAN_MONTHS.get(usize::from(day.month().unsigned_abs()) - 1).copied().unwrap_or_default();
        day.strftime(self.pick(["%B %Y", "%Y年%-m月", &format!("{german} %Y")])).to_string()
    }

    /// A period of the API ends with the day after its last. Letters have the last day, which nobody misreads.
    pub(crate) fn days(self, from: &str, to: &str) -> String {
        let [first, last] =
            [from.parse(), to.parse().and_then(Date::yesterday)].map(|day| day.map(|day| self.day(day)));
        format!("{}{}{}", first.unwrap_or_default(), self.pick([" to ", "至", " bis "]), last.unwrap_or_default())
    }
}
