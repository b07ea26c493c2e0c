use std::net::TcpListener;
use std::path::{Path, PathBuf};
use std::time::{Duration, Instant};

use base::config;
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyPair};
use sql::connection::{SharedConnection, only};

use reading_store::testing::{Kind, TestDatabase};
use reading_store::{DatabaseError, Session, SessionPurpose, Transport, check, connect, examine};

async fn connect_any(endpoints: &[String]) -> Result<Session, DatabaseError> {
    let connect_timeout = Duration::from_secs(60);
    let config = config::Mysql { endpoints: endpoints.to_vec(), connect_timeout, ..config::Mysql::default() };
    connect(&config, SessionPurpose::Write).await
}

/// An address nobody listens on.
fn nobody() -> String {
    let port = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap().port();
    format!("mysql://me:s3cret@127.0.0.1:{port}/hearth")
}

#[tokio::test]
async fn an_unreachable_database_is_named_with_a_remedy_and_without_its_password() {
    let error = connect_any(&[nobody()]).await.unwrap_err();
    assert!(matches!(error, DatabaseError::Lost(_)), "{error:?}");
    let text = format!("{error} {error:?}");
    assert!(text.contains("127.0.0.1:") && text.contains("/hearth") && text.contains("mysql.endpoints"), "{text}");
    assert!(!text.contains("s3cret"), "{text}");
}

#[tokio::test(start_paused = true)]
async fn a_server_that_accepts_and_never_answers_is_given_up_after_the_limit() {
    let listener = TcpListener::bind("127.0.0.1:0").unwrap();
    let url = format!("mysql://me@{}/hearth", listener.local_addr().unwrap());
    let connect_timeout = Duration::from_millis(300);
    let config = config::Mysql { endpoints: vec![url], connect_timeout, ..config::Mysql::default() };
    let began = tokio::time::Instant::now();
    let error = connect(&config, SessionPurpose::Write).await.unwrap_err();
    assert!(matches!(error, DatabaseError::Lost(_)), "{error:?}");
    assert!((connect_timeout..2 * connect_timeout).contains(&began.elapsed()), "{:?}", began.elapsed());
}

#[tokio::test]
async fn without_an_endpoint_the_error_names_the_setting() {
    let error = connect_any(&[]).await.unwrap_err().to_string();
    assert!(error.contains("mysql.endpoints"), "{error}");
}

#[tokio::test]
async fn an_endpoint_that_is_no_url_is_refused_without_being_shown() {
    let error = connect_any(&["postgres://me:s3cret@db/hearth".to_owned()]).await.unwrap_err();
    let text = format!("{error} {error:?}");
    assert!(error.needs_person() && text.contains("mysql://user:password@host:port/database"), "{text}");
    assert!(!text.contains("s3cret"), "{text}");
}

#[tokio::test]
async fn a_server_is_examined_and_nothing_of_that_stays() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut session = connect(&db.config(), SessionPurpose::Write).await.unwrap();
    let facts = examine(&mut session).await.unwrap();
    assert!(facts.clock_ahead_ms.abs() < 2_000 && facts.packet_bytes > 0 && facts.commit > Duration::ZERO, "{facts:?}");
    assert_eq!(db.sql("SHOW TABLES LIKE 'hearth_doctor%'").await, Vec::<String>::new());
}

#[tokio::test]
async fn an_endpoint_without_a_database_is_refused_by_saying_so() {
    for url in ["mysql://me:s3cret@db:3306", "mysql://me:s3cret@db:3306/"] {
        let error = connect_any(&[url.to_owned()]).await.unwrap_err();
        let text = format!("{error} {error:?}");
        assert!(error.needs_person() && text.contains("db names no database") && !text.contains("s3cret"), "{text}");
    }
}

