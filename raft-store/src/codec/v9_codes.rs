//! The codes of the audit log's texts, which follow an entry or a state that has such texts. Frozen.

use std::collections::BTreeMap;

use message_codes::Message;

use super::layout::{HasLayout, List};
use super::{CodecError, v1_entry};
use plant_state::Entry;

/// Code and parameters of each text, in the order of the texts. An empty code stands for none.
pub(super) type Codes = List<(String, List<(String, String)>)>;

pub(super) fn codes_of<'a>(texts: impl IntoIterator<Item = &'a Message>) -> Codes {
    let code = |text: &Message| (text.code.clone(), BTreeMap::from_iter(text.parameters.clone()).to_layout());
    List(texts.into_iter().map(code).collect())
}

pub(super) fn give_codes(texts: Vec<&mut Message>, codes: Codes) -> Result<(), CodecError> {
    if texts.len() != codes.0.len() {
        return Err(CodecError::impossible("audit log", format!("{} codes for {} texts", codes.0.len(), texts.len())));
    }
    for (text, (code, parameters)) in texts.into_iter().zip(codes.0) {
        let parameters: BTreeMap<String, String> = HasLayout::from_layout(parameters)?;
        (text.code, text.parameters) = (code, parameters.into_iter().collect());
    }
    Ok(())
}

pub(super) fn coded_entry(entry: v1_entry::Entry, codes: Codes) -> Result<Entry, CodecError> {
    let mut entry = Entry::from_layout(entry)?;
    give_codes(entry.audit_texts_mut(), codes)?;
    if entry.has_codes() { Ok(entry) } else { Err(CodecError::impossible("entry", "with a list of no codes")) }
}
