//! A real OpenID provider of a test's own, and a person who logs in there with a browser.

use std::collections::BTreeMap;
use std::io::{BufRead as _, BufReader};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdout, Command, Stdio};

use reqwest::header::{COOKIE, LOCATION, SET_COOKIE};
use reqwest::redirect::Policy;
use reqwest::{Certificate, Client, Response};
use serde_json::{Value, json};
use url::Url;

/// What hearth shows to the provider.
pub const SECRET: &str = "marked-secret-of-the-provider";
/// A login has fewer pages and redirects.
const STEPS_MAX: usize = 20;

pub struct Provider {
    dir: PathBuf,
    issuer: String,
    process: Child,
    /// It writes here from time to time, and ends where nobody takes it.
    _output: BufReader<ChildStdout>,
}

impl Provider {
    /// `None`: it is not installed, and the test is skipped.
    pub fn start(dir: &Path) -> Option<Self> {
        let tools = Path::new(env!("CARGO_MANIFEST_DIR")).join("../.tools/openid");
        crate::skip::require("openid", tools.join("installed").exists())?;
        let dir = dir.join("provider");
        std::fs::create_dir_all(&dir).expect("a directory can be made");
        let key = rcgen::KeyPair::generate().expect("a key");
        let certificate = rcgen::CertificateParams::new(["localhost".to_owned()]).expect("a name").self_signed(&key);
        let certificate = certificate.expect("a certificate").pem();
        std::fs::write(dir.join("authority.pem"), &certificate).expect("a file can be written");
        let settings = json!({
            "program": tools.join("node_modules/oidc-provider/lib/index.js"),
            "people": dir.join("people.json"),
            "secret": SECRET,
            "certificate": certificate,
            "key": key.serialize_pem(),
        });
        std::fs::write(dir.join("settings.json"), settings.to_string()).expect("a file can be written");
        let mut process = Command::new("node")
            .arg(Path::new(env!("CARGO_MANIFEST_DIR")).join("tests/openid/provider.mjs"))
            .arg(dir.join("settings.json"))
            .stdin(Stdio::null())
            .stdout(Stdio::piped())
            .stderr(std::fs::File::create(dir.join("log")).expect("a log can be made"))
            .spawn()
            .expect("node starts");
        let mut issuer = String::new();
        let mut output = BufReader::new(process.stdout.take().expect("its output"));
        output.read_line(&mut issuer).expect("text");
        let provider = Self { dir, issuer: issuer.trim_end().to_owned(), process, _output: output };
        assert!(provider.issuer.starts_with("https://"), "{issuer}{}", provider.log());
        Some(provider)
    }

    pub fn log(&self) -> String {
        std::fs::read_to_string(self.dir.join("log")).unwrap_or_default()
    }

    /// What the provider says about each person from now on: more claims.
    pub fn set_people(&self, people: &Value) {
        let draft = self.dir.join("people.tmp");
        std::fs::write(&draft, people.to_string()).expect("a file can be written");
        std::fs::rename(draft, self.dir.join("people.json")).expect("it takes the place of the old one");
    }

    /// The settings of nodes that let its people in.
    pub fn settings(&self) -> String {
        let (issuer, dir) = (&self.issuer, self.dir.display());
        std::fs::write(self.dir.join("secret"), SECRET).expect("a file can be written");
        format!(
            "[access.openid]\nissuer = \"{issuer}\"\nclient_id = \"hearth\"\nclient_secret_file = \"{dir}/secret\"\n\
             scopes = [\"openid\", \"profile\", \"groups\"]\nauthority_file = \"{dir}/authority.pem\"\n\
             roles = {{ heating = \"operator\", heads = \"admin\" }}\n"
        )
    }

    /// Opens `address` as the person called `name`, and fills in whatever is asked. Returns the address to which the provider sends the
    /// browser in the end, or the last page.
    pub async fn log_in(&self, name: &str, address: &str) -> String {
        let mut browser = Browser::new(&std::fs::read(self.dir.join("authority.pem")).expect("a certificate"));
        let mut response = browser.open(address).await;
        let mut steps = 0;
        loop {
            steps += 1;
            assert!(steps < STEPS_MAX, "the login does not end: {}", self.log());
            if let Some(next) = response.headers().get(LOCATION) {
                let next = response.url().join(next.to_str().expect("text")).expect("an address");
                if !next.as_str().starts_with(&self.issuer) {
                    return next.into();
                }
                response = browser.open(next.as_str()).await;
                continue;
            }
            let at = response.url().clone();
            let page = response.text().await.expect("a page");
            let Some(form) = page.split_once("<form").map(|(_, form)| form) else { return page };
            response = browser.submit(&at, form, name).await;
        }
    }
}

impl Drop for Provider {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

struct Browser {
    client: Client,
    cookies: BTreeMap<String, String>,
}

impl Browser {
    fn new(authority: &[u8]) -> Self {
        // The program of the nodes chooses its cryptography itself; here it is the same for all tests.
        let _ = security::tls::provider().as_ref().clone().install_default();
        let authority = Certificate::from_pem(authority).expect("a certificate");
        let client = Client::builder().tls_certs_only([authority]).redirect(Policy::none()).no_proxy().build();
        Self { client: client.expect("a client"), cookies: BTreeMap::new() }
    }

    async fn open(&mut self, address: &str) -> Response {
        let request = self.client.get(address);
        self.send(request).await
    }

    /// Sends the first form of a page. A person writes his name, and any password.
    async fn submit(&mut self, at: &Url, form: &str, name: &str) -> Response {
        let form = form.split("</form>").next().expect("its begin");
        let action = at.join(&attribute(form, "action").expect("an address")).expect("an address");
        let mut fields = BTreeMap::new();
        for input in form.split("<input").skip(1) {
            let Some(field) = attribute(input, "name") else { continue };
            let value = match field.as_str() {
                "login" => name.to_owned(),
                "password" => "any".to_owned(),
                _ => attribute(input, "value").unwrap_or_default(),
            };
            fields.insert(field, value);
        }
        let request = self.client.post(action).form(&fields);
        self.send(request).await
    }

    async fn send(&mut self, request: reqwest::RequestBuilder) -> Response {
        let cookies: Vec<_> = self.cookies.iter().map(|(name, value)| format!("{name}={value}")).collect();
        let response = request.header(COOKIE, cookies.join("; ")).send().await.expect("an answer");
        for cookie in response.headers().get_all(SET_COOKIE) {
            let cookie = cookie.to_str().expect("text").split(';').next().expect("its value");
            let (name, value) = cookie.split_once('=').expect("a name and a value");
            self.cookies.insert(name.to_owned(), value.to_owned());
        }
        response
    }
}

fn attribute(tag: &str, name: &str) -> Option<String> {
    let (_, value) = tag.split_once(&format!("{name}=\""))?;
    value.split('"').next().map(|value| value.replace("&amp;", "&"))
}
