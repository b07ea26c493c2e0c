//! The tables that hearth derives from others.

use super::{Evidence, Exemption, Findings};

/// No entry is wrong, and in time none is outdated any more.
pub fn check(evidence: &Evidence, findings: &mut Findings) {
    for compared in &evidence.history.derived {
        findings.checked += compared.entries;
        let tables = compared.tables.join(", ");
        if compared.outdated > 0 {
            let text = format!("{} outdated entries of {tables} were not rebuilt", compared.outdated);
            findings.failure(Some(Exemption::TimeLimit), evidence.history.span.to, text);
        }
        if compared.wrong > 0 {
            let text = format!("{} entries of {tables} differ from their source", compared.wrong);
            findings.violation(evidence.history.span.to, text);
        }
    }
}
