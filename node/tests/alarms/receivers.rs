//! Who alarms are told to, and a gateway that can be cut off.

use std::io::{BufRead, BufReader, Read, Write};
use std::net::{Shutdown, TcpListener, TcpStream};
use std::path::{Path, PathBuf};
use std::process::{Child, Command, Stdio};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex};
use std::thread;
use std::time::Duration;

use rumqttc::{AsyncClient, Event, MqttOptions, Packet, QoS};
use rustls::pki_types::PrivateKeyDer;
use rustls::{ServerConfig, ServerConnection, StreamOwned};
use serde_json::Value;

use crate::harness::{PATIENCE, free_port};

/// Accepts every request, and keeps its body.
pub struct Webhook {
    pub port: u16,
    events: Arc<Mutex<Vec<Value>>>,
}

impl Webhook {
    pub fn listen(port: u16) -> Self {
        let listener = TcpListener::bind(("127.0.0.1", port)).expect("a free port");
        let events = Arc::<Mutex<Vec<Value>>>::default();
        let received = Arc::clone(&events);
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let received = Arc::clone(&received);
                thread::spawn(move || while answer(&stream, &received).is_some() {});
            }
        });
        Self { port, events }
    }

    /// In the order in which they came.
    pub fn events(&self) -> Vec<Value> {
        self.events.lock().expect("no receiver panics").clone()
    }
}

/// Answers one request; `None`: the connection has ended.
fn answer(stream: &TcpStream, received: &Mutex<Vec<Value>>) -> Option<()> {
    let (mut reader, mut length) = (BufReader::new(stream), 0);
    loop {
        let mut line = String::new();
        reader.read_line(&mut line).ok().filter(|read| *read > 0)?;
        if line.trim().is_empty() {
            break;
        }
        if let Some(value) = line.to_lowercase().strip_prefix("content-length:") {
            length = value.trim().parse().ok()?;
        }
    }
    let mut body = vec![0; length];
    reader.read_exact(&mut body).ok()?;
    received.lock().expect("no receiver panics").push(serde_json::from_slice(&body).expect("JSON"));
    let mut stream = stream;
    stream.write_all(b"HTTP/1.1 200 OK\r\nContent-Length: 0\r\n\r\n").ok()
}

/// For servers at `localhost`: a certificate that is its own authority, and its key.
pub struct Certificate {
    pub file: PathBuf,
    pub key_file: PathBuf,
    settings: Arc<ServerConfig>,
}

impl Certificate {
    pub fn new(dir: &Path, name: &str) -> Self {
        let key = rcgen::KeyPair::generate().expect("a key");
        let made = rcgen::CertificateParams::new(["localhost".to_owned()]).expect("a name").self_signed(&key);
        let made = made.expect("a certificate");
        let (file, key_file) = (dir.join(format!("{name}.pem")), dir.join(format!("{name}.key")));
        std::fs::write(&file, made.pem()).expect("written");
        std::fs::write(&key_file, key.serialize_pem()).expect("written");
        let key = PrivateKeyDer::try_from(key.serialize_der()).expect("a key");
        let settings = ServerConfig::builder_with_provider(security::tls::provider())
            .with_safe_default_protocol_versions()
            .and_then(|builder| builder.with_no_client_auth().with_single_cert(vec![made.der().clone()], key));
        Self { file, key_file, settings: Arc::new(settings.expect("settings")) }
    }

    fn encrypt<S: Read + Write>(&self, stream: S) -> StreamOwned<ServerConnection, S> {
        StreamOwned::new(ServerConnection::new(Arc::clone(&self.settings)).expect("a connection"), stream)
    }
}

/// How a mail server speaks.
#[derive(Clone)]
pub enum Speech {
    Plain,
    /// Encrypted from the beginning.
    Tls(Arc<Certificate>),
    /// Encrypted when the client asks for it, and of no use before.
    Starttls(Arc<Certificate>),
}

/// Accepts every mail; over an encrypted connection only from `duty` with the password `s3cret`. It wants to be greeted with a full
/// name, does not know the recipient `gone`, and defers `grey` until it has a mail about a line.
pub struct MailServer {
    pub port: u16,
    messages: Arc<Mutex<Vec<String>>>,
}

