//! Checks what an administrator sets, and reads an outlet's URL.

use std::path::{Path, PathBuf};

use api_messages::admin as api;
use base::config::Config;
use message_codes::coded;
use message_codes::{Message, escaped};
use mqtt::Login;
use percent_encoding::percent_decode_str;
use plant_state::outlets::{OutletSecrets, OutletSettings};
use plant_state::plant::Selector;
use plant_state::radio::Password;
use plant_state::registry::Registry;
use reqwest::header::HeaderMap;
use security::tls::service::Encryption;
use url::Url;

use super::headers;

const NAME_CHARACTERS_MAX: usize = 64;
const TEXT_BYTES_MAX: usize = 4_096;
const INTERVAL_S_MAX: u32 = 86_400;
const FOLDER_INTERVAL_S: u32 = 60;
/// More would swamp it.
const HOME_ASSISTANT_METERS_MAX: usize = 1_000;
const DEFAULT_TOPIC: &str = "hearth";

/// Where an outlet delivers.
pub(super) enum Target {
    Webhook { url: Url, secret: String, headers: HeaderMap },
    Broker { broker: mqtt::Broker, topic: String },
    Folder(PathBuf),
}

/// `webhook`, `mqtt` or `folder`, by the scheme of `url`.
pub fn kind(url: &str) -> &'static str {
    match Url::parse(url).as_ref().map(Url::scheme) {
        Ok("http" | "https") => "webhook",
        Ok("mqtt" | "mqtts") => "mqtt",
        _ => "folder",
    }
}

/// It becomes part of file names and metrics.
pub fn check_name(name: &str) -> Result<(), Message> {
    let is_allowed = |letter: char| letter.is_alphanumeric() || ['-', '_'].contains(&letter);
    // A file name has at most 255 bytes.
    let fits = (1..=NAME_CHARACTERS_MAX).contains(&name.chars().count()) && name.len() <= 2 * NAME_CHARACTERS_MAX;
    if fits && name.chars().all(is_allowed) {
        return Ok(());
    }
    let shown: String = name.chars().take(NAME_CHARACTERS_MAX + 1).collect();
    Err(coded!(error::OutletNameWrong { name: escaped(&shown), most: NAME_CHARACTERS_MAX }))
}

/// A key for a webhook's signature: 32 random bytes in hexadecimal.
pub fn random_secret() -> Result<String, getrandom::Error> {
    let mut bytes = [0_u8; 32];
    getrandom::fill(&mut bytes)?;
    Ok(data_encoding::HEXLOWER.encode(&bytes))
}

/// The settings of an outlet after `given` has changed those `before`. Its `selector` is parsed already.
pub fn changed(
    before: Option<&OutletSettings>,
    given: api::OutletSettings,
    selector: Option<Selector>,
    registry: &Registry,
    config: &Config,
) -> Result<OutletSettings, Message> {
    for (setting, text) in [("url", &given.url), ("secret", &given.secret), ("headers", &given.headers)] {
        check_size(setting, text.as_ref().map_or(0, String::len), TEXT_BYTES_MAX)?;
    }
    let secrets_before = before.and_then(|before| before.secrets.as_ref());
    let url = given.url.or_else(|| Some(secrets_before?.url.text.clone())).unwrap_or_default();
    let authority_file = given.authority_file.or_else(|| Some(before?.authority_file.clone())).unwrap_or_default();
    check_size("authority_file", authority_file.len(), TEXT_BYTES_MAX)?;
    let kept = before.map(|before| KeptSecrets::of(before, &url, &authority_file)).unwrap_or_default();
    let secret = given.secret.or(kept.secret).filter(|secret| !secret.is_empty());
    let url = with_headers(url, &given.headers.as_deref().map(headers::parse).transpose()?.unwrap_or(kept.headers))?;
    let default_interval_s = if kind(&url) == "folder" { FOLDER_INTERVAL_S } else { 0 };
    let interval_s = given.interval_s.or(before.map(|before| before.interval_s)).unwrap_or(default_interval_s);
    check_size("interval_s", interval_s as usize, INTERVAL_S_MAX as usize)?;
    let mut settings = OutletSettings {
        receiver: url.trim().to_owned(),
        secrets: Some(OutletSecrets {
            url: Password { text: url.trim().to_owned() },
            secret: secret.map(|text| Password { text }),
        }),
        selector: if given.selector.is_some() { selector } else { before.and_then(|before| before.selector.clone()) },
        authority_file,
        interval_s,
        home_assistant: given.home_assistant.or(before.map(|before| before.home_assistant)).unwrap_or(false),
    };
    match Target::of(&settings)? {
        Target::Webhook { url, .. } => settings.receiver = url.origin().ascii_serialization(),
        Target::Broker { broker, .. } => {
            if let Some(path) = &broker.certificate_file {
                Encryption::new(None, Some(&config.certificate_file(path)))
                    .map_err(|error| unusable_file(path, &error))?;
            }
        }
        Target::Folder(path) => drop(std::fs::read_dir(&path).map_err(|error| unusable(&path, &error))?),
    }
    if let Some(path) = authority_path(&settings) {
        security::tls::to_services(Some(&config.certificate_file(&path)))
            .map_err(|error| unusable_file(&path, &error))?;
    }
    check_home_assistant(&settings, registry)?;
    Ok(settings)
}

