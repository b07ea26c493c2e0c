//! What letters call the keywords of a run, and words that several of them have.

use crate::language::Words;

pub const ACCOUNT: [&str; 3] = ["Account", "用户编号", "Kundennummer"];
pub const HOME: [&str; 3] = ["Home", "地址", "Wohnung"];
pub const PERIOD: [&str; 3] = ["Period", "计费周期", "Zeitraum"];

pub const STATUSES: &Words = &[
    ("measured", ["measured", "实测", "gemessen"]),
    ("manual", ["entered by hand", "人工录入", "von Hand erfasst"]),
    ("checked", ["checked", "已核定", "geprüft"]),
    ("estimated", ["estimated", "估算", "geschätzt"]),
    ("held", ["held for review", "待复核", "in Prüfung"]),
];
pub const COUNTERS: &Words = &[
    ("energy", ["Heat", "热量", "Wärme"]),
    ("cooling_energy", ["Cooling", "冷量", "Kälte"]),
    ("volume", ["Hot water", "热水", "Warmwasser"]),
    ("allocator_units", ["Allocator", "热分配计", "Heizkostenverteiler"]),
    ("open_time", ["Open time", "开启时间", "Öffnungszeit"]),
];
pub const ITEMS: &Words = &[
    ("fixed", ["Fixed charge", "固定费用", "Grundpreis"]),
    ("area", ["Charge by floor area", "基本热费（按面积）", "Flächenpreis"]),
    ("heat", ["Heat", "计量热费", "Wärme"]),
    ("cooling", ["Cooling", "计量冷费", "Kälte"]),
    ("water", ["Water", "水量费", "Heizwasser"]),
    ("hot-water", ["Hot water", "热水费", "Warmwasser"]),
    ("per-home", ["Shared per home", "按户分摊", "Je Nutzeinheit verteilt"]),
    ("per-device", ["Shared per device", "按设备分摊", "Je Gerät verteilt"]),
    ("capacity", ["Capacity", "容量费", "Leistungspreis"]),
    ("temperature", ["Bonus or surcharge", "回水温度奖惩", "Bonus oder Zuschlag"]),
    ("cap", ["Reduction to the cap", "封顶减免", "Kürzung auf den Höchstbetrag"]),
    ("heating-use", ["Heating by use", "供暖费（按用量）", "Verbrauchskosten Heizung"]),
    ("heating-area", ["Heating by floor area", "供暖费（按面积）", "Grundkosten Heizung"]),
    ("hot-water-use", ["Hot water by use", "热水费（按用量）", "Verbrauchskosten Warmwasser"]),
    ("hot-water-area", ["Hot water by floor area", "热水费（按面积）", "Grundkosten Warmwasser"]),
    (
        "heat-difference",
        [
            "Heat, difference to an earlier statement",
            "以往账单的热量差额",
            "Wärme, Differenz zu einer früheren Abrechnung",
        ],
    ),
    (
        "cooling-difference",
        [
            "Cooling, difference to an earlier statement",
            "以往账单的冷量差额",
            "Kälte, Differenz zu einer früheren Abrechnung",
        ],
    ),
    (
        "bonus-difference",
        [
            "Bonus or surcharge, difference to an earlier statement",
            "以往账单的奖惩差额",
            "Bonus oder Zuschlag, Differenz zu einer früheren Abrechnung",
        ],
    ),
    (
        "hot-water-difference",
        [
            "Hot water, difference to an earlier statement",
            "以往账单的热水差额",
            "Warmwasser, Differenz zu einer früheren Abrechnung",
        ],
    ),
    (
        "water-difference",
        [
            "Water, difference to an earlier statement",
            "以往账单的水量差额",
            "Heizwasser, Differenz zu einer früheren Abrechnung",
        ],
    ),
];
pub const HEATING_WATER: [&str; 3] = ["Heating water", "供暖水量", "Heizwasser"];
pub const GROUPS: &Words = &[
    ("meters", ["homes with heat meters", "装热表的住户", "Nutzer mit Wärmezählern"]),
    ("allocators", ["homes with allocators", "装热分配计的住户", "Nutzer mit Heizkostenverteilern"]),
    ("open-time", ["homes with valves", "装通断阀的住户", "Nutzer mit Ventilen"]),
];
pub const PARTS: &Words =
    &[("heating", ["Heating", "供暖", "Heizung"]), ("hot-water", ["Hot water", "热水", "Warmwasser"])];
