//! What was taken from residents' accounts: links and names.

use super::{Evidence, Findings};

pub fn taken_back(evidence: &Evidence, findings: &mut Findings) {
    let residents = &evidence.history.residents;
    for used in &residents.link_uses {
        findings.expect(!used.is_accepted, used.at, || {
            format!("{} showed a page for a link that was revoked at {}", used.node, evidence.time(used.revoked))
        });
    }
    let Some(named) = &residents.named_at_end else { return };
    for (account, erased) in &residents.erasures {
        findings.expect(!named.contains(account), *erased, || format!("{account} was erased, and has its name again"));
    }
}
