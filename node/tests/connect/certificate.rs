use std::path::{Path, PathBuf};

use rcgen::{BasicConstraints, CertificateParams, CertifiedIssuer, DnType, IsCa, KeyPair};

use super::{anonymous_curl, fetch, plain_curl};
use crate::harness::{Node, access, complaint, eventually, free_port, run};

const NAME: &str = "hearth.example.com";

/// Writes `fullchain.pem` and `privkey.pem` for [`NAME`] and `localhost`, as certbot does. Returns the file of their new authority.
fn issue(dir: &Path, authority: &str, days_left: u64) -> PathBuf {
    let mut params = CertificateParams::default();
    params.is_ca = IsCa::Ca(BasicConstraints::Unconstrained);
    params.distinguished_name.push(DnType::CommonName, authority);
    let issuer = CertifiedIssuer::self_signed(params, KeyPair::generate().expect("a key")).expect("an authority");
    let mut params = CertificateParams::new([NAME.to_owned(), "localhost".to_owned()]).expect("names");
    params.not_after = (std::time::SystemTime::now() + std::time::Duration::from_secs(days_left * 86_400)).into();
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
    let refused = run(&["serve", "--config", node.config.to_str().expect("text")]);
    assert!(complaint(&refused).contains("correct node.certificate_file"), "{refused:?}");
    let first = issue(dir.path(), "first-ca.pem", 3);
    node.start();
    node.ready().await;

    assert_eq!(status(&first, node.port, "/healthz", &[]), 200);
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
    std::fs::write(dir.path().join("privkey.pem"), KeyPair::generate().expect("a key").serialize_pem())
        .expect("written");
    eventually("a warning", async || has_problem(&node, "public-certificate-unreadable").await.then_some(())).await;
    assert_eq!(status(&first, node.port, "/healthz", &[]), 200);
    let second = issue(dir.path(), "second-ca.pem", 80);
    eventually("the renewed one", async || (status(&second, node.port, "/healthz", &[]) == 200).then_some(())).await;
    let is_quiet = async || node.ready().await.problems.iter().all(|problem| !problem.code.starts_with("public-"));
    eventually("no warning", async || is_quiet().await.then_some(())).await;
}
