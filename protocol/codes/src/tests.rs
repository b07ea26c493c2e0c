use super::*;
use crate::coded;

#[allow(dead_code, reason = "the build script uses all of it")]
#[path = "../build/catalogue.rs"]
mod catalogue;

fn shown(message: &Message) -> String {
    let mut parameters: Vec<_> = message.parameters.iter().map(|(name, value)| format!(" {name}={value}")).collect();
    parameters.sort();
    message.code.clone() + &parameters.concat()
}

fn recovered(text: &str, subject: &[Definition]) -> String {
    shown(&Message::recovered(text.to_owned(), &[subject]))
}

#[test]
fn a_message_has_its_code_its_parameters_and_the_text_made_of_them() {
    let message = coded!(act::LinesImported { lines: 1, changes: "{lines}: new" });
    assert_eq!(message, "import 1 line: {lines}: new");
    assert_eq!(shown(&message), "lines-imported changes={lines}: new lines=1");
    assert_eq!(coded!(act::LinesImported { lines: 11, changes: "x" }), "import 11 lines: x");
}

#[test]
fn a_noun_with_both_forms_follows_its_number() {
    let rows = |count: &str| template::render("{rows:Zeile/Zeilen}", |_| count.to_owned());
    assert_eq!([rows("1"), rows("2")], ["1 Zeile", "2 Zeilen"]);
}

#[test]
fn a_refined_error_becomes_the_general_one_with_the_same_text() {
    let message = coded!(row::DialectWrong { text: "knx", dialects: "a, b" });
    assert_eq!(message, "dialect \"knx\" is not understood: expected one of a, b");
    let general = message.clone().general();
    assert_eq!(shown(&general), "text-wrong expected=one of a, b kind=dialect text=knx");
    assert_eq!(general.text, message.text);
}

#[cfg(feature = "grpc")]
#[test]
fn a_status_carries_code_and_parameters_through_its_headers() {
    let through = |message: Message| {
        let response = message.not_found().into_http::<()>();
        Message::from(&tonic::Status::from_header_map(response.headers()).expect("a status"))
    };
    let message = coded!(error::NotFound { kind: "meter", name: "表 1 does not exist" });
    assert_eq!(through(message.clone()), message);
    assert_eq!(through(Message::uncoded("meter m does not exist")).code, "");
    let long = through(coded!(error::NotFound { kind: "meter", name: "表".repeat(1_000) }));
    assert_eq!(long.parameter("name"), Some(format!("{0}…{0}", "表".repeat(40)).as_str()));
}

#[test]
fn stored_text_is_recovered_with_its_parameters() {
    assert_eq!(recovered("remove meter m 1", act::ALL), "meter-removed meter=m 1");
    assert_eq!(recovered("import 1 line: l1: baud", act::ALL), "lines-imported changes=l1: baud lines=1");
    assert_eq!(
        recovered("valve-close on 12 meters, which are station=S1", act::ALL),
        "commands-submitted action=valve-close meters=12 selector=station=S1"
    );
    assert_eq!(
        recovered("set user li: new -> viewer for everything, with another password", act::ALL),
        "user-set-with-password after=viewer for everything before=new user=li"
    );
    assert_eq!(recovered("acknowledge alarm 3 (x)", act::ALL), "alarm-acknowledged more= number=3 what=x");
    assert_eq!(recovered("whatever", act::ALL), "");
    let refusal = |text: &str| Message::recovered_result(text.to_owned(), false).code;
    assert_eq!(refusal("node 5 does not exist"), "not-found");
    assert_eq!(refusal("2 rows are wrong; the first: x does not exist"), "rows-wrong");
    assert_eq!(recovered("remove meter ", act::ALL), "");
    assert_eq!(
        recovered("schedule \"\" is not understood: expected daily", error::ALL),
        "text-wrong expected=daily kind=schedule text="
    );
}

#[test]
fn a_long_stored_text_is_cut_between_two_characters() {
    let message = Message::recovered(format!("remove meter {}", "表".repeat(stored::TEXT_MAX)), &[act::ALL]);
    assert_eq!(message.parameter("meter"), Some("表".repeat(1_361).as_str()));
}

const STORED: [&str; 4] = ["act", "ownership", "result", "error"];

fn code_of_example(subject: &str, text: &str) -> String {
    let text = template::render(text, |_| "2".to_owned());
    match subject {
        "act" => Message::recovered(text, &[act::ALL]).code,
        "ownership" => Message::recovered(text, &[ownership::ALL]).code,
        _ => Message::recovered_result(text, subject == "result").code,
    }
}

#[test]
fn no_entry_hides_the_stored_text_of_a_later_one() {
    for (subject, definitions) in SUBJECTS.iter().filter(|(subject, _)| STORED.contains(subject)) {
        let texts = definitions.iter().flat_map(|entry| entry.stored_texts().map(|text| (entry.code, text)));
        let found = texts.map(|(code, text)| (code, code_of_example(subject, text)));
        let hidden: Vec<_> = found.filter(|(code, found)| code != found).collect();
        assert!(hidden.is_empty(), "{subject}: move the first of each pair before the second: {hidden:?}");
    }
}

