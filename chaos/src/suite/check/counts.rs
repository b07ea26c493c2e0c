//! The tables that hearth derives from others.

use super::{Evidence, Findings};

/// An entry that is marked as outdated is not read until it is rebuilt, and is no violation.
pub fn check(evidence: &Evidence, findings: &mut Findings) {
    for compared in &evidence.history.derived {
        findings.checked += compared.entries;
        if compared.wrong > 0 {
            let tables = compared.tables.join(", ");
            let text = format!("{} entries of {tables} differ from their source", compared.wrong);
            findings.violation(evidence.history.span.to, text);
        }
    }
}
