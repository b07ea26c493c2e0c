//! `hearth authority`: the authority that signs the nodes' certificates.

use std::path::{Path, PathBuf};

use api_messages::admin as api;
use clap::Subcommand;
use client::confirm::confirm;
use client::failure::Failure;
use client::format::utc_time;
use client::output::{List, Out};
use client::session::Session;
use client::{json, output};

#[derive(Debug, Subcommand)]
pub enum Command {
    /// List the trusted certificate authorities, their fingerprints and the nodes that use them
    List,
    /// Print the certificate for browsers to import; it is valid only for the nodes' names and addresses
    BrowserCertificate,
    /// Rotate to a new certificate authority (CA), or to your own; running nodes get new certificates within seconds
    ///
    /// The old one stays trusted until `hearth authority remove-old`, so that nodes that are down can return.
    Replace {
        /// PEM certificate of your own CA, instead of a generated one
        #[arg(long, value_name = "FILE", requires = "authority_key")]
        authority: Option<PathBuf>,
        /// PEM private key of that CA. Every node stores a copy
        #[arg(long, value_name = "FILE", requires = "authority")]
        authority_key: Option<PathBuf>,
        /// Replace without asking
        #[arg(long, short)]
        yes: bool,
    },
    /// Stop trusting earlier certificate authorities, once no node uses them
    RemoveOld {
        /// Remove without asking
        #[arg(long, short)]
        yes: bool,
    },
}

pub async fn run(command: Command, session: &Session, out: Out) -> Result<(), Failure> {
    let mut access = session.access();
    let reply = match command {
        Command::List => access.list_authorities(api::ListAuthoritiesRequest {}).await.map_err(Failure::of_read)?,
        Command::BrowserCertificate => return browser_certificate(session, out).await,
        Command::Replace { authority, authority_key, yes } => {
            let (certificate, key) = (read(authority.as_deref())?, read(authority_key.as_deref())?);
            confirm("the authority of this cluster", "be replaced, and all nodes get new certificates", yes)?;
            access
                .replace_authority(api::ReplaceAuthorityRequest { certificate, key })
                .await
                .map_err(Failure::of_change)?
        }
        Command::RemoveOld { yes } => {
            let effect = "not be trusted any more: whoever has not used `hearth` since the change has to log in again";
            confirm("the authorities before the present one", effect, yes)?;
            access.remove_old_authorities(api::RemoveOldAuthoritiesRequest {}).await.map_err(Failure::of_change)?
        }
    };
    let authorities = reply.into_inner().authorities;
    out.list(&List::of("authorities", &authorities), || text(&authorities))
}

async fn browser_certificate(session: &Session, out: Out) -> Result<(), Failure> {
    let reply = session.access().get_browser_certificate(api::GetBrowserCertificateRequest {}).await;
    let reply = reply.map_err(Failure::of_read)?.into_inner();
    eprintln!("this certificate is valid only for {}: import it as an authority for websites", reply.names.join(", "));
    out.show(|| json::message(&reply), || reply.certificate.trim_end().to_owned())
}

/// Empty without a file: then the cluster makes an authority.
fn read(file: Option<&Path>) -> Result<String, Failure> {
    let Some(path) = file else { return Ok(String::new()) };
    let refused = |why: String| Failure::Refused(format!("{}: {why}", path.display()));
    match base::encoding::read_file(path) {
        Ok(text) if text.is_empty() => Err(refused("the file is empty".to_owned())),
        read => read.map_err(|error| refused(error.to_string())),
    }
}

fn text(authorities: &[api::Authority]) -> String {
    let last = authorities.len().saturating_sub(1);
    let rows = authorities.iter().enumerate().map(|(place, authority)| {
        let nodes: Vec<_> = authority.nodes.iter().map(u64::to_string).collect();
        let signs = if place == last { "signs" } else { "old" };
        [signs.to_owned(), nodes.join(","), utc_time(authority.ends_at), authority.fingerprint.clone()]
    });
    output::table(["", "nodes", "until (UTC)", "fingerprint (SHA-256)"], &[], rows)
}