#[tokio::test]
async fn a_wrong_password_and_an_unknown_database_need_a_person_and_say_what_to_do() {
    let Some(db) = TestDatabase::shared().await else { return };
    let error = connect_any(&[db.url("root:s3cret")]).await.unwrap_err();
    assert!(matches!(error, DatabaseError::Refused { .. }), "{error:?}");
    let text = format!("{error} {error:?}");
    assert!(text.contains("user and password") && text.contains("127.0.0.1") && !text.contains("s3cret"), "{text}");

    let unknown = db.url("root").replace("?", "_unknown?");
    let error = connect_any(&[unknown]).await.unwrap_err();
    assert!(error.needs_person() && error.to_string().contains("create the database"), "{error}");
}

#[tokio::test]
async fn the_first_endpoint_that_answers_is_used_and_a_person_is_needed_only_where_none_does() {
    let Some(db) = TestDatabase::shared().await else { return };
    let session = connect_any(&[nobody(), db.url("root")]).await.unwrap();
    assert!(db.url("root").contains(session.endpoint()), "{}", session.endpoint());
    let error = connect_any(&[nobody(), db.url("root:wrong")]).await.unwrap_err();
    assert!(error.needs_person(), "{error}");
}

#[tokio::test]
async fn a_read_only_server_is_skipped_for_the_next_endpoint() {
    let Some(db) = TestDatabase::alone().await else { return };
    db.sql("SET GLOBAL read_only = 1").await;
    let error = connect(&db.config(), SessionPurpose::Write).await.unwrap_err();
    assert!(matches!(error, DatabaseError::NextEndpoint(_)), "{error:?}");
}

#[tokio::test]
async fn a_transaction_may_lock_a_row_that_changed_after_its_first_read_whatever_the_servers_default() {
    let Some(db) = TestDatabase::alone_with(vec!["--loose-innodb-snapshot-isolation=ON".to_owned()]).await else {
        return;
    };
    db.sql("CREATE TABLE counter (id INT PRIMARY KEY, n INT); INSERT INTO counter VALUES (1, 1)").await;
    let mut session = db.session().await;
    session.execute("START TRANSACTION WITH CONSISTENT SNAPSHOT").await.unwrap();
    db.sql("UPDATE counter SET n = n + 1").await;
    let updated = session.execute("UPDATE counter SET n = n + 1").await;
    session.end_transaction(updated).await.unwrap();
    assert_eq!(db.sql("SELECT n FROM counter").await, ["3"]);
}

#[tokio::test]
async fn a_connection_is_never_used_again_after_a_statement_that_took_too_long() {
    let Some(db) = TestDatabase::shared().await else { return };
    let mut session = db.session().await;
    session.settings = config::Mysql { statement_timeout: Duration::from_millis(200), ..db.config() }.into();
    let late = session.execute("SELECT SLEEP(30)").await;
    assert!(matches!(late, Err(DatabaseError::Lost(_))), "{late:?}");
    let after = session.execute("SELECT 1").await;
    assert!(matches!(after, Err(DatabaseError::Lost(_))), "a late answer would be taken for this one's: {after:?}");
}

#[tokio::test]
async fn the_server_ends_a_query_that_a_session_of_any_purpose_has_abandoned() {
    let Some(db) = TestDatabase::shared().await else { return };
    let rows: Vec<_> = (0..100).map(|n| format!("({n})")).collect();
    db.sql(&format!("CREATE TABLE t (n INT); INSERT INTO t VALUES {}", rows.join(","))).await;
    let config = config::Mysql { statement_timeout: Duration::from_secs(2), ..db.config() };
    let abandon = async |purpose, slow_statement: Option<&str>| {
        let mut session = connect(&config, purpose).await.unwrap();
        if let Some(sql) = slow_statement {
            let _ = session.execute_slow(sql).await;
        }
        let running = format!("SELECT info FROM information_schema.processlist WHERE id = {}", session.id().unwrap());
        let endless = "SELECT SUM(a.n + b.n + c.n + d.n + e.n + f.n) FROM t a, t b, t c, t d, t e, t f";
        session.query(endless, ()).await.unwrap_err();
        let abandoned = Instant::now();
        while db.sql(&running).await == [endless] {
            assert!(abandoned.elapsed() < Duration::from_secs(30), "{purpose:?} after {slow_statement:?} still runs");
            tokio::time::sleep(Duration::from_millis(50)).await;
        }
    };
    tokio::join!(
        abandon(SessionPurpose::Read, None),
        abandon(SessionPurpose::Write, None),
        abandon(SessionPurpose::Maintain, None),
        abandon(SessionPurpose::Maintain, Some("DO 1")),
        abandon(SessionPurpose::Maintain, Some("DROP TABLE absent")),
    );
}

