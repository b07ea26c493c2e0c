//! TLS, certificates, tokens and OpenID Connect.

pub mod caller;
pub mod http_client;
pub mod openid;
pub mod tls;
pub mod token;
pub mod webhook;
