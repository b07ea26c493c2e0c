//! Reads the catalogue of codes and checks it. `codes/README.md` describes the files.

use std::collections::BTreeMap;

use serde::Deserialize;
use serde::de::DeserializeOwned;
use toml::Spanned;

use super::template::{Step, first_step, render};

/// The console has a function for each.
pub const FILTERS: [&str; 13] = [
    "changes", "day", "decimal", "distance", "end", "flag", "flags", "number", "percent", "reason", "seconds", "term",
    "time",
];

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Subject {
    #[serde(skip)]
    pub name: String,
    pub title: String,
    pub about: String,
    field: String,
    #[serde(skip)]
    pub codes: Vec<Entry>,
}

#[derive(Debug, Default, Deserialize)]
#[serde(default, deny_unknown_fields)]
pub struct Entry {
    #[serde(skip)]
    pub code: String,
    /// Present where the node composes the English text itself.
    pub means: Option<String>,
    pub parameters: Vec<String>,
    pub en: Option<String>,
    pub zh: Option<String>,
    zh_omits: Vec<String>,
    pub de: Option<String>,
    de_omits: Vec<String>,
    pub remedy_en: Option<String>,
    pub remedy_zh: Option<String>,
    pub remedy_de: Option<String>,
    /// The filter of a parameter, in all languages.
    pub formats: BTreeMap<String, String>,
    pub case: Vec<Case>,
    /// `code`, and a template for each parameter of that code.
    pub refines: BTreeMap<String, String>,
    pub formerly: Vec<String>,
    pub labels: Option<Labels>,
}

/// Of a finding and its evidence, in English, Chinese and German.
#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Labels {
    pub name: [String; 3],
    pub chart: [String; 3],
    pub value: [String; 3],
    pub expected: [String; 3],
}

#[derive(Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Case {
    pub when: BTreeMap<String, Vec<String>>,
    pub en: Option<String>,
    pub zh: Option<String>,
    pub de: Option<String>,
    pub remedy_en: Option<String>,
    pub remedy_zh: Option<String>,
    pub remedy_de: Option<String>,
}

/// A text and its remedy, each in English, Chinese and German.
pub type Texts<'a> = [Option<&'a String>; 6];

impl Case {
    pub fn texts(&self) -> Texts<'_> {
        [&self.en, &self.zh, &self.de, &self.remedy_en, &self.remedy_zh, &self.remedy_de].map(Option::as_ref)
    }
}

/// `files` are names with their content. The error names the file, the code and the remedy.
pub fn read(subjects: &str, files: &[(String, String)]) -> Result<Vec<Subject>, String> {
    let subjects = tables::<Subject>("subjects.toml", subjects)?;
    let subject_of = |file: &str| file.split('.').next().unwrap_or_default().to_owned();
    if let Some((file, _)) = files.iter().find(|(file, _)| !subjects.iter().any(|(name, _)| *name == subject_of(file)))
    {
        return Err(format!("{file}: its name does not begin with a subject of subjects.toml"));
    }
    let (mut done, mut files_of_codes) = (Vec::<Subject>::new(), BTreeMap::new());
    for (name, mut subject) in subjects {
        for (file, text) in files.iter().filter(|(file, _)| subject_of(file) == name) {
            for (code, mut entry) in tables::<Entry>(file, text)? {
                let at = |fault: String| format!("{file}: {code}: {fault}");
                if let Some(other) = files_of_codes.insert((subject.field.clone(), code.clone()), file) {
                    return Err(at(format!("is in {other} already: choose another code")));
                }
                if entry.labels.is_some() != (name == "finding") {
                    return Err(at(
                        "findings have labels.name, .chart, .value and .expected, and nothing else has".to_owned()
                    ));
                }
                entry.code.clone_from(&code);
                let errors = done.iter().find(|subject| subject.name == "error").unwrap_or(&subject);
                entry.complete(&errors.codes).and_then(|()| entry.check()).map_err(at)?;
                subject.codes.push(entry);
            }
        }
        done.push(Subject { name, ..subject });
    }
    Ok(done)
}

/// In the order of the file.
fn tables<T: DeserializeOwned>(file: &str, text: &str) -> Result<Vec<(String, T)>, String> {
    let tables: BTreeMap<Spanned<String>, T> = toml::from_str(text).map_err(|error| format!("{file}: {error}"))?;
    let mut tables = Vec::from_iter(tables);
    tables.sort_by_key(|(name, _)| name.span().start);
    Ok(tables.into_iter().map(|(name, table)| (name.into_inner(), table)).collect())
}

fn steps(template: &str) -> impl Iterator<Item = Step<'_>> {
    std::iter::successors(first_step(template), |step| first_step(step.rest))
}