impl MailServer {
    pub fn start(speech: &Speech) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let port = listener.local_addr().expect("it is bound").port();
        let messages = Arc::<Mutex<Vec<String>>>::default();
        let (received, speech) = (Arc::clone(&messages), speech.clone());
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let (received, speech) = (Arc::clone(&received), speech.clone());
                thread::spawn(move || serve_mail(stream, &speech, &received));
            }
        });
        Self { port, messages }
    }

    /// The accepted `RCPT` commands, head and text, without the breaks that quoted-printable makes.
    pub fn messages(&self) -> Vec<String> {
        let messages = self.messages.lock().expect("no server panics");
        messages.iter().map(|message| message.replace("=\r\n", "").replace("\r\n ", " ")).collect()
    }
}

const GREETING: &str = "220 mail.example.com ready";
/// `AUTH PLAIN` with NUL, duty, NUL, s3cret in base64.
const LOGIN: &str = "AUTH PLAIN AGR1dHkAczNjcmV0";

fn serve_mail(mut stream: TcpStream, speech: &Speech, received: &Mutex<Vec<String>>) -> Option<()> {
    match speech {
        Speech::Plain => {
            say(&mut stream, GREETING)?;
            dialogue(stream, true, received)
        }
        Speech::Tls(certificate) => {
            let mut stream = certificate.encrypt(stream);
            say(&mut stream, GREETING)?;
            dialogue(stream, false, received)
        }
        Speech::Starttls(certificate) => {
            say(&mut stream, GREETING)?;
            let mut reader = BufReader::new(stream);
            loop {
                match line(&mut reader)?.trim_end() {
                    "STARTTLS" => break,
                    hello if hello.starts_with("EHLO") => {
                        say(reader.get_mut(), "250-mail.example.com\r\n250 STARTTLS")?;
                    }
                    _ => say(reader.get_mut(), "530 say STARTTLS first")?,
                }
            }
            say(reader.get_mut(), "220 go on")?;
            dialogue(certificate.encrypt(reader.into_inner()), false, received)
        }
    }
}

fn say(stream: &mut impl Write, text: &str) -> Option<()> {
    stream.write_all(format!("{text}\r\n").as_bytes()).and_then(|()| stream.flush()).ok()
}

fn line(reader: &mut impl BufRead) -> Option<String> {
    let mut line = String::new();
    reader.read_line(&mut line).ok().filter(|read| *read > 0).map(|_| line)
}

/// The dialogue of RFC 5321, as far as the client needs it.
fn dialogue(stream: impl Read + Write, mut may_send: bool, received: &Mutex<Vec<String>>) -> Option<()> {
    let (mut reader, mut recipients) = (BufReader::new(stream), String::new());
    let has_alarm = || received.lock().expect("no server panics").iter().any(|message| message.contains("line L"));
    loop {
        let said = line(&mut reader)?;
        let answer = match said.get(..4).unwrap_or_default().to_uppercase().as_str() {
            "EHLO" if said.contains('[') || !said.contains('.') => "504 5.5.2 need fully-qualified hostname",
            "RCPT" if said.contains("<gone@") => "550 5.1.1 user unknown",
            "RCPT" if said.contains("<grey@") && !has_alarm() => "450 4.2.0 greylisted",
            "RCPT" if may_send => {
                recipients += &said;
                "250 fine"
            }
            "EHLO" => "250-mail.example.com\r\n250 AUTH PLAIN",
            "AUTH" => {
                may_send = said.trim_end() == LOGIN;
                if may_send { "235 welcome" } else { "535 wrong password" }
            }
            "DATA" if may_send => {
                say(reader.get_mut(), "354 go on")?;
                let mut message = std::mem::take(&mut recipients);
                while !message.ends_with("\r\n.\r\n") {
                    message += &line(&mut reader)?;
                }
                received.lock().expect("no server panics").push(message);
                "250 accepted"
            }
            "QUIT" => return say(reader.get_mut(), "221 bye"),
            _ if may_send => "250 fine",
            _ => "530 log in first",
        };
        say(reader.get_mut(), answer)?;
    }
}

/// A Mosquitto of the test's own.
pub struct Broker {
    pub port: u16,
    process: Child,
}

impl Broker {
    /// `None`: Mosquitto is not installed, and the test is skipped.
    pub fn start(dir: &Path, certificate: Option<&Certificate>) -> Option<Self> {
        let encrypted = certificate.map_or_else(String::new, |certificate| {
            format!("certfile {}\nkeyfile {}\n", certificate.file.display(), certificate.key_file.display())
        });
        Self::with_settings(dir, &encrypted)
    }

