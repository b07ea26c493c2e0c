//! Settings of alarms, and of the channels by which people and programs are told of them.

use std::path::PathBuf;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use url::Url;

use super::check::WrongSetting;
use super::endpoints::{http_address, unprotected};
use super::mail::{ADDRESS_REMEDY, Keys, MailEncryption, MailServer, mail_server, name_and_address};
use super::openid::is_protected;
use super::storage::Password;

/// How bad an alarm has to be before a channel tells it.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum LeastSeverity {
    Warning,
    Critical,
}

/// The body that a webhook gets.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum WebhookFormat {
    /// hearth's own, for programs.
    Json,
    DingTalk,
    WeCom,
    #[serde(alias = "lark")]
    Feishu,
    Slack,
    Teams,
}

settings! {
    /// Alarms: problems that last (docs/operate/alarms.md).
    pub struct Alarms {
        /// How long something has to be wrong before it is an alarm.
        open_after: Duration as "crate::durations" = Duration::from_secs(2 * 60),
        /// A critical alarm that nobody has acknowledged is sent again after this time; 0s: never.
        repeat_every: Duration as "crate::durations" = Duration::from_secs(30 * 60),
        /// The address of the web console as people open it; messages have a link to it.
        console: Option<String> = None,
    }
    unlisted {
        /// How long it has to be good again before an alarm ends.
        end_after: Duration as "crate::durations" = Duration::from_secs(60),
        /// How often the leader looks.
        every: Duration as "crate::durations" = Duration::from_secs(5),
        /// A channel, or mail to residents, that failed for so long is a problem in the status.
        failing_after: Duration as "crate::durations" = Duration::from_secs(3 * 60),
        /// The longest pause before a channel is tried again.
        retry_max: Duration as "crate::durations" = Duration::from_secs(60),
        /// From one mail to the next.
        mail_every: Duration as "crate::durations" = Duration::from_secs(60),
        /// A section of its own.
        webhook: Webhook = Webhook::default(),
        /// A section of its own.
        email: Email = Email::default(),
        /// A section of its own.
        mqtt: Mqtt = Mqtt::default(),
    }
}

settings! {
    /// Alarms as HTTP requests (POST with JSON) to a program of yours, or to a chat group.
    pub struct Webhook {
        /// Where they go. Without an address there are none.
        url: Option<String> = None,
        /// `json` for a program; `dingtalk`, `wecom`, `feishu`, `slack` or `teams` for a chat. Absent: that of the chat service in `url`, else `json`.
        format: Option<WebhookFormat> = None,
        /// A file with a token that goes along as `Authorization: Bearer TOKEN`.
        token_file: Option<PathBuf> = None,
        /// A file with a secret by which each request is signed: the receiver can tell that it comes from hearth. For DingTalk and Feishu, the secret of the bot.
        secret_file: Option<PathBuf> = None,
        /// A PEM file with the certificate authorities that may have signed the receiver's certificate; absent: the public
        /// ones.
        authority_file: Option<PathBuf> = None,
        /// `warning` for all alarms, `critical` for the critical ones only.
        severity: LeastSeverity = LeastSeverity::Warning,
    }
    fixed {
        /// From `token_file`.
        token: Password = Password::default(),
        /// From `secret_file`.
        secret: Password = Password::default(),
    }
}

