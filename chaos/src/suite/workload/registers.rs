//! Reads and writes three values of the replicated state as registers, at any node: a user's area, a line's label, and the rank
//! of a schedule policy.

use std::time::Duration;

use anyhow::{Context, Result};
use api_messages::admin::access_client::AccessClient;
use api_messages::admin::lines_client::LinesClient;
use api_messages::admin::plant_client::PlantClient;
use api_messages::admin::{
    GetLineRequest, ImportLinesRequest, ImportOptions, LineSpec, ListPoliciesRequest, ListUsersRequest, SchedulePolicy,
    SetPolicyRequest, SetUserRequest,
};
use tonic::{Response, Status};

use super::Client;
use crate::programs::Console;
use crate::random::Random;
use crate::suite::history::{RegisterCall, USER_REGISTER, now};
use crate::suite::retry::retry;
use crate::suite::testbed::Testbed;

const REGISTERS: [&str; 3] = [USER_REGISTER, "line", "policy"];
const NAME: &str = "register";
const LINE: &str = "modbus-tcp";
const PAUSE: Duration = Duration::from_millis(300);

pub async fn prepare(bed: &Testbed) -> Result<()> {
    let mut random = Random::new(bed.seed);
    for register in REGISTERS {
        retry("the first value of a register", async || {
            let node = bed.api.any_node(&mut random);
            bed.api.call(&node, async |console| write(console, register, 0).await).await.context(register)
        })
        .await?;
    }
    Ok(())
}

/// Each of so many clients writes values of its own.
pub async fn run(mut client: Client<'_>, clients: u64) {
    let mut values = (client.number as u32 + 1..).step_by(clients as usize);
    while client.pause(PAUSE).await {
        let register = client.random.pick(&REGISTERS).copied().unwrap_or(USER_REGISTER);
        let (node, is_write, api, called) = (client.any_node(), client.is_one_in(3), &client.bed.api, now());
        let (value, is_answered) = if is_write {
            let value = values.next().unwrap_or_default();
            (value, api.call(&node, async |console| write(console, register, value).await).await.is_ok())
        } else {
            let Ok(value) = api.call(&node, async |console| read(console, register).await).await else { continue };
            (value, true)
        };
        let call = RegisterCall {
            register: register.to_owned(),
            node,
            is_write,
            value,
            called,
            returned: is_answered.then(now),
        };
        client.bed.recorder.with(|history| history.registers.push(call));
    }
}

async fn write(console: Console, register: &str, value: u32) -> Result<Response<()>, Status> {
    let name = NAME.to_owned();
    match register {
        USER_REGISTER => {
            let request = SetUserRequest { name, area: Some(format!("station=v{value}")), ..Default::default() };
            AccessClient::new(console).set_user(request).await?;
        }
        "line" => {
            let line =
                LineSpec { name: LINE.to_owned(), labels: [(name, value.to_string())].into(), ..Default::default() };
            let options = ImportOptions { columns: vec!["name".to_owned(), "labels".to_owned()], ..Default::default() };
            let request = ImportLinesRequest { lines: vec![line], options: Some(options), ..Default::default() };
            if let Some(error) = LinesClient::new(console).import(request).await?.into_inner().errors.pop() {
                return Err(Status::invalid_argument(error.message));
            }
        }
        _ => {
            let (selector, schedule) = ("name=nobody".to_owned(), "every 15m".to_owned());
            let policy = SchedulePolicy { name, rank: value, selector, schedule, ..Default::default() };
            PlantClient::new(console)
                .set_policy(SetPolicyRequest { policy: Some(policy), ..Default::default() })
                .await?;
        }
    }
    Ok(Response::new(()))
}

/// A register that is gone reads as a value that nobody wrote.
async fn read(console: Console, register: &str) -> Result<Response<u32>, Status> {
    let value = match register {
        USER_REGISTER => {
            let users = AccessClient::new(console).list_users(ListUsersRequest {}).await?.into_inner().users;
            let area = users.iter().find(|user| user.name == NAME).map(|user| user.area.as_str());
            // A restore narrows the area of the backup by those that were set since.
            area.and_then(|area| area.split(',').next()?.strip_prefix("station=v")?.parse().ok())
        }
        "line" => {
            let line = LinesClient::new(console).get(GetLineRequest { name: LINE.to_owned() }).await?.into_inner();
            line.spec.and_then(|spec| spec.labels.get(NAME)?.parse().ok())
        }
        _ => {
            let policies = PlantClient::new(console).list_policies(ListPoliciesRequest {}).await?.into_inner().policies;
            policies.iter().find(|policy| policy.name == NAME).map(|policy| policy.rank)
        }
    };
    Ok(Response::new(value.unwrap_or(u32::MAX)))
}
