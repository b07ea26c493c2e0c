//! A correction of one statement, as HTML, text and PDF. The node's tests read PDF files back.

use api_messages::admin::{BillRemark, BillRow, Charge, Issuer, Run, Share, Statement, Tax};
use jiff::tz::TimeZone;

use super::printed::{Earlier, Printed};
use super::words::REMARKS;
use super::*;

/// Sets fields of text.
macro_rules! with {
    ($value:expr, $($field:ident: $text:expr),+ $(,)?) => {{
        let mut value = $value;
        $(value.$field.replace_range(.., $text);)+
        value
    }};
}

pub(crate) use with;

pub(crate) fn run(state: &str) -> Run {
    let run = Run { id: 8, corrects: 7, drafted_at: 1_796_166_000_000, issued_at: 1_796_252_400_000, ..Run::default() };
    with!(run, from: "2026-11-01", to: "2026-12-01", state: state)
}

pub(crate) fn printed() -> Printed {
    let (from, to, path) = ("2026-11-01", "2026-12-01", "Elm / 3 / 0401");
    let charge = with!(Charge::default(), tariff: "City", from: from, to: to);
    let charges = vec![
        with!(charge.clone(), item: "area", quantity: "90", unit: "m2", price: "12", periods: "0.25", per: "term", amount: "270.00"),
        with!(charge.clone(), item: "heat", quantity: "6000", unit: "kWh", price: "0.16", amount: "960.00"),
        with!(charge, item: "cap", quantity: "90", unit: "m2", price: "48", periods: "0.25", per: "term", amount: "-150.00"),
    ];
    let share = with!(Share::default(), counter: "energy", from: from, to: to, by: "meters", building_kwh: "120000", weight: "5500.5", all_weights: "110010", share_kwh: "6000");
    let place = [("community", "Elm"), ("building", "3"), ("household", "0401")]
        .map(|(name, value)| (name.to_owned(), value.to_owned()));
    let statement = with!(
        Statement { days: 30, changed: true, charges, shares: vec![share], place: place.clone().into(), ..Statement::default() },
        key: "ab12", path: path, account: "=A1", name: "<b>Li</b> & \"Sohn\"", from: from, to: to, area: "90", heat_kwh: "6000",
        cooling_kwh: "0", status: "estimated", currency: "CNY", amount: "1080.00", previous_heat_kwh: "6100",
        heat_difference_kwh: "-100", previous_amount: "1096.00", difference: "-16.00", number: "8-000001", total: "1080.00",
        balance: "1080.00", previous_balance: "1096.00", balance_difference: "-16.00",
    );
    let remark = |code: &str, text: &str| with!(BillRemark::default(), code: code, text: text);
    let remarks = vec![remark("by-neighbours", "estimated from neighbours"), remark("settled", "internal")];
    let own = with!(
        BillRow { meter_id: 5, part: 1, begin_at: 1_793_462_400_000, labels: place.into(), remarks, ..BillRow::default() },
        meter: "M<1>", identity: "0042", counter: "energy", account: "=A1", path: path, from: from, to: to, unit: "kWh",
        begin_in_unit: "1000", end_in_unit: "6500.5", used_in_unit: "5500.5", status: "estimated",
    );
    let building = BillRow { remarks: Vec::new(), ..own.clone() };
    let building = with!(building, meter: "B3", path: "Elm / 3", end_in_unit: "121000", used_in_unit: "120000", status: "measured");
    let before = with!(Earlier { heat_kwh: 3_000.into(), ..Earlier::default() }, from: "2026-10-01", to: from);
    Printed {
        statement,
        rows: vec![own, building],
        breaks: Vec::new(),
        period_before: Some(before),
        year_before: None,
        average_kwh: Some(4_500.into()),
        ..Printed::default()
    }
}

fn document(run: &Run, language: Language, printed: &Printed) -> Document {
    let issuer = with!(Issuer::default(), name: &printed.statement.name, address: &printed.statement.path);
    let envelope = Envelope { language, issuer: Some(issuer), address: printed.statement.path.clone() };
    statement::document(run, &TimeZone::get("Asia/Shanghai").expect("known"), printed, &envelope)
}

fn html(state: &str, language: Language, printed: &Printed) -> String {
    html::file(&document(&run(state), language, printed))
}

/// What a reader sees, with `|` between the elements.
fn visible(html: &str) -> String {
    let body = html.split_once("<body>").expect("a body").1;
    let texts = body.split('<').filter_map(|part| Some(part.split_once('>')?.1.trim()));
    texts.filter(|text| !text.is_empty()).collect::<Vec<_>>().join("|")
}

