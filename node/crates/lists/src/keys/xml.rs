//! The texts of an XML document, by the records that they stand in.

use quick_xml::events::Event;

/// What is met in a document.
pub(super) enum Item<'a> {
    /// The name of an element, and the text at its end.
    Text(&'a str, &'a str),
    /// The end of an element that has this name.
    End(&'a str),
}

/// Calls `visit` in the order of the document. `damaged` is the error of one that is not well-formed or is cut off.
pub(super) fn walk<E>(
    document: &str,
    damaged: impl Fn() -> E,
    mut visit: impl FnMut(Item<'_>) -> Result<(), E>,
) -> Result<(), E> {
    let (mut reader, mut text, mut depth) = (quick_xml::Reader::from_str(document), String::new(), 0_usize);
    loop {
        match reader.read_event().map_err(|_| damaged())? {
            Event::Start(_) => {
                depth += 1;
                text.clear();
            }
            Event::Text(part) => text.push_str(&part.xml10_content()),
            Event::CData(part) => text.push_str(&part.xml10_content()),
            Event::End(tag) => {
                let name = tag.local_name();
                if !text.trim().is_empty() {
                    visit(Item::Text(name.as_ref(), text.trim()))?;
                }
                visit(Item::End(name.as_ref()))?;
                depth = depth.saturating_sub(1);
                text.clear();
            }
            Event::Eof if depth == 0 => return Ok(()),
            Event::Eof => return Err(damaged()),
            _ => {}
        }
    }
}
