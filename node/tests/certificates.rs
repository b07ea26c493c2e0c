//! Nodes know one another by certificates, which renew themselves, and whose authority can be replaced.

use std::path::Path;
use std::time::{Duration, Instant};

use api_messages::admin::access_client::AccessClient;
use api_messages::admin::cluster_client::ClusterClient;
use api_messages::admin::{
    ListAuthoritiesRequest, RemoveOldAuthoritiesRequest, ReplaceAuthorityRequest, ResumeRequest,
};
use api_messages::peer::HeartbeatRequest;
use api_messages::peer::cluster_client::ClusterClient as PeerClient;
use rcgen::{BasicConstraints, CertificateParams, DnType, IsCa, Issuer, KeyIdMethod, KeyPair};

use crate::harness::{Node, access, cluster, complaint, eventually, run};

#[tokio::test]
async fn nodes_speak_only_for_themselves_and_only_with_a_certificate_of_their_cluster() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let ours = cluster(&dir.path().join("ours"), 1, "").await;
    let others = cluster(&dir.path().join("others"), 1, "").await;
    let as_another = HeartbeatRequest { node: 2, ..HeartbeatRequest::default() };
    let refused =
        PeerClient::new(ours[0].as_node()).heartbeat(as_another.clone()).await.expect_err("it speaks for node 2");
    assert!(refused.message().contains("node 1 cannot speak for node 2"), "{refused}");
    // The certificate is sound, but another authority signed it.
    let certificates = |node: &Node| node.data_dir.join("certificates");
    let forged = dir.path().join("forged");
    std::fs::create_dir_all(forged.join("certificates")).expect("a folder");
    let copy = |from: &Path, name: &str| std::fs::copy(from.join(name), forged.join("certificates").join(name));
    copy(&certificates(&others[0]), "node.pem").expect("copied");
    copy(&certificates(&ours[0]), "authorities.pem").expect("copied");
    std::fs::copy(ours[0].data_dir.join("identity.toml"), forged.join("identity.toml")).expect("copied");
    let channel = access::as_node(&forged, &ours[0].address());
    let refused = PeerClient::new(channel).heartbeat(as_another).await;
    assert!(refused.is_err(), "a node of another cluster was let in: {refused:?}");
}

#[tokio::test]
async fn a_new_authority_signs_all_certificates_and_a_node_that_was_off_meanwhile_comes_back() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut nodes = cluster(dir.path(), 3, "").await;
    nodes[2].kill();
    let mut admin = AccessClient::new(nodes[0].channel());
    admin.replace_authority(ReplaceAuthorityRequest::default()).await.expect("it is replaced");
    let present = async |nodes: &[Node], count| {
        let mut admin = AccessClient::new(nodes[0].channel());
        let known = admin.list_authorities(ListAuthoritiesRequest {}).await.ok()?.into_inner().authorities;
        known.last().filter(|newest| known.len() == 2 && newest.nodes.len() == count).map(|_| ())
    };
    eventually("the two that run have new certificates", || present(&nodes, 2)).await;
    let early = admin.remove_old_authorities(RemoveOldAuthoritiesRequest {}).await.expect_err("node 3 needs it");
    assert!(early.message().contains("node 3"), "{early}");
    nodes[2].start();
    eventually("so has the third", || present(&nodes, 3)).await;
    admin.remove_old_authorities(RemoveOldAuthoritiesRequest {}).await.expect("nobody needs it");
    for node in &mut nodes {
        node.stop();
        node.start();
    }
    eventually("the cluster works with the new one alone", || nodes[1].status(false)).await;
}

#[tokio::test]
async fn the_company_s_own_authority_can_take_over_while_a_node_is_off() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let mut nodes = cluster(dir.path(), 3, "").await;
    nodes[2].kill();
    let key = KeyPair::generate().expect("a key");
    let mut company = CertificateParams::default();
    company.distinguished_name.push(DnType::OrganizationName, "Heat & Sons");
    company.distinguished_name.push(DnType::CommonName, "meters");
    company.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    let files = [dir.path().join("ca.pem"), dir.path().join("ca.key")];
    std::fs::write(&files[0], company.self_signed(&key).expect("signed").pem()).expect("written");
    std::fs::write(&files[1], key.serialize_pem()).expect("written");
    let [certificate, key] = files.each_ref().map(|file| file.to_str().expect("text"));
    let at = nodes[0].address();
    let replace = ["authority", "replace", "--yes", "--at", &at, "--authority", certificate, "--authority-key", key];
    let replaced = run(&replace);
    assert!(replaced.status.success(), "{}", complaint(&replaced));
    nodes[2].start();
    let removed = async || run(&["authority", "remove-old", "--yes", "--at", &at]).status.success().then_some(());
    eventually("all nodes have a certificate of the company", removed).await;
    for node in &mut nodes {
        node.stop();
        node.start();
    }
    eventually("the cluster works with the company's alone", || nodes[1].status(false)).await;
    let own = std::fs::read_to_string(nodes[2].data_dir.join("certificates/node.pem")).expect("a certificate");
    let company = std::fs::read_to_string(certificate).expect("a certificate");
    assert!(own.contains(company.trim()), "node 3 does not show the company's certificate");
}