/// One of each, and several.
pub const ONE_PERIOD: &Words = &[
    ("day", ["day", "天", "Tag"]),
    ("month", ["month", "个月", "Monat"]),
    ("year", ["year", "年", "Jahr"]),
    ("term", ["term", "个供暖季", "Heizperiode"]),
];
pub const PERIODS: &Words = &[
    ("day", ["days", "天", "Tage"]),
    ("month", ["months", "个月", "Monate"]),
    ("year", ["years", "年", "Jahre"]),
    ("term", ["terms", "个供暖季", "Heizperioden"]),
];

const EXCHANGED: [&str; 3] = ["the meter was exchanged", "已换表", "der Zähler wurde getauscht"];
const JUMPED: [&str; 3] =
    ["a jump of the display is not billed", "读数跳变部分未计费", "ein Sprung der Anzeige wird nicht berechnet"];
/// The remarks that tell a household why an amount is estimated, or is not the difference of two values. The others are for the
/// clerk.
#[rustfmt::skip]
pub const REMARKS: &Words = &[
    ("by-neighbours", ["estimated from the use of neighbours", "按邻户用量估算", "nach dem Verbrauch der Nachbarn geschätzt"]),
    ("by-degree-days", ["estimated from outdoor temperatures", "按室外温度估算", "nach Außentemperaturen geschätzt"]),
    ("linear", ["estimated in proportion to time", "按时间比例估算", "zeitanteilig geschätzt"]),
    ("exchanged", EXCHANGED),
    ("exchange-recorded", EXCHANGED),
    ("rolled-over", ["the display rolled over", "读数满量程翻转", "die Anzeige ist übergelaufen"]),
    ("register-reset", ["the display began again from zero", "读数曾清零", "die Anzeige begann wieder bei null"]),
    ("unit-changed", ["the unit of the display changed", "计量单位曾改变", "die Einheit der Anzeige hat gewechselt"]),
    ("register-jumped", JUMPED),
    ("rise-left-out", JUMPED),
    ("register-frozen", ["the meter stood still with an error", "热表故障期间停走", "der Zähler stand mit einem Fehler still"]),
    ("due-date", ["began again from zero at its due date", "结算日后从零重新计数", "begann am Stichtag wieder bei null"]),
    ("device-failed", ["the device failed", "设备故障", "das Gerät ist ausgefallen"]),
    ("by-building-mean", [
        "a failed device is estimated from the building's mean per m²",
        "故障设备按全楼每平方米平均用量估算",
        "ein ausgefallenes Gerät ist nach dem Hausdurchschnitt je m² geschätzt",
    ]),
    ("change-unread", [
        "not read when the user changed: divided as the area is",
        "用户变更时未抄表，按面积部分的比例划分",
        "ohne Zwischenablesung: aufgeteilt wie die Grundkosten",
    ]),
    ("estimate-replaced", ["readings have replaced an estimate", "估算值已由读数取代", "Ablesungen haben eine Schätzung ersetzt"]),
    ("reading-changed", ["a reading was corrected", "读数有更正", "eine Ablesung wurde berichtigt"]),
    ("billed-in-other-run", ["a later statement has this already", "此项已计入之后的账单", "schon in einer späteren Abrechnung enthalten"]),
    ("peak-from-few-days", ["only some days were measured", "只有部分日期为实测", "nur ein Teil der Tage wurde gemessen"]),
    ("settled", ["the amount was set after a review", "用量经复核确定", "der Verbrauch wurde nach Prüfung festgesetzt"]),
];
