//! How this program is let into a cluster: by the file that `hearth init` writes for the person who typed it.

use std::collections::BTreeMap;
use std::net::SocketAddr;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context as _, Result};
use serde::Deserialize;
use tonic::metadata::{Ascii, MetadataValue};
use tonic::service::Interceptor;
use tonic::service::interceptor::InterceptedService;
use tonic::transport::{Certificate, Channel, ClientTlsConfig, Endpoint};
use tonic::{Request, Status};

/// Names this file to `hearth`.
pub const CONTEXTS_VARIABLE: &str = "HEARTH_CONTEXTS";

/// An encrypted connection to a node, on which every request shows the person's token.
pub type Console = InterceptedService<Channel, ShowToken>;

#[derive(Deserialize)]
struct Contexts {
    current: String,
    context: BTreeMap<String, Access>,
}

/// What the file says of the cluster in use.
#[derive(Debug, Clone, Deserialize)]
pub struct Access {
    cluster: String,
    token: String,
    authority: String,
}

/// Writes the token into every request.
#[derive(Debug, Clone)]
pub struct ShowToken(MetadataValue<Ascii>);

impl Interceptor for ShowToken {
    fn call(&mut self, mut request: Request<()>) -> Result<Request<()>, Status> {
        request.metadata_mut().insert("authorization", self.0.clone());
        Ok(request)
    }
}

impl Access {
    pub fn load(contexts: &Path) -> Result<Self> {
        let text = std::fs::read_to_string(contexts).with_context(|| contexts.display().to_string())?;
        let Contexts { current, mut context } =
            toml::from_str(&text).with_context(|| contexts.display().to_string())?;
        context.remove(&current).with_context(|| format!("{} has no context {current}", contexts.display()))
    }

    /// The same cluster, for the owner of another token.
    #[must_use]
    pub fn with_token(self, token: &str) -> Self {
        Self { token: token.to_owned(), ..self }
    }

    /// A connection that is made when it is first used.
    pub fn console(&self, address: SocketAddr, connect_limit: Duration) -> Result<Console> {
        let tls = ClientTlsConfig::new()
            .ca_certificate(Certificate::from_pem(&self.authority))
            .domain_name(format!("{}.hearth.internal", self.cluster));
        let endpoint = Endpoint::from_shared(format!("https://{address}")).with_context(|| address.to_string())?;
        let endpoint = endpoint.tls_config(tls).context("the cluster's authority")?;
        let channel = endpoint.connect_timeout(connect_limit).tcp_nodelay(true).connect_lazy();
        let token = format!("Bearer {}", self.token).parse().context("the person's token")?;
        Ok(InterceptedService::new(channel, ShowToken(token)))
    }
}
