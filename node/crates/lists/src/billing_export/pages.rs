//! Statements as one HTML file, each on a page of its own. The file has no scripts and loads nothing.
//!
//! All markup is in literals: every other text is escaped where it is written.

use std::cmp::Ordering;
use std::fmt::Write as _;

use billing::Decimal;
use jiff::Timestamp;
use jiff::tz::TimeZone;
use protocol::api::admin::{BillRow, Charge, Run, Statement};
use quick_xml::escape::escape;

use super::numbers::{grouped, quantity};
use super::sharing::steps;
use super::words::{COUNTERS, ITEMS, Language, PARTS, PERIODS, REMARKS, STATUSES};
use super::{is_draft, last_day};

const STYLE: &str = include_str!("statement.css");
pub const END: &str = "</body>\n</html>\n";

/// What is printed of one statement.
#[derive(Debug, Clone, Default)]
pub struct Printed {
    pub statement: Statement,
    /// Those that it rests on.
    pub rows: Vec<BillRow>,
    /// What the account used in this home in the period before, and a year ago; `None`: it is not known.
    pub period_before: Option<Earlier>,
    pub year_before: Option<Earlier>,
    /// kWh of the average home in as many days.
    pub average_kwh: Option<Decimal>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Earlier {
    pub from: String,
    /// The day after the last.
    pub to: String,
    pub heat_kwh: Decimal,
}

/// The file is its `begin`, the `page` of each statement, and [`END`].
#[derive(Debug, Clone)]
pub struct Pages {
    pub run: Run,
    pub language: Language,
    pub zone: TimeZone,
}

impl Pages {
    pub fn begin(&self) -> String {
        let mut page = Page { html: String::new(), language: self.language };
        let title = format!("{} {}", self.title(), page.days(&self.run.from, &self.run.to));
        page.markup(
            self.language.pick("<!doctype html>\n<html lang=\"en\">\n", "<!doctype html>\n<html lang=\"zh-CN\">\n"),
        );
        page.markup(concat!(
            "<head>\n<meta charset=\"utf-8\">\n<meta name=\"viewport\" content=\"width=device-width\">\n",
            "<meta http-equiv=\"Content-Security-Policy\" content=\"default-src 'none'; style-src 'unsafe-inline'\">\n",
        ));
        page.element("title", "", &title).markup("\n<style>\n").markup(STYLE).markup("</style>\n</head>\n<body>\n");
        page.html
    }

    pub fn page(&self, printed: &Printed) -> String {
        let (mut page, statement) = (Page { html: String::new(), language: self.language }, &printed.statement);
        page.markup("<article>\n<header>").element("h1", "", self.title());
        if is_draft(&self.run) {
            page.element("div", "draft", self.language.pick("DRAFT: not a bill", "草稿：不作为缴费依据"));
        }
        page.markup("</header>\n");
        page.addressee(statement);
        page.notices(&self.run, statement);
        page.meters(statement, &printed.rows);
        page.shares(statement);
        page.building_costs(statement);
        page.charges(&self.run, statement);
        // Allocators and valves tell no kWh without a main meter.
        let is_unmetered =
            statement.heat_kwh == "0" && statement.sharing.as_ref().is_some_and(|it| it.heat_kwh.is_empty());
        if statement.days > 0 && !is_unmetered {
            page.comparison(printed);
        }
        page.element("footer", "", &self.footer(statement)).markup("\n</article>\n");
        page.html
    }

    const fn title(&self) -> &'static str {
        match self.run.corrects {
            0 => self.language.pick("Heat statement", "热费账单"),
            _ => self.language.pick("Corrected heat statement", "热费更正账单"),
        }
    }

    fn footer(&self, statement: &Statement) -> String {
        let ms = if is_draft(&self.run) { self.run.drafted_at } else { self.run.issued_at };
        let day = self.zone.to_datetime(Timestamp::from_millisecond(ms as i64).unwrap_or_default()).date();
        let done = if is_draft(&self.run) { ["drafted on", "计算日期"] } else { ["issued on", "出账日期"] };
        let (run, key) = (self.run.id, &statement.key);
        match (self.language, done) {
            (Language::English, [done, _]) => format!("Billing run {run} · {done} {day} · statement {key}"),
            (Language::Chinese, [_, done]) => format!("结算批次 {run} · {done} {day} · 账单编号 {key}"),
        }
    }
}

struct Page {
    html: String,
    language: Language,
}

impl Page {
    fn markup(&mut self, markup: &'static str) -> &mut Self {
        self.html.push_str(markup);
        self
    }

