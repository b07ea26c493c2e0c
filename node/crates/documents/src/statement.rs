//! A statement: what is to be paid, and every figure that this follows from.

use std::cmp::Ordering;
use std::fmt::Write as _;

use api_messages::admin::{BillRow, Charge, Issuer, Run, Statement, Tax};
use billing::{Decimal, Money};
use jiff::civil::Date;
use jiff::tz::TimeZone;
use jiff::{Timestamp, ToSpan as _};

use crate::document::{Block, Document, Envelope, Table};
use crate::language::Language;
use crate::printed::{Corrected, Printed};
use crate::words::{ACCOUNT, COUNTERS, HEATING_WATER, HOME, PARTS, PERIOD, REMARKS, STATUSES};
use crate::{charges, comparison, disclosures, sharing, year_change};

const ADVANCES: [&str; 3] = ["Paid in advance", "已预缴", "Vorauszahlungen"];
/// A statement of so many days tells what a month costs.
const YEAR_DAYS_MIN: u32 = 360;

/// In German, a share of a building's costs has another name than a supplier's invoice.
pub(crate) const fn title(run: &Run, statement: &Statement, language: Language) -> &'static str {
    let german = match (run.corrects, &statement.sharing) {
        (0, Some(_)) => "Heizkostenabrechnung",
        (0, None) => "Wärmeabrechnung",
        (_, Some(_)) => "Berichtigte Heizkostenabrechnung",
        (_, None) => "Berichtigte Wärmeabrechnung",
    };
    match run.corrects {
        0 => language.pick(["Heat statement", "热费账单", german]),
        _ => language.pick(["Corrected heat statement", "热费更正账单", german]),
    }
}

/// `run` is as the account knows it: it corrects the last run whose letter has reached the account, if any, and is corrected only by one
/// that has changed this statement.
pub fn document(run: &Run, zone: &TimeZone, printed: &Printed, envelope: &Envelope) -> Document {
    let statement = &printed.statement;
    let language = envelope.language;
    let writer = Writer { run, zone, statement, language };
    let owner = language.pick(["To the owner", "致业主", "An den Eigentümer"]);
    let name = if is_vacancy(statement) { owner } else { &statement.name };
    let mut document = Document::letter(envelope, title(run, statement, language), name, &writer.home());
    writer.head(&mut document, envelope.issuer.as_ref());
    let blocks = &mut document.blocks;
    blocks.extend(writer.result());
    blocks.extend(writer.notices(printed));
    blocks
        .extend(envelope.issuer.iter().flat_map(|it| writer.note(it).lines()).map(|line| Block::Text(line.to_owned())));
    let tables = [
        writer.summary(),
        writer.meters(printed),
        writer.shares(),
        writer.building_costs(),
        writer.division(),
        writer.charges(),
    ];
    blocks.extend(tables.into_iter().flatten().map(Block::Table));
    blocks.extend(writer.heat_difference());
    blocks.extend(printed.year_change.iter().map(|it| Block::Table(year_change::table(it, statement, language))));
    blocks.extend(disclosures::tables(statement, language).into_iter().map(Block::Table));
    blocks.extend(comparison::blocks(run, printed, language));
    document
}

/// Whether it is the share of a home that nobody had, which its owner bears.
const fn is_vacancy(statement: &Statement) -> bool {
    statement.sharing.is_some() && statement.account.is_empty() && statement.name.is_empty()
}

/// The name of what is left to pay, and its amount. `None` without a tariff.
pub(crate) fn result(run: &Run, statement: &Statement, language: Language) -> Option<[String; 2]> {
    let (amount, names) = if run.corrects > 0 {
        let names = [
            ["Difference, in your favour", "差额（应退）", "Differenz zu Ihren Gunsten"],
            ["Difference", "差额", "Differenz"],
            ["Difference, to be paid", "差额（应补）", "Differenz, zu zahlen"],
        ];
        (&statement.balance_difference, names)
    } else if is_vacancy(statement) {
        (
            &statement.balance,
            [["Vacancy, borne by the owner", "空置费用，由业主承担", "Leerstand, trägt der Eigentümer"]; 3],
        )
    } else {
        let to_pay = ["To be paid", "应缴", if statement.advances.is_empty() { "Zu zahlen" } else { "Nachzahlung" }];
        (&statement.balance, [["In your favour", "应退", "Guthaben"], to_pay, to_pay])
    };
    let ([credit, none, debit], amount) = (names, amount.parse::<Decimal>().ok()?);
    let name = match amount.cmp(&Decimal::ZERO) {
        Ordering::Less => credit,
        Ordering::Equal => none,
        Ordering::Greater => debit,
    };
    Some([language.pick(name).to_owned(), language.money(&amount.abs().to_string(), &statement.currency)])
}

