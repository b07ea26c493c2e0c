//! `hearth radio heard` and `hearth radio register`: commissioning.

use api_messages::admin as api;
use client::failure::Failure;
use client::format::utc_time;
use client::output::{self, List, Out};
use client::session::{PAGE_ROWS, Session, all_pages};

use crate::import::{AddMeter, add_meter};

#[derive(Debug, clap::Args)]
pub struct Args {
    /// Only senders whose address has these digits
    #[arg(default_value = "")]
    search: String,
    /// Only those of this source
    #[arg(long, default_value = "")]
    line: String,
    /// Only this registered meter
    #[arg(long, default_value = "")]
    meter: String,
    /// Only those that are not registered
    #[arg(long)]
    unregistered: bool,
}

#[derive(Debug, clap::Args)]
pub struct Register {
    /// Its serial number or address, as `hearth radio heard` shows it
    sender: String,
    /// More columns of `hearth meter import`, such as building=12; a LoRaWAN device needs profile=NAME
    #[arg(value_name = "COLUMN=VALUE")]
    columns: Vec<String>,
    /// The meter's name; by default its manufacturer and serial number
    #[arg(long)]
    name: Option<String>,
    /// The source, where several hear it
    #[arg(long, default_value = "")]
    line: String,
}

async fn senders(session: &Session, request: api::ListHeardRequest) -> Result<Vec<api::HeardSender>, Failure> {
    let mut silent = std::collections::BTreeSet::new();
    let senders = all_pages(async |page_token| {
        let request = api::ListHeardRequest { page_token, limit: PAGE_ROWS, ..request.clone() };
        let reply = session.radio().list_heard(request).await.map_err(Failure::of_read)?.into_inner();
        silent.extend(reply.silent_nodes);
        Ok((reply.senders, reply.next_page_token))
    })
    .await?;
    for node in silent {
        eprintln!("node {node} did not answer: what only it has heard is missing");
    }
    Ok(senders)
}

pub(super) async fn list(
    Args { search, line, meter, unregistered }: Args,
    session: &Session,
    out: Out,
) -> Result<(), Failure> {
    let request = api::ListHeardRequest { line, meter, only_unregistered: unregistered, search, ..Default::default() };
    let senders = senders(session, request).await?;
    out.list(&List::of("senders", &senders), || text(&senders))
}

pub(super) async fn register(
    Register { sender, columns, name, line }: Register,
    session: &Session,
    out: Out,
) -> Result<(), Failure> {
    let mut found =
        senders(session, api::ListHeardRequest { line, search: sender.clone(), ..Default::default() }).await?;
    found.retain(|it| [&it.serial_number, &it.address].iter().any(|text| text.eq_ignore_ascii_case(&sender)));
    let elsewhere = found.iter().find(|it| !it.other_source.is_empty());
    if let Some(api::HeardSender { line, meter, other_source, .. }) =
        elsewhere.filter(|_| found.iter().all(|it| it.suggestion.is_none()))
    {
        return Err(Failure::Refused(format!(
            "{sender} is registered already, as {meter} of source {other_source}: to store what {line} hears of it, add the \
             option source={other_source} to the endpoint of {line}"
        )));
    }
    let spec = match found.as_slice() {
        [] => Err(format!("{sender} was not heard: see `hearth radio heard`, or register it with `hearth meter add`")),
        [one] => one.suggestion.clone().ok_or_else(|| format!("{sender} is registered already, as {}", one.meter)),
        several => {
            Err(format!("{} senders have this number: give the address and --line\n{}", several.len(), text(several)))
        }
    };
    let mut spec = spec.map_err(Failure::Refused)?;
    spec.name = name.unwrap_or(spec.name);
    add_meter(AddMeter::suggested(spec, columns), session, out).await
}

fn text(senders: &[api::HeardSender]) -> String {
    let signal = |it: &api::GatewaySignal| {
        format!("{}{}", it.gateway, it.rssi_dbm.map(|dbm| format!(" {dbm} dBm")).unwrap_or_default())
    };
    let rows = senders.iter().cloned().map(|it| {
        let gateways = it.gateways.iter().map(signal).collect::<Vec<_>>().join(", ");
        let meter =
            if it.other_source.is_empty() { it.meter } else { format!("{} (of {})", it.meter, it.other_source) };
        [it.line, it.address, it.manufacturer, it.medium, meter, it.outcome, utc_time(it.last_heard), gateways]
    });
    output::table(["LINE", "ADDRESS", "MAKER", "KIND", "METER", "OUTCOME", "LAST HEARD (UTC)", "GATEWAYS"], &[], rows)
}
