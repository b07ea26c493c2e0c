//! Writes the catalogue of codes as Rust, as TypeScript for the console, and as a page of the manual.

use super::catalogue::{Case, Entry, FILTERS, Labels, Subject, Texts};

pub const NOTICE: &str = "Generated from protocol/codes by `make codes`. Do not edit.";

/// The subjects whose Chinese and German a node writes into files.
const TRANSLATED: [&str; 4] = ["finding", "indication", "reason", "remark"];

const PAGE_HEAD: &str = "\
# Codes

Problems, events, errors and other messages have an English text for people, and a code with parameters for programs. The text may
change; a code and the names of its parameters stay. Parameters are text; times are Unix milliseconds unless their name says
otherwise. A later release may add codes, so show the text of one that you do not know.

| where | code | parameters |
|---|---|---|
| The error of a call | metadata `hearth-code` | metadata `hearth-parameters-bin`: a JSON object, each value shortened to 1,024 bytes |
| Messages of the API, and `-o json` | field `code` | field `parameters` |
| The result of an audit log entry | `result_code` | `result_parameters` |
| Why a line is with its node | `why_code` | `why_parameters` |

Internal errors, and errors passed on from a library or another system, have no code. In the texts below a parameter stands in
braces; `{meters:meter}` is a number with its noun, as in `2 meters`.
";

pub fn each<T>(items: impl IntoIterator<Item = T>, text: impl FnMut(T) -> String) -> String {
    items.into_iter().map(text).collect()
}

/// A module for each subject, with a struct for each code.
pub fn rust(subjects: &[Subject]) -> String {
    let modules = each(subjects, |Subject { name, title, codes, .. }| {
        let all = each(codes, |entry| definition(entry, TRANSLATED.contains(&name.as_str())) + ",\n");
        let types = each(codes.iter().enumerate(), rust_type);
        format!(
            "/// {title}.\n#[allow(missing_docs, clippy::indexing_slicing)]\npub mod {name} {{\nuse super::Definition;\n\
             pub static ALL: &[Definition] = &[\n{all}];\n{types}}}\n"
        )
    });
    let list = each(subjects, |Subject { name, .. }| format!("({name:?}, {name}::ALL),"));
    format!("{modules}#[cfg(test)]\nstatic SUBJECTS: &[(&str, &[Definition])] = &[{list}];\n")
}

fn definition(entry: &Entry, is_translated: bool) -> String {
    let Entry { code, parameters, .. } = entry;
    let texts: Vec<_> = entry.en.iter().filter(|_| entry.means.is_none()).chain(&entry.formerly).collect();
    let templates: Vec<_> = entry.refines.iter().filter(|(name, _)| *name != "code").collect();
    let refines =
        entry.refines.get("code").map_or("None".to_owned(), |code| format!("Some(({code:?}, &{templates:?}))"));
    let means = entry.means.as_deref().unwrap_or_default();
    let fields = format!("code: {code:?}, parameters: &{parameters:?}, means: {means:?}, texts: &{texts:?}");
    let advice = match (&entry.means, entry.texts()) {
        (None, [_, Some(text), _, Some(en), Some(zh), Some(de)]) => {
            format!("Some(super::Advice {{ zh: {text:?}, remedy_en: {en:?}, remedy_zh: {zh:?}, remedy_de: {de:?} }})")
        }
        _ => "None".to_owned(),
    };
    let series =
        entry.labels.as_ref().map(|Labels { value: [value, ..], expected: [expected, ..], .. }| [value, expected]);
    let name = entry.labels.as_ref().map(|labels| &labels.name);
    let translations = if is_translated { translations(entry) } else { String::new() };
    let fields = format!("{fields}, name: {name:?}, translations: &[{translations}]");
    format!("Definition {{ {fields}, refines: {refines}, advice: {advice}, series: {series:?} }}")
}

fn translations(entry: &Entry) -> String {
    let conditions = |case: &Case| each(&case.when, |(name, values)| format!("({name:?}, &{values:?}),"));
    let cases = entry.case.iter().map(|case| (conditions(case), case.texts()));
    let translation = |(when, [_, zh, de, ..]): (String, Texts<'_>)| {
        let (zh, de) = (formatted(entry, zh?), formatted(entry, de?));
        Some(format!("super::Translation {{ when: &[{when}], zh: {zh:?}, de: {de:?} }},"))
    };
    cases.chain([(String::new(), entry.texts())]).filter_map(translation).collect()
}