/// Zero keeps its sign, so that it is not printed as `-0.00`.
fn negated(amount: Decimal) -> Decimal {
    if amount.is_zero() { amount } else { -amount }
}

#[derive(Debug, Clone, Copy)]
struct Writer<'a> {
    run: &'a Run,
    zone: &'a TimeZone,
    statement: &'a Statement,
    language: Language,
}

impl Writer<'_> {
    fn home(self) -> String {
        self.language.home(&self.statement.place, &self.statement.path)
    }

    fn day_of(self, unix_ms: u64) -> Date {
        self.zone.to_datetime(Timestamp::from_millisecond(unix_ms as i64).unwrap_or_default()).date()
    }

    /// Returns what is left to pay; negative for a credit. `None` where nobody is asked to pay, or is paid.
    fn open_amount(self) -> Option<Decimal> {
        let Self { run, statement, .. } = self;
        let amount = if run.corrects > 0 { &statement.balance_difference } else { &statement.balance };
        amount.parse().ok().filter(|_| !is_vacancy(statement) && statement.problems.is_empty())
    }

    /// Returns what the issuer says about paying or being paid, in the letter's language if it has that.
    fn note(self, issuer: &Issuer) -> &str {
        let (translations, usual) = match self.open_amount().unwrap_or_default().cmp(&Decimal::ZERO) {
            Ordering::Greater => (&issuer.notes, &issuer.note),
            Ordering::Less => (&issuer.credit_notes, &issuer.credit_note),
            Ordering::Equal => return "",
        };
        translations.get(self.language.pick(Language::ALL.map(|(code, _)| code))).unwrap_or(usual)
    }

    fn head(self, document: &mut Document, issuer: Option<&Issuer>) {
        let Self { run, statement, language, .. } = self;
        let is_issued = run.state == billing::RunState::Issued.name();
        let date = self.day_of(if is_issued { run.issued_at } else { run.drafted_at });
        let days = if statement.days == 1 { ["# day", "#天", "# Tag"] } else { ["# days", "#天", "# Tage"] };
        let period =
            format!("{}\n{}", language.days(&statement.from, &statement.to), language.fill(days, &statement.days));
        let run_name = language.fill(["Billing run #", "结算批次 #", "Abrechnungslauf #"], &run.id);
        if is_issued {
            document.fact(["Number", "账单编号", "Nummer"], &statement.number);
            document.footer = format!("{} {} · {run_name}", document.title, statement.number);
        } else {
            language
                .pick(["DRAFT: not a bill", "草稿：不作为缴费依据", "ENTWURF: keine Rechnung"])
                .clone_into(&mut document.mark);
            document.footer = format!("{} · {run_name}", document.mark);
        }
        document.fact(["Date", "日期", "Datum"], &language.day(date));
        let is_owed = self.open_amount().is_some_and(|amount| amount > Decimal::ZERO);
        if let Some(days) = issuer.map(|issuer| i64::from(issuer.due_days)).filter(|days| *days > 0 && is_owed) {
            document.fact(["Due on", "缴费截止日", "Fällig am"], &language.day(date.saturating_add(days.days())));
        }
        document.fact(ACCOUNT, &statement.account);
        document.fact(HOME, &self.home());
        let address = statement.information.as_ref().and_then(|information| information.texts.get("building_address"));
        document.fact(
            ["Building", "楼栋地址", "Liegenschaft"],
            &address.map(|it| it.replace('\n', ", ")).unwrap_or_default(),
        );
        document.fact(["Floor area", "采暖面积", "Fläche"], &language.quantity(&statement.area, "m2"));
        if statement.from == run.from && statement.to == run.to {
            document.fact(PERIOD, &period);
        } else {
            document.fact(["Billing period", "计费周期", "Abrechnungszeitraum"], &language.days(&run.from, &run.to));
            document.fact(["Your period", "本户用热期", "Nutzungszeitraum"], &period);
        }
    }

    fn result(self) -> Option<Block> {
        result(self.run, self.statement, self.language)
            .filter(|_| self.statement.problems.is_empty())
            .map(Block::Result)
    }

    /// Empty for the whole period of the statement.
    fn part(self, from: &str, to: &str) -> String {
        if from == self.statement.from && to == self.statement.to {
            String::new()
        } else {
            self.language.days(from, to)
        }
    }

    /// Returns the sums for the first page of a statement whose charges come only after the building's costs.
    fn summary(self) -> Option<Table> {
        let Self { run, statement, language, .. } = self;
        let is_wanted = statement.sharing.is_some() && run.corrects == 0 && statement.problems.is_empty();
        let advances: Decimal = statement.advances.parse().ok().filter(|_| is_wanted)?;
        let [name, amount] = result(run, statement, language)?;
        let headings = [["Item", "项目", "Posten"], [language.unit(&statement.currency); 3]];
        let mut table = Table::new(language, ["Summary", "概要", "Übersicht"], headings, &[1]);
        table.add([language.pick(["Your costs", "本户费用", "Ihre Kosten"]), &language.number(&statement.total)]);
        table.add([language.pick(ADVANCES), &language.number(&negated(advances).to_string())]);
        table.add_total([&name, &amount]);
        if let Some(total) = statement.total.parse::<Decimal>().ok().filter(|_| statement.days >= YEAR_DAYS_MIN) {
            let name = [
                "A monthly advance that would cover these costs",
                "足以支付此费用的每月预缴额",
                "Monatliche Vorauszahlung, die diese Kosten decken würde",
            ];
            let monthly = Money::new((total / Decimal::from(12)).ceil(), &statement.currency);
            table.add([language.pick(name), &language.number(&monthly.amount.to_string())]);
        }
        Some(table)
    }

    /// Returns the sentence that names the statement which this one replaces.
    fn replacement(self, corrected: &Corrected) -> String {
        let number = &corrected.number;
        let day = self.language.day(self.day_of(corrected.issued_at));
        match self.language {
            Language::English => format!("This statement replaces statement {number} of {day}."),
            Language::Chinese => format!("原账单 {number}（{day}）由本账单取代。"),
            Language::German => format!("Diese Abrechnung ersetzt die Abrechnung {number} vom {day}."),
        }
    }

    fn notices(self, printed: &Printed) -> Vec<Block> {
        let Self { run, statement, language, .. } = self;
        let mut notices = Vec::new();
        if run.corrected_by > 0 {
            let texts = [
                "Billing run # has replaced this statement.",
                "本账单已被结算批次 # 取代。",
                "Diese Abrechnung wurde durch den Abrechnungslauf # ersetzt.",
            ];
            notices.push(Block::Warning(language.fill(texts, &run.corrected_by)));
        }
        if run.corrects > 0 {
            let texts = match statement {
                Statement { days: 0, .. } => [
                    "This takes back the statement of billing run #: the account did not have this home.",
                    "本账单撤销结算批次 # 的账单：该用户在此周期内未使用该房屋。",
                    "Die Abrechnung aus dem Lauf # wird aufgehoben: Sie haben diese Wohnung nicht genutzt.",
                ],
                Statement { changed: true, .. } => [
                    "This statement corrects billing run #.",
                    "本账单更正结算批次 #。",
                    "Diese Abrechnung berichtigt den Abrechnungslauf #.",
                ],
                _ => [
                    "The amounts are the same as in billing run #.",
                    "用量和金额与结算批次 # 相同。",
                    "Die Beträge sind dieselben wie im Abrechnungslauf #.",
                ],
            };
            notices.push(Block::Text(language.fill(texts, &run.corrects)));
            notices.extend(printed.corrected.iter().map(|corrected| Block::Text(self.replacement(corrected))));
        }
        if printed.skips_statement && self.open_amount().is_some() {
            let texts = [
                "Any payment or refund for these days that is not shown here is to be set off against this amount.",
                "如已就这些日期缴费或收到退款而本账单未列出，请在此金额中抵扣。",
                "Zahlungen oder Erstattungen für diese Tage, die hier nicht aufgeführt sind, werden mit diesem Betrag verrechnet.",
            ];
            notices.push(Block::Text(language.pick(texts).to_owned()));
        }
        if !statement.problems.is_empty() || statement.status == "held" {
            let texts = [
                "This statement is incomplete, and needs a review.",
                "本账单尚不完整，需要复核。",
                "Diese Abrechnung ist unvollständig und muss geprüft werden.",
            ];
            notices.push(Block::Warning(language.pick(texts).to_owned()));
        }
        if language == Language::Chinese && statement.currency == "CNY" {
            notices.push(Block::Text("本账单不是发票。".to_owned()));
        }
        notices
    }

    fn meters(self, Printed { rows, breaks, .. }: &Printed) -> Option<Table> {
        let language = self.language;
        let headings = [
            ["Meter", "热表", "Gerät"],
            ["Begin", "期初读数", "Anfang"],
            ["End", "期末读数", "Ende"],
            ["Used", "用量", "Verbrauch"],
            ["Basis", "依据", "Grundlage"],
        ];
        let mut table = Table::new(language, ["Meter readings", "热表读数", "Ablesewerte"], headings, &[1, 2, 3]);
        // A reading at the very moment of a due date leaves a part of no length.
        let is_empty = |row: &&BillRow| {
            row.part > 1 && row.used_in_unit == "0" && row.end_at.checked_sub(row.begin_at).is_some_and(|ms| ms < 1_000)
        };
        // Allocators come first, so that their sum stands below them.
        let mut printed = Vec::from_iter(rows.iter().enumerate().filter(|(_, row)| !is_empty(row)));
        printed.sort_by_key(|(_, row)| row.rated_units.is_empty());
        let rated_lines = printed.iter().filter(|(_, row)| !row.rated_units.is_empty()).count();
        for (number, row) in printed {
            let device = billing::Device::of(&row.labels.clone().into_iter().collect());
            let whose = match device {
                _ if row.path == self.statement.path => "",
                Some(billing::Device::HotWater) => {
                    language.pick(["hot water of the building", "楼栋热水", "Warmwasser des Gebäudes"])
                }
                Some(billing::Device::Group(_)) => language.pick(["a group of homes", "住户分组", "Nutzergruppe"]),
                _ => language.pick(["whole building", "楼栋总表", "ganzes Gebäude"]),
            };
            let room = row.labels.get("room").map_or("", String::as_str);
            let is_heating_water = row.counter == "volume" && device.is_none();
            let counter =
                if is_heating_water { language.pick(HEATING_WATER) } else { language.word(COUNTERS, &row.counter) };
            let about: Vec<_> =
                [counter, whose, room, &row.identity].into_iter().filter(|text| !text.is_empty()).collect();
            let is_settled = row.status == "manual" && row.remarks.iter().any(|remark| remark.code == "settled");
            // It is charged by the building's mean, whatever its readings would have given.
            let has_failed = row.remarks.iter().any(|remark| remark.code == "device-failed");
            let codes = row.remarks.iter().map(|remark| remark.code.as_str());
            let codes = if has_failed { vec!["device-failed", "by-building-mean"] } else { codes.collect() };
            let mut basis = vec![language.word(STATUSES, if is_settled { "checked" } else { &row.status })];
            for remark in codes.into_iter().filter_map(|code| language.find(REMARKS, code)) {
                basis.extend((!basis.contains(&remark)).then_some(remark));
            }
            let is_estimated = row.status == "estimated" && !row.remarks.is_empty();
            let value = |number: &str| match row.unit.as_str() {
                _ if has_failed => String::new(),
                "kWh" | "units" | "h" if is_estimated => language.approximately(number, 0),
                _ if is_estimated => language.approximately(number, 3),
                _ => language.number(number),
            };
            let meter = format!("{}\n{}\n{}", row.meter, about.join(" · "), self.part(&row.from, &row.to));
            let [begin, end, used, rated] =
                [&row.begin_in_unit, &row.end_in_unit, &row.used_in_unit, &row.rated_units].map(|it| value(it));
            let factor = language.number(&row.rating_factor);
            let (begin, end) = match breaks.get(number) {
                Some(Some([before, after])) => {
                    (format!("{begin}\n{}", language.number(after)), format!("{}\n{end}", language.number(before)))
                }
                _ => (begin, end),
            };
            let mut used = if used.is_empty() { used } else { format!("{used} {}", language.unit(&row.unit)) };
            if !rated.is_empty() {
                let _ = write!(used, "\n× {factor} = {rated}");
            }
            table.add([&meter, &begin, &end, &used, &basis.join("\n")]);
        }
        let rated = Vec::from_iter(rows.iter().filter_map(|row| row.rated_units.parse::<Decimal>().ok()));
        if rated.len() > 1 {
            let sum = language.approximately(&rated.iter().sum::<Decimal>().normalize().to_string(), 1);
            let name =
                language.pick(["Rated units that were counted", "折算读数合计", "Summe der bewerteten Einheiten"]);
            table.add_total([name, "", "", &format!("{sum} {}", language.unit("units")), ""]);
            table.lines.get_mut(rated_lines..).into_iter().for_each(|others| others.rotate_right(1));
        }
        (!rows.is_empty()).then_some(table)
    }

    fn shares(self) -> Option<Table> {
        let language = self.language;
        let headings = [
            ["Shared", "分摊项目", "Verteilt"],
            ["Building", "楼栋用量", "Gebäude"],
            ["× This home", "× 本户", "× Ihre Wohnung"],
            ["÷ All homes", "÷ 全楼各户", "÷ Alle Wohnungen"],
            ["= Share", "= 分摊量", "= Anteil"],
        ];
        let title = ["Share of the building's meter", "楼栋总表分摊", "Anteil am Zähler des Gebäudes"];
        let mut table = Table::new(language, title, headings, &[1, 2, 3, 4]);
        for share in &self.statement.shares {
            let by = language.pick(match share.by.as_str() {
                "area" => ["by m² × days", "按面积 × 天数", "nach m² × Tagen"],
                _ => ["by the kWh of the homes' meters", "按各户热表的 kWh", "nach den kWh der Wohnungszähler"],
            });
            let what =
                format!("{}\n{by}\n{}", language.word(COUNTERS, &share.counter), self.part(&share.from, &share.to));
            let [building, own] = [&share.building_kwh, &share.share_kwh].map(|kwh| language.quantity(kwh, "kWh"));
            table.add([&what, &building, &language.number(&share.weight), &language.number(&share.all_weights), &own]);
        }
        (!table.lines.is_empty()).then_some(table)
    }

    fn money_table(self, title: [&str; 3]) -> Table {
        let headings = [
            ["Item", "项目", "Posten"],
            ["Calculation", "计算", "Berechnung"],
            [self.language.unit(&self.statement.currency); 3],
        ];
        Table::new(self.language, title, headings, &[1, 2])
    }

    fn money(self, amount: &str) -> String {
        self.language.money(amount, &self.statement.currency)
    }

    fn building_costs(self) -> Option<Table> {
        let (sharing, language) = (self.statement.sharing.as_ref()?, self.language);
        let mut table = self.money_table(["Costs of the building", "楼栋费用", "Kosten des Gebäudes"]);
        for charge in &sharing.charges {
            let item = format!("{}\n{}", charges::name(charge, language), language.days(&charge.from, &charge.to));
            table.add([&item, &self.calculation(charge), &language.number(&charge.amount)]);
        }
        for cost in &sharing.costs {
            let part = language.find(PARTS, &cost.part).map(|part| format!(" · {part}")).unwrap_or_default();
            let first_day = || cost.from.parse().map(|day| language.day(day)).unwrap_or_default();
            let days = match billing::Days::parse(&cost.from, &cost.to) {
                _ if cost.kind == "stock" => language.fill(["in stock on #", "#的库存", "Bestand am #"], &first_day()),
                Ok(days) if days.count() == 1 => first_day(),
                _ => language.days(&cost.from, &cost.to),
            };
            let mut quantity = language.quantity(&cost.quantity, &cost.unit);
            if !cost.kwh_per_unit.is_empty() {
                let _ = write!(
                    quantity,
                    "\n{} kWh/{}",
                    language.approximately(&cost.kwh_per_unit, 3),
                    language.unit(&cost.unit)
                );
            }
            table.add([&format!("{}{part}\n{days}", cost.name), &quantity, &language.number(&cost.amount)]);
        }
        table.add_total([language.pick(["All homes", "全楼合计", "Alle Wohnungen"]), "", &self.money(&sharing.total)]);
        let deductions = sharing::deductions(sharing, language);
        deductions.iter().for_each(|step| table.add(step.each_ref().map(String::as_str)));
        if !deductions.is_empty() {
            let name = language.pick(["Costs to be shared", "待分摊费用", "Zu verteilende Kosten"]);
            table.add_total([name, "", &self.money(&sharing::shared_amount(sharing))]);
        }
        Some(table)
    }

    fn division(self) -> Option<Table> {
        let mut table = self.money_table(["Division of the costs", "费用划分", "Aufteilung der Kosten"]);
        for step in sharing::division(self.statement.sharing.as_ref()?, self.language) {
            let cells = step.cells.each_ref().map(String::as_str);
            if step.is_part { table.add_part(cells) } else { table.add(cells) }
        }
        (!table.lines.is_empty()).then_some(table)
    }

    fn charges(self) -> Option<Table> {
        let Self { run, statement, language, .. } = self;
        let result = result(run, statement, language)?;
        let mut table = self.money_table(["Charges", "费用", "Ihre Kosten"]);
        for charge in &statement.charges {
            let days = self.part(&charge.from, &charge.to);
            let lines =
                [charges::name(charge, language), days].into_iter().chain(charges::explanation(charge, language));
            let item = Vec::from_iter(lines.chain(charges::remarks(charge, language))).join("\n");
            table.add([&item, &self.calculation(charge), &language.number(&charge.amount)]);
        }
        let (included, added): (Vec<_>, Vec<_>) = statement.taxes.iter().partition(|tax| tax.is_included);
        if !added.is_empty() {
            table.add([
                language.pick(["Before tax", "税前金额", "Nettobetrag"]),
                "",
                &language.number(&statement.amount),
            ]);
        }
        added.into_iter().for_each(|tax| self.tax(tax, &mut table));
        table.add_total([language.pick(["Total", "合计", "Gesamtbetrag"]), "", &self.money(&statement.total)]);
        included.into_iter().for_each(|tax| self.tax(tax, &mut table));
        let less = [
            (ADVANCES, &statement.advances),
            (["Billed before", "原账单应缴", "Bereits abgerechnet"], &statement.previous_balance),
        ];
        for (name, amount) in less {
            let less = amount.parse::<Decimal>().map(negated);
            less.into_iter().for_each(|less| table.add([language.pick(name), "", &language.number(&less.to_string())]));
        }
        if less.iter().any(|(_, amount)| !amount.is_empty()) {
            let [name, amount] = &result;
            table.add_total([name, "", amount]);
        }
        Some(table)
    }

    fn tax(self, tax: &Tax, table: &mut Table) {
        let language = self.language;
        let name = if tax.is_included {
            ["Tax included", "其中税额", "Enthaltene Umsatzsteuer"]
        } else {
            ["Tax", "税额", "Umsatzsteuer"]
        };
        let divided = [
            "\ncharges are divided between the rates by days or degree days",
            "\n费用按天数或度日数划分到各税率",
            "\ndie Kosten sind nach Tagen oder Gradtagen auf die Steuersätze verteilt",
        ];
        let days = self.part(&tax.from, &tax.to);
        let divided = if self.statement.sharing.is_some() && !days.is_empty() { language.pick(divided) } else { "" };
        let [net, percent, amount] = [&tax.net, &tax.percent, &tax.tax].map(|number| language.number(number));
        table.add([
            &format!("{}\n{days}{divided}", language.pick(name)),
            &format!("{net} {} × {percent} %", language.unit(&self.statement.currency)),
            &amount,
        ]);
    }

    fn heat_difference(self) -> Option<Block> {
        let Self { run, statement, language, .. } = self;
        let [now, before, difference] =
            [&statement.heat_kwh, &statement.previous_heat_kwh, &statement.heat_difference_kwh]
                .map(|kwh| language.number(kwh));
        // The homes of a building with a boiler have no heat of their own.
        let has_heat = [&statement.heat_kwh, &statement.previous_heat_kwh]
            .iter()
            .any(|kwh| kwh.parse::<Decimal>().is_ok_and(|kwh| !kwh.is_zero()));
        (run.corrects > 0 && statement.changed && has_heat).then(|| {
            Block::Text(match language {
                Language::English => {
                    format!("Heat: {now} kWh; billed before: {before} kWh; difference: {difference} kWh.")
                }
                Language::Chinese => format!("用热量 {now} kWh，原账单 {before} kWh，差额 {difference} kWh。"),
                Language::German => {
                    format!("Wärme: {now} kWh; bisher abgerechnet: {before} kWh; Differenz: {difference} kWh.")
                }
            })
        })
    }

    fn calculation(self, charge: &Charge) -> String {
        charges::calculation(charge, &self.statement.currency, self.language)
    }
}
