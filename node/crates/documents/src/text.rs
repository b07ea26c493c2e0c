//! A document as the text of an e-mail. Tables are left to the attached file.

use crate::document::{Block, Document};
use crate::words::HOME;

/// With the small print in brackets.
fn one_line(text: &str) -> String {
    let mut lines = text.lines().filter(|line| !line.is_empty());
    let first = lines.next().unwrap_or_default().to_owned();
    lines.fold(first, |text, small| format!("{text} ({small})"))
}

pub fn subject(document: &Document) -> String {
    let home = document.facts.iter().find(|[name, _]| name == document.language.pick(HOME));
    [document.title.as_str()].into_iter().chain(home.map(|[_, path]| path.as_str())).collect::<Vec<_>>().join(" · ")
}

/// `link` leads to the resident's page.
pub fn body(document: &Document, is_attached: bool, link: Option<&str>) -> String {
    let language = document.language;
    let named =
        |name: &str, value: &str| format!("{}{}{}", one_line(name), language.pick([": ", "：", ": "]), one_line(value));
    let mut paragraphs = vec![document.title.clone()];
    paragraphs.push(Vec::from_iter(document.facts.iter().map(|[name, value]| named(name, value))).join("\n"));
    for block in &document.blocks {
        paragraphs.push(match block {
            Block::Result([name, value]) => named(name, value),
            Block::Text(text) | Block::Warning(text) => text.clone(),
            Block::Chart(chart) if !is_attached => chart
                .bars
                .iter()
                .fold(chart.title.clone(), |text, bar| format!("{text}\n- {}", named(&bar.name, &bar.value))),
            Block::Chart(_) | Block::Table(_) | Block::Links(..) => continue,
        });
    }
    let attached = [
        "The attached file shows how this comes about.",
        "详细计算见附件。",
        "Wie sich dies ergibt, zeigt die Datei im Anhang.",
    ];
    paragraphs.extend(is_attached.then(|| language.pick(attached).to_owned()));
    let page = [
        "Your use and your statements, at a link that is for you alone:\n#",
        "查看用热量和账单（此链接仅供本人使用）：\n#",
        "Ihr Verbrauch und Ihre Abrechnungen, unter einem Link nur für Sie:\n#",
    ];
    paragraphs.extend(link.map(|link| language.fill(page, &link)));
    let signature = |it: &api_messages::admin::Issuer| format!("-- \n{}\n{}\n{}", it.name, it.address, it.contact);
    paragraphs.extend(document.issuer.as_ref().map(signature));
    paragraphs.join("\n\n").trim_end().to_owned() + "\n"
}