    /// Returns once it listens.
    pub fn with_settings(dir: &Path, settings: &str) -> Option<Self> {
        let places = ["/usr/sbin/mosquitto", "/usr/bin/mosquitto", "/usr/local/sbin/mosquitto"];
        let program = places.into_iter().find(|path| Path::new(path).exists());
        let program = crate::skip::require("mosquitto", program.is_some()).and(program)?;
        let (port, config) = (free_port(), dir.join("mosquitto.conf"));
        // As root it would change to a user who cannot read the test's files.
        let text = format!("user root\nlistener {port} 127.0.0.1\n{settings}allow_anonymous true\npersistence false\n");
        std::fs::write(&config, text).expect("written");
        let process = Command::new(program).arg("-c").arg(config).stdout(Stdio::null()).stderr(Stdio::piped()).spawn();
        let mut process = process.expect("mosquitto starts");
        let mut log = BufReader::new(process.stderr.take().expect("its log")).lines().map_while(Result::ok);
        let broker = Self { port, process };
        assert!(log.any(|line| line.ends_with("running")), "mosquitto has ended");
        thread::spawn(move || log.count());
        Some(broker)
    }

    /// A port at which it seems to be a broker of version 3.1.1, which refuses any other (MQTT-3.1.2-2).
    pub fn without_version_5(&self) -> u16 {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let (port, behind) = (listener.local_addr().expect("it is bound").port(), self.port);
        thread::spawn(move || {
            for mut stream in listener.incoming().flatten() {
                let mut connect = [0; 512];
                let count = stream.read(&mut connect).expect("a packet");
                if connect.windows(5).any(|name| name == b"MQTT\x05") {
                    stream.write_all(&[0x20, 2, 0, 1]).expect("it listens");
                    continue;
                }
                let mut inner = TcpStream::connect(("127.0.0.1", behind)).expect("it runs");
                inner.write_all(&connect[..count]).expect("it listens");
                join(&stream, &inner);
            }
        });
        port
    }

    /// Waits for a retained message.
    pub async fn retained(&self, topic: &str) -> Value {
        let (client, mut connection) = AsyncClient::new(MqttOptions::new("test", "127.0.0.1", self.port), 10);
        client.subscribe(topic, QoS::AtLeastOnce).await.expect("it is asked for");
        let message = async {
            loop {
                match connection.poll().await {
                    Ok(Event::Incoming(Packet::Publish(message))) => return message.payload,
                    Ok(_) => {}
                    Err(_) => tokio::time::sleep(Duration::from_millis(50)).await,
                }
            }
        };
        let message = tokio::time::timeout(PATIENCE, message).await.expect("a retained message");
        serde_json::from_slice(&message).expect("JSON")
    }
}

impl Drop for Broker {
    fn drop(&mut self) {
        let _ = self.process.kill();
        let _ = self.process.wait();
    }
}

/// Stands before a gateway, and can be cut off from it.
pub struct Gateway {
    port: u16,
    is_cut: Arc<AtomicBool>,
    streams: Arc<Mutex<Vec<TcpStream>>>,
}

impl Gateway {
    pub fn before(behind: u16) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").expect("a free port");
        let port = listener.local_addr().expect("it is bound").port();
        let (is_cut, streams) = (Arc::<AtomicBool>::default(), Arc::<Mutex<Vec<TcpStream>>>::default());
        let (cut, open) = (Arc::clone(&is_cut), Arc::clone(&streams));
        thread::spawn(move || {
            for stream in listener.incoming().flatten() {
                let mut open = open.lock().expect("no gateway panics");
                if cut.load(Ordering::Acquire) {
                    continue;
                }
                let inner = TcpStream::connect(("127.0.0.1", behind)).expect("it runs");
                join(&stream, &inner);
                open.extend([stream, inner]);
            }
        });
        Self { port, is_cut, streams }
    }

    pub fn address(&self) -> String {
        format!("127.0.0.1:{}", self.port)
    }

    pub fn cut(&self) {
        let mut streams = self.streams.lock().expect("no gateway panics");
        self.is_cut.store(true, Ordering::Release);
        streams.drain(..).for_each(|stream| drop(stream.shutdown(Shutdown::Both)));
    }

    pub fn mend(&self) {
        self.is_cut.store(false, Ordering::Release);
    }
}

fn join(one: &TcpStream, other: &TcpStream) {
    for (mut from, mut to) in [(copy(one), copy(other)), (copy(other), copy(one))] {
        thread::spawn(move || {
            let _ = std::io::copy(&mut from, &mut to);
            let _ = to.shutdown(Shutdown::Both);
        });
    }
}

fn copy(stream: &TcpStream) -> TcpStream {
    stream.try_clone().expect("a stream can be used twice")
}