/// What an outlet keeps of its secrets when it gets a URL and an authority file. Nothing that was meant for one receiver goes to another.
#[derive(Default)]
struct KeptSecrets {
    secret: Option<String>,
    headers: HeaderMap,
}

impl KeptSecrets {
    fn of(before: &OutletSettings, url: &str, authority_file: &str) -> Self {
        let (Ok(target), Ok(mut url)) = (Target::of(before), Url::parse(url)) else { return Self::default() };
        url.set_fragment(None);
        let has_same_trust = before.authority_file == authority_file;
        match target {
            // The key of the signature is never sent.
            Target::Webhook { url: former, secret, headers } if kind(url.as_str()) == "webhook" => {
                let is_same_receiver = has_same_trust && former == url;
                Self { secret: Some(secret), headers: if is_same_receiver { headers } else { HeaderMap::new() } }
            }
            Target::Broker { broker, .. } if has_same_trust && is_same_login(&broker, &url) => {
                Self { secret: broker.login.map(|login| login.password), ..Self::default() }
            }
            _ => Self::default(),
        }
    }
}

/// Whether `url` names the same user at the same broker, reached in the same way.
fn is_same_login(former: &mqtt::Broker, url: &Url) -> bool {
    let Ok(Target::Broker { broker, .. }) = Target::broker(url, None, None) else { return false };
    let user = |broker: &mqtt::Broker| broker.login.as_ref().map(|login| login.user.clone());
    kind(url.as_str()) == "mqtt"
        && broker.host == former.host
        && broker.port == former.port
        && broker.is_encrypted == former.is_encrypted
        && user(&broker) == user(former)
}

/// The URL as it is stored.
fn with_headers(url: String, headers: &HeaderMap) -> Result<String, Message> {
    match Url::parse(&url) {
        Ok(mut webhook) if kind(&url) == "webhook" => {
            headers::store(headers, &mut webhook);
            Ok(webhook.into())
        }
        Ok(_) if !headers.is_empty() => Err(coded!(error::OutletHeadersUnfit)),
        _ => Ok(url),
    }
}

/// The names of the headers that a webhook is sent.
pub fn header_names(settings: &OutletSettings) -> Vec<String> {
    match Target::of(settings) {
        Ok(Target::Webhook { headers, .. }) => headers.keys().map(ToString::to_string).collect(),
        _ => Vec::new(),
    }
}

fn check_size(setting: &str, value: usize, most: usize) -> Result<(), Message> {
    if value > most { Err(coded!(error::OutletSettingTooLarge { setting, value, most })) } else { Ok(()) }
}

fn unusable(path: &Path, error: &dyn std::fmt::Display) -> Message {
    coded!(error::OutletPathUnusable { path: path.display(), error })
}

fn unusable_file(path: &Path, error: &dyn std::fmt::Display) -> Message {
    coded!(error::OutletCertificateUnusable { path: path.display(), error })
}

/// Returns the paths of an outlet's CA file and client certificate.
pub fn files(settings: &OutletSettings) -> impl Iterator<Item = PathBuf> + use<> {
    let certificate = match Target::of(settings) {
        Ok(Target::Broker { broker, .. }) => broker.certificate_file,
        _ => None,
    };
    authority_path(settings).into_iter().chain(certificate)
}