#[test]
fn a_statement_shows_how_its_amount_comes_about() {
    let text = visible(&html("issued", Language::English, &printed()));
    let parts = [
        "Number|8-000001|Date|3 Dec 2026|Account|=A1|Home|Elm / 3 / 0401|Floor area|90 m²|Period|1 Nov 2026 to 30 Nov 2026|30 days",
        "Difference, in your favour|16.00 CNY|This statement corrects billing run 7.",
        "1,000|≈ 6,500|≈ 5,500 kWh|estimated|estimated from the use of neighbours|the amount was set after a review|B3|Heat · whole building",
        "120,000 kWh|5,500.5|110,010|6,000 kWh",
        "90 m² × 12 CNY/m² × 0.25 terms|270.00",
        "6,000 kWh × 0.16 CNY/kWh|960.00",
        "at most 90 m² × 48 CNY/m² × 0.25 terms|-150.00|Total|1,080.00 CNY|Billed before|-1,096.00|Difference, in your favour|16.00 CNY",
        "Period before|1 Oct 2026 to 31 Oct 2026|3,000 kWh|Same period last year|not known|Average home|in as many days|4,500 kWh",
    ];
    for part in parts {
        assert!(text.contains(part), "{part} is not in {text}");
    }
    assert!(!text.contains("DRAFT") && !text.contains("internal"), "{text}");
}

#[test]
fn a_part_of_no_length_is_not_printed() {
    let lines = |length| {
        let mut printed = printed();
        let own = printed.rows.first().expect("a row");
        let part = BillRow { part: 2, end_at: own.begin_at + length, ..own.clone() };
        printed.rows.push(with!(part, used_in_unit: "0"));
        html("issued", Language::English, &printed).matches("M&lt;1&gt;").count()
    };
    assert_eq!([lines(1), lines(60_000)], [1, 2]);
}

#[test]
fn a_correction_says_who_owes_the_difference() {
    for (difference, expected) in [("0.01", "Difference, to be paid|0.01"), ("0.00", "Difference|0.00")] {
        let printed = Printed { statement: with!(printed().statement, balance_difference: difference), ..printed() };
        assert!(visible(&html("issued", Language::English, &printed)).contains(expected), "{expected}");
    }
}

#[test]
fn a_draft_is_marked_and_a_chinese_statement_has_no_english() {
    assert!(visible(&html("draft", Language::English, &printed())).contains("DRAFT"));
    let text = visible(&html("draft", Language::Chinese, &printed()));
    assert!(
        text.contains("草稿")
            && text.contains("差额（应退）|16.00 元")
            && text.contains("Elm 3号楼0401室")
            && !text.contains("8-000001"),
        "{text}"
    );
    let given = ["Sohn", "quot", "amp", "Elm", "kWh"];
    let mut words = text.split(|c: char| !c.is_ascii_alphabetic()).filter(|word| word.len() > 2);
    assert_eq!(words.find(|word| !given.contains(word)), None);
}

#[test]
fn no_text_of_a_user_becomes_markup() {
    let (mut printed, text) = (printed(), "<script>\n<script>");
    printed.statement =
        with!(printed.statement, key: text, path: text, account: text, name: text, currency: text, amount: text);
    printed.statement.charges = vec![with!(Charge::default(), item: text, tariff: text, unit: text, quantity: "1")];
    printed.rows = vec![with!(BillRow::default(), meter: text, identity: text, status: text)];
    let html = html("issued", Language::English, &printed);
    assert!(!html.contains("<script") && html.contains("&lt;script&gt;"), "{html}");
}

#[test]
fn the_remarks_that_are_printed_are_in_the_catalogue() {
    for (code, _) in REMARKS {
        assert!(message_codes::remark::ALL.iter().any(|known| known.code == *code), "{code}");
    }
}

#[test]
fn a_german_statement_has_its_tax_its_advances_and_its_own_numbers() {
    let tax = with!(Tax::default(), percent: "7.5", net: "1080.00", tax: "81.00", from: "2026-11-01", to: "2026-12-01");
    let statement = Statement { taxes: vec![tax], ..printed().statement };
    let statement = with!(statement, total: "1161.00", advances: "1200.00", balance: "-39.00", previous_balance: "");
    let document =
        document(&Run { corrects: 0, ..run("issued") }, Language::German, &Printed { statement, ..printed() });
    let (text, mail) = (visible(&html::file(&document)), text::body(&document, true, Some("https://link#")));
    let sums = "Nettobetrag|1.080,00|Umsatzsteuer|1.080,00 CNY × 7,5 %|81,00|Gesamtbetrag|1.161,00 CNY|Vorauszahlungen|-1.200,00|Guthaben|39,00 CNY";
    assert!(text.contains(sums) && text.contains("01.11.2026 bis 30.11.2026"), "{text}");
    assert!(mail.contains("\n\nGuthaben: 39,00 CNY\n\n") && mail.contains(":\nhttps://link#\n"), "{mail}");
}

#[test]
fn the_fonts_have_every_word_and_a_character_that_they_lack_is_reported() {
    let mut printed = printed();
    let remarks = REMARKS.iter().map(|(code, _)| with!(BillRemark::default(), code: code));
    printed.rows.push(BillRow { remarks: remarks.collect(), ..BillRow::default() });
    printed.statement.name = "Ðịnh Łukasz Ζωή Дарья Şahin 龘䶮".to_owned();
    for (_, language) in Language::ALL {
        assert_eq!(pdf::file(&document(&run("draft"), language, &printed)).1, None, "{language:?}");
    }
    printed.statement.name = "Ada עב".to_owned();
    assert_eq!(pdf::file(&document(&run("issued"), Language::English, &printed)).1, Some('ע'));
}
