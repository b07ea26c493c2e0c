//! The three kinds of receiver.

use std::path::PathBuf;

use base::config::Config;
use jiff::tz::TimeZone;
use plant_state::outlets::OutletSettings;

use super::broker::Broker;
use super::delivery::Delivery;
use super::folder::Folder;
use super::home_assistant::HomeAssistant;
use super::pacing::OutletFailure;
use super::settings::{Target, authority_path};
use super::webhook::Webhook;
use crate::Feed;

pub(super) enum Receiver {
    Webhook(Box<Webhook>),
    Broker(Box<Broker>),
    Folder(Folder),
}

impl Receiver {
    pub(super) fn new(outlet: &str, settings: &OutletSettings, feed: &Feed, config: &Config) -> Result<Self, String> {
        if settings.secrets.is_none() {
            return Err("its URL and secret were not in the backup, which was not encrypted: set both again".to_owned());
        }
        let file = |path: PathBuf| config.certificate_file(&path);
        Ok(match Target::of(settings).map_err(|wrong| wrong.text)? {
            Target::Webhook { url, secret, headers } => Self::Webhook(Box::new(Webhook::new(
                url,
                secret,
                headers,
                authority_path(settings).map(file).as_deref(),
            )?)),
            Target::Broker { mut broker, topic } => {
                broker.authority_file = broker.authority_file.map(file);
                broker.certificate_file = broker.certificate_file.map(file);
                let home_assistant =
                    settings.home_assistant.then(|| HomeAssistant::new(feed.clone(), outlet, settings, &topic, config));
                Self::Broker(Box::new(Broker::new(broker, topic, home_assistant)))
            }
            Target::Folder(path) => Self::Folder(Folder::new(path)),
        })
    }

    /// The most readings of one delivery.
    pub(super) const fn readings_at_once(&self) -> usize {
        match self {
            Self::Webhook(webhook) => webhook.readings_at_once(),
            Self::Broker(broker) => broker.readings_at_once(),
            Self::Folder(_) => 20_000,
        }
    }

    /// Returns once the receiver has acknowledged it. `zone` is the plant's.
    pub(super) async fn deliver(&mut self, delivery: &Delivery<'_>, zone: &TimeZone) -> Result<(), OutletFailure> {
        match self {
            Self::Webhook(webhook) => webhook.deliver(delivery).await,
            Self::Broker(broker) => broker.deliver(delivery).await,
            Self::Folder(folder) => Ok(folder.deliver(delivery, zone).await?),
        }
    }

    pub(super) async fn update_home_assistant(&mut self) -> Result<(), OutletFailure> {
        match self {
            Self::Broker(broker) => Box::pin(broker.update_home_assistant()).await,
            Self::Webhook(_) | Self::Folder(_) => Ok(()),
        }
    }
}
