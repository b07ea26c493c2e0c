//! What a printed statement calls the keywords of a run, in English and Chinese.

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Language {
    English,
    Chinese,
}

/// A keyword, its English and its Chinese.
type Words = [(&'static str, &'static str, &'static str)];

pub const STATUSES: &Words = &[
    ("measured", "measured", "实测"),
    ("manual", "entered by hand", "人工录入"),
    ("estimated", "estimated", "估算"),
    ("held", "held for review", "待复核"),
];
pub const COUNTERS: &Words = &[
    ("energy", "Heat", "热量"),
    ("cooling_energy", "Cooling", "冷量"),
    ("volume", "Hot water", "热水"),
    ("allocator_units", "Allocator", "热分配计"),
    ("open_time", "Open time", "开启时间"),
];
pub const ITEMS: &Words = &[
    ("fixed", "Fixed charge", "固定费用"),
    ("area", "Charge by floor area", "基本热费（按面积）"),
    ("heat", "Heat", "计量热费"),
    ("cooling", "Cooling", "计量冷费"),
    ("cap", "Reduction to the cap", "封顶减免"),
    ("heating-use", "Heating by use", "供暖费（按用量）"),
    ("heating-area", "Heating by floor area", "供暖费（按面积）"),
    ("hot-water-use", "Hot water by use", "热水费（按用量）"),
    ("hot-water-area", "Hot water by floor area", "热水费（按面积）"),
];
pub const PARTS: &Words = &[("heating", "Heating", "供暖"), ("hot-water", "Hot water", "热水")];
pub const PERIODS: &Words = &[("month", "month", "个月"), ("year", "year", "年"), ("term", "term", "个供暖季")];
/// The remarks that tell a household why an amount is estimated, or is not the difference of two values. The others are for the
/// clerk.
pub const REMARKS: &Words = &[
    ("by-neighbours", "estimated from the use of neighbours", "按邻户用量估算"),
    ("by-degree-days", "estimated from outdoor temperatures", "按室外温度估算"),
    ("linear", "estimated in proportion to time", "按时间比例估算"),
    ("exchanged", "the meter was exchanged", "已换表"),
    ("exchange-recorded", "the meter was exchanged", "已换表"),
    ("rolled-over", "the display rolled over", "读数满量程翻转"),
    ("register-reset", "the display began again from zero", "读数曾清零"),
    ("unit-changed", "the unit of the display changed", "计量单位曾改变"),
    ("register-jumped", "a jump of the display is not billed", "读数跳变部分未计费"),
    ("rise-left-out", "a jump of the display is not billed", "读数跳变部分未计费"),
    ("register-frozen", "the meter stood still with an error", "热表故障期间停走"),
    ("due-date", "began again from zero at its due date", "结算日后从零重新计数"),
    ("device-failed", "the device failed", "设备故障"),
    (
        "by-building-mean",
        "a failed device is estimated from the building's mean per m²",
        "故障设备按全楼每平方米平均用量估算",
    ),
    (
        "change-unread",
        "not read when the user changed: divided as the area is",
        "用户变更时未抄表，按面积部分的比例划分",
    ),
    ("settled", "the amount was set after a review", "用量经复核确定"),
];

impl Language {
    pub const ALL: [(&str, Self); 2] = [("en", Self::English), ("zh", Self::Chinese)];

    pub(crate) const fn pick<'a>(self, english: &'a str, chinese: &'a str) -> &'a str {
        match self {
            Self::English => english,
            Self::Chinese => chinese,
        }
    }

    pub(super) fn find(self, words: &Words, keyword: &str) -> Option<&'static str> {
        words.iter().find(|(known, ..)| *known == keyword).map(|(_, english, chinese)| self.pick(english, chinese))
    }

    /// An unknown keyword stays as it is.
    pub(super) fn word<'a>(self, words: &Words, keyword: &'a str) -> &'a str {
        self.find(words, keyword).unwrap_or(keyword)
    }
}