fn is_name(name: &str, separator: char) -> bool {
    let is_allowed = |c: char| c.is_ascii_lowercase() || c.is_ascii_digit() || c == separator;
    name.starts_with(|c: char| c.is_ascii_lowercase()) && name.chars().all(is_allowed)
}

fn check_filter(filter: &str) -> Result<(), String> {
    if FILTERS.contains(&filter) {
        return Ok(());
    }
    Err(format!("{filter} is no filter: use one of {}", FILTERS.join(", ")))
}

/// What is said in one language is said in Chinese and German. The English may be the node's own.
fn check_translated(texts: [Option<&String>; 3], prefix: &str) -> Result<(), String> {
    match texts {
        [None, None, None] | [_, Some(_), Some(_)] => Ok(()),
        [_, None, _] => Err(format!("has no Chinese text: write {prefix}zh")),
        [.., None] => Err(format!("has no German text: write {prefix}de")),
    }
}

impl Entry {
    pub fn texts(&self) -> Texts<'_> {
        [&self.en, &self.zh, &self.de, &self.remedy_en, &self.remedy_zh, &self.remedy_de].map(Option::as_ref)
    }

    /// Works out the English of a refined error, and the parameters of an English text.
    fn complete(&mut self, errors: &[Self]) -> Result<(), String> {
        if let Some(code) = self.refines.get("code") {
            let general = errors.iter().find(|error| error.code == *code);
            let general = general.ok_or_else(|| format!("refines {code}, which is no earlier error"))?;
            for name in &general.parameters {
                self.refines.entry(name.clone()).or_insert_with(|| format!("{{{name}}}"));
            }
            let value = |name: &str| self.refines.get(name).cloned().unwrap_or_default();
            self.en = general.en.as_deref().map(|text| render(text, value));
        }
        if self.means.is_none() {
            for step in steps(self.en.as_deref().ok_or("has no English text: write en")?) {
                if step.filter.is_some() {
                    return Err("the node applies no filter: remove it from en".to_owned());
                }
                if !self.parameters.iter().any(|name| name == step.name) {
                    self.parameters.push(step.name.to_owned());
                }
            }
        }
        Ok(())
    }

    fn check(&self) -> Result<(), String> {
        if !is_name(&self.code, '-') || !self.parameters.iter().all(|name| is_name(name, '_')) {
            return Err("write small letters and digits, with - in a code and _ in a parameter".to_owned());
        }
        // Some names of the standards, such as SER, are the same in all languages.
        let is_chinese = |text: &String| !text.is_ascii() || text.contains('{') || text.contains(char::is_uppercase);
        let zh = self.zh.as_ref().filter(|text| is_chinese(text)).ok_or("has no Chinese text: write zh")?;
        let de = self.de.as_ref().filter(|text| !text.is_empty()).ok_or("has no German text: write de")?;
        for texts in self.case.iter().map(Case::texts).chain([self.texts()]) {
            let [en, zh, de, remedy_en, remedy_zh, remedy_de] = texts;
            check_translated([en, zh, de], "")?;
            check_translated([remedy_en, remedy_zh, remedy_de], "remedy_")?;
            texts.into_iter().flatten().try_for_each(|text| self.check_text(text))?;
        }
        self.formerly.iter().try_for_each(|text| self.check_text(text))?;
        self.formats.values().try_for_each(|filter| check_filter(filter))?;
        let conditions = self.case.iter().flat_map(|case| case.when.keys());
        conditions.chain(self.formats.keys()).try_for_each(|name| self.check_parameter(name))?;
        self.check_complete("zh", zh, &self.zh_omits)?;
        self.check_complete("de", de, &self.de_omits)
    }

    /// A translation has all parameters but those that it `omits`.
    fn check_complete(&self, key: &str, text: &str, omits: &[String]) -> Result<(), String> {
        omits.iter().try_for_each(|name| self.check_parameter(name))?;
        let is_missing = |name: &&String| !omits.contains(name) && steps(text).all(|step| step.name != *name);
        match self.parameters.iter().find(is_missing).filter(|_| self.means.is_none()) {
            Some(name) => Err(format!("{key} lacks {{{name}}}: add it, or list it in {key}_omits")),
            None => Ok(()),
        }
    }

    fn check_text(&self, text: &str) -> Result<(), String> {
        if render(text, |_| String::new()).contains(['{', '}']) {
            return Err(format!("a brace is not closed, or not opened: {text}"));
        }
        steps(text).try_for_each(|step| step.filter.map_or(Ok(()), check_filter).and(self.check_parameter(step.name)))
    }

    fn check_parameter(&self, name: &str) -> Result<(), String> {
        if self.parameters.iter().any(|known| known == name) {
            return Ok(());
        }
        Err(format!("{{{name}}} is no parameter: it has [{}]", self.parameters.join(", ")))
    }
}