fn check_home_assistant(settings: &OutletSettings, registry: &Registry) -> Result<(), Message> {
    let is_small = || {
        let selector = settings.selector.as_ref();
        let meters = registry.meters.values();
        let mut selected = meters.filter(|meter| selector.is_none_or(|selector| registry.is_selected(meter, selector)));
        selected.nth(HOME_ASSISTANT_METERS_MAX).is_none()
    };
    let is_fit = || kind(&settings.receiver) == "mqtt" && is_small();
    if settings.home_assistant && !is_fit() {
        return Err(coded!(error::HomeAssistantUnfit { most: HOME_ASSISTANT_METERS_MAX }));
    }
    Ok(())
}

pub(super) fn authority_path(settings: &OutletSettings) -> Option<PathBuf> {
    (!settings.authority_file.is_empty()).then(|| PathBuf::from(&settings.authority_file))
}

impl Target {
    /// No error repeats the URL, which may be secret.
    pub(super) fn of(settings: &OutletSettings) -> Result<Self, Message> {
        let wrong = || coded!(error::OutletUrlWrong);
        let OutletSecrets { url, secret } = settings.secrets.as_ref().ok_or_else(wrong)?;
        let mut url = Url::parse(&url.text).map_err(|_| wrong())?;
        let secret = secret.as_ref().map(|secret| secret.text.clone());
        let has_more_than_path = url.query().is_some() || url.fragment().is_some();
        match url.scheme() {
            "http" | "https" => {
                let headers = headers::take(&mut url);
                Ok(Self::Webhook { url, secret: secret.ok_or_else(|| coded!(error::OutletSecretMissing))?, headers })
            }
            "mqtt" | "mqtts" if url.has_host() && url.fragment().is_none() => {
                Self::broker(&url, secret, authority_path(settings))
            }
            "file" if !has_more_than_path => url.to_file_path().map(Self::Folder).map_err(|()| wrong()),
            _ => Err(wrong()),
        }
    }