settings! {
    /// Alarms by e-mail. Those of one minute go as one message.
    pub struct Email {
        /// The mail server, `host:port`. Without one there are no mails.
        server: Option<String> = None,
        /// `starttls` (mostly port 587), `tls` (mostly port 465), or `none`.
        encryption: MailEncryption = MailEncryption::Starttls,
        /// The user that logs in to the server; absent: it wants no login.
        user: Option<String> = None,
        /// A file with the user's password.
        password_file: Option<PathBuf> = None,
        /// The token endpoint, for a login by OAuth (XOAUTH2 with client credentials) in place of a password.
        token_url: Option<String> = None,
        /// The identifier of the application that asks for the token.
        client_id: Option<String> = None,
        /// A file with the secret of that application.
        client_secret_file: Option<PathBuf> = None,
        /// The scope of the token; absent: that of Microsoft 365, `https://outlook.office365.com/.default`.
        scope: Option<String> = None,
        /// The sender address.
        from: String = String::new(),
        /// The recipient addresses.
        to: Vec<String> = Vec::new(),
        /// The name by which a node greets the server (EHLO); absent: the full name of its host.
        hello_name: Option<String> = None,
        /// A PEM file with the certificate authorities that may have signed the certificates of the server and the token
        /// endpoint; absent: the public ones.
        authority_file: Option<PathBuf> = None,
        /// `warning` for all alarms, `critical` for the critical ones only.
        severity: LeastSeverity = LeastSeverity::Warning,
    }
    fixed {
        /// From `password_file`.
        password: Password = Password::default(),
        /// From `client_secret_file`.
        client_secret: Password = Password::default(),
    }
}

settings! {
    /// Alarms as MQTT messages: each event under `TOPIC/event`, and each open alarm, retained, under `TOPIC/alarm/NUMBER`.
    pub struct Mqtt {
        /// The broker, `mqtts://host:port` (encrypted) or `mqtt://host:port`. Without one there are no messages.
        broker: Option<String> = None,
        /// The user that logs in to the broker; absent: it wants no login.
        user: Option<String> = None,
        /// A file with the user's password, if the broker wants one.
        password_file: Option<PathBuf> = None,
        /// A PEM file with a client certificate, its chain and its unencrypted key, for a broker that demands one.
        certificate_file: Option<PathBuf> = None,
        /// The client identifier, for brokers that admit only known ones; absent: a random one for each connection.
        client_id: Option<String> = None,
        /// What the topics begin with.
        topic: String = "hearth".to_owned(),
        /// A PEM file with the certificate authorities that may have signed the broker's certificate; absent: the public
        /// ones.
        authority_file: Option<PathBuf> = None,
        /// `warning` for all alarms, `critical` for the critical ones only.
        severity: LeastSeverity = LeastSeverity::Warning,
    }
    fixed {
        /// From `password_file`.
        password: Password = Password::default(),
    }
}

impl Alarms {
    /// The names of the channels that are set up.
    pub fn channels(&self) -> Vec<&'static str> {
        let channels = [
            ("webhook", self.webhook.url.is_some()),
            ("email", self.email.server.is_some()),
            ("mqtt", self.mqtt.broker.is_some()),
        ];
        channels.into_iter().filter(|(_, is_on)| *is_on).map(|(name, _)| name).collect()
    }

    pub(super) fn read_secrets(&mut self) -> Result<(), WrongSetting> {
        let read = |key, file: &Option<PathBuf>| match file {
            Some(path) => Password::read(key, path),
            None => Ok(Password::default()),
        };
        self.webhook.token = read("alarms.webhook.token_file", &self.webhook.token_file)?;
        self.webhook.secret = read("alarms.webhook.secret_file", &self.webhook.secret_file)?;
        self.email.read_secrets()?;
        self.mqtt.password = read("alarms.mqtt.password_file", &self.mqtt.password_file)?;
        Ok(())
    }

    pub(super) fn check(&self) -> Result<(), WrongSetting> {
        if self.every.is_zero() {
            return Err(WrongSetting::span("alarms.every", self.every, "has to be longer"));
        }
        if let Some(console) = &self.console {
            http_address("alarms.console", console)?;
        }
        self.webhook.check()?;
        self.email.check()?;
        self.mqtt.check()
    }
}

mail_server!(Email, "alarms.email");