#[test]
fn released_codes_keep_their_parameters_and_their_stored_text_is_still_recovered() {
    let lines: Vec<_> =
        include_str!("../catalogue/released.tsv").lines().filter(|line| !line.starts_with('#')).collect();
    assert!(lines.len() >= 712);
    for line in lines {
        let mut cells = line.split('\t');
        let [subject, code, parameters, text] = [(); 4].map(|()| cells.next().unwrap_or_default());
        let definitions = SUBJECTS.iter().filter(|(name, _)| *name == subject).flat_map(|(_, all)| *all);
        let present: Vec<_> = definitions.filter(|known| known.code == code).collect();
        assert_eq!(present.len(), 1, "{subject} {code} was released");
        for name in parameters.split_whitespace() {
            assert!(
                present.iter().all(|known| known.parameters.contains(&name)),
                "{subject} {code} was released with the parameter {name}"
            );
        }
        if !text.is_empty() {
            assert_eq!(code_of_example(subject, text), code, "this may be stored, so add it to `formerly`: {text}");
        }
    }
}

#[test]
#[expect(clippy::disallowed_methods, reason = "the test compares files of the repository")]
fn the_table_of_the_console_and_the_page_of_the_manual_are_of_this_catalogue() {
    for (path, generated) in GENERATED {
        let written = std::fs::read_to_string(format!("{}/../../{path}", env!("CARGO_MANIFEST_DIR")));
        assert!(written.is_ok_and(|written| written == generated), "{path} is stale: run `make console`");
    }
}

#[test]
fn a_faulty_entry_stops_the_build_with_its_file_its_code_and_the_remedy() {
    let subjects = "[error]\ntitle = 'E'\nabout = ''\nfield = 'e'\n[row]\ntitle = 'R'\nabout = ''\nfield = 'e'";
    let sound = "[gone]\nen = '{name} is gone'\nzh = '{name} 不存在'\nde = '{name} fehlt'";
    let read = |name: &str, text: &str| {
        let files = [("error.toml", sound), (name, text)].map(|(name, text)| (name.to_owned(), text.to_owned()));
        catalogue::read(subjects, &files).map(|subjects| subjects.iter().map(|one| one.codes.len()).sum::<usize>())
    };
    assert_eq!(
        read("row.toml", "[a]\nen = '{b:meter} {c}'\nzh = '{b|number} 块'\nzh_omits = ['c']\nde = '{b} {c}'"),
        Ok(2)
    );
    for (text, fault) in [
        ("[a]\nen = 'x'", "a: has no Chinese text: write zh"),
        ("[a]\nen = 'x'\nzh = 'x'", "a: has no Chinese text: write zh"),
        ("[a]\nzh = '中'\nde = 'y'", "a: has no English text"),
        ("[a]\nen = '{b}'\nzh = '中'\nde = 'y'", "a: zh lacks {b}: add it, or list it in zh_omits"),
        ("[a]\nen = 'x'\nzh = '中 {b}'\nde = 'y'", "a: {b} is no parameter"),
        ("[a]\nen = '{b}'\nzh = '中 {b|loud}'\nde = 'y'", "a: loud is no filter"),
        ("[a]\nen = '{b|time}'\nzh = '中 {b}'\nde = 'y'", "a: the node applies no filter"),
        ("[a]\nen = '{b'\nzh = '中'\nde = 'y'", "a: a brace is not closed"),
        (
            "[a]\nen = 'x'\nzh = '中'\nde = 'y'\n[[a.case]]\nwhen.b = ['1']\nzh = '中'\nde = 'y'",
            "a: {b} is no parameter",
        ),
        ("[a]\nmeans = 'x'\nzh = '中'\nde = 'y'\nremedy_en = 'x'", "a: has no Chinese text: write remedy_zh"),
        ("[a]\nen = 'x'\nzh = '中'", "a: has no German text: write de"),
        ("[a]\nen = '{b}'\nzh = '中 {b}'\nde = 'y'", "a: de lacks {b}: add it, or list it in de_omits"),
        ("[a]\nmeans = 'x'\nzh = '中'\nde = 'y'\nremedy_zh = '中'", "a: has no German text: write remedy_de"),
        ("[a]\nen = 'x'\nzh = '中'\nde = 'y'\n[[a.case]]\nwhen = {}\nzh = '中'", "a: has no German text: write de"),
        ("[a]\nen = 'x'\nzh = '中'\nde = 'y'\nformats.b = 'day'", "a: {b} is no parameter"),
        ("[a]\nen = '{b}'\nzh = '{b}'\nde = '{b}'\nformats.b = 'loud'", "a: loud is no filter"),
        ("[a]\nen = 'x'\nhz = '中'", "unknown field `hz`"),
        ("[A_b]\nen = 'x'\nzh = '中'\nde = 'y'", "A_b: write small letters"),
        ("[a]\nrefines.code = 'b'\nzh = '中'\nde = 'y'", "a: refines b, which is no earlier error"),
        (sound, "gone: is in error.toml already"),
    ] {
        let said = read("row.toml", text).expect_err(text);
        assert!(said.starts_with("row.toml: ") && said.contains(fault), "{said}");
    }
    assert!(read("rows.toml", "").is_err_and(|said| said.contains("subjects.toml")));
}
