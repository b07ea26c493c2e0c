//! Writes the tables of `codes/words.toml` as Rust, and as TypeScript for the console.

use std::collections::BTreeMap;

use super::generate::{NOTICE, each};

/// By table and keyword: English, Chinese and German.
pub type Tables = BTreeMap<String, BTreeMap<String, [String; 3]>>;

pub fn rust(tables: &Tables) -> String {
    let tables = each(tables, |(name, words)| {
        format!("pub const {}: &super::Words = &{:?};\n", name.to_uppercase(), Vec::from_iter(words))
    });
    format!("/// The tables of `codes/words.toml`.\n#[allow(missing_docs)]\npub mod words {{\n{tables}}}\n")
}

pub fn typescript(tables: &Tables) -> String {
    let tables = each(tables, |(name, words)| {
        let words = each(words, |(keyword, texts)| format!("  {keyword:?}: {texts:?},\n"));
        format!("\nexport const {}: Words = {{\n{words}}};\n", name.to_uppercase())
    });
    format!("// {NOTICE}\nimport type {{ Words }} from \"../table\";\n{tables}")
}
