//! Notices as messages of chat services. Only plain text is sent: no name or note can mention somebody or hide a link.
//!
//! ```text
//!              size                        rate              signature
//!   DingTalk   20,000 bytes                20 a minute       in the address
//!   WeCom      2,048 bytes of text         20 a minute
//!   Feishu     20 KB of request            100 a minute      in the body
//!   Slack      40,000 characters           1 a second
//!   Teams      28 KB of request            4 a second
//! ```

use std::time::Duration;

use aws_lc_rs::hmac;
use base::config::WebhookFormat as Format;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use plant_state::UnixMillis;
use serde_json::{Value, json};
use url::Url;

use super::{Notice, text};

/// The text of one notice as it stands in JSON, bytes.
const NOTICE_MAX: usize = 2_000;
/// Ends a line that was cut.
const CUT: &str = " ..";

/// How many notices of the greatest size fit one message.
pub(super) const fn at_once(format: Format) -> usize {
    match format {
        Format::Json | Format::WeCom => 1,
        Format::Teams => 4,
        Format::DingTalk | Format::Feishu | Format::Slack => 8,
    }
}

/// From one message to the next. DingTalk blocks a bot that is too fast for ten minutes.
pub(super) const fn pause(format: Format) -> Duration {
    Duration::from_secs(match format {
        Format::Json => 0,
        Format::Feishu | Format::Slack | Format::Teams => 1,
        Format::DingTalk | Format::WeCom => 4,
    })
}

/// The body for `notices`, signed at `now` where the service asks for that; DingTalk's signature goes into `address`.
pub(super) fn request(
    format: Format,
    notices: &[Notice],
    address: &mut Url,
    secret: Option<&str>,
    now: UnixMillis,
) -> Value {
    let texts = || notices.iter().map(|notice| lines(format, notice));
    let joined = || texts().map(|lines| lines.join("\n")).collect::<Vec<_>>().join("\n\n");
    match format {
        Format::Json => notices.first().map(text::message).unwrap_or_default(),
        Format::DingTalk | Format::WeCom => {
            if let Some(secret) = secret.filter(|_| format == Format::DingTalk) {
                let sign = sign(secret, &format!("{now}\n{secret}"));
                address.query_pairs_mut().append_pair("timestamp", &now.to_string()).append_pair("sign", &sign);
            }
            json!({ "msgtype": "text", "text": { "content": joined() } })
        }
        Format::Feishu => {
            // Its message type `text` has markup; the text elements of `post` have none.
            let content = json!({ "post": { "zh_cn": { "content": [[{ "tag": "text", "text": joined() }]] } } });
            let seconds = (now.0 / 1_000).to_string();
            match secret.map(|secret| sign(&format!("{seconds}\n{secret}"), "")) {
                Some(sign) => json!({ "timestamp": seconds, "sign": sign, "msg_type": "post", "content": content }),
                None => json!({ "msg_type": "post", "content": content }),
            }
        }
        Format::Slack => json!({ "text": joined(), "mrkdwn": false }),
        Format::Teams => {
            let card = json!({
                "$schema": "http://adaptivecards.io/schemas/adaptive-card.json",
                "type": "AdaptiveCard",
                "version": "1.2",
                "body": texts().flat_map(|lines| lines.into_iter().enumerate().map(card_line)).collect::<Vec<_>>(),
            });
            json!({ "type": "message", "attachments": [{ "contentType": "application/vnd.microsoft.card.adaptive", "content": card }] })
        }
    }
}

/// A `TextBlock` would be read as Markdown; a `TextRun` is not.
fn card_line((number, text): (usize, String)) -> Value {
    let (spacing, weight) = if number == 0 { ("medium", "bolder") } else { ("none", "default") };
    json!({ "type": "RichTextBlock", "spacing": spacing, "inlines": [{ "type": "TextRun", "text": text, "weight": weight }] })
}

fn sign(key: &str, message: &str) -> String {
    STANDARD.encode(hmac::sign(&hmac::Key::new(hmac::HMAC_SHA256, key.as_bytes()), message.as_bytes()))
}

/// The longest lines are cut until all fit: the alarm's number and the link at the end stay.
fn lines(format: Format, notice: &Notice) -> Vec<String> {
    let mut lines = text::lines(notice);
    if let Some(title) = lines.first_mut() {
        // A bot that wants a keyword in each message can be given "hearth".
        *title = format!("[hearth {}] {title}", notice.cluster_name);
    }
    let mut line_max = NOTICE_MAX;
    loop {
        let cut: Vec<String> = lines.iter().map(|line| plain(format, line, line_max)).collect();
        if cut.iter().map(|line| json_bytes(line) + "\\n".len()).sum::<usize>() <= NOTICE_MAX {
            return cut;
        }
        line_max = line_max * 7 / 8;
    }
}

