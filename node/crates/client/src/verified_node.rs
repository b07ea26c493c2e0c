//! A node to which nobody is logged in yet: it is trusted only after somebody has compared its cluster's fingerprint.

use std::io::IsTerminal as _;

use security::tls::connector::{Answering, Trust};
use security::tls::{certificate, credentials};

use super::confirm::ask;
use super::contexts::Contexts;
use super::failure::Failure;
use crate::session::Session;

/// A node that answers, and is of the right cluster.
pub struct VerifiedNode {
    pub first: String,
    pub answering: Answering,
}

impl VerifiedNode {
    pub async fn connect(&self) -> Result<Session, Failure> {
        let Self { first, answering } = self;
        let config =
            credentials::client(&answering.authority, None).map_err(|error| Failure::Refused(error.to_string()))?;
        Session::connect(first, Trust::Console(config), certificate::cluster_name(&answering.name.cluster)).await
    }
}

/// Who answers is who he says only if a person has compared the fingerprint, or it was known before.
pub fn check_fingerprint(expected: Option<&str>, at: &str, answering: &Answering) -> Result<(), Failure> {
    let fingerprint = certificate::hex(&answering.fingerprint);
    match expected {
        Some(expected) if expected.eq_ignore_ascii_case(&fingerprint) => Ok(()),
        Some(expected) => Err(Failure::Refused(format!(
            "{at} has the fingerprint {fingerprint}, not {expected}: it is another cluster, or somebody between you and it"
        ))),
        None if Contexts::knows(&answering.name.cluster, &answering.authority) => Ok(()),
        None => {
            let cluster = &answering.name.cluster;
            eprintln!("{at} says that it is cluster {cluster}, with the fingerprint\n  {fingerprint}");
            if !std::io::stdin().is_terminal() {
                let text = "this cluster is not known here: if its fingerprint is right, repeat the command with --fingerprint";
                return Err(Failure::Refused(text.to_owned()));
            }
            ask("An administrator sees the right one with `hearth authority list`. Is it the same")
        }
    }
}
