//! The sentences of the catalogue of codes in Chinese and German.

use api_messages::admin::BillRemark;
use jiff::civil::Date;
use message_codes::{Definition, Parameters, finding, reason, remark, render_filtered, words};

use super::Language;

impl Language {
    /// `None` in English, and for a code that `subject` lacks.
    pub(crate) fn sentence(self, subject: &[Definition], code: &str, parameters: &Parameters) -> Option<String> {
        let translation = || subject.iter().find(|known| known.code == code)?.translation(parameters);
        let template = match self {
            Self::English => return None,
            Self::Chinese => translation()?.zh,
            Self::German => translation()?.de,
        };
        Some(render_filtered(template, |name, filter| {
            let value = parameters.get(name).map_or("", String::as_str);
            let shown = match (code, name) {
                (remark::FindingOpen::CODE, "kind") => self.finding_name(value),
                _ => filter.and_then(|filter| self.filtered(filter, value)),
            };
            shown.unwrap_or_else(|| value.to_owned())
        }))
    }

    /// `None`: the value stays as it is.
    fn filtered(self, filter: &str, value: &str) -> Option<String> {
        let day = || Date::strptime("%F", value).ok();
        let written = |day| self.day(day);
        match filter {
            "day" => day().map(written),
            "end" => day()?.yesterday().ok().map(written),
            "decimal" => Some(value.replace('.', self.pick([".", ".", ","]))),
            "flags" => Some(self.flags(value, ", ")),
            _ => None,
        }
    }

    fn finding_name(self, kind: &str) -> Option<String> {
        let name = finding::ALL.iter().find(|known| known.code == kind)?.name?;
        Some(self.pick(["“#”", "“#”", "„#“"]).replace('#', self.pick(name)))
    }

    pub(crate) fn remarks(self, remarks: &[BillRemark]) -> String {
        let text =
            |it: &BillRemark| self.sentence(remark::ALL, &it.code, &it.parameters).unwrap_or_else(|| it.text.clone());
        Vec::from_iter(remarks.iter().map(text)).join(self.pick(["; ", "；", "; "]))
    }

    /// Why a slot was missed or a command failed. What follows the code stays: `wrong-meter: 1112 answered`.
    pub(crate) fn reason(self, text: &str) -> String {
        let (code, detail) = text.split_at(text.find(':').unwrap_or(text.len()));
        let said = self.find(words::MISSED, code).map(str::to_owned);
        let said = said.or_else(|| self.sentence(reason::ALL, code, &Parameters::new()));
        said.map_or_else(|| text.to_owned(), |said| said + detail)
    }
}