#[tokio::test]
async fn slow_statements_may_outlast_the_statement_timeout() {
    let Some(db) = TestDatabase::shared().await else { return };
    let config = config::Mysql { statement_timeout: Duration::from_secs(2), ..db.config() };
    let open = async || connect(&config, SessionPurpose::Maintain).await.unwrap();
    let mut changing = open().await;
    let mut asking = open().await;
    let (changed, rows) = tokio::join!(
        changing.execute_slow("CREATE TABLE t AS SELECT SLEEP(4) AS interrupted"),
        asking.query_within(Duration::from_secs(60), "SELECT SLEEP(4) AS interrupted", ()),
    );
    changed.unwrap();
    assert_eq!(db.sql("SELECT interrupted FROM t").await, ["0"]);
    assert_eq!(rows.unwrap()[0].get("interrupted"), Some(0));
}

/// A certificate authority, and files with what it signed.
struct Authority {
    dir: tempfile::TempDir,
    issuer: Issuer<'static, KeyPair>,
}

impl Authority {
    fn new() -> Self {
        let dir = tempfile::tempdir().unwrap();
        let mut authority = CertificateParams::default();
        authority.distinguished_name.push(DnType::CommonName, "an authority");
        authority.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
        let key = KeyPair::generate().unwrap();
        std::fs::write(dir.path().join("ca.pem"), authority.self_signed(&key).unwrap().pem()).unwrap();
        Self { dir, issuer: Issuer::new(authority, key) }
    }

    fn path(&self, name: &str) -> PathBuf {
        self.dir.path().join(name)
    }

    /// Files with a certificate for `host` and its key.
    fn sign(&self, host: &str) -> (PathBuf, PathBuf) {
        let key = KeyPair::generate().unwrap();
        let mut params = CertificateParams::new(vec![host.to_owned()]).unwrap();
        params.distinguished_name.push(DnType::CommonName, host);
        let signed = params.signed_by(&key, &self.issuer).unwrap();
        let certificate = self.path(&format!("{host}.pem"));
        let private = self.path(&format!("{host}.key"));
        std::fs::write(&certificate, signed.pem()).unwrap();
        std::fs::write(&private, key.serialize_pem()).unwrap();
        (certificate, private)
    }
}

async fn server_with_certificate(authority: &Authority, host: &str) -> Option<TestDatabase> {
    let (certificate, key) = authority.sign(host);
    let shown = |name: &str, path: &Path| format!("--{name}={}", path.display());
    let ca = authority.path("ca.pem");
    TestDatabase::alone_with(vec![shown("ssl-cert", &certificate), shown("ssl-key", &key), shown("ssl-ca", &ca)]).await
}

fn encrypted(db: &TestDatabase, ca: Option<PathBuf>) -> config::Mysql {
    config::Mysql { tls: Some(true), tls_ca: ca, ..db.config() }
}

async fn refusal(config: &config::Mysql) -> String {
    let error = connect(config, SessionPurpose::Write).await.unwrap_err();
    assert!(matches!(error, DatabaseError::Refused { .. }), "{error:?}");
    error.to_string()
}

#[tokio::test]
async fn only_a_server_whose_certificate_a_configured_authority_signed_is_connected_to() {
    let authority = Authority::new();
    let Some(db) = server_with_certificate(&authority, "127.0.0.1").await else { return };
    let trusted = encrypted(&db, Some(authority.path("ca.pem")));
    let mut session = connect(&trusted, SessionPurpose::Write).await.unwrap();
    let row = session.query("SHOW SESSION STATUS LIKE 'Ssl_cipher'", ()).await.unwrap();
    let cipher: String = row[0].get(1).unwrap();
    assert!(!cipher.is_empty(), "the connection is not encrypted");

    let stranger = Authority::new();
    let text = refusal(&encrypted(&db, Some(stranger.path("ca.pem")))).await;
    assert!(text.contains("mysql.tls_ca"), "{text}");
    let text = refusal(&encrypted(&db, None)).await;
    assert!(text.contains("mysql.tls_ca"), "the public authorities did not sign it: {text}");
}

