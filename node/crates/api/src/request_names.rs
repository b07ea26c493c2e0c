//! Checks what a request names against the caller's area, before its call runs. `protocol/proto/names.toml` says which fields those are.

use api_messages::names::{Name, names_in};
use billing::Mailing;
use message_codes::Message;
use plant_state::State;
use plant_state::plant::Selector;
use tonic::Status;

use crate::Admin;
use crate::names::{find_line, find_meter};

/// Before a gRPC message: whether it is compressed, and its length.
pub const FRAME_HEAD_BYTES: usize = 5;

impl Admin {
    /// `body` is that of a request of `call`. One that cannot be read is left to the call, which refuses it.
    pub(crate) async fn check_names(&self, call: &str, body: &[u8]) -> Result<(), Status> {
        let names = first_message(body).and_then(|message| names_in(call, message).ok()).unwrap_or_default();
        let act = Message::uncoded(call.trim_start_matches('/'));
        for name in names {
            self.check_name(&act, &name).await?;
        }
        Ok(())
    }

    async fn check_name(&self, act: &Message, name: &Name) -> Result<(), Status> {
        match name {
            Name::Meter(name) => self.refuse_hidden(|state| find_meter(state, name).map(drop)),
            Name::MeterId(id) => self.refuse_hidden(|state| find_meter(state, &format!("#{id}")).map(drop)),
            Name::Line(name) => self.refuse_hidden(|state| find_line(state, name).map(drop)),
            Name::Account(number) if number.trim().is_empty() => Ok(()),
            Name::Account(number) => self.check_account(number).await,
            Name::Run(0) => Ok(()),
            Name::Run(run) => self.check_run(*run).await,
            Name::Mailing(name) => match Mailing::parse(name.trim()) {
                Ok(Mailing::Run(run)) => self.check_run(run).await,
                Ok(Mailing::Month(_)) | Err(_) => Ok(()),
            },
            Name::Issuer(name) => self.check_issuer(act, name.trim()).await,
            Name::Tariff(name) => self.check_tariff(act, name.trim()).await,
            Name::Place(labels) => {
                let given = labels.iter().map(|(label, value)| (label.clone(), value.trim().to_owned()));
                let place: Selector = given.filter(|(_, value)| !value.is_empty()).collect();
                let path = || billing::parse_place(labels).map_or_else(|_| place.to_string(), |place| place.path());
                if self.excludes(&place) { Err(self.outside_area(act, &path())) } else { Ok(()) }
            }
        }
    }

    /// What `find` finds in the whole state, it has to find in the caller's part. Whether anything else exists is up to the call.
    fn refuse_hidden(&self, find: impl Fn(&State) -> Result<(), Status>) -> Result<(), Status> {
        let applied = self.cluster.state();
        if find(&applied.state).is_ok() { find(&self.visible(applied).state) } else { Ok(()) }
    }
}

fn first_message(body: &[u8]) -> Option<&[u8]> {
    let ([_, length @ ..], rest) = body.split_first_chunk::<FRAME_HEAD_BYTES>()?;
    rest.get(..u32::from_be_bytes(*length) as usize)
}