#[tokio::test]
async fn a_node_that_joins_keeps_the_new_authority_while_it_replays_the_log_from_before_a_rotation() {
    const ENTRIES_OF_SEVERAL_MESSAGES: usize = 1_000;
    let dir = tempfile::tempdir().expect("a scratch directory");
    let first = cluster(dir.path(), 1, "").await.remove(0);
    let mut nodes = ClusterClient::new(first.channel());
    for _ in 0..ENTRIES_OF_SEVERAL_MESSAGES {
        nodes.resume(ResumeRequest { node: 1, ..ResumeRequest::default() }).await.expect("an entry");
    }
    let mut admin = AccessClient::new(first.channel());
    admin.replace_authority(ReplaceAuthorityRequest::default()).await.expect("it is replaced");
    let at = first.address();
    let removed = async || run(&["authority", "remove-old", "--yes", "--at", &at]).status.success().then_some(());
    eventually("the old authority is removed", removed).await;

    let mut second = Node::new(dir.path(), "n2", "");
    let joined = second.join(&first);
    assert!(joined.status.success(), "{}", complaint(&joined));
    second.start();
    eventually("the new node reads through the leader", || second.status(false)).await;
    let log = std::fs::read_to_string(second.log()).expect("a log");
    assert!(log.contains("node started") && !log.contains("a new authority signs"), "{log}");
}

#[tokio::test]
async fn certificates_renew_themselves_long_before_they_end() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 3, "[access]\ncertificate_life = \"6s\"\n").await;
    let read = |node: &Node| std::fs::read(node.data_dir.join("certificates/node.pem")).expect("a certificate");
    let first: Vec<_> = nodes.iter().map(read).collect();
    let began = Instant::now();
    // Longer than any of the first certificates is valid.
    while began.elapsed() < Duration::from_secs(8) {
        assert!(nodes[1].status(false).await.is_some(), "no answer after {:?}", began.elapsed());
        tokio::time::sleep(Duration::from_millis(100)).await;
    }
    assert!(nodes.iter().zip(&first).all(|(node, first)| read(node) != *first));
}

#[tokio::test]
async fn the_certificate_for_browsers_is_good_for_the_names_of_every_node_and_for_no_other_site() {
    let dir = tempfile::tempdir().expect("a scratch directory");
    let nodes = cluster(dir.path(), 1, "").await;
    let key = KeyPair::generate().expect("a key");
    let mut company = CertificateParams::default();
    company.distinguished_name.push(DnType::OrganizationName, "Heat & Sons");
    company.is_ca = IsCa::Ca(BasicConstraints::Constrained(0));
    company.key_identifier_method = KeyIdMethod::PreSpecified(vec![7; 20]);
    let certificate = company.self_signed(&key).expect("signed").pem();
    let request = ReplaceAuthorityRequest { certificate, key: key.serialize_pem() };
    AccessClient::new(nodes[0].channel()).replace_authority(request).await.expect("it is replaced");
    let mut second = Node::new(dir.path(), "n2", "");
    let settings = std::fs::read_to_string(&second.config).expect("its settings");
    std::fs::write(&second.config, settings.replacen("[node]\n", "[node]\nnames = [\"second.test\"]\n", 1))
        .expect("written");
    let at = nodes[0].address();
    let is_renewed = async || run(&["authority", "remove-old", "--yes", "--at", &at]).status.success().then_some(());
    eventually("the first node has a certificate of the company", is_renewed).await;
    assert!(second.join(&nodes[0]).status.success());
    second.start();
    let export = async || {
        let output = run(&["authority", "browser-certificate", "--at", &at]);
        complaint(&output).contains("second.test").then_some(output.stdout)
    };
    let anchor = dir.path().join("hearth.crt");
    std::fs::write(&anchor, eventually("it has the second node's name", export).await).expect("written");

    let verify = |certificate: &Path| {
        let mut openssl = std::process::Command::new("openssl");
        openssl
            .args(["verify", "-purpose", "sslserver", "-CAfile"])
            .arg(&anchor)
            .arg("-untrusted")
            .args([certificate; 2]);
        let output = openssl.output().expect("openssl runs");
        complaint(&output) + &String::from_utf8_lossy(&output.stdout)
    };
    for node in [&nodes[0], &second] {
        let verdict = verify(&node.data_dir.join("certificates/node.pem"));
        assert!(verdict.ends_with(": OK\n"), "{verdict}");
    }
    let thief = Issuer::new(company, key);
    for site in ["bank.test", "10.1.2.3"] {
        let params = CertificateParams::new([site.to_owned()]).expect("a name");
        let forged = params.signed_by(&KeyPair::generate().expect("a key"), &thief).expect("signed");
        std::fs::write(dir.path().join("forged.pem"), forged.pem()).expect("written");
        let verdict = verify(&dir.path().join("forged.pem"));
        assert!(verdict.contains("permitted subtree violation"), "{site}: {verdict}");
    }
}