impl Webhook {
    /// The format that is set, or that of the chat service which the address belongs to.
    pub fn format(&self) -> WebhookFormat {
        let of_service = || {
            let address = Url::parse(self.url.as_ref()?).ok()?;
            // Their other addresses start workflows, which take any JSON.
            let is_below = |path: &str| address.path().starts_with(path);
            match address.host_str()? {
                "oapi.dingtalk.com" => Some(WebhookFormat::DingTalk),
                "qyapi.weixin.qq.com" if is_below("/cgi-bin/webhook/") => Some(WebhookFormat::WeCom),
                "open.feishu.cn" | "open.larksuite.com" if is_below("/open-apis/bot/") => Some(WebhookFormat::Feishu),
                "hooks.slack.com" if is_below("/services/") => Some(WebhookFormat::Slack),
                host => host.ends_with(".webhook.office.com").then_some(WebhookFormat::Teams),
            }
        };
        self.format.or_else(of_service).unwrap_or(WebhookFormat::Json)
    }

    fn check(&self) -> Result<(), WrongSetting> {
        let Some(address) = &self.url else { return Ok(()) };
        let address = http_address("alarms.webhook.url", address)?;
        if self.token_file.is_some() && !is_protected(&address) {
            let remedy = "let alarms.webhook.url begin with https://";
            return Err(unprotected("alarms.webhook.token_file", &self.token_file, remedy));
        }
        Ok(())
    }
}

impl Email {
    fn check(&self) -> Result<(), WrongSetting> {
        self.mail_server().check()?;
        if self.server.is_none() {
            return Ok(());
        }
        if self.to.is_empty() {
            return Err(WrongSetting::new("alarms.email.to", "[]", "has to name who gets the mails"));
        }
        let wrong = self.to.iter().find(|address| name_and_address(address).is_none());
        wrong.map_or(Ok(()), |wrong| Err(WrongSetting::new("alarms.email.to", format!("\"{wrong}\""), ADDRESS_REMEDY)))
    }
}

impl Mqtt {
    /// Host and port of the broker, and whether it is spoken to with encryption.
    pub fn host_and_port(&self) -> Option<(String, u16, bool)> {
        let address = Url::parse(self.broker.as_ref()?).ok()?;
        let (port, is_encrypted) = match address.scheme() {
            "mqtts" => (8883, true),
            "mqtt" => (1883, false),
            _ => return None,
        };
        let host = address.host_str()?.trim_matches(['[', ']']).to_owned();
        (!host.is_empty()).then_some((host, address.port().unwrap_or(port), is_encrypted))
    }

