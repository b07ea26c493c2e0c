use std::path::{Path, PathBuf};
use std::time::{Duration, SystemTime};

use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};

use super::{anonymous_curl, fetch, plain_curl};
use crate::harness::{Node, access, eventually, free_port};

const NAME: &str = "hearth.example.com";
const DAY: Duration = Duration::from_secs(86_400);

type Change = fn(&mut CertificateParams);

/// Writes `fullchain.pem` and `privkey.pem` for [`NAME`] and `localhost`, as certbot does. Returns the file of their new authority.
fn issue(dir: &Path, authority: &str, days_left: u32) -> PathBuf {
    issue_with(dir, authority, |params| params.not_after = (SystemTime::now() + DAY * days_left).into())
}

fn issue_with(dir: &Path, authority: &str, change: impl FnOnce(&mut CertificateParams)) -> PathBuf {
    let mut params = CertificateParams::default();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params.distinguished_name.push(DnType::CommonName, authority);
    let issuer = CertifiedIssuer::self_signed(params, KeyPair::generate().expect("a key")).expect("an authority");
    let mut params = CertificateParams::new([NAME.to_owned(), "localhost".to_owned()]).expect("names");
    change(&mut params);
    let key = KeyPair::generate().expect("a key");
    let chain = params.signed_by(&key, &issuer).expect("a certificate").pem() + &issuer.pem();
    for (name, text) in [("fullchain.pem", chain), ("privkey.pem", key.serialize_pem()), (authority, issuer.pem())] {
        std::fs::write(dir.join(name), text).expect("written");
    }
    dir.join(authority)
}

/// 0 without a connection.
fn status(authority: &Path, port: u16, path: &str, more: &[&str]) -> u16 {
    let mut curl = plain_curl();
    curl.arg("--cacert").arg(authority).args(["--resolve", &format!("{NAME}:{port}:127.0.0.1")]).args(more);
    fetch(curl.arg(format!("https://{NAME}:{port}{path}"))).0
}

async fn has_problem(node: &Node, code: &str) -> bool {
    node.ready().await.problems.iter().any(|problem| problem.code == code)
}

#[tokio::test]
async fn clients_that_ask_for_its_name_get_the_public_certificate_and_its_renewal_and_all_others_the_cluster_s() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut node = Node::new(dir.path(), "n1", "");
    node.init();
    let deliveries = free_port();
    let files = dir.path().display();
    let settings = format!(
        "[node]\ndeliveries_listen = '127.0.0.1:{deliveries}'\ncertificate_file = '{files}/fullchain.pem'\nkey_file = '{files}/privkey.pem'\n"
    );
    std::fs::write(&node.config, std::fs::read_to_string(&node.config).expect("a file").replace("[node]\n", &settings))
        .expect("written");
    let wrong_key = || {
        let key = KeyPair::generate().expect("a key").serialize_pem();
        std::fs::write(dir.path().join("privkey.pem"), key).expect("written");
    };
    issue(dir.path(), "first-ca.pem", 3);
    wrong_key();
    node.start();
    eventually("a problem", async || has_problem(&node, "public-certificate-missing").await.then_some(())).await;
    assert!(!has_problem(&node, "public-certificate-ends").await);
    assert_eq!(fetch(&mut anonymous_curl(&node, "/healthz")).0, 200);
    let first = issue(dir.path(), "first-ca.pem", 3);
    eventually("it is shown", async || (status(&first, node.port, "/healthz", &[]) == 200).then_some(())).await;

    assert_eq!(fetch(&mut anonymous_curl(&node, "/healthz")).0, 200);
    let by_grpc = access::encrypted([127, 0, 0, 1].into(), &node.data_dir, &node.address(), b"h2").await;
    by_grpc.expect("a gRPC client that asks for localhost is shown the cluster's certificate");
    let old_gateway = ["--tls-max", "1.2", "--data", "{}"];
    assert_eq!(status(&first, node.port, "/push", &old_gateway), 0);
    assert_eq!(status(&first, deliveries, "/push", &old_gateway), 401);
    for path in ["/", "/healthz", "/api/v1/openapi.json"] {
        assert_eq!(status(&first, deliveries, path, &[]), 404, "{path}");
    }

    eventually("a warning", async || has_problem(&node, "public-certificate-ends").await.then_some(())).await;
    wrong_key();
    eventually("a warning", async || has_problem(&node, "public-certificate-unreadable").await.then_some(())).await;
    assert_eq!(status(&first, node.port, "/healthz", &[]), 200);
    let useless: [(&str, Change); 3] = [
        ("has expired", |params| params.not_after = (SystemTime::now() - DAY).into()),
        ("not valid yet", |params| params.not_before = (SystemTime::now() + DAY).into()),
        ("is not for hearth.example.com", |params| params.subject_alt_names.clear()),
    ];
    for (flaw, change) in useless {
        issue_with(dir.path(), "useless-ca.pem", change);
        eventually(flaw, async || node.ready().await.problems.into_iter().find(|it| it.what.contains(flaw))).await;
        assert_eq!(status(&first, node.port, "/healthz", &[]), 200, "{flaw}");
    }
    let second = issue(dir.path(), "second-ca.pem", 80);
    eventually("the renewed one", async || (status(&second, node.port, "/healthz", &[]) == 200).then_some(())).await;
    let is_quiet = async || node.ready().await.problems.iter().all(|problem| !problem.code.starts_with("public-"));
    eventually("no warning", async || is_quiet().await.then_some(())).await;
}