#[tokio::test]
async fn a_certificate_for_another_name_is_refused() {
    let authority = Authority::new();
    let Some(db) = server_with_certificate(&authority, "db.example").await else { return };
    let text = refusal(&encrypted(&db, Some(authority.path("ca.pem")))).await;
    assert!(text.contains("mysql.endpoints"), "{text}");
}

#[tokio::test]
async fn without_the_check_of_the_host_only_the_authority_counts() {
    let authority = Authority::new();
    let other = Authority::new();
    let (db, ca) = match Kind::chosen() {
        Kind::MariaDb => (server_with_certificate(&authority, "db.example").await, None),
        // The certificates that it generates for itself.
        Kind::MySql => (TestDatabase::alone().await, Some("ca.pem")),
    };
    let Some(db) = db else { return };
    let strict = encrypted(&db, Some(ca.map_or(authority.path("ca.pem"), |ca| db.files().with_file_name(ca))));
    assert!(refusal(&strict).await.contains("mysql.tls_verify_host = false"));
    let lax = config::Mysql { tls_verify_host: false, ..strict };
    connect(&lax, SessionPurpose::Write).await.unwrap();
    let text = refusal(&config::Mysql { tls_ca: Some(other.path("ca.pem")), ..lax }).await;
    assert!(text.contains("invalid peer certificate"), "{text}");
}

#[tokio::test]
async fn a_server_that_wants_a_certificate_is_shown_the_one_of_this_node() {
    let authority = Authority::new();
    let Some(db) = server_with_certificate(&authority, "127.0.0.1").await else { return };
    db.sql("CREATE USER node@'127.0.0.1' REQUIRE X509").await;
    db.sql("GRANT ALL ON *.* TO node@'127.0.0.1'").await;
    let as_node = |authority: &Authority| config::Mysql {
        endpoints: vec![db.url("node")],
        ..encrypted(&db, Some(authority.path("ca.pem")))
    };
    let text = refusal(&as_node(&authority)).await;
    assert!(text.contains("user and password"), "{text}");
    let (certificate, key) = authority.sign("node-1.example");
    let shown = config::Mysql { tls_certificate: Some(certificate), tls_key: Some(key), ..as_node(&authority) };
    connect(&shown, SessionPurpose::Write).await.unwrap();
}

#[tokio::test]
async fn where_only_one_side_encrypts_the_error_says_which_setting_to_change() {
    let no_tls = if Kind::chosen() == Kind::MySql { "--tls-version=" } else { "--skip-ssl" };
    let Some(db) = TestDatabase::alone_with(vec![no_tls.to_owned()]).await else { return };
    let text = refusal(&encrypted(&db, None)).await;
    assert!(text.contains("mysql.tls = false"), "{text}");
    // Linux connects to this machine for 0.0.0.0, which hearth does not take for the loopback.
    for (host, transport) in [("127.0.0.1", Transport::Local), ("0.0.0.0", Transport::ClearText)] {
        let config = config::Mysql { endpoints: vec![db.url("root").replace("127.0.0.1", host)], ..db.config() };
        assert_eq!(connect(&config, SessionPurpose::Write).await.unwrap().transport(), transport);
    }
    let authority = Authority::new();
    let Some(db) = server_with_certificate(&authority, "127.0.0.1").await else { return };
    db.sql("SET GLOBAL require_secure_transport = ON").await;
    let text = refusal(&config::Mysql { tls: Some(false), ..db.config() }).await;
    assert!(text.contains("mysql.tls = true"), "{text}");
}