    fn broker(url: &Url, password: Option<String>, authority_file: Option<PathBuf>) -> Result<Self, Message> {
        let decoded = |text: &str| percent_decode_str(text).decode_utf8_lossy().into_owned();
        let user = Some(decoded(url.username())).filter(|user| !user.is_empty());
        if url.password().is_some() || password.is_some() && user.is_none() {
            return Err(coded!(error::OutletLoginWrong));
        }
        let login = user.map(|user| Login { user, password: password.unwrap_or_default() });
        let topic = decoded(url.path().trim_matches('/'));
        if topic.contains(|letter: char| ['+', '#', '$'].contains(&letter) || letter.is_control()) {
            return Err(coded!(error::OutletTopicWrong { topic: escaped(&topic) }));
        }
        let is_encrypted = url.scheme() == "mqtts";
        let certificate_file = match url.query().map(|query| query.strip_prefix("certificate=")) {
            None => None,
            Some(Some(path)) if is_encrypted && !path.contains('&') => Some(PathBuf::from(decoded(path))),
            Some(_) => return Err(coded!(error::OutletOptionWrong)),
        };
        let host = url.host_str().unwrap_or_default().trim_matches(['[', ']']).to_owned();
        let port = url.port().unwrap_or(if is_encrypted { 8883 } else { 1883 });
        let broker =
            mqtt::Broker { host, port, is_encrypted, authority_file, certificate_file, login, client_id: None };
        Ok(Self::Broker { broker, topic: if topic.is_empty() { DEFAULT_TOPIC.to_owned() } else { topic } })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn given(url: &str, secret: Option<&str>) -> api::OutletSettings {
        api::OutletSettings { url: Some(url.to_owned()), secret: secret.map(str::to_owned), ..Default::default() }
    }

    fn new(given: api::OutletSettings) -> Result<OutletSettings, Message> {
        changed(None, given, None, &Registry::default(), &Config::default())
    }

    #[test]
    fn a_wrong_url_is_refused_without_being_repeated() {
        for (url, secret, code) in [
            ("erp.example.com/s3cret", None, "outlet-url-wrong"),
            ("ftp://me:s3cret@host/", None, "outlet-url-wrong"),
            ("mqtt://host/plant/#", None, "outlet-url-wrong"),
            ("file://host/share", None, "outlet-url-wrong"),
            ("https://host/s3cret", None, "outlet-secret-missing"),
            ("mqtt://me:s3cret@host", Some("x"), "outlet-login-wrong"),
            ("mqtt://me@host?certificate=/client.pem", None, "outlet-option-wrong"),
            ("mqtts://me@host?password=s3cret", None, "outlet-option-wrong"),
            ("mqtts://me@host?certificate=/no/such.pem", None, "outlet-certificate-unusable"),
            ("mqtt://host", Some("s3cret"), "outlet-login-wrong"),
            ("mqtt://host/a/+/b", None, "outlet-topic-wrong"),
            ("file:///no/such/folder", None, "outlet-path-unusable"),
        ] {
            let refused = new(given(url, secret)).expect_err("refused");
            assert!(refused.code == code && !refused.text.contains("s3cret"), "{url}: {refused:?}");
        }
    }

    #[test]
    fn a_change_keeps_the_secret_unless_it_changes_the_kind_of_receiver() {
        let webhook = new(given("https://me:pass@erp.example.com/s3cret?key=1", Some("sesame"))).expect("valid");
        assert_eq!(webhook.receiver, "https://erp.example.com");
        let change =
            |given| changed(Some(&webhook), given, None, &Registry::default(), &Config::default()).expect("valid");
        let slower = change(api::OutletSettings { interval_s: Some(5), ..Default::default() });
        assert_eq!(slower, OutletSettings { interval_s: 5, ..webhook.clone() });
        assert_eq!(change(given("mqtt://broker", None)).secrets.expect("valid").secret, None);
    }

    #[test]
    fn a_password_is_forgotten_when_its_user_its_broker_or_the_trust_in_that_changes() {
        let outlet = new(given("mqtts://me@a/heat", Some("sesame"))).expect("valid");
        let is_kept = |before: &OutletSettings, given| {
            changed(Some(before), given, None, &Registry::default(), &Config::default())
                .expect("valid")
                .secrets
                .expect("valid")
                .secret
                .is_some()
        };
        assert!(is_kept(&outlet, given("mqtts://me@a:8883/other", None)));
        for url in
            ["mqtts://me@b/heat", "mqtts://you@a/heat", "mqtts://me@a:1/heat", "mqtt://me@a:8883/heat", "mqtts://a"]
        {
            assert!(!is_kept(&outlet, given(url, None)), "{url}");
        }
        let with_own_authority = OutletSettings { authority_file: "/ca.pem".to_owned(), ..outlet };
        let public = api::OutletSettings { authority_file: Some(String::new()), ..Default::default() };
        assert!(!is_kept(&with_own_authority, public));
    }

    #[test]
    fn headers_stay_with_their_url_and_a_wrong_one_is_not_repeated() {
        let with =
            |url, headers: &str| api::OutletSettings { headers: Some(headers.to_owned()), ..given(url, Some("key")) };
        let webhook = new(with("https://erp/a", "Authorization: Bearer s3cret&=#\n\nX-Plant: 北")).expect("valid");
        let Ok(Target::Webhook { url, headers, .. }) = Target::of(&webhook) else { unreachable!() };
        assert_eq!(
            (url.as_str(), headers.get("authorization").expect("a header").as_bytes()),
            ("https://erp/a", &b"Bearer s3cret&=#"[..])
        );
        assert_eq!(webhook.receiver, "https://erp");
        let names = |given| {
            header_names(
                &changed(Some(&webhook), given, None, &Registry::default(), &Config::default()).expect("valid"),
            )
        };
        assert_eq!(names(api::OutletSettings::default()), ["authorization", "x-plant"]);
        assert_eq!(names(given("https://erp/a", None)).len(), 2);
        for change in [given("https://erp/b", None), given("http://erp/a", None), with("https://erp/a", "")] {
            assert_eq!(names(change), [""; 0]);
        }
        for (url, headers, code) in [
            ("https://erp", "Bearer s3cret", "outlet-header-wrong"),
            ("https://erp", "Webhook-Id: s3cret", "outlet-header-wrong"),
            ("mqtt://me@broker", "A: s3cret", "outlet-headers-unfit"),
        ] {
            let refused = new(with(url, headers)).expect_err("refused");
            assert!(refused.code == code && !refused.text.contains("s3cret"), "{refused:?}");
        }
    }

    #[test]
    fn user_and_topic_are_decoded_from_the_url_of_a_broker() {
        let settings = new(given("mqtts://me%40home@[::1]/供热/north/", Some("sesame"))).expect("valid");
        let Ok(Target::Broker { broker, topic }) = Target::of(&settings) else { unreachable!() };
        assert_eq!(
            (&*broker.host, broker.port, &*broker.login.expect("valid").user, &*topic),
            ("::1", 8883, "me@home", "供热/north")
        );
    }
}