    /// Further lines of `text` are in small print.
    fn element(&mut self, tag: &'static str, class: &'static str, text: &str) -> &mut Self {
        let class = if class.is_empty() { String::new() } else { format!(" class=\"{class}\"") };
        let mut lines = text.lines().map(escape);
        let first = lines.next().unwrap_or_default();
        let small: String =
            lines.filter(|line| !line.is_empty()).map(|line| format!("<small>{line}</small>")).collect();
        let _ = write!(self.html, "<{tag}{class}>{first}{small}</{tag}>");
        self
    }

    /// A row of a table: the class and the text of each cell.
    fn cells<const N: usize>(&mut self, tag: &'static str, classes: [&'static str; N], texts: [&str; N]) {
        self.markup("<tr>");
        for (class, text) in classes.into_iter().zip(texts) {
            self.element(tag, class, text);
        }
        self.markup("</tr>\n");
    }

    fn begin_table<const N: usize>(&mut self, title: &str, classes: [&'static str; N], headings: [[&str; 2]; N]) {
        self.element("h2", "", title).markup("\n<table>\n<thead>");
        self.cells("th", classes, headings.map(|[english, chinese]| self.language.pick(english, chinese)));
        self.markup("</thead>\n");
    }

    fn days(&self, from: &str, to: &str) -> String {
        format!("{from} {} {}", self.language.pick("to", "至"), last_day(to))
    }

    /// Empty for the whole period of the statement.
    fn part(&self, statement: &Statement, from: &str, to: &str) -> String {
        if from == statement.from && to == statement.to { String::new() } else { self.days(from, to) }
    }

    fn addressee(&mut self, statement: &Statement) {
        let language = self.language;
        let unit = language.pick(if statement.days == 1 { "day" } else { "days" }, "天");
        let period = format!("{} ({} {unit})", self.days(&statement.from, &statement.to), statement.days);
        let facts = [
            (language.pick("Name", "户名"), &statement.name),
            (language.pick("Account", "用户编号"), &statement.account),
            (language.pick("Home", "地址"), &statement.path),
            (language.pick("Floor area", "采暖面积"), &quantity(&statement.area, "m2")),
            (language.pick("Period", "计费周期"), &period),
        ];
        self.markup("<dl>");
        for (name, value) in facts.into_iter().filter(|(_, value)| !value.is_empty()) {
            self.element("dt", "", name).element("dd", "", value);
        }
        self.markup("</dl>\n");
    }

    fn notices(&mut self, run: &Run, statement: &Statement) {
        let language = self.language;
        let with_run = |english, chinese, run: u64| language.pick(english, chinese).replace('#', &run.to_string());
        if run.corrected_by > 0 {
            let text =
                with_run("Billing run # has replaced this statement.", "本账单已被结算批次 # 取代。", run.corrected_by);
            self.element("p", "warning", &text);
        }
        if run.corrects > 0 {
            let text = match statement {
                Statement { days: 0, .. } => with_run(
                    "This takes back the statement of billing run #: the account did not have this home.",
                    "本账单撤销结算批次 # 的账单：该用户在此周期内未使用该房屋。",
                    run.corrects,
                ),
                Statement { changed: true, .. } => {
                    with_run("This statement corrects billing run #.", "本账单更正结算批次 #。", run.corrects)
                }
                _ => with_run(
                    "The amounts are the same as in billing run #.",
                    "用量和金额与结算批次 # 相同。",
                    run.corrects,
                ),
            };
            self.element("p", "", &text);
        }
        if !statement.problems.is_empty() || statement.status == "held" {
            let text = language.pick("This statement is incomplete, and needs a review.", "本账单尚不完整，需要复核。");
            self.element("p", "warning", text);
        }
    }

    fn meters(&mut self, statement: &Statement, rows: &[BillRow]) {
        const CLASSES: [&str; 5] = ["", "number", "number", "number", ""];
        if rows.is_empty() {
            return;
        }
        let language = self.language;
        let headings =
            [["Meter", "热表"], ["Begin", "期初读数"], ["End", "期末读数"], ["Used", "用量"], ["Basis", "依据"]];
        self.begin_table(language.pick("Meter readings", "热表读数"), CLASSES, headings);
        for row in rows {
            let whose = match billing::Device::of(&row.labels.clone().into_iter().collect()) {
                _ if row.path == statement.path => "",
                Some(billing::Device::HotWater) => language.pick("hot water of the building", "楼栋热水"),
                _ => language.pick("whole building", "楼栋总表"),
            };
            let room = row.labels.get("room").map_or("", String::as_str);
            let about = [language.word(COUNTERS, &row.counter), whose, room, &row.identity];
            let about: Vec<_> = about.into_iter().filter(|text| !text.is_empty()).collect();
            let mut basis = vec![language.word(STATUSES, &row.status)];
            for remark in row.remarks.iter().filter_map(|remark| language.find(REMARKS, &remark.code)) {
                basis.extend((!basis.contains(&remark)).then_some(remark));
            }
            let meter = format!("{}\n{}\n{}", row.meter, about.join(" · "), self.part(statement, &row.from, &row.to));
            let [begin, end] = [&row.begin_in_unit, &row.end_in_unit].map(|value| grouped(value));
            let mut used = self.quantity(&row.used_in_unit, &row.unit);
            if !row.rated_units.is_empty() {
                let _ = write!(used, "\n× {} = {}", row.rating_factor, grouped(&row.rated_units));
            }
            self.cells("td", CLASSES, [&meter, &begin, &end, &used, &basis.join("\n")]);
        }
        self.markup("</table>\n");
    }

    fn shares(&mut self, statement: &Statement) {
        const CLASSES: [&str; 5] = ["", "number", "number", "number", "number"];
        if statement.shares.is_empty() {
            return;
        }
        let language = self.language;
        let headings = [
            ["Shared", "分摊项目"],
            ["Building", "楼栋用量"],
            ["× This home", "× 本户"],
            ["÷ All homes", "÷ 全楼各户"],
            ["= Share", "= 分摊量"],
        ];
        self.begin_table(language.pick("Share of the building's meter", "楼栋总表分摊"), CLASSES, headings);
        for share in &statement.shares {
            let by = match share.by.as_str() {
                "area" => language.pick("by m² × days", "按面积 × 天数"),
                _ => language.pick("by the kWh of the homes' meters", "按各户热表的 kWh"),
            };
            let days = self.part(statement, &share.from, &share.to);
            let what = format!("{}\n{by}\n{days}", language.word(COUNTERS, &share.counter));
            let [building, own] = [&share.building_kwh, &share.share_kwh].map(|kwh| quantity(kwh, "kWh"));
            self.cells("td", CLASSES, [&what, &building, &grouped(&share.weight), &grouped(&share.all_weights), &own]);
        }
        self.markup("</table>\n");
    }

    fn building_costs(&mut self, statement: &Statement) {
        const CLASSES: [&str; 3] = ["", "number", "number"];
        let Some(sharing) = &statement.sharing else { return };
        let (language, currency) = (self.language, statement.currency.as_str());
        let headings = [["Item", "项目"], ["Calculation", "计算"], [currency; 2]];
        self.begin_table(language.pick("Costs of the building", "楼栋费用"), CLASSES, headings);
        for charge in &sharing.charges {
            let item = format!(
                "{} · {}\n{}",
                language.word(ITEMS, &charge.item),
                charge.tariff,
                self.days(&charge.from, &charge.to)
            );
            self.cells("td", CLASSES, [&item, &self.calculation(charge), &grouped(&charge.amount)]);
        }
        for cost in &sharing.costs {
            let part = language.find(PARTS, &cost.part).map(|part| format!(" · {part}")).unwrap_or_default();
            let item = format!("{}{part}\n{}", cost.name, self.days(&cost.from, &cost.to));
            self.cells("td", CLASSES, [&item, "", &grouped(&cost.amount)]);
        }
        self.sum(language.pick("All homes", "全楼合计"), &quantity(&sharing.total, currency), true);
        for [step, calculation, result] in steps(sharing, language) {
            self.cells("td", CLASSES, [&step, &calculation, &result]);
        }
        self.markup("</table>\n");
    }

    fn charges(&mut self, run: &Run, statement: &Statement) {
        const CLASSES: [&str; 3] = ["", "number", "number"];
        let (language, currency) = (self.language, statement.currency.as_str());
        let is_changed = run.corrects > 0 && statement.changed;
        if !currency.is_empty() {
            let headings = [["Item", "项目"], ["Calculation", "计算"], [currency; 2]];
            self.begin_table(language.pick("Charges", "费用"), CLASSES, headings);
            for charge in &statement.charges {
                let days = self.part(statement, &charge.from, &charge.to);
                let mut item = format!("{} · {}\n{days}", language.word(ITEMS, &charge.item), charge.tariff);
                for remark in charge.remarks.iter().filter_map(|remark| language.find(REMARKS, &remark.code)) {
                    let _ = write!(item, "\n{remark}");
                }
                self.cells("td", CLASSES, [&item, &self.calculation(charge), &grouped(&charge.amount)]);
            }
            self.sum(language.pick("Total", "合计"), &quantity(&statement.amount, currency), true);
            if is_changed {
                let result = match statement.difference.parse().map(|it: Decimal| it.cmp(&Decimal::ZERO)) {
                    Ok(Ordering::Less) => language.pick("Difference, in your favour", "差额（应退）"),
                    Ok(Ordering::Equal) | Err(_) => language.pick("Difference", "差额"),
                    Ok(Ordering::Greater) => language.pick("Difference, to be paid", "差额（应补）"),
                };
                self.sum(
                    language.pick("Billed before", "原账单金额"),
                    &quantity(&statement.previous_amount, currency),
                    false,
                );
                self.sum(result, &quantity(&statement.difference, currency), true);
            }
            self.markup("</table>\n");
        }
        if is_changed {
            let [now, before, difference] =
                [&statement.heat_kwh, &statement.previous_heat_kwh, &statement.heat_difference_kwh]
                    .map(|kwh| grouped(kwh));
            let text = match language {
                Language::English => {
                    format!("Heat: {now} kWh; billed before: {before} kWh; difference: {difference} kWh.")
                }
                Language::Chinese => format!("用热量 {now} kWh，原账单 {before} kWh，差额 {difference} kWh。"),
            };
            self.element("p", "", &text);
        }
    }

    fn sum(&mut self, name: &str, amount: &str, is_total: bool) {
        self.markup(if is_total { "<tr class=\"total\">" } else { "<tr>" });
        let _ = write!(self.html, "<td>{}</td>", escape(name));
        let _ = writeln!(self.html, "<td colspan=\"2\" class=\"number\">{}</td></tr>", escape(amount));
    }

    fn quantity(&self, number: &str, unit: &str) -> String {
        quantity(number, if unit == "units" { self.language.pick(unit, "单位") } else { unit })
    }

    /// `90 m² × 12 × 0.5 terms`; of a pool, `2,160.00 × 70 m² × 0.45 ÷ 200 m²`
    fn calculation(&self, charge: &Charge) -> String {
        if !charge.pool.is_empty() {
            let [own, all] = [&charge.quantity, &charge.all_quantity].map(|number| self.quantity(number, &charge.unit));
            let part = if charge.periods.is_empty() { String::new() } else { format!(" × {}", charge.periods) };
            return format!("{} × {own}{part} ÷ {all}", grouped(&charge.pool));
        }
        let plural = if charge.periods == "1" { "" } else { self.language.pick("s", "") };
        let per = format!("{}{plural}", self.language.word(PERIODS, &charge.per));
        let amount = if charge.unit.is_empty() { String::new() } else { quantity(&charge.quantity, &charge.unit) };
        let factors = [amount, grouped(&charge.price), quantity(&charge.periods, &per)];
        let product = factors.into_iter().filter(|factor| !factor.is_empty()).collect::<Vec<_>>().join(" × ");
        if charge.item == "cap" { format!("{} {product}", self.language.pick("at most", "上限")) } else { product }
    }

    fn comparison(&mut self, printed: &Printed) {
        let (language, statement) = (self.language, &printed.statement);
        let earlier = |name: &str, earlier: &Option<Earlier>| match earlier {
            Some(Earlier { from, to, heat_kwh }) => (format!("{name}\n{}", self.days(from, to)), Some(*heat_kwh)),
            None => (name.to_owned(), None),
        };
        let own = format!("{}\n{}", language.pick("This period", "本期"), self.days(&statement.from, &statement.to));
        let average = language.pick("Average home\nin as many days", "户均用热量\n相同天数");
        let bars = [
            (own, statement.heat_kwh.parse().ok()),
            earlier(language.pick("Period before", "上期"), &printed.period_before),
            earlier(language.pick("Same period last year", "去年同期"), &printed.year_before),
            (average.to_owned(), printed.average_kwh),
        ];
        let most = bars.iter().filter_map(|(_, kwh)| *kwh).max().unwrap_or_default();
        self.element("h2", "", language.pick("Heat in comparison", "用热量对比")).markup("\n<table class=\"bars\">\n");
        for (name, kwh) in bars {
            let unknown = || language.pick("not known", "无数据").to_owned();
            let shown = kwh.map_or_else(unknown, |kwh| quantity(&kwh.round().to_string(), "kWh"));
            let percent =
                kwh.and_then(|kwh| (kwh * Decimal::ONE_HUNDRED).checked_div(most)).unwrap_or_default().round();
            self.markup("<tr>").element("td", "", &name).element("td", "number", &shown);
            let _ = writeln!(self.html, "<td class=\"bar\"><div style=\"width: {percent}%\"></div></td></tr>");
        }
        self.markup("</table>\n");
    }
}