/// With the filters of the entry's `formats` written into it.
fn formatted(entry: &Entry, text: &str) -> String {
    let add = |text: String, (name, filter)| text.replace(&format!("{{{name}}}"), &format!("{{{name}|{filter}}}"));
    entry.formats.iter().fold(text.to_owned(), add)
}

fn rust_type((index, entry): (usize, &Entry)) -> String {
    let capital =
        |word: &str| each(word.chars().take(1), |c| c.to_uppercase().to_string()) + word.get(1..).unwrap_or("");
    let (code, name) = (&entry.code, each(entry.code.split('-'), capital));
    let doc = format!("```text\n{}\n```", description(entry));
    let fields = each(&entry.parameters, |name| format!("pub r#{name}: String,"));
    let values = each(&entry.parameters, |name| format!("self.r#{name},"));
    let (made, by) = if entry.means.is_some() { ("Coded", "coded") } else { ("Message", "message") };
    format!(
        "#[doc = {doc:?}]\npub struct {name} {{ {fields} }}\nimpl {name} {{\npub const CODE: &str = {code:?};\n\
         pub fn build(self) -> super::{made} {{ ALL[{index}].{by}([{values}]) }}\n}}\n"
    )
}

fn description(entry: &Entry) -> &str {
    entry.means.as_deref().or(entry.en.as_deref()).unwrap_or_default()
}

/// A table for each subject. The English text that a node sends is left out, unless the console formats its parameters.
pub fn typescript(subjects: &[Subject]) -> String {
    let tables = each(subjects, |Subject { name, codes, .. }| {
        format!("\nexport const {}S: Table = {{\n{}}};\n", name.to_uppercase(), each(codes, typescript_entry))
    });
    let labelled =
        subjects.iter().flat_map(|subject| &subject.codes).filter_map(|it| Some((&it.code, it.labels.as_ref()?)));
    let labels = labelled.map(|(code, Labels { name, chart, value, expected })| {
        format!("  {code:?}: {{ name: {name:?}, chart: {chart:?}, value: {value:?}, expected: {expected:?} }},\n")
    });
    let tables = format!("{tables}\nexport const FINDING_LABELS: Labels = {{\n{}}};\n", labels.collect::<String>());
    let filters = FILTERS.map(|filter| format!("{filter:?}")).join(" | ");
    format!(
        "// {NOTICE}\nimport type {{ Labels, Table }} from \"../table\";\n\nexport type Filter = {filters};\n{tables}"
    )
}

fn typescript_entry(entry: &Entry) -> String {
    let wording = |when: String, texts: Texts<'_>| {
        let texts = ["en", "zh", "de", "remedyEn", "remedyZh", "remedyDe"].into_iter().zip(texts);
        let texts: Vec<_> =
            texts.filter_map(|(key, text)| Some(format!("{key}: {:?}", formatted(entry, text?)))).collect();
        format!("{{ {when}{} }}", texts.join(", "))
    };
    let cases = each(&entry.case, |case| wording(format!("when: {:?}, ", case.when), case.texts()) + ", ");
    let mut texts = entry.texts();
    if entry.means.is_none() && entry.formats.is_empty() {
        texts[0] = None;
    }
    let usual = wording(String::new(), texts);
    format!("  {:?}: [{cases}{usual}],\n", entry.code)
}

pub fn markdown(subjects: &[Subject]) -> String {
    let sections = each(subjects, |Subject { title, about, codes, .. }| {
        let lists_parameters = codes.iter().any(|entry| entry.means.is_some());
        let head = if lists_parameters { "| parameters | it says |\n|---" } else { "| it says |\n" };
        let rows = each(codes, |entry| {
            let parameters = if lists_parameters { entry.parameters.join(", ") + " | " } else { String::new() };
            format!("| `{}` | {parameters}{} |\n", entry.code, description(entry).replace('|', "\\|"))
        });
        format!("\n## {title}\n{about}\n\n| code {head}|---|---|\n{rows}")
    });
    format!("<!-- {NOTICE} -->\n{PAGE_HEAD}{sections}")
}