    fn check(&self) -> Result<(), WrongSetting> {
        let Some(broker) = &self.broker else { return Ok(()) };
        let Some((host, _, is_encrypted)) = self.host_and_port() else {
            let remedy = "has to be an address such as mqtts://broker.example.com:8883";
            return Err(WrongSetting::new("alarms.mqtt.broker", broker, remedy));
        };
        if self.topic.is_empty() || self.topic.contains(['+', '#']) || self.topic.ends_with('/') {
            let remedy = "has to be the beginning of a topic, such as plant/hearth";
            return Err(WrongSetting::new("alarms.mqtt.topic", format!("\"{}\"", self.topic), remedy));
        }
        if self.user.is_none() && self.password_file.is_some() {
            return Err(WrongSetting::new("alarms.mqtt.user", "nobody", "has to be set for alarms.mqtt.password_file"));
        }
        if let Some(file) = self.certificate_file.as_ref().filter(|_| !is_encrypted) {
            let remedy = "needs an alarms.mqtt.broker that begins with mqtts://";
            return Err(WrongSetting::new("alarms.mqtt.certificate_file", file.display(), remedy));
        }
        let is_here = ["localhost", "127.0.0.1", "::1"].contains(&host.as_str());
        if self.password_file.is_some() && !is_encrypted && !is_here {
            let remedy = "let alarms.mqtt.broker begin with mqtts://";
            return Err(unprotected("alarms.mqtt.password_file", &self.password_file, remedy));
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn sound() -> Alarms {
        let some = |text: &str| Some(text.to_owned());
        Alarms {
            webhook: Webhook { url: some("https://ops.example.com/hearth"), ..Webhook::default() },
            email: Email {
                server: some("mail.example.com:587"),
                from: "hearth@example.com".to_owned(),
                to: vec!["Duty <duty@example.com>".to_owned()],
                ..Email::default()
            },
            mqtt: Mqtt { broker: some("mqtts://broker.example.com"), ..Mqtt::default() },
            ..Alarms::default()
        }
    }

    fn wrong(change: impl FnOnce(&mut Alarms)) -> String {
        let mut settings = sound();
        change(&mut settings);
        settings.check().expect_err("a wrong setting").key
    }

    #[test]
    fn the_address_of_a_chat_bot_chooses_its_format_unless_one_is_set() {
        let format = |url: &str, format| Webhook { url: Some(url.to_owned()), format, ..Webhook::default() }.format();
        for (url, expected) in [
            ("https://oapi.dingtalk.com/robot/send?access_token=x", WebhookFormat::DingTalk),
            ("https://qyapi.weixin.qq.com/cgi-bin/webhook/send?key=x", WebhookFormat::WeCom),
            ("https://open.larksuite.com/open-apis/bot/v2/hook/x", WebhookFormat::Feishu),
            ("https://hooks.slack.com/services/T/B/x", WebhookFormat::Slack),
            ("https://hooks.slack.com/triggers/T/1/x", WebhookFormat::Json),
            ("https://north.webhook.office.com/webhookb2/x", WebhookFormat::Teams),
            ("https://ops.example.com/oapi.dingtalk.com", WebhookFormat::Json),
        ] {
            assert_eq!(
                (format(url, None), format(url, Some(WebhookFormat::Json))),
                (expected, WebhookFormat::Json),
                "{url}"
            );
        }
    }

    #[test]
    fn a_setting_that_cannot_be_used_is_named() {
        assert_eq!((sound().check(), Alarms::default().check()), (Ok(()), Ok(())));
        assert_eq!(sound().channels(), ["webhook", "email", "mqtt"]);
        assert_eq!(wrong(|a| a.console = Some("hearth.example".to_owned())), "alarms.console");
        assert_eq!(wrong(|a| a.webhook.url = Some("ops.example.com".to_owned())), "alarms.webhook.url");
        assert_eq!(wrong(|a| a.email.server = Some("mail.example.com".to_owned())), "alarms.email.server");
        assert_eq!(wrong(|a| a.email.from.clear()), "alarms.email.from");
        assert_eq!(wrong(|a| a.email.to.clear()), "alarms.email.to");
        assert_eq!(wrong(|a| a.email.to.push("duty".to_owned())), "alarms.email.to");
        assert_eq!(wrong(|a| a.email.user = Some("hearth".to_owned())), "alarms.email.user");
        assert_eq!(wrong(|a| a.email.hello_name = Some("a\r\nRSET".to_owned())), "alarms.email.hello_name");
        assert_eq!(wrong(|a| a.mqtt.broker = Some("broker.example.com:1883".to_owned())), "alarms.mqtt.broker");
        assert_eq!(wrong(|a| a.mqtt.topic = "plant/#".to_owned()), "alarms.mqtt.topic");
    }

    #[test]
    fn a_password_is_never_sent_without_encryption() {
        let file = || Some(PathBuf::from("/etc/hearth/secret"));
        let webhook = |a: &mut Alarms| {
            (a.webhook.url, a.webhook.token_file) = (Some("http://ops.example.com/".to_owned()), file());
        };
        assert_eq!(wrong(webhook), "alarms.webhook.token_file");
        let email = |a: &mut Alarms| {
            (a.email.user, a.email.password_file) = (Some("hearth".to_owned()), file());
            a.email.encryption = MailEncryption::None;
        };
        assert_eq!(wrong(email), "alarms.email.password_file");
        let mqtt = |a: &mut Alarms| {
            (a.mqtt.user, a.mqtt.password_file) = (Some("hearth".to_owned()), file());
            a.mqtt.broker = Some("mqtt://broker.example.com".to_owned());
        };
        assert_eq!(wrong(mqtt), "alarms.mqtt.password_file");
    }
}
