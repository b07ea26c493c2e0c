//! Notices as HTTP requests with JSON.

use base::clock::wall_now;
use base::config::{Webhook, WebhookFormat as Format};
use security::http_client::HttpClient;
use security::webhook::{message_id, signature_headers};
use serde_json::Value;
use url::Url;

use super::{Notice, Receipt, chat};

/// What a receiver answered, at most so many characters of it.
const ANSWER_SHOWN: usize = 200;
const SET_FORMAT: &str = ": if it is a chat service, set alarms.webhook.format";

/// Paths and queries may have a secret in them.
pub(super) fn receiver(settings: &Webhook) -> String {
    let address = settings.url.as_deref().and_then(|url| Url::parse(url).ok());
    address.map_or_else(String::new, |address| address.origin().ascii_serialization())
}

pub(super) async fn send(settings: &Webhook, notices: &[Notice]) -> Result<Receipt, String> {
    let remedy = "correct alarms.webhook.authority_file";
    let client = HttpClient::new(settings.authority_file.as_deref()).map_err(|error| format!("{error}: {remedy}"))?;
    let mut receipt = Receipt::default();
    for notices in notices.chunks(chat::at_once(settings.format())) {
        receipt.answer = post(&client, settings, notices).await?;
    }
    Ok(receipt)
}

/// Returns the answer.
async fn post(client: &HttpClient, settings: &Webhook, notices: &[Notice]) -> Result<String, String> {
    let address = Url::parse(settings.url.as_deref().unwrap_or_default());
    let (mut address, format) = (address.map_err(|error| format!("alarms.webhook.url: {error}"))?, settings.format());
    let body = chat::request(format, notices, &mut address, settings.secret.get(), wall_now()).to_string();
    let mut request = client.post(address).header("content-type", "application/json");
    if let Some(token) = settings.token.get() {
        request = request.bearer_auth(token);
    }
    if let Some(secret) = settings.secret.get() {
        let headers = signature_headers(secret, &message_id(body.as_bytes()), wall_now().0 / 1_000, body.as_bytes());
        request = headers.into_iter().fold(request, |request, (name, value)| request.header(name, value));
    }
    let answer = client.send(request.body(body)).await.map_err(|error| error.to_string())?;
    let said = String::from_utf8_lossy(&answer.body);
    let remedy = match answer.status.as_u16() {
        200..=299 => refusal(format, said.trim()),
        401 | 403 if format == Format::Json => Some(": correct the token in alarms.webhook.token_file"),
        401 | 403..=405 | 410 => Some(": correct alarms.webhook.url"),
        300..=399 => Some(": set alarms.webhook.url to the address that it names"),
        400 if format == Format::Json => Some(SET_FORMAT),
        _ => Some(""),
    };
    let said: String = said.trim().chars().take(ANSWER_SHOWN).collect();
    let said = format!("{} {}", answer.status, said.replace(char::is_control, " ")).trim_end().to_owned();
    remedy.map_or_else(|| Ok(said.clone()), |remedy| Err(format!("it answers {said}{remedy}")))
}

/// The remedy, if the body of an answer with status 2xx is a refusal.
fn refusal(format: Format, body: &str) -> Option<&'static str> {
    let json = serde_json::from_str::<Value>(body).ok();
    let field = |name: &str| json.as_ref()?.get(name);
    let number = |name: &str| field(name).and_then(|value| value.as_i64().or_else(|| value.as_str()?.parse().ok()));
    let code = match format {
        Format::DingTalk | Format::WeCom => number("errcode"),
        Format::Feishu => number("code").or_else(|| number("StatusCode")),
        Format::Slack | Format::Teams if json.is_none() => return (!["", "ok"].contains(&body)).then_some(""),
        // Programs also report success as code 1, 200 or 20000: only the codes of HTTP errors and of Feishu are refusals.
        Format::Json | Format::Slack | Format::Teams => {
            let is_refused = number("errcode").is_some_and(|code| code != 0 && code != 200)
                || matches!(number("code"), Some(400..=599 | 9499 | 11232 | 19_000..=19_999))
                || ["ok", "success"].into_iter().any(|name| field(name) == Some(&Value::Bool(false)));
            return is_refused.then_some(if format == Format::Json { SET_FORMAT } else { "" });
        }
    };
    match code {
        Some(0) => None,
        None => Some(": that is no answer of this chat service: correct alarms.webhook.url or format"),
        Some(310_000 | 19_021 | 19_022 | 19_024) => Some(
            ": see the bot's security settings: its secret belongs in alarms.webhook.secret_file, and its keyword can be \"hearth\"",
        ),
        Some(300_001 | 300_005 | 93_000 | 19_001) => Some(": correct alarms.webhook.url"),
        Some(_) => Some(""),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_refusal_in_the_body_is_no_delivery() {
        let throttled = "Webhook message delivery failed with error: Microsoft Teams endpoint returned HTTP error 429";
        for (format, body, remedy) in [
            (Format::DingTalk, r#"{"errcode":310000,"errmsg":"keywords not in content"}"#, "keyword"),
            (Format::WeCom, r#"{"errcode":93000,"errmsg":"invalid webhook url"}"#, "webhook.url"),
            (Format::WeCom, "<html>log in to the proxy</html>", "no answer of this chat service"),
            (Format::Feishu, r#"{"code":19021,"msg":"sign match fail"}"#, "secret_file"),
            (Format::Feishu, r#"{"code":11232}"#, ""),
            (Format::Slack, "no_text", ""),
            (Format::Slack, r#"{"ok":false,"error":"not_authed"}"#, ""),
            (Format::Teams, throttled, ""),
            (Format::Json, r#"{"errcode":40008}"#, "webhook.format"),
            (Format::Json, r#"{"errcode":"300001"}"#, "webhook.format"),
            (Format::Json, r#"{"code":19002,"msg":"params error, msg_type need"}"#, "webhook.format"),
            (Format::Json, r#"{"code":500}"#, ""),
        ] {
            assert!(refusal(format, body).is_some_and(|text| text.contains(remedy)), "{format:?}: {body}");
        }
    }

    #[test]
    fn the_ways_to_report_success_are_deliveries() {
        let of_programs =
            ["", "thanks", "[]", r#"{"code":200}"#, r#"{"code":1}"#, r#"{"code":20000}"#, r#"{"errcode":0}"#];
        let of_chats = [
            (Format::DingTalk, r#"{"errcode":0,"errmsg":"ok"}"#),
            (Format::Feishu, r#"{"code":0,"msg":"success","data":{}}"#),
            (Format::Feishu, r#"{"StatusCode":0,"StatusMessage":"success"}"#),
            (Format::Slack, "ok"),
            (Format::Teams, "1"),
            (Format::Teams, ""),
        ];
        for (format, body) in of_programs.map(|body| (Format::Json, body)).into_iter().chain(of_chats) {
            assert_eq!(refusal(format, body), None, "{format:?}: {body}");
        }
    }

    #[test]
    fn the_receiver_is_shown_without_what_may_be_secret() {
        let url = Some("https://me:pass@hooks.example.com/T00/s3cret?key=1".to_owned());
        assert_eq!(receiver(&Webhook { url, ..Webhook::default() }), "https://hooks.example.com");
    }
}