/// `line` without what the service takes for markup, cut after `bytes_max`.
fn plain(format: Format, line: &str, bytes_max: usize) -> String {
    let (mut text, mut bytes, mut buffer) = (String::new(), 0, [0; 4]);
    for letter in line.chars() {
        let written = match (format, letter) {
            (Format::Slack, '&') => "&amp;",
            (Format::Slack, '<') => "&lt;",
            (Format::Slack, '>') => "&gt;",
            // They know tags such as <@user>, and no way to escape one.
            (Format::WeCom | Format::Feishu, '<') => "＜",
            (Format::WeCom | Format::Feishu, '>') => "＞",
            _ if letter.is_control() => " ",
            _ => letter.encode_utf8(&mut buffer),
        };
        bytes += json_bytes(written);
        if bytes > bytes_max {
            return text + CUT;
        }
        text += written;
    }
    text
}

/// Of text without control characters.
fn json_bytes(text: &str) -> usize {
    text.len() + text.matches(['"', '\\']).count()
}

#[cfg(test)]
mod tests {
    use plant_state::alarms::{Acknowledgement, EventKind};

    use super::*;
    use crate::notify::testing::notice;

    fn noted(note: &str) -> Notice {
        let mut notice = notice(5, EventKind::Acknowledged);
        let (by, note) = ("li".to_owned(), note.to_owned());
        notice.event.alarm.acknowledged = Some(Acknowledgement { at: UnixMillis(1), by, note });
        notice
    }

    fn signed(format: Format, notices: &[Notice], secret: Option<&str>) -> (Url, Value) {
        let mut address = Url::parse("https://chat.example/send?access_token=t").expect("an address");
        let body = request(format, notices, &mut address, secret, UnixMillis(1_599_360_473_000));
        (address, body)
    }

    /// The values are those of the Python samples in the manuals of the two services.
    #[test]
    fn dingtalk_and_feishu_get_the_signatures_of_their_manuals() {
        let (address, body) = signed(Format::DingTalk, &[noted("")], Some("this is secret"));
        assert_eq!(
            address.query(),
            Some("access_token=t&timestamp=1599360473000&sign=hXZTWifRGHclNuZSKxoXc%2F%2Fsh51SWfVfRIhcdeKs63I%3D")
        );
        assert_eq!(body.get("msgtype"), Some(&json!("text")));
        let (address, body) = signed(Format::Feishu, &[noted("")], Some("demo"));
        assert_eq!(address.query(), Some("access_token=t"));
        assert_eq!(body.get("timestamp"), Some(&json!("1599360473")));
        assert_eq!(body.get("sign"), Some(&json!("l1N0gAcBjdwBvGm1xMjOF0XSyaLRpR7tuO5dHfhAYc8=")));
        assert_eq!(signed(Format::Feishu, &[noted("")], None).1.get("sign"), None);
    }

    #[test]
    fn a_note_mentions_nobody_and_makes_no_line_of_its_own() {
        let note = [noted("<!channel> & <@all>\n[a](b)")];
        let teams = "/attachments/0/content/body/4/inlines/0/text";
        for (format, field, expected) in [
            (Format::Slack, "/text", "li: &lt;!channel&gt; &amp; &lt;@all&gt; [a](b)\n"),
            (Format::WeCom, "/text/content", "li: ＜!channel＞ & ＜@all＞ [a](b)\n"),
            (Format::Feishu, "/content/post/zh_cn/content/0/0/text", "li: ＜!channel＞ & ＜@all＞ [a](b)\n"),
            (Format::DingTalk, "/text/content", "li: <!channel> & <@all> [a](b)\n"),
            (Format::Teams, teams, "li: <!channel> & <@all> [a](b)"),
        ] {
            let (_, body) = signed(format, &note, None);
            assert!(
                body.pointer(field).and_then(Value::as_str).is_some_and(|text| text.contains(expected)),
                "{body:#}"
            );
            assert!(body.to_string().contains("[hearth north] acknowledged: 20 meters"), "{body:#}");
        }
        assert_eq!(signed(Format::Slack, &note, None).1.get("mrkdwn"), Some(&json!(false)));
        assert!(!signed(Format::Teams, &note, None).1.to_string().contains("\"TextBlock"));
    }

    #[test]
    fn the_longest_message_fits_its_service_and_keeps_number_and_link() {
        let limits = [
            (Format::DingTalk, 20_000),
            (Format::WeCom, 2_048),
            (Format::Feishu, 20_000),
            (Format::Slack, 40_000),
            (Format::Teams, 14_000),
        ];
        for (format, limit) in limits {
            for letter in ["x", "热", "\"", "&", "<", "\u{1}", "😀"] {
                let mut notice = noted(&letter.repeat(3_000));
                notice.event.alarm.trouble.what = letter.repeat(3_000);
                let body = signed(format, &vec![notice; at_once(format)], Some("secret")).1.to_string();
                assert!(body.len() <= limit, "{format:?}, {letter}: {} bytes", body.len());
                for kept in ["hearth alarm show 17", "https://hearth.example.com:7400/alarms"] {
                    assert_eq!(body.matches(kept).count(), at_once(format), "{format:?}: {body}");
                }
            }
        }
    }
}
