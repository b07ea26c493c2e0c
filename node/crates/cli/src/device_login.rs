//! `hearth login --openid`: the person enters a code at the company's login, on any device, while the command waits.

use std::time::{Duration, Instant};

use api_messages::admin as api;
use client::failure::Failure;
use client::verified_node::VerifiedNode;

/// The pause grows by so much when the provider is asked too often (RFC 8628, 3.5).
const SLOWER_BY: Duration = Duration::from_secs(5);
/// The login goes on after so many questions in a row without an answer.
const UNANSWERED_MAX: u32 = 5;

pub async fn log_in(node: &VerifiedNode) -> Result<api::LoginReply, Failure> {
    let begun = node.connect().await?.access().begin_device_login(api::BeginDeviceLoginRequest {}).await;
    let login = begun.map_err(Failure::of_read)?.into_inner();
    eprintln!("open this page on any device and enter the code {}:\n  {}", login.user_code, login.address);
    if !login.address_with_code.is_empty() {
        eprintln!("or this one, which has the code already:\n  {}", login.address_with_code);
    }
    let end = Instant::now() + Duration::from_secs(login.expires_in_s);
    let (mut pause, mut unanswered) = (Duration::from_secs(login.interval_s.into()), 0);
    while Instant::now() < end {
        tokio::time::sleep(pause).await;
        match ask(node, &login.device_code).await {
            Ok(api::FinishDeviceLoginReply { login: Some(login), .. }) => return Ok(login),
            Ok(reply) => {
                pause += if reply.slow_down { SLOWER_BY } else { Duration::ZERO };
                unanswered = 0;
            }
            Err(Failure::Unreachable(_)) if unanswered < UNANSWERED_MAX => unanswered += 1,
            Err(failure) => return Err(failure),
        }
    }
    Err(Failure::Refused("nobody has entered the code in time: repeat the command".to_owned()))
}

/// Each time on a new connection: a node closes those on which nobody has logged in for a while.
async fn ask(node: &VerifiedNode, device_code: &str) -> Result<api::FinishDeviceLoginReply, Failure> {
    let request = api::FinishDeviceLoginRequest { device_code: device_code.to_owned() };
    let reply = node.connect().await?.access().finish_device_login(request).await;
    reply.map(tonic::Response::into_inner).map_err(Failure::of_read)
}
