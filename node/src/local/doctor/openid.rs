//! Whether the company's OpenID provider answers, if people log in with its accounts.

use base::config;
use security::openid::OpenId;

use super::Finding;

const SUBJECT: &str = "openid";

pub(super) async fn examine(settings: &config::OpenId) -> Option<Finding> {
    let openid = match OpenId::new(settings) {
        Ok(openid) => openid?,
        Err(error) => {
            return Some(Finding::problem(SUBJECT, error.to_string(), "correct access.openid.authority_file"));
        }
    };
    Some(match openid.check().await {
        Ok(()) => Finding::ok(SUBJECT, format!("{} answers, and has published its keys", settings.issuer)),
        // Users of hearth's own can log in all the same.
        Err(error) => {
            let remedy = "correct the section [access.openid] (authority_file is for a certificate of the company), or see that this \
                          machine reaches the provider";
            Finding::warning(SUBJECT, error.to_string(), remedy)
        }
    })
}