#[tokio::test]
async fn by_default_every_connection_to_a_server_that_offers_tls_is_encrypted() {
    let authority = Authority::new();
    let db = match Kind::chosen() {
        Kind::MariaDb => server_with_certificate(&authority, "db.example").await,
        Kind::MySql => TestDatabase::alone().await,
    };
    let Some(db) = db else { return };
    for purpose in [SessionPurpose::Write, SessionPurpose::Read, SessionPurpose::Maintain] {
        for (tls, transport) in [(None, Transport::Encrypted), (Some(false), Transport::Local)] {
            let mut session = connect(&config::Mysql { tls, ..db.config() }, purpose).await.unwrap();
            let row = session.query("SHOW SESSION STATUS LIKE 'Ssl_cipher'", ()).await.unwrap();
            let cipher: String = row[0].get(1).unwrap();
            assert_eq!(cipher.is_empty(), tls == Some(false));
            assert_eq!(session.transport(), transport);
        }
    }
    let demanding = config::Mysql { endpoints: vec![db.url("root") + "&require_ssl=true"], ..db.config() };
    assert!(refusal(&demanding).await.contains("invalid peer certificate"), "the URL's own demand is not lowered");
}

#[test]
fn certificate_files_that_are_missing_or_hold_something_else_are_refused_at_the_start() {
    let authority = Authority::new();
    let (certificate, key) = authority.sign("node-1.example");
    let sound = config::Mysql {
        tls: Some(true),
        tls_ca: Some(authority.path("ca.pem")),
        tls_certificate: Some(certificate.clone()),
        tls_key: Some(key.clone()),
        ..config::Mysql::default()
    };
    assert_eq!(check(&sound), Ok(()));
    let absent = config::Mysql { tls_ca: Some(authority.path("none.pem")), ..sound.clone() };
    let text = check(&absent).unwrap_err().to_string();
    assert!(text.contains("mysql.tls_ca = ") && text.contains("none.pem"), "{text}");
    let exchanged = config::Mysql { tls_certificate: Some(key), tls_key: Some(certificate), ..sound };
    let text = check(&exchanged).unwrap_err().to_string();
    assert!(text.contains("mysql.tls_certificate = ") && text.contains("BEGIN CERTIFICATE"), "{text}");
}

#[tokio::test]
async fn the_locks_of_a_node_that_fell_silent_end_and_an_idle_connection_without_locks_stays() {
    let Some(db) = TestDatabase::shared().await else { return };
    db.sql("CREATE TABLE t (id INT PRIMARY KEY)").await;
    let quick = config::Mysql { statement_timeout: Duration::from_secs(9), ..db.config() };
    let open = async || connect(&quick, SessionPurpose::Write).await.unwrap();
    let mut idle = open().await;
    let mut silent = open().await;
    idle.begin().await.unwrap();
    idle.end_transaction(Ok::<_, DatabaseError>(())).await.unwrap();
    silent.begin().await.unwrap();
    silent.execute("INSERT INTO t VALUES (1)").await.unwrap();

    db.session().await.execute("INSERT INTO t VALUES (1)").await.unwrap();
    assert!(matches!(silent.execute("COMMIT").await, Err(DatabaseError::Lost(_))));
    idle.execute("DO 1").await.unwrap();
}

#[tokio::test]
async fn a_long_query_does_not_hold_up_others_and_one_connection_is_kept() {
    let Some(db) = TestDatabase::shared().await else { return };
    let shared = SharedConnection::new(db.config());
    let id = async |session: &mut Session| session.select("SELECT CONNECTION_ID()", Vec::new(), only::<u64>).await;
    let long = shared.run(async |session| {
        let mut ids = id(session).await?;
        for _ in 0..3 {
            ids.extend(shared.run(id).await?);
        }
        Ok(ids)
    });
    let ids = tokio::time::timeout(Duration::from_secs(60), long).await.unwrap().unwrap();
    assert!(ids.is_sorted_by(|one, next| one < next), "{ids:?}");
    assert_eq!(shared.run(id).await.unwrap(), ids[..1]);
}
