//! Registers a radio network with hearth.

use anyhow::{Context as _, Result};
use api_messages::admin::lines_client::LinesClient;
use api_messages::admin::meters_client::MetersClient;
use api_messages::admin::radio_client::RadioClient;
use api_messages::admin::{
    AddKeysRequest, CreateDeliveryTokenRequest, ImportLinesRequest, ImportMetersRequest, LineSpec, MeterSpec, NewKey,
};

use crate::programs::{Console, IMPORT_ROWS, whole};

#[derive(Debug, Clone)]
pub struct Source {
    pub name: &'static str,
    pub meters: Vec<MeterSpec>,
    pub keys: Vec<NewKey>,
}

impl Source {
    /// Gives a delivery token. It is made last, so a node that accepts it knows all meters and keys.
    ///
    /// After a failure it may be repeated.
    pub async fn register(&self, console: Console) -> Result<String> {
        add_line(console.clone(), self.name, "push://").await?;
        for part in self.meters.chunks(IMPORT_ROWS) {
            let request = ImportMetersRequest { meters: part.to_vec(), ..Default::default() };
            whole(MetersClient::new(console.clone()).import(request).await.context("import of meters")?.get_ref())?;
        }
        let mut radio = RadioClient::new(console);
        for part in self.keys.chunks(IMPORT_ROWS) {
            radio.add_keys(AddKeysRequest { keys: part.to_vec(), ..Default::default() }).await.context("the keys")?;
        }
        let request = CreateDeliveryTokenRequest { line: self.name.to_owned(), name: "gateways".to_owned() };
        Ok(radio.create_delivery_token(request).await.context("a delivery token")?.into_inner().token)
    }
}

pub async fn add_line(console: Console, name: &str, endpoint: &str) -> Result<()> {
    let line = LineSpec { name: name.to_owned(), endpoint: endpoint.to_owned(), ..LineSpec::default() };
    let request = ImportLinesRequest { lines: vec![line], ..Default::default() };
    whole(LinesClient::new(console).import(request).await.with_context(|| format!("line {name}"))?.get_ref())
}
